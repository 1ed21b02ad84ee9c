"""A restricted reader gets nothing from rules that a twin server without the hidden streams lacks.

Both servers have the same random rules. For alerts, history and recorded series:

1. Every result that the reader sees is on the twin, with the same labels, value and text.
2. If a rule groups by all labels of the reader's selectors, the reader sees all its results on the
   twin, except where a stream that lacks a group's label has a field of that name and value.
3. The reader's silences apply to exactly the alerts that the reader sees.

SIGYN_TEST_SEED chooses the streams, the selectors and the rules.
"""

import json
import os
import random
import time
from typing import Any

from client import LOKI, MINUTE, SIGYN
from sharing import random_logs
from sharing.test_property import Reader
from sharing.users import SharingTest, User

SEED = int(os.environ.get("SIGYN_TEST_SEED", "1"))
NAMES = list(random_logs.VALUES)
ALL_NAMES = ", ".join(NAMES)
HISTORY = '{__alert__=~".+"}'
SAMPLES = 'last_over_time({__metric__=~".+"} | logfmt | unwrap value [1h])'
# Each stream has a weight of its own, so a value identifies the streams behind it.
WEIGHTS = "sum_over_time(SELECTOR | logfmt STAGE | unwrap weight [1h])"
STAGES = ["", "", "", '| label_format env="dev"', "| drop secret", "| label_format zone=app"]
SHAPES = [
    "FIRST",
    "sum(FIRST)",
    "sum by (NAMES) (FIRST)",
    "sum by (NAMES, user) (FIRST) > 0",
    "sum without (NAMES) (FIRST)",
    "topk(3, sum by (NAMES) (FIRST))",
    "sum by (NAMES) (topk(4, FIRST))",
    "sum by (NAMES) (FIRST) / sum by (NAMES) (SECOND)",
    "sum by (NAMES) (FIRST) / on () group_left sum(SECOND)",
    "sum by (NAMES, pod) (FIRST) / ignoring (pod) group_left sum by (NAMES) (SECOND)",
    "sum by (NAMES) (FIRST) or sum by (NAMES) (SECOND)",
    "sum by (NAMES) (FIRST) unless sum by (NAMES) (SECOND)",
    "sum by (NAMES) (FIRST) and on (app) sum by (app) (SECOND)",
    'label_replace(sum by (NAMES, pod) (FIRST), "app", "shop", "", "")',
]
Result = tuple[str, str]


def result(labels: dict[str, str], *facts: object) -> Result:
    return json.dumps(labels, sort_keys=True), json.dumps(facts)


def alerts(client: User, state: str = "firing") -> set[Result]:
    listed = [one for one in client.get(SIGYN + "alerts")["alerts"] if one.get("namespace")]
    return {
        result(alert["labels"], alert["value"], alert["annotations"])
        for alert in listed
        if alert["state"] == state
    }


def history(client: User) -> set[Result]:
    changes = [(entry.labels, json.loads(entry.line)) for entry in client.entries(HISTORY)]
    return {
        result(labels, change["state"], change["value"], change["summary"])
        for labels, change in changes
        if change["namespace"]
    }


def series(client: User) -> set[Result]:
    samples = client.get(LOKI + "query", query=SAMPLES)["data"]["result"]
    return {result(sample["metric"], sample["value"][1]) for sample in samples}


