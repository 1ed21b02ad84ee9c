"""The sign-in routes, `logq login`, and the how-to."""
import json
import re
import shlex
import stat
import time
from urllib.parse import parse_qsl, urlsplit

import fake_oidc
from manual.pages import block, blocks
from node import variables_of
from server_process import PATIENCE, request
from sign_on.with_provider import ROLES, STATIC, SignOnTest, bearer

API = "/sigyn/api/v1/sign-on"
QUERY = ["query", '{app=~".+"}']


class SignInTest(SignOnTest):
    def setUp(self):
        super().setUp()
        self.environment["LOKI_ADDR"] = self.server.url

    def authorize(self, client="web"):
        """Returns the form that redeems the code."""
        started = json.loads(self.post(API + "/authorize", client=client, redirect_uri="http://localhost/").checked("the start"))
        returned = dict(parse_qsl(urlsplit(self.provider.visit(started["url"])).query))
        self.assertEqual(returned["state"], started["state"])
        return {"client": client, "code": returned["code"], "verifier": started["verifier"], "redirect_uri": "http://localhost/"}

    def redeem(self, **form):
        return json.loads(self.post(API + "/token", **form).checked("the token request"))

    def logq(self, *arguments, status=0):
        return self.shell(shlex.join(["logq", *arguments]), status)


class RouteTests(SignInTest):
    def test_the_secret_is_sent_only_for_its_client(self):
        self.provider.secrets["sigyn"] = "s+/:%"
        self.start({"oidc.client_secret_file": self.write("secret", "s+/:%\n"), "oidc.cli_client_id": "logq"})
        # The discovery document lists both.
        for method in ("client_secret_basic", "client_secret_post"):
            self.provider.methods = {method}
            for client in ("web", "cli"):
                self.assertEqual(self.session(bearer(self.redeem(**self.authorize(client))["token"]))["name"], "reader")
            self.post(API + "/device").checked("the device flow")
        self.assertIn("invalid_grant", self.post(API + "/token", refresh_token="unknown").text)
        self.provider.secrets["sigyn"] = "other"
        self.assertIn("invalid_client", self.post(API + "/token", **self.authorize()).text)

    def test_a_method_that_is_not_listed_is_not_tried(self):
        self.provider.secrets["sigyn"], self.provider.methods = "secret", {"client_secret_post"}
        self.provider.metadata = {"token_endpoint_auth_methods_supported": ["client_secret_post", "private_key_jwt"]}
        self.start({"oidc.client_secret_file": self.write("secret", "secret")})
        self.redeem(**self.authorize())
        self.assertEqual(self.provider.requests["/token"], 1)

    def test_a_refresh_without_an_id_token(self):
        self.provider.secrets["sigyn"] = "secret"
        self.settings["oidc.client_secret_file"] = self.write("secret", "secret")
        self.provider.refreshes_id_token, self.provider.user_info = False, {"groups": ["shop"]}
        self.start()
        tokens = self.redeem(**self.authorize())
        self.assertEqual(tokens["token"].count("."), 2)
        # An outage must not cost the rotated refresh token.
        self.provider.user_info_outage = 503, "down"
        tokens = self.redeem(refresh_token=tokens["refreshToken"])
        self.assert_rejected(bearer(tokens["token"]), "UserInfo is unavailable", 503)
        self.provider.user_info_outage = None
        tokens = self.redeem(refresh_token=tokens["refreshToken"])
        # Any node with the same settings accepts it.
        self.start({"storage.directory": str(self.directory / "other")})
        self.push("shop", "billing").checked("the push")
        self.assertEqual(self.apps(bearer(tokens["token"])), ["shop"])
        receipt, access_token = tokens["token"].split("~")
        version, expiry, digest = receipt.split(".")
        of_another_client = self.provider.tokens({"client_id": "other"})["access_token"]
        for token, cause in [(access_token, "unknown token"), (f"{receipt}~{of_another_client}", "receipt"), (f"{version}.~a", "no expiry"),
                             (f"{version}.{int(expiry) + 1}.{digest}~{access_token}", "receipt"), (f"{version}.1.{digest}~a", "expired"),
                             (f"{version}.{'9' * 40}.{digest}~a", "receipt"), (receipt, "unknown token")]:
            self.assert_rejected(bearer(token), cause)
        self.provider.user_info_outage = 401, ""
        response = self.post(API + "/token", refresh_token=tokens["refreshToken"])
        self.assertEqual((response.status, "neither an ID token nor UserInfo" in response.text), (400, True), response)

    def test_invalid_sign_ins(self):
        self.start()
        self.assertIn("invalid_grant", self.post(API + "/token", **self.authorize() | {"verifier": "x" * 43}).text)
        self.assertIn("missing parameter", self.post(API + "/token", grant_type="client_credentials").text)
        for claims, problem in [({"nonce": "other"}, "another sign-in"), ({"aud": "other"}, "audience")]:
            self.provider.id_claims = claims
            response = self.post(API + "/token", **self.authorize())
            self.assertEqual((response.status, problem in response.text), (400, True), response)
        self.assertEqual(self.post(API + "/token", {"Origin": "http://other.example"}, **self.authorize()).status, 403)
        self.provider.outage = 503, "down"
        self.assertEqual(self.post(API + "/token", refresh_token="r").status, 502)


