"""`make run` and compose.yaml join lines in a new data directory, and leave an older one alone."""

from pathlib import Path

import yaml

from client import Client
from harness import ProcessTest
from installing.joining import joins_lines
from node import BINARIES
from server_process import LOOPBACK, ROOT, free_port


class InitialSettingsTest(ProcessTest):
    def joins(self, *command, **variables):
        address = f"{LOOPBACK}:{free_port()}"
        variables |= {"LISTEN": address, "SIGYN_SERVER_LISTEN": address}
        server = self.spawn("server", *command, url=f"http://{address}", **variables)
        server.await_ready()
        result = joins_lines(Client(server.url))
        server.stop()
        return result

    def make_run_joins(self, data, **variables):
        command = f"{ROOT}/scripts/demo/run", BINARIES
        return self.joins(*command, DEMO="0", DATA_DIR=str(data), **variables)

    def compose_joins(self, data, **variables):
        """Runs the service's command, with the sources of its mounts in place of their targets."""
        service = yaml.safe_load(Path(ROOT, "compose.yaml").read_text())["services"]["sigyn"]
        mounts = {}
        for source, target, *_ in (volume.split(":") for volume in service["volumes"]):
            mounts[target] = data if source == "sigyn" else Path(ROOT, source)
        data.mkdir(exist_ok=True)
        command = [mounts.get(word, word) for word in service["command"]]
        return self.joins(*command, SIGYN_STORAGE_DIRECTORY=str(data), **variables)

    def check(self, joins):
        new = self.directory / "new data"
        self.assertTrue(joins(new))
        self.assertTrue(joins(new), "after a restart")
        self.assertFalse(joins(new, SIGYN_LIMITS_JOIN_LINES="false"))
        older = self.serve(name="older")
        older.stop()
        self.assertFalse(joins(older.data))

    def test_make_run(self):
        self.check(self.make_run_joins)

    def test_compose(self):
        self.check(self.compose_joins)
