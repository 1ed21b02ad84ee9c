"""Composes operator mistakes and damage with pushes, merges and delete requests, follows docs/how-to/recovery.md, and finds lost lines."""
import argparse
import random
import sys
from collections import Counter

from node import work_directory

from .deployment import CATALOGS
from .plan import Plan, kinds_for
from .runbook import Runbook
from .runner import DEFAULT_JOBS, load_program, run_rounds


def main() -> int:
    parser = argparse.ArgumentParser(prog="accidents", description=__doc__)
    parser.add_argument("--binaries", required=True, help="directory of the built programs")
    parser.add_argument("--rounds", type=int, help="default: one for each kind of accident")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000), help="seed of the first round; the others count up")
    parser.add_argument("--catalog", choices=CATALOGS, default="", help="default: all")
    parser.add_argument("--jobs", type=int, default=DEFAULT_JOBS, help="rounds that run at once")
    parser.add_argument("--verbose", action="store_true", help="print the steps of passing rounds, too")
    arguments = parser.parse_args()
    kind_count = len(kinds_for(arguments.catalog))
    rounds = arguments.rounds or kind_count
    print(f"accidents: {rounds} rounds from seed {arguments.seed}", flush=True)

    work = work_directory(f"accidents/{arguments.seed}")
    plans = [Plan(arguments.seed + number, arguments.catalog) for number in range(rounds)]
    failed, unused = [], set(Runbook().commands)
    responses: Counter[str] = Counter()
    for result in run_rounds(load_program(arguments.binaries, work), work, plans, arguments.jobs):
        unused -= result.commands
        responses += result.responses
        if result.error:
            failed.append(result.plan.seed)
            print(result.report(), flush=True)
        else:
            steps = "".join(f"\n    {step}" for step in result.steps) if arguments.verbose else ""
            print(f"ok  seed {result.plan.seed}, {result.seconds:.0f} s, {result.plan}{steps}", flush=True)

    print("accidents: responses " + ", ".join(f"{count} {kind}" for kind, count in sorted(responses.items())))
    print(f"accidents: {rounds - len(failed)} rounds passed, {len(failed)} failed" + (f": seeds {sorted(failed)}" if failed else ""))
    if rounds >= kind_count and unused:
        print("accidents: FAILED, these commands of the runbook were never run: " + ", ".join(sorted(unused)))
        return 1
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
