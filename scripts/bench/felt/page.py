"""The requests that the web UI sends for one action, in the time zone UTC.

scripts/test/web/scanning.py compares them with a browser's. Requests that read no logs, such as
those for the session and the alerts, are left out.
"""

import http.client
import json
import math
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any
from urllib.parse import urlencode

SECOND = 10**9
STEPS_SECONDS = (
    *(1, 2, 5, 10, 15, 30),
    *(60 * minutes for minutes in (1, 2, 5, 10, 15, 30)),
    *(3600 * hours for hours in (1, 2, 3, 6, 12)),
    *(86400 * days for days in (1, 2, 7, 14, 30, 90, 365)),
)
FIRST_PAGE_LINES = 500
PIECE_SECONDS = 4
HISTORY = 7 * 86400 * SECOND
BARS = {"kind": "bars", "field": "detected_level", "parsers": "none"}
TOP_SERVICES = {"kind": "top", "field": "service_name", "parsers": "none", "limit": 21}


def step_for(span_ns: int, bars_max: int) -> int:
    return SECOND * next(step for step in STEPS_SECONDS if span_ns / SECOND / step <= bars_max + 1)


def together(jobs: Sequence[Callable[[], Any]], workers: int = 6) -> list[Any]:
    with ThreadPoolExecutor(workers) as pool:
        return list(pool.map(lambda job: job(), jobs))


