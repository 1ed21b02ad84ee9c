"""Scheduled backups, the recommended rules, and searches over all that is retained."""

import shutil
from pathlib import Path

from harness import ProcessTest
from server_process import ROOT

DAY = 86_400 * 10**9
RECOMMENDED = "/sigyn/api/v1/recommended_rules"


class BackupTests(ProcessTest):
    def names(self) -> list[str]:
        return sorted(path.name for path in self.directory.glob("backups/states/*"))

    def test_backups_repeat_and_are_pruned(self):
        node = self.serve({"backup": {"location": "backups", "interval": "1s", "keep": 2}})
        node.push_line("kept", app="shop").checked("the push")
        self.until(self.names)
        last = self.names()[-1]
        self.until(lambda: self.names()[0] > last)
        node.stop()
        self.shell("sigyn restore backups --data restored")
        self.assertEqual(self.serve(name="restored").lines('{app="shop"}'), ["kept"])

    def test_a_failure_alerts_until_it_is_fixed(self):
        obstacle = Path(self.write("backups", "a file"))
        backup = {"location": "backups", "interval": "2s"}
        node = self.serve({"backup": backup, "ruler": {"evaluation_interval": "1s"}})
        doctor = f"sigyn doctor --config {node.config_file}"
        self.until(lambda: "SigynBackupFailing" in self.shell(doctor))
        obstacle.unlink()
        self.until(lambda: node.metric("sigyn_backup_failing"), equals=0)
        self.assertTrue(self.names())

    def test_a_backup_that_cannot_fit_deletes_none(self):
        backup = {"backup": {"location": "backups", "interval": "1s"}}
        node = self.serve(backup)
        self.until(lambda: len(self.names()) > 2)
        node.stop()
        complete = self.directory.glob("backups/states/*/catalog.sqlite")
        before = sorted(path.parent.name for path in complete)
        reserve = shutil.disk_usage(self.directory).free * 3 // 4
        node = self.serve(backup, settings={"storage.disk_reserve": reserve})
        self.until(lambda: "has no room" in node.log.read_text())
        self.assertEqual(self.names(), before)


class RuleTests(ProcessTest):
    def test_installing_keeps_edits_and_other_tenants(self):
        node = self.serve({"auth_enabled": True})
        node.headers["X-Scope-OrgID"] = "a"
        tuned = {"name": "outages", "rules": [{"alert": "Tuned", "expr": "vector(0) > 1"}]}
        node.send("POST", "/loki/api/v1/rules/services", tuned).checked("the edit")
        node.send("POST", RECOMMENDED).checked("the installation")
        self.assert_response(node.send("GET", "/loki/api/v1/rules/services/outages"), 200, "Tuned")
        for tenant in "ab":
            groups = node.get(RECOMMENDED, {"X-Scope-OrgID": tenant})["groups"]
            self.assertEqual({group["installed"] for group in groups}, {tenant == "a"})

    def test_loading_the_directory_skips_tests_and_installed_groups(self):
        node = self.serve()
        self.environment["LOKI_ADDR"] = node.url
        node.send("POST", RECOMMENDED).checked("the installation")
        loaded = self.shell(f"logq rules load {ROOT}/config/rules/*.yaml")
        self.assertEqual({line.split("/")[0] for line in loaded.splitlines()}, {"+ aws"})
        only_tests = f"logq rules sync {ROOT}/config/rules/*.test.yaml"
        self.assertIn("is a test file", self.shell(only_tests, status=2))


class RangeTests(ProcessTest):
    def test_all_that_is_retained_can_be_searched(self):
        node = self.serve({"limits": {"reject_old_samples": False}})
        self.environment["LOKI_ADDR"] = node.url
        for number in range(40):
            line = f"level=error booking={number} has failed"
            node.push_line(line, age=700 * DAY, app="shop").checked("the push")
        node.flush()
        logs = '{app="shop"}'
        for route, query, text in [
            ("/loki/api/v1/query_range", logs, "booking"),
            ("/loki/api/v1/query_range", f"count_over_time({logs}[30d])", "shop"),
            ("/loki/api/v1/query", f"count_over_time({logs}[3y])", "shop"),
            ("/loki/api/v1/label/app/values", logs, "shop"),
            ("/loki/api/v1/index/volume", logs, "shop"),
            ("/loki/api/v1/index/volume_range", logs, "shop"),
            ("/loki/api/v1/detected_fields", logs, "booking"),
            ("/loki/api/v1/patterns", logs, "failed"),
            ("/sigyn/api/v1/patterns", logs, "failed"),
            ("/sigyn/api/v1/export", logs, "booking"),
            ("/sigyn/api/v1/errors", logs, "failed"),
            ("/sigyn/api/v1/stats", "stats count() by app", "shop"),
        ]:
            with self.subTest(route):
                self.assert_response(node.send("GET", route, query=query, since="3y"), 200, text)
        self.assertIn("booking", self.shell("logq query booking --since 3y"))
