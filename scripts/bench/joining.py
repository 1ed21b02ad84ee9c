"""Measures the CPU of ingest without and with `limits.join_lines`.

Each log file below the directory is a stream, and is pushed line by line, as FireLens would.
Exits 1 if joining costs too much.
"""

import argparse
import sys
import tempfile
import time
from pathlib import Path

from log_stores import Sigyn, sigyn_in
from push_encoding import loki_entry, loki_stream, snappy
from suite.ingest import PROTOBUF

RATIO_MAX = 1.1
LINES_PER_PUSH = 1000
LINE_NANOSECONDS = 20_000
TASK = [
    ("task", "arn:aws:ecs:eu-central-1:123456789012:task/prod/0f3c9a7e5b2d4c1e8a6b7d9e0f1a2b3c")
]


def pushes(directory: Path, size: int) -> tuple[list[bytes], int]:
    """Returns bodies and their bytes of lines. The files repeat, as further streams, up to `size`."""
    paths = sorted(path for path in directory.rglob("*") if path.is_file())
    files = [path.read_text(errors="replace").split("\n") for path in paths]
    if not any(any(lines) for lines in files):
        sys.exit(f"{directory} has no lines")
    start = time.time_ns() - 3600 * 10**9
    bodies, total, stream = [], 0, 0
    while total < size:
        lines = files[stream % len(files)]
        stream += 1
        for first in range(0, len(lines), LINES_PER_PUSH):
            batch = lines[first : first + LINES_PER_PUSH]
            entries = [
                loki_entry(start + (first + index) * LINE_NANOSECONDS, line, TASK)
                for index, line in enumerate(batch)
            ]
            bodies.append(snappy(loki_stream([("service_name", f"s{stream}")], entries)))
            total += sum(map(len, batch))
    return bodies, total


def measure(program: Path, joins: bool, bodies: list[bytes], work: Path) -> tuple[float, float]:
    """Returns the CPU seconds until the last acknowledgement, and until the flush."""
    server = Sigyn(program, work)
    server.environment = {
        "SIGYN_LIMITS_JOIN_LINES": str(joins).lower(),
        "SIGYN_LIMITS_MAX_LINE_SIZE_TRUNCATE": "true",
    }
    server.clear()
    with server.running():
        before = server.cpu()
        for body in bodies:
            server.push(body, PROTOBUF.headers)
        acknowledged = server.cpu() - before
        server.flush()
        return acknowledged, server.cpu() - before


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path)
    parser.add_argument("--binaries", type=sigyn_in, required=True, dest="sigyn")
    parser.add_argument("--megabytes", type=int, default=100)
    parser.add_argument("--runs", type=int, default=3, help="the fastest counts")
    arguments = parser.parse_args()
    bodies, size = pushes(arguments.directory, arguments.megabytes * 10**6)
    with tempfile.TemporaryDirectory() as work:
        # Alternating, so that other load affects both alike.
        runs = [
            [measure(arguments.sigyn, joins, bodies, Path(work)) for joins in (False, True)]
            for _ in range(arguments.runs)
        ]
    off, on = (min(figures, key=lambda figure: figure[1]) for figures in zip(*runs, strict=True))
    for name, (acknowledged, flushed) in ("off", off), ("on", on):
        print(
            f"joining {name}: {flushed / size * 1e9:.2f} CPU s/GB ({flushed / off[1]:.2f}x), "
            f"{acknowledged / size * 1e9:.2f} until acknowledged"
        )
    return int(on[1] > RATIO_MAX * off[1])


if __name__ == "__main__":
    sys.exit(main())
