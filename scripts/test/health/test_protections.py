"""A protection that fails raises a self-alert and shows in a metric, and its repair resolves the alert."""
import hashlib
import json
import os

from fake_oidc import FakeProvider, Key
from health.faulty_aws import HealthTest

TOKEN = "administrator-token-0123456789abcdef"


class ProtectionTests(HealthTest):
    def setUp(self):
        super().setUp()
        self.settings = {
            "ruler.chat_url": self.chat.url, "storage.disk_reserve": "1MiB", "server.reload_interval": "100ms",
            "limits.per_tenant_override_period": "100ms", "storage.maintenance_interval": "100ms",
        }

    def test_a_file_that_does_not_reload(self):
        provider = self.closing(FakeProvider(Key(self.directory, "main", 2048)))
        credential = {"token": "admin", "token_sha256": hashlib.sha256(TOKEN.encode()).hexdigest(), "rights": ["admin"]}
        files = {
            "auth.credentials_file": ("SigynCredentialsInvalid", "sigyn_auth_file_current", json.dumps({"credentials": [credential]})),
            "oidc.roles_file": ("SigynRolesInvalid", "sigyn_oidc_roles_file_current",
                                json.dumps({"roles": [{"claims": {"groups": "readers"}, "rights": ["read"]}]})),
            "limits.per_tenant_override_config": ("SigynOverridesInvalid", "sigyn_overrides_current", "overrides: {}"),
        }
        self.settings |= {key: self.write(key, text) for key, (_, _, text) in files.items()}
        self.settings |= {"oidc.issuer": provider.url, "oidc.client_id": "sigyn", "auth.metrics_open": "true"}
        node = self.start("node")
        for key, (alert, metric, text) in files.items():
            with self.subTest(key):
                self.assertEqual((node.metric(metric), self.chat.count(alert)), (1, 0))
                self.write(key, "hunter2: [")
                self.until(lambda alert=alert: self.chat.count(alert) == 1, f"{alert} fires")
                self.assertEqual(node.metric(metric), 0)
                self.assertIn(key, self.run_program("sigyn", "check", **self.variables("node")).stderr)
                self.write(key, text)
                self.until(lambda alert=alert: self.chat.count(alert) == 2, f"{alert} resolves")
                self.assertEqual(node.metric(metric), 1)
        self.assertNotIn("hunter2", str(self.chat.received))

    def fill(self, node):
        for _ in range(6):
            node.push_line(os.urandom(20_000).hex()).checked("push")
            node.flush()
        self.until(lambda: node.metric("sigyn_retention_size_evicted_segments_total") > 0, "segments are evicted")

    def test_eviction_is_early_only_within_a_retention_period(self):
        self.settings |= {"retention.size_max": "64KiB", "retention.grace_period": "0s"}
        routine = self.start("routine")
        self.fill(routine)
        self.assertEqual(routine.metric("sigyn_retention_early_evicted_segments_total"), 0)
        early = self.start("early", {"retention.period": "30d"})
        self.fill(early)
        self.until(lambda: self.chat.count("SigynEarlyEviction") == 1, "the self-alert arrives")
        self.assertGreater(early.metric("sigyn_retention_early_evicted_segments_total"), 0)
