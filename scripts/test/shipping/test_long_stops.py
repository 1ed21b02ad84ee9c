"""After a long stop, logship ships what has appeared meanwhile, or reports what it has missed."""

import os
import time
from typing import Any

from client import SIGYN
from fake_cloudwatch_logs import Event, FakeCloudWatchLogs
from shipping.agent import ShippingTest

AWS = {"AWS_REGION": "us-east-1", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test"}


class LongStopTests(ShippingTest):
    def configure_with_reports(self, source: dict[str, Any]) -> None:
        self.configure([{"name": "logs"} | source], target={"url": self.server.url})

    def age(self, seconds: float) -> None:
        """Lets what was just written exceed a source's age limit."""
        end = time.time() + seconds
        self.until(lambda: time.time() > end)

    def reported(self, member: str) -> list[Any]:
        agents = self.server.get(SIGYN + "agents")["agents"]
        return [item for agent in agents for source in agent["sources"] for item in source[member]]

    def summaries(self) -> str:
        alerts = self.server.get(SIGYN + "alerts")["alerts"]
        return " ".join(alert["annotations"]["summary"] for alert in alerts)

    def test_files_of_the_stop_are_read_despite_ignore_older(self) -> None:
        ancient = self.directory / "app-ancient.txt"
        ancient.write_text("ancient\n")
        os.utime(ancient, (1e9, 1e9))
        paths = [f"{self.directory}/app-*.txt"]
        self.configure([{"type": "file", "paths": paths, "ignore_older": "1s"}])
        self.start_agent()
        self.until(lambda: list((self.directory / "state").glob("*.positions.json")))
        self.stop_agent()
        (self.directory / "app-new.txt").write_text("of the stop\n")
        self.age(1.5)
        self.start_agent()
        self.expect_lines(["of the stop"])

    def test_rotation_that_outruns_a_stop_notifies(self) -> None:
        log = self.directory / "app.txt"
        log.write_text("first\n")
        self.configure_with_reports({"type": "file", "paths": [str(log)]})
        self.start_agent()
        self.expect_lines(["first"])
        self.stop_agent()
        log.unlink()
        (self.directory / "app.txt.1").write_text("the third file\n")
        log.write_text("the fourth file\n")
        self.start_agent()
        self.until(
            lambda: f"has missed logs: rotation has deleted files of {log}" in self.summaries()
        )
        self.until(lambda: len(self.entries()), equals=3)

    def test_a_log_group_of_the_stop_is_read_from_its_creation(self) -> None:
        logs = self.closing(FakeCloudWatchLogs())
        logs.groups["/shop/archive"] = logs.groups["/shop/old"] = []
        logs.details["/shop/archive"] = {"logGroupClass": "INFREQUENT_ACCESS"}
        source = {"type": "cloudwatch", "groups": ["/shop/*"], "start_from": "1s", "poll": "1s"}
        self.configure_with_reports(source)
        self.start_agent(AWS_ENDPOINT_URL=logs.url, **AWS)
        self.until(lambda: "/shop/archive" in str(self.reported("notes")))
        self.stop_agent()
        now = int(time.time() * 1000)
        logs.groups["/shop/new"] = [Event("1", "of the stop", now)]
        logs.details["/shop/new"] = {"creationTime": now}
        self.age(1.5)
        self.start_agent(AWS_ENDPOINT_URL=logs.url, **AWS)
        self.until(lambda: [line for line, _ in self.entries()], equals=["of the stop"])
        self.assertEqual(self.reported("failures"), [])