class Page:
    """The page with a range such as "last hour". Searches are plain, without `sort` or `in`."""

    def __init__(self, port: int, end_ns: int, span_ns: int) -> None:
        self.port = port
        self.end = -(-end_ns // SECOND) * SECOND
        self.start = self.end - span_ns
        self.step = step_for(span_ns, 120)
        self.first = self.start // self.step * self.step
        self.clock: Callable[[], float] = time.monotonic
        self.sent: list[tuple[str, dict[str, str]]] = []

    def search(self, text: str) -> int:
        """Returns the total that the page shows."""
        page = self._first_page(text)
        jobs: list[Callable[[], Any]] = [partial(self._count, *page)]
        # The sidebar counts services only where that is cheap, and the loaded lines are not all.
        if not text and page[2] != self.first:
            jobs.append(partial(self._instant, page[0], TOP_SERVICES, self.first, self.end))
        return int(together(jobs)[0])

    def errors(self, text: str) -> int:
        """Returns the number of open groups in the inbox."""
        query = self._translate(text)
        return int(self._groups(query, sort="priority", limit=50)["total"])

    def home(self, _: str) -> int:
        """Returns the number of services."""
        health, *_others = together(
            [
                partial(self._services, "health"),
                partial(self._services, "deployments"),
                partial(self._groups, "", sort="first", limit=200),
                *self._alerts(),
            ]
        )
        return len(health["services"])

    def service(self, name: str) -> int:
        """Returns the number of its routes and jobs."""
        chosen = f"{{service_name={json.dumps(name)}}}"

        def health() -> Any:
            [service] = self._services("health", service=chosen)["services"]
            self._groups(service["search"], sort="priority", limit=200)
            return service

        deployments = partial(self._services, "deployments", service=chosen)
        return int(together([health, deployments, *self._alerts()])[0].get("operationCount", 0))

    def stats(self, text: str) -> dict[str, int]:
        """Returns the first measure of each group."""
        self._translate(text)
        return self._stats(text)

    def _stats(self, text: str) -> dict[str, int]:
        form = {"query": text, "start": self.start, "end": self.end, "searches": "true"}
        rows = self._json("sigyn/api/v1/stats", timezone="UTC", **form)["rows"]
        return {" ".join(map(str, row["by"])): int(row["values"][0]) for row in rows}

    def _services(self, route: str, **more: str) -> Any:
        return self._json(f"sigyn/api/v1/services/{route}", start=self.start, end=self.end, **more)

    def _groups(self, query: str, **more: object) -> Any:
        form = {"query": query, "start": self.start, "end": self.end, "state": "open", "offset": 0}
        return self._json("sigyn/api/v1/errors", earlier="true", **form, **more)

    def _alerts(self) -> list[Callable[[], Any]]:
        history = {"query": '{__alert__=~".+"}', "start": self.start - HISTORY, "end": self.end}
        return [
            partial(self._json, "sigyn/api/v1/incidents"),
            partial(self._json, "loki/api/v1/query_range", limit=2000, **history),
        ]

    def _translate(self, text: str, **more: object) -> str:
        form = {"query": text, "start": self.start, "end": self.end, "describe": "true"} | more
        return str(self._json("sigyn/api/v1/translate", **form)["query"])

    def _first_page(self, text: str) -> tuple[str, list[int], int]:
        """Returns the LogQL, the times of the lines, and the time from which they are complete."""
        query = self._translate(text)
        rows = self._export(query, self.first, self.end, limit=FIRST_PAGE_LINES, progress="true")
        times = [int(row["time"]) for row in rows if "id" in row]
        if not times:
            labels = partial(self._json, "loki/api/v1/labels?since=720h")
            together([partial(self._translate, text, start=self.first, diagnose="true"), labels])
        if rows[-1]["next"] is None:
            return query, times, self.first
        return query, times, int(rows[-1].get("searched", self.end))

    def _count(self, query: str, times: list[int], searched: int) -> int:
        """Follows charts/tally.js."""
        high = -((self.first - searched) // self.step)
        total = sum(at >= self.first + high * self.step for at in times)
        bars = max(8, 3600 * SECOND // self.step)
        while high > 0:
            low = 0 if high <= 1.5 * bars else high - bars
            began = self.clock()
            total += self._piece(query, self.first + low * self.step, self.first + high * self.step)
            bars = math.ceil((high - low) * PIECE_SECONDS / max(self.clock() - began, 1e-9))
            high = low
        return total

    def _piece(self, query: str, start: int, end: int) -> int:
        jobs = []
        if end > self.end:
            end -= self.step
            jobs.append(partial(self._instant, query, BARS, end, self.end))
        if start < end:
            jobs.append(partial(self._range, query, start, end))
        return int(sum(together(jobs)))

    def _range(self, query: str, start: int, end: int) -> float:
        times = {"start": start + self.step, "end": end, "step": f"{self.step // SECOND}s"}
        result = self._counts(query, BARS, window=self.step, offset=1, **times)
        return sum(float(value) for series in result for _, value in series["values"])

    def _instant(self, query: str, count: Mapping[str, object], start: int, end: int) -> float:
        result = self._counts(query, count, window=end - start, time=end - 1)
        return sum(float(series["value"][1]) for series in result)

    def _counts(self, query: str, count: Mapping[str, object], **times: object) -> Any:
        return self._json("sigyn/api/v1/counts", query=query, **count, **times)["data"]["result"]

    def _export(self, query: str, start: int, end: int, **more: object) -> list[Any]:
        form = {"query": query, "start": start, "end": end, "direction": "backward"} | more
        body = self._send("sigyn/api/v1/export", reading="true", **form)
        rows = [json.loads(line) for line in body.rstrip("\n").split("\n")]
        if not rows[-1].get("end"):
            raise RuntimeError(f"incomplete export: {rows[-1]}")
        return rows

    def _json(self, path: str, **form: object) -> Any:
        return json.loads(self._send(path, **form))

    def _send(self, path: str, **form: object) -> str:
        self.sent.append((path, {name: str(value) for name, value in form.items()}))
        headers = {"Content-Type": "application/x-www-form-urlencoded", "X-Sigyn-Page": "1"}
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=900)
        try:
            connection.request("POST" if form else "GET", f"/{path}", urlencode(form), headers)
            response = connection.getresponse()
            body = response.read().decode(errors="replace")
        finally:
            connection.close()
        if response.status != 200:
            raise RuntimeError(f"{path}: {response.status} {body[:200]}")
        return body
