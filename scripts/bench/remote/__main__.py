"""Measures Sigyn on a bucket with 30 ms of latency, and as a cluster.

    scripts/setup/python -m remote BINARIES [--json OUT] [--only PART ...]

    cold      queries of a new node over 30 days, with two numbers of small segments
    large     full-size segments: the bytes that ingest and merges write and read, and the same cold queries
    catalog   start-up, memory and CPU with a large catalog
    idle      requests of a starting and of an idle node, with the catalog in DynamoDB and in the bucket
    scale     1, 3 and 6 nodes, each with the same ingest rate and a dashboard; then one heavy query
    push      one client that waits for each acknowledgement

Requests, bytes, depth (sequential round trips) and CPU seconds are valid on a busy machine; wall seconds are not.
Exit status 1: a node or a request failed, or a result is wrong. Rejected dashboard queries in scale are a figure, not a failure.
"""
import argparse
import json
import signal
import sys
from collections.abc import Callable, Mapping
from pathlib import Path

from log_stores import sigyn_in
from server_process import ServerError

from .catalog import catalog, idle
from .cluster import push, scale
from .figures import Figure, Figures, Options
from .floors import summary
from .segments import cold, large

PARTS: dict[str, Callable[[Options], Figures]] = {part.__name__: part for part in (cold, large, catalog, idle, scale, push)}


def rounded(figure: Figure) -> Figure:
    if isinstance(figure, Mapping):
        return {name: rounded(inner) for name, inner in figure.items()}
    return [round(inner, 3) for inner in figure] if isinstance(figure, list) else round(figure, 3)


def show(title: str, figure: Figure) -> None:
    """Prints a line for each innermost group of figures."""
    assert isinstance(figure, Mapping)
    if all(isinstance(inner, Mapping) for inner in figure.values()):
        for name, inner in figure.items():
            show(f"{title}.{name}", inner)
    else:
        print(f"{title:32}", *(f"{name}={value}" for name, value in figure.items()), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="remote", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=sigyn_in, metavar="BINARIES", help="the directory of sigyn")
    parser.add_argument("--json", type=Path, metavar="OUT", help="where the figures are written")
    parser.add_argument("--only", nargs="+", choices=list(PARTS), default=list(PARTS))
    parser.add_argument("--latency", type=float, default=0.03, help="seconds for a request to the bucket")
    parser.add_argument("--segments", type=int, nargs="+", default=[60, 600], help="cold: numbers of segments, multiples of 30")
    parser.add_argument("--large-mb", type=int, default=1100, help="large: megabytes of lines")
    parser.add_argument("--records", type=int, nargs="+", default=[10_000, 100_000, 1_000_000], help="catalog: numbers of segments")
    parser.add_argument("--nodes", type=int, nargs="+", default=[1, 3, 6], help="scale: sizes of the cluster")
    parser.add_argument("--seconds", type=int, default=30, help="idle, scale: duration of each run")
    arguments = vars(parser.parse_args())
    out, parts = arguments.pop("json"), arguments.pop("only")
    if arguments["seconds"] < 2:
        parser.error(f"invalid --seconds {arguments['seconds']}: expected at least 2")
    if out:
        out.parent.mkdir(parents=True, exist_ok=True)
    # Unwinding removes the nodes and their directories.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    results: Figures = {}
    for name in parts:
        results[name] = rounded(PARTS[name](Options(**arguments)))
        show(name, results[name])
        if out:
            out.write_text(json.dumps(results, indent=2) + "\n")
    print("", *summary(results), sep="\n")


if __name__ == "__main__":
    try:
        main()
    except ServerError as error:
        sys.exit(f"remote: {error}")
