"""Measures each store with one shape."""
import tempfile
from pathlib import Path
from typing import TypedDict

from log_stores import Loki, Sigyn, VictoriaLogs

from .clients import Client, SigynClient
from .model import Query, Shape
from .peers import LokiClient, VictoriaLogsClient, loki_settings
from .pushes import push_bodies
from .queries import queries


class StoreResult(TypedDict):
    """Figures and result digests by row. The row of a query is "NAME PHASE"."""

    figures: dict[str, float]
    answers: dict[str, str]


class ShapeResult(TypedDict):
    megabytes: float
    stores: dict[str, StoreResult]


def measure(client: Client, bodies: list[bytes], megabytes: float) -> StoreResult:
    store = client.store
    figures: dict[str, float] = {}
    answers: dict[str, str] = {}
    requests = [(query, path) for query in queries(client.shape) for path in client.paths(query)]

    def run(query: Query, path: str, phase: str) -> None:
        row = f"{query.name} {phase}"
        if query.kind == "patterns" and figures.get("patterns first", 0) > 1000:  # too slow to repeat; the first figure is used
            figures[row], answers[row] = figures["patterns first"], answers["patterns first"]
            return
        for _ in range(3 if phase in ("warm", "unflushed") else 1):
            cost, result = client.run(query, path, is_plain=phase == "plain")
            if row not in figures or cost < figures[row]:
                figures[row], answers[row] = cost, result
            if cost > 100:
                break

    with store.running():
        before = store.cpu()
        client.ingest(bodies)
        figures["ingest peak MB"] = round(store.megabytes())
    figures["ingest CPU s/GB"] = round((store.cpu_at_exit - before) / megabytes * 1000, 1)
    figures["stored MB"] = round(store.stored_megabytes(excluded="wal|cache|catalog"), 3)  # an SQLite file has a fixed size
    store.discard_flushed_wal()

    peaks = []
    for group in [requests] if isinstance(store, Loki) else [[one] for one in requests]:
        with store.running():
            client.warm_up()
            for query, path in group:
                run(query, path, "first")
                run(query, path, "warm")
                peaks.append(store.megabytes())
                if isinstance(store, Sigyn):
                    run(query, path, "plain")
    figures["query peak MB"] = round(max(peaks))

    if isinstance(store, VictoriaLogs):
        for name in (query.name for query, _ in requests):
            figures[f"{name} unflushed"], answers[f"{name} unflushed"] = figures[f"{name} warm"], answers[f"{name} warm"]
    else:
        store.clear()
        if isinstance(store, Loki):
            store.additions = loki_settings(client.shape, is_flushed=False)
        with store.running():
            client.push(bodies)
            client.warm_up()
            for query, path in requests:
                run(query, path, "unflushed")
    return {"figures": figures, "answers": answers}


def measure_shape(shape: Shape, sigyn: Path, loki: Path | None, vlogs: Path | None) -> ShapeResult:
    bodies = list(push_bodies(shape))
    megabytes = len(shape.text()) / 1e6
    with tempfile.TemporaryDirectory(prefix="shapes-") as directory:
        work = Path(directory)
        clients: list[Client] = [SigynClient(sigyn, work, shape)]
        if loki:
            clients.append(LokiClient(Loki(loki, work, loki_settings(shape, is_flushed=True)), shape))
        if vlogs:
            clients.append(VictoriaLogsClient(VictoriaLogs(vlogs, work, keeps_lines=True), shape))
        if vlogs and shape.parser == "json":
            clients.append(VictoriaLogsClient(VictoriaLogs(vlogs, work, keeps_lines=False), shape))
        return {"megabytes": megabytes, "stores": {client.store.name: measure(client, bodies, megabytes) for client in clients}}
