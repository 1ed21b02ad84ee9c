class ReviewsController < ApplicationController
  def create
    RatingWorker.perform_async(params[:event_id].to_i, params.require(:stars).to_i)
    head :accepted
  end
end
