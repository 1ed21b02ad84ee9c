"""A restore states its plan, recovers a lost disk, and undoes a mistake."""

import re
import shutil
import time

from client import LOKI
from erasure.test_rewrites import SECRET, SELECTOR, SHOP, RewriteTest, redact, stored
from fake_aws import s3_error
from node import Node

PATIENT = {"deletes.cancel_period": "1h"}
BRISK = {"s3.orphan_grace": "1s"}


def lines_of(*words: str) -> list[str]:
    return sorted(f"{word} {end}" for word in words for end in ("info", "error", SECRET))


class RestoreTest(RewriteTest):
    prefix: str | None = None
    is_cluster = False
    location = "backups"

    def start(self, **settings: str) -> Node:
        return self.node("node", self.prefix, self.is_cluster, **BRISK | settings)

    def sigyn(self, command: str, *flags: str, status: int = 0) -> str:
        variables = self.variables(self.prefix, self.is_cluster)
        result = self.run_program(
            "sigyn", command, self.location, "--data", "node", *flags, status=status, **variables
        )
        return result.stdout + result.stderr

    def back_up_again(self) -> str:
        second = int(time.time())
        self.until(lambda: int(time.time()) > second, "the backup gets a new name")
        return self.sigyn("backup")

    def push(self, node: Node, word: str) -> None:
        node.push([(self.past, SHOP, line, {}) for line in lines_of(word)]).checked("push")

    def delete(self, node: Node, text: str) -> str:
        command = "logq", "delete", "create", f'{SELECTOR} |= "{text}"', "--all-time"
        return self.run_program(*command, "--addr", node.url, status=0).stdout.strip()

    def lose_disk(self, node: Node) -> None:
        node.stop(kill=True)
        shutil.rmtree(node.data)

    def make_mistakes(self) -> Node:
        node = self.start()
        self.push(node, "flushed")
        node.flush()
        self.push(node, "unflushed")
        self.sigyn("backup")
        self.push(node, "later")
        self.delete(node, "info")
        redact(node, text=SECRET).checked("redact")
        self.await_processed(node)
        return node

    def assert_undone(self, *more: str) -> None:
        expected = [*lines_of("flushed", "unflushed"), "later error", "later [REDACTED]", *more]
        self.assertEqual(stored(self.start()), sorted(expected))

    def check_undo_in_place(self) -> None:
        node = self.make_mistakes()
        self.push(node, "last")
        plan = self.sigyn("restore", "--mode", "undo", "--dry-run")
        for request in node.get(LOKI + "delete"):
            self.assertRegex(plan, f"undone: .* request {request['request_id']}")
        self.assertNotIn(SECRET, plan)
        self.assertRegex(plan, "undone: delete .*shop")
        self.assertIn("in use", self.sigyn("restore", "--mode", "undo", status=1))
        last = [line for line in stored(node) if line.startswith("last")]
        node.stop(kill=True)
        self.assertIn("--mode undo", self.sigyn("restore", status=1))
        self.assertIn("4 lines brought back", self.sigyn("restore", "--mode", "undo"))
        self.assertIn("0 lines brought back", self.sigyn("restore", "--mode", "undo"))
        self.assert_undone(*last)
        self.assertIn("deleted backup", self.back_up_again())

    def back_up_a_pending_request(self) -> tuple[Node, str]:
        node = self.start(**PATIENT)
        self.push(node, "saved")
        node.flush()
        request = self.delete(node, "saved")
        self.sigyn("backup")
        return node, request


class DiskTest(RestoreTest):
    def test_undo_keeps_later_lines(self) -> None:
        self.check_undo_in_place()

    def test_pending_requests_are_named_and_can_be_cancelled(self) -> None:
        node, request = self.back_up_a_pending_request()
        self.lose_disk(node)
        plan = self.sigyn("restore", "--dry-run")
        self.assertIn(f"--cancel {request}", plan)
        self.assertIn("not brought back: lines acknowledged after the backup", plan)
        self.assertIn(request, self.sigyn("restore", "--cancel", "typo", status=1))
        self.assertFalse(node.data.exists())
        self.sigyn("restore", "--cancel", request)
        self.assertEqual(stored(self.start()), lines_of("saved"))

    def test_a_request_that_has_run_since_waits_again_from_the_first_start(self) -> None:
        node, request = self.back_up_a_pending_request()
        node.stop()
        node = self.start()
        self.await_processed(node)
        node.stop()
        self.assertIn(f"pending: delete request {request}", self.sigyn("restore", "--mode", "undo"))
        restored_at = time.time()
        node = self.start(**PATIENT)
        self.assertGreater(node.get(LOKI + "delete")[0]["created_at"], restored_at)
        self.run_program("logq", "delete", "cancel", request, "--addr", node.url, status=0)
        self.assertEqual(stored(node), lines_of("saved"))

    def test_an_undo_never_masks_an_original(self) -> None:
        self.make_mistakes().stop()
        self.location = "masked"
        self.sigyn("backup")
        for location in "backups", "masked":
            self.location = location
            self.sigyn("restore", "--mode", "undo")
        self.assert_undone()

    def test_undo_rejects_another_store(self) -> None:
        self.lose_disk(self.back_up_a_pending_request()[0])
        self.start().stop()
        self.assertIn("different store", self.sigyn("restore", "--mode", "undo", status=1))
        self.assertEqual(stored(self.start()), [])


