import os

SECRET_KEY = "drill"
ALLOWED_HOSTS = ["127.0.0.1"]
ROOT_URLCONF = "store.urls"
INSTALLED_APPS = ["catalog", "orders"]
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
TIME_ZONE = os.environ["SHOP_ZONE"]
VERSION = 40

DATABASES = {
    "default": {
        "ENGINE": "django.db.backends.postgresql",
        "HOST": "127.0.0.1",
        "PORT": os.environ["SHOP_DATABASE_PORT"],
        "NAME": "shop",
        "USER": "shop",
        "PASSWORD": "shop",
    }
}
CELERY_BROKER_URL = os.environ["SHOP_REDIS"]
CACHES = {
    "default": {
        "BACKEND": "django.core.cache.backends.redis.RedisCache",
        "LOCATION": os.environ["SHOP_REDIS"],
    }
}

# Django writes no file by default. This is the format that its manual calls "verbose".
FORMAT = "{levelname} {asctime} {module} {process:d} {thread:d} {message}"
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {"verbose": {"format": FORMAT, "style": "{"}},
    "handlers": {
        "file": {
            "class": "logging.handlers.WatchedFileHandler",
            "filename": os.environ["SHOP_LOG"],
            "formatter": "verbose",
        }
    },
    "root": {"handlers": ["file"], "level": "INFO"},
}
