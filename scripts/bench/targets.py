"""Runs a benchmark of log stores against the release build, and holds its figures against what we promise.

The benchmark is a program that is called as
    bench.py --target COMMAND --url URL --quick --peers PEERS.json --work FOLDER --out RESULTS.json [--bytes SIZE]
The results of other stores on the same machine (PEERS.json) are in peers/. Exits 1 when it could not measure, an answer was wrong or a push
failed, and says of every figure whether its floor and its goal were met; a figure that was missed does not fail the
run, since it depends on what else the machine does.
"""
import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys

from peer_programs import existing_file
from server_process import ROOT, Server, free_port
from suite.results import problems_of

# zstd -3 on the same bytes, when the bars below were set: CPU bars are scaled by what it takes in this run.
ZSTD3_CPU_PER_GB = 5.94
# Sizes are bars for this much raw log; another amount is scaled.
RAW_BYTES = 298570991
HIGHCARD_RAW_BYTES = 24000000
WAL_SHARE_AFTER_STOP = 0.10

# What is measured, the best figure of another store, the floor that must be met, the goal to reach for.
CPU, SIZE, PLAIN = "CPU", "size", "plain"
BARS = [
    ("ingest, flushed, settled, stopped", "CPU s/GB", CPU, lambda t: t["ingest"]["cpu_per_gb"], 22, 10, 8),
    ("peak memory while ingesting", "MB", PLAIN, lambda t: t["ingest"]["hwm"] / 1e6, 288, 300, 200),
    ("stored, indexes and filters included", "MB", SIZE, lambda t: t["ingest"]["disk"]["data"] / 1e6, 61, 34, 30),
    ("20,000 streams: ingest", "CPU s/GB", CPU, lambda t: t["highcard"]["cpu_per_gb"], 74, 20, 12),
    ("20,000 streams: stored", "MB", "highcard size", lambda t: t["highcard"]["disk"]["data"] / 1e6, 18, 5, 3),
    ("absent id", "CPU ms", CPU, lambda t: warm(t, "absent-id"), 3, 5, 1),
    ("absent substring", "CPU ms", CPU, lambda t: warm(t, "absent-sub"), 167, 8, 1),
    ("needle", "CPU ms", CPU, lambda t: warm(t, "needle"), 25, 12, 3),
    ("rare substring", "CPU ms", CPU, lambda t: warm(t, "rare-sub"), 190, 40, 10),
    ("(?i) regex", "CPU ms", CPU, lambda t: warm(t, "regex"), 820, 120, 30),
    ("common substring, counted", "CPU ms", CPU, lambda t: warm(t, "count-common"), 107, 12, 6),
    ("last 100 of one stream", "CPU ms", CPU, lambda t: warm(t, "tail-stream"), 8, 8, 3),
    ("last 100 of all", "CPU ms", CPU, lambda t: warm(t, "tail-all"), 40, 10, 5),
    ("json status by minute", "CPU ms", CPU, lambda t: warm(t, "json-status"), 28, 25, 8),
    ("json top paths of 5xx", "CPU ms", CPU, lambda t: warm(t, "json-topk"), 17, 12, 5),
    ("json p99 by host", "CPU ms", CPU, lambda t: warm(t, "json-p99"), 227, 60, 25),
    ("logfmt duration > 1 s", "CPU ms", CPU, lambda t: warm(t, "logfmt-slow"), 375, 50, 20),
    ("ALB pattern", "CPU ms", CPU, lambda t: warm(t, "alb-pattern"), 97, 30, 12),
    ("rate of everything", "CPU ms", CPU, lambda t: warm(t, "rate-all"), 43, 6, 2),
    ("histogram by level", "CPU ms", CPU, lambda t: warm(t, "hist-level"), 19, 4, 2),
    ("dashboard of 12 panels", "CPU ms", CPU, lambda t: warm(t, "dashboard"), 525, 60, 30),
]
# Floors and goals from so many bytes on, where segments are merged as well.
LARGE_BYTES = 2 * RAW_BYTES
LARGE_BARS = {"ingest, flushed, settled, stopped": (13, 10), "peak memory while ingesting": (400, 300)}
# Shown, and held against nothing.
SHOWN = [
    ("ingest, to the last ack", "CPU s/GB", lambda t: t["ingest"]["cpu_ack_per_gb"]),
    ("ingest speed", "MB/s", lambda t: t["ingest"]["mb_s"]),
    ("20,000 streams: peak memory", "MB", lambda t: t["highcard"]["hwm"] / 1e6),
    ("JSON pushes", "CPU s/GB", lambda t: t["json"]["cpu_per_gb"]),
] + [("query %s" % name, "CPU ms", lambda t, name=name: warm(t, name)) for name in [
    "narrow-5m", "labels", "series"]]


