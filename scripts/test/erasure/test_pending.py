"""The list of pending destruction, as its route, self-alerts, `doctor` and `check` show it."""

import hashlib
import json
import time
from typing import Any

from client import DAY, HOUR, LOKI, SECOND, SIGYN, Client
from erasure.test_rewrites import SECRET, SELECTOR, SHOP, RewriteTest, redact, stored
from listener import Receiver
from node import Node

ROUTE = SIGYN + "pending_destruction"
QUARTER = {"name": "quarter", "action": "drop", "after": "3m", "selector": SELECTOR}
MONTHS = "3m means minutes: for months, write 90d"
OF_SETTINGS, OF_REQUESTS = "SigynRetentionWillDelete", "SigynDestructionPending"


def listed(client: Client) -> list[tuple[str, str, int | None]]:
    return sorted(
        (item["kind"], item["accuracy"], item["lines"]) for item in client.get(ROUTE)["pending"]
    )


def delete(client: Client, query: str) -> None:
    client.send("POST", LOKI + "delete", query=query, start=1000000000).checked("delete")


class PendingTest(RewriteTest):
    def setUp(self) -> None:
        super().setUp()
        self.receiver = self.closing(Receiver())
        receivers = {"webhooks": [{"name": "hook", "url": self.receiver.url}]}
        self.settings = self.overrides("rules") | {
            "retention.grace_period": "1h",
            "deletes.cancel_period": "2h",
            "ruler.receivers_file": self.write("receivers.json", receivers),
        }

    def fill(self, client: Client) -> None:
        """Pushes 10 old lines of the shop, 5 of another stream, and 2 recent ones with the secret."""
        old = self.past - 4 * DAY
        entries = [(old + n, SHOP, f"order {n}") for n in range(10)]
        entries += [(old + n, {"app": "bank"}, f"loan {n}") for n in range(5)]
        entries += [(self.past + n, SHOP, f"login {SECRET}") for n in range(2)]
        client.push(entries).checked("push")

    def sigyn(self, node: Node, *words: str) -> str:
        variables = self.variables(None, False, **self.settings)
        result = self.run_program("sigyn", *words, "--config", node.config_file, **variables)
        return result.stdout + result.stderr

    def notified(self, name: str, status: str = "firing", **labels: str) -> str:
        """Waits for a notification, and returns its summary."""
        wanted = (labels | {"alertname": name}).items()

        def found() -> list[Any]:
            alerts = self.receiver.alerts()
            return [
                each
                for each in alerts
                if each["status"] == status and wanted <= each["labels"].items()
            ]

        self.until(found, f"{name} is {status}")
        return str(found()[0]["annotations"]["summary"])

    def test_an_age_in_minutes_alerts_until_it_is_corrected(self) -> None:
        node = self.node(**self.settings)
        self.fill(node)
        node.flush()
        before = time.time_ns()
        self.overrides("rules", QUARTER)
        self.assertIn(MONTHS, self.notified(OF_SETTINGS))
        self.until(lambda: listed(node), equals=[("age_rule", "about", 12)])
        changed = int(node.get(ROUTE)["pending"][0]["takesEffect"]) - HOUR
        self.assertTrue(before - SECOND <= changed <= time.time_ns())
        self.assertEqual(node.metric("sigyn_retention_pending_changes"), 1)
        self.assertIn(MONTHS, self.sigyn(node, "check"))
        for command in (["doctor"], ["retention", "status"]):
            expected = "`quarter` (after: 3m) of tenant fake will delete at most 17 flushed lines"
            self.assertIn(expected, self.sigyn(node, *command))
        self.overrides("rules", QUARTER | {"after": "90d"})
        self.notified(OF_SETTINGS, "resolved")
        self.until(lambda: listed(node), equals=[("age_rule", "about", 0)])

    def test_minutes_wait_and_alert_at_the_first_start(self) -> None:
        mistakes: dict[str, Any] = {
            "ingest_rules": [QUARTER],
            "retention_period": "3m",
            "retention_stream": [{"selector": SELECTOR, "priority": 1, "period": "3m"}],
        }
        for key, value in mistakes.items():
            with self.subTest(key):
                self.receiver.received.clear()
                self.overrides("rules", **{key: value})
                node = self.node(key, **self.settings)
                self.assertIn(MONTHS, self.sigyn(node, "check"))
                self.assertIn(MONTHS, self.notified(OF_SETTINGS))
                self.fill(node)
                node.flush()
                self.assertEqual([item["tenant"] for item in node.get(ROUTE)["pending"]], ["fake"])
                self.overrides("rules")
                self.until(lambda node=node: len(stored(node)), equals=12)
                node.stop()

    def test_shorter_periods_and_lower_size_limits(self) -> None:
        node = self.node(**self.settings)
        self.fill(node)
        self.overrides(
            "rules", retention_stream=[{"selector": SELECTOR, "priority": 1, "period": "2d"}]
        )
        self.until(lambda: listed(node), equals=[("retention", "about", 10)])
        self.assertIn("Retention period 2d", self.notified(OF_SETTINGS))
        node.flush()
        self.overrides("rules", retention_period="2d")
        self.until(lambda: listed(node), equals=[("retention", "about", 15)])
        self.overrides("rules", max_stored_bytes=1)
        self.until(lambda: listed(node), equals=[("size_limit", "at_most", 17)])
        self.overrides("rules")
        self.until(lambda: listed(node), equals=[])

    def test_a_rule_that_loses_its_age_alerts(self) -> None:
        rule = {"name": "old", "action": "drop", "selector": '{app=~".+"}'}
        self.overrides("rules", rule | {"after": "90d"})
        node = self.node(**self.settings)
        self.overrides("rules", rule)
        self.assertIn("deletes new lines", self.notified(OF_REQUESTS, kind="ingest_rule", id="old"))
        self.until(lambda: "`after` was removed" in node.log.read_text())
        self.assertIn("drops every new line", self.sigyn(node, "check"))
        self.overrides("rules", rule | {"after": "90d"})
        self.notified(OF_REQUESTS, "resolved")

    def test_a_cluster_lists_requests_and_reveals_no_text(self) -> None:
        one, two = (self.node(name, "a", cluster=True, **self.settings) for name in ("one", "two"))
        self.fill(one)
        delete(one, SELECTOR + ' |= "order"')
        redact(one, text=SECRET).checked("redact")
        for node in (one, two):
            self.until(
                lambda node=node: listed(node),
                equals=[("delete", "about", 10), ("redaction", "about", 2)],
            )
        self.assertNotIn(SECRET, two.send("GET", ROUTE).text + one.log.read_text())
        for kind in ("delete", "redaction"):
            command = self.notified(OF_REQUESTS, kind=kind).split("`")[1]
            self.run_program(*command.split(), "--addr", two.url, status=0)
        self.assertEqual(listed(one), [])
        self.assertNotRegex(json.dumps(self.receiver.received), SECRET + "|order|shop")

    def test_nothing_is_scheduled_while_nodes_disagree_or_requests_only_hide(self) -> None:
        self.fill(self.node("one", "a", cluster=True, **self.settings))
        own = self.overrides("two", QUARTER, deletion_mode="filter-only")
        two = self.node("two", "a", cluster=True, **self.settings | own)
        delete(two, '{app="bank"}')
        self.until(lambda: listed(two), equals=[("age_rule", "about", 12), ("delete", "about", 5)])
        self.assertEqual([item["takesEffect"] for item in two.get(ROUTE)["pending"]], [None, None])

    def test_callers_see_only_their_tenants_and_streams(self) -> None:
        grants = {
            "root": {"rights": ["admin"], "tenants": ["*"]},
            "south": {"rights": ["admin"], "tenants": ["south"]},
            "reader": {"rights": ["read"], "tenants": ["*"]},
        }
        credentials = [
            {"token": name, "token_sha256": hashlib.sha256(name.encode()).hexdigest(), **grant}
            for name, grant in grants.items()
        ]
        path = self.write("credentials.json", {"credentials": credentials})
        node = self.node(**self.settings | {"auth_enabled": "true", "auth.credentials_file": path})

        def caller(token: str, **headers: str) -> Client:
            return Client(node.url, {"Authorization": "Bearer " + token} | headers)

        tenant = {"X-Scope-OrgID": "north"}
        north = caller("root", **tenant)
        self.fill(north)
        delete(north, SELECTOR)
        delete(north, '{app="bank"}')
        self.write("rules.json", {"overrides": {"newcomer": {"ingest_rules": [QUARTER]}}})
        deletes = [("delete", "about", 5), ("delete", "about", 12)]
        self.until(lambda: listed(caller("root")), equals=[("age_rule", "about", 0), *deletes])
        self.assertEqual([kind for kind, *_ in listed(north)], ["delete", "delete"])
        self.assertEqual(listed(caller("south")), [])
        self.assert_response(caller("south", **tenant).send("GET", ROUTE), 403)
        self.assert_response(caller("reader").send("GET", ROUTE), 403)
        policy = {"X-Prom-Label-Policy": "north:%7Bapp%3D%22shop%22%7D"}
        restricted = caller("root", **tenant, **policy)
        self.assertEqual(listed(restricted), [("delete", "unknown", None)])
        self.assertNotRegex(self.notified(OF_SETTINGS), "newcomer|quarter")
        self.notified(OF_REQUESTS, tenant="north")
        self.assertIn("Delete request", north.send("GET", SIGYN + "alerts").text)
        self.assertNotIn("Delete request", restricted.send("GET", SIGYN + "alerts").text)
