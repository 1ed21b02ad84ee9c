"""What rules cost: 1,000 of them, evaluated every minute over the benchmark's data.

    scripts/setup/python scripts/bench/rules.py --binaries .build/release [--rules 1000] [--bytes 300M] [--minutes 5]

The corpus of the benchmark is made to lie around the present, 6 hours of it, and pushed. Then the server is at rest but for its rules, and its CPU
time is read twice. Every tenth group has `max_lateness`, and lines arrive 10 minutes late every minute. The shipped new-error rule runs too, and the
server checks all rules for blindness every 5 minutes. Exit status 1 where a request or a rule fails.
"""
import argparse
import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

import corpus
from log_stores import JSON_BODY, PROTOBUF_BODY, Sigyn
from server_process import ROOT

# As rules are in practice: most count, some filter, a few parse. {app} and {n} differ from group to group.
QUERIES = [
    'sum by (app) (count_over_time({{job="app", level="error"}} [5m])) > {n}',
    'sum by (app) (count_over_time({{job="app"}} |= "timeout" [5m])) > {n}',
    'sum by (host) (rate({{job="nginx"}} [5m])) > {n}',
    'sum(count_over_time({{job="nginx"}} | json status="status" | status >= 500 [5m])) > {n}',
    'sum by (pod) (count_over_time({{job="mixed"}} |~ "(?i)connection refused|out of memory" [5m])) > {n}',
    'sum by (host) (bytes_over_time({{job="alb"}} [5m])) > {n}',
    'sum by (app) (count_over_time({{job="app"}} | logfmt level | level="error" [5m])) > {n}',
    'absent_over_time({{job="app", host="host-{n}"}} [5m])',
    'sum by (env) (count_over_time({{job=~"app|nginx"}} |= "error" != "retry" [5m])) > {n}',
    'sum(rate({{job="mixed"}} [1m])) / sum(rate({{job="mixed"}} [1m] offset 10m)) > {n}',
]


def push_late(server):
    """One minute of lines, 10 minutes late."""
    start = time.time_ns() - 660 * 10**9
    values = [[str(start + n * 10**9), "level=info msg=late n=%d" % n] for n in range(60)]
    server.push(json.dumps({"streams": [{"stream": {"job": "app", "app": "late"}, "values": values}]}).encode(), JSON_BODY)


def main():
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("--binaries", required=True)
    p.add_argument("--rules", type=int, default=1000)
    p.add_argument("--bytes", default="300M")
    p.add_argument("--minutes", type=int, default=5)
    a = p.parse_args()

    work = os.path.join(ROOT, ".work", "bench-rules")
    out = os.path.join(work, "corpus")
    shutil.rmtree(out, ignore_errors=True)
    os.makedirs(out)
    span = 6 * 3600
    start_ns = (int(time.time()) - span + 1200) * 10**9
    corpus.generate(Path(out), corpus.Parameters(corpus.parse_size(a.bytes), span=span, start_ns=start_ns))

    server = Sigyn(Path(a.binaries, "sigyn"), Path(work))
    server.clear()
    with server.running():
        with open(os.path.join(out, "push-proto.idx")) as index, open(os.path.join(out, "push-proto.bin"), "rb") as bodies:
            for line in index:
                offset, length = json.loads(line)[:2]
                bodies.seek(offset)
                server.push(bodies.read(length), PROTOBUF_BODY)
        server.flush()
        groups = max(1, a.rules // 20)
        for number in range(groups):
            rules = [{"alert": "Rule%d" % n, "expr": QUERIES[(number + n // 2) % len(QUERIES)].format(n=number % 10 + 1000 * (n % 2 + 1))}
                     for n in range(a.rules // groups)]
            group = {"name": "group%d" % number, "interval": "1m", "rules": rules}
            if number % 10 == 0:
                group["max_lateness"] = "3h"
            server.call("/loki/api/v1/rules/bench", json.dumps(group).encode(), {"Content-Type": "application/yaml"})
        subprocess.run([os.path.join(a.binaries, "logq"), "rules", "load", "--addr", server.url,
                        os.path.join(ROOT, "config", "rules", "errors.yaml")], check=True, stdout=subprocess.DEVNULL)
        time.sleep(75)
        before, start = server.cpu(), time.time()
        for _ in range(a.minutes):
            push_late(server)
            time.sleep(60)
        cores = (server.cpu() - before) / (time.time() - start)
        state = json.loads(server.call("/prometheus/api/v1/rules"))["data"]["groups"]
        all_rules = [rule for group in state for rule in group["rules"]]
        failed = [rule["lastError"] for rule in all_rules if rule["health"] != "ok"]
        print("%d rules a minute over %s: %.3f cores, %.1f ms a rule, slowest group %.2f s, %d failed" % (
            len(all_rules), a.bytes, cores, cores * 60e3 / len(all_rules), max(group["evaluationTime"] for group in state), len(failed)))
        if failed:
            print(failed[0])
        return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
