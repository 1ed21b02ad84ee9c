"""The CPU time of a year's chart of 100 series that have a sample every minute, on a server that has just started.

    scripts/setup/python scripts/bench/series.py --binaries .build/release [--days 365] [--series 100]

Exit status 1: a request failed, or a chart lacks points.
"""
import argparse
import json
import random
import sys
import tempfile
import time
from pathlib import Path
from urllib.parse import urlencode

from log_stores import JSON_BODY, Sigyn, sigyn_in

DAY = 86_400
CONFIG = {"limits": {"ingestion_rate_mb": 10000, "ingestion_burst_size_mb": 10000}}


def push_day(server: Sigyn, midnight: int, series: int, rng: random.Random) -> None:
    times = [f"{second}000000000" for second in range(midnight + 17, midnight + DAY, 60)]
    lines = [f"value={rng.randrange(100_000) / 100:g}" for _ in range(2 * len(times))]
    streams = [{"stream": {"__metric__": "load", "host": f"host-{number}"}, "values": list(zip(times, lines[rng.randrange(len(times)):]))}
               for number in range(series)]
    server.push(json.dumps({"streams": streams}).encode(), JSON_BODY)


def chart(server: Sigyn, end: int, days: int, function: str, window: str) -> int:
    """Prints its cost, and returns the number of points."""
    query = f'{function}_over_time({{__metric__="load"}} | logfmt | unwrap value [{window}])'
    form = urlencode({"query": query, "start": end - days * DAY, "end": end, "step": "1d"})
    cost, response = server.metered(f"/loki/api/v1/query_range?{form}")
    data = json.loads(response.checked("the query"))["data"]
    points = sum(len(series["values"]) for series in data["result"])
    print(f"{cost / 1000:.2f} CPU seconds, {points} points from {data['stats']['summary']['totalLinesProcessed']} samples: {query}")
    return points


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binaries", type=sigyn_in, required=True, dest="sigyn")
    parser.add_argument("--days", type=int, default=365)
    parser.add_argument("--series", type=int, default=100)
    options = parser.parse_args()
    end, rng = int(time.time()) // DAY * DAY, random.Random(1)
    with tempfile.TemporaryDirectory() as directory:
        server = Sigyn(options.sigyn, Path(directory), CONFIG)
        with server.running():
            for day in range(options.days):
                push_day(server, end - (options.days - day) * DAY, options.series, rng)
                server.flush()
        with server.running():
            points = {chart(server, end, options.days, "last", "5m"), chart(server, end, options.days, "avg", "1d")}
        print(f"{sum(path.stat().st_size for path in Path(directory).rglob('*.seg'))} bytes in segments")
    if points != {options.days * options.series}:
        sys.exit(f"series: expected {options.days * options.series} points in each chart")
    return 0


if __name__ == "__main__":
    sys.exit(main())
