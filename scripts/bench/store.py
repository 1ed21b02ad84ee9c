"""CPU seconds of the server for a GB of lines, with segments on the disk and in a bucket: the same pushes to both, by turns.

    scripts/lib/with-s3 scripts/setup/python scripts/bench/store.py --binaries FOLDER [--megabytes 300] [--runs 3] [--cluster]

All of a server's life counts: start, pushes, flushes, merges, stop. Exit status 1 when a push fails, or when the bucket costs more than a
fifth more than the disk.

With `--cluster` the other server has its catalog and its log outside, too, and may cost 1.3 times as much; and a dashboard of twelve panels that refreshes,
asked of one of three servers, may take twice the time that it takes of one server. Its panels are asked at once, as by Grafana and by `make bench`.
"""
import argparse
import concurrent.futures
import os
import random
import shutil
import statistics
import sys
import tempfile
import threading
import time
import urllib.parse
from pathlib import Path

from log_stores import PROTOBUF_BODY, Sigyn
from push_encoding import field, snappy, varint
from server_process import LOOPBACK, Connection, free_port

SHARE_MAX, CLUSTER_SHARE_MAX, DASHBOARD_SHARE_MAX = 1.2, 1.3, 2.0
PANELS = [
    'sum(rate({app=~".+"}[5m]))', 'sum by (app) (rate({app=~".+"}[5m]))', 'sum by (app) (bytes_rate({app=~".+"}[5m]))',
    'sum(count_over_time({app=~".+"} |= "error" [5m]))', 'sum by (level) (count_over_time({app=~".+"} | json level="level" [5m]))',
    'quantile_over_time(0.99, {app="app-01"} | json took_ms="took_ms" | unwrap took_ms [5m]) by (app)',
    'sum(rate({app="app-02"} | json level="level" | level="warn" [5m]))', 'topk(5, sum by (app) (count_over_time({app=~".+"}[5m])))',
    'max_over_time({app="app-03"} | json took_ms="took_ms" | unwrap took_ms [5m]) by (app)', '{app="app-04"} |= "warn"',
    'sum(count_over_time({app=~"app-0.", part="0000"}[5m]))', '{app=~".+"} |= "nowhere to be found"',
]
STREAMS, LINES, BODIES, CLIENTS = 20, 350, 16, 4
REFRESHES, NEW_PUSHES = 16, 3


def body(generator, start):
    """A push of Loki's protobuf form, and the bytes of its lines. The label `part` holds RUN, to be filled in."""
    streams, raw = [], 0
    for stream in range(STREAMS):
        entries = [field(1, b'{app="app-%02d", part="RUN0"}' % stream)]
        for line in range(LINES):
            text = (b'{"level":"%s","msg":"request done","path":"/api/v1/items/%d","user":"u%d","took_ms":%d,"trace":"%032x"}'
                    % (generator.choice([b"info", b"info", b"info", b"warn", b"error"]), generator.randrange(10**5),
                       generator.randrange(10**4), generator.randrange(2000), generator.getrandbits(128)))
            moment = b"\x08" + varint(start) + b"\x10" + varint(line * 1_000_000 + stream)
            entries.append(field(2, field(1, moment) + field(2, text)))
            raw += len(text)
        streams.append(field(1, b"".join(entries)))
    return b"".join(streams), raw


