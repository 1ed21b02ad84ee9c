"""Measures all requests that the web UI sends for one action, on log files.

  page    on a disk, next to VictoriaLogs: ingest of --hours at 5 GB a day, and each action over
          all of them. With more than two hours, also over the last one
  bucket  the same in a slow bucket, without VictoriaLogs; and a search on the node that flushed
  home    the home page and that of the --service, on --hours spread over --services, in the bucket
  year    the Errors page for the last hour, on a year of thin daily segments in the bucket
  ship    logship on the files

The last 14 minutes are unflushed during every action. Exits 1 if a request fails, if the number
of all lines or of planted ones is wrong, or if the stores disagree on an action that has an equal
LogsQL query.
"""

import argparse
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from client import HOUR
from log_stores import Sigyn, existing_program, sigyn_in
from processes import children_cpu_seconds
from server_process import ServerError, isolated_environment
from suite.report import Cell, table

from .actions import ACTIONS, ERRORS_TAB, FLUSHED_ID, HOME, OPEN, UNFLUSHED_ID, Action
from .logs import UNFLUSHED, Dense, Logs, ThinYear, dense_bytes
from .stores import Ingest, Measured, Node, Peer
from .tables import Tables, show


def ingest_row(pushes: str, server: Measured, cost: Ingest, span: int) -> list[Cell]:
    gigabytes = dense_bytes(span) / 1e9
    return [pushes, server.store.name, gigabytes, cost.cpu_seconds / gigabytes, *cost[1:]]


def ingest(source: Dense, servers: Sequence[Measured], on_disk: bool) -> None:
    rows = []
    for server in servers:
        server.fill(source)
        rows.append(ingest_row("batches of 1 MB", server, server.batches, source.span - UNFLUSHED))
    if on_disk:
        for server in servers:
            rows.append(ingest_row("small pushes", server, server.small_pushes(source), UNFLUSHED))
    header = ["pushes", "store", "GB", "CPU s/GB", "peak memory, MB", "stored so far, MB"]
    show(f"Ingest and merges, {place(on_disk)}", header, rows)


def place(on_disk: bool) -> str:
    return "on a disk" if on_disk else "in a bucket"


def page(source: Dense, servers: Sequence[Measured], tables: Tables) -> None:
    ingest(source, servers, tables.on_disk)
    where = place(tables.on_disk)
    counted = OPEN._replace(expected=source.line_count)
    for span in [HOUR, source.span] if source.span > 2 * HOUR else [source.span]:
        actions = [counted if one == OPEN and span == source.span else one for one in ACTIONS]
        title = f"{span // HOUR} h {where}"
        tables.report(title, servers, [one for one in actions if one.logsql], span)
        own = [one for one in actions if not one.logsql]
        tables.report(f"{title}, without an equal LogsQL query", servers, own, span)
    tables.report(f"The last 14 minutes {where}", servers, [UNFLUSHED_ID], UNFLUSHED)
    if not tables.on_disk:
        title = f"The last 14 minutes {where}, just flushed"
        tables.report(title, servers, [FLUSHED_ID], UNFLUSHED, flushes=True)


def home(source: Dense, node: Measured, service: str, tables: Tables) -> None:
    node.fill(source)
    hours = source.span // HOUR
    actions = [HOME, Action(f"the page of {service}", service, method="service")]
    for span in sorted({min(24, hours), hours}):
        tables.report(f"{span} h of {hours}", [node], actions, span * HOUR)


def ship(logs: Logs, nodes: Sequence[Measured]) -> None:
    rows: list[list[Cell]] = []
    files = [str(stream.path) for stream in logs.streams]
    limits = {"reject_old_samples": False, "creation_grace_period": "400d"}
    for node in nodes:
        logship = str(node.store.program.with_name("logship"))
        with tempfile.TemporaryDirectory() as home:
            server = Sigyn(node.store.program, Path(home), {"limits": limits})
            with server.running():
                before = children_cpu_seconds()
                command = [logship, "once", "--target", server.url, *files]
                environment = isolated_environment(Path(home))
                result = subprocess.run(command, env=environment, capture_output=True, text=True)
                if result.returncode:
                    raise ServerError(f"logship failed: {result.stderr}")
                rows.append([node.store.name, (children_cpu_seconds() - before) / logs.size * 1e9])
    print(table("logship once", ["program", "CPU s/GB"], rows))


def run(part: str, logs: Logs, options: argparse.Namespace, directory: Path) -> list[str]:
    """Returns the wrong results."""
    on_disk = part == "page"
    dense = Dense(logs, options.hours * HOUR)
    size = "year" if part == "year" else f"{options.hours}-{len(logs.streams)}"
    work = directory / f"{'disk' if on_disk else 'bucket'}-{size}"
    servers: list[Measured] = [Node(options.sigyn, work, on_disk)]
    if options.old:
        servers.append(Node(options.old, work, on_disk, is_released=True))
    if options.vlogs_bin and on_disk:
        servers.append(Peer(options.vlogs_bin, work))
    tables = Tables(options.only if part in ("page", "bucket") else "", options.runs, on_disk)
    if part in ("page", "bucket"):
        page(dense, servers, tables)
    elif part == "home":
        largest = max(logs.streams, key=lambda stream: stream.line_count)
        home(dense, servers[0], options.service or largest.service, tables)
    elif part == "year":
        for server in servers:
            server.fill(ThinYear(logs))
        tables.report("1 h of a thin year", servers, [ERRORS_TAB], HOUR)
    else:
        ship(logs, servers)
    for server in servers:
        server.aws.close()
    return tables.problems


def main() -> None:
    parts = ["page", "bucket", "home", "year", "ship"]
    formatter = argparse.RawDescriptionHelpFormatter
    parser = argparse.ArgumentParser("felt", description=__doc__, formatter_class=formatter)
    parser.add_argument("sigyn", type=sigyn_in, metavar="binaries", help="with sigyn and logship")
    parser.add_argument("folder", type=Path, help="with files SERVICE/STREAM.log")
    parser.add_argument("--old", type=sigyn_in, help="also measure these programs of 0.7.0")
    parser.add_argument("--vlogs-bin", type=existing_program, help="also measure VictoriaLogs")
    parser.add_argument("--hours", type=int, default=8)
    parser.add_argument("--services", type=int, default=1, help="at least so many")
    parser.add_argument("--service", help="by default, that of the longest file")
    parser.add_argument("--parts", nargs="+", choices=parts, default=parts)
    parser.add_argument("--only", default="", help="a regular expression for the actions' names")
    parser.add_argument("--runs", type=int, default=1, help="repeats actions, for their median")
    parser.add_argument("--keep", type=Path, help="keeps the filled stores for the next run")
    options = parser.parse_args()
    if min(options.hours, options.runs) < 1:
        parser.error("--hours and --runs must be at least 1")
    logs = Logs(options.folder)
    if logs.streams:
        logs.spread(max(1, options.services))
    if not logs.size:
        parser.error(f"{options.folder} has no files SERVICE/STREAM.log")
    problems = []
    with tempfile.TemporaryDirectory() as directory:
        try:
            for part in options.parts:
                problems += run(part, logs, options, options.keep or Path(directory))
        except ServerError as error:
            problems.append(str(error))
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
