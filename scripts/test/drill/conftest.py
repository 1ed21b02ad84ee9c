"""Plays the scenarios that the selected tests need, and prints the report."""

from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from threading import Event

import pytest

from drill import report
from drill.record import Record
from drill.run import Scenario
from drill.scenarios import SCENARIOS
from harness import installed

RECORDS = pytest.StashKey[dict[str, Record]]()
Runs = dict[Scenario, Future[Record]]


def is_needed(scenario: Scenario, test: pytest.Item) -> bool:
    if "drill_records" in test.fixturenames:
        return True
    return hasattr(test, "callspec") and test.callspec.params.get("scenario") is scenario


@pytest.fixture(scope="package")
def runs(request: pytest.FixtureRequest) -> Iterator[Runs]:
    installed("setup/system-packages", "drill")
    installed("setup/venv", "all")
    tests = request.session.items
    needed = [each for each in SCENARIOS if any(is_needed(each, test) for test in tests)]
    records = {scenario.name: Record() for scenario in needed}
    request.config.stash[RECORDS] = records
    interrupted = Event()
    with ThreadPoolExecutor(len(needed)) as threads:
        yield {each: threads.submit(each.play, records[each.name], interrupted) for each in needed}
        interrupted.set()


@pytest.fixture
def record(runs: Runs, scenario: Scenario) -> Record:
    return runs[scenario].result()


@pytest.fixture
def drill_records(runs: Runs) -> dict[Scenario, Record]:
    return {scenario: run.result() for scenario, run in runs.items()}


def pytest_terminal_summary(
    terminalreporter: pytest.TerminalReporter, config: pytest.Config
) -> None:
    records = config.stash.get(RECORDS, {})
    if not records:
        return
    sections = {f"host {name}": report.transcript(record) for name, record in records.items()}
    sections["ordinary life and stored entries (logs in .work/drill)"] = report.host_table(records)
    sections["stack traces that were sent line by line"] = report.trace_table(records)
    sections["incidents"] = report.incident_table(records)
    for title, lines in sections.items():
        terminalreporter.section(title)
        terminalreporter.line("\n".join(lines))
