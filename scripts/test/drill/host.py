"""A private directory that stands for one machine, and the programs that run in it."""

import contextlib
import os
import signal
import subprocess
import tempfile
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event

from processes import process_tree
from server_process import PATIENCE, ServerError, ServerProcess, isolated_environment, until


class Host:
    def __init__(self, zone: str, interrupted: Event) -> None:
        # pytest's directories are too long for Unix sockets, and closed to PostgreSQL's user.
        self._directory = tempfile.TemporaryDirectory(prefix="drill-")
        self.root = Path(self._directory.name).resolve()
        self.root.chmod(0o711)
        self.logs = self.directory("var/log")
        self.output = self.directory("output")
        self.environment = isolated_environment(self.directory("home"))
        self.environment |= {"TZ": zone, "LANG": "C.UTF-8", "HOSTNAME": "web-1"}
        self._interrupted = interrupted
        self._programs: dict[str, ServerProcess] = {}
        # A ServerProcess ends with the thread that started it, so one thread starts them all.
        self._starter = ThreadPoolExecutor(1)

    def directory(self, name: str) -> Path:
        path = self.root / name
        path.mkdir(0o755, parents=True, exist_ok=True)
        return path

    def sleep(self, seconds: float) -> None:
        if self._interrupted.wait(seconds):
            raise InterruptedError("the drill was interrupted")

    def run(self, *command: str | Path, **variables: str) -> str:
        """Runs a command that must succeed, and returns its output."""
        result = subprocess.run(
            command,
            env=self.environment | variables,
            cwd=self.root,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=PATIENCE,
        )
        if result.returncode != 0:
            raise ServerError(f"{command} ended with status {result.returncode}:\n{result.stdout}")
        return result.stdout

    def start(
        self, name: str, *command: str | Path, url: str = "", log: Path | None = None
    ) -> ServerProcess:
        """Starts a program, unless it runs."""
        if not self.is_running(name):
            log = log or self.output / f"{name}.log"
            arguments = (command, url, log, self.environment, self.root)
            self._programs[name] = self._starter.submit(ServerProcess, *arguments).result()
        return self._programs[name]

    def is_running(self, name: str) -> bool:
        return name in self._programs and self._programs[name].process.poll() is None

    def await_ready(self, name: str, is_ready: Callable[[], bool]) -> None:
        until(lambda: not self.is_running(name) or is_ready(), f"{name} is ready")
        if not self.is_running(name):
            raise ServerError(f"{name} has exited:\n{self._programs[name].log.read_text()[-1000:]}")

    def reload(self, name: str) -> None:
        self._programs[name].process.send_signal(signal.SIGHUP)

    def stop(self, name: str, how: signal.Signals = signal.SIGTERM) -> None:
        if self.is_running(name):
            self._programs[name].process.send_signal(how)
            self._programs[name].process.wait(PATIENCE)

    def close(self) -> None:
        for name in filter(self.is_running, self._programs):
            for pid in process_tree(self._programs[name].pid):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            self._programs[name].process.wait()
        self._starter.shutdown()
        self._directory.cleanup()
