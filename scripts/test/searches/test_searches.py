"""Searches of other products are right or get advice, and a name means the same in `stats`."""

import json
import time
from collections import Counter
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any
from zoneinfo import ZoneInfo

import pytest

from client import SECOND, SIGYN
from harness import ProcessTest
from searches.lines import LINES
from searches.table import OTHERS, PUBLISHED, WORDS

pytestmark = pytest.mark.xdist_group("searches")

ANSWERS = PUBLISHED | OTHERS | WORDS


class Logs(ProcessTest):
    __test__ = False

    def fill(self) -> None:
        self.server = self.serve(settings={"limits.join_lines": "false"})
        start = time.time_ns() - 600 * SECOND
        entries = [
            (start + number * SECOND, {"service_name": line.service}, line.text, line.metadata)
            for number, line in enumerate(LINES)
        ]
        self.server.push(entries[:150]).checked("the push")
        self.server.flush()
        self.server.push(entries[150:]).checked("the push")

    def logq(self, *arguments: str) -> Any:
        return self.run_program("logq", *arguments, "--addr", self.server.url)

    def stats(self, query: str, **more: Any) -> Any:
        return self.server.get(SIGYN + "stats", query=query, searches="true", **more)


@pytest.fixture(scope="module")
def logs() -> Iterator[Logs]:
    test = Logs()
    test.setUp()
    try:
        test.fill()
        yield test
    finally:
        test.doCleanups()


def column(result: Any, index: int = 0) -> dict[str, float]:
    values = {",".join(row["by"]): row["values"][index] for row in result["rows"]}
    return {group: value for group, value in values.items() if value is not None}


@pytest.mark.parametrize("search", ANSWERS)
def test_search(logs: Logs, search: str) -> None:
    answer = ANSWERS[search]
    if isinstance(answer, str):
        route = "stats" if "stats " in search else "translate"
        response = logs.server.send("GET", SIGYN + route, query=search)
        is_refused = response.status == 400
        advice = [response.text] if is_refused else json.loads(response.text)["warnings"]
        assert answer in "".join(advice)
    elif isinstance(answer, dict):
        result = logs.stats(search)
        assert (column(result), result["warnings"]) == (pytest.approx(answer), [])
    elif isinstance(answer, list):
        assert logs.logq("query", search).stdout.splitlines() == [line.text for line in answer]
    else:
        wanted = sorted(line.text for line in LINES if answer(line))
        translation = logs.server.get(SIGYN + "translate", query=search)
        assert wanted and not translation["warnings"]
        assert sorted(logs.server.lines(translation["query"], limit=1000)) == wanted
        assert logs.stats(search + " | stats count()")["lines"] == len(wanted)


def test_fields_are_columns(logs: Logs) -> None:
    printed = logs.logq("query", "filter n = 7 | fields n, http.code", "-o", "csv").stdout
    assert printed.splitlines()[1].endswith(f",7,{LINES[7].code}")


def test_a_tail_has_the_columns_and_the_limit(logs: Logs) -> None:
    query = "filter n < 9 | fields n, http.code | limit 2"
    tail = logs.spawn("tail", "logq", "tail", query, "-o", "csv", "--addr", logs.server.url)
    output = logs.directory / "tail.log"
    logs.until(lambda: f",8,{LINES[8].code}" in output.read_text(), "the tail has the last line")
    tail.stop(kill=True)
    rows = [row.split(",")[-2:] for row in output.read_text().splitlines()[1:]]
    assert rows == [[str(line.n), str(line.code)] for line in LINES[7:9]]


