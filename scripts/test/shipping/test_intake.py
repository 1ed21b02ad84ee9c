"""logship masks entries however they are joined, and marks or reports what it cannot keep."""

import base64
import json
import random
import signal
import socket
import time
from typing import Any

from client import SIGYN
from server_process import LOOPBACK, free_port
from shipping.agent import ShippingTest

REDACT = {"redact": {"presets": ["all"]}}


class IntakeTest(ShippingTest):
    def ship_file(self, text: str, **settings: Any) -> None:
        log = self.directory / "shop.txt"
        log.write_text(text)
        self.configure([{"type": "file", "paths": [str(log)]} | settings])
        self.start_agent()

    def stored_text(self, last_word: str) -> str:
        def text() -> str:
            return "\n".join(line for line, _ in self.entries())

        self.until(lambda: last_word in text())
        return text()


class MaskTests(IntakeTest):
    def test_an_anchored_replace_matches_each_line_of_a_joined_entry(self) -> None:
        stages = [
            {"replace": {"expression": r"^ password=(\S+)$", "replace": "***"}},
            {"replace": {"expression": r"user=(\w+)", "replace": "<${1}>"}},
            {"replace": {"expression": r"(?s)^( ?)", "replace": "> "}},
        ]
        text = "ERROR config\n password=one\n user=bob\n password=two\n"
        self.ship_file(
            text, multiline={"firstline": "^ERROR", "max_wait_time": "50ms"}, stages=stages
        )
        self.expect_lines(["> ERROR config\n password=***\n user=<bob>\n password=***"])

    def test_redact_covers_what_detection_joins_and_decodes(self) -> None:
        body = base64.b64encode(random.Random(1).randbytes(138)).decode()
        rows = [body[:64], body[64:128], body[128:]]
        key = "\n".join(["-----BEGIN PRIVATE KEY-----", *rows, "-----END PRIVATE KEY-----"])
        stamp = time.strftime("%Y-%m-%dT%H:%M:%S+00:00", time.gmtime(time.time() - 60))
        escaped = f"{stamp} h app[1]: dump#012card#0114111111111111111 z"
        stages = [{"match": {"selector": '{app="shop"}', "stages": [REDACT]}}]
        text = f"INFO key\n{key}\n{escaped}\nINFO finished\n"
        self.ship_file(text, labels={"app": "shop"}, stages=stages)
        stored = self.stored_text("finished")
        self.assertIn("card\t[REDACTED] z", stored)
        self.assertIn("-----BEGIN PRIVATE KEY-----[REDACTED]-----END PRIVATE KEY-----", stored)


class LongLineTests(IntakeTest):
    def test_long_json_and_logfmt_lines_keep_their_fields(self) -> None:
        record = json.dumps({"body": "y" * 2_000_000, "status": 500})
        self.ship_file(f'{record}\nlevel=info body="{"y" * 300_000}" status=502\n')
        self.stored_text("status=502")
        lines = [line for line, _ in self.entries()]
        self.assertEqual(json.loads(lines[0])["status"], 500)
        self.assertLessEqual(max(len(line.encode()) for line in lines), 256 << 10)

    def test_a_cut_syslog_message_is_marked_and_counted(self) -> None:
        port = free_port()
        address = f"{LOOPBACK}:{port}"
        self.configure(
            [{"type": "syslog", "tcp": address, "udp": address, "message_bytes_max": 100}]
        )
        self.start_agent()
        fitting = b"<14>1 - h a - - - ".ljust(100, b"z")
        long = fitting + b"z"
        with socket.create_connection((LOOPBACK, port)) as sender:
            sender.sendall(b"%s\n%s\n%d %s" % (fitting, long, len(long), long))
        with socket.socket(type=socket.SOCK_DGRAM) as sender:
            sender.sendto(long, (LOOPBACK, port))
        self.expect_lines(["z" * 82] * 4)
        marked = 'sum(count_over_time({app="a"} | truncated="true" [1h]))'
        self.assertEqual(self.server.number(marked), 3)
        self.assertIn('logship_truncated_entries_total{source="syslog"} 3', self.metrics())


class UnfinishedLineTests(IntakeTest):
    def test_a_line_waits_for_its_rest_while_its_writer_has_the_file_open(self) -> None:
        paths = [str(self.directory / "*.txt")]
        self.configure([{"type": "file", "paths": paths, "detect": False, "rotate_wait": "100ms"}])
        self.start_agent()
        with (self.directory / "buffered.txt").open("w") as writer:
            writer.write("first\ncard 41111111")
            writer.flush()
            self.expect_lines(["first"])
            (self.directory / "buffered.txt").rename(self.directory / "buffered.txt.1")
            (self.directory / "closed.txt").write_text("no newline")
            self.expect_lines(["first", "no newline"])
            writer.write("11111111\n")
        self.expect_lines(["first", "no newline", "card 4111111111111111"])


class KillTests(IntakeTest):
    def test_lines_that_wait_for_their_batch_are_a_gap(self) -> None:
        self.configure([{"type": "stdin"}], batch={"age": "1h"})
        self.start_agent()
        self.agent.stdin.write(b"one\ntwo\nthree\n")
        self.agent.stdin.flush()
        self.until((self.directory / "state/unbuffered.v1.stdin.3").exists)
        self.stop_agent(signal.SIGKILL)
        self.configure([{"type": "stdin"}], {"url": self.server.url})
        self.start_agent()
        self.until(lambda: "(about 3 lines)" in json.dumps(self.server.get(SIGYN + "alerts")))


class UnbufferedLineTests(IntakeTest):
    def setUp(self) -> None:
        super().setUp()
        # A file in the place of the buffer's directory.
        (self.directory / "state").mkdir()
        (self.directory / "state/buffer-main").touch()

    def notes(self) -> list[str]:
        return [path.name for path in self.directory.glob("state/unbuffered.*")]

    def accept_during_an_outage(self) -> None:
        self.configure([{"type": "stdin", "detect": False}], shutdown_timeout="100ms")
        self.outage = "down"
        self.start_agent()
        self.agent.stdin.write(b"one\ntwo\nthree\n")
        self.agent.stdin.flush()
        self.until(self.notes, equals=["unbuffered.v1.stdin.3"])

    def expect_gap_after(self, number: signal.Signals) -> None:
        self.accept_during_an_outage()
        self.stop_agent(number)
        self.configure([{"type": "stdin"}], {"url": self.server.url})
        self.start_agent()
        summary = "neither delivered nor buffered (about 3 lines)"
        self.until(lambda: summary in json.dumps(self.server.get(SIGYN + "alerts")))
        self.stop_agent()
        self.assertEqual(self.notes(), [])

    def test_a_stop_leaves_a_gap(self) -> None:
        self.expect_gap_after(signal.SIGTERM)

    def test_a_kill_leaves_a_gap(self) -> None:
        self.expect_gap_after(signal.SIGKILL)

    def test_a_reload_and_a_late_delivery_leave_no_gap(self) -> None:
        self.accept_during_an_outage()
        self.reload()
        self.outage = None
        self.expect_lines(["one", "two", "three"])
        self.until(self.notes, equals=[])
        self.assertNotIn("logship_gaps_total", self.metrics())
