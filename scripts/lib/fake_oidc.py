"""An OpenID Connect provider and a load balancer's key endpoint that sign whatever a test asks for. Keys and signatures are OpenSSL's.

The subclasses behave as real providers do according to these sources:

- Okta: its guides of August 2026, API reference of 2024, and bug reports.
- Google: its discovery document, parts of its guides, Dex's connector and bug reports.
  Token rotation and PKCE in the device flow are not checked.
- Dex: the source of 2.45.1. Keycloak: parts of its source. Entra ID: parts of its documentation.
- Cognito: parts of its guide. The absence of a device flow is not checked.
"""
import base64
import collections
import hashlib
import json
import secrets
import subprocess
import threading
import time
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, unquote_plus, urlencode, urlsplit

from listener import Handler, Listener
from server_process import LOOPBACK

JSON = dict[str, Any]
Form = dict[str, str]
Reply = tuple[int, JSON | str]
P256_BYTES = 32
DEVICE_GRANT = "urn:ietf:params:oauth:grant-type:device_code"


def encoded(data: bytes | JSON, is_padded: bool = False) -> str:
    text = base64.urlsafe_b64encode(data if isinstance(data, bytes) else json.dumps(data).encode()).decode()
    return text if is_padded else text.rstrip("=")


def openssl(*arguments: str | Path, data: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *arguments], input=data, capture_output=True, check=True).stdout


class Key:
    """An RSA key of so many bits, or a P-256 key."""

    def __init__(self, directory: Path, name: str, rsa_bits: int | None = None) -> None:
        self.name, self.path = name, directory / f"{name}.pem"
        kind, option = ("RSA", f"rsa_keygen_bits:{rsa_bits}") if rsa_bits else ("EC", "ec_paramgen_curve:P-256")
        openssl("genpkey", "-algorithm", kind, "-pkeyopt", option, "-out", self.path)
        self.pem = openssl("pkey", "-in", self.path, "-pubout")
        self.algorithm = "RS256" if rsa_bits else "ES256"
        self.jwk: JSON = {"kty": kind, "kid": name, "use": "sig"}
        if rsa_bits:
            modulus = openssl("rsa", "-in", self.path, "-noout", "-modulus").decode().strip().removeprefix("Modulus=")
            self.jwk |= {"n": encoded(bytes.fromhex(modulus)), "e": "AQAB"}
        else:
            point = openssl("pkey", "-in", self.path, "-pubout", "-outform", "DER")[-2 * P256_BYTES:]
            self.jwk |= {"crv": "P-256", "x": encoded(point[:P256_BYTES]), "y": encoded(point[P256_BYTES:])}

    def sign(self, claims: JSON, header: JSON | None = None, is_padded: bool = False) -> str:
        """Members of `header` and `claims` that are None are left out."""
        header = {"typ": "JWT", "alg": self.algorithm, "kid": self.name} | (header or {})
        parts = [{name: value for name, value in part.items() if value is not None} for part in (header, claims)]
        text = ".".join(encoded(part, is_padded) for part in parts)
        padding = ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"] if header["alg"].startswith("PS") else []
        signature = openssl("dgst", "-sha" + header["alg"][2:], "-sign", self.path, *padding, data=text.encode())
        if self.algorithm == "ES256":
            # From a DER sequence of two integers to two fixed-width numbers.
            end = 4 + signature[3]
            numbers = signature[4:end], signature[end + 2:]
            signature = b"".join(int.from_bytes(number, "big").to_bytes(P256_BYTES, "big") for number in numbers)
        return f"{text}.{encoded(signature, is_padded)}"


