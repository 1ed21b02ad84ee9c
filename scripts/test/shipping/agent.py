"""A real server, a proxy in front of it that can fail, and logship as a process."""
import contextlib
import os
import re
import signal
import subprocess
import time
from collections import Counter

from client import CATEGORIZED, HOUR
from harness import ProcessTest
from node import BINARIES
from proxy import HTTPProxy, Reply
from server_process import DIE_WITH_PARENT, LOOPBACK, PATIENCE, free_port, request


class ShippingTest(ProcessTest):
    """`self.outage` is None, "down" (pushes fail) or "lossy" (they are stored, but the response is lost)."""

    def setUp(self):
        super().setUp()
        self.server = self.serve()
        self.outage, self.agent, self.status = None, None, f"{LOOPBACK}:{free_port()}"
        proxy = self.closing(HTTPProxy(self.relay))
        self.push_url = f"{proxy.url}/loki/api/v1/push"
        self.addCleanup(self.stop_agent, signal.SIGKILL)

    def relay(self, request):
        # Agent reports have their own tests, in test_failing_sources.py.
        if request.method != "POST":
            return Reply(501)
        outage = self.outage
        reply = None if outage == "down" else request.forward(self.server.port, self.server.headers)
        return reply if reply and not outage else Reply(503)

    def configure(self, sources, target=None, **settings):
        target = {"url": self.push_url, "backoff": {"min": "20ms", "max": "100ms"}} | (target or {})
        general = {"state_dir": str(self.directory / "state"), "server": {"listen": self.status}, "batch": {"age": "30ms"}}
        self.write("logship.yaml", general | {"targets": [target], "sources": sources} | settings)

    def convert(self, jobs, replacements=None):
        """Configures the agent from Promtail's `scrape_configs`."""
        promtail = self.directory / "promtail.yaml"
        host, port = self.status.split(":")
        promtail.write_text(f"server: {{http_listen_address: {host}, http_listen_port: {port}}}\nclients: [{{url: '{self.push_url}'}}]\n"
                            f"positions: {{filename: {self.directory}/positions.yaml}}\nscrape_configs:\n{jobs}")
        text = self.run_program("logship", "convert", promtail, status=0).stdout
        for old, new in ({"/var/lib/logship": self.directory / "state"} | (replacements or {})).items():
            text = text.replace(old, str(new))
        (self.directory / "logship.yaml").write_text(text)

    def start_agent(self, **variables):
        command = [*DIE_WITH_PARENT, BINARIES / "logship", "run", "--config", self.directory / "logship.yaml"]
        with (self.directory / "logship.log").open("ab") as log:
            self.agent = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=log, stderr=log, env=self.environment | variables)
        self.until(lambda: self.metrics() is not None, "the agent starts")

    def stop_agent(self, number=signal.SIGTERM):
        if self.agent:
            self.agent.send_signal(number)
            self.agent.wait(PATIENCE)
            with contextlib.suppress(BrokenPipeError):
                self.agent.stdin.close()
            self.agent = None

    @contextlib.contextmanager
    def suspended_agent(self):
        self.agent.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.agent.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        try:
            yield
        finally:
            self.agent.send_signal(signal.SIGCONT)

    def reload(self):
        before = self.said().count("SIGHUP")
        self.agent.send_signal(signal.SIGHUP)
        self.until(lambda: self.said().count("SIGHUP") > before, "the reload ends")

    def said(self):
        return (self.directory / "logship.log").read_text(errors="replace")

    def metrics(self):
        response = request(f"http://{self.status}", "GET", "/metrics")
        return response.body.decode() if response.is_success else None

    def records(self):
        """Returns the sums of the record counters, after checking that they balance."""
        counts = Counter()
        for name, value in re.findall(r"^logship_records_([a-z]+)\S* (-?\d+)$", self.metrics(), re.MULTILINE):
            counts[name] += int(value)
        self.assertEqual(counts["read"], counts["delivered"] + counts["dropped"] + counts["rejected"] + counts["pending"], counts)
        self.assertGreaterEqual(counts["pending"], 0)
        return counts

    def entries(self):
        """Returns the line and the stream labels of every stored entry, oldest first."""
        found, start = [], time.time_ns() - HOUR
        while True:
            page = self.server.entries('{service_name=~".+"}', CATEGORIZED, start=start, direction="forward")
            if len(page) < 5000:
                break
            start = page[-1].time
            found += [entry for entry in page if entry.time < start]
        return [(line, {name: text for name, text in labels.items() if name != "service_name"}) for _, labels, line in found + page]

    def expect_lines(self, lines):
        """Waits until exactly these lines are stored and nothing is pending. Returns the labels of each."""
        wanted = Counter(lines)
        self.until(lambda: list(wanted - Counter(line for line, _ in self.entries())), "no line is missing", equals=[])
        entries = []

        def read_while_idle():
            # After a restart, the agent may only now begin to resend lines that are already stored.
            before = self.records()
            if before["pending"]:
                return False
            entries[:] = self.entries()
            return self.records() == before

        self.until(read_while_idle, "nothing is pending")
        stored = Counter(line for line, _ in entries)
        differences = {"missing": list(wanted - stored)[:5], "unexpected": list(stored - wanted)[:5]}
        self.assertEqual(differences, {"missing": [], "unexpected": []}, self.said()[-2000:])
        return dict(entries)
