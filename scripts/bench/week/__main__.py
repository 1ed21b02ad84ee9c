"""A company's week of logs, and Grafana's questions about its last hour and about all of it: Sigyn beside VictoriaLogs.

  python -m week BINARIES [--gigabytes 3] [--seed 1] [--vlogs-bin P] [--json OUT] [--keep DIR] [--only WORD,...]

The week ends at the last full hour and is 166 hours long, so that no line is too old for the default limit. It has a load
balancer's records, JSON services with trace ids, logfmt services, and Java services with stack traces, in pods that deployments
replace. It is pushed in time order, as Snappy protobuf of about 1 MB. Ingest includes the merges that follow it.
Sigyn has its default settings, but for a shorter wait before it compacts a past day. Each query is asked
  first   of a process that has just started (files in the page cache),
  warm    again, the cheapest of two or three repeats, with the result cache on, as by default.
Figures are CPU and peak RSS of the server's process. VictoriaLogs splits JSON at ingest, its default, and is asked by field.
Every answer is compared with the generator's own counts; a peer's figure counts only where its answer is right.

--json adds this size to the file, and prints how each figure grows from the smallest size there to the largest.
--keep leaves the stores in a directory; a second run with it repeats only the queries, and prints the first run's ingest.
Exit status 1: an answer of Sigyn failed or is wrong. Needs Linux and libsnappy, which Sigyn needs too.
"""

from __future__ import annotations

import argparse
import json
import math
import pickle
import statistics
import sys
import tempfile
import time
from pathlib import Path

from log_stores import Sigyn, VictoriaLogs, existing_program, positive_size, sigyn_in
from week.clients import Client, SigynClient, VictoriaLogsClient
from week.loading import SIGYN_CONFIG, load
from week.logs import (
    HOUR,
    TRIFLE_MS,
    Json,
)
from week.questions import Query, queries
from week.truth import Truth, Week


def ingest(clients: list[Client], options: argparse.Namespace) -> tuple[Week, Json]:
    end = int(time.time()) // HOUR * HOUR
    week = Week([Truth("1h", end - HOUR, end, 60), Truth("7d", end - 168 * HOUR, end, 600)])
    return week, load([client.store for client in clients], week.generate(options.gigabytes, options.seed))


def measure(client: Client, week: Week, result: Json, only: list[str]) -> None:
    store = client.store
    nothing = Query("", "lines", '{no="stream"}', '{no="stream"}', [])
    for truth in week.truths:
        for query in queries(week, truth):
            name = f"{query.name} {truth.name}"
            if not any(word in name for word in only) or not (query.logsql or isinstance(store, Sigyn)):
                continue
            with store.running():
                client.ask(nothing, Truth("", truth.end + HOUR, truth.end + 2 * HOUR, 60))  # what a process does once is not charged
                costs: list[float] = []
                while len(costs) < 3 or len(costs) < 4 and costs[-1] < 100:  # a result cache may fill on the second request
                    cost, mistake = client.ask(query, truth)
                    costs.append(cost)
                    if mistake:
                        result["mistakes"][name] = mistake
                result["figures"] |= {f"{name} first": costs[0], f"{name} warm": min(costs[1:])}
                result["figures"][f"{name} peak MB"] = round(store.megabytes())


def report(run: Json) -> None:
    ours, peer = run["stores"]["sigyn"], run["stores"].get("vlogs-columns", {"figures": {}, "mistakes": {}})
    print(f"{run['bytes'] / 1e9:.2f} GB, {run['lines']:,} lines, {run['streams']:,} streams; each pair is Sigyn, VictoriaLogs")

    def pair(row: str) -> str:
        return f"{ours['figures'][row]:9.1f} {peer['figures'].get(row, math.nan):8.1f}".replace("nan", "  -")

    for row in "ingest CPU s", "stored MB", "ingest peak MB":
        print(f"{row:26}{pair(row)}")
    print(f"{'':26}{'first, CPU ms':>18}{'warm, CPU ms':>18}{'peak MB':>18}")
    names = [row.removesuffix(" first") for row in ours["figures"] if row.endswith(" first")]
    for name in names:
        print(f"{name:26}" + "".join(pair(f"{name} {what}") for what in ("first", "warm", "peak MB")))
    for ending in "1h first", "1h warm", "7d first", "7d warm":
        rows = [row for row in peer["figures"] if row.endswith(ending) and row.rsplit(" ", 1)[0] not in ours["mistakes"] | peer["mistakes"]]
        pairs = [(ours["figures"][row], peer["figures"][row]) for row in rows]
        if leads := [theirs / own for own, theirs in pairs if max(own, theirs) >= TRIFLE_MS]:
            print(f"lead, {ending}: {statistics.geometric_mean(leads):.2f}, behind in {sum(lead < 1 for lead in leads)} of {len(leads)}")
    for store, result in run["stores"].items():
        for name, mistake in result["mistakes"].items():
            print(f"{store}, {name}: {mistake}")


def report_growth(small: Json, large: Json) -> None:
    print(f"Growth of Sigyn's figures for {large['bytes'] / small['bytes']:.1f} times the data")
    before, after = (run["stores"]["sigyn"]["figures"] for run in (small, large))
    for row in after:
        if row in before and ("peak" not in row or "ingest" in row):
            print(f"{row:32}{after[row] / before[row]:6.1f}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("sigyn", type=sigyn_in, metavar="BINARIES")
    parser.add_argument("--gigabytes", type=positive_size, default=3.0)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--vlogs-bin", type=existing_program)
    parser.add_argument("--json", type=Path)
    parser.add_argument("--keep", type=Path)
    parser.add_argument("--only", type=lambda text: text.split(","), default=[""])
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="week-") as folder:
        work: Path = options.keep or Path(folder)
        work.mkdir(parents=True, exist_ok=True)
        clients: list[Client] = [SigynClient(Sigyn(options.sigyn, work, SIGYN_CONFIG))]
        if options.vlogs_bin:
            peer = VictoriaLogs(options.vlogs_bin, work, keeps_lines=False)
            peer.push_path += "?_msg_field=msg"
            clients.append(VictoriaLogsClient(peer))
        kept = work / "week.pickle"
        if not kept.exists():
            kept.write_bytes(pickle.dumps(ingest(clients, options)))
        week, ingested = pickle.loads(kept.read_bytes())
        if len(ingested) < len(clients):
            parser.error(f"{work} was loaded without VictoriaLogs")
        names = [f"{query.name} {truth.name}" for truth in week.truths for query in queries(week, truth)]
        if not any(word in name for word in options.only for name in names):
            parser.error(f"--only matches none of the queries: {', '.join(names)}")
        results = {client.store.name: {"figures": ingested[client.store.name], "mistakes": {}} for client in clients}
        for client in clients:
            measure(client, week, results[client.store.name], options.only)
    run = {"seed": options.seed, "bytes": week.size, "lines": week.line_count, "streams": len(week.truths[-1].streams), "stores": results}
    report(run)
    if options.json:
        runs = (json.loads(options.json.read_text()) if options.json.exists() else {}) | {f"{options.gigabytes:g} GB": run}
        options.json.write_text(json.dumps(runs, indent=1) + "\n")
        if len(runs) > 1:
            report_growth(*(pick(runs.values(), key=lambda one: one["bytes"]) for pick in (min, max)))
    return 1 if results["sigyn"]["mistakes"] else 0


if __name__ == "__main__":
    sys.exit(main())
