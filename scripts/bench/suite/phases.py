"""The measurements of one store, in order."""
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from log_stores import Sigyn, Store

from .dataset import Dataset
from .ingest import GZIPPED_JSON, PROTOBUF, Encoding, measure_ingest, push
from .metadata import measure_metadata
from .meter import AnonymousPeak, evict
from .protocol import parse_matrix, send
from .queries import rate_of_all
from .query_runs import QueryRunner, workloads
from .results import Json, log

PHASES = ("ingest", "query", "highcard", "json", "kill9", "metadata", "baselines")
# Bytes of lines that are pushed in highcard, json and kill9.
SHORT_INGEST = 24_000_000


@dataclass(frozen=True)
class Plan:
    dataset: Dataset
    high_cardinality: Dataset | None
    work: Path
    phases: Sequence[str]
    only: Sequence[str] | None
    connections: int
    warm_runs: int
    cold_restart: bool
    query_budget: float
    keeps_data: bool


class StoreRun:
    def __init__(self, store: Store, plan: Plan) -> None:
        self._store, self._plan = store, plan
        self.results: Json = {}

    def run(self) -> None:
        store, plan = self._store, self._plan
        log(f"== {store.name}")
        if "ingest" in plan.phases:
            self._ingest("ingest", plan.dataset, PROTOBUF)
        if "query" in plan.phases:
            self._query()
        if not plan.keeps_data:
            store.clear()
        store.data = plan.work / f"{store.name}-scratch"
        if plan.high_cardinality:
            self._ingest("highcard", plan.high_cardinality, PROTOBUF, SHORT_INGEST)
        if "json" in plan.phases:
            self._ingest("json", plan.dataset, GZIPPED_JSON, SHORT_INGEST)
        if "kill9" in plan.phases:
            self._kill()
        if "metadata" in plan.phases and isinstance(store, Sigyn):
            self.results["metadata"] = measure_metadata(store)
        store.clear()

    def _ingest(self, phase: str, dataset: Dataset, encoding: Encoding, maximum_bytes: int | None = None) -> None:
        figures = measure_ingest(self._store, dataset, encoding, self._plan.connections, maximum_bytes)
        self.results[phase] = figures
        log(f"{self._store.name} {phase}: {figures['mb_s']:.1f} MB/s, {figures['cpu_per_gb']:.2f} CPU s/GB, "
            f"peak {figures['peak_mb']:.0f} MB, compression ratio {figures['ratio']:.1f}, {figures['errors']} errors, "
            f"{figures['retries']} retries {figures['first_error'] or ''}")

    def _query(self) -> None:
        store, plan = self._store, self._plan
        store.discard_flushed_wal()
        evict(store.data)
        self.results["ready_s"] = store.start()
        self.results["start_cpu"] = store.cpu()
        time.sleep(2)
        self.results["idle_cpu"] = (store.cpu() - self.results["start_cpu"]) / 2
        self.results["idle_mb"] = store.megabytes("VmRSS")
        runner, selected = QueryRunner(store, plan.query_budget), workloads(plan.dataset, plan.only)
        self.results["queries"] = runner.results
        with AnonymousPeak(store) as anonymous:
            for workload in selected:
                runner.measure_cold(workload, plan.cold_restart)
            for workload in selected:
                runner.measure_warm(workload, plan.warm_runs)
        self.results |= {"query_peak_mb": store.megabytes(), "query_anonymous_mb": anonymous.megabytes}
        store.stop()
        wrong = [name for name, result in runner.results.items() if not result["ok"]]
        log(f"{store.name} queries: peak {self.results['query_peak_mb']:.0f} MB, wrong: {', '.join(wrong) or 'none'}")

    def _kill(self) -> None:
        """Kills the store right after the last acknowledgement, and counts the entries after a restart."""
        store, plan = self._store, self._plan
        store.clear()
        store.start()
        sent = push(store, plan.dataset, PROTOBUF, plan.connections, SHORT_INGEST)["entries"]
        store.stop(kill=True)
        ready_seconds = store.start()
        store.flush()
        query = rate_of_all(plan.dataset)
        body = send(store, query).checked("the query after kill -9")
        found = sum(sum(series.values()) for series in parse_matrix(store, body, query).values())
        self.results["kill9"] = {"sent": sent, "found": found, "share": found / max(sent, 1), "ready_s": ready_seconds}
        log(f"{store.name} kill -9: {found:.0f} of {sent} acknowledged entries found, ready in {ready_seconds:.1f} s")
        store.stop()
