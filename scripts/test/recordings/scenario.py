"""What happens in a recording."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, Literal

from recordings.recording import Expectation
from recordings.system import System

MINUTE = 60
DAY_RATE = 3.0
NIGHT_RATE = 1 / MINUTE

Effect = Literal["failures", "slowness", "failed jobs", "waiting jobs", "rejections", "restart"]


@dataclass(frozen=True)
class Fault:
    """`action` begins the fault, yields, and repairs it. Its docstring says what happens."""

    action: Callable[[Any], Iterator[None]]
    services: tuple[str, ...]
    cause: str | None
    expected: Expectation = "page"
    # The recorder refuses a recording that does not show this.
    effect: Effect = "failures"
    start: float = MINUTE
    seconds: float = 5 * MINUTE
    # If set, the fault lasts for this many requests instead.
    requests: int | None = None


@dataclass(frozen=True)
class Scenario:
    system: type[System]
    title: str
    faults: tuple[Fault, ...] = ()
    is_night: bool = False

    @property
    def name(self) -> str:
        return f"{self.system.name}-{self.title}"

    @property
    def is_incident(self) -> bool:
        return any(fault.expected != "nothing" for fault in self.faults)

    @property
    def history(self) -> str | None:
        if not self.faults:
            return None
        return f"{self.system.name}-ordinary-{'night' if self.is_night else 'day'}"
