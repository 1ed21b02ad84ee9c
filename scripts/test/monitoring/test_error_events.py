"""Who is told of which error, and how often. RulesTests has a model of the decisions."""

import json
import random
import string
import time
from pathlib import Path
from typing import Any
from unittest.mock import patch

from client import DAY, HOUR, LOKI, MINUTE, SECOND, SIGYN
from erasure.test_rewrites import redact
from fake_aws import Reply
from listener import Receiver
from server_process import ROOT
from sharing.users import SharingTest, User

SWITCH = SIGYN + "errors/notifications"
RULES = Path(ROOT, "config/rules/errors.yaml").read_text().replace("interval: 1m", "interval: 1s")
EXPRESSION = 'new_errors({service_name=~".+"} [1h])'
SHOP = '{service_name="shop"}'
COLD = "the cache is cold"
FULL = "no space on the disk"


def group(expression: str = EXPRESSION, severity: str = "warning") -> dict[str, object]:
    rule = {"alert": "NewError", "expr": expression, "labels": {"severity": severity}}
    return {"name": "errors", "interval": "1s", "rules": [rule]}


class EventTest(SharingTest):
    def setUp(self) -> None:
        super().setUp()
        self.has_tenants = False
        self.set_credentials(reader={}, shop={"rights": ["read", "rules"], "selectors": [SHOP]})
        self.chat = self.closing(Receiver())
        self.checked = 0
        chat = {"url": self.chat.url, "form": "json", "matchers": '{alertname="NewError"}'}
        receivers = {"chats": [chat]}
        self.settings = {
            "ruler__receivers_file": self.write("receivers.yaml", receivers),
        }

    def start(self, **settings: str) -> None:
        self.client = User(self.node(**self.settings | settings))

    def use_file(self, rules: object) -> None:
        (self.directory / "rules/fake").mkdir(parents=True, exist_ok=True)
        self.write("rules/fake/errors.yaml", rules)
        self.settings["ruler__directory"] = str(self.directory / "rules")

    def watch(self, rules: dict[str, object]) -> None:
        self.client.send("POST", LOKI + "rules/errors", rules).checked("the rule")
        self.until(lambda: not self.client.get(SWITCH)["learning"])

    def push(self, *messages: str, age: int = 0, **labels: str) -> None:
        start = time.time_ns() - age
        stream = {"service_name": "shop"} | labels
        entries = [(start + index, stream, "ERROR " + text) for index, text in enumerate(messages)]
        self.client.push(entries).checked("the push")

    def await_evaluations(self) -> None:
        count = self.client.metric("sigyn_rule_evaluations_total")
        self.until(lambda: self.client.metric("sigyn_rule_evaluations_total") >= count + 2)

    def expect(self, *titles: str) -> list[Any]:
        """Checks all that was sent since the last call."""
        self.until(lambda: len(self.chat.alerts()) >= self.checked + len(titles), f"{titles} come")
        alerts = self.chat.alerts()[self.checked :]
        self.checked += len(alerts)
        found = [(alert["status"], alert["labels"]["error_title"]) for alert in alerts]
        self.assertCountEqual(found, [("firing", title) for title in titles])
        return alerts


