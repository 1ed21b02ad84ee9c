"""Rules of a search, a measure and a threshold, in the API, in files and in logq."""

import json
import random
import time

import pytest

from client import HOUR, LOKI, MINUTE, SECOND, SIGYN
from harness import ProcessTest
from upgrades.rules import dialog_expression

FIELDS = {
    "route": ["/a", "/a b", "/é"],
    "pattern": ["x", "y"],
    "status": [200, 200, 500, "503"],
    "host": ["a", "b", "web2"],
    "n": [0, -3, 0.1, 7, "1e3", "NaN", "+Inf", "many", None],
    "took": ["250ms", "2.5 s", "1m3s", "0", 7, 12, "1kB", "-"],
    "offset": ["2KiB", "1.5 MB", 100, 0],
}
SEARCHES = ["", "service=shop", "status>=500", "host=a", "host=web*", '{job=~".+"} | json']
GROUPS = ["service", "level", "route", "status", "host", "pattern", "n", "missing"]


def random_measure(dice):
    # Each function of a rule chooses its own unit, so a field is measured only once.
    fields = dice.sample(["n", "took", "offset"], 2)
    calls = []
    for field in fields[: dice.choice([1, 1, 2])]:
        function = dice.choice(["count", "dc", "sum", "avg", "min", "max", "median", "p95"])
        call = dice.choice([f"{function}({field})"] * 3 + ["count()"])
        call += dice.choice(["", "", " if (is:5xx)"])
        calls.append(call + dice.choice(["", "", "", " offset 1m"]))
    return f" {dice.choice('+-*/')} ".join(calls)


def group_of(*rules):
    return {"name": "g", "interval": "1s", "rules": [{"alert": "A"} | rule for rule in rules]}


