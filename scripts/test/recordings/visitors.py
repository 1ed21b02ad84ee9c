"""The load generator, which also knows what each request really got."""

import http.client
import json
import random
import re
import socket
import threading
import time
from collections.abc import Sequence
from dataclasses import dataclass

from recordings.machine import VISITOR_NETWORKS
from recordings.recording import Request

PATIENCE_SECONDS = 20
BROWSERS = (
    "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0",
    "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 Mobile/15E148",
    "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko)",
)


@dataclass(frozen=True)
class Visit:
    """In the route and the body, `{200}` stands for a random number from 1 to 200."""

    weight: float
    route: str
    body: str | None = None


def post(weight: float, path: str, **fields: object) -> Visit:
    return Visit(weight, f"POST {path}", json.dumps(fields))


class Visitors:
    """Arrive at random, however slowly the system responds."""

    def __init__(self, host: str, seed: str) -> None:
        self.requests: list[Request] = []
        self._host = host
        self._random = random.Random(seed)

    def arrive(
        self, visits: Sequence[Visit], per_second: float, agents: Sequence[str] = BROWSERS
    ) -> threading.Event:
        """Goes on until the returned event is set."""
        ended = threading.Event()
        weights = [visit.weight for visit in visits]

        def keep_arriving() -> None:
            while not ended.wait(self._random.expovariate(per_second)):
                arguments = (self._random.choices(visits, weights)[0], self._random.choice(agents))
                threading.Thread(target=self.visit, args=arguments, daemon=True).start()

        threading.Thread(target=keep_arriving, daemon=True).start()
        return ended

    def visit(self, visit: Visit, agent: str = BROWSERS[0]) -> int:
        body = self._fill(visit.body or "")
        headers = [f"Host: {self._host}", f"User-Agent: {agent}", "Connection: close"]
        if visit.body is not None:
            headers += ["Content-Type: application/json", f"Content-Length: {len(body)}"]
        text = "\r\n".join([f"{self._fill(visit.route)} HTTP/1.1", *headers, "", body])
        return self.send(re.sub(r"\{\d+\}", ":n", visit.route.partition("?")[0]), text.encode())

    def send(self, route: str, data: bytes, patience: float = PATIENCE_SECONDS) -> int:
        """Returns the status, or 0 if no response came."""
        address = f"{self._random.choice(VISITOR_NETWORKS)}.{self._random.randint(1, 40)}"
        began = time.time()
        try:
            with socket.create_connection(("127.0.0.1", 80), patience, (address, 0)) as connection:
                connection.sendall(data)
                with http.client.HTTPResponse(connection) as response:
                    response.begin()
                    response.read()
                    status = response.status
        except (OSError, http.client.HTTPException):
            status = 0
        self.requests.append(Request(began, route, status, time.time() - began))
        return status

    def _fill(self, text: str) -> str:
        return re.sub(r"\{(\d+)\}", lambda limit: str(self._random.randint(1, int(limit[1]))), text)
