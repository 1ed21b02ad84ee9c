"""Every Fluent Bit recipe of the manual. It needs `fluent-bit` on the PATH."""

import json
import re
import socket
import struct
import textwrap
import time
from collections.abc import Callable

from client import SECOND
from manual.pages import ROOT, block
from recipes.delivery import TOKEN, DeliveryTest
from server_process import LOOPBACK

AGENTS = "how-to/agents.md"
# Docker splits longer lines.
PART_BYTES = 16 * 1024
SAMPLES = [
    '{"level":"error","msg":"a \\"quoted\\" C:\\\\path"}',
    "\tcafé \U0001f600",
    "x" * 40_000,
    "frame a",
    "frame b",
    "frame a",
    "frame a",
    "frame b",
]
PARSER = """
parsers:
  - {name: seconds, format: regex, regex: '^(?<time>\\S+) (?<log>.*)', time_key: time,
     time_format: '%Y-%m-%dT%H:%M:%S'}
"""


def forward_message(nanoseconds: int, record: dict[str, str]) -> bytes:
    """Encodes a record in MessagePack, as Docker's fluentd driver does for FireLens."""

    def string(text: str) -> bytes:
        return struct.pack(">BI", 0xDB, len(text.encode())) + text.encode()

    event_time = struct.pack(">BBII", 0xD7, 0, *divmod(nanoseconds, SECOND))
    fields = struct.pack(">BH", 0xDE, len(record))
    fields += b"".join(string(name) + string(value) for name, value in record.items())
    return b"\x93" + string("shop-firelens-1") + event_time + fields


def parts_of(line: str) -> list[str]:
    return [line[start : start + PART_BYTES] for start in range(0, len(line), PART_BYTES)]


def firelens_messages(line: str) -> bytes:
    now, parts, messages = time.time_ns(), parts_of(line), b""
    for number, part in enumerate(parts, 1):
        record = {
            "log": part,
            "source": "stdout",
            "container_id": "1",
            "container_name": "shop",
            "ecs_cluster": "prod",
            "ecs_task_arn": "task/1",
            "ecs_task_definition": "shop:1",
        }
        if len(parts) > 1:
            record |= {
                "partial_message": "true",
                "partial_id": str(now),
                "partial_ordinal": str(number),
                "partial_last": json.dumps(number == len(parts)),
            }
        messages += forward_message(now, record)
    return messages


class FluentBitTests(DeliveryTest):
    selector = '{service_name="apps"}'

    def start_tail(self, config: str) -> None:
        """Adds the recipe's commented credentials to the output, which ends the configuration."""
        credentials = re.findall("# (http_.*\n)", block(AGENTS, "yaml"))
        config += textwrap.indent("".join(credentials), " " * 6)
        config = config.replace("3100", self.proxy.address.partition(":")[2])
        self.shell(self.local("mkdir -p /var/lib/fluent-bit /var/log/apps"))
        self.append([])
        path = self.write("fluent-bit.yaml", self.local(config))
        self.spawn("fluent-bit", "fluent-bit", "-c", path, SIGYN_PASSWORD=TOKEN)

    def append(self, lines: list[str]) -> None:
        with open(self.local("/var/log/apps/shop.log"), "a") as file:
            file.writelines(line + "\n" for line in lines)

    def expect_count(self, count: int) -> None:
        query = f"sum(count_over_time({self.selector}[1h]))"
        self.until(lambda: self.server.number(query), "all lines arrive once", equals=count)

    def check_retries(self, send: Callable[[list[str]], None], stored: int) -> None:
        """Sends a large chunk during an outage, and equal lines whose response is lost."""
        self.restart_around(lambda: send([f"order {number}" for number in range(30_000)]))
        self.expect_count(stored + 30_000)

        self.loses_responses, failures = True, self.failed_pushes
        send(["again"] * 3)
        self.until(lambda: self.failed_pushes >= failures + 2, "the push is repeated")
        self.expect_count(stored + 30_003)

    def check_output(self, name: str = "") -> None:
        config = block(AGENTS, "yaml")
        if name:
            output = textwrap.indent(block(AGENTS, "yaml", f"- name: {name}\n"), " " * 4)
            config = config.partition("    - name: loki")[0] + output
        self.start_tail(config)
        self.append(SAMPLES)
        self.expect_count(len(SAMPLES))
        self.assertEqual(self.server.lines(self.selector), SAMPLES)
        self.check_retries(self.append, len(SAMPLES))

    def test_loki(self) -> None:
        self.check_output()

    def test_otlp(self) -> None:
        self.check_output("opentelemetry")

    def test_bulk(self) -> None:
        self.check_output("es")
        self.assertNotIn("cannot increase buffer", (self.directory / "fluent-bit.log").read_text())

    def test_equal_lines_of_one_second(self) -> None:
        page = (ROOT / "docs" / AGENTS).read_text()
        for_input, for_output = re.findall("`([^`]*)` to the (?:input|output)", page)
        inputs = f"      parser: seconds\n      {for_input}\n  outputs:"
        config = block(AGENTS, "yaml").replace("  outputs:", inputs)
        self.start_tail(f"{PARSER}{config}      {for_output}\n")
        self.append([time.strftime("%FT%T paid", time.gmtime())] * 5)
        self.until(lambda: self.server.lines(self.selector), equals=["paid"] * 5)

    def test_firelens(self) -> None:
        self.selector = '{service_name="shop", job="ecs", cluster="prod", stream="stdout"}'
        container = json.loads(block("how-to/ecs.md", "json"))["containerDefinitions"][1]
        driver = container["logConfiguration"]
        options = driver["options"] | {secret["name"]: TOKEN for secret in driver["secretOptions"]}
        options |= {"host": LOOPBACK, "port": self.proxy.address.partition(":")[2], "tls": "off"}
        path = str(self.directory / "fluent.sock")
        config = f"[INPUT]\n  Name forward\n  unix_path {path}\n[OUTPUT]\n  Match shop-firelens*\n"
        config += "".join(f"  {name} {value}\n" for name, value in options.items())
        router = self.spawn("fluent-bit", "fluent-bit", "-c", self.write("fluent-bit.conf", config))
        connection = self.closing(socket.socket(socket.AF_UNIX))
        self.until(lambda: connection.connect_ex(path) == 0, "Fluent Bit listens")

        def send(lines: list[str]) -> None:
            connection.sendall(b"".join(map(firelens_messages, lines)))

        send(SAMPLES)
        parts = [part for line in SAMPLES for part in parts_of(line)]
        self.expect_count(len(parts))
        self.assertCountEqual(self.server.lines(self.selector + ' | task="task/1"'), parts)
        self.assertNotRegex(router.log.read_text(), r"\[( warn|error)\]")
        self.check_retries(send, len(parts))
