"""A masked line is an ordinary line, and a pending request disturbs nothing else."""

import json
import time

from client import DAY, LOKI, SECOND, SIGYN
from erasure.test_rewrites import SECRET, SELECTOR, SHOP, RewriteTest, redact, stored

WAITING = {"deletes.cancel_period": "1h"}
ADDRESSES = {"name": "ip", "action": "redact", "after": "3d", "expression": r"\d+\.\d+\.\d+\.\d+"}
MODES = {}, {"X-Sigyn-Plain": "1"}


def count(node, stages="", headers=None):
    return node.number(f"sum(count_over_time({SELECTOR} {stages} [6d])) or vector(0)", headers)


class MaskedLinesTest(RewriteTest):
    def test_no_search_stream_or_group_sees_a_tag(self):
        node = self.node(**self.overrides("rules", ADDRESSES))
        old = ["ERROR cannot reach 10.1.2.3:80", "GET /old 404"]
        old += [f"GET / from 10.0.{n // 250}.{n % 250}" for n in range(3000)]
        entries = [(self.past - 4 * DAY, SHOP, line) for line in old]
        node.push([*entries, (self.past, SHOP, "ERROR cannot reach 10.1.2.4:80")]).checked("push")
        for _ in "in the head", "in a segment":
            self.until(lambda: count(node, '|= "REDACTED"'), equals=3001)
            for mode in MODES:
                self.assertEqual(count(node, '| search "404"', mode), 1)
                self.assertEqual(count(node, '| sigyn_redaction_id=""', mode), 3003)
                self.assertEqual(count(node, '| sigyn_redaction_id!=""', mode), 0)
                errors = f"count_over_time({SELECTOR} | errors | fingerprint [6d])"
                groups = f"count(sum by (error_fingerprint) ({errors}))"
                self.assertEqual(node.number(groups, mode), 1)
                found = node.get(
                    LOKI + "query_range", mode, query=SELECTOR + ' |= "from"', since="6d"
                )
                self.assertEqual(len(found["data"]["result"]), 1)
            node.flush()
        node.send(
            "POST", LOKI + "delete", query=SELECTOR + ' | search "404"', start=1000000000
        ).checked("delete")
        self.await_processed(node)
        self.assertEqual(count(node), 3002)

    def test_equal_masked_lines_have_their_own_ids_and_an_export_doubles_none(self):
        node = self.node()
        node.push([(self.past, SHOP, f"pin={n}") for n in range(300)]).checked("push")
        redact(node, expression=r"pin=(\d+)").checked("redact")
        self.await_processed(node)
        node.push([(self.past, SHOP, "pin=[REDACTED]")]).checked("import")
        export = node.send("GET", SIGYN + "export", query=SELECTOR, since="6d").checked("export")
        ids = [row["id"] for row in map(json.loads, export.splitlines()) if "id" in row]
        self.assertEqual((len(ids), len(set(ids))), (300, 300))

    def test_a_late_push_reads_no_segment(self):
        node = self.node()
        node.push([(self.past, SHOP, f"login {SECRET}")]).checked("push")
        redact(node, text=SECRET).checked("redact")
        self.await_processed(node)
        node.stop()
        segments = [path for path in self.directory.glob("**/segments/**/*") if path.is_file()]
        self.assertTrue(segments)
        for path in segments:
            path.write_bytes(bytes(path.stat().st_size))
        self.node().push([(self.past, SHOP, "unrelated")]).checked("push")

    def test_more_retries_than_a_request_lists_stay_hidden(self):
        node = self.node()
        entries = [(self.past + n, SHOP, f"n={n} {SECRET}") for n in range(5000)]
        node.push(entries).checked("push")
        redact(node, selector=SELECTOR + " | logfmt | n >= 0", text=SECRET).checked("redact")
        self.await_processed(node)
        node.push(entries).checked("retry")
        for _ in "in the head", "in a segment":
            self.assertEqual((count(node), count(node, f'|= "{SECRET}"')), (5000, 0))
            node.flush()

    def test_rules_neither_sample_by_a_custom_replacement_nor_mask_it(self):
        first = {"name": "a", "action": "redact", "expression": r"a\d+", "replacement": "0.0.0.0"}
        node = self.node(**self.overrides("rules", first))
        old = self.past - 4 * DAY
        node.push([(old + n, SHOP, f"ip={kind}{n}") for kind in "ab" for n in range(1000)]).checked(
            "push"
        )
        redact(node, expression=r"b\d+", replacement="1.1.1.1").checked("redact")
        self.await_processed(node)
        sample = {"name": "s", "action": "sample", "after": "3d", "selector": SELECTOR}
        self.overrides("rules", first, ADDRESSES, sample | {"rate": 0.3, "by": "ip"})
        self.until(lambda: count(node, '| ingest_sample_rate=""') == 0)
        for text in "0.0.0.0", "1.1.1.1":
            self.assertAlmostEqual(count(node, f'|= "{text}"'), 300, delta=100)

    def test_an_edited_rule_masks_no_line_again(self):
        key = self.write("key", "a key of more than sixteen bytes")
        rules = [
            ADDRESSES | {"expression": r"\b[0-9a-f]{16,}\b", "hash_key_file": key},
            ADDRESSES | {"name": "last", "expression": r"\d{4}\b"},
        ]
        node = self.node(**self.overrides("rules", *rules))
        lines = "session " + "ab" * 16, "card 123456789012"
        node.push(
            [(self.past - days * DAY, SHOP, line) for days in (2, 4) for line in lines]
        ).checked("push")
        node.flush()
        self.until(lambda: count(node, '|= "["'), equals=2)
        masked = [line for line in stored(node) if "[" in line]
        self.overrides("rules", *(rule | {"after": "1d"} for rule in rules))
        self.until(lambda: stored(node), equals=sorted(masked * 2))


