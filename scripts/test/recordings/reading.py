"""Turns a recording's lines into the entries that logship would send for them."""

import json
import subprocess
import tempfile
from collections import defaultdict
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import NamedTuple

from client import SECOND
from node import BINARIES
from recordings.machine import HOST_NAME
from recordings.recording import Line, Recording
from server_process import ServerError, isolated_environment


class Entry(NamedTuple):
    """Times count from the beginning of the recording."""

    # The seconds at which its last line was written.
    arrival: float
    # In nanoseconds, by which logship keeps equal lines apart.
    timestamp: int
    labels: dict[str, str]
    text: str
    metadata: dict[str, str]

    def shifted(self, seconds: float) -> "Entry":
        timestamp = self.timestamp + round(seconds * SECOND)
        return Entry(self.arrival + seconds, timestamp, self.labels, self.text, self.metadata)


def entries_of(recording: Recording) -> list[Entry]:
    """Returns them in the order of their arrival."""
    truth = recording.truth()
    began = datetime.fromisoformat(truth.began)
    sources = defaultdict(list)
    for line in recording.lines():
        sources[line.source].append(line)
    entries = []
    for source, lines in sources.items():
        origin, _, stream = source.partition(":")
        labels = {"host": HOST_NAME, "service": truth.services[origin]}
        labels |= {"stream": stream} if stream else {"filename": source}
        entries += _entries(lines, began, labels)
    return sorted(entries, key=lambda entry: entry.arrival)


def _entries(lines: list[Line], began: datetime, labels: dict[str, str]) -> Iterator[Entry]:
    arrivals = (line.written for line in lines if line.text.strip())
    origin = round(1000 * began.timestamp()) * SECOND // 1000
    for record in _dry_run(lines, began):
        timestamp = int(record["time"]) - origin
        written = [next(arrivals) for text in record["line"].split("\n") if text.strip()]
        arrival = max(written, default=timestamp / SECOND)
        yield Entry(arrival, timestamp, labels, record["line"], record.get("metadata", {}))


def _dry_run(lines: list[Line], began: datetime) -> list[dict]:
    """Docker's format tells logship when each line was written, as following a file would."""
    source = {"name": "in", "type": "file", "paths": ["in.log"], "format": "docker", "detect": True}
    config = {"targets": [{"url": "http://127.0.0.1:1"}], "sources": [source]}
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        (directory / "logship.yaml").write_text(json.dumps(config))
        with open(directory / "in.log", "w", errors="surrogateescape") as file:
            for line in lines:
                written = (began + timedelta(seconds=line.written)).astimezone(UTC)
                row = {"log": line.text + "\n", "stream": "stdout", "time": f"{written:%FT%T.%fZ}"}
                file.write(json.dumps(row, ensure_ascii=False) + "\n")
        result = subprocess.run(
            [
                BINARIES / "logship",
                "once",
                "-c",
                "logship.yaml",
                "--source",
                "in",
                "--dry-run",
                "in.log",
            ],
            cwd=directory,
            env=isolated_environment(directory) | {"TZ": "UTC"},
            capture_output=True,
        )
    if result.returncode != 0:
        raise ServerError(f"logship once failed: {result.stderr.decode(errors='replace')}")
    return [json.loads(row) for row in result.stdout.splitlines()]
