"""Loads the week's pushes into stores."""

from collections.abc import Iterable, Sequence
from contextlib import ExitStack

from log_stores import PROTOBUF_BODY, Sigyn, Store
from week.logs import Json

# Sigyn has its defaults, but for the wait before it compacts a past day.
SIGYN_CONFIG = {"storage": {"day_settle_time": "10m"}}
COMPACT_NOW = {"storage": {"day_settle_time": "1s"}}


def load(stores: Sequence[Store], pushes: Iterable[bytes]) -> dict[str, Json]:
    """Sends each push to all stores. Returns their figures by name, with all merges."""
    with ExitStack() as stack:
        for store in stores:
            store.clear()
            stack.enter_context(store.running())
        for body in pushes:
            for store in stores:
                store.push(body, PROTOBUF_BODY)
        peaks = []
        for store in stores:
            store.settle()
            peaks.append(store.megabytes())
    figures = {}
    for store, peak in zip(stores, peaks):
        cpu = store.cpu_at_exit
        if isinstance(store, Sigyn):
            store.config = COMPACT_NOW
            with store.running():
                store.settle()
                peak = max(peak, store.megabytes())
            cpu += store.cpu_at_exit
        stored = store.stored_megabytes()
        figures[store.name] = {"ingest CPU s": round(cpu, 1), "stored MB": round(stored, 1), "ingest peak MB": round(peak)}
    return figures
