"""The audit log, and running queries."""

import base64
import concurrent.futures
import http.client
import time
from urllib.parse import urlencode, urlsplit

from client import LOKI, SIGYN
from erasure.search import files_below, holders
from sharing.users import EVERYTHING, TOKEN_PREFIX, SharingTest, User, policy_header, token_digest

AUDIT = '{service_name="sigyn-audit"}'


def pick(record, *names):
    return [record.get(name) for name in names]


class AuditTest(SharingTest):
    def test_a_query_is_recorded_with_its_claims_and_no_secret(self):
        self.set_credentials(reader={"selectors": ['{app="shop"}']})
        server = self.node()
        admin = User(server, tenant="a")
        admin.push_line("twelve bytes", app="shop").checked("the push")
        reader = User(server, "reader", headers={"X-Grafana-User": 'a", "identity": "b', "X-Dashboard-Uid": "d1", "X-Panel-Id": "7"})
        query = EVERYTHING + ' |= "bytes"'
        reader.lines(query)
        self.assert_response(reader.send("GET", LOKI + "query_range", query="{"), 400)
        self.assert_response(User(server, "unknown").send("GET", LOKI + "labels"), 401)
        good, bad = admin.audit('| json | identity="reader" | stage="finished"')
        self.assertEqual(
            pick(good, "tenant", "route", "query", "policy", "status", "claimed_user", "claimed_dashboard", "claimed_panel", "lines_read"),
            ["a", LOKI + "query_range", query, '{app="shop"}', 200, 'a", "identity": "b', "d1", "7", 1],
        )
        self.assertTrue(all(pick(good, "start", "end", "duration_ms", "bytes_read")), good)
        self.assertEqual(pick(good, "address", "lines_returned"), ["127.0.0.1", 1])
        self.assertEqual(pick(bad, "query", "status"), ["{", 400])
        server.stop()
        self.assertEqual(holders(TOKEN_PREFIX, files_below(self.directory)), [])

    def test_changes_survive_a_kill_at_their_response(self):
        self.set_credentials(editor={"rights": ["admin"]})
        server = self.node()
        editor = User(server, "editor")
        editor.set_group("space", f"count_over_time({EVERYTHING}[1m])").checked("the rule")
        editor.send("POST", SIGYN + "silences", {"matchers": '{app="x"}', "duration": "1h", "comment": "c"}).checked("the silence")
        editor.send("DELETE", LOKI + "rules/space/group").checked("the rule's removal")
        editor.send("POST", SIGYN + "delete", query='{app="shop"}', start=0, end=time.time_ns()).checked("the delete request")
        server.stop(kill=True)
        admin = User(self.node(), tenant="a")
        records = admin.audit('| json | identity="editor" | stage="finished"')
        self.assertEqual(
            [pick(record, "method", "status") for record in records], [["POST", 202], ["POST", 200], ["DELETE", 202], ["POST", 204]]
        )
        self.assertIn(EVERYTHING, records[0]["query"])
        self.assertEqual(pick(records[3], "query", "object"), ['{app="shop"}', admin.get(LOKI + "delete")[0]["request_id"]])

    def test_only_unrestricted_administrators_read_it_and_nobody_changes_it(self):
        everywhere = {"rights": ["admin"], "tenants": ["*"]}
        self.set_credentials(
            reader={"rights": ["read", "push", "rules"], "tenants": ["*"]},
            local={"rights": ["admin"]},
            shop=everywhere | {"selectors": ['{app="shop"}']},
            recent=everywhere | {"max_query_lookback": "1h"},
        )
        server = self.node(query__multi_tenant_queries_enabled="true")
        for name in ("reader", "local", "shop", "recent"):
            self.assert_response(User(server, name, "@audit").send("GET", LOKI + "query_range", query=AUDIT), 403)
            self.assertIn(User(server, name, "a|@audit").send("GET", LOKI + "query_range", query=AUDIT).status, (400, 401, 403))
            self.assertNotIn("@audit", User(server, name).send("GET", SIGYN + "usage").text)
        self.assert_response(User(server, tenant="@audit", headers=policy_header("a", [EVERYTHING])).send("GET", LOKI + "labels"), 403)
        auditor = User(server, tenant="@audit")
        self.assert_response(auditor.push_line("forged", service_name="sigyn-audit"), 403)
        self.assert_response(auditor.send("POST", SIGYN + "delete", query=AUDIT, start=0, end=time.time_ns()), 403)
        self.assert_response(auditor.send("POST", LOKI + "delete", query=AUDIT, start=1000000000), 403)
        self.assert_response(auditor.set_group("x", f"count_over_time({AUDIT}[1m])"), 403)
        self.assertIn("reader", [record.get("identity") for record in auditor.audit('| event="refusal"')])

    def test_a_flood_of_refusals_is_counted(self):
        server = self.node()
        for index in range(200):
            self.assert_response(User(server, f"guess-{index}").send("GET", LOKI + "labels"), 401)
        self.assertEqual([record["count"] for record in User(server).audit('| event="refusal"')], [1, 199])

    def test_refusals_are_told_apart_by_forwarded_address_and_tenant(self):
        server = self.node(audit__trusted_proxies="127.0.0.0/8")
        senders = [("192.0.2.1", "a"), ("192.0.2.2", "a"), ("192.0.2.2", "b")]
        for address, tenant in senders:
            client = User(server, "unknown", tenant, {"X-Forwarded-For": f"198.51.100.7, {address}"})
            self.assert_response(client.send("GET", LOKI + "labels"), 401)
        records = User(server).audit('| event="refusal"')
        self.assertEqual([pick(record, "address", "tenant", "count") for record in records], [[*sender, 1] for sender in senders])

    def test_refusals_are_told_apart_by_user_query_and_object(self):
        users = [{"user": name, "password_bcrypt": "$2y$04$" + letter * 53} for name, letter in [("first", "."), ("second", "e")]]
        tokens = [{"token": name, "token_sha256": token_digest(name)} for name in ("admin", "reader")]
        rights = [{"rights": ["admin" if entry.get("token") == "admin" else "read"], "tenants": ["*"]} for entry in users + tokens]
        self.write("credentials.yaml", {"credentials": [entry | more for entry, more in zip(users + tokens, rights)]})
        server = self.node(audit__redact_filters="true")
        for user in ("first", "second", "a-mistyped-password"):
            headers = {"Authorization": "Basic " + base64.b64encode(f"{user}:wrong".encode()).decode()}
            self.assert_response(User(server, headers=headers).send("GET", LOKI + "labels", query='{app="x"}'), 401)
        reader = User(server, "reader", "a")
        for name in "xy":
            self.assert_response(reader.send("POST", LOKI + "delete", query=f'{{app="{name}"}} |= "secret"'), 403)
            self.assert_response(reader.send("DELETE", LOKI + "delete", request_id=name), 403)
        records = User(server).audit('| event="refusal"')
        self.assertEqual([record.get("claimed_identity") or record.get("query") or record.get("object") for record in records],
                         ["first", "second", None, '{app="x"} |= "…"', "x", '{app="y"} |= "…"', "y"])

    def test_a_policy_cannot_apply_to_the_metrics(self):
        gateway = User(self.node(), tenant="a", headers=policy_header("a", [EVERYTHING]))
        self.assert_response(gateway.send("GET", "/metrics"), 400, "no policy can apply")

    def test_exports_and_tails_are_recorded_at_their_start_and_count_what_they_deliver(self):
        self.set_credentials(exporter={}, follower={})
        server = self.node()
        admin, now = User(server, tenant="a"), time.time_ns()
        admin.push([(now - index, {"app": "x"}, f"{index:04} {index % 2}") for index in range(1, 2001)]).checked("the push")
        User(server, "exporter").send("GET", SIGYN + "export", query='{app="x"} |= " 1"').checked("the export")
        tail = User(server, "follower").tail(query='{app="x"}', limit=3)
        admin.push_line("0000 0", age=0, app="x").checked("the push")
        self.until(lambda: tail.lines().total(), equals=4)
        tail.close()
        for name, lines in [("exporter", 1000), ("follower", 4)]:
            self.until(lambda name=name: len(admin.audit(f'| json | identity="{name}"')), equals=2)
            start, end = admin.audit(f'| json | identity="{name}"')
            self.assertEqual(pick(start, "stage", "id"), ["started", end["id"]])
            self.assertEqual(pick(end, "lines_read", "lines_returned", "bytes_read"), [lines, lines, 6 * lines])

    def test_a_response_that_is_read_slowly_is_recorded_before_its_end(self):
        self.set_credentials(reader={})
        server = self.node()
        admin, now = User(server, tenant="a"), time.time_ns()
        admin.push([(now - index, {"app": "x"}, "x") for index in range(1, 300)]).checked("the push")
        connection = http.client.HTTPConnection(urlsplit(server.url).netloc)
        self.addCleanup(connection.close)
        query = '{app="x"} | line_format `{{repeat 100000 "y"}}`'
        target = LOKI + "query_range?" + urlencode({"query": query, "limit": 300})
        connection.request("GET", target, headers=User(server, "reader").headers)
        self.until(lambda: [record["stage"] for record in admin.audit('| json | identity="reader"')], equals=["started"])

    def test_changes_of_credentials_are_recorded(self):
        self.set_credentials(kept={}, promoted={}, rotated={}, revoked={})
        server = self.node()
        admin = User(server)
        self.set_credentials(
            kept={}, promoted={"rights": ["read", "rules"]}, rotated={"token_sha256": token_digest("new")}, new={"token_sha256": "0" * 64}
        )

        def changes(stages):
            records = admin.audit('| event="credential" | json ' + stages)
            return [pick(record, "object", "change", "rights", "tenant", "reason") for record in records]

        expected = [
            ["new", "added", "read", "a", None],
            ["promoted", "changed", "read,rules", "a", None],
            ["revoked", "removed", "read", "a", None],
            ["rotated", "changed", "read", "a", "new secret"],
        ]
        self.until(lambda: changes('| change!="loaded"'), equals=expected)
        self.assertEqual([change[0] for change in changes('| change="loaded"')], ["admin", "kept", "promoted", "revoked", "rotated"])
        self.assertNotIn(token_digest("new"), str(admin.audit()))

    def test_changes_of_roles_are_recorded(self):
        def set_roles(*rights):
            self.write("roles.yaml", {"roles": [{"claims": {"groups": "sre"}, "rights": [right], "tenants": ["*"]} for right in rights]})

        def changes():
            return [pick(record, "object", "change", "rights") for record in admin.audit('| event="role"')]

        set_roles("read")
        settings = {"oidc__issuer": "http://127.0.0.1:1", "oidc__audiences": "sigyn", "oidc__roles_file": self.directory / "roles.yaml"}
        admin = User(self.node(**settings))
        set_roles("read", "rules")
        self.until(changes, equals=[["{groups: [sre]}", "loaded", "read"], ["{groups: [sre]}", "added", "rules"]])

    def test_without_tenants_no_query_shows_it(self):
        self.has_tenants = False
        self.set_credentials()
        admin = User(self.node(audit__redact_filters="true"))
        admin.push_line("line", app="shop").checked("the push")
        admin.lines('{app="shop"} |= "4111-1111"')
        recorded = admin.audit('| event="query"')[0]["query"]
        self.assertTrue(recorded.startswith('{app="shop"} |=') and "4111" not in recorded, recorded)
        self.assertEqual(admin.lines('{service_name=~".+"}'), ["line"])
        self.assertEqual(admin.get(LOKI + "label/service_name/values")["data"], ["shop"])

    def test_it_has_its_own_retention(self):
        server = self.node(retention__period="1s", retention__grace_period="0s", audit__retention_period="1h")
        admin = User(server, tenant="a")
        admin.lines()
        admin.push_line("line", age=0, app="shop").checked("the push")
        self.until(admin.lines, equals=[])
        first = admin.audit('| event="query"')[0]["id"]
        server.stop()
        admin = User(self.node(retention__grace_period="0s", audit__retention_period="1s"))
        self.until(lambda: first in [record.get("id") for record in admin.audit()], equals=False)


