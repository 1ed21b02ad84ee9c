"""Three hours of a small company, in which each service has another story."""

from client import HOUR, MINUTE, SECOND

ORDERS, SEARCH = "GET /orders/:id", "GET /search"
PRODUCTION = {"env": "production"}


def request(path, status=200, took="20ms"):
    return f"level=info method=GET path={path} status={status} duration={took}"


def times(now, start, end=0, step=10 * SECOND):
    """From `start` to `end` before now."""
    return range(now - start + SECOND, now - end, step)


def api(now):
    """Since its deployment 20 minutes ago, a quarter of its requests fail."""
    labels = {"service": "api"} | PRODUCTION
    deployed = now - 20 * MINUTE
    entries = [(deployed, labels, "listening on port 80", {"service_version": "2.0.0"})]
    for number, at in enumerate(times(now, 3 * HOUR, step=5 * SECOND)):
        fails = at > deployed and number % 4 == 0
        version = {"service_version": "2.0.0" if at > deployed else "1.0.0"}
        entries.append((at, labels, request(f"/orders/{number}", 500 if fails else 200), version))
        entries.append((at + 1, labels, request("/healthz"), version))
    staging = {"service": "api", "env": "staging"}
    return entries + [(at, staging, request("/orders/1")) for at in times(now, 3 * HOUR)]


def catalog(now):
    """Its deployment two hours ago was harmless. Its search has been slow for half an hour."""
    labels = {"service": "catalog"} | PRODUCTION
    deployed = now - 2 * HOUR
    entries = [(deployed, labels, "listening on port 80", {"service_version": "8"})]
    for at in times(now, 3 * HOUR):
        version = {"service_version": "8" if at > deployed else "7"}
        took = "2s" if at > now - 30 * MINUTE else "50ms"
        entries.append((at, labels, request("/search", took=took), version))
        entries += [(at + gap, labels, request("/products"), version) for gap in (1, 2)]
    return entries


def company(now):
    """The mailer has stopped 40 minutes ago."""
    mailer = {"service": "mailer"} | PRODUCTION
    balancer = {"job": "aws_alb", "lb": "edge"} | PRODUCTION
    metadata = {"method": "GET", "path": "/", "status": "200", "target_s": "0.02"}
    return [
        *api(now),
        *catalog(now),
        *((at, mailer, "sent a mail") for at in times(now, 3 * HOUR, 40 * MINUTE)),
        *((at, balancer, "a record", metadata) for at in times(now, 3 * HOUR)),
    ]
