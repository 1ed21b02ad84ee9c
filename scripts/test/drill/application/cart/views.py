import json

from django.core.cache import cache
from django.http import HttpRequest, JsonResponse
from django.views import View


class Cart(View):
    def post(self, request: HttpRequest) -> JsonResponse:
        form = json.loads(request.body)
        item = (form["product"], form["quantity"])
        cache.set(f"cart:{form['reference']}", item)
        return JsonResponse({"items": [item]})
