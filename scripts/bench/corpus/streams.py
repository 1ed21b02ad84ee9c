"""The streams of a corpus. A stream's id is its index in `Streams.labels`."""
from collections.abc import Sequence

from .parameters import ALB, APP, HOSTS, KINDS, LEVELS, NGINX, TEXT, Parameters
from .sampling import zipf

JOBS = {NGINX: "nginx", APP: "app", TEXT: "mixed", ALB: "alb"}
SHARES = {NGINX: 0.3, APP: 0.5, TEXT: 0.15, ALB: 0.05}
APPS = {
    NGINX: ("web", "api-gw", "auth", "cdn"),
    APP: ("checkout", "payments", "cart", "search", "catalog", "users", "shipping", "mailer"),
    ALB: ("alb-public", "alb-internal"),
}


class Streams:
    def __init__(self, parameters: Parameters, text_apps: Sequence[str]) -> None:
        self.labels: list[dict[str, str]] = []
        self.agents: list[int] = []
        # Sampling tables of each pod's first stream. A pod of app-logfmt has a stream for each level.
        self.pods: dict[str, list[int]] = {}
        total_share = round(sum(SHARES[kind] for kind in parameters.kinds), 6)
        for kind in KINDS:
            share = SHARES[kind] / total_share if kind in parameters.kinds else 0
            count = round(parameters.streams * share) // (len(LEVELS) if kind == APP else 1)
            apps = APPS.get(kind, text_apps)
            self.pods[kind] = zipf([self._add_pod(kind, apps[number % len(apps)], number) for number in range(max(2, count))], 0.4)

    def _add_pod(self, kind: str, app: str, number: int) -> int:
        first, host = len(self.labels), number * 7 % HOSTS
        labels = {"job": JOBS[kind], "host": f"node-{host:02d}", "env": "staging" if number % 6 == 5 else "prod", "app": app,
                  "pod": f"{app}-{number:05d}"}
        self.labels += [labels | {"level": level} for level in LEVELS] if kind == APP else [labels]
        self.agents += [host] * (len(self.labels) - first)
        return first
