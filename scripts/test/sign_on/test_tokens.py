"""Which tokens the server accepts."""
import hashlib
import hmac
import random
import time

from fake_oidc import encoded
from sign_on.with_provider import ROLES, STATIC, SignOnTest, bearer, key

SIGNER = "arn:aws:elasticloadbalancing:eu-central-1:123456789012:loadbalancer/app/logs/50dc6c495c0c9188"
KEY_ID = "12345678-1234-1234-1234-123456789012"


class InvalidTokenTests(SignOnTest):
    def setUp(self):
        super().setUp()
        self.provider.published += [key("curve").jwk, key("weak", 1024).jwk, key("encrypting").jwk | {"use": "enc"},
                                    {"kty": "oct", "kid": "shared", "k": encoded(b"s" * 32)}, {"kty": "OKP", "kid": "unknown-type"}]
        self.start()
        self.assertEqual(self.read(bearer(self.provider.token())).status, 200)

    def assert_invalid(self, token, cause):
        for headers in (bearer(token), {"X-ID-Token": token}, bearer("opaque") | {"X-ID-Token": token}):
            self.assert_rejected(headers, cause)

    def with_hmac(self, secret, key_id):
        text = f"{encoded({'alg': 'HS256', 'kid': key_id})}.{encoded(self.provider.claims())}"
        return f"{text}.{encoded(hmac.digest(secret, text.encode(), hashlib.sha256))}"

    def test_expired(self):
        for expiry in (int(time.time()) - 1, 0, -1e300):
            self.assert_invalid(self.provider.token(exp=expiry), "expired")
        for expiry in (None, "never", [], True):
            self.assert_invalid(self.provider.token(exp=expiry), "no expiry")
        self.assert_invalid(self.provider.token(nbf=time.time() + 600), "not valid yet")
        self.assertEqual(self.read(bearer(self.provider.token(nbf=time.time() + 20, exp=1e300))).status, 200)

    def test_unsigned(self):
        for algorithm in ("none", "None", "", None):
            self.assert_invalid(f"{encoded({'alg': algorithm, 'kid': 'main'})}.{encoded(self.provider.claims())}.", "algorithm")
        self.assert_invalid(self.provider.token().rpartition(".")[0] + ".", "signature")

    def test_wrongly_signed(self):
        claims, stranger = self.provider.claims(), key("stranger")
        self.assert_invalid(stranger.sign(claims, {"kid": "curve"}), "signature")
        self.assert_invalid(stranger.sign(claims, {"jwk": stranger.jwk, "jku": self.provider.url + "/other"}), "key is unknown")
        self.assertEqual(self.provider.requests["/other"], 0)
        header, _, signature = self.provider.token(groups=["shop"]).split(".")
        self.assert_invalid(f"{header}.{encoded(claims)}.{signature}", "signature")
        for unfit in (key("weak", 1024), key("encrypting")):
            self.assert_invalid(unfit.sign(claims), "key is unknown")

    def test_algorithm_confusion(self):
        self.assert_invalid(self.with_hmac(self.provider.key.pem, "main"), "algorithm")
        self.assert_invalid(self.with_hmac(b"s" * 32, "shared"), "algorithm")
        claims = self.provider.claims()
        self.assert_invalid(key("curve").sign(claims, {"kid": "main"}), "signature")
        self.assert_invalid(key("curve").sign(claims, {"alg": "ES384"}), "signature")
        self.assert_invalid(self.provider.key.sign(claims, {"crit": ["b64"]}), "critical")
        for token in [self.provider.key.sign(claims, {"alg": name}) for name in ("RS512", "PS256")] + [key("curve").sign(claims)]:
            self.assertEqual(self.read(bearer(token)).status, 200)

    def test_wrong_audience_issuer_or_kind(self):
        for audience in ("other", ["other", "account"], [], None, "sigyn2", "Sigyn"):
            self.assert_invalid(self.provider.token(aud=audience, azp="sigyn", client_id="sigyn"), "audience")
        self.assert_invalid(self.provider.token(aud=None, token_use="access", client_id="other"), "audience")
        for issuer in (self.provider.url + "/other", None):
            self.assert_invalid(self.provider.token(iss=issuer), "issuer")
        self.assert_invalid(self.provider.token(events={"http://schemas.openid.net/event/backchannel-logout": {}}), "neither")
        self.assert_invalid(self.provider.token(sub=None), "subject")

    def test_damaged_tokens_are_rejected_and_never_logged(self):
        generator, token = random.Random(1), self.provider.token()
        # The last character of the signature has unused bits.
        for position in generator.sample(range(len(token) - 1), 100):
            replacement = generator.choice([text for text in ("", ".", "=", "A", "%", "AAAA") if text != token[position]])
            damaged = token[:position] + replacement + token[position + 1:]
            self.assertEqual(self.read(bearer(damaged)).status, 401, damaged)
        for valid in (token, key("curve").sign(self.provider.claims()), self.provider.key.sign(self.provider.claims(), {"alg": "PS256"})):
            for signature in ("A" * count + "=" * padding for count in (*range(6), 86, 343, 2001) for padding in range(4)):
                self.assertEqual(self.read(bearer(f"{valid.rpartition('.')[0]}.{signature}")).status, 401, signature)
        for text in ("..", "a.b.c", f"{encoded(b'[' * 5000)}.e30.", f"{encoded(b'7')}.{encoded(b'null')}.AA"):
            self.assertEqual(self.read(bearer(text)).status, 401, text)
        self.assertNotIn(token[-40:], self.server.log.read_text())


