from cart.views import Cart
from catalog.views import Products
from django.urls import path
from orders.views import Checkout

urlpatterns = [
    path("products", Products.as_view()),
    path("cart", Cart.as_view()),
    path("checkout", Checkout.as_view()),
]
