"""A store that is measured."""
import os
import re
import shlex
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from peer_programs import LOKI_PUSH, VLOGS_PUSH
from server_process import LOOPBACK, NO_INSTANCE_METADATA, ServerError, ServerProcess, free_port, request

from .meter import Meter, disk_usage
from .results import Json

ANY_PORT = f"http://{LOOPBACK}:{{port}}"


@dataclass
class Target:
    name: str
    command: Callable[[Path, int], Sequence[str]] | None  # for a data directory and a port; None: the server runs as `pid`
    api: str = "loki"  # or "vlogs"
    url_template: str = ANY_PORT
    ready_path: str = "/ready"
    push_path: str = LOKI_PUSH
    flush_calls: Sequence[tuple[str, str]] = (("POST", "/flush"),)
    wal_names: Sequence[str] = ("wal",)
    environment: Mapping[str, str] = field(default_factory=dict)
    uses_columns: bool = False
    accepts_directory: bool = True  # the command can start an empty store
    runs_in_directory: bool = False
    fixed_directory: Path | None = None
    pid: int = 0

    url: str = field(init=False, default="")
    directory: Path = field(init=False)
    meter: Meter = field(init=False)
    stop_cpu: float = field(init=False, default=0.0)  # of the last shutdown
    _server: ServerProcess | None = field(init=False, default=None)

    def start(self, directory: Path) -> dict[str, float]:
        """Returns the wall and CPU seconds until it was ready."""
        self.directory = self.fixed_directory or directory
        if self.command is None:
            self.url, self.meter = self.url_template, Meter(self.pid)
            self.require_alive("before the run")
            return {"ready_s": 0.0, "start_cpu": 0.0}
        self.directory.mkdir(parents=True, exist_ok=True)
        named_port = re.search(r":(\d+)", self.url_template.split("//")[-1])
        port = int(named_port[1]) if named_port else free_port()
        self.url = self.url_template.replace("{port}", str(port))
        environment = {**os.environ, **NO_INSTANCE_METADATA, "LOGBENCH_DATA": str(self.directory), "LOGBENCH_PORT": str(port),
                       **self.environment}
        command, began = self.command(self.directory, port), time.monotonic()
        server = ServerProcess(command, self.url, Path(f"{self.directory}.log"), environment,
                               self.directory if self.runs_in_directory else None)
        # 404: the store has no readiness check, but it responds.
        server.await_ready(180, self.ready_path, (200, 204, 404))
        self._server, self.meter = server, Meter(server.pid)
        return {"ready_s": round(time.monotonic() - began, 2), "start_cpu": self.meter.cpu()}

    def stop(self, kill: bool = False) -> float:
        """Returns the seconds that it took. Does nothing unless `start` has started a process."""
        if self._server is None:
            return 0
        self.meter.close()
        began, cpu = time.monotonic(), self.meter.cpu()
        self.stop_cpu, self._server = max(0.0, self._server.stop(kill) - cpu), None
        return time.monotonic() - began

    def require_alive(self, when: str) -> None:
        if not self.meter.is_alive():
            raise ServerError(f"{self.name} died {when}")

    def flush(self) -> tuple[float, list[str]]:
        """Returns the seconds that it took, and each call with its status."""
        began = time.monotonic()
        calls = [f"{method} {path} -> {request(self.url, method, path, timeout=600).status}" for method, path in self.flush_calls]
        return time.monotonic() - began, calls

    def discard_flushed_wal(self) -> None:
        """Called between ingest and queries, for a store that would otherwise replay what it has flushed."""

    def settle(self, timeout: float) -> tuple[float, bool]:
        """Waits until disk and CPU are idle for 3 s, and at least 8 s, since stores write in the background. False: timed out."""
        began, idle_seconds, last_size, last_cpu = time.monotonic(), 0, -1, self.meter.cpu()
        while time.monotonic() - began < timeout:
            time.sleep(1)
            size, cpu = disk_usage(self.directory)["bytes"], self.meter.cpu()
            idle_seconds = idle_seconds + 1 if size == last_size and cpu - last_cpu < 0.12 else 0
            last_size, last_cpu = size, cpu
            if idle_seconds >= 3 and time.monotonic() - began >= 8:
                return time.monotonic() - began, True
        return time.monotonic() - began, False


def target_from_spec(spec: Json) -> Target:
    template, api = spec.get("cmd") or "", spec.get("api", "loki")

    def command(directory: Path, port: int) -> list[str]:
        return [word.replace("{data}", str(directory)).replace("{port}", str(port)) for word in shlex.split(template)]

    return Target(
        spec["name"], command if template else None, api, url_template=spec.get("url") or ANY_PORT, ready_path=spec.get("ready", "/ready"),
        push_path=spec.get("push") or (VLOGS_PUSH if api == "vlogs" else LOKI_PUSH),
        flush_calls=[(method, path) for method, path in spec.get("flush", [])], wal_names=spec.get("wal", ["wal"]),
        environment=spec.get("env") or {}, uses_columns=spec.get("variant") == "columns", accepts_directory="{data}" in template,
        fixed_directory=Path(spec["data_dir"]) if spec.get("data_dir") else None, pid=spec.get("pid") or 0)
