"""A node that cannot use the bucket or the table, as its peers, its clients and `sigyn doctor` see it."""
import time

from accidents import shim
from client import LOKI
from health.faulty_aws import BUCKET, BUCKET_READS, BUCKET_WRITES, TABLE_READS, HealthTest
from server_process import LOOPBACK, free_port

GROUPS = 24


def alert_names(node):
    return [labels["alertname"] for labels in node.alerts()]


def evaluations_of(*nodes):
    return sum(node.metric("sigyn_rule_evaluations_total") for node in nodes)


class HandoverTests(HealthTest):
    def add_rules(self, node):
        for number in range(GROUPS):
            rule = {"alert": f"Alert{number}", "expr": 'sum(count_over_time({job="test"} |= "boom" [10m])) > 0'}
            node.send("POST", "/loki/api/v1/rules/test", {"name": f"group{number}", "interval": "3s", "rules": [rule]}).checked("rules")

    def test_idle_nodes_hand_over_their_work_and_take_it_back(self):
        self.settings |= {"deletes.cancel_period": "0s", "storage.maintenance_interval": "500ms", "s3.orphan_grace": "1s",
                          "limits.query_timeout": "0s", "cluster.dead_after": "8s"}
        faults = {"reads": BUCKET_READS, "writes": BUCKET_WRITES, "table": TABLE_READS}
        # The first node would collect the garbage.
        impaired = [self.start(name) for name in faults]
        healthy = self.start("healthy")
        self.add_rules(healthy)
        self.aws.denied = faults
        self.until(lambda: not any(node.is_ready() for node in impaired), "the impaired nodes are not ready")
        self.assertEqual([node.metric("sigyn_ready") for node in impaired], [0, 0, 0])
        healthy.push_line("boom").checked("push")
        healthy.push_line("secret").checked("push")
        healthy.send("POST", "/loki/api/v1/delete", query='{job="test"} |= "secret"', start=int(time.time()) - 60).checked("delete")
        self.until(lambda: len(alert_names(healthy)) == GROUPS, "all alerts fire")
        self.assertTrue(healthy.is_ready())
        self.assertRegex(self.doctor().stdout, r"wrong +node 2 at \S+ is unhealthy \(cannot-write\)")

        self.aws.denied = {"reads": BUCKET_READS, "writes": BUCKET_WRITES}

        def is_processed():
            return "processed" in healthy.send("GET", "/loki/api/v1/delete").text

        def waits_for_a_flush():
            # After some seconds an impaired node has the history of its self-alerts, which it cannot flush.
            logs = [(self.directory / f"{name}.log").read_text() for name in ("healthy", "table")]
            return any("may have unflushed entries to delete" in log for log in logs)

        self.until(lambda: is_processed() or waits_for_a_flush(), "a healthy node works on the delete request")

        def rest_for_two_rounds():
            before, goal = evaluations_of(*impaired[:2]), evaluations_of(healthy) + 2 * GROUPS
            self.until(lambda: evaluations_of(healthy) >= goal, "the healthy node evaluates rules")
            return evaluations_of(*impaired[:2]) == before

        # An evaluation that began before the handover may end after it.
        self.until(rest_for_two_rounds, "the impaired nodes evaluate no rules")
        evaluations = evaluations_of(*impaired[:2])
        self.aws.denied = {}
        self.until(lambda: all(node.is_ready() for node in impaired), "all nodes are ready")
        self.until(is_processed, "the delete request is processed")
        self.until(lambda: evaluations_of(*impaired[:2]) > evaluations, "the recovered nodes evaluate rules")

    def test_an_outage_of_all_nodes_stops_no_rules_and_raises_a_self_alert(self):
        self.settings["ruler.chat_url"] = self.chat.url
        nodes = [self.start("first"), self.start("second")]
        nodes[0].push_line("boom").checked("push")
        nodes[0].flush()
        self.aws.denied = {"first": BUCKET, "second": BUCKET}
        self.add_rules(nodes[0])
        self.until(lambda: not any(node.is_ready() for node in nodes), "no node is ready")
        evaluations = [node.metric("sigyn_rule_evaluations_total") for node in nodes]
        self.until(lambda: all(node.metric("sigyn_rule_evaluations_total") > count for node, count in zip(nodes, evaluations, strict=True)),
                   "both nodes evaluate rules")
        self.until(lambda: self.chat.count("SigynRuleFailing"), "a self-alert arrives")

    def test_a_node_with_a_wrong_clock_hands_over_its_rules_and_raises_a_self_alert(self):
        self.settings["ruler.chat_url"] = self.chat.url
        clock = shim.Shim(shim.build(self.directory), self.directory / "control", self.directory / "wrong")
        right, wrong = self.start("right"), self.start("wrong", **clock.environment)
        clock.shift_clock(1200)
        self.add_rules(right)
        self.until(lambda: "cannot trust its clock" in wrong.send("GET", "/ready").text, "the node is not ready")
        right.push_line("boom").checked("push")
        self.until(lambda: sum(name.startswith("Alert") for name in alert_names(right)) == GROUPS, "every alert fires")
        self.until(lambda: self.chat.count("SigynClockSkew"), "a self-alert arrives")
        self.assertTrue(right.is_ready())
        self.assertEqual(right.metric("sigyn_peer_clocks_differing"), 1)
        self.assertIn("the clock of node 2 differs", self.doctor().stdout)
        clock.shift_clock(0)
        self.until(lambda: wrong.is_ready() and "SigynClockSkew" not in alert_names(right), "the node is ready, and the alert resolved")

    def test_a_node_that_cannot_read_only_segments_hands_over_its_rules(self):
        healthy, denied = self.start("healthy"), self.start("denied")
        healthy.push_line("boom").checked("push")
        healthy.flush()
        self.aws.denied = {"denied": {"GET segments"}, "doctor": {"GET segments"}}
        self.add_rules(healthy)
        self.until(lambda: not denied.is_ready(), "the node is not ready")
        self.until(lambda: sum(name.startswith("Alert") for name in alert_names(healthy)) == GROUPS, "every alert fires")
        self.assertIn("cannot read segments", self.doctor().stdout)
        self.aws.denied = {}
        self.until(denied.is_ready, "the node is ready again")

    def test_an_idle_node_whose_wal_disk_is_full_is_not_ready(self):
        node = self.start("full", {"wal.ack": "disk", "storage.disk_reserve": "1000000GB"})
        self.until(lambda: "cannot write its WAL" in node.send("GET", "/ready").text, "the node is not ready")


