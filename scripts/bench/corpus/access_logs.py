"""The kinds nginx-json and alb: access logs of one web shop."""
from random import Random
from typing import NamedTuple

from push_encoding import SECOND

from .context import Batch, Context, Slice, formatted_time, with_rare_substring
from .parameters import ALB, NGINX
from .sampling import by_weight, lognormal, zipf

NOUNS = ("users", "orders", "products", "carts", "invoices", "sessions", "reviews", "images", "search", "reports", "teams", "events")
VERBS = ("list", "detail", "update", "status", "history", "export", "settings", "summary")
PLATFORMS = ("Windows NT 10.0; Win64; x64", "Macintosh; Intel Mac OS X 10_15_7", "X11; Linux x86_64", "Linux; Android 14; Pixel 8",
             "iPhone; CPU iPhone OS 17_4 like Mac OS X")
ROBOTS = ["curl/8.5.0", "Go-http-client/2.0", "python-requests/2.31.0", "kube-probe/1.29",
          "Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)", "okhttp/4.12.0"]
COUNTRIES = ("US", "DE", "GB", "FR", "IN", "BR", "JP", "NL", "CA", "PL", "ES", "SE")
REFERRERS = ["-", "https://www.shop.example/", "https://www.google.com/", "https://www.shop.example/cart",
             "https://www.bing.com/search?q=shoes", "https://news.example.org/item?id=3321"]
STATUS_WEIGHTS = {200: 820, 304: 60, 301: 15, 302: 20, 206: 8, 201: 12, 404: 40, 403: 6, 401: 8, 400: 6, 429: 4, 499: 6,
                  500: 4, 502: 3, 503: 2, 504: 2}
INCIDENT_FACTORS = {500: 30, 502: 40, 503: 60, 504: 25, 429: 6}

NGINX_FORMAT = (
    '{"time":"%s","remote_addr":"%s","method":"%s","path":"%s","query":"%s","protocol":"HTTP/2.0","status":%d,'
    '"bytes_sent":%d,"request_length":%d,"request_time":%s,"upstream_time":%s,"upstream_addr":"%s","referer":"%s",'
    '"user_agent":"%s","scheme":"https","server_name":"%s","cache":"%s","country":"%s","tls":"%s",'
    '"request_id":"%s","trace_id":"%s","user_id":%d}')
TARGET_GROUP = "arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/web/73e2d6bc24d8a067"
CERTIFICATE = "arn:aws:acm:eu-west-1:123456789012:certificate/12345678-1234-1234-1234-123456789012"


class Client(NamedTuple):
    address: str
    user_agent: str
    country: str
    user_id: int


class Timing(NamedTuple):
    request: str
    upstream: str


def _paths(random: Random) -> list[str]:
    paths = [path for noun in NOUNS for path in (f"/api/v1/{noun}", *(f"/api/v2/{noun}/{verb}" for verb in VERBS))]
    paths += [f"/product/{random.choice(NOUNS)}-{random.choice(VERBS)}-{random.randrange(10000, 99999)}" for _ in range(1400)]
    directories, extensions = ("js", "css", "img"), ("js", "css", "png", "webp", "svg")
    paths += [f"/static/{random.choice(directories)}/{random.getrandbits(32):08x}.{random.choice(extensions)}" for _ in range(500)]
    random.shuffle(paths)
    return paths


def _user_agents(random: Random) -> list[str]:
    versions = [f"{random.randrange(110, 140)}.0.{random.randrange(4000, 7000)}.{random.randrange(200)}" for _ in range(60)]
    return [f"Mozilla/5.0 ({random.choice(PLATFORMS)}) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/{version} Safari/537.36"
            for version in versions] + ROBOTS


def _client(random: Random, user_agents: list[str]) -> Client:
    address = f"{random.randrange(1, 223)}.{random.randrange(256)}.{random.randrange(256)}.{random.randrange(1, 255)}"
    return Client(address, user_agents[random.getrandbits(16)], random.choice(COUNTRIES), random.randrange(10**5, 10**7))


def _timings(median: float, sigma: float, upstream_share: float) -> list[Timing]:
    totals = (f"{max(seconds, 0.001):.3f}" for seconds in lognormal(median, sigma))
    return [Timing(total, f"{max(float(total) * upstream_share - 0.001, 0):.3f}") for total in totals]


