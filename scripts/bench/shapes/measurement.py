"""Measures each store with one shape."""
import shutil
import statistics
import subprocess
import tempfile
from pathlib import Path
from typing import TypedDict

from processes import children_cpu_seconds

from .model import Query, Shape
from .peers import Loki, VictoriaLogs, VictoriaLogsColumns
from .pushes import push_bodies
from .queries import queries
from .stores import Sigyn, Store


class StoreResult(TypedDict):
    """Figures and result digests by row. The row of a query is "NAME PHASE"."""

    figures: dict[str, float]
    answers: dict[str, str]


class ShapeResult(TypedDict):
    zstd: dict[str, float]
    stores: dict[str, StoreResult]


def measure_zstd(text: bytes, work: Path) -> dict[str, float]:
    """Its CPU time is the measure of the machine's speed."""
    path = work / "text"
    path.write_bytes(text)
    costs = []
    for _ in range(3):
        before = children_cpu_seconds()
        compressed = subprocess.run(["zstd", "-3", "--single-thread", "-c", path], capture_output=True, check=True).stdout
        costs.append(children_cpu_seconds() - before)
    return {"raw MB": len(text) / 1e6, "stored MB": len(compressed) / 1e6, "ms": round(statistics.median(costs) * 1000, 1)}


def measure(store: Store, bodies: list[bytes], megabytes: float) -> StoreResult:
    figures: dict[str, float] = {}
    answers: dict[str, str] = {}
    requests = [(query, path) for query in queries(store.shape) for path in store.paths(query)]

    def run(query: Query, path: str, phase: str) -> None:
        row = f"{query.name} {phase}"
        if query.kind == "patterns" and figures.get("patterns first", 0) > 1000:  # too slow to repeat; the first figure is used
            figures[row], answers[row] = figures["patterns first"], answers["patterns first"]
            return
        for _ in range(3 if phase in ("warm", "unflushed") else 1):
            cost, result = store.run(query, path, is_plain=phase == "plain")
            if row not in figures or cost < figures[row]:
                figures[row], answers[row] = cost, result
            if cost > 100:
                break

    with store.running("ingest"):
        before = store.cpu()
        store.ingest(bodies)
        figures["ingest peak MB"] = round(store.peak_megabytes())
    figures["ingest CPU s/GB"] = round((store.cpu_at_exit - before) / megabytes * 1000, 1)
    figures["stored MB"] = round(store.stored_megabytes(), 3)
    if isinstance(store, Loki):
        shutil.rmtree(store.data / "wal")  # or it would replay what it has flushed

    peaks = []
    for group in [requests] if isinstance(store, Loki) else [[one] for one in requests]:
        with store.running("stored"):
            store.warm_up()
            for query, path in group:
                run(query, path, "first")
                run(query, path, "warm")
                peaks.append(store.peak_megabytes())
                if isinstance(store, Sigyn):
                    run(query, path, "plain")
    figures["query peak MB"] = round(max(peaks))

    if isinstance(store, VictoriaLogs):
        for name in (query.name for query, _ in requests):
            figures[f"{name} unflushed"], answers[f"{name} unflushed"] = figures[f"{name} warm"], answers[f"{name} warm"]
    else:
        shutil.rmtree(store.data)
        with store.running("unflushed"):
            store.push(bodies)
            store.warm_up()
            for query, path in requests:
                run(query, path, "unflushed")
    return {"figures": figures, "answers": answers}


def measure_shape(shape: Shape, sigyn: Path, loki: Path | None, vlogs: Path | None, port: int) -> ShapeResult:
    programs: list[tuple[type[Store], Path | None]] = [
        (Sigyn, sigyn),
        (Loki, loki),
        (VictoriaLogs, vlogs),
        (VictoriaLogsColumns, vlogs if shape.parser == "json" else None),
    ]
    bodies = list(push_bodies(shape))
    with tempfile.TemporaryDirectory(prefix="shapes-") as directory:
        zstd = measure_zstd(shape.text(), Path(directory))
        stores = [kind(program, Path(directory), shape, port) for kind, program in programs if program]
        return {"zstd": zstd, "stores": {store.name: measure(store, bodies, zstd["raw MB"]) for store in stores}}
