"""Grafana's rule pages list and edit rules, and lose none of the settings that they cannot see."""

import shutil
from pathlib import Path

import yaml

from client import LOKI, SIGYN
from harness import ProcessTest
from server_process import ROOT
from upgrades.rules import dialog_expression

PROM, FULL = "/api/prom/rules", LOKI + "rules"
GROUP_KEYS = {"name", "interval", "limit", "rules"}
RULE_KEYS = {"alert", "record", "expr", "for", "labels", "annotations"}
COUNT = 'sum(count_over_time({app="shop"}[5m]))'
EXTRAS = {
    "query_offset": "1m",
    "max_lateness": "auto",
    "remote_write_only": True,
    "labels": {"team": "shop"},
}
OUTAGE = {
    "alert": "Outage",
    "search": "service=shop",
    "measure": "error_rate",
    "by": "service",
    "above": "5%",
    "min_count": 5,
    "unusual": True,
}
RULES = [
    {"alert": "Busy", "expr": COUNT + " > 1", "keep_firing_for": "1m", "labels": {"level": "a"}},
    {"alert": "Busy", "expr": COUNT + " > 2", "keep_firing_for": "2m", "labels": {"level": "b"}},
    {"alert": "NewError", "expr": 'new_errors({app="shop"} [1h])', "annotations": {"a": "b\nc"}},
    {"record": "shop:lines", "search": "service=shop", "by": "service"},
    OUTAGE | {"for": "1m30s", "keep_firing_for": "5m"},
]
GROUP = {"name": "checks", "interval": "30s", "limit": 9, "rules": RULES} | EXTRAS


class GrafanaTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.node = self.serve()

    def read(self, path):
        return yaml.safe_load(self.node.send("GET", path).checked(path))

    def listed(self, path="shop/checks"):
        """Decodes a group as strictly as Grafana's proxy does."""
        group = self.read(f"{PROM}/{path}")
        self.check_keys(group)
        return group

    def check_keys(self, group):
        self.assertLessEqual(set(group), GROUP_KEYS)
        self.assertLessEqual({key for rule in group["rules"] for key in rule}, RULE_KEYS)

    def stored(self, path="shop/checks"):
        return self.read(f"{FULL}/{path}")

    def post(self, group, namespace="shop", prefix=PROM):
        """Like Grafana, sends YAML without a content type, and gives every alert a `for`."""
        rules = [({"for": "0s"} if "alert" in rule else {}) | rule for rule in group["rules"]]
        body = yaml.safe_dump(group | {"rules": rules}).encode()
        return self.node.send("POST", f"{prefix}/{namespace}", body)

    def save(self, group, namespace="shop", prefix=PROM):
        self.assert_response(self.post(group, namespace, prefix), 202)