class ProviderChecks:
    """The UI's requests, logq and Grafana at each provider, with the settings of the manual."""

    claim, scopes, has_device_flow = "groups", "openid,profile,email,offline_access", True

    def setUp(self):
        super().setUp()
        self.provider.secrets["sigyn"] = "secret"
        self.provider.user["groups"] = ["shop"]
        # The ID token alone matches the second role.
        roles = [ROLES[1] | {"claims": {self.claim: "shop"}}, ROLES[1] | {"claims": {"sub": "1001"}, "selectors": ['{app="own"}']}]
        self.write("roles.yaml", {"roles": roles})
        self.settings |= {"oidc.client_secret_file": self.write("secret", "secret"), "oidc.scopes": self.scopes,
                          "oidc.audiences": "grafana"}

    def log_in(self, by_code):
        if by_code:
            self.assertIn("WDJB-MJHT", self.logq("login"))
        else:
            login = self.spawn("login", "logq", "login", "--redirect-url", "http://127.0.0.1:0/done", BROWSER="echo")
            self.until(lambda: re.search(r"open (\S+)\n\1\n", login.log.read_text()), "the URL is printed, and the browser gets it")
            redirect = urlsplit(self.provider.visit(login.log.read_text().split()[-1]))
            request(f"http://{redirect.netloc}", "GET", f"/done?{redirect.query}").checked("the redirect")
            self.assertEqual(login.process.wait(PATIENCE), 0, login.log.read_text())
        self.assertEqual(self.logq("labels", "app").split(), ["own", "shop"])
        self.logq("logout")

    def test_sign_on(self):
        self.start()
        self.push("shop", "own", "billing").checked("the push")
        tokens = self.redeem(**self.authorize())
        for _ in range(2):
            self.assertEqual(self.apps(bearer(tokens["token"])), ["own", "shop"])
            tokens = self.redeem(refresh_token=tokens["refreshToken"])
        form = {"token": tokens["token"], "refresh_token": tokens["refreshToken"], "redirect_uri": "http://localhost/"}
        signed_out = json.loads(self.post(API + "/sign-out", **form).checked("the sign-out"))
        self.assertEqual(signed_out["warnings"], [])
        if "end_session_endpoint" not in self.provider.missing_endpoints:
            self.assertRegex(signed_out["url"], r"&id_token_hint=[\w-]+\.[\w-]+\.[\w-]+$")
        forwarded = self.provider.tokens({"client_id": "grafana", "scope": self.scopes.replace(",", " ")})
        expected = ["own"] if self.claim == "roles" else ["own", "shop"]
        self.assertEqual(self.apps(bearer(forwarded["access_token"]) | {"X-ID-Token": forwarded["id_token"]}), expected)
        self.log_in(by_code=self.has_device_flow)


class OktaTests(ProviderChecks, SignInTest):
    provider_type = fake_oidc.Okta

    def setUp(self):
        super().setUp()
        self.settings["oidc.cli_client_id"] = "logq"


class OktaCustomTests(ProviderChecks, SignInTest):
    provider_type, has_device_flow = fake_oidc.OktaCustom, False


class GoogleTests(ProviderChecks, SignInTest):
    provider_type, claim, has_device_flow = fake_oidc.Google, "hd", False

    def test_the_device_flow_has_its_own_client_and_secret(self):
        self.provider.secrets["logq"], self.provider.device_errors = "other", ["authorization_pending"]
        self.start({"oidc.cli_client_id": "logq", "oidc.cli_client_secret_file": self.write("cli-secret", "other")})
        self.push("shop", "own").checked("the push")
        self.log_in(by_code=True)


class DexTests(ProviderChecks, SignInTest):
    provider_type, scopes = fake_oidc.Dex, "openid,profile,email,groups,offline_access"


class KeycloakTests(ProviderChecks, SignInTest):
    provider_type, claim, scopes = fake_oidc.Keycloak, "realm_access.roles", "openid,profile,email"


class CognitoTests(ProviderChecks, SignInTest):
    provider_type, claim, scopes, has_device_flow = fake_oidc.Cognito, "cognito:groups", "openid,profile,email", False


class EntraTests(ProviderChecks, SignInTest):
    provider_type, claim = fake_oidc.Entra, "roles"

    def setUp(self):
        super().setUp()
        self.settings["oidc.cli_client_id"] = "logq"