class ProviderShapeTests(SignOnTest):
    """The claims are those that each provider documents."""

    def start_with_role(self, claims, settings=None):
        self.write("roles.yaml", {"roles": [{"claims": claims, "rights": ["read"]}]})
        self.provider.user = {}
        self.start(settings)

    def name(self, **claims):
        return self.session(bearer(self.provider.token(**claims)))["name"]

    def test_cognito(self):
        self.start_with_role({"cognito:groups": "sre"})
        common = {"sub": "aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee", "cognito:groups": ["sre"]}
        self.assertEqual(self.name(**common, token_use="id", email="r@example.org", email_verified=True), "r@example.org")
        self.assertEqual(self.name(**common, **{"cognito:username": "r"}, email="other@example.org", email_verified=False), "r")
        self.assertEqual(self.name(**common, token_use="access", aud=None, client_id="sigyn", username="r", scope="openid"), "r")

    def test_keycloak(self):
        self.start_with_role({"realm_access.roles": "sre"})
        common = {"sub": "f3f4", "azp": "sigyn", "preferred_username": "reader"}
        roles = {"typ": "Bearer", "realm_access": {"roles": ["offline_access", "sre"]}}
        self.assertEqual(self.name(**common, **roles, aud=["sigyn", "account"]), "reader")
        self.assert_rejected(bearer(self.provider.token(**common, **roles, aud="account")), "audience `account`")
        # The ID token lacks the roles.
        id_token = {"X-ID-Token": self.provider.token(**common, typ="ID")}
        self.assert_rejected(id_token, "matches no role", 403)
        self.assertEqual(self.read(id_token | bearer(self.provider.token(**common, **roles))).status, 200)

    def test_entra_through_grafana(self):
        group = "0b1f2c3d-0000-4000-8000-000000000000"
        self.start_with_role({"groups": group}, {"oidc.audiences": "grafana", "oidc.name_claim": "oid"})
        common = {"sub": "pairwise", "aud": "grafana", "oid": "7d1c", "ver": "2.0", "preferred_username": "r@example.org"}
        graph = bearer(key("stranger").sign(self.provider.claims(aud="00000003-0000-0000-c000-000000000000"), {"nonce": "n"}))
        groups = [f"{index:08}{group[8:]}" for index in range(199)] + [group]
        self.assertEqual(self.session(graph | {"X-ID-Token": self.provider.token(**common, groups=groups)})["name"], "7d1c")
        self.assert_rejected(graph, "audience")
        self.assert_rejected(graph | {"X-ID-Token": self.provider.token(**common, _claim_names={"groups": "src1"})}, "too many", 403)

    def test_tokens_of_two_users_are_not_combined(self):
        self.start_with_role({"groups": "sre", "https://example.org/site": "north"})
        first = {"X-ID-Token": self.provider.token(sub="1", groups="sre")}
        site = {"https://example.org/site": "north"}
        self.assertEqual(self.read(first | bearer(self.provider.token(sub="1", **site))).status, 200)
        self.assert_rejected(first | bearer(self.provider.token(sub="2", **site)), "matches no role", 403)