class PendingRequestTest(RewriteTest):
    def check_filters_see_the_mask(self, *nodes):
        entries = [
            (self.past + n, SHOP, f"login {SECRET} {n}", {"key": SECRET}) for n in range(500)
        ]
        nodes[0].push(entries).checked("push")
        redact(nodes[0], text=SECRET).checked("redact")
        expected = {
            "": 500,
            '|= "[REDACTED]"': 500,
            '| key="[REDACTED]"': 500,
            f'!= "{SECRET[:5]}"': 500,
            f'| key!="{SECRET}"': 500,
            f'|= "{SECRET[:5]}"': 0,
            f'| key=~"{SECRET[:2]}.*"': 0,
        }
        for _ in "in the head", "in a segment":
            for mode in MODES:
                self.assertEqual(
                    {stages: count(nodes[-1], stages, mode) for stages in expected}, expected
                )
            for route in "query_range", "detected_field/key/values", "patterns":
                response = nodes[-1].get(LOKI + route, query=SELECTOR, since="3h")
                self.assertNotIn(SECRET, json.dumps(response))
            nodes[0].flush()

    def test_filters_see_the_mask(self):
        self.check_filters_see_the_mask(self.node(**WAITING))

    def test_filters_see_the_mask_on_peers(self):
        settings = WAITING | {"cluster.distribute_above": "0B"}
        self.check_filters_see_the_mask(
            *(self.node(name, "a", True, **settings) for name in ("one", "two"))
        )

    def test_rules_count_the_lines_and_do_not_see_the_text(self):
        node = self.node(**WAITING)
        node.push([(time.time_ns() - 60 * SECOND, SHOP, f"key={SECRET}")]).checked("push")
        redact(node, text=SECRET).checked("redact")
        rule = {
            "alert": "Down",
            "expr": f"sum by (key) (count_over_time({SELECTOR} | logfmt [1h]))",
        }
        node.send(
            "POST", LOKI + "rules/test", {"name": "g", "interval": "1s", "rules": [rule]}
        ).checked("rule")
        self.until(
            lambda: [alert["key"] for alert in node.alerts() if "key" in alert],
            equals=["[REDACTED]"],
        )

    def test_a_further_request_counts_the_stored_text_and_cannot_name_the_mask(self):
        node = self.node(**WAITING)
        node.push([(self.past, SHOP, f"key={SECRET}"), (self.past, SHOP, "noise")]).checked("push")
        redact(node, text=SECRET).checked("redact")
        query = SELECTOR + ' != "REDACTED"'
        self.assert_response(node.send("POST", LOKI + "delete", query=query, start=1000000000), 409)
        self.assert_response(redact(node, selector=query, text="key"), 409)
        counted = node.get(
            SIGYN + "delete/count", query=SELECTOR + ' != "["', start=0, end=9000000000
        )
        self.assertEqual(counted["lines"], 2)

    def test_a_line_on_which_a_stage_fails_is_masked(self):
        node = self.node(**WAITING)
        node.push([(self.past, SHOP, f"n=x {SECRET}")]).checked("push")
        redact(node, selector=SELECTOR + " | logfmt | n > 0", text=SECRET).checked("redact")
        self.assertEqual(stored(node), ["n=x [REDACTED]"])
        node.stop()
        node = self.node()
        self.await_processed(node)
        self.assertEqual(stored(node), ["n=x [REDACTED]"])
