"""An accelerated clock for a server."""

import struct
import subprocess
import time
from pathlib import Path

SECOND = 10**9


class FastClock:
    """Begins at `start`, and runs `speed` times as fast as the real one. Times are Unix seconds."""

    def __init__(self, work: Path, start: float, speed: int) -> None:
        library = work / "fast_clock.so"
        subprocess.run(
            [
                "clang",
                "-O2",
                "-shared",
                "-fPIC",
                "-o",
                library,
                Path(__file__).with_name("fast_clock.c"),
            ],
            check=True,
        )
        self.file = work / "clock"
        self.file.touch()
        self.environment = {"LD_PRELOAD": str(library), "FAST_CLOCK": str(self.file)}
        self.speed = speed
        self.origin = time.time_ns()
        self.skipped = 0
        # The monotonic clocks move by the same amount, and must not become negative.
        self.skip_to(max(start, self.now()))

    def now(self) -> float:
        return (self.origin + (time.time_ns() - self.origin) * self.speed + self.skipped) / SECOND

    def skip_to(self, moment: float) -> None:
        self.skipped += max(0, int((moment - self.now()) * SECOND))
        with self.file.open("r+b") as file:
            file.write(struct.pack("3q", self.origin, self.speed, self.skipped))

    def sleep_until(self, moment: float) -> None:
        time.sleep(max(0, moment - self.now()) / self.speed)
