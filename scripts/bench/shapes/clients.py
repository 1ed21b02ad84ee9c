"""The pushes and queries of a shape in Loki's API, and Sigyn's additions."""
import hashlib
import json
import re
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlencode

from log_stores import CATEGORIZED_LABELS, REQUEST_SECONDS, Sigyn, Store
from push_encoding import SECOND
from server_process import Connection

from .model import Query, Shape
from .pushes import PUSH_HEADERS


def digest(items: Iterable[object]) -> str:
    texts = sorted(json.dumps(item, sort_keys=True) for item in items)
    return f"{len(texts)}:{hashlib.sha256(''.join(texts).encode()).hexdigest()[:10]}"


def lines_digest(lines: list[tuple[int, str]]) -> str:
    """Starts with the digest of the times, which is all that a store has if it cannot return the lines."""
    return f"{digest(at for at, _ in lines)}/{digest(lines)}"


class Client:
    def __init__(self, store: Store, shape: Shape) -> None:
        self.store = store
        self.shape = shape

    def push(self, bodies: list[bytes]) -> None:
        path = self.store.otlp_path if self.shape.wire == "otlp" else self.store.push_path
        count = self.shape.connections

        def send(number: int) -> None:
            with Connection(self.store.url, REQUEST_SECONDS) as connection:
                for body in bodies[number::count]:
                    connection.request("POST", path, body, PUSH_HEADERS[self.shape.wire]).checked(f"{self.store.name}: a push")

        with ThreadPoolExecutor(count) as pool:
            list(pool.map(send, range(count)))

    def ingest(self, bodies: list[bytes]) -> None:
        self.push(bodies)
        self.store.flush()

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
        cost, response = self.store.metered(path, CATEGORIZED_LABELS | ({"X-Sigyn-Plain": "1"} if is_plain else {}))
        if not response.is_success:
            return 0, f"failed: {response}"
        return round(cost, 2), self.result_digest(query, response.body)

    def warm_up(self) -> None:
        """Runs a query without results, so that one-time initialization is not charged to a measured one."""
        empty = Query("warm-up", "lines", '{no="stream"}', '{no="stream"}', '{no="stream"}')
        self.run(empty, re.sub(r"(start|end)=[^&]*", "", self.paths(empty)[0]))


class SigynClient(Client):
    def __init__(self, program: Path, work: Path, shape: Shape) -> None:
        limits = {"reject_old_samples": False, "max_query_length": "0s", "max_query_series": 100000, "query_timeout": "10m",
                  "max_query_memory": "1GiB"}  # the reference evaluation holds a series for each line
        super().__init__(Sigyn(program, work, {"query": {"parts_cache": 0}, "limits": limits}), shape)

    def result_digest(self, query: Query, body: bytes) -> str:
        """Extends the common digest by what must equal the reference evaluation."""
        common, response = super().result_digest(query, body), json.loads(body)
        if query.kind in ("patterns", "detected_fields"):  # they depend on the order in which lines are read
            return "some" if response.get("data") or response.get("fields") else "none"
        if common.endswith(":"):
            return common + digest(json.dumps(item, sort_keys=True) for item in response.get("data") or [])
        return common

    def ingest(self, bodies: list[bytes]) -> None:
        count = -(-len(bodies) // self.shape.flushes)
        for at in range(0, len(bodies), count):
            super().ingest(bodies[at : at + count])
