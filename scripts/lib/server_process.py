"""Starts, calls and stops any HTTP server. Sigyn itself is started through node.py."""
import http.client
import os
import shutil
import signal
import socket
import ssl
import subprocess
import time
from collections.abc import Callable, Container, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlsplit

from processes import children_cpu_seconds

ROOT = str(Path(__file__).resolve().parents[2])
LOOPBACK = "127.0.0.1"
NO_INSTANCE_METADATA = {"AWS_EC2_METADATA_DISABLED": "true"}
# Programs in Go would spend much of their CPU time on garbage collection.
RARE_GO_COLLECTION = {"GOGC": "off", "GOMEMLIMIT": "512MiB"}
# The limit of every wait, in seconds. It only catches hangs, so it is far above what a busy machine needs.
PATIENCE = int(os.environ.get("SIGYN_TEST_PATIENCE", "300"))
# Precedes a command, which then receives SIGTERM when this script is killed. A `preexec_fn` would copy this whole process.
DIE_WITH_PARENT = (shutil.which("setpriv") or "setpriv", "--pdeathsig=TERM", "--")


class ServerError(Exception):
    """A server did not start, or did not respond as it must."""


class Response(NamedTuple):
    status: int  # 0: no response, and the body is the cause
    body: bytes

    @property
    def is_success(self) -> bool:
        return 200 <= self.status < 300

    @property
    def text(self) -> str:
        return self.body.decode(errors="replace")

    def __str__(self) -> str:
        return " ".join([str(self.status), *self.body[:300].decode(errors="replace").split()])

    def checked(self, request: str) -> bytes:
        """Returns the body of a successful response."""
        if not self.is_success:
            raise ServerError(f"{request} failed: {self}")
        return self.body


class Connection:
    """A keep-alive connection that is reopened after an error."""

    def __init__(self, url: str, timeout: float = 300, tls: ssl.SSLContext | None = None) -> None:
        parts = urlsplit(url)
        self._prefix = parts.path.rstrip("/")
        self._http = http.client.HTTPConnection(parts.netloc, timeout=timeout)
        if tls:
            self._http = http.client.HTTPSConnection(parts.netloc, timeout=timeout, context=tls)

    def __enter__(self) -> "Connection":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._http.close()

    def request(self, method: str, path: str, body: bytes | None = None, headers: Mapping[str, str] | None = None) -> Response:
        try:
            self._http.request(method, self._prefix + path, body, headers or {})
            response = self._http.getresponse()
            return Response(response.status, response.read())
        except (OSError, http.client.HTTPException) as error:
            self._http.close()
            return Response(0, repr(error).encode())


def request(url: str, method: str, path: str, body: bytes | None = None, headers: Mapping[str, str] | None = None,
            timeout: float = 300, tls: ssl.SSLContext | None = None) -> Response:
    """Sends one request on a new connection."""
    with Connection(url, timeout, tls) as connection:
        return connection.request(method, path, body, headers)


def wait_for(condition: Callable[[], object], seconds: float = PATIENCE, interval: float | None = None) -> bool:
    """Polls a condition, by default at growing intervals. Returns false after the timeout."""
    start = time.monotonic()
    while not condition():
        elapsed = time.monotonic() - start
        if elapsed > seconds:
            return False
        time.sleep(interval or min(0.5, 0.02 + elapsed / 4))
    return True


def until(probe: Callable[[], object], what: str = "the condition holds", *, equals: object = None, seconds: float = PATIENCE) -> None:
    """Waits until the probe returns `equals`, or without it anything true. A timeout raises an error with the last result."""
    result = None

    def is_reached() -> object:
        nonlocal result
        result = probe()
        return result if equals is None else result == equals

    if not wait_for(is_reached, seconds):
        expected = "" if equals is None else f", expected {equals!r:.1000}"
        raise ServerError(f"timed out waiting until {what}: got {result!r:.1000}{expected}")


# Older reservations are released, to stay below the usual limit of 1,024 open files.
RESERVATIONS_MAX = 256
reservations: list[socket.socket] = []


def free_port() -> int:
    """A loopback port that refuses connections until a server binds it with SO_REUSEADDR.

    A bound socket reserves it, so the kernel assigns it to nobody else before that server starts or while it restarts.
    """
    reservation = socket.socket()
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind((LOOPBACK, 0))
    reservations.append(reservation)
    if len(reservations) > RESERVATIONS_MAX:
        reservations.pop(0).close()
    return int(reservation.getsockname()[1])


def free_ports(count: int) -> list[int]:
    return [free_port() for _ in range(count)]


def isolated_environment(home: Path) -> dict[str, str]:
    """Inherits nothing that could lead to other settings, credentials or hosts."""
    inherited = {name: os.environ[name] for name in ("PATH", "LD_LIBRARY_PATH") if name in os.environ}
    return inherited | NO_INSTANCE_METADATA | {"HOME": str(home)}


class ServerProcess:
    """A process that will listen at `url`. Its output is appended to `log`."""

    def __init__(self, command: Sequence[str | Path], url: str, log: Path, environment: Mapping[str, str] | None = None,
                 directory: Path | None = None) -> None:
        self.url, self.log = url, log
        self.program = command[0]
        with log.open("ab") as output:
            self.process = subprocess.Popen(
                [*DIE_WITH_PARENT, *command], stdin=subprocess.DEVNULL, stdout=output, stderr=output, cwd=directory,
                start_new_session=True, env=os.environ | NO_INSTANCE_METADATA if environment is None else environment)
        self.pid = self.process.pid

    def startup_problem(self, seconds: float, path: str = "/ready", statuses: Container[int] = (200,)) -> str | None:
        """Waits until the server is ready, or returns why it is not."""
        if not wait_for(lambda: self.process.poll() is not None or request(self.url, "GET", path, timeout=5).status in statuses,
                        seconds, 0.03):
            return f"was not ready within {seconds} s"
        return None if self.process.returncode is None else f"ended with status {self.process.returncode} before it was ready"

    def await_ready(self, seconds: float = PATIENCE, path: str = "/ready", statuses: Container[int] = (200,)) -> None:
        if problem := self.startup_problem(seconds, path, statuses):
            self.stop(kill=True)
            output = self.log.read_text(errors="replace")[-1000:]
            raise ServerError(f"{self.program} {problem}; the end of {self.log}:\n{output}")

    def stop(self, kill: bool = False, seconds: float = 120) -> float:
        """Sends SIGTERM, and SIGKILL after the timeout. Returns the CPU seconds of the server's whole life, shutdown included."""
        before = children_cpu_seconds()
        self.process.send_signal(signal.SIGKILL if kill else signal.SIGTERM)
        try:
            self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            print(f"the server of {self.log} did not stop within {seconds} s of SIGTERM; killed")
            self.process.kill()
            self.process.wait()
        return children_cpu_seconds() - before
