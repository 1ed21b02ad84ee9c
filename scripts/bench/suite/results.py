"""The results of a run, and its verdict."""
import sys
import time
from typing import Any

Json = dict[str, Any]

SIGYN = "sigyn"
INGEST_PHASES = ("ingest", "highcard", "json")


def log(message: str) -> None:
    print(time.strftime("[%H:%M:%S]"), message, file=sys.stderr, flush=True)


def problems_of(results: Json) -> list[str]:
    """Lists the stores that could not be measured or failed a push, and the errors of Sigyn."""
    problems = []
    for name, store in results["stores"].items():
        if "failed" in store:
            problems.append(f"{name} could not be measured: {store['failed']}")
        for phase in INGEST_PHASES:
            if phase in store and store[phase]["errors"]:
                problems.append(f"{name}, {phase}: {store[phase]['errors']} pushes failed, the first with {store[phase]['first_error']}")
    ours = results["stores"][SIGYN]
    # The entries are counted with rates, hence the rounding.
    if (crash := ours.get("kill9")) and (not crash["sent"] or round(crash["sent"] - crash["found"])):
        problems.append(f"kill -9: {crash['sent']} entries acknowledged, {crash['found']:.0f} found")
    queries = ours.get("queries", {}) | ours.get("metadata", {}).get("queries", {})
    return problems + [f"query {name}: {query['note']}" for name, query in queries.items() if not query["ok"]]
