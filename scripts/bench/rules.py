"""What rules cost: 1,000 of them, evaluated every minute over the benchmark's data.

    scripts/setup/python scripts/bench/rules.py --binaries .build/release [--bench FILE] [--rules 1000] [--bytes 300M] [--minutes 5]

The corpus of the benchmark is made to lie around the present, 6 hours of it, and pushed. Then the server is at rest but for its rules, and its CPU
time is read twice. Every tenth group has `max_lateness`, and lines arrive 10 minutes late every minute. The shipped new-error rule runs too, and the
server checks all rules for blindness every 5 minutes. Exit status 1 where rules fail or take more than 0.15 cores.
"""
import argparse
import http.client
import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

from peer_programs import existing_file
from server_process import ROOT, Server

CORES_MAX = 0.15
TICKS = os.sysconf("SC_CLK_TCK")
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


def request(server, method, path, body=None, kind="application/yaml"):
    connection = http.client.HTTPConnection("127.0.0.1", server.port, timeout=300)
    connection.request(method, path, body, {"Content-Type": kind})
    answer = connection.getresponse()
    text = answer.read()
    connection.close()
    if answer.status >= 300:
        sys.exit("%s %s: %d %s" % (method, path, answer.status, text[:300]))
    return text


def cpu(server):
    with open("/proc/%d/stat" % server.process.pid) as f:
        fields = f.read().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / TICKS


def push_late(server):
    """One minute of lines, 10 minutes late."""
    start = time.time_ns() - 660 * 10**9
    values = [[str(start + n * 10**9), "level=info msg=late n=%d" % n] for n in range(60)]
    request(server, "POST", "/loki/api/v1/push", json.dumps({"streams": [{"stream": {"job": "app", "app": "late"}, "values": values}]}), "application/json")


def main():
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("--binaries", required=True)
    p.add_argument("--bench", type=existing_file, default=os.path.join(os.path.dirname(__file__), "bench.py"), help="path of the benchmark: its corpus is beside it")
    p.add_argument("--rules", type=int, default=1000)
    p.add_argument("--bytes", default="300M")
    p.add_argument("--minutes", type=int, default=5)
    a = p.parse_args()
    folder = os.path.dirname(os.path.abspath(a.bench))
    is_own = os.path.samefile(folder, os.path.dirname(os.path.abspath(__file__)))
    if not is_own and not os.path.isfile(os.path.join(folder, "corpus.py")):
        sys.exit("bench-rules: no corpus.py in %s" % folder)
    sys.path.insert(0, folder)
    import corpus

    work = os.path.join(ROOT, ".work", "bench-rules")
    out = os.path.join(work, "corpus")
    shutil.rmtree(out, ignore_errors=True)
    os.makedirs(out)
    span = 6 * 3600
    start_ns = (int(time.time()) - span + 1200) * 10**9
    if is_own:
        corpus.generate(Path(out), corpus.Parameters(corpus.parse_size(a.bytes), span=span, start_ns=start_ns))
    else:
        corpus.START_NS = start_ns
        corpus.generate(out, corpus.parse_size(a.bytes), span=span)

    server = Server(os.path.join(a.binaries, "sigyn"), os.path.join(ROOT, "config", "bench.yaml"), work, "server")
    server.start()
    try:
        with open(os.path.join(out, "push-proto.idx")) as index, open(os.path.join(out, "push-proto.bin"), "rb") as bodies:
            for line in index:
                offset, length = json.loads(line)[:2]
                bodies.seek(offset)
                request(server, "POST", "/loki/api/v1/push", bodies.read(length), "application/x-protobuf")
        request(server, "POST", "/flush")
        groups = max(1, a.rules // 20)
        for number in range(groups):
            rules = [{"alert": "Rule%d" % n, "expr": QUERIES[(number + n // 2) % len(QUERIES)].format(n=number % 10 + 1000 * (n % 2 + 1))}
                     for n in range(a.rules // groups)]
            group = {"name": "group%d" % number, "interval": "1m", "rules": rules}
            if number % 10 == 0:
                group["max_lateness"] = "3h"
            request(server, "POST", "/loki/api/v1/rules/bench", json.dumps(group))
        subprocess.run([os.path.join(a.binaries, "logq"), "rules", "load", "--addr", "http://127.0.0.1:%d" % server.port,
                        os.path.join(ROOT, "config", "rules", "errors.yaml")], check=True, stdout=subprocess.DEVNULL)
        time.sleep(75)
        before, start = cpu(server), time.time()
        for _ in range(a.minutes):
            push_late(server)
            time.sleep(60)
        cores = (cpu(server) - before) / (time.time() - start)
        state = json.loads(request(server, "GET", "/prometheus/api/v1/rules"))["data"]["groups"]
        all_rules = [rule for group in state for rule in group["rules"]]
        failed = [rule["lastError"] for rule in all_rules if rule["health"] != "ok"]
        print("%d rules a minute over %s: %.3f cores (at most %.2f), %.1f ms a rule, slowest group %.2f s, %d failed" % (
            len(all_rules), a.bytes, cores, CORES_MAX, cores * 60e3 / len(all_rules), max(group["evaluationTime"] for group in state), len(failed)))
        if failed:
            print(failed[0])
        return 1 if failed or cores > CORES_MAX else 0
    finally:
        server.stop()


if __name__ == "__main__":
    sys.exit(main())
