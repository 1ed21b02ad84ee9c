class OrdersController < ApplicationController
  def create
    event = Event.find(params.require(:event_id))
    Partner.new("payments.example.com").post("/v1/charges", amount: event.price_cents)
    order = Order.create!(event_id: event.id, total_cents: event.price_cents)
    ReceiptJob.perform_later(order.id)
    head :created
  end
end
