"""Reads log files with logship, repeats them, and encodes the pushes."""

import json
import math
import random
import re
import subprocess
import time
from collections import defaultdict
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from push_encoding import SECOND, loki_entry, loki_stream, snappy
from server_process import isolated_environment

DAY = 86400 * SECOND
SPAN = 3000 * SECOND  # Sigyn does not merge large segments across more than an hour
FLUSHES = 8
PUSH_BYTES = 10**6
LONG_NUMBER = re.compile(r"[0-9a-fA-F]{5,}")


class InputError(Exception):
    """The folder cannot be measured."""


class Entry(NamedTuple):
    file: int
    copy: int
    line: str
    metadata: dict[str, str]


def read_file(logship: Path, path: Path, number: int, home: Path) -> Iterator[Entry]:
    command = [str(logship), "once", "--dry-run", str(path.absolute())]
    result = subprocess.run(command, capture_output=True, env=isolated_environment(home))
    if result.returncode:
        raise InputError(f"cannot read {path}: {result.stderr.decode(errors='replace').strip()}")
    for text in result.stdout.splitlines():
        record = json.loads(text.decode(errors="replace"))
        metadata = record.get("metadata", {})
        metadata.pop("filename", None)  # the stream identifies the file
        yield Entry(number, 0, record["line"], metadata)


def read_folder(logship: Path, folder: Path, home: Path) -> list[Entry]:
    """Interleaves the files, as if all were written during the same time."""
    if not folder.is_dir():
        raise InputError(f'invalid folder "{folder}": expected a directory with log files')
    placed: list[tuple[float, Entry]] = []
    for number, path in enumerate(sorted(filter(Path.is_file, folder.rglob("*")))):
        entries = list(read_file(logship, path, number, home))
        placed += [(index / len(entries), entry) for index, entry in enumerate(entries)]
    if not any(entry.line for _, entry in placed):
        raise InputError(f"cannot measure {folder}: it has no log lines")
    placed.sort(key=lambda pair: pair[0])
    return [entry for _, entry in placed]


def varied(entries: Sequence[Entry], copy: int) -> Iterator[Entry]:
    """Permutes the digits of IDs and long numbers. Dates, statuses and levels stay valid."""
    digits = "123456789"
    permutation = str.maketrans(digits, "".join(random.Random(copy).sample(digits, len(digits))))

    def vary(text: str) -> str:
        return LONG_NUMBER.sub(lambda match: match[0].translate(permutation), text)

    for entry in entries:
        metadata = {name: vary(value) for name, value in entry.metadata.items()}
        yield Entry(entry.file, copy, vary(entry.line), metadata)


class Logs:
    """Whole copies of the entries, with distinct timestamps in a past day, which can be merged."""

    def __init__(self, originals: Sequence[Entry], megabytes_min: float) -> None:
        megabytes = sum(len(entry.line.encode()) for entry in originals) / 1e6
        self.originals = originals
        self.copies = max(1, math.ceil(megabytes_min / megabytes))
        self.megabytes = megabytes * self.copies
        self.entries = list(originals)
        for copy in range(1, self.copies):
            self.entries += varied(originals, copy)
        self.start = (time.time_ns() // DAY - 2) * DAY
        # Whole milliseconds if possible, as in most logs: finer timestamps take more disk.
        step = SPAN // len(self.entries)
        self.step = step - step % 10**6 or step

    def time(self, index: int) -> int:
        return self.start + index * self.step

    def pushes(self, levels: Sequence[str] = ()) -> list[bytes]:
        """`levels` has the level of each original entry, for a store that does not detect it."""
        count = FLUSHES * math.ceil(self.megabytes * 1e6 / PUSH_BYTES / FLUSHES)
        cuts = [len(self.entries) * part // count for part in range(count + 1)]
        parts = filter(None, map(range, cuts, cuts[1:]))
        return [self._push(part, levels) for part in parts]

    def _push(self, indexes: range, levels: Sequence[str]) -> bytes:
        streams = defaultdict(list)
        for index in indexes:
            file, copy, line, metadata = self.entries[index]
            if levels:
                metadata = metadata | {"detected_level": levels[index % len(levels)]}
            labels = (("copy", str(copy)), ("file", str(file)), ("job", "files"))
            streams[labels].append(loki_entry(self.time(index), line, metadata.items()))
        return snappy(b"".join(map(loki_stream, streams, streams.values())))
