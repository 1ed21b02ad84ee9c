"""The measurements of one store, in order."""
import re
import shutil
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from .dataset import Dataset
from .ingest import GZIPPED_JSON, PROTOBUF, Encoding, measure_ingest, push
from .meter import evict
from .protocol import parse_matrix, send
from .queries import rate_of_all
from .query_runs import QueryRunner, workloads
from .results import Json, log
from .target import Target

PHASES = ("ingest", "query", "highcard", "json", "kill9", "baselines")
# Bytes of lines that are pushed in kill9, and in highcard and json of a quick run.
SHORT_INGEST = 24_000_000


@dataclass(frozen=True)
class Plan:
    dataset: Dataset
    high_cardinality: Dataset | None
    work: Path
    phases: Sequence[str]
    only: Sequence[str] | None
    is_quick: bool
    connections: int
    warm_runs: int
    cold_restart: bool
    query_timeout: float
    query_budget: float
    keeps_data: bool


class TargetRun:
    def __init__(self, target: Target, plan: Plan) -> None:
        self._target, self._plan = target, plan
        self.results: Json = {"name": target.name, "api": target.api}

    def run(self) -> None:
        target, plan, began = self._target, self._plan, time.monotonic()
        log(f"== {target.name}")
        main = self._directory("main", is_emptied="ingest" in plan.phases)
        self.results["start"] = target.start(main)
        if "ingest" in plan.phases:
            self.results["stop_s"] = self._ingest("ingest", plan.dataset, PROTOBUF, 20 if plan.is_quick else 90)
        if "query" in plan.phases:
            self._query()
        target.stop()
        if not plan.keeps_data:
            shutil.rmtree(main, ignore_errors=True)
        if target.accepts_directory:
            for phase, dataset, encoding in (("highcard", plan.high_cardinality, PROTOBUF), ("json", plan.dataset, GZIPPED_JSON)):
                if phase in plan.phases and dataset:
                    target.start(directory := self._directory(phase))
                    self._ingest(phase, dataset, encoding, 20, SHORT_INGEST if plan.is_quick else None)
                    shutil.rmtree(directory, ignore_errors=True)
            if "kill9" in plan.phases:
                self._kill()
        self.results["seconds"] = round(time.monotonic() - began)

    def _directory(self, phase: str, is_emptied: bool = True) -> Path:
        directory = self._plan.work / "-".join(["data", re.sub(r"\W", "_", self._target.name), phase])
        if is_emptied and directory.exists():
            shutil.rmtree(directory)
        return directory

    def _ingest(self, phase: str, dataset: Dataset, encoding: Encoding, settle_timeout: float, maximum_bytes: int | None = None) -> float:
        """Returns the seconds that the store took to stop."""
        figures, stop_seconds = measure_ingest(self._target, dataset, encoding, self._plan.connections, settle_timeout, maximum_bytes)
        self.results[phase] = figures
        log(f"{self._target.name} {phase}: {figures['mb_s']:.1f} MB/s, {figures['cpu_per_gb']:.2f} CPU s/GB, "
            f"peak {figures['hwm'] / 1e6:.0f} MB, compression ratio {figures.get('ratio', 0):.1f}, {figures['errors']} errors, "
            f"{figures['retries']} retries {figures['first_error'] or ''}")
        return stop_seconds

    def _query(self) -> None:
        target, plan = self._target, self._plan
        if target.command:
            target.stop()
            target.discard_flushed_wal()
            evict(target.directory)
            self.results["restart"] = target.start(target.directory)
        cpu = target.meter.cpu()
        time.sleep(2)
        self.results |= {"idle_cpu": (target.meter.cpu() - cpu) / 2, "idle_rss": target.meter.memory("VmRSS")}
        runner, selected = QueryRunner(target, plan.query_timeout, plan.query_budget), workloads(plan.dataset, plan.only)
        self.results["queries"] = runner.results
        if target.command:
            for workload in selected:
                runner.measure_cold(workload, plan.cold_restart)
        for workload in selected:
            runner.measure_warm(workload, plan.warm_runs)
        self.results |= {"query_hwm": target.meter.memory(), "query_anon": target.meter.peak_anonymous}
        wrong = [name for name, result in runner.results.items() if not result["ok"]]
        log(f"{target.name} queries: peak {self.results['query_hwm'] / 1e6:.0f} MB, wrong: {', '.join(wrong) or 'none'}")

    def _kill(self) -> None:
        """Kills the store right after the last acknowledgement, and counts the entries after a restart."""
        target, plan, directory = self._target, self._plan, self._directory("kill9")
        target.start(directory)
        sent = push(target, plan.dataset, PROTOBUF, plan.connections, SHORT_INGEST)["entries"]
        target.stop(kill=True)
        ready_seconds = target.start(directory)["ready_s"]
        target.flush()
        query = rate_of_all(plan.dataset)
        body = send(target, query, plan.query_timeout).checked("the query after kill -9")
        found = sum(sum(series.values()) for series in parse_matrix(target.api, body, query).values())
        self.results["kill9"] = {"sent": sent, "found": found, "share": found / max(sent, 1), "ready_s": ready_seconds}
        log(f"{target.name} kill -9: {found:.0f} of {sent} acknowledged entries found, ready in {ready_seconds:.1f} s")
        target.stop()
        shutil.rmtree(directory, ignore_errors=True)
