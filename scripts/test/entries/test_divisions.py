"""However a log is divided into pushes, it gives the entries, outcomes and errors of one push.

`FILES=DIRECTORY SEED=n` adds other logs, and another division.
"""

import contextlib
import json
import os
import random
from pathlib import Path

import pytest

from client import LOKI, PLAIN, SECOND
from entries import clock, own_logs
from entries.doors import Doors
from entries.layouts import parts_of
from entries.protocols import PROTOCOLS, Record
from harness import ProcessTest
from parameters import HAS_ALL_SEEDS, seed
from server_process import LOOPBACK

DIVIDED_PROTOCOLS = ["loki-json", "bulk"]
SECRET = "PLUM4711"
RULES = [
    {"name": "details", "action": "redact", "expression": "^DETAIL: (.*)"},
    {"name": "pins", "action": "redact", "selector": '{service_name=~".+"} |~ "^pin "'}
    | {"expression": r"PLUM\d+"},
]
FAILURE = [
    "2026-03-01 10:00:03,120 ERROR django.request: Internal Server Error: /pay",
    "Traceback (most recent call last):",
    '  File "/srv/shop/middleware.py", line 20, in handle',
    "    return view(request)",
    '  File "/srv/shop/views.py", line 18, in pay',
    '    total = cart["total"]',
    "KeyError: 'total'",
]
JAVA = [
    "2026-03-01 10:00:04.120 ERROR 1 --- [exec-1] shop.Web : request failed",
    "java.lang.IllegalStateException: cannot pay",
    *["\tat shop.Cart.total(Cart.java:12)"] * 3,
    "Caused by: java.io.IOException: closed",
    "\tat shop.Bank.call(Bank.java:7)",
]
PANIC = ["panic: no price", "", "goroutine 1 [running]:", "main.pay()", "\t/app/pay.go:5 +0x1d"]
REQUESTS = [
    "method=GET route=/orders/{id} status=500 duration=12ms",
    '{"method":"POST","path":"/pay","status":200,"duration_ms":12}',
    "job=nightly-export outcome=failed duration=12.5s",
]


def composed_log(directory):
    """Has requests and secrets directly behind stack traces."""
    lines = []
    for request in REQUESTS:
        lines += [*FAILURE, request, *FAILURE, f"DETAIL: {SECRET}", request, request]
        lines += [*JAVA[:2], f"pin {SECRET}", *JAVA[2:], request, *PANIC, request]
    path = directory / "composed.log"
    path.write_text("\n".join(lines) + "\n")
    return path


def divided(records, rng):
    """Yields batches. Some are retried, and the sender sometimes starts again from further back."""
    position = 0
    while position < len(records):
        batch = records[position : position + rng.choice([1, 1, 2, 3, 5, 8, 40, 200])]
        yield from [batch] * rng.choice([1] * 9 + [2])
        position += len(batch)
        if rng.random() < 0.1:
            position = max(0, position - rng.randrange(1, 30))


def outcomes(server, service):
    query = f'sum by (outcome) (count_over_time({{service_name="{service}"}} | outcomes [1d]))'
    result = server.get(LOKI + "query", query=query)["data"]["result"]
    return {sample["metric"]["outcome"]: int(sample["value"][1]) for sample in result}


@pytest.mark.parametrize("protocol", DIVIDED_PROTOCOLS)
def test_any_division_with_retries_and_kills_gives_the_whole_log(tmp_path, protocol):
    own_seed = seed(default=1)
    rng = random.Random(f"{own_seed} {protocol}")
    overrides = tmp_path / "overrides.yaml"
    overrides.write_text(json.dumps({"defaults": {"ingest_rules": RULES}}))
    crashes = sorted(own_logs.FIXTURES.glob("crashes/*.log"))
    if not HAS_ALL_SEEDS:
        # Lines are joined after decoding, so each protocol takes its share of these.
        crashes = crashes[DIVIDED_PROTOCOLS.index(protocol) :: len(DIVIDED_PROTOCOLS)]
    paths = [composed_log(tmp_path), *crashes]
    paths += rng.sample(own_logs.write_runtime_logs(tmp_path), 2)
    if directory := os.environ.get("FILES"):
        paths += sorted(Path(directory).iterdir())
    settings = {"limits.per_tenant_override_config": overrides}
    with contextlib.closing(Doors(tmp_path, settings)) as doors:
        for path in paths:
            check_division(doors, doors.open(path), protocol, rng, f"seed {own_seed}, {path.name}")


