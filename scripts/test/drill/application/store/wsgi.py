import logging

from django.conf import settings
from django.core.wsgi import get_wsgi_application

application = get_wsgi_application()
logging.getLogger(__name__).info("shop is ready version=%d", settings.VERSION)
