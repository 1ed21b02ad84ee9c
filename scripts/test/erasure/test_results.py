"""No receiver gets a secret, and an erasure reaches what rules have made of the lines."""

import json
import random
import re
import string
import time
from urllib.parse import unquote

import cramjam

from client import LOKI, SECOND, SIGYN
from erasure.test_rewrites import RewriteTest, redact
from listener import Receiver
from node import Node

ALL = '{service_name=~".+"}'
STORED = {ALL, '{__alert__=~".+"}', '{__metric__=~".+"}'}
DERIVED = STORED | {SIGYN + route for route in ("incidents", "alerts", "errors")}
MANAGER = "manager/api/v2/alerts"
MASKED_ROUTE = "GET /customers/[REDACTED]/export"
TEAM = "oncall@example.org"
OUTCOMES = {
    "alert": "OperationFailing",
    "search": "is:outcome operation=*",
    "measure": "failure_rate",
    "by": "service, operation",
    "above": "50%",
    "window": "10m",
    "keep_firing_for": "10m",
    "labels": {"severity": "page", "team": TEAM},
}
BY_ALL = f'sum by (who, customer, mail) (count_over_time({ALL} | logfmt | who!="" [10m]))'
RULES = [
    OUTCOMES,
    {"alert": "Seen", "expr": BY_ALL, "annotations": {"summary": "saw {{ $labels.who }}"}},
    {"record": "seen", "expr": BY_ALL},
    {"record": "lines", "expr": f"sum(count_over_time({ALL} [10m]))"},
]
NEW_ERRORS = {
    "alert": "NewError",
    "expr": f"new_errors({ALL} [1h])",
    "annotations": {"summary": "{{ $labels.error_title }}"},
}


def word(generator: random.Random, letters: str = "bcdfghjklmnpqrstvwxz") -> str:
    return "".join(generator.choices(letters, k=10))


def entries(generator: random.Random, name: str) -> tuple[list[tuple], list[str]]:
    """Returns entries with the name and with secrets in each of their parts, and those secrets."""
    secrets: list[str] = []

    def planted(secret: str) -> str:
        secrets.append(secret)
        return secret

    def address() -> str:
        return planted(word(generator)) + "@example.com"

    def phrase() -> str:
        token = planted(word(generator, string.ascii_letters) + "7Qx" + word(generator))
        forms = [f"password={token}", f"Bearer {token}", f"redis://shop:{token}@db.internal:6379"]
        forms += [f"/bot123456789:{token}/getMe", f"/services/T0123ABCD/B0123ABCD/{token}"]
        return " ".join(generator.sample([*forms, planted("4111111111111111"), address()], 7))

    trace = (
        f"ERROR cannot bill {name}\nTraceback (most recent call last):\n"
        f'  File "/app/views.py", line 9, in pay\n    connect()\nOSError: {name} {phrase()}'
    )
    shop = {"service_name": "shop", "version": f"2+{address()}"}
    own = {"service_name": "portal", "customer": name, "mail": address()}
    parts = [
        (shop, f"ERROR {name} was refused {'again ' * generator.randrange(30)}{phrase()}", {}),
        (shop, trace, {}),
        (shop, "ERROR a header is wrong", {"user": name, "api_key": planted(word(generator))}),
        (shop, f"method=GET path=/{name}/{address()} status=500 duration=12ms", {}),
        (shop, f"level=error job={name}:{address()} result=failed duration=2s", {}),
        (shop, f"who={name}", {"service_version": f"{name}-{address()}"}),
        (own, f"who={address()}", {}),
        (shop, "who=bystander", {}),
    ]
    now = time.time_ns() - SECOND
    return [(now + n, *part) for n, part in enumerate(parts * 3)], secrets


