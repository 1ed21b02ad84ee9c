"""The ways in which a test fails."""
from server_process import ServerError

# Sigyn did not behave as documented.
Failure = ServerError


class DataFailure(Failure):
    """Lines were missing, duplicated, unreadable for good, or back after their erasure."""
