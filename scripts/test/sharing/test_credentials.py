"""Owners, ends and uses of credentials, guessed passwords and links, on a node and in a cluster."""

import json
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPConnection

from client import LOKI, SIGYN, Client
from server_process import LOOPBACK, PATIENCE
from sharing.accounts import (
    OTHER_PASSWORD,
    PASSWORD,
    AccountTest,
    add_token,
    basic,
    bearer,
    post,
    sign_in,
    sign_on,
    status,
)
from sharing.test_account_recovery import BUCKET, through

SHOP = ['{app="shop"}']
GROUP = (
    "name: g\nrules:\n- {alert: A, expr: vector(1) > 2}\n- {alert: B, expr: vector(1) > LIMIT}\n"
)


class CredentialTest(AccountTest):
    """Changes go to `node`, and their effect is checked on `peer`."""

    def setUp(self):
        super().setUp()
        self.node, self.peer = self.start_nodes()
        self.admin = self.set_up(self.node)
        self.until(lambda: status(self.peer), equals=401)

    def start_nodes(self):
        node = self.serve()
        return node, node

    def add_user(self, name, role, **grant):
        post(self.admin, f"users/{name}", role=role, password=PASSWORD, **grant)
        return sign_in(self.node, name)

    def entry(self, kind, name):
        (entry,) = [each for each in self.admin.get(SIGYN + kind)[kind] if each["name"] == name]
        return entry

    def edit(self, path, **body):
        return self.admin.send("PUT", SIGYN + path, body)

    def await_statuses(self, clients, expected):
        self.until(lambda: [status(through(self.peer, each)) for each in clients], equals=expected)

    def alerts(self, name):
        alerts = self.admin.get(SIGYN + "alerts")["alerts"]
        return [alert for alert in alerts if alert["labels"]["alertname"] == name]

    def await_alert(self, name, credentials):
        self.until(
            lambda: [alert["labels"].get("credential") for alert in self.alerts(name)],
            equals=credentials,
        )
        return self.alerts(name)[0]["annotations"]["summary"] if credentials else ""

    def audit(self):
        return self.admin.lines('{service_name="sigyn-audit"}', {"X-Scope-OrgID": "@audit"})