class ResultTest(RewriteTest):
    def setUp(self) -> None:
        super().setUp()
        self.endpoint = self.closing(Receiver())

    def start(self, name: str = "node", cluster: bool = False, **settings: str) -> Node:
        def hook(name: str, **keys: str) -> dict[str, str]:
            return {"name": name, "url": self.endpoint.url + name} | keys

        receivers = {
            "chats": [hook("chat"), hook("json", form="json"), hook("late", form="json")],
            "pagerduty": [hook("pager", routing_key="key")],
            "alertmanagers": [hook("manager")],
            "remote_write": [hook("write")],
        }
        settings["ruler.receivers_file"] = self.write("receivers.yaml", receivers)
        settings["ruler.batch_send_deadline"] = "200ms"
        return self.node(name, "a" if cluster else None, cluster, **settings)

    def load(self, node: Node, name: str, *rules: object) -> None:
        group = {"name": name, "interval": "1s", "rules": rules}
        node.send("POST", LOKI + "rules/test", group).checked("the rules")

    def sent(self, *names: str) -> str:
        def text(name: str, body: object) -> str:
            if name == "write":
                body = bytes(cramjam.snappy.decompress_raw(body))
            return unquote(str(body))

        chosen = [pair for pair in self.endpoint.received if not names or pair[0] in names]
        return "\n".join(text(*pair) for pair in chosen)

    def keys(self, action: str) -> set[str]:
        events = self.endpoint.bodies("pager")
        return {event["dedup_key"] for event in events if event["event_action"] == action}

    def showing(self, node: Node, text: str) -> list[str]:
        """Returns the requests whose responses have the text."""
        paths = [SIGYN + route for route in ("incidents", "alerts", "errors", "services")]
        paths += ["/prometheus/api/v1/rules", "/prometheus/api/v1/alerts"]
        responses = {path: node.send("GET", path).checked(path).decode() for path in paths}
        for query in STORED:
            responses[query] = node.send("GET", LOKI + "query_range", query=query, limit=5000).text
        return [request for request, body in responses.items() if text in body]

    def plant(self, node: Node, seed: int) -> str:
        """Returns the customer's name, once every receiver that is up has had messages."""
        generator = random.Random(seed)
        name = word(generator)
        self.endpoint.down = {"late"}
        self.load(node, "outages", *RULES)
        self.load(node, "errors", NEW_ERRORS)
        self.until(lambda: not node.get(SIGYN + "errors/notifications")["learning"])
        planted, self.secrets = entries(generator, name)
        node.push(planted).checked("the push")
        for receiver in "json", MANAGER:
            for alert in "OperationFailing", "Seen", "NewError":
                self.until(lambda r=receiver, a=alert: a in self.sent(r), f"{alert} is sent")
        self.until(lambda: all(name in self.sent(r) for r in ("chat", "pager", "write")))
        self.until(lambda: DERIVED - set(self.showing(node, name)), equals=set())
        self.assertIn("db.internal:6379", self.sent("json"))
        self.assertIn(TEAM, self.sent(MANAGER))
        return name

    def assert_erased(self, name: str, *nodes: Node) -> None:
        self.await_processed(*nodes)
        for node in nodes:
            self.assertEqual(self.showing(node, name), [])
            self.assertNotIn(name, node.send("GET", LOKI + "delete").text)
        self.until(lambda: self.places(name), equals=[])
        self.endpoint.down = set()
        self.until(lambda: "OperationFailing" in self.sent("late"))
        self.assertNotIn(name, self.sent("late"))
        self.assertEqual([secret for secret in self.secrets if secret[:7] in self.sent()], [])
        self.assertIn('{__metric__=~".+"}', self.showing(nodes[0], "bystander"))

    def delete(self, node: Node, query: str) -> str:
        arguments = "delete", "create", query, "--all-time", "--addr", node.url
        return self.run_program("logq", *arguments, status=0).stdout.strip()

    def test_a_delete_request_on_a_single_node(self) -> None:
        node = self.start()
        name = self.plant(node, seed=1)
        self.delete(node, f'{ALL} | search "{name}" or customer="{name}"')
        self.assertEqual(self.showing(node, name), [])
        self.assert_erased(name, node)

    def test_a_redaction_in_a_cluster(self) -> None:
        nodes = [self.start(name, cluster=True) for name in ("one", "two")]
        name = self.plant(nodes[0], seed=2)
        self.delete(nodes[1], f'{{customer="{name}"}}')
        redact(nodes[1], selector='{service_name="shop"}', text=name).checked("the redaction")
        self.assert_erased(name, *nodes)

    def test_a_pending_preset_hides_lines_and_results_until_it_is_cancelled(self) -> None:
        node = self.start(**{"deletes.cancel_period": "1h"})
        self.load(node, "seen", *RULES[1:])
        for who in "ann@example.com", "bystander":
            node.push_line(f"level=error who={who}", app="shop").checked("the push")
        self.until(lambda: STORED - set(self.showing(node, "ann@example.com")), equals=set())
        (group, *_) = node.get(SIGYN + "errors", query='"ann@"')["groups"]
        occurrence = node.get(SIGYN + "errors/occurrence", group=group["term"], at="oldest")
        self.assertEqual(occurrence["secrets"], ["email"])
        request = json.loads(redact(node, presets="email").checked("the redaction"))["request_id"]
        self.assertEqual(self.showing(node, "ann@example.com"), [])
        self.assertIn("level=error who=[REDACTED]", node.lines(ALL))
        node.send("DELETE", LOKI + "delete", request_id=request).checked("the cancellation")
        self.assertLessEqual(STORED, set(self.showing(node, "ann@example.com")))

    def test_alerts_that_differ_in_a_secret_stay_apart_and_resolve(self) -> None:
        node = self.start()
        self.load(node, "seen", RULES[1])
        for who in "ann@example.com", "bob@example.com":
            node.push_line(f"who={who}", app="shop").checked("the push")

        def keys(status: str) -> set[str]:
            alerts = [alert for body in self.endpoint.bodies("json") for alert in body["alerts"]]
            seen = [alert for alert in alerts if alert["labels"]["alertname"] == "Seen"]
            return {alert["fingerprint"] for alert in seen if alert["status"] == status}

        def managed() -> set[str]:
            bodies = self.endpoint.bodies(MANAGER)
            return {str(alert["labels"]) for body in bodies for alert in json.loads(body)}

        self.until(lambda: (len(keys("firing")), len(managed())), equals=(2, 2))
        self.delete(node, f'{ALL} |= "ann@example.com"')
        self.until(lambda: len(keys("resolved")), equals=1)
        self.assertLess(keys("resolved"), keys("firing"))
        self.assertEqual((len(keys("firing")), len(managed())), (2, 2))
        self.assertNotIn("example.com", self.sent())

    def test_a_secret_that_an_annotation_cuts_is_masked(self) -> None:
        node = self.start()
        summary = '{{ $labels.who | printf "%.28s" }}...'
        self.load(node, "seen", RULES[1] | {"annotations": {"summary": summary}})
        node.push_line("who=postgresql://shop:Rw4nK8djTq@db.internal/shop", app="a").checked("push")
        self.until(lambda: self.sent("pager") and self.sent("chat") and self.sent(MANAGER))
        self.assertNotIn("Rw4nK8", self.sent())

    def group_by(self, node: Node, names: str) -> None:
        """Loads an alert that stays open and a series, both by these labels."""
        count = f"sum by ({names}) (count_over_time({ALL} | logfmt [10m]))"
        held = {"alert": "Seen", "expr": count, "keep_firing_for": "10m"}
        self.load(node, "seen", held, {"record": "seen", "expr": count})

    def await_values(self, node: Node, name: str, expected: set[str]) -> None:
        """Waits until the open alerts, the history and the series have these values of a label."""

        def values() -> list[set[str]]:
            alerts = json.loads(node.send("GET", "/prometheus/api/v1/alerts").text)["data"]
            found = [[alert["labels"] for alert in alerts["alerts"]]]
            for query in '{__alert__="Seen"}', '{__metric__="seen"}':
                found.append([entry.labels for entry in node.entries(query)])
            return [{labels[name] for labels in part} - {"[REDACTED]"} for part in found]

        self.until(values, equals=[expected] * 3)

    def test_a_redaction_keeps_the_results_that_other_lines_supply(self) -> None:
        node = self.start()
        self.group_by(node, "path")
        node.push_line("path=/login password=admin", app="shop").checked("the push")
        node.push_line("path=/admin/users", app="shop").checked("the push")
        node.push_line("path=/wombats", app="shop").checked("the push")
        node.push_line("path=/wombats/new", app="blog").checked("the push")
        self.await_values(node, "path", {"/login", "/admin/users", "/wombats", "/wombats/new"})
        redact(node, presets="all").checked("the redaction")
        redact(node, text="wombats").checked("the redaction")
        self.await_processed(node)
        self.await_values(node, "path", {"/login", "/admin/users", "/[REDACTED]", "/wombats/new"})
        self.assertNotIn("its lines were erased", self.sent("chat"))

    def test_a_redaction_keeps_the_summary_of_another_customer(self) -> None:
        node = self.start()
        self.load(node, "seen", RULES[1])
        for who in "ivan", "ivana":
            node.push_line(f"who={who}", app="shop").checked("the push")

        def summaries() -> set[str]:
            entries = node.entries('{__alert__="Seen", who=~"ivan.*|.+a"}')
            return {json.loads(entry.line)["summary"] for entry in entries}

        self.until(summaries, equals={"saw ivan", "saw ivana"})
        redact(node, selector=ALL + ' | logfmt | who="ivan"', text="ivan").checked("the redaction")
        self.assertEqual(summaries(), {"saw ivana"})
        self.await_processed(node)
        node.send("DELETE", LOKI + "rules/test/seen").checked("the removal")
        self.until(lambda: len(node.entries('{__alert__="Seen", who="ivana"}')), equals=2)
        self.assertEqual(summaries(), {"saw ivana"})

    def test_a_pattern_reaches_series_without_lines(self) -> None:
        node = self.start(**{"deletes.cancel_period": "1h"})
        series = [
            ("shop", "who", "ann@example.com"),
            ("shop", "pin", "4711"),
            ("shop", "who", "4712"),
            ("blog", "who", "bob@example.com"),
        ]
        streams = [{"__metric__": "seen", "app": app, name: value} for app, name, value in series]
        node.push([(self.past, stream, "value=1") for stream in streams]).checked("the push")
        redact(node, presets="email").checked("the redaction")
        for expression in r"pin=(\d+)", r"^\S+":
            redact(node, expression=expression).checked("the redaction")
        redact(node, selector='{app="blog"} |= "carl"', presets="email").checked("the redaction")
        entries = node.entries('{__metric__="seen"}', since="6d")
        self.assertEqual({each.labels.get("who") for each in entries}, {"4712", "bob@example.com"})
        self.assertEqual(len(entries), 2)

    def test_a_label_filter_keeps_the_results_of_other_customers(self) -> None:
        node = self.start()
        self.group_by(node, "id, pod, status")
        for line in "id=500 status=200", "id=7 status=500", "id=8 pod=web-500", "id=500-b":
            node.push_line(line, app="shop").checked("the push")
        self.await_values(node, "id", {"500", "7", "8", "500-b"})
        self.delete(node, f'{ALL} | logfmt | id="500"')
        self.await_processed(node)
        self.await_values(node, "id", {"7", "8", "500-b"})

    def test_text_that_only_deleted_lines_supplied_leaves_the_results(self) -> None:
        node = self.start()
        self.group_by(node, "path")
        for path in "/zanzibar", "/cart":
            node.push_line(f"id=1 path={path}", app="shop").checked("the push")
        node.push_line("id=2 path=/cart", app="shop").checked("the push")
        node.push_line("path=/marlowe", app="shop", customer="m").checked("the push")
        self.await_values(node, "path", {"/zanzibar", "/marlowe", "/cart"})
        self.delete(node, f'{ALL} | logfmt | id="1"')
        self.delete(node, '{customer="m"}')
        self.await_processed(node)
        self.await_values(node, "path", {"/cart"})
        for name in "zanzibar", "marlowe":
            self.assertEqual(self.showing(node, name), [])
            self.until(lambda name=name: self.places(name), equals=[])

    def test_a_value_stays_wherever_a_remaining_line_has_it(self) -> None:
        node = self.start()
        count = f"sum by (who) (count_over_time({ALL} | json [10m]))"
        held = {"alert": "Seen", "expr": count, "keep_firing_for": "10m"}
        self.load(node, "seen", held, {"record": "seen", "expr": count})
        names = {"escaped", "labeled", "attached", "7", "a b", "vanished"}
        own = [({"app": "shop"}, json.dumps({"id": 1, "who": name}), {}) for name in names]
        others = [
            ({"app": "blog"}, r'{"who": "\u0065scaped"}', {}),
            ({"app": "blog", "who": "labeled"}, "{}", {}),
            ({"app": "blog"}, "{}", {"who": "attached"}),
            ({"app": "blog"}, '{"who": 7}', {}),
            ({"app": "blog"}, '{"who": "a b", "note": "vanished"}', {}),
        ]
        now = time.time_ns() - SECOND
        node.push([(now + n, *entry) for n, entry in enumerate(own + others)]).checked("the push")
        self.await_values(node, "who", names)
        self.delete(node, f'{ALL} | json | id="1"')
        self.await_processed(node)
        self.await_values(node, "who", names - {"vanished"})

    def start_with_pending_requests(self) -> Node:
        node = self.start(**{"deletes.cancel_period": "1h"})
        # A pending request has a self-alert of its own.
        silence = "silences", "add", '{alertname="SigynDestructionPending"}', "--comment", "known"
        self.run_program("logq", *silence, "--author", "ann", "--addr", node.url, status=0)
        return node

    def export(self, node: Node, status: int, age: int = 0, name: str = "marlowe") -> None:
        line = f"method=GET path=/customers/{name}/export status={status} duration=12ms"
        now = time.time_ns() - age * SECOND
        node.push([(now + n, {"app": "shop"}, line) for n in range(10)]).checked("the push")

    def operations(self, node: Node) -> set[str]:
        alerts = json.loads(node.send("GET", "/prometheus/api/v1/alerts").text)["data"]
        return {alert["labels"]["operation"] for alert in alerts["alerts"]}

    def await_evaluations(self, node: Node, count: int) -> None:
        def latest() -> str:
            rules = json.loads(node.send("GET", "/prometheus/api/v1/rules").text)["data"]
            return rules["groups"][0]["lastEvaluation"]

        for _ in range(count):
            before = latest()
            self.until(lambda before=before: latest() != before)

    def redact_after_masked_lines(self, **keys: object) -> Node:
        """Returns a node on which the masked route had an alert before the redaction."""
        node = self.start_with_pending_requests()
        self.load(node, "outages", OUTCOMES | {"window": "3s", "keep_firing_for": "5s"} | keys)
        self.until(lambda: self.export(node, 500) or self.sent("chat"))

        def failing() -> set[str]:
            self.export(node, 500, name="[REDACTED]")
            return self.operations(node)

        self.until(lambda: len(failing()), equals=2)
        redact(node, end=str(time.time_ns()), text="marlowe").checked("the redaction")
        self.await_evaluations(node, 2)
        self.assertEqual(failing(), {MASKED_ROUTE})
        return node

    def test_an_alert_says_that_it_continues_if_its_masked_route_already_fails(self) -> None:
        self.redact_after_masked_lines(annotations={"summary": "Exports fail"})
        self.until(lambda: "continues under masked labels" in self.sent("chat"))
        self.assertNotIn("its lines were erased", self.sent("chat"))

    def test_an_incident_recovers_after_one_of_its_routes_was_redacted(self) -> None:
        self.redact_after_masked_lines()
        self.assertEqual(self.keys("resolve"), set())
        self.until(lambda: len(self.endpoint.bodies("chat")), equals=2)
        self.assertIn("over after", self.endpoint.bodies("chat")[1]["text"])

    def test_an_outage_continues_if_its_route_is_redacted_in_a_lull(self) -> None:
        node = self.start_with_pending_requests()
        self.load(node, "outages", OUTCOMES | {"window": "2s"})
        self.until(lambda: self.export(node, 500) or self.keys("trigger"))
        self.await_evaluations(node, 4)
        redact(node, end=str(time.time_ns()), text="marlowe").checked("the redaction")
        self.await_evaluations(node, 2)
        self.assertEqual(self.operations(node), {MASKED_ROUTE})
        self.export(node, 500, name="[REDACTED]")
        self.await_evaluations(node, 2)
        self.assertEqual((len(self.keys("trigger")), self.keys("resolve")), (1, set()))

    def test_an_outage_continues_if_its_redaction_is_cancelled(self) -> None:
        node = self.start_with_pending_requests()
        self.load(node, "outages", OUTCOMES | {"keep_firing_for": "0s"})
        self.until(lambda: self.export(node, 500) or self.keys("trigger"))
        response = redact(node, end=str(time.time_ns()), text="marlowe").checked("the redaction")
        self.until(lambda: self.operations(node), equals={MASKED_ROUTE})
        request = json.loads(response)["request_id"]
        node.send("DELETE", LOKI + "delete", request_id=request).checked("the cancellation")
        self.until(lambda: self.operations(node), equals={"GET /customers/marlowe/export"})
        self.await_evaluations(node, 2)
        self.assertEqual([len(self.endpoint.bodies(name)) for name in ("pager", "chat")], [1, 1])

    def test_an_incident_leads_with_a_member_that_remains(self) -> None:
        node = self.start_with_pending_requests()
        line, now = "method=GET path=/cart status=500 duration=12ms", time.time_ns() - SECOND
        apps = "acme", "shop"
        node.push([(now + n, {"app": app}, line) for app in apps for n in range(9)]).checked("push")
        self.load(node, "outages", OUTCOMES)
        self.until(lambda: self.sent("chat"))
        self.delete(node, '{service_name="acme"}')
        for evaluations in 0, 2:
            self.await_evaluations(node, evaluations)
            (listed,) = node.get(SIGYN + "incidents")["incidents"]
            incident = node.get(SIGYN + "incidents/" + listed["id"])
            self.assertEqual(incident["services"], ["shop"])
            self.assertEqual(incident["members"][0]["labels"]["service_name"], "shop")
            self.assertNotIn("REDACTED", incident["cause"]["lines"]["search"])

    def check_outage_continues(self, rule: dict, **redaction: str) -> None:
        node = self.start_with_pending_requests()

        def request(status: int, age: int = 0) -> None:
            self.export(node, status, age)

        def firing() -> set[str]:
            return self.operations(node)

        for age in range(1, 200, 4):
            request(200, age)
        self.load(node, "outages", rule | {"window": "20s", "keep_firing_for": "20s"})
        self.until(lambda: request(500) or self.keys("trigger") and self.sent("json"))
        redact(node, end=str(time.time_ns()), **redaction).checked("the redaction")
        self.until(firing, equals={MASKED_ROUTE})
        self.assertEqual(self.showing(node, "marlowe"), [])
        # The customer tries again, and the masked lines leave the window.
        self.until(lambda: request(500) or firing(), equals={"GET /customers/marlowe/export"})
        self.assertEqual(self.keys("resolve"), set())
        self.until(lambda: request(200) or self.keys("resolve"), equals=self.keys("trigger"))
        self.assertEqual(len(self.keys("trigger")), 1)
        self.until(lambda: len(self.endpoint.bodies("chat")), equals=2)
        # A webhook may also be told that the incident's members have changed.
        self.until(lambda: self.endpoint.bodies("json")[-1]["status"], equals="resolved")
        self.assertEqual(len(set(re.findall(r"fingerprint\W+(\w{16})", self.sent("json")))), 1)
        self.assertIn("over after", self.endpoint.bodies("chat")[1]["text"])

    def test_an_incident_continues_when_its_route_is_redacted(self) -> None:
        self.check_outage_continues(OUTCOMES, text="marlowe")

    def test_an_unusual_alert_continues_when_a_pattern_masks_its_route(self) -> None:
        rule = OUTCOMES | {"unusual": True}
        self.check_outage_continues(rule, expression=r"path=/customers/(\w+)")

    def test_text_that_only_annotations_have_is_erased(self) -> None:
        node = self.start()
        self.endpoint.down = {"late"}

        def count(names: str) -> str:
            having = '| who!=""' if "who" in names else ""
            return f"sum by ({names}) (count_over_time({ALL} | logfmt {having} [10m]))"

        def alert(name: str, names: str, summary: str, **labels: str) -> dict:
            texts = {"labels": labels, "annotations": {"summary": summary}}
            return {"alert": name, "expr": count(names), "keep_firing_for": "10m"} | texts

        quoted = "{{ range query `" + count("who") + "` }}{{ .Labels.who }} {{ end }}"
        cut = '{{ $labels.who | printf "%.7s" }}'
        rules = [
            alert("Quoted", "zone", quoted),
            alert("Dropped", "zone, who", "{{ $labels.who | toUpper }}", who=""),
            alert("Cut", "who", cut + "..."),
            alert("CutLabel", "who", "seen", short=cut),
        ]
        self.load(node, "seen", *rules)
        node.push_line("zone=b who=bystander", app="shop").checked("the push")
        self.until(lambda: '{__alert__=~".+"}' in self.showing(node, "BYSTANDER"))
        node.push_line("zone=a who=zanzibarian", app="shop", customer="m").checked("the push")
        for rule in rules:
            query = f'{{__alert__="{rule["alert"]}"}}'
            self.until(lambda query=query: len(node.entries(query)), equals=2)
        for text in "zanziba", "ZANZIBA":
            self.assertIn('{__alert__=~".+"}', self.showing(node, text))
        # This line keeps the labels of an alert whose summary has the name.
        node.push_line("zone=a", app="shop").checked("the push")
        self.delete(node, '{customer="m"}')
        for text in "zanziba", "ZANZIBA":
            self.assertEqual(self.showing(node, text), [])
        self.await_processed(node)
        for text in "zanziba", "ZANZIBA":
            self.assertEqual(self.showing(node, text), [])
            self.until(lambda text=text: self.places(text), equals=[])
        self.assertIn('{__alert__=~".+"}', self.showing(node, "BYSTANDER"))
        self.endpoint.down = set()
        self.until(lambda: "resolved" in self.sent("late"))
        self.assertNotIn("zanziba", self.sent("late").lower())

    def test_a_waiting_page_loses_its_erased_member(self) -> None:
        node = self.start()
        self.endpoint.down = {"pager"}
        names = [f"bystander{letter}" for letter in "ab"] + ["zanzibar"]
        now = time.time_ns()
        node.push([(now, {"app": "shop"}, f"id={name[0]} who={name}") for name in names]).checked(
            "push"
        )
        self.load(node, "seen", RULES[1])
        self.until(lambda: "zanzibar" in self.sent("chat", "json"))
        self.delete(node, f'{ALL} | logfmt | id="z"')
        self.await_processed(node)
        self.endpoint.down = set()
        self.until(lambda: "Also: Seen bystanderb" in self.sent("pager"))
        self.assertNotIn("zanzibar", self.sent("pager"))
