"""What queries read, render and evaluate, by the server's counters."""

import json
import random
import re
import time

from client import DAY, HOUR, LOKI, SECOND, SIGYN
from harness import ProcessTest

LINES = 1200
UNCACHED = {"query.parts_cache": "0B"}
DROP_ERRORS = "drop __error__, __error_details__"


def requests(extra_fields=0):
    """Returns distinct JSON lines. Each user has three."""
    chance = random.Random(1)
    return [
        json.dumps(
            {f"field_{field}": chance.getrandbits(4) for field in range(extra_fields)}
            | {"id": chance.randbytes(8).hex(), "user": f"u{number // 3}"}
            | {"method": chance.choice(["GET", "PUT", "POST"])}
        )
        for number in range(LINES)
    ]


def figure(plan, unit):
    return int(re.findall(rf"(\d+) {unit}", str(plan))[-1])


class QueryCostTest(ProcessTest):
    def setUp(self):
        super().setUp()
        # Yesterday's noon, so that the lines share a day and a segment.
        self.start = time.time_ns() // DAY * DAY - 12 * HOUR
        self.range = {"start": self.start, "end": self.start + HOUR, "step": 60}

    def push(self, lines, app="shop", metadata=None, headers=None):
        entries = [
            (self.start + number * SECOND // 10, {"app": app}, line, metadata or {})
            for number, line in enumerate(lines, 1)
        ]
        self.node.push(entries, headers).checked("the push")

    def explain(self, query, lines, headers=None):
        """Returns the response, with its plan, to a query that must find or count so many lines."""
        headers = {"X-Sigyn-Explain": "1"} | (headers or {})
        response = self.node.get(LOKI + "query_range", headers, query=query, **self.range)
        values = [value for series in response["data"]["result"] for _, value in series["values"]]
        self.assertEqual(len(values) if query.startswith("{") else sum(map(int, values)), lines)
        return response

    def test_a_count_by_a_field_is_evaluated_once_per_value(self):
        self.node = self.serve(settings=UNCACHED)
        self.push(requests())
        self.push(requests(extra_fields=100), app="wide")
        self.node.flush()
        for lines in [
            f'{{app="shop"}} | json | {DROP_ERRORS} | method!=""',
            '{app="shop"} | json | label_format method="{{ .method | lower }}"',
            '{app="wide"} | json',
        ]:
            with self.subTest(lines):
                plan = self.explain(f"sum by (method) (count_over_time({lines} [1m]))", LINES)
                self.assertLess(figure(plan, "evaluation"), 30)
                self.assertLess(figure(plan, "bytes rendered"), 10_000)

    def test_a_filter_after_two_parsers_renders_only_its_lines(self):
        self.node = self.serve()
        self.push(requests())
        self.node.flush()
        plan = self.explain(f'{{app="shop"}} | json | logfmt | {DROP_ERRORS} | user="u77"', 3)
        self.assertLess(figure(plan, "bytes rendered"), 3000)

    def test_inspect_explains_the_plan_that_the_server_runs(self):
        self.node = self.serve()
        self.push(requests())
        self.node.flush()
        query = 'sum(count_over_time({app="shop"} | json | user="u77" [7d]))'
        self.assertEqual(self.node.number(query), 3)
        rendered = self.node.metric("sigyn_query_rendered_bytes_total")
        self.node.stop()
        command = ["sigyn", "inspect", "explain", query, "--data", self.node.data]
        plan = self.run_program(*command, status=0).stdout
        self.assertEqual(figure(plan, "blocks? read"), 1)
        self.assertEqual(figure(plan, "bytes rendered"), rendered)

    def test_a_count_over_several_tenants_reads_no_block(self):
        self.node = self.serve(
            {"auth_enabled": True, "query": {"multi_tenant_queries_enabled": True}}
        )
        for tenant in "ab":
            self.push(requests(), headers={"X-Scope-OrgID": tenant})
        self.node.flush()
        query = 'sum(count_over_time({app="shop"} [1m]))'
        plan = self.explain(query, 2 * LINES, {"X-Scope-OrgID": "a|b"})
        self.assertEqual(figure(plan, "blocks? read"), 0)

    def test_a_search_of_unflushed_lines_takes_only_the_metadata_of_its_matches(self):
        self.node = self.serve()
        self.push(requests(), metadata={"pod": "p" * 100})
        summary = self.explain('{app="shop"} |= "u77"', 3)["data"]["stats"]["summary"]
        self.assertIn(summary["totalStructuredMetadataBytesProcessed"], range(300, 1000))

    def test_a_translation_reads_no_block(self):
        self.node = self.serve()
        self.push(requests())
        self.node.flush()
        search = {"query": "service=shop user=u77"} | self.range
        query = self.node.get(SIGYN + "translate", **search)["query"]
        self.assertEqual(self.node.metric("sigyn_query_blocks_read_total"), 0)
        self.assertLess(figure(self.explain(query, 3), "bytes rendered"), 3000)

    def test_an_expired_segment_leaves_later_results_cached(self):
        self.node = self.serve(
            settings={"retention.period": "5d", "storage.maintenance_interval": "100ms"}
        )
        self.push(f"code=c{number % 7} order={number}" for number in range(20_000))
        self.node.flush()

        def lines_read():
            query = 'sum by (code) (count_over_time({app="shop"} | logfmt [3d]))'
            statistics = self.node.get(LOKI + "query", query=query)["data"]["stats"]
            return statistics["summary"]["totalPostFilterLines"]

        def expire_a_segment():
            # It is repeated, since a line may expire before it is flushed.
            self.node.push_line("old", age=5 * DAY - SECOND // 2, app="old")
            self.node.flush()
            return self.node.metric("sigyn_expired_segments_total")

        self.assertEqual(lines_read(), 20_000)
        self.until(lines_read, equals=0)
        self.until(expire_a_segment)
        self.assertEqual(lines_read(), 0)
