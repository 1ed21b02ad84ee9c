"""The push bodies of a shape."""
import gzip
import itertools
import struct
from collections import defaultdict
from collections.abc import Iterable, Iterator

from push_encoding import field, loki_entry, loki_stream, snappy

from .model import Entry, Pairs, Shape, as_json

PUSH_HEADERS = {
    "protobuf": {"Content-Type": "application/x-protobuf"},
    "otlp": {"Content-Type": "application/x-protobuf", "Content-Encoding": "gzip"},
    "json": {"Content-Type": "application/json"},
    "json-gzip": {"Content-Type": "application/json", "Content-Encoding": "gzip"},
}


def otlp_resource(stream: Pairs, entries: list[Entry]) -> bytes:
    def attributes(tag: int, pairs: Iterable[tuple[str, str]]) -> bytes:
        return b"".join(field(tag, field(1, k) + field(2, field(1, v))) for k, v in pairs)

    records = (field(2, struct.pack("<BQ", 9, e.time) + field(5, field(1, e.line)) + attributes(6, e.metadata)) for e in entries)
    return field(1, field(1, attributes(1, ((k.replace("_", "."), v) for k, v in stream))) + field(2, b"".join(records)))


def encode(wire: str, streams: dict[Pairs, list[Entry]]) -> bytes:
    if wire == "protobuf":
        return snappy(b"".join(loki_stream(s, (loki_entry(e.time, e.line) for e in rows)) for s, rows in streams.items()))
    if wire == "otlp":
        return gzip.compress(b"".join(itertools.starmap(otlp_resource, streams.items())), 3)
    body = as_json({"streams": [{"stream": dict(s), "values": [[str(e.time), e.line] for e in rows]} for s, rows in streams.items()]})
    return gzip.compress(body.encode(), 3) if wire == "json-gzip" else body.encode()


def push_bodies(shape: Shape) -> Iterator[bytes]:
    streams: dict[Pairs, list[Entry]] = defaultdict(list)
    size = 0
    for entry in shape.entries:
        streams[entry.labels].append(entry)
        size += len(entry.line) + 30 * len(entry.metadata)
        if size >= shape.push_bytes or entry is shape.entries[-1]:
            yield encode(shape.wire, streams)
            streams.clear()
            size = 0
