"""The high-cardinality part of the soak test: a fleet of streams, and one request for every route over it."""

import gzip
import http.client
import re
import time
import urllib.parse
from dataclasses import dataclass, field

from client import LOKI, Client
from processes import cpu_seconds, memory_bytes
from server_process import until

NANO = 1_000_000_000
SHARD = 50_000
BATCH = 2000
JSON = {"Content-Type": "application/json"}
WEBSOCKET = {
    "Upgrade": "websocket",
    "Connection": "Upgrade",
    "Sec-WebSocket-Version": "13",
    "Sec-WebSocket-Key": "MDEyMzQ1Njc4OWFiY2RlZg==",
}
ALL = '{job="fleet"}'
ONE_APP = '{job="fleet", app="service-7"}'
RULES = f"name: soak\ninterval: 5s\nrules:\n- alert: Busy\n  expr: sum by (namespace) (count_over_time({ALL}[1h])) > 0\n"


@dataclass(frozen=True)
class Request:
    """`route` is the pattern in the server's route table; each `*` is replaced with one of `names`."""

    route: str
    parameters: dict[str, str] = field(default_factory=dict)
    method: str = "GET"
    names: tuple[str, ...] = ()
    body: str = ""
    headers: dict[str, str] = field(default_factory=dict)
    # Statuses that are right for this request, besides success and the limits.
    statuses: tuple[int, ...] = ()
    # It has to succeed on an idle server with 300,000 streams.
    must_fit: bool = True

    @property
    def path(self) -> str:
        return self.route.replace("*", "{}").format(*self.names)

    @property
    def title(self) -> str:
        query = self.parameters.get("query", self.parameters.get("match[]", ""))
        return f"{self.method} {self.path.removeprefix('/loki/api/v1/')} {query}"[:100]

    def send(self, port: int) -> tuple[int, bytes]:
        """Returns the status and the start of the body."""
        now = time.time_ns()
        times = {"start": str(now - 3600 * NANO), "end": str(now)} if self.method == "GET" else {}
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=120)
        try:
            target = f"{self.path}?{urllib.parse.urlencode({**times, **self.parameters})}"
            connection.request(self.method, target, self.body.replace("NOW", str(now)) or None, self.headers)
            response = connection.getresponse()
            start = end = response.read(300)
            try:
                while chunk := response.read1(1 << 16):
                    end = (end + chunk)[-300:]
            except http.client.IncompleteRead:
                # An export that fails after its first page ends with the status, and is then cut.
                if not (failure := re.search(rb'"status":(\d+)}\n$', end)):
                    raise
                return int(failure[1]), end
            return response.status, start
        finally:
            connection.close()


