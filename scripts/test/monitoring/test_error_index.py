"""The error index gives the results of a plain scan, whatever has happened to the lines."""

import itertools
import os
import random
import time

from client import DAY, HOUR, LOKI, MINUTE, SECOND, SIGYN
from erasure.search import files_below
from parameters import HAS_ALL_SEEDS
from sharing.users import SharingTest, User

SEED = int(os.environ.get("SEED", "1"))
PLAIN = {"X-Sigyn-Plain": "1"}
PENDING = "sigyn_error_index_pending_segments"
READERS = ("admin", "shop", "recent")
LINES = [
    "ERROR order {n} timed out",
    "ERROR the vault is sealed version={v}",
    '{{"level":"error","msg":"no stock","release":"{v}","sku":{n}}}',
    "WARN failed to send mail {n}",
    'Traceback (most recent call last):\n  File "/app/shop.py", line {n}, in price\nKeyError: {n}',
    'Traceback (most recent call last):\n  File "/app/cart/shop.py", line {n}, in price\nKeyError: no such color',
    "INFO retrying after TimeoutException: {n}",
    "INFO paid {n}",
    "GET /orders/{n} 200",
]
# Each makes an error of a line without a level.
WORDS = [
    "IOException;",
    "KeyError)",
    "a Traceback",
    "panicked",
    "segfault",
    "SIGSEGV",
    "Segmentation fault",
    "out of memory",
    "oom-kill:",
    "OOMKilled",
    'err="x"',
    "Failed: x",
    "refused",
    "timed out",
    "<fatal>",
    "timed\\u0020out",
    "timed \x1b[1mout",
]
SEARCHES = [
    '{pod=~".+"} | errors',
    '{pod=~".+"} |= "1" | errors | search "(?i)order|mail" | zone="a"',
    '{pod=~".+"} |= "paid 1" | drop detected_level | line_format "refused" | errors',
]
COUNTS = [
    'sum by (service_name, error_title) (count_over_time({service_name=~".+"} | errors | fingerprint [30h]))',
    'sum by (pod) (count_over_time({service_name="shop"} | errors [100m] offset 7m))',
    'sum by (zone) (count_over_time({pod=~".+"} | errors | fingerprint | error_title=~".*o.*" | zone!="a" [4d]))',
    'sum by (error_variant) (count_over_time({pod=~".+"} | errors | fingerprint variant | error_variant!~".*[0-3]" [4d]))',
    'new_errors({service_name=~".+"} [3h])',
    'sum by (service_name) (count_over_time({service_name=~".+"} | errors |~ `(?i)` [4d]))',
    'sum by (detected_level) (count_over_time({pod=~".+"} | errors | drop __error__ [4d]))',
    'sum by (pod) (count_over_time({pod=~".+"} | detected_level!="error" | errors [4d]))',
    'sum by (detected_level) (count_over_time({pod=~".+"} | errors |= "3" [4d]))',
]


