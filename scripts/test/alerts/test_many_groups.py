"""Rules with `unusual` among more healthy groups than `max_query_series`."""

import time
from pathlib import Path

import yaml

from client import LOKI, SECOND, SIGYN
from harness import ProcessTest
from server_process import ROOT

SERVICES = 600


class ManyGroupsTests(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        self.server = self.serve()

    def push(self, times: list[int], services: range, line: str) -> None:
        entries = [(at, {"service": f"s{number}"}, line) for number in services for at in times]
        self.server.push(entries).checked("the push")

    def start_rule(self) -> None:
        """Logs successes, and starts the recommended rule."""
        now = time.time_ns()
        self.push([now - age * SECOND for age in (2100, 500, 250, 60)], range(SERVICES), "INFO ok")
        groups = yaml.safe_load(Path(ROOT, "config/rules/services.yaml").read_text())["groups"]
        group = groups[0] | {"interval": "5s"}
        self.server.send("POST", LOKI + "rules/test", group).checked("the group")
        self.until(lambda: self.server.get(SIGYN + "alerts")["rules"][0]["state"] != "unknown")

    def expect_outage_of_one_service(self) -> None:
        self.until(self.server.alerts)
        found = [(alert["alertname"], alert.get("service_name")) for alert in self.server.alerts()]
        self.assertEqual(found, [("ServiceOutage", "s7")])

    def test_a_present_outage(self) -> None:
        self.start_rule()
        now = time.time_ns()
        self.push([now + age * SECOND for age in range(-115, 300)], range(7, 8), "ERROR no money")
        self.expect_outage_of_one_service()

    def test_an_outage_whose_lines_arrive_late(self) -> None:
        self.start_rule()
        now = time.time_ns()
        self.push([now - age * SECOND for age in range(130, 240)], range(7, 8), "ERROR no money")
        self.expect_outage_of_one_service()
