"""The measured servers. Each is filled once, and restarts from that state for every action."""

import json
import shutil
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from client import DAY, HOUR, MINUTE, SECOND
from fake_aws import FakeAWS
from files.storing import metric
from log_stores import PROTOBUF_BODY, REQUEST_SECONDS, Sigyn, Store, VictoriaLogs
from remote.figures import depth
from server_process import LOOPBACK, Connection, ServerError, wait_for

from .actions import Action
from .logs import Dense, ThinYear
from .other_pages import ReleasedPage, VictoriaLogsPage
from .page import Page

LATENCY_SECONDS = 0.03
IDLE_SECONDS = 0.25
IDLE_CPU_SECONDS_MAX = 0.005
WARM_UP = Action("warm-up", "nothing | stats count()", "nothing", "stats")

# A total, or the count of each group.
Found = int | dict[str, int]


class Ingest(NamedTuple):
    cpu_seconds: float
    peak_megabytes: float
    # Of the whole store, afterwards.
    stored_megabytes: float


class Cost(NamedTuple):
    cpu_ms: float
    seconds: float
    requests: int
    chain: int
    megabytes: float
    peak_megabytes: float


class Measurement(NamedTuple):
    found: Found
    cold: Cost
    # The same action over a range that ends five seconds later.
    again: Cost


class Measured:
    def __init__(self, store: Store, aws: FakeAWS) -> None:
        self.store = store
        self.aws = aws
        self.end = 0
        self.batches = Ingest(0, 0, 0)
        self._recent: list[bytes] = []
        self._objects: dict[str, bytes] = {}

    def perform(self, action: Action, end: int, span: int) -> Found:
        raise NotImplementedError

    def stored_megabytes(self) -> float:
        return self.store.stored_megabytes()

    def defer_flushes(self, is_deferred: bool) -> None:
        """Sets whether the next process keeps the recent lines in memory."""
        raise NotImplementedError

    def expose_recent(self) -> None:
        """Ensures that the recent lines are searchable and unflushed."""
        raise NotImplementedError

    def fill(self, source: Dense | ThinYear) -> None:
        """Stores all but the recent lines, unless the work directory has them from another run."""
        record = self.store.data.with_suffix(".json")
        bucket = self.store.data.with_suffix(".bucket")
        if not record.exists():
            # A user's range does not end with a minute. The bars of the recent lines are 10 s wide.
            end = time.time_ns() // MINUTE * MINUTE - 40 * SECOND
            self.store.clear()
            with self.store.running():
                batches = self._ingest(source.backlog(end))
            for name, content in self.aws.objects.items():
                (bucket / name).parent.mkdir(parents=True, exist_ok=True)
                (bucket / name).write_bytes(content)
            shutil.rmtree(self.store.data / "cache", ignore_errors=True)
            self.store.data.rename(self.store.data.with_suffix(".filled"))
            record.write_text(json.dumps([end, *batches]))
        self.end, *figures = json.loads(record.read_text())
        self.batches = Ingest(*figures)
        self._recent = list(source.recent(self.end))
        files = filter(Path.is_file, bucket.rglob("*"))
        self._objects = {str(path.relative_to(bucket)): path.read_bytes() for path in files}

    def small_pushes(self, source: Dense) -> Ingest:
        """Returns the cost of the recent lines and their flush, or that of an earlier run."""
        record = self.store.data.with_suffix(".small-pushes.json")
        if not record.exists():
            with self._restarted(defers_flushes=False):
                record.write_text(json.dumps(self._ingest(source.small_pushes(self.end))))
        return Ingest(*json.loads(record.read_text()))

    def measure(self, action: Action, span: int, flushes: bool = False) -> Measurement:
        """Restarts with empty caches, pushes the recent lines, and performs the action twice."""
        with self._restarted(defers_flushes=True):
            self._push(self._recent)
            self.expose_recent()
            if flushes:
                self.store.settle()
            self.perform(WARM_UP, self.end + 9 * DAY, HOUR)
            found, cold = self._cost(action, self.end, span)
            _, again = self._cost(action, self.end + 5 * SECOND, span)
            return Measurement(found, cold, again)

    @contextmanager
    def _restarted(self, defers_flushes: bool) -> Iterator[None]:
        self.store.clear()
        shutil.copytree(self.store.data.with_suffix(".filled"), self.store.data)
        with self.aws.lock:
            self.aws.objects = dict(self._objects)
            self.aws.requests.clear()
        self.aws.latency = LATENCY_SECONDS
        self.defer_flushes(defers_flushes)
        try:
            self.store.start()
            self._await_idle()
            yield
        finally:
            self.store.stop(kill=True)

    def _await_idle(self) -> None:
        def is_idle() -> bool:
            began, before = time.monotonic(), self.store.cpu()
            time.sleep(IDLE_SECONDS)
            is_quiet = self.store.cpu() - before < IDLE_CPU_SECONDS_MAX
            return is_quiet and not self.aws.requests_since(began)

        if not wait_for(is_idle, interval=0.001):
            raise ServerError(f"{self.store.name} does not become idle")

    def _push(self, bodies: Iterable[bytes | None]) -> None:
        with Connection(self.store.url, REQUEST_SECONDS) as connection:
            for body in bodies:
                if body is None:
                    self.store.flush()
                    continue
                response = connection.request("POST", self.store.push_path, body, PROTOBUF_BODY)
                if response.status in (429, 503):
                    self.store.push(body, PROTOBUF_BODY)
                else:
                    response.checked(f"{self.store.name}: a push")

    def _ingest(self, bodies: Iterable[bytes | None]) -> Ingest:
        before = self.store.cpu()
        self._push(bodies)
        self.store.settle()
        return Ingest(self.store.cpu() - before, self.store.megabytes(), self.stored_megabytes())

    def _cost(self, action: Action, end: int, span: int) -> tuple[Found, Cost]:
        self._await_idle()
        before = self.store.cpu()
        began = time.monotonic()
        found = self.perform(action, end, span)
        seconds = time.monotonic() - began
        cpu_ms = (self.store.cpu() - before) * 1000
        requests = self.aws.requests_since(began)
        reads = [one for one in requests if one.operation in ("GET", "HEAD", "LIST")]
        megabytes = sum(read.bytes_out for read in reads) / 1e6
        peak = self.store.megabytes()
        return found, Cost(cpu_ms, seconds, len(reads), depth(reads), megabytes, peak)

    @property
    def _port(self) -> int:
        return int(self.store.url.rpartition(":")[2])


