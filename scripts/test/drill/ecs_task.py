"""The shop as the ECS guide's task: its programs write to stdout and stderr, for the log router."""

import json
import os
import shutil
from collections import defaultdict
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import BinaryIO
from urllib.parse import urlsplit

from client import SECOND
from drill import audit, line_audit
from drill.audit import FILES, Audit, Entry
from drill.host import Host
from drill.installation import Installation
from drill.log_driver import LogRecord, log_records
from drill.log_router import FluentBit, StandIn, guide_outputs
from drill.shape import Shape
from proxy import HTTPProxy, Reply, Request
from server_process import PATIENCE

# The container and output that replace each file. Django runs in gunicorn's container.
STREAMS = {
    "celery/worker.log": "celery.stderr",
    "export.log": "export.stderr",
    "gunicorn/access.log": "shop.stdout",
    "gunicorn/error.log": "shop.stderr",
    "nginx/access.log": "nginx.stdout",
    "nginx/error.log": "nginx.stderr",
    "postgresql/postgresql-15-main.log": "postgresql.stderr",
    "redis/redis-server.log": "redis.stdout",
    "shop/django.log": "shop.stderr",
}
REDIRECTION = 'exec "$@" >"$0.stdout" 2>"$0.stderr"'


class EcsTask(Shape):
    """logship runs beside the server, as installed, but it reads none of these logs."""

    services = frozenset(stream.partition(".")[0] for stream in STREAMS.values())

    def __init__(self, host: Host, installation: Installation) -> None:
        super().__init__(host, installation)
        self._push_starts: dict[str, set[float]] = defaultdict(set)
        self._proxy = HTTPProxy(self._relay)
        self._pipes = host.directory("run/task")
        outputs = guide_outputs(self.services, self._proxy.port, installation.sender_token("ecs"))
        if shutil.which("fluent-bit"):
            self._router: FluentBit | StandIn = FluentBit(outputs, self._pipes, host.start)
        else:
            self._router = StandIn(outputs)
        self.sender = self._router.name

        streams = [f"{name}.{source}" for name in self.services for source in ("stdout", "stderr")]
        self._writers: list[BinaryIO] = []
        self._threads = ThreadPoolExecutor(len(streams))
        self._copies = {
            stream: self._threads.submit(self._copy, stream, self._open_pipe(stream))
            for stream in streams
        }

    def destination(self, log: str) -> Path:
        return Path("/dev", STREAMS[log].partition(".")[2])

    def file(self, log: str) -> Path:
        return self._host.output / STREAMS[log]

    def launcher(self, log: str) -> list[str | Path]:
        return ["sh", "-c", REDIRECTION, self._pipes / STREAMS[log].partition(".")[0]]

    def chores(self) -> dict[str, Callable[[], object]]:
        return {}

    def written_entries(self, host_zone: str, django_zone: str) -> list[Entry]:
        self._close_pipes()
        entries: list[Entry] = []
        for stream, copy in self._copies.items():
            formats = [FILES[log][1] for log in STREAMS if STREAMS[log] == stream]
            entries += line_audit.written_entries(stream, copy.result(PATIENCE), formats)
        return entries

    def compare_with_stored(self, written: list[Entry]) -> Audit:
        stored = audit.stored_entries(self._host, '{job="ecs"}', _stream_of)
        return line_audit.compare(written, list(stored), self._push_starts)

    def close(self) -> None:
        self._close_pipes()
        # After a failure, a copy ends only when the host has killed its program.
        self._threads.shutdown(wait=False)
        self._router.close()
        self._proxy.close()

    def _open_pipe(self, stream: str) -> BinaryIO:
        """Returns the reading end. A writer of our own keeps it open while a program restarts."""
        path = self._pipes / stream
        os.mkfifo(path)
        self._writers.append(path.open("r+b", buffering=0))
        return path.open("rb")

    def _close_pipes(self) -> None:
        for writer in self._writers:
            writer.close()

    def _copy(self, stream: str, pipe: BinaryIO) -> list[LogRecord]:
        container, source = stream.split(".")
        records = []
        with pipe, (self._host.output / stream).open("ab", buffering=0) as file:
            for record in log_records(pipe, source):
                self._router.send(container, record)
                records.append(record)
                file.write(record.text + b"\n")
        return records

    def _relay(self, push: Request) -> Reply | None:
        """Notes where each push begins, because the server joins lines only within one push."""
        starts: dict[str, float] = {}
        for stream in json.loads(push.body)["streams"]:
            starts.setdefault(_stream_of(stream["stream"]), int(stream["values"][0][0]) / SECOND)
        for stream, start in starts.items():
            self._push_starts[stream].add(start)
        return push.forward(urlsplit(self._installation.url).port)


def _stream_of(labels: dict[str, str]) -> str:
    return f"{labels['service_name']}.{labels['stream']}"