class FakeProvider:
    """Signs `user` in without asking. It enforces PKCE and the client's secret, and a refresh token works once."""

    authorization_path = "/authorize"
    missing_endpoints: tuple[str, ...] = ()
    needs_offline_scope = False
    rotates_refresh_tokens = True
    user_info_has_groups = False
    pending_status = 400

    def __init__(self, key: Key) -> None:
        self.key = key
        self.published = [key.jwk]
        self.balancer_keys: dict[str, bytes] = {}
        self.user: JSON = {"sub": "1001", "preferred_username": "reader", "groups": ["sre"]}
        # Replace claims of the ID token, or members of the discovery document.
        self.id_claims: JSON = {}
        self.metadata: JSON = {}
        # Claims that only the UserInfo endpoint has, and its response to every request.
        self.user_info: JSON = {}
        self.user_info_outage: Reply | None = None
        self.refreshes_id_token = True
        self.secrets: dict[str, str] = {}
        # The methods of client authentication that work, whatever the discovery document says.
        self.methods = {"client_secret_basic", "client_secret_post"}
        self.lifetime = 300
        # The errors of the next polls of the device flow.
        self.device_errors: list[str] = []
        # The response to every request.
        self.outage: Reply | None = None
        self.requests: collections.Counter[str] = collections.Counter()
        # By code or refresh token: the parameters with which the flow began.
        self.grants: dict[str, Form] = {}
        self._access_tokens: set[str] = set()
        self._lock = threading.Lock()
        self._listener = Listener(LOOPBACK, type("Handler", (ProviderHandler,), {"provider": self}))
        self.url = f"http://{self._listener.address}"

    def close(self) -> None:
        self._listener.close()

    def claims(self, **changes: object) -> JSON:
        now = int(time.time())
        return {"iss": self.url, "aud": "sigyn", "iat": now, "exp": now + self.lifetime} | self.user | changes

    def token(self, **changes: object) -> str:
        return self.key.sign(self.claims(**changes))

    def tokens(self, grant: Form) -> JSON:
        """Returns the response of the token endpoint, without a refresh token."""
        access_token = self._access_token(grant)
        self._access_tokens.add(access_token)
        digest = hashlib.sha256(access_token.encode()).digest()
        claims = {"aud": grant["client_id"], "nonce": grant.get("nonce"), "at_hash": encoded(digest[:len(digest) // 2])}
        id_token = self.token(**claims | self._id_claims(grant) | self.id_claims)
        return {"token_type": "Bearer", "access_token": access_token, "expires_in": self.lifetime, "id_token": id_token}

    def visit(self, url: str) -> str:
        """Returns the URL to which the provider redirects a browser."""
        target = urlsplit(url)
        status, location = self.handle(target.path, dict(parse_qsl(target.query)), "")
        assert status == 302, location
        return str(location)

    def handle(self, path: str, form: Form, authorization: str) -> Reply:
        with self._lock:
            self.requests[path] += 1
            if self.outage:
                return self.outage
            if path == "/.well-known/openid-configuration":
                return 200, self._discovery() | self.metadata
            if path == "/keys":
                return 200, {"keys": self.published}
            if path.startswith("/alb/"):
                pem = self.balancer_keys.get(path.removeprefix("/alb/"))
                return (200, pem.decode()) if pem else (403, "AccessDenied")
            if path == "/userinfo":
                is_known = authorization.removeprefix("Bearer ") in self._access_tokens
                return self.user_info_outage or ((200, self._user_info() | self.user_info) if is_known else (401, ""))
            if rejection := self._rejection(path, form, authorization):
                return rejection
            if path == self.authorization_path:
                return 302, form["redirect_uri"] + "?" + urlencode({"code": self._new_grant(form), "state": form["state"]})
            client = self._client(path, form, authorization)
            if client is None:
                return 401, {"error": "invalid_client"}
            return self._serve_client(path, form | {"client_id": client})

    def _discovery(self) -> JSON:
        paths = {"jwks_uri": "/keys", "authorization_endpoint": self.authorization_path, "token_endpoint": "/token",
                 "userinfo_endpoint": "/userinfo", "device_authorization_endpoint": "/device", "revocation_endpoint": "/revoke",
                 "end_session_endpoint": "/logout"}
        endpoints = {name: self.url + path for name, path in paths.items() if name not in self.missing_endpoints}
        return {"issuer": self.url, "token_endpoint_auth_methods_supported": ["client_secret_basic", "client_secret_post"], **endpoints}

    def _client(self, path: str, form: Form, authorization: str) -> str | None:
        """Returns the authenticated client."""
        client, secret, method = form.get("client_id", ""), form.get("client_secret"), "client_secret_post"
        if authorization:
            client, secret = map(unquote_plus, base64.b64decode(authorization.removeprefix("Basic ")).decode().split(":"))
            method = "client_secret_basic"
        return client if secret == self.secrets.get(client) and (secret is None or method in self.methods) else None

    def _serve_client(self, path: str, form: Form) -> Reply:
        if path == "/device":
            return 200, {"device_code": self._new_grant(form), "user_code": "WDJB-MJHT", "expires_in": 60, "interval": 1} | self._link()
        if path == "/revoke":
            self.grants.pop(form["token"], None)
            return 200, ""
        return self._redeem(form) if path == "/token" else (404, "not found")

    def _new_grant(self, form: Form) -> str:
        code = secrets.token_urlsafe()
        self.grants[code] = form
        return code

    def _redeem(self, form: Form) -> Reply:
        if form["grant_type"] == DEVICE_GRANT and self.device_errors:
            return self.pending_status, {"error": self.device_errors.pop(0)}
        name = {"authorization_code": "code", "refresh_token": "refresh_token", DEVICE_GRANT: "device_code"}[form["grant_type"]]
        is_refresh = name == "refresh_token"
        is_kept = is_refresh and not self.rotates_refresh_tokens
        grant = self.grants.get(form[name]) if is_kept else self.grants.pop(form[name], None)
        challenge = encoded(hashlib.sha256(form["code_verifier"].encode()).digest()) if "code_verifier" in form else None
        proof = (form["client_id"], challenge, form.get("redirect_uri"))
        if grant is None or proof != (grant["client_id"], grant.get("code_challenge"), grant.get("redirect_uri")):
            return 400, {"error": "invalid_grant", "error_description": "unknown or used"}
        tokens = self.tokens(grant)
        if is_refresh and not self.refreshes_id_token:
            del tokens["id_token"]
        if not is_kept and self._is_offline(grant):
            tokens["refresh_token"] = self._new_grant({"client_id": grant["client_id"], "scope": grant.get("scope", "")})
        return 200, tokens

    # What providers differ in.

    def _rejection(self, path: str, form: Form, authorization: str) -> Reply | None:
        return None

    def _link(self) -> JSON:
        return {"verification_uri": f"{self.url}/confirm"}

    def _is_offline(self, grant: Form) -> bool:
        return not self.needs_offline_scope or "offline_access" in grant["scope"].split()

    def _access_token(self, grant: Form) -> str:
        return secrets.token_urlsafe()

    def _id_claims(self, grant: Form) -> JSON:
        return {}

    def _user_info(self) -> JSON:
        return self.user if self.user_info_has_groups else {"sub": self.user["sub"]}


class Okta(FakeProvider):
    """The org authorization server, with thin ID tokens. Only the client `logq` is a native application."""

    user_info_has_groups = True
    needs_offline_scope = True

    def _rejection(self, path: str, form: Form, authorization: str) -> Reply | None:
        if authorization and "client_id" in form:
            return 401, {"error": "invalid_request", "error_description": "the request has several client credentials"}
        return (400, {"error": "unauthorized_client"}) if path == "/device" and form.get("client_id") != "logq" else None

    def _access_claims(self, grant: Form) -> JSON:
        own = {"sub": "reader@example.org", "uid": self.user["sub"], "cid": grant["client_id"], "scp": grant["scope"].split()}
        return self.claims(**own, aud=self.url, groups=None, jti=secrets.token_urlsafe())

    def _access_token(self, grant: Form) -> str:
        return self.key.sign(self._access_claims(grant), {"kid": "unpublished"})

    def _id_claims(self, grant: Form) -> JSON:
        return {"groups": None, "email_verified": None}


class OktaCustom(Okta):
    """A custom authorization server that has the groups only in its access tokens."""

    user_info_has_groups = False

    def _access_token(self, grant: Form) -> str:
        return self.key.sign(self._access_claims(grant) | {"aud": "api://default", "groups": self.user["groups"]})


class Google(FakeProvider):
    """The user has consented before, and the first group stands for their domain. Only the client `logq` is for limited-input devices."""

    authorization_path = "/o/oauth2/v2/auth"
    missing_endpoints = ("end_session_endpoint",)
    rotates_refresh_tokens = False
    pending_status = 428

    def _rejection(self, path: str, form: Form, authorization: str) -> Reply | None:
        if set(form.get("scope", "").split()) - {"openid", "email", "profile"}:
            return 400, {"error": "invalid_scope"}
        return (401, {"error": "invalid_client"}) if path == "/device" and form.get("client_id") != "logq" else None

    def _link(self) -> JSON:
        return {"verification_url": f"{self.url}/confirm"}

    def _is_offline(self, grant: Form) -> bool:
        return "redirect_uri" not in grant or (grant.get("access_type"), grant.get("prompt")) == ("offline", "consent")

    def _id_claims(self, grant: Form) -> JSON:
        return {"azp": grant["client_id"], "groups": None, "hd": self.user["groups"][0]}


class Dex(FakeProvider):
    """Its access tokens are ID tokens too."""

    missing_endpoints = ("revocation_endpoint", "end_session_endpoint")
    needs_offline_scope = True

    def _client(self, path: str, form: Form, authorization: str) -> str | None:
        if path != "/device":
            return super()._client(path, form, authorization)
        # It reads only the form, and a wrong client fails later, in the browser.
        return super()._client(path, form, "") or "unknown"

    def _access_token(self, grant: Form) -> str:
        return self.token(aud=grant["client_id"], at_hash=secrets.token_urlsafe(), **self._id_claims(grant))

    def _id_claims(self, grant: Form) -> JSON:
        return {} if "groups" in grant["scope"].split() else {"groups": None}


class Keycloak(FakeProvider):
    """With the default mappers; the groups stand for realm roles."""

    def _access_token(self, grant: Form) -> str:
        return self.token(aud="account", azp=grant["client_id"], typ="Bearer", scope=grant["scope"], jti=secrets.token_urlsafe(),
                          groups=None, realm_access={"roles": self.user["groups"]})

    def _id_claims(self, grant: Form) -> JSON:
        return {"azp": grant["client_id"], "typ": "ID", "groups": None}


class Cognito(FakeProvider):
    missing_endpoints = ("device_authorization_endpoint",)
    rotates_refresh_tokens = False

    def _rejection(self, path: str, form: Form, authorization: str) -> Reply | None:
        return (401, {"error": "invalid_client"}) if path == "/revoke" and "client_secret" in form else None

    def _access_token(self, grant: Form) -> str:
        return self.token(**self._id_claims(grant) | {"token_use": "access"}, aud=None, client_id=grant["client_id"], scope=grant["scope"])

    def _id_claims(self, grant: Form) -> JSON:
        return {"token_use": "id", "groups": None, "cognito:groups": self.user["groups"]}


class Entra(FakeProvider):
    """Its access tokens are for Microsoft Graph; the groups stand for app roles."""

    missing_endpoints = ("revocation_endpoint",)
    needs_offline_scope = True

    def _id_claims(self, grant: Form) -> JSON:
        return {"at_hash": None, "groups": None, "roles": self.user["groups"]}


class ProviderHandler(Handler):
    protocol_version = "HTTP/1.0"
    provider: FakeProvider

    def do_GET(self) -> None:
        target = urlsplit(self.path)
        form = dict(parse_qsl(target.query or self.body().decode()))
        status, content = self.provider.handle(target.path, form, self.headers.get("Authorization", ""))
        body = (content if isinstance(content, str) else json.dumps(content)).encode()
        self.send_response(status)
        if status == 302:
            self.send_header("Location", body.decode())
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET
