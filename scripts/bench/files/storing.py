"""Measures ingest and merges, each in a process of its own."""

import time
from collections.abc import Sequence

from client import metric_value
from log_stores import PROTOBUF_BODY, Sigyn, Store
from server_process import ServerError

from .logs import FLUSHES, Logs

# Only a finished day is merged. It finishes `day_settle_time` after the start of the process.
NO_MERGES = {"SIGYN_STORAGE_MERGE_SEGMENTS_MIN": "1000", "SIGYN_STORAGE_DAY_SETTLE_TIME": "8760h"}
MERGE_SOON = NO_MERGES | {"SIGYN_STORAGE_DAY_SETTLE_TIME": "2s"}
# A line that logship has truncated grows again if invalid UTF-8 is replaced.
ANY_LINE_SIZE = {"SIGYN_LIMITS_MAX_LINE_SIZE": "0B"}


def metric(store: Store, name: str) -> float:
    return metric_value(store.call("/metrics").decode(), name)


def require(store: Store, name: str, expected: int) -> None:
    if (value := metric(store, name)) != expected:
        raise ServerError(f"{store.name}: {name} is {value:.0f}, expected {expected}")


def ingest(store: Store, logs: Logs, pushes: Sequence[bytes]) -> dict[str, float]:
    store.environment = NO_MERGES | ANY_LINE_SIZE
    with store.running():
        before = store.cpu()
        began = time.monotonic()
        for number, body in enumerate(pushes, 1):
            store.push(body, PROTOBUF_BODY)
            if number * FLUSHES % len(pushes) < FLUSHES:
                store.flush()
        seconds = time.monotonic() - began
        if isinstance(store, Sigyn):
            require(store, "sigyn_merges_total", 0)
    return {
        "ingest, CPU s/GB": (store.cpu_at_exit - before) / logs.megabytes * 1000,
        "ingest, MB/s": logs.megabytes / seconds,
    }


def merge(store: Store, logs: Logs) -> dict[str, float]:
    segments = "sigyn_segments" if isinstance(store, Sigyn) else "vl_storage_parts"
    store.environment = MERGE_SOON
    with store.running():
        sources = metric(store, segments)
        before = store.cpu()
        if not isinstance(store, Sigyn):
            store.call("/internal/force_merge", b"")
        store.settle(seconds=5)
        cpu = store.cpu() - before
        results = metric(store, segments)
        if isinstance(store, Sigyn):
            require(store, "sigyn_merge_failures_total", 0)
            require(store, "sigyn_segment_entries", len(logs.entries))
            if results == sources > 1:
                raise ServerError(f"{store.name} has not merged its segments: is the disk full?")
    store.environment = NO_MERGES
    stored = store.stored_megabytes(excluded="wal|cache|reserve")
    return {
        "merges, CPU s/GB": cpu / logs.megabytes * 1000,
        "segments before merges": sources,
        "segments after merges": results,
        "stored, bytes": stored * 1e6,
        "compression ratio": logs.megabytes / stored,
    }
