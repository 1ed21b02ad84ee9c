"""Scheduled backups meet a backup by hand, a full disk, or a copy of their store."""

import contextlib
import json
from collections.abc import Iterator
from pathlib import Path
from random import Random

from listener import Receiver

from ..deployment import Layout
from ..failure import DataFailure, Failure
from ..ledger import State
from ..member import Member
from ..round import Round
from ..shim import Shim


class Schedule:
    """The server's own backups, in a new directory."""

    def __init__(self, round: Round) -> None:
        self._round = round
        self.path = round.deployment.directory / f"scheduled{len(round.steps)}"
        self.path.mkdir()

    def names(self) -> set[str]:
        return {path.parent.name for path in self.path.glob("states/*/catalog.sqlite")}

    def restart(self, interval: str) -> None:
        self._round.stop()
        self._round.note(f"schedule backups every {interval}")
        settings = {"location": str(self.path), "interval": interval, "segments": "copy"}
        self._round.deployment.settings.update(
            {f"backup.{key}": value for key, value in (settings | {"keep": 100}).items()}
        )
        self._round.start()

    def await_new(self, count: int) -> None:
        before = self.names()
        self._round.workload.wait(
            lambda: len(self.names() - before) < count and "too few scheduled backups"
        )

    def end(self) -> None:
        self._round.stop()
        for key in ("location", "interval", "segments", "keep"):
            self._round.deployment.settings[f"backup.{key}"] = None
        self._round.start()

    def require(self, names: set[str], culprit: str) -> None:
        if lost := names - self.names():
            raise DataFailure(f"{culprit} has deleted the scheduled backups {sorted(lost)}")


def _begin(round: Round, chance: Random, count: int) -> Schedule:
    """Makes backups with every acknowledged line, and then lets the schedule rest."""
    round.finish_erasures()
    round.push(chance)
    schedule = Schedule(round)
    schedule.restart("1s")
    schedule.await_new(count)
    schedule.restart("1d")
    return schedule


def backup_by_hand(round: Round, chance: Random) -> None:
    """The operator notices a mistaken delete, and first of all makes backups."""
    victim = round.push(chance)[0]
    schedule = _begin(round, chance, 2)
    scheduled, location = schedule.names(), str(schedule.path)
    round.note(f"erase {victim.name} by mistake")
    round.workload.request_erasure(chance.choice(round.nodes), victim, all_days=False)
    round.finish_erasures()
    for flags in chance.sample([[], ["--segments"], ["--keep", "1"], ["--quick"]], 2):
        round.note(f"sigyn backup {' '.join(flags)}")
        round.nodes[0].command("backup", location, *flags, status=0)
    schedule.require(scheduled, "a backup by hand")
    if round.deployment.layout.is_cluster:
        # A cluster goes back through a copy, which has to have the erased lines.
        round.ledger.mark([victim], State.OPTIONAL)
        with _copy(round, schedule, "--at", max(scheduled)) as copy:
            query = f'sum(count_over_time({{id="{victim.label}"}}[1h]))'
            response = round.workload.retry(
                copy, "GET", "/loki/api/v1/query", victim.tenant, query=query,
                time=victim.time + 10**9,
            )  # fmt: skip
            if not json.loads(response.text)["data"]["result"]:
                raise DataFailure(f"the last scheduled backup lacks {victim.name}")
        round.ledger.mark([victim], State.ERASED)
    else:
        round.stop()
        round.note("undo the mistake")
        undo = "--mode", "undo", "--at", max(scheduled)
        round.nodes[0].command("restore", location, *undo, status=0)
        round.ledger.mark([victim], State.DUE)
    schedule.end()


def full_disk(round: Round, chance: Random) -> None:
    """Another program fills the disk of the backups, and later frees it."""
    schedule = _begin(round, chance, 3)
    before, spare = schedule.names(), chance.choice((0, 1_000_000, 1_800_000, 2_200_000))
    round.note(f"leave {spare} bytes on the backup disk")
    control = schedule.path.with_suffix(".shim")
    disk = Shim(round.deployment.program.shim_library, control, schedule.path)
    disk.fill_disk(spare)
    for node in round.nodes:
        node.environment.update(disk.environment)
    schedule.restart("1s")
    round.workload.wait(
        lambda: (
            round.total("sigyn_backup_failing") + round.total("sigyn_backup_short_of_space") == 0
            and "the full disk raises no alert"
        )
    )
    if before - schedule.names():
        round.workload.wait(
            lambda: (
                round.total("sigyn_backup_short_of_space") == 0
                and "backups were deleted, and no new one has taken their place"
            ),
            DataFailure,
        )
    round.note("free the backup disk")
    disk.enlarge_disk()
    schedule.await_new(1)
    for node in round.nodes:
        node.environment.update(node.shim.environment)
    schedule.end()
    with _copy(round, schedule) as copy:
        _verify(round, copy)


@contextlib.contextmanager
def _copy(round: Round, schedule: Schedule, *flags: str, **settings: str) -> Iterator[Member]:
    """Runs a passive copy with the original's settings, except for the place of its data."""
    deployment = round.deployment
    copy = deployment.create_node(f"scratch{len(round.steps)}")
    is_cluster = deployment.layout.is_cluster
    copy.settings["storage.store"] = f"s3://logs/{copy.name}" if is_cluster else None
    copy.settings["catalog.store"] = "s3" if is_cluster else None
    copy.settings.update(settings)
    round.note(f"restore and start the passive copy {copy.name}")
    copy.command("restore", str(schedule.path), "--passive", *flags, status=0)
    copy.start()
    yield copy
    copy.stop(kill=True)


def _verify(round: Round, copy: Member) -> None:
    for tenant in round.ledger.tenants():
        round.workload.wait(lambda: round.workload.query(copy, tenant), DataFailure)  # noqa: B023


def _contents(path: Path) -> dict[Path, bytes]:
    """Leaves out the lease, which the original extends, and what any reader of SQLite writes."""
    files = [*path.glob("states/**/*"), *path.glob("segments/*")]
    kept = [file for file in files if file.suffix not in (".sqlite-wal", ".sqlite-shm")]
    return {file: file.read_bytes() for file in kept if file.is_file()}


def scratch_copy(round: Round, chance: Random) -> None:
    """The copy's settings would expire every line, call a heartbeat and make backups."""
    schedule = _begin(round, chance, 1)
    before = _contents(schedule.path)
    with contextlib.closing(Receiver()) as receiver:
        receivers = schedule.path.with_suffix(".yaml")
        receivers.write_text(json.dumps({"heartbeats": [{"url": receiver.url}]}))
        settings = {
            "ruler.receivers_file": str(receivers),
            "retention.period": "1d",
            "retention.grace_period": "0s",
            "backup.interval": "1s",
        }
        with _copy(round, schedule, **settings) as copy:
            round.await_maintenance(10, [copy])
            _verify(round, copy)
            copy.command("backup", str(schedule.path), status=1)
        round.expect(not receiver.attempts, "the copy has called the heartbeat")
    if round.deployment.layout is Layout.BUCKET:
        round.note("try to start the copy on the original's prefix")
        del copy.settings["storage.store"]
        if copy.try_start():
            raise Failure("the copy has taken the original's prefix")
    if changed := {str(file) for file, _ in _contents(schedule.path).items() ^ before.items()}:
        raise DataFailure(f"the copy has changed the original's backups: {sorted(changed)}")
    round.work(chance, 2)
    round.nodes[0].command("backup", str(schedule.path), status=0)
    schedule.end()
