"""What the outcome summary and the recommended rules cost, and what the summary saves.

  python -m week.outcomes BINARIES [--per-day 5] [--hours 3] [--minutes 10]

It stores some hours of a company's logs at the rate of --per-day, in GB, spread over a week. Then
the logs go on for --minutes on an accelerated clock, to one server with the rules and one without.
Exit status 1: a request or a rule failed, or a result differs from plain mode.
"""

from __future__ import annotations

import argparse
import json
import shutil
import sys
import tempfile
import time
from pathlib import Path
from urllib.parse import urlencode

from age.clock import FastClock
from age.shipped import RULES
from client import metric_value
from log_stores import PROTOBUF_BODY, Sigyn, positive_size, sigyn_in
from week.logs import HOUR, Company
from week.new_errors import DAY, MINUTE, idle_cpu
from week.pushes import pushes

RECOMMENDED = ("services.yaml", "errors.yaml")
WARM_UP_MINUTES = 4
MEASURES = "count(), count(is:failed OR is:abandoned) / count(), p95(operation_seconds)"
SEARCHES = {
    "all services": f"is:outcome | stats {MEASURES} by service",
    "the shop's routes": f'{{namespace="shop"}} | outcomes | stats {MEASURES} by operation',
    "the same by hour": f'{{namespace="shop"}} | outcomes | stats {MEASURES} by operation, time(1h)',
    "the balancers' slugs": '{namespace="edge"} | outcomes | stats count() by operation',
}


def metric(store: Sigyn, name: str) -> float:
    return metric_value(store.call("/metrics").decode(), name)


def fill(store: Sigyn, company: Company, end: int, hours: int, hour_bytes: float) -> None:
    """The last hour is directly before `end`, so that the rules have a past."""
    with store.running():
        for number in reversed(range(hours)):
            start = end - HOUR - number * (6 * 24 // hours) * HOUR
            for body in pushes(start, company.hour(start, hour_bytes), int(hour_bytes / 1e6) + 1):
                store.push(body, PROTOBUF_BODY)
        store.settle(seconds=3)
        own, total = metric(store, "sigyn_outcome_summary_cpu_seconds_total"), store.cpu()
    print(f"ingest and merges: {total:.1f} CPU s; the summary adds {own / (total - own):.1%}")
    summaries = sum(path.stat().st_size for path in store.data.glob("error-index/outcomes.*")) / 1e6
    stored = store.stored_megabytes()
    print(f"stored: {stored:.1f} MB; the summary adds {summaries / (stored - summaries):.2%}")


def query_week(store: Sigyn, end: int) -> bool:
    """Returns whether all counts equal those of plain mode."""
    are_equal = True
    print(f"{'a week of stats':24} {'blocks':>7} {'cold ms':>8} {'warm ms':>8} {'plain ms':>9}")
    with store.running():
        for title, search in SEARCHES.items():
            asked = {"query": search, "start": end - 7 * DAY, "end": end}
            path = "/sigyn/api/v1/stats?" + urlencode(asked)
            idle_cpu(store)
            runs = [store.metered(path), store.metered(path)]
            if title == "the shop's routes":
                runs.append(store.metered(path, {"X-Sigyn-Plain": "1"}))
            results = [json.loads(response.checked(title)) for _, response in runs]
            counts = [[row["values"][:2] for row in result["rows"]] for result in results]
            are_equal &= bool(counts[0]) and all(other == counts[0] for other in counts)
            blocks = results[0]["cost"]["blocks"]
            print(f"{title:24} {blocks:7}", *(f"{cost:8.0f}" for cost, _ in runs))
    return are_equal


def run_rules(week: Sigyn, work: Path, bodies: list[bytes], end: int, speed: int) -> bool:
    """Sends one body a second. Returns whether all evaluations succeeded."""
    (work / "rules").mkdir()
    for name in RECOMMENDED:
        shutil.copy(RULES / name, work / "rules")
    ruled = Sigyn(week.program, work, {"ruler": {"directory": str(work / "rules")}}, "ruled")
    bare = Sigyn(week.program, work, {}, "bare")
    for store in ruled, bare:
        shutil.copytree(week.data, store.data)
    clock = FastClock(work, end, speed)
    ruled.environment = bare.environment = clock.environment

    def reading() -> tuple[float, float, float]:
        return ruled.cpu() - bare.cpu(), metric(ruled, "sigyn_rule_evaluations_total"), clock.now()

    with ruled.running(), bare.running():
        for second, body in enumerate(bodies):
            if second == WARM_UP_MINUTES * MINUTE:
                before = reading()
            clock.sleep_until(end + second + 1)
            for store in ruled, bare:
                store.push(body, PROTOBUF_BODY)
        cpu, evaluations, seconds = (new - old for old, new in zip(before, reading()))
        failed = metric(ruled, "sigyn_rule_failures_total")
        missed = metric(ruled, "sigyn_rule_missed_total")
    print(
        f"the recommended rules: {cpu / seconds:.2%} of a core; {evaluations:.0f} evaluations in "
        f"{seconds:.0f} s, {failed:.0f} failed, {missed:.0f} skipped"
    )
    return evaluations > 0 and failed == 0


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("sigyn", type=sigyn_in, metavar="BINARIES")
    parser.add_argument("--per-day", type=positive_size, default=5)
    parser.add_argument("--hours", type=int, choices=range(1, 145), default=3, metavar="1..144")
    parser.add_argument("--minutes", type=int, choices=range(1, 56), default=10, metavar="1..55")
    parser.add_argument("--speed", type=int, default=15, help="of the accelerated clock")
    options = parser.parse_args()
    hour_bytes = options.per_day * 1e9 / 24
    company = Company(1)
    end = (int(time.time()) // HOUR + 2) * HOUR
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        store = Sigyn(options.sigyn, work, {"query": {"parts_cache": 0}})
        # It ends before the clock of the rules begins.
        store.environment = FastClock(work, end - 9 * MINUTE, 1).environment
        fill(store, company, end, options.hours, hour_bytes)
        are_equal = query_week(store, end)
        hour = pushes(end, company.hour(end, hour_bytes), HOUR)
        bodies = [next(hour) for _ in range((WARM_UP_MINUTES + options.minutes) * MINUTE)]
        have_run = run_rules(store, work, bodies, end, options.speed)
    if not are_equal:
        sys.exit("the counts of a search differ from those of plain mode")
    if not have_run:
        sys.exit("the rules have failed or not run")


if __name__ == "__main__":
    main()
