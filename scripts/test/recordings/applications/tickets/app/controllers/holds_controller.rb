class HoldsController < ApplicationController
  def create
    event = Event.find(params.require(:event_id))
    quantity = params.require(:quantity).to_i
    return head :unprocessable_entity unless quantity.between?(1, 8)

    event.with_lock { event.update!(held: event.held + quantity) }
    ReleaseHoldJob.perform_later(event.id, quantity)
    head :created
  end
end
