"""The guides to erasure and retention, run from their own code blocks."""

import time

from client import DAY
from manual import test_tasks
from manual.pages import block

GUIDE = "how-to/erase-a-customer.md"
ALL_LINES = "logq query '{service_name=~\".+\"}' --since 7d"


class DeletionTests(test_tasks.ManualTest):
    def step(self, word):
        return self.shell(block(GUIDE, "sh", "CUSTOMER=") + block(GUIDE, "sh", word))

    def test_erase_one_customer(self):
        server = self.start()
        self.shell(block(GUIDE, "sh", "curl"))
        preview = self.step("--dry-run")
        for expected in ("paid by c-1042\n", "Ada@example.com", "cart emptied", "3 matching lines"):
            self.assertIn(expected, preview)
        self.assertNotIn("c-10427", preview)

        self.step("--all-time\n")
        self.assertEqual(self.shell(ALL_LINES), "order 2 paid by c-10427\n")
        self.assertNotIn("processed", self.step("delete list"))

        server.stop()
        self.start("{deletes: {cancel_period: 1ms}, storage: {maintenance_interval: 100ms}}")
        self.until(lambda: self.step("delete list").count("processed") == 1)
        self.assertNotIn("c-1042", self.step("delete list"))
        self.assertEqual(self.shell(ALL_LINES), "order 2 paid by c-10427\n")

    def test_a_secret_is_in_the_logs(self):
        def step(word):
            return self.shell(block("how-to/secret-in-the-logs.md", "sh", word))

        self.start("{deletes: {cancel_period: 1ms}, storage: {maintenance_interval: 100ms}}")
        step("curl")
        self.assertRegex(step("--dry-run"), r"1 line to mask\n.*login with \[REDACTED\] failed")
        step("--all-time <")
        self.until(lambda: "processed" in step("delete list"))
        self.assertNotIn("plum", step("delete list"))
        self.assertEqual(self.shell(ALL_LINES), "login with [REDACTED] failed\n")

    def test_errors_are_kept_longer(self):
        path = self.write("overrides.yaml", block("reference/ingest-rules.md", "yaml", "after: 30d"))
        self.start(f"limits: {{per_tenant_override_config: {path}, reject_old_samples: false, max_query_length: 0s}}")
        lines = {"level=error old": 40, "level=info old": 40, "level=info new": 20}
        self.client.push([(time.time_ns() - days * DAY, {"app": "shop"}, line) for line, days in lines.items()]).checked("the push")
        self.client.flush()
        self.until(lambda: self.client.lines('{app="shop"}', since="50d"), equals=["level=error old", "level=info new"])

    def test_retention_by_stream_needs_no_tenants(self):
        reference = "reference/retention.md"
        self.write("overrides.yaml", block(reference, "yaml", "overrides:"))
        self.start(block(reference, "yaml", "per_tenant_override_config"))
        old = time.time_ns() - 2 * DAY
        response = self.client.push([(old, {"app": "shop", "env": env}, env, {}) for env in ("dev", "prod")])
        self.assert_response(response, 400, "too old")
        self.client.flush()
        lines = self.shell(ALL_LINES).splitlines()
        self.assertIn("prod", lines)
        self.assertNotIn("dev", lines)
        self.assertIn("retention_period: 90d", self.shell(block(reference, "sh", "curl")))