class RulePropertyTest(SharingTest):
    def setUp(self) -> None:
        super().setUp()
        self.rng = random.Random(f"{SEED} {self.id()}")
        self.streams = random_logs.streams(self.rng, 14)
        self.readers = [
            Reader(self.rng, name, self.streams) for name in ("credential", "gateway", "both")
        ]
        self.set_credentials(**{reader.name: reader.credential for reader in self.readers})
        self.settings = {"ruler__batch_send_deadline": "100ms"}
        # By pod, a field that poses as a label which its stream lacks.
        self.fields = {
            labels["pod"]: (name, random_logs.VALUES[name][0])
            for labels in self.rng.sample(self.streams, 4)
            for name in NAMES
            if name not in labels
        }

    def test_one_node(self) -> None:
        self.check([self.node(**self.settings)], self.twins())

    def test_two_nodes(self) -> None:
        twins = self.twins()
        self.check(self.cluster(2, **self.settings), twins)

    def twins(self) -> list[User]:
        return [User(self.node(one.name, **self.settings), tenant="all") for one in self.readers]

    def push(self, client: User, streams: list[dict[str, str]]) -> None:
        entries = []
        for labels in streams:
            line = f"weight={2 ** self.streams.index(labels)} user=of-{labels['pod']}"
            if field := self.fields.get(labels["pod"]):
                line += " " + "=".join(field)
            entries.append((time.time_ns() - MINUTE, labels, line))
        client.push(entries).checked("the push")

    def expression(self, shape: str) -> str:
        for operand in "FIRST", "SECOND":
            selector = random_logs.selector(self.rng, self.rng.choice(self.readers).allowed)
            weights = WEIGHTS.replace("SELECTOR", selector)
            shape = shape.replace(operand, weights.replace("STAGE", self.rng.choice(STAGES)))
        return shape.replace("NAMES", ", ".join(self.rng.sample(NAMES, self.rng.randint(2, 4))))

    def rules(self) -> list[dict[str, Any]]:
        weights = WEIGHTS.replace("SELECTOR", '{app=~".+"}').replace("STAGE", "")
        complete = f"sum by ({ALL_NAMES}) ({weights})"
        found: list[dict[str, Any]] = [{"name": "complete", "expr": complete}]
        found += [
            {"name": f"random{number}", "expr": self.expression(shape)}
            for number, shape in enumerate(SHAPES)
        ]
        for name in NAMES[:2]:
            labels = {name: random_logs.VALUES[name][0]}
            expression = f"sum by ({ALL_NAMES}, pod) ({weights})"
            found.append({"name": f"fixed_{name}", "expr": expression, "labels": labels})
        rules = []
        for rule in found:
            name = rule.pop("name")
            summary = {"summary": "{{ $labels }} {{ $value }}"}
            rules += [rule | {"alert": name, "annotations": summary}, rule | {"record": name}]
        total = {"summary": f"{{{{ query `sum({weights})` | first | value }}}}"}
        return [*rules, {"alert": "template", "expr": complete, "annotations": total}]

    def settle(self, client: User) -> None:
        """Waits until every rule has been evaluated, and its results are stored."""

        def is_settled() -> bool:
            rules = client.get(SIGYN + "alerts")["rules"]
            self.assertEqual([rule["lastError"] for rule in rules if rule["lastError"]], [])
            firing = alerts(client)
            recorded = [labels for labels, _ in firing if "template" not in labels]
            is_stored = len(history(client)) == len(firing) and len(series(client)) == len(recorded)
            return all(rule["state"] != "unknown" for rule in rules) and is_stored

        self.until(is_settled, "the results are stored")

    def has_posing_field(self, labels: str) -> bool:
        return any(json.loads(labels).get(name) == value for name, value in self.fields.values())

    def check(self, nodes: list[Any], twins: list[User]) -> None:
        admins = [User(node, tenant="all") for node in nodes]
        self.push(admins[0], self.streams)
        for reader, twin in zip(self.readers, twins, strict=True):
            self.push(twin, reader.visible)
        rules = self.rules()
        for client in admins[0], *twins:
            group = {"name": "group", "interval": "5s", "rules": rules}
            client.send("POST", LOKI + "rules/test", group).checked("the group")
        for client in *admins, *twins:
            self.settle(client)

        for reader, twin in zip(self.readers, twins, strict=True):
            context = f"seed {SEED}: {reader.own} and the header {reader.header}"
            for node in nodes:
                for read in alerts, history, series:
                    seen, possible = read(reader.client(node)), read(twin)
                    self.assertEqual(seen - possible, set(), f"{read.__name__}, {context}")
                    due = {
                        one
                        for one in possible
                        if '"complete"' in one[0] and not self.has_posing_field(one[0])
                    }
                    self.assertEqual(due - seen, set(), f"{read.__name__}, {context}")
                    self.assertLess(len(seen), len(read(admins[0])), context)
            self.check_silence(reader.client(nodes[-1]), admins[0], context)
            admins[0].flush()

    def check_silence(self, client: User, admin: User, context: str) -> None:
        seen = alerts(client)
        # A rule that the reader sees can be silenced before it has an alert.
        rules = client.get(SIGYN + "alerts")["rules"]
        is_allowed = bool(seen) or any(rule["type"] == "alert" for rule in rules)
        silence = {"matchers": '{alertname=~".+"}', "duration": "1h", "comment": "all"}
        response = client.send("POST", SIGYN + "silences", silence)
        self.assertEqual(response.status, 200 if is_allowed else 403, context)
        self.assertEqual(alerts(admin, "silenced"), seen, context)
        if is_allowed:
            identifier = json.loads(response.body)["silenceID"]
            client.send("DELETE", SIGYN + "silences/" + identifier).checked("the expiry")
