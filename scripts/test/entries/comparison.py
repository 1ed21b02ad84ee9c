"""Finds the differences between a door's reading of a log and logq's reading of the file."""

import json
import re
import time
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from pathlib import Path
from typing import NamedTuple

from client import SECOND
from entries.frames import is_orphan, trace_length
from entries.logs import Entry, Group, Log, Reading

WHOLE_SHARE_MIN = 0.99
# The programs keep equal times apart by adding nanoseconds.
TIME_TOLERANCE = 10**6
# A date and its minute, near the beginning of an unindented line.
STATED_MINUTE = re.compile(r"(?=\S).{0,80}?(\d{4}[-/]\d\d[-/]\d\d[ T]\d\d:\d\d)")


class Kind(StrEnum):
    TEXT = "text is lost, changed or reordered"
    ORPHAN = "frames begin an entry of the file"
    SPLIT_TRACE = "trace is split"
    CUT_TRACE = "trace straddles two pushes"
    TRACE_TAIL = "lines after a trace are split off"
    SPLIT_ENTRY = "entry without a trace is split"
    JOINED = "lines are wrongly joined"
    SEVERAL_TIMES = "entry has lines of several minutes"
    LEVEL = "level differs"
    TIME = "time differs"
    GROUP = "error group differs"


# The share of whole traces judges the first three. The last may be a message that quotes times.
TOLERATED_KINDS = {Kind.ORPHAN, Kind.SPLIT_TRACE, Kind.CUT_TRACE, Kind.SEVERAL_TIMES}
# The server joins only stack traces, whereas a file's entry extends to the next header.
PUSH_KINDS = {Kind.TRACE_TAIL, Kind.SPLIT_ENTRY}


class Difference(NamedTuple):
    kind: Kind
    path: Path
    line: int  # from 1; 0 for the whole file
    detail: str
    is_failure: bool

    def __str__(self) -> str:
        return f"{self.path}:{self.line}: {self.kind}: {self.detail}"


@dataclass
class Result:
    """The comparison of one door, over any number of logs."""

    entries: int = 0
    traces: int = 0
    whole_traces: int = 0
    joined_lines: int = 0
    differences: list[Difference] = field(default_factory=list)

    @property
    def whole_share(self) -> float:
        return self.whole_traces / self.traces if self.traces else 1

    @property
    def has_passed(self) -> bool:
        has_failure = any(difference.is_failure for difference in self.differences)
        return self.whole_share >= WHOLE_SHARE_MIN and not has_failure


class Span(NamedTuple):
    """An entry, with the indexes in the file of its lines that are not blank."""

    entry: Entry
    indexes: list[int]


def without_white_space(line: str) -> str:
    if line.lstrip().startswith(("{", "[")):
        try:
            return json.dumps(json.loads(line))
        except ValueError:
            pass
    return line.rstrip()


def filled(lines: Iterable[str]) -> list[str]:
    return [line for line in lines if line.strip()]


