"""Variants in the list of errors, their states, and the routes of an error's page."""

import itertools
import json
import time

from client import DAY, HOUR, LOKI, MINUTE, SECOND, SIGYN
from sharing.users import SharingTest, User

ERRORS = SIGYN + "errors"
APPS = ("billing", "cart", "orders")
COLD = "ERROR the cache is cold"
NAMES = ["".join(letters) for letters in itertools.product("klmnprstvw", "aiou", repeat=3)]


def crash(app, path="/cart/7"):
    return (
        f"ERROR Internal Server Error: {path}\nTraceback (most recent call last):\n"
        f'  File "/srv/{app}/views.py", line 12, in post\n    price(item)\n'
        "KeyError: 'blue'"
    )


class ErrorGroupsTest(SharingTest):
    def start(self, **settings):
        self.has_tenants = False
        self.set_credentials(
            shop={"rights": ["read", "rules"], "selectors": ['{service_name="shop"}']},
            staging={"selectors": ['{env="staging"}']},
        )
        self.client = User(self.node(**settings))

    def push(self, lines, age=0, service="shop", **labels):
        start = time.time_ns() - age
        labels["service_name"] = service
        entries = [(start + index, labels, line) for index, line in enumerate(lines)]
        self.client.push(entries).checked("the push")

    def listed(self, member, **parameters):
        return [group[member] for group in self.client.get(ERRORS, **parameters)["groups"]]

    def change(self, method, route, *terms, client=None):
        query = "&".join(f"group={term}" for term in terms)
        return (client or self.client).send(method, f"{ERRORS}/{route}?{query}").status

    def push_variants(self):
        """Returns the term of the fingerprint, and those of its variants."""
        for index, app in enumerate(APPS):
            self.push([crash(app)] * (3 - index), (3 - index) * MINUTE)
        (fingerprint,) = set(self.listed("fingerprint"))
        return f"error:{fingerprint}@shop", self.listed("term")

    def test_variants_are_listed_sorted_and_searched(self):
        self.start()
        whole, terms = self.push_variants()
        self.assertEqual(self.listed("place"), [f"{app}/views.py:12" for app in APPS])
        self.assertEqual(set(self.listed("headline")), {"KeyError: 'blue'"})
        self.assertEqual(self.listed("term", query=whole), terms)
        self.assertEqual(self.listed("term", query=terms[1]), terms[1:2])
        self.push([crash("cart")], SECOND)
        self.assertEqual(self.listed("term", sort="first"), terms[::-1])
        self.assertEqual(self.listed("term", sort="last", limit=2), terms[1:])
        for invalid in {"sort": "size"}, {"state": "closed"}:
            self.assertEqual(self.client.send("GET", ERRORS, **invalid).status, 400)

    def test_a_status_of_several_routes_is_headed_by_none_of_them(self):
        self.start()
        line = '10.0.0.1 - - [02/Jan/2026:10:00:00 +0000] "GET /{} HTTP/1.1" 502 9 "-" "curl"'
        self.push([line.format(app) for app in APPS], MINUTE)
        self.assertEqual(self.listed("headline"), ["HTTP 502"])
        self.push([COLD, COLD, crash("cart")], MINUTE)
        self.assertEqual(self.listed("count"), [3, 2, 1])
        self.assertEqual(self.listed("count", sort="priority"), [1, 2, 3])

    def test_one_variant_can_leave_a_wider_resolution_or_mute(self):
        self.start()
        whole, terms = self.push_variants()
        steps = [
            ("POST", terms[:2], terms[:2]),
            ("POST", [whole], terms),
            ("DELETE", terms[1:], terms[:1]),
            ("POST", terms[2:], terms[::2]),
            ("POST", [whole], terms),
            ("DELETE", [whole], []),
        ]
        for route, state in ("resolution", "resolved"), ("mute", "muted"):
            for method, changed, expected in steps:
                self.assertEqual(self.change(method, route, *changed), 204)
                self.assertEqual(self.listed("term", state=state), expected, (route, changed))
                listing = self.client.get(ERRORS)
                self.assertEqual(listing["counts"]["open"], 3 - len(expected))
                self.assertEqual(listing["total"], 3)
        self.change("POST", "resolution", whole)
        self.client.send("POST", ERRORS + "/resolution", group=terms[0], undo="true")
        self.client.server.stop()
        self.client = User(self.node())
        self.assertEqual(self.listed("term", state="open"), terms[:1])

    def test_a_change_applies_to_all_groups_or_none(self):
        self.start()
        whole, terms = self.push_variants()
        shop = User(self.client.server, "shop")
        others = {whole.replace("shop", "bank"): 403, f"error:{'x' * 16}@shop": 400}
        for route, (other, status) in itertools.product(("mute", "resolution"), others.items()):
            self.assertEqual(self.change("POST", route, whole, other, client=shop), status)
        self.assertEqual(self.listed("term", state="open"), terms)

    def test_new_depends_on_the_environment_and_not_on_the_range(self):
        self.start()
        self.push([COLD], 2 * DAY, env="staging")
        self.assertEqual(self.change("POST", "seen", *self.listed("term", since="168h")), 204)
        for name in "staging", "production":
            self.push([COLD], env=name)
        end = time.time_ns() + MINUTE
        for since in "1h", "168h":
            self.assertEqual(
                self.listed("newIn", since=since, end=end, state="new"), [["production"]]
            )
            self.assertEqual(
                self.listed("state", since=since, end=end, query="env=staging"), ["known"]
            )

    def test_arguments_in_quoted_code_are_not_facts(self):
        self.start()
        call = "get(user_id=user.id, version=doc.version, path='/tmp')"
        self.push([crash("cart").replace("price(item)", call)])
        (term,) = self.listed("term")
        affected = self.client.get(ERRORS + "/group", group=term)["affected"]
        del affected["messages"]
        values = [value["value"] for tally in affected.values() for value in tally["values"]]
        self.assertEqual(values, ["/cart/:id"])

    def test_a_headline_skips_the_pairs_of_a_request(self):
        self.start()
        headlines = {
            "root request_id=7f3a user_id=8 cannot send mail": "cannot send mail",
            "shop.mail trace_id=7f3a - No route": "No route",
            "payment request_id=7f3a failed": "payment request_id=7f3a failed",
            "user=7 not found": "user=7 not found",
        }
        self.push([f"2026-08-20 10:00:00,123 ERROR {text}" for text in headlines])
        self.assertCountEqual(self.listed("headline"), headlines.values())

    def test_a_flood_is_one_group_in_any_range(self):
        self.start(query__parts_cache="256KiB")
        lines = [f"ERROR cannot greet {name}" for name in NAMES[:10_000]]
        self.push(lines[3:], 2 * HOUR)
        self.push([*lines[:3], COLD], MINUTE)
        self.assertEqual(self.listed("count", since="3h"), [len(lines), 1])
        self.assertEqual(self.listed("folded"), [3, 0])
        family, other = self.listed("term")
        page = self.client.get(ERRORS + "/group", group=family)
        self.assertEqual(page["group"]["count"], len(lines))
        self.assertTrue(page["affected"]["users"]["isSample"])
        for route in "mute", "resolution":
            self.change("POST", route, family)
            self.assertEqual(self.listed("term", state="open"), [other])
            self.change("DELETE", route, family)
            self.assertEqual(self.listed("term", state="open"), [family, other])

    def test_a_line_of_an_older_version_is_no_return(self):
        """A story has a version for each line. `!` marks the error, and `|` its resolution."""
        self.start()
        stories = {
            "9! 10 | 9!": "resolved",
            "9! 10 | 10! 9!": "returned",
            "9! | 8!": "resolved",
            "9! | 10 9!": "resolved",
            "9! 10 | 10! 11 10!": "returned",
            "9! 9 | 9!": "returned",
            "9! 10 | !": "returned",
            "! | !": "returned",
            "latest! | latest!": "returned",
            "v1.9.0! v1.10.0 | v1.9.0!": "resolved",
            "2.0.0-rc1! 2.0.0 | 2.0.0-rc1!": "resolved",
            "9f3c2ab! 1234567 9f3c2ab | 9f3c2ab!": "resolved",
            "9f3c2ab! 1234567 9f3c2ab | 1234567!": "returned",
            "9f3c2ab! 1234567 | 0a1b2c3!": "returned",
            "9! 10 11@staging | 10!": "returned",
            "9! 10 | 9@staging!": "resolved",
            "main! dev@staging | main!": "returned",
        }
        for number, (story, is_label) in enumerate(itertools.product(stories, (True, False))):
            query = f"service=s{number}"
            for step in story.split():
                if step == "|":
                    self.change("POST", "resolution", *self.listed("term", query=query))
                    continue
                version, _, env = step.rstrip("!").partition("@")
                line = {"level": "error" if "!" in step else "info", "msg": "no stock"}
                labels = {"env": env or "production"}
                (labels if is_label else line)["version"] = version
                self.push([json.dumps(line)], service=f"s{number}", **labels)
            self.assertEqual(self.listed("state", query=query), [stories[story]], story)

    def test_the_version_of_another_program_hides_no_return(self):
        self.start()
        self.push([COLD + " version=1.0", "INFO connected to postgres version=15.4"], MINUTE)
        self.change("POST", "resolution", *self.listed("term"))
        self.push([COLD + " version=1.0"])
        self.assertEqual(self.listed("state"), ["returned"])

    def test_an_error_returns_with_a_rollback(self):
        self.start()
        self.push([COLD], 2 * MINUTE, version="41")
        self.push(["INFO up"], MINUTE, version="42")
        self.change("POST", "resolution", *self.listed("term"))
        end = time.time_ns() + HOUR
        for minutes, state in (1, "resolved"), (7, "returned"):
            self.push([*["INFO paid"] * 20, COLD], -minutes * MINUTE, version="41")
            self.assertEqual(self.listed("state", end=end, since="2h"), [state])

    def test_versions_that_only_errors_state(self):
        self.start()
        self.push([COLD + " version=1", COLD + " version=2", *["INFO paid"] * 1500], MINUTE)
        self.change("POST", "resolution", *self.listed("term"))
        for version, state in (1, "resolved"), (2, "returned"):
            self.push([f"{COLD} version={version}"])
            self.assertEqual(self.listed("state"), [state])

    def test_the_page_of_an_old_error_needs_only_its_term(self):
        self.start()
        self.push([crash("cart", "/cart/1"), crash("orders")], 91 * DAY, host="a", version="1")
        self.push([crash("cart", "/cart/2")] * 2, 90 * DAY, host="b", version="2", user_id="7")
        term, sibling = self.listed("term", end=time.time_ns() - 89 * DAY, since="96h")
        page = self.client.get(ERRORS + "/group", group=term)
        members = ("count", "firstVersion", "lastVersion", "state")
        self.assertEqual([page["group"][name] for name in members], [3, "1", "2", "new"])
        self.assertEqual([variant["term"] for variant in page["variants"]], [sibling])
        affected = {
            kind: {value["value"]: value["count"] for value in tally["values"]}
            for kind, tally in page["affected"].items()
            if not tally["isSample"]
        }
        expected = {
            "routes": {"/cart/:id": 3},
            "hosts": {"a": 1, "b": 2},
            "users": {"7": 2},
            "versions": {"1": 1, "2": 2},
            "messages": {"KeyError: 'blue'": 3},
            "environments": {},
        }
        self.assertEqual(affected, expected)
        recent = self.client.get(ERRORS + "/group", group=term, since="1h")["group"]
        self.assertEqual(recent, page["group"] | {"count": 0, "trend": [0] * 40})

    def walk(self, term, at, direction, client=None):
        lines = []
        while at:
            found = (client or self.client).get(ERRORS + "/occurrence", group=term, at=at)
            lines.append(found["entry"]["line"])
            at = found[direction]
        return lines

    def test_stepping_visits_each_occurrence_once(self):
        self.start()
        now = time.time_ns()
        ages = [40 * DAY] * 2 + [HOUR] * 7 + [HOUR - 1, MINUTE]
        entries = [
            (now - age, {"service_name": "shop", "pod": str(index % 3)}, f"{COLD} n={index}")
            for index, age in enumerate(ages)
        ]
        self.client.push(entries).checked("the push")
        (term,) = self.listed("term")
        lines = self.walk(term, "oldest", "newer")
        self.assertCountEqual(lines, [entry[2] for entry in entries])
        self.client.flush()
        self.assertEqual(self.walk(term, "newest", "older"), lines[::-1])
        self.assertEqual(self.walk(term, now - DAY, "older"), lines[1::-1])
        invalid = self.client.send("GET", ERRORS + "/occurrence", group=term, at="9" * 19)
        self.assertEqual(invalid.status, 400)

    def test_the_page_obeys_access_redaction_and_deletes(self):
        self.start()
        self.push([COLD + " user=ann"], 2 * MINUTE, env="staging")
        self.push([COLD + " user=hunter2hunter2"], MINUTE, env="production")
        (term,) = self.listed("term")

        def responses(client):
            routes = ("/group", "/occurrence")
            return [client.send("GET", ERRORS + route, group=term) for route in routes]

        def shown(client):
            return [(found.status, "hunter2" in found.text) for found in responses(client)]

        self.assertEqual(shown(self.client), [(200, True)] * 2)
        self.assertEqual(shown(User(self.client.server, "staging")), [(200, False)] * 2)
        times = {"start": time.time_ns() - HOUR, "end": time.time_ns()}
        selector = '{service_name="shop"}'
        self.client.send(
            "POST", SIGYN + "redact", selector=selector, text="hunter2hunter2", **times
        ).checked("the redaction")
        self.assertEqual(shown(self.client), [(200, False)] * 2)
        self.client.send("POST", LOKI + "delete", query=selector, start=10**9).checked("deleting")
        self.assertEqual(shown(self.client), [(404, False)] * 2)

    def test_each_tenant_has_its_own_pages_and_mutes(self):
        node = self.node()
        self.client, other = (User(node, tenant=name) for name in "ab")
        self.push([COLD], MINUTE)
        (term,) = self.listed("term")
        for route in "group", "occurrence":
            self.assertEqual(self.change("GET", route, term, client=other), 404)
        self.assertEqual(self.change("POST", "mute", term, client=other), 204)
        self.assertEqual(self.listed("muted"), [False])