class LoginTests(SignInTest):
    def logins(self):
        return list(self.directory.glob(".local/state/logq/*.login"))

    def log_in_briefly(self, seconds):
        """On a busy machine, the token can expire during the login."""
        self.provider.lifetime = seconds
        self.until(lambda: self.run_program("logq", "login").returncode, "logq logs in", equals=0)

    def test_device_flow_and_logout(self):
        self.start()
        self.push("shop").checked("the push")
        self.assertIn("`logq login`", self.logq(*QUERY, status=2))
        self.provider.device_errors = ["authorization_pending"]
        self.assertRegex(self.logq("login"), r"(?s)/confirm.*WDJB-MJHT.*as reader")
        self.assertIn("line of shop", self.logq(*QUERY))
        login, = self.logins()
        self.assertEqual([stat.S_IMODE(path.stat().st_mode) for path in (login, login.parent)], [0o600, 0o700])
        # Neither another credential nor another address uses it.
        self.assertIn("unknown token", self.logq(*QUERY, "--bearer-token", "wrong", status=2))
        self.assertIn("authentication required", self.logq(*QUERY, "--addr", f"http://localhost:{self.server.port}", status=2))
        self.logq("logout")
        self.assertEqual((self.logins(), self.provider.grants), ([], {}))
        self.logq("logout", status=1)

    def test_a_denied_or_useless_login_is_not_stored(self):
        self.start()
        self.provider.device_errors = ["access_denied"]
        self.assertIn("access_denied", self.logq("login", status=2))
        self.provider.user["groups"] = []
        self.assertIn("matches no role", self.logq("login", status=2))
        self.assertEqual(self.logins(), [])

    def test_redirect_without_a_device_flow(self):
        self.provider.metadata = {"device_authorization_endpoint": None}
        self.start()
        self.assertIn("no device_authorization_endpoint", self.logq("login", "--flow", "device", status=2))
        self.assertIn("invalid --redirect-url", self.logq("login", "--redirect-url", "http://logs.example:80/", status=2))
        login = self.spawn("login", "logq", "login", "--redirect-url", "http://127.0.0.1:0/done")
        self.until(lambda: re.search(r"open \S+\n", login.log.read_text()), "the URL is printed")
        redirect = urlsplit(self.provider.visit(login.log.read_text().split()[-1]))
        self.assertEqual(request(f"http://{redirect.netloc}", "GET", "/done?code=forged&state=other").status, 404)
        self.assertEqual(request(f"http://{redirect.netloc}", "GET", f"/done?{redirect.query}").status, 200)
        self.assertEqual(login.process.wait(PATIENCE), 0, login.log.read_text())
        self.logq("instant-query", "vector(1)")

    def test_commands_and_a_tail_outlive_their_token(self):
        self.start()
        self.log_in_briefly(seconds=4)
        self.push("shop", line="first").checked("the push")
        tail = self.spawn("tail", "logq", "tail", '{app="shop"}')
        self.until(lambda: "first of shop" in tail.log.read_text(), "the tail runs with a short-lived token")
        self.provider.lifetime = 300
        self.until(lambda: "expired" in tail.log.read_text(), "the server ends the tail")
        # Each finds the token expired, and the refresh token works once.
        queries = [self.spawn(f"query-{index}", "logq", *QUERY) for index in range(3)]
        self.assertEqual([query.process.wait(PATIENCE) for query in queries], [0, 0, 0])
        self.push("shop", line="second").checked("the push")
        self.until(lambda: "second of shop" in tail.log.read_text(), "the tail resumes")
        self.assertEqual(tail.log.read_text().count("first of shop"), 1)

    def test_an_outage_keeps_the_login_and_a_revocation_ends_it(self):
        self.start()
        self.log_in_briefly(seconds=2)
        expiry = time.time() + self.provider.lifetime
        self.provider.outage = 503, "down"
        self.until(lambda: time.time() > expiry, "the token has expired")
        self.assertIn("502", self.logq("instant-query", "vector(1)", status=2))
        self.logq("instant-query", "vector(1)", "--bearer-token", STATIC)
        grants, self.provider.grants, self.provider.outage = self.provider.grants, {}, None
        self.assertIn("sign in again", self.logq("instant-query", "vector(1)", status=2))
        self.provider.grants, self.provider.lifetime = grants, 300
        self.logq("instant-query", "vector(1)")
        login, = self.logins()
        login.write_bytes(login.read_bytes()[:-1])
        self.assertIn("ignoring the invalid login", self.logq("instant-query", "vector(1)", status=2))

    def test_the_how_to(self):
        page = "how-to/single-sign-on.md"

        def local(text):
            text = text.replace("https://id.example/realms/main", self.provider.url).replace("https://logs.example", self.server.url)
            return text.replace("/etc/sigyn", str(self.directory))

        def shell(commands):
            return self.shell(local(commands), **variables_of(self.settings))

        self.settings = {name: value for name, value in self.settings.items() if not name.startswith("oidc.")}
        self.write("roles.yaml", block(page, "yaml", "roles:"))
        self.write("client-secret", "secret")
        self.provider.secrets["sigyn"] = "secret"
        # The later examples are valid by themselves.
        for example in reversed([text for text in blocks(page, "yaml") if text.startswith("oidc:")]):
            config = self.write("sigyn.yaml", local(example))
            shell(f"sigyn check --config {config}")
        self.assertIn(self.provider.url, shell(block(page, "sh", "doctor")))
        self.start(arguments=["--config", config])
        self.push("shop", "billing").checked("the push")
        self.provider.user["groups"] = ["shop-team"]
        output = shell(block(page, "sh", "logq login"))
        self.assertEqual(("line of shop" in output, "billing" in output), (True, False), output)
