from django.db import models


class Order(models.Model):
    reference = models.TextField(unique=True)
    postcode = models.TextField()
    quantity = models.IntegerField()
    cents = models.IntegerField()
