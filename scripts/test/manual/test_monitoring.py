"""The Prometheus rules: they pass their tests, agree with docs/reference/monitoring.md, and work against a real server."""
import re
import shutil

from client import Client
from harness import ProcessTest, installed
from manual.pages import ROOT, block
from server_process import LOOPBACK, RARE_GO_COLLECTION, free_port

PROGRAMS = ROOT / ".clients/prometheus/usr/bin"
RULES = ROOT / "config/prometheus/sigyn.rules.yaml"
ALL_RULES = sorted(RULES.parent.glob("*.rules.yaml"))
TESTS = sorted(RULES.parent.glob("*.rules.test.yaml"))
HOW_TO = "how-to/monitor-sigyn.md"
METRIC = re.compile(r"\b(?:sigyn|logship)_\w+")
FAILURE = re.compile(r"fail|drop|damage|refus|reject|evict|missed|given_up|retries|truncated|unparsed|unknown|late_|left_|blocked|overdue")


def text_of(paths):
    """Returns the files' text, with a pattern of metric names written out."""
    def names(match):
        return " ".join(f"logship_{name}_total" for name in match[1].split("|"))

    return re.sub(r'\{__name__=~"logship_\(([^)]+)\)_total"\}', names, "".join(path.read_text() for path in paths))


def page_section(title):
    return (ROOT / "docs/reference/monitoring.md").read_text().partition(title)[2].partition("\n#")[0]


def rules():
    """Returns the severity and expression of each alert, by its name."""
    found = re.findall(r"- alert: (\w+)\n +expr: (.*?)\n +(?:for: \w+\n +)?labels: \{severity: (\w+)\}", text_of(ALL_RULES), re.DOTALL)
    assert len(found) == text_of(ALL_RULES).count("- alert:") > 25
    return {name: (severity, expression) for name, expression, severity in found}


class MonitoringTests(ProcessTest):
    @classmethod
    def setUpClass(cls):
        installed("test/clients/install")

    def promtool(self, *arguments):
        self.run_program(PROGRAMS / "promtool", *arguments, status=0, **RARE_GO_COLLECTION)

    def test_every_rule_is_tested_firing_and_quiet(self):
        self.promtool("test", "rules", *TESTS)
        quiet = re.findall(r"alertname: (\w+), eval_time: \w+, exp_alerts: \[\]", text_of(TESTS))
        firing = re.findall(r"alertname: (\w+)\n +eval_time: \w+\n +exp_alerts:\n +- exp_labels", text_of(TESTS))
        self.assertEqual(set(quiet), rules().keys())
        self.assertEqual(set(firing), rules().keys())

    def test_the_page_and_the_rules_agree(self):
        section = page_section("## What to alert on")
        rows = [line.split(" | ") for line in section.splitlines() if line.startswith("| ")][1:]
        self.assertEqual({name.strip("| `"): (severity, set(METRIC.findall(metrics))) for name, severity, metrics, _ in rows},
                         {name: (severity, set(METRIC.findall(expression))) for name, (severity, expression) in rules().items()})

    def test_every_metric_and_label_exists(self):
        labels = dict(re.findall(r"(?m)^\| `(\w+)` \| \w+ \| ([^|]*)\|", (ROOT / "docs/reference/metrics.md").read_text()))
        for _, expression in rules().values():
            for metric, matchers in re.findall(r"\b((?:sigyn|logship)_\w+)(\{[^}]*\})?", expression):
                self.assertIn(metric, labels.keys())
                for label in re.findall(r'(\w+)[=!]~?=?"', matchers):
                    self.assertIn(f"`{label}`", labels[metric])

    def test_every_counter_of_failures_has_a_rule_or_a_reason(self):
        metrics = set(METRIC.findall((ROOT / "docs/reference/metrics.md").read_text()))
        watched = set(METRIC.findall(" ".join(expression for _, expression in rules().values())))
        excused = set(METRIC.findall(page_section("### Failures without a rule")))
        self.assertEqual({name for name in metrics if FAILURE.search(name)} - watched - excused, set())
        self.assertEqual(excused - metrics, set())

    def test_prometheus_follows_the_how_to_and_reports_a_full_disk(self):
        size = shutil.disk_usage(self.directory).total
        server = self.serve(SIGYN_STORAGE_DISK_RESERVE=str(size))
        shutil.copy(RULES, self.directory)
        self.write("prometheus.yml", "global: {scrape_interval: 200ms, evaluation_interval: 200ms}\n"
                   + block(HOW_TO, "yaml").replace("127.0.0.1:3100", server.address))
        self.promtool(*block(HOW_TO, "sh").split()[1:])
        address = f"{LOOPBACK}:{free_port()}"
        prometheus = self.spawn("prometheus", PROGRAMS / "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=metrics",
                                f"--web.listen-address={address}", url=f"http://{address}")
        prometheus.await_ready(path="/-/ready")

        def query(text):
            return Client(prometheus.url).get("/api/v1/query", query=text)["data"]["result"]

        self.until(lambda: {series["metric"]["alertname"] for series in query("ALERTS")},
                   equals={"SigynDiskLow", "SigynDiskFilling", "SigynDiskFull"})
        # A scrape that exceeds its interval hides the series until the next one.
        self.until(lambda: [float(series["value"][1]) for series in query("sigyn_disk_size_bytes")], equals=[size])
