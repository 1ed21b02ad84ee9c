"""The options and the figures of all parts, and statistics of the requests to S3 and DynamoDB."""
import itertools
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TypeAlias

from fake_aws import Request

Figure: TypeAlias = "float | list[float] | Mapping[str, Figure]"
Figures = dict[str, Figure]

# Dollars for a million requests in us-east-1. A DynamoDB request counts as one unit.
PRICES = {"PUT": 5.0, "POST": 5.0, "LIST": 5.0, "GET": 0.4, "HEAD": 0.4, "PutItem": 0.625, "GetItem": 0.125, "Query": 0.125}
MONTH_SECONDS = 30 * 86400


@dataclass(frozen=True)
class Options:
    program: Path
    latency: float
    segments: Sequence[int]
    large_mb: int
    records: Sequence[int]
    nodes: Sequence[int]
    seconds: int


def depth(requests: Iterable[Request]) -> int:
    """Returns the length of the longest chain of sequential requests."""
    count, reached = 0, 0.0
    for request in sorted((r for r in requests if r.end), key=lambda r: r.end):
        if request.start >= reached:
            count, reached = count + 1, request.end
    return count


def maximum_concurrency(requests: Iterable[Request]) -> int:
    steps = sorted(step for r in requests if r.end for step in ((r.start, 1), (r.end, -1)))
    return max(itertools.accumulate(change for _, change in steps), default=0)


def traffic(requests: Sequence[Request]) -> Figures:
    return {
        "requests": len(requests),
        "depth": depth(requests),
        "at_once": maximum_concurrency(requests),
        "read_mb": read_mb(requests),
    }


def read_mb(requests: Sequence[Request]) -> float:
    return sum(r.bytes_out for r in requests) / 1e6


def written_mb(requests: Sequence[Request]) -> float:
    return sum(r.bytes_in for r in requests) / 1e6


def dollars_a_month(requests: Sequence[Request], seconds: float) -> float:
    return sum(PRICES.get(r.operation, 0) for r in requests) / 1e6 * MONTH_SECONDS / seconds
