"""One round's store, and the actions that its accidents have in common."""
import contextlib
import json
import time
from collections.abc import Callable, Iterable, Iterator
from random import Random

from .deployment import Deployment
from .failure import Failure
from .ledger import Batch, State
from .member import Member, Output
from .runbook import Runbook
from .workload import Workload

# Days of age by tenant. Only its override keeps the lines of `archive`.
AGES = {"alpha": (1, 2, 5), "archive": (100, 101), "beta": (1, 4)}
RETENTION_PERIOD, OVERRIDES = "30d", {"archive": "365d"}
MAINTENANCE_PASSES = [f'sigyn_maintenance_passes_total{{task="{task}"}}' for task in ("compaction", "catalog", "collection")]


class Round:
    """Each step has a generator of its own (`chance`), so that a recovery that takes another path does not change later steps."""

    def __init__(self, deployment: Deployment) -> None:
        self.deployment, self.workload, self.runbook = deployment, Workload(deployment), Runbook()
        self.ledger, self.nodes = self.workload.ledger, deployment.nodes
        self.steps: list[str] = []
        # Deviations from the manual that lose no line by themselves. They fail the round once the data has been verified.
        self.deviations: list[str] = []
        self.is_degraded = False  # an ongoing accident justifies errors and warnings
        self.can_erase = True  # delete requests can become `processed`
        self.clocks_agree = True
        self.meanwhile: Callable[[], None] = lambda: None  # runs the accident that overlaps the current one
        self.overrides_file = deployment.directory / "overrides.yaml"
        self.other_overrides: dict[str, dict[str, str]] = {}  # by tenant
        self.set_overrides()
        deployment.settings.update({"retention.period": RETENTION_PERIOD, "limits.per_tenant_override_config": str(self.overrides_file)})

    def note(self, step: str) -> None:
        now = time.time()
        self.steps.append(f"{time.strftime('%H:%M:%S', time.gmtime(now))}.{int(now % 1 * 1000):03} {step}")
        self.workload.check_background()

    def expect(self, condition: object, deviation: str) -> None:
        if not condition:
            self.note(f"DEVIATION: {deviation}")
            self.deviations.append(deviation)

    @contextlib.contextmanager
    def ongoing(self, is_degraded: bool = False, can_erase: bool = True) -> Iterator[None]:
        former = self.is_degraded, self.can_erase
        self.is_degraded, self.can_erase = self.is_degraded or is_degraded, self.can_erase and can_erase
        yield
        self.is_degraded, self.can_erase = former

    def set_overrides(self, **periods: str) -> None:
        tenants = {tenant: {"retention_period": period} for tenant, period in (OVERRIDES | periods).items()}
        temporary = self.overrides_file.with_suffix(".tmp")
        temporary.write_text(json.dumps({"overrides": tenants | self.other_overrides}))
        temporary.replace(self.overrides_file)

    def total(self, metric: str) -> float:
        return sum(node.metric(metric) for node in self.nodes)

    # The runbook

    def attempt(self, command: str, backup: str = "", name: str = "", node: Member | None = None) -> Output:
        output = self.runbook.run(command, node or self.nodes[0], backup, name)
        description = "sigyn " + command.replace("BACKUP", backup).replace("OBJECT", name)
        self.note(f"{description}: exit status {output.status}")
        with (self.deployment.directory / "commands.log").open("a") as log:
            log.write(f"{self.steps[-1]}\n{output.text}\n")
        return output

    def run(self, command: str, backup: str = "", name: str = "") -> Output:
        output = self.attempt(command, backup, name)
        if output.status != 0:
            raise Failure(f"`sigyn {command}` failed with {output}")
        return output

    def give_up(self, names: Iterable[str]) -> None:
        """Stops requiring the batches whose bytes an accident has destroyed."""
        destroyed = set(names)
        self.note(f"destroyed: {' '.join(sorted(destroyed)) or 'nothing'}")
        self.ledger.mark([batch for batch in self.ledger.batches(State.DUE) if batch.name in destroyed], State.OPTIONAL)

    # Routine

    def start(self) -> None:
        self.note("start all nodes")
        self.deployment.start()

    def stop(self, kill: bool = False) -> None:
        self.note(f"{'kill' if kill else 'stop'} all nodes")
        self.deployment.stop(kill)

    def restart(self, node: Member, kill: bool) -> None:
        self.note(f"{'kill' if kill else 'stop'} and start {node.name}")
        node.stop(kill)
        node.start()

    def await_failover(self) -> None:
        self.workload.wait(lambda: [f"{node.name} counts {count} nodes" for node in self.nodes
                                    if (count := node.metric("sigyn_nodes")) != len(self.nodes)])

    def push(self, chance: Random, node: Member | None = None, once: bool = False) -> list[Batch]:
        tenant = chance.choice(list(AGES))
        return self.push_to(node or chance.choice(self.nodes), tenant, chance.choices(AGES[tenant], k=chance.choice((1, 1, 2))), once)

    def push_to(self, node: Member, tenant: str, ages: list[int], once: bool = False) -> list[Batch]:
        batches = self.workload.push(node, tenant, ages, once)
        outcome = "" if batches[0].state is State.DUE else ", not acknowledged"
        self.note(f"push {' '.join(batch.name for batch in batches)} of {tenant}, {ages} days old, to {node.name}{outcome}")
        return batches

    def flush(self) -> None:
        self.note("flush")
        if self.clocks_agree:
            self.workload.flush(self.nodes[0])
            return
        # Nodes reject each other's requests, so each can only flush itself.
        for node in self.nodes:
            node.request("POST", "/flush")

    def provoke_merge(self, node: Member, tenant: str, age: int) -> list[Batch]:
        batches = []
        for _ in range(self.deployment.settings["storage.merge_segments_min"]):
            batches += self.push_to(node, tenant, [age])
            self.flush()
        return batches

    def await_merge(self, batches: list[Batch]) -> None:
        names = {batch.name for batch in batches}
        self.note("wait for the merge")
        self.workload.wait(lambda: None if any(len(part.batches) > 1 and part.batches & names
                                               for part in self.deployment.segment_store.segments()) else f"{sorted(names)} are not merged")

    def erase(self, chance: Random, tenants: Iterable[str] = AGES) -> None:
        """Requests the erasure of a batch, without waiting for it."""
        node, all_days, position = chance.choice(self.nodes), chance.random() < 0.5, chance.random()
        if candidates := [batch for batch in self.ledger.batches(State.DUE) if batch.tenant in tenants]:
            batch = candidates[int(position * len(candidates))]
            self.note(f"request the erasure of {batch.name} on {node.name}{', over all days' if all_days else ''}")
            self.workload.request_erasure(node, batch, all_days)

    def finish_erasures(self) -> None:
        if self.can_erase and self.workload.pending:
            self.note("wait until the delete requests are processed")
            self.workload.finish_erasures()

    def work(self, chance: Random, steps: int) -> None:
        for _ in range(steps):
            action = chance.choices(("push", "flush", "merge", "erase", "restart"), (5, 3, 2, 1.5, 1))[0]
            if action in ("push", "flush"):
                self.push(chance)
            if action == "flush":
                self.flush()
            elif action == "merge":
                tenant = chance.choice(list(AGES))
                self.provoke_merge(chance.choice(self.nodes), tenant, chance.choice(AGES[tenant]))
            elif action == "erase" and self.can_erase:
                self.erase(chance)
                if chance.random() < 0.5:
                    self.finish_erasures()
            elif action == "restart":
                self.restart(chance.choice(self.nodes), kill=chance.random() < 0.7)

    def await_maintenance(self, passes: int, nodes: list[Member] | None = None) -> None:
        """Waits until each background task has had this many chances to do harm, and judges the responses meanwhile."""
        starts = {(node, series): node.metric(series) for node in nodes or self.nodes for series in MAINTENANCE_PASSES}

        def problem() -> str | None:
            self.workload.observe()
            for (node, series), start in starts.items():
                count = node.metric(series)
                # A node that restarts counts from zero.
                starts[node, series] = min(start, count)
                if node.is_running and count < starts[node, series] + passes:
                    return f"{series} of {node.name} is {count:g}"
            return None
        self.workload.wait(problem)

    def verify(self) -> None:
        self.note("verify")
        if self.is_degraded:
            self.workload.observe()
        else:
            self.workload.verify()
