"""Servers with credentials and overrides, and clients that use them. A credential's token is its name after a prefix."""

import hashlib
import json
from urllib.parse import quote

from client import LOKI, Client
from fake_aws import FakeAWS
from harness import ProcessTest
from server_process import LOOPBACK

TOKEN_PREFIX = "secret-token-of-"
EVERYTHING = '{app=~".+"}'


def policy_header(tenant, selectors):
    return {"X-Prom-Label-Policy": ",".join(f"{tenant}:{quote(selector, safe='')}" for selector in selectors)}


def token_digest(name):
    return hashlib.sha256((TOKEN_PREFIX + name).encode()).hexdigest()


class User(Client):
    def __init__(self, server, name="admin", tenant=None, headers=None):
        own = {"Authorization": f"Bearer {TOKEN_PREFIX}{name}"} | ({"X-Scope-OrgID": tenant} if tenant else {})
        super().__init__(server.url, own | (headers or {}))
        self.server = server

    def lines(self, query=EVERYTHING, since="24h"):
        return super().lines(query, since=since)

    def set_group(self, namespace, expression, **rule):
        group = {"name": "group", "interval": "1s", "rules": [{"alert": "Seen", "expr": expression} | rule]}
        return self.send("POST", LOKI + "rules/" + namespace, group)

    def audit(self, stages=""):
        auditor = User(self.server, tenant="@audit")
        return [json.loads(line) for line in auditor.lines('{service_name="sigyn-audit"} ' + stages)]


class SharingTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.has_tenants, self.cloud = True, None
        self.set_credentials()
        self.set_overrides()

    def set_credentials(self, **credentials):
        """There is always an `admin`. The others read the tenant `a` unless they say otherwise."""
        entries = []
        for name, keys in ({"admin": {"rights": ["admin"], "tenants": ["*"]}} | credentials).items():
            entry = {"token": name, "token_sha256": token_digest(name), "rights": ["read"], "tenants": ["a"]} | keys
            entries.append({key: value for key, value in entry.items() if self.has_tenants or key != "tenants"})
        self.write("credentials.yaml", {"credentials": entries})

    def set_overrides(self, **tenants):
        self.write("overrides.yaml", {"overrides": tenants})

    def node(self, name="node", **settings):
        """Starts a server, or starts it again on its data. Settings are named with `__` for the dot."""
        defaults = {
            "auth_enabled": str(self.has_tenants).lower(),
            "auth.credentials_file": self.directory / "credentials.yaml",
            "limits.per_tenant_override_config": self.directory / "overrides.yaml",
            "limits.per_tenant_override_period": "100ms",
            "server.reload_interval": "100ms",
            "limits.reject_old_samples": "false",
            "storage.disk_reserve": "1MiB",
        }
        credentials = {}
        if self.cloud:
            defaults |= {
                "storage.store": "s3://logs/store",
                "s3.endpoint": self.cloud.endpoint,
                "s3.region": "us-east-1",
                "catalog.store": "dynamodb://catalog/store",
                "catalog.endpoint": self.cloud.endpoint,
                "cluster.listen": f"{LOOPBACK}:0",
                "cluster.distribute_above": "0",
                "cluster.head_timeout": "30s",
            }
            credentials = {"AWS_ACCESS_KEY_ID": name, "AWS_SECRET_ACCESS_KEY": "secret"}
        merged = defaults | {key.replace("__", "."): value for key, value in settings.items()}
        return self.serve(name=name, settings=merged, **credentials)

    def cluster(self, count, **settings):
        self.cloud = self.closing(FakeAWS(LOOPBACK))
        return [self.node(f"node-{index}", **settings) for index in range(count)]
