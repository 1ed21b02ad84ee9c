"""The terms for requests and jobs in searches, `stats` and rules, on a server and on files."""

import json
import random
import time

from client import LOKI, MINUTE, PLAIN, SECOND, SIGYN
from harness import ProcessTest
from parameters import HAS_ALL_SEEDS

ALL = '{service_name=~".+"}'
RESULTS = {200: "ok", 403: "rejected", 499: "abandoned", 502: "failed"}
TERMS = {
    "is:outcome": lambda line: "status" in line,
    "is:ok": lambda line: line.get("status") == 200,
    "is:failed": lambda line: line.get("status") == 502,
    "is:(failed OR abandoned)": lambda line: line.get("status") in (499, 502),
    "is:rejected": lambda line: line.get("status") == 403,
    "is:job": lambda line: False,
    "is:5xx": lambda line: line.get("status") == 502,
    '"timeout"': lambda line: line["note"] == "timeout",
    "user=ann": lambda line: line["user"] == "ann",
}


def random_line(dice, number):
    line = {"n": number, "user": dice.choice(["ann", "bob"]), "note": dice.choice(["timeout", "-"])}
    if dice.random() < 0.3:
        return line | {"operation": "mine", "outcome": "mine"}
    request = {"method": "GET", "path": dice.choice(["/cart", "/pay"])}
    return line | request | {"status": dice.choice(list(RESULTS)), "duration_ms": number}


def random_search(dice, depth=2):
    """Returns its text, and the same as a test of a line."""
    if depth == 0 or dice.random() < 0.3:
        text, holds = dice.choice(list(TERMS.items()))
        return (text, holds) if dice.random() < 0.7 else ("-" + text, lambda line: not holds(line))
    (left, first), (right, second) = (random_search(dice, depth - 1) for _ in range(2))
    if dice.random() < 0.5:
        return f"({left} OR {right})", lambda line: first(line) or second(line)
    return f"({left} AND {right})", lambda line: first(line) and second(line)


