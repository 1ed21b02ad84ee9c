"""Pushes, queries and delete requests, each checked against the model."""
import json
import random
import time
from collections.abc import Mapping, Sequence
from typing import Any
from urllib.parse import urlencode

from client import LOKI, SECOND
from node import Node
from server_process import Response, request

from .model import NEVER, Line, Model

SELECTOR = '{app="soak"}'
CUSTOMERS = 50
STREAMS = 20
LINES_PER_PUSH = 40
WINDOW = 30 * SECOND
# No response, or one that tells the client to try again.
RETRYABLE = (0, 429, 503, 504)


class Clients:
    """Each public step makes one request to a random node."""

    def __init__(self, nodes: Sequence[Node], model: Model) -> None:
        self.nodes = nodes
        self.model = model
        self.start = time.time_ns()

    def send(self, node: Node, method: str, path: str, body: bytes | None = None, content_type: str = "application/json") -> Response:
        response = request(node.url, method, LOKI + path, body, {"Content-Type": content_type} if body else {}, timeout=60)
        if response.status in RETRYABLE and (path, response.status) != ("push", 504):
            self.model.count("requests that failed and were retryable")
        elif not response.is_success:
            self.model.fault(f"{node.name}: {method} {path[:200]}: {response}")
        return response

    def deliver(self, chance: random.Random, path: str, body: bytes | None = None, content_type: str = "application/json",
                lines: Sequence[Line] = ()) -> bool:
        """Posts until a node gives a final response, as agents do. Returns whether that is a success."""
        while True:
            for line in lines:
                line.attempts += 1
            response = self.send(chance.choice(self.nodes), "POST", path, body, content_type)
            if response.status not in RETRYABLE:
                return response.is_success
            time.sleep(0.2)

    def push_lines(self, chance: random.Random, labels: Mapping[str, str], lines: Sequence[Line]) -> bool:
        stream = {"stream": labels, "values": [[str(line.timestamp), line.text] for line in lines]}
        return self.deliver(chance, "push", json.dumps({"streams": [stream]}).encode(), lines=lines)

    def push(self, chance: random.Random, count: int = LINES_PER_PUSH) -> None:
        lines = self.model.add([chance.randrange(CUSTOMERS) for _ in range(count)])
        labels = {"app": "soak", "pod": f"pod-{chance.randrange(STREAMS)}"}
        if not self.push_lines(chance, labels, lines):
            return
        now = time.time_ns()
        for line in lines:
            line.acknowledged = now
        self.model.count("lines acknowledged", len(lines))

    def query(self, chance: random.Random) -> None:
        """Reads the newest lines or any older ones, or counts up to all of them."""
        node = chance.choice(self.nodes)
        now = time.time_ns()
        end = chance.choice([now, chance.randint(self.start, now)])
        if chance.random() < 0.7:
            self.check_lines(node, end - WINDOW, end)
        else:
            self.check_count(node, end, chance.choice([1, 10, 60]))

    def _result(self, node: Node, route: str, parameters: Mapping[str, object]) -> list[dict[str, Any]] | None:
        response = self.send(node, "GET", f"{route}?{urlencode(parameters)}")
        if not response.is_success:
            return None
        self.model.count("queries checked")
        return list(json.loads(response.body)["data"]["result"])

    def check_lines(self, node: Node, start: int, end: int) -> bool:
        """Returns whether the node responded."""
        sent = time.time_ns()
        streams = self._result(node, "query_range", {"query": SELECTOR, "start": start, "end": end, "limit": 1_000_000})
        if streams is None:
            return False
        entries = [(int(value[0]), value[1]) for stream in streams for value in stream["values"]]
        self.model.check_lines(node.name, entries, start, end, sent)
        return True

    def check_count(self, node: Node, end: int, minutes: int) -> None:
        end -= end % SECOND
        sent = time.time_ns()
        samples = self._result(node, "query", {"query": f'sum(count_over_time({SELECTOR} |= "paid" [{minutes}m]))', "time": end})
        if samples is not None:
            count = sum(int(sample["value"][1]) for sample in samples)
            # A range vector excludes its start and includes its end.
            self.model.check_count(node.name, count, end - minutes * 60 * SECOND + 1, end + 1, sent)

    def delete(self, chance: random.Random) -> None:
        """Deletes one customer's lines of two past minutes."""
        end = chance.randint(self.start, max(self.start, time.time_ns() - WINDOW)) // SECOND
        start = end - 120
        customer = chance.randrange(CUSTOMERS)
        lines = [line for line in self.model.between(start * SECOND, end * SECOND + 1) if line.customer == customer]
        # The request may or may not cover a line that is still being pushed.
        if not lines or any(line.acknowledged == NEVER for line in lines):
            return
        now = time.time_ns()
        for line in lines:
            line.delete_sent = min(line.delete_sent, now)
        parameters = {"query": f'{SELECTOR} |= "customer=c{customer} "', "start": start, "end": end}
        if not self.deliver(chance, f"delete?{urlencode(parameters)}"):
            return
        now = time.time_ns()
        for line in lines:
            line.delete_acknowledged = min(line.delete_acknowledged, now)
        self.model.count("delete requests")
        self.model.count("lines deleted", len(lines))

    def are_deletes_processed(self) -> bool:
        response = self.send(self.nodes[0], "GET", "delete")
        return response.is_success and all(entry["status"] == "processed" for entry in json.loads(response.body))