class Node(Measured):
    """Has the memory and threads of the one-node AWS stack."""

    def __init__(self, program: Path, work: Path, on_disk: bool, is_released: bool = False) -> None:
        aws = FakeAWS(LOOPBACK)
        config: dict[str, dict[str, object]] = {
            # Past days arrive within minutes here, and would lack their summaries for ten more.
            "storage": {"store": "" if on_disk else "s3://bucket/logs", "day_settle_time": "5s"},
            "s3": {"endpoint": aws.endpoint},
            "memory": {"max": "1150MiB"},
            "query": {"threads": 2},
            "limits": {"reject_old_samples": False, "query_timeout": "10m"},
        }
        if not is_released:
            # The other stores cannot join lines, and all must hold the same entries.
            config["limits"]["join_lines"] = False
        super().__init__(Sigyn(program, work, config, "released" if is_released else "sigyn"), aws)
        self.page_type = ReleasedPage if is_released else Page
        self.store.environment = {
            "AWS_ACCESS_KEY_ID": "test",
            "AWS_SECRET_ACCESS_KEY": "test",
            "AWS_REGION": "us-east-1",
        }

    def perform(self, action: Action, end: int, span: int) -> Found:
        page = self.page_type(self._port, end, span)
        found: Found = getattr(page, action.method)(action.text)
        return found

    def stored_megabytes(self) -> float:
        """Counts live segments and all other files, but no segment that a merge has replaced."""
        objects = [data for name, data in list(self.aws.objects.items()) if ".seg" not in name]
        files = self.store.stored_megabytes(excluded=r"wal|shm|cache|reserve|\.seg$")
        return files + (metric(self.store, "sigyn_segment_bytes") + sum(map(len, objects))) / 1e6

    def defer_flushes(self, is_deferred: bool) -> None:
        # Lines of under 110 bytes would fill the default head in less than 14 minutes.
        self.store.environment.pop("SIGYN_STORAGE_HEAD_MAX", None)
        if is_deferred:
            self.store.environment["SIGYN_STORAGE_HEAD_MAX"] = "96MiB"

    def expose_recent(self) -> None:
        if metric(self.store, "sigyn_heads_waiting") or metric(self.store, "sigyn_flushes_total"):
            raise ServerError(f"{self.store.name} has flushed: the recent lines exceed its head")


class DeferringVictoriaLogs(VictoriaLogs):
    defers_flushes = False

    def arguments(self, port: int) -> list[str]:
        deferral = ["-inmemoryDataFlushInterval=15m"] if self.defers_flushes else []
        return super().arguments(port) + deferral


class Peer(Measured):
    """VictoriaLogs, on a disk: its bucket stays empty."""

    store: DeferringVictoriaLogs

    def __init__(self, program: Path, work: Path) -> None:
        super().__init__(DeferringVictoriaLogs(program, work, keeps_lines=True), FakeAWS(LOOPBACK))

    def perform(self, action: Action, end: int, span: int) -> Found:
        page = VictoriaLogsPage(self.store, Page(self._port, end, span))
        found: Found = getattr(page, action.method)(action.logsql)
        return found

    def defer_flushes(self, is_deferred: bool) -> None:
        self.store.defers_flushes = is_deferred

    def expose_recent(self) -> None:
        # This only turns buffered lines into parts in memory, as happens every second.
        self.store.flush()