class ArrivalTests(EventTest):
    def test_any_timestamp_notifies_once_in_each_environment(self) -> None:
        self.use_file(RULES)
        self.start()
        ages = {COLD: 6 * HOUR, FULL: 40 * DAY, "clocks differ": -5 * MINUTE}
        for message, age in ages.items():
            self.push(message, age=age, env="staging")
        self.expect(*ages)
        self.push(*ages, env="staging")
        self.push(COLD, env="production")
        [alert] = self.expect(COLD)
        self.assertEqual(alert["labels"]["environment"], "production")

    def test_an_outage_is_one_digest_and_hides_no_later_bug(self) -> None:
        self.start()
        self.watch(group())
        outage = [f"{letter * 3} is down" for letter in "ghijklmnopqr"]
        self.push(*outage * 30, age=10 * MINUTE)
        self.expect(*outage)
        self.push(COLD)
        self.expect(COLD)
        self.assertEqual(len(self.chat.bodies()), 2)

    def test_one_failure_is_one_error_and_its_status_waits_until_it_is_alone(self) -> None:
        now = time.time_ns()

        def log(service: str, line: str, age: int) -> None:
            entry = (now - age * SECOND, {"service_name": service}, line)
            self.client.push([entry]).checked("the push")

        self.start()
        self.watch(group())
        status = '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /cart HTTP/1.1" 500 12'
        log("shop", "ERROR cannot save: " + FULL, 300)
        self.expect("cannot save: " + FULL)
        log("proxy", status, 300)
        log("worker", "ERROR cannot export: " + FULL, 200)
        self.await_evaluations()
        self.push(COLD)
        self.expect(COLD)
        log("proxy", status, 100)
        self.expect("HTTP 500")

    def test_the_end_of_the_range_is_no_resolution(self) -> None:
        self.start(ruler__chat_resend_delay="1s", ruler__batch_send_deadline="100ms")
        self.watch(group(f"new_errors({SHOP} [2s])"))
        self.push(COLD)
        self.expect(COLD)
        self.until(lambda: self.client.lines('{__alert__="NewError"} |= "expired"'))
        for text in '|= "cold"', '| error_title != ""':
            self.assertFalse(self.client.lines('{__alert__="NewError"} ' + text))
        self.push(COLD, FULL)
        self.expect(FULL)

    def test_an_ever_changing_message_is_one_event(self) -> None:
        self.start()
        self.watch(group())
        rng = random.Random(1)
        names = ["".join(rng.choices(string.ascii_lowercase, k=7)) for _ in range(3000)]
        flood = [f"cannot greet {name}" for name in names]
        self.push(*flood[:1500])
        self.expect(flood[1499])
        self.push(*flood[1500:], COLD)
        self.expect(COLD)

    def test_a_routine_error_of_a_new_service_surges(self) -> None:
        self.start()
        self.watch(group())
        now = time.time_ns()
        stream = {"service_name": "shop"}
        routine = [(now - step * 20 * SECOND, stream, "ERROR " + COLD) for step in range(1, 20)]
        self.client.push(routine).checked("the push")
        self.expect(COLD)
        self.push(*[COLD] * 60)
        [alert] = self.expect(COLD)
        self.assertIn("far more often", alert["annotations"]["summary"])
        self.push(*[COLD] * 600, FULL)
        self.expect(FULL)

    def test_a_line_of_an_older_version_is_no_return(self) -> None:
        self.start()
        self.push(COLD, age=MINUTE, version="1.0")
        self.client.push_line("INFO up", service_name="shop", version="1.1").checked("the push")
        self.watch(group())
        [listed] = self.client.get(SIGYN + "errors")["groups"]
        self.client.send("POST", SIGYN + "errors/resolution", group=listed["term"]).checked("it")
        self.push(COLD, FULL, version="1.0")
        self.expect(FULL)
        self.push(COLD, version="1.1")
        [alert] = self.expect(COLD)
        self.assertIn("error_resolved", alert["labels"])

    def test_a_silenced_error_notifies_when_it_occurs_afterwards(self) -> None:
        self.start()
        self.watch(group())
        silence = {"matchers": SHOP, "duration": "1h", "comment": "maintenance"}
        self.client.send("POST", SIGYN + "silences", silence).checked("the silence")
        self.push(COLD, FULL)
        self.until(self.client.alerts)
        [stored] = self.client.get(SIGYN + "silences")["silences"]
        self.client.send("DELETE", SIGYN + "silences/" + stored["id"]).checked("its end")
        self.push(COLD)
        self.expect(COLD)

    def test_a_redaction_announces_nothing_and_an_erasure_forgets(self) -> None:
        self.start(deletes__cancel_period="0s", storage__maintenance_interval="100ms")
        self.push("annabel is broke", COLD, age=HOUR)
        self.watch(group())
        redact(self.client, selector=SHOP, text="annabel").checked("the redaction")
        self.until(lambda: self.client.metric("sigyn_rewritten_segments_total"))
        self.await_evaluations()
        erased = {"query": SHOP + ' |= "cold"', "start": 1000000000, "end": int(time.time()) - 60}
        self.client.send("POST", LOKI + "delete", **erased).checked("the erasure")
        self.await_evaluations()
        self.expect()
        self.push(COLD)
        self.expect(COLD)


