"""The scenario for every recipe of the guide: log before, during and after an outage."""

import hashlib
import re
from collections.abc import Callable
from pathlib import Path

from harness import ProcessTest, installed
from manual.pages import block
from proxy import HTTPProxy, Reply, Request

GUIDE = "how-to/send-logs.md"
TOKEN = "Token0123456789" * 3
PHASES = ["before", "during", "after"]


def python_programs() -> Path:
    return installed("setup/venv", "all")


class DeliveryTest(ProcessTest):
    """A server that requires a token, behind a proxy that counts the failed pushes."""

    selector = '{service_name="shop"}'

    def setUp(self) -> None:
        super().setUp()
        digest = hashlib.sha256(TOKEN.encode()).hexdigest()
        credential = {"token": "shop", "token_sha256": digest, "rights": ["push", "read"]}
        credentials = self.write("credentials.yaml", {"credentials": [credential]})
        self.server = self.serve({"auth": {"credentials_file": credentials}})
        self.server.headers["Authorization"] = f"Bearer {TOKEN}"
        self.failed_pushes = 0
        self.loses_responses = False
        self.proxy = self.closing(HTTPProxy(self.relay))
        self.environment |= {"LOGS_URL": self.proxy.url, "LOGS_TOKEN": TOKEN}
        self.output = self.directory / "var/log/shop/shop.log"
        self.output.parent.mkdir(parents=True)

    def relay(self, request: Request) -> Reply | None:
        reply = request.forward(self.server.port)
        if request.method == "POST" and (reply is None or self.loses_responses):
            self.failed_pushes += 1
            return None
        return reply

    def local(self, text: str) -> str:
        """Moves a recipe's paths into the test's directory."""
        return re.sub("/(var|opt|etc)/", rf"{self.directory}/\1/", text)

    def start_logship(self, sources: str = "") -> None:
        """Runs the guide's configuration for a server, optionally with other sources."""
        config = block(GUIDE, "yaml", "targets:")
        if sources:
            config = config.partition("sources:")[0] + sources
        path = self.write("logship.yaml", self.local(config))
        self.spawn("logship", "logship", "run", "--config", path)

    def restart_around(self, action: Callable[[], object]) -> None:
        """Runs the action while the server is down, and starts it after a push has failed."""
        self.server.stop(kill=True)
        failures = self.failed_pushes
        action()
        self.until(lambda: self.failed_pushes > failures, "a push fails")
        self.server.start()

    def check_delivery(self, order: Callable[[str], object], *trace: str) -> None:
        """`order(PHASE)` logs "order PHASE" twice, then the exception "declined PHASE" of `charge`.

        `trace` lists further texts that its stack trace must contain.
        """

        def errors() -> list[str]:
            return self.server.lines(self.selector + ' |= "declined" | detected_level="error"')

        order("before")
        self.until(errors, "the first error arrives")
        self.restart_around(lambda: order("during"))
        order("after")
        self.until(lambda: len(errors()), "all errors arrive", equals=len(PHASES))

        for phase, error in zip(PHASES, errors()):
            for text in [f"declined {phase}", *trace]:
                self.assertIn(text, error)
            orders = f'{self.selector} |= "order {phase}" | detected_level="info"'
            self.assertEqual(len(self.server.lines(orders)), 2, phase)
        for entry in self.server.entries(self.selector + ' |= "declined" | fingerprint'):
            self.assertIn("charge", entry.labels["error_title"], entry.line)
