"""The how-to pages for a shared server, run from their own code blocks."""

import re

from client import SIGYN, avoid_midnight
from listener import Receiver
from manual import test_tasks
from manual.pages import block, blocks


class SharingTests(test_tasks.ManualTest):
    def start_with_contractor(self):
        """Returns the contractor's token. Commands run as the administrator."""
        self.start()
        for app in ("shop", "billing"):
            self.push_lines(app=app).checked("the push")
        self.create_administrator()
        return self.shell(block("how-to/contractor-access.md", "sh", "tokens add")).split()[-1]

    def test_a_contractor_sees_one_service(self):
        check = block("how-to/contractor-access.md", "sh", "series").replace("=TOKEN", "=" + self.start_with_contractor())
        self.assertEqual(set(re.findall(r'app="(\w+)"', self.shell(check))), {"shop"})
        self.shell(block("how-to/contractor-access.md", "sh", "tokens remove"))
        self.expect_output(check, "401")

    def test_manage_people_and_tokens(self):
        self.start()
        self.create_administrator()
        expected = ["#setup=", "sigyn_token_", "works until", "", "#setup=", "revoked: ann-scripts"]
        for command, text in zip(blocks("how-to/manage-access.md", "sh"), expected, strict=True):
            self.assertIn(text, self.shell(command))
        self.assertNotRegex(self.shell("logq tokens list"), "OVERLAP|ann-scripts")

    def test_find_out_who_deleted_or_read_something(self):
        contractor = f"LOKI_BEARER_TOKEN={self.start_with_contractor()} "
        self.shell(contractor + 'logq query \'{app="shop"} |= "error"\'')
        self.assertIn("403", self.shell(contractor + "logq delete list", 2))
        self.shell("logq delete create '{app=\"billing\"}'")
        self.background("logq tail '{app=\"shop\"}'")
        expected = [
            'operator POST 204 {app="billing"} from 2',
            '200 /sigyn/api/v1/export {app="shop"} |= "error"',
            "tail",
            "contractor",
            "1 times 403 right: contractor /loki/api/v1/delete from 127.0.0.1",
            'contractor added: read * {service_name="shop"} operator',
        ]
        for command, text in zip(blocks("how-to/audit-log.md", "sh"), expected, strict=True):
            self.expect_output(command, text)
            self.shell(command)

    def test_cap_the_cost(self):
        avoid_midnight()
        page, chat = "how-to/reduce-volume.md", self.closing(Receiver())
        second_team = block("reference/limits.md", "yaml").replace("overrides:", "").replace("-a", "-b")
        self.write("overrides.yaml", block(page, "yaml", "team-a") + second_team)
        limits = block(page, "yaml", "10GB").replace("10GB", "1000")
        self.start(
            limits
            + "  per_tenant_override_config: /etc/sigyn/overrides.yaml\n  per_tenant_override_period: 100ms\n"
            + f"  discover_log_levels: false\nruler: {{chat_url: '{chat.url}'}}"
        )
        self.push_lines(line="order paid " * 8).checked("the push")
        self.assertEqual(self.shell(block(page, "sh", "patterns")).count("shop"), 3)
        self.assertRegex(self.shell(block(page, "sh", "quotas")), r"fake .* 92(\.0)? ?%")
        self.assertEqual(self.push_lines().status, 429)
        self.client.flush()
        stored = self.client.get(SIGYN + "usage")["total"]["storedBytes"]
        self.write("overrides.yaml", f"overrides: {{fake: {{max_stored_bytes: {stored + 1}}}}}")
        for alert in ("SigynTenantNearQuota", "SigynTenantNearSizeLimit"):
            self.until(lambda alert=alert: chat.count(alert))
