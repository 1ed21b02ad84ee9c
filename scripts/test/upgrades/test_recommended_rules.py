"""An installation keeps the recommended rules of 0.7.0 until somebody accepts the new ones."""

import json
import re
import shutil
import time
from pathlib import Path

from accidents.objects import Prefix
from client import DAY, LOKI, SECOND, SIGYN
from listener import Receiver
from server_process import LOOPBACK, ROOT
from sharing.accounts import AccountTest, add_token
from upgrades import rules
from upgrades.checksummed import crc32c

UPGRADE = SIGYN + "recommended_rules/upgrade"
SHIPPED = [f"{ROOT}/config/rules/{name}.yaml" for name in rules.NAMESPACES]
NOTICE = "those of an earlier release"
JOURNAL = "catalog/journal/"
OWN_RULE = {"alert": "Mine", "search": "declined", "above": "3"}


def offer(client):
    return client.get(SIGYN + "recommended_rules")["upgrade"]


def actions(client):
    return {change["name"]: change["action"] for change in offer(client)["changes"]}


def listing(client):
    return client.send("GET", LOKI + "rules").checked("the rules").decode()


def stored(client, name):
    return [rule for rule in client.get(SIGYN + "alerts")["rules"] if rule["name"] == name]


class UpgradeTest(AccountTest):
    def logq(self, node, *arguments, status=0):
        result = self.run_program("logq", "rules", *arguments, status=status, LOKI_ADDR=node.url)
        return result.stdout + result.stderr

    def doctor(self, node):
        command = ["sigyn", "doctor", "--config", str(node.config_file)]
        return self.run_program(*command, **node.environment).stdout


