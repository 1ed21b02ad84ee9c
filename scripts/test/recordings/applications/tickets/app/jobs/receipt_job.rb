class ReceiptJob < ActiveJob::Base
  def perform(order_id)
    order = Order.find(order_id)
    Partner.new("mail.example.com").post("/v1/messages", template: "receipt", order: order.id)
  end
end
