"""A log file, and what a door makes of it."""

from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple


class Entry(NamedTuple):
    time: int  # nanoseconds
    text: str
    level: str

    @property
    def lines(self) -> list[str]:
        return self.text.split("\n")


class Group(NamedTuple):
    fingerprint: str  # with its variant
    place: str
    title: str


@dataclass
class Reading:
    entries: list[Entry]
    groups: Counter[Group]
    # The time that the transport stated for each line of the file, if it did.
    line_times: list[int] | None = None
    # The indexes of the lines that begin a push. None if the log was not pushed line by line.
    batch_starts: frozenset[int] | None = None
    # The resolution of the times in nanoseconds. None if they are not compared.
    resolution: int | None = 1
    # Some exports drop blank lines and trailing spaces, or indent JSON.
    keeps_white_space: bool = True


@dataclass
class Log:
    path: Path
    lines: list[str]
    # logq's reading of the file.
    reference: Reading


def lines_of(path: Path) -> list[str]:
    text = path.read_bytes().decode("utf-8-sig", errors="replace")
    return [line.removesuffix("\r") for line in text.removesuffix("\n").split("\n")]
