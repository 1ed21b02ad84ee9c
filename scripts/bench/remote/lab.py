"""Cluster nodes on an in-memory S3 and DynamoDB."""
import json
import re
import shutil
import tempfile
import time
from collections.abc import Mapping
from pathlib import Path

from client import LOKI
from fake_aws import FakeAWS
from node import Node, variables_of
from processes import cpu_seconds, memory_bytes
from server_process import LOOPBACK, Response, ServerError, free_port

Settings = Mapping[str, str]

STORE, TABLE = "bucket/logs", "sigyn"
# As in config/sigyn.cluster.yaml. The number of threads is fixed so that machines can be compared.
CLUSTER = {"storage.head_max": "32MiB", "storage.head_age_max": "2m", "query.threads": "4", "limits.query_timeout": "10m"}
NO_MERGES = {"storage.merge_segments_min": "1000", "storage.merge_max": "1MiB"}
NO_WAIT = {"wal.object_interval": "1ms"}


class MeasuredNode(Node):
    """Its name is also its AWS access key."""

    def __init__(self, program: Path, directory: Path, name: str, settings: Settings) -> None:
        super().__init__(directory, name, program.parent)
        self.timeout = 600
        self.environment.update(AWS_ACCESS_KEY_ID=name, AWS_SECRET_ACCESS_KEY="test", AWS_REGION="us-east-1")
        self.environment.update(variables_of({"cluster.listen": f"{LOOPBACK}:{free_port()}", **settings}))

    def call(self, path: str, body: bytes | None = None, **parameters: object) -> Response:
        """Sends a request below /loki/api/v1/, a POST if there is a body."""
        return self.send("GET" if body is None else "POST", LOKI + path, body, {"Content-Type": "application/json"}, **parameters)

    def timed(self, path: str, body: bytes | None = None, **parameters: object) -> tuple[float, bytes]:
        """Returns the seconds and the response body of a request that must succeed."""
        start = time.monotonic()
        response = self.call(path, body, **parameters)
        return time.monotonic() - start, response.checked(f"{self.name}: {path} {parameters.get('query', '')}".strip())

    def timed_push(self, body: bytes) -> float:
        return self.timed("push", body)[0]

    def write_segment(self, line: str) -> None:
        self.push_line(line).checked("a push")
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

    def cpu_seconds(self) -> float:
        return cpu_seconds([self._running_pid()])

    def memory_mb(self, field: str = "VmHWM") -> float:
        return memory_bytes([self._running_pid()], field) / 1e6

    def _running_pid(self) -> int:
        if not self.is_running:
            raise ServerError(f"{self.name} ended with status {self.process.returncode}")
        return self.process.pid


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
        self._nodes: list[MeasuredNode] = []
        self.aws = FakeAWS(LOOPBACK)
        self._settings = {"storage.store": f"s3://{STORE}", "catalog.store": f"dynamodb://{TABLE}/logs", "s3.endpoint": self.aws.endpoint,
                          "catalog.endpoint": self.aws.endpoint, "limits.reject_old_samples": "false", **settings}

    def __enter__(self) -> "Lab":
        return self

    def __exit__(self, error_type: object, *_: object) -> None:
        crashed = [node.name for node in self._nodes if node.process.poll()]
        for node in self._nodes:
            if node.is_running:
                node.stop(kill=True)
        self.aws.close()
        shutil.rmtree(self._directory, ignore_errors=True)
        if crashed and not error_type:
            raise ServerError(f"{', '.join(crashed)} ended with an error")

    def start(self, settings: Settings | None = None) -> MeasuredNode:
        node = MeasuredNode(self._program, self._directory, f"test{len(self._nodes) + 1}", {**self._settings, **(settings or {})})
        self._nodes.append(node)
        node.start()
        return node
