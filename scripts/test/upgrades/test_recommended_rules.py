"""An unedited recommended rule follows the program, and its stored text stays."""

from client import LOKI, SIGYN
from sharing.accounts import AccountTest
from upgrades.rules import ERROR_RATE, LOGS_STOPPED, SERVICES

TODAY = ["LogsStopped", "service:errors:rate5m", "ServiceSlow", "ServiceSlow"]


def evaluated(node):
    return node.get(SIGYN + "alerts")["rules"]


def names(node):
    return [rule["name"] for rule in evaluated(node)]


def change(node, action, rule, **more):
    place = {key: rule[key] for key in ("namespace", "group", "revision")}
    node.send("POST", SIGYN + "alerts/rule", action=action, **place, **more).checked(action)


class FollowingTests(AccountTest):
    def test_a_loaded_group_follows_and_is_read_back_as_it_was_loaded(self):
        node = self.serve()
        file = self.write("services.yaml", {"groups": [SERVICES]})
        self.run_program("logq", "rules", "sync", file, status=0, LOKI_ADDR=node.url)
        for _ in range(2):
            self.assertEqual(names(node), TODAY)
            self.assertEqual(evaluated(node)[0]["meaning"]["window"], "3m")
            self.run_program("logq", "rules", "diff", file, status=0, LOKI_ADDR=node.url)
            self.assertIn("ServiceSlow", node.send("GET", "/api/prom/rules").text)
            node.stop()
            node.start()

    def test_a_copy_in_the_rule_directory_follows_and_is_not_changed(self):
        (self.directory / "rules").mkdir()
        for name in "services.yaml", "own.yaml":
            self.write("rules/" + name, {"groups": [SERVICES]})
        before = (self.directory / "rules/services.yaml").read_text()
        node = self.serve({"ruler": {"directory": str(self.directory / "rules")}})
        self.assertEqual(names(node), TODAY[:2] + TODAY)
        self.assertEqual((self.directory / "rules/services.yaml").read_text(), before)

    def test_a_new_rule_stays_deleted_or_paused(self):
        node = self.serve()
        node.send("POST", LOKI + "rules/services", SERVICES).checked("the group")
        change(node, "delete", evaluated(node)[3])
        change(node, "pause", evaluated(node)[2])
        node.stop()
        node.start()
        self.assertEqual(names(node), TODAY[:3])
        self.assertEqual(evaluated(node)[2]["state"], "paused")

    def test_an_edited_rule_stays_until_it_is_replaced_with_the_offered_text(self):
        node = self.serve()
        group = SERVICES | {"rules": [LOGS_STOPPED | {"window": "20m"}, ERROR_RATE]}
        node.send("POST", LOKI + "rules/services", group).checked("the group")
        edited, unedited = evaluated(node)
        self.assertEqual(edited["meaning"]["window"], "20m")
        self.assertNotIn("recommended", unedited)
        change(node, "replace", edited, definition=edited["recommended"])
        self.assertEqual(evaluated(node)[0]["meaning"]["window"], "3m")
        self.assertNotIn("recommended", evaluated(node)[0])
