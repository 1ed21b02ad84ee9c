"""Encodes a batch of lines for each push protocol."""

import base64
import gzip
import hashlib
import json
from collections import defaultdict
from collections.abc import Callable, Hashable, Sequence
from typing import NamedTuple, TypeVar

from client import LOKI, timestamp
from push_encoding import loki_entry, loki_stream, snappy

Key = TypeVar("Key", bound=Hashable)
JSON = {"Content-Type": "application/json"}


class Record(NamedTuple):
    time: int  # nanoseconds
    service: str
    text: str
    # The tasks of a service share a stream, as with the ECS guide.
    task: str = "task-1"


Batch = Sequence[Record]


class Request(NamedTuple):
    path: str
    body: bytes
    headers: dict[str, str]


def grouped(batch: Batch, key: Callable[[Record], Key]) -> dict[Key, list[Record]]:
    groups = defaultdict(list)
    for record in batch:
        groups[key(record)].append(record)
    return groups


def by_service(batch: Batch) -> dict[str, list[Record]]:
    return grouped(batch, lambda record: record.service)


def loki_json(batch: Batch) -> Request:
    streams = [
        {
            "stream": {"service_name": service},
            "values": [[str(time), text, {"task": task}] for time, _, text, task in records],
        }
        for service, records in by_service(batch).items()
    ]
    return Request(LOKI + "push", json.dumps({"streams": streams}).encode(), JSON)


def loki_protobuf(batch: Batch) -> Request:
    streams = [
        loki_stream(
            [("service_name", service)],
            [loki_entry(time, text, [("task", task)]) for time, _, text, task in records],
        )
        for service, records in by_service(batch).items()
    ]
    headers = {"Content-Type": "application/x-protobuf"}
    return Request(LOKI + "push", snappy(b"".join(streams)), headers)


def otlp(batch: Batch) -> Request:
    def attributes(key: str, value: str) -> dict[str, object]:
        return {"attributes": [{"key": key, "value": {"stringValue": value}}]}

    def log_record(record: Record) -> dict[str, object]:
        fields = {"timeUnixNano": str(record.time), "body": {"stringValue": record.text}}
        return attributes("task", record.task) | fields

    resources = [
        {
            "resource": attributes("service.name", service),
            "scopeLogs": [{"logRecords": [log_record(record) for record in records]}],
        }
        for service, records in by_service(batch).items()
    ]
    return Request("/otlp/v1/logs", json.dumps({"resourceLogs": resources}).encode(), JSON)


def bulk(batch: Batch) -> Request:
    rows: list[object] = []
    for time, service, text, task in batch:
        rows.append({"create": {"_index": "logs"}})
        rows.append(
            {"@timestamp": timestamp(time), "service.name": service, "task": task, "message": text}
        )
    body = "".join(json.dumps(row) + "\n" for row in rows).encode()
    return Request("/elasticsearch/_bulk", body, {"Content-Type": "application/x-ndjson"})


def firehose(batch: Batch) -> Request:
    """Encodes a CloudWatch Logs subscription, with a log group for each service."""
    records = []
    for (service, task), lines in grouped(batch, lambda line: (line.service, line.task)).items():
        events = [
            {"id": f"{line.time:056}", "timestamp": line.time // 10**6, "message": line.text}
            for line in lines
        ]
        message = {
            "messageType": "DATA_MESSAGE",
            "owner": "123456789012",
            "logGroup": service,
            "logStream": task,
            "subscriptionFilters": ["logship"],
            "logEvents": events,
        }
        data = gzip.compress(json.dumps(message).encode(), compresslevel=1, mtime=0)
        records.append({"data": base64.b64encode(data).decode()})
    identifier = hashlib.sha256(json.dumps(records).encode()).hexdigest()[:32]
    body = {"requestId": identifier, "timestamp": batch[-1].time // 10**6, "records": records}
    return Request("/", json.dumps(body).encode(), JSON | {"X-Amz-Firehose-Request-Id": identifier})


PROTOCOLS = {
    "loki-json": loki_json,
    "loki-protobuf": loki_protobuf,
    "otlp": otlp,
    "bulk": bulk,
    "firehose": firehose,
}
