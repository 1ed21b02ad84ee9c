"""Measures Sigyn, Loki and VictoriaLogs on logs of different shapes.

    scripts/setup/python -m shapes BINARIES --json OUT [--loki-bin PATH] [--vlogs-bin PATH] [--only SHAPE,...] [--seed N]

For each shape and store: push, flush, stop and count the bytes. Then each query runs in three phases:

    first       on a process that has just started, with the files in the page cache; Loki starts once for all queries
    warm        again
    unflushed   on a new store before any flush; VictoriaLogs writes within seconds, so its warm figure is used

Figures are the server's CPU time. Result caches are disabled; level discovery is enabled, as by default. "vlogs" keeps lines whole;
"vlogs-columns" splits JSON at ingest and cannot return the line. A peer's figure counts only if its result agrees with Sigyn's.

Exit status 1: a store could not be measured, or a query to Sigyn failed or its result differs from the reference evaluation
(X-Sigyn-Plain) or from those of all peers.
"""
import argparse
import json
import sys
from pathlib import Path

from log_stores import existing_program, sigyn_in
from server_process import ServerError

from .generators import SHAPES, Source
from .measurement import ShapeResult, measure_shape
from .report import print_shape, print_summary, wrong_results


def main() -> int:
    parser = argparse.ArgumentParser(prog="shapes", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("sigyn", type=sigyn_in, metavar="BINARIES", help="the directory of sigyn")
    parser.add_argument("--loki-bin", type=existing_program)
    parser.add_argument("--vlogs-bin", type=existing_program)
    parser.add_argument("--only", type=lambda text: text.split(","), default=list(SHAPES), help=", ".join(SHAPES))
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--megabytes", type=int, default=30, help="of each shape")
    parser.add_argument("--json", type=Path, required=True, metavar="OUT")
    options = parser.parse_args()
    if unknown := set(options.only) - set(SHAPES):
        parser.error(f"unknown shape: {', '.join(sorted(unknown))}")
    if options.megabytes < 1:
        parser.error(f"invalid --megabytes {options.megabytes}: expected at least 1")
    options.json.parent.mkdir(parents=True, exist_ok=True)

    print("Each cell: Sigyn, the best peer, its name, Sigyn's lead (!: less than 2x, !!: behind).")
    results: dict[str, ShapeResult] = {}
    for name in options.only:
        shape = SHAPES[name](Source(options.seed, options.megabytes * 10**6))
        results[name] = measure_shape(shape, options.sigyn, options.loki_bin, options.vlogs_bin)
        print_shape(name, results[name])
        options.json.write_text(json.dumps({"seed": options.seed, "megabytes": options.megabytes, "shapes": results}, indent=1) + "\n")
    print_summary(results, "the best peer of each row")
    print_summary(results, "the best peer that keeps lines whole", without="vlogs-columns")
    return int(any(any(wrong_results(result)) for result in results.values()))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (ServerError, OSError) as error:
        sys.exit(f"shapes: {error}")
