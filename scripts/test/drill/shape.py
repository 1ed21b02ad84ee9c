"""Where the shop's programs log, and how their logs reach Sigyn."""

from abc import ABC, abstractmethod
from collections.abc import Callable
from pathlib import Path

from drill.audit import Audit, Entry
from drill.host import Host
from drill.installation import Installation


class Shape(ABC):
    """A log is named by its file below Debian's /var/log, which is a key of `audit.FILES`."""

    services: frozenset[str]
    # The program that sends the logs, for the report.
    sender: str

    def __init__(self, host: Host, installation: Installation) -> None:
        self._host = host
        self._installation = installation

    @abstractmethod
    def destination(self, log: str) -> Path:
        """Returns the path that a program is configured to log to."""

    @abstractmethod
    def file(self, log: str) -> Path:
        """Returns the file that has what was written to the destination."""

    @abstractmethod
    def launcher(self, log: str) -> list[str | Path]:
        """Returns the words before the command of the program that writes the log."""

    @abstractmethod
    def chores(self) -> dict[str, Callable[[], object]]:
        """Returns the steps of an ordinary day that only this shape has."""

    @abstractmethod
    def written_entries(self, host_zone: str, django_zone: str) -> list[Entry]:
        """Must be called after the shop has stopped."""

    @abstractmethod
    def compare_with_stored(self, written: list[Entry]) -> Audit: ...

    @abstractmethod
    def close(self) -> None: ...