class HiddenSettingTests(GrafanaTest):
    def setUp(self):
        super().setUp()
        self.save(GROUP, prefix=FULL)
        self.original = self.stored()

    def test_every_listing_has_only_lokis_keys(self):
        shutil.copytree(Path(ROOT, "config/rules"), self.directory / "rules/fake")
        self.node.stop()
        self.node = self.serve({"ruler": {"directory": "rules"}})
        listing = self.read(PROM)
        self.assertLessEqual({"aws.yaml", "services.yaml", "shop"}, set(listing))
        for namespace, groups in listing.items():
            self.assertEqual(self.read(f"{PROM}/{namespace}"), {namespace: groups})
            for group in groups:
                path = f"{namespace}/{group['name']}".replace(" ", "%20")
                self.assertEqual(self.listed(path), group)
                self.save(group, "copies")
                self.assertEqual(
                    self.stored(path.replace(namespace, "copies", 1)), self.stored(path)
                )
        self.assertEqual(self.original | EXTRAS, self.original)

    def test_edits_within_a_group_keep_them(self):
        edits = [
            lambda group: None,
            lambda group: group.update(interval="2m"),
            lambda group: group["rules"].reverse(),
            lambda group: group["rules"][0].update(alert="Renamed"),
            lambda group: group["rules"][4].update(expr=COUNT + " > 3", labels={"level": "c"}),
            lambda group: group["rules"][4].update(alert="Other", expr=COUNT + " > 4"),
            lambda group: group["rules"].append({"alert": "Busy", "expr": COUNT + " > 5"}),
            lambda group: group["rules"].pop(3),
            lambda group: group["rules"].pop(0),
        ]
        expected = self.original
        for edit in edits:
            group = self.listed()
            edit(group)
            edit(expected)
            self.save(group)
            self.assertEqual(self.stored(), expected)

    def test_a_renamed_or_moved_group_keeps_them(self):
        path = "shop/checks"
        for namespace, name in ("shop", "renamed"), ("moved", "renamed"), ("both", "changed"):
            change = {"name": name, "interval": "2m"}
            self.save(self.listed(path) | change, namespace)
            self.assert_response(self.node.send("DELETE", f"{PROM}/{path}"), 202)
            path = f"{namespace}/{name}"
            self.assertEqual(self.read(FULL), {namespace: [self.original | change]})

    def test_a_moved_rule_keeps_them_or_is_rejected(self):
        rule, other = self.listed()["rules"][1], {"alert": "Busy", "expr": "vector(0) > 1"}
        self.save({"name": "plain", "rules": [other]})
        self.assertEqual(self.stored("shop/plain"), {"name": "plain", "rules": [other]})
        response = self.post({"name": "plain", "rules": [other, rule]})
        self.assert_response(response, 400, "would lose that group's `query_offset`, `max_late")
        self.save({"name": "alike", "rules": [other]} | EXTRAS)
        for name, rules in ("alike", [other]), ("new", []):
            self.save({"name": name, "rules": [*rules, rule]})
            expected = {"name": name, "rules": [*rules, RULES[1]]} | EXTRAS
            self.assertEqual(self.stored(f"shop/{name}"), expected)

    def test_an_ambiguous_move_is_rejected(self):
        self.save(GROUP | {"labels": {"team": "test"}}, "staging")
        self.assert_response(self.post(self.listed(), "moved"), 400, "cannot tell whose settings")
        self.save(self.listed("staging/checks") | {"name": "renamed"}, "staging")
        self.assertEqual(self.stored("staging/renamed")["labels"], {"team": "test"})

    def test_a_client_can_send_and_clear_them(self):
        self.save(GROUP, "other")
        self.assertEqual(self.stored("other/checks"), self.original)
        group = self.listed() | {"max_lateness": "0s", "labels": {}, "query_offset": "2m"}
        group["rules"][0]["keep_firing_for"] = "0s"
        group["rules"][4] = OUTAGE
        self.save(group)
        stored = self.stored()
        extras = {key: stored[key] for key in EXTRAS if key in stored}
        self.assertEqual(
            extras,
            {
                "query_offset": "2m",
                "max_lateness": "0s",
                "remote_write_only": True,
            },
        )
        times = [rule.get("keep_firing_for") for rule in stored["rules"]]
        self.assertEqual(times, [None, "2m", None, None, None])
        self.save(self.listed(), prefix=FULL)
        self.assertEqual(self.stored(), self.listed())