class InBothShapes:
    def test_offboarding_is_one_step(self):
        for name, method, end in ("ann", "DELETE", "?report=true"), ("bob", "POST", "/disable"):
            leaver = self.add_user(name, "admin")
            personal = add_token(leaver, f"{name}-laptop", "admin", owner=name)
            service = add_token(personal, f"{name}-deploy", "admin")
            indirect = add_token(service, f"{name}-agent")
            link = bearer(self.peer, post(leaver, f"users/{name}-friend", role="admin")["link"])
            response = self.admin.send(method, f"{SIGYN}users/{name}{end}")
            report = json.loads(response.checked("the offboarding"))
            self.assertEqual(
                [report[key] for key in ("personal_tokens", "service_tokens", "invitations")],
                [[f"{name}-laptop"], [f"{name}-agent", f"{name}-deploy"], [f"{name}-friend"]],
            )
            self.await_statuses([leaver, personal, service, indirect], [401, 401, 200, 200])
            self.assert_response(link.send("GET", SIGYN + "setup"), 401)
        refusal = sign_on(self.peer, "token", username="bob", password=PASSWORD)
        self.assert_response(refusal, 400, "is disabled")
        post(self.admin, "users/bob/enable")
        self.await_statuses([sign_in(self.peer, "bob"), leaver, personal], [200, 401, 401])
        self.assert_response(link.send("GET", SIGYN + "setup"), 401)

    def test_a_rotation_has_an_overlap_and_names_a_late_sender(self):
        old = through(self.peer, add_token(self.admin, "agent"))
        self.assertNotIn("last_used", self.entry("tokens", "agent"))
        rotation = post(self.admin, "tokens/agent/rotate", overlap="1h")
        self.assertTrue("overlap_until" in rotation and "overlap_last_used" not in rotation)
        new = bearer(self.peer, rotation["token"])
        self.assertEqual([each.push_line("x").status for each in (old, new)], [204, 204])
        self.until(lambda: "overlap_last_used" in self.entry("tokens", "agent"))
        self.admin.send("DELETE", SIGYN + "tokens/agent/previous").checked("the end")
        self.await_statuses([old, new], [401, 200])
        self.assertEqual(self.alerts("SigynTokenRejected"), [])
        self.assert_response(old.push_line("late"), 401, "`agent` was revoked")
        self.assertIn("was revoked or rotated", self.await_alert("SigynTokenRejected", ["agent"]))

    def test_a_link_works_once_under_simultaneous_use(self):
        def redeem(attempt):
            link, number = attempt
            holder = bearer((self.node, self.peer)[number % 2], link)
            body = {"user": f"new{number}", "password": f"{PASSWORD} {number}"}
            return holder.send("POST", SIGYN + "setup", body).status

        links = [self.on_host(self.node, "setup-link")]
        links += [post(self.admin, f"users/guest{n}", role="viewer")["link"] for n in range(3)]
        for link in links:
            with ThreadPoolExecutor(6) as pool:
                statuses = sorted(pool.map(redeem, [(link, number) for number in range(6)]))
            self.assertEqual(statuses, [200] + [401] * 5)

    def test_an_outdated_edit_is_rejected(self):
        self.add_user("ann", "viewer", expires="30d")
        seen = self.entry("users", "ann")
        restricted = self.edit(
            "users/ann", role="viewer", selectors=SHOP, revision=seen["revision"]
        )
        self.assert_response(restricted, 200)
        outdated = {"role": "editor", "revision": seen["revision"]}
        response = through(self.peer, self.admin).send("PUT", SIGYN + "users/ann", outdated)
        self.assert_response(response, 409, "since you loaded it")
        current = self.entry("users", "ann")
        self.assertEqual((current["selectors"], current["expires"]), (SHOP, seen["expires"]))

    def test_rules_dashboards_and_silences_keep_their_author(self):
        ann = self.add_user("ann", "editor")
        for client, limit in (ann, "2"), (through(self.peer, self.admin), "3"):
            group = GROUP.replace("LIMIT", limit).encode()
            client.send("POST", LOKI + "rules/n", group).checked("the group")
            board = post(client, "dashboards", name="Shop", panels=[])
        self.assertEqual((board["createdBy"], board["author"]), ("ann", "root"))
        post(ann, "silences", matchers='{a="b"}', duration="1h", comment="x", createdBy="root")
        self.admin.send("DELETE", SIGYN + "users/ann").checked("the removal")
        rules = self.admin.get(SIGYN + "alerts")["rules"]
        authors = [(rule["createdBy"], rule.get("changedBy")) for rule in rules]
        self.assertEqual(authors, [("ann", None), ("ann", "root")])
        self.assertEqual(self.admin.get(SIGYN + "silences")["silences"][0]["author"], "ann")


class ClusterTests(InBothShapes, CredentialTest):
    def start_nodes(self):
        self.fake_aws()
        cluster = {"catalog.store": "dynamodb://catalog/store", "cluster.listen": f"{LOOPBACK}:0"}
        return [self.serve(name=name, settings=BUCKET | cluster) for name in ("first", "second")]


