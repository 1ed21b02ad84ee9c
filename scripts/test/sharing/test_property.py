"""On every route, a restricted reader gets what an unrestricted one gets from a store with only the visible streams.

That store is another server, with the same flushes. SIGYN_TEST_SEED chooses the store, the policies and the queries.
"""

import json
import os
import random
import time

from client import HOUR, LOKI, MINUTE, SECOND, SIGYN
from load import soak_routes
from parameters import HAS_ALL_SEEDS
from sharing import random_logs
from sharing.users import EVERYTHING, SharingTest, User, policy_header

SEED = int(os.environ.get("SIGYN_TEST_SEED", "1"))
SPAN = 3 * HOUR
UNQUERIED = SIGYN + "usage/unqueried"

# For each route that reads streams: the parameter of the query and its kind, and a choice of names for the `*`.
PREVIEW = SIGYN + "ingest_rules/preview"
LABELS = ["app", "pod", "secret", "zone"]
COMPARED = {
    LOKI + "query_range": ("query", "any"),
    LOKI + "query": ("query", "metric"),
    "/api/prom/query": ("query", "log"),
    LOKI + "labels": ("query", "optional"),
    LOKI + "label": ("query", "optional"),
    "/api/prom/label": ("query", "optional"),
    LOKI + "label/*/values": ("query", "optional", LABELS),
    "/api/prom/label/*/values": ("query", "optional", LABELS),
    LOKI + "series": ("match[]", "optional"),
    "/api/prom/series": ("match[]", "selector"),
    LOKI + "index/stats": ("query", "selector"),
    LOKI + "index/volume": ("query", "selector"),
    LOKI + "index/volume_range": ("query", "selector"),
    LOKI + "detected_labels": ("query", "optional"),
    LOKI + "detected_fields": ("query", "log"),
    LOKI + "detected_field/*/values": ("query", "log", ["user", "trace", "status"]),
    LOKI + "patterns": ("query", "selector"),
    SIGYN + "patterns": ("query", "log"),
    LOKI + "compare": ("query", "log"),
    SIGYN + "export": ("query", "log"),
    SIGYN + "errors": ("query", "log"),
    SIGYN + "counts": ("query", "log"),
    SIGYN + "stats": ("query", "stats"),
    SIGYN + "backtest": ("group", "group"),
    SIGYN + "delete/count": ("query", "log"),
    SIGYN + "usage": ("by", "label"),
    SIGYN + "usage/patterns": ("by", "label"),
    UNQUERIED: ("by", "label"),
    PREVIEW: ("selector", "selector"),
}
TAILS = [LOKI + "tail", "/api/prom/tail"]
# They show what others have set up, or nothing of a tenant. No name of a hidden stream may appear in them.
SEARCHED = [
    LOKI + "delete",
    SIGYN + "errors/group",
    SIGYN + "errors/occurrence",
    SIGYN + "redact/preview",
    SIGYN + "ingest_rules/by_age",
    LOKI + "rules",
    LOKI + "rules/*",
    LOKI + "rules/*/*",
    "/api/prom/rules",
    "/api/prom/rules/*",
    "/api/prom/rules/*/*",
    "/prometheus/api/v1/rules",
    "/prometheus/api/v1/alerts",
    "/prometheus/api/v1/query",
    SIGYN + "alerts",
    SIGYN + "alerts/cause",
    SIGYN + "alerts/count",
    SIGYN + "incidents",
    SIGYN + "incidents/*",
    SIGYN + "rules/blindness",
    SIGYN + "receivers/route",
    SIGYN + "silences",
    SIGYN + "searches",
    SIGYN + "dashboards",
    SIGYN + "translate",
    SIGYN + "receivers",
    SIGYN + "queries",
    SIGYN + "rejections",
    SIGYN + "services",
    SIGYN + "services/health",
    SIGYN + "services/deployments",
    SIGYN + "agents",
    SIGYN + "pending_destruction",
    SIGYN + "session",
    SIGYN + "sign-on",
    SIGYN + "setup",
    LOKI + "format_query",
    LOKI + "drilldown-limits",
    SIGYN + "recommended_rules",
    SIGYN + "errors/notifications",
    LOKI + "status/buildinfo",
    LOKI + "cache/generation_numbers",
    "/config/tenant/v1/limits",
    "/",
    "/ui/*",
    "/ui/*/*",
    "/explore",
    "/ready",
    "/metrics",
]
FORBIDDEN = [
    "/config",
    "/flush",
    "/services",
    "/log_level",
    "/memberlist",
    SIGYN + "admin/receivers",
    SIGYN + "volume_settings",
    SIGYN + "users",
    SIGYN + "tokens",
    "/ring",
    "/distributor/ring",
    "/ingester/ring",
    "/compactor/ring",
    "/ruler/ring",
    "/scheduler/ring",
    "/indexgateway/ring",
]
# They return no data: test_access and test_activity check their effects.
CHANGING = [
    SIGYN + "errors/resolution",
    SIGYN + "errors/mute",
    *(SIGYN + path for path in ("errors/seen", "retention", "ingest_rules", "ingest_rules/applied/*")),
    LOKI + "push",
    "/api/prom/push",
    "/otlp/v1/logs",
    SIGYN + "push",
    SIGYN + "agent_report",
    SIGYN + "agents/*",
    *("/elasticsearch" + path for path in ("", "/", "/_bulk", "/*/_bulk", "/*", "/*/*", "/*/*/*")),
    *("/elasticsearch" + path for path in ("/_bulk/", "/*/_bulk/", "/*/*/_bulk", "/*/_doc", "/*/_doc/", "/*/_doc/*", "/*/_create/*")),
    SIGYN + "delete",
    SIGYN + "redact",
    SIGYN + "alerts/rule",
    SIGYN + "silences/*",
    SIGYN + "searches/*",
    SIGYN + "dashboards/*",
    SIGYN + "receivers/*/test",
    SIGYN + "admin/receivers/*",
    SIGYN + "admin/receivers/*/test",
    *(SIGYN + path for path in ("users/*", "users/*/reset", "users/*/sessions", "tokens/*", "tokens/*/rotate", "password")),
    *(SIGYN + path for path in ("users/*/disable", "users/*/enable", "tokens/*/previous")),
    SIGYN + "queries/*",
    *(SIGYN + "sign-on/" + step for step in ("authorize", "device", "token", "sign-out")),
]
# What a request cost or when it ran, and figures that depend on how streams share blocks.
VARYING = {"stats", "cost", "plan", "seconds", "chunks", "tenants", "storedBytes", "share", "lastQueried", "trackedSince"}


