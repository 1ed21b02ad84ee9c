"""What `stats` costs beside the LogQL of its first measure, on a company's week of logs.

  python -m week.stats BINARIES [--gigabytes 1] [--keep DIR]

Each figure is the median CPU time of five runs after a warm-up, without the result cache.
"""

from __future__ import annotations

import argparse
import json
import statistics
import tempfile
from pathlib import Path
from urllib.parse import urlencode

from log_stores import Sigyn, positive_size, sigyn_in
from week.loading import SIGYN_CONFIG
from week.logs import HOUR
from week.new_errors import DAY, fill, idle_cpu, instant

RUNS = 5
SHOP = '{namespace="shop"} | stats '
SEARCHES = [
    "| stats count() by service",
    "| stats count() by service, time(1h)",
    SHOP + "count() by route",
    SHOP + "count() by path",
    SHOP + "avg(duration_ms) by route, time(1h)",
    SHOP + "p95(duration_ms) by route",
    SHOP + "count_distinct(user_id) by route",
    SHOP + "count(status>=500) / count() by route",
    SHOP + "p95(duration_ms), avg(duration_ms), count() by route",
    SHOP + "p95(duration_ms), count_distinct(user_id), count() by route",
    SHOP + "p95(duration_ms), count_distinct(user_id), sum(bytes) by route",
    SHOP + "count() by bucket(duration_ms)",
    r'extract:"\"duration_ms\":<took>," | stats p95(took)',
]


def milliseconds(store: Sigyn, paths: list[str]) -> list[float]:
    """The requests take turns, so that a change in the machine's speed affects all."""
    costs: dict[str, list[float]] = {path: [] for path in paths}
    idle_cpu(store)
    for path in paths * (1 + RUNS):
        cost, response = store.metered(path)
        response.checked(path)
        costs[path].append(cost)
    return [statistics.median(costs[path][1:]) for path in paths]


def logql_request(query: str, end: int) -> str:
    if "$__range" in query:
        return instant(query.replace("$__range", "7d"), end)
    times = {"start": end - 7 * DAY + HOUR, "end": end, "step": HOUR}
    return "/loki/api/v1/query_range?" + urlencode(
        {"query": query.replace("$__auto", "1h"), **times}
    )


def compare(store: Sigyn, search: str, end: int) -> None:
    path = "/sigyn/api/v1/stats?" + urlencode({"query": search, "start": end - 7 * DAY, "end": end})
    query = json.loads(store.call(path))["measures"][0]["logql"]
    costs = milliseconds(store, [path, logql_request(query, end)] if query else [path])
    row = f"{search.removeprefix(SHOP):65} {costs[0]:8.1f}"
    if query:
        row += f" {costs[1]:8.1f} {costs[0] / costs[1]:6.2f}"
    print(row, flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("sigyn", type=sigyn_in, metavar="BINARIES")
    parser.add_argument("--gigabytes", type=positive_size, default=1)
    parser.add_argument("--keep", type=Path)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        work = options.keep or Path(temporary)
        work.mkdir(parents=True, exist_ok=True)
        store = Sigyn(options.sigyn, work, SIGYN_CONFIG)
        end = fill(store, options.gigabytes)
        store.environment = {"SIGYN_QUERY_PARTS_CACHE": "0"}
        print(f"{'CPU ms':65} {'stats':>8} {'LogQL':>8} {'ratio':>6}")
        with store.running():
            for search in SEARCHES:
                compare(store, search, end)


if __name__ == "__main__":
    main()
