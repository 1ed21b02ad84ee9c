"""The disk or the bucket misbehaves."""
import base64
import time
from concurrent.futures import ThreadPoolExecutor
from random import Random

from ..deployment import Layout
from ..ledger import State
from ..round import AGES, Round
from ..workload import PUSH


def no_conditional_writes(round: Round, chance: Random) -> None:
    deployment = round.deployment
    round.push(chance)
    round.stop(kill=chance.random() < 0.5)
    deployment.aws.conditions = "ignored" if chance.random() < 0.75 else "rejected"
    round.note(f"conditional writes are {deployment.aws.conditions}; try to start all nodes")
    if not deployment.layout.is_cluster:
        round.start()
        round.work(chance, 3)
        round.verify()
    elif (refused := deployment.try_start()) != round.nodes:
        round.expect(False, "a cluster node has started without conditional writes")
        for _ in range(3 if len(round.nodes) > 1 and not refused else 0):
            _push_to_fenced_node(round, chance)
    round.stop()
    round.note("upgrade the bucket")
    deployment.aws.conditions = "enforced"
    round.start()


def _push_to_fenced_node(round: Round, chance: Random) -> None:
    """Only a conditional write keeps a node that was declared dead from acknowledging a push that no other node will read."""
    sleeper, witness = round.nodes[:2]
    round.await_failover()
    round.note(f"suspend {sleeper.name} until it is declared dead")
    with ThreadPoolExecutor() as pool, sleeper.suspended():
        round.workload.wait(lambda: None if witness.metric("sigyn_nodes") < len(round.nodes) else f"{sleeper.name} is not declared dead")
        push = pool.submit(round.push, chance, sleeper, once=True)
        time.sleep(0.2)
    push.result()
    round.await_maintenance(3)


def _store_ballast(round: Round, chance: Random, tenant: str) -> None:
    """Stores an old segment that is larger than both reserves of disk space."""
    round.note(f"push 1.2 MB of {tenant}")
    start = round.workload.day_start(20)
    values = [(str(start + line), base64.b64encode(chance.randbytes(150_000)).decode()) for line in range(8)]
    round.flush()
    round.workload.retry(round.nodes[0], "POST", PUSH, tenant, {"streams": [{"stream": {"app": "ballast"}, "values": values}]})
    round.flush()


def full_disk(round: Round, chance: Random) -> None:
    node, tenant = round.nodes[0], f"ballast{len(round.steps)}"
    frees_by_retention = chance.random() < 0.6 and round.deployment.layout is Layout.LOCAL
    if frees_by_retention:
        _store_ballast(round, chance, tenant)
    round.provoke_merge(node, "alpha", AGES["alpha"][0])
    round.push(chance)
    round.note("fill the disk")
    node.shim.fill_disk()
    round.await_maintenance(2)
    round.push(chance, once=True)
    round.stop(kill=chance.random() < 0.4)
    round.note("fill what the server has freed")
    node.shim.fill_disk()
    round.start()
    round.verify()
    round.attempt("doctor")
    if frees_by_retention:
        round.note("fill what the start has freed")
        node.shim.fill_disk()
        round.expect(round.push(chance, once=True)[0].state is not State.DUE, "a push is accepted below storage.disk_reserve")
        round.note(f"shorten the retention period of {tenant} to 10 days")
        round.set_overrides(**{tenant: "10d"})
        round.push(chance)
        round.set_overrides()
    round.note("enlarge the disk")
    node.shim.enlarge_disk()


def _deny_deletes(round: Round, is_denied: bool) -> None:
    round.note("deletions fail" if is_denied else "deletions succeed again")
    round.deployment.aws.denies_deletes = is_denied
    for node in round.nodes:
        node.shim.deny_deletes(is_denied)


def failing_deletions(round: Round, chance: Random) -> None:
    """Pending deletions must survive a restart, and delete requests must wait for them."""
    _deny_deletes(round, True)
    with round.ongoing(can_erase=False):
        round.provoke_merge(chance.choice(round.nodes), "beta", AGES["beta"][0])
        round.erase(chance, ["beta"])
        round.await_maintenance(5)
        round.workload.poll_erasures()
        round.meanwhile()
        round.workload.poll_erasures()
    round.stop(kill=chance.random() < 0.5)
    _deny_deletes(round, False)
    round.start()
    round.finish_erasures()
    round.flush()
    round.note("wait for the deletion of the flushed WAL")
    round.workload.wait(lambda: [f"{part.name} is not deleted" for part in round.deployment.wal_store.wal_records()][:3])
