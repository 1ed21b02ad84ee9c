"""Gives the lines of a log their times, and divides them into batches as an agent does."""

from collections import defaultdict
from collections.abc import Iterable
from time import time_ns

from client import MINUTE, SECOND
from entries.logs import Log
from entries.protocols import Record

# The time between two lines of one entry, in nanoseconds.
LINE_INTERVAL = 20_000
# Longer pauses are shortened, so that a log of months can be pushed as a recent one.
PAUSE_MAX = 3 * SECOND


def recent_time() -> int:
    """Returns no round time, which the server would take for a coarse one and move."""
    return (time_ns() - MINUTE) // SECOND * SECOND + 123_456_789


def header_times(log: Log) -> list[int]:
    """Returns for each line the time of its entry."""
    times = [entry.time for entry in log.reference.entries for _ in entry.lines]
    return (times + times[-1:] * len(log.lines))[: len(log.lines)]


def written_times(log: Log) -> list[int]:
    """Returns increasing times, as near to the times of the entries as possible."""
    times: list[int] = []
    for time in header_times(log):
        times.append(max(time, times[-1] + LINE_INTERVAL) if times else time)
    return times


def offsets(log: Log, rate: int | None) -> list[int]:
    """Returns each line's time since the first: at `rate` lines a second, or else as written."""
    if rate:
        return [index * SECOND // rate for index in range(len(log.lines))]
    times = header_times(log)
    result = [0]
    for previous, time in zip(times, times[1:]):
        result.append(result[-1] + max(LINE_INTERVAL, min(abs(time - previous), PAUSE_MAX)))
    return result


def batch_number(time: int, phase: int) -> int:
    return (time + phase) // SECOND


def batches(records: Iterable[Record], phase: int) -> list[list[Record]]:
    """Returns the records of each second, on a clock that is `phase` nanoseconds ahead."""
    by_number = defaultdict(list)
    for record in sorted(records, key=lambda record: record.time):
        by_number[batch_number(record.time, phase)].append(record)
    return list(by_number.values())
