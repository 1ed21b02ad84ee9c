"""What a backup holds, and which earlier ones it deletes."""

import json
import os
import shutil
import time

from accidents import shim
from client import LOKI, SECOND
from harness import ProcessTest
from listener import Receiver
from server_process import LOOPBACK, free_port

QUERY = '{app="shop"}'


class BackupTest(ProcessTest):
    def names(self) -> list[str]:
        complete = self.directory.glob("backups/states/*/catalog.sqlite")
        return sorted(path.parent.name for path in complete)

    def await_new(self, count: int) -> None:
        before = set(self.names())
        self.until(lambda: len(set(self.names()) - before) >= count, "backups are made")

    def schedule(self, interval: str = "1s", name: str = "sigyn", **settings: object):
        brisk = {"deletes.cancel_period": "0s", "storage.maintenance_interval": "200ms"}
        backup = {"backup": {"location": str(self.directory / "backups"), "interval": interval}}
        return self.serve(backup, name, brisk | settings)

    def back_up(self, flags: str = "", data: str = "sigyn", status: int = 0) -> str:
        return self.shell(f"sigyn backup backups --data {data} {flags}", status)

    def delete_all(self, node) -> None:
        now = time.time_ns()
        period = {"start": now - 3600 * SECOND, "end": now}
        node.send("POST", "/sigyn/api/v1/delete", query=QUERY, **period).checked("the delete")
        self.until(lambda: node.get(LOKI + "delete")[0]["status"], equals="processed")


class RotationTests(BackupTest):
    def test_a_backup_by_hand_leaves_the_scheduled_ones_for_an_undo(self):
        node = self.schedule()
        node.push_line("kept", app="shop").checked("the push")
        self.await_new(2)
        node.stop()
        scheduled = self.names()
        node = self.schedule("1d")
        self.delete_all(node)
        node.stop()
        self.assertIn("alone", self.back_up("--segments"))
        self.assertIn("deleted backup", self.back_up("--keep 1"))
        self.assertEqual(self.names()[:-1], scheduled)
        undo = "sigyn restore backups --mode undo --data sigyn"
        self.assertRegex(self.shell(undo + " --dry-run"), f"NOT undone: .* --at {scheduled[-1]}")
        self.shell(f"{undo} --at {scheduled[-1]}")
        self.assertEqual(self.serve().lines(QUERY), ["kept"])

    def test_backups_by_hand_neither_displace_nor_postpone_scheduled_ones(self):
        self.serve().stop()
        self.back_up("--keep 30")
        self.back_up()
        of_cron, by_hand = self.names()
        node = self.schedule("1d", **{"backup.keep": 2})
        self.await_new(1)
        node.stop()
        self.assertEqual(self.names()[:2], [of_cron, by_hand])
        self.schedule(**{"backup.keep": 2})
        self.until(lambda: by_hand not in self.names(), "it ages out with the scheduled ones")
        self.assertIn(of_cron, self.names())

    def test_a_cron_job_rotates_its_own_backups_and_no_others(self):
        self.serve().stop()
        self.back_up()
        self.back_up()
        self.assertEqual(len(self.names()), 1)
        self.back_up("--keep 2")
        self.back_up("--keep 2")
        kept = self.names()
        self.assertEqual(len(kept), 2)
        self.back_up()
        self.back_up()
        self.assertEqual(self.names()[:-1], kept)

    def test_deleting_for_space_alerts(self):
        node = self.schedule()
        for _ in range(8):
            node.push_line(os.urandom(100_000).hex(), app="shop").checked("the push")
        self.await_new(4)
        node.stop(kill=True)
        before = self.names()
        disk = shim.Shim(
            shim.build(self.directory), self.directory / "control", self.directory / "backups"
        )
        # Each backup has the lines in its WAL, so the oldest ones make room for a new one.
        disk.fill_disk(spare_bytes=1_000_000)
        self.environment |= disk.environment
        receiver = self.closing(Receiver())
        node = self.schedule(**{"storage.disk_reserve": "64KiB", "ruler.chat_url": receiver.url})
        self.until(lambda: receiver.count("SigynBackupShortOfSpace"))
        self.assertNotIn(before[0], self.names())
        self.assertGreater(self.names()[-1], before[-1])
        self.assertEqual(node.metric("sigyn_backup_short_of_space"), 1)

    def test_a_node_on_a_bucket_can_undo_with_the_setting_that_doctor_names(self):
        self.fake_aws()
        self.environment |= {"SIGYN_STORAGE_STORE": "s3://logs/store"}
        self.environment |= {"SIGYN_S3_ORPHAN_GRACE": "2s", "SIGYN_LIMITS_QUERY_TIMEOUT": "1900ms"}
        init = "sigyn init --yes --no-rules --config init.yaml --data first --backup elsewhere"
        first = self.shell(
            init + " --listen " + f"{LOOPBACK}:{free_port()}", SIGYN_STORAGE_STORE="s3://logs/a"
        )
        self.assertRegex(first, "cannot undo .*`backup.segments: copy`")
        self.schedule("1d").stop()
        doctor = "sigyn doctor --config sigyn.yaml"
        self.assertRegex(self.shell(doctor), "cannot undo .*`backup.segments: copy`")
        self.environment["SIGYN_BACKUP_SEGMENTS"] = "copy"
        self.assertNotIn("cannot undo", self.shell(doctor))
        node = self.schedule()
        node.push_line("kept", app="shop").checked("the push")
        node.flush()
        self.await_new(2)
        node.stop()
        node = self.schedule("1d")
        self.delete_all(node)
        node.stop()
        self.shell("sigyn restore backups --mode undo --config sigyn.yaml")
        self.assertEqual(self.serve().lines(QUERY), ["kept"])


