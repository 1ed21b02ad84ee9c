"""A name and a quantity mean the same in every part of a search, and a missing field is reported."""

import json
import time
from collections.abc import Iterator

import pytest

from client import SECOND, SIGYN
from searches.test_searches import Logs

pytestmark = pytest.mark.xdist_group("fields")

REPORTS = [
    f"REPORT RequestId: 0000000{n}-5b2d-4c1e-8a6b-7d9e0f1a2b3c\tDuration: {ms}.00 ms\t"
    for n, ms in enumerate([1500, 9000, 40, 2200])
]
EVENTS = [
    json.dumps({"@mt": text, "duration": took, "service": "inner", "offset": took})
    for text, took in [("b", 5), ("c", 70), ("a", 9)]
]
# A value, a larger one, and a bound between them.
QUANTITIES = [
    ("9d", "30d", "20d"),
    ("9h", "1.5d", "1d"),
    ("90 s", "2 min", "100s"),
    ("900Ki", "2Mi", "1Mi"),
    ("999", "1.5 MB", "1000"),
    ("900ms", "1w", "0.5d"),
]


@pytest.fixture(scope="module")
def logs() -> Iterator[Logs]:
    test = Logs()
    test.setUp()
    try:
        test.server = test.serve()
        (test.directory / "function.log").write_text("\n".join(REPORTS) + "\n")
        (test.directory / "events.log").write_text("\n".join(EVENTS) + "\n")
        target = ["--target", test.server.url, "--label", "service=pay"]
        test.run_program("logship", "once", *target, test.directory / "function.log", status=0)
        lines = [("events", line) for line in EVENTS] + [("exit", "GET exit code: -1")]
        for number, (*values, _) in enumerate(QUANTITIES):
            lines += [(f"q{number}", json.dumps({"age": value})) for value in values]
        lines += [("proxy", f"10.0.0.{n} GET /page{n}") for n in (7, 8)]
        start = time.time_ns() - 60 * SECOND
        entries = [
            (start + n, {"service_name": name}, line) for n, (name, line) in enumerate(lines)
        ]
        test.server.push(entries).checked("the push")
        test.server.flush()
        yield test
    finally:
        test.doCleanups()


def on_file(logs: Logs, search: str, name: str = "events.log"):
    return logs.run_program("logq", "search", search, logs.directory / name, status=0)


def test_a_minus_excludes_an_address_in_the_arguments_of_logq(logs: Logs) -> None:
    for words in (["GET", "-10.0.0.7"], ["GET -10.0.0.7"], ["-/page7"]):
        assert logs.logq("-u", "proxy", *words).stdout == "10.0.0.8 GET /page8\n"
    assert "NOT 404" in logs.logq("GET", "-404").stderr


def test_a_negative_number_after_a_colon_is_text(logs: Logs) -> None:
    assert "exit" in logs.logq("query", "exit code: -1").stdout


def test_the_usual_search_finds_the_slowest_invocation(logs: Logs) -> None:
    search = "filter @duration > 1000 | sort @duration desc | limit 1"
    for result in (logs.logq("query", search), on_file(logs, search, "function.log")):
        assert (result.stdout.strip(), result.stderr) == (REPORTS[1].strip(), "")


@pytest.mark.parametrize(
    ("name", "value"), [("@mt", "c"), ("@duration", "70"), ("@service", "inner"), ("offset", "70")]
)
def test_a_name_is_the_same_field_everywhere(logs: Logs, name: str, value: str) -> None:
    search = f"service=events {name}=* | sort {name} desc | fields {name} | limit 1"
    listed = logs.logq("query", search, "-o", "csv")
    assert (listed.stdout.split(",")[-1].strip(), listed.stderr) == (value, "")
    rows = logs.stats(f"service=events | stats count() by {name}")["rows"]
    [row] = [row for row in rows if row["by"] == [value]]
    assert logs.stats(row["search"] + " | stats count()")["lines"] == row["values"][0]


def test_service_is_the_name_of_the_service_in_sort_and_fields(logs: Logs) -> None:
    result = logs.logq("query", "| sort service | fields service | limit 1", "-o", "csv")
    assert [row.split(",")[1] for row in result.stdout.splitlines()] == ["service", "events"]
    assert len(logs.logq("query", "age=* | distinct service").stdout.splitlines()) == len(
        QUANTITIES
    )


def test_a_sort_by_a_label_mentions_the_field_that_it_hides(logs: Logs) -> None:
    logs.server.push([(time.time_ns(), {"service_name": "edge", "host": "a"}, "host=b")])
    assert "`host_extracted`" in logs.logq("query", "service=edge | sort host").stderr


def test_an_assumed_unit_is_reported(logs: Logs) -> None:
    assert logs.stats("service=pay | stats max(@duration)")["warnings"] == []
    [warning] = logs.stats("service=events | stats max(@duration)")["warnings"]
    assert "write `duration`" in warning


def test_a_pipeline_on_a_file_has_the_fields_of_its_lines(logs: Logs) -> None:
    assert on_file(logs, "| sort duration desc").stdout.splitlines()[0] == EVENTS[1]
    assert on_file(logs, "| duration > 10").stdout.splitlines() == [EVENTS[1]]


@pytest.mark.parametrize(
    "stage", ["sort tok desc", "sort duration desc, tok", "fields tok, duration", "distinct tok"]
)
def test_a_missing_field_is_reported(logs: Logs, stage: str) -> None:
    warning = "line has the field `tok`"
    search = f"duration>0 | {stage}"
    assert warning in logs.logq("query", search).stderr
    assert warning in on_file(logs, search).stderr
    assert logs.logq("query", search.replace("tok", "_mt")).stderr == ""
    call = {"name": "search", "arguments": {"query": search}}
    request = json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call})
    address = ["--addr", logs.server.url]
    assert warning in logs.run_program("logq", "mcp", *address, stdin=request + "\n").stdout


@pytest.mark.parametrize("stage", ["sort tok desc", "fields tok"])
def test_the_preview_of_a_rule_reports_a_missing_field(logs: Logs, stage: str) -> None:
    rule = {"alert": "Slow", "search": f"duration>0 | {stage}", "above": "1"}
    group = json.dumps({"name": "checks", "rules": [rule]})
    preview = logs.server.get(SIGYN + "backtest", group=group, preview="true", since="10m")
    assert preview["warnings"] == ["no matching line has the field `tok`"]


@pytest.mark.parametrize("number", range(len(QUANTITIES)))
def test_sort_comparisons_and_stats_read_the_same_quantities(logs: Logs, number: int) -> None:
    _, large, bound = QUANTITIES[number]
    lines = f"service=q{number}"
    wanted = [json.dumps({"age": large})]
    for rest in ("| sort age desc | limit 1", f"age>{bound}"):
        assert logs.logq("query", f"{lines} {rest}").stdout.splitlines() == wanted
    table = logs.stats(f"{lines} | stats max(age) by age | filter max(age) > {bound}")
    assert ([row["by"] for row in table["rows"]], table["warnings"]) == ([[large]], [])
