"""What clients do: pushes, flushes, delete requests, and queries whose responses go to the ledger."""
import functools
import itertools
import json
import random
import threading
import time
from collections import Counter
from collections.abc import Callable, Sequence
from typing import Any, Literal, NamedTuple

from server_process import PATIENCE, Response, wait_for

from .deployment import Deployment
from .failure import DataFailure, Failure
from .ledger import DAY, LINES_PER_BATCH, SECOND, Batch, Ledger, State
from .member import Member

PUSH, DELETE, RULES = "/loki/api/v1/push", "/loki/api/v1/delete", "/loki/api/v1/rules/test"
SELECTOR = '{app="test"}'
QUERIED_DAYS = 200

QueryKind = Literal["log", "metric", "series"]


class Erasure(NamedTuple):
    batch: Batch
    first: int  # Unix seconds
    last: int
    ids: set[str]  # of its requests, which lose their query when they are processed

    @property
    def query(self) -> str:
        return f'{SELECTOR} |= "{self.batch.name}"'


class Workload:
    def __init__(self, deployment: Deployment, today: int | None = None) -> None:
        """All lines are older than `today`, the start of a UTC day."""
        self.deployment, self.ledger = deployment, Ledger()
        self.today = today or time.time_ns() // DAY * DAY
        self.pending: list[Erasure] = []
        self.responses: Counter[str] = Counter()
        self._turns = itertools.count()
        self._threads: list[threading.Thread] = []
        self._stopping = threading.Event()
        self._errors: list[Exception] = []

    def in_background(self, action: Callable[[], object], interval: float) -> None:
        """Repeats the action until `stop`. Its failure is raised by the next wait."""
        def repeat() -> None:
            try:
                while not self._stopping.wait(interval):
                    action()
            except Exception as error:  # noqa: BLE001 - raised again on the main thread
                self._errors.append(error)
        self._threads.append(threading.Thread(target=repeat, daemon=True))
        self._threads[-1].start()

    def query_in_background(self, interval: float) -> None:
        chance = random.Random(0)

        def query() -> None:
            if (nodes := [node for node in self.deployment.nodes if node.is_running]) and (tenants := self.ledger.tenants()):
                self.query(chance.choice(nodes), chance.choice(tenants), chance.choice(("log", "log", "metric", "series")))
        self.in_background(query, interval)

    def stop(self) -> None:
        self._stopping.set()
        for thread in self._threads:
            thread.join()

    def check_background(self) -> None:
        if self._errors:
            raise self._errors[0]

    def wait(self, problem: Callable[[], object], failure: type[Failure] = Failure) -> None:
        """Waits until `problem` returns something false. Anything else describes what is still wrong."""
        current = None

        def is_solved() -> bool:
            nonlocal current
            current = problem()
            self.check_background()
            return not current

        if not wait_for(is_solved):
            raise failure(f"after {PATIENCE} s: {current}")

    def retry(self, node: Member, method: str, path: str, tenant: str = "", body: object = None, **query: object) -> Response:
        """Repeats a request until it succeeds, as agents do."""
        response = Response(0, b"")

        def problem() -> str | None:
            nonlocal response
            response = node.request(method, path, tenant, body, **query)
            description = f"{method} {path} on {node.name}: {response}"
            if 400 <= response.status < 500 and response.status != 429:
                raise Failure(description)
            if not node.is_running:
                raise Failure(f"{node.name} has exited: {node.last_message()}")
            return None if 200 <= response.status < 300 else description
        self.wait(problem)
        return response

    def day_start(self, age: int) -> int:
        return self.today - age * DAY

    def push(self, node: Member, tenant: str, ages: Sequence[int], once: bool = False) -> list[Batch]:
        """Pushes one batch for each age in days. With `once`, the push may fail."""
        batches = [self.ledger.create(tenant, self.day_start(age)) for age in ages]
        body = {"streams": [batch.stream for batch in batches]}
        response = node.request("POST", PUSH, tenant, body) if once else self.retry(node, "POST", PUSH, tenant, body)
        if response.status == 204:
            self.ledger.mark(batches, State.DUE)
        return batches

    def flush(self, node: Member) -> None:
        self.retry(node, "POST", "/flush")

    def _send_query(self, node: Member, tenant: str, kind: QueryKind) -> tuple[Response, range]:
        if kind == "metric":
            # Its cost grows with the range, so it covers the first hour of one day: the hour of all that day's batches.
            batches = [batch for batch in self.ledger.batches() if batch.tenant == tenant]
            start = batches[next(self._turns) % len(batches)].time // DAY * DAY
            times = range(start, start + 3600 * SECOND)
            expression = f"sum by (id) (count_over_time({SELECTOR}[1h]))"
            return node.request("GET", "/loki/api/v1/query", tenant, query=expression, time=times.stop), times
        times = range(self.day_start(QUERIED_DAYS), self.today)
        if kind == "series":
            return node.request("GET", "/loki/api/v1/series", tenant, match=SELECTOR, start=times.start, end=times.stop), times
        path = "/loki/api/v1/query_range"
        return node.request("GET", path, tenant, query=SELECTOR, start=times.start, end=times.stop, limit=100_000), times

    def _line_counts(self, tenant: str, kind: QueryKind, data: Any) -> Counter[str]:
        if kind == "metric":
            return Counter({series["metric"]["id"]: int(series["value"][1]) for series in data["result"]})
        if kind == "series":
            return Counter([labels["id"] for labels in data] * LINES_PER_BATCH)
        entries = [(stream["stream"]["id"], (value[0], value[1])) for stream in data["result"] for value in stream["values"]]
        return self.ledger.count_entries(tenant, entries)

    def query(self, node: Member, tenant: str, kind: QueryKind = "log") -> str | None:
        """Judges the response to a query for a tenant's lines, their counts or their streams. Returns its error or warning, if any."""
        version, description = self.ledger.version, f"{kind} query of {tenant} on {node.name}"
        response, times = self._send_query(node, tenant, kind)
        if response.status != 200:
            self.responses[f"with status {response.status}" if response.status else "absent"] += 1
            return f"{description}: {response}"
        document = json.loads(response.text)
        warnings = document.get("warnings")
        try:
            self.ledger.judge(tenant, self._line_counts(tenant, kind, document.get("data", [])), times, version, bool(warnings))
        except DataFailure as failure:
            raise DataFailure(f"{description}: {failure}") from None
        self.responses["with warnings" if warnings else "complete"] += 1
        return f"{description}: {warnings}" if warnings else None

    def observe(self) -> list[str]:
        """Queries every tenant on every running node, and returns the errors and warnings."""
        results = [self.query(node, tenant) for node in self.deployment.nodes if node.is_running for tenant in self.ledger.tenants()]
        self.check_background()
        return [result for result in results if result]

    def verify(self) -> None:
        """Waits until every node returns all lines without a warning."""
        for node in self.deployment.nodes:
            for tenant in self.ledger.tenants():
                self.wait(functools.partial(self.query, node, tenant, "log"), DataFailure)
                self.wait(functools.partial(self.query, node, tenant, "metric"), DataFailure)

    def set_rule_group(self, node: Member, tenant: str, threshold: int) -> None:
        rule = {"alert": "ManyLines", "expr": f"sum(count_over_time({SELECTOR}[1m])) > {threshold}"}
        self.retry(node, "POST", RULES, tenant, {"name": "volume", "interval": "1h", "rules": [rule]})

    def request_erasure(self, node: Member, batch: Batch, all_days: bool) -> None:
        first, last = (self.day_start(QUERIED_DAYS), self.today - SECOND) if all_days else (batch.time, batch.time + SECOND)
        self.ledger.mark([batch], State.OPTIONAL)
        self.pending.append(Erasure(batch, first // SECOND, last // SECOND, set()))
        self._submit(node, self.pending[-1])

    def _submit(self, node: Member, erasure: Erasure) -> None:
        earlier = {request["request_id"] for request in self._listed(node, erasure)}
        self.retry(node, "POST", DELETE, erasure.batch.tenant, query=erasure.query, start=erasure.first, end=erasure.last)
        erasure.ids.update({request["request_id"] for request in self._listed(node, erasure)} - earlier)

    def _listed(self, node: Member, erasure: Erasure) -> list[dict[str, str]]:
        return json.loads(self.retry(node, "GET", DELETE, erasure.batch.tenant).text)

    def delete_requests(self, node: Member, erasure: Erasure) -> list[dict[str, str]]:
        listed = self._listed(node, erasure)
        return [request for request in listed if request["query"] == erasure.query or request["request_id"] in erasure.ids]

    def repeat_lost_erasures(self) -> None:
        """Repeats the unprocessed requests that a catalog has lost, as the runbook says."""
        for erasure in self.pending:
            if not self.delete_requests(self.deployment.nodes[0], erasure):
                self._submit(self.deployment.nodes[0], erasure)

    def poll_erasures(self, checks_objects: bool = True) -> str | None:
        """Records the requests that have become `processed`, and describes the others."""
        for erasure in list(self.pending):
            if any(request["status"] == "processed" for request in self.delete_requests(self.deployment.nodes[0], erasure)):
                self.pending.remove(erasure)
                self.ledger.mark([erasure.batch], State.ERASED)
                if checks_objects:
                    self.check_erased()
        return "unprocessed delete requests for " + " ".join(erasure.batch.name for erasure in self.pending) if self.pending else None

    def finish_erasures(self) -> None:
        self.wait(self.poll_erasures)

    def erased_copies(self) -> list[str]:
        erased = {batch.name for batch in self.ledger.batches(State.ERASED)}
        return [f"{part.name} still holds {name}" for part in self.deployment.parts() for name in part.batches & erased]

    def check_erased(self) -> None:
        if copies := self.erased_copies():
            raise DataFailure(f"{copies[0]}, whose delete request is processed")

    def check_stored(self) -> None:
        """Fails unless the objects hold every acknowledged batch. This also proves that `check_erased` can read them."""
        def problem() -> str | None:
            stored = {name for part in self.deployment.parts() for name in part.batches}
            absent = [batch.name for batch in self.ledger.batches(State.DUE) if batch.name not in stored]
            return f"no object holds {' '.join(absent[:10])}" if absent else None
        self.wait(problem, DataFailure)
