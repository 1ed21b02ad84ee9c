"""The health of services, seen errors and volume settings, with credentials and in a cluster."""

import json
import time

from client import DAY, HOUR, MINUTE, SIGYN
from monitoring.service_logs import ORDERS, SEARCH, company, request
from sharing.users import SharingTest, User

HEALTH, DEPLOYMENTS = SIGYN + "services/health", SIGYN + "services/deployments"
SETTINGS, RULES = SIGYN + "volume_settings", SIGYN + "ingest_rules"
DROP = {"name": "probes", "action": "drop", "selector": '{app="shop"} |= "probe"'}


def states(client, **more):
    services = client.get(HEALTH, since="24h", **more)["services"]
    return [(each["name"], each["environment"], each["state"]) for each in services]


def error_states(client, **more):
    groups = client.get(SIGYN + "errors", since="24h", state="open", earlier="true", **more)
    return {group["term"]: group["state"] for group in groups["groups"]}


class ServicesTest(SharingTest):
    def filled(self, node):
        self.now = time.time_ns()
        client = User(node, tenant="a")
        client.push(company(self.now)).checked("the push")
        return client

    def test_the_worst_comes_first_before_and_after_a_flush(self):
        client = self.filled(self.node())
        for _ in range(2):
            found = states(client)
            worst = [("api", "production", "failing"), ("mailer", "production", "stopped")]
            self.assertEqual(found[:2], worst)
            self.assertEqual({state for *_, state in found[2:]}, {"ok"})
            self.assertCountEqual([name for name, *_ in found[2:]], ["api", "catalog", "edge"])
            client.flush()

    def test_the_figures_equal_those_of_stats_also_after_a_delete(self):
        client = self.filled(self.node())
        client.flush()
        for _ in range(2):
            health = client.get(HEALTH, since="24h")
            asked = {"start": health["start"], "end": health["end"]}
            for service in (each for each in health["services"] if each["outcomes"]):
                measures = "count(), count(is:failed OR is:abandoned)"
                query = f"{service['search']} is:outcome -is:probe | stats {measures}"
                [row] = client.get(SIGYN + "stats", query=query, **asked)["rows"]
                self.assertEqual([service["outcomes"], service["failures"]], row["values"], query)
                self.assertEqual(sum(service["failureSteps"]), service["failures"])
            erased = {"query": '{service="api"} |= "status=500"', "start": 0, "end": self.now}
            client.send("POST", SIGYN + "delete", **erased).checked("the delete")
        self.assertEqual({each["failures"] for each in health["services"]}, {0})

    def test_routes_say_since_when_they_are_worse(self):
        client = self.filled(self.node())
        for labels, name, kind, minutes in (
            ('{service_name="catalog"}', SEARCH, "slower", 30),
            ('{service_name="api", env="production"}', ORDERS, "failing", 20),
        ):
            [service] = client.get(HEALTH, since="3h", service=labels)["services"]
            worse = [each for each in service["operations"] if each["slower"] or each["failing"]]
            self.assertEqual([each["name"] for each in worse], [name])
            change = worse[0][kind]
            self.assertIsNone(change["end"])
            since = self.now - int(change["start"])
            self.assertAlmostEqual(since, minutes * MINUTE, delta=5 * MINUTE)

    def test_an_alert_about_all_environments_marks_only_the_failing_one(self):
        client = self.filled(self.node())
        counting = 'sum by (service_name) (count_over_time({service_name="api"}[1h]))'
        client.set_group("shop", counting, labels={"severity": "page"}).checked("the rule")
        self.until(client.alerts)
        for environment, state in ("production", "failing"), ("staging", "ok"):
            labels = f'{{service_name="api", env="{environment}"}}'
            self.assertEqual(states(client, service=labels), [("api", environment, state)])
            self.assertIn(("api", environment, state), states(client))

    def test_two_spikes_are_no_lasting_slowness(self):
        client, now = User(self.node(), tenant="a"), time.time_ns()
        spikes = [now - hours * HOUR + step for hours in (1, 4) for step in range(40)]
        lines = [(at, request("/pay", took="900ms")) for at in spikes]
        lines += [(now - step * 15 * MINUTE, request("/pay")) for step in range(90)]
        client.push([(at, {"service": "till"}, text) for at, text in lines]).checked("the push")
        [service] = client.get(HEALTH, since="24h", service='{service_name="till"}')["services"]
        slower = service["operations"][0]["slower"]
        self.assertLess(int(slower["end"]) - int(slower["start"]), HOUR)

    def test_deployments_have_the_outcomes_around_them(self):
        client = self.filled(self.node())
        api, catalog = client.get(DEPLOYMENTS, since="24h")["deployments"]
        [detailed] = client.get(DEPLOYMENTS, service='{service_name="api"}')["deployments"]
        self.assertEqual([detailed["previousVersion"], api["version"]], ["1.0.0", "2.0.0"])
        self.assertEqual(api["before"]["failures"], 0)
        self.assertAlmostEqual(api["after"]["failureRate"], 0.25, delta=0.02)
        self.assertEqual([catalog["version"], catalog["after"]["failures"]], ["8", 0])

    def test_lines_that_resemble_starts_hide_no_deployment(self):
        node = self.node()
        client = self.filled(node)
        texts = {"chatty": "listening on queue 1", "db": "Is the server running on that host?"}
        for name, text in texts.items():
            lines = [(self.now - at, {"service": name}, text) for at in range(1500)]
            client.push(lines).checked("the push")
        rails = [(self.now - at, {"service": "node"}, 'Started GET "/"') for at in range(1500)]
        client.push(
            [*rails, (self.now - 3 * HOUR, {"service": "node"}, "Starting gunicorn 21.2.0")]
        )
        found = client.get(DEPLOYMENTS, since="24h")
        self.assertEqual(
            [each["name"] for each in found["deployments"]], ["chatty", "api", "catalog", "node"]
        )
        self.assertEqual(found["deployments"][-1].get("version", ""), "")
        client.flush()
        flushed = client.get(DEPLOYMENTS, since="24h")
        # A summary rounds the durations around a deployment.
        for each in found["deployments"] + flushed["deployments"]:
            each.update(before=None, after=None)
        self.assertEqual(flushed, found)

    def test_readers_and_tenants_see_only_their_services(self):
        self.set_credentials(tester={"selectors": ['{env="staging"}']})
        node = self.node()
        self.filled(node).flush()
        tester = User(node, "tester")
        self.assertEqual(states(tester), [("api", "staging", "ok")])
        self.assertEqual(tester.get(DEPLOYMENTS, since="24h")["deployments"], [])
        detail = tester.get(HEALTH, since="24h", service='{service_name="api"}')
        self.assertNotIn("production", json.dumps(detail))
        self.assert_response(tester.send("GET", HEALTH, service='{service_name="catalog"}'), 404)
        other = User(node, tenant="b")
        self.assertEqual(states(other), [])
        self.assertEqual(other.get(DEPLOYMENTS, since="24h")["deployments"], [])

    def test_each_node_has_the_same_services(self):
        first, second = self.cluster(2)
        self.assertEqual(states(self.filled(first)), states(User(second, tenant="a")))

    def test_logq_lists_the_same(self):
        self.has_tenants = False
        self.set_credentials()
        client = User(self.node())
        client.push(company(time.time_ns())).checked("the push")
        token = client.headers["Authorization"].split()[1]
        output = self.run_program("logq", "services", "--addr", client.url, "--bearer-token", token)
        self.assertRegex(output.stdout, r"(?s)api +.*failing.*mailer +.*stopped")

    def test_an_error_is_open_and_new_until_somebody_looks(self):
        self.set_credentials(reader={})
        node = self.node()
        admin, reader, other = User(node, tenant="a"), User(node, "reader"), User(node, tenant="b")
        line = (time.time_ns() - 2 * DAY - 2 * HOUR, {"service": "shop"}, "ERROR the till is down")
        for client in admin, other:
            client.push([line]).checked("the push")
        [(term, state)] = error_states(reader).items()
        self.assertEqual(state, "new")
        reader.send("POST", SIGYN + "errors/seen", group=term).checked("the view")
        node.stop(kill=True)
        node = self.node()
        self.assertEqual(error_states(User(node, tenant="a")), {term: "known"})
        self.assertEqual(error_states(User(node, tenant="b")), {term: "new"})


