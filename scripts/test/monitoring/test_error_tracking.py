"""New, resolved and returned errors, and their listing."""

import json
import time
from pathlib import Path

from client import DAY, HOUR, LOKI, MINUTE, SECOND, SIGYN
from listener import Receiver
from server_process import ROOT
from sharing.users import TOKEN_PREFIX, SharingTest, User

RULES = (Path(ROOT) / "config/rules/errors.yaml").read_text()
RELEASED_RULES = (Path(__file__).parent / "errors/released-rule.yaml").read_text()
NEW_ERRORS = 'new_errors({service_name=~".+"} [1h])'
PARTS = [
    "cache",
    "queue",
    "index",
    "mailer",
    "bank",
    "ledger",
    "printer",
    "archive",
    "scanner",
    "router",
    "broker",
    "vault",
]


class ErrorTrackingTest(SharingTest):
    def start(self, **settings):
        self.has_tenants = False
        self.set_credentials(
            reader={}, shop={"rights": ["read", "rules"], "selectors": ['{service_name="shop"}']}
        )
        self.client = User(self.node(**settings))
        self.now = time.time_ns()

    def push(self, service, lines, age, **labels):
        labels = {"service_name": service} | labels
        self.client.push(
            [(self.now - age + index, labels, line) for index, line in enumerate(lines)]
        ).checked("the push")

    def new_errors(self, at=None, query=NEW_ERRORS):
        result = self.client.get(LOKI + "query", query=query, time=at or time.time_ns())["data"][
            "result"
        ]
        return sorted(
            (sample["metric"]["service_name"], sample["metric"]["error_title"]) for sample in result
        )

    def listed(self, *names, **parameters):
        return [
            tuple(group[name] for name in names)
            for group in self.client.get(SIGYN + "errors", **parameters)["groups"]
        ]

    def logq(self, *arguments, status=0):
        return self.run_program(
            "logq",
            *arguments,
            "--addr",
            self.client.url,
            "--bearer-token",
            TOKEN_PREFIX + "admin",
            status=status,
        )

    def notify(self, rules):
        receiver = self.closing(Receiver())
        self.start(
            ruler__receivers_file=self.write(
                "receivers.yaml", {"chats": [{"url": receiver.url, "form": "json"}]}
            )
        )
        self.rules = self.write("errors.yaml", rules.replace("interval: 1m", "interval: 1s"))
        return lambda: [
            alert["annotations"]["summary"] for alert in receiver.alerts() if "line" in alert
        ]

    def test_new_means_in_no_stored_line(self):
        self.start(retention__period="720h")
        self.push("weekly", ["INFO done"], 7 * DAY)
        self.push("weekly", ["ERROR the export is empty"], MINUTE)
        self.push("shop", ["ERROR the cache is cold"], 29 * DAY)
        self.push("shop", ["ERROR the cache is cold", "ERROR the disk is full"], MINUTE)
        self.push("cron", ["ERROR the backup is missing"], MINUTE)
        expected = [
            ("cron", "the backup is missing"),
            ("shop", "the disk is full"),
            ("weekly", "the export is empty"),
        ]
        self.assertEqual(self.new_errors(), expected)
        self.assertEqual(self.new_errors(self.now + HOUR), [])

    def test_a_late_line_makes_an_error_old(self):
        self.start()
        self.push("shop", ["INFO started"], 3 * DAY)
        self.push("shop", ["ERROR the disk is full"], MINUTE)
        for _ in range(3):
            self.assertEqual(len(self.new_errors()), 1)
        self.push("shop", ["ERROR the disk is full"], 50 * MINUTE)
        self.assertEqual(len(self.new_errors()), 1)
        self.assertEqual(self.new_errors(self.now + 20 * MINUTE), [])
        self.push("shop", ["ERROR the disk is full"], 2 * DAY)
        self.assertEqual(self.new_errors(), [])

    def test_sixty_services_fail_at_once(self):
        self.start()
        services = [f"service-{number}" for number in range(60)]
        for service in services:
            self.push(service, ["INFO started"], 2 * DAY)
            self.push(
                service,
                ["ERROR the database is down"] * 5
                + [f"ERROR the {part} is unavailable" for part in PARTS],
                SECOND,
            )
        found = self.new_errors()
        self.assertCountEqual(
            [service for service, title in found if title == "the database is down"], services
        )
        self.assertEqual(len(found), 500)

    def test_a_resolved_error_notifies_once_when_it_returns(self):
        summaries = self.notify(RULES)
        self.push("shop", ["ERROR the cache is cold"], 2 * DAY)
        self.push("shop", ["ERROR the cache is cold"], MINUTE)
        self.logq("rules", "load", self.rules)
        ((term, state),) = self.listed("term", "state")
        self.assertEqual(state, "new")
        self.logq("errors", "--resolve", term)
        self.push("shop", ["ERROR the cache is cold"], 2 * MINUTE)
        self.assertEqual((self.listed("state"), self.new_errors()), ([("resolved",)], []))

        self.client.push_line("ERROR the cache is cold", 0, service_name="shop").checked("the push")
        self.until(summaries, equals=["shop logs a resolved error again: the cache is cold"])
        self.client.push_line("ERROR the cache is cold", 0, service_name="shop").checked("the push")
        self.client.push_line("ERROR the disk is full", 0, service_name="shop").checked("the push")
        self.until(lambda: summaries()[1:], equals=["shop logs a new error: the disk is full"])
        self.assertEqual(self.new_errors(self.now + 2 * HOUR), [])

        self.client.server.stop()
        self.client = User(self.node())
        self.assertEqual(self.listed("state"), [("returned",), ("new",)])
        self.client.send("DELETE", SIGYN + "errors/resolution", group=term).checked("reopening")
        self.assertEqual(self.listed("state"), [("new",), ("new",)])

    def test_new_errors_do_not_displace_a_return(self):
        self.start()
        self.push("shop", ["ERROR the disk is full"], 2 * DAY)
        self.logq("errors", "--resolve", self.listed("term", since="72h")[0][0])
        self.push("shop", [f"ERROR the {part} is slow" for part in PARTS] * 2, SECOND)
        self.client.push_line("ERROR the disk is full", 0, service_name="shop").checked("the push")
        found = self.new_errors()
        self.assertEqual((len(found), ("shop", "the disk is full") in found), (13, True))
        self.assertIn(
            "check the term", self.logq("errors", "--resolve", "error:0000000000000000@shop").stderr
        )

    def test_who_may_resolve(self):
        self.start()

        def status(name, group):
            return (
                User(self.client.server, name)
                .send("POST", SIGYN + "errors/resolution", group=group)
                .status
            )

        term = "error:0123456789abcdef@"
        attempts = [
            ("reader", term + "shop"),
            ("shop", term + "bank"),
            ("shop", "error"),
            ("shop", term + "shop"),
        ]
        self.assertEqual([status(*attempt) for attempt in attempts], [403, 403, 400, 204])

    def test_each_tenant_has_its_own_errors_and_resolutions(self):
        server = self.node(audit__enabled="true", query__multi_tenant_queries_enabled="true")
        users = {tenant: User(server, tenant=tenant) for tenant in ("a", "b", "a|b", "c")}
        for tenant in "ab":
            users[tenant].push_line("ERROR the cache is cold", service_name="shop").checked(
                "the push"
            )
        term = users["a"].get(SIGYN + "errors")["groups"][0]["term"]
        users["a"].send("POST", SIGYN + "errors/resolution", group=term).checked("the resolution")
        groups = {tenant: user.get(SIGYN + "errors")["groups"] for tenant, user in users.items()}
        self.assertEqual(
            [[group["count"] for group in found] for found in groups.values()], [[1], [1], [2], []]
        )
        self.assertEqual([groups[tenant][0]["state"] for tenant in "ab"], ["resolved", "new"])
        self.until(
            lambda: (
                term
                in [record.get("object") for record in users["a"].audit('| event="resolution"')]
            )
        )

    def test_the_released_rule_still_notifies(self):
        # Under its shipped name, the group would follow this release.
        summaries = self.notify(RELEASED_RULES.replace("name: errors", "name: own"))
        self.push("shop", ["ERROR the cache is cold"], 2 * DAY)
        self.push("shop", ["ERROR the cache is cold", "ERROR the disk is full"], SECOND)
        self.logq("rules", "load", self.rules)
        self.until(summaries, equals=["shop logs a new error: the disk is full"])

    def test_first_seen_and_first_version(self):
        self.start()
        self.push("api", ['{"level":"error","msg":"no stock"}'], 90 * DAY)
        self.push(
            "api",
            ['{"level":"error","msg":"no stock","http":{"version":"1.1"},"release":"2.0"}'],
            40 * DAY,
            release="prod",
        )
        self.push("api", ['{"level":"error","msg":"no stock","release":"1.0"}'] * 2, MINUTE)
        self.push("worker", ["ERROR no lock version=1"], MINUTE, service_version="7")
        expected = [
            ("worker", "new", 1, str(self.now - MINUTE), "7"),
            ("api", "new", 2, str(self.now - 90 * DAY), "2.0"),
        ]
        self.assertCountEqual(
            self.listed("service", "state", "count", "firstSeen", "firstVersion"), expected
        )

    def test_the_first_version_does_not_depend_on_the_search(self):
        self.start()
        inner = {"level": "error", "msg": "no lock", "n": 1, "service": {"version": "1.9"}}
        self.push("box", [json.dumps({"log": json.dumps(inner)})], MINUTE)
        self.push("shop", ["ERROR no lock n=1 version=77 service_version=1.9"], MINUTE)
        for query in "", "n=1":
            self.assertEqual(self.listed("firstVersion", query=query), [("1.9",)] * 2)
        (first,), (second,) = self.listed("term")
        self.logq("errors", "--resolve", first, "--resolve", second)
        self.assertEqual(self.listed("state"), [("resolved",)] * 2)

    def test_a_past_that_exceeds_the_cache_is_not_read_again(self):
        self.start(query__parts_cache="256KiB")
        routine = [f"ERROR the {part} is slow" for part in PARTS]
        noise = [f"ERROR the {a} {b} {c} is lost" for a in PARTS for b in PARTS for c in PARTS]
        for day in range(1, 200):
            self.push("shop", routine, day * DAY)
        self.push("noisy", noise, 5 * DAY)
        self.push("shop", ["ERROR the disk is full"], MINUTE)
        self.client.send("POST", "/flush").checked("the flush")

        def lines_read():
            response = self.client.get(LOKI + "query", query=NEW_ERRORS)
            return response["data"]["stats"]["summary"]["totalLinesProcessed"]

        self.assertGreater(lines_read(), len(noise))
        self.assertLess(min(lines_read() for _ in range(3)), 100)
        self.push("noisy", [noise[-1], "ERROR the lock is held"], SECOND)
        self.assertEqual(
            self.new_errors(), [("noisy", "the lock is held"), ("shop", "the disk is full")]
        )
        self.push("shop", ["ERROR the disk is full"], 100 * DAY)
        self.assertEqual(self.new_errors(), [("noisy", "the lock is held")])
        self.push("shop", routine[:1], SECOND)
        for _ in range(3):
            self.assertEqual(self.listed("firstSeen", query="slow"), [(str(self.now - 199 * DAY),)])

    def test_a_search_filters_groups_and_a_term_opens_one(self):
        self.start()
        for service in "shop", 'a "b" c':
            self.push(
                service,
                [
                    f"ERROR the {part} is slow user={user}"
                    for part in PARTS
                    for user in ("ann", "bo")
                ],
                MINUTE,
            )
        pages = [self.listed("term", limit=10, offset=offset) for offset in (0, 10, 20, 30)]
        self.assertEqual([len(page) for page in pages], [10, 10, 4, 0])
        self.assertEqual(len({term for page in pages for term in page}), 24)
        found = self.listed("term", "count", "example", query="vault user=ann")
        self.assertEqual(
            [group[1:] for group in found], [(1, "ERROR the vault is slow user=ann")] * 2
        )
        self.assertEqual(
            len(self.listed("term", query='{service_name="shop"} | logfmt | keep user')), len(PARTS)
        )
        for term, _, _ in found:
            self.assertEqual(
                self.logq("query", term + " user=bo", "--output", "raw").stdout,
                "ERROR the vault is slow user=bo\n",
            )
        printed = [
            json.loads(line)
            for line in self.logq("errors", "vault", "--output", "jsonl").stdout.splitlines()
        ]
        self.assertEqual([group["term"] for group in printed], [group[0] for group in found])