class OutcomeTermTests(ProcessTest):
    def setUp(self):
        super().setUp()
        self.server = self.serve()
        self.dice = random.Random(106)
        self.lines = [random_line(self.dice, number) for number in range(1, 1201)]
        start = time.time_ns() - MINUTE
        entries = [(start + line["n"], {"app": "shop"}, json.dumps(line)) for line in self.lines]
        self.server.push(entries[:900]).checked("the push")
        self.server.flush()
        self.server.push(entries[900:]).checked("the push")
        self.requests = [line for line in self.lines if "status" in line]

    def logql(self, search):
        return self.server.get(SIGYN + "translate", query=search)["query"]

    def found(self, search, headers=None):
        return [json.loads(line) for line in self.server.lines(self.logql(search), headers)]

    def table(self, query):
        rows = self.server.get(SIGYN + "stats", query=query, since="1h")["rows"]
        return {"/".join(row["by"]): row["values"] for row in rows}

    def test_a_required_term_is_one_stage_and_label_filters(self):
        for search, stages in {
            "is:outcome": "| outcomes",
            "-is:probe is:outcome": '| outcomes | operation_kind!="probe"',
            "is:failed OR is:abandoned": '| outcomes | outcome="failed" or outcome="abandoned"',
            "is:job operation=Mail*": '| outcomes | operation_kind="job" | operation=~"Mail.*"',
            "is:ok user=ann": '| autoparse | search user="ann" | outcomes | outcome="ok"',
            "-is:failed": '| search not is("failed")',
            "operation=mine": '| autoparse | search operation="mine"',
        }.items():
            self.assertEqual(self.logql(search), f"{ALL} {stages}")
        measures = "count(is:failed OR is:abandoned) / count(), p95(operation_seconds)"
        query = f"is:outcome -is:probe | stats {measures} by service, operation"
        rate, slow = self.server.get(SIGYN + "stats", query=query, since="1h")["measures"]
        for measure in rate, slow:
            self.assertNotRegex(measure["logql"], r"autoparse|search|drop|outcomes[^[]*outcomes")
        self.assertEqual((rate["unit"], slow["unit"]), ("ratio", "seconds"))

    def test_random_searches_and_measures_equal_a_model(self):
        for _ in range(60 if HAS_ALL_SEEDS else 20):
            (search, holds), (condition, counts) = (random_search(self.dice) for _ in range(2))
            expected = [line for line in self.lines if holds(line)]
            with self.subTest(search=search, condition=condition):
                self.assertEqual(self.found(search), expected)
                self.assertEqual(self.found(search, PLAIN), expected)
                table = self.table(f"{search} | stats count({condition})")
                self.assertEqual(table.get("", [0]), [sum(map(counts, expected))])

    def test_the_fields_replace_a_lines_own_only_with_a_term(self):
        others = len(self.lines) - len(self.requests)
        self.assertEqual(len(self.found("outcome=mine operation=mine")), others)
        self.assertEqual(self.table("| stats count() by operation")["mine"], [others])
        self.assertEqual(self.found("is:outcome operation=mine"), [])
        by_route = self.table("is:outcome | stats count() by operation, user")
        self.assertEqual({key.rsplit("/", 1)[0] for key in by_route}, {"GET /cart", "GET /pay"})
        mixed = self.server.get(
            SIGYN + "stats", query="| stats count(is:ok), count() by operation", since="1h"
        )
        self.assertIn("add `is:outcome`", str(mixed))

    def test_durations_have_a_unit(self):
        slow = [line for line in self.requests if line["duration_ms"] > 1000]
        self.assertEqual(self.found("is:outcome operation_seconds>1s"), slow)
        self.assertEqual(self.found("is:outcome operation_seconds>1000ms"), slow)
        entries = self.server.entries(self.logql("is:outcome"))
        seconds = [f"{line['duration_ms'] / 1000:g}" for line in self.requests]
        self.assertEqual([entry.labels["operation_seconds"] for entry in entries], seconds)

    def test_files_give_the_same_table(self):
        file = self.write("shop.log", "".join(json.dumps(line) + "\n" for line in self.lines))
        query = "is:outcome | stats count() by outcome"
        output = self.run_program("logq", "query", "-o", "csv", query, file, status=0).stdout
        rows = dict(row.split(",") for row in output.splitlines()[1:])
        expected = {name: [int(count)] for name, count in rows.items()}
        self.assertEqual((self.table(query), set(rows)), (expected, set(RESULTS.values())))

    def test_a_failure_rate_reads_as_one_and_links_to_a_search_that_takes_a_word(self):
        rule = {"alert": "A", "search": "is:failed user=ann", "by": "service, operation"}
        rule |= {"measure": "failure_rate", "above": "5%", "filter": "count(is:ok) > 0"}
        group = {"name": "g", "interval": "1s", "rules": [rule]}
        self.server.send("POST", LOKI + "rules/n", group).checked("the rule")
        self.until(lambda: len(self.server.alerts()), equals=2)
        listed = self.server.get(SIGYN + "alerts")
        sentence = listed["rules"][0]["meaning"]["sentence"]
        self.assertIn("The failure rate of `is:outcome user=ann` is above 5 %", sentence)
        [alert] = [each for each in listed["alerts"] if each["labels"]["operation"] == "GET /pay"]
        own = [line for line in self.requests if (line["user"], line["path"]) == ("ann", "/pay")]
        failed = [line for line in own if line["status"] == 502]
        self.assertAlmostEqual(float(alert["value"]), len(failed) / len(own))

        labels = ", ".join(f"{name}={json.dumps(value)}" for name, value in alert["labels"].items())
        now = time.time_ns()
        place = {"namespace": "n", "group": "g", "name": "A", "start": now - SECOND, "end": now}
        cause = self.server.get(SIGYN + "alerts/cause", labels=f"{{{labels}}}", **place)
        expected = [line for line in failed if line["note"] == "timeout"]
        self.assertEqual(self.found(cause["lines"]["search"] + " timeout"), expected)

    def test_a_measure_counts_outcomes_among_errors(self):
        failed = sum(line["status"] == 502 for line in self.requests)
        self.assertEqual(self.table("is:error | stats count(is:failed)"), {"": [failed]})

    def test_outcomes_without_durations_make_no_rule_blind(self):
        line = '10.0.0.7 - - [01/Mar/2026:10:00:01 +0000] "GET / HTTP/1.1" 200 12 "-" "-"'
        self.server.push_line(line, app="nginx").checked("the push")
        for name, expected in ("operation_seconds", []), ("took", ["took"]):
            query = f'sum(sum_over_time({{app="nginx"}} | outcomes | unwrap {name} [5m]))'
            findings = self.server.get(SIGYN + "rules/blindness", query=query)["findings"]
            self.assertEqual([finding["name"] for finding in findings], expected)

    def test_an_unknown_class_is_rejected(self):
        response = self.server.send("GET", LOKI + "query_range", query=ALL + ' | search is("x")')
        self.assert_response(response, 400, "expected one of outcome, ok")
