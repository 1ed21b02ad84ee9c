"""What error tracking, the shipped rules and the dashboards cost on a company's week of logs.

  python -m week.new_errors BINARIES [--gigabytes 3] [--per-day 0.43,100] [--keep DIR]

After the week, the logs go on for some minutes at each rate of --per-day, in GB. The queries of all rules and panels run once a minute,
each while the server is otherwise idle. --keep leaves the store in a directory for the next run. Exit status 1: a request failed.
"""

from __future__ import annotations

import argparse
import json
import shutil
import tempfile
import time
from collections import defaultdict
from pathlib import Path
from urllib.parse import urlencode

from age.clock import FastClock
from age.shipped import panel_requests, rule_queries
from client import metric_value
from log_stores import PROTOBUF_BODY, WAIT_SECONDS, Sigyn, positive_size, sigyn_in
from server_process import until
from week.loading import SIGYN_CONFIG
from week.logs import HOUR, Company
from week.pushes import pushes
from week.truth import Truth, Week

MINUTE, DAY = 60, 24 * HOUR
PUSHES_PER_MINUTE = 60
# The result cache keeps some results only from their second request on.
WARM_UP_MINUTES, MINUTES = 3, 15
DASHBOARDS = ("logs", "errors")


def fill(store: Sigyn, gigabytes: float) -> int:
    """Returns the end of the week, in seconds."""
    record = store.data.with_suffix(".end")
    if not record.exists():
        end = int(time.time()) // HOUR * HOUR
        with store.running():
            for body in Week([Truth("1h", end - HOUR, end, 60)]).generate(gigabytes, 1):
                store.push(body, PROTOBUF_BODY)
            store.settle()
        print(f"ingest of the week, with the error indexes: {store.cpu_at_exit:.1f} CPU s")
        record.write_text(str(end))
    return int(record.read_text())


def idle_cpu(store: Sigyn) -> float:
    """Returns the CPU seconds so far, once background work has ended."""
    readings = [store.cpu()]
    while len(readings) < 3 or readings[-1] - readings[-3] > 0.0005:
        readings.append(store.cpu())
    return readings[-1]


def instant(query: str, at: int) -> str:
    return "/loki/api/v1/query?" + urlencode({"query": query, "time": at})


def rebuild_indexes(store: Sigyn) -> None:
    shutil.rmtree(store.data / "error-index", ignore_errors=True)
    with store.running():
        store.settle(seconds=2)
        until(lambda: metric_value(store.call("/metrics").decode(), "sigyn_error_index_pending_segments") == 0, seconds=WAIT_SECONDS)
    size = sum(path.stat().st_size for path in (store.data / "error-index").iterdir())
    print(f"building all error indexes: {store.cpu_at_exit:.2f} CPU s, {size / 1e6:.1f} MB of {store.stored_megabytes():.0f}")


def after_restart(store: Sigyn, title: str, path: str) -> None:
    with store.running():
        for attempt in "after a restart", "again":
            idle_cpu(store)
            began = time.monotonic()
            cost, response = store.metered(path)
            total = json.loads(response.checked(title)).get("total")
            print(f"{title}, {attempt}: {cost / 1000:.3f} CPU s, {time.monotonic() - began:.3f} s" + (f", {total} groups" if total else ""))


def steady_costs(store: Sigyn, clock: FastClock, gigabytes_a_day: float) -> dict[str, float]:
    """Returns the CPU milliseconds of a minute, by rule and dashboard."""
    start = (int(clock.now()) // HOUR + 1) * HOUR
    bodies = pushes(start, Company(1).hour(start, gigabytes_a_day * 1e9 / 24), HOUR // MINUTE * PUSHES_PER_MINUTE)
    costs: dict[str, float] = defaultdict(float)
    for minute in range(1, WARM_UP_MINUTES + MINUTES + 1):
        now = start + minute * MINUTE
        clock.skip_to(now)
        for _ in range(PUSHES_PER_MINUTE):
            store.push(next(bodies), PROTOBUF_BODY)
        work = {name: [instant(query, now)] for name, query in rule_queries(store.program).items()}
        work |= {f"dashboard {name}": list(panel_requests(now, name)) for name in DASHBOARDS}
        for name, paths in work.items():
            before = idle_cpu(store)
            for path in paths:
                store.call(path)
            if minute > WARM_UP_MINUTES:
                costs[name] += (store.cpu() - before) * 1000 / MINUTES
    return costs


def steady_state(week: Sigyn, rates: list[float]) -> None:
    columns = []
    for rate in rates:
        with tempfile.TemporaryDirectory() as temporary:
            store = Sigyn(week.program, Path(temporary), SIGYN_CONFIG)
            shutil.copytree(week.data, store.data)
            clock = FastClock(Path(temporary), time.time(), 1)
            store.environment = clock.environment
            with store.running():
                columns.append(steady_costs(store, clock, rate))
    print(f"{'CPU ms a minute, at GB a day':50}", *(f"{rate:8.2f}" for rate in rates))
    for column in columns:
        column["all rules"] = sum(column[name] for name in rule_queries(store.program))
    for name in columns[0]:
        print(f"{name:50}", *(f"{column[name]:8.1f}" for column in columns))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("sigyn", type=sigyn_in, metavar="BINARIES")
    parser.add_argument("--gigabytes", type=positive_size, default=3)
    parser.add_argument("--per-day", type=lambda text: [positive_size(rate) for rate in text.split(",")], help="default: as in the week")
    parser.add_argument("--keep", type=Path)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        work = options.keep or Path(temporary)
        work.mkdir(parents=True, exist_ok=True)
        store = Sigyn(options.sigyn, work, SIGYN_CONFIG)
        end = fill(store, options.gigabytes)
        rebuild_indexes(store)
        after_restart(store, "NewError", instant(rule_queries(store.program)["errors/NewError"], end))
        after_restart(store, "the Errors tab over a day", "/sigyn/api/v1/errors?" + urlencode({"start": end - DAY, "end": end}))
        steady_state(store, options.per_day or [options.gigabytes / 7])


if __name__ == "__main__":
    main()
