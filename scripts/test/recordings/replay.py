"""Plays one recording to a server with the recommended rules, on the clock of the weeks."""

import json
from collections import Counter, defaultdict
from contextlib import ExitStack
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import NamedTuple

from client import LOKI, SECOND
from drill.recipient import Message, Page
from node import work_directory
from recordings.reading import Entry, entries_of
from recordings.recording import OPEN, Recording
from weeks.play import STEP, Player

QUERY_LINES = 5000


class Arrival(NamedTuple):
    """The player sorts and searches these by their first field."""

    time: float
    entry: Entry


@dataclass(frozen=True)
class Result:
    """Times are seconds from the beginning of the recording."""

    recording: Recording
    pages: list[Page]
    messages: list[Message]
    lines: int
    # Lines that the server does not return, or returns although they were not written.
    wrong_lines: int


class EntryPlayer(Player):
    def _push(self, lines: list[Arrival], *, is_import: bool = False) -> None:
        values = defaultdict(list)
        for _, entry in lines:
            value = [str(self._monday * SECOND + entry.timestamp), entry.text, entry.metadata]
            values[tuple(entry.labels.items())].append(value)
        if not values:
            return
        streams = [{"stream": dict(labels), "values": each} for labels, each in values.items()]
        headers = {"Content-Type": "application/json"}
        if is_import:
            headers["X-Sigyn-Import"] = "1"
        body = json.dumps({"streams": streams}).encode()
        self._connection.request("POST", LOKI + "push", body, headers).checked("the push")

    def stored(self, start: float, end: float) -> list[str]:
        limits = {"start": self._nanoseconds(start), "end": self._nanoseconds(end)}
        texts = self.node.lines('{service=~".+"}', limit=QUERY_LINES, **limits)
        if len(texts) < QUERY_LINES:
            return texts
        middle = (start + end) / 2
        return self.stored(start, middle) + self.stored(middle, end)

    def _nanoseconds(self, seconds: float) -> int:
        return self._monday * SECOND + round(seconds * SECOND)


def replay(recording: Recording, rules: Path, hours: int) -> Result:
    truth = recording.truth()
    entries = entries_of(recording)
    history = _history(truth.history, hours) if truth.history else []
    with ExitStack() as cleanup:
        player = EntryPlayer(work_directory(f"recordings/replays/{recording.name}"), cleanup)
        arrivals = [Arrival(entry.arrival, entry) for entry in history + entries]
        player.play(arrivals, range(STEP, int(truth.seconds) + STEP + 1, STEP), rules)
        stored = _lines(player.stored(-1, truth.seconds + 1))
    written = _lines([line.text for line in recording.lines()])
    pages, messages = player.recipient.pages, player.recipient.messages
    wrong = (written - stored).total() + (stored - written).total()
    return Result(recording, pages, messages, written.total(), wrong)


def _history(name: str, hours: int) -> list[Entry]:
    """Repeats the ordinary hour. It ends two seconds early, to stay apart from the recording."""
    seconds = Recording(OPEN / name).truth().seconds
    shifts = [-hour * seconds - 2 for hour in range(hours, 0, -1)]
    return [entry.shifted(shift) for shift in shifts for entry in _ordinary_entries(name)]


@cache
def _ordinary_entries(name: str) -> list[Entry]:
    return entries_of(Recording(OPEN / name))


def _lines(texts: list[str]) -> Counter[str]:
    """Leaves out blank lines. A byte that is not UTF-8 is stored as the replacement character."""
    data = "\n".join(texts).encode(errors="surrogateescape")
    return Counter(line for line in data.decode(errors="replace").split("\n") if line.strip())
