"""Each line gets the service, host, level and time of its origin."""

import json
import re
import signal
import socket
import time
from pathlib import Path

import pytest

from client import HOUR, SECOND
from harness import installed
from server_process import LOOPBACK, free_port
from shipping.agent import ShippingTest

ROOT = Path(__file__).parents[3]
PACKAGED = ROOT / "packaging/logship.yaml"
CELERY = "[%F %T,000: ERROR/MainProcess]"
DJANGO = "ERROR %F %T,000"
SYSLOG = "%b %e %T"
TRACE = 'ERROR failed\nTraceback (most recent call last):\n  File "a.py", line 9\nKeyError: 1'
FAILED_REQUEST = '::1 - - [%d/%b/%Y:%T +0000] "POST /book HTTP/1.1" 500 145 "-" "curl"'


def stamp(layout, hours=0, at=None):
    return time.strftime(layout, time.gmtime((at or time.time()) + hours * 3600))


class OriginTest(ShippingTest):
    def setUp(self):
        super().setUp()
        self.environment["TZ"] = "UTC"

    def append(self, name, *lines):
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        with path.open("a") as file:
            file.write("".join(f"{line}\n" for line in lines))

    def stored(self, count):
        def query():
            now = time.time_ns()
            return self.server.entries(
                '{service_name=~".+"}', start=now - 99 * HOUR, end=now + HOUR
            )

        self.until(lambda: len(query()), "all entries arrive once", equals=count)
        return query()

    def follow(self, **options):
        paths = [f"{self.directory}/logs/*.log"]
        (self.directory / "logs").mkdir(exist_ok=True)
        source = {
            "type": "file",
            "paths": paths,
            "rescan": "50ms",
            "detect": {"max_wait_time": "50ms"},
        }
        self.configure([source | options], labels={"host": "collector"}, service_names="programs")
        self.start_agent()
        self.until(lambda: "logship_open_files{" in self.metrics(), "the first scan ends")

    def forward(self, messages, **options):
        port = free_port()
        source = {"type": "syslog", "tcp": f"{LOOPBACK}:{port}", "detect": True}
        self.configure([source | options], labels={"host": "collector"}, service_names="programs")
        self.start_agent()
        with socket.create_connection((LOOPBACK, port)) as connection:
            connection.sendall("".join(f"{message}\n" for message in messages).encode())


