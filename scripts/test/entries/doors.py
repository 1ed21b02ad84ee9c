"""The ways in which a log reaches Sigyn: logq, logship, pushes, and the exports of other tools."""

import itertools
import json
import os
import random
import subprocess
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Any

from client import CATEGORIZED, LOKI, MINUTE, SECOND, timestamp
from entries import clock
from entries.layouts import COMPOSE_GREETING, LAYOUTS, Line
from entries.logs import Entry, Group, Log, Reading, lines_of
from entries.protocols import PROTOCOLS, Batch, Record
from node import BINARIES, Node, Settings, variables_of
from server_process import (
    LOOPBACK,
    PATIENCE,
    ServerError,
    ServerProcess,
    free_port,
    isolated_environment,
    request,
)

READERS = ["logq-file", "logq-pipe", "logship-once"]
# As in "cri/logq-pipe".
EXPORTS = [f"{layout}/{reader}" for layout in LAYOUTS for reader in READERS]
DOORS = [*READERS, *PROTOCOLS, *EXPORTS]
SETTINGS = {
    "limits.max_entries_limit_per_query": 0,
    "limits.max_line_size": 0,
}
ALL_GROUPS = ["--output", "jsonl", "--limit", "5000"]
Rows = list[dict[str, Any]]


def nanoseconds_of(text: str) -> int:
    seconds, _, fraction = text.removesuffix("Z").partition(".")
    whole = int(datetime.fromisoformat(seconds + "Z").timestamp())
    return whole * SECOND + int(fraction.ljust(9, "0"))


def groups_of(rows: Rows) -> Counter[Group]:
    """Adds up the groups of all services."""
    groups: Counter[Group] = Counter()
    for row in rows:
        fingerprint = row["term"].partition("@")[0]
        groups[Group(fingerprint, row["place"], row["title"])] += int(row["count"])
    return groups


