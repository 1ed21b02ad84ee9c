"""Repeats log files with fresh IDs at a steady rate, as pushes in Snappy-compressed protobuf."""

import copy
import random
import re
from collections.abc import Iterator
from functools import cache, lru_cache
from pathlib import Path
from typing import NamedTuple

from client import DAY, HOUR, MINUTE, SECOND
from push_encoding import field, loki_entry, loki_stream, snappy, varint

BYTES_PER_DAY = 5 * 10**9
THIN_DAY_BYTES = 400_000
# All streams together write about 1 MB in this time.
BATCH_INTERVAL = 15 * SECOND
# One minute less than the default of storage.head_age_max.
UNFLUSHED = 14 * MINUTE

TRACE_ID = "c41d7e09b3a65f28e7d09a4b1c3f6e52"
UUID = "9b27e4d1-06ac-4f53-8e1b-72c5d0a9f3e8"
RECENT_ID = "5e0b92c7d41a86f3b7c20e9d5a14f863"
PLANTED = f"WARN Payout embargoed, order_id=73920418, trace {TRACE_ID} request {UUID}"
PLANTED_RECENTLY = f"INFO Payout released, trace {RECENT_ID}"

ID = re.compile(rb"(?<![\w\\])[0-9a-f]{8,}(?:-[0-9a-f]{4,})*\b")
DIGITS = b"0123456789abcdef"
# IDs are ASCII, so higher bytes can stand for their digits, in eight alphabets.
ALPHABETS = 8

# None stands for a flush.
Pushes = Iterator[bytes | None]


def mark(identifier: bytes) -> bytes:
    return bytes(
        128 + 16 * (place % ALPHABETS) + DIGITS.index(byte) if byte in DIGITS else byte
        for place, byte in enumerate(identifier)
    )


@cache
def alphabets(number: int) -> bytes:
    """Returns a translation table in which zeros, other digits and letters keep their kind."""
    chance = random.Random(number)
    table = bytes(range(128))
    for _ in range(ALPHABETS):
        table += b"0" + bytes(chance.sample(DIGITS[1:10], 9) + chance.sample(DIGITS[10:], 6))
    return table


@lru_cache(maxsize=1 << 16)
def timestamp_field(name: bytes, value: int) -> bytes:
    """Encodes the seconds or the nanoseconds of a timestamp. Both repeat often."""
    return name + varint(value)


def entry(time: int, line_field: bytes) -> bytes:
    """Returns the same as `loki_entry`, faster."""
    seconds, nanoseconds = divmod(time, SECOND)
    timestamp = timestamp_field(b"\x08", seconds) + timestamp_field(b"\x10", nanoseconds)
    return field(2, b"\x0a%c%b%b" % (len(timestamp), timestamp, line_field))


def planted(line: str, time: int) -> bytes:
    return snappy(loki_stream([("service_name", "payouts")], [loki_entry(time, line)]))


