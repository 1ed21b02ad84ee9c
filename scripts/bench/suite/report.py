"""Formats results as Markdown tables."""
import os
import statistics
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import NamedTuple

from corpus.parameters import ALB, APP, NGINX

from .results import SIGYN, Json

Cell = str | float | None

# The files that a query without a line filter reads, by the first word of its id. Others read all.
SCANNED_KIND = {"json": NGINX, "narrow": NGINX, "logfmt": APP, "hist": APP, "alb": ALB}
WITHOUT_SCAN = ("labels", "label-values", "series", "dashboard")


class Row(NamedTuple):
    label: str
    figure: Callable[[Json], float]
    best: Callable[[Sequence[float]], float] = min


INGEST_ROWS = (
    Row("raw MB/s to last ack, more is better", lambda run: run["mb_s"], max),
    Row("server CPU s/GB to last ack", lambda run: run["cpu_ack_per_gb"]),
    Row("server CPU s/GB, flushed, settled, stopped", lambda run: run["cpu_per_gb"]),
    Row("push p50 ms", lambda run: run["push_p50_ms"]),
    Row("push p99 ms", lambda run: run["push_p99_ms"]),
    Row("peak RSS MB (VmHWM)", lambda run: run["peak_mb"]),
    Row("peak anonymous RSS MB", lambda run: run["anonymous_mb"]),
    Row("disk MB, without WAL", lambda run: run["disk"]["data"] / 1e6),
    Row("disk MB, allocated, WAL included", lambda run: run["disk"]["alloc"] / 1e6),
    Row("compression ratio (raw / disk without WAL), more is better", lambda run: run["ratio"], max),
    Row("files", lambda run: run["disk"]["files"]),
    Row("written to disk / raw", lambda run: run["written"] / run["raw"]),
    Row("failed pushes", lambda run: run["errors"]),
    Row("CPU of other processes (cores)", lambda run: run["others_cores"]),
)
PROCESS_ROWS = (
    Row("start on the full store, ready in s", lambda store: store["ready_s"]),
    Row("CPU s of that start", lambda store: store["start_cpu"]),
    Row("stop s", lambda store: store["ingest"]["stop_s"]),
    Row("idle CPU, cores", lambda store: store["idle_cpu"]),
    Row("RSS after start MB", lambda store: store["idle_mb"]),
    Row("peak RSS MB in queries (VmHWM)", lambda store: store["query_peak_mb"]),
    Row("peak anonymous RSS MB in queries", lambda store: store["query_anonymous_mb"]),
    Row("kill -9 after last ack: entries kept %, more is better", lambda store: 100 * store["kill9"]["share"], max),
    Row("ready after kill -9, s", lambda store: store["kill9"]["ready_s"]),
)


def _format(cell: Cell) -> str:
    if cell is None or isinstance(cell, str):
        return "-" if cell is None else cell
    decimals = 0 if abs(cell) >= 100 or cell == 0 else 1 if abs(cell) >= 10 else 2 if abs(cell) >= 0.1 else 3
    return f"{cell:.{decimals}f}"


def table(title: str, header: Sequence[str], rows: Sequence[Sequence[Cell]]) -> str:
    texts = [[_format(cell) for cell in row] for row in (header, *rows)]
    widths = [max(map(len, column)) for column in zip(*texts)]
    lines = ["| " + " | ".join([row[0].ljust(widths[0]), *map(str.rjust, row[1:], widths[1:])]) + " |" for row in texts]
    return "\n".join([f"### {title}", "", lines[0], "|" + "|".join("-" * (width + 2) for width in widths) + "|", *lines[1:]])


def _figure(row: Row, figures: Json) -> float | None:
    try:
        return row.figure(figures)
    except (KeyError, ZeroDivisionError):
        return None


