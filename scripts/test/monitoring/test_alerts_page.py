"""The routes of the Alerts page, and `logq alerts`."""

import json
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import parse_qs, urlsplit

from client import LOKI, SIGYN
from listener import Receiver
from sharing.users import TOKEN_PREFIX, SharingTest, User

SHOP = 'sum(count_over_time({app="shop"}[1h])) > 0'


def load(client, *rules, name="g", **settings):
    client.send("POST", LOKI + "rules/n", {"name": name, "interval": "1s", "rules": list(rules)} | settings).checked("the group")


def rules(client):
    return {rule["name"]: rule for rule in client.get(SIGYN + "alerts")["rules"]}


def states(client):
    return {name: rule["state"] for name, rule in rules(client).items()}


def edit(client, action, rule, definition=None, **more):
    if definition:
        more["definition"] = json.dumps({"name": "any", "rules": [definition]})
    return client.send(
        "POST", SIGYN + "alerts/rule", action=action, **{key: rule.get(key, "") for key in ("namespace", "group", "revision")}, **more
    )


class AlertsPageTest(SharingTest):
    def webhook(self):
        """Returns the settings of a webhook, and a function that returns its alerts."""
        receiver = self.closing(Receiver())
        receivers = {"chats": [{"name": "hook", "url": receiver.url, "form": "json"}]}
        return {"ruler__receivers_file": self.write("receivers.yaml", receivers)}, receiver.alerts

    def logq(self, server, *arguments):
        result = self.run_program(
            "logq", "alerts", "-o", "jsonl", "--addr", server.url, "--org-id", "a", "--bearer-token", TOKEN_PREFIX + "admin", *arguments
        )
        self.assertEqual(result.returncode, 0 if result.stdout else 1, result.stderr)
        return [json.loads(line) for line in result.stdout.splitlines()]

    def test_a_pause_resolves_alerts_and_survives_a_restart(self):
        settings, received = self.webhook()
        server = self.node(**settings)
        client = User(server, tenant="a")
        load(client, {"alert": "A", "expr": "vector(1)"}, {"alert": "B", "expr": "vector(2)"}, {"record": "c", "expr": "vector(3)"})
        self.until(lambda: len(received()), equals=2)
        for name in "Ac":
            self.assert_response(edit(client, "pause", rules(client)[name]), 204)
        self.until(lambda: [(alert["labels"]["alertname"], alert["status"]) for alert in received()[2:]], equals=[("A", "resolved")])
        self.assertIn("the rule was paused", received()[2]["annotations"].values())
        self.until(lambda: [row["state"] for row in self.logq(server, "--history") if row["name"] == "A"], equals=["resolved", "firing"])

        server.stop()
        client = User(self.node(**settings), tenant="a")
        self.until(lambda: states(client), equals={"A": "paused", "B": "firing", "c": "paused"})
        self.assertEqual(client.alerts(), [{"alertname": "B"}])
        stored = client.send("GET", LOKI + "rules/n/g").text
        self.assertIn('- alert: A\n      expr: vector(1)\n      labels:\n        sigyn_paused: "true"\n', stored)
        (group,) = client.get("/prometheus/api/v1/rules")["data"]["groups"]
        self.assertEqual([(rule["name"], rule.get("state")) for rule in group["rules"]], [("A", "inactive"), ("B", "firing"), ("c", None)])

        self.assert_response(edit(client, "resume", rules(client)["A"]), 204)
        self.until(client.alerts, equals=[{"alertname": "A"}, {"alertname": "B"}])

    def test_the_history_ends_an_alert_whose_rule_was_removed_while_the_server_was_down(self):
        (self.directory / "rules" / "a").mkdir(parents=True)

        def start(*names):
            kept = [{"alert": name, "expr": "vector(1)"} for name in names]
            self.write("rules/a/n.yaml", {"groups": [{"name": "g", "interval": "1s", "rules": kept}] if kept else []})
            return self.node(ruler__directory=self.directory / "rules")

        def history():
            return sorted((row["name"], row["state"]) for row in self.logq(server, "--history"))

        expected = [("A", "firing"), ("B", "firing")]
        for names, ended in [("AB", []), ("B", [("A", "resolved")]), ("", [("B", "resolved")])]:
            server = start(*names)
            expected += ended
            self.until(history, equals=sorted(expected))
            server.stop()

    def test_a_notification_links_to_a_silence_that_covers_its_alert(self):
        settings, received = self.webhook()
        server = self.node(**settings)
        client = User(server, tenant="a")
        load(client, {"alert": "A", "expr": "vector(1)", "labels": {"note": 'a&b="c" #+\\ ü'}, "annotations": {"summary": "two\nlines"}})
        self.until(lambda: len(received()), equals=1)
        route = urlsplit(urlsplit(received()[0]["silenceURL"]).fragment)
        link = parse_qs(route.query)
        self.assertEqual((route.path, link["org"]), ("/alerts", ["a"]))
        self.assertEqual(client.get(SIGYN + "alerts/count")["firing"], 1)
        client.send("POST", SIGYN + "silences", {"matchers": link["silence"][0], "duration": "1h", "comment": "known"}).checked(
            "the silence"
        )
        self.assertEqual(client.get(SIGYN + "alerts/count"), {"firing": 0, "silenced": 1, "pending": 0, "failing": 0, "hasRules": True})
        self.assertEqual(
            [(row["state"], row["name"], row["value"], row["summary"]) for row in self.logq(server)], [("silenced", "A", "1", "two\nlines")]
        )
        self.assertEqual([row["state"] for row in self.logq(server, "--rules")], ["silenced"])

    def test_concurrent_edits_on_two_nodes_lose_nothing(self):
        clients = [User(server, tenant="a") for server in self.cluster(2)]
        load(clients[0], *({"alert": f"R{index}", "expr": "vector(0) > 1"} for index in range(4)), limit=7)
        with ThreadPoolExecutor(4) as pool:
            for value in range(1, 6):
                known = rules(clients[0])
                changes = [
                    (clients[index % 2], "replace", rule, {"alert": rule["name"], "expr": f"vector({value})"})
                    for index, rule in enumerate(known.values())
                ]
                self.assertEqual([response.status for response in pool.map(lambda change: edit(*change), changes)], [204] * 4)
                self.assertEqual([rule["expr"] for rule in rules(clients[1]).values()], [f"vector({value})"] * 4)
            rule = rules(clients[0])["R0"]
            changes = [(client, "replace", rule, {"alert": "R0", "expr": f"vector(1{index})"}) for index, client in enumerate(clients)]
            statuses = [response.status for response in pool.map(lambda change: edit(*change), changes)]
        self.assertEqual(sorted(statuses), [204, 409])
        self.assertEqual(rules(clients[1])["R0"]["expr"], f"vector(1{statuses.index(204)})")
        self.assertIn("limit: 7", clients[1].send("GET", LOKI + "rules/n/g").text)
        self.assert_response(edit(clients[0], "delete", rule), 409, "edited or deleted meanwhile")

        for client, name in zip(clients, ("R0", "R1"), strict=True):
            self.assert_response(edit(client, "pause", rules(client)[name]), 204)
        for client in clients:
            self.until(lambda client=client: [labels["alertname"] for labels in client.alerts()], equals=["R2", "R3"])
        for rule in rules(clients[0]).values():
            self.assert_response(edit(clients[1], "delete", rule), 204)
        self.assert_response(clients[0].send("GET", LOKI + "rules"), 404)

    def test_invalid_edits_are_rejected(self):
        client, place = User(self.node(), tenant="a"), {"namespace": "n", "group": "g"}
        self.assert_response(edit(client, "add", place, {"alert": "A", "expr": SHOP}), 204)
        self.assert_response(edit(client, "add", place | {"group": "other"}, {"alert": "A", "expr": SHOP}), 409, "already exists")
        self.assert_response(edit(client, "add", place, {"alert": "B", "expr": "{"}), 400, "parse error")
        self.assert_response(edit(client, "rename", place), 400, "invalid action")

    def test_files_permissions_and_tenants_limit_what_is_seen_and_changed(self):
        self.set_credentials(reader={}, shop={"rights": ["read", "rules"], "selectors": ['{app="shop"}']})
        (self.directory / "rules" / "a").mkdir(parents=True)
        self.write("rules/a/fixed.yaml", {"groups": [{"name": "g", "rules": [{"alert": "Fixed", "expr": "vector(0) > 1"}]}]})
        server = self.node(ruler__directory=self.directory / "rules")
        admin, reader, shop, other = (
            User(server, tenant="a"),
            User(server, "reader"),
            User(server, "shop"),
            User(server, tenant="b"),
        )
        load(admin, {"alert": "Hidden", "expr": "vector(1)"}, name="hidden")
        load(admin, {"alert": "Shop", "expr": SHOP})
        self.until(lambda: admin.get(SIGYN + "alerts/count")["firing"], equals=1)
        known = rules(admin)
        self.assertIn("the file fixed.yaml in ruler.directory", known["Fixed"]["readOnly"])
        self.assert_response(edit(admin, "pause", known["Fixed"]), 400, "is a file of ruler.directory")
        self.assertIn("`rules` permission", rules(reader)["Shop"]["readOnly"])
        self.assert_response(edit(reader, "pause", known["Shop"]), 403)
        for client, names in [(shop, ["Shop"]), (other, [])]:
            self.assertEqual(
                (list(rules(client)), client.get(SIGYN + "alerts")["alerts"], client.get(SIGYN + "alerts/count")["firing"]), (names, [], 0)
            )
            self.assert_response(edit(client, "delete", known["Hidden"]), 409)
        self.assert_response(edit(shop, "add", known["Hidden"], {"alert": "New", "expr": SHOP}), 403)
        self.assert_response(edit(shop, "replace", known["Shop"], {"alert": "Shop", "expr": SHOP.replace("shop", "bank")}), 403)
        self.assertEqual(
            {name: rule["revision"] for name, rule in rules(admin).items()}, {name: rule["revision"] for name, rule in known.items()}
        )
