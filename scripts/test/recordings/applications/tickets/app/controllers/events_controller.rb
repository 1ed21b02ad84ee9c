class EventsController < ApplicationController
  def index
    @events = Event.order(:id).offset(10 * params[:page].to_i.clamp(0, 20)).limit(10)
  end

  def show
    @event = Event.find(params[:id])
  end

  def seats
    event = Event.find(params[:id])
    render json: Partner.new("seats.example.com").get("/v1/maps/#{event.id}")
  end

  def calendar
    render plain: Event.find(params[:id]).starts_at.iso8601
  end
end