class _Report:
    def __init__(self, results: Json) -> None:
        self._results = results
        self._stores: dict[str, Json] = results["stores"]
        self._has_peers = len(self._stores) > 1
        self._baselines: Json = results.get("baselines") or {}
        self._columns = [*self._stores, *([f"{SIGYN} / best peer"] if self._has_peers else [])]
        self._queries = {name: query["what"] for store in self._stores.values() for name, query in store.get("queries", {}).items()}

    def sections(self) -> Iterator[str]:
        corpus = self._results["corpus"]
        yield (f"Corpus: {corpus['raw_bytes'] / 1e6:.0f} MB raw, {corpus['lines']} lines, {corpus['streams']} streams, "
               f"{corpus['span'] // 3600} h, seed {corpus['seed']}, mixed-text from {corpus['mixed_source']}, "
               f"{corpus['proto']['bytes'] / 1e6:.0f} MB on the wire. "
               f"Machine: {os.cpu_count()} cores. {self._results['when']}")
        if self._baselines:
            yield self._baseline_table()
        yield from self._ingest_tables()
        yield self._comparison("Process", PROCESS_ROWS, self._stores)
        if metadata := self._stores[SIGYN].get("metadata"):
            yield table(f"Structured metadata (ingest: {metadata['cpu_per_million_lines']:.1f} CPU s for a million lines)",
                         ["query, warm", "CPU ms", "result"],
                         [[name, query["cpu_ms"], query["note"]] for name, query in metadata["queries"].items()])
        if not self._queries:
            return
        cold = "restart and" if self._results["cold_restart"] else "one restart,"
        for key, title in (("warm_s", "warm: wall s (median)"), ("warm_cpu", "warm: server CPU s"),
                           ("cold_s", f"cold ({cold} page cache of the store evicted before each): wall s"),
                           ("cold_cpu", "cold: server CPU s")):
            yield from self._query_table(key, f"Queries, {title}")
        if self._baselines:
            yield self._brute_force_table()
            yield "`*` has no line filter: compared with a literal search of the same raw bytes."
        wrong = [f"- {name}, {query}: {result['note']}" for query in self._queries
                 for name, result in self._query_results(query).items() if result.get("ok") is False]
        yield "\n".join(["`!` marks a wrong result:", *wrong]) if wrong else "All results of these queries are the expected ones."

    def _ratio(self, values: Mapping[str, float | None], best: Callable[[Sequence[float]], float] = min) -> list[Cell]:
        """Returns the cell that compares Sigyn with the best peer, if there is such a column."""
        if not self._has_peers:
            return []
        ours, peers = values.get(SIGYN), [value for name, value in values.items() if name != SIGYN and value is not None]
        return [ours / best(peers) if ours is not None and peers and best(peers) else None]

    def _comparison(self, title: str, rows: Sequence[Row], figures: Mapping[str, Json]) -> str:
        cells: list[list[Cell]] = []
        for row in rows:
            values = {name: _figure(row, figures.get(name, {})) for name in self._stores}
            if any(value is not None for value in values.values()):
                cells.append([row.label, *values.values(), *self._ratio(values, row.best)])
        return table(title, ["", *self._columns], cells)

    def _baseline_table(self) -> str:
        baselines, gigabytes = self._baselines, self._baselines["raw"] / 1e9
        rows: list[list[Cell]] = [[label, seconds, cpu, cpu / gigabytes, f"{gigabytes * 1e3 / seconds:.0f} MB/s"]
                                  for label, (seconds, cpu) in (("cat > /dev/null", baselines["cat"]), ("wc -l", baselines["wc"]))]
        rows += [[f"rg -c, {name}", run["s"], run["cpu"], run["cpu"] / gigabytes, f"{run['count']} lines"]
                 for name, run in baselines["grep"].items()]
        rows += [[f"zstd {level} ({run['raw'] / 1e6:.0f} MB)", run["s"], run["cpu"], run["cpu_per_gb"],
                  f"ratio {run['ratio']:.2f}; decompression {run['d_cpu_per_gb']:.2f} CPU s/GB"]
                 for level, run in baselines["zstd"].items()]
        return table("Baselines on the raw files (page cache warm)", ["", "wall s", "CPU s", "CPU s per GB of corpus", ""], rows)

    def _ingest_tables(self) -> Iterator[str]:
        zstd = self._baselines.get("zstd", {})
        relative_rows = (
            Row("disk / zstd -3 size", lambda run: run["disk"]["data"] / zstd["-3"]["size"]),
            Row("disk / zstd -19 --long size (by its ratio)", lambda run: zstd["-19 --long"]["ratio"] / run["ratio"]),
        )
        streams = self._results["hc"].get("streams", "?")
        for phase, title in (("ingest", "snappy-protobuf"), ("highcard", f"high cardinality, {streams} streams"), ("json", "JSON+gzip")):
            if runs := {name: store[phase] for name, store in self._stores.items() if phase in store}:
                yield self._comparison(f"Ingest, {title} ({next(iter(runs.values()))['raw'] / 1e6:.0f} MB)",
                                       INGEST_ROWS + (relative_rows if phase == "ingest" else ()), runs)

    def _query_results(self, query: str) -> dict[str, Json]:
        return {name: store.get("queries", {}).get(query, {}) for name, store in self._stores.items()}

    def _query_table(self, key: str, title: str) -> Iterator[str]:
        rows: list[list[Cell]] = []
        complete: list[dict[str, float]] = []
        for query, description in self._queries.items():
            results = self._query_results(query)
            if not any(key in result for result in results.values()):
                continue
            correct = {name: result[key] for name, result in results.items() if key in result and result.get("ok") is not False}
            if len(correct) == len(results):
                complete.append(correct)
            cells = [_format(result.get(key)) + (" !" if result.get("ok") is False else "") for result in results.values()]
            brute_force = self._baselines.get("grep", {}).get(query, {}).get(key.partition("_")[2])
            rows.append([f"{query} ({description})", *cells, *self._ratio(correct), brute_force])
        if not rows:
            return
        totals = {name: sum(values[name] for values in complete) or None for name in self._stores}
        rows.append([f"sum of the {len(complete)} that all stores got right", *totals.values(), *self._ratio(totals), None])
        noise_key = key.partition("_")[0] + "_others"
        noise = ([run[noise_key] for run in store.get("queries", {}).values() if noise_key in run] for store in self._stores.values())
        rows.append(["CPU of other processes (cores, mean)", *(statistics.fmean(cores) if cores else None for cores in noise),
                     *self._ratio({}), None])
        yield table(title, ["query", *self._columns, "rg"], rows)

    def _brute_force_table(self) -> str:
        baselines, searches = self._baselines, self._baselines["grep"]
        rows = []
        for query in (query for query in self._queries if query not in WITHOUT_SCAN):
            kind = None if query in searches else SCANNED_KIND.get(query.split("-")[0])
            share = baselines["files"].get(kind, 0) / baselines["raw"] if kind else 1
            seconds, cpu = (searches.get(query, searches["absent-sub"])[key] * share for key in ("s", "cpu"))
            row: list[Cell] = [query if query in searches else f"{query} *"]
            for result in self._query_results(query).values():
                is_measured = "warm_s" in result and seconds
                row += [result["warm_s"] / seconds, result["warm_cpu"] / max(cpu, 0.001)] if is_measured else [None, None]
            rows.append(row)
        return table("Ratios to brute force (rg on the raw files = 1; below 1 is faster)",
                      ["query, warm", *(f"{name} {unit}" for name in self._stores for unit in ("wall", "CPU"))], rows)


def report(results: Json) -> str:
    return "\n\n".join(_Report(results).sections())
