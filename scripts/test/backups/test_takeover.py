"""A restored copy is passive while its original runs, and takes over by itself."""

import shutil

from harness import ProcessTest
from listener import Receiver
from node import Node
from server_process import LOOPBACK


class TakeoverTests(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        self.receiver = self.closing(Receiver())

    def serve_copy(self) -> Node:
        file = self.write("receivers.yaml", {"heartbeats": [{"url": self.receiver.url}]})
        return self.serve(name="copy", SIGYN_RULER_RECEIVERS_FILE=file)

    def await_restart(self, copy: Node, reason: str, is_passive: bool) -> None:
        self.until(lambda: reason in copy.log.read_text() and copy.is_ready())
        self.assertEqual(copy.metric("sigyn_passive"), int(is_passive))

    def test_a_copy_stands_in_only_while_its_original_is_stopped(self) -> None:
        # The interval shortens the heartbeat.
        original = self.serve(name="original", settings={"backup.interval": "1s"})
        self.shell("sigyn backup backups --config original.yaml")
        self.assertIn("passive while", self.shell("sigyn restore backups --data copy"))
        copy = self.serve_copy()
        self.assertEqual((copy.metric("sigyn_passive"), self.receiver.attempts), (1, []))
        self.assertIn("while its original", self.shell("sigyn doctor --config copy.yaml"))
        original.stop(kill=True)
        self.await_restart(copy, "takes over", is_passive=False)
        self.until(lambda: self.receiver.attempts)
        original.start()
        self.await_restart(copy, "runs again", is_passive=True)
        self.assertIn("still runs", self.shell("sigyn activate --config copy.yaml"))
        self.await_restart(copy, "was activated", is_passive=False)

    def test_a_recovery_is_active_at_once_beside_a_server_on_the_emptied_directory(self) -> None:
        original = self.serve(name="original")
        self.shell("sigyn backup backups --data original")
        original.stop(kill=True)
        shutil.rmtree(original.data)
        original.start()
        self.shell("sigyn restore backups --data copy")
        self.assertEqual(self.serve_copy().metric("sigyn_passive"), 0)
        self.until(lambda: self.receiver.attempts)

    def test_a_copy_leaves_the_prefix_to_a_running_original(self) -> None:
        self.fake_aws()
        self.environment["SIGYN_STORAGE_STORE"] = "s3://logs/store"
        original = self.serve(name="original")
        self.shell("sigyn backup backups --data original")
        self.assertIn("still uses", self.shell("sigyn restore backups --data copy", 1))
        original.stop()
        self.shell("sigyn restore backups --data copy")
        original.start()
        self.assertIn("still uses", self.shell("sigyn serve --data copy --listen 127.0.0.1:0", 1))
        original.push_line("kept", app="shop").checked("the push")

    def test_a_copy_of_a_cluster_waits_for_the_last_heartbeat(self) -> None:
        self.fake_aws()
        self.environment |= {
            "SIGYN_CATALOG_STORE": "s3",
            "SIGYN_CLUSTER_LISTEN": f"{LOOPBACK}:0",
            "SIGYN_STORAGE_STORE": "s3://logs/original",
        }
        schedule = {"backup.location": "s3://logs/backups", "backup.interval": "6s"}
        original = self.serve(name="original", settings=schedule)
        self.until(lambda: "backup written" in original.log.read_text())
        self.environment["SIGYN_STORAGE_STORE"] = "s3://logs/copy"
        self.shell("sigyn restore s3://logs/backups")
        copy = self.serve_copy()
        self.assertEqual((copy.metric("sigyn_passive"), self.receiver.attempts), (1, []))
        original.stop(kill=True)
        self.await_restart(copy, "takes over", is_passive=False)
        self.until(lambda: self.receiver.attempts)

    def test_a_container_tells_a_running_original_from_a_lost_one(self) -> None:
        original = self.serve(name="original", settings={"backup.interval": "1s"})
        self.shell("sigyn backup backups --config original.yaml")
        # The container has the original's host name, and an empty volume at its data path.
        restore = (
            "unshare --map-root-user --mount sh -ec "
            "'mount -t tmpfs none original; sigyn restore backups --data {}'"
        )
        self.assertIn("passive while", self.shell(restore.format("test")))
        original.stop(kill=True)
        self.assertNotIn("passive while", self.shell(restore.format("copy")))
        shutil.rmtree(self.directory / "backups")
        self.assertEqual(self.serve_copy().metric("sigyn_passive"), 0)
