"""Errors during the server's own outage page once they arrive, and healthy services never do."""

import contextlib
import shutil
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager
from functools import partial

from client import LOKI, SECOND
from health.faulty_aws import BUCKET, HealthTest
from node import Node

# If logship or this process stalls for a whole window, the services are silent and rightly page.
WINDOW_SECONDS = 15
WINDOW = f"[{WINDOW_SECONDS}s]"
SERVICES = ("shop", "cart")
ERRORS = f'sum by (app) (count_over_time({{app=~".+"}} |= "error" {WINDOW})) > 5'
RULES = [
    {"alert": "Errors", "expr": ERRORS},
    {"alert": "Silent", "expr": f'absent_over_time({{app="cart"}} {WINDOW})'},
    {"alert": "Few", "expr": f'(sum(count_over_time({{app="shop"}} {WINDOW})) or vector(0)) < 1'},
]


class Site(HealthTest):
    """A server or cluster with a pager, and two services whose files logship follows."""

    def open(self, node_count: int = 1) -> None:
        pager = {"name": "pager", "url": self.chat.url, "routing_key": "key", "default": True}
        self.settings = (self.settings if node_count > 1 else {}) | {
            "ruler.receivers_file": self.write("receivers.yaml", {"pagerduty": [pager]}),
            "ruler.batch_send_deadline": "200ms",
            "limits.per_tenant_override_config": self.write("limits.yaml", {"overrides": {}}),
            "limits.per_tenant_override_period": "100ms",
        }
        self.nodes: list[Node] = [self.start(name) for name in "ab"[:node_count]]
        self.node = self.nodes[0]

    def repeat(self, action: Callable[[], object]) -> None:
        is_over = threading.Event()

        def run() -> None:
            while not is_over.wait(0.2):
                action()

        thread = threading.Thread(target=run)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(is_over.set)

    def log(self, text: str, *files: str) -> None:
        for file in files:
            with (self.directory / file).open("a") as output:
                output.write(f"{text} {time.time_ns()}\n")

    def configure_agent(self) -> str:
        stages = [
            {"regex": {"expression": r"(?P<time>\d+)$"}},
            {"timestamp": {"source": "time", "format": "UnixNs"}},
            {"regex": {"source": "filename", "expression": r"(?P<app>\w+)\.\w+$"}},
            {"labels": {"app": None}},
        ]
        paths = [f"{self.directory}/{name}.*" for name in SERVICES]
        sources = [{"type": "file", "paths": paths, "stages": stages}]
        target = {"url": self.node.url, "backoff": {"max": "3s"}}
        config = {"targets": [target], "sources": sources, "batch": {"age": "200ms"}}
        return self.write("logship.yaml", config)

    def add_rules(self, *rules: object) -> None:
        group = {"name": "shop", "interval": "1s", "rules": rules}
        self.node.send("POST", LOKI + "rules/test", group).checked("the rules")

    def pages(self) -> list[str]:
        """Returns the title of each incident, except those of self-alerts."""
        events = [event for event in self.chat.bodies() if event["event_action"] == "trigger"]
        payloads = {event["dedup_key"]: event["payload"] for event in events}.values()
        return [item["summary"] for item in payloads if not item["class"].startswith("Sigyn")]

    def await_evaluations(self, count: int) -> None:
        def total() -> float:
            running = [node for node in self.nodes if node.is_running]
            return sum(node.metric("sigyn_rule_evaluations_total") for node in running)

        expected = total() + count * len(RULES)
        self.until(lambda: total() >= expected, "the rules are evaluated")

    def suffer(self, outage: AbstractContextManager[None]) -> None:
        """Logs errors to a new file during an outage that outlasts their window."""
        self.repeat(lambda: self.log("served", "shop.out", "cart.out"))
        self.agent = self.spawn("logship", "logship", "run", "-c", self.configure_agent())
        self.until(lambda: all(self.node.lines(f'{{app="{name}"}}') for name in SERVICES))
        self.add_rules(*RULES)
        self.await_evaluations(2)
        with outage:
            time.sleep(1)
            for _ in range(20):
                self.log("error: cannot pay", "shop.err")
            time.sleep(WINDOW_SECONDS + 2)
        self.until(lambda: len(self.node.lines('{app="shop"} |= "error"')) >= 20, "the backlog")

    @contextlib.contextmanager
    def stopped(self, kill: bool) -> Iterator[None]:
        self.node.stop(kill=kill)
        yield
        self.node.start()

    @contextlib.contextmanager
    def disk_full(self) -> Iterator[None]:
        self.node.stop()
        reserve = shutil.disk_usage(self.directory).total
        self.node.environment["SIGYN_STORAGE_DISK_RESERVE"] = f"{reserve}B"
        self.node.start()
        yield
        self.node.stop()
        del self.node.environment["SIGYN_STORAGE_DISK_RESERVE"]
        self.node.start()

    @contextlib.contextmanager
    def limited(self, **limits: object) -> Iterator[None]:
        self.write("limits.yaml", {"overrides": {"fake": limits}})
        self.until(lambda: self.node.push_line("probe", job=str(time.time())).status, equals=429)
        yield
        self.write("limits.yaml", {"overrides": {}})

    @contextlib.contextmanager
    def quota_used(self) -> Iterator[None]:
        with self.limited(daily_ingestion_quota="1B"):
            yield
        self.until(lambda: self.node.push_line("probe").status, equals=204)
        # Otherwise logship would wait for a minute.
        self.restart_agent()

    @contextlib.contextmanager
    def bucket_down(self) -> Iterator[None]:
        self.aws.denied = {"a": BUCKET, "b": BUCKET}
        yield
        self.aws.denied = {}

    @contextlib.contextmanager
    def node_lost(self) -> Iterator[None]:
        self.node.stop(kill=True)
        yield
        self.node = self.nodes[1]
        self.restart_agent()

    def restart_agent(self) -> None:
        self.agent.stop(kill=True)
        self.agent = self.spawn("logship", "logship", "run", "-c", self.configure_agent())


