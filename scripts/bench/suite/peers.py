"""Loki and VictoriaLogs as targets."""
import re
import shutil
import time
from pathlib import Path

from peer_programs import VLOGS_FLUSH, VLOGS_PUSH, VLOGS_READY, Sections, loki_command, vlogs_command
from server_process import free_ports, request, wait_for

from .target import Target

MAXIMUM_MESSAGE = 100 << 20


class Loki(Target):
    def __init__(self, program: Path, encoding: str) -> None:
        def command(data: Path, port: int) -> list[str]:
            additions: Sections = {
                "server": {"http_server_read_timeout": "10m", "grpc_server_max_recv_msg_size": MAXIMUM_MESSAGE,
                           "grpc_server_max_send_msg_size": MAXIMUM_MESSAGE},
                "storage_config": {"tsdb_shipper": {"active_index_directory": f"{data}/tsdb-shipper-active",
                                                    "cache_location": f"{data}/tsdb-shipper-cache"}},
                "limits_config": {"creation_grace_period": "87600h", "max_entries_limit_per_query": 100000, "max_query_length": 0,
                                  "discover_log_levels": False, "discover_service_name": []},
                "ingester": {"chunk_encoding": encoding, "flush_check_period": "5s",
                             "wal": {"dir": f"{data}/wal", "checkpoint_duration": "1m", "replay_memory_ceiling": "4GB"}},
            }
            grpc, gossip = free_ports(2)
            return loki_command(program, data, (port, grpc, gossip), "2020-10-24", additions)

        super().__init__("loki" if encoding == "gzip" else f"loki-{encoding}", command, runs_in_directory=True)

    def _await_zero(self, gauge: str) -> None:
        def is_zero() -> bool:
            sample = re.search(rf"^{gauge} (\S+)", request(self.url, "GET", "/metrics").checked("GET /metrics").decode(), re.MULTILINE)
            return not sample or float(sample[1]) == 0

        wait_for(is_zero, 300, 0.2)

    def flush(self) -> tuple[float, list[str]]:
        """Loki flushes in the background. The time counts until its queue is empty."""
        began = time.monotonic()
        _, calls = super().flush()
        time.sleep(0.3)
        self._await_zero("loki_ingester_flush_queue_length")
        seconds = time.monotonic() - began
        self._await_zero("loki_ingester_memory_chunks")
        # This flushes the index. It can crash Loki while chunks are still being flushed.
        request(self.url, "POST", "/flush/tenant", timeout=600)
        return seconds, calls

    def discard_flushed_wal(self) -> None:
        """A later checkpoint would do the same."""
        shutil.rmtree(self.directory / "wal", ignore_errors=True)


def victoria_logs(program: Path, uses_columns: bool) -> Target:
    return Target("vlogs-columns" if uses_columns else "vlogs",
                  lambda data, port: vlogs_command(program, data, port, not uses_columns, "WARN"),
                  api="vlogs", ready_path=VLOGS_READY, push_path=VLOGS_PUSH, flush_calls=[("GET", VLOGS_FLUSH)], wal_names=(),
                  uses_columns=uses_columns, runs_in_directory=True)
