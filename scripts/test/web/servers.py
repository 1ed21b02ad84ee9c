"""The servers of the browser tests. No test sees what another one has written."""

import re
import shutil
import time
from collections.abc import Callable, Hashable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from node import Node

# Most tests look at the last hour. On a slow machine, a server is filled again before its lines
# leave it.
FIXTURE_SECONDS_MAX = 600
REQUESTS = re.compile(r'^sigyn_requests_total\{route="([^"]*)",method="(\w+)".*', re.MULTILINE)
# These only read, although the page sends them with POST.
READING_ROUTES = re.compile(
    r"/loki/api/v1/(query|query_range|labels|label/\*/values|detected_fields|compare)"
    r"|/sigyn/api/v1/(translate|export|counts|stats|patterns|errors|services/\w+|backtest"
    r"|rules/blindness|receivers/route|delete/count|\w+/preview)"
)


def writes(node: Node) -> set[str] | None:
    """Returns the counters of the requests that may have changed it; None if it does not say."""
    if not node.is_running or not (response := node.send("GET", "/metrics")).is_success:
        return None
    return {
        match[0]
        for match in REQUESTS.finditer(response.text)
        if match[2] not in ("GET", "HEAD") and not READING_ROUTES.fullmatch(match[1])
    }


def remove(node: Node) -> None:
    node.stop(kill=True)
    shutil.rmtree(node.data)


@dataclass
class Fixture:
    """The result of a shared setup, with the servers that it has filled."""

    result: Any = None
    nodes: dict[str, Node] = field(default_factory=dict)
    initial_writes: list[set[str] | None] = field(default_factory=list)
    expiry: float = 0

    def is_unchanged(self) -> bool:
        current = [writes(node) for node in self.nodes.values()]
        return None not in current and current == self.initial_writes


class Servers:
    """A test's own servers end with it. Shared ones last until a test changes them."""

    def __init__(self, directory: Path, binaries: Path, arguments: list[str | Path]) -> None:
        self._directory = directory
        self._binaries = binaries
        self._arguments = arguments
        self._own: dict[str, Node] = {}
        self._fixtures: dict[Hashable, Fixture] = {}
        self._filling: Fixture | None = None
        self._used: set[Hashable] = set()

    def node(self, name: str, server: dict[str, Any], sections: dict[str, Any]) -> Node:
        """Starts a server for the test or for the running setup, unless that has one of this name."""
        nodes = self._filling.nodes if self._filling else self._own
        if name not in nodes:
            unique = f"shared-{name}" if self._filling else name
            node = nodes[name] = Node(self._directory, unique, self._binaries)
            node.config["server"] |= server
            node.config |= sections
            node.arguments += self._arguments
            node.start()
        return nodes[name]

    def shared(self, key: Hashable, setup: Callable[[], Any]) -> Any:
        if key not in self._fixtures:
            self._fixtures[key] = self._fill(setup)
        self._used.add(key)
        return self._fixtures[key].result

    def _fill(self, setup: Callable[[], Any]) -> Fixture:
        fixture = self._filling = Fixture()
        try:
            fixture.result = setup()
        except BaseException:
            for node in fixture.nodes.values():
                remove(node)
            raise
        finally:
            self._filling = None
        fixture.initial_writes = [writes(node) for node in fixture.nodes.values()]
        fixture.expiry = time.monotonic() + FIXTURE_SECONDS_MAX
        return fixture

    def end_test(self) -> None:
        """Removes the test's own servers, and the shared ones that are changed or old."""
        nodes, self._own = list(self._own.values()), {}
        for key, fixture in list(self._fixtures.items()):
            is_changed = key in self._used and not fixture.is_unchanged()
            if is_changed:
                print(f"the test has changed {', '.join(fixture.nodes)}, which is not used again")
            if is_changed or time.monotonic() > fixture.expiry:
                nodes += self._fixtures.pop(key).nodes.values()
        self._used = set()
        for node in nodes:
            remove(node)

    def stop(self) -> None:
        for fixture in self._fixtures.values():
            fixture.expiry = 0
        self.end_test()
