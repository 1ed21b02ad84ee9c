"""Rules as earlier releases have stored them."""

import json

# The group `services` of 0.7.0's config/rules/services.yaml.
LOGS_STOPPED = {
    "alert": "LogsStopped",
    "search": '{service_name=~".+", job!~"aws_.+"}',
    "by": "service",
    "below": 1,
    "window": "10m",
    "filter": "count() offset 15m >= 10",
    "unusual": True,
    "keep_firing_for": "5m",
    "labels": {"severity": "warning"},
}
ERROR_RATE = {
    "record": "service:errors:rate5m",
    "expr": 'sum by (service_name) (rate({service_name=~".+"} | errors [5m]))',
}
SERVICES = {"name": "services", "interval": "1m", "rules": [LOGS_STOPPED, ERROR_RATE]}


def dialog_expression(query: str, source: object) -> str:
    """Returns the `expr` that the alert dialog of 0.6.0 has stored."""
    checksum = 0xCBF29CE484222325
    for byte in query.encode() + b"\xff":
        checksum = (checksum ^ byte) * 0x100000001B3 % 2**64
    return f"# sigyn-source {checksum:016x} {json.dumps(source)}\n{query}"
