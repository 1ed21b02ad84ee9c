"""logship continues from a release's file positions, and delivers the release's disk buffer.

test_released_stores.py says how to write the archives.
"""

import json
import os
import socket
import time
from pathlib import Path

import pytest

from client import DAY
from harness import ProcessTest
from node import Node
from server_process import LOOPBACK, ServerProcess, free_port
from upgrades.test_released_stores import ARCHIVES, pack

ARCHIVE = "logship-buffer.tar.gz"
POSITIONS = "state/file.positions.json"
# It stands for the test's directory in the archive.
DIRECTORY = "/fixture"
BUFFERED = ["from the file, buffered", "from syslog, buffered"]


class ReleasedAgentTest(ProcessTest):
    def start_agent(self, server: Node) -> ServerProcess:
        self.syslog_port = free_port()
        sources: list[dict[str, object]] = [
            {"type": "file", "paths": [str(self.directory / "shop.log")]},
            {"type": "syslog", "tcp": f"{LOOPBACK}:{self.syslog_port}"},
        ]
        config = {
            "state_dir": "state",
            "batch": {"age": "30ms"},
            "targets": [{"url": server.url, "buffer": {"bytes": "16MiB"}}],
            "sources": [source | {"labels": {"service": "shop"}} for source in sources],
        }
        return self.spawn("logship", "logship", "run", "--config", self.write("agent.yaml", config))

    def log(self, line: str) -> None:
        with open(self.directory / "shop.log", "a") as file:
            file.write(line + "\n")

    def batches(self) -> int:
        return len(list(self.directory.glob("state/buffer-main/*.batch")))

    @pytest.mark.write_fixtures
    def test_a_release_writes_its_state(self) -> None:
        server = self.serve()
        self.log("from the file, delivered")
        agent = self.start_agent(server)
        self.until(lambda: server.lines('{service="shop"}') and not self.batches())
        server.stop()
        self.log(BUFFERED[0])
        self.until(self.batches, equals=1)
        with socket.create_connection((LOOPBACK, self.syslog_port)) as connection:
            connection.sendall(f"<14>1 - host shop - - - {BUFFERED[1]}\n".encode())
        self.until(self.batches, equals=2)
        agent.stop()
        positions = (self.directory / POSITIONS).read_text()
        self.write(POSITIONS, positions.replace(str(self.directory), DIRECTORY))
        self.write("written", str(time.time_ns()))
        members = ["state/", "shop.log", "written"]
        pack(self.directory, members, ARCHIVES / os.environ["RELEASE"] / ARCHIVE)

    def unpack(self, archive: Path) -> None:
        """Gives the stored position the identity of the extracted file."""
        self.run_program("tar", "-xzmf", archive, status=0)
        text = (self.directory / POSITIONS).read_text()
        positions = json.loads(text.replace(DIRECTORY, str(self.directory)))
        (position,) = positions["files"]
        file = (self.directory / "shop.log").stat()
        position |= {"device": str(file.st_dev), "inode": str(file.st_ino)}
        position.pop("born", None)
        self.write(POSITIONS, positions)

    def check_state(self, release: str) -> None:
        self.unpack(ARCHIVES / release / ARCHIVE)
        start = int((self.directory / "written").read_text()) - DAY
        server = self.serve({"limits": {"reject_old_samples": False, "max_query_length": "0s"}})
        self.log("from the file, new")
        self.start_agent(server)
        self.until(
            lambda: sorted(server.lines('{service="shop"}', start=start)),
            equals=sorted([*BUFFERED, "from the file, new"]),
        )

    @pytest.mark.core
    def test_the_state_of_0_8_0(self) -> None:
        self.check_state("0.8.0")
