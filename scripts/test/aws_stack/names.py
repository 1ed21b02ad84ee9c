"""The account of all tests. cloud.py is imported late, because moto takes seconds to load."""

REGION = "eu-central-1"
ACCOUNT = "123456789012"
ADMINISTRATOR = "administrator"
