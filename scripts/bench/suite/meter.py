"""Resource usage of a store's processes and of its data directory."""
import contextlib
import os
import threading
import time
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import TypedDict

from processes import cpu_seconds, io_bytes, is_alive, machine_cpu_seconds, memory_bytes, process_tree


class Meter:
    """Watches a process tree, and samples its anonymous memory until `close`."""

    def __init__(self, pid: int) -> None:
        self._root, self._pids = pid, process_tree(pid)
        self.peak_anonymous = 0
        self._closed = threading.Event()
        threading.Thread(target=self._sample, daemon=True).start()

    def _sample(self) -> None:
        listed = time.monotonic()
        while not self._closed.wait(0.2):
            self.peak_anonymous = max(self.peak_anonymous, self.memory("RssAnon"))
            if time.monotonic() - listed > 2:
                self._pids, listed = process_tree(self._root), time.monotonic()

    def close(self) -> None:
        self._closed.set()

    def is_alive(self) -> bool:
        return is_alive(self._root)

    def cpu(self) -> float:
        return cpu_seconds(self._pids)

    def memory(self, field: str = "VmHWM") -> int:
        return memory_bytes(self._pids, field)

    def io(self) -> tuple[int, int]:
        return io_bytes(self._pids, "read_bytes"), io_bytes(self._pids, "write_bytes")


class Noise:
    """Measures the CPU usage of everything but the store and this script."""

    def __init__(self, meter: Meter) -> None:
        self._meter = meter
        self._start, self._before = time.monotonic(), self._foreign_cpu()

    def _foreign_cpu(self) -> float:
        return machine_cpu_seconds() - self._meter.cpu() - sum(os.times()[:4])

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


def disk_usage(directory: Path, wal_names: Collection[str] = ()) -> DiskUsage:
    usage = DiskUsage(bytes=0, alloc=0, wal=0, data=0, files=0)
    for path in _files(directory):
        # A running store may delete the file meanwhile.
        with contextlib.suppress(FileNotFoundError):
            status = path.stat()
            usage["files"] += 1
            usage["bytes"] += status.st_size
            usage["alloc"] += status.st_blocks * 512
            if any(part in wal_names for part in path.relative_to(directory).parts):
                usage["wal"] += status.st_size
    usage["data"] = usage["bytes"] - usage["wal"]
    return usage


def evict(directory: Path) -> None:
    """Drops the clean pages of these files from the page cache."""
    for path in _files(directory):
        with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