class SingleNodeTests(UpgradeTest):
    def test_the_rules_stay_until_one_command_replaces_them(self):
        node = self.serve()
        self.logq(node, "load", *rules.RELEASED.glob("*.yaml"))
        rules.push_hang(node)
        before = listing(node)
        node.send("POST", SIGYN + "recommended_rules").checked("adding the missing groups")
        self.assertIn(NOTICE, self.doctor(node))

        comparison = self.logq(node, "upgrade", "--since", "16h", status=1)
        self.assertRegex(comparison, r"ServiceOutage +0 +1 +replaced")
        self.assertRegex(comparison, r"ServiceSlow +0 +0 +new")
        self.assertIn("Pages: 0 with the installed rules, about 1 with the new ones", comparison)
        self.assertIn('service_name="shop"', comparison)
        self.assertEqual(listing(node), before)

        self.logq(node, "upgrade", "--apply")
        self.logq(node, "diff", *SHIPPED)
        self.assertNotIn(NOTICE, self.doctor(node))
        self.assertIn("are current", self.logq(node, "upgrade"))

    def test_nothing_is_offered_without_rules_or_after_edits_of_the_new_ones(self):
        node = self.serve()
        self.assertIn("no recommended rules", self.logq(node, "upgrade"))
        text = Path(SHIPPED[0]).read_text().replace("above: 5%", "above: 9%")
        self.logq(node, "load", self.write("services.yaml", text), SHIPPED[1])
        self.assertFalse(offer(node)["offered"])
        self.assertNotIn(NOTICE, self.doctor(node))

    def test_edits_pauses_deletions_settings_and_own_rules_survive(self):
        node = self.serve()
        edits = {
            "above: 5%": "above: 20%",
            "interval: 20s": "interval: 45s",
            "severity: page}": "severity: page}\n  - " + json.dumps(OWN_RULE),
            r"(?s)- alert: LogsStopped.*- record": "- record",
            r"warning}(?=\s+annotations)": 'warning, sigyn_paused: "true"}',
        }
        rules.install(node, edits)
        found = actions(node)
        names = ("ServiceOutage", "Mine", "NewError", "LogsStopped")
        self.assertEqual([found.get(name) for name in names], ["edited", "keep", "replace", None])

        before = listing(node)
        self.assertIn("--edited keep", self.logq(node, "upgrade", "--apply", status=2))
        response = node.send("POST", UPGRADE, revision=offer(node)["revision"])
        self.assert_response(response, 409, "ServiceOutage")
        self.assertEqual(listing(node), before)

        self.logq(node, "upgrade", "--apply", "--edited", "keep")
        [outage] = stored(node, "ServiceOutage")
        self.assertEqual(outage["meaning"]["condition"]["above"], "20%")
        [errors] = stored(node, "NewError")
        self.assertEqual((errors["state"], "error_title" in errors["expr"]), ("paused", False))
        counts = [len(stored(node, name)) for name in ("Mine", "ServiceSlow", "LogsStopped")]
        self.assertEqual(counts, [1, 2, 0])
        self.assertIn("interval: 45s", listing(node))
        self.assertFalse(offer(node)["offered"])

        self.logq(node, "upgrade", "--apply", "--edited", "replace")
        self.assertIn("outcomes", stored(node, "ServiceOutage")[0]["expr"])
        self.assertEqual(len(stored(node, "Mine")), 1)

    def test_rules_are_offered_even_if_all_were_edited(self):
        node = self.serve()
        rules.install(node, {"severity: page": "severity: page, team: web"}, only="outages")
        self.assertIn(NOTICE, self.doctor(node))
        self.logq(node, "upgrade", "--apply", "--edited", "replace")
        self.assertEqual(
            {rule["group"] for rule in node.get(SIGYN + "alerts")["rules"]}, {"outages"}
        )

    def test_only_an_editor_of_all_rules_applies_what_was_reviewed_and_that_is_audited(self):
        node = self.serve()
        admin = self.set_up(node)
        rules.install(admin)
        reviewed = offer(admin)["revision"]
        viewer = add_token(admin, "viewer", "viewer")
        team = add_token(admin, "team", "editor", selectors=['{team="web"}'])
        self.assertTrue(offer(viewer)["offered"])
        self.assertEqual(offer(team)["changes"], [])
        self.assert_response(viewer.send("POST", UPGRADE, revision=reviewed), 403)
        self.assert_response(team.send("POST", UPGRADE, revision=reviewed), 409)
        self.assert_response(admin.send("POST", UPGRADE), 400, "revision")
        self.assert_response(admin.send("POST", UPGRADE, revision=reviewed, edited="x"), 400)

        rules.install(admin, {"above: 5%": "above: 20%"})
        response = admin.send("POST", UPGRADE, revision=reviewed, edited="replace")
        self.assert_response(response, 409, "changed meanwhile")
        self.assertTrue(offer(admin)["offered"])

        response = admin.send("POST", UPGRADE, revision=offer(admin)["revision"], edited="replace")
        self.assert_response(response, 204)
        records = admin.lines('{event="rule"} |= "errors/errors"', {"X-Scope-OrgID": "@audit"})
        self.assertEqual(sum("services/outages" in line and "root" in line for line in records), 1)

    def test_copies_in_the_rule_directory_are_compared_but_not_changed(self):
        shutil.copytree(rules.RELEASED, self.directory / "rules")
        node = self.serve({"ruler": {"directory": str(self.directory / "rules")}})
        self.assertIn("replace their files", self.doctor(node))
        comparison = self.logq(node, "upgrade", "--since", "1h", status=1)
        self.assertIn("services.yaml in ruler.directory", comparison)
        self.assertIn("ruler.directory", self.logq(node, "upgrade", "--apply", status=2))


