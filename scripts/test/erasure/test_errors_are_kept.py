"""Whatever keeps or counts errors means the lines that the stage `errors` returns."""

import json
import re
import time

from client import DAY, SECOND, SIGYN
from erasure.test_rewrites import RewriteTest
from manual.pages import PAGES, ROOT, block

ALL = '{service_name=~".+"}'
ERRORS = [
    'Traceback (most recent call last):\n  File "/app/shop.py", line 3, in price\nKeyError: 7',
    'Exception in thread "main" java.lang.NullPointerException\n\tat shop.Cart.sum(Cart.java:3)',
    "TypeError: cart is undefined\n    at total (/app/cart.js:3:9)",
    "Out of memory: Killed process 123 (java)",
    "level=error msg=declined",
]
OTHERS = ["level=info msg=paid", 'level=info msg="retry after connection refused"', "started"]
CRITICAL = "the array is degraded"


def entries(age):
    at = time.time_ns() - age
    of_shop = [(at, {"app": "shop"}, line) for line in ERRORS + OTHERS]
    return [*of_shop, (at, {"app": "disks", "level": "crit"}, CRITICAL)]


class ErrorsAreKeptTest(RewriteTest):
    def manual_rule(self):
        example = block("reference/ingest-rules.md", "yaml", "only-errors")
        selector = re.search("selector: '(.*)'", example)[1]
        return {"name": "only-errors", "action": "drop", "selector": selector}

    def await_only_errors(self, node):
        self.until(lambda: sorted(node.lines(ALL, since="6d")), equals=sorted([*ERRORS, CRITICAL]))

    def test_the_rule_of_the_manual_at_an_age(self):
        settings = {"retention.grace_period": "1s", "storage.maintenance_interval": "100ms"}
        node = self.serve(settings=settings | self.overrides("rules"))
        node.push(entries(5 * DAY)).checked("the push")
        node.flush()
        self.overrides("rules", self.manual_rule() | {"after": "3d"})
        self.await_only_errors(node)

    def test_the_rule_of_the_manual_at_ingestion(self):
        node = self.serve(settings=self.overrides("rules", self.manual_rule()))
        node.push(entries(SECOND)).checked("the push")
        self.await_only_errors(node)

    def test_a_proposed_rule_spares_a_crash_that_has_its_pattern(self):
        node = self.serve()
        lines = [f"worker {n} has finished its job" for n in range(200)]
        crash = "worker 200 has finished its job"
        at = time.time_ns() - SECOND
        node.push((at, {"app": "shop"}, line) for line in lines).checked("the push")
        trace = {"exception_stacktrace": ERRORS[0]}
        node.push([(at, {"app": "shop"}, crash, trace)]).checked("the push")
        pattern = node.get(SIGYN + "usage/patterns")["services"][0]["patterns"][0]
        self.assertIn(crash, node.lines(pattern["selector"]))
        self.assertCountEqual(node.lines(pattern["ruleSelector"]), lines)

    def test_logq_finds_them_on_standard_input(self):
        expected = [line for line in ERRORS if "\n" not in line]
        text = "\n".join(expected + OTHERS) + "\n"
        for query in "| errors", "is:error":
            command = ["logq", "query", "--stdin", "--output", "raw", query]
            output = self.run_program(*command, stdin=text, status=0).stdout
            self.assertEqual(output.splitlines(), expected)

    def test_the_errors_dashboard_counts_them(self):
        node = self.serve()
        node.push(entries(SECOND)).checked("the push")
        panel = json.loads((ROOT / "dashboards/errors.json").read_text())["panels"][0]
        query = panel["targets"][0]["expr"]
        for name, value in {"$service": ".+", "${search:raw}": "", "$__range": "1h"}.items():
            query = query.replace(name, value)
        self.assertEqual(node.number(query), len(ERRORS) + 1)

    def test_no_example_selects_them_by_level(self):
        examples = [*PAGES, *ROOT.glob("config/rules/*"), *ROOT.glob("dashboards/*.json")]
        by_level = re.compile(r'\| detected_level[=!~]+\\?"[\w|]*error')
        found = [path.name for path in examples if by_level.search(path.read_text())]
        self.assertEqual(found, ["CHANGELOG.md"])
