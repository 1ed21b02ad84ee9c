"""A hundred thousand streams with ten lines each: pushed, flushed, merged, read back from a fresh start.

Fails when a line is missing, when a stream has a file to itself, or when a stream that rests in memory takes more than 1 KB beside its lines.
"""
import argparse
import http.client
import json
import os
import sys
import time
import urllib.parse

from server_process import ROOT, Server

LINES = 10
PER_PUSH = 1000
BYTES_PER_STREAM_MAX = 1024


def memory(server):
    with open("/proc/%d/status" % server.process.pid) as f:
        return int(next(line for line in f if line.startswith("VmRSS")).split()[1]) * 1024


def push(server, round, first, start):
    """Returns the bytes of the lines."""
    streams, size = [], 0
    for number in range(first, first + PER_PUSH):
        lines = ["line %d of stream %d: status=200 took=%dms" % (round * LINES + i, number, i * 7) for i in range(LINES)]
        size += sum(map(len, lines))
        streams.append({"stream": {"app": "shop", "pod": "shop-%06d" % number, "zone": "z%d" % (number % 3)},
                        "values": [[str(start + (round * LINES + i) * 1_000_000), line] for i, line in enumerate(lines)]})
    connection = http.client.HTTPConnection("127.0.0.1", server.port, timeout=300)
    connection.request("POST", "/loki/api/v1/push", json.dumps({"streams": streams}), {"Content-Type": "application/json"})
    answer = connection.getresponse()
    text = answer.read()
    connection.close()
    if answer.status != 204:
        sys.exit("a push got %d %s" % (answer.status, text.decode(errors="replace")))
    return size


def ask(server, query):
    connection = http.client.HTTPConnection("127.0.0.1", server.port, timeout=300)
    connection.request("GET", "/loki/api/v1/query?query=" + urllib.parse.quote(query))
    answer = connection.getresponse()
    text = answer.read()
    connection.close()
    if answer.status != 200:
        sys.exit("%s got %d %s" % (query, answer.status, text.decode(errors="replace")))
    return {tuple(sorted(row["metric"].items())): int(row["value"][1]) for row in json.loads(text)["data"]["result"]}


def main():
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("--binaries", required=True, help="folder with the built programs")
    p.add_argument("--streams", type=int, default=100_000, help="how many [100000]")
    a = p.parse_args()
    if a.streams < 1:
        p.error("invalid --streams %d: expected at least 1" % a.streams)
    work = os.path.join(ROOT, ".work", "streams")
    server = Server(os.path.join(a.binaries, "sigyn"), os.path.join(ROOT, "config", "test", "streams.yaml"), work, "main")
    start = time.time_ns() - 600 * 10**9
    problems = []

    def check(when, rounds):
        total = ask(server, 'sum(count_over_time({app="shop"}[1h]))')
        if list(total.values()) != [a.streams * LINES * rounds]:
            problems.append("%s: %s lines, not %d" % (when, list(total.values()), a.streams * LINES * rounds))
        one = ask(server, 'count_over_time({pod="shop-000042"} |= "of stream 42:" [1h])')
        if list(one.values()) != [LINES * rounds]:
            problems.append("%s: %s lines of one stream, not %d" % (when, list(one.values()), LINES * rounds))

    try:
        server.start()
        # What the first pushes need stays.
        for first in range(a.streams, a.streams + 5 * PER_PUSH, PER_PUSH):
            push(server, 0, first, start - 7200 * 10**9)
        server.request("POST", "/flush")
        before = memory(server)
        size = sum(push(server, 0, first, start) for first in range(0, a.streams, PER_PUSH))
        held = (memory(server) - before - size) / a.streams
        print("%d streams with %d lines each in memory: %.0f bytes a stream beside its lines" % (a.streams, LINES, held))
        if held > BYTES_PER_STREAM_MAX:
            problems.append("a stream takes %.0f bytes, more than %d" % (held, BYTES_PER_STREAM_MAX))
        check("from memory", 1)
        server.request("POST", "/flush")
        check("from segments", 1)
        for round in (1, 2):
            for first in range(0, a.streams, PER_PUSH):
                push(server, round, first, start)
            server.request("POST", "/flush")
        # Merging takes two segments already here.
        deadline = time.monotonic() + 120
        while len(os.listdir(os.path.join(server.data, "segments"))) > 2 and time.monotonic() < deadline:
            time.sleep(0.2)
        check("merged", 3)
        server.stop()
        server.start()
        check("after a start", 3)
        files = [os.path.join(folder, name) for folder, _, names in os.walk(server.data) for name in names]
        print("%d files, %.1f MB for %.1f MB of lines" % (len(files), sum(map(os.path.getsize, files)) / 1e6, 3 * size / 1e6))
        if len(files) > 20:
            problems.append("%d files" % len(files))
    finally:
        server.stop()
    for problem in problems:
        print("WRONG  " + problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
