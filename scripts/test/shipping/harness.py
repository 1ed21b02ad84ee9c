"""A real server, a proxy in front of it that can fail, and logship as a process."""
import contextlib
import http.server
import json
import os
import re
import signal
import subprocess
import tempfile
import time
import unittest
import urllib.parse
from collections import Counter
from pathlib import Path

from listener import Listener
from server_process import LOOPBACK, NO_INSTANCE_METADATA, ServerProcess, die_with_parent, free_port, request, wait_for

BINARIES = Path(os.environ.get("SIGYN_BINARIES", ".build/release")).resolve()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def reply(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def timestamp(nanoseconds=None):
    seconds, fraction = divmod(nanoseconds or time.time_ns(), 10**9)
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(seconds)) + f".{fraction:09}Z"


class ShippingTest(unittest.TestCase):
    """`self.outage` is None, "down" (pushes fail) or "lossy" (they are stored, but the response is lost)."""

    maxDiff = 2000

    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        address = f"{LOOPBACK}:{free_port()}"
        self.server = ServerProcess([BINARIES / "sigyn", "serve", "--listen", address, "--data", self.directory / "data"],
                                    f"http://{address}", self.directory / "sigyn.log")
        self.addCleanup(self.server.stop, kill=True)
        self.server.await_ready(60)
        self.outage, self.agent, self.status = None, None, f"{LOOPBACK}:{free_port()}"
        test = self

        class Proxy(Handler):
            def do_POST(self):
                body, outage = self.rfile.read(int(self.headers["Content-Length"])), test.outage
                if outage == "down":
                    return self.reply(503)
                response = request(test.server.url, "POST", self.path, body, {"Content-Type": self.headers["Content-Type"]})
                return self.reply(503 if outage else response.status or 503, response.body)

        proxy = Listener(LOOPBACK, Proxy)
        self.addCleanup(proxy.close)
        self.push_url = f"http://{proxy.address}/loki/api/v1/push"
        self.addCleanup(self.stop_agent, signal.SIGKILL)

    def configure(self, sources, target=None, **settings):
        target = {"url": self.push_url, "backoff": {"min": "20ms", "max": "100ms"}} | (target or {})
        general = {"state_dir": str(self.directory / "state"), "server": {"listen": self.status}, "batch": {"age": "30ms"}}
        (self.directory / "logship.yaml").write_text(json.dumps(general | {"targets": [target], "sources": sources} | settings))

    def convert(self, jobs, replacements=None):
        """Configures the agent from Promtail's `scrape_configs`."""
        promtail = self.directory / "promtail.yaml"
        host, port = self.status.split(":")
        promtail.write_text(f"server: {{http_listen_address: {host}, http_listen_port: {port}}}\nclients: [{{url: '{self.push_url}'}}]\n"
                            f"positions: {{filename: {self.directory}/positions.yaml}}\nscrape_configs:\n{jobs}")
        text = subprocess.run([BINARIES / "logship", "convert", promtail], check=True, capture_output=True, text=True).stdout
        for old, new in ({"/var/lib/logship": self.directory / "state"} | (replacements or {})).items():
            text = text.replace(old, str(new))
        (self.directory / "logship.yaml").write_text(text)

    def start_agent(self, **variables):
        with (self.directory / "logship.log").open("ab") as log:
            self.agent = subprocess.Popen([BINARIES / "logship", "run", "--config", self.directory / "logship.yaml"], stdin=subprocess.PIPE,
                                          stdout=log, stderr=log, env=NO_INSTANCE_METADATA | variables, preexec_fn=die_with_parent)
        self.until(lambda: self.metrics() is not None, "the agent starts")

    def stop_agent(self, number=signal.SIGTERM):
        if self.agent:
            self.agent.send_signal(number)
            self.agent.wait(60)
            with contextlib.suppress(BrokenPipeError):
                self.agent.stdin.close()
            self.agent = None

    def reload(self):
        before = self.said().count("SIGHUP")
        self.agent.send_signal(signal.SIGHUP)
        self.until(lambda: self.said().count("SIGHUP") > before, "the reload ends")

    def said(self):
        return (self.directory / "logship.log").read_text(errors="replace")

    def until(self, condition, what, seconds=60):
        if not wait_for(condition, seconds, 0.05):
            self.fail(f"timed out waiting until {what}; the agent said:\n{self.said()[-2000:]}")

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
        found, start = [], time.time_ns() - 3600 * 10**9
        while True:
            query = urllib.parse.urlencode({"query": '{service_name=~".+"}', "start": start, "limit": 5000, "direction": "forward"})
            response = request(self.server.url, "GET", f"/loki/api/v1/query_range?{query}", None,
                               {"X-Loki-Response-Encoding-Flags": "categorize-labels"})
            page = sorted(((int(value[0]), value[1], {name: text for name, text in stream["stream"].items() if name != "service_name"})
                           for stream in json.loads(response.checked("the query"))["data"]["result"] for value in stream["values"]),
                          key=lambda entry: entry[0])
            if len(page) < 5000:
                return [entry[1:] for entry in found + page]
            start = page[-1][0]
            found += [entry for entry in page if entry[0] < start]

    def expect_lines(self, lines):
        """Waits until exactly these lines are stored and nothing is pending. Returns the labels of each."""
        wanted = Counter(lines)
        wait_for(lambda: not wanted - Counter(line for line, _ in self.entries()) and self.records()["pending"] == 0, 40, 0.2)
        entries = self.entries()
        stored = Counter(line for line, _ in entries)
        differences = {"missing": list(wanted - stored)[:5], "unexpected": list(stored - wanted)[:5]}
        self.assertEqual(differences, {"missing": [], "unexpected": []}, self.said()[-2000:])
        self.assertEqual(self.records()["pending"], 0)
        return dict(entries)
