"""The state and the types that the generators of all kinds share."""
import functools
import hashlib
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from random import Random
from typing import Literal

from .parameters import RARE_SUBSTRING
from .sampling import Sampler, zipf
from .streams import Streams

Marker = Literal["needle", "rare"]

TIME_FORMATS = {
    "iso": "%Y-%m-%dT%H:%M:%S", "b": "%b %d %H:%M:%S", "c": "%a %b %d %H:%M:%S %Y", "ydm": "%Y.%m.%d", "bgl": "%Y-%m-%d-%H.%M.%S.",
    "c6": "%y%m%d", "h6": "%H%M%S", "ymd": "%Y-%m-%d", "hms": "%H:%M:%S", "y2": "%y/%m/%d",
}


@dataclass(frozen=True)
class Slice:
    """The lines of one kind that are to be generated for a short time range."""

    times: Sequence[int]
    is_incident: bool = False  # errors are much more frequent
    markers: Sequence[tuple[int, Marker]] = ()  # by the index of the line that contains it


@dataclass(frozen=True)
class Batch:
    """The lines of a slice, and the values in them that queries aggregate. All are by line."""

    streams: Sequence[int]
    lines: Sequence[str]
    statuses: Sequence[int] = ()
    paths: Sequence[str] = ()
    request_times: Sequence[str] = ()
    is_slow: Sequence[bool] = ()


@functools.lru_cache(maxsize=20000)
def formatted_time(second: int, name: str = "iso") -> str:
    return str(second) if name == "sec" else time.strftime(TIME_FORMATS[name], time.gmtime(second))


def with_rare_substring(identifier: str, offset: int) -> str:
    return identifier[:offset] + RARE_SUBSTRING + identifier[offset + len(RARE_SUBSTRING):]


class Context:
    def __init__(self, seed: int, streams: Streams) -> None:
        self.streams = streams
        self.sampler = Sampler(seed)  # draws lines
        self.random = Random(seed ^ 0x5EED)  # fills tables
        self.needle = hashlib.sha256(f"needle{seed}".encode()).hexdigest()[:32]
        self.slots: dict[str, Iterator[str]] = {}

    def slot(self, name: str) -> Iterator[str]:
        """Returns the values of a template variable: one that was registered, or N digits for `dN` and `hexN`."""
        if name not in self.slots:
            self.slots[name] = self.sampler.hexadecimals(int(name[3:])) if name.startswith("hex") else self._decimals(int(name[1:]))
        return self.slots[name]

    def _decimals(self, width: int) -> Iterator[str]:
        low, high = 10 ** (width - 1), 10 ** width
        if width <= 3:
            values = [str(number) for number in range(low if width > 1 else 0, high)]
            self.random.shuffle(values)
            return self.sampler.values(zipf(values, 0.5))
        if width <= 6:
            return self.sampler.values(zipf([str(self.random.randrange(low, high)) for _ in range(3000)], 0.6))
        return self.sampler.decimals(width)

    def private_address(self, networks: int) -> str:
        return f"10.{self.random.randrange(networks)}.{self.random.randrange(256)}.{self.random.randrange(1, 255)}"

    def trace_and_span_ids(self, part: Slice) -> tuple[list[str], list[str]]:
        """The needle is a trace id, and the rare substring is inside a span id."""
        traces, spans = self.sampler.hex_ids(len(part.times), 16), self.sampler.hex_ids(len(part.times), 8)
        for index, marker in part.markers:
            if marker == "needle":
                traces[index] = self.needle
            else:
                spans[index] = with_rare_substring(spans[index], 5)
        return traces, spans