class ErrorIndexTest(SharingTest):
    def setUp(self):
        super().setUp()
        self.has_tenants = False
        self.set_credentials(
            shop={"selectors": ['{service_name="shop", pod="0"}']},
            recent={"max_query_lookback": "2h"},
        )
        self.random = random.Random(SEED)
        self.now = time.time_ns()
        self.pushed = []

    def entry(self, round_number):
        choose = self.random
        age = choose.randrange(choose.choice([HOUR, HOUR, 3 * DAY]))
        labels = {"service_name": choose.choice(["shop", "bank"]), "pod": str(choose.randrange(3))}
        # A label of some streams is metadata of others.
        zone = {"zone": choose.choice("ab")}
        metadata = {} if labels["pod"] == "0" else zone
        line = choose.choice(LINES).format(n=choose.randrange(10**4), v=f"1.{choose.randrange(9)}")
        if choose.random() < 0.03:
            line = f"WARN job {choose.choice(WORDS)}"
        if "GET" in line and choose.random() < 0.2:
            metadata = metadata | choose.choice([{"cause": "refused"}, {"level": "SEVERE"}])
        if labels["pod"] == "2" and "paid" not in line and choose.random() < 0.1:
            labels["detected_level"] = choose.choice(["error", "info"])
        if age < HOUR and choose.random() < 0.05:
            line = f"ERROR the {'xyzuvw'[round_number] * 3} is lost"
        # A lookback moves with the clock, so no line is close to its edge.
        age += HOUR if 2 * HOUR - 30 * MINUTE < age < 2 * HOUR else 0
        return (self.now - age, labels | (zone if "zone" not in metadata else {}), line, metadata)

    def push_round(self, node, number):
        repeated = self.random.sample(self.pushed, 40) if number % 3 == 2 else []
        entries = [self.entry(number) for _ in range(2500)]
        self.pushed += entries
        User(node).push(entries + repeated).checked("the push")

    def results(self, user, headers=None):
        found = [
            user.get(SIGYN + "errors", headers, start=self.now - age, end=self.now)["groups"]
            for age in (40 * MINUTE, 4 * DAY)
        ]
        # A lookback moves the start of the long range, and with it the parts of the trend.
        found[1] = [group | {"trend": sum(group["trend"])} for group in found[1]]
        for query in COUNTS:
            found.append(
                user.get(LOKI + "query", headers, query=query, time=self.now)["data"]["result"]
            )
        for query in SEARCHES:
            asked = {"query": query, "start": self.now - 4 * DAY, "end": self.now, "limit": 60}
            found.append(user.get(LOKI + "query_range", headers, **asked)["data"]["result"])
        steps = {"start": self.now - 5 * HOUR, "end": self.now, "step": "1h"}
        return [
            *found,
            user.get(LOKI + "query_range", headers, query=COUNTS[1], **steps)["data"]["result"],
        ]

    def compare(self, nodes, readers=READERS):
        for node in nodes:
            self.until(lambda node=node: User(node).metric(PENDING), equals=0)
        for name in readers:
            user = User(self.random.choice(nodes), name)
            expected = self.results(user, PLAIN)
            self.assertTrue(all(expected[:3]), f"seed {SEED}")
            # The second results come from the cache.
            for _ in range(2):
                self.assertEqual(self.results(user), expected, f"seed {SEED}, {name}")

    def delete(self, node, query):
        times = {"start": (self.now - 4 * DAY) // SECOND, "end": self.now // SECOND}
        User(node).send("POST", LOKI + "delete", query=query, **times).checked("the delete request")

    def await_erasure(self, node):
        self.until(
            lambda: {request["status"] for request in User(node).get(LOKI + "delete")},
            equals={"processed"},
        )

    def bytes_read(self, node, headers=None):
        query = f'sum(count_over_time({{service_name=~".+"}} | errors |~ "(?i)" | fingerprint | error_title!="{time.time_ns()}" [4d]))'
        return User(node).get(LOKI + "query", headers, query=query, time=self.now)["data"]["stats"][
            "summary"
        ]["totalBytesProcessed"]

    def churn(self, nodes):
        # The plain scans are costly, so by default the readers take turns.
        turns = itertools.cycle([READERS] if HAS_ALL_SEEDS else [[name] for name in READERS])
        for number in range(6):
            node = self.random.choice(nodes)
            self.push_round(node, number)
            if number % 2:
                self.compare(nodes, next(turns))
            User(node).flush()
            if number == 3:
                self.delete(node, '{pod="1"} |~ "order 1|sealed"')
                self.until(
                    lambda: [len(User(other).get(LOKI + "delete")) for other in nodes],
                    equals=[1] * len(nodes),
                )
                self.compare(nodes, next(turns))
                # In a bucket, a request is processed an hour after its segments were rewritten.
                self.until(
                    lambda: sum(
                        User(other).metric("sigyn_rewritten_segments_total") for other in nodes
                    )
                )
        self.until(lambda: sum(User(node).metric("sigyn_merges_total") for node in nodes))
        self.compare(nodes, next(turns))

    def settings(self):
        return {
            "deletes__cancel_period": "0s",
            "storage__day_settle_time": "1s",
            "storage__maintenance_interval": "100ms",
        }

    def test_one_node(self):
        self.churn([self.node(**self.settings())])

    def test_a_cluster(self):
        self.churn(self.cluster(2, **self.settings() | {"storage__maintenance_interval": "500ms"}))

    def indexes(self, node):
        directory = node.data / "error-index"
        files = files_below(directory).items()
        return {
            directory / name: content
            for name, content in files
            if name.endswith(".eix") and not name.startswith("outcomes.")
        }

    def indexed_node(self):
        node = self.node(**self.settings())
        self.push_round(node, 0)
        User(node).flush()
        # The oldest day may have too few lines for an index.
        self.until(lambda: self.bytes_read(node) < self.bytes_read(node, PLAIN) / 5)
        return node

    def test_a_search_for_errors_reads_only_their_blocks(self):
        node = self.node()
        user = User(node)
        for day, line in enumerate(["ERROR no stock", "WARN the Errors tab is slow"], 1):
            noon = (self.now // DAY - day) * DAY + 12 * HOUR
            # Lines share their timestamps.
            entries = [
                (noon + n // 4, {"service_name": "shop"}, f"{'INFO paid' if n % 3 else line} {n}")
                for n in range(600)
            ]
            user.push(entries).checked("the push")
            user.flush()
            self.assertEqual(len(self.indexes(node)), day, "the flush writes the index")

        def run(query, headers=None):
            asked = {"start": self.now - 4 * DAY, "end": self.now, "step": "1d", "limit": 500}
            data = user.get(LOKI + "query_range", headers, query=query, **asked)["data"]
            return data["result"], data["stats"]["querier"]["store"]["totalChunksDownloaded"]

        lines = '{service_name="shop"} | errors'
        levels = f"sum by (detected_level) (count_over_time({lines} | drop __error__ [1d]))"
        absent = f'{lines} | fingerprint | error_fingerprint="0"'
        for query, blocks in (lines, 1), (levels, 0), (absent, 0):
            self.assertEqual(run(query), (run(query, PLAIN)[0], blocks), query)

    def test_a_flush_writes_the_index_that_its_segment_gives(self):
        node = self.node()
        entries = [self.entry(0) for _ in range(2500)]
        # A flush of this size gives each day an object of its own.
        padding = [(self.now - n, {"a": "b"}, "INFO " + "x" * 4000) for n in range(300)]
        User(node).push(entries + entries[:50] + padding).checked("the push")
        User(node).flush()
        indexes = self.indexes(node)
        self.assertTrue(indexes)
        node.stop()
        for path in indexes:
            path.unlink()
        node = self.node()
        self.until(lambda: self.indexes(node) == indexes)

    def test_a_range_that_moves_with_the_clock(self):
        user = User(self.indexed_node())
        for shift in 0, 5 * SECOND, 10 * SECOND, 3 * MINUTE:
            asked = {"start": self.now - 2 * DAY + shift, "end": self.now - 3 * MINUTE + shift}
            self.assertEqual(
                user.get(SIGYN + "errors", **asked), user.get(SIGYN + "errors", PLAIN, **asked)
            )
            if shift:
                user.push([self.entry(1) for _ in range(20)]).checked("the push")

    def test_the_page_of_an_error(self):
        user = User(self.indexed_node())
        term = user.get(SIGYN + "errors", query="KeyError")["groups"][0]["term"]
        asked = {"group": term, "start": self.now - HOUR, "end": self.now, "at": self.now - DAY}
        for route in SIGYN + "errors/group", SIGYN + "errors/occurrence":
            self.assertEqual(user.get(route, **asked), user.get(route, PLAIN, **asked))

    def test_a_missing_or_corrupt_index_is_built_again(self):
        node = self.indexed_node()
        expected = self.results(User(node), PLAIN)
        node.stop()
        indexes = self.indexes(node)
        missing, corrupt, *_ = indexes
        missing.unlink()
        corrupt.write_bytes(indexes[corrupt][:-1] + bytes([indexes[corrupt][-1] ^ 1]))
        node = self.node(**self.settings())
        self.assertEqual(self.results(User(node)), expected)
        self.until(lambda: self.indexes(node) == indexes)

    def test_erasure_of_other_lines_or_of_errors(self):
        node = self.indexed_node()
        # This stream is the first of its segment, so its erasure gives the others new numbers.
        User(node).push([(self.now - MINUTE, {"a": "first"}, "INFO hello")]).checked("the push")
        self.push_round(node, 1)
        User(node).flush()
        queries = ['{a="first"}', '{pod=~".+"} |= "paid"', '{pod=~".+"} | detected_level="warn"']
        for query in [*queries, '{pod=~".+"} | zone="a"', '{pod="2"}']:
            self.delete(node, query)
            self.await_erasure(node)
            self.until(lambda: User(node).metric(PENDING), equals=0)
            self.assertEqual(self.results(User(node)), self.results(User(node), PLAIN), query)

    def test_a_pending_delete_request_costs_only_the_errors_that_it_hides(self):
        node = self.indexed_node()
        node.stop()
        node = self.node()
        self.delete(node, '{pod=~".+"} |= "paid"')
        self.assertLess(self.bytes_read(node), self.bytes_read(node, PLAIN) / 5)
        self.delete(node, '{pod=~".+"} |= "order 1" | logfmt | zone="a"')
        self.compare([node])

    def test_the_gauge_counts_what_a_full_disk_prevents(self):
        node = self.indexed_node()
        node.stop()
        for path in self.indexes(node):
            path.unlink()
        self.assertGreater(User(self.node(storage__disk_reserve="1000TB")).metric(PENDING), 0)

    def test_erased_text_is_in_no_index(self):
        node = self.indexed_node()
        self.assertIn(b"sealed", b"".join(self.indexes(node).values()))
        self.delete(node, '{pod=~".+"} |= "sealed"')
        self.assertNotIn("sealed", str(self.results(User(node))))
        self.await_erasure(node)
        self.assertNotIn(b"sealed", b"".join(self.indexes(node).values()))
