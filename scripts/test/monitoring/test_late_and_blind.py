"""Rules that are evaluated again for late lines, and rules that have lost a field."""

import json
import time
from datetime import datetime
from pathlib import Path

from client import HOUR, LOKI, MINUTE, SECOND, SIGYN
from listener import Receiver
from server_process import ROOT
from sharing.users import TOKEN_PREFIX, SharingTest, User

LATE = {
    "name": "late",
    "interval": "1s",
    "max_lateness": "3m",
    "rules": [{"alert": "Errors", "expr": 'sum by (app) (count_over_time({job="late"} |= "error" [2s])) > 0'}],
}


def nanoseconds(text):
    return int(datetime.fromisoformat(text).timestamp()) * SECOND


class LateAndBlindTest(SharingTest):
    def setUp(self):
        super().setUp()
        receiver = self.closing(Receiver())
        self.received = receiver.alerts
        receivers = self.write("receivers.yaml", {"chats": [{"url": receiver.url, "form": "json"}]})
        self.settings = {"ruler__receivers_file": receivers}

    def firings(self, label="app"):
        """A webhook also lists the rule's unchanged alerts, which keep their start."""
        firing = [alert for alert in self.received() if alert["status"] == "firing"]
        distinct = dict.fromkeys((alert["labels"].get(label), alert["startsAt"]) for alert in firing)
        return [value for value, _ in distinct if value]

    def push_error(self, client, app):
        """Pushes an error that is a minute late, and waits for its notification."""
        client.push_line("error", age=MINUTE, job="late", app=app).checked("the push")
        self.until(lambda: app in self.firings())

    def test_the_shipped_rules_name_a_period_that_arrives_hours_late(self):
        client = User(self.node(**self.settings), tenant="a")
        groups = Path(ROOT, "config/rules/aws.yaml").read_text().split("\n  - ")
        group = next("    " + text for text in groups if text.startswith("name: load balancers")).replace("interval: 1m", "interval: 5s")
        client.send("POST", LOKI + "rules/aws", group.encode(), {"Content-Type": "application/yaml"}).checked("the group")
        start = time.time_ns() - 3 * HOUR
        stream = {"job": "aws_alb", "lb": "shop"}
        line = "method=GET path=/ status={}"
        client.push([(start + n * 2 * SECOND, stream, line.format(502 if 300 <= n < 600 else 200)) for n in range(900)])
        self.until(lambda: self.firings("lb"), equals=["shop"])
        alert = self.received()[0]
        self.assertAlmostEqual(nanoseconds(alert["annotations"]["sigyn_period_start"]), start + 8 * MINUTE, delta=MINUTE)
        self.assertAlmostEqual(nanoseconds(alert["annotations"]["sigyn_period_end"]), start + 22 * MINUTE, delta=MINUTE)
        self.assertEqual(float(alert["value"]), 1)
        self.assertEqual(alert["line"], line.format(502))

    def test_old_logs_and_restarts_notify_nobody(self):
        server = self.node(**self.settings)
        client = User(server, tenant="a")
        client.push_line("error", age=130 * SECOND, job="late", app="before-the-rule").checked("the push")
        client.send("POST", LOKI + "rules/n", LATE).checked("the group")
        self.push_error(client, "first")

        line = json.dumps({"time": datetime.fromtimestamp(time.time() - 150).astimezone().isoformat(), "msg": "error"})
        target = {"url": server.url, "tenant": "a", "bearer_token": TOKEN_PREFIX + "admin"}
        config = self.write("logship.yaml", {"targets": [target]})
        log = self.write("old.log", line + "\n")
        self.run_program("logship", "once", "-c", config, "--label", "job=late", "--label", "app=once", log, status=0)
        source = User(self.node("source"), tenant="a")
        source.push_line("error", age=140 * SECOND, job="late", app="imported").checked("the push")
        headers = self.write("headers", f"Authorization: Bearer {TOKEN_PREFIX}admin\n")
        arguments = ["--from", source.url, "--to", server.url, "--from-headers", headers, "--to-headers", headers, "--tenant", "a"]
        self.run_program("sigyn", "import", *arguments, "--since", "10m", "--state", "import.state", status=0)
        self.assertEqual(client.number('count_over_time({app=~"once|imported"}[1h] offset 2m)'), 2)
        self.push_error(client, "second")

        server.stop()
        self.push_error(User(self.node(**self.settings), tenant="a"), "third")
        self.assertEqual(self.firings(), ["first", "second", "third"])

    def test_a_restore_does_not_notify_the_lines_of_its_backup(self):
        server = self.node(**self.settings)
        client = User(server, tenant="a")
        client.send("POST", LOKI + "rules/n", LATE).checked("the group")
        self.push_error(client, "first")
        client.push_line("error", age=MINUTE, job="late", app="in-the-backup").checked("the push")
        server.stop()
        backup = self.directory / "backup"
        for command, data in [("backup", "node"), ("restore", "restored")]:
            self.run_program("sigyn", command, backup, "--data", self.directory / data, status=0)
        known = self.firings()
        client = User(self.node("restored", **self.settings), tenant="a")
        # After the rule's first window since the restore.
        client.push_line("error", age=-3 * SECOND, job="late", app="live").checked("the push")
        self.until(self.firings, equals=known + ["live"])

    def test_late_lines_count_on_any_node_and_after_a_failover(self):
        servers = self.cluster(2, **self.settings)
        clients = [User(server, tenant="a") for server in servers]
        clients[0].send("POST", LOKI + "rules/n", LATE).checked("the group")
        self.until(lambda: clients[1].get("/prometheus/api/v1/rules")["data"]["groups"][0]["rules"][0]["health"], equals="ok")
        for number, client in enumerate(clients):
            self.push_error(client, f"node-{number}")
        owner = max(range(2), key=lambda number: clients[number].metric("sigyn_rule_evaluations_total"))
        servers[owner].stop()
        self.push_error(clients[1 - owner], "afterwards")
        self.assertEqual(self.firings(), ["node-0", "node-1", "afterwards"])

    def test_a_renamed_field_is_reported_until_it_is_back(self):
        self.set_credentials(other={"selectors": ['{app="other"}']})
        server = self.node(**self.settings)
        client = User(server, tenant="a")
        now = time.time_ns()
        client.push([(now - age * 10 * SECOND, {"app": "shop"}, "status=200" if age >= 60 else "code=200") for age in range(300, 0, -1)])
        expression = 'sum(count_over_time({app="shop"} | autoparse | search status>=500 [5m])) > 0'
        (finding,) = client.get(SIGYN + "rules/blindness", query=expression)["findings"]
        self.assertEqual((finding["name"], finding["kind"]), ("status", "field"))
        self.assertAlmostEqual(nanoseconds(finding["last_seen"]), now - 10 * MINUTE, delta=SECOND)
        self.assertEqual(User(server, "other", "a").get(SIGYN + "rules/blindness", query=expression), {"findings": []})
        self.assert_response(client.send("GET", SIGYN + "rules/blindness", query="{"), 400, "parse error")

        client.set_group("n", expression).checked("the group")
        self.until(lambda: self.firings("field"), equals=["status"])
        self.assertEqual(self.received()[0]["annotations"]["summary"], "Rule Seen is blind: " + finding["message"])
        server.stop()
        User(self.node(**self.settings), tenant="a").push_line("status=200", app="shop").checked("the push")
        self.until(lambda: [alert["status"] for alert in self.received()], equals=["firing", "resolved"])
