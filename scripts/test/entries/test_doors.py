"""Logs of nine runtimes give the same entries and errors by file, by pipe and line by line."""

import contextlib

import pytest

from entries import own_logs
from entries.comparison import Kind, compare, report
from entries.doors import READERS, Doors
from entries.protocols import PROTOCOLS
from parameters import seed

pytestmark = pytest.mark.xdist_group("entries-doors")


@pytest.fixture(scope="module")
def logs(doors, tmp_path_factory):
    paths = own_logs.write_runtime_logs(tmp_path_factory.mktemp("logs")) + own_logs.files()
    return [doors.open(path) for path in paths]


@pytest.mark.parametrize("door", [*READERS, *PROTOCOLS])
def test_a_door_gives_the_entries_and_errors_of_the_file(doors, logs, door):
    phase_seed = seed(default=1)
    result = compare(logs, doors.read(door, logs, phase_seed))
    assert result.traces > 100
    assert result.has_passed, f"seed {phase_seed}\n{report(door, result)}"


def test_a_ruby_crash_keeps_its_suggestions(doors):
    log = doors.open(own_logs.SAMPLES / "ruby-boot.log")
    assert [entry.lines for entry in log.reference.entries] == [log.lines[:1], log.lines[1:]]
    assert [group.place for group in log.reference.groups] == ["app/cart.rb:4"]


def test_the_name_of_a_file_makes_no_errors(doors, tmp_path):
    path = tmp_path / "panic.log"
    path.write_text("compiling shop\nquery stack is empty\nerror: cannot compile shop\n")
    logs = [doors.open(path)]
    result = compare(logs, doors.read("logship-once", logs))
    assert logs[0].reference.groups.total() == 1
    assert result.has_passed, report("logship-once", result)


def test_without_joining_the_server_stores_each_line_as_it_came(tmp_path):
    with contextlib.closing(Doors(tmp_path, {"limits.join_lines": "false"})) as doors:
        log = doors.open(own_logs.FIXTURES / "crashes/python.log")
        [reading] = doors.read("loki-json", [log])
    assert [entry.text for entry in reading.entries] == log.lines
    # This also shows that the comparison notices split traces.
    result = compare([log], [reading])
    assert (result.whole_traces, result.has_passed) == (0, False)
    assert {Kind.SPLIT_TRACE, Kind.GROUP} <= {difference.kind for difference in result.differences}
