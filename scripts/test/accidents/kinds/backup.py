"""The disk or the bucket is lost, or its backup is corrupt."""
import shutil
import time
from random import Random

from ..deployment import Layout
from ..failure import Failure
from ..ledger import State
from ..member import Output
from ..objects import Directory, Objects, Prefix
from ..round import Round
from ..workload import PUSH
from . import catalog


class Destination:
    """A new, empty place for backups."""

    def __init__(self, round: Round, in_bucket: bool, has_segments: bool = True) -> None:
        self._round, self._has_segments, self._last_attempt = round, has_segments, 0.0
        name = f"backup{len(round.steps)}"
        self.objects: Objects
        if in_bucket:
            self.objects = prefix = Prefix(round.deployment.aws, f"backups/{name}")
            self.location = prefix.url
        else:
            path = round.deployment.directory / name
            (path / "lost+found").mkdir(parents=True)
            self.objects, self.location = Directory(path), str(path)

    def attempt_backup(self) -> Output:
        # Backups are named after their second.
        time.sleep(max(0, self._last_attempt + 1 - time.monotonic()))
        if self._has_segments:
            output = self._round.attempt("backup BACKUP --segments --keep 7", self.location)
        else:
            self._round.note("back up without the segments")
            output = self._round.nodes[0].command("backup", self.location)
        self._last_attempt = time.monotonic()
        return output

    def back_up(self) -> None:
        if (output := self.attempt_backup()).status != 0:
            raise Failure(f"`sigyn backup` failed with {output}")


def _back_up(round: Round, chance: Random, destination: Destination) -> None:
    """Takes one or two backups of a running store, the last one with unflushed lines."""
    if chance.random() < 0.5:
        destination.back_up()
        round.work(chance, 3)
    # A restore legitimately brings back lines that were erased after the backup.
    round.finish_erasures()
    round.push(chance)
    destination.back_up()


def _lose_store(round: Round, keeps_bucket: bool = False) -> None:
    round.note("lose the disk" if keeps_bucket else "lose all disks, the bucket and the table")
    for node in round.nodes:
        node.replace_disk()
    if not keeps_bucket:
        round.deployment.prefix.replace("", {})
        round.deployment.table.clear()


def store_lost(round: Round, chance: Random, in_bucket: bool) -> None:
    """The nightly backup runs on the empty replacement before anyone notices."""
    deployment = round.deployment
    keeps_bucket = chance.random() < 0.5 and deployment.layout is Layout.BUCKET and not in_bucket
    destination = Destination(round, in_bucket, has_segments=not keeps_bucket)
    _back_up(round, chance, destination)
    later = round.push(chance)
    if chance.random() < 0.5:
        round.flush()
    round.stop(kill=True)
    _lose_store(round, keeps_bucket)
    round.give_up(batch.name for batch in later)
    # An empty store cannot know that it lacks anything.
    backed_up = round.ledger.batches(State.DUE)
    round.ledger.mark(backed_up, State.OPTIONAL)
    round.note("try to start the empty store")
    if not deployment.try_start() and chance.random() < 0.5:
        stream = {"stream": {"app": "after the loss"}, "values": [(str(round.workload.day_start(1)), "line")]}
        round.workload.retry(round.nodes[0], "POST", PUSH, "alpha", {"streams": [stream]})
        round.flush()
    round.expect(destination.attempt_backup().status == 1, "an empty store is backed up over another")
    round.stop()
    _lose_store(round, keeps_bucket)
    round.run("restore BACKUP", destination.location)
    round.ledger.mark(backed_up, State.DUE)
    if keeps_bucket:
        catalog.recover(round)
    else:
        round.start()


def corrupt(round: Round, chance: Random) -> None:
    """Moves the store to new hardware by way of a corrupt backup. The operator keeps the original only if the restore fails."""
    deployment, destination = round.deployment, Destination(round, in_bucket=chance.random() < 0.5)
    _back_up(round, chance, destination)
    round.stop(kill=True)
    objects = destination.objects.read()
    folder = chance.choice(("segments/", "segments/", "wal/", "catalog", ""))
    names = [name for name in objects if folder in name and objects[name]] or [name for name in objects if objects[name]]
    name = names[int(chance.random() * len(names))]
    offset, bit = int(chance.random() * len(objects[name])), chance.randrange(8)
    round.note(f"flip bit {bit} of byte {offset} in {name} of the backup")
    destination.objects.flip(name, offset, bit)

    original = deployment.directory / "original"
    original.mkdir()
    bucket, items = deployment.prefix.read(), dict(deployment.table)
    for node in round.nodes:
        shutil.move(node.data, original / node.name)
    _lose_store(round)
    if round.attempt("restore BACKUP", destination.location).status != 0:
        round.note("go back to the original")
        deployment.prefix.replace("", bucket)
        deployment.table.clear()
        deployment.table.update(items)
        for node in round.nodes:
            shutil.rmtree(node.data)
            shutil.move(original / node.name, node.data)
    shutil.rmtree(original)
    round.start()
