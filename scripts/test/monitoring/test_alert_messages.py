"""What each receiver is told of an alert, and what `service` selects."""

import json
import time
from typing import Any

from client import LOKI, SECOND, SIGYN
from monitoring.test_receivers import ReceiverTest
from sharing.users import User

OF_SHOP = 'sum(count_over_time({service_name="shop"}[1h])) > 5'
BY_SERVICE = 'sum by (service_name) (count_over_time({service_name=~".+"}[1h])) > 5'
SINCE = r"since (\w+ \d+ )?\d\d:\d\d UTC"
RUNBOOK = "https://wiki.example/pay"


class AlertMessageTests(ReceiverTest):
    def log_errors(self, *services: str) -> None:
        start = time.time_ns() - 5 * SECOND
        for service in services:
            labels = {"service_name": service}
            entries = [(start + n, labels, "ERROR cannot pay") for n in range(437)]
            self.client.push(entries).checked("the push")

    def first(self, receiver: str) -> Any:
        self.until(lambda: self.endpoint.bodies(receiver), f"{receiver} is told")
        return self.endpoint.bodies(receiver)[0]

    def silence(self, client: User, matchers: str) -> None:
        silence = {"matchers": matchers, "duration": "1h", "comment": "maintenance"}
        client.send("POST", SIGYN + "silences", silence).checked("the silence")

    def states(self) -> list[str]:
        return sorted(alert["state"] for alert in self.client.get(SIGYN + "alerts")["alerts"])

    def test_every_receiver_gets_the_finding_and_the_runbook(self) -> None:
        self.start(
            chats=[self.hook("chat")],
            pagerduty=[self.hook("pager", routing_key="key")],
            webhooks=[self.hook("hook")],
            alertmanagers=[self.hook("manager")],
        )
        self.log_errors("shop")
        rule = {"alert": "Pay", "search": "service=shop level=error", "above": 5}
        rules = [rule | {"annotations": {"runbook_url": RUNBOOK}}]
        group = {"name": "pay", "interval": "1s", "rules": rules}
        self.client.send("POST", LOKI + "rules/test", group).checked("the group")

        chat, event = self.first("chat")["text"], self.first("pager")
        [posted] = self.first("hook")["alerts"]
        [managed] = json.loads(self.first("manager/api/v2/alerts"))
        quoting = [chat, event["payload"]["summary"], posted["message"]]
        for text in [*quoting, managed["annotations"]["summary"]]:
            self.assertRegex(text.partition("\n")[0], rf"shop: 437 .*\(limit 5\) {SINCE}")
            self.assertEqual("cannot pay" in text, text in quoting, text)
        for body in chat, event, posted, managed:
            self.assertIn(RUNBOOK, str(body))
            self.assertRegex(str(body), r"http://logs.example/#/alerts/Pay\?at=\d+&(amp;)?org=a")

    def test_an_expression_has_its_value_and_its_end_has_the_duration(self) -> None:
        self.start(chats=[self.hook("chat")])
        self.log_errors("shop")
        keys = {"annotations": {"summary": "Payments fail", "description": "Restart the gateway"}}
        self.fire("Pay", OF_SHOP, **keys)
        expected = rf"(?s)shop: 437 .*\(limit 5\) {SINCE}.*Payments fail.*Restart the gateway"
        self.assertRegex(self.first("chat")["text"], expected)
        self.fire("Pay", OF_SHOP + "000", **keys)
        self.until(lambda: len(self.endpoint.bodies("chat")), equals=2)
        end = self.endpoint.bodies("chat")[1]["text"]
        self.assertRegex(end, r"is resolved . shop: over after \d+ (s|min), ")
        self.assertNotIn("Payments fail", end)

    def test_a_silence_is_dated_from_its_last_line(self) -> None:
        self.start(
            chats=[self.hook("chat")],
            pagerduty=[self.hook("pager", routing_key="key")],
            webhooks=[self.hook("hook")],
        )
        last = time.time() - 1500
        labels = {"service_name": "shop"}
        self.client.push([(int(last * SECOND), labels, "INFO done")]).checked("the push")
        clock = time.strftime("%H:%M", time.gmtime(last))
        self.fire("Gone", 'absent_over_time({service_name="shop"}[10m])')
        [posted] = self.first("hook")["alerts"]
        summary = self.first("pager")["payload"]["summary"]
        for text in self.first("chat")["text"], summary, posted["message"]:
            self.assertRegex(text, rf"since (\w+ \d+ )?{clock} UTC")
        alert = {"namespace": "test", "group": "Gone", "name": "Gone"}
        times = {"start": time.time_ns() - SECOND, "end": time.time_ns()}
        cause = self.client.get(
            SIGYN + "alerts/cause", labels='{service_name="shop"}', **alert, **times
        )
        self.assertIn(f"T{clock}:", cause["lastLine"])

        self.client.push([(time.time_ns(), labels, "INFO back")]).checked("the push")
        self.until(lambda: len(self.endpoint.bodies("chat")), equals=2)
        end = self.endpoint.bodies("chat")[1]["text"]
        self.assertRegex(end, rf"over after 2\d min, from (\w+ \d+ )?{clock} to")

    def test_alerts_that_a_message_leaves_out_are_counted_and_linked(self) -> None:
        self.start(chats=[self.hook("chat")])
        self.log_errors(*(f"service-{number}" for number in range(12)))
        self.fire("Each", BY_SERVICE)
        text = self.first("chat")["text"]
        link = "<http://logs.example/#/alerts?org=a|all alerts>"
        self.assertIn(f"and {12 - text.count('•')} more · {link}", text)

    def test_service_in_routes_groups_and_silences(self) -> None:
        shop = self.hook("shop", matchers='{service="shop"}', group_by=["service"])
        self.start(webhooks=[shop, self.hook("rest", matchers='{service!="shop"}')])
        self.silence(self.client, '{service="mailer"}')
        self.log_errors("shop", "mailer", "api")
        self.fire("Each", BY_SERVICE)
        self.fire("Shop", OF_SHOP)
        self.fire("Mailer", OF_SHOP.replace("shop", "mailer"))
        self.until(self.states, equals=["firing"] * 3 + ["silenced"] * 2)
        self.until(
            lambda: [body["groupLabels"] for body in self.endpoint.bodies("shop")],
            equals=[{"service": "shop"}] * 2,
        )
        self.assertEqual(self.first("rest")["commonLabels"]["service_name"], "api")
        self.assertEqual(len(self.endpoint.bodies("rest")), 1)
        self.assertEqual(self.client.get(SIGYN + "silences")["silences"][0]["matchingAlerts"], 2)

    def test_an_alias_does_not_widen_a_restricted_silence(self) -> None:
        self.set_credentials(ann={"rights": ["read", "rules"], "selectors": ['{service="shop"}']})
        self.start(webhooks=[self.hook("hook")])
        self.silence(User(self.server, "ann"), '{service="shop"}')
        self.log_errors("shop")
        self.fire("Hidden", OF_SHOP)
        self.fire("Own", labels={"service": "shop"})
        self.until(self.states, equals=["firing", "silenced"])

    def test_an_incident_closes_under_the_routing_key_that_opened_it(self) -> None:
        def events() -> list[str]:
            bodies = self.endpoint.bodies("pager")
            return [f"{event['event_action']} {event['routing_key']}" for event in bodies]

        self.start(pagerduty=[self.hook("pager", routing_key="old")])
        self.fire("Pay")
        self.first("pager")
        self.reload(pagerduty=[self.hook("pager", routing_key="new")])
        self.remove("Pay")
        self.until(events, equals=["trigger old", "resolve old", "resolve new"])
