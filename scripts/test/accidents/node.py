"""One `sigyn serve` process that may be killed, restarted, reconfigured or refuse to start."""
import contextlib
import errno
import http.client
import itertools
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlencode

from .failure import Failure
from .shim import Shim

Settings = dict[str, Any]  # by dotted key

# Seconds until something that must happen counts as not happening. It is far above the usual time, for loaded machines.
PATIENCE = int(os.environ.get("SIGYN_TEST_PATIENCE", "60"))

_ports = itertools.cycle(range(20000, 30000))


def own_host() -> str:
    """Returns a loopback address for this process alone, so that the port of a stopped node is never taken by another test."""
    return socket.inet_ntoa(((127 << 24) + (64 << 16) + os.getpid()).to_bytes(4, "big"))


def _unused_port(host: str) -> int:
    while True:
        try:
            with socket.create_server((host, port := next(_ports))):
                return port
        except OSError as error:
            if error.errno != errno.EADDRINUSE:
                raise


@dataclass(frozen=True)
class Program:
    path: Path
    shim_library: Path
    disabled_safeguard: str = ""


class Response(NamedTuple):
    status: int  # 0: no response
    text: str

    def __str__(self) -> str:
        return f"{self.status} {self.text[:300].strip()}"


class Output(NamedTuple):
    status: int
    text: str

    def __str__(self) -> str:
        return f"exit status {self.status}: {self.text[-600:].strip()}"


class Node:
    def __init__(self, name: str, program: Program, directory: Path, shared_settings: Settings) -> None:
        self.name, self.program, self._shared_settings = name, program, shared_settings
        self.data, self.config, self.log = directory / name, directory / f"{name}.yaml", directory / f"{name}.log"
        self.shim = Shim(program.shim_library, directory / f"{name}.shim", self.data)
        self._host = own_host()
        self._port = _unused_port(self._host)
        self.settings: Settings = {
            "server.listen": f"{self._host}:{self._port}", "cluster.listen": f"{self._host}:{_unused_port(self._host)}"}
        self._process: subprocess.Popen[bytes] | None = None

    def _environment(self) -> dict[str, str]:
        """Inherits nothing that could lead to other settings, credentials or hosts."""
        environment = {name: os.environ[name] for name in ("PATH", "LD_LIBRARY_PATH") if name in os.environ}
        environment.update(self.shim.environment, HOME=str(self.data.parent), AWS_EC2_METADATA_DISABLED="true",
                           AWS_ACCESS_KEY_ID=self.name, AWS_SECRET_ACCESS_KEY="secret",
                           SWIFT_BACKTRACE="enable=yes,symbolicate=fast,threads=crashed")
        if self.program.disabled_safeguard:
            environment["SIGYN_TEST_DISABLE_SAFEGUARD"] = self.program.disabled_safeguard
        return environment

    def _write_config(self) -> None:
        document: dict[str, Any] = {}
        for key, value in (self._shared_settings | self.settings).items():
            section, _, name = key.rpartition(".")
            if value is not None:
                (document.setdefault(section, {}) if section else document)[name] = value
        self.config.write_text(json.dumps(document, indent=1))

    def run(self, *arguments: str) -> Output:
        """Runs a `sigyn` command in this node's environment."""
        self._write_config()
        try:
            result = subprocess.run([self.program.path, *arguments], env=self._environment(), cwd=self.data.parent, timeout=PATIENCE,
                                    stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        except subprocess.TimeoutExpired:
            raise Failure(f"`sigyn {' '.join(arguments)}` did not finish") from None
        output = Output(result.returncode, result.stdout.decode(errors="replace"))
        if output.status not in (0, 1):
            raise Failure(f"`sigyn {' '.join(arguments)}` ended with {output}")
        return output

    def command(self, *arguments: str) -> Output:
        """Runs a `sigyn` command on this node's configuration and data directory."""
        return self.run(*arguments, "--config", str(self.config), "--data", str(self.data))

    @property
    def is_running(self) -> bool:
        process = self._process
        return process is not None and process.poll() is None

    def launch(self) -> None:
        if self.is_running:
            return
        self._reap()
        self._write_config()
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(
                [self.program.path, "serve", "--config", self.config, "--data", self.data], env=self._environment(), cwd=self.data.parent,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def await_ready(self) -> bool:
        """Returns false if the server has refused to start."""
        deadline = time.monotonic() + PATIENCE
        while self.is_running:
            if (response := self.request("GET", "/ready")).status == 200:
                return True
            if time.monotonic() > deadline:
                raise Failure(f"{self.name} does not become ready: {response}; {self.last_log_line()}")
            time.sleep(0.05)
        self._reap()
        return False

    def try_start(self) -> bool:
        self.launch()
        return self.await_ready()

    def start(self) -> None:
        if not self.try_start():
            raise Failure(f"{self.name} does not start: {self.last_log_line()}")

    def send_signal(self, number: signal.Signals) -> None:
        if self._process:
            self._process.send_signal(number)

    @contextlib.contextmanager
    def suspended(self) -> Iterator[None]:
        assert self._process
        self.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self._process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        yield
        self.send_signal(signal.SIGCONT)

    def stop(self) -> None:
        deadline = time.monotonic() + PATIENCE
        while self._process and self.is_running:
            if time.monotonic() > deadline:
                raise Failure(f"{self.name} does not stop after SIGTERM")
            self.send_signal(signal.SIGTERM)
            with contextlib.suppress(subprocess.TimeoutExpired):
                # A node that was declared dead restarts in place, and may lose the signal.
                self._process.wait(PATIENCE / 3)
        self._reap()

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)
        self._reap()

    def _reap(self) -> None:
        process, self._process = self._process, None
        if process and process.wait() < 0 and -process.returncode not in (signal.SIGKILL, signal.SIGTERM):
            raise Failure(f"{self.name} crashed with {signal.Signals(-process.returncode).name}")

    def replace_disk(self) -> None:
        shutil.rmtree(self.data, ignore_errors=True)
        (self.data / "lost+found").mkdir(parents=True)

    def last_log_line(self) -> str:
        return self.log.read_text(errors="replace").strip().split("\n")[-1][:500]

    def request(self, method: str, path: str, tenant: str = "", body: object = None, **query: object) -> Response:
        connection = http.client.HTTPConnection(self._host, self._port, timeout=PATIENCE / 2)
        headers = ({"X-Scope-OrgID": tenant} if tenant else {}) | ({"Content-Type": "application/json"} if body else {})
        try:
            connection.request(method, f"{path}?{urlencode(query)}" if query else path, json.dumps(body) if body else None, headers)
            response = connection.getresponse()
            return Response(response.status, response.read().decode(errors="replace"))
        except (OSError, http.client.HTTPException) as error:
            return Response(0, repr(error))
        finally:
            connection.close()

    def metric(self, name: str) -> float:
        """Returns 0 while the server is unreachable."""
        response = self.request("GET", "/metrics")
        if response.status != 200:
            return 0
        if not (sample := re.search(rf"^{name} (\S+)$", response.text, re.MULTILINE)):
            raise Failure(f"{self.name} has no metric {name}")
        return float(sample[1])
