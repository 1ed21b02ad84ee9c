"""Generates the week, and the right answers with it."""

from __future__ import annotations

import heapq
import math
import re
from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import compress, repeat

from week.logs import (
    HOUR,
    HOURS,
    PUSH_BYTES,
    RARE_ADDRESS,
    RARE_TEXTS,
    SECOND,
    SLOW_MILLISECONDS,
    SORT_LIMIT,
    Balancer,
    Company,
    Hour,
    JavaService,
    JSONService,
    LogfmtService,
    Points,
    Service,
    Source,
)
from week.pushes import pushes


@dataclass
class Truth:
    """The right answers for one range of time."""

    name: str
    start: int
    end: int
    step: int
    lines: dict[str, list[tuple[int, bytes]]] = field(default_factory=lambda: defaultdict(list))
    points: dict[str, Counter[tuple[str, int]]] = field(default_factory=lambda: defaultdict(Counter))
    slowest: list[tuple[int, int]] = field(default_factory=list)
    p99: Points = field(default_factory=dict)
    paths: Counter[bytes] = field(default_factory=Counter)
    users: set[bytes] = field(default_factory=set)
    streams: set[tuple[str, str, str]] = field(default_factory=set)
    sizes: Counter[str] = field(default_factory=Counter)

    def add(self, start: int, hours: list[tuple[Service, Hour]]) -> None:
        spent: dict[tuple[str, int], list[int]] = defaultdict(list)
        for service, hour in hours:
            self.streams.update((service.name, pod.get("pod", ""), pod.get("zone", "")) for pod in service.pods[: len(hour.lines)])
            self.sizes[service.name] += sum(map(len, hour.lines))
            self.paths.update(hour.paths)
            if start + HOUR == self.end:
                self.lines["last"] += [(start * SECOND + at, line) for at, line in zip(hour.offsets[-100:], hour.lines[-100:])]
            if isinstance(service, Balancer):
                continue
            if isinstance(service, JSONService):
                self.users.update(hour.users)
                self.add_slow_requests(start, hour)
            for offset in range(0, HOUR, self.step):
                end = start + offset + self.step
                rows = slice(*(bisect_left(hour.offsets, at * SECOND + 1) for at in (offset, offset + self.step)))
                forms, milliseconds = hour.forms[rows], hour.milliseconds[rows]
                for form, count in Counter(forms).items():
                    self.points["timeouts"]["", end] += count * (b"timeout" in form.text)
                    if isinstance(service, JSONService):
                        self.points["levels"][form.level, end] += count
                        self.points["failures"][service.name, end] += count * (form.status >= 500)
                if isinstance(service, LogfmtService):
                    self.points["slow"]["", end] += sum(ms > 1000 for ms in milliseconds)
                elif isinstance(service, JSONService):
                    for form, ms in zip(forms, milliseconds):
                        spent[form.route, end].append(ms)
        self.p99.update((key, quantile(0.99, values)) for key, values in spent.items() if key[0])

    def add_slow_requests(self, start: int, hour: Hour) -> None:
        """Records the slowest requests, and all lines of the traces that timed out slowly."""
        times = [start * SECOND + offset for offset in hour.offsets]
        requests = [row for row, form in enumerate(hour.forms) if form.route]
        self.slowest = heapq.nlargest(SORT_LIMIT, self.slowest + [(hour.milliseconds[row], times[row]) for row in requests])
        slow = (row for row in requests if hour.milliseconds[row] > SLOW_MILLISECONDS)
        if failed := {hour.traces[row] for row in slow if b"timeout" in hour.lines[row]}:
            self.lines["failed"] += [(at, line) for at, line, trace in zip(times, hour.lines, hour.traces) if trace in failed]


def quantile(share: float, values: list[int]) -> float:
    values.sort()
    rank = share * (len(values) - 1)
    return values[int(rank)] + (rank % 1) * (values[math.ceil(rank)] - values[int(rank)])


@dataclass
class Week:
    truths: list[Truth]
    trace: str = ""
    size: int = 0
    line_count: int = 0

    def generate(self, gigabytes: float, seed: int) -> Iterator[bytes]:
        """The pushes; the truths are complete after the last."""
        company = Company(seed)
        traffic = [1 + 0.6 * math.cos((HOURS - 1 - number) * math.tau / 24) for number in range(HOURS)]
        for number, load in enumerate(traffic):
            start, size = self.truths[0].end - (HOURS - number) * HOUR, gigabytes * 1e9 * load / sum(traffic)
            hours = company.hour(start, size)
            found = self.plant(company.world.r, start, hours) if number % 5 == (HOURS - 1) % 5 else {}
            for truth in self.truths:
                if start >= truth.start:
                    truth.add(start, hours)
                    for name, lines in found.items():
                        truth.lines[name] += lines
            self.size += sum(sum(map(len, hour.lines)) for _, hour in hours)
            self.line_count += sum(len(hour.lines) for _, hour in hours)
            yield from pushes(start, hours, math.ceil(size / PUSH_BYTES))

    def plant(self, r: Source, start: int, hours: list[tuple[Service, Hour]]) -> dict[str, list[tuple[int, bytes]]]:
        """Makes a few lines rare, and returns those that the searches must find."""
        found: dict[str, list[tuple[int, bytes]]] = defaultdict(list)
        balancer, shop, java = (
            next(hour for service, hour in hours if isinstance(service, kind)) for kind in (Balancer, JSONService, JavaService)
        )
        for name, hour, old, new in (
            ("address", balancer, rb" [\d.]+:", f" {RARE_ADDRESS}:"),
            ("memory", java, rb": User", f": {r.choice(RARE_TEXTS)} User"),
        ):
            row = r.randrange(len(hour.lines))
            hour.lines[row] = re.sub(old, new.encode(), hour.lines[row], count=1)
            found[name].append((start * SECOND + hour.offsets[row], hour.lines[row]))
        if start + HOUR == self.truths[0].end:
            trace = shop.traces[len(shop.traces) // 6 * 3 + 1]
            self.trace = trace.decode()
            rows = compress(zip(shop.offsets, shop.lines), map(bytes.__eq__, shop.traces, repeat(trace)))
            found["trace"] = [(start * SECOND + at, line) for at, line in rows]
        return found
