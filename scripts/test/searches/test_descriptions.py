"""The server describes a search and counts its lines, so that the web UI parses no LogQL."""

import json
import time
from collections import Counter

from client import MINUTE, SECOND, SIGYN
from harness import ProcessTest

DROP = "| drop __error__,__error_details__"
LOG_FACTS = [
    ('{a="}", b=`"`} | json', "selector", '{a="}", b="\\""}'),
    ('{a="b"} |= "x" or `y` != "z" # why', "words", ["x", "y"]),
    ('{a="b"} |= "x" | json # why', "stages", ['|= "x"', "| json"]),
    ('{a="b"} | sort="x"', "sortField", None),
    ("| sort took desc", "sortField", "took"),
    ('{a="b"} |= "x" | sort t desc, p != "y"', "unsorted", '{a="b"} |= "x" != "y"'),
    ('{a="b"} | autoparse | sort t != "y"', "unsorted", '{a="b"} | autoparse |= "" != "y"'),
    ('{a="b"} | drop c | sort t != "y"', "unsorted", '{a="b"} | drop c |= "" != "y"'),
    ('{a="b"} | sort t | distinct u', "unsorted", '{a="b"} | sort t | distinct u'),
    ('{a="b"} | sort t | distinct u', "hasDistinct", True),
    ('{a="b"} | r in ({c="d"} | distinct r)', "hasDistinct", False),
    ('{a="b"} | r in ({c="d"})', "hasSubquery", True),
]
EXTRACTING = [
    ("", "none", ""),
    ("| json", "none", f"| json {DROP}"),
    ("| json", "structured", f"| json | logfmt {DROP}"),
    ('| json ip="a.b"', "structured", f'| json ip="a.b" | json | logfmt {DROP}'),
    ("| autoparse", "structured", "| autoparse"),
    ('| autoparse | line_format "x"', "any", '| autoparse | line_format "x" | autoparse'),
]
COUNT = 'count_over_time({a="b"} [1m])'
METRIC_FACTS = [
    ('sum(rate({a="b"} | json | unwrap x [5m] offset 1s))', "lines", '{a="b"} | json'),
    ('sum(rate({a="b"} [5m] offset 1s))', "offset", str(SECOND)),
    ('rate({a="b"} |= "[$__auto]" [$__auto])', "lines", '{a="b"} |= "[$__auto]"'),
    ("1 + 1", "lines", None),
    (COUNT, "range", str(MINUTE)),
    ('rate({a="b"} [$__auto]) / rate({a="b"} [1m])', "range", None),
    (f'{COUNT} / rate({{a="b"}} [$__auto])', "range", str(MINUTE)),
    (f'label_replace({COUNT}, "c", "$1", "a", "(.*)")', "writtenLabels", ["c"]),
    (f"bottomk(3, {COUNT})", "ranking", {"count": 3, "isBottom": True}),
    (f"topk by (a) (3, {COUNT})", "ranking", None),
    (f"topk(3, {COUNT}) > 1", "ranking", None),
    ('sum(bytes_rate({a="b"} [1m]))', "unit", "Bps"),
    ('max_over_time({a="b"} | unwrap responseTime [1m]) > 5', "unit", "ms"),
    ('max_over_time({a="b"} | unwrap responseTime [1m]) / 5', "unit", ""),
    ('count(max_over_time({a="b"} | unwrap responseTime [1m]))', "unit", ""),
    ('max_over_time({a="b"} | unwrap quantity(took_us) [1m])', "unit", "µs"),
    ('max_over_time({a="b"} | unwrap bytes(size) [1m])', "unit", "bytes"),
    ('max_over_time({a="b"} | unwrap body_bytes_sent [1m])', "unit", "bytes"),
    ('max_over_time({a="b"} | unwrap duration(took_ms) [1m])', "unit", "s"),
    ('last_over_time({__metric__="m"} | logfmt | unwrap value [1m])', "readsSeries", True),
]
VARIABLES = [
    ("[$__auto]", "[90000ms] offset 1ns"),
    ("[$__range]", "[600000ms]"),
    ("[ $__interval ] # why\n  offset 1h", "[90000ms] # why offset 1h"),
    ('|= "[$__auto]" |= `[$__auto]` [1m]', '|= "[$__auto]" |= `[$__auto]` [1m]'),
]


