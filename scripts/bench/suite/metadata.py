"""Measures queries over lines with structured metadata, as OpenTelemetry clients send them.

Each line has a trace id that five lines share, a span id, a pod and a severity.
"""
import gzip
import json
import statistics
from collections import Counter
from collections.abc import Iterator
from random import Random
from typing import NamedTuple
from urllib.parse import urlencode

from log_stores import Store
from push_encoding import SECOND
from server_process import Response

from .ingest import GZIPPED_JSON
from .results import Json

START, SPAN, STEP = 1768435200, 6 * 3600, 300
PUSHES, SERVICES, PODS, LINES_PER_TRACE = 120, 10, 20, 5
SEVERITIES = ["info"] * 17 + ["warn"] * 2 + ["error"]
LINES = 600_000
REPETITIONS = 5
# Queries single out this service and pod.
SERVICE, POD = 3, 7


class Query(NamedTuple):
    name: str
    logql: str
    expected: int | None  # the number of lines, or the sum of all samples; None: any positive sum
    limit: int = 0  # 0: a metric query


class Lines:
    """Generates the pushes, and counts what the queries must find."""

    def __init__(self, count: int) -> None:
        self._random, self._per_stream = Random(1), count // (SERVICES * PUSHES)
        self.totals: Counter[str] = Counter()
        self._wanted_trace = ""

    def _entries(self, push: int, service: int) -> Iterator[tuple[str, str, dict[str, str]]]:
        random, trace = self._random, ""
        start, interval = (START + push * SPAN // PUSHES) * SECOND + 1, SPAN // PUSHES * SECOND // self._per_stream
        for index in range(self._per_stream):
            if index % LINES_PER_TRACE == 0:
                trace = f"{random.getrandbits(128):032x}"
            severity, pod, size = random.choice(SEVERITIES), random.randrange(PODS), random.randrange(10000)
            line = (f"caller=handler.go:{random.randrange(400)} method=GET path=/api/{random.randrange(50)}/items "
                    f"status={random.choice([200, 200, 200, 404, 500])} bytes={size} took={random.randrange(900)}ms")
            self.totals.update(all=1, raw_bytes=len(line))
            if service == SERVICE:
                self.totals.update(service=1, service_bytes=size, pod=int(pod == POD))
            if (push, service, index) == (PUSHES // 2, SERVICE, 0):
                self._wanted_trace = trace
            metadata = {"trace_id": trace, "span_id": f"{random.getrandbits(64):016x}", "pod": f"p{pod}", "severity": severity}
            yield str(start + index * interval), line, metadata

    def bodies(self) -> Iterator[bytes]:
        for push in range(PUSHES):
            streams = [{"stream": {"service": f"s{service}", "env": "prod"}, "values": list(self._entries(push, service))}
                       for service in range(SERVICES)]
            yield json.dumps({"streams": streams}).encode()

    def queries(self) -> list[Query]:
        """The expected results are those of the bodies generated so far."""
        every, one, totals = '{service=~"s.+"}', f'{{service="s{SERVICE}"}}', self.totals
        return [
            Query("count of all", f"sum(count_over_time({every}[5m]))", totals["all"]),
            Query("count of one service", f"sum(count_over_time({one}[5m]))", totals["service"]),
            Query("count by severity (metadata)", f"sum by (severity) (count_over_time({every}[5m]))", totals["all"]),
            Query("errors of one pod (metadata)", f'sum(count_over_time({one} | pod="p{POD}" [5m]))', totals["pod"]),
            Query("one trace", f'{every} | trace_id="{self._wanted_trace}"', LINES_PER_TRACE, limit=1000),
            Query("absent trace", f'{every} | trace_id="0123456789abcdef0123456789abcdef"', 0, limit=1000),
            Query("absent text", f'{every} |= "no such text"', 0, limit=1000),
            Query("last 100 of one service", one, 100, limit=100),
            Query("last 1000 of all", every, 1000, limit=1000),
            Query("sum of bytes", f"sum(sum_over_time({one} | logfmt | unwrap bytes [5m]))", totals["service_bytes"]),
            Query("largest by pod", f"max by (pod) (max_over_time({one} | logfmt | unwrap bytes [5m]))", None),
            Query("p99 by pod", f"quantile_over_time(0.99, {one} | logfmt | unwrap duration(took) [5m]) by (pod)", None),
        ]


def verdict(query: Query, response: Response) -> str:
    if response.status != 200:
        return f"HTTP {response}"
    values = [value for series in json.loads(response.body)["data"]["result"] for value in series["values"]]
    found = len(values) if query.limit else sum(float(value[1]) for value in values)
    if query.limit and not all(value[1].startswith("caller=handler.go:") for value in values):
        return "WRONG: a line that was not pushed"
    is_right = found > 0 if query.expected is None else abs(found - query.expected) <= 1e-6 * max(1, query.expected)
    return "right" if is_right else f"WRONG: {found}, expected {'a positive sum' if query.expected is None else query.expected}"


def measure_query(store: Store, query: Query) -> Json:
    """The first run only warms the caches."""
    if query.limit:
        parameters = {"start": START, "end": START + SPAN, "limit": query.limit}
    else:
        parameters = {"start": START + STEP, "end": START + SPAN + STEP, "limit": 100, "step": STEP}
    path = "/loki/api/v1/query_range?" + urlencode({"query": query.logql, **parameters})
    costs, responses = zip(*(store.metered(path) for _ in range(1 + REPETITIONS)))
    wrong = [text for response in responses if (text := verdict(query, response)) != "right"]
    return {"cpu_ms": statistics.fmean(costs[1:]), "ok": not wrong, "note": wrong[0] if wrong else "right"}


def measure_metadata(store: Store) -> Json:
    lines = Lines(LINES)
    store.clear()
    with store.running():
        before = store.cpu()
        for body in lines.bodies():
            store.push(gzip.compress(body, 1), GZIPPED_JSON.headers)
        store.settle()
        ingest_cpu = store.cpu() - before
        queries = {query.name: measure_query(store, query) for query in lines.queries()}
    return {"cpu_per_million_lines": ingest_cpu / LINES * 1e6, "queries": queries}
