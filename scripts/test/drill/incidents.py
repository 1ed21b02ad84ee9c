"""What goes wrong in the shop, and what a message must say to name the cause."""

import re
from collections.abc import Callable
from dataclasses import dataclass

from drill.shop import CONNECTIONS_MAX, Shop
from drill.visitors import Visitors
from server_process import until


@dataclass(frozen=True)
class Incident:
    name: str
    # Patterns that must all occur. They are the programs' own words: no rule's name, status code
    # or exception type alone satisfies them.
    cause: tuple[str, ...]

    def is_named_in(self, text: str) -> bool:
        return all(re.search(pattern, text) for pattern in self.cause)


@dataclass(frozen=True)
class Bug(Incident):
    """Fails for one customer. Its cause is the exception, its message and its file."""

    trigger: Callable[[Visitors], object]


@dataclass(frozen=True)
class Outage(Incident):
    """Fails many requests with `status`, until it is repaired."""

    begin: Callable[[Shop], object]
    repair: Callable[[Shop], object]
    status: int = 500
    healthy_services: tuple[str, ...] = ("redis",)


STUCK = "SELECT pg_sleep(3600)"
STUCK_SESSIONS = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'"


def leak_connections(shop: Shop) -> None:
    available = CONNECTIONS_MAX - int(shop.sql("SHOW superuser_reserved_connections"))

    def leak() -> int:
        # A session that lost its slot to a request is started again.
        for number in range(available):
            shop.host.start(f"report-{number}", *shop.psql(), "-c", STUCK)
        shop.host.sleep(1)
        return int(shop.sql(f"SELECT count(*) {STUCK_SESSIONS}"))

    until(leak, "all connections are taken", equals=available)


def lock_products(shop: Shop) -> None:
    shop.host.start("migration", *shop.psql(), "-c", f"BEGIN; LOCK catalog_product; {STUCK}")


def end_stuck_sessions(shop: Shop) -> None:
    shop.sql(f"SELECT pg_terminate_backend(pid) {STUCK_SESSIONS}")


def enlarge_redis(shop: Shop) -> None:
    shop.redis("CONFIG", "SET", "maxmemory", "0")
    # Celery exits when Redis rejects a write.
    shop.restart_celery()


BUGS = (
    Bug(
        "cart_lacks_a_key",
        ("KeyError", "'quantity'", r"cart/views\.py"),
        lambda visitors: visitors.post("/cart", without="quantity"),
    ),
    # The same exception, function and file name as the previous bug.
    Bug(
        "checkout_lacks_a_key",
        ("KeyError", "'postcode'", r"orders/views\.py"),
        lambda visitors: visitors.post("/checkout", without="postcode"),
    ),
    Bug(
        "invalid_number",
        ("ValueError", "invalid literal for int", r"catalog/views\.py"),
        lambda visitors: visitors.get("/products?page=last"),
    ),
    Bug(
        "task_divides_by_zero",
        ("ZeroDivisionError", "division by zero", r"orders/tasks\.py"),
        lambda visitors: visitors.post("/checkout", quantity=0),
    ),
    Bug(
        "duplicate_order",
        ("IntegrityError|UniqueViolation", "duplicate key value", r"orders/views\.py"),
        lambda visitors: visitors.post("/checkout", reference="first"),
    ),
)

OUTAGES = (
    Outage(
        "connections_run_out",
        ("remaining connection slots|too many clients",),
        leak_connections,
        end_stuck_sessions,
    ),
    # By default PostgreSQL logs no lock waits, so the timeouts are all that the logs know.
    Outage(
        "requests_hang",
        ("upstream timed out|WORKER TIMEOUT",),
        lock_products,
        end_stuck_sessions,
        status=504,
    ),
    Outage(
        "database_stops",
        ("connection to server.*Connection refused|database system is shutting down",),
        Shop.stop_postgresql,
        Shop.start_postgresql,
    ),
    Outage(
        "password_changes",
        ("password authentication failed",),
        lambda shop: shop.sql("ALTER ROLE shop PASSWORD 'rotated'"),
        lambda shop: shop.sql("ALTER ROLE shop PASSWORD 'shop'"),
    ),
    Outage(
        "redis_stops",
        (r"Cannot connect to redis|Connection to broker lost|Error 111 connecting",),
        lambda shop: shop.host.stop("redis"),
        Shop.start_redis,
        healthy_services=("postgresql",),
    ),
    Outage(
        "redis_is_full",
        ("not allowed when used memory",),
        lambda shop: shop.redis("CONFIG", "SET", "maxmemory", "1"),
        enlarge_redis,
        healthy_services=("postgresql",),
    ),
    Outage(
        "migration_is_missing",
        (r"column \S*stock\S* does not exist",),
        lambda shop: shop.release("catalog/models.py", "    stock = models.IntegerField()"),
        Shop.deploy,
    ),
    Outage(
        "release_cannot_start",
        ("No module named 'invoicing'",),
        lambda shop: shop.release("orders/models.py", "import invoicing"),
        Shop.deploy,
        status=502,
        healthy_services=("postgresql", "redis"),
    ),
)

INCIDENTS = (*BUGS, *OUTAGES)

HARMLESS = (
    Incident("a missing image", (r"article-\S*\.jpg|open\(\) .* failed",)),
    # nginx's error about a dead upstream quotes the request, which can be the scanner's.
    Incident(
        "a scanner",
        (r"(?m)Not Found: /|directory index of|^(?!.* upstream, ).*(wp-login|phpmyadmin)",),
    ),
)


def wrong_causes(incident: Incident, text: str) -> list[str]:
    """Returns the other incidents and harmless errors that a message about this one blames."""
    others = [other for other in (*INCIDENTS, *HARMLESS) if other is not incident]
    return [other.name for other in others if other.is_named_in(text)]
