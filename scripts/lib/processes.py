"""CPU time, memory and I/O of processes, as Linux reports them. A process that no longer exists has used nothing."""
import os
import re
import resource
import time
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path

_TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")


def _read(pid: int, name: str) -> str:
    try:
        return Path(f"/proc/{pid}/{name}").read_text(errors="replace")
    except OSError:
        return ""


def _stat(pid: int) -> list[str]:
    """Returns the fields after the command name, starting with the state."""
    return _read(pid, "stat").rpartition(")")[2].split()


def _counter(pid: int, file: str, name: str) -> int:
    found = re.search(rf"^{name}:\s+(\d+)", _read(pid, file), re.MULTILINE)
    return int(found[1]) if found else 0


def is_alive(pid: int) -> bool:
    return _stat(pid)[:1] not in ([], ["Z"])


def process_tree(root: int) -> list[int]:
    """Returns a process and its descendants."""
    children = defaultdict(list)
    for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
        if fields := _stat(pid):
            children[int(fields[1])].append(pid)
    tree = [root]
    for pid in tree:
        tree += children[pid]
    return tree


def cpu_seconds(pids: Iterable[int]) -> float:
    """Returns user and system time, including that of reaped children, with the resolution of a clock tick."""
    return sum(int(ticks) for pid in pids for ticks in _stat(pid)[11:15]) / _TICKS_PER_SECOND


def precise_cpu_seconds(pid: int) -> float:
    """Reads the clock of clock_getcpuclockid(3): one running process, in nanosecond resolution."""
    return time.clock_gettime(~pid << 3 | 2)


def children_cpu_seconds() -> float:
    """Returns the CPU time of the reaped children of this process."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def machine_cpu_seconds() -> float:
    """Returns the time that all cores together were neither idle nor waiting for I/O."""
    ticks = [int(field) for field in Path("/proc/stat").read_text().split()[1:9]]
    return (sum(ticks) - ticks[3] - ticks[4]) / _TICKS_PER_SECOND


def memory_bytes(pids: Iterable[int], field: str = "VmHWM") -> int:
    """Sums a field of /proc/PID/status: by default the peak resident size."""
    return sum(_counter(pid, "status", field) for pid in pids) * 1024


def io_bytes(pids: Iterable[int], field: str) -> int:
    """Sums a field of /proc/PID/io."""
    return sum(_counter(pid, "io", field) for pid in pids)