# The same of lines with structured metadata, in CPU ms.
METADATA_BARS = [
    ("count of all", 24, 20, 4), ("count of one service", 2, 4, 1), ("count by severity (metadata)", 56, 40, 10),
    ("errors of one pod (metadata)", 2, 6, 1), ("one trace", 2, 4, 2), ("absent trace", 0, 2, 1), ("sum of bytes", 46, 40, 10),
    ("largest by pod", 62, 50, 12), ("p99 by pod", 62, 60, 15),
]


def warm(target, query):
    return target["queries"][query]["warm_cpu"] * 1e3


def median(runs, figure):
    """The median over the runs that have the figure; None: none has."""
    values = []
    for run in runs:
        try:
            values.append(figure(run["targets"][run["sut"]]))
        except (KeyError, TypeError):
            pass
    return statistics.median(values) if values else None


def cramjam_is_there():
    try:
        import cramjam  # noqa: F401
        return True
    except ImportError:
        return False


def drop_uncompressed_corpora(work):
    """A corpus made without cramjam has push bodies three times as large, which no peer had to read: made again."""
    if not cramjam_is_there():
        print("bench: cramjam is not installed, push bodies are literal-only snappy; ingest figures do not compare with the peers'")
        return
    for name in os.listdir(work) if os.path.isdir(work) else []:
        path = os.path.join(work, name)
        try:
            with open(os.path.join(path, "manifest.json")) as f:
                if name.startswith("corpus-") and json.load(f)["proto"]["codec"] != "cramjam":
                    shutil.rmtree(path)
        except (OSError, ValueError, KeyError):
            pass


def zstd3_of(runs):
    return statistics.median([(run.get("baselines") or {}).get("zstd", {}).get("-3", {}).get("cpu_per_gb", ZSTD3_CPU_PER_GB) for run in runs])


def measure_metadata(a):
    """Runs metadata.py as often as the benchmark; its results."""
    program, runs = os.path.join(os.path.dirname(__file__), "metadata.py"), []
    for _ in range(a.runs):
        server = Server(os.path.join(a.binaries, "sigyn"), os.path.join(ROOT, "config", "bench.yaml"), a.work, "metadata")
        out = os.path.join(a.work, "metadata.json")
        if os.path.exists(out):
            os.unlink(out)
        try:
            server.start()
            subprocess.run([sys.executable, program, server.url, str(server.process.pid), "--json", out], stdout=subprocess.DEVNULL)
        finally:
            server.stop()
        if not os.path.exists(out):
            sys.exit("bench: metadata.py left no results")
        with open(out) as f:
            runs.append(json.load(f))
    return runs