def states_time(entry: Entry) -> bool:
    """Returns true if the entry's time comes from a date in its text."""
    date = time.gmtime(entry.time // SECOND)
    return all(time.strftime(part, date) in entry.lines[0] for part in ("%Y", ":%M:%S"))


class Comparison:
    """Adds what it finds in one reading to `result`."""

    def __init__(self, log: Log, reading: Reading, result: Result) -> None:
        self.log = log
        self.reading = reading
        self.result = result
        self.indexes = [index for index, line in enumerate(log.lines) if line.strip()]

    def run(self) -> None:
        self.result.entries += len(self.reading.entries)
        self.compare_text()
        expected = self.spans(self.log.reference.entries)
        found = self.spans(self.reading.entries)
        trace_ends = self.trace_ends(expected or [])
        self.result.traces += len(trace_ends)
        if expected is not None and found is not None:
            self.find_splits(expected, found, trace_ends)
            self.find_joins(expected, found)
        for span in found or []:
            self.find_other_times(span)
        self.compare_groups()

    def note(self, kind: Kind, index: int, detail: str) -> None:
        is_pushed = self.reading.batch_starts is not None
        is_tolerated = kind in TOLERATED_KINDS or (is_pushed and kind in PUSH_KINDS)
        difference = Difference(kind, self.log.path, index + 1, detail, not is_tolerated)
        self.result.differences.append(difference)

    def quote(self, index: int) -> str:
        return repr(self.log.lines[index][:140])

    def compare_text(self) -> None:
        """Notes only the first difference, because all later lines may be shifted."""
        indexes: Sequence[int] = range(len(self.log.lines))
        expected = self.log.lines
        found = [line for entry in self.reading.entries for line in entry.lines]
        if not self.reading.keeps_white_space:
            indexes = self.indexes
            expected = [without_white_space(line) for line in filled(expected)]
            found = [without_white_space(line) for line in filled(found)]
        for index, expected_line, line in zip(indexes, expected, found):
            if line != expected_line:
                self.note(Kind.TEXT, index, f"{self.quote(index)} is read as {line[:140]!r}")
                return
        if len(found) != len(expected):
            self.note(Kind.TEXT, -1, f"{len(expected)} lines are read as {len(found)}")

    def spans(self, entries: Iterable[Entry]) -> list[Span] | None:
        """Returns None if the entries do not have as many lines as the file."""
        spans, position = [], 0
        for entry in entries:
            if count := len(filled(entry.lines)):
                spans.append(Span(entry, self.indexes[position : position + count]))
                position += count
        return spans if position == len(self.indexes) else None

    def trace_ends(self, spans: list[Span]) -> dict[int, int]:
        """Maps the first line of each trace to its last. Orphans in a row are one broken trace."""
        ends, follows_orphan = {}, False
        for span in spans:
            lines = [self.log.lines[index] for index in span.indexes]
            length = trace_length(lines)
            if length and not (follows_orphan and is_orphan(lines[0])):
                ends[span.indexes[0]] = span.indexes[length - 1]
            follows_orphan = is_orphan(lines[0])
        return ends

    def find_splits(
        self, expected: list[Span], found: list[Span], trace_ends: dict[int, int]
    ) -> None:
        found_at = {index: span for span in found for index in span.indexes}
        for span in expected:
            first = span.indexes[0]
            other = found_at[first]
            split = next((index for index in span.indexes if found_at[index] is not other), None)
            trace_end = trace_ends.get(first)
            if other.indexes == span.indexes:
                self.compare_entry(first, span.entry, other.entry)
            if trace_end is None:
                if split is not None:
                    self.note(Kind.SPLIT_ENTRY, split, self.quote(split))
            elif is_orphan(self.log.lines[first]):
                self.note(Kind.ORPHAN, first, self.quote(first))
            elif split is not None and split <= trace_end:
                self.note_split_trace(first, split)
            else:
                self.result.whole_traces += 1
                if split is not None:
                    self.note(Kind.TRACE_TAIL, split, self.quote(split))

    def note_split_trace(self, first: int, split: int) -> None:
        previous = next(index for index in reversed(range(split)) if self.log.lines[index].strip())
        starts = self.reading.batch_starts or frozenset()
        is_cut = not starts.isdisjoint(range(previous + 1, split + 1))
        detail = f"begins at line {first + 1}; {self.quote(previous)} | {self.quote(split)}"
        self.note(Kind.CUT_TRACE if is_cut else Kind.SPLIT_TRACE, split, detail)

    def find_joins(self, expected: list[Span], found: list[Span]) -> None:
        firsts = {span.indexes[0] for span in expected}
        for span in found:
            for previous, index in zip(span.indexes, span.indexes[1:]):
                if index in firsts:
                    self.result.joined_lines += 1
                    self.note(Kind.JOINED, index, f"{self.quote(previous)} + {self.quote(index)}")

    def find_other_times(self, span: Span) -> None:
        """Finds ordinary lines that the reference may have joined too."""
        matches = ((index, STATED_MINUTE.match(self.log.lines[index])) for index in span.indexes)
        minutes = {index: match[1] for index, match in matches if match}
        if len(set(minutes.values())) > 1:
            detail = f"{len(span.indexes)} lines, up to {self.quote(max(minutes))}"
            self.note(Kind.SEVERAL_TIMES, span.indexes[0], detail)

    def compare_entry(self, index: int, expected: Entry, found: Entry) -> None:
        if found.level != expected.level:
            detail = f"{found.level} instead of {expected.level}: {self.quote(index)}"
            self.note(Kind.LEVEL, index, detail)
        if self.reading.resolution is None:
            return
        times = [expected.time] if states_time(expected) else []
        if self.reading.line_times:
            times = [expected.time, self.reading.line_times[index]]
        tolerance = max(self.reading.resolution, TIME_TOLERANCE)
        if times and all(abs(found.time - time) > tolerance for time in times):
            detail = f"by {(found.time - times[-1]) / SECOND:+.3f} s: {self.quote(index)}"
            self.note(Kind.TIME, index, detail)

    def compare_groups(self) -> None:
        expected, found = self.log.reference.groups, self.reading.groups
        changed: Counter[Group] = (expected - found) + (found - expected)
        for group in sorted(changed):
            counts = f"{found[group]} instead of {expected[group]}"
            self.note(Kind.GROUP, -1, f"{counts}: {' '.join(filter(None, group))}")


def compare(logs: Sequence[Log], readings: Iterable[Reading]) -> Result:
    result = Result()
    for log, reading in zip(logs, readings, strict=True):
        Comparison(log, reading, result).run()
    return result


def report(door: str, result: Result) -> str:
    """Returns a summary, and each difference on a line of its own."""
    rows = [f"{door}: {difference}" for difference in result.differences]
    return "\n".join([*rows, summary(door, result)])


def summary(door: str, result: Result) -> str:
    failures = sum(difference.is_failure for difference in result.differences) - result.joined_lines
    return (
        f"{door}: {'passed' if result.has_passed else 'FAILED'}: {result.entries} entries; "
        f"{result.whole_traces} of {result.traces} traces are whole ({result.whole_share:.2%}); "
        f"{result.joined_lines} lines are wrongly joined; {failures} other failures"
    )