def comparable(value, key=""):
    if isinstance(value, dict):
        # The status line of an export has the bytes that were read.
        varying = VARYING | ({"bytes"} if "seconds" in value else set())
        return {name: comparable(member, name) for name, member in value.items() if name not in varying}
    if isinstance(value, list):
        members = [comparable(member) for member in value]
        # These are ordered by their estimated stored bytes.
        return sorted(members, key=json.dumps) if key in ("rows", "services") else members
    return value


def content(response):
    if not response.is_success:
        return response.status, response.text
    return response.status, [comparable(json.loads(line)) for line in response.text.splitlines()]


class Reader:
    """A policy, given in a credential, in the header, or partly in each."""

    def __init__(self, rng, name, streams):
        self.name, self.visible, self.reference = name, [], None
        while not 0 < len(self.visible) < len(streams):
            self.own = random_logs.policy(rng) if name != "gateway" else None
            self.header = random_logs.policy(rng) if name != "credential" else None
            self.visible = [labels for labels in streams if self.sees(labels)]
        self.hidden_pods = [labels["pod"] for labels in streams if labels not in self.visible]
        self.allowed = self.header or self.own

    def sees(self, labels):
        return all(any(random_logs.matches(selector, labels) for selector in policy) for policy in (self.own, self.header) if policy)

    @property
    def credential(self):
        return {"rights": ["admin"], "tenants": ["all"]} | ({"selectors": list(map(random_logs.text, self.own))} if self.own else {})

    def client(self, node):
        return User(node, self.name, "all", policy_header("all", map(random_logs.text, self.header)) if self.header else {})


