"""Every Fluent Bit recipe of the manual. It needs `fluent-bit` on the PATH."""

import io
import json
import re
import textwrap
import time
from collections.abc import Callable
from typing import Any

from drill.log_driver import PART_BYTES, LogRecord, log_records
from drill.log_router import TASK_KEYS, FluentBit, StandIn, guide_outputs
from harness import ProcessTest
from manual.pages import block
from proxy import HTTPProxy, Reply, Request
from recipes.delivery import TOKEN, DeliveryTest

AGENTS = "how-to/agents.md"
CONTAINERS = ["shop", "worker"]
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
TRACE = [
    "ERROR request failed",
    "java.lang.IllegalStateException: " + "y" * 20_000,
    "\tat shop.Cart.total(Cart.java:12)",
    "\tat shop.Web.checkout(Web.java:40)",
]
PARSER = """
parsers:
  - {name: seconds, format: regex, regex: '^(?<time>\\S+) (?<log>.*)', time_key: time,
     time_format: '%Y-%m-%dT%H:%M:%S'}
"""


def records_of(lines: list[str], source: str = "stdout") -> list[LogRecord]:
    output = "".join(line + "\n" for line in lines).encode()
    return list(log_records(io.BytesIO(output), source))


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
        config = block(AGENTS, "yaml").replace("  outputs:", "      parser: seconds\n  outputs:")
        self.start_tail(PARSER + config)
        self.append([time.strftime("%FT%T paid", time.gmtime())] * 5)
        self.until(lambda: self.server.lines(self.selector), equals=["paid"] * 5)

    def test_a_long_line_is_cut(self) -> None:
        self.start_tail(block(AGENTS, "yaml"))
        self.append(["long " + "x" * 3_000_000, "next"])
        self.until(
            lambda: [line[:4] for line in self.server.lines(self.selector)],
            equals=["long", "next"],
        )

    def start_firelens(self) -> Callable[[list[str]], None]:
        """Returns a function that writes lines to the container's stdout."""
        self.selector = '{service_name="shop", job="ecs", cluster="prod", stream="stdout"}'
        outputs = guide_outputs(["shop"], self.proxy.port, TOKEN)
        router = self.closing(FluentBit(outputs, self.directory, self.spawn))

        def send(lines: list[str]) -> None:
            for record in records_of(lines):
                router.send("shop", record)

        return send

    def test_firelens(self) -> None:
        send = self.start_firelens()
        # The lines must be in one push, so they are sent just after one.
        send(["started"])
        self.expect_count(1)
        send([*SAMPLES, *TRACE])
        entries = ["started", *SAMPLES, "\n".join(TRACE)]
        of_task = f'{self.selector} | task="{TASK_KEYS["ecs_task_arn"]}"'
        self.until(lambda: self.server.lines(of_task), equals=entries)
        self.assertNotRegex((self.directory / "fluent-bit.log").read_text(), r"\[( warn|error)\]")
        self.check_retries(send, len(entries))


class StandInTests(ProcessTest):
    """The drill uses the stand-in if Fluent Bit is not installed."""

    def pushes(
        self, start: Callable[[int], FluentBit | StandIn], records: list[tuple[str, LogRecord]]
    ) -> list[object]:
        """Returns what each container's pushes contain, as if no flush had divided them."""
        received: list[Request] = []

        def accept(push: Request) -> Reply:
            received.append(push)
            return Reply(204)

        def streams() -> list[Any]:
            return [
                (stream, push.path, push.headers["Authorization"], push.headers["Content-Type"])
                for push in received
                for stream in json.loads(push.body)["streams"]
            ]

        router = self.closing(start(self.closing(HTTPProxy(accept)).port))
        for container, record in records:
            router.send(container, record)
        self.until(lambda: len(streams()), "all records arrive", equals=len(records))
        for push in received:
            services = {each["stream"]["service_name"] for each in json.loads(push.body)["streams"]}
            self.assertEqual(len(services), 1)
        # A flush can divide the records of either container in two.
        self.assertLessEqual(len(received), 4)
        return sorted(streams(), key=lambda each: each[0]["stream"]["service_name"])

    def test_sends_the_pushes_of_fluent_bit(self) -> None:
        lines = [*SAMPLES, "", "carriage return\r", "z" * PART_BYTES, *TRACE]
        records = [
            (container, record)
            for pair in zip(records_of(lines, "stdout"), records_of(lines, "stderr"))
            for record in pair
            for container in CONTAINERS
        ]

        def fluent_bit(port: int) -> FluentBit:
            return FluentBit(guide_outputs(CONTAINERS, port, TOKEN), self.directory, self.spawn)

        def stand_in(port: int) -> StandIn:
            return StandIn(guide_outputs(CONTAINERS, port, TOKEN))

        self.assertEqual(self.pushes(stand_in, records), self.pushes(fluent_bit, records))
