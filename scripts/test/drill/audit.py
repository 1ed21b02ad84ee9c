"""Compares what is stored with the shop's files, read by their known formats and zones."""

import gzip
import json
import re
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from zoneinfo import ZoneInfo

from drill.host import Host


@dataclass(frozen=True)
class Entry:
    file: str
    text: str
    service: str
    # None: the line states none.
    level: str | None
    time: float | None
    # The time of the last line, if each line has one.
    end_time: float | None = None


@dataclass(frozen=True)
class Format:
    header: str  # matches the first line of an entry, and no other
    time_layout: str
    is_in_django_zone: bool = False


ACCESS = Format(r'\S* - - \[(?P<time>.*?)\] ".*?" (?P<level>\d)\d\d ', "%d/%b/%Y:%H:%M:%S %z")
NGINX = Format(r"(?P<time>\S+ \S+) \[(?P<level>\w+)\] \d+#", "%Y/%m/%d %H:%M:%S")
GUNICORN = Format(r"\[(?P<time>.*?)\] \[\d+\] \[(?P<level>\w+)\] ", "%Y-%m-%d %H:%M:%S %z")
DJANGO = Format(r"(?P<level>[A-Z]+) (?P<time>\d{4}-\S+ \S+) ", "%Y-%m-%d %H:%M:%S,%f", True)
CELERY = Format(r"\[(?P<time>\S+ \S+): (?P<level>\w+)/", "%Y-%m-%d %H:%M:%S,%f", True)
POSTGRESQL = Format(
    r"(?P<time>\S+ \S+) \w+ \[\d+\] (\S+ )?(?P<level>LOG|WARNING|ERROR|FATAL): ",
    "%Y-%m-%d %H:%M:%S.%f",
)
REDIS = Format(
    r"\d+:(signal-handler|\w (?P<time>\d+ \w+ \d+ \S+) (?P<level>[*#])) ", "%d %b %Y %H:%M:%S.%f"
)

FILES = {
    "celery/worker.log": ("celery", CELERY),
    "export.log": ("export", DJANGO),
    "gunicorn/access.log": ("gunicorn", ACCESS),
    "gunicorn/error.log": ("gunicorn", GUNICORN),
    "nginx/access.log": ("nginx", ACCESS),
    "nginx/error.log": ("nginx", NGINX),
    "postgresql/postgresql-15-main.log": ("postgresql", POSTGRESQL),
    "redis/redis-server.log": ("redis", REDIS),
    "shop/django.log": ("shop", DJANGO),
}
# As docs/reference/levels.md says. A digit is the first of an HTTP status.
NOTATIONS = {
    "info": ("info", "notice", "log", "*", "2", "3"),
    "warn": ("warn", "warning", "#", "4"),
    "error": ("error", "5"),
    "critical": ("crit", "critical", "alert"),
    "fatal": ("fatal",),
}
LEVELS = {notation: level for level, notations in NOTATIONS.items() for notation in notations}
# Equal lines of one second are kept apart within that second.
TOLERANCE_SECONDS = 1


@dataclass
class Audit:
    written: int
    missing: list[Entry] = field(default_factory=list)
    surplus: list[Entry] = field(default_factory=list)
    # Pairs of the written and the stored entry, by what differs.
    wrong: dict[str, list[tuple[Entry, Entry]]] = field(
        default_factory=lambda: {"service": [], "level": [], "time": []}
    )
    # If lines were pushed one by one: all stack traces, those that the sender cut into two pushes,
    # and the others that were not stored as one entry.
    traces: int = 0
    cut_traces: int = 0
    split_traces: list[Entry] = field(default_factory=list)


def written_entries(logs: Path, host_zone: str, django_zone: str) -> Iterator[Entry]:
    for file, (service, layout) in FILES.items():
        zone = ZoneInfo(django_zone if layout.is_in_django_zone else host_zone)
        content = "".join(map(_read, sorted(logs.glob(f"{file}*"), reverse=True)))
        headers = list(re.finditer(f"(?m)^{layout.header}", content))
        if not headers or headers[0].start() != 0:
            raise ValueError(f"invalid {file}: expected a header, got {content[:200]!r}")
        ends = [header.start() for header in headers[1:]] + [len(content)]
        for header, end in zip(headers, ends):
            text = content[header.start() : end].rstrip("\n")
            level = header["level"] and LEVELS[header["level"].lower()]
            moment = header["time"] and _seconds(header["time"], layout, zone)
            yield Entry(file, text, service, level, moment)


def stored_entries(
    host: Host, selector: str, file_of: Callable[[dict[str, str]], str]
) -> Iterator[Entry]:
    # The range includes entries that were stored in a wrong zone.
    tomorrow = int(time.time()) + 24 * 3600
    options = ["--since=2d", f"--to={tomorrow}", "--limit=0", "--batch=5000", "--output=jsonl"]
    for line in host.run("logq", "query", "--quiet", *options, selector).splitlines():
        entry = json.loads(line)
        labels = entry["labels"] | entry.get("metadata", {})
        yield Entry(
            file_of(labels),
            entry["line"].rstrip("\n"),
            labels["service_name"],
            labels["detected_level"],
            datetime.fromisoformat(entry["timestamp"]).timestamp(),
        )


def compare(written: list[Entry], stored: list[Entry]) -> Audit:
    audit = Audit(len(written))
    unmatched = defaultdict(list)
    for entry in stored:
        unmatched[entry.file, entry.text].append(entry)
    for entry in written:
        candidates = unmatched[entry.file, entry.text]
        if not candidates:
            audit.missing.append(entry)
            continue
        found = candidates.pop()
        if found.service != entry.service:
            audit.wrong["service"].append((entry, found))
        if entry.level and found.level != entry.level:
            audit.wrong["level"].append((entry, found))
        if entry.time and abs(found.time - entry.time) > TOLERANCE_SECONDS:
            audit.wrong["time"].append((entry, found))
    audit.surplus = [entry for entries in unmatched.values() for entry in entries]
    return audit


def _read(path: Path) -> str:
    content = path.read_bytes()
    return (gzip.decompress(content) if path.suffix == ".gz" else content).decode()


def _seconds(text: str, layout: Format, zone: ZoneInfo) -> float:
    moment = datetime.strptime(text, layout.time_layout)
    moment = moment.replace(tzinfo=moment.tzinfo or zone)
    # One hour repeats in autumn.
    readings = [moment.replace(fold=fold).timestamp() for fold in (0, 1)]
    return min(readings, key=lambda seconds: abs(seconds - time.time()))
