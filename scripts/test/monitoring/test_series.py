"""Recorded and pushed series, and the history of alerts."""

import json
import random
import time
from itertools import pairwise, product

from accidents import shim
from client import DAY, HOUR, LOKI, MINUTE, SECOND, SIGYN, timestamp
from manual.pages import block
from manual.test_tasks import ManualTest
from sharing.users import TOKEN_PREFIX, SharingTest, User

LINES = 'sum by (app) (count_over_time({app=~".+"}[1h]))'


def values(name, operation="last", window="5m", stages=""):
    return f'{operation}_over_time({{__metric__="{name}"}} | logfmt {stages} | unwrap value [{window}])'


def sample(at, value, name="load", **labels):
    return (at, {"__metric__": name} | labels, f"value={value}")


def entries(client, selector):
    return client.entries(selector, since="400d")


def record(client, expression):
    group = {"name": "group", "interval": "250ms", "rules": [{"record": "app:lines", "expr": expression}]}
    client.send("POST", LOKI + "rules/shop", group).checked("the rule")


def rule(client):
    return client.get("/prometheus/api/v1/rules")["data"]["groups"][0]["rules"][0]


class SeriesTest(SharingTest):
    def node(self, name="node", **settings):
        defaults = {"limits__reject_old_samples": "true", "ruler__batch_send_deadline": "100ms"}
        return super().node(name, **defaults | settings)

    def await_samples_after(self, client, moment):
        self.until(lambda: any(at > moment for at, *_ in entries(client, '{__metric__="app:lines"}')))

    def assert_evenly_recorded(self, client):
        found = entries(client, '{__metric__="app:lines"}')
        self.assertEqual({later[0] - earlier[0] for earlier, later in pairwise(found)}, {SECOND})
        self.assertEqual(found[0][1:], ({"__metric__": "app:lines", "app": "shop"}, "value=1"))

    def record_each_second(self, client):
        client.push_line("paid", app="shop").checked("the push")
        client.send("POST", LOKI + "rules/shop", {"name": "group", "interval": "1s", "rules": [{"record": "app:lines", "expr": LINES}]})
        self.await_samples_after(client, time.time_ns())

    def test_a_crash_loses_and_doubles_nothing(self):
        server = self.node()
        self.record_each_second(User(server, tenant="a"))
        self.await_samples_after(User(server, tenant="a"), time.time_ns())
        server.stop(kill=True)
        client = User(self.node(), tenant="a")
        self.await_samples_after(client, time.time_ns())
        self.assert_evenly_recorded(client)
        current = client.get("/prometheus/api/v1/query", query="app:lines")["data"]["result"]
        self.assertEqual([found["value"][1] for found in current], ["1"])
        self.assert_response(client.send("GET", "/prometheus/api/v1/query", query='x"} or {a="'), 400, "expected the name of a series")

    def test_a_failover_loses_and_doubles_nothing(self):
        nodes = self.cluster(2, cluster__dead_after="3s")
        self.record_each_second(User(nodes[0], tenant="a"))
        self.await_samples_after(User(nodes[1], tenant="a"), time.time_ns())
        owner, other = sorted(nodes, key=lambda node: -User(node).metric("sigyn_rule_evaluations_total"))
        owner.stop(kill=True)
        client = User(other, tenant="a")
        self.until(lambda: User(other).metric("sigyn_rule_evaluations_total") > 0)
        self.await_samples_after(client, time.time_ns())
        self.assert_evenly_recorded(client)

    def test_only_a_selector_with_the_label_sees_them(self):
        client, now = User(self.node(query__multi_tenant_queries_enabled="true"), tenant="a"), time.time_ns()
        log = (now, {"__metric__": "load", "app": "shop"}, "a log line")
        client.push([(now, {"app": "shop"}, "paid"), log, sample(now, 2, app="shop", zone="north")]).checked("the push")
        for _ in range(2):
            self.assertEqual(sorted(client.lines('{app="shop"}')), ["a log line", "paid"])
            self.assertEqual(client.lines('{app="shop", __metric__!="load"}'), ["paid"])
            self.assertEqual(sorted(client.lines('{__metric__="load"}')), ["a log line", "value=2"])
            self.assertNotIn("zone", client.get(LOKI + "labels")["data"])
            self.assertEqual(len(client.get(LOKI + "series")["data"]), 2)
            both = 'sum(count_over_time({app="shop"}[1h])) * 10 + sum(count_over_time({__metric__=~".+"}[1h]))'
            self.assertEqual(client.number(both), 22)
            self.assertNotIn("@internal", User(client.server).send("GET", SIGYN + "usage").text + client.send("GET", "/metrics").text)
            client.flush()
        self.assertEqual(User(client.server, tenant="b").lines('{__metric__="load"}'), [])
        self.assertEqual(entries(User(client.server, tenant="a|b"), '{__metric__="load", zone="north"}')[0][1]["__tenant_id__"], "a")

    def test_they_outlive_logs_and_their_limits(self):
        limits = {"retention__period": "24h", "retention__size_max": "8KiB", "limits__max_query_lookback": "24h"}
        server = self.node(storage__maintenance_interval="100ms", limits__required_labels="app", **limits)
        client, now = User(server, tenant="a"), time.time_ns()
        client.push([sample(now - days * DAY, days) for days in (398, 390, 2)]).checked("the samples")
        client.flush()
        rng = random.Random(1)
        client.push([(now - index, {"app": "shop"}, rng.randbytes(500).hex()) for index in range(40)]).checked("the logs")
        client.flush()
        self.until(lambda: client.lines('{app="shop"}'), equals=[])
        self.assertEqual([line for *_, line in entries(client, '{__metric__="load"}')], ["value=390", "value=2"])
        self.assertEqual(client.get(LOKI + "label/__metric__/values", since="30d")["data"], ["load"])
        self.assert_response(client.send("GET", LOKI + "query_range", query='{job="shop"}'), 400, "required matchers")

        server.stop()
        for command, data in ("backup", "node"), ("restore", "restored"):
            self.run_program("sigyn", command, self.directory / "backup", "--data", data, status=0, SIGYN_STORAGE_DISK_RESERVE="1MiB")
        self.assertEqual(len(entries(User(self.node("restored"), tenant="a"), '{__metric__="load"}')), 2)

    def test_a_move_to_a_bucket_keeps_them(self):
        server = self.node()
        User(server, tenant="a").push([sample(time.time_ns() - 100 * DAY, 1)]).checked("the push")
        server.stop()
        self.fake_aws()
        moved = {"SIGYN_STORAGE_STORE": "s3://logs/store", "SIGYN_S3_REGION": "us-east-1", "SIGYN_AUTH_ENABLED": "true",
                 "SIGYN_STORAGE_DISK_RESERVE": "1MiB"}
        self.run_program("sigyn", "move", "--data", "node", status=0, **moved)
        self.assertEqual(len(entries(User(self.serve(name="node", **moved), tenant="a"), '{__metric__="load"}')), 1)

    def test_access_by_label_and_lookback(self):
        self.set_credentials(team={"selectors": ['{team="web"}'], "max_query_lookback": "10d", "rights": ["read", "push"]})
        server, now = self.node(), time.time_ns()
        User(server, tenant="a").push(
            [sample(now, 1, team="web"), sample(now - 20 * DAY, 2, team="web"), sample(now, 3, "secret", team="data")]).checked("the push")
        team = User(server, "team")
        self.assertEqual([line for *_, line in entries(team, '{__metric__=~".+"}')], ["value=1"])
        self.assertEqual(team.get(LOKI + "label/__metric__/values")["data"], ["load"])
        self.assert_response(team.push([sample(now, 4, "secret", team="data")]), 403)

    def test_a_restricted_credential_records_only_its_own_series(self):
        self.set_credentials(team={"selectors": ['{team="web"}'], "rights": ["read", "rules"]})
        server = self.node()
        team, lines = User(server, "team"), 'count_over_time({team="web"}[1m])'
        own = f"sum by (team) ({lines})"
        for is_stored, expression, labels in [
            (True, lines, {}), (True, f"topk(3, {own} / {own} * 100)", {}), (True, f"sum({lines})", {"team": "web"}),
            (False, f"sum({lines})", {}), (False, own, {"team": "data"}), (False, f'label_replace({own}, "team", "data", "", "")', {}),
            (False, f"{own} or vector(0)", {}), (False, f"{own} / on () {own}", {}), (False, f"sum without (team) ({lines})", {}),
            (False, 'count_over_time({team="web"} | label_format team="data" [1m])', {}),
        ]:
            with self.subTest(expression):
                group = {"name": "group", "rules": [{"record": "lines", "expr": expression, "labels": labels}]}
                self.assert_response(team.send("POST", LOKI + "rules/web", group), 202)
                self.assertEqual("remote_write_only" not in team.send("GET", LOKI + "rules/web/group").text, is_stored)
        team_lines = [(time.time_ns(), {"team": "web"}, "a line")]
        User(server, tenant="a").push(team_lines).checked("the push")
        group = {"name": "group", "interval": "1s", "rules": [{"record": "lines", "expr": f"sum({lines})"}]}
        self.assert_response(team.send("POST", LOKI + "rules/web", group), 202)
        self.until(lambda: rule(team)["health"] == "err" and "remote_write_only" in rule(team)["lastError"])
        self.assertEqual(entries(User(server, tenant="a"), '{__metric__="lines"}'), [])

    def test_the_highest_revision_counts_whichever_node_has_it(self):
        clients, now, rng = [User(node, tenant="a") for node in self.cluster(2)], time.time_ns(), random.Random(3)
        # 0.5.0 has written trailing spaces.
        for revision, suffix in enumerate(["", " ", " revision=2", " revision=10"]):
            for client, hosts in zip(rng.sample(clients, 2), ("a", "b")):
                client.push([sample(now, f"{revision % 2}{suffix}", host=hosts)]).checked("the push")
            for _ in range(2):
                self.assertEqual(clients[0].number(f'sum({values("load", "sum")})'), 2 * (revision % 2))
                self.assertEqual(clients[1].number('sum(count_over_time({__metric__="load"}[5m]))'), 2)
                self.assertEqual(clients[1].number(f'count(sum by (revision) ({values("load", "last")}) or vector(0))'), 1)
                rng.choice(clients).flush()

    def test_the_latest_value_counts_and_long_charts_are_exact(self):
        client, rng = User(self.node(), tenant="a"), random.Random(2)
        end = time.time_ns() // HOUR * HOUR
        expected, unused = {}, iter(rng.sample(range(1000), 1000))
        for _ in range(6):
            times = [end - rng.randrange(26, 30) * HOUR - rng.choice([0, 1, 5 * MINUTE - 1, 5 * MINUTE, 7 * MINUTE]) for _ in range(12)]
            batch = [sample(at, next(unused), host=rng.choice("ab")) for at in times]
            client.push(batch).checked("the push")
            expected |= {(at, labels["host"]): line for at, labels, line in batch}
            if rng.random() < 0.6:
                client.flush()
            found = entries(client, '{__metric__="load"}')
            self.assertCountEqual([((at, labels["host"]), line) for at, labels, line in found], expected.items())
            numbers = [int(line[6:]) for line in expected.values()]
            self.assertEqual(client.number(values("load", "sum", "2d")), sum(numbers))
            self.assertEqual(client.number(values("load", "sum", "2d", "| value > 500")), sum(number for number in numbers if number > 500))
        client.push([(end - hours * HOUR, {"__metric__": "load", "value": "3"}, "value=8") for hours in range(7)]).checked("the push")
        read = []
        for window, step in ("5m", "6h"), ("5m", "1h"), ("6m", "1h"):
            form = {"query": values("load", "sum", window), "start": end - 365 * DAY, "end": end, "step": step}
            fast, plain = (client.get(LOKI + "query_range", headers={"X-Sigyn-Plain": is_plain}, **form)["data"] for is_plain in "01")
            self.assertTrue(plain["result"])
            self.assertEqual(fast["result"], plain["result"])
            read.append(fast["stats"]["summary"]["totalLinesProcessed"])
        self.assertTrue(read[0] < read[1] < read[2], read)

    def test_a_series_ends_when_its_rule_stops_returning_it(self):
        client = User(self.node(), tenant="a")
        record(client, 'label_replace(vector(3), "pod", "old", "", "")')
        total = f'sum({values("app:lines")})'
        self.until(lambda: client.number(total), equals=3)
        record(client, 'label_replace(vector(4), "pod", "new", "", "")')
        self.until(lambda: client.number(total), equals=4)
        self.assertEqual(client.number(f'sum({values("app:lines", "min")})'), 7)
        self.assertEqual({line for *_, line in entries(client, '{__metric__="app:lines"}')}, {"value=3", "value=4"})
        client.send("DELETE", LOKI + "rules/shop").checked("the removal")
        self.until(lambda: client.number(total), equals=0)

    def test_ends_and_revisions_equal_a_model_in_both_modes(self):
        client, rng = User(self.node(), tenant="a"), random.Random(4)
        start = time.time_ns() // HOUR * HOUR - 3 * HOUR
        model = {(pod, minute): rng.choice([None, rng.randrange(99)]) for pod in "abc" for minute in range(120) if rng.random() < 0.4}

        def line(value):
            return ("sigyn_end=-1e308" if value is None else f"value={value}") + rng.choice(["", " revision=7"])

        lines = [(start + minute * MINUTE, {"__metric__": "load", "pod": pod}, line(value)) for (pod, minute), value in model.items()]
        client.push(lines).checked("the push")
        windows = {(pod, step): [model[pod, minute] for minute in range(step - 4, step + 1) if (pod, minute) in model]
                   for pod in "abc" for step in range(121)}
        samples = {key: [value for value in window if value is not None] for key, window in windows.items()}
        latest = {key: window[-1] for key, window in windows.items() if window and window[-1] is not None}
        expected = {
            values("load"): latest,
            values("load", stages="value"): latest,
            values("load", "sum"): {key: sum(found) for key, found in samples.items() if found},
            'count_over_time({__metric__="load"}[5m])': {key: len(found) for key, found in samples.items() if found},
        }
        for _ in range(2):
            for (query, points), is_plain in product(expected.items(), "01"):
                form = {"query": query, "start": start, "end": start + 2 * HOUR, "step": "1m"}
                result = client.get(LOKI + "query_range", headers={"X-Sigyn-Plain": is_plain}, **form)["data"]["result"]
                self.assertEqual([set(series["metric"]) for series in result], [{"__metric__", "pod"}] * 3)
                self.assertEqual({(series["metric"]["pod"], (at - start // SECOND) // 60): int(value)
                                  for series in result for at, value in series["values"]}, points, query)
            client.flush()

    def test_series_of_different_names_match(self):
        client, now = User(self.node(), tenant="a"), time.time_ns()
        client.push([sample(now, 2, "errors", pod="a"), sample(now, 8, "requests", pod="a"), sample(now, 5, "requests", pod="b")])
        errors, requests = values("errors"), values("requests")
        both = values("errors").replace('="errors"', '=~"errors|requests"')
        for query, expected in [(f"{errors} / {requests}", 0.25), (f"({errors} + {requests}) / {errors} > 1", 5),
                                (f"{requests} unless {errors}", 5), (f"{errors} or {requests}", 15), (f"{both} / {both}", 3)]:
            self.assertEqual(client.number(query), expected, query)

    def test_every_route_exempts_them_from_the_query_length(self):
        client = User(self.node(limits__max_query_length="30d1h"), tenant="a")
        client.push([sample(time.time_ns(), 1)]).checked("the push")
        routes = [LOKI + name for name in ("query_range", "detected_fields", "patterns", "index/volume")]
        for path in [*routes, SIGYN + "export", SIGYN + "patterns", LOKI + "compare", "/api/prom/query"]:
            for selector, status in ('{__metric__="load"}', 200), ('{app="shop"}', 400):
                self.assertEqual(client.send("GET", path, query=selector, since="90d", step="1d").status, status, path)

    def test_the_limit_shows_in_the_response_and_the_health(self):
        client, now = User(self.node(series__count_max=2), tenant="a"), time.time_ns()
        self.assert_response(client.push([sample(now, 1, host=host) for host in "abc"]), 400, "series.count_max")
        self.assertEqual(len(entries(client, '{__metric__="load"}')), 2)
        client.server.stop()
        client = User(self.node(series__count_max=2), tenant="a")
        client.push([sample(now + 1, 1, host="a")]).checked("a known series")
        record(client, "vector(1)")
        self.until(lambda: "series.count_max" in rule(client)["lastError"] and rule(client)["health"], equals="err")

    def test_a_full_disk_shows_in_the_health_and_leaves_no_gap(self):
        disk = shim.Shim(shim.build(self.directory), self.directory / "control", self.directory / "node")
        self.environment |= disk.environment
        client = User(self.node(), tenant="a")
        self.record_each_second(client)
        disk.fill_disk()
        self.until(lambda: "cannot store the series" in rule(client)["lastError"])
        disk.enlarge_disk()
        self.until(lambda: rule(client)["health"], equals="ok")
        self.await_samples_after(client, time.time_ns())
        self.assert_evenly_recorded(client)

    def test_a_notification_and_a_crash_on_a_full_disk_leave_no_gap(self):
        disk = shim.Shim(shim.build(self.directory), self.directory / "control", self.directory / "node")
        self.environment |= disk.environment
        client = User(self.node(), tenant="a")
        self.record_each_second(client)
        client.set_group("alerts", LINES + " > 0", **{"for": "4s"}).checked("the rule")
        disk.fill_disk()
        self.until(lambda: "firing" in client.send("GET", "/prometheus/api/v1/alerts").text)
        evaluations = User(client.server).metric("sigyn_rule_evaluations_total")
        self.until(lambda: User(client.server).metric("sigyn_rule_evaluations_total") > evaluations + 2)
        client.server.stop(kill=True)
        disk.enlarge_disk()
        client = User(self.node(), tenant="a")
        self.await_samples_after(client, time.time_ns())
        self.assert_evenly_recorded(client)

    def test_a_delete_request_erases_them(self):
        server, hour = self.node(deletes__cancel_period="1h"), time.time_ns() // HOUR * HOUR
        client = User(server, tenant="a")
        client.push([sample(hour, 1, customer=name) for name in ("x", "y")]).checked("the push")
        request = {"query": '{__metric__=~".+", customer="x"}', "start": 0, "end": hour + 1}

        def customers():
            chart = client.get(LOKI + "query_range", query=values("load"), start=hour - HOUR, end=hour, step="1h")["data"]["result"]
            streams = [labels for _, labels, _ in entries(client, '{__metric__="load"}')] + [one["metric"] for one in chart]
            return [labels["customer"] for labels in streams]

        client.send("POST", SIGYN + "delete", **request).checked("the request")
        self.assertEqual(customers(), ["y", "y"])
        [listed] = client.get(LOKI + "delete")
        client.send("DELETE", LOKI + "delete", request_id=listed["request_id"]).checked("the cancellation")
        self.assertEqual(sorted(customers()), ["x", "x", "y", "y"])
        client.send("POST", SIGYN + "delete", **request).checked("the request")
        server.stop()
        client = User(self.node(deletes__cancel_period="0s", storage__maintenance_interval="100ms"), tenant="a")
        self.until(lambda: [one["status"] for one in client.get(LOKI + "delete")], equals=["processed"])
        self.assertEqual(customers(), ["y", "y"])

    def test_backfill_equals_the_rule_and_can_be_repeated(self):
        server, now = self.node(), time.time_ns()
        client = User(server, tenant="a")
        client.push([(now - index * 7 * SECOND, {"app": "shop"}, "paid") for index in range(1200)]).checked("the logs")
        expression = 'sum by (app) (count_over_time({app="shop"}[1m]))'
        rules = [{"record": "app:lines", "expr": expression, "labels": {"team": "web"}},
                 {"record": "twice", "expr": values("app:lines") + " * 2"},
                 {"record": "off", "expr": expression, "labels": {"sigyn_paused": "true"}}]
        path = self.write("shop.yaml", {"groups": [{"name": "group", "interval": "1m", "rules": rules}]})

        def backfill(hours, *flags):
            times = [timestamp(now // SECOND * SECOND - ago * HOUR) for ago in (hours, 0)]
            done = self.run_program("logq", "rules", "backfill", path, "--from", times[0], "--to", times[1], *flags, status=0,
                                    LOKI_ADDR=server.url, LOKI_ORG_ID="a", LOKI_BEARER_TOKEN=TOKEN_PREFIX + "admin")
            return [line.split() for line in done.stdout.splitlines()[1:]]

        self.assertEqual(backfill(1), [["app:lines", "60", "0"], ["twice", "60", "0"]])
        self.assertEqual(backfill(2), [["app:lines", "60", "60"], ["twice", "60", "60"]])
        found, doubled = entries(client, '{__metric__="app:lines"}'), entries(client, '{__metric__="twice"}')
        self.assertEqual((len(found), found[0][1]), (120, {"__metric__": "app:lines", "app": "shop", "team": "web"}))
        for (at, _, line), (_, _, twice) in list(zip(found, doubled))[::17]:
            count = int(client.get(LOKI + "query", query=expression, time=at)["data"]["result"][0]["value"][1])
            self.assertEqual((line, twice), (f"value={count}", f"value={2 * count}"))
        before = client.number(values("twice", "sum", "3h"))
        client.push([(now - 30 * MINUTE, {"app": "shop"}, "a late line")]).checked("the push")
        self.assertEqual(backfill(1, "--replace"), [["app:lines", "0", "60"], ["twice", "0", "60"]])
        self.assertEqual(client.number(values("twice", "sum", "3h")), before + 2)

    def test_a_rule_alerts_on_a_series_and_its_history_is_stored(self):
        client = User(self.node(), tenant="a")
        client.set_group("shop", values("load") + " > 5", annotations={"summary": 'load is "{{ $value }}"'}).checked("the rule")

        def history():
            return [json.loads(line) for *_, line in entries(client, '{__alert__="Seen", host="a"}')]

        for count, value in enumerate([9, 1, 7], start=1):
            client.push([sample(time.time_ns(), value, host="a")]).checked("the push")
            self.until(lambda: len(history()), equals=count)
        client.send("DELETE", LOKI + "rules/shop").checked("the removal")
        self.until(lambda: [line["state"] for line in history()], equals=["firing", "resolved"] * 2)
        first = history()[0]
        self.assertEqual(first, {"state": "firing", "namespace": "shop", "group": "group", "value": 9, "active_at": first["active_at"],
                                 "summary": 'load is "9"', "incident": first["incident"], "rule": first["rule"]})
        self.assertEqual(len(entries(client, '{__metric__=~".+"}')), 3)


class GuideTest(ManualTest):
    def test_the_examples_of_the_guide(self):
        page = "how-to/record-series.md"
        self.start()
        self.client.push([(time.time_ns() - 10 * MINUTE, {"service": "checkout"}, "paid", {})]).checked("the push")
        self.write("orders.yaml", block(page, "yaml", "record:"))
        self.assertIn('1  {__metric__="service:lines:1m", service="checkout"}', self.shell(block(page, "sh")))
        self.write("rds.yaml", block(page, "yaml", "alert:"))
        self.write("logship.yaml", block(page, "yaml", "sources:"))
        self.assertIn("18 CloudWatch metrics", self.shell("logq rules check --strict rds.yaml; logship check"))
