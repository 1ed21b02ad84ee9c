class Event < ActiveRecord::Base
  def price
    format("%.2f", price_cents / 100.0)
  end
end
