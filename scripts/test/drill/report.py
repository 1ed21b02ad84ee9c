"""The drill's output: each notification as it was received, and a row for each incident."""

import math
from collections.abc import Iterator, Mapping

from drill.log_files import LogFiles
from drill.record import ORDINARY, Phase, Record

INCIDENT_ROW = "{:<42}{:>7}{:>10}{:>8}{:>7}{:>8}  {}"
HOST_ROW = "{:<22}{:>16}{:>13}{:>9}{:>9}{:>9}{:>15}{:>7}{:>6}"
TRACE_ROW = "{:<22}{:>8}{:>19}{:>12}  {}"


def transcript(record: Record) -> Iterator[str]:
    items = [(at, "drill", text) for at, text in record.events]
    for phase in record.phases.values():
        items += [(message.time, "chat", message.visible_text) for message in phase.messages]
        for page in phase.pages:
            items.append((page.time, "pager", page.summary))
            if page.closed:
                items.append((page.closed, "pager", f"closed: {page.summary}"))
    items.sort()
    for at, channel, text in items:
        minutes, seconds = divmod(int(at - items[0][0]), 60)
        prefix = f"{minutes:2}:{seconds:02}  {channel:<7}"
        yield prefix + text.replace("\n", "\n" + " " * len(prefix))


def incident_table(records: Mapping[str, Record]) -> Iterator[str]:
    yield INCIDENT_ROW.format(
        "incident", "told", "messages", "paged", "pages", "closed", "first names the cause"
    )
    for host, record in records.items():
        for name, phase in record.phases.items():
            if phase.incident:
                yield INCIDENT_ROW.format(
                    name if name == host else f"{name} ({host})",
                    _duration(phase.seconds_until_told),
                    len(phase.messages),
                    _duration(phase.seconds_until_paged),
                    len(phase.pages),
                    _duration(phase.seconds_until_closed),
                    _verdict(phase),
                )


def host_table(records: Mapping[str, Record]) -> Iterator[str]:
    entries = ("entries", "missing", "surplus", "wrong service", "level", "time")
    yield HOST_ROW.format("host", "false messages", "false pages", *entries)
    for host, record in records.items():
        if audit := record.audit:
            ordinary = record.phases[ORDINARY]
            alarms = map(len, (ordinary.messages, ordinary.pages))
            faults = map(len, (audit.missing, audit.surplus, *audit.wrong.values()))
            yield HOST_ROW.format(host, *alarms, audit.written, *faults)


def trace_table(records: Mapping[str, Record]) -> Iterator[str]:
    yield TRACE_ROW.format("host", "traces", "cut by the sender", "not joined", "sender")
    for host, record in records.items():
        if (audit := record.audit) and record.sender != LogFiles.sender:
            counts = (audit.traces, audit.cut_traces, len(audit.split_traces))
            yield TRACE_ROW.format(host, *counts, record.sender)


def _duration(seconds: float) -> str:
    return f"{seconds:.0f} s" if math.isfinite(seconds) else "-"


def _verdict(phase: Phase) -> str:
    blames = [f"blames {cause}" for cause in phase.wrong_causes]
    return ", ".join(["yes" if phase.names_cause else "no", *blames])