class DescriptionTest(ProcessTest):
    def test_facts(self):
        node = self.serve()

        def described(text, **more):
            return node.get(SIGYN + "translate", query=text, describe="true", **more)

        for kind, cases in ("log", LOG_FACTS), ("metric", METRIC_FACTS):
            for text, name, expected in cases:
                self.assertEqual(described(text)[kind].get(name), expected, text)
        for stages, parsers, expected in EXTRACTING:
            queries = described('{a="b"} ' + stages)["log"]["extracting"]
            self.assertEqual(queries[parsers], ('{a="b"} ' + expected).strip())
        ratio = f'rate({{c="d"}} != "x" [1m]) / {COUNT}'
        self.assertEqual(
            [each["lines"] for each in described(ratio, overlap='{e="f"} | errors')["overlaps"]],
            ['{e="f", c="d"} | errors |= "" != "x"', '{e="f", a="b"} | errors'],
        )
        edits = [{"labels": {"c": '"', "d": ""}}, {"stages": "| n>1", "sources": ["json"]}]
        self.assertEqual(
            described('{a="b"}', edits=json.dumps(edits))["text"],
            '{a="b"} | c="\\"" | d="" | json | n>1',
        )
        for window, expected in VARIABLES:
            durations = {"step": 90 * SECOND, "range": 10 * MINUTE, "offset": 1}
            query = described(f'rate({{a="b"}} {window})', **durations)["query"]
            self.assertEqual(" ".join(query.split()), f'rate({{a="b"}} {expected})')

    def test_a_field_named_like_a_keyword(self):
        node, now = self.serve(), time.time_ns()
        lines = ["offset=2", "offset=3", "offset=2", "offset=1", "none=1"]
        entries = [(now - MINUTE + at, {"app": "shop"}, line) for at, line in enumerate(lines)]
        node.push(entries).checked("the push")
        search = '{app="shop"} | logfmt | drop none'

        def translated(*edits, text=search, **more):
            return node.get(SIGYN + "translate", query=text, edits=json.dumps(edits), **more)

        def found(edit, text=search):
            narrowed = translated(edit, text=text)["text"]
            return sorted(node.lines(translated(text=narrowed)["query"]))

        def counts(**form):
            data = node.get(SIGYN + "counts", query=search, field="offset", **form)["data"]
            return {one["metric"].get("offset"): one["value"][1] for one in data["result"]}

        for text in search, "app=shop":
            edit = {"field": "offset", "values": ["1", "3"]}
            self.assertEqual(found(edit, text), ["offset=1", "offset=3"])
            others = found(edit | {"exclude": True}, text)
            self.assertEqual(others, ["none=1", "offset=2", "offset=2"])
            self.assertEqual(found({"labels": {"offset": "3"}}, text), ["offset=3"])
            self.assertEqual(found({"labels": {"offset": ""}}, text), ["none=1"])
            self.assertEqual(found({"text": "offset", "exclude": True}, text), ["none=1"])
        self.assertEqual(counts(kind="top"), {"1": "1", "2": "2", "3": "1"})
        self.assertEqual(counts(kind="bars", value="2"), {"2": "2", None: "3"})
        self.assertEqual(round(float(counts(kind="distinct")[None])), 3)
        query = translated(describe="true", sort="offset", descending="true")["log"]["sorted"]
        self.assertEqual(node.lines(query["none"], limit=1), ["offset=3"])

    def test_counts(self):
        node, now = self.serve(), time.time_ns()
        values = ["a", "a", "a", "a.", "a.", "ab", 'q"|']
        lines = [json.dumps({"level": "info", "v": value}) for value in values] + ["level=warn {"]
        entries = [(now - MINUTE + at, {"app": "shop"}, line) for at, line in enumerate(lines)]
        node.push(entries).checked("the push")
        field = {"field": "v", "parsers": "structured"}

        def counts(query='{app="shop"}', **form):
            result = node.get(SIGYN + "counts", query=query, **form)["data"]["result"]
            found = Counter()
            for series in result:
                found[series["metric"].get("v")] += round(float(series["value"][1]))
            return found

        staged = '{app="shop"} | json |= "ab" # why'
        self.assertEqual([counts(staged, stages=n)[None] for n in range(3)], [8, 8, 1])
        self.assertEqual(counts(window=SECOND), {})
        self.assertEqual(counts(kind="top", limit=2, **field), {"a": 3, "a.": 2})
        self.assertEqual(counts(kind="distinct", **field), {None: 4})
        self.assertEqual(counts(kind="bars", **field), Counter([*values, None]))
        for value in "a.", 'q"|':
            listed = values.count(value)
            expected = {value: listed, None: len(lines) - listed}
            self.assertEqual(counts(kind="bars", value=value, **field), expected)
        for name in "kind", "field", "parsers", "window", "offset", "limit", "stages":
            response = node.send("GET", SIGYN + "counts", query='{app="shop"}', **{name: "1m])"})
            self.assertEqual(response.status, 400, name)
            self.assertIn(f"invalid {name}", response.text)