def requests() -> list[Request]:
    """Returns at least one request for every route; a unit test compares this file with the route table."""
    api, step = "/loki/api/v1/", {"step": "60s"}
    bulk = '{"create":{}}\n{"message":"line"}\n'
    push = '{"streams":[{"stream":{"job":"probe"},"values":[["NOW","line"]]}]}'
    otlp = '{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"timeUnixNano":"NOW","body":{"stringValue":"line"}}]}]}]}'
    yaml = {"Content-Type": "application/yaml"}
    found = [
        Request(api + "push", method="POST", body=push, headers=JSON),
        Request("/api/prom/push", method="POST", body='{"streams":[{"labels":"{job=\\"probe\\"}","entries":[]}]}', headers=JSON),
        Request("/sigyn/api/v1/push", {"job": "probe"}, "POST", body="line"),
        Request("/elasticsearch/_bulk", method="POST", body=bulk),
        Request("/elasticsearch/_bulk/", method="POST", body=bulk),
        *(Request(route, method="POST", names=("probe",), body=bulk) for route in ("/elasticsearch/*/_bulk", "/elasticsearch/*/_bulk/")),
        Request("/elasticsearch/*/*/_bulk", method="POST", names=("probe", "_doc"), body=bulk),
        *(Request(route, method="POST", names=("probe",), body="{}") for route in ("/elasticsearch/*/_doc", "/elasticsearch/*/_doc/")),
        *(Request(route, method="POST", names=("probe", "1"), body="{}")
          for route in ("/elasticsearch/*/_doc/*", "/elasticsearch/*/_create/*")),
        *(Request(route) for route in ("/elasticsearch", "/elasticsearch/", "/sigyn/api/v1/rejections")),
        Request("/sigyn/api/v1/services"),
        Request("/sigyn/api/v1/services/health"),
        Request("/sigyn/api/v1/services/deployments"),
        Request("/sigyn/api/v1/errors/seen", {"group": "error:0123456789abcdef@soak"}, "POST"),
        Request("/sigyn/api/v1/volume_settings"),
        Request("/sigyn/api/v1/retention", {"period": "default"}, "POST"),
        Request("/sigyn/api/v1/ingest_rules", method="POST", statuses=(400,)),
        Request("/sigyn/api/v1/ingest_rules/applied/*", method="DELETE", names=("soak",), statuses=(404,)),
        Request("/sigyn/api/v1/agent_report", method="PUT", body='{"v":1,"id":"a","host":"a","state":"stopped","intervalSeconds":30}',
                statuses=(202,)),
        Request("/sigyn/api/v1/agents"),
        Request("/sigyn/api/v1/agents/*", method="DELETE", names=("a",), statuses=(404,)),
        Request("/elasticsearch/*", names=("_license",)),
        Request("/elasticsearch/*/*", names=("_cluster", "health")),
        Request("/elasticsearch/*/*/*", names=("_ilm", "policy", "probe")),
        Request("/otlp/v1/logs", method="POST", body=otlp, headers=JSON),
        Request(api + "query_range", {"query": ALL, "limit": "1000"}),
        Request(api + "query_range", {"query": ALL + ' |= "absent"'}),
        Request(api + "query_range", {"query": f"sum by (namespace) (rate({ALL} | logfmt | status >= 500 [5m]))", **step}),
        Request(api + "query_range", {"query": f"topk(5, rate({ALL}[5m]))", **step}, must_fit=False),
        Request(api + "query", {"query": f"sum(count_over_time({ALL}[1h]))"}),
        Request(api + "format_query", {"query": ALL}),
        Request("/api/prom/query", {"query": ALL}),
        Request(api + "labels"),
        Request(api + "label"),
        Request("/api/prom/label"),
        Request(api + "label/*/values", names=("pod",)),
        Request("/api/prom/label/*/values", names=("app",)),
        Request(api + "series", {"match[]": ALL}, must_fit=False),
        Request("/api/prom/series", {"match[]": ONE_APP}),
        Request(api + "index/stats", {"query": ALL}),
        Request(api + "index/volume", {"query": ALL, "targetLabels": "app"}),
        Request(api + "index/volume_range", {"query": ALL, "targetLabels": "pod", **step}, must_fit=False),
        Request(api + "detected_labels", {"query": ALL}),
        Request(api + "detected_fields", {"query": ALL}),
        Request(api + "detected_field/*/values", {"query": ALL}, names=("status",)),
        Request(api + "patterns", {"query": ONE_APP, **step}),
        Request(api + "patterns", {"query": ALL, **step}, must_fit=False),
        Request(api + "compare", {"query": ALL}),
        Request("/sigyn/api/v1/export", {"query": ALL, "limit": "20000"}),
        Request("/sigyn/api/v1/patterns", {"query": ONE_APP + ' != "absent"', **step}),
        Request("/sigyn/api/v1/errors", {"query": ALL}),
        Request("/sigyn/api/v1/errors/group", {"group": "error:0123456789abcdef@soak"}, statuses=(404,)),
        Request("/sigyn/api/v1/errors/occurrence", {"group": "error:0123456789abcdef@soak"}, statuses=(404,)),
        Request("/sigyn/api/v1/errors/mute", {"group": "error:0123456789abcdef@soak"}, "POST"),
        Request("/sigyn/api/v1/errors/resolution", {"group": "error:0123456789abcdef@soak"}, "POST"),
        Request("/sigyn/api/v1/backtest", {"group": RULES}),
        Request("/sigyn/api/v1/rules/blindness", {"query": '{app=~".+"} | logfmt | status >= 500'}),
        Request("/sigyn/api/v1/usage", {"by": "app"}),
        Request("/sigyn/api/v1/usage", {"by": "pod"}, must_fit=False),
        Request("/sigyn/api/v1/usage/patterns", {"by": "app"}),
        Request("/sigyn/api/v1/usage/unqueried", {"by": "app"}),
        Request("/sigyn/api/v1/ingest_rules/preview", {"action": "drop", "selector": ONE_APP}),
        Request(api + "tail", {"query": ALL}, headers=WEBSOCKET, statuses=(101,)),
        Request("/api/prom/tail", {"query": ONE_APP}, headers=WEBSOCKET, statuses=(101,)),
        Request("/prometheus/api/v1/query", {"query": "absent"}),
        Request(api + "delete"),
        Request("/sigyn/api/v1/delete/count", {"query": ALL + ' |= "absent"', "start": "0", "end": "4000000000"}),
        Request("/sigyn/api/v1/redact", method="POST", statuses=(400,)),
        Request("/sigyn/api/v1/redact/preview", method="POST", statuses=(400,)),
        Request("/sigyn/api/v1/ingest_rules/by_age"),
        Request("/sigyn/api/v1/pending_destruction"),
        Request("/sigyn/api/v1/delete", method="POST", statuses=(400,)),
        Request("/flush", method="POST"),
        Request("/ui/*", names=("app.js",)),
        Request("/ui/*/*", names=("common", "api.js")),
    ]
    # Another client may have removed the group.
    for rules in (api + "rules", "/api/prom/rules"):
        found += [
            Request(rules + "/*", method="POST", names=("soak",), body=RULES, headers=yaml, statuses=(202,)),
            Request(rules, statuses=(404,)),
            Request(rules + "/*/*", method="DELETE", names=("soak", "soak"), statuses=(202,)),
        ]
    found += [
        Request("/sigyn/api/v1/silences/*", method="DELETE", names=("soak",), statuses=(404,)),
        Request("/sigyn/api/v1/alerts"),
        Request("/sigyn/api/v1/alerts/count"),
        Request("/sigyn/api/v1/alerts/cause", {"namespace": "soak", "group": "none", "name": "None"}, statuses=(404,)),
        Request("/sigyn/api/v1/incidents"),
        Request("/sigyn/api/v1/incidents/*", names=("none",), statuses=(404,)),
        Request("/sigyn/api/v1/alerts/rule", {"action": "pause", "namespace": "soak", "group": "soak", "revision": "0"},
                method="POST", statuses=(409,)),
        Request("/sigyn/api/v1/recommended_rules"),
        Request("/sigyn/api/v1/errors/notifications"),
        Request("/sigyn/api/v1/dashboards"),
        Request("/sigyn/api/v1/dashboards/*", method="DELETE", names=("soak",), statuses=(404,)),
        Request("/sigyn/api/v1/stats", {"query": "absent | stats count(), p95(took) by service"}),
        Request("/sigyn/api/v1/counts", {"query": '{service_name=~".+"} |= "absent"', "kind": "bars"}),
        Request("/sigyn/api/v1/searches"),
        Request("/sigyn/api/v1/searches/*", method="DELETE", names=("soak",), statuses=(404,)),
        Request("/sigyn/api/v1/translate", {"query": "absent status>=500"}),
        Request("/sigyn/api/v1/receivers/route", {"labels": '{severity="page"}'}),
        Request("/sigyn/api/v1/admin/receivers", statuses=(403,)),
        Request("/sigyn/api/v1/admin/receivers/*", method="DELETE", names=("soak",), statuses=(403,)),
        Request("/sigyn/api/v1/admin/receivers/*/test", method="POST", names=("soak",), statuses=(403,)),
        Request("/sigyn/api/v1/receivers/*/test", method="POST", names=("soak",), statuses=(404,)),
        Request("/sigyn/api/v1/queries/*", method="DELETE", names=("soak",), statuses=(404,)),
        Request("/sigyn/api/v1/users", statuses=(403,)),
        Request("/sigyn/api/v1/users/*", method="POST", names=("soak",), statuses=(403,)),
        Request("/sigyn/api/v1/users/*/reset", method="POST", names=("soak",), statuses=(403,)),
        Request("/sigyn/api/v1/users/*/disable", method="POST", names=("soak",), statuses=(403,)),
        Request("/sigyn/api/v1/users/*/enable", method="POST", names=("soak",), statuses=(403,)),
        Request("/sigyn/api/v1/users/*/sessions", method="DELETE", names=("soak",), statuses=(403,)),
        Request("/sigyn/api/v1/tokens", statuses=(403,)),
        Request("/sigyn/api/v1/tokens/*", method="POST", names=("soak",), statuses=(403,)),
        Request("/sigyn/api/v1/tokens/*/rotate", method="POST", names=("soak",), statuses=(403,)),
        Request("/sigyn/api/v1/tokens/*/previous", method="DELETE", names=("soak",), statuses=(403,)),
        Request("/sigyn/api/v1/setup", statuses=(401,)),
        Request("/sigyn/api/v1/password", method="POST", statuses=(400,)),
        Request("/sigyn/api/v1/sign-on/authorize", method="POST", statuses=(404,)),
        Request("/sigyn/api/v1/sign-on/device", method="POST", statuses=(404,)),
        Request("/sigyn/api/v1/sign-on/token", method="POST", statuses=(404,)),
        Request("/sigyn/api/v1/sign-on/sign-out", method="POST", statuses=(404,)),
        Request("/explore", {"left": '{"queries":[{"expr":"vector(1)"}]}'}, statuses=(302,)),
    ]
    plain = (
        "/ /ready /metrics /config /services /log_level /memberlist /ring /distributor/ring /ingester/ring /compactor/ring /ruler/ring "
        "/scheduler/ring /indexgateway/ring /config/tenant/v1/limits /prometheus/api/v1/rules /prometheus/api/v1/alerts "
        "/loki/api/v1/status/buildinfo /loki/api/v1/drilldown-limits /loki/api/v1/cache/generation_numbers "
        "/sigyn/api/v1/silences /sigyn/api/v1/receivers /sigyn/api/v1/session /sigyn/api/v1/queries /sigyn/api/v1/sign-on"
    )
    return found + [Request(route) for route in plain.split()]