def check_division(doors, log, protocol, rng, case):
    offsets = clock.offsets(log, rate=None)
    end = clock.recent_time()
    start = end - offsets[-1] // SECOND * SECOND
    whole, parts, apart = (doors.new_service() for _ in range(3))

    def records(service):
        return [Record(start + at, service, line) for at, line in zip(offsets, log.lines)]

    doors.push(protocol, [records(whole)])
    path, body, headers = PROTOCOLS[protocol](records(apart))
    doors.server.send("POST", path, body, headers | {"X-Sigyn-Join-Lines": "false"}).checked(case)
    batches = list(divided(records(parts), rng))
    flushes, kills = (rng.choices(range(len(batches)), k=count) for count in (4, 1))
    for number, batch in enumerate(batches):
        doors.push(protocol, [batch])
        if number in flushes:
            doors.server.flush()
        if number in kills:
            doors.server.stop(kill=True)
            doors.server.start()

    expected = doors.stored(whole, start, end)
    assert SECRET not in "".join(entry.text for entry in expected.entries), case
    for _ in "partly in the head", "in segments":
        found = doors.stored(parts, start, end)
        for entry, wanted in zip(found.entries, expected.entries):
            assert (entry.time, entry.level) == (wanted.time, wanted.level), case
            assert entry.lines == wanted.lines, case
        assert len(found.entries) == len(expected.entries), case
        assert found.groups == expected.groups, case
        counts = outcomes(doors.server, apart)
        assert outcomes(doors.server, whole) == outcomes(doors.server, parts) == counts, case
        doors.server.flush()
    in_file = doors.run("logq", "--output", "jsonl", "is:outcome", log.path)
    assert len(in_file) == sum(counts.values()), case
    if log.path.name == "composed.log":
        assert len(in_file) == 5 * len(REQUESTS)


