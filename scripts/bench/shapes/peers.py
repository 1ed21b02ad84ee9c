"""Loki and VictoriaLogs."""
import json
from datetime import UTC, datetime
from urllib.parse import urlencode

from log_stores import Sections
from push_encoding import SECOND

from .clients import Client, digest, lines_digest
from .model import Query, Shape, rfc3339


def loki_settings(shape: Shape, is_flushed: bool) -> Sections:
    # The ingester is queried only for times within the maximum chunk age, and a line may be late by half of that age.
    chunk_age = "2h" if shape.is_ordered else "24h"
    return {
        "querier": {"query_ingesters_within": "3h" if is_flushed else "0s"},
        "ingester": {"chunk_encoding": "snappy", "max_chunk_age": chunk_age if is_flushed else "200000h"},
        "limits_config": {"split_queries_by_interval": "24h", "split_instant_metric_queries_by_interval": "0s"},
    }


class LokiClient(Client):
    def paths(self, query: Query) -> list[str]:
        return [] if query.kind == "patterns" else super().paths(query)  # it detects patterns at ingest, which is disabled here


class VictoriaLogsClient(Client):
    def paths(self, query: Query) -> list[str]:
        text = query.logsql if self.store.keeps_lines else query.logsql_columns
        if not text:
            return []
        route, ways = "query", [{"query": text}]
        if query.kind == "lines" and "| sort" not in text:
            ways = [{"query": text, "limit": str(query.limit)}, {"query": f"{text} | sort by (_time desc) limit {query.limit}"}]
        elif query.kind == "series":
            route = "streams"
        elif query.kind.startswith("label/"):
            route, ways = "stream_field_values", [{"query": text, "field": "k8s.pod.name" if self.shape.wire == "otlp" else "k8s_pod_name"}]
        times = {"start": rfc3339(self.shape.start * SECOND), "end": rfc3339(self.shape.end * SECOND)}
        return [f"/select/logsql/{route}?{urlencode(way | times)}" for way in ways]

    def result_digest(self, query: Query, body: bytes) -> str:
        if query.kind not in ("lines", "range", "top"):
            return f"{len(json.loads(body)['values'])}:"
        rows = [json.loads(line, strict=False) for line in body.splitlines()]
        if query.kind == "top":
            return digest(float(row["n"]) for row in rows)
        if query.kind == "lines":
            lines = [(nanoseconds(row["_time"]), row.get("_msg", "")) for row in rows]
            return lines_digest(lines) if self.store.keeps_lines else digest(at for at, _ in lines)
        samples = [(nanoseconds(row.pop("_time")) // SECOND + self.shape.step, float(row.pop("n")), row) for row in rows]
        return digest((sorted(filter(None, row.values())), at, value) for at, value, row in samples)


def nanoseconds(text: str) -> int:
    seconds = datetime.fromisoformat(text[:19]).replace(tzinfo=UTC).timestamp()
    return int(seconds) * SECOND + int(text[20:-1].ljust(9, "0"))
