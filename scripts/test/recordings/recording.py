"""A recording on disk: a folder with the lines, the requests, and the truth.

lines.tsv.xz      the milliseconds since the previous line, the file or stream, and the text
requests.tsv.xz   the milliseconds since the previous request, the route, the status (0 if the
                  visitor got no response), and the milliseconds that the visitor waited
truth.json        `Truth`

Times count from the beginning of the recording.
"""

import json
import lzma
from collections.abc import Iterable, Iterator
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Literal, NamedTuple

OPEN = Path(__file__).with_name("open")
HELD = Path(__file__).with_name("held")
TEXT_FILTER = {"id": lzma.FILTER_LZMA2, "preset": 6 | lzma.PRESET_EXTREME, "lc": 4, "pb": 0}

# With "warning", a page is right too.
Expectation = Literal["page", "warning", "nothing"]


class Line(NamedTuple):
    written: float
    # A path, or a program's stream, such as `puma:stderr`.
    source: str
    text: str


class Request(NamedTuple):
    sent: float
    route: str
    status: int
    seconds: float

    @property
    def outcome(self) -> str:
        if self.status == 0:
            return "abandoned"
        return "failed" if self.status >= 500 else "rejected" if self.status >= 400 else "ok"


@dataclass(frozen=True)
class Event:
    """An outage, or something harmless that could be taken for one."""

    what: str
    start: float
    end: float
    expected: Expectation
    services: list[str]
    # A regular expression that a right page matches. None if the logs do not have the cause.
    cause: str | None
    # The outcomes of the requests that were sent between the start and the end.
    requests: dict[str, int]
    routes: dict[str, dict[str, int]]
    # The job queue's own counters for that time, if the system has a queue.
    jobs: dict[str, int]


@dataclass(frozen=True)
class Truth:
    system: str
    began: str
    seconds: float
    # The recording of ordinary life that comes before this one.
    history: str | None
    # The service of each file, and of each program's streams.
    services: dict[str, str]
    requests: dict[str, int]
    events: list[Event]


@dataclass(frozen=True)
class Recording:
    folder: Path

    @property
    def name(self) -> str:
        return self.folder.name

    def truth(self) -> Truth:
        fields = json.loads((self.folder / "truth.json").read_text())
        return Truth(**fields | {"events": [Event(**event) for event in fields["events"]]})

    def lines(self) -> list[Line]:
        return [Line(at, *rest.split("\t", 1)) for at, rest in self._read("lines")]

    def requests(self) -> list[Request]:
        rows = ((at, *rest.split("\t")) for at, rest in self._read("requests"))
        return [Request(at, route, int(status), int(ms) / 1000) for at, route, status, ms in rows]

    def save(self, truth: Truth, lines: list[Line], requests: list[Request]) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        (self.folder / "truth.json").write_text(json.dumps(asdict(truth), indent=2) + "\n")
        self._write("lines", lines)
        self._write("requests", ((*each[:3], round(1000 * each.seconds)) for each in requests))

    def _read(self, name: str) -> Iterator[tuple[float, str]]:
        data = lzma.decompress((self.folder / f"{name}.tsv.xz").read_bytes())
        milliseconds = 0
        for row in data.decode(errors="surrogateescape").split("\n")[:-1]:
            step, rest = row.split("\t", 1)
            milliseconds += int(step)
            yield milliseconds / 1000, rest

    def _write(self, name: str, rows: Iterable[tuple]) -> None:
        texts, previous = [], 0
        for at, *fields in rows:
            milliseconds = round(1000 * at)
            texts.append("\t".join(map(str, [milliseconds - previous, *fields])) + "\n")
            previous = milliseconds
        data = "".join(texts).encode(errors="surrogateescape")
        (self.folder / f"{name}.tsv.xz").write_bytes(lzma.compress(data, filters=[TEXT_FILTER]))


def recordings_in(folder: Path) -> list[Recording]:
    return [Recording(path.parent) for path in sorted(folder.glob("*/truth.json"))]
