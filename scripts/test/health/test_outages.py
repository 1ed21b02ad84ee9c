"""Failures of the disk, the bucket, the table, a receiver and a node, while an alert fires.

Somebody is told of each, and the alert's incident stays open. SIGYN_TEST_SEED varies when they begin, and which node they hit.
"""

import os
import random
import subprocess
import threading
import time

from client import LOKI, SIGYN
from health.faulty_aws import BUCKET, BUCKET_WRITES, TABLE, HealthTest
from node import BINARIES, Node, variables_of

SEED = int(os.environ.get("SIGYN_TEST_SEED", "1"))
RANGE_SECONDS = 8
ERRORS = {
    "alert": "Errors",
    "expr": f'sum(count_over_time({{job="shop"}} |= "error" [{RANGE_SECONDS}s])) > 0',
    "labels": {"severity": "page"},
}


class OutageTest(HealthTest):
    def setUp(self):
        super().setUp()
        self.random = random.Random(f"{SEED} {self.id()}")
        receivers = {
            "pagerduty": [
                {
                    "name": "pager",
                    "url": self.chat.url + "pager",
                    "routing_key": "key",
                    "matchers": '{severity="page"}',
                }
            ],
            "chats": [{"name": "team", "url": self.chat.url, "default": True}],
            "heartbeats": [{"name": "beat", "url": self.chat.url + "beat", "interval": "1s"}],
        }
        self.settings |= {
            "ruler.receivers_file": self.write("receivers.yaml", receivers),
            "ruler.batch_send_deadline": "200ms",
            "storage.maintenance_interval": "200ms",
        }
        self.nodes = []
        self.has_recovered = threading.Event()
        self.addCleanup(self.has_recovered.set)

    def single_node(self, is_local):
        for key in list(self.settings):
            if key.startswith(("catalog.", "cluster.")) or (
                is_local and key.startswith(("s3.", "storage.store"))
            ):
                del self.settings[key]

    def fire(self, *nodes):
        """The application logs errors until `recover`, and never retries a push."""
        self.nodes = list(nodes)
        nodes[0].send(
            "POST", LOKI + "rules/test", {"name": "shop", "interval": "1s", "rules": [ERRORS]}
        ).checked("the rule")

        def log_errors(place):
            while not self.has_recovered.wait(0.3):
                self.nodes[place].push_line("error: cannot pay", age=0, job="shop")

        for place in range(len(nodes)):
            threading.Thread(target=log_errors, args=(place,), daemon=True).start()
        self.until(
            lambda: self.chat.bodies("pager") and self.chat.bodies("beat"),
            "the alert pages, and the heartbeat is sent",
        )
        self.key = self.chat.bodies("pager")[0]["dedup_key"]
        time.sleep(self.random.uniform(0, 2))

    def incidents(self):
        last = {event["dedup_key"]: event for event in self.chat.bodies("pager")}
        return {
            key: str(event["payload"])
            for key, event in last.items()
            if event["event_action"] == "trigger"
        }

    def await_told(self, name):
        self.until(
            lambda: (
                self.chat.count(name) or any(name in text for text in self.incidents().values())
            ),
            f"{name} is sent",
        )

    def assert_never_closed(self):
        self.assertEqual(
            {
                event["event_action"]
                for event in self.chat.bodies("pager")
                if event["dedup_key"] == self.key
            },
            {"trigger"},
        )

    def assert_no_heartbeat(self):
        def is_silent():
            count = len(self.chat.bodies("beat"))
            time.sleep(3)
            return len(self.chat.bodies("beat")) == count

        # The last health check that has passed is valid for a moment.
        time.sleep(2)
        # If the machine has stalled, the last heartbeat arrives late.
        self.assertTrue(is_silent() or is_silent(), "the heartbeat continues")

    def firing(self, node):
        return {
            alert["labels"]["alertname"]: alert for alert in node.get(SIGYN + "alerts")["alerts"]
        }

    def recover(self):
        """Call it after the repair. The application's errors end too, and then every incident closes."""
        self.assert_never_closed()
        count = len(self.chat.bodies("beat"))
        self.until(lambda: len(self.chat.bodies("beat")) > count, "the heartbeat resumes")
        self.has_recovered.set()
        self.until(
            lambda: self.nodes[0].push_line("all well", job="shop") and not self.incidents(),
            "all incidents close",
        )


