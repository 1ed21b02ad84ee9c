"""Redaction requests and ingest rules with `after`, on running servers."""

import json
from urllib.parse import urlencode

from client import DAY, LOKI, SIGYN
from erasure.test_copies import IN_LINE as SECRET
from erasure.test_copies import StoreTest
from node import Node
from server_process import Response

SHOP = {"app": "shop"}
SELECTOR = '{app="shop"}'
DROP_DEBUG = {
    "name": "debug",
    "action": "drop",
    "after": "3d",
    "selector": SELECTOR + ' | detected_level="debug"',
}
MASK_USERS = {"name": "users", "action": "redact", "after": "3d", "expression": r"user=(\w+)"}


def stored(node: Node) -> list[str]:
    return sorted(node.lines(SELECTOR, since="6d"))


def redact(node: Node, route: str = "redact", **parameters: str) -> Response:
    form = urlencode({"selector": SELECTOR, "start": "0", "end": "9000000000"} | parameters)
    return node.send(
        "POST", SIGYN + route, form.encode(), {"Content-Type": "application/x-www-form-urlencoded"}
    )


class RewriteTest(StoreTest):
    def overrides(self, name: str, *rules: object, **limits: object) -> dict[str, str]:
        path = self.write(
            name + ".json", {"overrides": {"fake": {"ingest_rules": rules, **limits}}}
        )
        return {
            "limits.per_tenant_override_config": path,
            "limits.per_tenant_override_period": "100ms",
        }

    def await_processed(self, *nodes: Node) -> None:
        self.until(
            lambda: (
                {request["status"] for node in nodes for request in node.get(LOKI + "delete")}
                == {"processed"}
            )
        )


