"""Continues a released production server, and restores each backup that its schedule has made.

test_released_stores.py says how to write the archives. They also hold `facts.json`, and the backup
location: `backups/`, or a prefix of `bucket/`.
"""

import contextlib
import json
import os
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from accidents.deployment import Deployment, Layout
from accidents.member import Program
from accidents.objects import Directory, Objects, Prefix
from client import DAY, HOUR, MINUTE, SECOND, Client
from listener import Receiver
from server_process import until
from upgrades import production, services
from upgrades.test_released_stores import ARCHIVES, TODAY, pack, unpack

RELEASES = ("0.7.0", "0.8.0")
FIXTURES = {"production-node": Layout.LOCAL, "production-cluster": Layout.DYNAMODB}
BACKUPS = 3
# A line is pushed before each backup, and the last one is in none.
LINES = [f"INFO day {day}" for day in range(BACKUPS + 1)]
DIARY = {"service_name": "diary"}
SETTINGS = {
    "backup.keep": BACKUPS,
    "cluster.address": "127.0.0.1:0",
    "ruler.batch_send_deadline": "200ms",
    "ruler.catch_up_max": "2s",
    "ruler.chat_resend_delay": "36500d",
}


class Server:
    """One node, whose clock is on a given day of the fixture's history."""

    def __init__(self, program: Program, directory: Path, layout: Layout) -> None:
        self.deployment = Deployment(program, directory, layout, 1)
        self.deployment.settings.update(SETTINGS)
        self.node = self.deployment.nodes[0]
        self.receiver = Receiver()
        self.node.environment["http_proxy"] = self.receiver.url
        self.location = "s3://backups/sigyn" if layout.is_cluster else "backups"
        self.backups: Objects = (
            Prefix(self.deployment.aws, "backups/sigyn")
            if layout.is_cluster
            else Directory(directory / "backups")
        )
        self.facts: production.Facts = {}
        self._offset = 0

    @property
    def admin(self) -> Client:
        return production.administrator(self.node, self.facts)

    @property
    def now(self) -> int:
        return time.time_ns() + self._offset * SECOND

    def set_clock(self, day: int, minute: int = 0) -> None:
        """Its days are a little longer than the interval of the backups."""
        self._offset = (TODAY + day * (DAY + HOUR) + minute * MINUTE - time.time_ns()) // SECOND
        self.node.shim.shift_clock(self._offset)

    def backup_names(self) -> list[str]:
        try:
            paths = [name.split("/") for name in self.backups.read("states/")]
        except FileNotFoundError:
            # The schedule has deleted a backup during the listing.
            return self.backup_names()
        return sorted(path[1] for path in paths if path[2:] == ["catalog.sqlite"])

    def start_and_back_up(self) -> None:
        known = self.backup_names()
        self.node.settings["backup.location"] = self.location
        self.node.start()
        until(lambda: set(self.backup_names()) - set(known), "the schedule makes a backup")

    def push(self, line: str) -> None:
        self.admin.push([(self.now, DIARY, line)]).checked("the push")

    def lines(self) -> list[str]:
        return self.admin.lines('{service_name="diary"}', start=TODAY - DAY, end=TODAY + 9 * DAY)

    def lose_store(self) -> None:
        self.node.stop()
        self.node.replace_disk()
        self.node.settings["backup.location"] = None
        if self.deployment.layout.is_cluster:
            self.deployment.prefix.replace("", {})
            self.deployment.table.clear()

    def restore(self, name: str) -> None:
        """Replaces the store by one of its backups."""
        self.lose_store()
        self.node.command("restore", self.location, "--at", name, "--trust-backup", status=0)
        self.node.start()

    def close(self) -> None:
        self.deployment.close()
        self.receiver.close()


