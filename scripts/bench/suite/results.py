"""The results file. Recorded peers have the same format, so its keys must not change."""
import json
import re
import sys
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

Json = dict[str, Any]

INGEST_PHASES = ("ingest", "highcard", "json")


def log(message: str) -> None:
    print(time.strftime("[%H:%M:%S]"), message, file=sys.stderr, flush=True)


def merged(runs: Sequence[Json]) -> Json:
    """Later runs replace the figures of earlier ones."""
    results = runs[0]
    for run in runs[1:]:
        for name, target in run["targets"].items():
            results["targets"].setdefault(name, {}).update(target)
        results["baselines"] = run.get("baselines") or results.get("baselines")
    return results


def add_recorded(results: Json, path: Path) -> None:
    """Adds the stores and the baselines that this run has not measured."""
    recorded = json.loads(path.read_text())
    theirs, ours = (f"{run['corpus']['raw_bytes']} bytes, {run['corpus']['mixed_source']} samples" for run in (recorded, results))
    if theirs != ours:
        log(f"WARNING: {path.name} was recorded with another corpus ({theirs}) than this run's ({ours})")
    if recorded.get("baselines"):
        results.setdefault("baselines", recorded["baselines"])
    for name, target in recorded["targets"].items():
        results["targets"].setdefault(name, target)


def problems_of(results: Json) -> list[str]:
    """Lists the stores that could not be measured, and the errors of the server under test."""
    problems = [f"{name} could not be measured: {target['failed']}" for name, target in results["targets"].items() if "failed" in target]
    if not results.get("sut"):
        return problems
    if not (ours := results["targets"].get(results["sut"])):
        return [*problems, f"{results['sut']} has no results"]
    for phase in (phase for phase in INGEST_PHASES if phase in ours):
        if ours[phase]["errors"]:
            problems.append(f"{phase}: {ours[phase]['errors']} pushes failed, the first with {ours[phase]['first_error']}")
        problems += [f"{phase}: {call}" for call in ours[phase]["flush_calls"] if not re.search(r"-> 2\d\d$", call)]
    # The entries are counted with rates, hence the rounding.
    if (crash := ours.get("kill9")) and (not crash["sent"] or round(crash["sent"] - crash["found"])):
        problems.append(f"kill -9: {crash['sent']} entries acknowledged, {crash['found']:.0f} found")
    return problems + [f"query {name}: {query['note']}" for name, query in ours.get("queries", {}).items() if query.get("ok") is False]
