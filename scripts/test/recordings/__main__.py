"""Replays the recordings to the recommended rules, and prints what the pager and the chat got."""

import argparse
import sys
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path

from recordings import table
from recordings.limits import faults_of
from recordings.recording import HELD, OPEN, recordings_in
from recordings.replay import Result, replay
from recordings.score import scores_of
from server_process import ROOT

PARTS = {"open": OPEN, "held": HELD}


def notifications_of(result: Result) -> Iterator[str]:
    yield f"\n{result.recording.name}"
    for page in result.pages:
        yield f"{page.time:.0f} s, pager: {page.summary}"
    for message in result.messages:
        yield f"{message.time:.0f} s, chat: {message.visible_text}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("word", nargs="?", help="only these recordings, with their notifications")
    parser.add_argument("--part", choices=PARTS, help="only this part of the recordings")
    parser.add_argument("--rules", type=Path, default=Path(ROOT, "config/rules"))
    parser.add_argument("--hours", type=int, default=1, help="of ordinary life before each one")
    parser.add_argument("--jobs", type=int, default=2, help="servers that run at once")
    arguments = parser.parse_args()
    folders = [PARTS[arguments.part]] if arguments.part else PARTS.values()
    recordings = [each for folder in folders for each in recordings_in(folder)]
    recordings = [each for each in recordings if (arguments.word or "") in each.name]
    if not recordings:
        parser.error("no recording has such a name")
    with ProcessPoolExecutor(arguments.jobs) as processes:
        play = partial(replay, rules=arguments.rules, hours=arguments.hours)
        results = list(processes.map(play, recordings))
    if arguments.word:
        print(*(text for result in results for text in notifications_of(result)), "", sep="\n")
    scores = {result.recording.name: scores_of(result) for result in results}
    faults = [
        fault for result in results for fault in faults_of(result, scores[result.recording.name])
    ]
    print(*table.rows(scores), "", *table.summary(scores), *faults, sep="\n")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