def write(server: Server, archive: Path) -> None:
    server.set_clock(0)
    server.node.start()
    server.facts |= production.write_accounts(server.node)
    server.facts |= services.write(server.node, server.facts, server.receiver, server.now)
    server.facts |= production.write_alerts(server.admin, server.receiver, server.now)
    for day in range(BACKUPS):
        server.push(LINES[day])
        # The newest backup has its line in the WAL.
        if day < BACKUPS - 1:
            server.admin.flush()
        server.node.stop(kill=day == BACKUPS - 1)
        server.set_clock(day + 1)
        server.start_and_back_up()
    server.push(LINES[-1])
    server.node.stop()
    assert len(server.backup_names()) == BACKUPS and len(server.receiver.received) == 3
    directory = server.deployment.directory
    (directory / "facts.json").write_text(json.dumps(server.facts, indent=1))
    server.deployment.save_remote_state(directory)
    is_cluster = server.deployment.layout.is_cluster
    members = ["bucket/", "tables.json"] if is_cluster else ["node1/", "backups/"]
    assert list(directory.glob("**/error-index/outcomes.*")), "the store lacks an outcome summary"
    pack(directory, [*members, "facts.json"], archive)


@pytest.fixture(params=[f"{release}/{name}" for release in RELEASES for name in FIXTURES])
def server(request: pytest.FixtureRequest, program: Program, tmp_path: Path) -> Iterator[Server]:
    """The stopped server, a few minutes after the release was stopped."""
    layout = FIXTURES[request.param.partition("/")[2]]
    with contextlib.closing(Server(program, tmp_path, layout)) as server:
        unpack(server.deployment, ARCHIVES / f"{request.param}.tar.gz")
        server.facts = json.loads((tmp_path / "facts.json").read_text())
        server.set_clock(BACKUPS, minute=4)
        yield server


def check_state(server: Server, is_restored: bool) -> None:
    production.check_accounts(server.node, server.facts, has_sessions=not is_restored)
    production.check_settings(server.admin, server.facts)
    production.check_notifications(server.admin, server.receiver, server.facts, server.now)
    if "services" in server.facts:
        services.check(server.node, server.facts, server.receiver, server.now)


@pytest.mark.core
def test_accounts_rules_and_incidents_continue(server: Server) -> None:
    server.node.start()
    assert server.lines() == LINES
    check_state(server, is_restored=False)


@pytest.mark.core
def test_each_scheduled_backup_restores(server: Server) -> None:
    names = server.backup_names()
    assert len(names) == BACKUPS
    for count, name in enumerate(names, start=1):
        server.restore(name)
        assert server.lines() == LINES[:count]
    check_state(server, is_restored=True)


def test_a_restore_stops_where_the_release_has_recorded_no_revocations(server: Server) -> None:
    server.lose_store()
    assert "were removed after" in server.node.command("restore", server.location, status=1).text


@pytest.mark.core
def test_the_schedule_continues(server: Server) -> None:
    released = server.backup_names()
    server.set_clock(BACKUPS + 1)
    server.start_and_back_up()
    until(lambda: server.backup_names()[:-1], "the oldest backup is deleted", equals=released[1:])
    assert server.admin.metric("sigyn_backup_failing") == 0
    for name, lines in (released[1], LINES[:2]), (server.backup_names()[-1], LINES):
        server.restore(name)
        assert server.lines() == lines


def test_a_backup_by_hand_leaves_the_released_ones(server: Server) -> None:
    released = server.backup_names()
    server.set_clock(BACKUPS + 1)
    server.node.start()
    server.node.command("backup", server.location, status=0)
    assert server.backup_names()[:-1] == released


@pytest.mark.write_fixtures
@pytest.mark.parametrize("name", FIXTURES)
def test_a_release_writes_a_production_server(program: Program, tmp_path: Path, name: str) -> None:
    with contextlib.closing(Server(program, tmp_path, FIXTURES[name])) as server:
        write(server, ARCHIVES / os.environ["RELEASE"] / f"{name}.tar.gz")
