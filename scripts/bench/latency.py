"""Measures how long light queries take while heavy ones run beside them, of another tenant and of their own.

    scripts/setup/python scripts/bench/latency.py --binaries FOLDER [--megabytes 300] [--seconds 15] [--heavy 4]

A server of its own gets the lines of a month's search, and a few of a dashboard. Then one client asks what a dashboard asks, one query after
another: alone, beside heavy searches of another tenant, beside those of its own. Figures are the light queries' in milliseconds; at the
end of a line stands how many heavy ones ended meanwhile, since a server could look good by not running them at all.
Fails when an answer is not 200.
"""
import argparse
import os
import sys
import tempfile
import threading
import time
import urllib.parse
from pathlib import Path

from log_stores import Sigyn
from server_process import Connection, ServerError

NANO = 1_000_000_000
CONFIG = "auth_enabled: true\n"
# Nothing but reading every line answers these.
HEAVY = ['{job="month"} |~ "id=[0-9a-f]*(ab|cd)[0-9]+(ef|fe)[0-9]+(aa|bb|cc)[0-9]+f{6}"',
         'quantile_over_time(0.99, {job="month"} | regexp "took=(?P<took>[0-9]+)ms id=(?P<id>[0-9a-f]+)" | id =~ ".*[0-7]" | unwrap took [1h]) by ()']


class Client:
    def __init__(self, server, tenant):
        self.connection = Connection(server.url, 120)
        self.tenant = tenant

    def send(self, method, path, body=None):
        self.connection.request(method, path, body, {"X-Scope-OrgID": self.tenant, "Content-Type": "application/json"}).checked(path[:100])

    def query(self, path, **parameters):
        self.send("GET", "/loki/api/v1/%s?%s" % (path, urllib.parse.urlencode(parameters)))


def fill(server, tenant, megabytes, now):
    """Lines of 250 bytes over the last day, and some of the last minutes."""
    client = Client(server, tenant)
    words = "checkout payment timeout retry upstream user session cache miss commit order shard replica".split()

    def push(job, times):
        """Lines with an id of their own each, so that no two are alike."""
        ids, values = os.urandom(32 * len(times)).hex(), []
        for n, at in enumerate(times):
            line = "level=info status=%d took=%dms id=%s msg=%s" % (
                200 + n % 4 * 100, n * 7919 % 300, ids[64 * n:64 * n + 64], "-".join(words[(n * k) % 13] for k in range(1, 20)))
            values.append('["%d","%s"]' % (at, line[:250].ljust(250, "x")))
        client.send("POST", "/loki/api/v1/push", '{"streams":[{"stream":{"job":"%s"},"values":[%s]}]}' % (job, ",".join(values)))

    pushes = megabytes * 1_000_000 // (250 * 2000)
    for number in range(pushes):
        first = now - 86400 * NANO + number * (86000 * NANO // pushes)
        push("month", range(first, first + 2_000_000, 1000))
    push("dashboard", range(now - 500 * NANO, now, NANO // 4))
    client.send("POST", "/flush")


def light(client, now):
    """One refresh of a small dashboard: the seconds of each of its queries."""
    start, took = now - 900 * NANO, []
    for path, parameters in [
        ("query_range", {"query": '{job="dashboard"} |= "checkout"', "limit": 100}),
        ("query_range", {"query": 'sum by (detected_level) (count_over_time({job="dashboard"}[1m]))', "step": "60s"}),
        ("labels", {}),
    ]:
        begin = time.monotonic()
        client.query(path, start=start, end=now + 1, **parameters)
        took.append(time.monotonic() - begin)
    return took


def measure(server, name, tenant, count, seconds, now):
    """Runs `count` heavy clients of a tenant beside the light one, and prints a line."""
    stop, ended, failures = threading.Event(), [], []

    def search(number):
        client = Client(server, tenant)
        while not stop.is_set():
            try:
                client.query("query_range", query=HEAVY[number % len(HEAVY)], start=now - 86400 * NANO, end=now, step="1h", limit=100)
            except ServerError as error:
                failures.append(error)
                return
            ended.append(number)

    threads = [threading.Thread(target=search, args=(number,), daemon=True) for number in range(count)]
    for thread in threads:
        thread.start()
    time.sleep(0.5 if count else 0)
    client, took, until = Client(server, "light"), [], time.monotonic() + seconds
    while time.monotonic() < until:
        took += light(client, now)
        time.sleep(0.02)
    finished = len(ended)
    stop.set()
    for thread in threads:
        thread.join()
    if failures:
        sys.exit("latency: a heavy query failed: %s" % failures[0])
    took.sort()
    print("latency: %-34s p50 %5.0f ms  p95 %5.0f  p99 %5.0f  max %5.0f  of %d light queries; %d heavy ones ended" % (
        name, *(took[min(len(took) - 1, int(len(took) * share))] * 1000 for share in (0.5, 0.95, 0.99, 1)), len(took), finished), flush=True)


def main():
    parser = argparse.ArgumentParser(description="How long light queries take beside heavy ones.")
    parser.add_argument("--binaries", required=True)
    parser.add_argument("--megabytes", type=int, default=300, help="raw bytes that a heavy query searches")
    parser.add_argument("--seconds", type=float, default=15, help="for each of the three measurements")
    parser.add_argument("--heavy", type=int, default=4, help="heavy queries at a time")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="sigyn-latency-") as work:
        config = Path(work, "tenants.yaml")
        config.write_text(CONFIG)
        server = Sigyn(Path(args.binaries, "sigyn"), Path(work), config)
        with server.running():
            now = time.time_ns()
            for tenant in ("light", "heavy"):
                fill(server, tenant, args.megabytes, now)
            print("latency: %d MB for each tenant, %d heavy queries at a time, %d cores" % (args.megabytes, args.heavy, os.cpu_count()), flush=True)
            measure(server, "alone", "heavy", 0, args.seconds, now)
            measure(server, "beside heavy ones of another tenant", "heavy", args.heavy, args.seconds, now)
            measure(server, "beside heavy ones of its own tenant", "light", args.heavy, args.seconds, now)


if __name__ == "__main__":
    sys.exit(main())
