"""The measured servers. Each is filled once, and then started anew for every action."""

import json
import shutil
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from client import DAY, HOUR, MINUTE, SECOND
from fake_aws import FakeAWS
from files.storing import metric
from log_stores import JSON_BODY, Sigyn, Store, VictoriaLogs
from remote.figures import depth
from server_process import LOOPBACK, ServerError, wait_for

from .actions import Action
from .logs import Pushes
from .other_pages import ReleasedPage, ask_victoria_logs
from .page import Page

LATENCY_SECONDS = 0.03
WARM_UP = Action("warm-up", "nothing | stats count()", "nothing", "stats")


class Filling(NamedTuple):
    end: int
    cpu_seconds: float
    peak_megabytes: float
    stored_megabytes: float


class Cost(NamedTuple):
    cpu_ms: float
    seconds: float
    requests: int
    chain: int
    megabytes: float
    found: int


class Measured:
    def __init__(self, store: Store, aws: FakeAWS) -> None:
        self.store = store
        self.aws = aws

    def perform(self, action: Action, end: int, span: int) -> int:
        raise NotImplementedError

    def stored_megabytes(self) -> float:
        return self.store.stored_megabytes()

    def fill(self, pushes: Callable[[int], Pushes]) -> Filling:
        """Takes the data of an earlier run if the work directory has it."""
        record = self.store.data.with_suffix(".json")
        bucket = self.store.data.with_suffix(".bucket")
        if record.exists():
            for path in filter(Path.is_file, bucket.rglob("*")):
                self.aws.objects[str(path.relative_to(bucket))] = path.read_bytes()
        else:
            filling = self._ingest(pushes)
            for name, content in self.aws.objects.items():
                (bucket / name).parent.mkdir(parents=True, exist_ok=True)
                (bucket / name).write_bytes(content)
            shutil.rmtree(self.store.data / "cache", ignore_errors=True)
            self.store.data.rename(self.store.data.with_suffix(".filled"))
            record.write_text(json.dumps(filling))
        self.store.clear()
        shutil.copytree(self.store.data.with_suffix(".filled"), self.store.data)
        self.aws.latency = LATENCY_SECONDS
        return Filling(*json.loads(record.read_text()))

    def measure(self, action: Action, end: int, span: int) -> tuple[Cost, Cost]:
        """Returns the cost with empty caches, and that of the same action five seconds later."""
        shutil.rmtree(self.store.data / "cache", ignore_errors=True)
        self.aws.requests.clear()
        with self.store.running():
            time.sleep(0.3)
            if not wait_for(lambda: not self.aws.requests_since(time.monotonic() - 0.3)):
                raise ServerError(f"{self.store.name} does not become idle after its start")
            self.perform(WARM_UP, end + 9 * DAY, HOUR)
            first = self._cost(action, end, span)
            if action.expected not in (None, first.found):
                problem = f"found {first.found}, expected {action.expected}"
                raise ServerError(f"{self.store.name}, {action.name}: {problem}")
            return first, self._cost(action, end + 5 * SECOND, span)

    def _ingest(self, pushes: Callable[[int], Pushes]) -> Filling:
        # A user's range does not end with a minute.
        end = time.time_ns() // MINUTE * MINUTE - 43 * SECOND
        self.store.clear()
        with self.store.running():
            for body in pushes(end):
                if body:
                    self.store.push(body, JSON_BODY)
                else:
                    self.store.flush()
            self.store.settle()
            return Filling(end, self.store.cpu(), self.store.megabytes(), self.stored_megabytes())

    def _cost(self, action: Action, end: int, span: int) -> Cost:
        before = self.store.cpu()
        began = time.monotonic()
        found = self.perform(action, end, span)
        seconds = time.monotonic() - began
        cpu_ms = (self.store.cpu() - before) * 1000
        requests = self.aws.requests_since(began)
        reads = [one for one in requests if one.operation in ("GET", "HEAD", "LIST")]
        megabytes = sum(read.bytes_out for read in reads) / 1e6
        return Cost(cpu_ms, seconds, len(reads), depth(reads), megabytes, found)


class Node(Measured):
    """Has the memory and threads of the one-node AWS stack."""

    def __init__(self, program: Path, work: Path, is_released: bool = False) -> None:
        aws = FakeAWS(LOOPBACK)
        config: dict[str, dict[str, object]] = {
            # Past days arrive within minutes here, and would lack their summaries for ten more.
            "storage": {"store": "s3://bucket/logs", "day_settle_time": "5s"},
            "s3": {"endpoint": aws.endpoint},
            "memory": {"max": "1150MiB"},
            "query": {"threads": 2},
            "limits": {"reject_old_samples": False, "query_timeout": "10m"},
        }
        super().__init__(Sigyn(program, work, config, "released" if is_released else "sigyn"), aws)
        self.is_released = is_released
        self.store.environment = {
            "AWS_ACCESS_KEY_ID": "test",
            "AWS_SECRET_ACCESS_KEY": "test",
            "AWS_REGION": "us-east-1",
        }

    def perform(self, action: Action, end: int, span: int) -> int:
        url = self.store.url
        port = int(url.rpartition(":")[2])
        page = ReleasedPage(url, end, span) if self.is_released else Page(port, end, span)
        return int(getattr(page, action.method)(action.text))

    def stored_megabytes(self) -> float:
        """Counts live segments. The bucket still has those that merges have replaced."""
        return metric(self.store, "sigyn_segment_bytes") / 1e6


class Peer(Measured):
    """VictoriaLogs, on a disk: its bucket stays empty."""

    def __init__(self, program: Path, work: Path) -> None:
        super().__init__(VictoriaLogs(program, work, keeps_lines=True), FakeAWS(LOOPBACK))

    def perform(self, action: Action, end: int, span: int) -> int:
        return ask_victoria_logs(self.store, action.logsql, end, span, action.method == "search")
