"""Windows whose lines have not arrived, as the APIs and a webhook show them."""

import time
from typing import Any

from client import LOKI, MINUTE, SECOND, SIGYN
from harness import ProcessTest
from listener import Receiver

ERRORS = {"alert": "Errors", "expr": 'sum by (app) (count_over_time({app=~".+"} |= "error" [2s]))'}


class UndecidedTests(ProcessTest):
    def start(self, group: dict[str, object], settings: dict[str, str] | None = None) -> None:
        self.hook = self.closing(Receiver())
        receivers = self.write("hooks.yaml", {"chats": [{"url": self.hook.url, "form": "json"}]})
        self.node = self.serve(settings={"ruler.receivers_file": receivers} | (settings or {}))
        group = {"name": "shop", "interval": "500ms"} | group
        self.node.send("POST", LOKI + "rules/test", group).checked("the group")
        self.until(lambda: self.rule()["health"], equals="ok")

    def rule(self) -> Any:
        return self.node.get("/prometheus/api/v1/rules")["data"]["groups"][0]["rules"][0]

    def told(self) -> list[tuple[str, str]]:
        alerts = [alert for alert in self.hook.alerts() if "app" in alert["labels"]]
        return [(alert["labels"]["app"], alert["status"]) for alert in alerts]

    def await_resolution(self) -> None:
        def step() -> bool:
            self.node.push_line("served", age=0, app="shop")
            return ("shop", "resolved") in self.told()

        self.until(step, "the alert resolves")

    def test_a_burst_during_downtime_is_undecided_and_then_names_its_period(self) -> None:
        self.start({"rules": [ERRORS]})
        self.node.push_line("served", age=0, app="shop").checked("the push")
        self.node.stop()
        stopped_at = time.time_ns()
        time.sleep(3)
        self.node.start()
        self.until(lambda: "undecided" in self.rule())
        overview = self.node.get(SIGYN + "alerts")
        self.assertIn("was not running", overview["rules"][0]["undecided"]["reason"])

        self.node.push([(stopped_at, {"app": "shop"}, "error")]).checked("the backlog")
        self.await_resolution()
        self.assertEqual(self.told(), [("shop", "firing"), ("shop", "resolved")])
        self.assertIn("sigyn_period_start", self.hook.alerts()[0]["annotations"])

    def test_late_lines_notify_unless_they_are_imported(self) -> None:
        self.start({"rules": [ERRORS]})
        self.assertNotIn("max_lateness", self.node.send("GET", LOKI + "rules/test/shop").text)
        imported = (time.time_ns() - 2 * MINUTE, {"app": "old"}, "error")
        self.node.push([imported], {"X-Sigyn-Import": "1"}).checked("the import")
        self.node.push_line("error", age=30 * SECOND, app="cdn").checked("the push")
        self.until(self.told)
        self.assertEqual({app for app, _ in self.told()}, {"cdn"})

    def test_a_source_that_is_later_than_the_window_fires_and_is_not_silent(self) -> None:
        def is_late() -> bool:
            self.node.push_line("error", age=5 * SECOND, app="cdn").checked("the push")
            return "undecided" in self.rule()

        self.start({"rules": [ERRORS]})
        self.until(is_late, "the stream counts as late")
        lines = 'sum(count_over_time({app="cdn"} [2s]%s))'
        rules = [
            {"alert": "Absent", "expr": 'absent_over_time({app="cdn"} [2s])'},
            {
                "alert": "Fallen",
                "expr": f"({lines % ' offset 5m'} or vector(1)) unless {lines % ''}",
            },
        ]
        group = {"name": "silence", "interval": "500ms", "rules": rules}
        self.node.send("POST", LOKI + "rules/test", group).checked("the group")

        def is_waiting() -> bool:
            is_late()
            groups = self.node.get("/prometheus/api/v1/rules")["data"]["groups"]
            listed = [rule for group in groups for rule in group["rules"]]
            return bool(self.told()) and sum("undecided" in rule for rule in listed) == 3

        self.until(is_waiting, "all rules wait")
        self.assertEqual({alert["labels"]["alertname"] for alert in self.hook.alerts()}, {"Errors"})

    def test_late_lines_revise_the_stored_samples_even_before_a_crash(self) -> None:
        count = 'sum(count_over_time({app="shop"} [500ms])) or vector(0)'
        self.start(
            {"rules": [{"record": "lines", "expr": count}]}, {"ruler.batch_send_deadline": "100ms"}
        )

        def samples() -> list[Any]:
            return self.node.entries('{__metric__="lines"}', since="1h")

        def total() -> int:
            return sum(int(line.split()[0].removeprefix("value=")) for *_, line in samples())

        self.until(lambda: len(samples()) >= 5)
        times = sorted(at for at, *_ in samples())
        self.node.push([(times[0], {"app": "shop"}, "paid")]).checked("the push")
        self.until(total, equals=1)
        self.node.push([(at, {"app": "shop"}, "sent") for at in times[:2]]).checked("the push")
        self.node.stop(kill=True)
        self.node.start()
        self.until(total, equals=3)
        self.assertEqual(sum("revision=" in line for *_, line in samples()), 2)

    def test_a_term_on_a_label_does_not_wait_for_other_late_streams(self) -> None:
        rule = {"alert": "Stopped", "search": "team=web", "below": "1", "window": "10s"}
        self.start({"rules": [{"alert": "All", "search": "served", "below": "1", "window": "10s"}]})

        def push_late_line() -> None:
            self.node.push_line("served", age=20 * MINUTE, job="cdn").checked("the push")

        def is_late() -> bool:
            push_late_line()
            self.node.push_line("served", age=0, team="web").checked("the push")
            return "undecided" in self.rule()

        def has_fired() -> bool:
            push_late_line()
            return any(alert["labels"]["alertname"] == "Stopped" for alert in self.hook.alerts())

        self.until(is_late, "the other stream counts as late")
        group = {"name": "web", "interval": "500ms", "rules": [rule]}
        self.node.send("POST", LOKI + "rules/test", group).checked("the group")
        self.until(has_fired, "the silence is reported")

    def test_a_throttled_neighbour_keeps_no_alert_open(self) -> None:
        limits = {"limits.ingestion_rate_mb": "0.1", "limits.ingestion_burst_size_mb": "0.1"}
        self.start({"rules": [ERRORS]}, limits)

        def has_fired() -> bool:
            # A single push that stalls would arrive after its window.
            self.node.push_line("error", age=0, app="shop").checked("the push")
            return bool(self.told())

        self.until(has_fired, "the alert fires")
        self.assertEqual(self.node.push_line("x" * 200_000, app="batch").status, 429)
        self.await_resolution()
