"""A server's clock that steps on when the server is idle, so a slow machine changes no result."""

import math
import os
import struct
import subprocess
import threading
import time
from pathlib import Path

from server_process import PATIENCE, ServerError


class SteppedClock:
    """Times are Unix seconds. Between steps it runs like the real one, but ends no sleep."""

    def __init__(self, directory: Path) -> None:
        library, lead, bell = (str(directory / name) for name in ("clock.so", "lead", "bell"))
        source = Path(__file__).with_name("stepped_clock.c")
        subprocess.run(["clang", "-O2", "-shared", "-fPIC", "-o", library, source], check=True)
        os.mkfifo(bell)
        self._bell = os.open(bell, os.O_RDWR)
        self._file = os.open(lead, os.O_RDWR | os.O_CREAT)
        self._lead = 0
        self.environment = {"LD_PRELOAD": library, "CLOCK_LEAD": lead, "CLOCK_BELL": bell}

    def close(self) -> None:
        os.close(self._bell)
        os.close(self._file)

    def now(self) -> float:
        return time.time() + self._lead

    def step_to(self, moment: float) -> None:
        self._lead += max(0, math.ceil(moment - self.now()))
        os.pwrite(self._file, struct.pack("q", self._lead), 0)

    def run_timers(self, server: int) -> None:
        """Returns when the server, and the receivers in this process, have done what was due."""
        os.write(self._bell, b"!")
        wait_until_idle(server)


def wait_until_idle(server: int) -> None:
    """Returns after a moment at which all other threads of the server and this process slept."""
    start = time.monotonic()
    before = None
    while True:
        # Work can pass to a thread that was just seen asleep, but that changes its count.
        counts = _sleep_counts(server, os.getpid())
        if counts is not None and counts == before:
            return
        elapsed = time.monotonic() - start
        if elapsed > PATIENCE:
            raise ServerError("the server does not become idle")
        if counts is None:
            # Each poll reads a file for each thread, so a long wait polls less often.
            time.sleep(min(0.05, 0.003 + elapsed / 20))
        before = counts


def _sleep_counts(*processes: int) -> dict[str, bytes] | None:
    """Returns how often each thread has gone to sleep, or None if one is awake or has ended."""
    counts = {}
    for process in processes:
        for thread in set(os.listdir(f"/proc/{process}/task")) - {str(threading.get_native_id())}:
            try:
                with open(f"/proc/{process}/task/{thread}/status", "rb", buffering=0) as file:
                    status = file.readall()
            except (FileNotFoundError, ProcessLookupError):
                return None
            if b"\nState:\tS" not in status:
                return None
            counts[thread] = status.partition(b"\nvoluntary_ctxt_switches:")[2]
    return counts