class RedactionTest(RewriteTest):
    def check_text_is_masked(self, *nodes: Node) -> None:
        entries = [
            (self.past, SHOP, f"error login {SECRET} failed", {}),
            (self.past, SHOP, "error login [REDACTED] failed", {}),
            (self.past, SHOP, "header", {"token": SECRET}),
            (self.past + 1, SHOP, "kept", {}),
        ]
        expected = ["error login [REDACTED] failed"] * 2 + ["header", "kept"]
        for node in nodes:
            node.push(entries).checked("push")
            node.flush()
            self.assertEqual(len(stored(node)), 4)
        self.assertNotEqual(self.places(SECRET), [])
        self.assertEqual(
            json.loads(redact(nodes[0], "redact/preview", text=SECRET).checked("preview"))[
                "maskedLines"
            ],
            2,
        )
        redact(nodes[0], text=SECRET).checked("redact")
        self.await_processed(*nodes)
        for node in nodes:
            node.push([*entries, (self.past + 2, SHOP, f"late {SECRET}", {})]).checked("retry")
            self.assertEqual(stored(node), [*expected, "late [REDACTED]"])
        self.until(lambda: self.places(SECRET), equals=[])

    def test_on_a_disk_the_request_forgets_the_text(self) -> None:
        self.check_text_is_masked(self.node(**{"audit.enabled": "true"}))

    def test_in_a_cluster(self) -> None:
        self.check_text_is_masked(*(self.node(name, "a", cluster=True) for name in ("one", "two")))

    def check_cancellation_forgets(self, prefix: str | None) -> None:
        node = self.node("node", prefix, prefix is not None, **{"deletes.cancel_period": "1h"})
        redact(node, text=SECRET).checked("redact")
        self.assertNotEqual(self.places(SECRET), [])
        (request,) = node.get(LOKI + "delete")
        node.send("DELETE", LOKI + "delete", request_id=request["request_id"]).checked("cancel")
        self.until(lambda: self.places(SECRET), equals=[])

    def test_a_cancelled_request_leaves_the_disk(self) -> None:
        self.check_cancellation_forgets(None)

    def test_a_cancelled_request_leaves_the_journal(self) -> None:
        self.check_cancellation_forgets("a")

    def test_a_pending_request_masks_and_can_be_cancelled(self) -> None:
        node = self.node(auth_enabled="true", **{"deletes.cancel_period": "1h"})
        for tenant in "ab":
            node.headers["X-Scope-OrgID"] = tenant
            node.push([(self.past, SHOP, f"{tenant} {SECRET}")]).checked("push")
        preview = json.loads(redact(node, "redact/preview", text=SECRET).checked("preview"))
        self.assertEqual([example["line"] for example in preview["examples"]], ["b [REDACTED]"])
        redact(node, selector=f'{SELECTOR} |= "{SECRET}"', text=SECRET).checked("redact")
        (request,) = node.get(LOKI + "delete")
        self.assertEqual((request["query"], stored(node)), ("redact " + SELECTOR, ["b [REDACTED]"]))
        self.assertFalse(
            json.loads(redact(node, "redact/preview", text="b ").checked("preview"))["complete"]
        )
        self.assertEqual(node.lines(SELECTOR, {"X-Scope-OrgID": "a"}, since="3h"), [f"a {SECRET}"])
        node.send("DELETE", LOKI + "delete", request_id=request["request_id"]).checked("cancel")
        self.assertEqual(stored(node), [f"b {SECRET}"])

    def test_labels_escapes_and_invalid_requests(self) -> None:
        node = self.node()
        lines = [r'{"p":"pass\"w@rd"}', "GET /?p=pass%22w%40rd"]
        node.push([(self.past, SHOP | {"user": SECRET}, line) for line in lines]).checked("push")
        self.assert_response(redact(node, text=SECRET), 400, "stream label `user`")
        self.assert_response(redact(node, text=SECRET), 400, "delete those streams first")
        self.assert_response(redact(node, "redact/preview", text="pass"), 200, "p%61ss")
        for wrong in (
            {},
            {"expression": "("},
            {"text": "RED"},
            {"text": "zz", "dry_run": "true"},
            {"presets": "none"},
        ):
            self.assert_response(redact(node, **wrong), 400)
        redact(node, text='pass"w@rd').checked("redact")
        self.await_processed(node)
        self.assertEqual(stored(node), ["GET /?p=[REDACTED]", '{"p":"[REDACTED]"}'])

    def test_the_index_finds_escaped_and_colored_text(self) -> None:
        node = self.node(**{"limits.reject_old_samples": "false", "limits.max_query_length": "0s"})
        text = "Plum-Tree_42 x"
        forms = [
            "".join(escape.format(ord(letter)) for letter in text)
            for escape in ("%{:02x}", "%25{:02X}", r"\u{:04x}", r"\\u{:04X}", r"\x{:02x}")
        ]
        forms += [
            "Plum%2DTree%5F42%20x",
            "Plum%2dTree_42 x",
            "Plum-Tree_42+x",
            "P\x1b[1mlum-\x1b[0mTree_42 x",
            r"Plum-Tr\u001b[0mee_42 x",
        ]
        places = [(form, {"level": "info"}) for form in forms] + [
            ("line", {"level": form}) for form in [text, *forms]
        ]
        # Each day has a segment of its own.
        node.push(
            [(self.past - days * DAY, SHOP, *place) for days, place in enumerate(places)]
        ).checked("push")
        node.flush()
        redact(node, text=text).checked("redact")
        self.await_processed(node)
        entries = node.entries(SELECTOR, since="30d")
        self.assertEqual(len(entries), len(places))
        self.assertEqual(
            {(entry.line, entry.labels["level"]) for entry in entries},
            {("[REDACTED]", "info"), ("line", "[REDACTED]")},
        )
        self.assertEqual(
            {entry.labels["detected_level"] for entry in entries}, {"info", "unknown", "[REDACTED]"}
        )

    def test_masked_lines_stay_apart_and_in_their_series(self) -> None:
        node = self.node(**{"limits.max_query_series": "5"})
        metadata = {"redaction_id": "own", "sigyn_redaction_id": "z"}
        node.push([(self.past, SHOP, f"n=1 pin={pin}", metadata) for pin in range(20)]).checked(
            "push"
        )
        redact(node, expression=r"pin=(\d+)").checked("redact")
        self.await_processed(node)
        self.assertEqual(stored(node), ["n=1 pin=[REDACTED]"] * 20)
        count = f"count_over_time({SELECTOR}[3h])"
        for query in (
            count,
            f"max without (app) ({count})",
            f"sum_over_time({SELECTOR} | logfmt | unwrap n [3h])",
        ):
            for headers in {}, {"X-Sigyn-Plain": "1"}:
                (series,) = node.get(LOKI + "query", headers, query=query)["data"]["result"]
                self.assertEqual(
                    (series["metric"]["redaction_id"], series["value"][1]), ("own", "20")
                )

    def test_overlapping_requests_mask_metadata(self) -> None:
        node = self.node(**{"deletes.cancel_period": "1h"})
        node.push([(self.past, SHOP, "line", {"db": "to ann:word now", "user": "ann"})]).checked(
            "push"
        )
        for text in "ann", "ann:word":
            redact(node, text=text).checked("redact")
        node.stop()
        node = self.node()
        self.await_processed(node)
        (entry,) = node.entries(SELECTOR, since="3h")
        self.assertEqual(
            (entry.labels["db"], entry.labels["user"]), ("to [REDACTED] now", "[REDACTED]")
        )

    def test_a_retry_is_recognized_under_newer_ingest_rules(self) -> None:
        old, *new = (
            {"name": word, "action": "redact", "expression": word}
            for word in ("ann", "login", SECRET)
        )
        node = self.node(**self.overrides("rules", old))
        entries = [
            (self.past, SHOP, line) for line in (f"ann {SECRET}", "login pin=1", "login pin=2")
        ]
        node.push(entries).checked("push")
        redact(node, text=SECRET).checked("redact")
        redact(node, expression=r"pin=(\d)").checked("redact")
        self.await_processed(node)
        self.overrides("rules", old, *new)
        self.until(lambda: node.metric("sigyn_overrides_reads_total") > 1)
        node.push([*entries, (self.past, SHOP, "new login")]).checked("retry")
        self.assertEqual(
            stored(node), ["[REDACTED] [REDACTED]", *["login pin=[REDACTED]"] * 2, "new [REDACTED]"]
        )

    def test_a_retry_of_a_deleted_line_does_not_bring_its_text_back(self) -> None:
        node = self.node()
        entries = [(self.past, SHOP, line) for line in ("ann pin=1", "bob pin=2")]
        node.push(entries).checked("push")
        response = redact(node, selector=SELECTOR + " | logfmt | pin > 0", expression=r"pin=(\d)")
        self.assert_response(response, 200, "will not be masked")
        self.await_processed(node)
        query = SELECTOR + ' |= "bob"'
        node.send("POST", LOKI + "delete", query=query, start=1000000000).checked("delete")
        self.await_processed(node)
        node.stop()
        node = self.node()
        node.push([*entries, (self.past, SHOP, "bob is new")]).checked("retry")
        self.assertEqual(stored(node), ["ann pin=[REDACTED]", "bob is new"])
        node.stop()
        rule = DROP_DEBUG | {"after": "1s", "selector": SELECTOR + ' |= "REDACTED"'}
        node = self.node(**self.overrides("rules", rule))
        self.until(lambda: stored(node), equals=["bob is new"])
        node.push(entries).checked("retry")
        self.assertEqual(stored(node), ["bob is new"])

    def test_late_lines_are_masked_without_keeping_the_secret(self) -> None:
        node = self.node()
        redact(node, expression=rf"({SECRET}\d+)|pin=(\d)").checked("redact")
        redact(node, selector=f'{SELECTOR} |= "{SECRET}" != "spared"', text=SECRET).checked(
            "redact"
        )
        redact(node, text="p@ss w+rd").checked("redact")
        self.await_processed(node)
        self.until(lambda: self.places(SECRET), equals=[])
        node.stop()
        node = self.node()
        results = {
            f"a spared {SECRET}7": "a spared [REDACTED]",
            f"b {SECRET}": "b [REDACTED]",
            f"c spared {SECRET}": f"c spared {SECRET}",
            "d pin%3D1": "d pin%3D[REDACTED]",
            "e ?p=p%40ss+w%2Brd": "e ?p=[REDACTED]",
        }
        for line in results:
            node.push([(self.past, SHOP, line)]).checked("push")
        self.assertEqual(stored(node), list(results.values()))
        node.push([(self.past, SHOP, "f", {"pin": "4"})]).checked("push")
        self.assertEqual(node.lines(SELECTOR + ' | pin="[REDACTED]"', since="3h"), ["f"])

    def test_escaped_text_is_hidden_and_the_preview_of_rules_says_so(self) -> None:
        node = self.node(**self.overrides("rules", DROP_DEBUG), **{"deletes.cancel_period": "1h"})
        lines = ["a%2Fb%40%C3%A9", "a%252fb@é", r"a\/b\u0040é", "a/b@e"]
        node.push([(self.past, SHOP, line) for line in lines]).checked("push")
        redact(node, text="a/b@é").checked("redact")
        self.assertEqual(stored(node), ["[REDACTED]"] * 3 + lines[-1:])
        self.assertTrue(node.get(SIGYN + "ingest_rules/by_age")["ages"][0]["hidden"])

    def test_a_new_ingest_rule_doubles_no_waiting_or_aged_line(self) -> None:
        node = self.node(**self.overrides("rules", MASK_USERS), **{"deletes.cancel_period": "1h"})
        entries = [(self.past - 4 * DAY, SHOP, "login user=ann"), (self.past, SHOP, "login pin=1")]
        node.push(entries).checked("push")
        node.flush()
        expected = ["login pin=1", "login user=[REDACTED]"]
        self.until(lambda: stored(node), equals=expected)
        self.overrides(
            "rules", MASK_USERS, {"name": "new", "action": "redact", "expression": "login"}
        )
        self.until(lambda: node.metric("sigyn_overrides_reads_total") > 1)
        node.push(entries[:1]).checked("retry")
        redact(node, expression=r"pin=(\d)").checked("redact")
        node.push(entries[1:]).checked("retry")
        self.assertEqual(stored(node), ["login pin=[REDACTED]", "login user=[REDACTED]"])

    def test_the_history_loses_only_what_a_pattern_finds_in_its_lines(self) -> None:
        node = self.node()
        unrelated = ["bob@example.com", "plums"]
        for line in f"pin={SECRET}", "pin=plum", "mail=ann@example.com":
            node.push_line(line, app="shop").checked("push")
        for text in unrelated:
            node.push_line(f"pin={text}", app="other").checked("push")
        count = 'count_over_time({app=~".+"} | regexp "=(?P<who>.+)" [1h])'
        rules = [
            {"alert": "Seen", "expr": f"sum by (who) ({count})", "keep_firing_for": "1h"},
            {"alert": "Quote", "expr": f"sum({count})", "annotations": {"summary": f"a\n{SECRET}"}},
        ]
        group = {"name": "shop", "interval": "1s", "rules": rules}
        node.send("POST", LOKI + "rules/test", group).checked("rule")

        def history() -> list[str]:
            entries = node.entries('{__alert__=~"Seen|Quote", who!="[REDACTED]"}')
            return sorted(
                entry.labels.get("who") or json.loads(entry.line)["summary"] for entry in entries
            )

        self.until(lambda: len(history()), equals=6)
        self.assert_response(redact(node, expression=r"pin=(\S+)"), 200, "in a label are deleted")
        redact(node, presets="email").checked("redact")
        self.await_processed(node)
        expected = ["a\n[REDACTED]", *unrelated]
        self.assertEqual(history(), expected)
        node.send("DELETE", LOKI + "rules/test/shop").checked("the removal")
        self.until(history, equals=sorted(expected * 2))

    def test_an_alert_that_ends_later_does_not_write_the_text_into_the_history(self) -> None:
        node = self.node()
        for user in SECRET, "erased", "other":
            node.push_line(f"user={user}", app="shop").checked("push")
        rule = {
            "alert": "Seen",
            "expr": f"sum by (user) (count_over_time({SELECTOR} | logfmt [1h]))",
            "keep_firing_for": "1h",
        }
        node.send(
            "POST", LOKI + "rules/test", {"name": "shop", "interval": "1s", "rules": [rule]}
        ).checked("rule")

        def history() -> list[str]:
            return sorted(
                entry.labels["user"]
                for entry in node.entries('{__alert__="Seen", user!="[REDACTED]"}')
            )

        self.until(history, equals=["erased", "other", SECRET])
        redact(node, text=SECRET).checked("redact")
        node.send(
            "POST", LOKI + "delete", query='{__alert__="Seen"} | user="erased"', start=1000000000
        ).checked("delete")
        self.await_processed(node)
        node.send("DELETE", LOKI + "rules/test/shop").checked("the removal")
        self.until(history, equals=["other", "other"])

    def test_a_refusal_with_filter_only_names_the_mode(self) -> None:
        node = self.node(**{"limits.deletion_mode": "filter-only"})
        self.assert_response(redact(node, text=SECRET), 403, "filter-and-delete")
        responses = [
            node.send("POST", LOKI + "delete", query=SELECTOR, start=1000000000) for _ in range(101)
        ]
        self.assert_response(responses[-1], 400, "filter-and-delete")


