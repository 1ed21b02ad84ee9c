"""What can happen to the parcel service."""

import signal
from collections.abc import Iterator
from pathlib import Path

from recordings.machine import edit, fill_disk
from recordings.parcels import HOME, Parcels
from recordings.partners import CALL_SECONDS
from recordings.scenario import MINUTE, Fault, Scenario
from recordings.strangers import CRAWLER, ODD_VISITORS


def _release(parcels: Parcels, file: str, old: str, new: str) -> Iterator[None]:
    """Deploys a change of the API, and later rolls it back."""
    path = Path(HOME, "api", file)
    original = path.read_text()
    edit(str(path), old, new)
    parcels.machine.restart("api")
    yield
    path.write_text(original)
    parcels.machine.restart("api")


def dead_database(parcels: Parcels) -> Iterator[None]:
    """MariaDB is killed."""
    parcels.machine.stop("mariadb", signal.SIGKILL)
    yield
    parcels.machine.start("mariadb")


def expired_certificate(parcels: Parcels) -> Iterator[None]:
    """The carrier's certificate expires, which the Go service notices."""
    parcels.partners["carrier"].has_expired_certificate = True
    yield
    parcels.partners["carrier"].has_expired_certificate = False


def full_disk(parcels: Parcels) -> Iterator[None]:
    """The disk for shipping labels is full."""
    filler = Path(HOME, "labels/archive.tar")
    fill_disk(filler)
    yield
    filler.unlink()


def dead_dependency(parcels: Parcels) -> Iterator[None]:
    """The Go service is killed, and nothing restarts it."""
    parcels.machine.stop("rates", signal.SIGKILL)
    yield
    parcels.machine.start("rates")


def panic(parcels: Parcels) -> Iterator[None]:
    """The Go service panics on a new form of prices."""
    parcels.sql("UPDATE zones SET band = '990'")
    yield
    parcels.sql("UPDATE zones SET band = '490-990'")


def leaking_pool(parcels: Parcels) -> Iterator[None]:
    """A release of the API does not return its connection to the pool after an INSERT."""
    leak = 'if (!statement.startsWith("INSERT")) connection.release();'
    yield from _release(parcels, "database.js", "connection.release();", leak)


def crash_loop(parcels: Parcels) -> Iterator[None]:
    """A release of the API lacks a module, and crashes at every start."""
    wanted = 'require("./customs");\nconst app = express();'
    yield from _release(parcels, "server.js", "const app = express();", wanted)


def leaking_heap(parcels: Parcels) -> Iterator[None]:
    """A release of the API keeps a large array for each lookup, until its heap is full."""
    leak = "(exports.cache ??= []).push(new Array(1e6).fill(shipment));\n  response.json(shipment);"
    yield from _release(parcels, "shipments.js", "response.json(shipment);", leak)


def unhandled_rejection(parcels: Parcels) -> Iterator[None]:
    """A release of the API does not await a query of a missing table, and crashes for it."""
    line = "response.status(201).json"
    audit = f'query("INSERT INTO audit_trail VALUES (?)", [insertId]);\n  {line}'
    yield from _release(parcels, "shipments.js", line, audit)


def php_memory(parcels: Parcels) -> Iterator[None]:
    """Wrong data makes the tracking page exceed PHP's memory limit."""
    parcels.sql("UPDATE shipments SET stops = 4000000000")
    yield
    parcels.sql("UPDATE shipments SET stops = 3")


def php_typo(parcels: Parcels) -> Iterator[None]:
    """A release of the tracking page calls a function that does not exist."""
    page, right, wrong = f"{HOME}/portal/track.php", "echo progress_bar", "echo render_progress"
    edit(page, right, wrong)
    yield
    edit(page, wrong, right)


def hang(parcels: Parcels) -> Iterator[None]:
    """The API's process freezes. Its port stays open, and it logs nothing."""
    parcels.machine.send_signal("api", signal.SIGSTOP)
    yield
    parcels.machine.send_signal("api", signal.SIGCONT)