def print_metadata(runs, scale):
    """Answers what was wrong."""
    if not runs:
        return []
    print("\nlines with structured metadata (median of %d)" % len(runs))
    for name, peer, floor, goal in METADATA_BARS:
        measured = statistics.median([run[name]["cpu_ms"] for run in runs])
        judged = "goal met" if measured <= goal * scale else "floor met" if measured <= floor * scale else "MISSED"
        print("  %-40s %10.2f %-9s %9.1f %9.2f %9.2f   %s" % (name, measured, "CPU ms", peer, floor * scale, goal * scale, judged))
    return ["metadata, %s: %s" % (name, query["verdict"]) for run in runs for name, query in run.items() if query.get("verdict", "right") != "right"]


def print_figures(runs):
    zstd3 = zstd3_of(runs)
    raw = median(runs, lambda t: t["ingest"]["raw"]) or RAW_BYTES
    scales = {CPU: zstd3 / ZSTD3_CPU_PER_GB, SIZE: raw / RAW_BYTES, PLAIN: 1.0,
              "highcard size": (median(runs, lambda t: t["highcard"]["raw"]) or HIGHCARD_RAW_BYTES) / HIGHCARD_RAW_BYTES}
    print("\nfigures (median of %d; zstd -3 takes %.2f CPU s/GB, measured if the phase baselines ran; CPU bars are scaled by %.2f)" % (len(runs), zstd3, scales[CPU]))
    print("  %-40s %10s %-9s %9s %9s %9s" % ("", "measured", "", "best peer", "floor", "goal"))
    for name, unit, scale, figure, peer, floor, goal in BARS:
        measured = median(runs, figure)
        if measured is None:
            continue
        if raw > LARGE_BYTES:
            if unit == "CPU ms":
                # Queries are held against their own growth then.
                print("  %-40s %10.2f %s" % (name, measured, unit))
                continue
            floor, goal = LARGE_BARS.get(name, (floor, goal))
        floor, goal = floor * scales[scale], goal * scales[scale]
        judged = "goal met" if measured <= goal else "floor met" if measured <= floor else "MISSED"
        print("  %-40s %10.2f %-9s %9.1f %9.2f %9.2f   %s" % (name, measured, unit, peer, floor, goal, judged))
    stored, allocated = median(runs, lambda t: t["ingest"]["disk"]["data"]), median(runs, lambda t: t["ingest"]["disk"]["alloc"])
    if stored:
        limit = stored * (1 + WAL_SHARE_AFTER_STOP)
        print("  %-40s %10.2f %-9s %9s %9.2f %9s   %s" % ("disk, WAL included, after a clean stop", allocated / 1e6, "MB", "", limit / 1e6, "",
                                                         "floor met" if allocated <= limit else "MISSED"))
    for name, unit, figure in SHOWN:
        measured = median(runs, figure)
        if measured is not None:
            print("  %-40s %10.2f %s" % (name, measured, unit))


# How much a query may grow with the data: what finds little or looks at a short time hardly, what counts and dictionaries answer a little,
# and nothing more than the data itself. The window of five minutes holds more lines where there are more in all: it is also shown per line.
GROWTH_MAX = {"absent-id": 2, "absent-sub": 2, "needle": 2, "narrow-5m": 2, "rate-all": 3, "hist-level": 3, "labels": 3, "label-values": 3,
              "series": 3}


def print_growth(runs, before):
    """Queries over more data than the usual, beside those of the last usual runs; each scaled by its own machine speed."""
    speed = [statistics.median([run["baselines"]["zstd"]["-3"]["cpu_per_gb"] for run in some]) for some in (before, runs)]
    raw = [median(some, lambda t: t["ingest"]["raw"]) for some in (before, runs)]
    times = raw[1] / raw[0]
    print("\ngrowth for %.1f times the data, by CPU time" % times)
    for name in runs[0]["targets"][runs[0]["sut"]]["queries"]:
        small, large = [median(some, lambda t: warm(t, name)) for some in (before, runs)]
        if small is None or large is None:
            continue
        growth = large / speed[1] / max(small / speed[0], 0.0005 / speed[0])
        limit = GROWTH_MAX.get(name, times)
        line = "  query %-34s %10.2f times  limit %.1f   %s" % (name, growth, limit, "met" if growth <= limit else "MISSED")
        print(line + ("; %.2f times per line of the window" % (growth / times) if name.startswith("narrow") else ""))


