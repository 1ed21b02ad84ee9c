"""Incidents that alerting rules must report: each has to fire and then resolve at a webhook."""
import random
import time

from listener import Receiver

from .clients import Clients
from .model import Line

GROUPS = 6
RULES = """name: group-{group}
interval: 5s
rules:
- alert: Incident
  expr: sum by (incident) (count_over_time({{app="incidents", group="{group}"}} | logfmt [2m])) > 0
"""


class Incidents:
    def __init__(self, clients: Clients) -> None:
        self._clients = clients
        self._raised: set[str] = set()
        self.webhook = Receiver()

    def load_rules(self, chance: random.Random) -> None:
        """Several groups, so that each node evaluates some."""
        for group in range(GROUPS):
            self._clients.deliver(chance, "rules/soak", RULES.format(group=group).encode(), "application/yaml")

    def raise_one(self, chance: random.Random) -> None:
        name = f"i{len(self._raised)}"
        self._raised.add(name)
        labels = {"app": "incidents", "group": str(chance.randrange(GROUPS))}
        self._clients.push_lines(chance, labels, [Line(time.time_ns(), 0, f"incident={name}")])
        self._clients.model.count("incidents")

    def problems(self) -> list[str]:
        notified: dict[str, set[str]] = {"firing": set(), "resolved": set()}
        for alert in self.webhook.alerts():
            if alert["labels"]["alertname"] == "Incident":
                notified[alert["status"]].add(alert["labels"]["incident"])
        return [
            f"{status} notifications differ from the incidents: {sorted(names ^ self._raised)}"
            for status, names in notified.items()
            if names != self._raised
        ]
