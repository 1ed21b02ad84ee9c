"""Shows that the accident suite fails without each safeguard. Only a debug build of the server can disable them."""
import argparse
import contextlib
import itertools
import re
import sys
from pathlib import Path

from node import work_directory
from server_process import ROOT

from .failure import DataFailure, Failure
from .kinds import KINDS
from .plan import Plan
from .runner import DEFAULT_JOBS, Result, load_program, run_rounds

SOURCE = Path(ROOT, "Sources", "Shared", "LogModel", "Safeguard.swift")
# After so many failures of other checks, the search for a failure of the data oracle ends.
OTHER_FAILURES_MAX = 8


def safeguard_names() -> list[str]:
    declarations = re.findall(r"^\s*case ([\w, ]+?)\s*(?://.*)?$", SOURCE.read_text(), re.MULTILINE)
    return [name.strip() for declaration in declarations for name in declaration.split(",")]


def relevant_plans(safeguard: str, seed: int, count: int) -> list[Plan]:
    """Returns rounds of a single accident that is likely to need the safeguard, or of any accident if no kind names it."""
    kinds = [kind for kind in KINDS if safeguard in kind.safeguards] or list(KINDS)
    plans = (Plan(number, "") for number in itertools.count(seed))
    single = (plan for plan in plans if len(plan.accidents) == 1 and not plan.accidents[0].overlapping)
    return list(itertools.islice((plan for plan in single if plan.accidents[0].kind in kinds), count))


def find_failure(binaries: str, safeguard: str, plans: list[Plan], jobs: int) -> Result | None:
    """Returns a round that fails without the safeguard, preferably because of its data."""
    work, others = work_directory(f"accidents-safeguards/{safeguard}"), []
    with contextlib.closing(run_rounds(load_program(binaries, work, safeguard), work, plans, jobs)) as results:
        for result in results:
            if isinstance(result.error, DataFailure):
                return result
            if isinstance(result.error, Failure):
                others.append(result)
            elif result.error:
                sys.exit(result.report())
            if len(others) == OTHER_FAILURES_MAX:
                break
    return others[0] if others else None


def passes_with_safeguards(binaries: str, plan: Plan) -> bool:
    work = work_directory(f"accidents-safeguards/control-{plan.seed}")
    [result] = run_rounds(load_program(binaries, work), work, [plan], 1)
    if result.error:
        print(result.report())
    return not result.error


def main() -> int:
    names = safeguard_names()
    if not names:
        sys.exit(f"cannot find any safeguard in {SOURCE}")
    parser = argparse.ArgumentParser(prog="accidents.safeguards", description=__doc__)
    parser.add_argument("--binaries", required=True, help="directory of a debug build")
    parser.add_argument("--only", choices=names, action="append", help="default: all")
    parser.add_argument("--rounds", type=int, default=30, help="maximum rounds for each safeguard")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--jobs", type=int, default=DEFAULT_JOBS, help="rounds that run at once")
    arguments = parser.parse_args()
    names, unproven = arguments.only or names, []
    for name in names:
        result = find_failure(arguments.binaries, name, relevant_plans(name, arguments.seed, arguments.rounds), arguments.jobs)
        if result is None:
            print(f"NOT MISSED  {name}: {arguments.rounds} rounds pass without it", flush=True)
        elif not passes_with_safeguards(arguments.binaries, result.plan):
            print(f"UNDECIDED   {name}: seed {result.plan.seed} fails with it, too", flush=True)
        else:
            print(f"missed      {name}: seed {result.plan.seed}, {result.plan}\n              {str(result.error)[:250]}", flush=True)
            continue
        unproven.append(name)
    print(f"accidents-safeguards: {len(names) - len(unproven)} of {len(names)} safeguards are missed when disabled")
    return 1 if unproven else 0


if __name__ == "__main__":
    sys.exit(main())
