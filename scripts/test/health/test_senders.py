"""The server's view of agents and services: through restarts, in a cluster, and for each caller."""

import hashlib
import time

from client import DAY, SECOND, SIGYN, Client
from harness import ProcessTest
from health.faulty_aws import HealthTest

FAILURE = {"check": "read", "subject": "/srv/a.log", "error": "denied", "remedy": "Allow it"}
FILES = {"name": "files", "type": "file"}
FAILING = [FILES | {"failures": [FAILURE]}]


def report(client, host="web", **members):
    identifier = host.encode().hex()
    body = {"v": 1, "id": identifier, "host": host, "state": "running", "intervalSeconds": 3600}
    return client.send("PUT", SIGYN + "agent_report", body | members)


def agents(client):
    return {agent["host"]: agent for agent in client.get(SIGYN + "agents")["agents"]}


def services(client):
    return {row["service"]: row for row in client.get(SIGYN + "services")["services"]}


def rejections(row):
    return {rejection["reason"]: rejection["entries"] for rejection in row["rejections"]}


def hosts(client, name):
    return sorted(alert["host"] for alert in client.alerts() if alert["alertname"] == name)


def waiting_messages(client):
    return client.get(SIGYN + "receivers")["receivers"][0]["waiting"]


class SingleNodeTests(ProcessTest):
    def test_services_keep_their_figures_through_a_restart(self):
        node = self.serve({"limits": {"max_line_size": "100B", "reject_old_samples": True}})
        now = int(time.time()) * SECOND
        late = now - 3600 * SECOND
        entries = [(late, {"app": "cdn"}, "late"), (now, {"app": "shop"}, "live")]
        entries += [(now - 2 * DAY, {"app": "shop"}, "history"), (now, {"app": "shop"}, "x" * 200)]
        entries += [(1, {"app": "clock"}, "old"), (2, {"app": "clock"}, "old")]
        self.assert_response(node.push(entries), 400)
        found = services(node)
        self.assertEqual(
            {name: (row["lastLine"], rejections(row)) for name, row in found.items()},
            {
                "cdn": (str(late), {}),
                "shop": (str(now), {"line_too_long": 1}),
                "clock": (None, {"greater_than_max_sample_age": 2}),
            },
        )
        self.assertAlmostEqual(
            found["cdn"]["latenessSeconds"] - found["shop"]["latenessSeconds"], 3600, places=2
        )
        node.stop()
        node.start()
        self.assertEqual(services(node), found)
        node.push([(now + SECOND, {"app": "shop"}, "last")]).checked("the push")
        node.stop(kill=True)
        node.start()
        self.assertEqual(services(node)["shop"]["lastLine"], str(now + SECOND))

    def test_silence_alerts_unless_the_host_was_removed(self):
        node = self.serve()
        report(node, "successor", ephemeral=True)
        report(node, "scaled-in", ephemeral=True, intervalSeconds=1)
        report(node, "shut-down", state="stopped", intervalSeconds=1)
        for host in ("dead", "returning"):
            report(node, host, intervalSeconds=1)
        self.until(lambda: hosts(node, "SigynAgentDown"), equals=["dead", "returning"])
        self.until(lambda: "scaled-in" not in agents(node))
        report(node, "returning")
        self.assert_response(node.send("DELETE", SIGYN + "agents/" + b"dead".hex()), 204)
        self.until(lambda: node.metric("sigyn_agents_down") == 0 and not node.alerts())

    def test_callers_see_only_their_tenants_and_streams(self):
        entries = {
            "pusher": {"rights": ["push"]},
            "reader": {},
            "other": {"tenants": ["b"], "rights": ["admin"]},
            "team": {"selectors": ['{service_name="shop"}']},
            "dev": {"selectors": ['{env="dev"}'], "rights": ["admin"]},
        }
        credentials = [
            {"token": name, "token_sha256": hashlib.sha256(name.encode()).hexdigest()}
            | {"rights": ["read"], "tenants": ["a"]}
            | entry
            for name, entry in entries.items()
        ]
        path = self.write("credentials.yaml", {"credentials": credentials})
        limits = {"reject_old_samples": True}
        node = self.serve(
            {"auth_enabled": True, "auth": {"credentials_file": path}, "limits": limits}
        )
        pusher, reader, other, team, dev = (
            Client(node.url, {"Authorization": f"Bearer {name}"}) for name in entries
        )
        now = int(time.time()) * SECOND
        pusher.push(
            [(now - SECOND, {"app": "shop", "env": "dev"}, "a"), (now, {"app": "shop"}, "b")]
        )
        pusher.push([(now, {"app": "bank"}, "c"), (1, {"app": "vault"}, "d")])
        self.assert_response(report(pusher, sources=FAILING), 202)
        self.assert_response(report(reader), 403)
        self.until(lambda: hosts(reader, "SigynSourceFailing"), equals=["web"])
        self.assertEqual(list(services(reader)), ["bank", "shop", "vault"])
        self.assertEqual(services(team), {"shop": services(reader)["shop"]})
        self.assertEqual(services(other), {})
        visible = {"tenant": "a", "service": "shop", "lastLine": str(now - SECOND)}
        hidden = {"latenessSeconds": None, "rejections": None}
        self.assertEqual(services(dev), {"shop": visible | hidden})
        for client, status in ((other, 404), (team, 403), (dev, 403)):
            self.assertEqual((agents(client), client.alerts()), ({}, []))
            self.assert_response(client.send("DELETE", SIGYN + "agents/" + b"web".hex()), status)

    def test_invalid_reports_and_floods_are_rejected(self):
        node = self.serve()
        for members in ({"v": 2}, {"id": "../x"}, {"intervalSeconds": 2**63 - 1}, {"sources": 1}):
            self.assert_response(report(node, **members), 400, "invalid report")
        self.assert_response(report(node, version="x" * 70_000), 413)
        report(node).checked("the report")
        failures = [FAILURE | {"error": "x" * 390}]
        large = [{"name": f"s{number}", "failures": failures} for number in range(100)]
        statuses = {report(node, f"h{number}", sources=large).status for number in range(45)}
        self.assertEqual(statuses, {202, 429})
        self.assert_response(report(node, sources=FAILING), 202)
        self.until(lambda: len(node.alerts()), equals=50)


