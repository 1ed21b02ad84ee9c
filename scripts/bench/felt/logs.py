"""Repeats log files with fresh IDs, as pushes at a steady rate."""

import copy
import json
import random
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from client import DAY, HOUR, MINUTE, SECOND

BYTES_PER_DAY = 5 * 10**9
THIN_DAY_BYTES = 400_000
PUSH_INTERVAL = 15 * SECOND
TRACE_ID = "c41d7e09b3a65f28e7d09a4b1c3f6e52"
UUID = "9b27e4d1-06ac-4f53-8e1b-72c5d0a9f3e8"
PLANTED = f"WARN Payout embargoed, order_id=73920418, trace {TRACE_ID} request {UUID}"

ID = re.compile(rb"(?<![\w\\])[0-9a-f]{8,}(?:-[0-9a-f]{4,})*\b")
DIGITS = b"0123456789abcdef"
# JSON text is ASCII, so higher bytes can stand for the digits of IDs, in eight alphabets.
ALPHABETS = 8

# None stands for a flush.
Pushes = Iterator[bytes | None]


def mark(match: re.Match[bytes]) -> bytes:
    return bytes(
        128 + 16 * (place % ALPHABETS) + DIGITS.index(byte) if byte in DIGITS else byte
        for place, byte in enumerate(match[0])
    )


@cache
def alphabets(number: int) -> bytes:
    """Returns a translation table in which zeros, other digits and letters keep their kind."""
    chance = random.Random(number)
    table = bytes(range(128))
    for _ in range(ALPHABETS):
        table += b"0" + bytes(chance.sample(DIGITS[1:10], 9) + chance.sample(DIGITS[10:], 6))
    return table


class Stream:
    def __init__(self, path: Path) -> None:
        self.service = path.parent.name
        lines = [line for line in path.read_text(errors="replace").split("\n") if line]
        quoted = (json.dumps(line).encode().replace(b"%", b"%%") for line in lines)
        self.path = path
        self.entries = [b'["%d",' + ID.sub(mark, line) + b"]" for line in quoted]

    def renamed(self, service: str) -> "Stream":
        other = copy.copy(self)
        other.service = service
        return other

    @property
    def labels(self) -> bytes:
        return json.dumps({"service_name": self.service, "pod": self.path.stem}).encode()

    def encode(self, numbers: range, start: int, span: int) -> bytes:
        parts = []
        number = numbers.start
        while number < numbers.stop:
            round_number, first = divmod(number, len(self.entries))
            entries = self.entries[first : first + numbers.stop - number]
            parts.append(b",".join(entries).translate(alphabets(round_number)))
            number += len(entries)
        times = range(start, start + span, span // len(numbers))[: len(numbers)]
        return b'{"stream":%b,"values":[%b]}' % (self.labels, b",".join(parts) % tuple(times))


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

    def dense(self, end: int, span: int) -> Pushes:
        size = BYTES_PER_DAY * PUSH_INTERVAL // DAY
        for number, start in enumerate(range(end - span, end, PUSH_INTERVAL)):
            yield self._push(number, size, start, PUSH_INTERVAL)
        yield from self._plant(end)

    def dense_lines(self, span: int) -> int:
        size = BYTES_PER_DAY * PUSH_INTERVAL // DAY * (span // PUSH_INTERVAL)
        return 1 + sum(size * len(stream.entries) // self.size for stream in self.streams)

    def thin_year(self, end: int) -> Pushes:
        for day in range(365):
            yield self._push(day, THIN_DAY_BYTES, (end // DAY - 365 + day) * DAY, DAY - HOUR)
            yield None
        yield self._push(365, THIN_DAY_BYTES, end - HOUR, HOUR)
        yield from self._plant(end)

    def _push(self, number: int, size: int, start: int, span: int) -> bytes:
        parts = []
        for offset, stream in enumerate(self.streams):
            share = size * len(stream.entries)
            numbers = range(number * share // self.size, (number + 1) * share // self.size)
            if numbers:
                parts.append(stream.encode(numbers, start + offset, span))
        return b'{"streams":[%b]}' % b",".join(parts)

    def _plant(self, end: int) -> Pushes:
        stream = {"stream": {"service_name": "payouts"}, "values": [[str(end - MINUTE), PLANTED]]}
        yield json.dumps({"streams": [stream]}).encode()
        yield None