class DivisionTest(ProcessTest):
    def entries(self, lines, service="shop", step=1000):
        start = clock.recent_time()
        labels = {"service_name": service}
        return [(start + number * step, labels, line) for number, line in enumerate(lines)]

    def test_a_cluster_joins_a_trace_that_its_nodes_share(self):
        self.fake_aws()
        settings = {
            "storage.store": "s3://logs/a",
            "s3.region": "us-east-1",
            "s3.addressing": "path",
            "catalog.store": "s3",
            "cluster.listen": f"{LOOPBACK}:0",
            "cluster.distribute_above": 0,
        }
        nodes = [self.serve(name=name, settings=settings) for name in ("one", "two")]
        for number, entry in enumerate(self.entries(FAILURE + PANIC)):
            nodes[number % 2].push([entry]).checked("the push")
            if number in (2, 8):
                nodes[0].flush()
        selector = '{service_name="shop"}'
        for _ in "in heads and segments", "in segments":
            for node in nodes:
                for mode in {}, PLAIN:
                    traces = ["\n".join(FAILURE), "\n".join(PANIC)]
                    self.assertEqual(node.lines(selector, mode), traces)
                    self.assertEqual(node.lines(selector + ' != "KeyError"', mode), traces[1:])
                    for stages in "", "| errors":
                        count = f"sum(count_over_time({selector} {stages} [1h]))"
                        self.assertEqual(node.number(count, mode), 2)
            nodes[0].flush()

    def test_the_rest_of_a_trace_may_arrive_before_its_beginning(self):
        node = self.serve()
        entries = self.entries(FAILURE)
        for batch in entries[4:], entries[:4]:
            node.push(batch).checked("the push")
        self.assertEqual(node.lines('{service_name="shop"}'), ["\n".join(FAILURE)])

    def test_a_stream_with_surplus_labels_is_continued_too(self):
        node = self.serve()
        surplus = {f"label_{number}": "x" for number in range(20)}
        for at, labels, line in self.entries(PANIC):
            node.push([(at, labels | surplus, line)]).checked("the push")
        self.assertEqual(node.lines('{service_name="shop"}'), ["\n".join(PANIC)])

    def test_a_card_number_that_two_pushes_divide_is_masked(self):
        rule = {"name": "cards", "action": "redact", "presets": ["card_number"]}
        overrides = self.write("overrides.yaml", {"defaults": {"ingest_rules": [rule]}})
        node = self.serve(settings={"limits.per_tenant_override_config": overrides})
        first, second = self.entries(["INFO card 4111 1111 ", "1111 1111 was declined"], step=0)
        for _ in "sent", "sent again":
            node.push([(*first, {"logtag": "P"})]).checked("the push")
            node.push([(*second, {"logtag": "F"})]).checked("the push")
            lines = node.lines('{service_name="shop"}')
            self.assertEqual(lines, ["INFO card [REDACTED] was declined"])

    def test_a_token_is_masked_in_any_division_of_its_parts(self):
        rule = {"name": "secrets", "action": "redact", "presets": "all"}
        overrides = self.write("overrides.yaml", {"defaults": {"ingest_rules": [rule]}})
        node = self.serve(settings={"limits.per_tenant_override_config": overrides})
        token = "ghp_" + "a1B2c3D4e5" * 3 + "a1B2c3"
        parts = ["same ", "same ", "same ", "Bearer " + token[:30], token[30:] + " ok"]
        for ordinal, entry in enumerate(self.entries(parts, step=0), start=1):
            marks = {"partial_id": "5e", "partial_ordinal": str(ordinal)}
            marks["partial_last"] = json.dumps(ordinal == len(parts))
            node.push([(*entry, marks)]).checked("the push")
        node.push([(*entry, marks)]).checked("the retry")
        lines = node.lines('{service_name="shop"}')
        self.assertEqual(lines, ["same same same Bearer [REDACTED] ok"])

    def test_a_private_key_in_a_trace_is_masked_to_its_last_line(self):
        rule = {"name": "keys", "action": "redact", "presets": ["private_key"]}
        overrides = self.write("overrides.yaml", {"defaults": {"ingest_rules": [rule]}})
        node = self.serve(settings={"limits.per_tenant_override_config": overrides})
        label = "PRIVATE KEY-----"
        key = [f"{JAVA[1]} -----BEGIN {label}", "Zq7Xw1Kd" * 8, "Pl9m4A==", f"-----END {label}"]
        node.push(self.entries([JAVA[0], *key, *JAVA[2:]])).checked("the push")
        [entry] = node.lines('{service_name="shop"}')
        self.assertIn(f"-----BEGIN {label}[REDACTED]-----END {label}", entry)

    def test_retries_double_nothing_if_all_lines_have_one_timestamp(self):
        node = self.serve()
        second = [*FAILURE[:-1], "KeyError: 'price'"]
        entries = self.entries([*FAILURE, REQUESTS[0], *second, REQUESTS[1]], step=0)
        for batch in entries[:3], entries[:3], entries[3:], entries[3:]:
            node.push(batch).checked("the push")
        expected = ["\n".join(FAILURE), "\n".join(second), *REQUESTS[:2]]
        self.assertCountEqual(node.lines('{service_name="shop"}'), expected)

    def test_lines_from_the_future_are_joined_and_count_once(self):
        node = self.serve()
        entries = [(at + 3600 * SECOND, *rest) for at, *rest in self.entries(FAILURE)]
        for batch in entries, entries[:4], entries[4:]:
            node.push(batch).checked("the push")
        self.assertEqual(node.lines('{service_name="shop"}'), ["\n".join(FAILURE)])

    def test_lines_from_the_future_count_once_after_a_restart(self):
        lines = [REQUESTS[0], *FAILURE, REQUESTS[0], REQUESTS[0], *JAVA, REQUESTS[1]]
        expected = [REQUESTS[0]] * 3 + ["\n".join(FAILURE), "\n".join(JAVA), REQUESTS[1]]
        ahead = (clock.recent_time() // SECOND + 3600) * SECOND
        pushes = {
            service: [(ahead + n * step, {"job": service}, line) for n, line in enumerate(lines)]
            for service, step in {"fine": 1001, "coarse": 0}.items()
        }
        for number in range(3):
            node = self.serve()
            for service, entries in pushes.items():
                node.push(entries).checked("the push")
                self.assertCountEqual(node.lines(f'{{job="{service}"}}'), expected)
            if number == 1:
                node.flush()
            node.stop(kill=True)

    def test_traces_of_one_future_second_keep_their_equal_lines(self):
        node = self.serve()
        second = [FAILURE[0].replace("/pay", "/cart"), *FAILURE[1:-1], "KeyError: 'sku'"]
        ahead = (clock.recent_time() // SECOND + 7200) * SECOND
        for cut in 4, 8:
            entries = [(ahead, {"job": f"cut{cut}"}, line) for line in FAILURE + second]
            for batch in entries[:cut], entries[cut:], entries[cut:]:
                node.push(batch).checked("the push")
            traces = ["\n".join(FAILURE), "\n".join(second)]
            self.assertEqual(node.lines(f'{{job="cut{cut}"}}'), traces)

    def test_the_resent_end_of_a_slow_trace_counts_once(self):
        node = self.serve()
        lines = [*FAILURE[:2], *[f'  File "/srv/a.py", line {n}, in f' for n in range(20)]]
        lines.append(FAILURE[-1])
        entries = [(at - 60 * SECOND, *rest) for at, *rest in self.entries(lines, step=SECOND + 1)]
        for batch in entries[:18], entries[18:], entries[15:]:
            node.push(batch).checked("the push")
        self.assertEqual(node.lines('{service_name="shop"}'), ["\n".join(lines)])

    def test_a_request_within_a_traceback_leaves_it_whole(self):
        node = self.serve()
        lines = [*FAILURE[:4], REQUESTS[0], *FAILURE[4:]]
        node.push(self.entries(lines)).checked("the push")
        expected = ["\n".join(FAILURE), REQUESTS[0]]
        self.assertEqual(node.lines('{service_name="shop"}'), expected)
        path = self.write("shop.log", "\n".join(lines) + "\n")
        rows = self.run_program("logq", "--output", "jsonl", "", path, status=0).stdout.splitlines()
        self.assertCountEqual([json.loads(row)["line"] for row in rows], expected)

    def test_an_overlong_request_keeps_its_outcome(self):
        node = self.serve()
        request = {"method": "POST", "path": "/pay", "items": [1] * 200_000, "status": 500}
        node.push(self.entries([json.dumps(request)])).checked("the push")
        [(at, labels, _)] = self.entries([""], service="parts")
        *parts, last = parts_of(json.dumps(request))
        entries = [(at, labels, part, {"logtag": "P"}) for part in parts]
        node.push([*entries, (at, labels, last, {"logtag": "F"})]).checked("the push")
        self.assertEqual([outcomes(node, name) for name in ("shop", "parts")], [{"failed": 1}] * 2)

    def test_a_request_between_overlong_words_keeps_its_outcome(self):
        node = self.serve()
        line = f"method=POST body={'x' * 300_000} route=/pay status=500 reply={'y' * 300_000}"
        node.push(self.entries([line])).checked("the push")
        self.assertEqual(outcomes(node, "shop"), {"failed": 1})

    def test_a_status_may_have_a_zero_fraction(self):
        node = self.serve()
        lines = [
            json.dumps({"method": "GET", "path": "/", "status": n}) for n in (200.0, 500.0, 2.5)
        ]
        node.push(self.entries(lines)).checked("the push")
        self.assertEqual(outcomes(node, "shop"), {"ok": 1, "failed": 1})

    def test_no_query_sees_a_tag_and_no_sender_sets_one(self):
        node = self.serve()
        entries = self.entries(FAILURE)
        node.push(entries[:3]).checked("the push")
        node.push([(*entry, {"sigyn_join_span": "9" * 12}) for entry in entries[3:]]).checked(
            "push"
        )
        for _ in "in the head", "in a segment":
            [entry] = node.entries('{service_name="shop"} | sigyn_join_span=""')
            self.assertEqual(entry.labels, {"service_name": "shop", "detected_level": "error"})
            self.assertEqual(node.lines('{service_name="shop"} | search "6000"'), [])
            node.flush()

    def test_equal_lines_of_one_second_all_count_in_any_batches(self):
        node = self.serve()
        start = clock.recent_time() // SECOND * SECOND
        lines = ["GET /feed 200"] * 20 + ["GET /cart 502"] + ["GET /feed 200"] * 29
        entries = [(start + n * SECOND, {"job": "web"}, line) for n in range(9) for line in lines]
        for size in 70, 70, 110:
            for first in range(0, len(entries), size):
                node.push(entries[first : first + size]).checked("the push")
            self.assertEqual(node.number('sum(count_over_time({job="web"} [1h]))'), len(entries))
