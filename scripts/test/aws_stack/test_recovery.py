"""Backups that rely on a bucket's versions, with the flags of the one-node stack."""

import json
import os
import re
import shutil
import time
from pathlib import Path

from aws_stack.account import AccountTest
from aws_stack.names import REGION
from client import DAY, LOKI, SIGYN
from fake_aws import xml_reply
from harness import ProcessTest
from node import Node, variables_of
from server_process import ROOT

SELECTOR = '{app="shop"}'
SETTINGS = {
    "storage.store": "s3://data/sigyn",
    "limits.reject_old_samples": "false",
    "limits.query_timeout": "0s",
    "s3.orphan_grace": "1s",
    "deletes.cancel_period": "0s",
    "storage.maintenance_interval": "500ms",
}
SCRIPT = Path(ROOT, "packaging/aws/node/checkpoint").read_text()
FLAGS = re.search(r"sigyn backup \S+((?: --\w+)+)", SCRIPT)[1].split()


class BackupCase(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        self.environment |= variables_of(SETTINGS)

    def sigyn(self, command: str, *flags: str, status: int = 0) -> str:
        arguments = command, "s3://data/backup", "--data", "sigyn", *flags
        result = self.run_program("sigyn", *arguments, status=status)
        return result.stdout + result.stderr

    def lose_disk(self, node: Node) -> None:
        node.stop(kill=True)
        shutil.rmtree(node.data)


class CheckpointTest(ProcessTest):
    def test_an_alert_from_the_web_ui_makes_a_checkpoint_urgent(self) -> None:
        node = self.serve()
        function = re.search(r"(?ms)^urgent_counters.*?^}", SCRIPT)[0]

        def counters() -> str:
            metrics = self.write("metrics", node.send("GET", "/metrics").text)
            return self.shell(f"{function}\nurgent_counters <{metrics}")

        before = counters()
        group = {"name": "g", "rules": [{"alert": "A", "search": "failed", "above": "5"}]}
        change = {"action": "add", "namespace": "ui", "group": "g", "definition": json.dumps(group)}
        node.send("POST", SIGYN + "alerts/rule", **change).checked("the alert")
        self.assertNotEqual(counters(), before)


class YearTest(BackupCase):
    def test_recovery_reads_under_one_percent_of_365_days(self) -> None:
        aws = self.fake_aws()
        handle = aws.handle
        enabled = xml_reply("VersioningConfiguration", "<Status>Enabled</Status>")
        aws.handle = lambda *call: enabled if "?versioning" in call[1] else handle(*call)
        node = self.serve()
        for day in range(365, 0, -1):
            start = time.time_ns() - day * DAY
            entries = [(start + n, {"app": "shop"}, os.urandom(200).hex()) for n in range(50)]
            node.push(entries).checked("push")
            if day % 5 == 1 or day == 2:
                node.flush()
            if day == 2:
                self.sigyn("backup", *FLAGS)
        self.until(lambda: node.metric("sigyn_error_index_pending_segments") == 0)
        self.assertGreaterEqual(node.metric("sigyn_segments"), 365)
        stored = node.metric("sigyn_segment_bytes")
        self.lose_disk(node)

        start = time.monotonic()
        self.sigyn("restore")
        node = self.serve()
        requests = aws.requests_since(start, ".seg")
        self.assertLess(sum(request.bytes_out for request in requests), stored / 100)
        self.assertEqual([name for name in aws.objects if "backup/segments" in name], [])
        self.assertEqual(node.number(f"sum(count_over_time({SELECTOR}[366d]))"), 365 * 50)


class VersionsTest(BackupCase, AccountTest):
    def setUp(self) -> None:
        super().setUp()
        location = {"LocationConstraint": REGION}
        self.s3.create_bucket(Bucket="data", CreateBucketConfiguration=location)
        self.set_versioning("Enabled")
        self.node = self.serve()
        for line in "kept", "mistake":
            self.node.push_line(line, app="shop").checked("push")
        self.node.flush()
        [self.segment] = self.keys("sigyn/segments/")

    def set_versioning(self, status: str) -> None:
        self.s3.put_bucket_versioning(Bucket="data", VersioningConfiguration={"Status": status})

    def keys(self, prefix: str) -> list[str]:
        listing = self.s3.list_objects_v2(Bucket="data", Prefix=prefix)
        return [entry["Key"] for entry in listing.get("Contents", [])]

    def back_up_again(self, *flags: str, status: int = 0) -> str:
        second = int(time.time())
        self.until(lambda: int(time.time()) > second, "the backup gets a new name")
        return self.sigyn("backup", *FLAGS, *flags, status=status)

    def test_an_erased_line_returns_only_with_an_undo(self) -> None:
        self.sigyn("backup", *FLAGS)
        query = SELECTOR + ' |= "mistake"'
        self.node.send("POST", LOKI + "delete", query=query, start=10**9).checked("delete")
        self.until(lambda: self.segment not in self.keys("sigyn/segments/"))
        self.lose_disk(self.node)
        self.sigyn("restore")
        node = self.serve()
        self.assertEqual(node.lines(SELECTOR), ["kept"])
        node.stop()
        self.sigyn("restore", "--mode", "undo")
        self.assertEqual(self.serve().lines(SELECTOR), ["kept", "mistake"])
        self.assertEqual(self.keys("backup/segments/"), [])

    def test_a_lost_segment_is_reported_and_repaired_until_its_version_expires(self) -> None:
        self.s3.put_object(Bucket="data", Key=self.segment, Body=b"overwritten")
        self.s3.delete_object(Bucket="data", Key=self.segment)
        self.assertIn("missing in the store", self.sigyn("backup", *FLAGS, status=1))
        self.assertIn("repaired", self.sigyn("restore", "--repair"))
        self.assertEqual(self.node.lines(SELECTOR), ["kept", "mistake"])
        self.lose_disk(self.node)
        for version in self.s3.list_object_versions(Bucket="data", Prefix=self.segment)["Versions"]:
            self.s3.delete_object(Bucket="data", Key=self.segment, VersionId=version["VersionId"])
        self.assertIn("is damaged", self.sigyn("restore", status=1))

    def test_copies_are_made_without_versioning_and_end_with_their_backup(self) -> None:
        self.set_versioning("Suspended")
        self.assertIn("the segments were copied", self.sigyn("backup", *FLAGS))
        self.set_versioning("Enabled")
        self.back_up_again("--keep", "2")
        self.assertEqual(len(self.keys("backup/segments/")), 1)
        self.back_up_again("--keep", "2")
        self.assertEqual(self.keys("backup/segments/"), [])
