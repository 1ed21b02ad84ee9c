"""The ways in which a test fails."""


class Failure(Exception):
    """Sigyn did not behave as documented."""


class DataFailure(Failure):
    """Lines were missing, duplicated, unreadable for good, or back after their erasure."""