class Stream:
    """The lines of a file. Invalid UTF-8 is replaced, CR ends a line, and empty lines are dropped.

    Color codes stay.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.service = path.parent.name
        lines = [line for line in path.read_text("utf-8", "replace").split("\n") if line]
        self.line_count = len(lines)
        text = "\n".join(lines).encode()
        self._template = ID.sub(b"%b", text.replace(b"%", b"%%"))
        self._marked_ids = b" ".join(map(mark, ID.findall(text)))
        # Renamed copies share this cache, as they are in the same round.
        self._round = lru_cache(maxsize=2)(self._line_fields)

    def renamed(self, service: str) -> "Stream":
        other = copy.copy(self)
        other.service = service
        return other

    def encode(self, numbers: range, start: int, span: int) -> bytes:
        """Returns the lines with these numbers, spread evenly over the time range."""
        lines: list[bytes] = []
        while len(lines) < len(numbers):
            round_number, first = divmod(numbers[len(lines)], self.line_count)
            lines += self._round(round_number)[first : first + len(numbers) - len(lines)]
        times = range(start, start + span, span // len(lines))
        labels = [("pod", self.path.stem), ("service_name", self.service)]
        return loki_stream(labels, map(entry, times, lines))

    def _line_fields(self, round_number: int) -> list[bytes]:
        ids = self._marked_ids.translate(alphabets(round_number)).split()
        return [field(2, line) for line in (self._template % tuple(ids)).split(b"\n")]


class Logs:
    def __init__(self, folder: Path) -> None:
        self.streams = [Stream(path) for path in sorted(folder.glob("*/*.log"))]
        self.size = sum(stream.path.stat().st_size for stream in self.streams)

    def spread(self, services: int) -> None:
        """Repeats the streams under other names, until there are at least so many services."""
        copies = -(-services // len({stream.service for stream in self.streams}))
        self.streams += [
            stream.renamed(f"{stream.service}-{number}")
            for number in range(1, copies)
            for stream in self.streams
        ]
        self.size *= copies

    def line_count(self, size: int) -> int:
        """Returns the number of lines in the first `size` bytes."""
        return sum(size * stream.line_count // self.size for stream in self.streams)

    def encode(self, first_byte: int, end_byte: int, start: int, span: int) -> Iterator[bytes]:
        """Yields each stream's share of these bytes, if it has one."""
        for offset, stream in enumerate(self.streams):
            first = first_byte * stream.line_count // self.size
            numbers = range(first, end_byte * stream.line_count // self.size)
            if numbers:
                yield stream.encode(numbers, start + offset, span)

    def batch(self, first_byte: int, end_byte: int, start: int, span: int) -> bytes:
        return snappy(b"".join(self.encode(first_byte, end_byte, start, span)))


def dense_bytes(span: int) -> int:
    return BYTES_PER_DAY * span // DAY


class Dense(NamedTuple):
    """Logs at 5 GB a day during the `span` before an end."""

    logs: Logs
    span: int

    @property
    def line_count(self) -> int:
        return self.logs.line_count(dense_bytes(self.span)) + len([PLANTED, PLANTED_RECENTLY])

    def backlog(self, end: int) -> Pushes:
        for piece in self._pieces(end, 0, self.span - UNFLUSHED, BATCH_INTERVAL):
            yield self.logs.batch(*piece)
        yield planted(PLANTED, end - UNFLUSHED - MINUTE)

    def recent(self, end: int) -> Iterator[bytes]:
        for piece in self._pieces(end, self.span - UNFLUSHED, self.span, BATCH_INTERVAL):
            yield self.logs.batch(*piece)
        yield planted(PLANTED_RECENTLY, end - MINUTE)

    def small_pushes(self, end: int) -> Iterator[bytes]:
        """Yields the recent lines as agents send them: one push for each stream and second."""
        for piece in self._pieces(end, self.span - UNFLUSHED, self.span, SECOND):
            yield from map(snappy, self.logs.encode(*piece))

    def _pieces(
        self, end: int, first: int, last: int, interval: int
    ) -> Iterator[tuple[int, int, int, int]]:
        for elapsed in range(first, last, interval):
            start = end - self.span + elapsed
            yield dense_bytes(elapsed), dense_bytes(elapsed + interval), start, interval


class ThinYear(NamedTuple):
    """One small segment for each day, and the lines of a day in the last hour."""

    logs: Logs

    def backlog(self, end: int) -> Pushes:
        for day in range(365):
            yield self._batch(day, day + 1, (end // DAY - 365 + day) * DAY, DAY - HOUR)
            yield None
        yield self._batch(365, 366 - UNFLUSHED / HOUR, end - HOUR, HOUR - UNFLUSHED)

    def recent(self, end: int) -> Iterator[bytes]:
        yield self._batch(366 - UNFLUSHED / HOUR, 366, end - UNFLUSHED, UNFLUSHED)

    def _batch(self, first_day: float, end_day: float, start: int, span: int) -> bytes:
        first_byte, end_byte = int(first_day * THIN_DAY_BYTES), int(end_day * THIN_DAY_BYTES)
        return self.logs.batch(first_byte, end_byte, start, span)
