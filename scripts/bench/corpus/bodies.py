"""Push bodies: NAME.bin holds them back to back, and NAME.idx has a JSON array for each."""
import gzip
import json
from collections import defaultdict
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from push_encoding import loki_entry, loki_stream, snappy

from .context import Batch
from .parameters import HOSTS
from .streams import Streams

RAW_BYTES_PER_BODY = 1 << 20


class Body(NamedTuple):
    offset: int
    size: int
    raw_bytes: int
    entries: int
    agent: int
    last_time: int


def read_index(path: Path) -> list[Body]:
    return [Body(*json.loads(line)) for line in path.read_text().splitlines()]


@dataclass
class _Buffer:
    """The entries that an agent has not sent yet, by stream."""

    entries: dict[int, list[tuple[int, str]]] = field(default_factory=lambda: defaultdict(list))
    raw_bytes: int = 0
    last_time: int = 0


class _BodyFile:
    def __init__(self, path: Path, files: ExitStack) -> None:
        self._data = files.enter_context(path.with_suffix(".bin").open("wb"))
        self._index = files.enter_context(path.with_suffix(".idx").open("w"))
        self.totals = {"bodies": 0, "bytes": 0, "raw": 0, "entries": 0}

    def add(self, data: bytes, agent: int, buffer: _Buffer) -> None:
        body = Body(self.totals["bytes"], len(data), buffer.raw_bytes, sum(map(len, buffer.entries.values())), agent, buffer.last_time)
        self._data.write(data)
        self._index.write(json.dumps(body) + "\n")
        for name, amount in zip(self.totals, (1, body.size, body.raw_bytes, body.entries)):
            self.totals[name] += amount


class BodyWriter:
    """Batches entries as one agent for each host would. The first `json_bytes` are also written as JSON."""

    def __init__(self, directory: Path, streams: Streams, json_bytes: int, files: ExitStack) -> None:
        self._streams, self._json_bytes = streams, json_bytes
        self.protobuf, self.json = _BodyFile(directory / "push-proto", files), _BodyFile(directory / "push-json", files)
        self._buffers = [_Buffer() for _ in range(HOSTS)]

    def add(self, times: Sequence[int], batch: Batch) -> None:
        for time, stream, line in zip(times, batch.streams, batch.lines):
            agent = self._streams.agents[stream]
            buffer = self._buffers[agent]
            buffer.entries[stream].append((time, line))
            buffer.raw_bytes += len(line.encode()) + 1
            buffer.last_time = time
            if buffer.raw_bytes >= RAW_BYTES_PER_BODY:
                self._flush(agent)

    def finish(self) -> None:
        for agent, buffer in enumerate(self._buffers):
            if buffer.entries:
                self._flush(agent)

    def _flush(self, agent: int) -> None:
        buffer, self._buffers[agent] = self._buffers[agent], _Buffer()
        streams = [(self._streams.labels[stream], entries) for stream, entries in buffer.entries.items()]
        message = b"".join(loki_stream(sorted(labels.items()), [loki_entry(*entry) for entry in entries]) for labels, entries in streams)
        self.protobuf.add(snappy(message), agent, buffer)
        if self.json.totals["raw"] < self._json_bytes:
            values = [{"stream": labels, "values": [[str(time), line] for time, line in entries]} for labels, entries in streams]
            self.json.add(gzip.compress(json.dumps({"streams": values}, separators=(",", ":")).encode(), 6, mtime=0), agent, buffer)