class ClaimSourceTests(SignOnTest):
    """Whose claims count."""

    def start_with_roles(self, **claims_by_app):
        roles = [{"claims": claims, "rights": ["read"], "selectors": [f'{{app="{app}"}}']} for app, claims in claims_by_app.items()]
        self.write("roles.yaml", {"roles": roles})
        self.provider.user = {"sub": "1001"}
        self.start({"oidc.audiences": "grafana"})
        self.push(*claims_by_app).checked("the push")

    def forwarded(self, id_claims, access_claims):
        return {"X-ID-Token": self.provider.token(**id_claims)} | bearer(self.provider.token(**access_claims))

    def test_roles_belong_to_one_application(self):
        self.start_with_roles(own={"roles": "Admin"}, named={"aud": "grafana", "roles": "Editor"}, job={"azp": "job", "roles": "Admin"},
                              mixed={"aud": "sigyn", "groups": "sre"})
        access = {"scope": "openid", "roles": ["Admin"]}
        for claims, apps in [
            ({"roles": ["Admin", "Editor"]}, ["own"]), ({"aud": "grafana", "roles": ["Admin", "Editor"]}, ["named"]),
            (access | {"azp": "sigyn", "aud": ["sigyn", "grafana"]}, ["own"]), (access | {"azp": "job"}, ["job"]),
            ({"roles": ["Admin"], "azp": "daemon", "azpacr": "1"}, ["own"]),
        ]:
            self.assertEqual(self.apps(bearer(self.provider.token(**claims))), apps, claims)
        for claims in ({"aud": "grafana"}, {"aud": ["sigyn", "grafana"]}, {"azp": "grafana"}, {"scope": "openid", "azp": "grafana"}):
            self.assert_rejected(bearer(self.provider.token(roles=["Admin"], **claims)), "`roles` of another client", 403)
        for id_claims, access_claims in [({}, {"aud": "grafana", "groups": ["sre"], **access}), ({"aud": "grafana", **access}, {}),
                                         ({}, {"aud": "account", "azp": "other", "groups": ["sre"], **access}),
                                         ({}, {"aud": "account", "azp": "sigyn", "sub": "1002", **access}),
                                         ({}, {"aud": "other-api", "azp": "sigyn", "azpacr": "1", **access})]:
            self.assert_rejected(self.forwarded(id_claims, access_claims), "matches no role", 403)
        self.assert_rejected(bearer(self.provider.token(aud=["sigyn", "other"], azp="other", groups=["sre"])), "authorized party")

    def test_an_unverified_address_grants_nothing(self):
        self.start_with_roles(mail={"email": "r@example.org"}, strict={"email": "r@example.org", "email_verified": "true"})
        mail = {"email": "r@example.org"}
        unverified, verified, access = mail | {"email_verified": False}, mail | {"email_verified": True}, mail | {"scope": "openid"}
        for other in (mail, access, verified, mail | {"aud": "grafana"}):
            self.assert_rejected(self.forwarded(unverified, other), "matches no role", 403)
            self.assert_rejected(self.forwarded(other, unverified), "matches no role", 403)
        self.assert_rejected(bearer(self.provider.token(**access)), "matches no role", 403)
        for flag in ("False", 0, "no"):
            self.assert_rejected(bearer(self.provider.token(**mail, email_verified=flag)), "matches no role", 403)
        self.assertEqual(self.apps(bearer(self.provider.token(**mail))), ["mail"])
        self.assertEqual(self.apps(bearer(self.provider.token(**access | verified))), ["mail", "strict"])
        self.provider.id_claims, self.provider.user_info = mail, unverified
        tokens = self.provider.tokens({"client_id": "grafana"})
        self.assert_rejected(bearer(tokens["access_token"]) | {"X-ID-Token": tokens["id_token"]}, "matches no role", 403)

    def test_user_info(self):
        self.start_with_roles(shop={"groups": "shop"}, site={"site": "north"})

        def signed_in(**id_claims):
            self.provider.id_claims = id_claims
            tokens = self.provider.tokens({"client_id": "grafana"})
            return bearer(tokens["access_token"]) | {"X-ID-Token": tokens["id_token"]}

        self.provider.user_info = {"groups": ["shop"]}
        self.assertEqual(self.apps(signed_in(site="north", groups=["other"])), ["site"])
        self.assertEqual(self.provider.requests["/userinfo"], 0)
        user = signed_in(site="north")
        self.assertEqual([self.apps(user) for _ in range(3)], [["shop", "site"]] * 3)
        self.assertEqual(self.provider.requests["/userinfo"], 1)
        # The access token of another sign-in, and the claims of another user.
        self.assertEqual(self.apps(user | {"Authorization": signed_in()["Authorization"]}), ["site"])
        self.provider.user_info["sub"] = "1002"
        self.assertEqual(self.apps(signed_in(site="north")), ["site"])
        for failures, outage in enumerate([(503, "down"), (200, "<html>")]):
            self.provider.user_info_outage = outage
            self.assertEqual([self.apps(user), self.apps(signed_in(site="north"))], [["shop", "site"], ["site"]])
            self.assert_rejected(signed_in(), "UserInfo is unavailable", 503)
            self.assertEqual(self.admin.metric("sigyn_oidc_userinfo_failures_total"), 2 * failures + 2)

    def test_a_role_for_every_account_of_a_public_provider_is_rejected(self):
        # `sigyn check` sends no request.
        for claims, is_valid in [({}, False), ({"aud": "sigyn", "email_verified": "true"}, False), ({"hd": "example.org"}, True)]:
            self.write("roles.yaml", {"roles": [{"claims": claims, "rights": ["read"]}]})
            output = self.sigyn("check", {"oidc.issuer": "https://accounts.google.com/"}, status=0 if is_valid else 1)
            self.assertEqual("anyone can get an account" in output, not is_valid)
        self.write("roles.yaml", {"roles": [{"claims": {}, "rights": ["push"]}]})
        for issuer in ("https://token.actions.githubusercontent.com", "https://appleid.apple.com"):
            self.assertIn("anyone can get an account", self.sigyn("check", {"oidc.issuer": issuer}))

    def test_a_token_with_too_many_groups_is_rejected_with_the_cause(self):
        self.start_with_roles(shop={"groups": "shop"})
        self.assert_rejected(bearer(self.provider.token(groups=[f"/department/group-{index}" for index in range(1200)])), "exceeds 32 KiB")


