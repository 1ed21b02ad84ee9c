"""A segment or WAL object is corrupt or missing."""
import functools
import re
import shutil
from random import Random

from ..failure import Failure
from ..ledger import DAY, Batch, State
from ..member import Output
from ..objects import SEGMENT_HEADER_BYTES, Objects, Part
from ..round import AGES, Round
from .backup import Destination


def _damage(round: Round, store: Objects, part: Part, is_lost: bool, position: float, header_bytes: int = 0) -> set[str]:
    """Returns the batches whose bytes are destroyed."""
    if is_lost:
        destroyed = {name for other in round.deployment.parts() if other.name == part.name for name in other.batches}
        round.note(f"remove {part.name}")
        store.remove(part.name)
        return destroyed
    span = part.span[header_bytes:]
    offset, bit = divmod(span.start * 8 + int(position * len(span) * 8), 8)
    round.note(f"flip bit {bit} of byte {offset} in {part.name}")
    store.flip(part.name, offset, bit)
    return set(part.batches)


def _reported_objects(report: Output) -> list[str]:
    return sorted(set(re.findall(r"segments/\d+\.seg|wal/[\d/]+\.wal", report.text))) if report.status else []


def _choose_victim(round: Round, chance: Random) -> Batch:
    """Stops the nodes, so that no cache or merge hides the damage, and returns a flushed batch."""
    round.finish_erasures()
    newest = round.push(chance)[0]
    round.flush()
    round.stop()
    for node in round.nodes:
        shutil.rmtree(node.data / "cache", ignore_errors=True)
    candidates = [batch for batch in round.ledger.batches(State.DUE) if batch.tenant in AGES]
    return candidates[int(chance.random() * len(candidates))] if chance.random() < 0.5 else newest


def _damage_segments(round: Round, chance: Random, victim: Batch, is_lost: bool) -> set[str]:
    """Damages every copy of the batch, because only the catalog knows which one is live."""
    store, position = round.deployment.segment_store, chance.random()
    parts = [part for part in store.segments() if victim.name in part.batches]
    return {name for part in parts for name in _damage(round, store, part, is_lost, position, SEGMENT_HEADER_BYTES)}


def _endure(round: Round, chance: Random, victim: Batch, destroyed: set[str]) -> list[str]:
    """Checks that the damage stays local, and returns the objects that `check --deep` reports."""
    node = chance.choice(round.nodes)
    damaged_tenants = {batch.tenant for batch in round.ledger.batches() if batch.name in destroyed}
    round.start()
    with round.ongoing(is_degraded=True):
        round.workload.observe()
        age = -((victim.time - round.workload.today) // DAY)
        round.await_merge(round.provoke_merge(node, victim.tenant, age))
        if chance.random() < 0.4:
            round.erase(chance, set(AGES) - damaged_tenants)
            round.finish_erasures()
        round.meanwhile()
    if not round.is_degraded:
        for tenant in set(round.ledger.tenants()) - damaged_tenants:
            round.workload.wait(functools.partial(round.workload.query, node, tenant))
    round.attempt("doctor")
    report = round.attempt("check --deep")
    if not (names := _reported_objects(report)):
        raise Failure(f"`check --deep` does not report the damaged segment: {report}")
    return names


def segment(round: Round, chance: Random, is_lost: bool, remedy: str) -> None:
    victim = _choose_victim(round, chance)
    destroyed = _damage_segments(round, chance, victim, is_lost)
    names = _endure(round, chance, victim, destroyed)
    round.give_up(destroyed)
    report = "".join(round.run(remedy, name=name).text for name in (names if "OBJECT" in remedy else [""]))
    round.expect(f"tenant {victim.tenant}" in report, f"the loss of tenant {victim.tenant} is not reported: {report}")


def segment_with_backup(round: Round, chance: Random) -> None:
    victim = _choose_victim(round, chance)
    destination = Destination(round, in_bucket=chance.random() < 0.5)
    destination.back_up()
    _endure(round, chance, victim, _damage_segments(round, chance, victim, is_lost=chance.random() < 0.5))
    round.run("restore BACKUP --repair", destination.location)


def wal(round: Round, chance: Random, is_lost: bool) -> None:
    """Damages a record that another one follows: the loss of the last one cannot be detected."""
    deployment, node, position = round.deployment, chance.choice(round.nodes), chance.random()
    # A delete request would flush the WAL.
    round.finish_erasures()
    victim = round.push(chance, node)[0]
    if not deployment.layout.is_cluster and (is_lost or chance.random() < 0.3):
        round.restart(node, kill=True)
    round.push(chance, node)
    # The other nodes may have read the WAL already. If they are killed too, the bucket holds the only copy.
    killed = round.nodes if chance.random() < 0.5 else [node]
    destroyed: set[str] = set()
    with node.suspended():
        for part in deployment.wal_store.wal_records():
            if victim.name in part.batches:
                destroyed |= _damage(round, deployment.wal_store, part, is_lost, position)
    round.note(f"kill {' '.join(each.name for each in killed)}")
    for each in killed:
        each.stop(kill=True)
    round.start()
    round.workload.observe()
    round.await_failover()
    round.workload.observe()
    if chance.random() < 0.5:
        round.flush()
        round.restart(node, kill=False)
        round.workload.observe()
    if names := _reported_objects(round.attempt("check --deep")):
        round.give_up(destroyed)
        for name in names:
            round.run("catalog drop OBJECT", name=name)
