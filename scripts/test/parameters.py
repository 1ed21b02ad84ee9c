"""The sizes and seeds of tests. They come from the environment, where make puts its variables."""

import os
import random


def size(name, default, kind=int):
    value = kind(os.environ.get(name) or default)
    if value <= 0:
        raise ValueError(f"invalid {name} `{value}`: expected a positive number")
    return value


def seed(default=None):
    """Returns SEED, or else the default, or else a fresh seed."""
    if given := os.environ.get("SEED"):
        return int(given)
    return random.randrange(1_000_000) if default is None else default


def is_set(name):
    return os.environ.get(name, "") not in ("", "0")


# Set by `make check SUITE=all`: seeded tests play more rounds.
HAS_ALL_SEEDS = is_set("SIGYN_TEST_ALL_SEEDS")