class AgeRulesTest(RewriteTest):
    def push_lines(self, node: Node) -> None:
        old = [
            (self.past - 4 * DAY, SHOP, line)
            for line in ("level=debug old", f"user={SECRET}", "user=bob")
        ]
        node.push([*old, (self.past, SHOP, "level=debug user=new")]).checked("push")

    def check_rules_wait(self, node: Node) -> None:
        self.until(lambda: node.get(SIGYN + "ingest_rules/by_age")["ages"])
        shown = self.run_program("logq", "usage", "age-rules", "--addr", node.url, status=0).stdout
        self.assertIn("debug, users (after 3d, waiting): 1 line to remove, 2 lines to mask", shown)
        self.assertIn("level=debug old", shown)

    def check_rules_apply(self, node: Node) -> None:
        expected = ["level=debug user=new", "user=[REDACTED]", "user=[REDACTED]"]
        self.until(lambda: stored(node), equals=expected)
        self.push_lines(node)
        self.assertEqual(stored(node), expected)

    def test_new_rules_wait_until_they_are_confirmed(self) -> None:
        settings = self.overrides("rules") | {"retention.grace_period": "24h"}
        node = self.node(**settings)
        self.push_lines(node)
        node.flush()
        self.overrides("rules", DROP_DEBUG, MASK_USERS)
        self.until(lambda: "ingest rules will destroy lines" in node.log.read_text())
        self.check_rules_wait(node)

        def retention(command: str) -> str:
            variables = self.variables(None, False, **settings)
            return self.run_program(
                "sigyn", "retention", command, "--config", node.config_file, **variables
            ).stdout

        self.assertIn("(after: 3d) of tenant fake will delete", retention("status"))
        self.until(lambda: "confirmed" in retention("confirm"))
        self.check_rules_apply(node)
        self.until(lambda: "lines_after=2" in node.log.read_text())
        self.until(lambda: self.places(SECRET), equals=[])

    def test_rules_wait_until_all_nodes_have_them(self) -> None:
        one = self.node("one", "a", cluster=True, **self.overrides("one"))
        two = self.node("two", "a", cluster=True, **self.overrides("two", DROP_DEBUG, MASK_USERS))
        self.push_lines(two)
        two.flush()
        self.push_lines(one)
        one.flush()
        self.check_rules_wait(two)
        self.overrides("one", DROP_DEBUG, MASK_USERS)
        for node in one, two:
            self.check_rules_apply(node)

    def test_check_reports_mistakes(self) -> None:
        def check(*rules: object, **limits: object) -> str:
            return self.shell(
                "sigyn check",
                status=None,
                **self.variables(None, False, **self.overrides("rules", *rules, **limits)),
            )

        for age in None, "0s", "3":
            self.assertIn("after must be a positive duration", check(DROP_DEBUG | {"after": age}))
        for selector, text in (
            ('{detected_level="error"}', "`action: drop` and `after`"),
            ('{a="b", a="c"}', "never matches"),
        ):
            self.assertIn(text, check(retention_stream=[{"selector": selector, "period": "365d"}]))
        self.assertIn(
            'write `| detected_level!="error"` after',
            check(DROP_DEBUG | {"selector": '{app="a", detected_level!="error"}'}),
        )
        self.assertIn("`after` is a key of an ingest rule", check(after="3d"))
        self.assertIn("`users` never applies", check(MASK_USERS, retention_period="2d"))
        self.assertNotIn("never applies", check(MASK_USERS, retention_period="4d"))
        warnings = check(
            DROP_DEBUG | {"selector": '{app="a", level!="error"}'},
            deletion_mode="disabled",
            retention_stream=[{"selector": f'{{app="{app}"}}', "period": "0s"} for app in "ab"],
        )
        for text in "without the label level", "deletion_mode is disabled", "retention period is 0":
            self.assertEqual(warnings.count(text), 1, warnings)
