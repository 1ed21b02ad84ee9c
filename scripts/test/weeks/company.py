"""A small company's services and jobs, and what can go wrong there.

Times are seconds since midnight on Monday.
"""

from dataclasses import dataclass

from weeks import formats

MINUTE = 60
HOUR = 60 * MINUTE
DAY = 24 * HOUR
WEEK = 7 * DAY

PROXY = "nginx"
LOAD_BALANCER = "app/shop"


@dataclass(frozen=True)
class Service:
    name: str
    format: formats.Format
    # Requests a minute. With none at night, it is only used in office hours.
    by_day: float
    by_night: float
    chronic_failures: float
    # Seconds until its lines arrive.
    delay: float = 0


# Behind the proxy and the load balancer.
SHOP = Service("shop", formats.django, 16, 0.5, 0.005)
API = Service("api", formats.pino, 20, 1, 0.01)
GATEWAY = Service("gateway", formats.traefik, 20, 0.05, 0.002, delay=15)
BILLING = Service("billing", formats.spring, 10, 2, 0.001)
SEARCH = Service("search", formats.slog, 30, 1, 0.08)
WORKER = Service("worker", formats.slog, 12, 2, 0.002)
INTRANET = Service("intranet", formats.rails, 10, 0, 0.003)
BLOG = Service("blog", formats.php, 16, 2, 0.02)
SERVICES = (SHOP, API, GATEWAY, BILLING, SEARCH, WORKER, INTRANET, BLOG)


@dataclass(frozen=True)
class Job:
    service: str
    period: int
    seconds: int
    lines: int
    error_share: float


JOBS = (
    Job("cleanup", 15 * MINUTE, 20, 25, 0),
    Job("sync", HOUR, 4 * MINUTE, 150, 0.08),
    Job("export", DAY, 25 * MINUTE, 1500, 0.12),
    Job("backup", DAY, 4 * HOUR, 1000, 0),
    # Inside a service that also serves requests.
    Job(BILLING.name, DAY, 10 * MINUTE, 1000, 0.01),
)


@dataclass(frozen=True)
class Fault:
    name: str
    service: Service
    minutes: int
    share: float = 1
    hours: tuple[int, int] = (11, 16)
    # Requests a minute, in place of the usual ones.
    traffic: float | None = None
    # It fails for this many minutes, then works for as many, and so on.
    flaps_every: int | None = None
    # It logs nothing after this many minutes.
    dies_after: int | None = None
    # It happens again this many minutes after the repair.
    returns_after: int | None = None
    # The time in which it must page.
    page_minutes: int = 2


FAULTS = (
    Fault("the database is down", SHOP, 6),
    Fault("a third fails in a sale", API, 6, share=0.31, traffic=1800),
    Fault("a tenth fails", API, 10, share=0.12, traffic=300),
    Fault("an outage at night", BILLING, 12, hours=(0, 1), traffic=8),
    Fault("an outage with late lines", GATEWAY, 8),
    Fault("an outage above chronic errors", SEARCH, 10, share=0.9, page_minutes=4),
    Fault("an outage that flaps", API, 27, flaps_every=3),
    Fault("an outage of five hours", BILLING, 300),
    Fault("an outage that ends in silence", WORKER, 90, dies_after=4),
    Fault("an outage that returns", GATEWAY, 10, returns_after=15),
    Fault("only errors are logged", BLOG, 7),
    Fault("each request has four lines", INTRANET, 9),
    Fault("a silent death", WORKER, 30 * 60, dies_after=0),
)