class PropertyTest(SharingTest):
    def setUp(self):
        super().setUp()
        self.rng = random.Random(f"{SEED} {self.id()}")
        self.end = time.time_ns() // MINUTE * MINUTE - MINUTE
        self.streams = random_logs.streams(self.rng, 14)
        self.readers = [Reader(self.rng, name, self.streams) for name in ("credential", "gateway", "both")]
        self.set_credentials(**{reader.name: reader.credential for reader in self.readers})
        self.with_data = set()

    def test_every_route_has_a_case(self):
        """A unit test of the server compares the soak test's requests with the route table."""
        cases = [*COMPARED, *TAILS, *SEARCHED, *FORBIDDEN, *CHANGING]
        self.assertCountEqual(cases, {request.route for request in soak_routes.requests()})

    def start_references(self):
        for reader in self.readers:
            reader.reference = User(self.node(reader.name, storage__maintenance_interval="1h"), tenant="all")

    def test_one_node(self):
        self.start_references()
        self.check([self.node(storage__maintenance_interval="1h")])

    def test_three_nodes(self):
        self.start_references()
        nodes = self.cluster(3, storage__maintenance_interval="1h")
        self.check(nodes)
        self.assertGreater(sum(User(node).metric('sigyn_query_shares_total{result="on_peer"}') for node in nodes), 0)

    def check(self, nodes):
        for part in range(4):
            for node in nodes:
                self.push(node, self.end - SPAN + part * SPAN // 4, SPAN // 4, 450 // len(nodes))
            if part < 3:
                for client in [User(nodes[0]), *(reader.reference for reader in self.readers)]:
                    client.flush()
        # Later, the other readers will have queried streams that a reference has not.
        for reader in self.readers:
            self.compare(UNQUERIED, reader, nodes[-1])
        # A cluster reads policies as one node does, so one reader before the deletion and another after it suffice there.
        turns = [self.readers] * 2 if len(nodes) == 1 or HAS_ALL_SEEDS else [self.readers[:1], self.readers[-1:]]
        for has_deletes, readers in zip((False, True), turns):
            if has_deletes:
                self.delete_some_lines(nodes[0])
            for reader in readers:
                for route in [*(route for route in COMPARED if route != UNQUERIED), *[LOKI + "query_range"] * 5]:
                    self.compare(route, reader, self.rng.choice(nodes))
        for route in sorted(set(COMPARED) - self.with_data) * 5:
            for reader in self.readers:
                self.compare(route, reader, nodes[0])
        self.assertEqual(set(COMPARED) - self.with_data, set(), "these routes have returned nothing that a policy hides")
        self.check_tails(nodes)
        self.check_other_routes(nodes[-1])

    def push(self, node, start, span, count):
        entries = [random_logs.entry(self.rng, self.rng.choice(self.streams), start + self.rng.randrange(span)) for _ in range(count)]
        User(node, tenant="all").push(entries).checked("the push")
        for reader in self.readers:
            if visible := [entry for entry in entries if reader.sees(entry[1])]:
                reader.reference.push(visible).checked("the push")

    def delete_some_lines(self, node):
        for client in [User(node, tenant="all"), *(reader.reference for reader in self.readers)]:
            response = client.send("POST", SIGYN + "delete", query=EVERYTHING + ' |= "u3"', start=0, end=self.end - HOUR)
            response.checked("the delete request")

    def request(self, route, reader):
        rng, (parameter, kind, *names) = self.rng, COMPARED[route]
        log, metric = random_logs.log_query(rng, reader.allowed), random_logs.metric_query(rng, reader.allowed)
        selector = random_logs.selector(rng, reader.allowed)
        group = json.dumps({"name": "g", "interval": "5m", "rules": [{"alert": "A", "expr": metric}]})
        query = {
            "any": rng.choice([log, metric]),
            "metric": metric,
            "log": log,
            "stats": log + " | stats count(), max(status), count_distinct(user) by app, pod",
            "selector": selector,
            "group": group,
            "optional": rng.choice([selector, ""]),
            "label": rng.choice(["pod", "app"]),
        }[kind]
        end = self.end - rng.choice([0, rng.randrange(HOUR)])
        parameters = {
            "start": end - rng.choice([2 * SPAN, rng.randrange(HOUR, SPAN)]),
            "end": end,
            "time": end,
            "step": "300",
            "direction": rng.choice(["forward", "backward"]),
            "limit": rng.choice([7, 100]),
            "services": 100,
        }
        if self.cloud and route == LOKI + "index/stats":
            # Part of a range is prorated for each segment, and three nodes write other segments than one.
            parameters |= {"start": self.end - SPAN, "end": self.end}
        if route == PREVIEW:
            parameters["action"] = "drop"
        if kind == "label":
            parameters["limit"] = 100
        if "volume" in route:
            parameters["targetLabels"] = rng.choice(["", "pod", "env"])
        return route.replace("*", rng.choice(names[0]) if names else ""), parameters | ({parameter: query} if query else {})

    def compare(self, route, reader, node):
        path, parameters = self.request(route, reader)
        headers = self.rng.choice([{}, {}, {"X-Sigyn-Explain": "1"}, {"X-Sigyn-Plain": "1"}])
        context = f"seed {SEED}: {path} {parameters} {headers} with {reader.own} and the header {reader.header}"
        unrestricted = User(node, tenant="all")
        # The caches are filled with everything before, and must be as complete afterwards.
        before = unrestricted.send("GET", path, headers=headers, **parameters)
        expected = content(reader.reference.send("GET", path, headers=headers, **parameters))
        self.assertIn(expected[0], (200, 400), f"{context}: {expected}")
        for _ in range(2):
            response = reader.client(node).send("GET", path, headers=headers, **parameters)
            self.assertEqual(content(response), expected, context)
            self.assert_hides(reader, response, context)
        self.assertEqual(content(unrestricted.send("GET", path, headers=headers, **parameters)), content(before), context)
        if content(before) != expected:
            self.with_data.add(route)

    def assert_hides(self, reader, response, context):
        self.assertEqual([pod for pod in reader.hidden_pods if pod in response.text], [], context)

    def check_tails(self, nodes):
        pairs = []
        for reader in self.readers:
            path, node = self.rng.choice(TAILS), self.rng.choice(nodes)
            parameters = {"query": EVERYTHING + ' != "u1"', "start": self.end - SPAN, "limit": 25}
            pairs.append([client.tail(path, **parameters) for client in (reader.client(node), reader.reference)])
            for tail in pairs[-1]:
                self.addCleanup(tail.close)
                self.until(lambda tail=tail: tail.lines().total(), equals=25)
        for node in nodes:
            self.push(node, time.time_ns() - SECOND, SECOND, 60)
        for reader, (restricted, reference) in zip(self.readers, pairs, strict=True):
            live = reader.reference.lines(EVERYTHING + ' != "u1"', since=f"{(time.time_ns() - self.end) // 10**6}ms")
            self.until(lambda tail=reference: tail.lines().total(), equals=25 + len(live))
            self.until(restricted.lines, equals=reference.lines())

    def check_other_routes(self, node):
        admin = User(node, tenant="all")
        admin.set_group("x", f"sum by (pod) (count_over_time({EVERYTHING}[4h]))").checked("the rule")
        for pod in {reader.hidden_pods[0] for reader in self.readers}:
            selector = f'{{pod="{pod}"}}'
            admin.set_group(pod, f"count_over_time({selector}[4h])").checked("the rule")
            admin.send("POST", SIGYN + "silences", {"matchers": selector, "duration": "1h", "comment": "c"}).checked("the silence")
            admin.send("POST", SIGYN + "searches", {"name": selector, "query": selector}).checked("the saved search")
            admin.send("POST", SIGYN + "delete", query=selector, start=0, end=1).checked("the delete request")
        self.until(lambda: {alert.get("pod") for alert in admin.alerts()} >= {labels["pod"] for labels in self.streams})
        for reader in self.readers:
            for route in SEARCHED:
                path = route.replace("*", reader.hidden_pods[0], 1).replace("*", "group")
                response = reader.client(node).send("GET", path)
                self.assertLess(response.status, 500, path)
                self.assert_hides(reader, response, path)
            for route in FORBIDDEN:
                self.assert_response(reader.client(node).send("POST" if route == "/flush" else "GET", route), 403)
