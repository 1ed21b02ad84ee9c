"""The catalog is missing, old or corrupt."""
import re
from collections.abc import Callable
from random import Random

from ..deployment import Layout
from ..failure import Failure
from ..ledger import Batch
from ..objects import flipped
from ..round import AGES, Round

SQLITE = "catalog.sqlite"
CHECKPOINT_INTERVAL = 512
TENANT = "|".join(AGES).encode()


def recover(round: Round) -> None:
    """Starts the stopped nodes, and rebuilds the catalog if they ask for it."""
    round.note("try to start all nodes")
    refused = round.deployment.try_start()
    problems = [node.last_message() for node in refused] + round.workload.observe()
    if refused or any("catalog rebuild" in problem for problem in problems):
        round.expect(any("catalog rebuild" in problem for problem in problems), f"the refusal does not name the remedy: {problems[0]}")
        round.stop()
        round.expect(round.attempt("doctor").status == 1, f"doctor finds nothing wrong, although: {problems[0]}")
        report = round.run("catalog rebuild").text
        # The unreadable entry may have committed the segment. The ledger still checks that no erased line returns.
        if "unreadable" in report and "--include-erased" in report:
            round.run("catalog rebuild --include-erased")
        round.start()
    drop_deleted_segments(round)


def drop_deleted_segments(round: Round) -> None:
    """An old catalog may name segments that were erased or expired since. Dropping them must lose no line."""
    if round.attempt("check --deep").status != 0:
        round.run("catalog drop --damaged")
    round.workload.repeat_lost_erasures()


def _leave_unflushed_lines(round: Round, chance: Random) -> None:
    for node in round.nodes:
        round.push(chance, node)
    round.stop(kill=chance.random() < 0.7)


def _write_checkpoint(round: Round) -> None:
    round.note("change a rule group until a checkpoint is written")
    before = set(round.deployment.prefix.read("catalog/checkpoints/"))

    def is_written() -> bool:
        return bool(set(round.deployment.prefix.read("catalog/checkpoints/")) - before)

    for threshold in range(CHECKPOINT_INTERVAL):
        round.workload.set_rule_group(round.nodes[0], "rules", threshold)
        if is_written():
            return
    # The server writes it in the background.
    round.workload.wait(lambda: None if is_written() else f"no checkpoint was written after {CHECKPOINT_INTERVAL} changes")


def _snapshot(round: Round) -> Callable[[], None]:
    """Copies the catalog of a running store, and returns the function that puts the copy back."""
    deployment = round.deployment
    round.note("take a snapshot of the catalog")
    with deployment.aws.lock:
        items, objects = dict(deployment.table), deployment.prefix.read("catalog/")
    files = {}
    if not deployment.layout.is_cluster:
        with round.nodes[0].suspended():
            files = {name: content for name, content in deployment.disk.read(SQLITE).items() if not name.endswith("-shm")}

    def restore() -> None:
        round.note("restore the snapshot")
        with deployment.aws.lock:
            if deployment.layout is Layout.DYNAMODB:
                deployment.table.clear()
                deployment.table.update(items)
            elif deployment.layout is Layout.S3:
                deployment.prefix.replace("catalog/", objects)
            else:
                deployment.disk.replace(SQLITE, files)
    return restore


def restored(round: Round, chance: Random, while_running: bool = False) -> None:
    restore = _snapshot(round)
    round.push(chance)
    round.flush()
    round.work(chance, chance.randint(1, 5))
    if chance.random() < 0.1 and round.deployment.layout.is_cluster:
        _write_checkpoint(round)
    if chance.random() < 0.5:
        round.note("wait for the deletion of replaced objects")
        round.await_maintenance(13)
    if while_running:
        restore()
        for node in round.nodes:
            round.push(chance, node, once=True)
            if chance.random() < 0.5:
                round.note(f"try to flush {node.name}")
                node.request("POST", "/flush")
        round.note("query all nodes, which may fail or warn")
        round.workload.observe()
        round.await_maintenance(3)
        round.stop(kill=chance.random() < 0.5)
    else:
        _leave_unflushed_lines(round, chance)
        restore()
    recover(round)


def emptied(round: Round, chance: Random) -> None:
    """Checkpoints in the bucket remain."""
    deployment = round.deployment
    _leave_unflushed_lines(round, chance)
    round.note("empty the catalog")
    if deployment.layout is Layout.DYNAMODB:
        deployment.table.clear()
    elif deployment.layout is Layout.S3:
        deployment.prefix.replace("catalog/journal/", {})
        if chance.random() < 0.5:
            deployment.prefix.remove("catalog/pointer.json")
    else:
        deployment.disk.replace(SQLITE, {SQLITE: b""})
    recover(round)