class ClusterTests(HealthTest):
    def test_one_message_for_a_failure_and_one_for_its_end(self):
        receivers = {"chats": [{"name": "team", "url": self.chat.url}]}
        self.settings["ruler.receivers_file"] = self.write("receivers.yaml", receivers)
        self.settings["limits.reject_old_samples"] = "true"
        nodes = [self.start(name) for name in "ab"]
        self.until(lambda: all(node.metric("sigyn_nodes") == 2 for node in nodes))
        for node in nodes:
            report(node, sources=FAILING).checked("the report")
            node.push([(time.time_ns(), {"app": "shop"}, "new"), (1, {"app": "shop"}, "old")])
        self.until(lambda: self.chat.count("Source files on web is failing: /srv/a.log: denied"))
        before = services(nodes[0])
        self.assertEqual(rejections(before["shop"]), {"greater_than_max_sample_age": 2})
        # A message is repeated if its node stops before the receiver has responded.
        self.until(lambda: [waiting_messages(node) for node in nodes], equals=[0, 0])
        for node in nodes:
            node.stop()
            self.assertFalse((node.data / "self-alerts.json").exists())
            node.start()
            self.assertEqual(services(node), before)

        # A restarted agent knows nothing yet.
        report(nodes[0], version="2", sources=[FILES]).checked("the report")
        self.until(lambda: agents(nodes[1])["web"]["version"], equals="2")
        self.assertEqual(agents(nodes[1])["web"]["sources"][0]["failures"], [FAILURE])
        self.assertEqual(self.chat.count("SigynSourceFailing"), 1)
        report(nodes[1], sources=[FILES | {"passed": ["read"]}]).checked("the report")
        self.until(lambda: not any(hosts(node, "SigynSourceFailing") for node in nodes))
        self.until(lambda: self.chat.count("SigynSourceFailing"), equals=2)
