"""A release's monitoring state opens whole, and its incidents are neither repeated nor dropped.

To write a fixture, set SIGYN_TEST_WRITE_FIXTURE to the directory of that release's programs.
"""

import json
import os
import signal
import tarfile
from pathlib import Path
from typing import NamedTuple

from client import DAY, LOKI, SECOND, SIGYN
from harness import ProcessTest
from listener import Receiver
from node import Node, variables_of
from server_process import ROOT

FIXTURES = Path(ROOT, "Tests/Programs/EndToEndTests/Fixtures")
SAMPLED_AT = 1_798_000_000 * SECOND
PODS = 14
DASHBOARD = {"name": "shop", "panels": [{"title": "errors", "query": "level=error"}]}


class Release(NamedTuple):
    version: str
    incidents: int
    # Two samples of one timestamp, of which the first has the higher revision.
    samples: tuple[str, str]
    has_grouping_and_end_markers: bool

    @property
    def fixture(self) -> Path:
        return FIXTURES / self.version / "monitoring.tar.gz"


def group(pods):
    series = " or ".join(
        f'label_replace(vector(1), "pod", "p{number}", "", "")' for number in range(pods)
    )
    return {
        "name": "shop",
        "interval": "1s",
        "rules": [{"alert": "Down", "expr": series or "vector(0) > 1"}],
    }


class UpgradeTest(ProcessTest):
    def start(self, release: Release, binaries: str | None = None) -> Node:
        self.pager = self.closing(Receiver())
        pager: dict[str, object] = {"name": "pager", "url": self.pager.url, "routing_key": "key"}
        receivers = {"pagerduty": [pager]}
        if release.has_grouping_and_end_markers:
            receivers["pagerduty"].append(
                pager | {"name": "grouped", "routing_key": "grouped", "group_by": ["alertname"]}
            )
        settings = {
            "ruler.receivers_file": self.write("receivers.yaml", receivers),
            "ruler.chat_resend_delay": "36500d",
            "ruler.catch_up_max": "5s",
            # Relative, because the stored self-alert quotes it.
            "ruler.directory": "rules",
            "series.retention_period": "36500d",
            "storage.disk_reserve": "1MiB",
            "ruler.batch_send_deadline": "200ms",
        }
        (self.directory / "rules").mkdir(exist_ok=True)
        self.write("rules/invalid.yaml", "groups: [")
        node = Node(self.directory, "node", binaries) if binaries else Node(self.directory, "node")
        node.environment = self.environment | variables_of(settings)
        self.addCleanup(node.stop, kill=True)
        node.start()
        return node

    def keys(self, action):
        return sorted(
            event["dedup_key"] for event in self.pager.bodies() if event["event_action"] == action
        )

    def write_fixture(self, release: Release, binaries: str) -> None:
        node = self.start(release, binaries)
        node.send("POST", LOKI + "rules/test", group(PODS)).checked("the rule")
        for line in release.samples:
            node.push([(SAMPLED_AT, {"__metric__": "load"}, line)]).checked("the sample")
        if release.has_grouping_and_end_markers:
            marker = (SAMPLED_AT + 2 * SECOND, {"__metric__": "load"}, "sigyn_end=-1e308")
            node.push([marker]).checked("the end marker")
        node.send("POST", SIGYN + "dashboards", DASHBOARD).checked("the dashboard")
        self.until(lambda: len(self.keys("trigger")), equals=release.incidents)
        self.until(
            lambda: {row["waiting"] for row in node.get(SIGYN + "receivers")["receivers"]},
            equals={0},
        )
        node.stop()
        self.write("node/incidents.json", self.keys("trigger"))
        with tarfile.open(release.fixture, "w:gz") as archive:
            for path in sorted(node.data.rglob("*")):
                if path.is_file() and path.name != "reserve":
                    archive.add(path, str(path.relative_to(self.directory)))
        node.data.rename(self.directory / "written")

    def check_state(self, release: Release) -> Node:
        if binaries := os.environ.get("SIGYN_TEST_WRITE_FIXTURE"):
            version = self.run_program(Path(binaries, "sigyn").resolve(), "--version").stdout
            if release.version in version.split():
                self.write_fixture(release, binaries)
        self.run_program("tar", "-xzmf", release.fixture, status=0)
        incidents = json.loads((self.directory / "node/incidents.json").read_text())
        node = self.start(release)
        self.until(lambda: node.metric("sigyn_rule_evaluations_total") > 8)
        self.assertEqual(self.pager.received, [])
        [dashboard] = node.get(SIGYN + "dashboards")["dashboards"]
        self.assertEqual(dashboard | DASHBOARD, dashboard)
        self.assertEqual(
            node.lines('{__metric__="load"}', start=SAMPLED_AT, end=SAMPLED_AT + 1),
            [release.samples[0]],
        )
        self.assertEqual(
            len(node.lines('{__alert__="Down"}', start=SAMPLED_AT, end=SAMPLED_AT + 365 * DAY)),
            PODS,
        )
        node.send("POST", LOKI + "rules/test", group(0)).checked("the rule")
        self.write("rules/invalid.yaml", "groups: []")
        node.process.send_signal(signal.SIGHUP)
        self.until(lambda: self.keys("resolve"), equals=incidents)
        self.assertEqual(self.keys("trigger"), [])
        return node

    def test_the_state_of_0_5_0(self) -> None:
        samples = ("value=2 ", "value=1")
        self.check_state(Release("0.5.0", PODS + 1, samples, has_grouping_and_end_markers=False))

    def test_the_state_of_0_6_0(self) -> None:
        self.check_grouped_state("0.6.0")

    def test_the_state_of_0_7_0(self) -> None:
        self.check_grouped_state("0.7.0")

    def test_the_state_of_0_8_0(self) -> None:
        self.check_grouped_state("0.8.0")

    def check_grouped_state(self, version: str) -> None:
        # Ten pods have their own incidents, the others share one, and the rule file has one.
        # The receiver with `group_by` has two more.
        incidents = 10 + 1 + 1 + 2
        samples = ("value=2 revision=7", "value=1 revision=6")
        release = Release(version, incidents, samples, has_grouping_and_end_markers=True)
        node = self.check_state(release)
        query = 'last_over_time({__metric__="load"} | logfmt | unwrap value [1m])'
        for seconds, values in (1, ["2"]), (3, []):
            data = node.get(LOKI + "query", query=query, time=SAMPLED_AT + seconds * SECOND)["data"]
            self.assertEqual([series["value"][1] for series in data["result"]], values)
