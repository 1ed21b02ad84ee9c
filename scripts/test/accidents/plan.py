"""Derives a round from its seed, and carries it out."""
from dataclasses import dataclass
from functools import partial
from random import Random

from .deployment import CATALOGS, Layout
from .failure import Failure
from .kinds import KINDS, Kind
from .round import AGES, Round


def _layouts(catalog: str) -> tuple[Layout, ...]:
    return CATALOGS[catalog] if catalog else tuple(Layout)


def kinds_for(catalog: str) -> list[Kind]:
    return [kind for kind in KINDS if set(kind.layouts) & set(_layouts(catalog))]


@dataclass(frozen=True)
class Accident:
    kind: Kind
    overlapping: Kind | None

    def __str__(self) -> str:
        return self.kind.name + (f" (meanwhile: {self.overlapping.name})" if self.overlapping else "")


class Plan:
    def __init__(self, seed: int, catalog: str, is_short: bool = False) -> None:
        """Consecutive seeds begin with each kind in turn. An empty `catalog` allows all.

        A short round has at most two nodes, and leaves out later accidents unless they overlap: other rounds begin with those.
        """
        self.seed, self.catalog, self.is_short = seed, catalog, is_short
        chance, kinds = Random(seed), kinds_for(catalog)
        kind = kinds[seed % len(kinds)]
        self.layout = chance.choice([layout for layout in kind.layouts if layout in _layouts(catalog)])
        self.node_count = chance.choice((1, 2, 2, 3)) if self.layout.is_cluster else 1
        self.has_cache = chance.random() < 0.5
        self.accidents: list[Accident] = []
        kinds, remaining = [kind for kind in kinds if self.layout in kind.layouts], chance.choice((1, 1, 2, 2, 3))
        while remaining:
            candidates = [other for other in kinds if other.group in kind.overlaps]
            overlapping = chance.choice(candidates) if candidates and remaining > 1 and chance.random() < 0.8 else None
            self.accidents.append(Accident(kind, overlapping))
            remaining -= 2 if overlapping else 1
            kind = chance.choice(kinds)
        if is_short:
            self.node_count = min(self.node_count, 2)
            self.accidents[1:] = [accident for accident in self.accidents[1:] if accident.overlapping]

    def __str__(self) -> str:
        nodes = f", {self.node_count} node{'s' if self.node_count > 1 else ''}" if self.layout.is_cluster else ""
        return f"{self.layout.value}{nodes}: {'; '.join(map(str, self.accidents))}"

    def _chance(self, step: str) -> Random:
        return Random(f"{self.seed} {step}")

    def _cause(self, round: Round, kind: Kind, step: str) -> None:
        round.note(f"ACCIDENT: {kind.name}")
        kind.run(round, self._chance(step))
        round.verify()

    def _overlap(self, round: Round, kind: Kind | None, step: str) -> None:
        round.meanwhile = lambda: None
        if kind:
            self._cause(round, kind, step)

    def carry_out(self, round: Round) -> None:
        if not self.has_cache:
            round.deployment.settings["s3.cache_size"] = 0
        if self.is_short and self.layout.is_cluster:
            # Each pass sends dozens of requests, and a busy machine would do little else.
            round.deployment.settings["storage.maintenance_interval"] = "600ms"
        round.start()
        round.workload.query_in_background(0.6 if self.is_short else 0.2)
        chance = self._chance("first lines")
        for tenant, ages in AGES.items():
            round.push_to(chance.choice(round.nodes), tenant, list(ages))
        round.flush()
        for number, accident in enumerate(self.accidents):
            round.work(self._chance(f"work {number}"), 3)
            round.meanwhile = partial(self._overlap, round, accident.overlapping, f"overlapping {number}")
            self._cause(round, accident.kind, f"accident {number}")
        self._finish(round)

    def _finish(self, round: Round) -> None:
        """Shows that the repaired store works, and that it returns its lines from storage, not from memory."""
        chance = self._chance("finish")
        round.work(chance, 2)
        round.finish_erasures()
        round.workload.check_stored()
        round.stop(kill=chance.random() < 0.3)
        round.start()
        round.verify()
        round.workload.check_erased()
        round.run("check --deep")
        if round.deviations:
            raise Failure("; ".join(round.deviations))
