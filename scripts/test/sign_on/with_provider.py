"""A server with single sign-on, and its provider."""
import functools
import hashlib
import tempfile
import time
from pathlib import Path
from urllib.parse import urlencode

from client import LOKI, SIGYN, Client
from fake_oidc import FakeProvider, Key
from harness import ProcessTest
from node import Node, variables_of

STATIC = "static-token-of-the-tests"
ROLES = [
    {"claims": {"groups": "sre"}, "rights": ["read"]},
    {"claims": {"groups": "shop"}, "rights": ["read"], "selectors": ['{app="shop"}']},
]
KEYS = tempfile.TemporaryDirectory()


@functools.cache
def key(name, rsa_bits=None):
    return Key(Path(KEYS.name), name, rsa_bits)


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


class SignOnTest(ProcessTest):
    provider_type = FakeProvider

    def setUp(self):
        super().setUp()
        self.provider = self.closing(self.provider_type(key("main", 2048)))
        self.server = Node(self.directory, "data")
        self.addCleanup(self.server.stop, kill=True)
        self.admin = Client(self.server.url, bearer(STATIC))
        static = {"token": "static", "token_sha256": hashlib.sha256(STATIC.encode()).hexdigest(), "rights": ["admin"], "tenants": ["*"]}
        self.settings = {
            "storage.directory": str(self.directory / "data"), "storage.disk_reserve": "1MiB", "server.reload_interval": "100ms",
            "auth.credentials_file": self.write("credentials.yaml", {"credentials": [static]}),
            "oidc.issuer": self.provider.url, "oidc.client_id": "sigyn", "oidc.roles_file": self.write("roles.yaml", {"roles": ROLES}),
        }

    def start(self, settings=None, arguments=()):
        """Starts the server, or restarts it."""
        self.server.stop()
        self.server.arguments = ["--listen", self.server.address, *arguments]
        self.server.environment = self.environment | variables_of(self.settings | (settings or {}))
        self.server.start()

    def sigyn(self, command, settings=None, status=None):
        return self.shell(f"sigyn {command}", status, **variables_of(self.settings | (settings or {})))

    def post(self, path, headers=None, **form):
        headers = {"Content-Type": "application/x-www-form-urlencoded"} | (headers or {})
        return self.server.send("POST", path, urlencode(form).encode(), headers)

    def push(self, *apps, line="line", headers=None):
        return self.admin.push([(time.time_ns(), {"app": app}, f"{line} of {app}") for app in apps], headers)

    def read(self, headers):
        return self.server.send("GET", LOKI + "label/app/values", None, headers)

    def apps(self, headers):
        return self.server.get(LOKI + "label/app/values", headers).get("data", [])

    def session(self, headers):
        return self.server.get(SIGYN + "session", headers)

    def assert_rejected(self, headers, cause, status=401):
        self.assert_response(self.read(headers), status, cause)
