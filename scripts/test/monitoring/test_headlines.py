"""Headlines in readings, patterns, comparisons and logq, and shortened traces."""

import json
import time

from client import LOKI, SECOND, SIGYN
from sharing.users import TOKEN_PREFIX, SharingTest, User

SHOP = '{service_name="shop"}'
UUID = "0b7e3a52-9c1d-4f6e-8a2b-5d4c3e2f1a09"
TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736"
LIBRARY_FRAME = '  File "/venv/site-packages/web/base.py", line 55, in inner\n    handle(request)\n'


def traceback(exception, frames=3, folder="orders"):
    return (
        "ERROR [django.request] Internal Server Error: /orders\n"
        f"Traceback (most recent call last):\n{LIBRARY_FRAME * frames}"
        f'  File "/srv/shop/{folder}/views.py", line 9, in post\n    pay(cart)\n{exception}'
    )


class HeadlinesTest(SharingTest):
    def setUp(self):
        super().setUp()
        self.has_tenants = False
        self.set_credentials()
        self.client = User(self.node())
        self.now = time.time_ns()

    def push(self, entries, headers=None):
        """Each entry is its age in seconds, its line and optionally its metadata."""
        labels = {"service_name": "shop"}
        rows = [(self.now - age * SECOND, labels, *rest) for age, *rest in entries]
        self.client.push(rows, headers).checked("the push")

    def logq(self, *arguments, status=0):
        server = ["--addr", self.client.url, "--bearer-token", TOKEN_PREFIX + "admin"]
        return self.run_program("logq", *arguments, *server, status=status)

    def objects(self, *arguments):
        return [
            json.loads(line) for line in self.logq(*arguments, "-o", "jsonl").stdout.splitlines()
        ]

    def exported(self, query=SHOP, **parameters):
        text = self.client.send(
            "GET", SIGYN + "export", query=query, reading="true", **parameters
        ).checked("the export")
        return [entry for entry in map(json.loads, text.splitlines()) if "line" in entry]

    def test_a_reading_has_the_headline_beside_the_raw_line(self):
        line = traceback("KeyError: 'blue'")
        self.push([(1, line), (2, "ERROR failed", {"exception_stacktrace": line})])
        entries = self.exported()
        self.assertEqual([entry["line"] for entry in entries], [line, "ERROR failed"])
        terms = [group["term"] for group in self.objects("errors")]
        for reading in (entry["reading"] for entry in entries):
            self.assertEqual(reading["headline"], "KeyError: 'blue'")
            self.assertEqual(reading["place"], "orders/views.py:9")
            self.assertEqual([part["kind"] for part in reading["trace"]].count("library"), 3)
            self.assertIn(reading["error"], terms)

    def test_a_reading_has_all_request_ids(self):
        cases = {
            json.dumps({"req": {"id": UUID}, "traceId": TRACE_ID}): [TRACE_ID, UUID],
            f"msg=paid traceparent=00-{TRACE_ID}-00f067aa0ba902b7-01": [TRACE_ID],
            f"2026-03-01 10:00:00,043 INFO [shop.orders] [{UUID}] paid": [UUID],
            f"I, [2026-03-01T10:00:00.1 #7]  INFO -- : [{UUID}] Started": [UUID],
            json.dumps({"log": f"INFO [{TRACE_ID}] paid\n"}): [TRACE_ID],
            f"END RequestId: {UUID}": [UUID],
            f"INFO [12345678] deleted the order [{UUID}]": [],
            f"msg=paid request_id=undefined trace_id={'0' * 32} user_id={UUID}": [],
        }
        # Joining would give the lines before `END` its request ID.
        self.push(enumerate(cases, 1), {"X-Sigyn-Join-Lines": "false"})
        found = {
            entry["line"]: [one["value"] for one in entry["reading"].get("ids", [])]
            for entry in self.exported()
        }
        self.assertEqual(found, cases)

    def test_each_exception_has_a_pattern_that_finds_its_lines(self):
        types = ["KeyError", "ValueError", "OSError", "S3Error", "Error", "TypeError"]
        lines = [
            traceback(f"{name}: order {n} is not there", 300 * n) for name in types for n in (0, 1)
        ]
        lines += [
            "2026-03-01 10:00:00 INFO order 7 stored",
            '{"level":"info","msg":"order 8 stored"}',
        ]
        lines += [f'10.0.0.1 - - "GET /orders/{n} HTTP/1.1" 502 17' for n in (41, 42)]
        self.push(enumerate(lines, 1))
        self.push(
            (age, "ERROR failed", {"exception_stacktrace": traceback("EOFError: cut")})
            for age in (1, 2)
        )
        expected = [f"{name}: order <_> is not there" for name in types]
        expected += ["order <_> stored", "GET /orders/<_> 502", "EOFError: cut"]
        self.client.flush()
        patterns = self.client.get(SIGYN + "patterns", query=SHOP, headlines="true")["data"]
        self.assertCountEqual([found["pattern"] for found in patterns], expected)
        for found in patterns:
            self.assertEqual(len(self.exported(f"{SHOP} {' '.join(found['stages'])}")), 2, found)
        for found in self.objects("patterns", SHOP):
            self.assertTrue(self.exported(f"{SHOP} |> {json.dumps(found['pattern'])}"), found)
        for found in self.client.get(LOKI + "patterns", query=SHOP, since="1h")["data"]:
            self.assertTrue(self.exported(f"{SHOP} |> {json.dumps(found['pattern'])}"), found)

    def test_a_comparison_counts_errors_by_group(self):
        known = "KeyError: 'address'"
        self.push((age, f"INFO order {age} stored") for age in range(2, 5400, 4))
        self.push((age, traceback(known)) for age in range(5, 5400, 60))
        self.push((age, traceback(known, folder="billing")) for age in range(5, 305, 10))
        self.push(
            (age, traceback("pool.PoolTimeout: no connection", 300)) for age in range(5, 305, 5)
        )
        names = [
            first + second for first in ("an", "bo", "li", "mo", "su") for second in "klmnprst"
        ]
        self.push((5 * age, f"ERROR cannot greet {name}") for age, name in enumerate(names, 1))
        changes = [
            found for found in self.objects("compare", SHOP, "--since", "10m") if "term" in found
        ]
        self.assertCountEqual(
            [
                (found["change"], found["headline"], found.get("place"), found["count"])
                for found in changes
            ],
            [
                ("new", "PoolTimeout: no connection", "orders/views.py:9", 60),
                ("new", known, "billing/views.py:9", 30),
                ("new", "cannot greet ank", None, 40),
            ],
        )
        for found in changes:
            self.assertEqual(len(self.exported(f"{SHOP} {found['filter']}")), found["count"])
            self.assertEqual(
                len(self.objects("query", found["term"], "--limit", "100")), found["count"]
            )

    def test_logq_lists_open_errors_and_shows_a_trace(self):
        exceptions = ["KeyError: 'blue'", "OSError: disk full", "ValueError: no price"]
        self.push(enumerate(map(traceback, exceptions), 1))
        first, second, third = (group["term"] for group in self.objects("errors", "--sort", "last"))
        self.logq("errors", "--resolve", first, second, "--mute", third)
        self.assertIn("2 resolved and 1 muted not shown", self.logq("errors", status=1).stderr)
        self.assertCountEqual(
            [group["muted"] for group in self.objects("errors")], ["", "", "true"]
        )
        self.assertRegex(self.logq("errors", "--state", "muted").stdout, r"muted +1 +ValueError")
        self.logq("errors", "--reopen", first, "--unmute", third)
        table = self.logq("errors", "service=shop", "pay").stdout
        self.assertIn("KeyError: 'blue' (orders/views.py:9)", table)
        self.assertEqual([text in table for text in exceptions], [True, False, True])
        report = self.logq("errors", first, second).stdout
        self.assertIn("    pay(cart)\nKeyError: 'blue'", report)
        self.assertIn("    pay(cart)\nOSError: disk full", report)

    def test_stats_groups_errors(self):
        self.push((1, traceback("KeyError: 'a'", folder=name)) for name in ("orders", "billing"))
        (row,) = self.objects("query", "is:error | stats count() by error_title")
        self.assertIn("KeyError in post (views.py)", row.values())
        self.assertEqual(len(self.objects("query", "is:error | stats count() by error_variant")), 2)
        self.assertEqual(len(self.objects("query", "is:error error_title=KeyError*")), 2)

    def test_truncation_keeps_the_exception(self):
        huge = traceback("KeyError: 'blue'", 4000)
        lines = [
            json.dumps({"level": "error", "exception": huge}),
            traceback("KeyError: 'blue'", 1000),
        ]
        file = self.write("shop.log", "\n".join(lines) + "\n")
        shipped = self.run_program("logship", "once", "--dry-run", file, status=0).stdout
        wrapped, joined = (json.loads(row)["line"] for row in shipped.splitlines())
        self.assertLess(len(wrapped), len(huge))
        self.assertTrue(json.loads(wrapped)["exception"].endswith("KeyError: 'blue'"))
        self.assertEqual(joined, lines[1])

        attribute = {"key": "exception.stacktrace", "value": {"stringValue": huge}}
        record = {"body": {"stringValue": "failed"}, "attributes": [attribute]}
        body = {"resourceLogs": [{"scopeLogs": [{"logRecords": [record]}]}]}
        self.client.send("POST", "/otlp/v1/logs", body).checked("the push")
        (entry,) = self.exported('{service_name=~".+"}')
        self.assertEqual(entry["metadata"]["truncated_attributes"], "exception_stacktrace")
        self.assertEqual(entry["reading"]["headline"], "KeyError: 'blue'")
