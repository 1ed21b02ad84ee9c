"""The parts cold and large: the cost of reading and writing segments."""
import json
import random
import time

from server_process import ServerError, wait_for

from .figures import Figures, Options, traffic, written_mb
from .lab import CLUSTER, NO_MERGES, NO_WAIT, Lab
from .lines import ALL, DAY, LINES_PER_MB, Lines, midnight


def cold_queries(lab: Lab, lines: Lines, needle: str, end: int) -> Figures:
    """Runs each query twice on a new node, and checks the results."""
    queries = {
        "labels": ("labels", ALL, 4),
        "last_100": ("query_range", '{app="app-1"}', 100),
        "needle": ("query_range", f'{ALL} |= "{needle}"', 1),
        "absent_id": ("query_range", f'{ALL} |= "7d1e44c09a5b4f3e8c2d6b1a0f9e3c57"', 0),
        "count": ("query_range", f"sum(count_over_time({ALL}[1h]))", lines.count),
        "json": ("query_range", f"sum by (status) (count_over_time({ALL} | json | duration_ms >= 0 [1h]))", lines.count),
    }
    figures: Figures = {}
    for name, (path, query, expected) in queries.items():
        node = lab.start(NO_MERGES)
        parameters = {"query": query, "start": end - 30 * DAY, "end": end, "step": 3600, "limit": 100}
        start, cpu, memory = time.monotonic(), node.cpu_seconds(), node.memory_mb()
        seconds = node.query(path, expected, parameters)
        figures[name] = {
            **traffic([r for r in lab.aws.requests_since(start) if r.operation in ("GET", "HEAD")]),
            "seconds": seconds,
            "cpu_seconds": node.cpu_seconds() - cpu,
            "memory_mb": node.memory_mb() - memory,
            "warm_seconds": node.query(path, expected, parameters),
        }
        node.stop()
    return figures


def cold(options: Options) -> Figures:
    figures: Figures = {}
    for segments in options.segments:
        with Lab(options.program, CLUSTER) as lab:
            writer, lines, traces = lab.start(NO_MERGES | NO_WAIT), Lines(), []
            end, span = midnight(), 30 * DAY // segments
            for number in range(segments):
                writer.timed_push(lines.body(1000, end - 30 * DAY + number * span + 1, span))
                writer.flush()
                traces.append(lines.last_trace)
            writer.stop()
            lab.aws.latency = options.latency
            figures[f"{segments}_segments"] = cold_queries(lab, lines, traces[segments // 2], end)
    return figures


def wait_for_merges(lab: Lab) -> None:
    time.sleep(6)
    if not wait_for(lambda: not lab.aws.requests_since(time.monotonic() - 8, "segments/"), 600, 1):
        raise ServerError("the merges did not end within ten minutes")


def absent_ids(lab: Lab, end: int) -> Figures:
    """Searches for 200 ids that no line has."""
    node, chance, read, skipped = lab.start(NO_MERGES), random.Random(1), 0, 0
    for _ in range(200):
        _, body = node.timed("query_range", query=f'{ALL} |= "{chance.getrandbits(128):032x}"', start=end - DAY, end=end)
        blocks = json.loads(body)["data"]["stats"]["sigyn"]
        read, skipped = read + blocks["blocksRead"], skipped + sum(blocks["blocksSkipped"].values())
    node.stop()
    return {"blocks": (read + skipped) / 200, "percent_read": 100 * read / (read + skipped)}


def large(options: Options) -> Figures:
    with Lab(options.program, CLUSTER) as lab:
        writer, lines, traces = lab.start(NO_MERGES | NO_WAIT), Lines(), []
        # Large segments are merged only within an hour.
        hour = DAY // 24
        end, span = midnight(), hour // options.large_mb
        for number in range(options.large_mb):
            writer.timed_push(lines.body(LINES_PER_MB, end - hour + number * span + 1, span))
            traces.append(lines.last_trace)
        writer.flush()
        ingest: Figures = {
            "raw_mb": writer.metric("sigyn_segment_raw_bytes") / 1e6,
            "log_written_mb": written_mb(lab.aws.requests_since(0, "wal/")),
            "segments_written_mb": written_mb(lab.aws.requests_since(0, "segments/")),
            "segments": writer.metric("sigyn_segments"),
            "cpu_seconds": writer.cpu_seconds(),
        }
        writer.stop()
        lab.aws.latency, start = options.latency, time.monotonic()
        # About eight segments in each merge, as when they are flushed one by one.
        merger = lab.start({"storage.merge_max": "300MiB"})
        wait_for_merges(lab)
        requests = lab.aws.requests_since(start, "segments/")
        merge: Figures = {
            **traffic(requests),
            "written_mb": written_mb(requests),
            "seconds": max((r.end for r in requests), default=start) - start,
            "cpu_seconds": merger.cpu_seconds(),
            "segments_merged": merger.metric("sigyn_merged_segments_total"),
            "segments_left": merger.metric("sigyn_segments"),
        }
        merger.stop()
        return {"ingest": ingest, "merge": merge, "absent_ids": absent_ids(lab, end),
                **cold_queries(lab, lines, traces[len(traces) // 2], end)}
