"""Every kind of source that logship cannot read becomes a self-alert on the server."""

import contextlib
import json
import os
import socket

import pytest

from client import SIGYN, Client
from harness import ProcessTest, make_certificate
from listener import Handler, Listener, Receiver
from server_process import LOOPBACK, free_port

IS_ROOT = os.geteuid() == 0
# File modes must apply to root too.
UNPRIVILEGED = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] if IS_ROOT else []


class Denying(Handler):
    """Stands for AWS and the Kubernetes API. Only the log group `mail` is readable."""

    def do_POST(self):
        if b'"mail"' in self.body():
            return self.reply(200, b'{"events": []}')
        error = {"__type": "AccessDeniedException", "message": "no x-amz-security-token:hunter2"}
        return self.reply(403, json.dumps(error).encode())

    def do_GET(self):
        self.do_POST()


class FailingSourceTests(ProcessTest):
    def setUp(self):
        super().setUp()
        self.chat = self.closing(Receiver())
        receivers = self.write("receivers.yaml", {"chats": [{"name": "t", "url": self.chat.url}]})
        self.server = self.serve({"ruler": {"receivers_file": receivers}})

    def ship(self, sources, targets=(), **variables):
        config = {
            "labels": {"host": "web-1"},
            "targets": [{"name": "main", "url": self.server.url}, *targets],
            "sources": [{"name": name} | source for name, source in sources.items()],
        }
        self.write("logship.yaml", config)
        return self.spawn("logship", *UNPRIVILEGED, "logship", "run", **variables)

    def create(self, name, text="line\n", mode=0o644):
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        with os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT, mode), "w") as file:
            file.write(text)
        return path

    def agent(self):
        return next(iter(self.server.get(SIGYN + "agents")["agents"]), {})

    def subjects(self):
        return {
            source["name"]: [failure["subject"] for failure in source["failures"]]
            for source in self.agent().get("sources", [])
        }

    def test_every_kind_of_source(self):
        api = f"http://{self.closing(Listener(LOOPBACK, Denying)).address}"
        self.create("closed/app.txt").parent.chmod(0)
        journal = self.create("journal/system.journal", mode=0).parent
        certificate, key = make_certificate(self.directory, "syslog")
        tls = {"cert_file": certificate, "key_file": key}
        syslog, firehose = free_port(), f"{LOOPBACK}:{free_port()}"
        pods = {"type": "kubernetes", "api_server": api, "node": "n"}
        sources = {
            "file": {"type": "file", "paths": [str(self.create("a.txt", mode=0))]},
            "directory": {"type": "file", "paths": [f"{self.directory}/closed/app.txt"]},
            "targets": {"type": "file", "target_files": [self.write("targets.yaml", "hunter2")]},
            "journal": {"type": "journal", "path": str(journal)},
            "docker": {"type": "docker", "host": f"unix://{self.directory}/docker.sock"},
            "pods": pods | {"pods_dir": str(journal)},
            "bucket": {"type": "s3", "bucket": "logs", "poll": "1s"},
            "queue": {"type": "sqs", "queue_url": f"{api}/123456789012/logs"},
            "groups": {"type": "cloudwatch", "poll": "1s", "groups": ["mail", "checkout"]},
            "metrics": {"type": "cloudwatch_metrics", "poll": "1s", "services": ["lambda"]},
            "syslog": {"type": "syslog", "tcp": f"{LOOPBACK}:{syslog}", "tls": tls},
            "firehose": {"type": "firehose", "listen": firehose, "access_key": "hunter2"},
        }
        keys = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "hunter2"}
        self.ship(sources, AWS_ENDPOINT_URL=api, AWS_REGION="us-east-1", **keys)

        def alerting():
            Client(f"http://{firehose}").send("POST", "/", {}, {"X-Amz-Firehose-Request-Id": "1"})
            with contextlib.suppress(OSError), socket.create_connection((LOOPBACK, syslog)) as peer:
                peer.sendall(b"<13>not encrypted\n")
            return {alert["source"] for alert in self.server.alerts() if "source" in alert}

        self.until(alerting, equals=set(sources))
        self.assertEqual(self.subjects()["groups"], ["checkout"])
        self.until(lambda: self.chat.count("logs:FilterLogEvents"))
        self.assertNotIn("hunter2", json.dumps([self.agent(), self.chat.bodies()]))
        self.assertEqual(self.server.get(SIGYN + "services")["services"], [])

    def test_only_a_log_that_becomes_unreadable_alerts_until_it_is_read(self):
        self.create("var/log/boot.log", "private\n" if IS_ROOT else "", mode=0)
        self.create("var/log/private/other.log").parent.chmod(0)
        log = self.create("var/log/shop/app.log")
        paths = [f"{self.directory}/var/log/{pattern}" for pattern in ("*.log", "*/*.log")]
        sources = {"files": {"type": "file", "paths": paths}}
        agent = self.ship(sources)
        self.until(lambda: self.server.lines('{host="web-1"}'), equals=["line"])
        log.rename(f"{log}.1")
        self.create(log, "next\n", mode=0)
        self.until(lambda: self.chat.count(f"Source files on web-1 is failing: {log}: Permission"))

        agent.stop()
        self.until(lambda: self.agent()["state"], equals="stopped")
        self.server.stop()
        self.server.start()
        self.ship(sources)
        self.until(lambda: self.agent()["state"], equals="running")
        self.until(lambda: len(self.agent()["sources"][0]["notes"]), equals=2)
        self.assertEqual(self.subjects(), {"files": [str(log)]})
        self.assertEqual(self.chat.count("SigynSourceFailing"), 1)
        log.chmod(0o644)
        self.until(lambda: self.chat.count("SigynSourceFailing"), equals=2)
        self.until(lambda: self.server.lines('{host="web-1"}'), equals=["line", "next"])

    @pytest.mark.slow
    def test_a_source_is_not_resolved_while_a_later_failure_lasts(self):
        first, second = self.create("a.txt", mode=0), self.directory / "b.txt"
        self.ship({"files": {"type": "file", "paths": [str(first), str(second)]}})
        self.until(lambda: self.chat.count(f"{first}: Permission"))
        self.create(second, mode=0)
        self.until(lambda: self.chat.count(f"{second}: Permission"))
        first.chmod(0o644)

        def summaries():
            alerts = self.server.get("/prometheus/api/v1/alerts")["data"]["alerts"]
            return [str(second) in alert["annotations"]["summary"] for alert in alerts]

        self.until(summaries, equals=[True, True])
        self.assertEqual(self.chat.count("is resolved"), 0)
        second.chmod(0o644)
        self.until(summaries, equals=[])

    @pytest.mark.slow
    def test_a_second_failure_notifies_although_the_first_lasts(self):
        first, second = self.create("a.txt", mode=0), self.directory / "b.txt"
        self.ship({"files": {"type": "file", "paths": [str(first), str(second)]}})
        self.until(lambda: self.chat.count(f"{first}: Permission"))
        self.create(second, mode=0)
        self.until(lambda: self.chat.count(f"{second}: Permission"))
        self.assertEqual(self.server.metric("sigyn_sources_failing"), 1)
        second.chmod(0o644)
        self.until(lambda: self.chat.count("is resolved"))
        self.assertEqual([alert.get("failure") for alert in self.server.alerts()], [None])
        self.assertEqual(self.chat.count("SigynSourceFailing"), 3)

    def test_a_port_in_use_is_reported_although_logship_exits(self):
        self.ship({"syslog": {"type": "syslog", "tcp": self.chat.address}})
        self.until(lambda: self.chat.count("logship on web-1 cannot start"))
        self.assertIn(self.chat.address, self.agent()["problem"])

    def test_other_servers_are_asked_once_or_never(self):
        requests = []

        class Loki(Handler):
            def do_POST(self):
                self.body()
                requests.append(self.path)
                self.reply(204 if self.path.endswith("/push") else 404)

            def do_PUT(self):
                self.do_POST()

        url = f"http://{self.closing(Listener(LOOPBACK, Loki)).address}"
        off = {"name": "off", "url": f"{url}/off/loki/api/v1/push", "report": False}
        sources = {"files": {"type": "file", "paths": [str(self.create("a.txt"))]}}
        agent = self.ship(sources, [{"name": "loki", "url": url}, off])
        self.until(lambda: len(requests) >= 3)
        agent.stop()
        expected = ["/loki/api/v1/push", "/off/loki/api/v1/push", SIGYN + "agent_report"]
        self.assertEqual(sorted(requests), expected)
        self.assertNotIn("404", (self.directory / "logship.log").read_text())