class KeyTests(SignOnTest):
    def test_rotation(self):
        self.start({"oidc.keys_refresh_interval": "1s"})
        old = bearer(self.provider.token())
        self.assertEqual(self.read(old).status, 200)
        self.provider.key = key("curve")
        self.provider.published.append(self.provider.key.jwk)
        self.assertEqual([self.read(headers).status for headers in (bearer(self.provider.token()), old)], [200, 200])
        self.provider.published.pop(0)
        self.until(lambda: self.read(old).status == 401, "the withdrawn key is rejected")

    def test_invalid_keys_are_skipped(self):
        values = ["", "A", "A===", "AAAAA=", "AA", "AQAB" * 999, "é", None, 7, [], {}]
        self.provider.published += [jwk | {"kid": "odd", name: value} for jwk in (self.provider.key.jwk, key("curve").jwk)
                                    for name in jwk for value in values] + values
        self.start()
        self.assertEqual(self.read(bearer(self.provider.token())).status, 200)
        for header in ({"kid": "odd"}, {"kid": "odd", "alg": "PS256"}):
            self.assert_rejected(bearer(key("weak", 1024).sign(self.provider.claims(), header)), "signature")
        self.assert_rejected(bearer(key("stranger").sign(self.provider.claims(), {"kid": "odd"})), "signature")

    def test_unknown_keys_cause_few_requests(self):
        self.start()
        forged, start = bearer(key("stranger").sign(self.provider.claims())), time.monotonic()
        for _ in range(50):
            self.assert_rejected(forged, "key is unknown")
        self.assertLessEqual(self.provider.requests["/keys"], 4 + (time.monotonic() - start) / 5 + 1)

    def test_known_keys_and_static_credentials_outlast_an_outage_and_a_restart(self):
        self.start({"oidc.keys_refresh_interval": "1s"})
        user = bearer(self.provider.token())
        self.until((self.directory / "data/oidc-keys.json").exists, "the keys are stored")
        self.provider.outage = 200, "<html>maintenance</html>"
        self.until(lambda: self.admin.metric("sigyn_oidc_key_failures_total") > 0, "a refresh has failed")
        self.assertEqual(self.read(user).status, 200)
        self.provider.close()
        self.start()
        self.assertEqual([self.read(headers).status for headers in (user, bearer(STATIC))], [200, 200])
        self.assert_rejected(bearer(key("stranger").sign(self.provider.claims())), "cannot be fetched")
        self.assertIn("cannot reach", self.sigyn("doctor"))
        # The stored keys belong to one issuer.
        other = self.provider.url + "/other"
        self.start({"oidc.issuer": other})
        self.assert_rejected(bearer(self.provider.token(iss=other)), "unavailable", 503)

    def test_a_start_without_usable_keys_recovers(self):
        (self.directory / "data").mkdir()
        self.write("data/oidc-keys.json", {"version": 1, "source": self.provider.url, "keys": self.provider.published, "crc": "0"})
        self.provider.outage = 503, "down"
        self.start()
        user = bearer(self.provider.token())
        self.assertEqual(self.read(bearer(STATIC)).status, 200)
        self.assert_rejected(user, "unavailable", 503)
        self.provider.outage = None
        self.until(lambda: self.read(user).status == 200, "the token is accepted")

    def test_discovery_must_name_the_issuer(self):
        self.provider.metadata = {"issuer": "https://other.example"}
        self.assertIn("differs from oidc.issuer", self.sigyn("doctor"))


