"""Loki and VictoriaLogs."""
import json
from datetime import UTC, datetime
from urllib.parse import urlencode

from peer_programs import VLOGS_FLUSH, VLOGS_PUSH, VLOGS_READY, Sections, loki_command, vlogs_command
from push_encoding import SECOND
from server_process import ServerError, free_ports, wait_for

from .model import Query, rfc3339
from .stores import Store, digest, lines_digest


class Loki(Store):
    name = "loki"

    def command(self) -> list[str]:
        grpc, gossip = (self.first_port + 1, self.first_port + 2) if self.first_port else free_ports(2)
        # The ingester is queried only for times within the maximum chunk age, and a line may be late by half of that age.
        chunk_age = "200000h" if self.purpose == "unflushed" else "2h" if self.shape.is_ordered else "24h"
        additions: Sections = {
            "server": {"grpc_server_max_recv_msg_size": 1 << 30, "grpc_server_max_send_msg_size": 1 << 30},
            "querier": {"query_ingesters_within": "0s" if self.purpose == "unflushed" else "3h"},
            "query_range": {"cache_instant_metric_results": False},
            "ingester": {"chunk_encoding": "snappy", "max_chunk_age": chunk_age, "flush_check_period": "2s"},
            "limits_config": {"max_query_length": "0s", "split_queries_by_interval": "24h",
                              "split_instant_metric_queries_by_interval": "0s"},
        }
        return loki_command(self.program, self.data, (self.port, grpc, gossip), "2010-01-01", additions)

    def ingest(self, bodies: list[bytes]) -> None:
        self.push(bodies)
        self.call("POST", "/flush")
        if not wait_for(lambda: b"\nloki_ingester_memory_chunks 0\n" in self.call("GET", "/metrics"), 300, 1):
            raise ServerError("loki did not flush its chunks within five minutes")
        self.call("POST", "/flush/tenant")

    def paths(self, query: Query) -> list[str]:
        return [] if query.kind == "patterns" else super().paths(query)  # it detects patterns at ingest, which is disabled here


class VictoriaLogs(Store):
    name = "vlogs"
    ready_path, push_path, otlp_path = VLOGS_READY, VLOGS_PUSH, "/insert/opentelemetry/v1/logs"
    keeps_lines = True

    def command(self) -> list[str]:
        return vlogs_command(self.program, self.data, self.port, self.keeps_lines, "ERROR")

    def ingest(self, bodies: list[bytes]) -> None:
        self.push(bodies)
        self.call("GET", VLOGS_FLUSH)

    def paths(self, query: Query) -> list[str]:
        text = query.logsql if self.keeps_lines else query.logsql_columns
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
            return lines_digest(lines) if self.keeps_lines else digest(at for at, _ in lines)
        samples = [(nanoseconds(row.pop("_time")) // SECOND + self.shape.step, float(row.pop("n")), row) for row in rows]
        return digest((sorted(filter(None, row.values())), at, value) for at, value, row in samples)


class VictoriaLogsColumns(VictoriaLogs):
    name = "vlogs-columns"
    keeps_lines = False


def nanoseconds(text: str) -> int:
    seconds = datetime.fromisoformat(text[:19]).replace(tzinfo=UTC).timestamp()
    return int(seconds) * SECOND + int(text[20:-1].ljust(9, "0"))
