"""Measures actions on several stores, prints their tables, and checks the results."""

import re
from collections.abc import Sequence
from statistics import median

from suite.report import Cell, table

from .actions import Action
from .stores import Found, Measured, Measurement, Peer

BUCKET_COSTS = ["requests", "in a chain", "MB"]


def total(found: Found) -> int:
    return found if isinstance(found, int) else sum(found.values())


def show(title: str, header: list[str], rows: list[list[Cell]]) -> None:
    if rows:
        print(table(title, header, rows), end="\n\n", flush=True)


class Tables:
    def __init__(self, only: str, runs: int, on_disk: bool) -> None:
        self.only = only
        self.runs = runs
        self.on_disk = on_disk
        self.problems: list[str] = []

    def report(
        self,
        title: str,
        servers: Sequence[Measured],
        actions: Sequence[Action],
        span: int,
        flushes: bool = False,
    ) -> None:
        rows: list[list[Cell]] = []
        notes: list[str] = []
        for action in actions:
            if not re.search(self.only, action.name):
                continue
            results = self._measure(servers, action, span, flushes)
            rows += [[action.name, name, *self._cells(runs)] for name, runs in results.items()]
            if difference := self._difference(action, results):
                message = f"{title}, {action.name}: {difference}"
                (self.problems if action.logsql else notes).append(message)
        costs = ["CPU ms", "s", *([] if self.on_disk else BUCKET_COSTS)]
        show(title, ["action", "store", *costs, "found", "again, CPU ms", "peak memory, MB"], rows)
        for note in notes:
            print(f"Note: {note}", end="\n\n", flush=True)

    def _measure(
        self, servers: Sequence[Measured], action: Action, span: int, flushes: bool
    ) -> dict[str, list[Measurement]]:
        """The stores take turns, so that a change in the machine's load affects them alike."""
        able = [server for server in servers if action.logsql or not isinstance(server, Peer)]
        results: dict[str, list[Measurement]] = {server.store.name: [] for server in able}
        for _ in range(self.runs):
            for server in able:
                results[server.store.name].append(server.measure(action, span, flushes))
        return results

    def _cells(self, runs: Sequence[Measurement]) -> list[Cell]:
        cpu_ms, seconds, requests, chain, megabytes, peak = map(
            median, zip(*(run.cold for run in runs), strict=True)
        )
        bucket: list[Cell] = [] if self.on_disk else [f"{requests:g}", f"{chain:g}", megabytes]
        again = median(run.again.cpu_ms for run in runs)
        return [cpu_ms, seconds, *bucket, str(total(runs[0].found)), again, peak]

    def _difference(self, action: Action, results: dict[str, list[Measurement]]) -> str:
        found = [(name, run.found) for name, runs in results.items() for run in runs]
        if action.expected is not None:
            found.append(("expected", action.expected))
        if all(result == found[0][1] for _, result in found):
            return ""
        distinct = dict.fromkeys(f"{name} {result}" for name, result in found)
        return f"the results differ: {', '.join(distinct)}"
