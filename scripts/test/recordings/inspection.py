"""Checks a new recording without showing its lines, so that a held one stays unread."""

import re
import socket
import sys
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from recordings.machine import VISITOR_NETWORKS
from recordings.recording import Event, Recording, Request
from recordings.scenario import Effect, Scenario
from server_process import ROOT

EVIDENCE_MIN = 10
SLOWDOWN_MIN = 30
# Outside an incident, and at any time of ordinary life.
FAILED_SHARE_MAX = 0.02
# Not a part of a path or a version, such as actionpack-6.1.7.10 or Rails 6.1.7.10.
ADDRESS = re.compile(r"(?<![\w.-])(?<!Rails )(?<! \()\d{1,3}(?:\.\d{1,3}){3}(?![\w.])")


def problems(scenario: Scenario, recording: Recording) -> Iterator[str]:
    truth, lines = recording.truth(), recording.lines()
    yield from _traces_of_this_machine("\n".join(line.text for line in lines))
    first_start = min((event.start for event in truth.events), default=truth.seconds)
    before = [each for each in recording.requests() if each.sent < first_start - 1]
    bad = sum(each.outcome in ("failed", "abandoned") for each in before)
    if bad > max(1, FAILED_SHARE_MAX * len(before)):
        yield "requests failed without a fault"
    for fault, event in zip(scenario.faults, truth.events):
        if not _shows(fault.effect, event, recording):
            yield f"{fault.action.__name__} caused no {fault.effect}"
        during = (line.text for line in lines if event.start <= line.written <= event.end)
        if event.cause and not any(re.search(event.cause, text) for text in during):
            yield f"no line has the cause of {fault.action.__name__}"


def _shows(effect: Effect, event: Event, recording: Recording) -> bool:
    if effect == "slowness":
        return _slowdown(event, recording.requests()) >= SLOWDOWN_MIN
    if effect == "restart":
        return any("listening on" in line.text.lower() for line in recording.lines())
    counts = {
        "failures": event.requests.get("failed", 0) + event.requests.get("abandoned", 0),
        "rejections": event.requests.get("rejected", 0),
        "failed jobs": event.jobs.get("failed", 0),
        "waiting jobs": event.jobs.get("waiting", 0),
    }
    return counts[effect] >= EVIDENCE_MIN


def _slowdown(event: Event, requests: list[Request]) -> float:
    """Returns the largest factor by which the median duration of a route has grown."""
    before, during = defaultdict(list), defaultdict(list)
    for request in requests:
        if request.sent <= event.end:
            (before if request.sent < event.start else during)[request.route].append(
                request.seconds
            )
    routes = [route for route in before if len(before[route]) >= EVIDENCE_MIN]
    return max(median(during[route]) / max(median(before[route]), 0.001) for route in routes)


def _traces_of_this_machine(text: str) -> Iterator[str]:
    for path in ROOT, str(Path.home()), str(Path(sys.executable).parent):
        if path != "/usr/bin" and re.search(rf"(?<![\w/]){re.escape(path)}\b", text):
            yield f"a line has the path {path}"
    # A short name can also be a module of Node.js, or the prefix of a kernel setting.
    if re.search(rf"(?<![\w:/]){re.escape(socket.gethostname())}(?![\w.])", text):
        yield "a line has the name of this machine"
    for address in set(ADDRESS.findall(text)):
        is_visitor = address.rpartition(".")[0] in VISITOR_NETWORKS
        if not is_visitor and not address.startswith(("127.", "0.0.0.0")):
            yield f"a line has the address {address}"