class CopyTests(BackupTest):
    def test_a_copy_cannot_use_the_location_until_the_original_is_gone(self):
        original = self.schedule("4s")
        self.await_new(1)
        self.shell("sigyn restore backups --data copy")
        copy = self.schedule("4s", "copy")
        copy.push_line("of the copy", app="shop").checked("the push")
        original.push_line("of the original", app="shop").checked("the push")
        self.assertIn("another server", self.back_up(data="copy", status=1))
        self.shell("sigyn activate --config copy.yaml")
        self.until(lambda: "activated" in copy.log.read_text() and copy.is_ready())
        self.until(lambda: copy.metric("sigyn_backup_failing"), equals=1)
        self.assertIn("another server", self.shell("sigyn doctor --config copy.yaml"))
        self.back_up()
        self.assertEqual(original.metric("sigyn_backup_failing"), 0)
        copy.stop()
        original.stop(kill=True)
        shutil.rmtree(original.data)
        self.shell("sigyn restore backups --data replacement")
        self.assertEqual(self.schedule(name="replacement").lines(QUERY), ["of the original"])
        self.await_new(1)

    def test_a_copy_leaves_the_backups_of_an_original_that_still_exists(self):
        self.serve().stop()
        self.back_up()
        (of_original,) = self.names()
        self.shell("sigyn restore backups --data copy")
        copy = self.serve(name="copy")
        copy.push_line("of the copy", app="shop").checked("the push")
        copy.stop()
        self.assertIn(f"{of_original} is kept", self.back_up(data="copy"))
        self.assertIn("a copy of this store", self.back_up(status=1))
        shutil.rmtree(self.directory / "sigyn")
        self.assertIn(f"deleted backup {of_original}", self.back_up(data="copy"))

    def test_a_lease_from_another_machine_lasts_until_it_expires(self):
        original = self.schedule()
        self.await_new(1)
        original.stop()
        # The stopped original proves nothing, as does one that this machine cannot see.
        self.shell("sigyn restore backups --data copy")
        until = json.loads((self.directory / "backups/writer.json").read_text())["until"]
        refusal = self.shell("sigyn backup backups --data copy", status=None)
        self.assertTrue("wait until" in refusal or time.time_ns() > until, refusal)
        copy = self.schedule(name="copy")
        self.await_new(1)
        self.assertGreater(time.time_ns(), until)
        self.assertNotIn("backup failed", copy.log.read_text())
