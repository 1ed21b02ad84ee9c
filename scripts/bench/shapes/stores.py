"""A store with Loki's API, and Sigyn."""
import hashlib
import json
import re
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlencode

from peer_programs import LOKI_PUSH
from processes import memory_bytes, precise_cpu_seconds
from push_encoding import SECOND
from server_process import LOOPBACK, Connection, ServerError, ServerProcess, free_port, request

from .model import Query, Shape
from .pushes import PUSH_HEADERS

TIMEOUT = 600


def digest(items: Iterable[object]) -> str:
    texts = sorted(json.dumps(item, sort_keys=True) for item in items)
    return f"{len(texts)}:{hashlib.sha256(''.join(texts).encode()).hexdigest()[:10]}"


def lines_digest(lines: list[tuple[int, str]]) -> str:
    """Starts with the digest of the times, which is all that a store has if it cannot return the lines."""
    return f"{digest(at for at, _ in lines)}/{digest(lines)}"


class Store:
    """A server that speaks Loki's API."""

    name = ""
    ready_path, push_path, otlp_path = "/ready", LOKI_PUSH, "/otlp/v1/logs"

    def __init__(self, program: Path, work: Path, shape: Shape, port: int) -> None:
        self.program, self.shape, self.first_port = program.absolute(), shape, port
        self.data = work / self.name
        self.port = self.pid = 0
        self.cpu_at_exit = 0.0
        self.purpose = ""

    def command(self) -> list[str]:
        raise NotImplementedError

    @contextmanager
    def running(self, purpose: str) -> Iterator[None]:
        self.purpose = purpose
        self.data.mkdir(exist_ok=True)
        self.port = self.first_port or free_port()
        server = ServerProcess(self.command(), self.url, self.data.with_suffix(".log"), directory=self.data)
        self.pid = server.pid
        try:
            server.await_ready(300, self.ready_path)
            yield
        finally:
            self.cpu_at_exit = server.stop()

    @property
    def url(self) -> str:
        return f"http://{LOOPBACK}:{self.port}"

    def cpu(self) -> float:
        return precise_cpu_seconds(self.pid)

    def peak_megabytes(self) -> float:
        return memory_bytes([self.pid]) / 1e6

    def stored_megabytes(self) -> float:
        """Without write-ahead logs, caches and the fixed size of an SQLite file."""
        files = (p for p in self.data.rglob("*") if p.is_file() and not re.search("wal|cache|catalog", str(p.relative_to(self.data))))
        return sum(path.stat().st_size for path in files) / 1e6

    def call(self, method: str, path: str) -> bytes:
        return request(self.url, method, path, timeout=TIMEOUT).checked(f"{self.name}: {method} {path}")

    def push(self, bodies: list[bytes]) -> None:
        path, count = self.otlp_path if self.shape.wire == "otlp" else self.push_path, self.shape.connections

        def send(number: int) -> None:
            with Connection(self.url, TIMEOUT) as connection:
                for body in bodies[number::count]:
                    connection.request("POST", path, body, PUSH_HEADERS[self.shape.wire]).checked(f"{self.name}: a push")

        with ThreadPoolExecutor(count) as pool:
            list(pool.map(send, range(count)))

    def ingest(self, bodies: list[bytes]) -> None:
        raise NotImplementedError

    def paths(self, query: Query) -> list[str]:
        """Returns the equivalent requests for a query. The cheapest one counts."""
        shape = self.shape
        times: dict[str, object] = {"query": query.logql, "start": shape.start * SECOND, "end": shape.end * SECOND}
        route, parameters = {
            "lines": ("query_range", times | {"limit": query.limit}),
            "range": ("query_range", times | {"start": (shape.start + shape.step) * SECOND, "step": shape.step}),
            "top": ("query", {"query": query.logql, "time": shape.end * SECOND}),
            "series": ("series", times | {"match[]": query.logql}),
            "patterns": ("patterns", times | {"step": shape.step}),
        }.get(query.kind, (query.kind, times))
        return [f"/loki/api/v1/{route}?{urlencode(parameters)}"]

    def result_digest(self, query: Query, body: bytes) -> str:
        """Returns what all stores must agree on. It is empty if results may differ."""
        data = json.loads(body).get("data")
        if query.kind == "lines":
            return lines_digest([(int(row[0]), row[1]) for stream in data["result"] for row in stream["values"]])
        if query.kind == "range":
            return digest((sorted(filter(None, s["metric"].values())), int(at), float(v)) for s in data["result"] for at, v in s["values"])
        if query.kind == "top":
            return digest(float(series["value"][1]) for series in data["result"])
        return "" if query.kind in ("patterns", "detected_fields") else f"{len(data or [])}:"

    def run(self, query: Query, path: str, is_plain: bool = False) -> tuple[float, str]:
        """Returns the CPU milliseconds and the digest of the result."""
        headers = {"X-Loki-Response-Encoding-Flags": "categorize-labels"} | ({"X-Sigyn-Plain": "1"} if is_plain else {})
        before = self.cpu()
        response = request(self.url, "GET", path, headers=headers, timeout=TIMEOUT)
        if not response.status:
            raise ServerError(f"{self.name} does not respond to the query {query.name}: {response}")
        if not response.is_success:
            return 0, f"failed: {response}"
        time.sleep(0.005)  # a thread's CPU time is accounted when it sleeps
        return round((self.cpu() - before) * 1000, 2), self.result_digest(query, response.body)

    def warm_up(self) -> None:
        """Runs a query without results, so that one-time initialization is not charged to a measured one."""
        empty = Query("warm-up", "lines", '{no="stream"}', '{no="stream"}', '{no="stream"}')
        self.run(empty, re.sub(r"(start|end)=[^&]*", "", self.paths(empty)[0]))


class Sigyn(Store):
    name = "sigyn"

    def result_digest(self, query: Query, body: bytes) -> str:
        """Extends the common digest by what must equal the reference evaluation."""
        common, response = super().result_digest(query, body), json.loads(body)
        if query.kind in ("patterns", "detected_fields"):  # they depend on the order in which lines are read
            return "some" if response.get("data") or response.get("fields") else "none"
        if common.endswith(":"):
            return common + digest(json.dumps(item, sort_keys=True) for item in response.get("data") or [])
        return common

    def command(self) -> list[str]:
        limits = {"reject_old_samples": False, "max_query_length": "0s", "max_query_series": 100000, "query_timeout": "10m",
                  "max_query_memory": "1GiB"}  # the reference evaluation holds a series for each line
        config = self.data.with_suffix(".yaml")
        config.write_text(json.dumps({"query": {"parts_cache": 0}, "limits": limits}, indent=1))
        return [str(self.program), "serve", "--config", str(config), "--listen", f"{LOOPBACK}:{self.port}", "--data", str(self.data)]

    def ingest(self, bodies: list[bytes]) -> None:
        count = -(-len(bodies) // self.shape.flushes)
        for at in range(0, len(bodies), count):
            self.push(bodies[at : at + count])
            self.call("POST", "/flush")
