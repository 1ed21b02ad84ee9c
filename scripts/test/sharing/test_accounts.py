"""Users, tokens, sessions and links on one node."""

import json
import time

from client import DAY, SIGYN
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


class SetupTests(AccountTest):
    def test_only_the_newest_link_manages_an_open_server(self) -> None:
        node = self.serve()
        self.assert_response(node.send("GET", SIGYN + "users"), 403, "`sigyn setup-link`")
        self.assert_response(node.send("POST", SIGYN + "setup", {"user": "eve"}), 401)
        first = bearer(node, self.on_host(node, "setup-link"))
        self.assertIn("rejected until they have a token", first.get(SIGYN + "setup")["warnings"][0])
        second = bearer(node, self.on_host(node, "setup-link", "--if-open"))
        self.assert_response(first.send("GET", SIGYN + "users"), 401, "`sigyn setup-link`")
        response = second.send("POST", SIGYN + "tokens/agent", {"role": "sender"})
        self.assert_response(response, 409, "first administrator")
        self.assert_response(second.send("POST", SIGYN + "setup", {"password": PASSWORD}), 400)
        self.assert_response(node.push_line("still open"), 204)
        post(second, "setup", user="root", password=PASSWORD)
        self.assert_response(second.send("GET", SIGYN + "users"), 401)
        self.assertEqual(self.on_host(node, "setup-link", "--if-open"), "")

    def test_the_first_administrator_closes_a_running_server(self) -> None:
        node = self.serve()
        browser = {"Host": "logs.example", "User-Agent": "Mozilla/5.0 (X11)"}
        self.assert_response(node.send("GET", "/", headers=browser), 403, "unknown host")
        tail = self.closing(node.tail(query='{job="test"}'))
        admin = self.set_up(node)
        self.assert_response(node.push_line("refused"), 401)
        self.assert_response(node.send("GET", "/", headers=browser), 200)
        self.until(tail.ended.is_set)
        session = admin.get(SIGYN + "session")
        self.assertTrue(session["audit"] and session["manages"] and session["changesPassword"])
        self.assertGreater(int(session["expires"]), time.time_ns() + 29 * DAY)
        node.stop(kill=True)
        node.start()
        self.assertEqual((status(node), status(admin)), (401, 200))

    def test_a_link_lets_a_locked_out_administrator_in(self) -> None:
        node = self.serve()
        old = self.set_up(node)
        holder = bearer(node, self.on_host(node, "setup-link"))
        self.assertEqual(status(holder), 401)
        post(holder, "setup", user="Root", password=OTHER_PASSWORD)
        self.assertEqual((status(old), status(sign_in(node, "root", OTHER_PASSWORD))), (401, 200))

    def test_changes_are_audited_durably_and_no_secret_is_written(self) -> None:
        node = self.serve(settings={"server.log_level": "debug"})
        admin = self.set_up(node)
        post(admin, "users/ann", role="viewer")
        add_token(admin, "agent")
        post(admin, "tokens/agent/rotate")
        admin.send("DELETE", SIGYN + "tokens/agent").checked("the removal")
        node.stop(kill=True)
        node.start()
        self.assert_response(sign_on(node, "token", username="root", password=PASSWORD * 2), 400)
        lines = admin.lines('{service_name="sigyn-audit"}', {"X-Scope-OrgID": "@audit"})
        records = [json.loads(line) for line in lines]
        changes = ["{identity} {change} {object}".format(**r) for r in records if "change" in r]
        expected = ["added ann", "added agent", "changed agent", "removed agent"]
        self.assertEqual(changes, ["setup link added root"] + [f"root {end}" for end in expected])
        self.assertIn("root", [record.get("claimed_identity") for record in records])
        shown = lines + [str(admin.get(SIGYN + "users")), node.log.read_text()]
        self.assertNotIn("$2y$", "".join(shown))
        stored = [path.read_text("latin-1") for path in node.data.glob("catalog.sqlite*")]
        self.assertNotRegex("".join(shown + stored), f"sigyn_(link|token|session)_|{PASSWORD}")


