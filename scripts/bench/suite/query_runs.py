"""Measures queries, cold and warm."""
import statistics
import time
from collections.abc import Collection, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from log_stores import Store
from processes import is_alive

from .checks import Check, check
from .dataset import Dataset
from .meter import Noise, evict
from .protocol import send
from .queries import Query, all_queries, dashboard
from .results import Json, log


class Workload(NamedTuple):
    """One query, or several that are sent at once."""

    id: str
    description: str
    queries: Sequence[Query]


class Run(NamedTuple):
    seconds: float
    cpu: float
    check: Check
    response_bytes: int


def workloads(dataset: Dataset, only: Collection[str] | None) -> list[Workload]:
    everything = [Workload(query.id, query.description, [query]) for query in all_queries(dataset)]
    everything.append(Workload("dashboard", "12 panels at once, last hour", dashboard(dataset)))
    return [workload for workload in everything if not only or workload.id in only]


class QueryRunner:
    def __init__(self, store: Store, budget: float) -> None:
        self._store, self._deadline = store, time.monotonic() + budget
        self.results: dict[str, Json] = {}

    def _run(self, workload: Workload) -> Run:
        store, queries = self._store, workload.queries
        cpu, began = store.cpu(), time.perf_counter()
        if len(queries) == 1:
            responses = [send(store, queries[0])]
        else:
            with ThreadPoolExecutor(len(queries)) as pool:
                responses = list(pool.map(lambda query: send(store, query), queries))
        seconds, cpu = time.perf_counter() - began, store.cpu() - cpu
        checks = [check(query, store, response) for query, response in zip(queries, responses)]
        wrong = [f"{query.id}: {result.note}" for query, result in zip(queries, checks) if not result.is_correct]
        overall = checks[0] if len(checks) == 1 else Check(not wrong, "; ".join(wrong) or f"{len(checks)} panels")
        run = Run(seconds, cpu, overall, sum(len(response.body) for response in responses))
        # The first wrong result stays on record.
        result = self.results.setdefault(workload.id, {"what": workload.description, "ok": True})
        if result["ok"]:
            result |= {"ok": overall.is_correct, "note": overall.note, "bytes": run.response_bytes}
        return run

    def measure_cold(self, workload: Workload, restarts: bool) -> None:
        store = self._store
        if restarts:
            store.stop()
        evict(store.data)
        if restarts:
            store.start()
            time.sleep(0.5)
        noise = Noise(store)
        run = self._run(workload)
        result = self.results[workload.id]
        result |= {"cold_s": run.seconds, "cold_cpu": run.cpu, "cold_others": noise.cores()}
        if not is_alive(store.pid):
            result |= {"ok": False, "note": f"HTTP: the server died in this query; {run.check.note}"}
            log(f"{store.name} died in query {workload.id} and is restarted")
            store.stop()
            store.start()

    def measure_warm(self, workload: Workload, repetitions: int) -> None:
        """Skips a query that was rejected when cold. The first run only warms the caches, unless there is no time for another."""
        if self.results.get(workload.id, {}).get("note", "").startswith("HTTP"):
            return
        noise = Noise(self._store)
        first = self._run(workload)
        self._store.require_alive(f"in query {workload.id}")
        if time.monotonic() > self._deadline or first.seconds > 15:
            repetitions = 0 if first.seconds > 1 else 1
        elif repetitions < 3 and first.seconds > 2:
            repetitions = 1
        elif first.seconds <= 0.15:
            repetitions = max(repetitions, min(12, int(0.5 / max(first.seconds, 0.002))))
        runs = [self._run(workload) for _ in range(repetitions)] or [first]
        seconds = [run.seconds for run in runs]
        self.results[workload.id] |= {"warm_s": statistics.median(seconds), "warm_min": min(seconds), "runs": len(runs),
                                      "warm_cpu": statistics.fmean(run.cpu for run in runs), "warm_others": noise.cores()}
