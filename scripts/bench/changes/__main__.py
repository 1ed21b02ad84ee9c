"""Pushes each system's logs, and judges the response of compare for its quiet windows and its faults."""

import argparse
import json
import sys
import tempfile
import time
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import changes
from changes.formats import FORMATS, Record
from changes.system import FAULT_KINDS, HOSTS, MESSAGES, SERVICES, Fault, System
from log_stores import JSON_BODY, Sigyn, sigyn_in

Change = dict[str, Any]

FIRST_MIN = 0.85
FALSE_ALARMS_MAX = 0.15
# Seconds. With an hour, the baseline covers a third of the daily cycle.
WINDOWS = [120, 120, 3600]
BASELINE_WINDOWS = 8
QUIET_WINDOWS = 6
WINDOWS_PER_FAULT = 5
PUSH_LINES = 5000


@dataclass
class Results:
    is_first: dict[str, list[bool]] = field(default_factory=lambda: defaultdict(list))
    alarms: list[bool] = field(default_factory=list)


def push(server: Sigyn, name: str, records: list[Record], first_format: int) -> None:
    records.sort(key=lambda record: record.time)
    for first in range(0, len(records), PUSH_LINES):
        streams = defaultdict(list)
        for record in records[first : first + PUSH_LINES]:
            line = FORMATS[(first_format + SERVICES.index(record.service) % 2) % len(FORMATS)](record)
            streams[record.service, record.host].append([str(int(record.time * 1e9)), line])
        body = [{"stream": {"system": name, "service": key[0], "host": key[1]}, "values": values} for key, values in streams.items()]
        server.push(json.dumps({"streams": body}).encode(), JSON_BODY)


def compare(server: Sigyn, name: str, start: int, window: int) -> list[Change]:
    parameters = urlencode({"query": f'{{system="{name}"}}', "start": start, "end": start + window})
    found: list[Change] = json.loads(server.call(f"/loki/api/v1/compare?{parameters}"))["data"]["changes"]
    return found


def is_cause(change: Change, fault: Fault) -> bool:
    if fault.kind == "latency":
        return bool(change["change"] == "shift" and change["name"] in ("took_ms", "text_ms"))
    if fault.kind == "silent host":
        return bool(change["value"] == HOSTS[-1] and change["count"] < change["expected"])
    return MESSAGES[fault.kind] in change["value"] and change.get("service") == fault.service


def describe(found: list[Change]) -> str:
    lines = [f"\n    {one['change']} {one['name']} {one['value'][-80:]!r}: {one['count']}, expected {one['expected']}" for one in found[:3]]
    return "".join(lines) or " nothing"


def measure(server: Sigyn, number: int, options: argparse.Namespace, results: Results) -> None:
    name = f"system-{number}"
    window = WINDOWS[number % len(WINDOWS)]
    system = System(f"{options.seed} {number}", window)
    first_fault = BASELINE_WINDOWS + QUIET_WINDOWS
    length = (first_fault + WINDOWS_PER_FAULT * len(FAULT_KINDS)) * window
    # Whole days keep the daily cycle, and so the lines, the same in every run.
    start = (int(time.time()) - length) // 86_400 * 86_400
    kinds = system.random.sample(FAULT_KINDS, len(FAULT_KINDS))
    fault_starts = range(start + first_fault * window, start + length, WINDOWS_PER_FAULT * window)
    faults = [system.inject(kind, at) for kind, at in zip(kinds, fault_starts)]
    push(server, name, [record for record in system.records(start, start + length) if record.time < start + length], number)

    quiet_starts = [start + index * window for index in range(BASELINE_WINDOWS, first_fault - 1)]
    for at in quiet_starts + [at + 3 * window for at in fault_starts]:
        found = compare(server, name, at, window)
        results.alarms.append(bool(found))
        if found and options.verbose:
            print(f"{name}, quiet window {(at - start) // window}:{describe(found)}")
    for fault, at in zip(faults, fault_starts):
        found = compare(server, name, at, window)
        is_first = bool(found) and is_cause(found[0], fault)
        results.is_first[fault.kind].append(is_first)
        if not is_first and options.verbose:
            print(f"{name}, {fault.kind} in {fault.service}:{describe(found)}")


def main() -> int:
    parser = argparse.ArgumentParser(description=changes.__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("sigyn", type=sigyn_in, metavar="BINARIES")
    parser.add_argument("--systems", type=int, default=12)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--verbose", action="store_true", help="print the first findings of every miss and false alarm")
    options = parser.parse_args()
    if options.systems < 1:
        parser.error("--systems must be at least 1")
    results = Results()
    with tempfile.TemporaryDirectory() as work:
        server = Sigyn(options.sigyn, Path(work))
        with server.running():
            for number in range(options.systems):
                measure(server, number, options, results)
    for kind in FAULT_KINDS:
        print(f"{kind:20}{sum(results.is_first[kind])} of {len(results.is_first[kind])}")
    firsts = [is_first for kind in FAULT_KINDS for is_first in results.is_first[kind]]
    print(f"cause first in {sum(firsts)} of {len(firsts)} faults; findings in {sum(results.alarms)} of {len(results.alarms)} quiet windows")
    return int(sum(firsts) < FIRST_MIN * len(firsts) or sum(results.alarms) > FALSE_ALARMS_MAX * len(results.alarms))


if __name__ == "__main__":
    sys.exit(main())
