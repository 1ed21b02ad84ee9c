"""The figures that must not get worse than a floor."""
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from .figures import Figure, Figures


class Floor(NamedTuple):
    title: str
    path: str
    limit: float
    divisor_path: str | None = None
    is_minimum: bool = False


FLOORS = (
    Floor("cold query over 600 segments, sequential round trips", "cold.600_segments.json.depth", 25),
    Floor("last 100 lines of those, requests", "cold.600_segments.last_100.requests", 16),
    Floor("cold JSON aggregation over 1.1 GB, sequential round trips", "large.json.depth", 15),
    Floor("merging, sequential round trips", "large.merge.depth", 40),
    Floor("starting with the bucket catalog, sequential round trips", "idle.bucket_start.depth", 25),
    Floor("blocks read for an absent id, %", "large.absent_ids.percent_read", 0.3),
    Floor("memory at a million segments, MB", "catalog.1000000_segments.peak_memory_mb", 350),
    Floor("CPU per node, six nodes against one", "scale.6_nodes.cpu_seconds_a_node", 1.4, "scale.1_nodes.cpu_seconds_a_node"),
    Floor("memory per node, six nodes against one", "scale.6_nodes.peak_memory_mb_a_node", 1.4, "scale.1_nodes.peak_memory_mb_a_node"),
    Floor("bytes between six nodes per byte pushed", "scale.6_nodes.between_nodes_per_byte_pushed", 0.15),
    Floor("share of a heavy query on the receiving node", "scale.6_nodes.heavy_share_of_asked_node", 0.35),
    Floor("one sequential client with 1 MB batches, MB/s", "push.batches_of_1_mb.mb_a_second", 12, is_minimum=True),
)


def lookup(results: Figures, path: str) -> float | None:
    found: Figure | None = results
    for name in path.split("."):
        found = found.get(name) if isinstance(found, Mapping) else None
    return found if isinstance(found, (int, float)) else None


def summary(results: Figures) -> Iterator[str]:
    """Yields a line for each floor whose figure was measured."""
    for floor in FLOORS:
        value, divisor = lookup(results, floor.path), lookup(results, floor.divisor_path) if floor.divisor_path else 1
        if value is not None and divisor:
            is_met = value / divisor >= floor.limit if floor.is_minimum else value / divisor <= floor.limit
            yield f"{floor.title:60}{value / divisor:8.3g}  floor {floor.limit:<6g}{'met' if is_met else 'MISSED'}"
