"""Selectors, the policy header and the lookback: for pushes, deletes, rules and long responses."""

import http.client
import json
import time

from client import HOUR, LOKI, MINUTE, SECOND, SIGYN
from sharing.users import EVERYTHING, SharingTest, User, policy_header, token_digest

SHOP = {"rights": ["admin"], "selectors": ['{app="shop"}']}


class AccessTest(SharingTest):
    def start(self, **credentials):
        self.set_credentials(**credentials)
        self.server = self.node(deletes__cancel_period="1h")
        self.admin = User(self.server, tenant="a")
        for app in ("shop", "auth"):
            self.admin.push_line(f"of {app}", app=app).checked("the push")

    def test_the_header_can_only_narrow(self):
        self.start(shop=SHOP)
        for name, selectors, expected in [
            ("admin", ['{app="auth"}'], ["of auth"]),
            ("shop", [EVERYTHING], ["of shop"]),
            ("shop", ['{app="auth"}'], []),
            ("admin", ['{app="auth"}', '{app!="auth"}'], ["of shop", "of auth"]),
        ]:
            self.assertEqual(User(self.server, name, "a", policy_header("a", selectors)).lines(), expected, (name, selectors))
        self.assert_response(self.admin.send("GET", LOKI + "labels", headers=policy_header("b", ['{app="auth"}'])), 400, "not for `b`")
        User(self.server, tenant="b").push_line("of b", app="auth").checked("the push")
        usage = User(self.server, headers=policy_header("a", ['{app="auth"}'])).get(SIGYN + "usage")
        self.assertEqual(([(row["tenant"], row["lines"]) for row in usage["rows"]], usage["tenants"]), ([("a", 1)], []))
        for value in [
            "a",
            "a:",
            "a:%7B",
            "a:%zz",
            "a:app",
            "a:%7Bapp%3D~%22(%22%7D",
            ":%7Bapp%3D%22x%22%7D",
            "a :%7Bapp%3D%22x%22%7D",
            "*:%7Bapp%3D%22x%22%7D",
            "a:%7Bapp%3D%22x%22%7D%7C%3D%22y%22",
        ]:
            self.assert_response(
                self.admin.send("GET", LOKI + "labels", headers={"X-Prom-Label-Policy": value}), 400, "X-Prom-Label-Policy"
            )

    def test_the_header_needs_neither_credentials_nor_tenants(self):
        server = self.serve()
        for app in ("shop", "auth"):
            User(server).push_line(f"of {app}", app=app).checked("the push")
        self.assertEqual(User(server, headers=policy_header("fake", ['{app="shop"}'])).lines(), ["of shop"])
        self.assertEqual(User(server, tenant="team", headers=policy_header("team", ['{app="shop"}'])).lines(), ["of shop"])

    def test_a_token_that_two_credentials_share_is_refused(self):
        self.start(contractor={}, other={})
        contractor = User(self.server, "contractor")
        self.set_credentials(contractor={}, other={}, operator={"rights": ["admin"], "token_sha256": token_digest("contractor")})
        self.until(lambda: contractor.send("GET", SIGYN + "session").status, equals=401)
        self.assertEqual(len(User(self.server, "other").lines()), 2)
        for command in ("check", "doctor"):
            result = self.run_program(
                "sigyn", command, status=1, SIGYN_AUTH_ENABLED="true", SIGYN_AUTH_CREDENTIALS_FILE=str(self.directory / "credentials.yaml")
            )
            self.assertIn("the same token_sha256 as at", result.stdout + result.stderr)
        self.set_credentials(contractor={})
        self.until(lambda: contractor.send("GET", SIGYN + "session").status, equals=200)

    def test_pushes_are_limited_to_the_streams(self):
        self.start(shop=SHOP, service={"rights": ["push"], "selectors": ['{service_name="shop"}']})
        shop, now = User(self.server, "shop"), time.time_ns()
        self.assert_response(shop.push([(now, {"app": "shop"}, "new own"), (now, {"app": "auth"}, "new forged")]), 403, 'app="auth"')
        legacy = {
            "streams": [{"labels": '{app="auth"}', "entries": [{"ts": time.strftime("%FT%TZ", time.gmtime()), "line": "new legacy"}]}]
        }
        self.assert_response(shop.send("POST", "/api/prom/push", legacy), 403)
        resources = [
            {
                "resource": {"attributes": [{"key": "service.name", "value": {"stringValue": name}}]},
                "scopeLogs": [{"logRecords": [{"timeUnixNano": str(now + 1), "body": {"stringValue": f"new otlp {name}"}}]}],
            }
            for name in ("shop", "auth")
        ]
        self.assert_response(
            User(self.server, "service").send("POST", "/otlp/v1/logs", {"resourceLogs": resources}), 200, '"rejectedLogRecords":"1"'
        )
        self.assertEqual(self.admin.lines('{service_name=~".+"} |= "new"'), ["new own", "new otlp shop"])

    def test_deletes_are_limited_to_the_streams(self):
        self.start(shop=SHOP, two={"rights": ["admin"], "selectors": ['{env="dev"}', '{app="shop"}']})
        shop, times = User(self.server, "shop"), {"start": 0, "end": time.time_ns()}
        self.assert_response(shop.send("POST", SIGYN + "delete", query='{app="auth"}', **times), 403)
        self.assert_response(
            User(self.server, "two").send("POST", SIGYN + "delete", query=EVERYTHING, **times), 403, "needs the matchers"
        )
        self.assert_response(shop.send("POST", SIGYN + "delete", query=EVERYTHING, **times), 204)
        self.assertEqual(self.admin.lines(), ["of auth"])
        self.admin.send("POST", SIGYN + "delete", query='{app="auth"}', **times).checked("the delete request")
        own, foreign = (request["request_id"] for request in self.admin.get(LOKI + "delete"))
        self.assertEqual([request["request_id"] for request in shop.get(LOKI + "delete")], [own])
        self.assert_response(shop.send("DELETE", LOKI + "delete", request_id=foreign), 404)
        self.assert_response(shop.send("DELETE", LOKI + "delete", request_id=own), 204)
        self.assertEqual(self.admin.lines(), ["of shop"])

    def test_redactions_are_limited_to_the_streams(self):
        self.start(shop=SHOP)
        shop, request = User(self.server, "shop"), {"text": "of", "start": 0, "end": time.time_ns()}
        self.assert_response(shop.send("POST", SIGYN + "redact", selector='{app="auth"}', **request), 403)
        self.assert_response(shop.send("POST", SIGYN + "redact/preview", selector=EVERYTHING, **request), 200, '"maskedLines":1,')
        self.assert_response(shop.send("POST", SIGYN + "redact", selector=EVERYTHING, **request), 200)
        self.assertCountEqual(self.admin.lines(), ["of auth", "[REDACTED] shop"])
        self.admin.send("POST", SIGYN + "redact", selector='{app="auth"}', **request).checked("the redaction")
        self.assertEqual(len(shop.get(LOKI + "delete")), 1)

    def test_rules_and_silences_reach_no_other_streams(self):
        self.start(shop=SHOP | {"max_query_lookback": "2h"})
        shop, own = User(self.server, "shop"), 'count_over_time({app="shop"}[1h])'
        self.admin.set_group("theirs", f"count_over_time({EVERYTHING}[1h])").checked("the rule")
        for expression in [
            f"count_over_time({EVERYTHING}[1h])",
            own + ' or count_over_time({app="auth"}[1h])',
            own.replace("1h", "3h"),
            own.replace("]", "] offset 2h"),
        ]:
            self.assert_response(shop.set_group("own", expression), 403)
        template = '{{ query "count_over_time({app=`auth`}[1h])" | first | value }}'
        self.assert_response(shop.set_group("own", own, annotations={"summary": template}), 403)
        self.assert_response(shop.set_group("theirs", own), 403, "choose another name")
        self.assert_response(shop.set_group("own", own), 202)
        for path in ("rules/theirs", "rules/theirs/group"):
            shop.send("DELETE", LOKI + path)
        self.until(lambda: sorted(alert["app"] for alert in self.admin.alerts()), equals=["auth", "shop", "shop"])
        self.assertEqual([alert["app"] for alert in shop.alerts()], ["shop", "shop"])

        def silence(client, matchers, **more):
            return client.send("POST", SIGYN + "silences", {"matchers": matchers, "duration": "1h", "comment": "c"} | more)

        foreign = json.loads(silence(self.admin, '{app="auth"}').body)["silenceID"]
        self.assert_response(silence(shop, '{alertname="Seen", app="auth"}'), 403)
        self.assert_response(silence(shop, '{app="shop"}', id=foreign), 404)
        self.assert_response(shop.send("DELETE", SIGYN + "silences/" + foreign), 404)
        self.assert_response(silence(shop, '{app="shop"}'), 200)
        self.assertEqual([one["matchingAlerts"] for one in shop.get(SIGYN + "silences")["silences"]], [2])

    def test_nothing_reads_past_the_lookback(self):
        self.set_overrides(b={"max_query_lookback": "1h"})
        self.start(recent={"max_query_lookback": "1h"}, other={"tenants": ["b"]})
        now = time.time_ns()
        for tenant, name in (("a", "recent"), ("b", "other")):
            writer, reader = User(self.server, tenant=tenant), User(self.server, name)
            writer.push(
                [
                    (now - 3 * HOUR, {"job": "x"}, "ancient"),
                    (now - 3 * HOUR, {"job": "ancient"}, "ancient"),
                    (now - 5 * MINUTE, {"job": "x"}, "new"),
                ]
            ).checked("the push")
            for is_flushed in (False, True):
                if is_flushed:
                    writer.flush()
                for query, expected in [("[6h]", 1), ("[1h] offset 150m", 0)]:
                    query = f'sum(count_over_time({{job=~".+"}}{query}))'
                    # Fills the caches with the old lines, where the tenant may read them.
                    writer.number(query)
                    self.assertEqual(reader.number(query), expected, query)
                group = json.dumps({"name": "g", "rules": [{"alert": "A", "expr": 'count_over_time({job=~".+"}[6h])'}]})
                for path in [
                    LOKI + route for route in ("query_range", "label/job/values", "series", "index/volume", "patterns", "compare")
                ] + [SIGYN + route for route in ("export", "backtest", "usage", "usage/patterns")]:
                    response = reader.send("GET", path, query='{job=~".+"}', since="6h", group=group, by="job", base_query='{job=~".*x.*"}')
                    self.assertEqual(response.status, 200, f"{path}: {response}")
                    self.assertNotIn("ancient", response.text, path)
                tail = self.closing(reader.tail(query='{job=~".+"}', start=now - 6 * HOUR))
                self.until(lambda tail=tail: list(tail.lines()), equals=["new"])

    def test_a_tail_hides_late_lines_beyond_the_lookback(self):
        self.start(recent={"max_query_lookback": "1h"})
        tail = self.closing(User(self.server, "recent").tail(query='{app="late"}'))
        for line, age in (("ancient", 3 * HOUR), ("new", 0)):
            self.admin.push_line(line, age, app="late").checked("the push")
        self.until(lambda: list(tail.lines()), equals=["new"])

    def test_an_export_ends_with_its_credential(self):
        self.start(reader={})
        now, count = time.time_ns(), 30_000
        for start in range(0, count, 5000):
            self.admin.push([(now - index, {"app": "bulk"}, "x" * 800) for index in range(start, start + 5000)]).checked("the push")
        reader = User(self.server, "reader")
        connection = http.client.HTTPConnection(reader.url.removeprefix("http://"))
        self.addCleanup(connection.close)
        connection.request("GET", SIGYN + "export?query=%7Bapp%3D%22bulk%22%7D", headers=reader.headers)
        # The server waits, because nothing reads the body.
        response = connection.getresponse()
        self.set_credentials()
        self.until(lambda: reader.send("GET", LOKI + "labels").status, equals=401)
        with self.assertRaises(http.client.IncompleteRead) as raised:
            response.read()
        lines = raised.exception.partial.splitlines()
        self.assertEqual(json.loads(lines[-1])["status"], 401)
        self.assertLess(len(lines), count)

    def test_a_tail_ends_with_its_credential(self):
        self.start(revoked={}, narrowed={}, demoted={}, kept={})
        tails = {name: User(self.server, name).tail(query=EVERYTHING) for name in ("revoked", "narrowed", "demoted", "kept")}
        self.set_credentials(narrowed={"selectors": ['{app="shop"}']}, demoted={"rights": ["push"]}, kept={})
        self.until(lambda: User(self.server, "revoked").send("GET", LOKI + "labels").status, equals=401)
        self.admin.push_line("afterwards", age=-SECOND, app="auth").checked("the push")
        kept = tails.pop("kept")
        self.addCleanup(kept.close)
        self.until(lambda: kept.lines()["afterwards"], equals=1)
        for name, tail in tails.items():
            self.addCleanup(tail.close)
            self.until(tail.ended.is_set)
            self.assertEqual((tail.close_frame[0], tail.lines()["afterwards"]), (1008, 0), name)

    def test_the_session_describes_the_credential(self):
        self.start(shop={"selectors": ['{app="shop"}'], "max_query_lookback": "1h"})
        session = User(self.server, "shop").get(SIGYN + "session")
        self.assertEqual(
            session,
            {
                "multiTenant": True,
                "tenants": ["a"],
                "name": "shop",
                "permissions": ["read"],
                "selectors": ['{app="shop"}'],
                "maxQueryLookbackSeconds": 3600,
                "expires": None,
                "manages": False,
                "changesPassword": False,
                "audit": False,
            },
        )
