"""Encodes an hour of lines as Snappy protobuf pushes."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator

from push_encoding import field, snappy, varint
from week.logs import (
    HOUR,
    SECOND,
    Hour,
    Service,
)

# An entry is put together from tables. Its nanoseconds always take five bytes, which protobuf allows.
LINE_HEADS = [b"\x12" + varint(size) for size in range(1 << 13)]
ENTRY_HEADS = [b"\x12" + varint(14 + len(head) + size) + b"\x0a\x0c\x08" for size, head in enumerate(LINE_HEADS)]
LOW_NANOS = [bytes([0x10, n & 127 | 128, n >> 7 | 128]) for n in range(1 << 14)]
HIGH_NANOS = [bytes([n & 127 | 128, n >> 7 & 127 | 128, n >> 14]) for n in range(1 << 16)]


def pushes(start: int, hours: list[tuple[Service, Hour]], count: int) -> Iterator[bytes]:
    seconds = [varint(start + second) for second in range(HOUR)]
    bodies: list[list[bytes]] = [[] for _ in range(count)]
    for service, hour in hours:
        entries = [
            b"".join(
                (
                    ENTRY_HEADS[size],
                    seconds[at // SECOND],
                    LOW_NANOS[(nanos := at % SECOND) & 16383],
                    HIGH_NANOS[nanos >> 14],
                    LINE_HEADS[size],
                    line,
                )
            )
            for at, line, size in zip(hour.offsets, hour.lines, map(len, hour.lines))
        ]
        for number, pod in enumerate(service.pods):
            labels = field(1, ("{" + ", ".join(f'{name}="{value}"' for name, value in sorted(pod.items())) + "}").encode())
            offsets, own = hour.offsets[number :: len(service.pods)], entries[number :: len(service.pods)]
            cuts = [bisect_left(offsets, HOUR * SECOND * part // count) for part in range(count + 1)]
            for body, first, last in zip(bodies, cuts, cuts[1:]):
                if first < last:
                    body.append(field(1, labels + b"".join(own[first:last])))
    return (snappy(b"".join(body)) for body in bodies if body)
