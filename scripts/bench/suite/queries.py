"""The queries, each in LogQL and LogsQL, with its expected result."""
import hashlib
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from corpus.parameters import APP, KINDS, REGEX_WORDS, TEXT
from corpus.truth import Quantiles, Series

from .dataset import Dataset

ALL_JOBS, NGINX_JOB, APP_JOB, ALB_JOB, MIXED_JOB = '{job=~".+"}', '{job="nginx"}', '{job="app"}', '{job="alb"}', '{job="mixed"}'
DASHBOARD_METRICS = ("rate-all", "hist-level", "json-status", "count-common", "json-topk", "json-p99", "logfmt-slow", "alb-pattern")


class Search(NamedTuple):
    """The equivalent of a query's line filter on the raw files."""

    text: str
    kinds: Sequence[str] = KINDS
    is_regex: bool = False


@dataclass(frozen=True)
class Query:
    id: str
    description: str
    logql: str
    logsql: str
    start: int
    end: int
    columns_logsql: str = ""  # if it differs where JSON is split into columns
    search: Search | None = None


@dataclass(frozen=True, kw_only=True)
class LogQuery(Query):
    limit: int
    count: int | None = None  # None: any number but 0
    digest: str = ""
    line_pattern: str = ""  # a regular expression that every line must match


@dataclass(frozen=True, kw_only=True)
class MetricQuery(Query):
    step: int
    label: str = ""  # by which it groups
    scale: int = 1  # converts LogQL's values to those of the truth


@dataclass(frozen=True, kw_only=True)
class CountQuery(MetricQuery):
    expected: Series


@dataclass(frozen=True, kw_only=True)
class TopQuery(MetricQuery):
    expected: Mapping[str, list[int]]


@dataclass(frozen=True, kw_only=True)
class QuantileQuery(MetricQuery):
    expected: Quantiles


@dataclass(frozen=True, kw_only=True)
class MetadataQuery(Query):
    loki_path: str
    vlogs_path: str
    vlogs_field: str = ""
    expected: int | Sequence[str]  # the number of values, or values that must be among them


def _server_errors(name: str, description: str, start: int, end: int, limit: int, count: int | None = None) -> LogQuery:
    return LogQuery(name, description, f"{NGINX_JOB} | json | status >= 500",
                    f"{NGINX_JOB} | unpack_json fields (status) | filter status:>=500", start, end, f"{NGINX_JOB} status:>=500",
                    limit=limit, count=count, line_pattern=r'"status": ?"?5\d\d')


def _searches(dataset: Dataset) -> list[Query]:
    manifest, truth = dataset.manifest, dataset.truth
    span = manifest["start"], manifest["end"]

    def search(name: str, description: str, text: str, count: int, operator: str, column: str) -> LogQuery:
        match = f'{operator}"{text}"'
        return LogQuery(name, description, f'{ALL_JOBS} |= "{text}"', match, *span, f"(_msg:{match} or {column}:{match})" if column else "",
                        Search(text), limit=1000, count=count, line_pattern=re.escape(text))

    absent_id = hashlib.sha256(f"absent{manifest['needle']}".encode()).hexdigest()[:32]
    common, regex, text_jobs = manifest["common"], manifest["regex"], '{job=~"app|mixed"}'
    phrases = " or ".join(f'i("{word}")' for word in REGEX_WORDS)
    labels = manifest["one_stream"]
    stream = f'{{pod="{labels["pod"]}",level="{labels["level"]}"}}' if labels else APP_JOB
    return [
        search("needle", "a trace id in all streams", manifest["needle"], truth["needle"], "", "trace_id"),
        search("absent-id", "a trace id that is nowhere", absent_id, 0, "", "trace_id"),
        search("rare-sub", "rare substring inside a token", manifest["rare"], truth["rare"], "~", "request_id"),
        search("absent-sub", "absent substring", manifest["absent"], 0, "~", ""),
        CountQuery("count-common", "common substring by app, 1m", f'sum by (app) (count_over_time({APP_JOB} |= "{common}" [1m]))',
                   f'{APP_JOB} "{common}" | stats by (_time:1m, app) count() n', *span, search=Search(common, [APP]),
                   step=60, label="app", expected=truth["common_1m"]),
        CountQuery("regex", "(?i) alternation, count 5m", f'sum(count_over_time({text_jobs} |~ "{regex}" [5m]))',
                   f'{text_jobs} ~"{regex}" | stats by (_time:5m) count() n', *span,
                   f"{text_jobs} ({phrases}) | stats by (_time:5m) count() n", Search(regex, [APP, TEXT], is_regex=True),
                   step=300, expected=truth["regex_5m"]),
        LogQuery("tail-stream", "last 100 lines of one stream", stream, stream, *span,
                 limit=100, count=truth["tail_one"][0], digest=truth["tail_one"][1]),
        LogQuery("tail-all", "last 100 lines of everything", ALL_JOBS, "*", *span,
                 limit=100, count=truth["tail_all"][0], digest=truth["tail_all"][1]),
    ]


