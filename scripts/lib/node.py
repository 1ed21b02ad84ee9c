"""One `sigyn serve` that a test, benchmark or demo starts, stops and calls."""
import contextlib
import json
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from client import Client
from server_process import (
    LOOPBACK,
    NO_INSTANCE_METADATA,
    ROOT,
    ServerError,
    ServerProcess,
    free_port,
    isolated_environment,
    until,
    wait_for,
)

BINARIES = Path(os.environ.get("SIGYN_BINARIES", ".build/release")).resolve()
# A node that was declared dead restarts in place and may lose a SIGTERM, so the signal is repeated at this interval.
TERMINATE_SECONDS = 20

Settings = dict[str, Any]  # by dotted key


def variables_of(settings: Mapping[str, object]) -> dict[str, str]:
    return {"SIGYN_" + key.upper().replace(".", "_"): str(value) for key, value in settings.items()}


def work_directory(name: str) -> Path:
    """Returns an empty directory below `.work`."""
    directory = Path(ROOT, ".work", name).resolve()
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)
    return directory


class Node(Client):
    """Keeps its port, data directory and log across restarts.

    Each start uses the current `binary`, `arguments` and `environment`. The default arguments name a file with the sections of `config`.
    """

    def __init__(self, directory: Path, name: str = "sigyn", binaries: Path | str = BINARIES) -> None:
        self.name = name
        self.binary = Path(binaries, "sigyn").resolve()
        self.port = free_port()
        self.address = f"{LOOPBACK}:{self.port}"
        super().__init__(f"http://{self.address}")
        self.data = directory / name
        self.log = directory / f"{name}.log"
        self.config_file = directory / f"{name}.yaml"
        self.config: dict[str, Any] = {"server": {"listen": self.address}, "storage": {"directory": str(self.data)}}
        self.arguments: list[str | Path] = ["--config", self.config_file]
        self.environment = isolated_environment(directory)
        self._server: ServerProcess | None = None

    @property
    def serve_command(self) -> list[str | Path]:
        return [self.binary, "serve", *self.arguments]

    @property
    def server_process(self) -> ServerProcess:
        assert self._server, f"{self.name} was never started"
        return self._server

    @property
    def process(self) -> subprocess.Popen[bytes]:
        return self.server_process.process

    @property
    def is_running(self) -> bool:
        return self._server is not None and self.process.poll() is None

    def is_ready(self) -> bool:
        return self.send("GET", "/ready").status == 200

    def write_config(self) -> None:
        if self.config:
            self.config_file.write_text(json.dumps(self.config, indent=1))

    def launch(self) -> None:
        """Starts the process unless it runs, without waiting for it."""
        if self.is_running:
            return
        self._check_exit()
        self.write_config()
        self._server = ServerProcess(self.serve_command, self.url, self.log, self.environment, self.data.parent)

    def try_start(self) -> bool:
        """Returns false if the server refuses to start."""
        self.launch()
        return self.await_ready()

    def await_ready(self) -> bool:
        """Returns false if the server has exited instead."""
        until(lambda: not self.is_running or self.is_ready(), f"{self.name} is ready (see {self.log})")
        self._check_exit()
        return self.is_running

    def start(self) -> None:
        if not self.try_start():
            raise ServerError(f"{self.name} does not start: {self.last_message()}")

    def stop(self, kill: bool = False) -> int | None:
        """Returns the exit status, or None if the node was never started. A crash is an error."""
        def has_stopped() -> bool:
            self.process.send_signal(signal.SIGKILL if kill else signal.SIGTERM)
            return wait_for(lambda: not self.is_running, TERMINATE_SECONDS)

        if self._server is None:
            return None
        until(has_stopped, f"{self.name} stops (see {self.log})")
        self._check_exit()
        return self.process.returncode

    @contextlib.contextmanager
    def suspended(self) -> Iterator[None]:
        self.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        try:
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    def last_message(self) -> str:
        """Skips debug messages: a readiness probe can be logged after the error that stops the server."""
        lines = self.log.read_text(errors="replace").strip().split("\n")
        return next((line for line in reversed(lines) if line.split(" ")[1:2] != ["debug"]), "")

    def _check_exit(self) -> None:
        status = self._server.process.poll() if self._server else None
        if status is not None and status < 0 and -status not in (signal.SIGKILL, signal.SIGTERM):
            # A test removes the log, and only its output remains.
            text = self.log.read_text(errors="replace")
            starts = [text.rfind(mark) for mark in ("Fatal error", "*** Signal") if mark in text]
            report = text[max(0, min(starts, default=len(text)) - 500) :][:6000]
            raise ServerError(f"{self.name} crashed with {signal.Signals(-status).name} (see {self.log}):\n{report}")


def configured_node(binaries: Path | str, config_file: Path | str, directory: Path, name: str) -> Node:
    """Returns an empty node with an existing configuration file and the caller's environment.

    Below scripts/lib/with-s3, it has a prefix of its own in the bucket.
    """
    directory.mkdir(parents=True, exist_ok=True)
    node = Node(directory.resolve(), name, binaries)
    shutil.rmtree(node.data, ignore_errors=True)
    node.log.write_text("")
    node.config = {}
    node.arguments = ["--config", Path(config_file).resolve(), "--listen", node.address, "--data", node.data]
    node.environment = os.environ | NO_INSTANCE_METADATA
    if bucket := os.environ.get("SIGYN_TEST_STORE"):
        node.environment["SIGYN_STORAGE_STORE"] = f"{bucket}/{name}-{os.getpid()}-{node.port}"
    return node