OUTAGES: dict[str, Callable[[Site], AbstractContextManager[None]]] = {
    "downtime": partial(Site.stopped, kill=False),
    "kill": partial(Site.stopped, kill=True),
    "freeze": lambda site: site.node.suspended(),
    "full disk": Site.disk_full,
    "quota": Site.quota_used,
    "rate limit": partial(Site.limited, ingestion_rate_mb=1e-6, ingestion_burst_size_mb=1e-6),
    "stream limit": partial(Site.limited, max_global_streams_per_user=2),
    "cluster's bucket": Site.bucket_down,
    "cluster's failover": Site.node_lost,
}


def pages_after(kind: str) -> list[str]:
    site = Site()
    site.setUp()
    try:
        site.open(node_count=2 if kind.startswith("cluster") else 1)
        site.suffer(OUTAGES[kind](site))
        site.until(lambda: any("Errors" in page for page in site.pages()), f"{kind}: a page")
        site.await_evaluations(3)
        return site.pages()
    finally:
        site.doCleanups()


class BacklogTests(Site):
    def test_only_the_errors_page_after_each_kind_of_outage(self) -> None:
        # They mostly wait, so all run at once.
        with ThreadPoolExecutor(len(OUTAGES)) as pool:
            pages = dict(zip(OUTAGES, pool.map(pages_after, OUTAGES), strict=True))
        self.assertEqual({kind: found for kind, found in pages.items() if len(found) != 1}, {})

    def test_a_search_rule_follows_a_source_that_is_eight_minutes_late(self) -> None:
        self.open()
        line = ["status=200"]
        self.repeat(lambda: self.node.push_line(line[0], age=480 * SECOND, app="cdn"))
        self.until(lambda: len(self.node.lines('{app="cdn"}')) > 10)
        self.add_rules(
            {"alert": "Failures", "search": "service=cdn status>=500", "above": 5},
            {"alert": "Silent", "search": "service=cdn", "below": 1},
        )
        self.await_evaluations(1)
        line[0] = "status=503"
        self.until(self.pages)
        self.assertEqual(["Failures" in page for page in self.pages()], [True], self.pages())