def removed(round: Round, chance: Random) -> None:
    _leave_unflushed_lines(round, chance)
    round.note("remove the catalog")
    round.deployment.table.clear()
    round.deployment.prefix.replace("catalog/", {})
    round.deployment.disk.replace(SQLITE, {})
    recover(round)


def _stored_form(round: Round) -> dict[str, bytes]:
    """Returns the files, journal objects or table items of the catalog."""
    deployment = round.deployment
    if deployment.layout is Layout.DYNAMODB:
        return {key: item["change"]["S"].encode() for (_, key), item in sorted(deployment.table.items()) if "change" in item}
    if deployment.layout is Layout.S3:
        return deployment.prefix.read("catalog/journal/") | deployment.prefix.read("catalog/pointer.json")
    return {name: content for name, content in deployment.disk.read(SQLITE).items() if content and not name.endswith("-shm")}


def _flip(round: Round, name: str, offset: int, bit: int) -> None:
    deployment = round.deployment
    round.note(f"flip bit {bit} of byte {offset} in {name}")
    if deployment.layout is Layout.DYNAMODB:
        item = deployment.table["main", name]
        deployment.table["main", name] = item | {"change": {"S": flipped(item["change"]["S"].encode(), offset, bit).decode()}}
    else:
        (deployment.prefix if deployment.layout is Layout.S3 else deployment.disk).flip(name, offset, bit)


def corrupt_record(round: Round, chance: Random) -> None:
    """Changes the tenant or the time of a recent segment, which leaves the record well-formed."""
    round.push(chance)
    round.flush()
    round.stop()
    pattern = chance.choice((rb'"tenant":"(?:%s)' % TENANT, rb'"last":\d\d')) if round.deployment.layout.is_cluster else TENANT
    places = [(name, found.end() - 1) for name, content in _stored_form(round).items() for found in re.finditer(pattern, content)]
    # Right after a checkpoint or a rebuild, there may be no such record.
    for name, offset in _pick(places[-4:], chance):
        _flip(round, name, offset, chance.randrange(3))
    recover(round)


def corrupt_flush_after_erasure(round: Round, chance: Random) -> None:
    """Without its entry, the flushed segment cannot be told from one that the erasure has missed."""
    node = chance.choice(round.nodes)
    if round.can_erase:
        round.workload.request_erasure(node, round.push_to(node, "alpha", [1])[0], True)
        round.finish_erasures()
    # The checkpoint that removes the request's text from the journal may come after the flush, whose entry nobody then reads.
    # These days have no other segment to merge with.
    for age in range(10, 20):
        batch, = round.push_to(node, "alpha", [age])
        round.flush()
        round.stop()
        if name := _flush_after_checkpoint(round, batch):
            _flip(round, name, 20, 0)
            return recover(round)
        round.start()
    raise Failure("a checkpoint has followed every flush")


def _flush_after_checkpoint(round: Round, batch: Batch) -> str | None:
    """Returns the journal entry that has added the batch's segment, unless a checkpoint covers it."""
    def number(name: str) -> int:
        return int(re.findall(r"\d+", name)[0])

    checkpoint = max(map(number, round.deployment.prefix.read("catalog/checkpoints/")))
    marks = b'"what":"flush', b'"first":%d' % batch.time
    entries = [name for name, content in _stored_form(round).items() if all(mark in content for mark in marks)]
    return next((name for name in entries if number(name) > checkpoint), None)


def _pick(places: list[tuple[str, int]], chance: Random) -> list[tuple[str, int]]:
    position = int(chance.random() * len(places))
    return places[position:position + 1]


def corrupt_anywhere(round: Round, chance: Random) -> None:
    _leave_unflushed_lines(round, chance)
    # Most of a database file is unused zeros.
    places = [(name, found.start()) for name, content in _stored_form(round).items() for found in re.finditer(rb"[^\0]", content)]
    name, offset = places[int(chance.random() * len(places))]
    _flip(round, name, offset, chance.randrange(7))
    recover(round)


def corrupt_checkpoint(round: Round, chance: Random) -> None:
    if chance.random() < 0.3:
        _write_checkpoint(round)
        round.work(chance, 2)
    _leave_unflushed_lines(round, chance)
    name, content = max(round.deployment.prefix.read("catalog/checkpoints/").items())
    offset, bit = int(chance.random() * len(content)), chance.randrange(8)
    round.note(f"flip bit {bit} of byte {offset} in {name}")
    round.deployment.prefix.flip(name, offset, bit)
    recover(round)
