"""Query requests and responses in the APIs of Loki and VictoriaLogs."""
import json
import time
from datetime import datetime
from urllib.parse import urlencode

from push_encoding import SECOND
from server_process import Response, request

from .queries import LogQuery, MetadataQuery, MetricQuery, QuantileQuery, Query
from .results import Json
from .target import Target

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


def send(target: Target, query: Query, timeout: float) -> Response:
    if target.api == "loki":
        return request(target.url, "GET", loki_path(query), timeout=timeout)
    path, form = vlogs_form(query, target.uses_columns)
    return request(target.url, "POST", path, form.encode(), {"Content-Type": "application/x-www-form-urlencoded"}, timeout)


def _rows(body: bytes) -> list[Json]:
    return [json.loads(line) for line in body.splitlines() if line.strip()]


def parse_values(api: str, body: bytes) -> list[object]:
    document = json.loads(body)
    return list(document.get("data") or []) if api == "loki" else [item["value"] for item in document.get("values", [])]


def parse_lines(api: str, body: bytes) -> list[str]:
    if api == "loki":
        return [entry[1] for stream in json.loads(body)["data"]["result"] for entry in stream["values"]]
    return [row.get("_msg", "") for row in _rows(body)]


def parse_matrix(api: str, body: bytes, query: MetricQuery) -> Matrix:
    matrix: Matrix = {}
    if api == "loki":
        for series in json.loads(body)["data"]["result"]:
            for end, text in series["values"]:
                if (value := float(text) * query.scale) or isinstance(query, QuantileQuery):
                    matrix.setdefault(series["metric"].get(query.label, ""), {})[str(int(float(end)))] = value
    else:
        for row in _rows(body):
            start = int(datetime.fromisoformat(row["_time"][:19] + "+00:00").timestamp())
            matrix.setdefault(row.get(query.label, ""), {})[str(start + query.step)] = float(row["n"])
    return matrix