class LoadBalancerTests(SignOnTest):
    def setUp(self):
        super().setUp()
        self.settings |= {"oidc.alb_signers": SIGNER, "oidc.alb_key_url": self.provider.url + "/alb"}
        self.provider.balancer_keys[KEY_ID] = key("balancer").pem

    def signed(self, claims=None, signer="balancer", **changes):
        header = {"kid": KEY_ID, "signer": SIGNER, "iss": self.provider.url, "client": "sigyn", "exp": int(time.time()) + 120} | changes
        return {"x-amzn-oidc-data": key(signer).sign(claims or self.provider.user, header, is_padded=True)}

    def test_alone_with_any_padding(self):
        alone = {"oidc.issuer": "", "oidc.client_id": "", "auth.credentials_file": ""}
        self.start(alone)
        self.assert_rejected({}, "authentication required")
        self.assert_rejected({"x-amzn-oidc-identity": "1001"}, "authentication required")
        for name in ("a", "ab", "abc"):
            user = self.signed(self.provider.user | {"preferred_username": name}, client=name)
            self.assertEqual(self.session(user)["name"], name)
        self.assertEqual(self.provider.requests[f"/alb/{KEY_ID}"], 1)
        self.provider.close()
        self.start(alone)
        self.assertEqual(self.read(user).status, 200)

    def test_a_role_for_everyone_does_not_admit_every_google_account(self):
        self.write("roles.yaml", {"roles": [{"claims": {}, "rights": ["read"]}]})
        self.start({"oidc.issuer": "", "oidc.client_id": ""})
        self.assertEqual(self.read(self.signed()).status, 200)
        for issuer in ("https://accounts.google.com", "accounts.google.com"):
            self.assert_rejected(self.signed(iss=issuer), "matches no role", 403)

    def test_invalid_headers(self):
        self.start()
        self.assertEqual(self.read(self.signed()).status, 200)
        for headers, cause in [
            (self.signed(signer="stranger"), "signature"), (self.signed(exp=int(time.time()) - 1), "expired"),
            (self.signed(exp=None), "no expiry"), (self.signed(iss="https://other.example"), "issuer"),
            (self.signed(client="other"), "audience"), (self.signed(kid="../keys"), "key ID"), (self.signed(kid="other"), "key is unknown"),
            (self.signed(alg="ES384"), "algorithm"), ({"x-amzn-oidc-data": "text"}, "not a JSON Web Token"),
            ({"x-amzn-oidc-data": f"{encoded({'alg': 'none', 'signer': SIGNER})}.{encoded(self.provider.user)}."}, "algorithm"),
            ({"x-amzn-oidc-data": self.provider.token()}, "algorithm"), (bearer(self.signed()["x-amzn-oidc-data"]), "issuer"),
        ]:
            self.assert_rejected(headers, cause)

    def test_another_accounts_load_balancer(self):
        self.start()
        for signer in (SIGNER.replace("123456789012", "210987654321"), SIGNER + "0", None):
            header = {"kid": KEY_ID, "signer": signer, "iss": self.provider.url, "client": "sigyn", "exp": int(time.time()) + 120}
            self.assert_rejected({"x-amzn-oidc-data": key("balancer").sign(self.provider.user, header, is_padded=True)}, "alb_signers")
        self.assertEqual(self.provider.requests[f"/alb/{KEY_ID}"], 0)

    def test_groups_of_cognitos_access_token(self):
        self.write("roles.yaml", {"roles": [ROLES[0] | {"claims": {"cognito:groups": "sre"}}]})
        self.start()
        user = self.signed({"sub": "1001", "email": "r@example.org", "email_verified": "true"})
        access = self.provider.claims(aud=None, token_use="access", client_id="sigyn", **{"cognito:groups": ["sre"]})
        self.assertEqual(self.read(user | {"x-amzn-oidc-accesstoken": self.provider.key.sign(access)}).status, 200)
        for token in (key("stranger").sign(access), self.provider.key.sign(access | {"sub": "1002"})):
            self.assert_rejected(user | {"x-amzn-oidc-accesstoken": token}, "matches no role", 403)
