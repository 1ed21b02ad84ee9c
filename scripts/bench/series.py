"""The CPU time of a year's chart of 100 series that have a sample every minute, on a server that has just started.

    scripts/setup/python scripts/bench/series.py --binaries .build/release [--days 365] [--series 100]

Exit status 1 if the chart takes more than 0.3 CPU seconds.
"""
import argparse
import json
import os
import random
import sys
import tempfile
import time
from pathlib import Path
from urllib.parse import urlencode

from server_process import LOOPBACK, NO_INSTANCE_METADATA, ServerProcess, free_port, request

CPU_SECONDS_MAX = 0.3
DAY = 86_400


def start(binaries: Path, work: Path) -> ServerProcess:
    address = f"{LOOPBACK}:{free_port()}"
    settings = {"SIGYN_SERVER_LISTEN": address, "SIGYN_STORAGE_DIRECTORY": str(work / "data"), "SIGYN_LIMITS_INGESTION_RATE_MB": "10000",
                "SIGYN_LIMITS_INGESTION_BURST_SIZE_MB": "10000"}
    command = [str(binaries / "sigyn"), "serve"]
    server = ServerProcess(command, f"http://{address}", work / "sigyn.log", NO_INSTANCE_METADATA | settings, work)
    server.await_ready(120)
    return server


def cpu_seconds(server: ServerProcess) -> float:
    fields = Path(f"/proc/{server.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def push_day(server: ServerProcess, midnight: int, series: int, rng: random.Random) -> None:
    times = [f"{second}000000000" for second in range(midnight + 17, midnight + DAY, 60)]
    lines = [f"value={rng.randrange(100_000) / 100:g}" for _ in range(2 * len(times))]
    streams = [{"stream": {"__metric__": "load", "host": f"host-{number}"}, "values": list(zip(times, lines[rng.randrange(len(times)):]))}
               for number in range(series)]
    body = json.dumps({"streams": streams}).encode()
    request(server.url, "POST", "/loki/api/v1/push", body, {"Content-Type": "application/json"}).checked("the push")


def chart(server: ServerProcess, end: int, days: int, function: str, window: str) -> float:
    query = f'{function}_over_time({{__metric__="load"}} | logfmt | unwrap value [{window}])'
    before = cpu_seconds(server)
    form = urlencode({"query": query, "start": end - days * DAY, "end": end, "step": "1d"})
    data = json.loads(request(server.url, "GET", f"/loki/api/v1/query_range?{form}").checked("the query"))["data"]
    seconds = cpu_seconds(server) - before
    points = sum(len(series["values"]) for series in data["result"])
    print(f"{seconds:.2f} CPU seconds, {points} points from {data['stats']['summary']['totalLinesProcessed']} samples: {query}")
    return seconds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binaries", type=Path, required=True)
    parser.add_argument("--days", type=int, default=365)
    parser.add_argument("--series", type=int, default=100)
    options = parser.parse_args()
    end, rng = int(time.time()) // DAY * DAY, random.Random(1)
    with tempfile.TemporaryDirectory() as directory:
        server = start(options.binaries.resolve(), Path(directory))
        try:
            for day in range(options.days):
                push_day(server, end - (options.days - day) * DAY, options.series, rng)
                request(server.url, "POST", "/flush").checked("the flush")
            server.stop()
            server = start(options.binaries.resolve(), Path(directory))
            seconds = chart(server, end, options.days, "last", "5m")
            chart(server, end, options.days, "avg", "1d")
        finally:
            server.stop()
        print(f"{sum(path.stat().st_size for path in Path(directory).rglob('*.seg'))} bytes in segments")
    return int(seconds > CPU_SECONDS_MAX)


if __name__ == "__main__":
    sys.exit(main())
