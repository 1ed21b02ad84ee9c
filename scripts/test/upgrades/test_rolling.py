"""Upgrades stores of the previous release under load, then starts the release on them again.

If the format level has risen, it must refuse and change nothing. Otherwise it must return every line.
A cluster is upgraded node by node, with merges, kills and a delete request while both programs run.
Redactions are pending throughout, and are cancelled or carried out afterwards.
A further node is upgraded with open incidents.
"""
import contextlib
import json
import os
from dataclasses import replace
from pathlib import Path
from random import Random

import pytest

import parameters
from accidents.deployment import Deployment, Layout
from accidents.failure import DataFailure, Failure
from accidents.ledger import State
from accidents.member import Member, Program
from accidents.objects import Directory
from accidents.playing import round_on
from accidents.round import AGES, Round
from erasure.search import holders
from node import work_directory
from upgrades import incidents, redactions
from upgrades.streams import Caller

pytestmark = [pytest.mark.upgrade, pytest.mark.programs("sigyn")]

# The release deletes any object that its catalog has not named for this long, including a slow flush of another node.
ORPHAN_GRACE_SECONDS = 8
SETTINGS = {
    "server.log_level": "info", "storage.head_age_max": "2s", "cluster.dead_after": "3s",
    "s3.orphan_grace": f"{ORPHAN_GRACE_SECONDS}s", "limits.query_timeout": f"{ORPHAN_GRACE_SECONDS - 1}s",
}


def start_load(round: Round, seed: int) -> None:
    chance = Random(seed)

    def push() -> None:
        tenant = chance.choice(list(AGES))
        round.workload.push(chance.choice(round.nodes), tenant, [chance.choice(AGES[tenant])], once=True)
    round.workload.in_background(push, 0.2)
    round.workload.query_in_background(0.2)


def format_level(deployment: Deployment) -> int:
    """Returns the highest format of the journal's entries."""
    with deployment.aws.lock:
        entries = [item["change"]["S"].encode() for (_, key), item in deployment.table.items() if key.isdigit() and "change" in item]
        entries += deployment.prefix.read("catalog/journal/").values()
    return max(int(json.loads(entry)["v"]) for entry in entries)


def level_of(program: Program, directory: Path) -> int:
    """Returns the format level with which the program begins a catalog."""
    with contextlib.closing(Deployment(program, directory, Layout.S3, 1)) as deployment:
        deployment.start()
        return format_level(deployment)


def merge_everywhere(round: Round, chance: Random) -> None:
    before = round.total("sigyn_merges_total")

    def problem() -> str | None:
        for node in round.nodes:
            tenant = chance.choice(list(AGES))
            round.provoke_merge(node, tenant, chance.choice(AGES[tenant]))
        return None if round.total("sigyn_merges_total") > before else "nothing is merged"
    round.workload.wait(problem)


def set_deletion_mode(round: Round, mode: str) -> None:
    round.other_overrides[redactions.PENDING_TENANT] = {"deletion_mode": mode}
    round.set_overrides()


def request_redactions(round: Round) -> None:
    """Runs the first node alone, and leaves it stopped."""
    round.note("request redactions")
    caller = Caller(round.workload)
    node = caller.node
    node.start()
    redactions.write_processed(caller)
    node.settings["deletes.cancel_period"] = "36500d"
    round.restart(node, kill=False)
    redactions.write_pending(caller)
    redactions.write_unflushed(caller)
    redactions.check_processed(caller, has_late=False)
    node.stop()
    # Unlike a long cancel period, this mode does not hold the delete requests of other tenants.
    set_deletion_mode(round, "filter-only")
    del node.settings["deletes.cancel_period"]


def check_pending_redactions(round: Round) -> None:
    round.note("check the pending redactions")
    for node in round.nodes:
        caller = Caller(round.workload, node)
        redactions.check_pending(caller)
        redactions.check_processed(caller, has_late=True)


def remaining_secret(round: Round) -> str | None:
    with round.deployment.aws.lock:
        state = stored_state(round)
    contents = {name: value if isinstance(value, bytes) else repr(value).encode() for name, value in state.items()}
    places = holders(redactions.CARRIED_OUT_TEXT, contents)
    return f"the text of a processed redaction is still in {places}" if places else None


def finish_redactions(round: Round) -> None:
    check_pending_redactions(round)
    round.note("cancel some redactions, and carry out the others")
    redactions.cancel_some(Caller(round.workload))
    set_deletion_mode(round, "filter-and-delete")
    for node in round.nodes:
        caller = Caller(round.workload, node)
        redactions.check_carried_out(caller, has_late=node is not round.nodes[0])
        redactions.check_processed(caller, has_late=True)
    round.workload.wait(lambda: remaining_secret(round), DataFailure)
    print("    redactions that were pending during the upgrade are cancelled or carried out")


