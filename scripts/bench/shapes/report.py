"""Compares Sigyn's figures and results with those of the peers."""
import statistics
import sys
from collections import defaultdict
from collections.abc import Iterator, Mapping

from .measurement import ShapeResult, StoreResult

PHASES = ("first", "warm", "unflushed")
NEGLIGIBLE_MS = 5


def agrees(ours: StoreResult, peer: StoreResult, row: str) -> bool:
    return ours["answers"].get(row, "").startswith(peer["answers"].get(row, ""))


def best_peer(result: ShapeResult, row: str, without: str = "") -> tuple[float, str] | None:
    stores = result["stores"]
    peers = {name: peer for name, peer in stores.items() if name not in ("sigyn", without) and agrees(stores["sigyn"], peer, row)}
    return min(((peer["figures"][row], name) for name, peer in peers.items() if row in peer["figures"]), default=None)


def is_negligible(row: str, ours: float, theirs: float) -> bool:
    return row.endswith(PHASES) and max(ours, theirs) < NEGLIGIBLE_MS


def wrong_results(result: ShapeResult) -> Iterator[str]:
    ours = result["stores"]["sigyn"]
    if all(answer.startswith("0:") for answer in ours["answers"].values() if "/" in answer):
        yield "no query returns a line"
    for row, answer in ours["answers"].items():
        given = {name: peer["answers"].get(row, "failed") for name, peer in result["stores"].items() if peer is not ours}
        theirs = {name: text for name, text in given.items() if not text.startswith("failed")}
        if answer.startswith("failed"):
            yield f"{row}: {answer}"
        elif answer != ours["answers"][f"{row.split()[0]} plain"]:
            yield f"{row}: differs from the reference evaluation"
        elif row.endswith("warm") and theirs and not answer.startswith(tuple(theirs.values())):
            yield f"{row}: {answer}, but {theirs}"


def print_shape(name: str, result: ShapeResult) -> None:
    ours = result["stores"]["sigyn"]["figures"]

    def cell(row: str) -> str:
        best = best_peer(result, row)
        if best is None or not ours[row]:
            return f"{ours[row]:8.1f}".ljust(39)
        lead = best[0] / ours[row]
        mark = "" if lead >= 2 or is_negligible(row, ours[row], best[0]) else "!" if lead >= 1 else "!!"
        return f"{ours[row]:8.1f}{best[0]:8.1f} {best[1]:13}{lead:6.2f}x{mark:2}"

    print(f"\n{name}: {result['megabytes']:.1f} MB")
    for row in ("ingest CPU s/GB", "stored MB", "ingest peak MB", "query peak MB"):
        print(f"  {row:16}{cell(row)}")
    print(f"  {'CPU ms':16}" + "".join(f"{phase:>9}".ljust(39) for phase in PHASES) + "  plain")
    for query in (row.split()[0] for row in ours if row.endswith(" first")):
        print(f"  {query:16}" + "".join(cell(f"{query} {phase}") for phase in PHASES) + f"{ours[f'{query} plain']:7.0f}")
    for problem in wrong_results(result):
        print(f"  WRONG {problem}")
    sys.stdout.flush()


def print_summary(results: Mapping[str, ShapeResult], title: str, without: str = "") -> None:
    leads: dict[str, list[float]] = defaultdict(list)
    for result in results.values():
        for row, figure in result["stores"]["sigyn"]["figures"].items():
            best = best_peer(result, row, without)
            if figure and best and not is_negligible(row, figure, best[0]):
                leads[f"queries, {row.split()[1]}" if row.endswith(PHASES) else row].append(best[0] / figure)
    if leads:
        print(f"\nLead over {title}, geometric mean; without queries that take both stores less than {NEGLIGIBLE_MS} ms:")
    for name, values in leads.items():
        behind, close = sum(value < 1 for value in values), sum(1 <= value < 2 for value in values)
        print(f"  {name:20}{statistics.geometric_mean(values):6.2f}x   of {len(values)} rows {behind} behind, {close} less than 2x ahead")
