"""Cluster nodes on an in-memory S3 and DynamoDB."""
import json
import re
import shutil
import tempfile
import time
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import urlencode

from fake_aws import FakeAWS
from processes import cpu_seconds, memory_bytes
from push_encoding import SECOND
from server_process import LOOPBACK, Response, ServerError, ServerProcess, free_ports, isolated_environment, request

Settings = Mapping[str, str]

STORE, TABLE = "bucket/logs", "sigyn"
# As in config/sigyn.cluster.yaml. The number of threads is fixed so that machines can be compared.
CLUSTER = {"storage.head_max": "32MiB", "storage.head_age_max": "2m", "query.threads": "4", "limits.query_timeout": "10m"}
NO_MERGES = {"storage.merge_segments_min": "1000", "storage.merge_max": "1MiB"}
NO_WAIT = {"wal.object_interval": "1ms"}


class Node(ServerProcess):
    """One `sigyn serve`. Its name is also its AWS access key."""

    def __init__(self, program: Path, data: Path, settings: Settings) -> None:
        self.name = data.name
        listen, cluster_listen = (f"{LOOPBACK}:{port}" for port in free_ports(2))
        environment = isolated_environment(data.parent)
        environment.update(AWS_ACCESS_KEY_ID=self.name, AWS_SECRET_ACCESS_KEY="test", AWS_REGION="us-east-1")
        for key, value in {"cluster.listen": cluster_listen, **settings}.items():
            environment["SIGYN_" + key.upper().replace(".", "_")] = value
        super().__init__([str(program), "serve", "--listen", listen, "--data", str(data)], f"http://{listen}", data.with_suffix(".log"),
                         environment)

    def call(self, path: str, body: bytes | None = None, **parameters: object) -> Response:
        """Sends a POST if there is a body. A relative path is below /loki/api/v1/."""
        target = (path if path.startswith("/") else f"/loki/api/v1/{path}") + (f"?{urlencode(parameters)}" if parameters else "")
        return request(self.url, "GET" if body is None else "POST", target, body, {"Content-Type": "application/json"}, timeout=600)

    def timed(self, path: str, body: bytes | None = None, **parameters: object) -> tuple[float, bytes]:
        """Returns the seconds and the response body of a request that must succeed."""
        start = time.monotonic()
        response = self.call(path, body, **parameters)
        return time.monotonic() - start, response.checked(f"{self.name}: {path} {parameters.get('query', '')}".strip())

    def push(self, body: bytes) -> float:
        return self.timed("push", body)[0]

    def flush(self) -> None:
        self.timed("/flush", b"")

    def write_segment(self, line: str) -> None:
        self.push(json.dumps({"streams": [{"stream": {"job": "test"}, "values": [[str(time.time_ns() - SECOND), line]]}]}).encode())
        self.flush()

    def query(self, path: str, expected: int, parameters: Mapping[str, object]) -> float:
        """Returns the seconds. The number of names or lines, or the sum of all samples, must be `expected`."""
        seconds, body = self.timed(path, None, **parameters)
        if (found := _result_size(body)) != expected:
            raise ServerError(f"wrong result of {path} {parameters['query']}: {found}, expected {expected}")
        needle = re.search(r'\|= "(\w+)"$', str(parameters["query"]))
        if needle and any(needle[1] not in line for stream in json.loads(body)["data"]["result"] for _, line in stream["values"]):
            raise ServerError(f"wrong result of {path} {parameters['query']}: a line lacks the text")
        return seconds

    def metric(self, name: str) -> float:
        return sum(map(float, re.findall(rf"^{name}(?:{{.*}})? (\S+)$", self.timed("/metrics")[1].decode(), re.MULTILINE)))

    def cpu_seconds(self) -> float:
        return cpu_seconds([self._running_pid()])

    def memory_mb(self, field: str = "VmHWM") -> float:
        return memory_bytes([self._running_pid()], field) / 1e6

    def _running_pid(self) -> int:
        if self.process.poll() is not None:
            raise ServerError(f"{self.name} ended with status {self.process.returncode}")
        return self.pid


def _result_size(body: bytes) -> int:
    data = json.loads(body)["data"]
    if isinstance(data, list):
        return len(data)
    values = [value for series in data["result"] for _, value in series.get("values") or [series["value"]]]
    return len(values) if data["resultType"] == "streams" else round(sum(map(float, values)))


class Lab:
    """A bucket, a table and their nodes. All are removed at the end of the `with` block."""

    def __init__(self, program: Path, settings: Settings) -> None:
        self._program, self._directory = program, Path(tempfile.mkdtemp(prefix="sigyn-lab-"))
        self._nodes: list[Node] = []
        self.aws = FakeAWS(LOOPBACK)
        self._settings = {"storage.store": f"s3://{STORE}", "catalog.store": f"dynamodb://{TABLE}/logs", "s3.endpoint": self.aws.endpoint,
                          "catalog.endpoint": self.aws.endpoint, "limits.reject_old_samples": "false", **settings}

    def __enter__(self) -> "Lab":
        return self

    def __exit__(self, error_type: object, *_: object) -> None:
        crashed = [node.name for node in self._nodes if node.process.poll()]
        for node in self._nodes:
            node.stop(kill=True)
        self.aws.close()
        shutil.rmtree(self._directory, ignore_errors=True)
        if crashed and not error_type:
            raise ServerError(f"{', '.join(crashed)} ended with an error")

    def start(self, settings: Settings | None = None, seconds: float = 30) -> Node:
        node = Node(self._program, self._directory / f"test{len(self._nodes) + 1}", {**self._settings, **(settings or {})})
        self._nodes.append(node)
        node.await_ready(seconds)
        return node