class VolumeSettingsTest(SharingTest):
    def push(self, client):
        lines = [(time.time_ns(), {"app": "shop"}, text) for text in ("probe", "order")]
        client.push(lines).checked("the push")

    def test_a_rule_drops_only_while_it_is_on_and_only_in_its_tenant(self):
        node = self.node()
        User(node, tenant="a").send("POST", RULES, **DROP).checked("the rule")
        node.stop(kill=True)
        node = self.node()
        own, other = User(node, tenant="a"), User(node, tenant="b")
        for client in own, other:
            self.push(client)
        self.assertEqual([own.lines(), sorted(other.lines())], [["order"], ["order", "probe"]])
        self.assertEqual(other.get(SETTINGS)["rules"], [])
        self.assertIn("probes", json.dumps(own.get(SIGYN + "pending_destruction")))
        own.send("POST", RULES + "/applied/probes", enabled="false").checked("the switch")
        self.assertNotIn("probes", json.dumps(own.get(SIGYN + "pending_destruction")))
        self.push(own)
        self.assertCountEqual(own.lines(), ["order", "order", "probe"])
        self.assertIn(RULES, [record.get("route") for record in User(node).audit()])
        self.until(lambda: "ingest rule probes" in json.dumps(User(node).audit()))

    def test_changes_need_an_administrator_and_pass_the_validation_of_files(self):
        self.set_credentials(editor={"rights": ["read", "rules"]}, own={"rights": ["admin"]})
        self.set_overrides(b={"retention_period": "90d"})
        node = self.node()
        for name in "editor", "own":
            self.assert_response(User(node, name).send("POST", RULES, **DROP), 403)
            self.assert_response(
                User(node, name).send("POST", SIGYN + "retention", period="7d"), 403
            )
        admin = User(node, tenant="a")
        for mistake in {"selector": "{"}, {"action": "sample", "rate": "7"}, {"name": ""}:
            self.assert_response(admin.send("POST", RULES, **DROP | mistake), 400)
        for period in "3m", "-1d", "soon", "9" * 30 + "d":
            self.assert_response(admin.send("POST", SIGYN + "retention", period=period), 400)
        response = User(node, tenant="b").send("POST", SIGYN + "retention", period="7d")
        self.assert_response(response, 409)

    def test_retention_applies_on_every_node(self):
        first, second = (User(node, tenant="a") for node in self.cluster(2))
        ages = {"old": 10 * DAY, "recent": HOUR}
        lines = [(time.time_ns() - age, {"app": "shop"}, text) for text, age in ages.items()]
        first.push(lines).checked("the push")
        first.flush()
        first.send("POST", SIGYN + "retention", period="7d").checked("the period")
        self.until(lambda: second.lines(since="20d"), equals=["recent"])
        self.assertEqual(second.get(SETTINGS)["retention"]["source"], "stored")
        self.assertIn("retention", json.dumps(second.get(SIGYN + "pending_destruction")))
