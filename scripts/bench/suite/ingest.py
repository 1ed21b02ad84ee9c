"""Pushes a corpus and measures what that costs."""
import itertools
import os
import threading
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from corpus.bodies import Body, read_index
from log_stores import Store
from processes import io_bytes, is_alive
from server_process import Connection

from .dataset import Dataset
from .meter import AnonymousPeak, Noise, disk_usage
from .results import Json

RETRIED_STATUSES = (0, 429, 500, 502, 503, 504)
MAXIMUM_ATTEMPTS = 40
# After this many failed pushes, the rest count as failed without being sent.
MAXIMUM_ERRORS = 20
# CPU seconds in eight seconds. Loki never rests entirely.
IDLE_CPU_MAX = 0.5


class Encoding(NamedTuple):
    file: str
    headers: Mapping[str, str]


PROTOBUF = Encoding("push-proto", {"Content-Type": "application/x-protobuf", "Content-Encoding": "snappy"})
GZIPPED_JSON = Encoding("push-json", {"Content-Type": "application/json", "Content-Encoding": "gzip"})


class _Pusher:
    def __init__(self, store: Store, encoding: Encoding, descriptor: int) -> None:
        self._store, self._headers, self._descriptor = store, encoding.headers, descriptor
        self._lock = threading.Lock()
        self.acknowledged: list[Body] = []
        self.latencies: list[float] = []
        self.retries = self.errors = 0
        self.first_error: str | None = None

    def send_all(self, bodies: Sequence[Body]) -> None:
        with Connection(self._store.url) as connection:
            for body in bodies:
                if self.errors > MAXIMUM_ERRORS or not self._send(connection, body):
                    with self._lock:
                        self.errors += 1

    def _send(self, connection: Connection, body: Body) -> bool:
        data = os.pread(self._descriptor, body.size, body.offset)
        for attempt in range(1, MAXIMUM_ATTEMPTS + 1):
            began = time.monotonic()
            response = connection.request("POST", self._store.push_path, data, self._headers)
            with self._lock:
                if response.is_success:
                    self.latencies.append(time.monotonic() - began)
                    self.acknowledged.append(body)
                    return True
                self.first_error = self.first_error or str(response)
                if response.status not in RETRIED_STATUSES or not is_alive(self._store.pid):
                    return False
                self.retries += 1
            time.sleep(0.05 * attempt)
        return False


def push(store: Store, dataset: Dataset, encoding: Encoding, connections: int, maximum_bytes: int | None = None) -> Json:
    """Sends bodies until `maximum_bytes` of lines are reached. An agent's bodies stay on one connection, in order."""
    bodies = read_index(dataset.directory / f"{encoding.file}.idx")
    if maximum_bytes:
        sent_before = itertools.accumulate((body.raw_bytes for body in bodies), initial=0)
        bodies = [body for body, sent in zip(bodies, sent_before) if sent < maximum_bytes]
    with (dataset.directory / f"{encoding.file}.bin").open("rb") as file:
        # The client must not wait for the disk.
        for body in bodies:
            os.posix_fadvise(file.fileno(), body.offset, body.size, os.POSIX_FADV_WILLNEED)
        pusher, began = _Pusher(store, encoding, file.fileno()), time.monotonic()
        with ThreadPoolExecutor(connections) as pool:
            list(pool.map(pusher.send_all, ([body for body in bodies if body.agent % connections == n] for n in range(connections))))
        wall = time.monotonic() - began
    latencies, acknowledged = sorted(pusher.latencies) or [0.0], pusher.acknowledged
    return {"retries": pusher.retries, "errors": pusher.errors, "first_error": pusher.first_error,
            "raw": sum(body.raw_bytes for body in acknowledged), "entries": sum(body.entries for body in acknowledged),
            "wall": wall, "push_p50_ms": latencies[len(latencies) // 2] * 1e3, "push_p99_ms": latencies[int(len(latencies) * 0.99)] * 1e3}


def measure_ingest(store: Store, dataset: Dataset, encoding: Encoding, connections: int, maximum_bytes: int | None = None) -> Json:
    """Starts an empty store, pushes, flushes, waits and stops it, so that nothing stays in memory."""
    store.clear()
    with store.running(), AnonymousPeak(store) as anonymous:
        noise = Noise(store)
        cpu_before = store.cpu()
        figures = push(store, dataset, encoding, connections, maximum_bytes)
        store.require_alive("during ingest")
        cpu_at_ack = store.cpu()
        figures["others_cores"] = noise.cores()
        store.settle(cpu_max=IDLE_CPU_MAX)
        figures |= {"written": io_bytes([store.pid], "write_bytes"), "peak_mb": store.megabytes(), "anonymous_mb": anonymous.megabytes}
        stop_began = time.monotonic()
    gigabytes = max(figures["raw"], 1) / 1e9
    disk = disk_usage(store.data)
    return figures | {
        "stop_s": time.monotonic() - stop_began,
        "cpu_per_gb": (store.cpu_at_exit - cpu_before) / gigabytes,
        "cpu_ack_per_gb": (cpu_at_ack - cpu_before) / gigabytes,
        "mb_s": figures["raw"] / 1e6 / figures["wall"],
        "disk": disk,
        "ratio": figures["raw"] / max(disk["data"], 1),
    }
