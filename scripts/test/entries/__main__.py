"""Compares the entries and error groups of log files through each door.

The reference is logq's reading of the file. The exit status is 1 if a door fails.
"""

import argparse
import contextlib
import re
import sys
import tempfile
from pathlib import Path

from entries.comparison import compare, report, summary
from entries.doors import DOORS, Doors
from parameters import seed


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="entries", description=__doc__)
    parser.add_argument("paths", nargs="+", type=Path, help="uncompressed logs, or directories")
    parser.add_argument("--only", default="", help="regular expression that selects doors")
    parser.add_argument("--rate", type=int, help="push this many lines a second, not as written")
    arguments = parser.parse_args()
    arguments.doors = [door for door in DOORS if re.search(arguments.only, door)]
    if not arguments.doors:
        parser.error(f"--only matches none of {', '.join(DOORS)}")
    arguments.files = [file for path in arguments.paths for file in files_of(path)]
    if missing := [str(path) for path in arguments.paths if not files_of(path)]:
        parser.error(f"cannot find a log in {', '.join(missing)}")
    return arguments


def files_of(path: Path) -> list[Path]:
    candidates = sorted(path.rglob("*")) if path.is_dir() else [path]
    return [file for file in candidates if file.is_file() and file.stat().st_size]


def main() -> int:
    arguments = parse_arguments()
    phase_seed = seed()
    results = {}
    with (
        tempfile.TemporaryDirectory() as directory,
        contextlib.closing(Doors(Path(directory), {})) as doors,
    ):
        logs = [doors.open(path) for path in arguments.files]
        for door in arguments.doors:
            results[door] = compare(logs, doors.read(door, logs, phase_seed, arguments.rate))
            print(report(door, results[door]), flush=True)
    print(f"\nsummary of {len(logs)} files, seed {phase_seed}")
    for door, result in results.items():
        print(summary(door, result))
    return 0 if all(result.has_passed for result in results.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