def push_streams(server: Client, first: int, last: int) -> None:
    """Pushes one line for each stream of the range, as Kubernetes pods would; retries as an agent does."""
    def is_accepted() -> bool:
        response = server.send("POST", LOKI + "push", body, {**JSON, "Content-Encoding": "gzip"})
        if response.status not in (429, 503):
            response.checked("the push of streams")
        return response.is_success

    for start in range(first, last, BATCH):
        now = time.time_ns() - NANO
        streams = ",".join(
            f'{{"stream":{{"job":"fleet","shard":"{n // SHARD}","namespace":"team-{n % 50}","app":"service-{n % 500}",'
            f'"pod":"service-{n % 500}-{n * 2654435761 % 2**32:08x}"}},'
            f'"values":[["{now + n}","level=info status={500 if n % 20 == 0 else 200} took={n % 900}ms"]]}}'
            for n in range(start, min(last, start + BATCH))
        )
        body = gzip.compress(f'{{"streams":[{streams}]}}'.encode(), 1)
        until(is_accepted, "the streams are accepted")


def count_lines(server: Client, streams: int) -> int:
    """Returns the number of the fleet's lines, counted shard by shard."""
    shards = range((streams + SHARD - 1) // SHARD)
    return sum(int(server.number(f'sum(count_over_time({{job="fleet", shard="{shard}"}}[1d]))')) for shard in shards)


class PeakMemory:
    """The kernel's high-water mark of a process: overall, and since the last `restart`."""

    def __init__(self, pid: int) -> None:
        self.pid = pid
        self.overall = 0

    def read(self) -> int:
        peak = memory_bytes([self.pid])
        self.overall = max(self.overall, peak)
        return peak

    def restart(self) -> None:
        self.read()
        with open(f"/proc/{self.pid}/clear_refs", "w") as refs:
            refs.write("5")


def measure(port: int, memory: PeakMemory, must_fit: bool, wrong: list[str]) -> list[str]:
    """Sends every request once and returns its status, time and peak memory; adds unexpected responses to `wrong`."""
    cells = []
    for request in requests():
        memory.restart()
        start = time.monotonic()
        status, text = request.send(port)
        cells.append(f"{status} {time.monotonic() - start:6.2f} s {memory.read() >> 20:4} MiB")
        names_limit = status in (400, 429, 504) and re.search(rb"memory|timeout|maximum number", text)
        if status not in (200, 201, 204, *request.statuses) and (must_fit and request.must_fit or not names_limit):
            wrong.append(f"{request.title}: {status} {text.decode(errors='replace')}")
    return cells


def cpu_after_disconnect(port: int, pid: int) -> float:
    """Abandons heavy requests, and returns the CPU seconds that the server uses in the second after the next one."""
    now = time.time_ns()
    slow = "[a-z0-9 =]*" + "[a-z0-9 =]?" * 300 + "x"
    queries = [f'sum(rate({{job=~".+"}} |~ "{slow}" [1m]))', 'sum by (id) (rate({job="soak"} | logfmt | line_format "{{.msg}}" [1m]))']
    connections = []
    for query in queries * 8:
        connections.append(http.client.HTTPConnection("127.0.0.1", port, timeout=10))
        parameters = urllib.parse.urlencode({"query": query, "start": now - 3600 * NANO, "end": now, "step": "15s"})
        connections[-1].request("GET", f"/loki/api/v1/query_range?{parameters}")
    time.sleep(0.3)
    for connection in connections:
        connection.close()
    time.sleep(1)
    before = cpu_seconds([pid])
    time.sleep(1)
    return cpu_seconds([pid]) - before
