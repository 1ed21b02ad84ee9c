"""Searches, `sort`, `stats` and rules give a number one unit, and say what they cannot read."""

import json
import re
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from client import SECOND, SIGYN
from searches.test_searches import Logs

pytestmark = pytest.mark.xdist_group("units")

SOURCES = Path(__file__).parents[3] / "Sources"
TIMES = ["0.2", "0.987", "1.5", "2.5"]
SERVICES = {
    "nginx": [
        json.dumps({"request_time": took, "host": host, "up": "0.050, 2.075" if n < 3 else took})
        for n, (took, host) in enumerate((took, host) for took in TIMES for host in "cab")
    ],
    "envoy": [json.dumps({"duration": ms, "code": 200}) for ms in (30, 1999, 2864)],
    "lambda": [
        f"REPORT RequestId: {n}\tDuration: {ms}.25 ms\tBilled Duration: {ms + 1} ms\t"
        for n, ms in enumerate([1500, 9000, 40])
    ],
    "memory": [f"used_mb={value}" for value in ("40", "120", "5MB", "2GB")],
    "mix": ["took=5s size=1kb", "took=200 size=1G", "took=10ms"],
    "job": ["exit code -1", "exit code 0", "exit code 404"],
}
MISMATCH = "`duration` is a number, but a condition compares it with a duration"


@pytest.fixture(scope="module")
def logs() -> Iterator[Logs]:
    test = Logs()
    test.setUp()
    try:
        test.server = test.serve()
        start = time.time_ns() - 120 * SECOND
        entries = []
        for name, lines in SERVICES.items():
            (test.directory / name).write_text("\n".join(lines) + "\n")
            labels = {"service_name": name, "host": "node"}
            entries += [(start + n, labels, line) for n, line in enumerate(lines)]
        test.server.push(entries).checked("the push")
        test.server.flush()
        yield test
    finally:
        test.doCleanups()


def results(logs: Logs, service: str, search: str):
    """Those of the server and of a file."""
    return [
        logs.logq("query", f"service={service} {search}"),
        logs.run_program("logq", "search", search, logs.directory / service),
    ]


def rule_file(logs: Logs, interval: str = "30s", **rules: dict[str, str]) -> Path:
    listed = [{"alert": name, "above": "1", "window": "10m"} | keys for name, keys in rules.items()]
    path = logs.directory / "rules.yaml"
    path.write_text(json.dumps({"groups": [{"name": "g", "interval": interval, "rules": listed}]}))
    return path


@pytest.mark.parametrize(
    ("search", "wanted", "note"),
    [("exit AND code -1", [0], "`NOT 1`"), ("exit -404", [0, 1], '`"-404"`')],
)
def test_a_minus_is_the_sign_of_a_small_number(logs: Logs, search, wanted, note) -> None:
    for result in results(logs, "job", search):
        assert sorted(result.stdout.splitlines()) == [SERVICES["job"][n] for n in wanted]
        assert note in result.stderr
    checked = logs.run_program("logq", "rules", "check", rule_file(logs, Exit={"search": search}))
    assert note in checked.stderr


@pytest.mark.parametrize(
    ("service", "search", "count"),
    [
        ("nginx", "request_time>1s", 6),
        ("nginx", "NOT request_time>=987ms", 3),
        ("memory", "used_mb<100MB", 2),
        ("memory", "used_mb>100", 2),
        ("envoy", "@duration>2s", 1),
        ("envoy", "NOT @duration>2s", 2),
        ("lambda", "@billedDuration>1.5s", 2),
    ],
)
def test_a_bare_number_has_the_unit_of_its_name(logs: Logs, service, search, count) -> None:
    for result in results(logs, service, search):
        assert (len(result.stdout.splitlines()), result.stderr) == (count, "")
    [row] = logs.stats(f"service={service} | stats count({search})")["rows"]
    assert row["values"] == [count]


def test_stats_and_rules_read_a_size_in_the_unit_of_the_name(logs: Logs) -> None:
    table = logs.stats("used_mb=*0 | stats max(used_mb) as m by used_mb | filter m > 100MB")
    assert [row["by"] for row in table["rows"]] == [["120"]]
    rule = {"alert": "Full", "search": "a", "measure": "max(used_mb)", "above": "0.1GB"}
    group = json.dumps({"name": "g", "rules": [rule]})
    preview = logs.server.get(SIGYN + "backtest", group=group, preview="parse")
    assert preview["expr"].endswith("> 100")