class DiskTests(OutageTest):
    def start_on_small_disk(self):
        """Returns the node, and the path of its 24 MiB file system as this process sees it."""
        mount = self.directory / "disk"
        mount.mkdir()
        holder = subprocess.Popen(
            [
                "unshare",
                "-rm",
                "sh",
                "-c",
                'mount -t tmpfs -o size=24m none "$0" && echo && read _',
                mount,
            ],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        self.enterContext(holder)
        self.assertEqual(holder.stdout.readline(), b"\n")
        node = Node(self.directory, "node")
        node.binary = self.directory / "sigyn-on-disk"
        node.binary.write_text(
            f'#!/bin/sh\nexec nsenter -t {holder.pid} -U -m --preserve-credentials {BINARIES}/sigyn "$@"\n'
        )
        node.binary.chmod(0o755)
        node.config["storage"]["directory"] = str(mount / "data")
        node.environment = self.environment | variables_of(
            self.settings | {"storage.disk_reserve": "4MiB"}
        )
        self.addCleanup(node.stop, kill=True)
        node.start()
        return node, f"/proc/{holder.pid}/root{mount}"

    def test_a_full_disk(self):
        self.single_node(is_local=True)
        node, disk = self.start_on_small_disk()
        self.fire(node)
        subprocess.run(
            ["dd", "if=/dev/zero", f"of={disk}/ballast", "bs=64k"], capture_output=True, check=False
        )
        self.until(
            lambda: (
                len(self.incidents()) == 2
                and "sigyn_held" in self.firing(node)["Errors"]["annotations"]
            )
        )
        self.assertIn("the disk is full", self.firing(node)["Errors"]["annotations"]["sigyn_held"])
        self.assertEqual(self.firing(node)["SigynDiskFull"]["labels"]["severity"], "page")
        self.assert_no_heartbeat()
        doctor = self.run_program(
            node.binary, "doctor", "--config", node.config_file, **node.environment
        )
        self.assertIn("reported SigynDiskFull", doctor.stdout)
        node.stop(kill=self.random.random() < 0.5)
        node.start()
        self.assert_no_heartbeat()
        self.assertEqual(
            {event["event_action"] for event in self.chat.bodies("pager")}, {"trigger"}
        )
        self.assertEqual(len(self.incidents()), 2, "the failures of one disk are one incident")
        os.remove(f"{disk}/ballast")
        self.recover()
        self.until(
            lambda: node.lines('{__alert__="SigynDiskFull"} |= "resolved"'),
            "the self-alert has a history",
        )

    def test_downtime_longer_than_the_range(self):
        self.single_node(is_local=True)
        node = self.start("node")
        self.fire(node)
        node.stop(kill=True)
        time.sleep(RANGE_SECONDS + 2)
        node.start()
        self.until(lambda: node.metric("sigyn_rule_evaluations_total") > 3)
        self.recover()

    def test_deleted_wal_files(self):
        self.single_node(is_local=True)
        node = self.start("node")
        node.push_line("before").checked("the push")
        for path in (node.data / "wal").iterdir():
            path.unlink()
        self.until(lambda: node.metric("sigyn_flushes_total"), equals=1)
        node.push_line("after").checked("the push")
        node.stop(kill=True)
        node.start()
        self.assertEqual(node.lines('{job="test"}'), ["before", "after"])

    def test_a_segment_that_a_query_finds_damaged(self):
        self.single_node(is_local=True)
        node = self.start("node")
        node.push_line("old", age=3 * 3600 * 10**9, job="old").checked("the push")
        node.flush()
        node.stop()
        [segment] = (node.data / "segments").glob("*.seg")
        intact = segment.read_bytes()
        segment.write_bytes(intact[:-40] + bytes(40))
        node.start()
        self.fire(node)
        self.assertEqual(
            node.send("GET", LOKI + "query_range", query='{job="old"}', since="4h").status, 500
        )
        self.await_told("SigynDataDamaged")
        self.assertEqual(node.metric("sigyn_damaged_objects"), 1)
        node.stop()
        node.start()
        self.until(
            lambda: node.metric("sigyn_damaged_objects"),
            "the next process knows it without a query",
            equals=1,
        )
        self.assertEqual(
            {event["event_action"] for event in self.chat.bodies("pager")}, {"trigger"}
        )
        node.stop()
        segment.write_bytes(intact)
        node.start()
        self.recover()


class LimitTests(OutageTest):
    def test_a_used_quota(self):
        self.single_node(is_local=True)
        overrides = self.write("overrides.yaml", {"overrides": {}})
        node = self.start(
            "node",
            {
                "limits.per_tenant_override_config": overrides,
                "limits.per_tenant_override_period": "100ms",
            },
        )
        self.fire(node)
        self.write("overrides.yaml", {"overrides": {"fake": {"daily_ingestion_quota": "1B"}}})
        self.await_told("SigynEntriesRejected")
        self.await_told("SigynIngestionStopped")
        self.assertIn(
            "daily_ingestion_quota", self.firing(node)["Errors"]["annotations"]["sigyn_held"]
        )
        self.write("overrides.yaml", {"overrides": {}})
        self.recover()

    def test_validation_that_rejects_everything(self):
        self.single_node(is_local=True)
        node = self.start("node", {"limits.enforced_labels": "team"})
        self.until(
            lambda: node.push_line("a line") and self.chat.count("limits.enforced_labels"), equals=1
        )
        self.assertEqual(self.incidents(), {})


class BucketTests(OutageTest):
    def test_denied_writes(self):
        self.single_node(is_local=False)
        node = self.start("node")
        self.fire(node)
        self.aws.denied["node"] = BUCKET_WRITES
        self.assertEqual(node.send("POST", "/flush").status, 503)
        self.await_told("SigynFlushFailing")
        self.aws.denied.clear()
        self.until(lambda: "SigynFlushFailing" not in self.firing(node))
        self.recover()

    def test_denied_deletes(self):
        self.single_node(is_local=False)
        node = self.start(
            "node",
            {
                "storage.day_settle_time": "1s",
                # A flush can put today's errors into the same object, which is obsolete only
                # when they are merged too.
                "storage.merge_segments_min": 2,
                "s3.orphan_grace": "11s",
                "limits.query_timeout": "10s",
            },
        )
        self.fire(node)
        self.aws.denied["node"] = {"DELETE"}
        for number in range(3):
            node.push_line(f"line {number}", age=2 * 86400 * 10**9, job="old").checked("the push")
            node.push_line("error: cannot pay", age=0, job="shop").checked("the push")
            node.flush()
        self.await_told("SigynGarbageCollectionFailing")
        self.assertEqual(node.metric('sigyn_maintenance_failing{task="collection"}'), 1)
        self.aws.denied.clear()
        self.until(lambda: "SigynGarbageCollectionFailing" not in self.firing(node))
        self.recover()


class ClusterTests(OutageTest):
    def outage(self, operations):
        self.fire(self.start("a"), self.start("b"))
        self.aws.denied = {"a": operations, "b": operations}
        self.await_told("SigynStoreUnreachable")
        self.until(lambda: len(self.incidents()) > 1, "the failure pages")
        self.assert_no_heartbeat()
        self.aws.denied = {}
        self.recover()

    def test_the_bucket(self):
        self.outage(BUCKET)

    def test_the_table(self):
        self.outage(TABLE)

    def test_a_node(self):
        self.fire(self.start("a"), self.start("b"))
        place = self.random.randrange(2)
        self.nodes[place].stop(kill=True)
        self.nodes[place] = self.nodes[1 - place]
        self.await_told("SigynFailover")
        self.recover()


class ReceiverTests(OutageTest):
    def test_an_unparsable_value_in_the_only_rule_keeps_the_heartbeat(self):
        self.single_node(is_local=True)
        node = self.start("node")
        node.push_line("took=long").checked("the push")
        rule = {"alert": "Slow", "expr": 'max_over_time({job="test"} | logfmt | unwrap took [1h])'}
        group = {"name": "shop", "interval": "200ms", "rules": [rule]}
        node.send("POST", LOKI + "rules/test", group).checked("the rule")
        self.await_told("SigynRuleFailing")
        count = len(self.chat.bodies("beat"))
        self.until(lambda: len(self.chat.bodies("beat")) > count + 2, "the heartbeat goes on")

    def test_one_receiver_is_reported_to_the_others(self):
        self.single_node(is_local=True)
        node = self.start("node")
        self.fire(node)
        self.chat.down = {"pager"}
        other = {"alert": "Other", "expr": "vector(1)", "labels": {"severity": "page"}}
        node.send(
            "POST", LOKI + "rules/test", {"name": "other", "interval": "1s", "rules": [other]}
        ).checked("the rule")
        self.await_told("SigynReceiverFailing")
        node.send("DELETE", LOKI + "rules/test/other").checked("the deletion")
        self.chat.down = set()
        self.recover()
