"""Measures the CPU that the same `_bulk` requests cost in Sigyn and in VictoriaLogs, until they are flushed and the store has stopped.

The lines are those of the standard benchmark, in documents of two sizes: with a few ECS fields, and with those that Filebeat adds in
Kubernetes. Exits 1 if a store has not stored every document.
"""

import argparse
import gzip
import json
import sys
import tempfile
import urllib.parse
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import NamedTuple

from corpus import Parameters
from corpus.bodies import read_index
from log_stores import Sigyn, Store, VictoriaLogs, existing_program, sigyn_in
from server_process import Connection
from suite.dataset import Dataset
from suite.results import Json

DOCUMENTS_PER_REQUEST = 1600  # Filebeat's default
HEADERS = {"Content-Type": "application/x-ndjson"}
ACTION = '{"create":{"_index":"logs"}}'
STREAM_FIELDS = "service.name,host.name,kubernetes.namespace,kubernetes.container.name"
VLOGS_BULK = f"/insert/elasticsearch/_bulk?_msg_field=message&_time_field=@timestamp&_stream_fields={STREAM_FIELDS}"


class Entry(NamedTuple):
    labels: dict[str, str]
    nanoseconds: int
    line: str


def entries(dataset: Dataset) -> Iterator[Entry]:
    bodies = (dataset.directory / "push-json.bin").read_bytes()
    for body in read_index(dataset.directory / "push-json.idx"):
        for stream in json.loads(gzip.decompress(bodies[body.offset : body.offset + body.size]))["streams"]:
            yield from (Entry(stream["stream"], int(value[0]), value[1]) for value in stream["values"] if value[1])


def small_document(entry: Entry, number: int) -> Json:
    time = datetime.fromtimestamp(entry.nanoseconds / 1e9, UTC).isoformat(timespec="milliseconds")
    return {
        "@timestamp": time.replace("+00:00", "Z"),
        "message": entry.line,
        "service": {"name": entry.labels.get("app", "app")},
        "host": {"name": entry.labels.get("pod", "host")},
        "log": {"offset": number * 200},
    }


def filebeat_document(entry: Entry, number: int) -> Json:
    app, pod = entry.labels.get("app", "app"), entry.labels.get("pod", "pod")
    return small_document(entry, number) | {
        "log": {"offset": number * 200, "file": {"path": f"/var/log/containers/{pod}.log"}},
        "stream": "stdout",
        "input": {"type": "container"},
        "ecs": {"version": "8.0.0"},
        "agent": {"name": "node-1", "type": "filebeat", "version": "8.19.0", "id": "5f0c1c52-9a55-4d0b-8f0e-3f6f2d7b1a10"},
        "container": {"runtime": "containerd", "image": {"name": f"registry.example/{app}:1.0"}},
        "kubernetes": {
            "namespace": entry.labels.get("namespace", "default"),
            "pod": {"name": pod, "ip": "10.0.0.7"},
            "node": {"name": "node-1"},
            "container": {"name": app},
            "labels": {"app": app},
        },
    }


def request_bodies(corpus: list[Entry], document: Callable[[Entry, int], Json]) -> list[bytes]:
    items = [f"{ACTION}\n{json.dumps(document(entry, n), separators=(',', ':'), ensure_ascii=False)}\n" for n, entry in enumerate(corpus)]
    return ["".join(items[start : start + DOCUMENTS_PER_REQUEST]).encode() for start in range(0, len(items), DOCUMENTS_PER_REQUEST)]


def stored_count(store: Store, corpus: list[Entry]) -> int:
    if isinstance(store, VictoriaLogs):
        path = "/select/logsql/query?" + urllib.parse.urlencode({"query": "* | stats count() n"})
        return int(json.loads(store.call(path))["n"])
    times = [entry.nanoseconds // 10**9 for entry in corpus]
    query = f'sum(count_over_time({{index="logs"}}[{max(times) - min(times) + 4}s]))'
    path = "/loki/api/v1/query?" + urllib.parse.urlencode({"query": query, "time": max(times) + 2})
    return int(json.loads(store.call(path))["data"]["result"][0]["value"][1])


def ingest_cpu(store: Store, bodies: list[bytes]) -> float:
    path = VLOGS_BULK if isinstance(store, VictoriaLogs) else "/elasticsearch/_bulk"
    store.clear()
    with store.running():
        before = store.cpu()
        with Connection(store.url) as connection:
            for body in bodies:
                connection.request("POST", path, body, HEADERS).checked(path)
        store.settle()
    return store.cpu_at_exit - before


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binaries", type=sigyn_in, required=True, dest="sigyn")
    parser.add_argument("--vlogs-bin", type=existing_program)
    parser.add_argument("--megabytes", type=int, default=60, help="of lines")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        work = Path(directory)
        size = arguments.megabytes * 10**6
        corpus = list(entries(Dataset.prepare(work / "corpus", Parameters(size=size, json_bytes=size))))
        stores: list[Store] = [Sigyn(arguments.sigyn, work)]
        if arguments.vlogs_bin:
            stores.append(VictoriaLogs(arguments.vlogs_bin, work, keeps_lines=True))
        for shape, document in (("small", small_document), ("filebeat", filebeat_document)):
            bodies = request_bodies(corpus, document)
            megabytes = sum(map(len, bodies)) / 1e6
            for store in stores:
                cpu = ingest_cpu(store, bodies)
                print(f"{shape:9}{store.name:6}{cpu:7.2f} CPU s for {len(corpus)} documents, {megabytes:.0f} MB", flush=True)
                with store.running():
                    count = stored_count(store, corpus)
                if count != len(corpus):
                    print(f"{store.name} has stored {count} documents", file=sys.stderr)
                    return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
