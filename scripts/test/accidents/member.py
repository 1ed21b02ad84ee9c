"""A node of a deployment: its clock and disk can fail, and it runs the administrative commands."""
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from client import metric_value
from node import Node, Settings
from server_process import LOOPBACK, PATIENCE, Response, free_port

from .failure import Failure
from .shim import Shim


@dataclass(frozen=True)
class Program:
    path: Path
    shim_library: Path
    disabled_safeguard: str = ""


class Output(NamedTuple):
    status: int
    text: str

    def __str__(self) -> str:
        return f"exit status {self.status}: {self.text[-600:].strip()}"


class Member(Node):
    def __init__(self, name: str, program: Program, directory: Path, shared_settings: Settings) -> None:
        super().__init__(directory, name, program.path.parent)
        self._shared_settings = shared_settings
        self.settings: Settings = {"server.listen": self.address, "cluster.listen": f"{LOOPBACK}:{free_port()}"}
        self.timeout = PATIENCE / 2
        self.shim = Shim(program.shim_library, directory / f"{name}.shim", self.data)
        self.environment.update(self.shim.environment, AWS_ACCESS_KEY_ID=name, AWS_SECRET_ACCESS_KEY="secret",
                                SWIFT_BACKTRACE="enable=yes,symbolicate=fast,threads=crashed")
        if program.disabled_safeguard:
            self.environment["SIGYN_TEST_DISABLE_SAFEGUARD"] = program.disabled_safeguard

    def _locations(self) -> list[str]:
        return ["--config", str(self.config_file), "--data", str(self.data)]

    def write_config(self) -> None:
        self.arguments = [*self._locations()]
        self.config = {}
        for key, value in (self._shared_settings | self.settings).items():
            section, _, name = key.rpartition(".")
            if value is not None:
                (self.config.setdefault(section, {}) if section else self.config)[name] = value
        super().write_config()

    def run(self, *arguments: str) -> Output:
        """Runs a `sigyn` command in this node's environment."""
        self.write_config()
        try:
            result = subprocess.run([self.binary, *arguments], env=self.environment, cwd=self.data.parent, timeout=PATIENCE,
                                    stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        except subprocess.TimeoutExpired:
            raise Failure(f"`sigyn {' '.join(arguments)}` did not finish") from None
        output = Output(result.returncode, result.stdout.decode(errors="replace"))
        if output.status not in (0, 1):
            raise Failure(f"`sigyn {' '.join(arguments)}` ended with {output}")
        return output

    def command(self, *arguments: str, status: int | None = None) -> Output:
        """Runs a `sigyn` command on this node's configuration and data directory. With `status`, it must exit with that."""
        output = self.run(*arguments, *self._locations())
        if status not in (None, output.status):
            raise Failure(f"`sigyn {' '.join(arguments)}` ended with {output}")
        return output

    def spawn(self, *arguments: str) -> subprocess.Popen[bytes]:
        """Starts what `command` runs, without waiting for it."""
        self.write_config()
        return subprocess.Popen([self.binary, *arguments, *self._locations()], env=self.environment,
                                cwd=self.data.parent, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def is_ready(self) -> bool:
        """A node with a wrong clock serves requests, but tells the load balancer to avoid it."""
        response = self.send("GET", "/ready")
        return response.status == 200 or "trust its clock" in response.text

    def replace_disk(self) -> None:
        shutil.rmtree(self.data, ignore_errors=True)
        (self.data / "lost+found").mkdir(parents=True)

    def request(self, method: str, path: str, tenant: str = "", body: object = None, **query: object) -> Response:
        return self.send(method, path, body, {"X-Scope-OrgID": tenant} if tenant else {}, **query)

    def metric(self, series: str) -> float:
        """Returns 0 while the server is unreachable or starting, as after it was declared dead."""
        response = self.send("GET", "/metrics")
        return metric_value(response.text, series) if response.status == 200 and "sigyn_segments" in response.text else 0