class RejectionTest(SharingTest):
    def test_the_rejections_of_all_nodes_are_added_up(self):
        nodes = self.cluster(2, limits__creation_grace_period="10m")
        for node in nodes:
            self.assert_response(User(node, tenant="a").push([(2 * time.time_ns(), {"app": "x"}, "early")]), 400)

        def listed():
            rejections = User(nodes[0]).get(SIGYN + "rejections")["rejections"]
            return [pick(rejection, "tenant", "reason", "address", "entries") for rejection in rejections]

        self.until(listed, equals=[["a", "too_far_in_future", "127.0.0.1", 2]])


class RunningQueryTest(SharingTest):
    def test_a_query_is_listed_and_cancelled_through_another_node(self):
        self.set_credentials(
            ann={}, bob={}, other={"rights": ["admin"], "tenants": ["b"]}, shop={"rights": ["admin"], "selectors": ['{app="shop"}']}
        )
        first, second = self.cluster(2)
        now = time.time_ns()
        User(first, tenant="a").push([(now - index, {"app": "x"}, f"{index} " + "abc " * 500) for index in range(1, 500)]).checked(
            "the push"
        )
        template = "{{ count `(a|b|c| )*d` (repeat 200 __line__) }}" * 50
        slow = f'sum(count_over_time({{app="x"}} | line_format "{template}" |~ "x$" [1h]))'
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for canceller in ("ann", "admin"):
                response = pool.submit(User(first, "ann").send, "GET", LOKI + "query", query=slow)
                client = User(second, canceller)
                self.until(lambda client=client, response=response: bool(client.get(SIGYN + "queries")["queries"]) or response.done())
                self.assertFalse(response.done(), response.done() and response.result())
                (query,) = client.get(SIGYN + "queries")["queries"]
                self.assertEqual(pick(query, "identity", "tenant", "query"), ["ann", "a", slow])
                for name in ("bob", "other", "shop"):
                    self.assertEqual(User(second, name).get(SIGYN + "queries")["queries"], [], name)
                    self.assert_response(User(second, name).send("DELETE", SIGYN + "queries/" + query["id"]), 404)
                self.assert_response(client.send("DELETE", SIGYN + "queries/" + query["id"]), 204)
                self.assert_response(response.result(), 499, canceller)
                self.assertEqual(client.get(SIGYN + "queries"), {"queries": [], "warnings": []})
        self.assertEqual([record["cancelled_by"] for record in User(first).audit('| json | status="499"')], ["ann", "admin"])

    def test_a_tail_is_listed_and_cancelled(self):
        admin = User(self.node(), tenant="a")
        tail = self.closing(admin.tail(query=EVERYTHING))
        (query,) = admin.get(SIGYN + "queries")["queries"]
        self.assert_response(admin.send("DELETE", SIGYN + "queries/" + query["id"]), 204)
        self.until(tail.ended.is_set)
        self.until(lambda: admin.get(SIGYN + "queries")["queries"], equals=[])
