"""Sends the week's queries to Sigyn and VictoriaLogs, and checks the results."""

from __future__ import annotations

import json
from typing import Any
from urllib.parse import urlencode

from log_stores import CATEGORIZED_LABELS, Store
from week.logs import (
    LIMIT,
    SECOND,
    Json,
    nanoseconds,
    rfc3339,
)
from week.questions import Query, is_right
from week.truth import Truth


class Client:
    def __init__(self, store: Store) -> None:
        self.store = store

    def path(self, query: Query, truth: Truth) -> str:
        raise NotImplementedError

    def answer(self, query: Query, truth: Truth, body: bytes) -> Any:
        raise NotImplementedError

    def ask(self, query: Query, truth: Truth) -> tuple[float, str]:
        """CPU in milliseconds, and what is wrong with the answer."""
        cost, response = self.store.metered(self.path(query, truth), CATEGORIZED_LABELS)
        cost = round(cost, 1)
        if not response.is_success:
            return cost, f"failed: {response}"
        answer = self.answer(query, truth, response.body)
        if is_right(query, answer, self.store.keeps_lines):
            return cost, ""
        return cost, f"wrong: {answer!s:.150} instead of {query.expected!s:.150}"


class SigynClient(Client):
    def path(self, query: Query, truth: Truth) -> str:
        times: Json = {"query": query.logql, "start": truth.start * SECOND, "end": truth.end * SECOND}
        steps = times | {"start": (truth.start + truth.step) * SECOND, "step": truth.step}
        route, parameters = {
            "lines": ("query_range", times | {"limit": query.limit, "direction": "backward"}),
            "sorted": ("query_range", times | {"limit": query.limit}),
            "range": ("query_range", steps),
            "quantile": ("query_range", steps),
            "instant": ("query", {"query": query.logql, "time": truth.end * SECOND}),
            "series": ("series", times | {"match[]": query.logql}),
            "patterns": ("patterns", times | {"step": truth.step}),
        }.get(query.kind, (query.kind, times))
        return f"/loki/api/v1/{route}?{urlencode(parameters)}"

    def answer(self, query: Query, truth: Truth, body: bytes) -> Any:
        whole = json.loads(body)
        data = whole.get("data")
        if query.kind == "lines":
            return sorted((int(row[0]), row[1].encode()) for stream in data["result"] for row in stream["values"])
        if query.kind == "sorted":
            return [int(row[0]) for run in data["result"] for row in run["values"]]
        if query.kind in ("range", "quantile"):
            return {("".join(s["metric"].values()), int(at)): float(value) for s in data["result"] for at, value in s["values"]}
        if query.kind == "instant":
            return sorted(int(series["value"][1]) for series in data["result"])
        if query.kind == "index/volume":
            return {series["metric"]["service_name"]: int(series["value"][1]) for series in data["result"]}
        if query.kind == "detected_fields":
            return {one["label"] for one in whole["fields"]}
        return any("User" in one["pattern"] for one in data) if query.kind == "patterns" else len(data)


class VictoriaLogsClient(Client):
    def path(self, query: Query, truth: Truth) -> str:
        parameters = {"query": query.logsql, "start": rfc3339(truth.start), "end": rfc3339(truth.end)}
        route, more = {
            # With a limit it narrows the range by repeated searches, which suits only lines that are plentiful.
            "lines": (
                "query",
                {"limit": str(query.limit)} if query.limit < LIMIT else {"query": f"{query.logsql} | sort by (_time desc) limit {LIMIT}"},
            ),
            "series": ("streams", {}),
            "label/pod/values": ("stream_field_values", {"field": "pod"}),
        }.get(query.kind, ("query", {}))
        return f"/select/logsql/{route}?{urlencode(parameters | more)}"

    def answer(self, query: Query, truth: Truth, body: bytes) -> Any:
        if query.kind in ("series", "label/pod/values"):
            return len(json.loads(body)["values"])
        rows = [json.loads(line, strict=False) for line in body.splitlines()]
        if query.kind == "lines":
            return sorted((nanoseconds(row["_time"]), b"") for row in rows)
        if query.kind == "sorted":
            return [nanoseconds(row["_time"]) for row in rows]
        if query.kind == "instant":
            return sorted(int(row["n"]) for row in rows)
        samples = [(nanoseconds(row.pop("_time")) // SECOND + truth.step, float(row.pop("n")), row) for row in rows]
        return {("".join(row.values()), at): value for at, value, row in samples}
