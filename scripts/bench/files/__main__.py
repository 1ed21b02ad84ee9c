"""Measures ingest, merges, disk space and searches on a folder of log files.

The entries are those of `logship once`, with new timestamps and one stream per file. One client
pushes them, with eight flushes and without merges. A second process merges the segments. Three
further ones are warmed, and then run each search once, for the newest 1,000 results. Exits 1 if a
number of results differs from the count made here. All entries are held in memory.
"""

import argparse
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from statistics import median

from log_stores import Sigyn, Store, VictoriaLogs, existing_program, positive_size, sigyn_in
from server_process import ServerError
from suite.report import Cell, table

from . import searches, storing
from .logs import InputError, Logs, read_folder
from .searches import PROCESSES, Sample

SEARCH_HEADER = ["kind", "needles", "matches", "ms", "CPU ms"]
BLOCKS_HEADER = ["blocks read", "needlessly, %", "bytes rendered"]
SEARCH_NOTE = """
"Needlessly" is the share of the blocks without a match that were read. It is known for needles
with at most one match."""
REPEAT_NOTE = """
The folder was repeated: {} copies, each with its own streams and times, and other digits in IDs
and long numbers. Words repeat, so the compression ratio can be higher than that of new logs."""
VLOGS_NOTE = """
VictoriaLogs keeps lines whole, searches by word, and receives the levels that Sigyn has detected.
Its ingest includes background merges, which cannot be disabled; its merges are one forced merge."""


def search_cells(samples: Sequence[Sample]) -> list[Cell]:
    return [
        str(len(samples) // PROCESSES),
        f"{median(sample.matches for sample in samples):.0f}",
        median(sample.ms for sample in samples),
        median(sample.cpu_ms for sample in samples),
    ]


def block_cells(samples: Sequence[Sample]) -> list[Cell]:
    known = [sample for sample in samples if sample.matches <= 1]
    needless = sum(sample.blocks_read - sample.matches for sample in known)
    without_match = sum(sample.blocks - sample.matches for sample in known)
    read = median(sample.blocks_read for sample in samples)
    return [
        f"{read:g} of {max(sample.blocks for sample in samples)}",
        100 * needless / without_match if without_match else None,
        f"{median(sample.bytes_rendered for sample in samples):.0f}",
    ]


def search_table(store: Store, kinds: dict[str, list[Sample]]) -> str:
    has_blocks = isinstance(store, Sigyn)
    rows = [
        [kind, *search_cells(samples), *(block_cells(samples) if has_blocks else [])]
        for kind, samples in kinds.items()
        if samples
    ]
    header = SEARCH_HEADER + BLOCKS_HEADER if has_blocks else SEARCH_HEADER
    return table(f"Searches in {store.name}, medians", header, rows)


def benchmark(logs: Logs, sigyn: Sigyn, peers: Sequence[Store]) -> None:
    files = len({entry.file for entry in logs.originals})
    print(f"{files} files, {len(logs.entries)} entries, {logs.megabytes:.1f} MB of lines")
    if logs.copies > 1:
        print(REPEAT_NOTE.format(logs.copies), flush=True)
    figures = {sigyn.name: storing.ingest(sigyn, logs, logs.pushes()) | storing.merge(sigyn, logs)}
    levels = searches.read_levels(sigyn, logs)
    for peer in peers:
        figures[peer.name] = storing.ingest(peer, logs, logs.pushes(levels))
        figures[peer.name] |= storing.merge(peer, logs)
    rows: list[list[Cell]] = [
        [row, *(column[row] for column in figures.values())] for row in figures[sigyn.name]
    ]
    print(f"\n{table('Ingest, merges and disk', ['', *figures], rows)}", flush=True)
    warm_up, kinds = searches.choose(logs, levels)
    for store in (sigyn, *peers):
        print(f"\n{search_table(store, searches.measure(store, logs, warm_up, kinds))}", flush=True)
    print(SEARCH_NOTE)
    if missing := [kind for kind, chosen in kinds.items() if not chosen]:
        print(f"\nThe logs have no needle of these kinds: {'; '.join(missing)}.")
    if peers:
        print(VLOGS_NOTE)


def main() -> None:
    formatter = argparse.RawDescriptionHelpFormatter
    parser = argparse.ArgumentParser("files", description=__doc__, formatter_class=formatter)
    parser.add_argument("sigyn", type=sigyn_in, metavar="binaries", help="with sigyn and logship")
    parser.add_argument("folder", type=Path, help="plain or compressed files, at any depth")
    parser.add_argument("--megabytes", type=positive_size, help="repeat the folder to this size")
    parser.add_argument("--vlogs-bin", type=existing_program, help="also measure VictoriaLogs")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        work = Path(directory)
        vlogs = arguments.vlogs_bin
        peers = [VictoriaLogs(vlogs, work, keeps_lines=True)] if vlogs else []
        try:
            logship = existing_program(str(arguments.sigyn.with_name("logship")))
            logs = Logs(read_folder(logship, arguments.folder, work), arguments.megabytes or 0)
            benchmark(logs, Sigyn(arguments.sigyn, work), peers)
        except (InputError, ServerError, argparse.ArgumentTypeError) as error:
            sys.exit(str(error))


if __name__ == "__main__":
    main()
