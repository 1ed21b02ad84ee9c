"""Pushes a corpus and measures what that costs."""
import itertools
import os
import threading
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from corpus.bodies import Body, read_index
from server_process import Connection

from .dataset import Dataset
from .meter import Noise, disk_usage
from .results import Json
from .target import Target

RETRIED_STATUSES = (0, 429, 500, 502, 503, 504)
MAXIMUM_ATTEMPTS = 40
# After this many failed pushes, the rest count as failed without being sent.
MAXIMUM_ERRORS = 20


class Encoding(NamedTuple):
    file: str
    headers: Mapping[str, str]


PROTOBUF = Encoding("push-proto", {"Content-Type": "application/x-protobuf", "Content-Encoding": "snappy"})
GZIPPED_JSON = Encoding("push-json", {"Content-Type": "application/json", "Content-Encoding": "gzip"})


class _Pusher:
    def __init__(self, target: Target, encoding: Encoding, descriptor: int) -> None:
        self._target, self._headers, self._descriptor = target, encoding.headers, descriptor
        self._lock = threading.Lock()
        self.acknowledged: list[Body] = []
        self.latencies: list[float] = []
        self.retries = self.errors = 0
        self.first_error: str | None = None

    def send_all(self, bodies: Sequence[Body]) -> None:
        with Connection(self._target.url) as connection:
            for body in bodies:
                if self.errors > MAXIMUM_ERRORS or not self._send(connection, body):
                    with self._lock:
                        self.errors += 1

    def _send(self, connection: Connection, body: Body) -> bool:
        data = os.pread(self._descriptor, body.size, body.offset)
        for attempt in range(1, MAXIMUM_ATTEMPTS + 1):
            began = time.monotonic()
            response = connection.request("POST", self._target.push_path, data, self._headers)
            with self._lock:
                if response.is_success:
                    self.latencies.append(time.monotonic() - began)
                    self.acknowledged.append(body)
                    return True
                self.first_error = self.first_error or str(response)
                if response.status not in RETRIED_STATUSES or not self._target.meter.is_alive():
                    return False
                self.retries += 1
            time.sleep(0.05 * attempt)
        return False


def push(target: Target, dataset: Dataset, encoding: Encoding, connections: int, maximum_bytes: int | None = None) -> Json:
    """Sends bodies until `maximum_bytes` of lines are reached. An agent's bodies stay on one connection, in order."""
    bodies = read_index(dataset.directory / f"{encoding.file}.idx")
    if maximum_bytes:
        sent_before = itertools.accumulate((body.raw_bytes for body in bodies), initial=0)
        bodies = [body for body, sent in zip(bodies, sent_before) if sent < maximum_bytes]
    with (dataset.directory / f"{encoding.file}.bin").open("rb") as file:
        # The client must not wait for the disk.
        for body in bodies:
            os.posix_fadvise(file.fileno(), body.offset, body.size, os.POSIX_FADV_WILLNEED)
        pusher, client_cpu, began = _Pusher(target, encoding, file.fileno()), time.process_time(), time.monotonic()
        with ThreadPoolExecutor(connections) as pool:
            list(pool.map(pusher.send_all, ([body for body in bodies if body.agent % connections == n] for n in range(connections))))
        wall = time.monotonic() - began
    latencies, acknowledged = sorted(pusher.latencies) or [0.0], pusher.acknowledged
    return {"retries": pusher.retries, "errors": pusher.errors, "first_error": pusher.first_error,
            "raw": sum(body.raw_bytes for body in acknowledged), "entries": sum(body.entries for body in acknowledged),
            "wire": sum(body.size for body in acknowledged), "wall": wall, "asked_raw": sum(body.raw_bytes for body in bodies),
            "bodies": len(bodies), "client_cpu": time.process_time() - client_cpu,
            "push_p50_ms": latencies[len(latencies) // 2] * 1e3, "push_p99_ms": latencies[int(len(latencies) * 0.99)] * 1e3}


def measure_ingest(target: Target, dataset: Dataset, encoding: Encoding, connections: int, settle_timeout: float,
                   maximum_bytes: int | None = None) -> tuple[Json, float]:
    """Pushes, flushes, waits and stops the store, so that nothing stays in memory. Returns the figures and the seconds of the stop."""
    meter = target.meter
    noise, (read_before, written_before), cpu_before = Noise(meter), meter.io(), meter.cpu()
    figures = push(target, dataset, encoding, connections, maximum_bytes)
    figures |= {"cpu_ack": meter.cpu() - cpu_before, "others_cores": noise.cores()}
    target.require_alive("during ingest")
    figures["flush_s"], figures["flush_calls"] = target.flush()
    figures["cpu_flush"] = meter.cpu() - cpu_before
    figures["settle_s"], figures["settled"] = target.settle(settle_timeout)
    target.require_alive("after ingest")
    cpu, (read, written) = meter.cpu() - cpu_before, meter.io()
    figures |= {"read_bytes": read - read_before, "written": written - written_before, "hwm": meter.memory(),
                "anon_peak": meter.peak_anonymous}
    stop_seconds = target.stop()
    cpu, gigabytes = cpu + target.stop_cpu, max(figures["raw"], 1) / 1e9
    figures |= {"cpu": cpu, "cpu_stop": target.stop_cpu, "cpu_per_gb": cpu / gigabytes, "cpu_ack_per_gb": figures["cpu_ack"] / gigabytes,
                "mb_s": figures["raw"] / 1e6 / figures["wall"]}
    if target.accepts_directory or target.fixed_directory:
        figures["disk"] = disk_usage(target.directory, target.wal_names)
        figures["ratio"] = figures["raw"] / max(figures["disk"]["data"], 1)
    return figures, stop_seconds
