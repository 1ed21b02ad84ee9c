"""logship forgets nothing that it has read, and reports each gap with its size."""

import base64
import json
import logging.handlers
import random
import signal
import socket
import time
from typing import Any

from client import SIGYN
from fake_cloudwatch_logs import Event, FakeCloudWatchLogs
from server_process import LOOPBACK, free_port
from shipping.agent import ShippingTest

AWS = {"AWS_REGION": "us-east-1", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test"}
MINUTE = 60_000


class OutageTest(ShippingTest):
    def setUp(self) -> None:
        super().setUp()
        self.log = self.directory / "shop.txt"
        self.log.touch()

    def files(self, **settings: Any) -> list[dict[str, Any]]:
        source = {"name": "shop", "type": "file", "paths": [str(self.log)], "rescan": "50ms"}
        return [source | {"detect": {"max_wait_time": "50ms"}} | settings]

    def append(self, text: str, suffix: str = "") -> None:
        with open(f"{self.log}{suffix}", "a") as file:
            file.write(text)

    def batches(self) -> list[Any]:
        return sorted(self.directory.glob("state/buffer-main/*.batch"))

    def expect_alert(self, pattern: str) -> None:
        def summaries() -> str:
            alerts = self.server.get(SIGYN + "alerts")["alerts"]
            return " ".join(alert["annotations"]["summary"] for alert in alerts)

        self.until(lambda: "has missed logs" in summaries())
        self.assertRegex(summaries(), pattern)


class BufferTests(OutageTest):
    def test_files_that_rotate_during_an_outage_survive_a_kill(self) -> None:
        self.configure(self.files(), {"memory": "8KiB"}, batch={"age": "30ms", "bytes": "4KiB"})
        handler = logging.handlers.RotatingFileHandler(self.log, maxBytes=20_000, backupCount=2)
        self.addCleanup(handler.close)
        seeded, lines = random.Random(1), []
        self.outage = "down"
        for number in [signal.SIGKILL, signal.SIGTERM]:
            self.start_agent()
            for _ in range(5):
                for _ in range(80):
                    noise = base64.b64encode(seeded.randbytes(150)).decode()
                    lines.append(f"INFO order {len(lines)} {noise}")
                    handler.emit(logging.makeLogRecord({"msg": lines[-1]}))
                self.until(self.buffered_lines, equals=len(lines))
                self.until(self.is_committed)
            self.stop_agent(number)
        self.outage = None
        self.start_agent()
        self.expect_lines(lines)
        self.assertNotIn("logship_gaps_total", self.metrics())

    def buffered_lines(self) -> int:
        return sum(int.from_bytes(path.read_bytes()[8:16], "little") for path in self.batches())

    def is_committed(self) -> bool:
        files = json.loads((self.directory / "state/shop.positions.json").read_text())["files"]
        return all(file["offset"] == file["marks"][-1][1] for file in files if file["marks"])

    def test_syslog_survives_a_restart_during_an_outage(self) -> None:
        port, lines = free_port(), [f"message {number}" for number in range(500)]
        self.configure([{"type": "syslog", "tcp": f"{LOOPBACK}:{port}"}])
        self.outage = "down"
        self.start_agent()
        with socket.create_connection((LOOPBACK, port)) as sender:
            sender.sendall("".join(f"<14>1 - h a - - - {line}\n" for line in lines).encode())
            self.until(lambda: self.records()["read"] > 0)
        self.stop_agent()
        self.outage = None
        self.start_agent()
        self.expect_lines(lines)

    def test_a_renamed_file_is_followed_after_it_was_closed_and_after_a_restart(self) -> None:
        self.configure(self.files(rotate_wait="50ms"))
        self.append("one\n")
        self.start_agent()
        self.expect_lines(["one"])
        self.log.rename(f"{self.log}.1")
        self.append("two\n")
        self.expect_lines(["one", "two"])
        self.until(lambda: 'logship_open_files{source="shop"} 1' in self.metrics())
        self.append("late\n", ".1")
        self.expect_lines(["one", "two", "late"])
        self.stop_agent()
        self.start_agent()
        self.append("three\n")
        self.expect_lines(["one", "two", "late", "three"])
        self.append("later\n", ".1")
        self.expect_lines(["one", "two", "late", "three", "later"])

    def test_late_cloudwatch_events_are_stored_once(self) -> None:
        logs, now = self.closing(FakeCloudWatchLogs()), int(time.time() * 1000)
        events = logs.groups["/shop"]
        events.append(Event("1", "current", now))
        source = {"type": "cloudwatch", "groups": ["/shop"], "poll": "30ms", "start_from": "1m"}
        self.configure([source])
        self.start_agent(AWS_ENDPOINT_URL=logs.url, **AWS)
        self.expect_lines(["current"])

        def arrive(stream: str, *minutes: int) -> None:
            arrival = int(time.time() * 1000)
            for age in minutes:
                events.append(Event(f"{stream}{age}", "old", now - age * MINUTE, arrival, stream))

        def sent() -> int:
            return self.records()["delivered"]

        arrive("stream", 8)
        arrive("idle", 300)
        self.until(sent, equals=3)
        self.stop_agent()
        logs.lists_streams = False
        arrive("backlog", 120, 30, 0)
        self.start_agent(AWS_ENDPOINT_URL=logs.url, **AWS)
        self.until(sent, equals=3)
        logs.downloads.clear()
        logs.lists_streams = True
        self.until(lambda: logs.downloads["/shop", "idle300"])
        self.stop_agent()
        count = 'sum(count_over_time({job="aws_cloudwatch"}[6h]))'
        self.assertEqual(self.server.number(count), 6)


class GapTests(OutageTest):
    def test_a_truncation_during_a_stop_is_reported_after_an_outage(self) -> None:
        self.configure(self.files(), {"url": self.server.url})
        self.append("first\n")
        self.start_agent()
        self.expect_lines(["first"])
        self.stop_agent()
        self.log.write_text("another text\n")
        self.configure(self.files(), {"url": f"http://{LOOPBACK}:{free_port()}"})
        self.start_agent()
        self.until(lambda: "truncated" in self.said())
        self.stop_agent()
        self.configure(self.files(), {"url": self.server.url})
        self.start_agent()
        self.expect_alert("Source shop .* truncated or replaced .* after byte 6")

    def test_rotation_that_outruns_a_blocked_source(self) -> None:
        self.configure(self.files(), {"url": self.server.url})
        self.append("first\n")
        self.start_agent()
        self.expect_lines(["first"])
        with self.suspended_agent():
            for number in range(5):
                self.log.rename(f"{self.log}.1")
                self.append(f"in file {number}\n" * 100)
                # File times advance in ticks.
                end = time.time() + 0.02
                self.until(lambda end=end: time.time() > end)
        self.expect_alert("Source shop .* rotation has deleted files .* before logship could open")

    def test_rejected_lines(self) -> None:
        stages = [{"timestamp": {"source": "at", "format": "Unix"}}]
        stages.insert(0, {"regex": {"expression": r"(?P<at>\d+)"}})
        limits = {"reject_old_samples": True, "reject_old_samples_max_age": "1h"}
        self.server = self.serve({"limits": limits}, name="strict")
        self.configure(self.files(stages=stages), {"url": self.server.url})
        self.append("1000000000 a\n1000000001 b\n")
        self.start_agent()
        self.expect_alert(r"Source shop .* rejected lines with status 400 \(2 lines\)")

    def test_a_corrupt_buffer(self) -> None:
        self.configure(self.files())
        self.outage = "down"
        self.append("first\n")
        self.start_agent()
        self.until(self.batches)
        self.stop_agent()
        self.batches()[0].write_bytes(b"x" * 30)
        self.configure(self.files(), {"url": self.server.url})
        self.start_agent()
        self.expect_alert(r"Source buffer-main .* corrupt .*\(30 bytes\)")
        size = 'logship_gap_size_total{cause="corrupt",source="buffer-main",unit="bytes"} 30'
        self.assertIn(size, self.metrics())


class DefaultTests(OutageTest):
    TRACE = 'Traceback (most recent call last):\n  File "a.py", line 9, in pay\nKeyError: coupon'

    def ship(self, text: str, **settings: Any) -> None:
        self.configure([{"name": "shop", "type": "file", "paths": [str(self.log)]} | settings])
        self.append(text)
        self.start_agent()

    def test_lines_have_their_own_times_and_stages_see_single_lines(self) -> None:
        stamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 1800))
        mask = {"replace": {"expression": "^KeyError: (.*)$", "replace": "***"}}
        entry = f"{stamp} ERROR cannot pay\n{self.TRACE}"
        self.ship(entry + "\n", stages=[mask])
        self.expect_lines([entry.replace("coupon", "***")])
        self.assertFalse(self.server.number('sum(count_over_time({service_name="shop"}[10m]))'))

    def test_the_timestamp_stage_fits_the_zone(self) -> None:
        stages = [
            {"regex": {"expression": r"at (?P<at>\S+)"}},
            {"timestamp": {"source": "at", "format": "02.01.2006/15:04:05"}},
        ]
        self.ship("started\n", stages=stages)
        self.expect_lines(["started"])
        for hours in [9, -7]:
            wall = time.gmtime(time.time() + hours * 3600)
            self.append(time.strftime("paid at %d.%m.%Y/%H:%M:%S\n", wall))
        count = 'sum(count_over_time({filename=~".+"} |= "paid" [5m]))'
        self.until(lambda: self.server.number(count), equals=2)
        self.assertNotIn('reason="future"', self.metrics())

    def test_lines_that_the_previous_release_may_have_sent_are_not_doubled(self) -> None:
        lines = self.TRACE.split("\n")
        source = {"name": "shop", "type": "file", "paths": [str(self.log)]}
        self.configure([source | {"detect": False}], service_names="labels")
        self.append(self.TRACE + "\n")
        self.start_agent()
        self.expect_lines(lines)
        self.stop_agent()
        # The state of a 0.8.0 that was killed between a push and its response.
        path = self.directory / "state/shop.positions.json"
        state = json.loads(path.read_text())
        del state["defaults"], state["files"][0]["tail"]
        state["files"][0]["offset"] = 0
        path.write_text(json.dumps(state))
        self.ship(f"ERROR new\n{self.TRACE}\n")
        self.expect_lines([*lines, f"ERROR new\n{self.TRACE}"])