class NodeTests(InBothShapes, CredentialTest):
    def test_a_personal_token_never_exceeds_its_owner(self):
        self.add_user("ann", "admin")
        token = add_token(self.admin, "laptop", "admin", owner="Ann")
        link = bearer(self.node, post(token, "users/friend", role="admin")["link"])
        for app in "shop", "bank":
            self.assert_response(token.push_line(app, app=app), 204)
        self.assert_response(self.edit("users/ann", role="viewer", selectors=SHOP), 200)
        self.assertEqual(token.lines('{app=~".+"}'), ["shop"])
        self.assert_response(token.send("GET", SIGYN + "users"), 403)
        self.assert_response(link.send("GET", SIGYN + "setup"), 401)
        self.assertFalse(self.entry("users", "friend")["link_works"])
        unowned = self.admin.send("POST", SIGYN + "tokens/x", {"role": "viewer", "owner": "laptop"})
        self.assert_response(unowned, 400, "invalid owner")

    def test_a_removal_names_all_that_the_leaver_may_have_kept(self):
        leaver = self.add_user("ann", "admin")
        add_token(leaver, "for-root", "admin", owner="root")
        post(leaver, "users/friend", role="admin", password=PASSWORD)
        self.add_user("eve", "viewer")
        for client in leaver, self.admin:
            client.send("PUT", SIGYN + "users/eve", {"role": "admin"}).checked("the promotion")
        add_token(self.admin, "agent")
        for client in leaver, self.admin:
            post(client, "tokens/agent/rotate", overlap="1h")
        post(leaver, "users/guest", role="viewer")
        self.assertTrue(self.entry("users", "guest")["link_works"])
        for report in self.entry("users", "ann"), post(self.admin, "users/ann/disable"):
            keys = "service_tokens", "other_tokens", "administrators", "invitations"
            named = [report[key] for key in keys]
            self.assertEqual(named, [["agent"], ["for-root"], ["eve", "friend"], ["guest"]])
        self.assertFalse(self.entry("users", "guest")["link_works"])

    def test_the_end_of_a_second_overlap_holds_for_both_old_secrets(self):
        first = add_token(self.admin, "agent")
        self.assert_response(first.push_line("x"), 204)
        long = post(self.admin, "tokens/agent/rotate", overlap="30d")
        short = post(self.admin, "tokens/agent/rotate", overlap="2s")
        self.assertLess(short["overlap_until"], long["overlap_until"])
        self.assertIn(short["overlap_until"], short["warnings"][0])
        self.await_statuses([first, bearer(self.node, long["token"])], [401, 401])
        used = self.entry("tokens", "agent")["last_used"]
        self.assertEqual(post(self.admin, "tokens/agent/rotate")["last_used"], used)

    def test_a_new_link_does_not_replace_a_password_that_was_just_chosen(self):
        path = SIGYN + "users/ann/reset?if_invited=true"
        post(self.admin, "users/ann", role="viewer")
        link = json.loads(self.admin.send("POST", path).checked("the new link"))["link"]
        post(bearer(self.node, link), "setup", password=PASSWORD)
        self.assert_response(self.admin.send("POST", path), 409, "has already chosen a password")
        self.assertEqual(status(sign_in(self.node, "ann")), 200)

    def test_an_end_is_announced_and_enforced(self):
        contractor = self.add_user("ann", "viewer")
        personal = add_token(self.admin, "laptop", "viewer", owner="ann")
        tail = self.closing(personal.tail(query='{job="test"}'))
        add_token(self.admin, "later", expires="8d")
        self.assert_response(self.edit("users/ann", role="viewer", expires="20s"), 200)
        sender = add_token(self.admin, "agent", expires="1s")
        self.until(lambda: sender.push_line("x").status, equals=401)
        self.assertIn("has expired", self.await_alert("SigynTokenRejected", ["agent"]))
        self.assert_response(self.admin.send("POST", SIGYN + "tokens/agent/rotate"), 409, "expired")
        self.assertRegex(self.await_alert("SigynCredentialExpiring", ["ann"]), "expire[sd] at")
        self.await_statuses([contractor, personal], [401, 401])
        self.until(tail.ended.is_set)
        self.assert_response(self.edit("tokens/agent", role="sender", expires=None), 200)
        self.assert_response(sender.push_line("again"), 204)
        self.await_alert("SigynTokenRejected", [])

    def test_uses_and_revoked_tokens_survive_a_restart(self):
        used, revoked = add_token(self.admin, "used"), add_token(self.admin, "revoked")
        self.assert_response(used.push_line("x"), 204)
        self.admin.send("DELETE", SIGYN + "tokens/revoked").checked("the removal")
        self.node.stop()
        self.node.start()
        self.assertIn("last_used", self.entry("tokens", "used"))
        secret = revoked.headers["Authorization"].split()[1]
        self.assert_response(basic(self.node, "any", secret).push_line("x"), 401, "`revoked`")
        self.await_alert("SigynTokenRejected", ["revoked"])

    def test_the_last_person_stays_an_administrator(self):
        add_token(self.admin, "automation", "admin")
        self.add_user("contractor", "admin", expires="30d")
        for response in (
            self.admin.send("DELETE", SIGYN + "users/root"),
            self.admin.send("POST", SIGYN + "users/root/disable"),
            self.edit("users/root", role="admin", expires="30d"),
        ):
            self.assert_response(response, 409, "last administrator")

    def test_a_setup_link_promotes_nobody_and_makes_one_change(self):
        self.add_user("ann", "viewer", selectors=SHOP)
        holder = bearer(self.node, self.on_host(self.node, "setup-link"))
        reset = post(holder, "setup", user="ANN", password=OTHER_PASSWORD)
        self.assertIn("rights are unchanged", reset["warnings"][0])
        session = sign_in(self.node, "Ann", OTHER_PASSWORD).get(SIGYN + "session")
        self.assertEqual((session["permissions"], session["selectors"]), (["read"], SHOP))
        holder = bearer(self.node, self.on_host(self.node, "setup-link"))
        add_token(holder, "first")
        self.assert_response(holder.send("POST", SIGYN + "tokens/second", {"role": "admin"}), 401)

    def test_an_ambiguous_name_needs_its_case(self):
        self.add_user("ann", "viewer")
        self.add_user("Ann", "editor")
        statuses = [status(basic(self.node, name, PASSWORD)) for name in ("ann", "Ann", "ANN")]
        self.assertEqual(statuses, [200, 200, 401])

    def test_guessing_is_slowed_on_every_route_and_locks_nobody_out(self):
        ann = self.add_user("ann", "viewer")
        self.add_user("shipper", "sender")
        agent = basic(self.node, "shipper", PASSWORD)
        connection = self.closing(HTTPConnection(self.node.address, timeout=PATIENCE))

        def push_on_connection():
            connection.request("POST", SIGYN + "push?job=test", "line", agent.headers)
            response = connection.getresponse()
            response.read()
            return response.status

        self.assertEqual(push_on_connection(), 204)
        proxied = Client(self.node.url, {"X-Forwarded-For": "192.0.2.7"})
        guessers = [
            lambda guess: sign_on(proxied, "token", username="root", password=guess),
            lambda guess: basic(self.node, "shipper", guess).push_line("forged"),
            lambda guess: ann.send("POST", SIGYN + "password", {"current_password": guess}),
        ]
        for guesser in guessers:
            statuses = (guesser(f"guess {number}").status for number in range(10))
            self.assertIn(429, statuses)
            self.assertEqual(push_on_connection(), 204)

        def is_right_guess_rejected():
            guessers[1](f"guess {time.time_ns()}")
            return agent.push_line("guessed").status == 429

        self.until(is_right_guess_rejected)
        self.assertEqual(push_on_connection(), 204)
        self.assertEqual((status(self.admin), status(sign_in(self.node, "root"))), (200, 200))
        summary = self.await_alert("SigynPasswordGuessing", [None])
        self.assertIn('"root", "shipper"', summary)
        records = [json.loads(line) for line in self.audit()]
        throttled = {r.get("claimed_identity") for r in records if r.get("reason") == "throttled"}
        self.assertLessEqual({"root", "shipper"}, throttled)

    def test_a_removal_lists_the_tokens_that_the_leaver_has_owned(self):
        ann = self.add_user("ann", "admin")
        self.add_user("bob", "admin")
        for name, owner in ("cleared", None), ("given", "bob"):
            add_token(self.admin, name, "admin", owner="ann")
            edit = {"role": "admin", "owner": owner}
            ann.send("PUT", f"{SIGYN}tokens/{name}", edit).checked("the edit")
        self.node.stop()
        self.node.start()
        report = post(self.admin, "users/ann/disable")
        self.assertEqual(report["service_tokens"], ["cleared"])
        self.assertEqual(report["other_tokens"], ["given"])

    def test_no_secret_reaches_the_audit_log(self):
        token = post(self.admin, "tokens/agent", role="sender")["token"]
        self.assert_response(
            self.admin.send("DELETE", f"{SIGYN}tokens/{token}"), 400, "not a secret"
        )
        self.assert_response(
            self.admin.send("POST", f"{SIGYN}users/{token}", {"role": "viewer"}), 400
        )
        self.assert_response(self.admin.send("DELETE", SIGYN + "users/hunter2"), 404)
        self.assert_response(self.node.send("POST", SIGYN + "tokens/hunter2/rotate"), 401)
        self.admin.lines(f'{{app="shop"}} |= "{token}"', {"X-Grafana-User": token})
        records = "".join(self.audit())
        self.assertIn("sigyn_token_", records)
        self.assertNotRegex(records, f"hunter2|{token[-20:]}")
