"""Limits on queries and pushes, usage, quotas and size limits."""

import json
import random
import time
import urllib.error
import urllib.request

from client import DAY, HOUR, LOKI, SECOND, SIGYN, avoid_midnight
from sharing.users import EVERYTHING, SharingTest, User


class LimitsTest(SharingTest):
    def test_blocked_queries(self):
        self.set_overrides(
            a={
                "blocked_queries": [
                    {"pattern": 'sum(rate({env="prod"}[1m]))'},
                    {"pattern": ".*costly.*", "regex": True, "types": "filter"},
                    {"types": "limited", "tags": {"source": "robot"}},
                ]
            }
        )
        server = self.node()
        client, robot = User(server, tenant="a"), User(server, tenant="a", headers={"X-Query-Tags": "Source=Robot,feature=x"})
        client.push_line("line", app="x").checked("the push")
        for sender, query, status in [
            (client, 'sum(rate({env="prod"}[1m]))', 400),
            (client, "sum( rate({env=`prod`} [60s]) )", 400),
            (client, 'rate({env="prod"}[1m])', 200),
            (client, '{app="x"} |= "costly"', 400),
            (client, '{app="costly"}', 200),
            (robot, '{app="x"}', 400),
            (robot, '{app="x"} |= "y"', 200),
            (User(server, tenant="b"), '{app="x"} |= "costly"', 200),
        ]:
            self.assert_response(
                sender.send("GET", LOKI + "query_range", query=query), status, "blocked by policy" if status == 400 else ""
            )
        self.assert_response(client.send("GET", SIGYN + "export", query='{app="x"} |= "costly"'), 400, "blocked by policy")
        self.assertEqual(client.metric('sigyn_tenant_queries_blocked_total{tenant="a"}'), 5)
        # The audit log has the hash with which to block a query.
        client.lines('{app="by-hash"}')
        self.set_overrides(a={"blocked_queries": [{"hash": client.audit('|= "by-hash"')[0]["query_hash"]}]})
        self.until(lambda: client.send("GET", LOKI + "query_range", query='{app="by-hash"}').status, equals=400)

    def test_required_labels_and_their_minimum_number(self):
        self.set_overrides(a={"required_labels": ["env"], "minimum_labels_number": 2})
        client = User(self.node(), tenant="a")
        for selector, status, text in [
            ('{app="x", pod="y"}', 400, "missing required matchers [env]"),
            ('{env="x"}', 400, "less label matchers"),
            ('{env="x", app="y"}', 200, ""),
        ]:
            self.assert_response(client.send("GET", LOKI + "query_range", query=selector), status, text)
            self.assert_response(client.send("GET", SIGYN + "export", query=selector), status, text)
            self.assert_response(
                client.send("GET", LOKI + "query", query=f'rate({{env="a", b="c"}}[1m]) / rate({selector}[1m])'), status, text
            )

    def test_enforced_labels_and_the_stream_limit(self):
        self.set_overrides(a={"enforced_labels": ["team"], "max_streams_per_user": 1})
        client, now = User(self.node(), tenant="a"), time.time_ns() - SECOND
        response = client.push([(now, {"app": "x", "team": "t"}, "kept"), (now, {"app": "x"}, "rejected")])
        self.assert_response(response, 400, "missing required labels team")
        self.assert_response(client.push_line("second stream", app="y", team="t"), 429)
        self.assertEqual(client.lines(), ["kept"])

    def test_queries_and_deletes_can_be_disabled(self):
        self.set_overrides(a={"max_query_parallelism": 0}, b={"deletion_mode": "disabled"}, c={"max_concurrent_tail_requests": 1})
        server = self.node()
        self.assert_response(User(server, tenant="a").send("GET", LOKI + "labels"), 400, "querying is disabled")
        self.assert_response(
            User(server, tenant="b").send("POST", SIGYN + "delete", query=EVERYTHING, start=0, end=1), 403, "deletion_mode"
        )
        self.addCleanup(User(server, tenant="c").tail(query=EVERYTHING).close)
        with self.assertRaisesRegex(OSError, "429"):
            User(server, tenant="c").tail(query=EVERYTHING)

    def test_filter_only_hides_lines_without_erasing_them(self):
        self.set_overrides(a={"deletion_mode": "filter-only"})
        server = self.node(deletes__cancel_period="0s", storage__maintenance_interval="100ms")
        hiding, erasing = User(server, tenant="a"), User(server, tenant="b")
        for client in (hiding, erasing):
            client.push_line("line", app="x").checked("the push")
            client.send("POST", SIGYN + "delete", query=EVERYTHING, start=0, end=time.time_ns()).checked("the delete request")
        self.until(lambda: erasing.get(LOKI + "delete")[0]["status"], equals="processed")
        self.assertEqual(hiding.lines(), [])
        self.assert_response(hiding.send("DELETE", LOKI + "delete", request_id=hiding.get(LOKI + "delete")[0]["request_id"]), 204)
        self.assertEqual(hiding.lines(), ["line"])


