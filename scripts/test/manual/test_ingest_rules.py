"""The pages about ingest rules, run from their own code blocks."""

import json
import re
import signal
import time

from manual.pages import block, blocks
from manual.test_tasks import ManualTest

CARDS, VOLUME = "how-to/mask-card-numbers.md", "how-to/reduce-volume.md"


class IngestRuleTests(ManualTest):
    def test_mask_card_numbers(self):
        server = self.start()
        self.push_lines(3, "card 5500000000000004").checked("the push")
        preview = json.loads(self.shell(block(CARDS, "sh", "preview")))
        self.assertEqual(preview["affectedLines"], 3)
        self.assertEqual(preview["examples"][0]["after"]["line"], "card [REDACTED] n=2")
        server.stop()

        plain, config, hashed = blocks(CARDS, "yaml")
        self.write("overrides.yaml", plain)
        server = self.start(config)
        self.assertIn(block(CARDS, "text"), self.shell(block(CARDS, "sh", "api/v1/push")))

        self.shell(block(CARDS, "sh", "openssl rand"))
        self.write("overrides.yaml", self.local(hashed))
        server.process.send_signal(signal.SIGHUP)
        self.until(lambda: "overrides loaded" in server.log.read_text())
        self.shell(block(CARDS, "sh", "api/v1/push"))
        self.assertRegex(self.shell(block(CARDS, "sh", "openssl dgst")), r"paid with \[hash:[0-9a-f]{16}\]")

    def test_find_what_fills_the_disk_and_cut_it(self):
        def push_logs():
            lines = [f"GET /healthz 200 probe={index}" for index in range(300)] + [f"level=debug trace_id=t{index}" for index in range(200)]
            start = time.time_ns() - 5 * 10**9
            self.client.push([(start + index, {"app": "shop"}, line, {}) for index, line in enumerate(lines)]).checked("the push")

        server = self.start()
        push_logs()
        self.assertIn("GET /healthz", self.shell(block(VOLUME, "sh", "logq usage")))
        self.assertEqual(json.loads(self.shell(block(VOLUME, "sh", "preview")))["saved"]["lines"], 300)
        server.stop()

        overrides, config = blocks(VOLUME, "yaml")[:2]
        self.write("overrides.yaml", overrides)
        self.start(config)
        push_logs()
        dropped = dict(re.findall(r'lines_total\{.*rule="([\w-]+)".*\} (\d+)', self.shell(block(VOLUME, "sh", "/metrics"))))
        self.assertEqual(dropped["health-checks"], "300")
        self.assertAlmostEqual(int(dropped["debug"]), 180, delta=15)

    def test_the_example_of_the_reference(self):
        self.write("overrides.yaml", block("reference/ingest-rules.md", "yaml").replace("team-a", "fake"))
        self.start(block(CARDS, "yaml", "per_tenant_override_config"))
        self.push_lines(1, '{"password": "hunter2", "to": "ann@example.com"}').checked("the push")
        self.assertIn('{"password": "[REDACTED]", "to": "[REDACTED]"}', self.shell("logq query '{app=\"shop\"}'"))

    def test_logship_keeps_and_redacts_what_the_server_does(self):
        redact = {"presets": "all", "expression": r"pw=(\w+)", "hash_key_file": self.write("key", "0123456789abcdef")}
        sample = {"rate": 0.5, "by": "trace"}
        rules = [{"name": "r", "action": "redact"} | redact, {"name": "s", "action": "sample", "selector": '{app="server"}'} | sample]
        self.write("overrides.yaml", {"defaults": {"ingest_rules": rules}})
        self.start(block(CARDS, "yaml", "per_tenant_override_config"))
        lines = [f"trace=t{index} pw=secret{index} to=user{index}@example.com" for index in range(40)]
        start = time.time_ns() - 5 * 10**9
        self.client.push([(start + index, {"app": "server"}, line, {}) for index, line in enumerate(lines)]).checked("the push")
        stored = self.shell("logq query '{app=\"server\"}' --output raw").splitlines()
        self.assertTrue(10 < len(stored) < 30)

        derive = [{"regex": {"expression": r"pw=(?P<pw>\w+) to=(?P<user>\w+)"}}, {"structured_metadata": {"pw": None, "user": None}}]
        source = {"name": "app", "type": "stdin", "labels": {"app": "agent"}, "stages": [*derive, {"redact": redact}, {"sampling": sample}]}
        self.write("logship.yaml", {"targets": [{"url": self.url}], "sources": [source]})
        self.write("input", "".join(f"{line}\n" for line in lines))
        output = self.shell("logship test --config logship.yaml --source app < input 2> /dev/null")
        self.assertCountEqual(re.findall(r"(?m)^trace=.*", output), stored)
        self.assertIn("ingest_sample_rate", output)
        self.assertNotRegex(output, r"secret\d|user\d")

    def test_logship_redacts_secret_fields_and_names(self):
        labels = {"static_labels": {"card_4111111111111111": "visa", "db_password": "two words"}}
        source = {"name": "app", "type": "stdin", "labels": {"app": "agent"}, "stages": [labels, {"redact": {"presets": "all"}}]}
        self.write("logship.yaml", {"targets": [{"url": "http://127.0.0.1:3100"}], "sources": [source]})
        self.write("input", "login user=ann password=a!b#c\n")
        output = self.shell("logship test --config logship.yaml --source app < input 2> /dev/null")
        for expected in ("login user=ann password=[REDACTED]\n", 'card_REDACTED="visa"', 'db_password="[REDACTED]"'):
            self.assertIn(expected, output)
