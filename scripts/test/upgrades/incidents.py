"""Incidents that a release has opened are neither repeated nor dropped by an upgrade."""

import contextlib
import json
import re
import time
from collections import Counter
from pathlib import Path

from accidents.failure import Failure
from client import LOKI, SECOND, SIGYN
from listener import Receiver
from node import Node
from server_process import ROOT, until

FAILED_REQUEST = ({"job": "aws_alb", "lb": "shop"}, "level=info GET /", {"status": "502"})
OPENED = Counter(
    Plain=1,
    Dialog=1,
    Late=1,
    Held=1,
    Overflow=11,
    SigynDiskFull=1,
    ServiceErrors=1,
    LogsStopped=1,
    LoadBalancerErrors=1,
)
# The incident of a rule that is no longer shipped closes.
KEPT = OPENED - Counter(ServiceErrors=1)
# As shipped with 0.6.0, without `for`.
RELEASED_RULES = {
    "services.yaml": """
groups:
  - name: services
    interval: 1s
    rules:
      - alert: ServiceErrors
        expr: >-
          sum by (service_name) (count_over_time(
            {service_name=~".+"} | detected_level=~"error|critical|fatal" [5m])) > 50
        labels: {severity: warning}
      - alert: LogsStopped
        expr: >-
          sum by (service_name) (count_over_time(
            {service_name=~".+", job!~"aws_.+"} [1h] offset 10m)) > 100
            unless sum by (service_name) (count_over_time({service_name=~".+"} [10m]))
        labels: {severity: warning}
""",
    "aws.yaml": """
groups:
  - name: load balancers
    interval: 5s
    max_lateness: 20m
    rules:
      - alert: LoadBalancerErrors
        expr: >-
          sum by (lb) (count_over_time({job="aws_alb"} | status=~"5.." [5m]))
            / sum by (lb) (count_over_time({job="aws_alb"} [5m])) > 0.05
        labels: {severity: page}
""",
}


