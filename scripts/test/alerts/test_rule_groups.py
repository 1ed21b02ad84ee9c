"""How rule groups are loaded, kept, evaluated and shown."""

import time

from client import LOKI, SECOND, SIGYN
from harness import ProcessTest
from health.faulty_aws import HealthTest
from listener import Receiver

ALWAYS = {"alert": "Always", "expr": "vector(1)"}


def group(*rules, **options):
    return {"name": "shop", "interval": "1s", "rules": rules} | options


def set_group(node, *rules, **options):
    node.send("POST", LOKI + "rules/test", group(*rules, **options)).checked("the group")


class RuleGroupTest(ProcessTest):
    def test_a_combining_mark_after_a_quote_survives_a_restart(self):
        node = self.serve()
        annotations = {"summary": "{{ $value }} errors in '\u0301a'"}
        set_group(node, ALWAYS | {"annotations": annotations})
        node.stop()
        node.start()

        def stored():
            groups = node.get("/prometheus/api/v1/rules")["data"]["groups"]
            return [found["rules"][0]["annotations"] for found in groups]

        self.until(stored, equals=[annotations])

    def test_loading_warns_of_a_log_query(self):
        path = self.write("shop.yaml", {"groups": [group(ALWAYS | {"expr": '{app="shop"}'})]})
        result = self.run_program("logq", "rules", "load", path, "--addr", self.serve().url)
        self.assertIn("warning: expr must be a metric query", result.stderr)

    def test_doctor_names_an_invalid_rule_file(self):
        (self.directory / "rules/fake").mkdir(parents=True)
        self.write("rules/fake/shop.yaml", "groups:\n\t- name: shop\n")
        command = ["sigyn", "doctor", "--data", "data", "--listen", "127.0.0.1:0"]
        result = self.run_program(*command, SIGYN_RULER_DIRECTORY="rules")
        self.assertRegex(result.stdout, r"wrong .*shop\.yaml")

    def test_a_templated_label_still_selects_the_quoted_line(self):
        chat = self.closing(Receiver())
        node = self.serve({"ruler": {"chat_url": chat.url, "chat_resend_delay": "1s"}})
        for host, line in ("north", "disk full"), ("north", "disk full"), ("south", "harmless"):
            node.push_line(line, age=60 * SECOND, app="shop", host=host).checked("the push")
        expression = 'sum by (host) (count_over_time({app="shop"} [1h])) > 1'
        labels = {"host": "{{ $labels.host }}"}
        set_group(node, {"alert": "Full", "expr": expression, "labels": labels})
        self.until(lambda: chat.count("disk full"))
        self.assertEqual(chat.count("harmless"), 0)

    def test_a_chat_gets_nothing_until_its_retry_after(self):
        chat = self.closing(Receiver())
        chat.replies = [(429, b"")]
        chat.reply_headers = {"Retry-After": "3600"}
        node = self.serve({"ruler": {"chat_url": chat.url}})
        set_group(node, ALWAYS)
        self.until(lambda: chat.attempts)
        # The usual backoff is one evaluation interval.
        later = node.metric("sigyn_rule_evaluations_total") + 3
        self.until(lambda: node.metric("sigyn_rule_evaluations_total") >= later)
        self.assertEqual(len(chat.attempts), 1)

    def test_a_blind_rule_is_shown_without_any_receiver(self):
        node = self.serve()
        now = time.time_ns()
        node.push(
            (now - age * SECOND, {"app": "shop"}, "status=200" if age > 600 else "code=200")
            for age in range(3000, 0, -10)
        ).checked("the push")
        expression = 'sum(count_over_time({app="shop"} | logfmt | status >= 500 [5m])) > 0'
        set_group(node, {"alert": "Errors", "expr": expression})
        self.until(lambda: "the field status" in node.send("GET", SIGYN + "alerts").text)

    def test_a_rule_on_a_series_does_not_make_a_late_group_read_its_past_again(self):
        node = self.serve()
        now = time.time_ns()
        for labels in {"app": "shop"}, {"__metric__": "cpu"}:
            entries = [(now - age * SECOND, labels, "value=5") for age in range(1400, 0, -5)]
            node.push(entries).checked("the push")
        lines = 'sum(count_over_time({app="shop"} |= "value" [10s])) > 20'
        series = 'avg_over_time({__metric__="cpu"} | logfmt | unwrap value [10s]) > 90'
        rules = [{"alert": "Lines", "expr": lines}, {"alert": "Series", "expr": series}]
        set_group(node, *rules, max_lateness="24m")

        def queries_per_evaluation():
            evaluations = node.metric("sigyn_rule_evaluations_total")
            queries = node.metric("sigyn_tenant_queries_total")
            self.until(lambda: node.metric("sigyn_rule_evaluations_total") >= evaluations + 4)
            return (node.metric("sigyn_tenant_queries_total") - queries) / 4

        # Two are usual. The first evaluations, and those after a stall, have more to read.
        self.until(lambda: 0 < queries_per_evaluation() <= 3)


class RuleFilesInAClusterTest(HealthTest):
    def test_every_node_shows_their_alerts(self):
        (self.directory / "rules/fake").mkdir(parents=True)
        rule = {"alert": "Seen", "expr": 'sum(count_over_time({job="test"} [1h]))'}
        self.write("rules/fake/shop.yaml", {"groups": [group(rule)]})
        self.settings |= {
            "ruler.directory": "rules",
            "ruler.batch_send_deadline": "100ms",
        }
        nodes = [self.start(name) for name in ("first", "second")]

        def evaluations():
            return [node.metric("sigyn_rule_evaluations_total") for node in nodes]

        def evaluating_nodes():
            before = evaluations()
            self.until(lambda: sum(evaluations()) >= sum(before) + 2)
            return sum(new > old for new, old in zip(evaluations(), before, strict=True))

        self.until(evaluating_nodes, equals=1)
        self.until(lambda: nodes[0].push_line("line").status, equals=204)
        self.until(lambda: all({"alertname": "Seen"} in node.alerts() for node in nodes))
