"""Query requests and responses in the APIs of Loki and VictoriaLogs."""
import json
import time
from datetime import datetime
from urllib.parse import urlencode

from log_stores import Store, VictoriaLogs
from push_encoding import SECOND
from server_process import Response

from .queries import LogQuery, MetadataQuery, MetricQuery, QuantileQuery, Query
from .results import Json

# By label value, then by the Unix time at which a step ends.
Matrix = dict[str, dict[str, float]]


def loki_path(query: Query) -> str:
    route = "query_range"
    parameters: dict[str, object] = {"start": query.start * SECOND, "end": query.end * SECOND}
    if isinstance(query, MetadataQuery):
        route = query.loki_path
        parameters |= {"match[]": query.logql} if query.logql else {}
    elif isinstance(query, MetricQuery):
        parameters |= {"query": query.logql, "start": (query.start + query.step) * SECOND, "step": query.step}
    elif isinstance(query, LogQuery):
        parameters |= {"query": query.logql, "limit": query.limit, "direction": "backward"}
    return f"/loki/api/v1/{route}?{urlencode(parameters)}"


def vlogs_form(query: Query, uses_columns: bool) -> tuple[str, str]:
    """Returns the path and the body."""
    first, last = (time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(second)) for second in (query.start, query.end - 1))
    route, text = "query", query.columns_logsql if uses_columns and query.columns_logsql else query.logsql
    parameters: dict[str, object] = {"start": f"{first}.000000000Z", "end": f"{last}.999999999Z", "query": text}
    if isinstance(query, MetadataQuery):
        route = query.vlogs_path
        parameters |= {"field": query.vlogs_field} if query.vlogs_field else {}
    elif isinstance(query, LogQuery):
        parameters["limit"] = query.limit
    return f"/select/logsql/{route}", urlencode(parameters)


def send(store: Store, query: Query) -> Response:
    if not isinstance(store, VictoriaLogs):
        return store.send(loki_path(query))
    path, form = vlogs_form(query, uses_columns=not store.keeps_lines)
    return store.send(path, form.encode(), {"Content-Type": "application/x-www-form-urlencoded"})


def _rows(body: bytes) -> list[Json]:
    return [json.loads(line) for line in body.splitlines() if line.strip()]


def parse_values(store: Store, body: bytes) -> list[object]:
    document = json.loads(body)
    if isinstance(store, VictoriaLogs):
        return [item["value"] for item in document.get("values", [])]
    return list(document.get("data") or [])


def parse_lines(store: Store, body: bytes) -> list[str]:
    if not isinstance(store, VictoriaLogs):
        return [entry[1] for stream in json.loads(body)["data"]["result"] for entry in stream["values"]]
    return [row.get("_msg", "") for row in _rows(body)]


def parse_matrix(store: Store, body: bytes, query: MetricQuery) -> Matrix:
    matrix: Matrix = {}
    if not isinstance(store, VictoriaLogs):
        for series in json.loads(body)["data"]["result"]:
            for end, text in series["values"]:
                if (value := float(text) * query.scale) or isinstance(query, QuantileQuery):
                    matrix.setdefault(series["metric"].get(query.label, ""), {})[str(int(float(end)))] = value
    else:
        for row in _rows(body):
            start = int(datetime.fromisoformat(row["_time"][:19] + "+00:00").timestamp())
            matrix.setdefault(row.get(query.label, ""), {})[str(start + query.step)] = float(row["n"])
    return matrix
