"""Runs the same ingest and queries against log stores, and compares their CPU time, memory and disk usage.

    scripts/setup/python scripts/bench/bench.py --target 'SERVER --data {data} --port {port}' --url http://127.0.0.1:3200 --quick
        [--loki-bin PATH --vlogs-bin PATH]                  with peers in the same run
        [--peers scripts/bench/peers/peers-quick.json]      with recorded peers
    scripts/setup/python scripts/bench/bench.py --pid PID --url URL --data-dir DIRECTORY --quick

For each store: push the corpus, flush, wait until disk and CPU are idle, restart, then run each query cold and warm and check its result.
The phases highcard, json and kill9 need an empty store, so they run only if the command contains {data}. A server given by --pid is not
restarted and has no cold figures.

--spec FILE adds a store:
    {"name": "x", "api": "loki" or "vlogs", "cmd": "... {data} ... {port}", "url": "http://127.0.0.1:{port}", "ready": "/ready",
     "flush": [["POST", "/flush"]], "push": "/loki/api/v1/push", "env": {}, "wal": ["wal"]}

Exit status 1: a store could not be measured, or the server under test failed a push, lost an entry or returned a wrong result.
"""
import argparse
import hashlib
import json
import os
import sys
import tempfile
import time
from pathlib import Path

from corpus import Parameters, parse_size
from corpus.loghub import loghub_directory
from corpus.parameters import APP, NGINX
from peer_programs import existing_file, existing_program
from server_process import ServerError
from suite.baselines import measure_baselines, missing_tools
from suite.dataset import Dataset
from suite.peers import Loki, victoria_logs
from suite.phases import PHASES, Plan, TargetRun
from suite.queries import all_queries
from suite.report import report
from suite.results import Json, add_recorded, log, merged, problems_of
from suite.target import Target, target_from_spec


def comma_separated(text: str) -> list[str]:
    return text.split(",")


def argument_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--target", help="command line of the server under test; {data} and {port} are replaced")
    add("--url", help="base URL of the server under test")
    add("--pid", type=int, help="measure a running server instead of starting --target")
    add("--name", default="sut", help="name of the server under test")
    add("--data-dir", help="data directory, if the command has no {data}")
    add("--ready", default="/ready", help="path of the readiness check")
    add("--flush", default="POST /flush", help="'METHOD /path' that writes out all entries; empty for none")
    add("--wal", type=comma_separated, default="wal", help="names of the directories or files that count as WAL")
    add("--spec", type=existing_file, action="append", default=[])
    add("--loki-bin", type=existing_program)
    add("--loki-encoding", type=comma_separated, default="gzip", help="chunk encodings; Loki runs once with each")
    add("--vlogs-bin", type=existing_program)
    add("--vlogs-columns", action="store_true", help="also run VictoriaLogs with JSON split into columns, and queries that use them")
    add("--peers", type=existing_file, help="results of an earlier run, for the stores that are not in this one")
    add("--quick", action="store_true", help="fewer repetitions and shorter waits")
    add("--bytes", default="300M", help="size of the corpus")
    add("--streams", type=int, default=240)
    add("--seed", type=int, default=1)
    add("--loghub", type=loghub_directory, help="a directory with loghub's samples, as templates of the free text")
    add("--corpus", type=Path, help="corpus directory; generated if it is missing")
    add("--hc-corpus", type=Path, help="directory of the high-cardinality corpus")
    add("--hc-streams", type=int, default=22000)
    add("--work", type=Path, default=Path(tempfile.gettempdir(), "logbench"))
    add("--conns", type=int, default=4, help="connections for pushes")
    add("-k", type=int, help="warm runs of each query; default: 3, or 2 with --quick")
    add("--phases", type=comma_separated, default=",".join(PHASES), help="default: %(default)s")
    add("--only", type=comma_separated, help="run only these queries")
    add("--cold-restart", action="store_true", help="restart before each cold query, since mapped pages cannot be evicted")
    add("--query-timeout", type=float, default=300)
    add("--query-budget", type=float, help="seconds after which a store's queries are not repeated; default: 900, or 60 with --quick")
    add("--zstd19-mb", type=float, help="maximum input of zstd -19; default: 60, or 12 with --quick")
    add("--keep", action="store_true", help="keep the data directories")
    add("--out", type=Path, default="results.json")
    add("--render", type=existing_file, nargs="+", help="only print the merged tables of these result files")
    return parser


