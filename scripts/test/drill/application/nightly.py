"""Writes a burst of lines, with old dates and the word "errors" in them, and then stays silent."""

import logging

import django
from django.apps import apps

django.setup()
logger = logging.getLogger("nightly")
for product in apps.get_model("catalog.Product").objects.all():
    logger.info("exported %s, on sale since 2024-03-01 09:30:00", product.name)
logger.info("export finished with 0 errors")