def test_arrays(logs: Logs) -> None:
    lines: Counter[str] = Counter()
    amounts: Counter[str] = Counter()
    for line in LINES:
        lines.update({item["sku"] for item in line.items or [] if "sku" in item} or {""})
        for item in line.items or []:
            amounts[item.get("sku", "")] += item.get("qty", 0)
    result = logs.stats("| stats count(), sum(items.qty) by items.sku")
    assert (result["lines"], result["warnings"]) == (len(LINES), [])
    for index, wanted in enumerate([lines, +amounts]):
        assert column(result, index) == wanted
        query = result["measures"][index]["logql"].replace("$__range", "1h")
        for headers in ({}, {"X-Sigyn-Plain": "1"}):
            assert logs.server.number(f"sum({query})", headers) == wanted.total()
    for row in result["rows"]:
        assert logs.stats(row["search"] + " | stats count()")["lines"] == row["values"][0]
    [totals] = logs.stats("| stats count(), count(tags), dc(tags)")["rows"]
    assert totals["values"] == [len(LINES), sum(bool(line.tags) for line in LINES), 3]


@pytest.mark.parametrize("wrap", [str, lambda line: json.dumps({"log": line + "\n"})])
def test_a_rare_array_is_found_in_columns_and_in_the_cache(logs: Logs, wrap: Any) -> None:
    start = 1_700_000_000 + len(wrap("")) * 86400
    records: list[Any] = [{"id": f"u{n}", "e": {"code": n % 3}} for n in range(3000)]
    records[1000:1050] = [{"id": f"u{n}", "e": [{"code": 7}, {"code": 9}]} for n in range(50)]
    lines = enumerate(map(json.dumps, records), start)
    logs.server.push([(at * SECOND, {"job": "rare"}, wrap(line)) for at, line in lines])
    logs.server.flush()
    for headers in ({}, {}, {"X-Sigyn-Plain": "1"}):
        form = {"start": start - 7200, "end": start + 7200, "headers": headers}
        assert column(logs.stats("| stats count() by e.code", **form))["7"] == 50
        assert column(logs.stats("| stats max(e.code)", **form)) == {"": 9}
        assert column(logs.stats("| stats sum(e.code) by id", **form))["u1"] == 17


@pytest.mark.parametrize("search", ["service=shop", '{service_name="shop"}'])
def test_patterns(logs: Logs, search: str) -> None:
    result = logs.stats(search + " | stats count() by pattern")
    # A logged cause is part of the message.
    lines = [line for line in LINES if line.service == "shop"]
    # A failed request that gives no reason has the pattern of its status.
    bare = [x for x in lines if x.code == 500 and x.message.startswith("GET") and not x.cause]
    wanted = Counter("HTTP 500" if x in bare else (x.message, x.cause) for x in lines)
    assert sorted(column(result).values()) == sorted(wanted.values())
    for row in result["rows"]:
        assert logs.stats(row["search"] + " | stats count()")["lines"] == row["values"][0]


@pytest.mark.parametrize("name", ["UTC", "Europe/Berlin", "Asia/Kathmandu", "Asia/Beirut"])
def test_days_follow_the_zone(logs: Logs, name: str) -> None:
    """On the fourth day, Berlin's clocks go forward at 02:00, and Beirut's at midnight."""
    zone = ZoneInfo(name)
    start = int(datetime(2025, 3, 27, 5, tzinfo=zone).timestamp())
    times = range(start, start + 7 * 86400, 1200)
    logs.server.push([(at * SECOND, {"service_name": name}, "tick") for at in times])
    logs.server.flush()
    days = [datetime.fromtimestamp(at, zone).replace(hour=0, minute=0) for at in times]
    weeks = [day - timedelta(day.weekday()) for day in days]
    for step, starts in {"1d": days, "1w": weeks}.items():
        query = f"service={name} | stats count() by time({step})"
        wanted = Counter(first.timestamp() for first in starts)
        result = logs.stats(query, start=start, end=times.stop, timezone=name)
        assert dict(result["rows"][0]["points"]) == wanted
        flags = f"--from {start} --to {times.stop} -z {name} -o csv".split()
        printed = logs.logq("query", query, *flags).stdout.splitlines()[1:]
        assert [int(row.split(",")[1]) for row in printed] == list(wanted.values())


def test_an_unknown_zone_is_reported(logs: Logs) -> None:
    [warning] = logs.stats("| stats count() by time(1d)", timezone="Mars/Base")["warnings"]
    assert "UTC" in warning