class Doors:
    """Runs the programs in `directory`, with a server and a Firehose endpoint until `close`."""

    def __init__(self, directory: Path, settings: Settings) -> None:
        self.directory = directory
        self.environment = isolated_environment(directory) | {"TZ": "UTC"}
        self.numbers = itertools.count(1)
        self.firehose: ServerProcess | None = None
        self.server = Node(directory)
        self.server.environment = self.environment | variables_of(SETTINGS | settings)
        self.server.start()

    def close(self) -> None:
        if self.firehose:
            self.firehose.stop(kill=True)
        self.server.stop(kill=True)

    def open(self, path: Path) -> Log:
        return Log(path, lines_of(path), self.read_file("logq-file", path))

    def read(
        self, door: str, logs: Sequence[Log], seed: int = 0, rate: int | None = None
    ) -> list[Reading]:
        """`seed` selects the phase of the batches, and `rate` is that of `clock.offsets`."""
        if door in PROTOCOLS:
            phase = random.Random(f"{seed} {door}").randrange(SECOND)
            return self.push_logs(door, logs, phase, rate)
        if door == "logq-file":
            return [log.reference for log in logs]
        if door in EXPORTS:
            return [self.read_export(*door.split("/"), log=log) for log in logs]
        return [self.read_file(door, log.path) for log in logs]

    def run(self, program: str, *arguments: str | Path, stdin: bytes | None = None) -> Rows:
        """Returns the JSON lines that a program prints."""
        result = subprocess.run(
            [BINARIES / program, *arguments],
            input=stdin,
            stdin=subprocess.DEVNULL if stdin is None else None,
            env=self.environment | {"LOKI_ADDR": self.server.url},
            capture_output=True,
            timeout=PATIENCE,
            check=False,
        )
        has_no_results = program == "logq" and result.returncode == 1
        if result.returncode != 0 and not has_no_results:
            message = result.stderr.decode(errors="replace")[-1000:]
            raise ServerError(f"{program} {arguments} exits with {result.returncode}: {message}")
        return [json.loads(row.decode(errors="replace")) for row in result.stdout.splitlines()]

    def new_service(self) -> str:
        return f"shop{next(self.numbers)}"

    def read_file(self, reader: str, path: Path) -> Reading:
        if reader == "logship-once":
            return self.ship(path)
        stdin = path.read_bytes() if reader == "logq-pipe" else None
        files = [path] if stdin is None else []
        rows = self.run("logq", "--output", "jsonl", "", *files, stdin=stdin)
        entries = [
            Entry(nanoseconds_of(row["timestamp"]), row["line"], row["labels"]["detected_level"])
            for row in rows
        ]
        groups = groups_of(self.run("logq", "errors", *ALL_GROUPS, *files, stdin=stdin))
        return Reading(entries, groups)

    def ship(self, path: Path) -> Reading:
        """Takes the order of the entries from a dry run, and their levels from the server."""
        service = self.new_service()
        command = ["once", "--label", f"service_name={service}"]
        printed = self.run("logship", *command, "--dry-run", path)
        self.run("logship", *command, "--target", self.server.url, path)
        times = [int(row["time"]) for row in printed]
        stored = self.stored(service, min(times, default=0), max(times, default=0))
        positions: dict[tuple[int, str], int] = {}
        for position, row in enumerate(printed):
            positions[int(row["time"]), row["line"]] = position
        stored.entries.sort(key=lambda entry: positions.get((entry.time, entry.text), -1))
        return stored

    def stored(self, service: str, first: int, last: int) -> Reading:
        """Returns what the server has of a service, from a minute before to one after the times."""
        selector = f'{{service_name="{service}"}}'
        start, end = max(first - MINUTE, 1), last + MINUTE
        query = {"query": selector, "direction": "forward", "limit": 10**7}
        response = self.server.get(LOKI + "query_range", CATEGORIZED, start=start, end=end, **query)
        entries = [
            Entry(int(time), line, labels["structuredMetadata"]["detected_level"])
            for stream in response["data"]["result"]
            for time, line, labels in stream["values"]
        ]
        # Entries with equal times stay in the server's order.
        entries.sort(key=lambda entry: entry.time)
        time_range = ["--from", timestamp(start), "--to", timestamp(end)]
        groups = groups_of(self.run("logq", "errors", selector, *time_range, *ALL_GROUPS))
        return Reading(entries, groups)

    def read_export(self, name: str, reader: str, log: Log) -> Reading:
        layout = LAYOUTS[name]
        times = clock.written_times(log)
        path = self.directory / f"export{next(self.numbers)}" / layout.file_name
        path.parent.mkdir()
        path.write_bytes(layout.wrap([Line(*pair) for pair in zip(times, log.lines)]).encode())
        # A line with only a time of day gets its date from the file.
        os.utime(path, ns=(log.path.stat().st_mtime_ns,) * 2)
        reading = self.read_file(reader, path)
        path.unlink()
        entries = [entry for entry in reading.entries if entry.text != COMPOSE_GREETING]
        if layout.is_newest_first and entries and entries[0].time > entries[-1].time:
            entries.reverse()
        return replace(
            reading,
            entries=entries,
            line_times=times if layout.resolution else None,
            resolution=layout.resolution or 1,
            keeps_white_space=False,
        )

    def push_logs(
        self, protocol: str, logs: Sequence[Log], phase: int, rate: int | None
    ) -> list[Reading]:
        """Pushes all logs at once, each as a service."""
        offsets = [clock.offsets(log, rate) for log in logs]
        end = clock.recent_time()
        start = end - max(each[-1] for each in offsets) // SECOND * SECOND
        streams = []
        for log, each in zip(logs, offsets):
            service = self.new_service()
            streams.append([Record(start + at, service, text) for at, text in zip(each, log.lines)])
        self.push(protocol, clock.batches(itertools.chain(*streams), phase))
        readings = []
        for records in streams:
            numbers = [clock.batch_number(record.time, phase) for record in records]
            starts = {at for at in range(1, len(numbers)) if numbers[at] != numbers[at - 1]}
            stored = self.stored(records[0].service, start, end)
            readings.append(replace(stored, batch_starts=frozenset(starts), resolution=None))
        return readings

    def push(self, protocol: str, batches: Iterable[Batch]) -> None:
        url = self.firehose_url() if protocol == "firehose" else self.server.url
        for batch in batches:
            path, body, headers = PROTOCOLS[protocol](batch)
            response = request(url, "POST", path, body, headers, PATIENCE).checked(protocol)
            if b'"errors":true' in response or b"rejectedLogRecords" in response:
                raise ServerError(f"{protocol} rejects lines: {response[:1000]!r}")

    def firehose_url(self) -> str:
        """Starts logship with the source of docs/how-to/aws.md, unless it runs."""
        if self.firehose is None:
            address = f"{LOOPBACK}:{free_port()}"
            config = {
                "state_dir": str(self.directory / "firehose"),
                "targets": [{"url": self.server.url}],
                "sources": [{"type": "firehose", "listen": address}],
            }
            path = self.directory / "firehose.yaml"
            path.write_text(json.dumps(config))
            command: list[str | Path] = [BINARIES / "logship", "run", "--config", path]
            log = self.directory / "firehose.log"
            self.firehose = ServerProcess(command, f"http://{address}", log, self.environment)
            self.firehose.await_ready(path="/")
        return self.firehose.url
