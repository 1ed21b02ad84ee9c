from catalog.models import Product
from django.http import HttpRequest, JsonResponse
from django.views import View


class Products(View):
    def get(self, request: HttpRequest) -> JsonResponse:
        first = int(request.GET["page"]) * 10
        products = Product.objects.order_by("id")[first : first + 10]
        return JsonResponse({"products": list(products.values())})
