"""The checks that docs/how-to/upgrade.md asks for."""

from pathlib import Path

from harness import ProcessTest
from server_process import LOOPBACK, ROOT

URL = f"http://{LOOPBACK}:9/hook"
RULES = Path(ROOT, "config/rules")


class UpgradeNoteTest(ProcessTest):
    def check(self, settings):
        path = self.write("sigyn.yaml", settings)
        return self.run_program("sigyn", "check", "--config", path, status=0)

    def assert_notes(self, settings, *expected):
        lines = self.check(settings).stdout.splitlines()
        notes = [line for line in lines if line.startswith("# From ")]
        self.assertEqual(len(notes), len(expected), notes)
        for note, words in zip(notes, expected, strict=True):
            self.assertIn(words, note)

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

    def test_retention_and_redaction(self):
        self.assert_notes({"retention": {"period": "30d"}}, "retention pauses")
        self.assert_notes(self.overrides(retention_period="30d"), "retention pauses")
        size_limit = {"retention": {"size_max": "1GiB", "grace_period": "0s"}}
        self.assert_notes(size_limit)
        self.assert_notes(size_limit | self.overrides(retention_period="0s"), "kept forever")
        rule = {"name": "mask", "action": "redact", "presets": ["all"]}
        self.assert_notes(self.overrides(ingest_rules=[rule]), "masks more")

    def test_receivers(self):
        self.assert_notes({"ruler": {"chat_url": URL}}, "self-alerts")
        self.assert_notes(self.receivers(remote_write=[{"name": "series", "url": URL}]))
        pager = {"url": URL, "routing_key": "0" * 32}
        self.assert_notes(self.receivers(pagerduty=[pager]), "a name", "self-alerts", "group_by")
        pager |= {"name": "pager", "group_by": ["..."]}
        self.assert_notes(self.receivers(pagerduty=[pager]), "self-alerts")

    def test_only_earlier_copies_of_the_shipped_rules_need_replacing(self):
        self.assert_notes({"ruler": {"directory": str(RULES)}}, "fields or levels")
        self.assert_notes(self.rule("NewError", '{service_name=~".+"}'), "errors.yaml")
        self.assert_notes(self.rule("LogsStopped", '{job=~"aws_.+"}'), "aws.yaml")

    def test_rules_whose_matches_can_change(self):
        cases = {
            '{app="shop"} | autoparse | took<1s': ["fields or levels"],
            '{app="shop"} | detected_level="debug"': ["fields or levels"],
            '{service_name="aws_cloudwatch"}': ["aws_cloudwatch"],
            '{app="search"} | json | took<1s': [],
        }
        for selector, notes in cases.items():
            self.assert_notes(self.rule("Slow", selector), *notes)
            for age in {}, {"after": "3d"}:
                rule = {"name": "drop", "action": "drop", "selector": selector} | age
                self.assert_notes(self.overrides(ingest_rules=[rule]), *notes)
        kept = {"selector": '{service_name="aws_cloudwatch"}', "period": "365d"}
        self.assert_notes(self.overrides(retention_stream=[kept]), "pauses", "aws_cloudwatch")

    def test_rules_that_tell_errors_by_their_level(self):
        levels = '"error|critical|fatal"'
        copied = self.rule("Errors", '{app="shop"} | detected_level=~' + levels)
        self.assert_notes(copied, "fields or levels", "| errors")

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
                for output in result.stdout, result.stderr:
                    self.assertEqual("stack traces" in output, rules in losing, named)

        blind = self.overrides(ingest_rules=[rule("| search not errors", name="r")])
        blind["limits"]["discover_log_levels"] = False
        self.assertIn("enable discover_log_levels", self.check(blind).stderr)

    def test_clusters_and_the_audit_log(self):
        cluster = {
            "storage": {"store": "s3://bucket/prefix"},
            "s3": {"endpoint": f"http://{LOOPBACK}:9", "region": "test", "connections_max": 16},
            "catalog": {"store": "s3"},
        }
        self.assert_notes(cluster, "labels/", "/ready", "connections_max", "all nodes", "ids/")
        self.assert_notes({"audit": {"enabled": "true"}}, "audit log")
        self.assertIn("upgrade.md", self.check({}).stdout)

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

    def test_a_server_that_closes(self):
        settings = {"server": {"listen": "0.0.0.0:3100"}}
        self.assert_notes(settings, "audit log", "without credentials is closed")
        self.assert_notes(settings | {"auth": {"required": False}})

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
