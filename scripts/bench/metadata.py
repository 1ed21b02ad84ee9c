"""Measures queries over lines with structured metadata, as OpenTelemetry clients send them.

    scripts/setup/python scripts/bench/metadata.py URL PID [--lines N] [--json OUT] [--only NAME,...]

Each line has a trace id that five lines share, a span id, a pod and a severity. The server must be empty, accept old samples and have no
rate or stream limits, as with config/bench.yaml. CPU time is that of the process tree of PID. Exit status 1: a request failed or a result
is wrong.
"""
import argparse
import gzip
import json
import sys
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from random import Random
from typing import NamedTuple
from urllib.parse import urlencode

from processes import cpu_seconds, is_alive, process_tree
from push_encoding import SECOND
from server_process import Response, ServerError, request

START, SPAN, STEP = 1768435200, 6 * 3600, 300
PUSHES, SERVICES, PODS, LINES_PER_TRACE = 120, 10, 20, 5
SEVERITIES = ["info"] * 17 + ["warn"] * 2 + ["error"]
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


class Server(NamedTuple):
    url: str
    pid: int

    def cpu(self) -> float:
        return cpu_seconds(process_tree(self.pid))

    def ingest(self, lines: Lines) -> float:
        """Returns the CPU seconds, including background work after the flush."""
        before, headers = self.cpu(), {"Content-Type": "application/json", "Content-Encoding": "gzip"}
        for body in lines.bodies():
            request(self.url, "POST", "/loki/api/v1/push", gzip.compress(body, 1), headers).checked("a push")
        request(self.url, "POST", "/flush")
        time.sleep(12)
        return self.cpu() - before

    def measure(self, query: Query) -> tuple[float, float, str]:
        """Returns the mean CPU and wall milliseconds of warm runs, and the verdict."""
        parameters = {"start": START, "end": START + SPAN, "limit": query.limit} if query.limit else {
            "start": START + STEP, "end": START + SPAN + STEP, "limit": 100, "step": STEP}
        path = "/loki/api/v1/query_range?" + urlencode({"query": query.logql, **parameters})
        responses, pids = [request(self.url, "GET", path)], process_tree(self.pid)
        cpu, began = cpu_seconds(pids), time.monotonic()
        responses += [request(self.url, "GET", path) for _ in range(REPETITIONS)]
        cpu, seconds = cpu_seconds(pids) - cpu, time.monotonic() - began
        wrong = (text for response in responses if (text := verdict(query, response)) != "right")
        return cpu / REPETITIONS * 1000, seconds / REPETITIONS * 1000, next(wrong, "right")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("url")
    parser.add_argument("pid", type=int)
    parser.add_argument("--lines", type=int, default=600000)
    parser.add_argument("--json", type=Path, metavar="OUT")
    parser.add_argument("--only", type=lambda text: text.split(","), default=[])
    options = parser.parse_args()
    server, lines = Server(options.url, options.pid), Lines(options.lines)
    if options.lines < (minimum := PUSHES * SERVICES * LINES_PER_TRACE):
        parser.error(f"invalid --lines {options.lines}: expected at least {minimum}")
    if unknown := set(options.only) - {query.name for query in lines.queries()}:
        parser.error(f"unknown query: {', '.join(sorted(unknown))}")
    if not is_alive(server.pid):
        parser.error(f"no such process: {server.pid}")

    cost, megabytes = server.ingest(lines) / options.lines * 1e6, lines.totals["raw_bytes"] / 1e6
    print(f"ingest: {cost:.2f} CPU s for a million lines ({megabytes:.0f} MB without metadata)")
    results: dict[str, object] = {"ingest": {"cpu_per_million_lines": cost, "raw_mb": megabytes}}
    total, failures = 0.0, 0
    for query in (query for query in lines.queries() if not options.only or query.name in options.only):
        cpu, wall, outcome = server.measure(query)
        total, failures = total + cpu, failures + (outcome != "right")
        results[query.name] = {"cpu_ms": cpu, "wall_ms": wall, "verdict": outcome}
        print(f"{query.name:32} {cpu:8.1f} ms CPU {wall:8.1f} ms  {outcome}")
    print(f"{'all':32} {total:8.1f} ms CPU")
    if options.json:
        options.json.write_text(json.dumps(results, indent=1))
    return 1 if failures else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except ServerError as error:
        sys.exit(f"metadata: {error}")
