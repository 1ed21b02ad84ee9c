"""Functions that need no window, held against tables of cases, in one page."""
from harness import test

# Typed on Thursday 2026-12-17 at 15:00 in Berlin, which is 14:00 UTC. What is understood: from, to, and the words of the button.
TIMES = [
    ("15m", "2026-12-17T13:45", "2026-12-17T14:00", "Last 15 minutes"),
    ("last hour", "2026-12-17T13:00", "2026-12-17T14:00", "Last hour"),
    ("1h30m", "2026-12-17T12:30", "2026-12-17T14:00", "Last 90 minutes"),
    ("2 days", "2026-12-15T14:00", "2026-12-17T14:00", "Last 2 days"),
    ("today", "2026-12-16T23:00", "2026-12-17T14:00", "Today"),
    ("yesterday", "2026-12-15T23:00", "2026-12-16T23:00", "Yesterday"),
    ("tue 14:00", "2026-12-15T13:00", "2026-12-17T14:00", "Tue 15 Dec 14:00 – Thu 17 Dec 15:00"),
    ("yesterday 17:30 to 18:00", "2026-12-16T16:30", "2026-12-16T17:00", "Wed 16 Dec 17:30 – 18:00"),
    ("yesterday at 5:30pm to 6pm", "2026-12-16T16:30", "2026-12-16T17:00", "Wed 16 Dec 17:30 – 18:00"),
    ("2026-12-10", "2026-12-09T23:00", "2026-12-10T23:00", "Thu 10 Dec 00:00 – Fri 11 Dec 00:00"),
    ("10 dec 8:00 - 9:15", "2026-12-10T07:00", "2026-12-10T08:15", "Thu 10 Dec 08:00 – 09:15"),
    ("2026-12-10T08:00:00Z to 2026-12-10T08:05:00Z", "2026-12-10T08:00", "2026-12-10T08:05", "Thu 10 Dec 09:00:00 – 09:05:00"),
    ("1797000000 to now", "2026-12-11T14:40", "2026-12-17T14:00", "Fri 11 Dec 15:40 – Thu 17 Dec 15:00"),
    ("3h ago to 1h ago", "2026-12-17T11:00", "2026-12-17T13:00", "Thu 17 Dec 12:00 – 14:00"),
    # The night in which the clocks go back has 25 hours.
    ("2026-10-25", "2026-10-24T22:00", "2026-10-25T23:00", "Sun 25 Oct 00:00 – Mon 26 Oct 00:00"),
] + [(text, None, None, None) for text in ("", "soon", "25:99", "2026-02-31", "18:00 to 17:00", "a to b to c", "-5m", "0m")]

QUERIES = [
    # What is done, to which query, and what it becomes.
    ("withField", ['{app="a"}', "app", "b", "label"], '{app="b"}'),
    ("withField", ['{app="a"}', "env", 'x"y', "label", True], '{app="a", env!="x\\"y"}'),
    ("withField", ['{app="a"}', "user", "u1", "metadata"], '{app="a"} | user="u1"'),
    ("withField", ['{app="a"} |= "x"', "status", "500", "json"], '{app="a"} |= "x" | json | status="500"'),
    ("withField", ['{app="a"} | json', "status", "500", "json", True], '{app="a"} | json | status!="500"'),
    ("withStage", ['{app="a"} | json | status="1"', '|= "x"'], '{app="a"} |= "x" | json | status="1"'),
    ("withStage", ['{app="a"} | line_format "{{.x}}"', '|= "x"'], '{app="a"} | line_format "{{.x}}" |= "x"'),
    ("withStage", ['{app="a"} # why\n', '|= "x"'], '{app="a"} |= "x" # why\n'),
    ("selectorOf", ['{app="}", b=`"`} | json'], '{app="}", b=`"`}'),
    ("counting", ['{app="a"} # why', "5m"], 'count_over_time({app="a"} # why\n[5m])'),
    ("fieldName", [["user", "first-name"]], "user_first_name"),
    ("quote", ["a\\b\n\u202e\""], '"a\\\\b\\n\\u202e\\""'),
]

PARTS = [
    ('{app="a", env=~"b|c"} |= "x" != "y" | json | status != 200 and a="b" | line_format "{{.a}}"',
     ['contains "x"', 'without "y"', "json", 'status != 200 and a="b"', 'line_format "{{.a}}"']),
    ('{app="a"} | json != "x"', ["json", 'without "x"']),
    ('{app="a"} |= ip("10.0.0.0/8") or "b"', ['contains ip("10.0.0.0/8") or "b"']),
]


