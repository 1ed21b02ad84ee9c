"""Alerts and new errors that share an incident (decision 0105)."""

import time
from typing import Any

from client import LOKI, SECOND, SIGYN
from listener import Receiver
from sharing.users import SharingTest, User

DISK = "Error: ENOSPC: no space left on device\n    at saveUpload (/srv/api/uploads.js:12:6)"
OUTAGE = {
    "alert": "Outage",
    "search": "is:outcome",
    "measure": "failure_rate",
    "by": "service",
    "above": "5%",
    "window": "30m",
    "min_count": 10,
    "labels": {"severity": "page"},
}
NEW_ERROR = {
    "alert": "NewError",
    "expr": 'new_errors({service_name=~".+"} [1h])',
    "labels": {"severity": "warning"},
}


def access(status: int) -> str:
    return f'10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "POST /uploads HTTP/1.1" {status} 12'


class SharedIncidentTest(SharingTest):
    def setUp(self) -> None:
        super().setUp()
        self.set_credentials(edge={"rights": ["read"], "selectors": ['{service_name="proxy"}']})
        self.to = self.closing(Receiver())

        def receiver(name: str, **keys: str) -> dict[str, Any]:
            return {"name": name, "url": self.to.url + name, "tenants": ["a"]} | keys

        receivers = {
            "chats": [receiver("chat"), receiver("warnings", matchers='{severity="warning"}')],
            "pagerduty": [receiver("pager", matchers='{severity="page"}', routing_key="0" * 32)],
            "webhooks": [receiver("hook", matchers='{severity="page"}')],
        }
        self.receivers = self.write("receivers.yaml", receivers)
        self.start()
        self.load("outages", OUTAGE)
        self.load("errors", NEW_ERROR)
        self.until(
            lambda: {rule["state"] for rule in self.user.get(SIGYN + "alerts")["rules"]},
            equals={"inactive"},
        )

    def start(self) -> None:
        self.server = self.node(
            ruler__receivers_file=self.receivers, ruler__batch_send_deadline="100ms"
        )
        self.user = User(self.server, tenant="a")

    def load(self, name: str, rule: dict[str, Any]) -> None:
        group = {"name": name, "interval": "1s", "rules": [rule]}
        self.user.send("POST", LOKI + "rules/test", group).checked("the group")

    def log(self, *lines: tuple[str, str, range | list[int]]) -> None:
        """Each has a service, a text, and its ages in seconds."""
        now = time.time_ns()
        entries = [
            (now - age * SECOND + number, {"service_name": service}, text)
            for service, text, ages in lines
            for number, age in enumerate(ages)
        ]
        self.user.push(sorted(entries, key=lambda entry: entry[0])).checked("the push")

    def texts(self, name: str) -> list[str]:
        return [body["text"] for body in self.to.bodies(name)]

    def members(self, user: User, path: str) -> list[str]:
        members = user.get(path, cause="false")["members"]
        return [f"{each['state']} {each['labels']['service_name']}" for each in members]

    def test_a_held_error_is_sent_if_no_outage_follows(self) -> None:
        self.log(
            ("api", DISK, [95]),
            ("api", access(499), [1, 2, 3]),
            ("mail", "ERROR the template is missing", [1]),
        )
        self.until(lambda: self.texts("chat"), "an error without failed requests is sent")
        self.assertNotIn("ENOSPC", self.texts("chat")[0])
        self.server.stop(kill=True)
        self.start()
        self.until(lambda: sum("ENOSPC" in text for text in self.texts("chat")), equals=1)

    def test_an_error_waits_while_a_proxy_has_failures(self) -> None:
        self.log(("api", DISK, [20]), ("proxy", access(499), range(1, 7)))
        time.sleep(3)
        self.log(("proxy", access(499), range(7, 20)))
        self.until(lambda: self.texts("warnings"), "the error is released")
        self.until(lambda: self.texts("chat"), "the incident is sent")
        self.assertEqual(["Outage" in text for text in self.texts("chat")], [True])

    def test_one_failure_is_one_incident_with_a_lasting_address(self) -> None:
        # An evaluation during a push may see only one service, so the alerts wait for all lines.
        self.load("outages", OUTAGE | {"min_count": 1000})
        self.log(("api", DISK, [40]), ("api", access(500), [40, 41, 42]))
        time.sleep(3)
        self.server.stop()
        self.start()
        # A second push of old lines would make `api` a late source, for which the rule waits.
        current = [1] * 29
        self.log(
            ("api", DISK, current),
            ("api", access(500), current),
            ("proxy", access(500), current),
            ("proxy", access(200), current),
        )
        self.load("outages", OUTAGE)
        self.until(lambda: "ENOSPC" in "".join(self.texts("warnings")), "the error is released")
        self.until(lambda: self.texts("chat") and self.to.bodies("pager"), "the incident is sent")
        [incident] = self.user.get(SIGYN + "incidents")["incidents"]
        path = SIGYN + "incidents/" + incident["id"]
        [message] = self.texts("chat")
        for part in "api: ", "100 %", "ENOSPC", "Also: Outage proxy (50 %)", incident["id"]:
            self.assertIn(part, message)
        [trigger] = self.to.bodies("pager")
        self.assertIn("ENOSPC", trigger["payload"]["summary"])
        self.until(lambda: [len(body["alerts"]) for body in self.to.bodies("hook")], equals=[2])
        members = self.members(self.user, path)
        self.assertEqual(members[:3], ["firing api", "firing proxy", "event api"])
        self.assertIn("ENOSPC", self.user.get(path)["cause"]["errors"][0]["headline"])

        edge = User(self.server, "edge")
        stranger = User(self.server, tenant="b")
        self.assertEqual(edge.get(path)["services"], ["proxy"])
        self.assertNotIn("ENOSPC", edge.send("GET", path).text)
        self.assertEqual(stranger.send("GET", path).status, 404)
        self.assertEqual(stranger.get(SIGYN + "incidents")["incidents"], [])

        # The rate falls, but an ended incident shows that of its outage.
        self.log(("api", access(201), current))
        self.until(lambda: float(self.user.get(path, cause="false")["members"][0]["value"]) < 1)

        # Without the groups, only the history has the members.
        self.user.send("DELETE", LOKI + "rules/test").checked("the removal")
        self.until(lambda: len(self.texts("chat")), equals=2)
        self.assertIn("is resolved", self.texts("chat")[1])
        self.until(lambda: len(self.to.bodies("pager")), equals=2)
        self.assertEqual(self.to.bodies("pager")[1]["dedup_key"], trigger["dedup_key"])
        self.until(lambda: "endsAt" in self.user.get(path), "the history has the end")
        members = self.members(self.user, path)
        self.assertEqual(sorted(members[:2]), ["resolved api", "resolved proxy"])
        values = [float(each["value"]) for each in self.user.get(path)["members"][:2]]
        self.assertEqual(sorted(values), [0.5, 1])
        self.assertEqual(edge.get(path)["services"], ["proxy"])
        self.assertEqual(len(self.user.get(SIGYN + "incidents")["incidents"]), 1)