class TimeTests(OriginTest):
    def setUp(self):
        super().setUp()
        self.times = []

    def line(self, layout, hours=0, age=0):
        """Returns a numbered line in a zone, and notes its true time."""
        self.times.append(int(time.time()) - age)
        return f"{stamp(layout, hours, self.times[-1])} line {len(self.times) - 1}"

    def expect_times(self):
        entries = self.stored(len(self.times))
        found = {int(line.split()[-1]): at // SECOND for at, _, line in entries}
        self.assertEqual(found, dict(enumerate(self.times)))

    def follow_a_backlog(self, **options):
        self.append("logs/a.log", self.line(SYSLOG + " web shop:", age=7200))
        self.follow(**options)
        self.expect_times()

    def test_zones_outlast_a_kill_an_outage_and_a_rotation(self):
        def write():
            lines = self.line(CELERY, -5), self.line(DJANGO, 5.5), self.line("%F %T INFO")
            self.append("logs/a.log", *lines)

        self.follow_a_backlog()
        self.until(lambda: self.records()["pending"], equals=0)
        self.outage = "lossy"
        write()
        self.until(self.entries, "a line is stored, but not acknowledged")
        self.stop_agent(signal.SIGKILL)
        write()
        (self.directory / "logs/a.log").rename(self.directory / "logs/a.log.1")
        write()
        self.outage = None
        self.start_agent()
        self.expect_times()

    def test_a_new_file_is_live_and_copies_keep_their_times(self):
        self.follow_a_backlog()
        self.append("logs/new.log", self.line(CELERY, -6))
        self.append("logs/copy.log", *(self.line(CELERY, age=age) for age in range(7200, 0, -60)))
        self.append("logs/a.log", *(self.line(CELERY, age=age) for age in [7200, 3600]))
        self.expect_times()

    def test_the_header_of_a_syslog_file_gets_its_zone(self):
        self.follow_a_backlog(format="syslog")
        self.append("logs/a.log", self.line(SYSLOG + " web shop:", 9))
        self.expect_times()

    def test_each_syslog_sender_has_a_zone_that_its_backlog_keeps(self):
        senders = [("west", -5, 0), ("east", 2, 0), ("west", -5, 1000), ("utc", 0, 1000)]
        messages = [self.line(f"<14>{SYSLOG} {host} shop:", *when) for host, *when in senders]
        self.forward(messages, use_message_time=True)
        self.expect_times()

    def test_a_pipe_is_live(self):
        self.configure([{"type": "stdin", "detect": True, "labels": {"job": "pipe"}}])
        self.start_agent()
        self.agent.stdin.write(f"{self.line(CELERY, -5)}\n".encode())
        self.agent.stdin.flush()
        self.expect_times()

    def test_a_printed_record_is_stored_when_it_was_printed(self):
        self.follow_a_backlog()
        before = time.time_ns()
        self.append("logs/a.log", json.dumps({"booking": 7, "timestamp": stamp("%FT%TZ", -5)}))
        self.assertGreaterEqual(max(entry.time for entry in self.stored(2)), before)


class SyslogTests(OriginTest):
    def messages(self, priority=""):
        self.texts = [TRACE, stamp(FAILED_REQUEST), "WARN order #012 is late"]
        senders = ["web1 shop[7]", "web2 nginx", "localhost cron"]
        return [
            f"{priority}{stamp(SYSLOG)} {sender}: {text}".replace("\n", "#012")
            for sender, text in zip(senders, self.texts, strict=True)
        ]

    def expect_origins(self):
        origins = ["web1 shop error", "web2 nginx error", "collector cron warn"]
        found = {
            "{host} {service_name} {detected_level}".format(**labels): line
            for _, labels, line in self.stored(3)
        }
        self.assertCountEqual(found, origins)
        for origin, text in zip(origins, self.texts, strict=True):
            self.assertEqual(found[origin][-len(text) :], text)

    def test_forwarded_with_the_default_priority(self):
        self.forward(self.messages("<30>"))
        self.expect_origins()

    def test_separate_messages_stay_separate(self):
        sent = [(14, "INFO start"), (14, "ann is here"), (12, "WARN slow"), (11, "db is gone")]
        self.forward([f"<{priority}>{stamp(SYSLOG)} a app[1]: {text}" for priority, text in sent])
        levels = {line: labels["detected_level"] for _, labels, line in self.stored(4)}
        self.assertEqual([levels[text] for _, text in sent], ["info", "info", "warn", "error"])

    def test_a_tag_names_its_program(self):
        tags = "CRON[1]", "postfix/smtpd[2]"
        headers = [f"{stamp(SYSLOG)} a {tag}" for tag in tags] + ["pay[3]", "error"]
        self.forward([f"<14>{header}: hello" for header in headers])
        services = [labels["service_name"] for _, labels, _ in self.stored(4)]
        self.assertCountEqual(services, ["cron", "postfix", "pay", "unknown_service"])

    def test_requests_do_not_continue_a_message(self):
        lines = [stamp("%FT%TZ info: listening"), *(f"GET /{n} 500 1.234 ms - 12" for n in "ab")]
        self.append("logs/app.log", *lines)
        self.follow()
        self.assertCountEqual([line for _, _, line in self.stored(3)], lines)

    def test_in_a_file_with_the_format_syslog(self):
        self.append("logs/remote.log", *self.messages())
        self.follow(format="syslog")
        self.expect_origins()

    def test_in_any_file(self):
        self.append("logs/remote.log", *self.messages())
        self.follow()
        self.expect_origins()

    @pytest.mark.outside
    def test_rsyslog_with_the_queue_of_the_manual_waits_for_the_agent(self):
        installed("test/clients/install")
        port, inlet = free_port(), self.directory / "log"
        manual = (ROOT / "docs/reference/sources.md").read_text()
        action = re.search(r"action\(.*?\)", manual, re.DOTALL)[0]
        configuration = self.directory / "rsyslog.conf"
        configuration.write_text(
            f'global(workDirectory="{self.directory}")\n'
            'module(load="imuxsock" SysSock.Use="off")\n'
            f'input(type="imuxsock" Socket="{inlet}")\n'
            "local3.* " + action.replace("HOST", LOOPBACK).replace("1514", str(port)) + "\n"
        )
        root = ROOT / ".clients/rsyslog"
        libraries = next(root.glob("usr/lib/*-linux-gnu"))
        command = [root / "usr/sbin/rsyslogd", "-n", "-iNONE", "-f", configuration]
        self.spawn("rsyslog", *command, "-M", libraries / "rsyslog", LD_LIBRARY_PATH=str(libraries))
        self.until(inlet.exists, "rsyslog starts")
        texts = [TRACE, "ERROR order #012 is late"]
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sender:
            for text in texts:
                sender.sendto(f"<155>shop[7]: {text}".encode(), str(inlet))
        source = {"type": "syslog", "tcp": f"{LOOPBACK}:{port}", "use_message_time": True}
        self.configure([source | {"detect": True}])
        self.start_agent()
        # rsyslog repeats the message whose first attempt failed.
        self.until(lambda: {line for line, _ in self.entries()}, equals=set(texts))


class PackagedTests(OriginTest):
    def install(self):
        """Uses the package's configuration on this test's directories and server."""
        journal = self.directory / "journal"
        journal.mkdir(exist_ok=True)
        text = PACKAGED.read_text().replace("/var/", f"{self.directory}/var/")
        text = text.replace("127.0.0.1:9080", self.status).replace(":3100", f":{free_port()}")
        text = text.replace("type: journal", f"type: journal\n    path: {journal}")
        (self.directory / "logship.yaml").write_text(text)
        self.write("target.yaml", {"url": self.push_url})

    def services_after_run(self, number):
        for name in ["nginx/error.log", "postgresql/postgresql-15-main.log", "shop/web.log"]:
            self.append(f"var/log/{name}", f"run {number}")
        self.start_agent()
        entries = self.stored(3 * number)
        self.stop_agent()
        self.assertEqual({labels["job"] for _, labels, _ in entries}, {"files"})
        return {labels["service_name"] for _, labels, _ in entries}

    def test_each_program_is_a_service(self):
        self.install()
        for number in [1, 2]:
            self.assertEqual(self.services_after_run(number), {"nginx", "postgresql", "shop-web"})

    def test_the_override_file_may_be_absent_but_not_invalid(self):
        self.install()
        check = ["logship", "check", "--config", self.directory / "logship.yaml"]
        self.write("target.yaml", {"url": self.push_url, "bearer": "x"})
        self.assertIn("target.yaml: line 1", self.run_program(*check, status=1).stderr)
        (self.directory / "target.yaml").unlink()
        self.run_program(*check, status=0)
