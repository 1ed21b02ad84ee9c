"""Records scenarios with real programs, in real time. Needs root, for the namespaces."""

import argparse
import random
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from recordings import parcels_scenarios, tickets_scenarios
from recordings.inspection import problems
from recordings.machine import UNSHARE
from recordings.recorder import Recorder
from recordings.recording import HELD, OPEN, Recording
from server_process import ROOT

SCENARIOS = {
    scenario.name: scenario
    for scenario in (*tickets_scenarios.SCENARIOS, *parcels_scenarios.SCENARIOS)
}
UNCHECKED = Path(ROOT, ".work/recordings/unchecked")
DRAW_SEED = 106


def folder_of(name: str) -> Path:
    """A seeded draw holds back a third of the incidents. A recorded one stays where it is."""
    for folder in OPEN, HELD:
        if (folder / name).exists():
            return folder / name
    incidents = sorted(each.name for each in SCENARIOS.values() if each.is_incident)
    held = random.Random(DRAW_SEED).sample(incidents, round(len(incidents) / 3))
    return (HELD if name in held else OPEN) / name


def record(name: str) -> bool:
    command = [*UNSHARE, sys.executable, "-m", "recordings.record", "--inside", name]
    if subprocess.run(command).returncode != 0:
        print(f"{name}: the recorder failed", flush=True)
        return False
    return accept(name)


def accept(name: str) -> bool:
    found = list(problems(SCENARIOS[name], Recording(UNCHECKED / name)))
    if not found:
        shutil.copytree(UNCHECKED / name, folder_of(name), dirs_exist_ok=True)
        shutil.rmtree(UNCHECKED / name)
    print(f"{name}: {'; '.join(found) or 'recorded'}", flush=True)
    return not found


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*", help="parts of names [all that have no recording]")
    parser.add_argument("--jobs", type=int, default=8, help="scenarios that run at once")
    parser.add_argument("--inside", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if name := arguments.inside:
        Recording(UNCHECKED / name).save(*Recorder(SCENARIOS[name]).record())
        return 0
    if arguments.words:
        names = [name for name in SCENARIOS if any(word in name for word in arguments.words)]
    else:
        names = [name for name in SCENARIOS if not folder_of(name).exists()]
    with ThreadPoolExecutor(arguments.jobs) as threads:
        return 0 if all(list(threads.map(record, names))) else 1


if __name__ == "__main__":
    sys.exit(main())
