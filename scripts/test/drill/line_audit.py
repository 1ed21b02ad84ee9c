"""The audit of logs that were pushed line by line. Of their entries, only traces must be whole."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace

from client import SECOND
from drill import audit
from drill.audit import LEVELS, Audit, Entry, Format
from drill.log_driver import LogRecord

TRACE = "Traceback (most recent call last):"


def written_entries(stream: str, records: list[LogRecord], formats: list[Format]) -> list[Entry]:
    """Begins an entry at each header. Its time is the log driver's, not the one in its text."""
    service = stream.partition(".")[0]
    entries: list[Entry] = []
    for record in records:
        line, moment = record.text.decode(), record.nanoseconds / SECOND
        header = next(filter(None, (re.match(layout.header, line) for layout in formats)), None)
        # gunicorn logs a worker's failed start, and then prints the exception's message by itself.
        if header or not entries or entries[-1].text.endswith(f"Error: {line}"):
            level = LEVELS[header["level"].lower()] if header and header["level"] else None
            entries.append(Entry(stream, line, service, level, moment, end_time=moment))
        else:
            entries[-1] = replace(entries[-1], text=f"{entries[-1].text}\n{line}", end_time=moment)
    return entries


def compare(
    written: list[Entry], stored: list[Entry], push_starts: Mapping[str, set[float]]
) -> Audit:
    # Equal lines are matched from the end of this list.
    stored = sorted(stored, key=lambda entry: entry.time, reverse=True)
    result = audit.compare(list(_lines(written)), list(_lines(stored)))

    traces = [entry for entry in written if TRACE in entry.text]
    uncut = [trace for trace in traces if not _is_cut(trace, push_starts[trace.file])]
    result.traces = len(traces)
    result.cut_traces = len(traces) - len(uncut)
    result.split_traces = audit.compare(_trimmed(uncut), _trimmed(stored)).missing
    return result


def _lines(entries: list[Entry]) -> Iterator[Entry]:
    """Only the first line of an entry has its level and time."""
    for entry in entries:
        first, *others = entry.text.split("\n")
        if first:
            yield replace(entry, text=first)
        for line in filter(None, others):
            yield replace(entry, text=line, level=None, time=None)


def _trimmed(entries: list[Entry]) -> list[Entry]:
    return [replace(entry, text=entry.text.rstrip("\n")) for entry in entries]


def _is_cut(trace: Entry, push_starts: set[float]) -> bool:
    return any(trace.time < start <= trace.end_time for start in push_starts)