def targets_of(options: argparse.Namespace) -> list[Target]:
    specs: list[Json] = [json.loads(path.read_text()) for path in options.spec]
    if options.target or options.pid:
        specs.insert(0, {"name": options.name, "cmd": options.target, "url": options.url, "ready": options.ready, "wal": options.wal,
                         "flush": [options.flush.split(None, 1)] if options.flush else [], "data_dir": options.data_dir,
                         "pid": options.pid})
    targets = [target_from_spec(spec) for spec in specs]
    if options.loki_bin:
        targets += [Loki(options.loki_bin, encoding) for encoding in options.loki_encoding]
    if options.vlogs_bin:
        targets += [victoria_logs(options.vlogs_bin, columns) for columns in ([False, True] if options.vlogs_columns else [False])]
    return targets


def plan_of(options: argparse.Namespace) -> Plan:
    """Generates the corpora that are missing."""
    work, size = options.work.absolute(), parse_size(options.bytes)
    tag = hashlib.sha1(f"{size} {options.streams} {options.seed} {options.loghub or False}".encode()).hexdigest()[:8]
    dataset = Dataset.prepare(options.corpus or work / f"corpus-{options.bytes}-{tag}",
                              Parameters(size, options.streams, seed=options.seed, loghub=options.loghub))
    high_cardinality = None
    if "highcard" in options.phases:
        high_cardinality = Dataset.prepare(options.hc_corpus or work / f"corpus-hc{options.hc_streams}-{options.seed}",
                                           Parameters(48_000_000, options.hc_streams, seed=options.seed, mix={APP: 60, NGINX: 40},
                                                      json_bytes=0))
    return Plan(dataset, high_cardinality, work, phases=options.phases, only=options.only, is_quick=options.quick,
                connections=options.conns, warm_runs=options.k or (2 if options.quick else 3), cold_restart=options.cold_restart,
                query_timeout=options.query_timeout, query_budget=options.query_budget or (60 if options.quick else 900),
                keeps_data=options.keep)


def measure(plan: Plan, options: argparse.Namespace) -> Json:
    """Saves the results after each store."""
    results: Json = {
        "when": time.strftime("%Y-%m-%d %H:%M"), "load": f"{os.getloadavg()[0]:.1f}", "corpus": plan.dataset.manifest,
        "hc": plan.high_cardinality.manifest if plan.high_cardinality else {},
        "sut": options.name if options.target or options.pid else None, "targets": {},
        "args": {"quick": plan.is_quick, "k": plan.warm_runs, "conns": plan.connections, "cold_restart": plan.cold_restart,
                 "phases": ",".join(plan.phases), "only": plan.only, "query_timeout": plan.query_timeout}}
    if "baselines" in plan.phases:
        results["baselines"] = measure_baselines(plan.dataset, plan.work, (options.zstd19_mb or (12 if plan.is_quick else 60)) * 1e6)
    for target in targets_of(options):
        run = TargetRun(target, plan)
        results["targets"][target.name] = run.results
        try:
            run.run()
        except (ServerError, OSError) as error:
            log(f"{target.name} failed: {error}")
            run.results["failed"] = str(error)
        finally:
            target.stop(kill=True)
        options.out.write_text(json.dumps(results, indent=1))
    return results


def main() -> int:
    parser = argument_parser()
    options = parser.parse_args()
    if options.render:
        print(report(merged([json.loads(path.read_text()) for path in options.render])))
        return 0
    if (options.target or options.pid) and not options.url:
        parser.error("--target and --pid need --url")
    if unknown := set(options.phases) - set(PHASES):
        parser.error(f"unknown phase: {', '.join(sorted(unknown))}")
    if not targets_of(options) and "baselines" not in options.phases:
        parser.error("nothing to measure: name a store, or the phase baselines")
    if "baselines" in options.phases and (missing := missing_tools()):
        sys.exit(f"bench: the baselines need {' and '.join(missing)}; `scripts/setup/system-packages bench` installs them")
    options.work.mkdir(parents=True, exist_ok=True)
    try:
        plan = plan_of(options)
    except argparse.ArgumentTypeError as error:
        parser.error(str(error))
    if unknown := set(plan.only or ()) - {query.id for query in all_queries(plan.dataset)} - {"dashboard"}:
        parser.error(f"unknown query: {', '.join(sorted(unknown))}")

    results = measure(plan, options)
    problems = problems_of(results)
    if options.peers:
        add_recorded(results, options.peers)
    options.out.write_text(json.dumps(results, indent=1))
    tables = report(results)
    options.out.with_suffix(".md").write_text(tables + "\n")
    print(tables, flush=True)
    for problem in problems:
        log(f"FAILED: {problem}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
