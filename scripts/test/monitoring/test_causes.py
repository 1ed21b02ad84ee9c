"""What an alert's message and page name as its cause, and what they must not."""

import json
import shutil
import time
from typing import Any

from client import LOKI, SECOND, SIGYN
from listener import Receiver
from sharing.users import SharingTest, User

FAILURES = 'sum by (service_name) (count_over_time({service_name=~".+"} | errors [2m])) > 5'
FAILED = '{service_name=~".+"} | outcomes | outcome="failed"'
OUTCOMES = f"sum by (service_name) (count_over_time({FAILED} [2m])) > 5"
OPERATIONS = OUTCOMES.replace("by (", "by (operation, ")
POOL = "SQLTransientConnectionException: the pool is exhausted"
UPSTREAM = "[error] connect() failed (111: Connection refused) while connecting to upstream"
# Ages in seconds.
OUTAGE = range(1, 40)
BEFORE = range(45, 900, 2)


def trace(exception: str, place: str = "Orders") -> str:
    frame = f"\tat com.inn.{place}.load({place}.java:12)"
    return f"ERROR cannot serve\njava.sql.{exception}\n{frame}"


def access(status: int, path: str = "/rooms") -> str:
    return f'10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET {path} HTTP/1.1" {status} 12'


class CauseTest(SharingTest):
    def setUp(self) -> None:
        super().setUp()
        self.set_credentials(
            edge={"rights": ["read", "rules"], "selectors": ['{service_name="proxy"}']}
        )
        self.chat = self.closing(Receiver())
        routes = {"all": '{alertname="Seen"}', "edge": '{alertname="Seen", service="proxy"}'}
        chats = [
            {"name": name, "url": self.chat.url + name, "matchers": matchers, "tenants": ["a"]}
            for name, matchers in routes.items()
        ]
        self.server = self.node(ruler__receivers_file=self.write("to.yaml", {"chats": chats}))
        self.begin("a")

    def begin(self, tenant: str) -> None:
        self.user = User(self.server, tenant=tenant)
        self.now = time.time_ns()
        self.series = ""

    def log(self, service: str, line: str, ages: range | list[int], **labels: str) -> None:
        stream = {"service_name": service} | labels
        entries = [(self.now - age * SECOND, stream, line) for age in sorted(ages, reverse=True)]
        self.user.push(entries).checked("the push")

    def alert(self, service: str) -> dict[str, Any]:
        rule = {"namespace": "n", "group": "group", "name": "Seen"}
        return rule | {
            "labels": f'{{{self.series}service_name="{service}"}}',
            "start": self.now,
            "end": self.now,
        }

    def cause(self, service: str = "api", rule: str | dict[str, str] = FAILURES) -> Any:
        keys = {"expr": rule} if isinstance(rule, str) else rule
        group = {"name": "group", "interval": "1h", "rules": [{"alert": "Seen"} | keys]}
        self.user.send("POST", LOKI + "rules/n", group).checked("the rule")
        cause = self.user.get(SIGYN + "alerts/cause", **self.alert(service))
        self.assertEqual(cause["warnings"], [])
        return cause

    def blamed(self, service: str = "api", rule: str = FAILURES) -> list[tuple[str, int, str]]:
        errors = self.cause(service, rule)["errors"]
        return [
            (each["headline"], each["count"], each["change"]) for each in errors if each["change"]
        ]

    def message(self, name: str) -> str:
        self.until(lambda: self.chat.bodies(name), f"{name} is notified")
        return str(self.chat.bodies(name)[0]["text"])

    def test_only_errors_that_rose_with_the_alert_are_blamed(self) -> None:
        self.log("api", "ERROR a card was declined", range(0, 900, 4))
        self.log("api", "ERROR the mail server is gone", range(200, 300))
        self.log("api", trace("SQLDataException: a stray value"), [20])
        self.log("api", "ERROR the index is locked", OUTAGE, env="staging")
        self.log("batch", "ERROR the export is corrupt", OUTAGE)
        self.log("api", access(500), OUTAGE)
        for place in "Orders", "Rooms":
            self.log("api", trace(POOL, place), OUTAGE)
        production = FAILURES.replace("}", ', env!="staging"}')
        self.assertEqual(self.blamed(rule=production), [(POOL, 78, "new")])
        cause = self.cause(rule=production)
        self.assertEqual(cause["quote"]["headline"], POOL)
        self.assertIn("a card was declined", [error["headline"] for error in cause["errors"]])

        hourly = [hour * 3600 + age for hour in (1, 2, 3) for age in OUTAGE]
        histories: dict[str, tuple[range | list[int], list[str]]] = {
            "rare": (range(100, 3000, 60), ["surging"]),
            "again": (range(400, 700), ["surging"]),
            "older-than-the-rule": (range(40, 700), ["new"]),
            "chronic": (range(40, 4000), []),
            "hourly": (hourly, []),
        }
        for name, (ages, changes) in histories.items():
            with self.subTest(name):
                self.begin(name)
                self.log("api", trace(POOL), [*ages, *OUTAGE])
                self.assertEqual([change for _, _, change in self.blamed()], changes)

    def test_a_proxy_blames_another_service_only_on_evidence(self) -> None:
        self.log("proxy", access(500), OUTAGE)
        self.log("batch", "ERROR the export is corrupt", range(1, 900))
        self.log("cron", trace("SQLDataException: a stray value"), [41])
        self.log("front", "ERROR /rooms has failed with status code 500", OUTAGE)
        self.assertEqual(self.blamed("proxy"), [])
        self.log("api", trace(POOL), OUTAGE)
        self.assertEqual(self.blamed("proxy"), [(POOL, 39, "new")])
        self.log("search", "ERROR the index is locked", OUTAGE)
        self.assertEqual(self.blamed("proxy")[0], (POOL, 39, "new"))
        self.log("web", "ERROR cannot render /rooms", OUTAGE)
        self.assertEqual(self.blamed("proxy"), [("cannot render /rooms", 39, "new")])

        self.begin("unreachable")
        self.log("proxy", UPSTREAM, OUTAGE)
        self.log("search", "ERROR the index is locked", OUTAGE)
        ((headline, _, _),) = self.blamed("proxy")
        self.assertIn("Connection refused", headline)

        self.begin("crash")
        self.log("proxy", UPSTREAM, OUTAGE)
        self.log("api", access(200), BEFORE)
        self.log("api", trace(POOL), [41])
        self.log("batch", "INFO exported", range(1, 200))
        self.log("batch", trace("SQLDataException: a stray value"), [41])
        self.assertEqual(self.blamed("proxy"), [(POOL, 1, "new")])

    def test_a_crash_loop_is_blamed_for_a_proxys_failures(self) -> None:
        down = [age for age in range(1, 120) if age % 20 > 14]
        self.log("proxy", access(200), [age for age in range(1, 900) if age not in down])
        self.log("proxy", access(502), down)
        self.log("proxy", UPSTREAM, down)
        self.log("batch", trace("SQLDataException: a steady value"), range(1, 900, 9))
        self.log("api", trace(POOL), range(20, 121, 20))
        self.assertEqual(self.blamed("proxy", OUTCOMES), [(POOL, 6, "new")])

    def test_a_dead_route_gets_its_own_error(self) -> None:
        denied = "SQLSyntaxErrorException: permission denied"
        histories = {"together": range(1, 100), "second-outage": range(1, 400)}
        for name, other in histories.items():
            with self.subTest(name):
                self.begin(name)
                self.log("api", access(500, "/holds"), other)
                self.log("api", trace(denied, "Holds"), other)
                self.log("api", access(500), range(1, 100, 8))
                self.log("api", trace(POOL), range(1, 100, 8))
                self.series = 'operation="GET /rooms", '
                self.assertEqual(self.blamed(rule=OPERATIONS), [(POOL, 13, "new")])

    def test_a_route_that_fails_late_gets_the_error_of_the_ongoing_outage(self) -> None:
        self.now -= SECOND // 2
        self.log("api", trace(POOL), range(1, 400))
        self.now += SECOND // 2
        for line in access(500), trace(POOL):
            self.log("api", line, [3, 14, 25, 36, 47, 58])
        self.series = 'operation="GET /rooms", '
        self.assertEqual([headline for headline, _, _ in self.blamed(rule=OPERATIONS)], [POOL])

    def test_a_failing_job_gets_the_exception_of_another_entry(self) -> None:
        prefix = "2026-03-01T10:00:03.135Z pid=110 tid=60e "
        failed = prefix + "class=MailJob jid=05069813d54220cb2f0decb4 elapsed=0.014 INFO: fail"
        for exception in "Mail::Error: the domain is not verified", "Mail::Denied: wrong sender":
            with self.subTest(exception):
                self.begin(exception.split(":")[2])
                self.log("api", failed, OUTAGE)
                self.log("api", prefix + "WARN: the queue is long", range(1, 900, 2))
                self.log("api", prefix + "WARN: " + exception, OUTAGE)
                ((headline, _, _),) = self.blamed(rule=OUTCOMES)
                self.assertIn(exception.split(": ")[1], headline)

    def test_slowness_gets_a_warning_that_began_with_it_but_not_a_visitors(self) -> None:
        line = '{"method":"GET","path":"/rooms","status":200,"duration_ms":%d}'
        self.log("api", line % 40, BEFORE)
        self.log("api", line % 5000, OUTAGE)
        self.log("api", "WARNING Not Found: /wp-login.php", OUTAGE)
        self.log("api", "WARNING the cache is cold", range(1, 900))
        lines = '{service_name=~".+"} | outcomes | unwrap operation_seconds [2m]'
        rule = f"quantile_over_time(0.5, {lines}) by (service_name) > 1"
        self.assertEqual(self.blamed(rule=rule), [])
        self.log("api", "WARNING waited 4900 ms for a connection", OUTAGE)
        ((headline, count, _),) = self.blamed(rule=rule)
        self.assertEqual((headline, count), ("waited 4900 ms for a connection", 39))

    def test_a_deployment_is_a_version_that_replaced_another(self) -> None:
        forms = {
            "label": ("served", BEFORE[50:], BEFORE[:50]),
            "field": ('{"msg":"served","version":"@"}', BEFORE[50:], BEFORE[:50]),
            "start": ("INFO Starting Inn version @ with PID 7", [20000], [100]),
        }
        for name, (line, earlier, later) in forms.items():
            for previous in "1.4.1", "1.4.2":
                with self.subTest(name, previous=previous):
                    self.begin(name + previous)
                    for version, ages in (previous, earlier), ("1.4.2", later):
                        labels = {"version": version} if name == "label" else {}
                        self.log("api", line.replace("@", version), list(ages), **labels)
                    self.log("api", trace(POOL), OUTAGE)
                    found = (self.cause()["deployment"] or {}).get("version")
                    self.assertEqual(found, None if previous == "1.4.2" else "1.4.2")

    def test_the_quoted_line_has_caused_the_alert(self) -> None:
        for message, status, took, ages in [
            ("fast", 200, 40, range(1, 100)),
            ("slow", 200, 5200, range(5, 30)),
            ("failed", 503, 90, range(5, 30)),
        ]:
            fields = {"msg": message, "status": status, "duration_ms": took, "took": f"{took}ms"}
            self.log("api", json.dumps(fields), ages)
        lines = '{service_name="api"} | json'
        total = f"sum(count_over_time({lines} [2m]))"
        failed = f"sum(count_over_time({lines} | status>=500 [2m]))"
        longest = f"max(max_over_time({lines} | unwrap duration(took) [2m]))"
        by_number, by_duration = "slow duration_ms=5200", "slow took=5200ms"
        cases: list[tuple[str | dict[str, str], str | None]] = [
            ({"search": "", "measure": "p95(duration_ms)", "above": "2s"}, by_number),
            ({"search": "", "measure": "avg(took)", "above": "500ms"}, by_duration),
            ({"search": "", "measure": "error_rate", "above": "2%"}, "failed"),
            ({"search": "", "below": "1000"}, None),
            (f"2000 < 1000 * {longest}", by_duration),
            (f"{longest} > 2 * {longest.replace('[2m]', '[2m] offset 1d')}", by_duration),
            (f"{total} > 10 and {failed} / {total} > 0.02", "failed"),
            (f"sum by (service_name) (rate({lines} [2m])) > 900 or {failed} > 1", "failed"),
            (f"1 - {failed.replace('>=', '<')} / {total} > 0.02", None),
            (f"{total.replace('[2m]', '[2m] offset 10s')} unless {total}", None),
        ]
        for rule, headline in cases:
            with self.subTest(str(rule)):
                cause = self.cause(rule=rule)
                self.assertEqual((cause["quote"] or {}).get("headline"), headline)
                if headline and isinstance(rule, dict):
                    search = cause["lines"]["search"]
                    self.assertNotIn("{", search)
                    query = self.user.get(SIGYN + "translate", query=search)["query"]
                    self.assertEqual(len(self.user.lines(query)), 25)

    def test_silence_names_the_last_words(self) -> None:
        self.log("api", "ERROR a card was declined", range(200, 900, 5))
        self.log("api", "panic: out of memory", [200])
        rule = 'absent_over_time({service_name="api"} [2m])'
        self.assertEqual(self.blamed(rule=rule), [("panic: out of memory", 1, "new")])

    def log_outage_behind_proxy(self) -> None:
        self.log("proxy", access(500), OUTAGE)
        self.log("api", trace(POOL), OUTAGE)
        self.log("api", "INFO ready version=40", [600])
        self.log("api", "INFO ready version=41", [60])

    def test_a_team_is_not_sent_the_lines_of_another(self) -> None:
        self.log_outage_behind_proxy()
        self.user.set_group("n", FAILURES.replace("| errors", '|= " 500 "')).checked("the rule")
        for part in POOL, "api", "39 times", "ersion 41":
            self.assertIn(part, self.message("all"))
        self.assertIn("GET /rooms 500", self.message("edge"))
        self.assertNotRegex(self.message("edge"), "pool|ersion")

    def test_the_labels_of_outcomes_do_not_confine_a_teams_cause(self) -> None:
        self.log("proxy", access(502), OUTAGE, team="edge")
        self.log("proxy", UPSTREAM, OUTAGE, team="edge")
        self.log("api", trace(POOL), [41], team="inn")
        self.log("api", access(200), BEFORE, team="inn")
        self.user.set_group("n", OPERATIONS).checked("the rule")
        self.assertIn(POOL, self.message("all"))
        self.assertIn("Connection refused", self.message("edge"))
        self.assertNotIn("pool", self.message("edge"))

    def test_a_term_on_a_label_confines_a_rule_like_a_selector(self) -> None:
        self.log("proxy", access(500), OUTAGE, app="proxy")
        self.log("api", trace(POOL), OUTAGE, app="api")
        rule = {"alert": "Seen", "search": "app=proxy is:5xx", "above": "5"}
        group = {"name": "group", "interval": "1s", "rules": [rule]}
        self.user.send("POST", LOKI + "rules/n", group).checked("the rule")
        self.assertIn("proxy: 39 failed requests", self.message("all"))
        self.assertNotIn("pool", self.message("all") + self.message("edge"))

    def test_a_term_on_a_label_excludes_the_errors_of_a_namesake(self) -> None:
        self.log("api", access(500), OUTAGE, customer="inn")
        self.log("api", trace(POOL), OUTAGE, customer="bank")
        rule = {"alert": "Seen", "search": "customer=inn is:5xx", "above": "5"}
        group = {"name": "group", "interval": "1s", "rules": [rule]}
        self.user.send("POST", LOKI + "rules/n", group).checked("the rule")
        self.assertIn("39 failed requests", self.message("all"))
        self.assertNotIn("pool", self.message("all"))

    def test_a_message_dates_an_alert_from_its_first_failure(self) -> None:
        self.now -= self.now % (60 * SECOND)
        self.log("api", trace(POOL), range(1, 150))
        self.user.set_group("n", FAILURES.replace("2m", "10m")).checked("the rule")
        began = time.strftime("%H:%M", time.gmtime(self.now / SECOND - 150))
        self.assertRegex(self.message("all"), f"since .*{began}")

    def test_restrictions_tenants_and_erasure_apply(self) -> None:
        self.log_outage_behind_proxy()
        edge = User(self.server, "edge")
        edge.set_group("n", FAILURES.replace('=~".+"', '="proxy"')).checked("the rule")
        self.assertNotRegex(self.message("all"), "pool|ersion")
        route, alert = SIGYN + "alerts/cause", self.alert("proxy")
        self.assertIn(POOL, str(self.user.get(route, **alert)))
        self.assertNotRegex(str(edge.get(route, **alert)), "pool|version")
        self.assert_response(User(self.server, tenant="b").send("GET", route, **alert), 404)
        erased = '{service_name="api"}'
        self.user.send("POST", LOKI + "delete", query=erased, start=10**9).checked("the erasure")
        self.assertNotRegex(str(self.cause("proxy")), "pool|version")
        # The rule now reads all services.
        self.assertIn("GET /rooms 500", str(edge.get(route, **alert)))
        self.assertNotIn("api", str(edge.get(route, **self.alert("api"))["errors"]))

    def use_bucket(self, bucket: Any) -> None:
        self.environment["AWS_EC2_METADATA_DISABLED"] = "true"
        self.server = self.node(
            "on-bucket",
            storage__store="s3://logs/store",
            s3__endpoint=bucket.endpoint,
            s3__region="us-east-1",
            ruler__receivers_file=self.directory / "to.yaml",
        )
        self.begin("a")

    def restart_without_cache(self) -> None:
        self.user.flush()
        self.server.stop()
        shutil.rmtree(self.server.data / "cache")
        self.server.start()
        self.begin("a")

    def test_a_bucket_that_hangs_does_not_hold_a_message(self) -> None:
        bucket = self.fake_aws()
        self.use_bucket(bucket)
        self.log("api", "INFO ready version=40", [20000])
        self.restart_without_cache()
        self.log("api", "INFO ready version=41", [60])
        self.log("api", trace(POOL), OUTAGE)
        with bucket.lock:
            self.user.set_group("n", FAILURES).checked("the rule")
            self.assertIn(POOL, self.message("all"))
            self.assertNotIn("ersion 41", self.message("all"))
            self.assertNotIn("did not finish", self.message("all"))

    def test_a_message_says_that_its_cause_could_not_be_read(self) -> None:
        bucket = self.fake_aws()
        self.use_bucket(bucket)
        self.log("api", trace(POOL), [3000])
        self.restart_without_cache()
        self.log("api", trace(POOL), OUTAGE)
        with bucket.lock:
            self.user.set_group("n", FAILURES).checked("the rule")
            self.assertIn("The search for the cause did not finish", self.message("all"))