class ManagementTests(AccountTest):
    def setUp(self) -> None:
        super().setUp()
        self.node = self.serve()
        self.admin = self.set_up(self.node)

    def logq(self, arguments: str, stdin: str = "", status: int = 0) -> str:
        command = ["logq", *arguments.split()]
        result = self.run_program(*command, status=status, stdin=stdin, LOKI_ADDR=self.node.url)
        return (result.stderr if status else result.stdout).strip()

    def test_a_token_is_restricted_and_rotated(self) -> None:
        selectors = ['{app=~"sh\\\\w+|é😀"}']
        token = post(self.admin, "tokens/shop", rights=["push", "read"], selectors=selectors)[
            "token"
        ]
        shop = basic(self.node, "root", token)
        self.assert_response(shop.push_line("own", app="shop"), 204)
        self.assert_response(shop.push_line("foreign", app="auth"), 403)
        tail = self.closing(shop.tail(query='{app="shop"}'))
        rotated = bearer(self.node, post(self.admin, "tokens/shop/rotate")["token"])
        self.until(tail.ended.is_set)
        self.assertEqual((status(shop), rotated.lines('{app=~".+"}')), (401, ["own"]))

    def test_invalid_entries_are_rejected(self) -> None:
        viewer = {"role": "viewer"}
        bodies: list[object] = [
            {},
            [],
            b"{",
            b"[" * 8000,
            {"role": "boss"},
            {"rights": []},
            {"rights": ["fly"]},
            b'{"role": "viewer", "role": "admin"}',
        ]
        extras: list[tuple[str, object]] = [
            ("rights", ["read"]),
            ("selectors", None),
            ("selectors", []),
            ("selectors", ["app"]),
            ("selector", ['{a="b"}']),
            ("tenants", ["a"]),
            ("max_query_lookback", "soon"),
            ("expires", "soon"),
            ("expires", "2020-01-01"),
            ("expires", "2030"),
            ("owner", "root"),
            ("password", "short"),
            ("password", "Password123456789!"),
            ("password", "x" * 73),
            ("password", "with a \0 byte"),
            ("password_file", "secret.txt"),
        ]
        for body in bodies + [{**viewer, key: value} for key, value in extras]:
            self.assertEqual(self.admin.send("POST", SIGYN + "users/ann", body).status, 400, body)
        for name in ("a:b", "a%0Ab", "%20a", "a" * 129):
            self.assert_response(self.admin.send("POST", f"{SIGYN}users/{name}", viewer), 400)
        for path in ("users/root", "tokens/root"):
            self.assert_response(self.admin.send("POST", SIGYN + path, viewer), 409, "exists")
        for method in ("PUT", "DELETE"):
            self.assert_response(self.admin.send(method, SIGYN + "tokens/root", viewer), 404)
        self.assertEqual(len(self.admin.get(SIGYN + "users")["users"]), 1)

    def test_only_an_unrestricted_administrator_manages(self) -> None:
        for client in (
            add_token(self.admin, "editor", "editor"),
            add_token(self.admin, "shop", "admin", selectors=['{app="shop"}']),
            add_token(self.admin, "recent", "admin", max_query_lookback="1h"),
            bearer(self.node, post(self.admin, "users/invited", role="admin")["link"]),
        ):
            self.assert_response(client.send("GET", SIGYN + "users"), 403)
            self.assert_response(client.send("POST", SIGYN + "tokens/x", {"role": "admin"}), 403)
        # None of them can replace the last administrator.
        narrowed = {"role": "admin", "max_query_lookback": "1h"}
        for method, path in (("DELETE", "root"), ("PUT", "root"), ("POST", "root/reset")):
            response = self.admin.send(method, f"{SIGYN}users/{path}", narrowed)
            self.assert_response(response, 409, "last administrator")

    def test_an_invitation_sets_one_password_once(self) -> None:
        holder = bearer(self.node, post(self.admin, "users/ann", role="viewer")["link"])
        self.assertEqual(holder.get(SIGYN + "setup")["user"], "ann")
        self.assertEqual(post(holder, "setup", user="root", password=PASSWORD)["name"], "ann")
        self.assert_response(holder.send("GET", SIGYN + "setup"), 401)
        session = basic(self.node, "ann", PASSWORD).get(SIGYN + "session")
        self.assertEqual((session["permissions"], status(self.admin)), (["read"], 200))

    def test_each_revocation_ends_a_session(self) -> None:
        for name, method, end in (
            ("a", "DELETE", "/sessions"),
            ("b", "POST", "/reset"),
            ("c", "DELETE", ""),
        ):
            post(self.admin, f"users/{name}", role="viewer", password=PASSWORD)
            user = sign_in(self.node, name)
            self.assertEqual(status(user), 200)
            self.admin.send(method, f"{SIGYN}users/{name}{end}").checked("the revocation")
            self.assertEqual(status(user), 401, name)
        post(self.admin, "users/c", role="viewer", password=PASSWORD)
        self.assertEqual(status(user), 401)

    def test_a_user_keeps_the_newest_sessions(self) -> None:
        sessions = [sign_in(self.node, "root") for _ in range(20)]
        self.assertEqual([status(each) for each in [self.admin, *sessions]], [401] + [200] * 20)

    def test_multi_tenancy_suspends_entries_without_tenants(self) -> None:
        agent = add_token(self.admin, "agent")
        self.node.stop()
        self.node.config["auth_enabled"] = True
        self.node.start()
        self.assertEqual(status(agent), 401)
        self.logq("login --username root", PASSWORD)
        self.assertIn("tenants is missing", self.logq("tokens"))
        self.logq("tokens set agent --tenant a")
        self.assert_response(agent.push_line("again"), 204)

    def test_links_use_the_external_url_unless_it_is_grafanas(self) -> None:
        self.logq("login --username root", PASSWORD)
        url = "https://logs.example/sigyn"
        for name, uid, base in (("a", "", url), ("b", "loki", self.node.url)):
            self.node.stop()
            self.node.config["ruler"] = {"external_url": url, "datasource_uid": uid}
            self.node.start()
            for link in (self.logq(f"users add {name}"), self.on_host(self.node, "setup-link")):
                self.assertEqual(link.partition("/#setup=")[0], base)

    def test_logq(self) -> None:
        self.assertIn("wrong password", self.logq("login --username root", "wrong", 2))
        self.logq("login --username root", PASSWORD)
        self.assert_response(bearer(self.node, self.logq("tokens add agent")).push_line("x"), 204)
        link = self.logq(
            'users add zoë@example.org --selector {app="shop"} --max-query-lookback 7d'
        )
        self.logq("users set zoë@example.org --role viewer")
        self.assertRegex(
            self.logq("users"), r'zoë@example.org +viewer +read +\{app="shop"\} +(7d|1w)'
        )
        self.logq("users set zoë@example.org --selector * --max-query-lookback 0s")
        self.assertNotRegex(self.logq("users"), "SELECTORS|LOOKBACK")
        self.logq("users sign-out root")
        self.assertIn("sign in again with `logq login`", self.logq("users", status=2))
        self.logq(f"login --link {link}", PASSWORD)
        other = sign_in(self.node, "zoë@example.org")
        self.assertIn("is wrong", self.logq("users password", f"wrong\n{OTHER_PASSWORD}\n", 2))
        self.logq("users password", f"{PASSWORD}\n{OTHER_PASSWORD}\n")
        self.assertEqual(status(other), 401)
        self.logq("instant-query vector(1)")
        self.logq("logout")
        self.logq("users password --username root", f"{PASSWORD}\n{PASSWORD}\n")
        users = sign_in(self.node, "root").get(SIGYN + "users")["users"]
        self.assertEqual([user["sessions"] for user in users], [2, 0])