def upgrade(round: Round, node: Member, new: Program, kill: bool) -> None:
    round.note(f"upgrade {node.name}")
    node.binary = new.path
    round.restart(node, kill)
    round.verify()
    check_pending_redactions(round)


def roll_cluster(round: Round, chance: Random, new: Program, level: int) -> None:
    first, second, last = round.nodes
    old_level = format_level(round.deployment)
    upgrade(round, first, new, kill=False)
    merge_everywhere(round, chance)
    round.erase(chance)
    for node in (second, first):
        round.push(chance, node)
        round.restart(node, kill=True)
        round.verify()
    round.await_failover()
    upgrade(round, second, new, kill=chance.random() < 0.5)
    round.erase(chance)
    merge_everywhere(round, chance)
    round.note("let the last old node collect what it takes for orphans")
    # The release does not count its passes. Those of its peers are five a second at most.
    round.await_maintenance(5 * (ORPHAN_GRACE_SECONDS + 2), [first, second])
    # The release reports `processed` before the objects are deleted.
    round.workload.poll_erasures(checks_objects=False)
    if format_level(round.deployment) != old_level:
        raise Failure("the format level has risen while an old node is running")
    upgrade(round, last, new, kill=False)
    round.workload.wait(lambda: None if format_level(round.deployment) == level else f"the format level is not {level}")


def stored_state(round: Round) -> dict[str, object]:
    """Returns the bucket, the table and a single node's data directory, without SQLite's shared memory and an empty log of it."""
    deployment = round.deployment
    files = {} if deployment.layout.is_cluster else Directory(round.nodes[0].data).read()
    files = {name: content for name, content in files.items() if content and not name.endswith("-shm")}
    return {**files, **deployment.aws.objects, **{str(key): item for key, item in deployment.table.items()}}


def changed_names(before: dict[str, object], after: dict[str, object]) -> list[str]:
    return sorted(name for name in before.keys() | after.keys() if before.get(name) != after.get(name))


def reject_old_node(round: Round, chance: Random, old: Program) -> None:
    node, new = round.nodes[-1], round.nodes[-1].binary
    round.push(chance)
    round.stop(kill=round.deployment.layout.is_cluster)
    before = stored_state(round)
    node.binary = old.path
    if node.try_start():
        raise Failure("the old program starts on the upgraded store")
    if changed := changed_names(before, stored_state(round)):
        raise DataFailure(f"the old program has changed {changed}")
    print(f"    an old node stops and changes nothing: {node.last_message()}")
    node.binary = new
    round.start()
    round.verify()
    round.run("check --deep")


def roll_back(round: Round, chance: Random, old: Program) -> None:
    round.push(chance)
    for node in round.nodes:
        node.binary = old.path
        round.restart(node, kill=True)
        round.verify()
    round.run("check --deep")
    print("    the format level is unchanged, and the old program returns every line")


def upgrade_under_load(round: Round, seed: int, old: Program, new: Program, old_level: int, new_level: int) -> None:
    chance, workload = Random(seed), round.workload
    request_redactions(round)
    for node in round.nodes:
        node.start()
    start_load(round, seed)
    merge_everywhere(round, chance)
    if round.deployment.layout.is_cluster:
        roll_cluster(round, chance, new, new_level)
    else:
        round.erase(chance)
        upgrade(round, round.nodes[0], new, kill=True)
    merge_everywhere(round, chance)
    finish_redactions(round)
    workload.wait(lambda: workload.poll_erasures(checks_objects=False))
    workload.wait(workload.erased_copies, DataFailure)
    workload.stop()
    round.verify()
    responses = ", ".join(f"{count} {kind}" for kind, count in sorted(workload.responses.items()))
    print(f"    {len(round.ledger.batches(State.DUE))} acknowledged pushes are there once; responses: {responses}")
    if new_level == old_level:
        roll_back(round, chance, old)
        return
    reject_old_node(round, chance, old)


@pytest.fixture
def old(program: Program) -> Program:
    path = Path(os.environ.get("OLD", ""), "sigyn").resolve()
    if not path.is_file():
        pytest.skip(f"cannot find {path}: run `make build` in a checkout of a release, and set OLD to its .build/release")
    return replace(program, path=path)


@pytest.mark.parametrize("layout", Layout, ids=lambda layout: layout.name.lower())
def test_every_line_survives(old: Program, program: Program, layout: Layout, tmp_path: Path) -> None:
    levels = level_of(old, tmp_path / "old"), level_of(program, tmp_path / "new")
    directory = work_directory(f"upgrade/{layout.name.lower()}")
    deployment = Deployment(old, directory, layout, 3 if layout.is_cluster else 1)
    deployment.settings.update(SETTINGS)
    with round_on(deployment) as round:
        upgrade_under_load(round, parameters.seed(1), old, program, *levels)


def test_open_incidents_are_neither_repeated_nor_dropped(old: Program, program: Program) -> None:
    incidents.check(work_directory("upgrade/incidents") / "node", str(old.path.parent), str(program.path.parent))