class IncidentUpgrade:
    def __init__(self, directory: Path, old: str, pager: Receiver) -> None:
        self.pager = pager
        self.rules = directory / "rules"
        self.rules.mkdir(parents=True)
        for name, text in RELEASED_RULES.items():
            (self.rules / name).write_text(text)
        receivers = directory / "receivers.yaml"
        matchers = f'{{alertname=~"{"|".join(OPENED)}"}}'
        entry = {"url": pager.url, "routing_key": "key", "matchers": matchers}
        receivers.write_text(json.dumps({"pagerduty": [entry]}))
        self.node = Node(directory, binaries=old)
        self.node.config["ruler"] = {
            "receivers_file": str(receivers),
            "directory": str(self.rules),
            "poll_interval": "1s",
        }

    def pages(self) -> Counter[str]:
        """Counts the incidents that were opened, by alert name."""
        return self._replay()[0]

    def open_incidents(self) -> Counter[str]:
        return self._replay()[1]

    def _replay(self) -> tuple[Counter[str], Counter[str]]:
        pages: Counter[str] = Counter()
        names: dict[str, str] = {}
        for event in self.pager.bodies():
            if event["event_action"] == "resolve":
                names.pop(event["dedup_key"], None)
            elif event["dedup_key"] not in names:
                names[event["dedup_key"]] = event["payload"]["class"]
                pages[event["payload"]["class"]] += 1
        return pages, Counter(names.values())

    def restart(self, is_disk_full: bool) -> None:
        self.node.stop()
        self.node.config["storage"]["disk_reserve"] = "1000000GiB" if is_disk_full else "1MiB"
        self.node.start()

    def add_rules(self) -> None:
        for name, window in {"Plain": "1h", "Overflow": "1h", "Held": "10s", "Late": "10s"}.items():
            expression = f'sum by (pod) (count_over_time({{app="{name}"}} [{window}])) > 0'
            group = {"name": name, "interval": "1s", "rules": [{"alert": name, "expr": expression}]}
            if name == "Late":
                group |= {"interval": "5s", "max_lateness": "30m"}
            self.node.send("POST", LOKI + "rules/test", group).checked("the group")

        search = "service=shop level=error | stats count()"
        [measure] = self.node.get(SIGYN + "stats", query=search, alert="true")["measures"]
        rule = {"alert": "Dialog", "expr": measure["series"].replace("$__range", "1h") + " > 10"}
        source = {"search": search, "window": "1h", "op": ">", "threshold": 10, "groups": []}
        source |= {"series": measure["series"], "measure": {"text": "count()", "isSum": True}}
        self.node.send(
            "POST",
            SIGYN + "alerts/rule",
            action="add",
            namespace="test",
            group="Dialog",
            definition=json.dumps({"name": "Dialog", "interval": "1s", "rules": [rule]}),
            source=json.dumps(source),
        ).checked("the dialog's rule")

    def fail(self) -> None:
        """Continues the outages, unless the disk is full."""
        now = time.time_ns()
        entries = [(now, {"app": "Held"}, "trouble", {})]
        for age in range(10):
            entries.append((now - age, {"app": "shop"}, "level=error msg=failed", {}))
            entries.append((now - age, *FAILED_REQUEST))
        self.node.push(entries)

    def evaluate(self, times: int) -> None:
        """Waits until every group has been evaluated that often."""
        seen: dict[str, set[str]] = {}

        def is_done() -> bool:
            self.fail()
            for group in self.node.get("/prometheus/api/v1/rules")["data"]["groups"]:
                seen.setdefault(group["file"] + group["name"], set()).add(group["lastEvaluation"])
            return min(map(len, seen.values()), default=0) > times

        until(is_done, "the rules are evaluated")

    def is_held(self) -> bool:
        self.fail()
        alerts = self.node.get(SIGYN + "alerts")["alerts"]
        held = [alert for alert in alerts if "sigyn_held" in alert["annotations"]]
        return any(alert["labels"]["alertname"] == "Held" for alert in held)

    def has_recovered(self) -> bool:
        self.fail()
        return "SigynDiskFull" not in self.open_incidents()

    def expect(self, still_open: Counter[str]) -> None:
        if (self.pages(), self.open_incidents()) != (OPENED, still_open):
            raise Failure(f"opened: {self.pages()}; open: {self.open_incidents()}")

    def run(self, new: str) -> None:
        of_rules = KEPT - Counter(SigynDiskFull=1)
        self.restart(is_disk_full=False)
        past = [time.time_ns() - age * SECOND for age in range(3 * 3600, 0, -10)]
        entries = [(at, *FAILED_REQUEST) for at in past[-90:]]
        entries += [(at, {"app": "dead"}, "working", {}) for at in past[:-180]]
        self.node.push(entries).checked("the push")
        self.add_rules()
        self.evaluate(2)
        self.node.push_line("trouble", app="Plain").checked("the push")
        self.node.push_line("trouble", age=300 * SECOND, app="Late").checked("the push")
        for pod in range(14):
            self.node.push_line("trouble", app="Overflow", pod=str(pod)).checked("the push")
        self.evaluate(2)
        self.restart(is_disk_full=True)
        until(self.is_held, "an alert is held")
        until(self.open_incidents, equals=OPENED)

        self.node.stop()
        self.node.binary = Path(new, "sigyn").resolve()
        for name in RELEASED_RULES:
            shipped = Path(ROOT, "config/rules", name).read_text()
            shipped = re.sub(r"max_lateness: \d+h", "max_lateness: 20m", shipped)
            (self.rules / name).write_text(re.sub(r"interval: \w+", "interval: 5s", shipped))
        self.restart(is_disk_full=True)
        self.evaluate(3)
        self.expect(KEPT)

        self.restart(is_disk_full=False)
        until(self.has_recovered, "the self-alert resolves")
        self.evaluate(3)
        self.expect(of_rules)

        until(lambda: "Held" not in self.open_incidents(), "the held alert resolves")
        self.node.send("DELETE", LOKI + "rules/test").checked("the deletion")
        for name in RELEASED_RULES:
            (self.rules / name).unlink()
        until(lambda: not self.open_incidents(), "all incidents close")
        self.expect(Counter())


def check(directory: Path, old: str, new: str) -> None:
    with contextlib.closing(Receiver()) as pager:
        upgrade = IncidentUpgrade(directory, old, pager)
        try:
            upgrade.run(new)
        finally:
            upgrade.node.stop(kill=True)
