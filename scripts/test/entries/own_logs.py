"""The logs of the tests: the fixtures of other tests, and the output of programs in `samples`."""

import json
from collections import defaultdict
from pathlib import Path

from server_process import ROOT

FIXTURES = Path(ROOT, "Tests/Agent/LogShippingTests/Fixtures")
TRACEBACKS = Path(ROOT, "scripts/test/monitoring/errors/tracebacks.jsonl")
SAMPLES = Path(__file__).parent / "samples"
ORDINARY_LINE = "2026-12-30 08:13:24,000 INFO order {} placed"


def files() -> list[Path]:
    return sorted([*FIXTURES.glob("*/*.log"), *SAMPLES.glob("*.log")])


def tracebacks() -> dict[str, list[str]]:
    """Returns the entries with a stack trace that each runtime has printed."""
    entries = defaultdict(list)
    for row in map(json.loads, TRACEBACKS.read_text().splitlines()):
        entries[row["error"].split()[0]].append(row["line"].strip("\n"))
    return entries


def write_log(path: Path, errors: list[str]) -> Path:
    """Writes an ordinary line before each error."""
    rows = [f"{ORDINARY_LINE.format(number)}\n{error}\n" for number, error in enumerate(errors)]
    path.write_text("".join(rows))
    return path


def write_runtime_logs(directory: Path) -> list[Path]:
    return [write_log(directory / f"{name}.log", errors) for name, errors in tracebacks().items()]
