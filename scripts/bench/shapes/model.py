"""Entries, queries and shapes."""
import json
import time
from dataclasses import dataclass
from typing import NamedTuple

from push_encoding import SECOND

Pairs = tuple[tuple[str, str], ...]

HOUR, DAY = 3600, 86400


class Entry(NamedTuple):
    time: int
    labels: Pairs
    line: str
    metadata: Pairs = ()


@dataclass(frozen=True)
class Query:
    name: str
    kind: str  # lines, range, top, or the path of another route
    logql: str
    logsql: str = ""  # empty: VictoriaLogs has no equivalent
    logsql_columns: str = ""
    limit: int = 1000


@dataclass
class Shape:
    """Entries in the order of their pushes, how they are pushed, and the values that queries use."""

    entries: list[Entry]
    needle: str  # a whole word that few lines contain
    word: str = "timeout"  # a text that many lines contain
    parser: str = ""  # json, logfmt or metadata: where the fields method, user and took are
    wire: str = "protobuf"
    push_bytes: int = 1 << 20
    connections: int = 1
    flushes: int = 1  # of Sigyn, in place of those that would happen over time
    is_ordered: bool = True

    def __post_init__(self) -> None:
        first, last = (pick(entry.time for entry in self.entries) // SECOND for pick in (min, max))
        self.step = next(step for step in (10, 60, 300, HOUR, 6 * HOUR, DAY) if (last - first) / step <= 400)
        self.start, self.end = first // self.step * self.step, (last // self.step + 1) * self.step

    def text(self) -> bytes:
        return "".join(e.line + "".join(f" {k}={v}" for k, v in e.metadata) + "\n" for e in self.entries).encode()


def rfc3339(at: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(at // SECOND)) + f".{at % SECOND:09d}Z"


def as_json(value: object) -> str:
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False)
