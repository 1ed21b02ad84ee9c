"""Functions that need no window, held against tables of cases, in one page."""
import json
import os

from browser import test
from server_process import ROOT

QUERIES = [
    # What is done, to which query, and what it becomes.
    ("fieldName", [["user", "first-name"]], "user_first_name"),
    ("quote", ["a\\b\n\u202e\""], '"a\\\\b\\n\\u202e\\""'),
]

EDITS = [
    ('{app="a"}', "app", "b", "label", False, '{app="b"}'),
    ('{app="a"}', "env", 'x"y', "label", True, '{app="a", env!="x\\"y"}'),
    ('{app="a"}', "user", "u1", "metadata", False, '{app="a"} | user="u1"'),
    ('{app="a"} |= "x"', "status", "500", "json", False, '{app="a"} |= "x" | json | status="500"'),
    ('{app="a"} | json', "status", "500", "json", True, '{app="a"} | json | status!="500"'),
    ('{app="a"} | json ip="req.ip"', "msg", "x", "json", False, '{app="a"} | json ip="req.ip" | json | msg="x"'),
    ('{app="a"} | json | line_format "{{.log}}"', "msg", "x", "json", False, '{app="a"} | json | line_format "{{.log}}" | json | msg="x"'),
]

PARTS = [
    ('{app="a", env=~"b|c"} |= "x" != "y" | json | status != 200 and a="b" | line_format "{{.a}}"',
     ['|= "x"', '!= "y"', "json", '( status!=200 , a="b" )', 'line_format "{{.a}}"']),
    ('{app="a"} | distinct a, b != "x" | id in ({job="db"} |= "y" | logfmt) | sort took desc',
     ["distinct a, b", '!= "x"', 'id in ({job="db"} |= "y" | logfmt)', "sort took desc"]),
    ('{app="a"} | json != "x"', ["json", '!= "x"']),
    ('{app="a"} |= ip("10.0.0.0/8") or "b"', ['|= ip("10.0.0.0/8") or "b"']),
]


def values(view, module, name, args):
    """What a function of a module returns."""
    return view.page.evaluate(
        "async ([module, name, args]) => (await import(new URL(`ui/${module}.js`, location.href)))[name](...args)", [module, name, args])


def times(view):
    """B24: times are understood as people write them, as logq does"""
    with open(os.path.join(ROOT, "Tests", "Shared", "LokiAPITests", "Fixtures", "time-expressions.json")) as file:
        fixture = json.load(file)
    found = view.page.evaluate("""async ({now, zone, ranges}) => {
        const {parseRange} = await import(new URL("ui/common/timeinput.js", location.href)), {iso} = await import(new URL("ui/common/state.js", location.href));
        return ranges.map(([text]) => {
            const range = parseRange(text, zone, BigInt(Date.parse(now)) * 1000000n);
            return [text, range && iso(range.from), range && iso(range.to)];
        });
    }""", fixture)
    wrong = ["%s instead of %s" % (got, row) for row, got in zip(fixture["ranges"], found) if got != row]
    assert not wrong, "\n".join(wrong)
    assert values(view, "common/time", "lasting", [239_600_000_000]) == "4 min"


def queries(view):
    """queries are changed by clicks without breaking them, and taken apart"""
    wrong = []
    for name, args, expected in QUERIES:
        got = values(view, "logql/query", name, args)
        if got != expected:
            wrong.append("%s(%s): %r instead of %r" % (name, args, got, expected))
    for query, field, value, source, exclude, expected in EDITS:
        edit = {"field": field, "values": [value], "sources": [source], "exclude": exclude}
        if (got := values(view, "logql/plain", "edited", [query, [edit]])) != expected:
            wrong.append("%s with %s: %s instead of %s" % (query, edit, got, expected))
    for query, labels in PARTS:
        parts = values(view, "logql/plain", "translate", [query])["parts"]
        stages = parts[-len(labels):]
        if (got := [stage["label"] for stage in stages]) != labels:
            wrong.append("%s: %s instead of %s" % (query, got, labels))
        # Each part can be taken away, and the rest is still a query.
        for stage in stages:
            if len(values(view, "logql/plain", "translate", [stage["without"]])["parts"]) >= len(parts):
                wrong.append("without %s: %s" % (stage["label"], stage["without"]))
    assert not wrong, "\n".join(wrong)


def texts(view):
    """cells of a spreadsheet, colours of terminals, JSON with large numbers and odd names"""
    for text, expected in [("=1+1", "'=1+1"), ("@x", "'@x"), ("-5", "-5"), ("-5+x", "'-5+x"), ('a "b", c', '"a ""b"", c"'), ("plain", "plain")]:
        assert values(view, "lines/export", "cell", [text]) == expected, text
    tree = values(view, "common/json", "readJSON", ['{"a":9007199254740993,"__proto__":{"x":[1,null]},"b":"\\u202e"}'])
    assert tree["pairs"][0] == ["a", {"kind": "number", "text": "9007199254740993"}], tree
    assert tree["pairs"][1][0] == "__proto__" and tree["pairs"][1][1]["kind"] == "object", tree
    for text in ("{", '{"a":}', '{"a":1}x', "{'a':1}", '{"a":01}', "[" * 2000):
        assert values(view, "common/json", "readJSON", [text]) is None, text[:20]
    shown = view.page.evaluate("""async (text) => {
        const {appendLine} = await import(new URL("ui/common/text.js", location.href));
        const box = document.createElement("div");
        appendLine(box, text);
        return [...box.childNodes].map((node) => [node.className ?? "", node.textContent]);
    }""", "\x1b[1;31mred\x1b[0m \x1b]8;;http://x\x07link\x1b]8;;\x07 \u202eevil")
    assert shown == [["a-bold a-fg1", "red"], ["", " "], ["", "link"], ["", " "], ["odd", "\\u202e"], ["", "evil"]], shown


def units(view):
    """sizes are shown as the server and logq show them"""
    for count, expected in [(1000, "1000 B"), (2048, "2 KiB"), (1_500_000, "1.43 MiB")]:
        assert values(view, "charts/units", "withUnit", [count, "bytes"]) == expected


def mistakes(view):
    """the place of a mistake is found, also where the server names no line"""
    for message, text, expected in [
        ("parse error at line 1, col 8: syntax error: unexpected IDENTIFIER", "ab 😀 x foo", [8, 11]),
        ("parse error at line 3, col 7: syntax error: unexpected IDENTIFIER", "{}\n| json\n| foo bar", [16, 19]),
        ("parse error at line 0, col 3: syntax error: unexpected |=", "{}\n| json\n| |= \"a\"", [12, 14]),
        ("parse error at line 1, col 99: syntax error: unexpected $end", "{}", [2, 2]),
    ]:
        place = values(view, "editor/editor", "mistakeAt", [message, text])
        assert [place["start"], place["end"]] == expected, "%s: %s" % (message, place)
    assert values(view, "editor/editor", "mistakeAt", ["parse error : stage", "{}"]) is None


@test
def functions(web):
    """each table of cases holds"""
    view = web.view(web.server("unused").url + "/#/nowhere")
    for check in times, queries, texts, units, mistakes:
        check(view)