class ContinuityTests(EventTest):
    def test_a_crash_loses_and_repeats_nothing(self) -> None:
        self.start()
        self.watch(group())
        self.push(COLD)
        self.expect(COLD)
        self.client.server.stop()
        self.start()
        self.chat.down = {""}
        self.push(FULL, age=3 * DAY)
        self.client.flush()
        self.push("unflushed", COLD, age=2 * DAY)
        self.client.server.stop(kill=True)
        self.start()
        self.chat.down = set()
        self.expect(FULL, "unflushed")

    def test_an_edit_keeps_what_waits_and_announces_nothing_known(self) -> None:
        self.start()
        self.push("no funds", age=DAY, service_name="bank")
        self.watch(group(f'new_errors({SHOP} != "ignored" [1h])'))
        self.chat.down = {""}
        self.push(COLD, "ignored")
        self.until(lambda: self.chat.attempts)
        self.push(FULL, age=HOUR)
        self.watch(group(severity="page"))
        self.push("no funds", service_name="bank")
        self.await_evaluations()
        self.chat.down = set()
        self.expect(COLD, FULL)

    def test_a_rule_that_changes_to_events_resolves_its_alerts_and_repeats_none(self) -> None:
        self.use_file({"groups": [group(EXPRESSION + " > 0")]})
        self.start()
        self.push("ancient", age=DAY)
        self.push(COLD)
        self.expect(COLD)
        self.client.server.stop()
        self.use_file(RULES)
        self.start()
        self.until(lambda: [alert["status"] for alert in self.chat.alerts()][-1] == "resolved")
        self.push("ancient", COLD, FULL)
        self.until(lambda: len(self.chat.alerts()) > 2)
        self.await_evaluations()
        told = [(alert["status"], alert["labels"]["error_title"]) for alert in self.chat.alerts()]
        self.assertEqual(told, [("firing", COLD), ("resolved", COLD), ("firing", FULL)])

    def test_the_rule_moves_to_another_node(self) -> None:
        # A stall of this length would move the rule too early.
        nodes = self.cluster(2, cluster__dead_after="10s", **self.settings)
        self.client = User(nodes[0])
        for node, line in zip(nodes, ("ERROR ancient", "ERROR stale"), strict=True):
            User(node).push_line(line, MINUTE, service_name="shop").checked("the push")
        self.watch(group())
        other, owner = sorted(
            nodes, key=lambda node: User(node).metric("sigyn_rule_evaluations_total")
        )
        self.client = User(other)
        self.push(COLD, age=DAY)
        self.expect(COLD)
        self.client = User(owner)
        self.await_evaluations()
        # Until the catalog has the delivery, the next owner would repeat it.
        self.until(lambda: User(other).get(SIGYN + "receivers")["receivers"][0]["waiting"] == 0)
        self.chat.down = {""}
        self.push(COLD, FULL, age=2 * DAY)
        owner.stop(kill=True)
        self.chat.down = set()
        self.expect(FULL)

    def test_an_outage_of_the_catalog_loses_and_repeats_nothing(self) -> None:
        self.client = User(self.cluster(1, **self.settings)[0])
        self.watch(group())
        self.push(COLD, age=DAY)
        with patch.object(self.cloud, "_table_call", return_value=Reply(400)):
            self.await_evaluations()
        self.expect(COLD)
        self.push(COLD, FULL)
        self.expect(FULL)

    def test_a_restart_does_not_read_the_store(self) -> None:
        self.start()
        for day in range(2, 42):
            self.push(*[COLD] * 10, age=day * DAY)
        self.client.flush()
        self.watch(group())
        self.assertGreaterEqual(self.client.metric("sigyn_query_lines_total"), 400)
        self.client.server.stop()
        self.start()
        self.push(FULL)
        self.expect(FULL)
        self.assertLess(self.client.metric("sigyn_query_lines_total"), 20)


class SwitchTests(EventTest):
    def turn(self, method: str) -> dict[str, Any]:
        return json.loads(self.client.send(method, SWITCH).checked("the switch"))

    def test_it_installs_only_its_rule(self) -> None:
        self.start()
        states = [self.turn(method) for method in ("DELETE", "POST", "POST", "DELETE", "GET")]
        self.assertEqual([state["enabled"] for state in states], [False, True, True, False, False])
        rules = self.client.get(SIGYN + "alerts")["rules"]
        self.assertEqual([rule["name"] for rule in rules], ["NewError"])

    def test_it_keeps_edits_and_announces_no_stored_error(self) -> None:
        self.start()
        self.watch(group(severity="page"))
        self.turn("DELETE")
        self.push(COLD)
        self.turn("POST")
        self.push(COLD, FULL)
        [alert] = self.expect(FULL)
        self.assertEqual(alert["labels"]["severity"], "page")

    def test_it_says_who_is_told(self) -> None:
        routes = {"pager": '{severity="page"}', "shop": '{service_name="shop", severity="warning"}'}
        chats = [
            {"name": name, "url": self.chat.url, "matchers": route}
            for name, route in routes.items()
        ]
        self.write("receivers.yaml", {"chats": chats})
        self.start()
        told = {"warning": [("shop", True)], "page": [("pager", False)], "info": []}
        for severity, expected in told.items():
            self.watch(group(severity=severity))
            receivers = self.turn("GET")["receivers"]
            self.assertEqual([(row["name"], row["partial"]) for row in receivers], expected)

    def test_it_says_why_it_cannot_be_changed(self) -> None:
        self.use_file(RULES)
        self.start()
        for name, is_enabled, status, reason in (
            ("admin", True, 409, "errors.yaml"),
            ("reader", True, 403, "`rules`"),
            ("shop", None, 403, "all services"),
        ):
            user = User(self.client.server, name)
            state = user.get(SWITCH)
            self.assertEqual(state["enabled"], is_enabled)
            self.assertIn(reason, state["readOnlyReason"])
            self.assert_response(user.send("DELETE", SWITCH), status, reason)
