"""Measures all requests that the web UI sends for one action, on log files in a slow bucket.

  page  --hours of logs at 5 GB a day: ingest, and each action over all of them and the last hour
  home  the home page and that of the --service, on --hours of logs spread over --services
  year  the Errors page for the last hour, on a year of thin daily segments
  ship  logship on the files

Exits 1 if a request fails, or if the number of all lines or of planted ones is wrong.
"""

import argparse
import re
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from client import DAY, HOUR
from log_stores import Sigyn, existing_program, sigyn_in
from processes import children_cpu_seconds
from server_process import ServerError, isolated_environment
from suite.report import Cell, table

from .actions import ACTIONS, ERRORS_TAB, HOME, OPEN, Action
from .logs import BYTES_PER_DAY, Logs
from .stores import Measured, Node, Peer

COSTS = ["CPU ms", "s", "requests", "in a chain", "MB", "found", "again, CPU ms"]


def report(title: str, ends: dict[Measured, int], actions: Sequence[Action], span: int) -> None:
    rows: list[list[Cell]] = []
    for action in actions:
        for server, end in ends.items():
            first, again = server.measure(action, end, span)
            cells = [str(value) if isinstance(value, int) else value for value in first]
            rows.append([action.name, server.store.name, *cells, again.cpu_ms])
    print(table(title, ["action", "store", *COSTS], rows), end="\n\n", flush=True)


def page(logs: Logs, servers: Sequence[Measured], hours: int, pattern: str) -> None:
    span = hours * HOUR
    gigabytes = BYTES_PER_DAY * span / DAY / 1e9
    ends = {}
    rows: list[list[Cell]] = []
    for server in servers:
        ends[server], cpu_seconds, peak, stored = server.fill(lambda end: logs.dense(end, span))
        rows.append([server.store.name, cpu_seconds / gigabytes, peak, stored])
    header = ["store", "CPU s/GB", "peak memory, MB", "stored, MB"]
    print(table(f"Ingest and merges of {gigabytes:.2f} GB", header, rows), end="\n\n", flush=True)
    actions = [action for action in ACTIONS if re.search(pattern, action.name)]
    if hours > 1:
        report("1 h", ends, actions, HOUR)
    counted = OPEN._replace(expected=logs.dense_lines(span))
    report(f"{hours} h", ends, [counted if one == OPEN else one for one in actions], span)


def home(logs: Logs, node: Measured, hours: int, service: str) -> None:
    end = node.fill(lambda end: logs.dense(end, hours * HOUR)).end
    actions = [HOME, Action(f"the page of {service}", service, "", "service")]
    for span in sorted({min(24, hours), hours}):
        report(f"{span} h of {hours}", {node: end}, actions, span * HOUR)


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


def run(part: str, logs: Logs, options: argparse.Namespace, directory: Path) -> None:
    is_dense = part in ("page", "home")
    work = directory / (f"page-{options.hours}-{len(logs.streams)}" if is_dense else part)
    servers: list[Measured] = [Node(options.sigyn, work)]
    if options.old:
        servers.append(Node(options.old, work, is_released=True))
    if part == "page":
        if options.vlogs_bin:
            servers.append(Peer(options.vlogs_bin, work))
        page(logs, servers, options.hours, options.only)
    elif part == "home":
        largest = max(logs.streams, key=lambda stream: len(stream.entries))
        home(logs, servers[0], options.hours, options.service or largest.service)
    elif part == "year":
        ends = {server: server.fill(logs.thin_year).end for server in servers}
        report("1 h of a thin year", ends, [ERRORS_TAB], HOUR)
    else:
        ship(logs, servers)
    for server in servers:
        server.aws.close()


def main() -> None:
    parts = ["page", "home", "year", "ship"]
    formatter = argparse.RawDescriptionHelpFormatter
    parser = argparse.ArgumentParser("felt", description=__doc__, formatter_class=formatter)
    parser.add_argument("sigyn", type=sigyn_in, metavar="binaries", help="with sigyn and logship")
    parser.add_argument("folder", type=Path, help="with files SERVICE/STREAM.log")
    parser.add_argument("--old", type=sigyn_in, help="also measure these programs of 0.6.0")
    parser.add_argument("--vlogs-bin", type=existing_program, help="also measure VictoriaLogs")
    parser.add_argument("--hours", type=int, default=8)
    parser.add_argument("--services", type=int, default=1, help="at least so many")
    parser.add_argument("--service", help="by default, that of the longest file")
    parser.add_argument("--parts", nargs="+", choices=parts, default=parts)
    parser.add_argument("--only", default="", help="a regular expression for the actions' names")
    parser.add_argument("--keep", type=Path, help="keeps the filled stores for the next run")
    options = parser.parse_args()
    if options.hours < 1:
        parser.error("--hours must be at least 1")
    logs = Logs(options.folder)
    if logs.streams:
        logs.spread(max(1, options.services))
    if not logs.size:
        parser.error(f"{options.folder} has no files SERVICE/STREAM.log")
    with tempfile.TemporaryDirectory() as directory:
        try:
            for part in options.parts:
                run(part, logs, options, options.keep or Path(directory))
        except ServerError as error:
            sys.exit(str(error))


if __name__ == "__main__":
    main()