class ClusterTests(UpgradeTest):
    """They write journal entries as a node of 0.7.0 does (docs/format/journal.md)."""

    def setUp(self):
        super().setUp()
        self.store = Prefix(self.fake_aws(), "logs/store")
        self.receiver = self.closing(Receiver())
        hook = {"name": "hook", "url": self.receiver.url, "form": "json"}
        settings = {
            "storage.store": self.store.url,
            "s3.region": "us-east-1",
            "catalog.store": "s3",
            "cluster.listen": f"{LOOPBACK}:0",
            "cluster.dead_after": "1h",
            "ruler.receivers_file": self.write("receivers.yaml", {"chats": [hook]}),
        }
        self.node = self.serve(settings=settings)
        rules.install(self.node, {"errors\ninterval: 1m": "errors\ninterval: 1s"})

    def journal(self):
        return [(name, json.loads(body)) for name, body in sorted(self.store.read(JOURNAL).items())]

    def append(self, **members):
        name, last = self.journal()[-1]
        entry = {"v": last["v"], "id": f"{time.time_ns():016x}", "prev": last["id"]} | members
        text = json.dumps(entry, separators=(",", ":"))[:-1].encode()
        following = re.sub(r"\d+", lambda old: f"{int(old[0]) + 1:0{len(old[0])}}", name)
        self.store.write(following, text + b',"crc":"%08x"}' % crc32c(text))

    def test_nothing_on_outcomes_is_stored_beside_an_older_node(self):
        self.node.stop()
        begun = next(entry["begin"] for _, entry in self.journal() if "begin" in entry)
        del begun["records"]["passive_copy"]
        number = begun["node"] + 1
        self.append(begin=begun | {"node": number, "about": "old (0.7.0)", "address": ""})
        self.node.start()
        before = listing(self.node)
        output = self.logq(self.node, "upgrade", "--apply", status=2)
        self.assertIn("upgrade all nodes first", output)
        for search in ("is:failed", "is:failed OR timeout"):
            group = {"name": "g", "rules": [OWN_RULE | {"search": search}]}
            response = self.node.send("POST", LOKI + "rules/own", group)
            self.assert_response(response, 409, "until all nodes are upgraded")
        lines = {"query": '{app="a"} | outcomes', "start": int(time.time()) - 60}
        self.assert_response(self.node.send("POST", LOKI + "delete", **lines), 409, "outcome")
        self.assertEqual(listing(self.node), before)

        self.node.stop()
        self.append(end=number)
        self.node.start()
        self.logq(self.node, "upgrade", "--apply")

    def error_state(self):
        state = b""
        for _, entry in self.journal():
            for record in entry.get("rules_state", []):
                if record["name"] == "errors":
                    state = record["body"].encode()
            for key, prefix, kept in entry.get("rules_state_edit", []):
                if key["name"] == "errors":
                    state = prefix.encode() + state[-kept:]
        return state.decode()

    def announced(self):
        alerts = [alert for alert in self.receiver.alerts() if alert["status"] == "firing"]
        return sorted(alert["labels"].get("error_title", "") for alert in alerts)

    def await_reading(self):
        def evaluated():
            groups = self.node.get("/prometheus/api/v1/rules", rule_group="errors")["data"]
            return groups["groups"][0]["lastEvaluation"]

        self.until(lambda: not self.node.get(SIGYN + "errors/notifications")["learning"])
        for _ in range(3):
            last = evaluated()
            self.until(lambda last=last: evaluated() != last, "the errors are read again")

    def test_no_stored_error_is_announced(self):
        def push(service, age, *lines):
            at, stream = time.time_ns() - age, {"service_name": service}
            self.node.push([(at + n, stream, line) for n, line in enumerate(lines)]).checked("push")

        self.await_reading()
        # The rule of 0.7.0 has filtered the second line, and the new one has no filter.
        push("old", 2 * DAY, "ERROR the cache is cold")
        self.node.flush()
        push("shop", SECOND, "ERROR the disk is full", "ERROR Not Found: /a")
        self.until(lambda: "the disk is full" in self.announced(), "the old rule announces")
        self.await_reading()
        self.node.stop()

        # The release has grouped errors differently, so it knows none of today's groups.
        state, count = re.subn(r'"edition":\d+', '"edition":1', self.error_state())
        state, known = re.subn(r'"groups":\["[^]]*\]', '"groups":[]', state)
        self.assertEqual((count, known), (1, 1))
        key = {"tenant": "fake", "namespace": "errors", "name": "errors"}
        self.append(rules_state=[key | {"body": state}])
        before = self.announced()
        self.node.start()
        self.logq(self.node, "upgrade", "--apply")
        self.assertNotIn("error_title", stored(self.node, "NewError")[0]["expr"])
        self.await_reading()

        push("old", 0, "ERROR the cache is cold")
        push("shop", 0, "ERROR the disk is full", "ERROR Not Found: /a")
        self.await_reading()
        push("cart", 0, "ERROR the vault is sealed")
        self.until(lambda: "the vault is sealed" in self.announced(), "the new rule announces")
        self.assertEqual(self.announced(), sorted([*before, "the vault is sealed"]))