class AccessLogs:
    def __init__(self, context: Context) -> None:
        self._context = context
        paths = _paths(context.random)
        self._paths = zipf(paths, 1.05)
        self._user_agents = zipf(_user_agents(context.random), 0.8)
        self._clients = zipf([_client(context.random, self._user_agents) for _ in range(30000)], 0.7)
        self._upstreams = zipf([f"{context.private_address(4)}:8080" for _ in range(80)], 0.3)
        self._statuses = by_weight(STATUS_WEIGHTS)
        self._incident_statuses = by_weight({status: weight * INCIDENT_FACTORS.get(status, 1) for status, weight in STATUS_WEIGHTS.items()})
        self._timings, self._error_timings = _timings(0.045, 1.15, 0.93), _timings(0.9, 1.2, 0.97)
        self._response_sizes = [int(size) + 120 for size in lognormal(5200, 1.4)]
        self._request_sizes = [int(size) + 60 for size in lognormal(620, 0.5)]
        self._methods = by_weight({"GET": 80, "POST": 13, "PUT": 3, "DELETE": 1, "HEAD": 2, "PATCH": 1})
        self._referrers = zipf(REFERRERS + ["https://www.shop.example" + path for path in paths[:200]], 1.0)
        self._cache_results = by_weight({"MISS": 40, "HIT": 35, "BYPASS": 10, "EXPIRED": 5, "-": 10})
        self._tls_versions = by_weight({"TLSv1.3": 85, "TLSv1.2": 15})
        self._queries = zipf(["", "?page={}", "?q={}", "?id={}", "?utm_source=mail&utm_campaign={}", "?sort=price&offset={}"], 0.9)
        self._servers = zipf(["www.shop.example", "api.shop.example", "static.shop.example", "m.shop.example"], 0.7)

    def _requests(self, kind: str, part: Slice) -> tuple[list[int], list[Client], list[str], list[int]]:
        """Draws streams, clients, paths and statuses."""
        count, pick = len(part.times), self._context.sampler.pick
        return (pick(count, self._context.streams.pods[kind]), pick(count, self._clients), pick(count, self._paths),
                pick(count, self._incident_statuses if part.is_incident else self._statuses))

    def _timing(self, status: int, draw: int) -> Timing:
        return (self._error_timings if status >= 500 else self._timings)[draw]

    def nginx(self, part: Slice) -> Batch:
        count, sampler = len(part.times), self._context.sampler
        pick = sampler.pick
        streams, clients, paths, statuses = self._requests(NGINX, part)
        request_times, upstream_times = zip(*map(self._timing, statuses, sampler.uint16(count)))
        trace_ids, request_ids = self._context.trace_and_span_ids(part)
        queries = [query.format(value) for query, value in zip(pick(count, self._queries), sampler.uint16(count))]
        times = [f"{formatted_time(time // SECOND)}.{time // 10**6 % 1000:03d}Z" for time in part.times]
        addresses, user_agents, countries, user_ids = zip(*clients)
        rows = zip(times, addresses, pick(count, self._methods), paths, queries, statuses, pick(count, self._response_sizes),
                   pick(count, self._request_sizes), request_times, upstream_times, pick(count, self._upstreams),
                   pick(count, self._referrers), user_agents, pick(count, self._servers), pick(count, self._cache_results), countries,
                   pick(count, self._tls_versions), request_ids, trace_ids, user_ids)
        return Batch(streams, [NGINX_FORMAT % row for row in rows], statuses, paths, request_times)

    def alb(self, part: Slice) -> Batch:
        count, sampler = len(part.times), self._context.sampler
        pick = sampler.pick
        streams, clients, paths, statuses = self._requests(ALB, part)
        draws, trace_ids = sampler.uint16(count), sampler.hex_ids(count, 12)
        for index, marker in part.markers:
            trace_ids[index] = self._context.needle if marker == "needle" else with_rare_substring(trace_ids[index], 9)
        rows = zip(part.times, streams, clients, paths, statuses, draws, trace_ids, pick(count, self._upstreams),
                   pick(count, self._methods), pick(count, self._user_agents), pick(count, self._servers),
                   pick(count, self._response_sizes), pick(count, self._request_sizes), sampler.uint16(count), pick(count, self._queries))
        lines = []
        for time, stream, client, path, status, draw, trace_id, target, method, user_agent, server, sent, received, port, query in rows:
            timestamp = f"{formatted_time(time // SECOND)}.{time // 1000 % 10**6:06d}Z"
            target_status = "-" if status in (502, 503) else status
            lines.append(
                f'h2 {timestamp} app/{self._context.streams.labels[stream]["app"]}/50dc6c495c0c9188 {client.address}:{1024 + port % 60000} '
                f'{target} 0.00{draw % 3} {self._timing(status, draw).request} 0.000 {status} {target_status} {received} {sent} '
                f'"{method} https://{server}:443{path}{query.format(port)} HTTP/2.0" "{user_agent}" ECDHE-RSA-AES128-GCM-SHA256 TLSv1.2 '
                f'{TARGET_GROUP} "Root=1-{time // SECOND:08x}-{trace_id}" "{server}" "{CERTIFICATE}" {draw % 50} {timestamp} '
                f'"forward" "-" "-" "{target}" "{target_status}" "-" "-"')
        return Batch(streams, lines, statuses)
