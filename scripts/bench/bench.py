"""Runs the same ingest and queries against log stores, and compares their CPU time, memory and disk usage.

    scripts/setup/python scripts/bench/bench.py --binaries DIRECTORY [--loki-bin PATH] [--vlogs-bin PATH]

For each store: push the corpus, flush, wait until it is idle, restart, then run each query cold and warm and check its result. The phases
highcard, json, kill9 and metadata (Sigyn only) start with an empty store.

Loki runs with gzip and with Snappy chunks. VictoriaLogs runs with whole lines, and with JSON split into columns.

Exit status 1: a store could not be measured or failed a push, or Sigyn lost an entry or returned a wrong result.
"""
import argparse
import hashlib
import json
import sys
import time
from pathlib import Path

from corpus import Parameters, parse_size
from corpus.loghub import loghub_directory
from corpus.parameters import APP, NGINX
from log_stores import Loki, Sections, Sigyn, Store, VictoriaLogs, existing_program, sigyn_in
from server_process import ROOT, ServerError
from suite.baselines import measure_baselines, missing_tools
from suite.dataset import Dataset
from suite.phases import PHASES, Plan, StoreRun
from suite.queries import all_queries
from suite.report import report
from suite.results import Json, log, problems_of

PEER_MODES = ("loki-gzip", "loki-snappy", "vlogs", "vlogs-columns")


def comma_separated(text: str) -> list[str]:
    return text.split(",")


def argument_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--binaries", type=sigyn_in, required=True, dest="sigyn", metavar="DIRECTORY")
    add("--loki-bin", type=existing_program)
    add("--vlogs-bin", type=existing_program)
    add("--without", choices=PEER_MODES, nargs="+", default=[], help="modes of the other stores that do not run")
    add("--bytes", default="300M", help="size of the corpus")
    add("--streams", type=int, default=240)
    add("--seed", type=int, default=1)
    add("--loghub", type=loghub_directory, help="a directory with loghub's samples, as templates of the free text")
    add("--hc-streams", type=int, default=22000)
    add("--work", type=Path, default=Path(ROOT, ".work", "bench"), help="directory of the corpora, the stores and results.json")
    add("--conns", type=int, default=4, help="connections for pushes")
    add("-k", type=int, default=2, help="warm runs of each query")
    add("--phases", type=comma_separated, default=",".join(PHASES), help="default: %(default)s")
    add("--only", type=comma_separated, help="run only these queries")
    add("--cold-restart", action="store_true", help="restart before each cold query, since mapped pages cannot be evicted")
    add("--query-budget", type=float, default=60, help="seconds after which a store's queries are not repeated")
    add("--keep", action="store_true", help="keep the data directories, for a later run with --phases query")
    return parser


def loki_settings(encoding: str) -> Sections:
    return {
        "limits_config": {"creation_grace_period": "87600h", "max_entries_limit_per_query": 100000, "discover_log_levels": False,
                          "discover_service_name": []},
        "ingester": {"chunk_encoding": encoding, "wal": {"checkpoint_duration": "1m"}},
    }


def stores_of(options: argparse.Namespace) -> list[Store]:
    stores: list[Store] = [Sigyn(options.sigyn, options.work)]
    if options.loki_bin:
        stores += [Loki(options.loki_bin, options.work, loki_settings(encoding), f"loki-{encoding}") for encoding in ("gzip", "snappy")]
    if options.vlogs_bin:
        stores += [VictoriaLogs(options.vlogs_bin, options.work, keeps_lines) for keeps_lines in (True, False)]
    return [store for store in stores if store.name not in options.without]


def plan_of(options: argparse.Namespace) -> Plan:
    """Generates the corpora that are missing."""
    work, size = options.work.absolute(), parse_size(options.bytes)
    tag = hashlib.sha1(f"{size} {options.streams} {options.seed} {options.loghub or False}".encode()).hexdigest()[:8]
    parameters = Parameters(size, options.streams, seed=options.seed, loghub=options.loghub)
    dataset = Dataset.prepare(work / f"corpus-{options.bytes}-{tag}", parameters)
    high_cardinality = None
    if "highcard" in options.phases:
        parameters = Parameters(48_000_000, options.hc_streams, seed=options.seed, mix={APP: 60, NGINX: 40}, json_bytes=0)
        high_cardinality = Dataset.prepare(work / f"corpus-hc{options.hc_streams}-{options.seed}", parameters)
    return Plan(dataset, high_cardinality, work, phases=options.phases, only=options.only, connections=options.conns, warm_runs=options.k,
                cold_restart=options.cold_restart, query_budget=options.query_budget, keeps_data=options.keep)


def measure(plan: Plan, stores: list[Store]) -> Json:
    """Saves the results after each store."""
    results: Json = {"when": time.strftime("%Y-%m-%d %H:%M"), "corpus": plan.dataset.manifest, "cold_restart": plan.cold_restart,
                     "hc": plan.high_cardinality.manifest if plan.high_cardinality else {}, "stores": {}}
    if "baselines" in plan.phases:
        results["baselines"] = measure_baselines(plan.dataset, plan.work)
    for store in stores:
        run = StoreRun(store, plan)
        results["stores"][store.name] = run.results
        try:
            run.run()
        except (ServerError, OSError) as error:
            log(f"{store.name} failed: {error}")
            run.results["failed"] = str(error)
        finally:
            store.stop(kill=True)
        (plan.work / "results.json").write_text(json.dumps(results, indent=1))
    return results


def main() -> int:
    parser = argument_parser()
    options = parser.parse_args()
    if unknown := set(options.phases) - set(PHASES):
        parser.error(f"unknown phase: {', '.join(sorted(unknown))}")
    if "baselines" in options.phases and (missing := missing_tools()):
        sys.exit(f"bench: the baselines need {' and '.join(missing)}; `scripts/setup/system-packages bench` installs them")
    options.work.mkdir(parents=True, exist_ok=True)
    try:
        plan = plan_of(options)
    except argparse.ArgumentTypeError as error:
        parser.error(str(error))
    if unknown := set(plan.only or ()) - {query.id for query in all_queries(plan.dataset)} - {"dashboard"}:
        parser.error(f"unknown query: {', '.join(sorted(unknown))}")

    results = measure(plan, stores_of(options))
    tables = report(results)
    (plan.work / "results.md").write_text(tables + "\n")
    print(tables, flush=True)
    problems = problems_of(results)
    for problem in problems:
        log(f"FAILED: {problem}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
