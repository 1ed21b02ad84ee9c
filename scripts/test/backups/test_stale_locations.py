"""A restore relies only on a location that a server has kept current, as a recovery does."""

import shutil
import time

import pytest

from accidents.objects import Directory, Objects, Prefix
from backups.test_access import lose_disk, remove
from backups.test_recorded_access import SHORT_HEARTBEAT
from client import SIGYN, Client
from node import Node
from server_process import LOOPBACK
from sharing.accounts import OTHER_PASSWORD, PASSWORD, AccountTest, add_token, basic, post, status
from upgrades.checksummed import edited

REMOVALS = "which users, tokens and receivers were removed"

pytestmark = pytest.mark.programs("sigyn")


def lose_machine(node: Node, location: Objects) -> None:
    """Also lets the last heartbeat expire. The lease lasts for a quarter of an hour."""
    lose_disk(node)
    changes = {"writer.json": {}, "heartbeat.json": {"until": time.time_ns()}}
    for name, content in location.read().items():
        if name in changes:
            location.write(name, edited(content, {"machine": "lost/1"} | changes[name]))


class StaleLocationTests(AccountTest):
    def serve_without_write_access(self) -> Node:
        node = self.serve(name="node")
        node.stop()
        self.on_host(node, "backup", "backups")
        # Permissions do not stop root, but a directory in place of its temporary file does.
        (self.directory / "backups/heartbeat.json.part").mkdir()
        node.start()
        return node

    def test_revocations_that_the_server_could_not_record_stop_a_restore(self) -> None:
        node = self.serve_without_write_access()
        admin = self.set_up(node)
        add_token(admin, "revoked")
        self.assertIn("does not write to", self.shell("sigyn backup backups --config node.yaml"))
        self.assertIn("does not write to", self.shell("sigyn doctor --config node.yaml"))
        restore = "sigyn restore backups --data copy"
        # The original's own catalog shows that nothing has changed.
        self.assertNotIn(REMOVALS, self.shell(restore + " --dry-run"))
        remove(admin, "tokens/revoked")
        self.assertIn(REMOVALS, self.shell(restore + " --passive", 1))
        lose_disk(node)
        self.assertIn("will stop", self.shell(restore + " --dry-run"))
        self.assertRegex(self.shell(restore, 1), REMOVALS + ".* --trust-backup")
        self.assertFalse((self.directory / "copy").exists())
        plan = self.shell(restore + " --trust-backup")
        self.assertRegex(plan, '(?s)"revoked".*to repeat: removals')

    def test_a_revocation_on_a_copy_that_stands_in_has_a_warning(self) -> None:
        original = self.serve(name="original", settings=SHORT_HEARTBEAT)
        add_token(self.set_up(original), "revoked")
        self.on_host(original, "backup", "backups")
        self.assertIn("passive while", self.shell("sigyn restore backups --data copy"))
        copy = self.serve(name="copy")
        original.stop(kill=True)
        self.until(lambda: "takes over" in copy.log.read_text() and copy.is_ready())
        admin = basic(copy, "root", PASSWORD)
        response = admin.send("DELETE", SIGYN + "tokens/revoked", report="true")
        self.assert_response(response, 200, "sigyn activate")
        original.start()
        self.until(lambda: "runs again" in copy.log.read_text() and copy.is_ready())
        self.assertIn('"revoked"', self.shell("sigyn restore backups --data other --dry-run"))

    def test_a_revocation_that_the_server_could_not_record_has_a_warning(self) -> None:
        admin = self.set_up(self.serve_without_write_access())
        add_token(admin, "revoked")
        post(admin, "users/ann", role="viewer", password=PASSWORD)
        added = post(admin, "admin/receivers/chat", kind="slack", url=admin.url + "/hook")
        changed = post(admin, "password", current_password=PASSWORD, password=OTHER_PASSWORD)
        for warnings in added["warnings"], changed["warnings"]:
            self.assertIn("not yet recorded", warnings[0])
        admin = Client(admin.url, {"Authorization": "Bearer " + changed["token"]})
        paths = "tokens/revoked/previous", "tokens/revoked", "users/ann", "admin/receivers/chat"
        for path in paths:
            response = admin.send("DELETE", SIGYN + path, report="true")
            self.assert_response(response, 200, "not yet recorded in a backup location")

    def test_an_unheard_original_on_another_machine_allows_only_a_passive_copy(self) -> None:
        lose_machine(self.serve_without_write_access(), Directory(self.directory / "backups"))
        self.assertIn("still runs", self.shell("sigyn restore backups --data copy", 1))
        self.shell("sigyn restore backups --data copy --passive")

    def test_a_heartbeat_from_before_the_newest_backup_proves_nothing(self) -> None:
        node = self.serve()
        self.on_host(node, "backup", "backups")
        self.set_up(node)
        location = Directory(self.directory / "backups")
        lose_machine(node, location)
        self.assertNotIn(REMOVALS, self.shell("sigyn restore backups --dry-run"))
        heartbeat = location.read()["heartbeat.json"]
        location.write("heartbeat.json", edited(heartbeat, {"until": time.time_ns() - 60 * 10**9}))
        self.assertIn(REMOVALS, self.shell("sigyn restore backups", 1))

    def test_a_replaced_location_gets_the_current_state(self) -> None:
        node = self.serve(settings=SHORT_HEARTBEAT)
        self.on_host(node, "backup", "backups")
        self.set_up(node)
        shutil.move(self.directory / "backups", self.directory / "first")
        self.on_host(node, "backup", "backups")
        self.until((self.directory / "backups/access.json").exists)


