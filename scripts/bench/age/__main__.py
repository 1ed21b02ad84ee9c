"""Runs a server with every shipped rule and dashboard past its retention period, on an accelerated clock.

  python -m age BINARIES [--days 16] [--megabytes 48] [--rules DIR]

Each day has a company's logs, and an idle hour at noon: nothing is pushed, while the rules run and the dashboards refresh.
Exit status 1: the CPU time or the reads of that hour, or the memory, grow with age, or a rule or request fails.
"""

import argparse
import sys
import tempfile
import time
from pathlib import Path
from random import Random
from typing import NamedTuple

from age.clock import FastClock
from age.shipped import RULES, loaded_rules, panel_requests, push_aws_logs, rule_directory
from client import metric_value
from log_stores import PROTOBUF_BODY, Sections, Sigyn, positive_size, sigyn_in
from week.logs import HOUR, Company
from week.pushes import pushes

DAY = 24 * HOUR
SPEED = 300
RETENTION_DAYS = 4
# The previous day has been compacted by then.
IDLE_HOUR = 12
REFRESH_SECONDS = 600
# The best of so many days are compared: the last ones before the first expiry, the first ones after it, and the last ones of all.
COMPARED_DAYS = 3


class IdleHour(NamedTuple):
    cpu_ms: float
    read_kb: float
    resident_mb: float


# A figure may be this factor and this amount above that of the younger server.
TOLERANCES = {"cpu_ms": (1.3, 50), "read_kb": (1.3, 200), "resident_mb": (1.15, 5)}


class AgingServer:
    def __init__(self, store: Sigyn, clock: FastClock, hour_bytes: float) -> None:
        self.store, self.clock, self.hour_bytes = store, clock, hour_bytes
        self.company = Company(1)
        self.random = Random(1)
        self.failing_rules: set[str] = set()

    def metric(self, name: str) -> float:
        return metric_value(self.store.call("/metrics").decode(), name)

    def busy_hour(self, start: int) -> None:
        bodies = list(pushes(start, self.company.hour(start, self.hour_bytes), 2))
        self.clock.skip_to(start + HOUR)
        for body in bodies:
            self.store.push(body, PROTOBUF_BODY)
        push_aws_logs(self.store, start, start + HOUR, self.random)
        self.clock.sleep_until(self.clock.now() + 60)

    def refresh_dashboards(self) -> None:
        for path in panel_requests(int(self.clock.now())):
            self.store.call(path)

    def idle_hour(self) -> IdleHour:
        self.store.flush()
        self.refresh_dashboards()
        start = self.clock.now() + REFRESH_SECONDS
        self.clock.sleep_until(start)
        cpu, read = self.store.cpu(), self.metric("sigyn_query_compressed_bytes_total")
        failures = []
        for passed in range(0, HOUR, REFRESH_SECONDS):
            self.refresh_dashboards()
            failures.append(self.rule_failures())
            self.clock.sleep_until(start + passed + REFRESH_SECONDS)
        # One evaluation may time out, since a minute is short here.
        self.failing_rules |= set.intersection(*failures)
        read = self.metric("sigyn_query_compressed_bytes_total") - read
        return IdleHour((self.store.cpu() - cpu) * 1000, read / 1000, self.store.megabytes("VmRSS"))

    def rule_failures(self) -> set[str]:
        rules = loaded_rules(self.store)
        if not rules:
            return {"no rule is loaded"}
        return {f"{name} fails" for name, rule in rules.items() if rule["health"] != "ok"}


def growth(days: list[IdleHour]) -> list[str]:
    """The store and its caches still grow until the first expiry, so memory is compared only after it."""
    young, full = days[1:RETENTION_DAYS], days[RETENTION_DAYS + 1 :][:COMPARED_DAYS]
    problems = []
    for name, (factor, slack) in TOLERANCES.items():
        first, later, last = (
            min(getattr(day, name) for day in part) for part in (young, full, days[-COMPARED_DAYS:])
        )
        base = later if name == "resident_mb" else min(first, later)
        if max(later, last) > base * factor + slack:
            problems.append(
                f"{name} grows with age: {first:.0f} before the first expiry, {later:.0f} after it, {last:.0f} at the end"
            )
    return problems


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("sigyn", type=sigyn_in, metavar="BINARIES")
    parser.add_argument("--days", type=int, default=16)
    parser.add_argument("--megabytes", type=positive_size, default=48, help="of logs a day")
    parser.add_argument("--rules", type=Path, default=RULES, help="a directory of rule files")
    options = parser.parse_args()
    if options.days <= RETENTION_DAYS + 2 * COMPARED_DAYS:
        parser.error(f"--days must be above {RETENTION_DAYS + 2 * COMPARED_DAYS}")
    days = []
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        # The caches are full on the first day. A skipped hour must not time out what is running.
        config: Sections = {
            "storage": {"block_cache": "4MiB", "directory_cache": "4MiB"},
            "retention": {"period": f"{RETENTION_DAYS * 24}h"},
            "ruler": {"directory": str(rule_directory(work, options.rules))},
            "limits": {"query_timeout": "12h"},
            "server": {
                "header_timeout": "0s",
                "write_timeout": "0s",
                "idle_timeout": "0s",
                "body_rate_min": 0,
            },
        }
        store = Sigyn(options.sigyn, work, config)
        start = (int(time.time()) // DAY + 2) * DAY
        clock = FastClock(work, start + (IDLE_HOUR - 23) * HOUR, SPEED)
        store.environment = clock.environment
        server = AgingServer(store, clock, options.megabytes * 1e6 / 23)
        print("day  idle hour: CPU ms  read kB  resident MB  stored MB")
        with store.running():
            for day in range(options.days):
                for hour in range(IDLE_HOUR - 23, IDLE_HOUR):
                    server.busy_hour(start + day * DAY + hour * HOUR)
                days.append(server.idle_hour())
                print(
                    f"{day + 1:3} {days[-1].cpu_ms:18.0f} {days[-1].read_kb:8.0f} {days[-1].resident_mb:12.0f}",
                    end="",
                )
                print(f" {store.stored_megabytes():10.1f}", flush=True)
    problems = sorted(server.failing_rules) + growth(days)
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