class FileTests(AccountTest):
    def setUp(self) -> None:
        super().setUp()
        self.hash = self.run_program("sigyn", "hash-password", stdin=PASSWORD).stdout.split()[1]
        settings = {
            "auth.credentials_file": self.set_users("root"),
            "server.reload_interval": "100ms",
        }
        self.node = self.serve(settings=settings)
        self.admin = sign_in(self.node, "root")

    def set_users(self, *names: str) -> str:
        users = [
            {"user": name, "password_bcrypt": self.hash, "rights": ["admin"]} for name in names
        ]
        return self.write("credentials.yaml", {"credentials": users})

    def test_entries_are_read_only_and_hide_managed_ones(self) -> None:
        self.assertEqual(self.admin.get(SIGYN + "users")["users"][0]["source"], "file")
        for method, kind in (("POST", "tokens"), ("PUT", "users"), ("DELETE", "users")):
            response = self.admin.send(method, f"{SIGYN}{kind}/root", {"role": "admin"})
            self.assert_response(response, 409, "read-only")
        token = add_token(self.admin, "ann")
        self.set_users("root", "ann")
        self.until(lambda: status(token), equals=401)
        self.assertIn("same name", self.admin.get(SIGYN + "tokens")["tokens"][0]["problem"])
        self.assert_response(self.admin.send("DELETE", SIGYN + "tokens/ann"), 204)
        self.restart_without_file()
        self.assertEqual(status(self.node), 401)

    def test_sessions_end_with_the_entry_and_do_not_close_the_store(self) -> None:
        self.set_users()
        self.until(lambda: status(self.admin), equals=401)
        self.set_users("root")
        self.until(lambda: status(basic(self.node, "root", PASSWORD)), equals=200)
        self.until(lambda: status(self.admin), equals=401)
        self.restart_without_file()
        self.assertEqual(status(self.node), 200)

    def restart_without_file(self) -> None:
        self.node.stop()
        self.node = self.serve()