def values(view, module, name, args):
    """What a function of a module returns."""
    return view.page.evaluate(
        "async ([module, name, args]) => (await import(new URL(`ui/${module}.js`, location.href)))[name](...args)", [module, name, args])


@test
def times(web):
    """times are understood as people write them, and what is none is said to be none"""
    view = web.view(web.demo().url)
    found = view.page.evaluate("""async (texts) => {
        const {parseRange, rangeLabel} = await import(new URL("ui/time.js", location.href));
        const now = BigInt(Date.UTC(2026, 11, 17, 14)) * 1000000n;
        const iso = (instant) => new Date(Number(instant / 1000000n)).toISOString().slice(0, 16);
        return texts.map((text) => { const range = parseRange(text, "Europe/Berlin", now); return range ? [iso(range.from), iso(range.to), range.label] : [null, null, null]; });
    }""", [row[0] for row in TIMES])
    wrong = ["%r: %s instead of %s" % (row[0], got, list(row[1:])) for row, got in zip(TIMES, found) if got != list(row[1:])]
    assert not wrong, "\n".join(wrong)


@test
def queries(web):
    """queries are changed by clicks without breaking them, and taken apart"""
    view = web.view(web.demo().url)
    wrong = []
    for name, args, expected in QUERIES:
        got = values(view, "query", name, args)
        if got != expected:
            wrong.append("%s(%s): %r instead of %r" % (name, args, got, expected))
    for query, labels in PARTS:
        stages = values(view, "query", "parse", [query])["stages"]
        got = [stage["label"] for stage in stages]
        if got != labels:
            wrong.append("%s: %s instead of %s" % (query, got, labels))
        # Each part can be taken away, and the rest is still a query.
        for stage in stages:
            rest = values(view, "query", "without", [query, stage])
            if len(values(view, "query", "parse", [rest])["stages"]) != len(stages) - 1:
                wrong.append("without %s: %s" % (stage["label"], rest))
    assert not wrong, "\n".join(wrong)


@test
def texts(web):
    """cells of a spreadsheet, colours of terminals, JSON with large numbers and odd names"""
    view = web.view(web.demo().url)
    for text, expected in [("=1+1", "'=1+1"), ("@x", "'@x"), ("-5", "-5"), ("-5+x", "'-5+x"), ('a "b", c', '"a ""b"", c"'), ("plain", "plain")]:
        assert values(view, "export", "cell", [text]) == expected, text
    tree = values(view, "json", "readJSON", ['{"a":9007199254740993,"__proto__":{"x":[1,null]},"b":"\\u202e"}'])
    assert tree["pairs"][0] == ["a", {"kind": "number", "text": "9007199254740993"}], tree
    assert tree["pairs"][1][0] == "__proto__" and tree["pairs"][1][1]["kind"] == "object", tree
    for text in ("{", '{"a":}', '{"a":1}x', "{'a':1}", '{"a":01}', "[" * 2000):
        assert values(view, "json", "readJSON", [text]) is None, text[:20]
    assert values(view, "json", "readLine", ['level=info msg="a \\"b\\"" n=1'])["tree"]["pairs"][1] == ["msg", {"kind": "string", "text": 'a "b"'}]
    shown = view.page.evaluate("""async (text) => {
        const {appendLine} = await import(new URL("ui/text.js", location.href));
        const box = document.createElement("div");
        appendLine(box, text);
        return [...box.childNodes].map((node) => [node.className ?? "", node.textContent]);
    }""", "\x1b[1;31mred\x1b[0m \x1b]8;;http://x\x07link\x1b]8;;\x07 \u202eevil")
    assert shown == [["a-bold a-fg1", "red"], ["", " "], ["", "link"], ["", " "], ["odd", "\\u202e"], ["", "evil"]], shown


@test
def mistakes(web):
    """the place of a mistake is found, also where the server names no line"""
    view = web.view(web.demo().url)
    for message, text, expected in [
        ("parse error at line 1, col 8: syntax error: unexpected IDENTIFIER", "ab 😀 x foo", [8, 11]),
        ("parse error at line 3, col 7: syntax error: unexpected IDENTIFIER", "{}\n| json\n| foo bar", [16, 19]),
        ("parse error at line 0, col 3: syntax error: unexpected |=", "{}\n| json\n| |= \"a\"", [12, 14]),
        ("parse error at line 1, col 99: syntax error: unexpected $end", "{}", [2, 2]),
    ]:
        place = values(view, "editor", "mistakeAt", [message, text])
        assert [place["start"], place["end"]] == expected, "%s: %s" % (message, place)
    assert values(view, "editor", "mistakeAt", ["parse error : stage", "{}"]) is None