class BucketTest(RestoreTest):
    prefix = "store"
    location = "s3://logs/backups"

    def test_undo_keeps_later_lines(self) -> None:
        self.check_undo_in_place()

    def test_an_interrupted_undo_after_a_lost_disk_is_repeated(self) -> None:
        self.lose_disk(self.make_mistakes())
        handle = self.cloud.handle
        self.cloud.handle = lambda method, target, *rest: (
            s3_error(403, "AccessDenied")
            if method == "PUT" and "/segments/" in target
            else handle(method, target, *rest)
        )
        self.sigyn("restore", "--mode", "undo", status=1)
        self.cloud.handle = handle
        self.assertIn("unfinished", self.sigyn("backup", status=1))
        self.sigyn("restore", "--mode", "undo")
        self.assert_undone()

    def test_recovery_unmasks_nothing_and_keeps_the_last_copy(self) -> None:
        node = self.make_mistakes()
        expected = stored(node)
        self.lose_disk(node)
        plan = self.sigyn("restore")
        node = self.start()
        self.assertEqual(stored(node), expected)
        self.assertEqual([place for place in self.places(SECRET) if "backups/" not in place], [])
        self.assertIn("kept despite --keep", self.back_up_again())
        node.stop()
        self.sigyn("restore", *re.findall(r"--mode undo --at \w+", plan)[0].split())
        self.assert_undone()

    def test_recovery_reads_only_what_the_bucket_lacks(self) -> None:
        node = self.start(**{"storage.maintenance_interval": "1h"})
        for word in "one", "two":
            self.push(node, word)
            node.flush()
        self.sigyn("backup")
        self.lose_disk(node)
        lost, _ = (name for name in self.cloud.objects if "store/segments/" in name)
        del self.cloud.objects[lost]
        start = time.monotonic()
        self.sigyn("restore")
        read = {request.name for request in self.cloud.requests_since(start, ".seg")}
        self.assertEqual(read, {lost, lost.replace("store/", "backups/")})
        self.assertEqual(stored(self.start()), lines_of("one", "two"))
        self.assertIn("deleted backup", self.back_up_again())

    def test_a_backup_without_segments_recovers_but_cannot_undo(self) -> None:
        self.location = "backups"
        node = self.make_mistakes()
        expected = stored(node)
        self.lose_disk(node)
        self.assertIn("cannot undo", self.sigyn("restore", "--mode", "undo", status=1))
        self.sigyn("restore")
        self.assertEqual(stored(self.start()), expected)

    def test_a_cancelled_request_stays_cancelled(self) -> None:
        node, request = self.back_up_a_pending_request()
        self.run_program("logq", "delete", "cancel", request, "--addr", node.url, status=0)
        self.lose_disk(node)
        self.assertIn(f"cancelled: delete request {request}", self.sigyn("restore"))
        self.assertEqual(stored(self.start()), lines_of("saved"))

    def test_a_cluster_goes_back_on_a_new_prefix(self) -> None:
        self.is_cluster = True
        node, request = self.back_up_a_pending_request()
        self.lose_disk(node)
        self.assertIn("empty prefix", self.sigyn("restore", "--mode", "undo", status=1))
        self.prefix = "new"
        self.assertIn(f"--cancel {request}", self.sigyn("restore", "--dry-run"))
        undo = "--mode", "undo", "--cancel", "all", "--trust-backup"
        self.assertIn("original prefix", self.sigyn("restore", *undo))
        self.assertEqual(stored(self.start()), lines_of("saved"))