class SearchEditTests(GrafanaTest):
    def edit(self, rule, *changes, prefix=PROM):
        self.save({"name": "checks", "rules": [rule]}, prefix=FULL)
        self.before = self.stored()
        group = self.listed()
        for old, new in changes:
            self.assertIn(old, group["rules"][0]["expr"])
            group["rules"][0]["expr"] = group["rules"][0]["expr"].replace(old, new)
        return self.post(group, prefix=prefix)

    def meaning(self):
        return self.node.get(SIGYN + "alerts")["rules"][0]["meaning"]

    def test_an_edit_gives_the_rule_that_its_keys_would(self):
        slow = {"alert": "Slow", "search": "service=shop", "measure": "p95(took_ms)", "above": "1s"}
        metric = {"alert": "Busy", "search": COUNT, "above": "7"}
        lines = {"record": "lines", "search": "service=shop"}
        cases = [
            (OUTAGE, [("0.05", "0.07")], {"above": "7%"}),
            (OUTAGE, [("[5m]", "[10m]"), ("0.05", "0.1")], {"window": "10m", "above": "10%"}),
            (OUTAGE, [('"5%"', '"20%"')], {"above": "20%"}),
            (OUTAGE, [('"5%"', '"20%"'), ("0.05", "0.2")], {"above": "20%"}),
            (OUTAGE, [("service=shop", "service=pay")], {"search": "service=pay"}),
            (OUTAGE, [('"unusual":true', '"unusual":false')], {"unusual": False}),
            (OUTAGE, [("# sigyn", "\n  # sigyn"), (" and ", "\nand "), ("\n", "\r\n")], {}),
            (slow, [("> 1000", "> 1500")], {"above": "1500ms"}),
            (metric, [("> 7", "< 2")], {"above": None, "below": "2"}),
            (
                metric,
                [('"shop"', '"pay"')],
                {"search": f"({COUNT}) > 7".replace("shop", "pay"), "above": None},
            ),
            (lines, [("[5m]", "[1m]")], {"window": "1m"}),
        ]
        for prefix in PROM, FULL:
            for rule, changes, keys in cases:
                with self.subTest(prefix=prefix, changes=changes):
                    self.assert_response(self.edit(rule, *changes, prefix=prefix), 202)
                    edited = self.stored()
                    self.save({"name": "checks", "rules": [rule | keys]}, prefix=FULL)
                    self.assertEqual(edited, self.stored())

    def test_another_edit_is_rejected_with_its_reason(self):
        cases = [
            ([('"shop"', '"pay"')], "only the threshold and the window can change"),
            ([('"5%"', '"20%"'), ("0.05", "0.1")], "leave the LogQL as it was"),
            ([('"5%"', '"much"')], 'invalid threshold "much"'),
            ([('"above"', '"over"')], "unknown key `over`"),
            ([('"unusual":true', '"unusual":"very"')], "unusual expects true or false"),
            ([('"5%"', "5%")], "expected a hash and a JSON object"),
            ([('"window":"5m"', '"window":"1d"')], "invalid window for 'unusual'"),
        ]
        for prefix in PROM, FULL:
            for changes, reason in cases:
                with self.subTest(prefix=prefix, changes=changes):
                    self.assert_response(self.edit(OUTAGE, *changes, prefix=prefix), 400, reason)
                    self.assertEqual(self.stored(), self.before)

    def test_only_a_rule_without_unusual_becomes_plain(self):
        usual, no_comment = OUTAGE | {"unusual": False}, ("# sigyn-search", "#")
        self.assert_response(self.edit(OUTAGE, no_comment), 400, "would lose `unusual`")
        self.assert_response(self.edit(usual, ('"shop"', '"pay"')), 400, "delete the comment")
        for change, prefix in (no_comment, PROM), (('"shop"', '"pay"'), FULL):
            self.assert_response(self.edit(usual, change, prefix=prefix), 202)
            self.assertFalse(self.meaning()["isSearch"])

    def test_a_rule_of_the_earlier_dialog_is_edited_as_a_search_rule(self):
        source = {"search": "app=shop", "window": "5m", "op": ">", "threshold": 7}
        rule = {"alert": "A", "expr": dialog_expression(COUNT + " > 7", source)}
        self.assert_response(self.edit(rule), 202)
        self.assertEqual(self.meaning()["condition"]["above"], "7")
        self.assert_response(self.edit(rule, ('"7"', '"8"')), 202)
        self.assertEqual(self.meaning()["threshold"], 8)

    def test_checking_a_file_warns_of_an_ignored_comment(self):
        self.edit(OUTAGE)
        text = yaml.safe_dump({"groups": [self.listed()]})
        for edited in text, text.replace("0.05", "0.1"), text.replace("5%", "10%"):
            result = self.run_program("logq", "rules", "check", self.write("shop.yaml", edited))
            is_warned = "does not match the LogQL" in result.stdout + result.stderr
            self.assertEqual(is_warned, edited != text)