def test_the_web_ui_has_the_units_of_the_server() -> None:
    def tables(path: str, pattern: str) -> list[tuple[str, str]]:
        return re.findall(pattern, re.sub(r'"\s*\+\s*"', "", (SOURCES / path).read_text()))

    swift = "Queries/LogEngine/Quantities/NamedUnit.swift"
    raw = dict(tables(swift, r'case (\w+) = "(\w+)"'))
    server = [(raw[unit], names) for unit, names in tables(swift, r'\.(\w+):\s+"([\w ]+)"')]
    page = tables("Server/WebPage/page/charts/named-units.js", r'(\w+):\s+"([\w ]+)"')
    assert server and page == server


@pytest.mark.parametrize("search", ["duration>2s", "NOT duration>2s", "duration>2s OR code=200"])
def test_a_comparison_without_a_known_unit_warns(logs: Logs, search: str) -> None:
    for result in results(logs, "envoy", search):
        assert MISMATCH in result.stderr and "-F" not in result.stderr
    assert MISMATCH in logs.stats(f"service=envoy {search} | stats count()")["warnings"]


@pytest.mark.parametrize(
    ("service", "field", "value"), [("mix", "took", "200"), ("nginx", "up", "0.050, 2.075")]
)
def test_sort_warns_of_values_that_stats_ignores(logs: Logs, service, field, value) -> None:
    for result in results(logs, service, f"| sort {field} desc | limit 1"):
        assert f"values of `{field}` such as `{value}`" in result.stderr


def test_a_name_is_the_field_that_the_search_has_matched(logs: Logs) -> None:
    result = logs.logq("query", "service=nginx host=(a,b) | sort host | fields host", "-o", "csv")
    assert [row.split(",")[1] for row in result.stdout.splitlines()[1:]] == list("aaaabbbb")
    assert result.stderr == ""


def test_the_slowest_invocation_is_found_without_metadata(logs: Logs) -> None:
    result = logs.logq("query", "service=lambda | sort @duration desc | limit 1")
    assert (result.stdout.strip(), result.stderr) == (SERVICES["lambda"][1].strip(), "")
    for rest in ("sort @duration desc", "stats max(@duration)"):
        assert "has the field `@duration`" in logs.logq("query", f"service=job | {rest}").stderr


def test_a_backtest_has_the_warnings_of_its_searches(logs: Logs) -> None:
    path = rule_file(
        logs,
        Unit={"search": "service=envoy duration>2s"},
        Typo={"search": "service=nginx", "measure": "max(reqest_time)"},
        By={"search": "service=nginx", "by": "hots"},
        Bare={"search": "service=envoy", "measure": "max(duration)", "above": "5s"},
        Size={"search": "service=mix", "measure": "max(size)", "above": "1s"},
        Sum={"search": "service=mix", "measure": "sum(took)", "above": "1s"},
    )
    result = logs.logq("rules", "backtest", path, "--since", "15m", "-o", "csv")
    for warning in [
        f"Unit: {MISMATCH}",
        "Typo: no matching line has the field `reqest_time`",
        "By: no matching line has the field `hots`",
        "Bare: the values are not durations",
        "Size: the values are sizes",
        "Sum: ignored 1 of 3 values of `took`",
    ]:
        assert warning in result.stderr
    [total] = [row for row in result.stdout.splitlines() if row.startswith("Sum,")]
    assert ",5.01,5.01," in total


def test_a_running_rule_is_blind_if_no_line_has_its_field(logs: Logs) -> None:
    path = rule_file(
        logs,
        interval="1s",
        Waiting={"search": "service=nginx panics>0"},
        Typo={"search": "service=nginx", "measure": "max(reqest_time)", "by": "hots"},
    )
    logs.logq("rules", "load", path)

    def listed() -> str:
        return logs.logq("alerts", "-o", "jsonl").stdout

    logs.until(lambda: "has the field reqest_time" in listed(), "the rule is blind")
    # Without the name in `by`, a rule still fires.
    assert "has the field panics" not in listed() and "has the field hots" not in listed()
