class RatingWorker
  include Sidekiq::Worker

  def perform(event_id, stars)
    Rating.create!(event_id: event_id, stars: stars)
  end
end
