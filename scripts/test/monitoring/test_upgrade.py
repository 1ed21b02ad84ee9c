"""What 0.5.0 has stored about monitoring opens whole, and its open incidents are neither repeated nor dropped.

To write the fixture, run this test with SIGYN_TEST_WRITE_FIXTURE set to the directory of the released programs.
"""

import json
import os
import signal
import tarfile
from pathlib import Path

from client import DAY, LOKI, SECOND, SIGYN
from harness import ProcessTest
from listener import Receiver
from node import Node, variables_of
from server_process import ROOT

FIXTURE = Path(ROOT, "Tests/Programs/EndToEndTests/Fixtures/0.5.0/monitoring.tar.gz")
SAMPLED_AT = 1_798_000_000 * SECOND
PODS = 14
DASHBOARD = {"name": "shop", "panels": [{"title": "errors", "query": "level=error"}]}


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
    def start(self, binaries=None):
        self.pager = self.closing(Receiver())
        receivers = {"pagerduty": [{"name": "pager", "url": self.pager.url, "routing_key": "key"}]}
        settings = {
            "ruler.receivers_file": self.write("receivers.yaml", receivers),
            "ruler.chat_resend_delay": "36500d",
            "ruler.catch_up_delay": "0s",
            "ruler.catch_up_max": "5s",
            "ruler.directory": self.directory / "rules",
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

    def write_fixture(self, binaries):
        node = self.start(binaries)
        node.send("POST", LOKI + "rules/test", group(PODS)).checked("the rule")
        for line in "value=2 ", "value=1":
            node.push([(SAMPLED_AT, {"__metric__": "load"}, line)]).checked("the sample")
        node.send("POST", SIGYN + "dashboards", DASHBOARD).checked("the dashboard")
        self.until(lambda: len(self.keys("trigger")), equals=PODS + 1)
        self.until(lambda: node.get(SIGYN + "receivers")["receivers"][0]["waiting"], equals=0)
        node.stop()
        self.write("node/incidents.json", self.keys("trigger"))
        with tarfile.open(FIXTURE, "w:gz") as archive:
            for path in sorted(node.data.rglob("*")):
                if path.is_file() and path.name != "reserve":
                    archive.add(path, str(path.relative_to(self.directory)))
        node.data.rename(self.directory / "written")

    def test_the_state_of_0_5_0(self):
        if binaries := os.environ.get("SIGYN_TEST_WRITE_FIXTURE"):
            self.write_fixture(binaries)
        self.run_program("tar", "-xzmf", FIXTURE, status=0)
        incidents = json.loads((self.directory / "node/incidents.json").read_text())
        node = self.start()
        self.until(lambda: node.metric("sigyn_rule_evaluations_total") > 8)
        self.assertEqual(self.pager.received, [])
        [dashboard] = node.get(SIGYN + "dashboards")["dashboards"]
        self.assertEqual(dashboard | DASHBOARD, dashboard)
        self.assertEqual(
            node.lines('{__metric__="load"}', start=SAMPLED_AT, end=SAMPLED_AT + 1), ["value=2 "]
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
