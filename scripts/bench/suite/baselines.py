"""Measures cat, wc, rg and zstd on the raw files. They show the cost of brute force."""
import shutil
import subprocess
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from processes import children_cpu_seconds

from .dataset import Dataset
from .queries import Search, all_queries
from .results import Json, log

Command = Sequence[str | Path]

# zstd -19 is slow, so it gets only the start of each file: this much in total.
ZSTD19_BYTES = 12_000_000


class Cost(NamedTuple):
    seconds: float
    cpu: float


def missing_tools() -> list[str]:
    return [tool for tool in ("rg", "zstd") if not shutil.which(tool)]


def _cost(command: Command) -> Cost:
    cpu, began = children_cpu_seconds(), time.perf_counter()
    result = subprocess.run(command, stdout=subprocess.DEVNULL)
    # For rg, 1 means no match.
    if result.returncode != 1 or command[0] != "rg":
        result.check_returncode()
    return Cost(time.perf_counter() - began, children_cpu_seconds() - cpu)


def _fastest(command: Command) -> Cost:
    return min(_cost(command) for _ in range(3))


def _search(search: Search, files: Mapping[str, Path]) -> Json:
    command: Command = ["rg", "-c", "--no-config", *([] if search.is_regex else ["-F"]), "-e", search.text,
                        *(files[kind] for kind in search.kinds if kind in files)]
    cost = _fastest(command)
    counts = subprocess.run(command, stdout=subprocess.PIPE, text=True).stdout.splitlines()
    return {"s": cost.seconds, "cpu": cost.cpu, "count": sum(int(line.rpartition(":")[2]) for line in counts)}


def _compress(arguments: Sequence[str], files: Mapping[str, Path], work: Path) -> Json:
    output, ratios = work / "baseline.zst", {}
    seconds = cpu = decompression_cpu = 0.0
    raw = size = 0
    for kind, path in files.items():
        cost = _cost(["zstd", "-q", "-f", "-T1", *arguments, path, "-o", output])
        seconds, cpu, raw, size = seconds + cost.seconds, cpu + cost.cpu, raw + path.stat().st_size, size + output.stat().st_size
        ratios[kind] = round(path.stat().st_size / output.stat().st_size, 2)
        decompression_cpu += _cost(["zstd", "-q", "-d", "-c", "--long=27", output]).cpu
        output.unlink()
    log(f"baseline zstd {' '.join(arguments)}: ratio {raw / size:.2f}, {cpu / raw * 1e9:.1f} CPU s/GB ({raw / 1e6:.0f} MB)")
    return {"ratio": raw / size, "by_kind": ratios, "raw": raw, "size": size, "s": seconds, "cpu": cpu, "cpu_per_gb": cpu / raw * 1e9,
            "d_cpu_per_gb": decompression_cpu / raw * 1e9}


def measure_baselines(dataset: Dataset, work: Path) -> Json:
    sizes, total = dataset.manifest["raw_bytes_by_kind"], dataset.manifest["raw_bytes"]
    files = {kind: dataset.directory / "raw" / f"{kind}.log" for kind in sizes}
    _cost(["cat", *files.values()])  # fills the page cache
    figures: Json = {
        "files": sizes, "raw": total, "cat": _fastest(["cat", *files.values()]), "wc": _fastest(["wc", "-l", *files.values()]),
        "grep": {query.id: _search(query.search, files) for query in all_queries(dataset) if query.search},
        "zstd": {level: _compress([level], files, work) for level in ("-1", "-3")}}
    samples = {kind: work / f"baseline-{kind}.log" for kind in files}
    for kind, sample in samples.items():
        with files[kind].open("rb") as file:
            sample.write_bytes(file.read(int(ZSTD19_BYTES * sizes[kind] / total)))
    figures["zstd"]["-19 --long"] = _compress(["-19", "--long=27"], samples, work)
    for sample in samples.values():
        sample.unlink()
    return figures