def dead_checkout(parcels: Parcels) -> Iterator[None]:
    """The payment provider refuses every checkout, which is 3 % of the traffic."""
    parcels.partners["payments"].refusal = (402, "the account is suspended")
    yield
    parcels.partners["payments"].refusal = None


def slow_carrier(parcels: Parcels) -> Iterator[None]:
    """The carrier slows down, so quotes take 100 times as long."""
    partner = parcels.partners["carrier"]
    usual, partner.seconds = partner.seconds, 100 * CALL_SECONDS
    yield
    partner.seconds = usual


def locked_account(parcels: Parcels) -> Iterator[None]:
    """A cleanup at night locks the database's account, and ends its connections."""
    parcels.sql("ALTER USER parcels@'127.0.0.1' ACCOUNT LOCK; KILL USER parcels")
    yield
    parcels.sql("ALTER USER parcels@'127.0.0.1' ACCOUNT UNLOCK")


def deploy(parcels: Parcels) -> Iterator[None]:
    """A harmless release restarts the API and the Go service, with a pause of one second."""
    edit(f"{HOME}/api/shipments.js", "must be positive", "must be above zero")
    for name in "api", "rates":
        parcels.machine.restart(name, pause=1)
    yield


API = ("haproxy", "api")
RATES = (*API, "rates")
PORTAL = ("haproxy", "portal")
ALL = (*RATES, "portal", "mariadb")
NO_DATABASE = r":3306|SQLSTATE\[HY000\] \[2002\]"
EXPIRED = "certificate has expired"


def _scenario(title: str, *faults: Fault, is_night: bool = False) -> Scenario:
    return Scenario(Parcels, title, faults, is_night)


SCENARIOS = [
    _scenario("ordinary-day"),
    _scenario("ordinary-night", is_night=True),
    _scenario("crawler", CRAWLER),
    _scenario("odd-visitors", ODD_VISITORS),
    _scenario("deploy", Fault(deploy, (), None, "nothing", "restart", seconds=2 * MINUTE)),
    _scenario("dead-database", Fault(dead_database, ALL, NO_DATABASE)),
    _scenario("expired-certificate", Fault(expired_certificate, RATES, EXPIRED)),
    _scenario("full-disk", Fault(full_disk, API, "ENOSPC|no space left")),
    _scenario("dead-dependency", Fault(dead_dependency, RATES, "fetch failed")),
    _scenario("panic", Fault(panic, RATES, "index out of range")),
    _scenario("leaking-pool", Fault(leaking_pool, API, "Queue limit reached|POOL_ENQUEUELIMIT")),
    _scenario("crash-loop", Fault(crash_loop, API, "Cannot find module|MODULE_NOT_FOUND")),
    _scenario("node-out-of-memory", Fault(leaking_heap, API, "heap out of memory|heap limit")),
    _scenario("php-out-of-memory", Fault(php_memory, PORTAL, "Allowed memory size")),
    _scenario(
        "unhandled-rejection", Fault(unhandled_rejection, API, "audit_trail|ER_NO_SUCH_TABLE")
    ),
    _scenario("hang", Fault(hang, API, None)),
    _scenario(
        "dead-checkout",
        Fault(dead_checkout, API, r"payments\.example\.com answered", seconds=10 * MINUTE),
    ),
    _scenario("slow", Fault(slow_carrier, RATES, None, "warning", "slowness", seconds=10 * MINUTE)),
    _scenario(
        "outage-at-night",
        Fault(locked_account, ALL, "account is locked", requests=11),
        is_night=True,
    ),
    _scenario(
        "two-outages",
        Fault(php_typo, PORTAL, "undefined function|render_progress", seconds=8 * MINUTE),
        Fault(expired_certificate, RATES, EXPIRED, start=4 * MINUTE),
    ),
]
