"""Computes the expected query results from the values that went into the lines, without parsing them."""
import hashlib
from array import array
from collections import Counter, defaultdict, deque
from collections.abc import Iterable, Sequence
from typing import TypedDict

from push_encoding import SECOND

from .context import Batch, Marker, Slice
from .parameters import ALB, APP, COMMON_SUBSTRING, LEVELS, NGINX, REGEX_WORDS, TEXT
from .streams import Streams

TAIL_LINES = 100

# By label value, then by the Unix time at which a step ends.
Series = dict[str, dict[str, int]]
# The exact quantile, and the values one rank below and above.
Quantiles = dict[str, dict[str, tuple[float, float, float]]]


class Truth(TypedDict):
    needle: int
    rare: int
    absent: int
    total_1m: Series
    level_1m: Series
    status_1m: Series
    common_1m: Series
    err_app_1m: Series
    regex_5m: Series
    slow_5m: Series
    alb_5m: Series
    topk_5m: dict[str, list[int]]
    p99_5m: Quantiles
    tail_all: tuple[int, str]  # the number and the digest of the lines
    tail_one: tuple[int, str]
    apps: list[str]
    hosts: list[str]
    pods: int
    streams: int
    app_streams: int


def lines_digest(lines: Iterable[str]) -> str:
    return hashlib.sha1("\n".join(sorted(lines)).encode()).hexdigest()


def _p99(samples: Iterable[float]) -> tuple[float, float, float]:
    values = sorted(samples)
    last = len(values) - 1
    rank = 0.99 * last
    low = int(rank)
    exact = values[low] + (values[min(low + 1, last)] - values[low]) * (rank - low)
    return round(exact, 6), values[max(low - 1, 0)], values[min(low + 2, last)]


class Tally:
    def __init__(self, streams: Streams, start_ns: int) -> None:
        self._labels, self._start_ns = streams.labels, start_ns
        self._used_streams: set[int] = set()
        self._markers: Counter[Marker] = Counter()
        # By name, then by label value and step.
        self._counts: dict[str, Counter[tuple[str, int]]] = defaultdict(Counter)
        self._request_times: dict[tuple[str, int], array[float]] = defaultdict(lambda: array("d"))
        self._last_entries: list[tuple[int, str]] = []
        self.tailed_stream: int | None = None
        self._tailed_lines: deque[str] = deque(maxlen=TAIL_LINES)

    @property
    def used_labels(self) -> list[dict[str, str]]:
        return [self._labels[stream] for stream in self._used_streams]

    def add(self, kind: str, part: Slice, batch: Batch, is_near_end: bool) -> None:
        minutes = [(time - self._start_ns) // (60 * SECOND) for time in part.times]
        self._used_streams.update(batch.streams)
        self._markers.update(marker for _, marker in part.markers)
        self._counts["total"].update(("", minute) for minute in minutes)
        if kind == NGINX:
            self._add_nginx(batch, minutes)
        elif kind == APP:
            self._add_app(batch, minutes)
        elif kind == ALB:
            self._counts["alb"].update((str(status), minute // 5) for status, minute in zip(batch.statuses, minutes) if status >= 500)
        if kind in (APP, TEXT):
            lines = zip(map(str.lower, batch.lines), minutes)
            self._counts["regex"].update(("", minute // 5) for line, minute in lines if any(map(line.__contains__, REGEX_WORDS)))
        if is_near_end:
            self._last_entries += zip(part.times[-TAIL_LINES - 50:], batch.lines[-TAIL_LINES - 50:])

    def _add_nginx(self, batch: Batch, minutes: Sequence[int]) -> None:
        self._counts["status"].update(zip(map(str, batch.statuses), minutes))
        for stream, minute, path, status, seconds in zip(batch.streams, minutes, batch.paths, batch.statuses, batch.request_times):
            self._request_times[self._labels[stream]["host"], minute // 5].append(float(seconds))
            if status >= 500:
                self._counts["failed_paths"][path, minute // 5] += 1

    def _add_app(self, batch: Batch, minutes: Sequence[int]) -> None:
        if self.tailed_stream is None:
            self.tailed_stream = Counter(stream for stream in batch.streams if self._labels[stream]["level"] == "info").most_common(1)[0][0]
        for stream, minute, line, is_slow in zip(batch.streams, minutes, batch.lines, batch.is_slow):
            labels = self._labels[stream]
            self._counts["level"][labels["level"], minute] += 1
            if COMMON_SUBSTRING in line:
                self._counts["common"][labels["app"], minute] += 1
            if is_slow:
                self._counts["slow"]["", minute // 5] += 1
            if labels["level"] == "error":
                self._counts["errors"][labels["app"], minute] += 1
            if stream == self.tailed_stream:
                self._tailed_lines.append(line)

    def _step_end(self, step: int, seconds: int) -> str:
        return str(self._start_ns // SECOND + (step + 1) * seconds)

    def _series(self, name: str, seconds: int) -> Series:
        series: Series = {}
        for (value, step), count in sorted(self._counts[name].items()):
            series.setdefault(value, {})[self._step_end(step, seconds)] = count
        return series

    def _sum(self, name: str, seconds: int) -> Series:
        return self._series(name, seconds) or {"": {}}

    def truth(self) -> Truth:
        failures: dict[str, list[int]] = defaultdict(list)
        for (_, step), count in self._counts["failed_paths"].items():
            failures[self._step_end(step, 300)].append(count)
        quantiles: Quantiles = {}
        for (host, step), samples in sorted(self._request_times.items()):
            quantiles.setdefault(host, {})[self._step_end(step, 300)] = _p99(samples)
        last_lines, used = [line for _, line in sorted(self._last_entries)[-TAIL_LINES:]], self.used_labels
        by_level = self._series("level", 60)
        return Truth(
            needle=self._markers["needle"], rare=self._markers["rare"], absent=0,
            total_1m=self._sum("total", 60), level_1m={level: by_level[level] for level in LEVELS if level in by_level},
            status_1m=self._series("status", 60),
            common_1m=self._series("common", 60), err_app_1m=self._series("errors", 60),
            regex_5m=self._sum("regex", 300), slow_5m=self._sum("slow", 300), alb_5m=self._series("alb", 300),
            topk_5m={end: sorted(counts, reverse=True)[:10] for end, counts in failures.items()}, p99_5m=quantiles,
            tail_all=(len(last_lines), lines_digest(last_lines)),
            tail_one=(len(self._tailed_lines), "" if self.tailed_stream is None else lines_digest(self._tailed_lines)),
            apps=sorted({labels["app"] for labels in used}), hosts=sorted({labels["host"] for labels in used}),
            pods=len({labels["pod"] for labels in used}), streams=len(used), app_streams=sum(labels["job"] == "app" for labels in used))
