"""An outage is one page: large alerts, failing rules, `group_by`, and notifications that wait."""

import json
import time

from client import LOKI, SIGYN
from monitoring.test_receivers import ReceiverTest

BY_POD = 'sum by (pod, zone) (count_over_time({app="shop"}[1h]))'
PAGE = {"severity": "page"}


class PagingTests(ReceiverTest):
    def pager(self, **keys):
        return [self.hook("pager", routing_key="key", matchers='{severity="page"}', **keys)]

    def log_errors(self, pods):
        now = time.time_ns()
        self.client.push(
            [(now, {"app": "shop", "pod": f"pod-{n}", "zone": f"z{n % 2}"}, "error") for n in pods]
        ).checked("the push")

    def delete_errors(self, selector):
        """Ends their series at a known moment. A short window would also end them in a stall."""
        request = {"query": selector, "start": 0, "end": time.time_ns()}
        self.client.send("POST", SIGYN + "delete", **request).checked("the delete request")

    def triggers(self):
        return {
            event["dedup_key"]: event["payload"]
            for event in self.endpoint.bodies("pager")
            if event["event_action"] == "trigger"
        }

    def open_incidents(self):
        last = {
            event["dedup_key"]: event["event_action"] for event in self.endpoint.bodies("pager")
        }
        return sum(action == "trigger" for action in last.values())

    def test_an_outage_that_grows_beyond_the_series_limit(self):
        self.set_overrides(a={"max_global_streams_per_user": 0})
        self.start(pagerduty=self.pager(), webhooks=[self.hook("rest", default=True)])
        self.fire("Errors", BY_POD, labels=PAGE)
        self.log_errors(range(400))
        self.until(self.open_incidents, equals=1)
        self.log_errors(range(5000))
        self.until(
            lambda: any(
                "holds for 5000 series, such as {pod=" in payload["summary"]
                for payload in self.triggers().values()
            )
        )
        self.until(lambda: ("SigynRuleFailing", "firing") in self.endpoint.changes("rest"))
        self.assertEqual(
            {event["event_action"] for event in self.endpoint.bodies("pager")}, {"trigger"}
        )
        self.delete_errors('{app="shop"}')
        self.until(self.open_incidents, equals=0)
        self.assertEqual(len(self.triggers()), 2)

    def test_routes_and_silences_on_labels_of_the_series_apply_above_the_limit(self):
        self.start(
            pagerduty=[self.hook("pager", routing_key="key", matchers='{zone="z0"}')],
            webhooks=[self.hook("hook")],
        )
        self.client.send(
            "POST",
            SIGYN + "silences",
            {"matchers": '{zone="z1"}', "duration": "1h", "comment": "known"},
        ).checked("silence")
        self.log_errors(range(600))
        self.fire("Errors", BY_POD)
        self.until(
            lambda: self.triggers() and ("Errors", "firing") in self.endpoint.changes("hook")
        )
        [payload] = self.triggers().values()
        self.assertIn("holds for 300 series", payload["summary"])
        alerts = [
            alert["labels"] for body in self.endpoint.bodies("hook") for alert in body["alerts"]
        ]
        self.assertEqual(
            {labels["zone"] for labels in alerts if labels["alertname"] == "Errors"}, {"z0"}
        )

    def test_an_incident_is_open_on_both_sides_of_a_groups_limit(self):
        self.start(pagerduty=self.pager())
        rule = {"alert": "Errors", "expr": BY_POD, "labels": PAGE, "for": "4s"}
        self.client.send(
            "POST",
            LOKI + "rules/test",
            {"name": "g", "interval": "2s", "limit": 5, "rules": [rule]},
        ).checked("the rule")
        self.log_errors(range(3))
        self.until(self.open_incidents, equals=1)

        def actions():
            return [event["event_action"] for event in self.endpoint.bodies("pager")]

        self.log_errors(range(50))
        # Events arrive one at a time, so the number of open incidents alone can be right too early.
        self.until(lambda: (actions().count("resolve"), self.open_incidents()), equals=(1, 1))
        self.delete_errors('{app="shop", pod!~"pod-[012]"}')
        self.until(actions, equals=["trigger", *actions()[1:3], "trigger", "resolve"])

    def test_a_page_of_the_server_finds_a_pager_that_serves_one_tenant(self):
        receivers = {
            "pagerduty": self.pager(tenants=["a"]),
            "webhooks": [self.hook("minor", matchers='{severity="warning"}')],
        }
        self.node(
            ruler__receivers_file=self.write("receivers.yaml", receivers),
            storage__disk_reserve="1000000GiB",
        )
        self.until(
            lambda: [payload["class"] for payload in self.triggers().values()],
            equals=["SigynDiskFull"],
        )

    def test_only_a_paging_rule_pages_when_it_fails(self):
        self.start(pagerduty=self.pager(), webhooks=[self.hook("rest", default=True)])
        self.client.push_line("not JSON", app="shop").checked("the push")
        for name, labels in ("First", PAGE), ("Second", PAGE), ("Minor", {"severity": "warning"}):
            self.fire(name, 'count_over_time({app="shop"} | json [1h])', labels=labels)

        def names():
            return sorted(
                alert["labels"]["alertname"]
                for alert in self.client.get(SIGYN + "alerts")["alerts"]
            )

        self.until(
            lambda: (
                self.endpoint.bodies("pager")
                and {"First", "Second"} & set(names())
                and "SigynRuleFailing" in names()
            )
        )
        [payload] = self.triggers().values()
        self.assertEqual(payload["severity"], "critical")
        self.assertIn("cannot be evaluated", payload["summary"])
        self.assertNotIn("Minor", names())
        self.until(lambda: self.client.lines('{__alert__="SigynRuleFailing"}'))
        self.assertEqual(
            {json.loads(line)["summary"] for line in self.client.lines('{__alert__=~".+"}')}, {""}
        )

    def test_group_by_divides_the_incident_of_several_groups(self):
        self.start(
            pagerduty=self.pager(group_by=["zone"]), webhooks=[self.hook("hook", group_by=["zone"])]
        )
        self.log_errors(range(6))
        for name in "First", "Second":
            self.fire(name, BY_POD, labels=PAGE)
        self.until(
            lambda: (len(self.endpoint.bodies("pager")), len(self.endpoint.bodies("hook"))),
            equals=(4, 4),
        )
        self.assertEqual(self.open_incidents(), 2)
        self.assertEqual(
            {(body["groupKey"], len(body["alerts"])) for body in self.endpoint.bodies("hook")},
            {('{}:{zone="z0"}', 3), ('{}:{zone="z1"}', 3)},
        )
        self.remove("First")
        self.until(lambda: len(self.endpoint.bodies("hook")), equals=6)
        self.assertEqual(self.open_incidents(), 2)
        self.remove("Second")
        self.until(self.open_incidents, equals=0)

    def test_a_silence_a_pause_and_a_deletion_stop_what_waits(self):
        self.endpoint.down = {"pager"}
        self.start(pagerduty=self.pager())
        for name in "Silenced", "Paused", "Deleted", "Kept":
            self.fire(name, labels=PAGE)
        self.until(lambda: self.receivers()["receivers"][0]["waiting"], equals=4)
        silence = {"matchers": '{alertname="Silenced"}', "duration": "1h", "comment": "known"}
        response = json.loads(
            self.client.send("POST", SIGYN + "silences", silence).checked("the silence")
        )
        self.fire("Paused", labels=PAGE | {"sigyn_paused": "true"})
        self.remove("Deleted")
        # An attempt that began before these changes must still fail.
        attempts = len(self.endpoint.attempts)
        self.until(lambda: len(self.endpoint.attempts) > attempts)
        self.endpoint.down = set()
        self.until(lambda: self.receivers()["receivers"][0]["waiting"], equals=0)
        self.assertEqual([payload["class"] for payload in self.triggers().values()], ["Kept"])
        self.client.send("DELETE", SIGYN + "silences/" + response["silenceID"]).checked(
            "the expiry"
        )
        self.until(
            lambda: [payload["class"] for payload in self.triggers().values()],
            equals=["Kept", "Silenced"],
        )

    def test_invalid_keys(self):
        for section, keys, message in [
            ("webhooks", {"group_by": ["a, b"]}, "invalid group_by"),
            ("webhooks", {"group_by": ["a", "..."]}, "invalid group_by"),
            ("alertmanagers", {"group_by": ["a"]}, "unknown key"),
            ("heartbeats", {"interval": "0s"}, "invalid interval"),
            ("heartbeats", {"matchers": '{a="b"}'}, "unknown key"),
            ("heartbeats", {"method": "PUT"}, "invalid method"),
        ]:
            path = self.write("receivers.yaml", {section: [self.hook("one", **keys)]})
            self.assertIn(
                message,
                self.run_program(
                    "sigyn", "check", status=1, SIGYN_RULER_RECEIVERS_FILE=path
                ).stderr,
            )

    def test_rules_are_exempt_from_the_limits_of_requests(self):
        self.set_overrides(a={"required_labels": ["namespace"], "max_query_length": "1m"})
        self.start(webhooks=[self.hook("hook")])
        rule = {"alert": "Late", "expr": 'sum(count_over_time({app="shop"}[10s]))'}
        self.client.send(
            "POST",
            LOKI + "rules/test",
            {"name": "late", "interval": "1s", "max_lateness": "10m", "rules": [rule]},
        )
        self.until(lambda: self.client.metric("sigyn_rule_evaluations_total") > 2)
        self.client.push_line("error", age=300 * 10**9, app="shop").checked("the push")
        self.until(lambda: self.endpoint.changes("hook")[:1], equals=[("Late", "firing")])