def usual_runs(work):
    """Results of the last runs over the usual amount of data."""
    runs = []
    for name in sorted(os.listdir(work)):
        if name.startswith("results") and name.endswith(".json"):
            with open(os.path.join(work, name)) as f:
                run = json.load(f)
            ours = run["targets"].get(run.get("sut") or "", {})
            if abs(ours.get("ingest", {}).get("raw", 0) - RAW_BYTES) < RAW_BYTES / 10 and "queries" in ours and run.get("baselines"):
                runs.append(run)
    return runs


def verdict(paths, work=None, metadata=()):
    runs = []
    for path in paths:
        with open(path) as f:
            runs.append(json.load(f))
    print_figures(runs)
    before = usual_runs(work) if work else []
    if before and (median(runs, lambda t: t["ingest"]["raw"]) or 0) > LARGE_BYTES:
        print_growth(runs, before)
    problems = [problem for run in runs for problem in problems_of(run)]
    problems += print_metadata(metadata, zstd3_of(runs) / ZSTD3_CPU_PER_GB)
    for problem in problems:
        print("WRONG  " + problem)
    if not problems:
        print("every push was taken and every answer was right")
    return 1 if problems else 0


def main():
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("--binaries", help="folder with the built programs")
    p.add_argument("--bench", type=existing_file, default=os.path.join(os.path.dirname(__file__), "bench.py"), help="path of the benchmark")
    p.add_argument("--peers", type=existing_file, help="results of other stores")
    p.add_argument("--bytes", help="size of the corpus, e.g. 2G [the benchmark's default, which the peers had]")
    p.add_argument("--work", default=os.path.join(ROOT, ".work", "bench"), help="folder for corpus, data and results")
    p.add_argument("--runs", type=int, default=1, help="so many runs; figures are their medians [1]")
    p.add_argument("--judge", metavar="RESULTS.json", nargs="+", help="only print the figures of earlier runs")
    p.add_argument("rest", nargs="*", help="further arguments for the benchmark, after --")
    a = p.parse_args()
    if a.judge:
        return verdict(a.judge)
    if a.runs < 1:
        p.error("invalid --runs %d: expected at least 1" % a.runs)

    if "--help" in a.rest:
        return subprocess.call([sys.executable, a.bench, "--help"])

    os.makedirs(a.work, exist_ok=True)
    drop_uncompressed_corpora(a.work)
    outs, status = [], 0
    for run in range(a.runs):
        size = "-" + a.bytes if a.bytes else ""
        out = os.path.join(a.work, "results%s%s.json" % (size, "" if run == 0 else "-%d" % (run + 1)))
        status = measure(a, out) or status
        if not os.path.exists(out):
            print("bench: the benchmark ended with status %d and left no results" % status)
            return status or 1
        outs.append(out)
    if status:
        print("bench: the benchmark ended with status %d" % status)
    return verdict(outs, a.work, measure_metadata(a)) or status


def measure(a, out):
    """One run of the benchmark; its exit status."""
    if os.path.exists(out):
        os.unlink(out)
    port = free_port()
    target = "%s serve --config %s --listen 127.0.0.1:{port} --data {data}" % (
        os.path.join(a.binaries, "sigyn"), os.path.join(ROOT, "config", "bench.yaml"))
    command = [sys.executable, a.bench, "--target", target, "--url", "http://127.0.0.1:%d" % port, "--name", "sigyn",
               "--quick", "--work", a.work, "--out", out]
    if a.peers:
        command += ["--peers", a.peers]
    if a.bytes:
        command += ["--bytes", a.bytes]
    sys.stdout.flush()
    return subprocess.run(command + a.rest).returncode


if __name__ == "__main__":
    sys.exit(main())
