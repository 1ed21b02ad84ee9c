"""The configuration of Loki and VictoriaLogs that all benchmarks share: one node on loopback, no result caches, no rate limits."""
import json
import os
from argparse import ArgumentTypeError
from collections.abc import Mapping
from pathlib import Path

from server_process import LOOPBACK

Sections = Mapping[str, Mapping[str, object]]

LOKI_PUSH = "/loki/api/v1/push"
VLOGS_PUSH, VLOGS_READY, VLOGS_FLUSH = "/insert/loki/api/v1/push", "/health", "/internal/force_flush"


def existing_file(text: str) -> Path:
    """Validates a command-line argument."""
    if not Path(text).is_file():
        raise ArgumentTypeError(f"no such file: {text}")
    return Path(text).absolute()


def existing_program(text: str) -> Path:
    """Validates a command-line argument."""
    if not os.access(path := existing_file(text), os.X_OK):
        raise ArgumentTypeError(f"not executable: {text}")
    return path


def loki_command(program: Path, data: Path, ports: tuple[int, int, int], schema_from: str, additions: Sections) -> list[str]:
    """Writes a configuration file next to the data directory. The ports are for HTTP, gRPC and gossip."""
    schema = {"from": schema_from, "store": "tsdb", "object_store": "filesystem", "schema": "v13",
              "index": {"prefix": "index_", "period": "24h"}}
    sections: Sections = {
        "analytics": {"reporting_enabled": False},
        "server": {"http_listen_address": LOOPBACK, "http_listen_port": ports[0], "grpc_listen_address": LOOPBACK,
                   "grpc_listen_port": ports[1], "http_server_write_timeout": "10m", "log_level": "error"},
        "common": {"instance_addr": LOOPBACK, "path_prefix": str(data), "replication_factor": 1,
                   "ring": {"kvstore": {"store": "inmemory"}, "instance_addr": LOOPBACK},
                   "storage": {"filesystem": {"chunks_directory": f"{data}/chunks", "rules_directory": f"{data}/rules"}}},
        "memberlist": {"bind_addr": [LOOPBACK], "bind_port": ports[2]},
        "schema_config": {"configs": [schema]},
        "storage_config": {"object_store": {"filesystem": {"dir": f"{data}/chunks"}}},
        "frontend": {"scheduler_dns_lookup_period": "1s"},
        "frontend_worker": {"dns_lookup_duration": "1s"},
        "query_range": {f"cache_{name}results": False for name in ("", "index_stats_", "volume_", "series_", "label_")},
        "ingester": {"lifecycler": {"min_ready_duration": "0s", "final_sleep": "0s"}},
        "limits_config": {"reject_old_samples": False, "max_query_series": 100000, "query_timeout": "10m", "ingestion_rate_mb": 4096,
                          "ingestion_burst_size_mb": 4096, "max_global_streams_per_user": 0, "per_stream_rate_limit": "4GB",
                          "per_stream_rate_limit_burst": "4GB", "shard_streams": {"enabled": False}},
    }
    merged = {name: {**sections.get(name, {}), **additions.get(name, {})} for name in {**sections, **additions}}
    path = data.with_name(data.name + ".yaml")
    path.write_text(json.dumps({"auth_enabled": False, **merged}, indent=1))
    return [str(program), f"-config.file={path}"]


def vlogs_command(program: Path, data: Path, port: int, keeps_lines: bool, log_level: str) -> list[str]:
    """Unless it keeps lines whole, VictoriaLogs splits JSON into columns at ingest."""
    return [str(program), f"-storageDataPath={data}", f"-httpListenAddr={LOOPBACK}:{port}", "-retentionPeriod=100y",
            f"-loggerLevel={log_level}", "-search.maxQueryDuration=10m", f"-loki.disableMessageParsing={keeps_lines}"]