def push(server, bodies, numbers):
    """Sends the pushes of these numbers with several clients; the answers that were no 204."""
    numbers, failures, lock = iter(numbers), [], threading.Lock()

    def client():
        connection = Connection(server.url, 120)
        while True:
            with lock:
                number = next(numbers, None)
            if number is None:
                return
            data = snappy(bodies[number % BODIES].replace(b"RUN0", b"%04d" % (number // BODIES)))
            answer = connection.request("POST", "/loki/api/v1/push", data, PROTOBUF_BODY)
            if answer.status != 204:
                failures.append(str(answer))

    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        for done in [pool.submit(client) for _ in range(CLIENTS)]:
            done.result()
    return failures


def dashboard(server, start, end, at_once):
    """Seconds for all panels, so many of them at a time."""
    def ask(panel):
        query = urllib.parse.urlencode({"query": panel, "start": start, "end": end, "step": 15, "limit": 100})
        server.call("/loki/api/v1/query_range?" + query)

    begin = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
        list(pool.map(ask, PANELS))
    return time.monotonic() - begin


def warm_dashboard(servers, bodies, count, generator, end):
    """Milliseconds of a refresh, with all panels at once and with one after the other, while new lines still come to each server.

    However many there are, they get the same lines, by turns."""
    for server in servers:
        server.environment.update(SIGYN_QUERY_PARTS_CACHE="16MiB", SIGYN_LIMITS_MAX_QUERY_SERIES="500")
        server.start()
    try:
        for index, server in enumerate(servers):
            failures = push(server, bodies, range(index, count, len(servers)))
            if failures:
                sys.exit("bench-store: %d pushes failed %s" % (len(failures), failures[:1]))
        servers[0].flush()
        times, start = [], end - 3600 + BODIES * 10
        for refresh in range(REFRESHES):
            for number in range(NEW_PUSHES):
                if failures := push(servers[number % len(servers)], [body(generator, start)[0]], [0]):
                    sys.exit("bench-store: a push failed: %s" % failures[0])
                start += 10
            times.append(dashboard(servers[0], end - 3600, end, 1 if refresh % 2 else len(PANELS)))
        return 1000 * statistics.median(times[2::2]), 1000 * statistics.median(times[3::2])
    finally:
        for server in servers:
            server.stop()


def server_on(place, binary, work, name, prefix):
    """`place` is disk, s3 or cluster. The nodes of a cluster have the same prefix."""
    server = Sigyn(binary, work, name=name)
    if place != "disk":
        server.environment["SIGYN_STORAGE_STORE"] = "%s/%s" % (os.environ["SIGYN_TEST_STORE"], prefix)
    if place == "cluster":
        table = os.environ.get("SIGYN_TEST_TABLE")
        server.environment["SIGYN_CATALOG_STORE"] = "%s/%s" % (table, prefix) if table else "s3"
        server.environment["SIGYN_CLUSTER_LISTEN"] = "%s:%d" % (LOOPBACK, free_port())
    return server


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--binaries", required=True)
    parser.add_argument("--megabytes", type=int, default=300)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--cluster", action="store_true")
    arguments = parser.parse_args()
    other = "cluster" if arguments.cluster else "s3"
    share_max = CLUSTER_SHARE_MAX if arguments.cluster else SHARE_MAX
    if "SIGYN_TEST_STORE" not in os.environ:
        sys.exit("bench-store: there is no bucket; start this with scripts/lib/with-s3")
    generator, now = random.Random(1), int(time.time())
    made = [body(generator, now - 3600 + number * 10) for number in range(BODIES)]
    bodies, raw = [one for one, _ in made], sum(size for _, size in made) / BODIES
    count = max(BODIES, int(arguments.megabytes * 1e6 / raw))
    work, figures = Path(tempfile.mkdtemp(prefix="sigyn-bench-")), {"disk": [], other: []}
    binary = Path(arguments.binaries, "sigyn")
    dashboards = []
    try:
        for run in range(arguments.runs):
            # Each begins as often as the other.
            for place in ("disk", other) if run % 2 == 0 else (other, "disk"):
                name = "%s-%d" % (place, run)
                server = server_on(place, binary, work, name, name)
                with server.running():
                    failures = push(server, bodies, range(count))
                    server.flush()
                if failures or server.exit_status != 0:
                    sys.exit("bench-store: %s: %d pushes failed %s, exit %s" % (place, len(failures), failures[:1], server.exit_status))
                seconds = server.cpu_at_exit / (raw * count / 1e9)
                figures[place].append(seconds)
                print("%-7s %4.0f MB in %d pushes: %6.2f CPU s/GB" % (place, raw * count / 1e6, count, seconds), flush=True)
                server.clear()
        if arguments.cluster:
            alone = server_on("disk", binary, work, "alone", "")
            for servers in [alone], [server_on("cluster", binary, work, "node-%d" % i, "dashboard") for i in range(3)]:
                dashboards.append(warm_dashboard(servers, bodies, count, random.Random(2), now))
    finally:
        shutil.rmtree(work, ignore_errors=True)
    disk, far = statistics.median(figures["disk"]), statistics.median(figures[other])
    print("median of %d: disk %.2f, %s %.2f CPU s/GB: %.2f times (at most %.1f)" % (arguments.runs, disk, other, far, far / disk, share_max))
    missed = far > disk * share_max
    if dashboards:
        (one, one_by_one), (three, three_by_one) = dashboards
        print("a refresh of %d panels: one server %.0f ms, one of three %.0f ms: %.2f times (at most %.1f)"
              % (len(PANELS), one, three, three / one, DASHBOARD_SHARE_MAX))
        print("one panel after the other, each waiting for the table by itself: %.0f ms, %.0f ms: %.2f times"
              % (one_by_one, three_by_one, three_by_one / one_by_one))
        missed = missed or three > one * DASHBOARD_SHARE_MAX
    sys.exit(1 if missed else 0)


if __name__ == "__main__":
    main()
