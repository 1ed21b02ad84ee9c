"""The log router of the ECS guide's task: Fluent Bit, or a stand-in that sends the same pushes."""

import base64
import json
import socket
import struct
import time
from collections import defaultdict
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event, Lock

from client import LOKI, SECOND
from drill.log_driver import LogRecord
from manual.pages import block
from server_process import LOOPBACK, ServerProcess, request, until

TASK_ID = "5e1f0c7a9b3d4e26a8c04f71d2b96e35"
# The keys that FireLens adds to each record.
TASK_KEYS = {
    "ecs_cluster": "prod",
    "ecs_task_arn": f"arn:aws:ecs:eu-central-1:123456789012:task/prod/{TASK_ID}",
    "ecs_task_definition": "shop:1",
}
# Fluent Bit's flush interval, which FireLens does not change, and its shortest back-off.
FLUSH_SECONDS = 1
RETRY_SECONDS = 5

# The log driver's options, by the name of the container.
Outputs = dict[str, dict[str, str]]


def guide_outputs(containers: Iterable[str], port: int, token: str) -> Outputs:
    """Returns the guide's options, with each container's service name and a server on loopback."""
    _, example = json.loads(block("how-to/ecs.md", "json"))["containerDefinitions"]
    driver = example["logConfiguration"]
    options = driver["options"] | {secret["name"]: token for secret in driver["secretOptions"]}
    options |= {"host": LOOPBACK, "port": str(port), "tls": "off"}
    return {
        name: options | {"labels": options["labels"].replace(f"={example['name']}", f"={name}")}
        for name in containers
    }


def driver_keys(container: str, record: LogRecord) -> dict[str, str]:
    """Returns the keys that the log driver sends beside `log`."""
    keys = {"container_id": f"{TASK_ID}-1", "container_name": container, "source": record.source}
    return keys | record.partial_keys


class FluentBit:
    """Runs with the configuration that FireLens generates. `start` runs a named program."""

    name = "Fluent Bit"

    def __init__(self, outputs: Outputs, directory: Path, start: Callable[..., ServerProcess]):
        path = str(directory / "fluent.sock")
        lines = ["[INPUT]", "  Name forward", f"  unix_path {path}"]
        lines += ["[FILTER]", "  Name record_modifier", "  Match *"]
        lines += [f"  Record {name} {value}" for name, value in TASK_KEYS.items()]
        for container, options in outputs.items():
            lines += ["[OUTPUT]", f"  Match {container}-firelens*"]
            lines += [f"  {name} {value}" for name, value in options.items()]
        config = directory / "fluent-bit.conf"
        config.write_text("\n".join(lines) + "\n")

        self.process = start("fluent-bit", "fluent-bit", "-c", config)
        self._lock = Lock()
        self._connection = socket.socket(socket.AF_UNIX)
        until(lambda: self._connection.connect_ex(path) == 0, "Fluent Bit listens")

    def send(self, container: str, record: LogRecord) -> None:
        """Writes one message of the forward protocol, in MessagePack."""
        keys = {name: value.encode() for name, value in driver_keys(container, record).items()}
        keys["log"] = record.text
        message = b"\x93" + _packed(f"{container}-firelens-{TASK_ID}".encode())
        message += struct.pack(">BBII", 0xD7, 0, *divmod(record.nanoseconds, SECOND))
        message += struct.pack(">BH", 0xDE, len(keys))
        message += b"".join(_packed(name.encode()) + _packed(value) for name, value in keys.items())
        with self._lock:
            self._connection.sendall(message)

    def close(self) -> None:
        self._connection.close()


class StandIn:
    """Pushes each container's records once a second, and repeats a push that has failed.

    It accepts only valid UTF-8, whereas Fluent Bit replaces or drops other bytes.
    """

    name = "a stand-in for Fluent Bit"

    def __init__(self, outputs: Outputs) -> None:
        self._outputs = outputs
        self._lock = Lock()
        self._chunks: dict[str, list[object]] = defaultdict(list)
        self._closed = Event()
        self._thread = ThreadPoolExecutor(1)
        self._flushes = self._thread.submit(self._flush_until_closed)

    def send(self, container: str, record: LogRecord) -> None:
        options = self._outputs[container]
        keys = driver_keys(container, record) | TASK_KEYS
        if kept := keys.keys() - options["remove_keys"].split(", "):
            raise ValueError(f"the stand-in cannot send the keys {kept} in a line")
        metadata = _resolved(options["structured_metadata"], keys)
        value = [str(record.nanoseconds), record.text.decode(), metadata]
        # Fluent Bit repeats the stream for each record if a label depends on the record.
        stream = {"stream": _resolved(options["labels"], keys), "values": [value]}
        with self._lock:
            self._chunks[container].append(stream)

    def close(self) -> None:
        self._closed.set()
        self._flushes.result()
        self._thread.shutdown()

    def _flush_until_closed(self) -> None:
        pending: list[tuple[float, str, list[object]]] = []
        while not self._closed.wait(FLUSH_SECONDS):
            now = time.monotonic()
            with self._lock:
                pending += [(now, container, chunk) for container, chunk in self._chunks.items()]
                self._chunks.clear()
            due = [push for push in pending if push[0] <= now]
            pending = [push for push in pending if push[0] > now]
            for _, container, chunk in due:
                if not self._push(self._outputs[container], chunk):
                    pending.append((now + RETRY_SECONDS, container, chunk))

    def _push(self, options: dict[str, str], chunk: list[object]) -> bool:
        """Returns false if Fluent Bit would repeat the push."""
        login = base64.b64encode(f"{options['http_user']}:{options['http_passwd']}".encode())
        headers = {"Authorization": f"Basic {login.decode()}", "Content-Type": "application/json"}
        url = f"http://{options['host']}:{options['port']}"
        body = json.dumps({"streams": chunk}).encode()
        response = request(url, "POST", LOKI + "push", body, headers)
        return response.is_success or response.status == 400


def _packed(text: bytes) -> bytes:
    return struct.pack(">BI", 0xDB, len(text)) + text


def _resolved(option: str, keys: dict[str, str]) -> dict[str, str]:
    """Evaluates `name=value, name=$key`, and omits a name whose key the record lacks."""
    pairs = {}
    for pair in option.split(", "):
        name, value = pair.split("=")
        pairs[name] = keys.get(value[1:], "") if value.startswith("$") else value
    return {name: value for name, value in pairs.items() if value}
