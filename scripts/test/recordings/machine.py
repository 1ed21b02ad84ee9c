"""The machine that a system runs on: private namespaces with the usual paths, and its programs."""

import contextlib
import os
import signal
import socket
import subprocess
import threading
import time
from dataclasses import dataclass, field
from pathlib import Path

from server_process import ServerError, until

UNSHARE = ("unshare", "--mount", "--net", "--uts", "--ipc", "--pid", "--mount-proc", "--kill-child")
HOST_NAME = "web-1"
# Reserved for documentation. Inside the namespace, they are addresses of the loopback device.
VISITOR_NETWORKS = ("198.51.100", "203.0.113")
STREAMS = Path("/run/streams")
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8", "TZ": "UTC"}
RESTART_SECONDS = 3


@dataclass(frozen=True)
class Program:
    command: tuple[str, ...]
    port: int | None = None
    user: str = "root"
    directory: str = "/"
    environment: dict[str, str] = field(default_factory=dict)


class Machine:
    """Like a service manager, it restarts a program that ends without `stop`."""

    def __init__(self, programs: dict[str, Program]) -> None:
        if os.getpid() != 1:
            raise ServerError("a recording must run in namespaces of its own")
        self._programs = programs
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._isolate()

    def _isolate(self) -> None:
        socket.sethostname(HOST_NAME)
        for directory in "/run", "/srv", "/tmp", "/var/log", "/dev/shm":
            self.mount_empty(directory)
        for directory in STREAMS, Path("/run/etc/upper"), Path("/run/etc/work"):
            directory.mkdir(parents=True)
        layers = "lowerdir=/etc,upperdir=/run/etc/upper,workdir=/run/etc/work"
        self.run("mount", "-t", "overlay", "-o", layers, "overlay", "/etc")
        Path("/etc/hosts").write_text(f"127.0.0.1 localhost {HOST_NAME}\n")
        self.run("ip", "link", "set", "lo", "up")
        for network in VISITOR_NETWORKS:
            self.run("ip", "route", "add", "local", f"{network}.0/24", "dev", "lo")

    def mount_empty(self, directory: str, size: str = "1g") -> None:
        Path(directory).mkdir(parents=True, exist_ok=True)
        self.run("mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", directory)

    def make_directory(self, directory: str, owner: str) -> None:
        self.run("install", "-d", "-o", owner, directory)

    def run(self, *command: str | Path, directory: str = "/", **variables: str) -> str:
        """Runs a command that must succeed, and returns its output."""
        environment = ENVIRONMENT | variables
        result = subprocess.run(
            command, env=environment, cwd=directory, capture_output=True, text=True
        )
        if result.returncode != 0:
            raise ServerError(f"{command} ended with status {result.returncode}:\n{result.stderr}")
        return result.stdout

    def start(self, name: str, *, wait: bool = True) -> None:
        program = self._programs[name]
        with (
            open(STREAMS / f"{name}:stdout", "ab") as stdout,
            open(STREAMS / f"{name}:stderr", "ab") as stderr,
        ):
            process = self._processes[name] = subprocess.Popen(
                program.command,
                cwd=program.directory,
                env=ENVIRONMENT | program.environment,
                user=program.user,
                stdin=subprocess.DEVNULL,
                stdout=stdout,
                stderr=stderr,
                start_new_session=True,
            )
        threading.Thread(target=self._supervise, args=(name, process), daemon=True).start()
        if wait and program.port:
            until(lambda: _is_listening(program.port), f"{name} listens")

    def is_running(self, name: str) -> bool:
        return name in self._processes

    def send_signal(self, name: str, how: signal.Signals) -> None:
        self._processes[name].send_signal(how)

    def stop(self, name: str, how: signal.Signals = signal.SIGTERM) -> None:
        process = self._processes.pop(name)
        process.send_signal(how)
        process.wait()

    def restart(self, name: str, pause: float = 0) -> None:
        self.stop(name)
        time.sleep(pause)
        self.start(name, wait=False)

    def _supervise(self, name: str, process: subprocess.Popen[bytes]) -> None:
        process.wait()
        time.sleep(RESTART_SECONDS)
        if self._processes.get(name) is process:
            self.start(name, wait=False)


def edit(path: str, old: str, new: str) -> None:
    text = Path(path).read_text()
    if old not in text:
        raise ServerError(f"{path} does not contain {old!r}")
    Path(path).write_text(text.replace(old, new))


def fill_disk(filler: Path) -> None:
    with contextlib.suppress(OSError), filler.open("wb", buffering=0) as file:
        while True:
            file.write(bytes(4096))


def _is_listening(port: int | None) -> bool:
    """Does not connect, which some programs would log."""
    return f":{port:04X} 00000000:0000 0A" in Path("/proc/net/tcp").read_text()
