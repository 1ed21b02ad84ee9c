"""Sigyn's programs as processes, in a temporary directory."""
import json
import os
import subprocess
import tempfile
import unittest
import urllib.parse
from pathlib import Path

from server_process import LOOPBACK, NO_INSTANCE_METADATA, ServerProcess, free_port, request
from shipping.harness import BINARIES

ENVIRONMENT = NO_INSTANCE_METADATA | {"PATH": os.environ["PATH"]}


def get(url, path, **parameters):
    headers = {"X-Loki-Response-Encoding-Flags": "categorize-labels"}
    return json.loads(request(url, "GET", f"/loki/api/v1/{path}?{urllib.parse.urlencode(parameters)}", None, headers).checked(path))["data"]


def push(url, entries):
    """Each entry has a timestamp, labels, a line and metadata."""
    streams = {}
    for timestamp, labels, line, metadata in entries:
        streams.setdefault(json.dumps(labels), []).append([str(timestamp), line, metadata])
    body = json.dumps({"streams": [{"stream": json.loads(labels), "values": values} for labels, values in streams.items()]})
    return request(url, "POST", "/loki/api/v1/push", body.encode(), {"Content-Type": "application/json"})


class ProgramTest(unittest.TestCase):
    maxDiff = 2000

    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()

    def write(self, name, content):
        path = self.directory / name
        path.write_text(content if isinstance(content, str) else json.dumps(content))
        return str(path)

    def launch(self, config=None, name="sigyn", **variables):
        address = f"{LOOPBACK}:{free_port()}"
        config = {"server": {"listen": address}, "storage": {"directory": str(self.directory / name)}} | (config or {})
        server = ServerProcess([BINARIES / "sigyn", "serve", "--config", self.write(name + ".yaml", config)], f"http://{address}",
                               self.directory / f"{name}.log", ENVIRONMENT | variables, self.directory)
        server.config = config
        self.addCleanup(server.stop, kill=True)
        return server

    def serve(self, config=None, name="sigyn", **variables):
        server = self.launch(config, name, **variables)
        server.await_ready(60)
        return server

    def run_program(self, name, *arguments, **variables):
        return subprocess.run([BINARIES / name, *arguments], env=ENVIRONMENT | variables, cwd=self.directory, capture_output=True,
                              text=True, timeout=300, check=False)
