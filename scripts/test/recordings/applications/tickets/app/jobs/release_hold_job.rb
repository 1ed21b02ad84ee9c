class ReleaseHoldJob < ActiveJob::Base
  def perform(event_id, quantity)
    Event.update_counters(event_id, held: -quantity)
  end
end
