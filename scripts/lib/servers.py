"""Starts `sigyn serve` processes for the measuring scripts, and stops them whatever happens."""
import http.client
import os
import shutil
import socket
import subprocess
import sys
from pathlib import Path
from typing import NoReturn

from server_process import ServerProcess, die_with_parent  # noqa: F401 - other scripts import it from here

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", ".."))


# Older reservations are released, to stay below the usual limit of 1,024 open files.
RESERVATIONS_MAX = 256
reservations: list[socket.socket] = []


def free_port() -> int:
    """A loopback port that refuses connections until a server binds it with SO_REUSEADDR.

    A bound socket reserves it, so the kernel assigns it to nobody else before that server starts or while it restarts.
    """
    reservation = socket.socket()
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    reservations.append(reservation)
    if len(reservations) > RESERVATIONS_MAX:
        reservations.pop(0).close()
    return int(reservation.getsockname()[1])


def free_ports(count: int) -> list[int]:
    return [free_port() for _ in range(count)]


class Server:
    """One server process with its own data folder, log file and loopback port."""

    def __init__(self, binary: str, config: str, work: str, name: str) -> None:
        self.binary, self.config, self.name = binary, config, name
        self.data = os.path.join(work, name)
        self.log_path = os.path.join(work, name + ".log")
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.process: subprocess.Popen[bytes] | None = None
        # A bucket by scripts/lib/with-s3; a server that begins anew does so there too.
        bucket = os.environ.get("SIGYN_TEST_STORE")
        self.store = ["--store", f"{bucket}/{name}-{os.getpid()}-{self.port}"] if bucket else []
        self.environment: dict[str, str] = {}
        shutil.rmtree(self.data, ignore_errors=True)
        os.makedirs(work, exist_ok=True)
        open(self.log_path, "w").close()

    def start(self, seconds: float = 60) -> None:
        command = [self.binary, "serve", "--config", self.config, "--listen", f"127.0.0.1:{self.port}", "--data", self.data] + self.store
        started = ServerProcess(command, self.url, Path(self.log_path), dict(os.environ, **self.environment))
        self.process = started.process
        if problem := started.startup_problem(seconds):
            self.fail(problem)

    def request(self, method: str, path: str, timeout: float = 300) -> int:
        """The status of the answer."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=timeout)
        try:
            connection.request(method, path)
            answer = connection.getresponse()
            answer.read()
            return answer.status
        finally:
            connection.close()

    def fail(self, what: str) -> NoReturn:
        with open(self.log_path, errors="replace") as log:
            tail = "".join(log.readlines()[-10:])
        sys.exit(f"the server with {os.path.relpath(self.config, ROOT)} {what}; the end of {self.log_path}:\n{tail}")

    def stop(self, seconds: float = 30) -> int | None:
        """SIGTERM, and SIGKILL where that is not enough. Returns the exit status, or None when it was not running."""
        if self.process is None or self.process.poll() is not None:
            return None if self.process is None else self.process.returncode
        self.process.terminate()
        try:
            return self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            print(f"the server with {os.path.relpath(self.config, ROOT)} did not stop within {seconds} s of SIGTERM; killed")
            self.process.kill()
            return self.process.wait()
