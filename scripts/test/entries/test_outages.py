"""A service whose every request fails pages, also if its stack traces arrive line by line."""

import time
from pathlib import Path

from client import MINUTE, SECOND, timestamp
from entries.clock import LINE_INTERVAL
from harness import ProcessTest
from server_process import ROOT

RULES = Path(ROOT, "config/rules/services.yaml")
TRACE = [
    "java.lang.NullPointerException: price is null",
    "\tat shop.Cart.total(Cart.java:12)",
    *(f"\tat org.springframework.web.Filter{n}.invoke(Filter{n}.java:{n + 10})" for n in range(70)),
]


class OutageTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.server = self.serve()

    def play(self, healthy, failing, interval):
        """Pushes a request every `interval`, with the labels of the ECS guide, up to now."""
        now = time.time_ns()
        labels = {"job": "ecs", "cluster": "prod", "container": "shop", "stream": "stdout"}
        entries = []
        for age in range(healthy + failing, 0, -interval):
            at = now - age
            lines = [f"{timestamp(at)}  INFO 1 --- [exec-1] shop.Web : order placed"]
            if age <= failing:
                lines = [f"{timestamp(at)} ERROR 1 --- [exec-1] shop.Web : request failed", *TRACE]
            entries += [(at + n * LINE_INTERVAL, labels, line) for n, line in enumerate(lines)]
        self.server.push(entries).checked("the push")

    def logq(self, *arguments):
        return self.run_program("logq", *arguments, status=0, LOKI_ADDR=self.server.url).stdout

    def test_an_outage_after_a_healthy_hour_pages(self):
        self.play(healthy=60 * MINUTE, failing=10 * MINUTE, interval=2 * SECOND)
        self.assertIn("ServiceOutage", self.logq("rules", "backtest", RULES, "--since", "15m"))

    def test_the_frames_of_a_young_service_do_not_hide_its_error_rate(self):
        self.play(healthy=19 * MINUTE, failing=6 * MINUTE, interval=4 * SECOND)
        search = "service=shop | stats count(is:error) / count()"
        self.assertEqual(self.logq("query", search, "--since", "5m").split()[-1], "100%")
        self.assertIn("ServiceOutage", self.logq("rules", "backtest", RULES, "--since", "10m"))