class SecondRecoveryTests(AccountTest):
    def recover(self, node: Node, url: str, location: Objects) -> None:
        lose_machine(node, location)
        if "SIGYN_CATALOG_STORE" in node.environment:
            node.environment["SIGYN_STORAGE_STORE"] += "-again"
        self.assertNotIn("passive", self.on_host(node, "restore", url))
        node.start()

    def revoke_between_two_recoveries(self, url: str, location: Objects) -> None:
        node = self.serve(settings={"backup.location": url})
        self.until(lambda: "backup written" in node.log.read_text())
        self.set_up(node)
        admin = basic(node, "root", PASSWORD)
        revoked = add_token(admin, "revoked")
        self.recover(node, url, location)
        lease = location.read()["writer.json"]
        remove(admin, "tokens/revoked")
        newer = add_token(admin, "newer")
        self.assertEqual(location.read()["writer.json"], lease)
        self.assertNotIn(b"lost/1", location.read()["heartbeat.json"])
        self.recover(node, url, location)
        self.assertEqual([status(each) for each in (admin, newer, revoked)], [200, 200, 401])

    def test_with_a_directory(self) -> None:
        path = self.directory / "backups"
        self.revoke_between_two_recoveries(str(path), Directory(path))

    def test_beside_the_data_directory_of_the_stopped_original(self) -> None:
        original = self.serve(name="original")
        self.set_up(original)
        admin = basic(original, "root", PASSWORD)
        self.on_host(original, "backup", "backups")
        add_token(admin, "revoked")
        original.stop()
        self.assertIn('"revoked"', self.shell("sigyn restore backups --data second"))
        second = self.serve(name="second")
        remove(Client(second.url, admin.headers), "tokens/revoked")
        # The heartbeat keeps other copies passive.
        self.assertIn('/second"', (self.directory / "backups/heartbeat.json").read_text())
        second.stop()
        self.assertNotIn('"revoked"', self.shell("sigyn restore backups --data third --dry-run"))

    def test_a_recovery_keeps_the_other_locations_current(self) -> None:
        node = self.serve(settings=SHORT_HEARTBEAT)
        self.set_up(node)
        admin = basic(node, "root", PASSWORD)
        revoked = add_token(admin, "revoked")
        first, second = self.directory / "first", self.directory / "second"
        for path in first, second:
            self.on_host(node, "backup", str(path))
            self.until((path / "access.json").exists)
        self.until(lambda: "location/" + str(second) in (first / "access.json").read_text())
        lose_machine(node, Directory(first))
        self.on_host(node, "restore", str(first))
        node.start()
        remove(admin, "tokens/revoked")
        self.until(lambda: "revoked" not in (second / "access.json").read_text())
        self.recover(node, str(second), Directory(second))
        self.assertEqual([status(admin), status(revoked)], [200, 401])

    def test_with_a_bucket_and_the_original_prefix(self) -> None:
        location = Prefix(self.fake_aws(), "logs/backups")
        self.environment["SIGYN_STORAGE_STORE"] = "s3://logs/store"
        self.revoke_between_two_recoveries(location.url, location)

    def test_with_a_cluster(self) -> None:
        location = Prefix(self.fake_aws(), "logs/backups")
        self.environment |= {
            "SIGYN_CATALOG_STORE": "s3",
            "SIGYN_CLUSTER_LISTEN": f"{LOOPBACK}:0",
            "SIGYN_STORAGE_STORE": "s3://logs/store",
        }
        self.revoke_between_two_recoveries(location.url, location)
