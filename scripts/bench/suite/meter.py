"""A store's anonymous memory and disk usage, and the CPU of other processes."""
import contextlib
import os
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import TypedDict

from log_stores import Store
from processes import machine_cpu_seconds


class AnonymousPeak:
    """Samples a store's anonymous memory during a `with` block. The kernel's own peak includes mapped files."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._closed = threading.Event()
        self.megabytes = 0.0

    def __enter__(self) -> "AnonymousPeak":
        threading.Thread(target=self._sample, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self._closed.set()

    def _sample(self) -> None:
        while not self._closed.wait(0.2):
            self.megabytes = max(self.megabytes, self._store.megabytes("RssAnon"))


class Noise:
    """Measures the CPU usage of everything but the store and this script."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._start, self._before = time.monotonic(), self._foreign_cpu()

    def _foreign_cpu(self) -> float:
        return machine_cpu_seconds() - self._store.cpu() - sum(os.times()[:4])

    def cores(self) -> float:
        return round(max(self._foreign_cpu() - self._before, 0) / max(time.monotonic() - self._start, 1e-3), 2)


class DiskUsage(TypedDict):
    bytes: int
    alloc: int
    wal: int
    data: int  # without the WAL
    files: int


def _files(directory: Path) -> Iterator[Path]:
    return (Path(parent, name) for parent, _, names in os.walk(directory) for name in names)


def disk_usage(directory: Path) -> DiskUsage:
    usage = DiskUsage(bytes=0, alloc=0, wal=0, data=0, files=0)
    for path in _files(directory):
        # A running store may delete the file meanwhile.
        with contextlib.suppress(FileNotFoundError):
            status = path.stat()
            usage["files"] += 1
            usage["bytes"] += status.st_size
            usage["alloc"] += status.st_blocks * 512
            if "wal" in path.relative_to(directory).parts:
                usage["wal"] += status.st_size
    usage["data"] = usage["bytes"] - usage["wal"]
    return usage


def evict(directory: Path) -> None:
    """Drops the clean pages of these files from the page cache."""
    for path in _files(directory):
        with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
