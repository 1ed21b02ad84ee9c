"""What a comparison with the preceding period finds in many lines."""

import random
import time

from client import DAY, HOUR, LOKI, SECOND
from harness import ProcessTest


class ComparisonTest(ProcessTest):
    def compare(self, rows, seconds):
        """Each row begins with its seconds before the end of the range."""
        node = self.serve()
        end = time.time_ns() // DAY * DAY - 12 * HOUR
        entries = [(end - int(age * SECOND), {"app": "shop"}, *rest) for age, *rest in rows]
        node.push(sorted(entries, key=lambda entry: entry[0])).checked("the push")
        period = {"start": end - seconds * SECOND, "end": end}
        return node.get(LOKI + "compare", query='{app="shop"}', **period)["data"]

    def test_a_short_burst_in_the_middle_of_the_range_is_found(self):
        rows = [(120 + n / 5, f"INFO order {n} was packed") for n in range(4800)]
        rows += [(n / 100, f"INFO order {n} was packed") for n in range(12_000)]
        rows += [(53 + n / 800, f"ERROR pool exhausted after {n} ms") for n in range(4000)]
        changes = self.compare(rows, seconds=120)["changes"]
        self.assertIn("pool exhausted", str([change["value"] for change in changes]))

    def test_random_values_that_do_not_recur_after_a_short_baseline_are_no_change(self):
        chance = random.Random(1)

        def measurements():
            sizes = {
                name: str(chance.randrange(200, 3200))
                for name in ("bytes_in", "bytes_out", "header_bytes")
            }
            return sizes | {"time_taken": f"{chance.expovariate(12):.3f}"}

        rows = [(4900 - n / 8, "GET /items 200", measurements()) for n in range(4900 * 8)]
        found = self.compare(rows, seconds=3600)
        self.assertGreater(found["baseLines"], 0)
        self.assertEqual(found["changes"], [])

    def test_a_rare_route_that_has_become_slower_is_found(self):
        chance = random.Random(2)
        usual = {"/cart": 60, "/search": 120, "/products": 30, "/orders": 45}
        rows = []
        for age in range(1, 9 * 3600, 2):
            [path] = chance.choices(list(usual), [30, 30, 34, 6])
            factor = 9 if path == "/orders" and age < 3600 else 1
            took = usual[path] * factor * chance.lognormvariate(0, 0.4)
            rows.append((age, f"method=GET path={path} status=200 duration_ms={took:.1f}"))
        changes = self.compare(rows, seconds=3600)["changes"]
        named = [path for path in usual if path in str(changes)]
        self.assertEqual(named, ["/orders"], changes)

    def test_a_version_that_was_rolled_back_is_named(self):
        rows = []
        for age in range(1, 12 * 3600, 5):
            is_faulty = 3000 < age < 3600
            version = "2.5.0" if is_faulty else "2.4.0"
            text = (
                "level=error msg=refused" if is_faulty and age % 3 == 0 else "level=info msg=paid"
            )
            rows.append((age, f"{text} version={version}"))
        changes = self.compare(rows, seconds=3 * 3600)["changes"]
        self.assertIn("2.5.0", [change["value"] for change in changes])
