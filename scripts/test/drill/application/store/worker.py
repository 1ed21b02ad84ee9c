from celery import Celery

app = Celery("shop", include=["orders.tasks"])
app.config_from_object("django.conf:settings", namespace="CELERY")