def _aggregations(dataset: Dataset) -> list[Query]:
    manifest, truth = dataset.manifest, dataset.truth
    span, pattern = (manifest["start"], manifest["end"]), manifest["alb_pattern"]
    by_status = "| stats by (_time:1m, status) count() n"
    top_paths = "status:>=500 | stats by (_time:5m, path) count() n | sort by (n desc) partition by (_time) limit 10"
    p99 = "| stats by (_time:5m, host) quantile(0.99, request_time) n"
    return [
        CountQuery("json-status", "sum by (status), | json, 1m", f"sum by (status) (count_over_time({NGINX_JOB} | json [1m]))",
                   f"{NGINX_JOB} | unpack_json fields (status) {by_status}", *span, f"{NGINX_JOB} {by_status}",
                   step=60, label="status", expected=truth["status_1m"]),
        TopQuery("json-topk", "topk(10) path with status>=500, 5m",
                 f"topk(10, sum by (path) (count_over_time({NGINX_JOB} | json | status >= 500 [5m])))",
                 f"{NGINX_JOB} | unpack_json fields (status, path) | filter {top_paths}", *span, f"{NGINX_JOB} {top_paths}",
                 step=300, label="path", expected=truth["topk_5m"]),
        QuantileQuery("json-p99", "quantile_over_time(.99) by (host), 5m",
                      f"quantile_over_time(0.99, {NGINX_JOB} | json | unwrap request_time [5m]) by (host)",
                      f"{NGINX_JOB} | unpack_json fields (request_time) {p99}", *span, f"{NGINX_JOB} {p99}",
                      step=300, label="host", expected=truth["p99_5m"]),
        CountQuery("logfmt-slow", "| logfmt | duration > 1s, 5m", f"sum(count_over_time({APP_JOB} | logfmt | duration > 1s [5m]))",
                   f"{APP_JOB} | unpack_logfmt fields (duration) | filter duration:>1s | stats by (_time:5m) count() n", *span,
                   step=300, expected=truth["slow_5m"]),
        CountQuery("alb-pattern", "| pattern on ALB, 5xx by status, 5m",
                   f"sum by (elb_status) (count_over_time({ALB_JOB} | pattern `{pattern}` | elb_status >= 500 [5m]))",
                   f"{ALB_JOB} | extract '{pattern}' | filter elb_status:>=500 | stats by (_time:5m, elb_status) count() n", *span,
                   step=300, label="elb_status", expected=truth["alb_5m"]),
        rate_of_all(dataset),
        CountQuery("hist-level", "sum by (level), 1m (Grafana histogram)", f"sum by (level) (count_over_time({APP_JOB}[1m]))",
                   f"{APP_JOB} | stats by (_time:1m, level) count() n", *span, step=60, label="level", expected=truth["level_1m"]),
    ]


def rate_of_all(dataset: Dataset) -> CountQuery:
    return CountQuery("rate-all", "sum(rate({...}[1m])), whole span", f"sum(rate({ALL_JOBS}[1m]))", "* | stats by (_time:1m) count() n",
                      dataset.manifest["start"], dataset.manifest["end"], step=60, scale=60, expected=dataset.truth["total_1m"])


def all_queries(dataset: Dataset) -> list[Query]:
    manifest, truth = dataset.manifest, dataset.truth
    span = manifest["start"], manifest["end"]
    window = manifest["start"] + manifest["span"] * 2 // 3 // 300 * 300
    errors = sum(count for status, counts in truth["status_1m"].items() if int(status) >= 500
                 for end, count in counts.items() if window < int(end) <= window + 300)
    return [
        *_searches(dataset),
        *_aggregations(dataset),
        _server_errors("narrow-5m", "json filter in a 5-minute window", window, window + 300, 5000, errors),
        MetadataQuery("labels", "label names", "", "*", *span,
                      loki_path="labels", vlogs_path="stream_field_names", expected=manifest["labels"]),
        MetadataQuery("label-values", "values of pod", "", "*", *span,
                      loki_path="label/pod/values", vlogs_path="stream_field_values", vlogs_field="pod", expected=truth["pods"]),
        MetadataQuery("series", 'series {job="app"}', APP_JOB, APP_JOB, *span,
                      loki_path="series", vlogs_path="streams", expected=truth["app_streams"]),
    ]


def dashboard(dataset: Dataset) -> list[Query]:
    """Returns twelve panels over the last hour."""
    end, regex = dataset.manifest["end"], dataset.manifest["regex"]
    start = max(dataset.manifest["start"], end - 3600)
    queries = {query.id: query for query in all_queries(dataset)}
    logql, logsql = '{job="app", level="error"}', '{job="app",level="error"}'
    return [
        *(replace(queries[name], start=start) for name in DASHBOARD_METRICS),
        CountQuery("err-app", "", f"sum by (app) (count_over_time({logql}[1m]))", f"{logsql} | stats by (_time:1m, app) count() n",
                   start, end, step=60, label="app", expected=dataset.truth["err_app_1m"]),
        LogQuery("log-err", "", logql, logsql, start, end, limit=100),
        _server_errors("log-5xx", "", start, end, 100),
        LogQuery("log-mixed", "", f'{MIXED_JOB} |~ "{regex}"', f'{MIXED_JOB} ~"{regex}"', start, end, limit=100, line_pattern=regex),
    ]
