"""Runs rounds in parallel, each in a process with a store of its own."""
import multiprocessing
import os
import shutil
import sys
import time
import traceback
from collections import Counter
from collections.abc import Generator, Iterable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from . import shim
from .deployment import Deployment
from .failure import Failure
from .member import Program
from .plan import Plan
from .round import Round

# Rounds mostly wait.
DEFAULT_JOBS = 3 * len(os.sched_getaffinity(0))


@dataclass
class Result:
    plan: Plan
    directory: Path
    error: Exception | None
    steps: list[str]
    commands: set[str]
    responses: Counter[str]
    seconds: float

    def report(self) -> str:
        catalog = f" CATALOG={self.plan.catalog}" if self.plan.catalog else ""
        return "\n".join([f"FAILED seed {self.plan.seed}, {self.plan}", *(f"    {step}" for step in self.steps), f"  {self.error}",
                          f"  logs and data: {self.directory}", f"  repeat: make accidents ROUNDS=1 SEED={self.plan.seed}{catalog}"])


def load_program(binaries: str, work: Path, disabled_safeguard: str = "") -> Program:
    path = Path(binaries, "sigyn").resolve()
    if not path.is_file():
        sys.exit(f"cannot find the server at {path}")
    return Program(path, shim.build(work), disabled_safeguard)


def _run_round(program: Program, work: Path, plan: Plan) -> Result:
    start = time.monotonic()
    error: Exception | None = None
    deployment = Deployment(program, work / str(plan.seed), plan.layout, plan.node_count)
    if plan.layout.is_cluster:
        deployment.settings["cluster.distribute_above"] = 0
    round = Round(deployment)
    try:
        plan.carry_out(round)
        round.workload.stop()
        round.workload.check_background()
    except Failure as failure:
        error = failure
    except Exception:  # noqa: BLE001 - a fault of the suite is reported with its seed, too
        error = RuntimeError(traceback.format_exc())
    finally:
        deployment.close()
        round.workload.stop()
    result = Result(plan, deployment.directory, error, round.steps, round.runbook.used, round.workload.responses, time.monotonic() - start)
    if error:
        deployment.save_remote_state(deployment.directory)
        (deployment.directory / "report.txt").write_text(result.report() + "\n")
    else:
        shutil.rmtree(deployment.directory)
    return result


def run_rounds(program: Program, work: Path, plans: Iterable[Plan], jobs: int) -> Generator[Result, None, None]:
    """Yields results as rounds finish. Closing the generator ends the rounds in progress, and their servers with them."""
    with multiprocessing.Pool(jobs) as pool:
        yield from pool.imap_unordered(partial(_run_round, program, work), plans)
