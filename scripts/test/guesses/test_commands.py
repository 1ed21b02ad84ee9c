"""Runs the commands of commands.txt and more_commands.txt, which a language model wrote.

Each log line has a mark such as `@a3`. After `=>`, a row expects:

    lines MARKS      exactly these lines, in any order; without marks, exit status 1
    ordered MARKS    the same, in this order
    json MARKS       the same, as JSON lines
    follows MARK     this line, from a command that keeps running
    prints WORDS     exactly this output
    mentions WORDS   output with these words
    warns TEXT       this on stderr, but no failure
    refuses TEXT     this on stderr, no output, and exit status 2
"""

import gzip
import json
import re
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from client import SECOND
from harness import ProcessTest
from server_process import PATIENCE

pytestmark = pytest.mark.xdist_group("guesses")

APP = '{"time":"%%FT%%TZ","level":"%s","msg":"%s","mark":"@%s"}'
ACCESS = '192.0.2.7 - - [%%d/%%b/%%Y:%%T +0000] "GET %s HTTP/1.1" %d 12 "-" "@%s"'
TRACE = 'Traceback (most recent call last):\n  File "/srv/job.py", line 9, in run\nKeyError: @w3'

# By service and file: each entry's age in minutes, and its text for strftime.
LOGS = {
    ("api", "app.log"): [
        (180, APP % ("error", "disk full", "a0")),
        (50, APP % ("info", "server started", "a1")),
        (40, APP % ("warn", "slow query", "a2")),
        (30, APP % ("error", "connection refused", "a3")),
        (20, APP % ("info", "retry after Timeout", "a4")),
        (5, APP % ("error", "timeout calling payments", "a5")),
        (2, APP % ("info", "timeouts reset", "a6")),
    ],
    ("nginx", "access.log"): [
        (45, ACCESS % ("/cart?id=[7]", 200, "n1")),
        (25, ACCESS % ("/pay", 502, "n2")),
        (15, ACCESS % ("/old", 404, "n3")),
        (3, ACCESS % ("/health", 200, "n4")),
    ],
    ("worker", "worker.log"): [
        (35, "%FT%TZ INFO job started @w1"),
        (12, "%FT%TZ ERROR job failed @w2\n" + TRACE),
        (1, "%FT%TZ INFO job done @w4"),
    ],
}
# Older logs are replaced: after 5 minutes, entries leave ranges such as `--since 10m`.
LOGS_SECONDS_MAX = 120


def rows(name: str) -> list[str]:
    lines = Path(__file__).with_name(name).read_text().splitlines()
    return [re.sub(" +=> ", " => ", line) for line in lines if line and line[0] != "#"]


class Host(ProcessTest):
    """Has the same logs on a server, and in the directory `logs`."""

    __test__ = False
    expiry = 0.0

    def fill(self) -> None:
        self.doCleanups()
        self.setUp()
        server = self.serve()
        self.environment |= {"LOKI_ADDR": server.url, "TZ": "UTC"}
        (self.directory / "logs").mkdir()
        expiry = time.monotonic() + LOGS_SECONDS_MAX
        for (service, name), entries in LOGS.items():
            timed = [(int(time.time()) - age * 60, text) for age, text in entries]
            lines = {at * SECOND: time.strftime(text, time.gmtime(at)) for at, text in timed}
            pushed = [
                (at, {"app": service, "service": service}, line) for at, line in lines.items()
            ]
            server.push(pushed).checked("the push")
            self.write(f"logs/{name}", "\n".join(lines.values()) + "\n")
        (self.directory / "logs/old.log.gz").write_bytes(gzip.compress(b"archived @z1\n"))
        self.expiry = expiry


@pytest.fixture(scope="module")
def shared_host() -> Iterator[Host]:
    host = Host()
    yield host
    host.doCleanups()


@pytest.fixture
def host(shared_host: Host) -> Host:
    if time.monotonic() > shared_host.expiry:
        shared_host.fill()
    return shared_host


def run(host: ProcessTest, command: str) -> subprocess.CompletedProcess[str]:
    script = f"exec </dev/null; cd logs; {command}"
    return host.run_program("timeout", str(PATIENCE), "bash", "-c", script)


def check_following(host: ProcessTest, command: str, mark: str) -> None:
    (host.directory / "follower.log").unlink(missing_ok=True)
    follower = host.spawn("follower", "bash", "-c", f"cd logs; exec {command} </dev/null")
    try:
        output = host.directory / "follower.log"
        host.until(lambda: f"@{mark}" in output.read_text() or follower.process.poll() is not None)
        assert follower.process.poll() is None, output.read_text()
    finally:
        follower.stop(kill=True)


def check(host: ProcessTest, row: str) -> None:
    command, expectation = row.split(" => ")
    kind, *words = expectation.split()
    if kind == "follows":
        check_following(host, command, words[0])
        return
    result = run(host, command)
    marks = re.findall(r"@([a-z]\d)\b", result.stdout)
    if kind in ("refuses", "warns"):
        assert " ".join(words) in result.stderr
        assert (result.returncode == 2 and not result.stdout) == (kind == "refuses"), result
        return
    assert result.returncode == (1 if words in ([], ["0"]) else 0), result.stderr
    if kind == "prints":
        assert result.stdout.split() == words
    elif kind == "mentions":
        assert all(word in result.stdout for word in words), result.stdout
    elif kind == "ordered":
        assert marks == words
    else:
        assert sorted(marks) == words
    if kind == "json":
        assert all("line" in json.loads(line) for line in result.stdout.splitlines())


@pytest.mark.parametrize("row", rows("commands.txt"))
def test_first_guess(host: ProcessTest, row: str) -> None:
    check(host, row)


@pytest.mark.parametrize("row", rows("more_commands.txt"))
def test_further_command(host: ProcessTest, row: str) -> None:
    check(host, row)


def commands(command: dict[str, Any], parent: str = "") -> Iterator[str]:
    path = f"{parent} {command['commandName']}"
    yield path
    for child in command.get("subcommands", []):
        if child["commandName"] != "help":
            yield from commands(child, path)


def test_each_help_starts_with_an_example_and_fits_a_screen(host: ProcessTest) -> None:
    root = json.loads(run(host, "logq --experimental-dump-help").stdout)["command"]
    overview = run(host, "logq --help").stdout
    for command in commands(root):
        text = run(host, f"{command} --help").stdout
        lines = text.splitlines()
        assert text.startswith("Examples:\n  logq "), command
        assert len(lines) < 24, command
        assert max(map(len, lines)) <= 80, command
        assert all(name in overview for name in command.split()[:2])
