"""A Django application that serves one failing request, and logs it over HTTP:  shop.py URL TOKEN ORDER"""

import json
import logging
import sys
import time
import urllib.request

import django
from django.conf import settings
from django.test import Client
from django.urls import path

URL, TOKEN, ORDER = sys.argv[1:]


class PushHandler(logging.Handler):
    def emit(self, record):
        body = {
            "streams": [
                {"stream": {"app": "shop"}, "values": [[str(time.time_ns()), self.format(record)]]}
            ]
        }
        headers = {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"}
        urllib.request.urlopen(
            urllib.request.Request(f"{URL}/loki/api/v1/push", json.dumps(body).encode(), headers)
        )


def checkout(_):
    raise ValueError(f"cannot charge order {ORDER}")


urlpatterns = [path("checkout", checkout)]
settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["testserver"], SECRET_KEY="test")
django.setup()
logging.getLogger().addHandler(PushHandler())
assert Client(raise_request_exception=False).get("/checkout").status_code == 500
