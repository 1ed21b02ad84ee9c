"""What can happen to the ticket shop."""

import signal
from collections.abc import Iterator
from pathlib import Path

from recordings.machine import edit, fill_disk
from recordings.partners import CALL_SECONDS
from recordings.scenario import MINUTE, Fault, Scenario
from recordings.strangers import CRAWLER, ODD_VISITORS
from recordings.tickets import HOME, Tickets


def dead_database(shop: Tickets) -> Iterator[None]:
    """PostgreSQL stops without a checkpoint."""
    shop.postgresql("stop", "--mode", "immediate")
    yield
    shop.postgresql("start")


def dead_redis(shop: Tickets) -> Iterator[None]:
    """Redis is killed, so no job can be enqueued."""
    shop.machine.stop("redis", signal.SIGKILL)
    yield
    shop.machine.start("redis")


def expired_key(shop: Tickets) -> Iterator[None]:
    """The provider of seat maps rejects the shop's key."""
    shop.partners["seats"].refusal = (401, "the API key has expired")
    yield
    shop.partners["seats"].refusal = None


def full_disk(shop: Tickets) -> Iterator[None]:
    """Redis cannot save its snapshot on a full disk, and then refuses writes."""
    filler = Path("/var/lib/redis/backup.tar")
    fill_disk(filler)
    shop.redis("bgsave")
    yield
    filler.unlink()


def row_locks(shop: Tickets) -> Iterator[None]:
    """A forgotten transaction locks all events, so holds time out."""
    shop.machine.start("psql")
    yield
    shop.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
    shop.machine.stop("psql")


def dead_checkout(shop: Tickets) -> Iterator[None]:
    """A migration renames a column that only the checkout uses, which is 3 % of the traffic."""
    shop.sql("ALTER TABLE orders RENAME total_cents TO amount_cents")
    yield
    shop.sql("ALTER TABLE orders RENAME amount_cents TO total_cents")


def changed_password(shop: Tickets) -> Iterator[None]:
    """The database's password is rotated at night, and the shop still has the old one."""
    shop.sql("ALTER ROLE tickets PASSWORD 'rotated'")
    shop.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'tickets'")
    yield
    shop.sql("ALTER ROLE tickets PASSWORD 'tickets'")


def hang(shop: Tickets) -> Iterator[None]:
    """The provider of seat maps never answers, and all of Puma's threads wait for it."""
    partner = shop.partners["seats"]
    usual, partner.seconds = partner.seconds, 3600
    yield
    partner.seconds = usual


def dead_worker(shop: Tickets) -> Iterator[None]:
    """Sidekiq is killed, and nothing restarts it."""
    shop.machine.stop("sidekiq", signal.SIGKILL)
    yield
    shop.machine.start("sidekiq")


def failing_receipts(shop: Tickets) -> Iterator[None]:
    """The mail provider refuses every message, so each ReceiptJob of ActiveJob fails."""
    shop.partners["mail"].refusal = (403, "the sending domain is not verified")
    yield
    shop.partners["mail"].refusal = None


def failing_ratings(shop: Tickets) -> Iterator[None]:
    """A migration adds a required column, so each RatingWorker of Sidekiq fails."""
    shop.sql("TRUNCATE ratings; ALTER TABLE ratings ADD author_id integer NOT NULL")
    yield
    shop.sql("ALTER TABLE ratings DROP author_id")


def slow_seats(shop: Tickets) -> Iterator[None]:
    """The provider of seat maps slows down, so their route takes 100 times as long."""
    partner = shop.partners["seats"]
    usual, partner.seconds = partner.seconds, 100 * CALL_SECONDS
    yield
    partner.seconds = usual


def missing_venues(shop: Tickets) -> Iterator[None]:
    """An import erases the venue of most events, so about a fifth of all requests fail."""
    shop.sql("UPDATE events SET venue = NULL WHERE id % 8 < 5")
    yield
    shop.sql("UPDATE events SET venue = 'Hall ' || id % 7")


def revoked_privilege(shop: Tickets) -> Iterator[None]:
    """The shop loses its right to update events, so holds fail."""
    shop.sql("REVOKE UPDATE ON events FROM tickets")
    yield
    shop.sql("GRANT UPDATE ON events TO tickets")


def deploy(shop: Tickets) -> Iterator[None]:
    """A harmless release restarts Puma, whose port is closed for about a second, and Sidekiq."""
    edit(f"{HOME}/app/views/events/show.html.erb", "h1>", "h2>")
    shop.machine.restart("puma")
    shop.machine.restart("sidekiq")
    yield


WEB = ("nginx", "tickets")
JOBS = ("sidekiq", "tickets")
NO_DATABASE = r"PG::|ConnectionNotEstablished|port 5432|immediate shutdown"
NO_REDIS = r"Redis::CannotConnectError|connecting to Redis|:6379"
NO_PRIVILEGE = "permission denied|InsufficientPrivilege"
NO_VENUE = r"undefined method .upcase"


def _scenario(title: str, *faults: Fault, is_night: bool = False) -> Scenario:
    return Scenario(Tickets, title, faults, is_night)


SCENARIOS = [
    _scenario("ordinary-day"),
    _scenario("ordinary-night", is_night=True),
    _scenario("crawler", CRAWLER),
    _scenario("odd-visitors", ODD_VISITORS),
    _scenario("deploy", Fault(deploy, (), None, "nothing", "restart", seconds=2 * MINUTE)),
    _scenario("dead-database", Fault(dead_database, (*WEB, "postgresql"), NO_DATABASE)),
    _scenario("dead-redis", Fault(dead_redis, (*WEB, "sidekiq", "redis"), NO_REDIS)),
    _scenario("expired-key", Fault(expired_key, WEB, "key has expired")),
    _scenario("full-disk", Fault(full_disk, (*WEB, "sidekiq", "redis"), "No space left|MISCONF")),
    _scenario(
        "row-locks",
        Fault(row_locks, (*WEB, "postgresql"), "lock timeout|LockWaitTimeout|LockNotAvailable"),
    ),
    _scenario(
        "dead-checkout",
        Fault(dead_checkout, WEB, "total_cents|UndefinedColumn", seconds=10 * MINUTE),
    ),
    _scenario(
        "outage-at-night",
        Fault(
            changed_password, (*WEB, "postgresql"), "password authentication failed", requests=11
        ),
        is_night=True,
    ),
    _scenario("hang", Fault(hang, WEB, "Net::ReadTimeout")),
    _scenario(
        "dead-worker",
        Fault(dead_worker, ("sidekiq",), None, "warning", "waiting jobs", seconds=15 * MINUTE),
    ),
    _scenario(
        "failing-active-job",
        Fault(failing_receipts, JOBS, "not verified", effect="failed jobs", seconds=10 * MINUTE),
    ),
    _scenario(
        "failing-sidekiq-job",
        Fault(
            failing_ratings,
            ("sidekiq", "postgresql"),
            "author_id|NotNullViolation",
            effect="failed jobs",
            seconds=10 * MINUTE,
        ),
    ),
    _scenario("slow", Fault(slow_seats, WEB, None, "warning", "slowness", seconds=10 * MINUTE)),
    _scenario("fifth-fails", Fault(missing_venues, WEB, NO_VENUE)),
    _scenario(
        "two-outages",
        Fault(revoked_privilege, (*WEB, "postgresql"), NO_PRIVILEGE, seconds=10 * MINUTE),
        Fault(expired_key, WEB, "key has expired", start=6 * MINUTE),
    ),
]
