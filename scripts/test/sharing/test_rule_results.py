"""Who sees and silences the alerts, history and series of rules (decision 0100)."""

import json
import time
from typing import Any

from client import LOKI, SECOND, SIGYN
from listener import Receiver
from server_process import Response
from sharing.users import SharingTest, User

EDITOR = ["read", "rules"]
HISTORY = '{__alert__=~".+"}'
SERIES = '{__metric__=~".+"}'
LINES = 'count_over_time({service_name=~".+"} [1h])'
BY_SERVICE = f"sum by (service_name) ({LINES})"


class RuleResultTest(SharingTest):
    def setUp(self) -> None:
        super().setUp()
        self.hook = self.closing(Receiver())
        self.set_credentials(
            shop={"rights": EDITOR, "selectors": ['{service_name="shop"}']},
            web={"rights": EDITOR, "selectors": ['{team="web"}']},
            developer={"rights": [*EDITOR, "push"], "selectors": ['{env!="prod"}']},
            contractor={"rights": EDITOR, "selectors": ['{env="dev", secret!="true"}']},
            janitor={"rights": ["admin"], "selectors": ['{env!="prod"}']},
            operator={"rights": ["admin"]},
        )
        hooks = [
            {"name": f"of-{name}", "url": self.hook.url + name, "tenants": [name]} for name in "ab"
        ]
        self.receivers = self.write("receivers.yaml", {"webhooks": hooks})
        self.start()

    def start(self) -> None:
        self.server = self.node(
            ruler__receivers_file=self.receivers, ruler__batch_send_deadline="100ms"
        )
        self.admin = User(self.server, tenant="a")

    def user(self, name: str) -> User:
        return User(self.server, name)

    def log(self, service: str, line: str = "ERROR cannot pay", **labels: str) -> None:
        self.admin.push_line(line, SECOND, service_name=service, **labels).checked("the push")

    def load(self, name: str, *rules: dict[str, Any], user: str = "admin") -> Response:
        group = {"name": name, "interval": "1s", "rules": rules}
        return User(self.server, user, "a").send("POST", LOKI + "rules/test", group)

    def silence(self, user: str, matchers: str, **more: str) -> Response:
        silence = {"matchers": matchers, "duration": "1h", "comment": "maintenance"} | more
        return User(self.server, user, "a").send("POST", SIGYN + "silences", silence)

    def states(self, client: User) -> dict[str, str]:
        """Returns the state of each alert, by its name and service."""
        return {
            " ".join(alert["labels"].get(name, "-") for name in ("alertname", "service_name")): (
                alert["state"]
            )
            for alert in client.get(SIGYN + "alerts")["alerts"]
        }

    def values(self, client: User, query: str, label: str) -> list[str]:
        return sorted({entry.labels.get(label, "-") for entry in client.entries(query)})

    def paged(self) -> list[str]:
        alerts = [alert for body in self.hook.bodies("a") for alert in body["alerts"]]
        return sorted({alert["labels"]["service_name"] for alert in alerts})

    def test_a_sender_cannot_push_into_the_series_of_a_wider_rule(self) -> None:
        self.load("series", {"record": "lines", "expr": BY_SERVICE}).checked("the group")
        for name, status in ("lines", 403), ("other", 204):
            push = self.user("developer").push_line("value=9", SECOND, __metric__=name, app="x")
            self.assertEqual(push.status, status)

    def test_a_team_silences_by_the_labels_of_a_rule_before_it_fires(self) -> None:
        rule = {"alert": "Outage", "expr": BY_SERVICE, "labels": {"severity": "page"}}
        self.load("pages", rule).checked("the group")
        self.assertEqual(self.silence("shop", '{severity="page"}').status, 200)
        self.assertEqual(self.silence("shop", '{severity="ticket"}').status, 403)
        self.assertIs(self.user("shop").get(SIGYN + "silences")["restricted"], True)

    def test_an_editor_without_production_silences_only_other_environments(self) -> None:
        self.silence("developer", '{service_name=~"shop|mail", env!="prod"}').checked("the silence")
        self.server.stop()
        self.start()
        self.log("shop", env="prod")
        self.log("mail", env="dev")
        by_environment = f"sum by (service_name, env) ({LINES})"
        own = 'sum by (service_name) (count_over_time({service_name="mail", env="dev"} [1h]))'
        self.load(
            "outages",
            {"alert": "Shop", "expr": BY_SERVICE.replace('=~".+"', '="shop"')},
            {"alert": "Each", "expr": by_environment},
            {"alert": "Mail", "expr": own},
        ).checked("the group")
        expected = {"Shop shop": "firing", "Each shop": "firing"}
        expected |= {"Each mail": "silenced", "Mail mail": "silenced"}
        self.until(lambda: self.states(self.admin), equals=expected)
        self.until(lambda: len(self.hook.bodies("a")), equals=2)
        self.assertEqual(self.paged(), ["shop"])

    def test_history_and_series_show_nothing_of_hidden_streams(self) -> None:
        self.log("shop", "user=ann", env="dev")
        self.log("vault", "user=customer-7", env="dev", secret="true")
        parsed = 'count_over_time({env="dev"} | logfmt [1h])'
        wide = f"sum by (env, user) ({parsed})"
        narrow = f"sum by (secret, user) ({parsed})"
        self.load(
            "logins",
            {"alert": "Wide", "expr": wide},
            {"alert": "Narrow", "expr": narrow},
            {"record": "wide", "expr": wide},
            {"record": "narrow", "expr": narrow},
        ).checked("the group")
        self.until(lambda: len(self.admin.get(LOKI + "series", match=SERIES)["data"]), equals=4)
        self.until(lambda: len(self.admin.entries(HISTORY)), equals=4)
        self.admin.send("DELETE", LOKI + "rules/test").checked("the removal")
        self.until(lambda: len(self.admin.entries(HISTORY)), equals=8)

        contractor = self.user("contractor")
        for _ in range(2):
            self.assertEqual(self.values(contractor, HISTORY, "alertname"), ["Narrow"])
            self.assertEqual(self.values(contractor, SERIES, "__metric__"), ["narrow"])
            self.assertEqual(contractor.get(LOKI + "index/stats", query=HISTORY)["entries"], 2)
            for selector in HISTORY, SERIES:
                for route in "query_range", "series", "label/user/values", "index/volume":
                    text = contractor.send(
                        "GET", LOKI + route, query=selector, match=selector, targetLabels="user"
                    ).text
                    self.assertIn("ann", text, route)
                    self.assertNotIn("customer-7", text, route)
            self.admin.flush()

    def test_a_rule_over_results_inherits_their_sources(self) -> None:
        self.log("shop", team="web")
        self.log("payroll", team="people")
        self.load(
            "series",
            {"record": "own", "expr": f"sum by (team) ({LINES})"},
            {"record": "routed", "expr": f"sum({LINES})", "labels": {"team": "web"}},
        ).checked("the group")
        rules = [
            {"alert": name, "expr": f'count_over_time({{__metric__="{name}", team="web"}} [1h])'}
            for name in ("own", "routed")
        ]
        self.load("team", *rules, user="web").checked("the team's group")
        self.until(lambda: len(self.admin.alerts()), equals=2)
        self.assertEqual([alert["alertname"] for alert in self.user("web").alerts()], ["own"])
        history = {"alert": "A", "expr": 'count_over_time({__alert__=~".+", env!="prod"} [1h])'}
        self.assert_response(self.load("history", history, user="developer"), 403)

    def test_a_field_or_a_label_of_the_rule_does_not_make_an_alert_a_teams(self) -> None:
        self.log("shop", team="web")
        self.log("payroll", "team=web")
        self.log("ledger", team="people")
        parsed = 'count_over_time({service_name=~".+"} | logfmt [1h])'
        by_team = f"sum by (service_name, team) ({LINES})"
        self.load(
            "teams",
            {"alert": "Field", "expr": f"sum by (team) ({parsed})"},
            {"alert": "Label", "expr": by_team},
            {"alert": "Routed", "expr": by_team, "labels": {"team": "web"}},
        ).checked("the group")
        self.until(lambda: len(self.admin.entries(HISTORY)), equals=8)
        web = self.user("web")
        self.assertEqual(self.states(web), {"Label shop": "firing", "Routed shop": "firing"})
        self.assertEqual(self.values(web, HISTORY, "service_name"), ["shop"])

    def test_a_team_sees_and_silences_its_alert_of_a_rule_over_all_services(self) -> None:
        self.log("shop")
        self.log("payroll")
        rule = {"alert": "Outage", "search": "is:error", "by": "service", "above": 0}
        self.load("outages", rule, {"alert": "Total", "expr": f"sum({LINES})"}).checked("the group")
        self.until(lambda: len(self.admin.entries(HISTORY)), equals=3)
        shop = self.user("shop")
        self.assertEqual(self.states(shop), {"Outage shop": "firing"})
        overview = shop.get(SIGYN + "alerts")
        (listed,) = overview["rules"]
        self.assertEqual((listed["name"], listed["state"]), ("Outage", "firing"))
        self.assertTrue(overview["restricted"] and listed["partial"] and listed["readOnly"])
        self.assertEqual(shop.get(SIGYN + "alerts/count")["firing"], 1)
        self.assertNotIn("payroll", shop.send("GET", "/prometheus/api/v1/rules").text)
        place = {"namespace": "test", "group": "outages", "labels": '{service_name="shop"}'}
        cause = shop.get(SIGYN + "alerts/cause", name="Outage", **place)
        self.assertIn("cannot pay", cause["quote"]["headline"])
        self.assert_response(shop.send("GET", SIGYN + "alerts/cause", name="Total", **place), 404)
        self.assert_response(self.load("outages", rule, user="shop"), 403)
        token = shop.headers["Authorization"].removeprefix("Bearer ")
        for flags in [], ["--history"]:
            result = self.run_program(
                "logq", "alerts", *flags, status=0, LOKI_ADDR=shop.url, LOKI_BEARER_TOKEN=token
            )
            self.assertIn("Outage", result.stdout)
            self.assertIn("may be firing", result.stderr)

        for matchers in '{alertname="Total"}', '{alertname="Outage", service_name="payroll"}':
            self.assert_response(self.silence("shop", matchers), 403)
        added = self.silence("shop", '{alertname="Outage"}').checked("the silence")
        # An administrator who extends it does not widen it.
        identifier = json.loads(added)["silenceID"]
        self.silence("admin", '{alertname="Outage"}', id=identifier).checked("the edit")
        expected = {"Outage shop": "silenced", "Outage payroll": "firing", "Total -": "firing"}
        self.assertEqual(self.states(self.admin), expected)
        self.assertEqual(self.user("web").get(SIGYN + "silences")["silences"], [])

    def test_a_team_mutes_its_errors_of_the_rule_over_all_services(self) -> None:
        self.log("shop", "ERROR cannot start")
        rule = {"alert": "NewError", "expr": 'new_errors({service_name=~".+"} [1h])'}
        self.load("errors", rule).checked("the group")
        self.until(lambda: not self.admin.get(SIGYN + "errors/notifications")["learning"])
        self.silence("shop", '{alertname="NewError"}').checked("the silence")
        self.log("shop", "ERROR the basket is lost")
        self.log("payroll", "ERROR the salary is lost")
        self.until(self.paged, equals=["payroll"])
        self.until(lambda: self.states(self.user("shop")), equals={"NewError shop": "silenced"})

    def test_a_restricted_editor_cannot_replace_the_series_of_another_rule(self) -> None:
        self.load("all", {"record": "lines", "expr": BY_SERVICE}).checked("the group")
        own = 'sum by (service_name, env) (count_over_time({job="x", env!="prod"} [1h]))'
        response = self.load("own", {"record": "lines", "expr": own}, user="developer")
        self.assert_response(response, 403, "choose another name")
        self.load("own", {"record": "other", "expr": own}, user="developer").checked("the group")

    def test_results_without_a_recorded_source_are_visible_where_that_is_evident(self) -> None:
        """The server records no source for a backfill, as releases up to 0.7.0 did for no result."""
        routed = {"record": "routed", "expr": f"sum({LINES})", "labels": {"service_name": "shop"}}
        self.load("series", {"record": "lines", "expr": BY_SERVICE}, routed).checked("the group")
        now = time.time_ns() - SECOND
        samples = [
            (now, {"__metric__": name, "service_name": "shop"}, "value=1")
            for name in ("lines", "routed", "removed")
        ]
        self.admin.push(samples, {"X-Sigyn-Backfill": "1"}).checked("the backfill")
        self.admin.push([(now, {"__metric__": "pushed"}, "value=1")]).checked("the push")
        self.assertEqual(self.values(self.user("shop"), SERIES, "__metric__"), ["lines", "removed"])
        self.assertEqual(self.values(self.user("developer"), SERIES, "__metric__"), ["pushed"])

    def test_a_negative_selector_deletes_no_results_that_lack_its_label(self) -> None:
        for query, status in (HISTORY, 403), ('{__alert__=~".+", env="dev"}', 204):
            response = self.user("janitor").send(
                "POST", LOKI + "delete", query=query, start=int(time.time()) - 60
            )
            self.assert_response(response, status)

    def test_metrics_name_only_the_receivers_of_the_readers_tenants(self) -> None:
        self.assertIn("of-b", self.admin.send("GET", "/metrics").text)
        metrics = self.user("operator").send("GET", "/metrics").text
        self.assertIn("of-a", metrics)
        self.assertNotIn("of-b", metrics)
