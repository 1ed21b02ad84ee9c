"""Finds out whether a running server has `limits.join_lines`."""

import time

from client import Client

TRACE = [
    "java.lang.IllegalStateException: closed",
    "\tat shop.Cart.add(Cart.java:7)",
    "\tat shop.Main.main(Main.java:3)",
]


def joins_lines(client: Client) -> bool:
    now = time.time_ns()
    entries = [(now + index, {"probe": str(now)}, line) for index, line in enumerate(TRACE)]
    client.push(entries).checked("the push")
    lines = client.lines(f'{{probe="{now}"}}')
    assert "\n".join(lines) == "\n".join(TRACE)
    return len(lines) == 1