class SearchRuleTests(ProcessTest):
    def setUp(self):
        super().setUp()
        self.server = self.serve()
        self.start = time.time_ns() // MINUTE * MINUTE - 2 * HOUR

    def push(self, lines, at=None, job="shop"):
        at = at or time.time_ns() - 9 * SECOND
        entries = [(at + n, {"job": job}, json.dumps(line)) for n, line in enumerate(lines)]
        self.server.push(entries).checked("push")

    def save(self, *rules):
        return self.server.send("POST", LOKI + "rules/test", group_of(*rules))

    def preview(self, rule, preview="parse"):
        times = {"start": self.start, "end": self.start + HOUR}
        group = json.dumps(group_of(rule) | {"interval": "1m"})
        return self.server.get(SIGYN + "backtest", group=group, preview=preview, **times)

    def meaning(self):
        return self.server.get(SIGYN + "alerts")["rules"][0]["meaning"]

    def firing(self, label="alertname"):
        return sorted(labels.get(label, "") for labels in self.server.alerts())

    def logq(self, *arguments):
        return self.run_program("logq", "rules", *arguments, status=0, LOKI_ADDR=self.server.url)

    def push_random_lines(self, dice, count):
        entries = []
        for _ in range(count):
            line = {name: dice.choice(FIELDS[name]) for name in dice.sample(list(FIELDS), 5)}
            labels = dice.choice([{"job": "shop"}, {"job": "cart", "host": "web1"}])
            text = dice.choice([json.dumps(line)] * 9 + ["ERROR no fields"])
            entries.append((self.start + dice.randrange(1, 4 * MINUTE), labels, text))
        self.server.push(entries).checked("push")

    def windows(self, query, fields, plain):
        """Returns the values by minute and group."""
        times = {"start": self.start + MINUTE, "end": self.start + 7 * MINUTE, "step": 60}
        found = self.server.get(
            LOKI + "query_range", {"X-Sigyn-Plain": plain}, query=query, **times
        )
        values = {}
        for series in found["data"]["result"]:
            group = [series["metric"].get(field, "") for field in fields]
            for at, value in series["values"]:
                values[(at * SECOND - self.start) // MINUTE, *group] = float(value)
        return values

    def test_random_rules_measure_as_their_tables(self):
        dice = random.Random(1)
        self.push_random_lines(dice, 100)
        self.server.flush()
        self.push_random_lines(dice, 30)
        for _ in range(25):
            by = ", ".join(dice.sample(GROUPS, dice.randrange(3)))
            search = f"{dice.choice(SEARCHES)} | stats {random_measure(dice)} as m"
            search += f" by {by}" if by else ""
            search += dice.choice(["", "", " | filter m < 9 or count(route) >= 5"])
            expected = {}
            queries = set()
            for minute in range(1, 8):
                end = self.start + minute * MINUTE
                times = {"start": end - 2 * MINUTE, "end": end}
                table = self.server.get(SIGYN + "stats", query=search, alert="true", **times)
                queries.add(table["measures"][0]["series"].replace("$__range", "2m"))
                rows = [row for row in table["rows"] if row["values"][0] is not None]
                expected |= {(minute, *row["by"]): row["values"][0] for row in rows}
            self.assertEqual(len(queries), 1, search)
            series = queries.pop()
            fields = [group["field"] for group in table["by"]]
            for plain in "1000":
                assert self.windows(series, fields, plain) == pytest.approx(expected), search
            limit = dice.choice([-0.123, 0.123, 4.321])
            expression = self.preview({"search": search, "above": limit, "window": "2m"})["expr"]
            beyond = {key: value for key, value in expected.items() if value > limit}
            assert self.windows(expression, fields, "0") == pytest.approx(beyond), search

    def test_rules_fire_on_values_that_did_not_exist_when_they_were_saved(self):
        rules = {
            "nan": {"measure": "avg(n)", "above": 1},
            "spaced": {"measure": "p95(took)", "above": "1.5s", "min_count": 50},
            "named": {"measure": "max(wait_ms)", "above": "1.5s"},
            "named_with_unit": {"measure": "max(queueMs)", "above": "1.5s"},
            "pino": {"measure": "error_rate", "above": "90%"},
            "silent": {"search": "service=cart", "below": 1},
            "not_slow": {"measure": "max(wait_ms)", "above": "3s"},
            "not_enough": {"measure": "p95(took)", "above": "1.5s", "min_count": 51},
            "not_filtered": {"search": "", "above": 1, "filter": "count(is:request) > 50"},
        }
        self.save(*(rule | {"alert": name} for name, rule in rules.items())).checked("save")
        line = {"level": 30, "res": {"statusCode": 502}, "n": 3, "took": "2.5 s"}
        self.push([line | {"wait_ms": 2000, "queueMs": "2s"}] * 50 + [{"n": "NaN"}])
        self.until(self.firing, equals=sorted(name for name in rules if "not_" not in name))

    def test_a_group_survives_a_label_of_its_name(self):
        labels = {"severity": "page", "team": "{{ $labels.service }}"}
        rule = {"search": "", "by": "service, severity", "above": 0, "labels": labels}
        self.save(rule).checked("save")
        self.push([{"severity": "high"}, {"severity": "low"}])
        self.until(lambda: self.firing("exported_severity"), equals=["high", "low"])
        self.assertEqual(self.firing("severity") + self.firing("team"), ["page"] * 2 + ["shop"] * 2)

    def test_a_client_of_loki_preserves_the_search_and_can_edit_its_threshold(self):
        rule = {"search": '"a # b"', "measure": "p95(took_ms)", "above": "1.5s", "window": "10m"}
        self.save(rule).checked("save")
        listed = self.server.send("GET", LOKI + "rules/test/g").body
        self.assertNotIn(b"measure:", listed)
        self.server.send("POST", LOKI + "rules/test", listed.replace(b"|-", b"|")).checked("save")
        self.assertEqual(self.meaning()["condition"], rule)
        edited = listed.replace(b"> 1500", b"> 900")
        self.server.send("POST", LOKI + "rules/test", edited).checked("save")
        found = self.meaning()
        self.assertEqual((found["isSearch"], found["threshold"], found["unit"]), (True, 900, "ms"))

    def test_an_alert_of_an_earlier_dialog_has_a_condition(self):
        source = {
            "search": "| stats count(status>=500) as bad, bad / count() by level | filter bad > 2",
            "measure": {"text": "bad / count()", "unit": "percentunit"},
            "groups": [{"name": "level"}],
            "series": "vector(1)",
            "denominator": "vector(20)",
        } | {"window": "15m", "op": ">", "threshold": 0.07, "minimum": 20}
        expression = dialog_expression("vector(1) > 0.07 and vector(20) >= 20", source)
        self.save({"expr": expression}).checked("save")
        condition = {
            "search": "",
            "measure": "count(status>=500) / count()",
            "by": ["level"],
            "above": "7%",
            "window": "15m",
            "min_count": 20,
            "filter": "count(status>=500) > 2",
        }
        self.assertEqual(self.meaning()["condition"], condition)
        self.assertEqual(self.meaning()["unit"], "percentunit")
        self.assert_response(self.save(condition), 202)

    def test_invalid_rules_are_explained(self):
        cases = [
            ({"above": None}, "'above' or 'below' must be set"),
            ({"above": "auto"}, "'above' or 'below' must be set"),
            ({"below": 1}, "only one of 'above' and 'below'"),
            ({"expr": "vector(1)"}, "only one of 'expr' and 'search'"),
            ({"above": "NaN"}, "invalid threshold"),
            ({"above": "2s"}, "the unit of the measure"),
            ({"above": "2%", "measure": "100 * count(a=b) / count()"}, "the unit of the measure"),
            ({"measure": "count(), avg(a)"}, "expected only one"),
            ({"by": "bucket(a)"}, "invalid groups"),
            ({"window": "0s"}, "invalid window"),
            ({"search": "vector(1)", "by": "a"}, "a metric query takes no"),
        ]
        for keys, message in cases:
            self.assert_response(self.save({"search": "a", "above": 1} | keys), 400, message)

    def test_the_suggested_count_ignores_the_time_before_a_new_source(self):
        for minute in range(60):
            self.push([{"n": 1}, {"n": 2}], self.start + minute * MINUTE + SECOND)
        group = json.dumps(group_of({"search": "", "above": "auto"}) | {"interval": "1m"})
        day = {"start": self.start - 1380 * MINUTE, "end": self.start + 60 * MINUTE}
        found = self.server.get(SIGYN + "backtest", group=group, preview="true", **day)
        self.assertEqual((found["suggested"], found["episodes"]), ("15", []))

    def test_the_suggested_threshold_fires_only_for_the_incident(self):
        for minute in range(60):
            took = "9s" if minute in (30, 31) else f"{200 + minute}ms"
            self.push([{"took": took}], self.start + minute * MINUTE + SECOND)
        rule = {"search": "| stats count() by bucket(took)", "above": "auto", "window": "1m"}
        found = self.preview(rule, "true")
        self.assertEqual(found["suggested"], "0.5s")
        self.assertEqual(found["meaning"]["sentence"], "The p95(took) is above 500 ms within 1m")
        self.assertEqual([episode["max"] for episode in found["episodes"]], [9])
        self.assertEqual(max(value for _, value in found["curve"]["series"][0]["points"]), 9)
        typo = self.preview({"measure": "avg(tok)", "above": 1}, "true")
        self.assertEqual(typo["warnings"], ["no matching line has the field `tok`"])

    def test_the_clause_is_returned_as_typed(self):
        query = "é status>=500 | stats count() as n, avg(a) if (b=ü) / n by (r, time(5m)) | head"
        clause = self.server.get(SIGYN + "stats", query=query, parse="true")["clause"]
        self.assertEqual(clause["measures"], ["count() as n", "avg(a) if (b=ü) / n"])
        self.assertEqual(clause["measureUses"], [[], [0]])
        self.assertEqual(
            clause["withErrorRate"],
            "é | stats count() if (status>=500) as n, avg(a) if (status>=500 b=ü) / n, "
            "count(status>=500) / count() as error_rate by r, time(5m) | head 10",
        )

    def test_logq_checks_tests_backtests_and_loads_a_file(self):
        rule = {"search": "service=shop level=error", "by": "service", "above": 1}
        path = self.write("shop.yaml", {"groups": [group_of(rule) | {"interval": "1m"}]})
        test = {
            "name": "errors",
            "lines": [{"stream": '{app="shop"}', "values": {"10s..50s/10s": "level=error"}}],
            "alerts": [
                {"at": "1m", "alert": "A", "firing": [{"labels": {"service_name": "shop"}}]}
            ],
        }
        self.logq("check", "--strict", path)
        self.logq("test", self.write("shop.test.yaml", {"rules": [path], "tests": [test]}))
        self.push([{"level": "error"}] * 2, self.start)
        self.assertIn("firing", self.logq("backtest", path, "--since", "3h").stdout)
        self.assertIn("+ shop/g", self.logq("load", path).stdout)
        listed = self.logq("list", "--yaml").stdout
        self.assertIn("search: service=shop level=error", listed)
        self.assertNotIn("shop/g", self.logq("load", self.write("listed.yaml", listed)).stdout)

    def test_a_rule_file_fires_and_its_misplaced_key_is_logged(self):
        (self.directory / "rules").mkdir()
        rule = {"search": "timeout", "above": 0, "labels": None, "severity": "page"}
        self.write("rules/shop.yaml", {"groups": [group_of(rule)]})
        self.server = self.serve({"ruler": {"directory": str(self.directory / "rules")}}, "files")
        self.push([{"msg": "timeout"}])
        self.until(self.firing, equals=["A"])
        self.assertEqual(self.server.log.read_text().count("unknown key `severity`"), 1)
