"""The warnings of `sigyn check` and `logq rules check`."""

from pathlib import Path

from harness import ProcessTest
from server_process import LOOPBACK, ROOT

URL = f"http://{LOOPBACK}:9/hook"
RULES = Path(ROOT, "config/rules")


class CheckWarningTest(ProcessTest):
    def check(self, settings):
        path = self.write("sigyn.yaml", settings)
        return self.run_program("sigyn", "check", "--config", path, status=0)

    def overrides(self, **limits):
        path = self.write("overrides.yaml", {"overrides": {"fake": limits}})
        return {"limits": {"per_tenant_override_config": path}}

    def receivers(self, **sections):
        return {"ruler": {"receivers_file": self.write("receivers.yaml", sections)}}

    def rule_file(self, content):
        (self.directory / "rules").mkdir(exist_ok=True)
        self.write("rules/copy.yaml", content)
        return {"ruler": {"directory": "rules"}}

    def rule(self, name, selector):
        rule = {"alert": name, "expr": f"count_over_time({selector} [5m]) > 0"}
        return self.rule_file({"groups": [{"name": "copy", "rules": [rule]}]})

    def test_rules_that_tell_errors_by_their_level(self):
        levels = '"error|critical|fatal"'

        def rule(stages, app="shop", **settings):
            return {"action": "drop", "selector": f'{{app="{app}"}} {stages}'} | settings

        def exemption(stages, **settings):
            return rule(stages, action="sample", rate=1, **settings)

        by_level = rule(f"| detected_level!~{levels}")
        losing = [
            [by_level],
            [by_level | {"action": "sample", "rate": 0.1}],
            [rule('|= "GET" | detected_level!~"(?i)(warn|err|crit).*"')],
            [rule('| detected_level!="error" and detected_level!="fatal"')],
            [rule('| detected_level="info" or detected_level="unknown"')],
            [rule('| search not detected_level="error"')],
            [rule('| logfmt | level!="ERROR"')],
            [exemption(f"| detected_level=~{levels}"), rule("")],
            [exemption("| errors", app="bank"), by_level],
        ]
        right = [
            [rule("| search not errors")],
            [rule(f"| detected_level!~{levels} | search not errors")],
            [rule('| detected_level="debug"'), rule('|= "GET"')],
            [exemption("| errors"), by_level],
        ]
        for rules in losing + right:
            for age in {}, {"after": "30d"}:
                named = [one | age | {"name": f"r{n}"} for n, one in enumerate(rules)]
                result = self.check(self.overrides(ingest_rules=named))
                self.assertEqual("stack traces" in result.stderr, rules in losing, named)

        blind = self.overrides(ingest_rules=[rule("| search not errors", name="r")])
        blind["limits"]["discover_log_levels"] = False
        self.assertIn("enable discover_log_levels", self.check(blind).stderr)

    def test_rule_files_that_are_not_loaded_get_a_warning(self):
        settings = self.rule("Slow", '{app="shop"}')
        with_tenants = settings | {"auth_enabled": True}
        self.assertNotIn("rule file", self.check(settings).stderr)
        self.assertIn("is ignored: move it to rules/TENANT", self.check(with_tenants).stderr)
        as_file = {"ruler": {"directory": "rules/copy.yaml"}}
        self.assertIn("rules/copy.yaml: Not a directory", self.check(as_file).stderr)

        (self.directory / "rules/team").mkdir()
        (self.directory / "rules/copy.yaml").rename(self.directory / "rules/team/copy.yaml")
        self.assertNotIn("rule file", self.check(with_tenants).stderr)
        self.assertIn("rules/team/copy.yaml is ignored", self.check(settings).stderr)

    def test_a_queue_whose_receiver_was_renamed_gets_a_warning(self):
        def warnings(name):
            receivers = self.receivers(remote_write=[{"name": name, "url": URL}])
            return self.check(receivers | {"storage": {"directory": "data"}}).stderr

        queue = self.directory / "data/ruler/write-1"
        queue.mkdir(parents=True)
        self.assertNotIn("not sent", warnings("renamed"))
        (queue / "1.write").touch()
        self.assertIn("name a remote_write receiver `write-1`", warnings("renamed"))
        self.assertNotIn("not sent", warnings("write-1"))

    def test_mistakes_with_which_a_server_starts_are_warnings(self):
        warnings = self.check(self.rule_file("groups: [ {")).stderr
        self.assertRegex(warnings, "rule file is invalid.*copy.yaml")
        for tenants in None, [], ["fake"]:
            warnings = self.check(self.receivers(chats=[{"url": URL, "tenants": tenants}])).stderr
            self.assertEqual("serves all tenants" in warnings, not tenants)

    def test_rule_files_are_checked_together_with_their_tests(self):
        files = map(str, RULES.glob("*.yaml"))
        output = self.run_program("logq", "rules", "check", *files, status=0).stdout
        self.assertIn("aws.test.yaml: a test file", output)
        invalid = self.write("a.test.yaml", "rules: [a.yaml]\ntests: 3")
        result = self.run_program("logq", "rules", "check", invalid, status=2)
        self.assertIn("`tests` expects a list", result.stderr)