class HangTests(HealthTest):
    def test_a_node_that_was_declared_dead_obeys_sigterm(self):
        self.settings["cluster.head_timeout"] = "1s"
        witness, sleeper = self.start("witness"), self.start("sleeper")
        self.until(lambda: witness.metric("sigyn_nodes"), equals=2)
        with sleeper.suspended():
            self.until(lambda: witness.metric("sigyn_logs_taken_over_total"), equals=1)
            sleeper.process.terminate()
        self.until(lambda: not sleeper.is_running, "the node has exited")

    def test_a_query_does_not_wait_for_the_retries_of_a_bucket_that_hangs(self):
        node = self.start("node", {"s3.stall_timeout": "1s", "s3.attempts_max": "20"})
        node.push_line("line").checked("push")
        node.flush()
        self.aws.held = {"node": BUCKET}
        response = node.send("GET", LOKI + "query_range", query='{job="test"}')
        self.assert_response(response, 503, "the service does not respond")
        self.aws.released.set()
        self.assertEqual(node.lines('{job="test"}'), ["line"])


class DoctorTests(HealthTest):
    def test_each_problem_is_reported(self):
        self.settings |= {"deletes.cancel_period": "0s", "storage.maintenance_interval": "1s", "cluster.dead_after": "8s"}
        shared, closed = f"{LOOPBACK}:{free_port()}", f"{LOOPBACK}:{free_port()}"
        first = self.start("first", {"cluster.listen": shared})
        report = self.doctor()
        self.assertEqual(report.returncode, 0, report.stdout)
        self.assertIn("all 1 nodes respond", report.stdout)

        self.start("twin", {"cluster.address": shared})
        self.start("hidden", {"cluster.address": closed})
        # It needs a flush of the unreachable nodes.
        first.send("POST", "/loki/api/v1/delete", query='{job="test"}', start=int(time.time()) - 60).checked("delete")
        # The doctor's patience with a request is a multiple of this interval.
        self.settings["storage.maintenance_interval"] = "50ms"
        self.aws.denied = {"doctor": {"DELETE", "BatchWriteItem"}}
        expected = [
            f"the nodes 1, 2 have the same cluster.address, {shared}", f"node 3 is unreachable at {closed}", "although it runs",
            "DELETE is denied", "allow dynamodb:BatchWriteItem", "has made no progress",
        ]

        def is_complete():
            result = self.doctor()
            (self.directory / "doctor.log").write_text(result.stdout)
            return result.returncode == 1 and all(text in result.stdout for text in expected)

        self.until(is_complete, "doctor reports every problem")