class UsageTest(SharingTest):
    def setUp(self):
        super().setUp()
        avoid_midnight()

    def test_usage_adds_up_and_reads_no_lines(self):
        self.set_credentials(team={})
        (server,) = self.cluster(
            1, s3__cache_size=0, audit__enabled="false", storage__maintenance_interval="1h", limits__discover_log_levels="false"
        )
        rng, today, pushed = random.Random(1), time.time_ns() // DAY * DAY, {}
        for tenant, day, app in [(tenant, day, app) for tenant in "ab" for day in (0, 1, 29) for app in ("shop", "auth")]:
            lines = [rng.randbytes(500 if app == "shop" else 50).hex() for _ in range(rng.randrange(300, 400))]
            User(server, tenant=tenant).push(
                [(today - day * DAY + index, {"app": app}, line) for index, line in enumerate(lines)]
            ).checked("the push")
            pushed[tenant, app, day] = len(lines), sum(map(len, lines))
        unflushed = User(server).get(SIGYN + "usage", by="app")
        User(server).flush()
        server.stop()
        # With a corrupt block in every object, whatever reads lines fails.
        for name, data in self.cloud.objects.items():
            if "/segments/" in name:
                self.cloud.objects[name] = data[:10_000] + bytes(100) + data[10_100:]
        server = self.node("node-0", s3__cache_size=0, audit__enabled="false", storage__maintenance_interval="1h")
        admin = User(server)
        usage = admin.get(SIGYN + "usage", by="app")
        for response in (unflushed, usage):
            found = {
                (row["tenant"], row["value"], 29 - index): (lines, row["bytesPerDay"][index])
                for row in response["rows"]
                for index, lines in enumerate(row["linesPerDay"])
                if lines
            }
            self.assertEqual(found, pushed)
        stored = sum(len(data) for name, data in self.cloud.objects.items() if "/segments/" in name)
        self.assertEqual((sum(row["storedBytes"] for row in usage["rows"]), usage["total"]["storedBytes"]), (stored, stored))
        self.assertEqual([row["value"] for row in usage["rows"]], ["shop", "shop", "auth", "auth"])
        self.assert_response(User(server, tenant="a").send("GET", LOKI + "query_range", query=EVERYTHING, since="30d", limit=5000), 500)
        self.assertEqual({row["tenant"] for row in User(server, "team").get(SIGYN + "usage")["rows"]}, {"a"})
        self.assert_response(User(server, "team", "b").send("GET", SIGYN + "usage"), 403)
        self.assert_response(admin.send("GET", SIGYN + "usage", by='a="b",c'), 400)

    def test_unflushed_entries_count_on_their_day(self):
        client, midnight = User(self.node(limits__discover_log_levels="false"), tenant="a"), time.time_ns() // DAY * DAY
        entries = [(midnight + index, {"app": "x"}, f"{index + 5000:01000}") for index in range(-3000, 2000)]
        client.push(entries).checked("the push")

        def days():
            (row,) = client.get(SIGYN + "usage")["rows"]
            return row["linesPerDay"][-2:], row["bytesPerDay"][-2:]

        self.assertEqual(days(), ([3000, 2000], [3_000_000, 2_000_000]))
        client.flush()
        self.assertEqual(days(), ([3000, 2000], [3_000_000, 2_000_000]))

    def test_patterns_and_unqueried_services(self):
        server, rng, now = self.node(), random.Random(1), time.time_ns() - SECOND
        client = User(server, tenant="a")
        lines = [f"health check from {rng.randrange(10**9)} passed in {rng.randrange(99)} ms" for _ in range(900)] + ["order paid"] * 100
        client.push([(now - index, {"app": app}, line) for index, line in enumerate(lines) for app in ("shop", "auth")]).checked("the push")
        client.flush()
        service = client.get(SIGYN + "usage/patterns", value="shop")["services"][0]
        self.assertEqual(
            [(pattern["pattern"].split()[0], pattern["lines"]) for pattern in service["patterns"]], [("health", 900), ("order", 100)]
        )
        self.assertAlmostEqual(sum(pattern["share"] for pattern in service["patterns"]), 1, 2)
        self.assertGreater(service["patterns"][0]["share"], 0.9)

        def unqueried(client):
            return sorted(service["value"] for service in client.get(SIGYN + "usage/unqueried")["services"])

        client.get(LOKI + "labels")
        client.lines('{service_name=~".+"} |= ""')
        self.assertEqual(unqueried(client), ["auth", "shop"])
        client.lines('{app="shop"} |= "absent"')
        self.assertEqual(unqueried(client), ["auth"])
        server.stop()
        self.assertEqual(unqueried(User(self.node(), tenant="a")), ["auth"])

    def test_the_daily_quota_counts_all_nodes_and_survives_restarts(self):
        self.set_overrides(a={"daily_ingestion_quota": 1000})
        first, second = self.cluster(2, limits__discover_log_levels="false")
        used = 'sigyn_tenant_quota_used_bytes{tenant="a"}'
        self.assert_response(User(first, tenant="a").push_line("x" * 800, app="x"), 204)
        self.assert_response(User(second, tenant="a").push_line("x" * 50, app="x"), 204)
        self.until(lambda: User(second).metric(used), equals=850)
        first.stop()
        for server in (second, self.node("node-0", limits__discover_log_levels="false")):
            body = json.dumps({"streams": [{"stream": {"app": "x"}, "values": [[str(time.time_ns()), "y" * 200]]}]}).encode()
            headers = User(server, tenant="a").headers | {"Content-Type": "application/json"}
            longest = (DAY - time.time_ns() % DAY) / SECOND
            with self.assertRaises(urllib.error.HTTPError) as raised:
                urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                    urllib.request.Request(server.url + LOKI + "push", body, headers)
                )
            with raised.exception as response:
                self.assertEqual((response.status, response.headers["X-Sigyn-Quota"]), (429, "daily"))
                shortest = (DAY - time.time_ns() % DAY) / SECOND
                self.assertTrue(shortest - 1 <= int(response.headers["Retry-After"]) <= longest + 1, response.headers)
        self.assert_response(User(second, tenant="b").push_line("y" * 2000, app="x"), 204)
        self.assertEqual(len(User(second, tenant="a").lines()), 2)
        self.set_overrides(a={"daily_ingestion_quota": 2000})
        self.until(lambda: User(second, tenant="a").push_line("y" * 200, app="x").status, equals=204)

    def test_a_size_limit_deletes_only_the_oldest_of_its_tenant(self):
        self.set_overrides(a={"max_stored_bytes": 300_000})
        server, rng, now = self.node(storage__maintenance_interval="100ms", retention__grace_period="0s"), random.Random(1), time.time_ns()
        for tenant in "ab":
            for day in (4, 3, 2, 1):
                entries = [(now - day * DAY - HOUR + index, {"app": f"day{day}"}, rng.randbytes(1000).hex()) for index in range(100)]
                User(server, tenant=tenant).push(entries).checked("the push")
        User(server).flush()

        def days(tenant):
            return sorted(User(server, tenant=tenant).get(LOKI + "label/app/values", since="7d").get("data", []))

        self.until(lambda: days("a"), equals=["day1", "day2"])
        self.assertEqual(days("b"), ["day1", "day2", "day3", "day4"])

    def test_merges_leave_a_size_limit_small_segments_to_evict(self):
        self.set_overrides(a={"max_stored_bytes": 300_000})
        server, rng = self.node(storage__maintenance_interval="50ms", retention__grace_period="0s"), random.Random(1)
        client = User(server, tenant="a")
        for flush in range(9):
            client.push([(time.time_ns() - index, {"app": "x"}, rng.randbytes(1000).hex()) for index in range(35)]).checked(flush)
            client.flush()

        def lines():
            return client.number('sum(count_over_time({app="x"}[1h]))')

        self.until(lambda: lines() < 9 * 35)
        self.assertGreater(lines(), 200)

    def test_lines_kept_forever_do_not_count_towards_a_size_limit(self):
        rule = {"selector": '{app="keep"}', "priority": 1, "period": "0s"}
        self.set_overrides(a={"max_stored_bytes": 100_000, "retention_stream": [rule]})
        server, rng = self.node(storage__maintenance_interval="50ms", retention__grace_period="0s"), random.Random(1)
        client = User(server, tenant="a")

        def store(age, **counts):
            apps = [app for app, count in counts.items() for _ in range(count)]
            entries = [(time.time_ns() - age, {"app": app}, rng.randbytes(1000).hex()) for app in apps]
            client.push(entries).checked("the push")
            client.flush()

        def apps():
            return sorted(client.get(LOKI + "label/app/values", since="7d")["data"])

        store(DAY, keep=300, shared=10)
        # The eviction of this older segment shows that the limit was enforced.
        store(3 * DAY, old=150)
        self.until(lambda: "old" not in apps())
        self.assertEqual(apps(), ["keep", "shared"])

    def test_usage_counts_only_lines_within_the_lookback(self):
        self.set_credentials(recent={"max_query_lookback": "2h"})
        server, now = self.node(), time.time_ns()
        admin = User(server, tenant="a")
        admin.push([(now - minutes * 60 * SECOND, {"app": "x"}, "line") for minutes in range(5, 600, 10)]).checked("the push")
        for _ in ("unflushed", "flushed"):
            usage = User(server, "recent").get(SIGYN + "usage")
            self.assertEqual(usage["total"]["lines"], 12)
            admin.flush()

    def test_todays_bytes_without_a_quota_include_all_nodes(self):
        clients = [User(node, tenant="a") for node in self.cluster(2, limits__discover_log_levels="false")]
        for number, client in enumerate(clients):
            client.push_line("x" * 1000, age=0, app=f"app{number}").checked("the push")
        for client in clients:
            usage = client.get(SIGYN + "usage")
            self.assertEqual(usage["tenants"][0]["ingestedTodayBytes"], usage["rows"][0]["bytesPerDay"][-1])
            self.assertEqual(usage["total"]["lines"], 2)

    def test_a_tenant_that_only_a_peer_knows_has_usage_and_a_quota(self):
        self.set_overrides(new={"daily_ingestion_quota": 1000})
        first, second = self.cluster(2, limits__discover_log_levels="false")
        User(first, tenant="new").push_line("x" * 900, age=0, app="x").checked("the push")
        self.until(lambda: User(second).metric('sigyn_tenant_quota_used_bytes{tenant="new"}'), equals=900)
        self.assert_response(User(second, tenant="new").push_line("y" * 200, app="x"), 429)
        usage = User(second).get(SIGYN + "usage")
        self.assertEqual([row["bytes"] for row in usage["rows"] if row["tenant"] == "new"], [900])
        self.assertEqual([row["ingestedTodayBytes"] for row in usage["tenants"] if row["tenant"] == "new"], [900])

    def test_tenant_metrics_are_bounded(self):
        admin = User(self.node(usage__metric_tenants_max=2, audit__enabled="false"))
        for tenant in "abcde":
            User(admin.server, tenant=tenant).push_line("line", app="x").checked("the push")
        series = [
            line for line in admin.send("GET", "/metrics").text.splitlines() if line.startswith("sigyn_tenant_ingested_entries_total")
        ]
        self.assertCountEqual([line.split('"', 1)[1] for line in series], ['a"} 1', 'b"} 1', '@other"} 3'])
