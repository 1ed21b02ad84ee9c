from orders.models import Order
from store.worker import app


@app.task
def send_receipt(order_id: int) -> str:
    order = Order.objects.get(id=order_id)
    return f"{order.quantity} at {order.cents / order.quantity:.0f} cents"
