"""Lines that a recent retention change hides are reported by every query, also when it is repeated."""

import time

from client import DAY, LOKI
from harness import ProcessTest

MINUTE = 60 * 10**9
SELECTOR = '{app="shop"}'


class HiddenLinesTest(ProcessTest):
    def start(self, period):
        return self.serve(
            settings={"limits.reject_old_samples": "false", "retention.period": period}
        )

    def test_cached_results_keep_the_warning(self):
        node, now = self.start("30d"), time.time_ns() // MINUTE * MINUTE
        old = now - 4 * DAY
        node.push(
            [(at, {"app": "shop"}, "level=error payment failed") for at in (old, now - MINUTE)]
        ).checked("the push")
        node.flush()
        node.stop()

        node = self.start("24h")
        week = {"start": now - 7 * DAY, "end": now}
        requests = {
            "short window": (
                LOKI + "query",
                {"query": f"sum(count_over_time({SELECTOR}[1h]))", "time": old + MINUTE},
            ),
            "long window": (
                LOKI + "query",
                {"query": f"sum(count_over_time({SELECTOR}[7d]))", "time": now},
            ),
            "range": (
                LOKI + "query_range",
                {"query": f"sum(count_over_time({SELECTOR}[2h]))", "step": "1h", **week},
            ),
            "lines": (LOKI + "query_range", {"query": SELECTOR, **week}),
            "errors": ("/sigyn/api/v1/errors", {"query": SELECTOR, **week}),
        }
        for name, (path, parameters) in requests.items():
            with self.subTest(name):
                for _ in range(5):
                    warnings = node.get(path, **parameters).get("warnings", [])
                    self.assertIn("hidden by a recent retention change", " ".join(warnings))
