"""Measures how long pushes take that come at a steady rate, while the server flushes and merges.

    scripts/setup/python scripts/bench/steady.py --binaries FOLDER [--bytes 300M] [--rate 80] [--runs 3]

The pushes are those of the corpus that `make bench` has made, 1 MiB of lines each, over four connections. A server that is too slow holds its
senders up, so the rate that was reached stands beside the times. Fails when a push fails.
"""
import argparse
import glob
import itertools
import json
import os
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from log_stores import PROTOBUF_BODY, Sigyn
from server_process import ROOT, Connection

CONNECTIONS = 4


def measure(server, corpus, rate):
    with open(os.path.join(corpus, "push-proto.idx")) as index:
        offsets, sizes, raw = zip(*(json.loads(line)[:3] for line in index))
    pushes, took, start = iter(list(zip(offsets, sizes, itertools.accumulate(raw)))), [], time.monotonic()

    def send(_):
        connection = Connection(server.url, 60)
        with open(os.path.join(corpus, "push-proto.bin"), "rb") as bodies:
            for offset, size, sent in pushes:
                body = os.pread(bodies.fileno(), size, offset)
                time.sleep(max(0, start + sent / rate - time.monotonic()))
                begin = time.monotonic()
                connection.request("POST", "/loki/api/v1/push", body, PROTOBUF_BODY).checked("a push")
                took.append(time.monotonic() - begin)

    with ThreadPoolExecutor(CONNECTIONS) as senders:
        list(senders.map(send, range(CONNECTIONS)))
    reached = sum(raw) / (time.monotonic() - start)
    took.sort()
    print("steady: %.0f MB/s  p50 %.1f ms  p99 %.1f  max %.1f  of %d pushes" % (
        reached / 1e6, took[len(took) // 2] * 1e3, took[len(took) * 99 // 100] * 1e3, took[-1] * 1e3, len(took)), flush=True)


def main():
    parser = argparse.ArgumentParser(description="How long pushes take at a steady rate.")
    parser.add_argument("--binaries", required=True)
    parser.add_argument("--bytes", default="300M", help="size of the corpus")
    parser.add_argument("--rate", type=float, default=80, help="MB of lines a second")
    parser.add_argument("--runs", type=int, default=3)
    args = parser.parse_args()
    if args.runs < 1:
        parser.error("invalid --runs %d: expected at least 1" % args.runs)
    corpora = glob.glob(os.path.join(ROOT, ".work", "bench", "corpus-%s-*" % args.bytes))
    if not corpora:
        return "steady: there is no corpus of %s; `make bench BYTES=%s` makes it" % (args.bytes, args.bytes)
    for _ in range(args.runs):
        with tempfile.TemporaryDirectory(dir=os.path.join(ROOT, ".work")) as work:
            server = Sigyn(Path(args.binaries, "sigyn"), Path(work))
            with server.running():
                measure(server, corpora[0], args.rate * 1e6)


if __name__ == "__main__":
    sys.exit(main())
