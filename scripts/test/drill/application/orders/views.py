import json
import logging

from catalog.models import Product
from django.http import HttpRequest, JsonResponse
from django.views import View
from orders.models import Order
from orders.tasks import send_receipt

logger = logging.getLogger(__name__)


class Checkout(View):
    def post(self, request: HttpRequest) -> JsonResponse:
        form = json.loads(request.body)
        product = Product.objects.get(id=form["product"])
        order = Order.objects.create(
            reference=form["reference"],
            postcode=form["postcode"],
            quantity=form["quantity"],
            cents=product.cents * form["quantity"],
        )
        send_receipt.delay(order.id)
        logger.info("order placed order_id=%d cents=%d", order.id, order.cents)
        return JsonResponse({"order": order.id})
