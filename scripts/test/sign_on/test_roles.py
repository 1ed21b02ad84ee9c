"""What the claims of a valid token allow."""
import json
import random
import signal
import time

from client import LOKI
from sign_on.with_provider import ROLES, SignOnTest, bearer

APPS, TENANTS = ["shop", "billing", "search"], ["a", "b", "c"]


def random_role(generator, group):
    role = {"claims": {"groups": group}, "rights": generator.choice([["read"], ["read"], ["push"], ["read", "push"], ["admin"]]),
            "tenants": generator.choice([["*"], generator.sample(TENANTS, 1), generator.sample(TENANTS, 2)])}
    if generator.random() < 0.7:
        role["selectors"] = [f'{{app="{app}"}}' for app in generator.sample(APPS, generator.randint(1, 2))]
    return role


def allowed_apps(roles, permission, tenant):
    """The model: each role counts by itself."""
    fitting = [role for role in roles if {permission, "admin"} & set(role["rights"]) and {"*", tenant} & set(role["tenants"])]
    return sorted({app for role in fitting for app in APPS if app in "".join(role.get("selectors", APPS))})


class RoleTests(SignOnTest):
    def test_several_roles_allow_exactly_what_one_of_them_allows(self):
        generator = random.Random(53)
        roles = [random_role(generator, f"group-{index}") for index in range(24)]
        self.write("roles.yaml", {"roles": roles})
        self.start({"auth_enabled": "true", "wal.sync": "interval"})
        for tenant in TENANTS:
            self.push(*APPS, headers={"X-Scope-OrgID": tenant}).checked("the push")
        for _ in range(30):
            own = generator.sample(roles, generator.randint(1, 4))
            user = bearer(self.provider.token(groups=[role["claims"]["groups"] for role in own]))
            for tenant in TENANTS:
                headers = user | {"X-Scope-OrgID": tenant}
                response = self.read(headers)
                readable = [] if response.status == 403 else json.loads(response.checked("the query"))["data"]
                self.assertEqual(readable, allowed_apps(own, "read", tenant), (own, tenant))
                writable = sorted(app for app in APPS if self.push(app, headers=headers).is_success)
                self.assertEqual(writable, allowed_apps(own, "push", tenant), (own, tenant))
            is_admin = any(role["rights"] == ["admin"] and role["tenants"] == ["*"] and "selectors" not in role for role in own)
            self.assertEqual(self.read(user | {"X-Scope-OrgID": "@audit"}).status, 200 if is_admin else 403, own)

    def test_reading_everything_does_not_widen_a_delete(self):
        self.write("roles.yaml", {"roles": [ROLES[0], ROLES[1] | {"rights": ["admin"]}]})
        self.start()
        self.push(*APPS).checked("the push")
        user = bearer(self.provider.token(groups=["sre", "shop"]))
        self.assertEqual(self.apps(user), sorted(APPS))
        now = int(time.time())
        self.until(lambda: time.time() > now + 1, "the lines are in the past")
        self.post("/loki/api/v1/delete", user, query='{app=~".+"}', start=now - 60, end=now + 1).checked("the delete")
        left = self.admin.send("GET", LOKI + "query_range", query='{app=~".+"}').text
        self.assertEqual([app for app in APPS if f"line of {app}" in left], ["billing", "search"])

    def test_a_longer_lookback_counts_only_if_its_role_covers_the_others(self):
        short, long = {"max_query_lookback": "1h"}, {"max_query_lookback": "30d"}
        wide = {"claims": {"groups": "archive"}, "rights": ["read"]}
        self.write("roles.yaml", {"roles": [ROLES[0] | short, ROLES[1] | long, wide | long]})
        self.start()
        for groups, days in [(["shop"], 30), (["sre", "shop"], 1 / 24), (["sre", "shop", "archive"], 30)]:
            self.assertEqual(self.session(bearer(self.provider.token(groups=groups)))["maxQueryLookbackSeconds"], round(days * 86400))

    def test_the_file_is_reloaded_unless_it_is_invalid(self):
        self.start()
        self.push(*APPS).checked("the push")
        user = bearer(self.provider.token(groups=["shop"], email="r@example.org", email_verified=False))
        self.write("roles.yaml", "roles: [{rights: [admin]}]")
        self.server.process.send_signal(signal.SIGHUP)
        self.until(lambda: self.admin.metric("sigyn_oidc_roles_file_failures_total") >= 1, "the reload has failed")
        self.assertEqual(self.apps(user), ["shop"])
        self.write("roles.yaml", {"roles": [{"claims": {"email": "r@example.org"}, "rights": ["read"]}]})
        self.server.process.send_signal(signal.SIGHUP)
        self.until(lambda: self.read(user).status == 403, "the role is gone, and an unverified address grants nothing")
        self.assertEqual(self.apps(bearer(self.provider.token(email="r@example.org", email_verified=True))), sorted(APPS))

    def test_the_audit_log_names_the_user_and_holds_no_token(self):
        self.start()
        token = self.provider.token()
        self.server.get(LOKI + "query_range", bearer("opaque-secret") | {"X-ID-Token": token}, query='{app="shop"}')
        self.post("/sigyn/api/v1/sign-on/token", refresh_token="refresh-secret")
        self.assertEqual(self.read(bearer(self.provider.token(groups=[], preferred_username="outsider"))).status, 403)

        def audit():
            return self.admin.send("GET", LOKI + "query_range", None, {"X-Scope-OrgID": "@audit"}, query='{event=~".+"}').text

        self.until(lambda: all(word in audit() for word in ("reader", "1001", "outsider")), "the requests are recorded")
        for secret in (token[-40:], "opaque-secret", "refresh-secret"):
            self.assertNotIn(secret, audit())

    def test_invalid_settings_prevent_a_start(self):
        for settings, problem in [
            ({"oidc.issuer": ""}, "needs oidc.issuer"), ({"oidc.roles_file": ""}, "needs oidc.roles_file"),
            ({"oidc.client_id": ""}, "needs oidc.client_id"), ({"oidc.issuer": "id.example"}, "invalid oidc.issuer"),
            ({"oidc.alb_signers": "logs"}, "invalid oidc.alb_signers"), ({"oidc.client_secret_file": "/missing"}, "/missing"),
            ({"auth_enabled": "true"}, "tenants is missing"),
        ]:
            self.assertIn(problem, self.sigyn("check", settings, status=1))
        for role, problem in [
            ("{claims: , rights: [read]}", "invalid claims"), ("{claims: {groups: []}, rights: [read]}", "invalid claim"),
            ("{claims: {groups: }, rights: [read]}", "invalid claim"), ("{claims: {}, rights: [read], selector: x}", "unknown key"),
            ("{claims: {}, rights: [read], selectors: [shop]}", "selector"),
        ]:
            self.write("roles.yaml", f"roles:\n  - {role}\n")
            self.assertRegex(self.sigyn("check", status=1), f"roles.yaml:2.*{problem}")
