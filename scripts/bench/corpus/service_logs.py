"""The kind app-logfmt: logs of Go services."""
from collections.abc import Iterator
from typing import NamedTuple

from push_encoding import SECOND

from .context import Batch, Context, Slice, formatted_time
from .parameters import APP, LEVELS
from .sampling import by_weight, lognormal, weighted, zipf


class Message(NamedTuple):
    format: str
    slots: str  # the variables for its placeholders
    weight: int


PANIC = (r'msg="panic recovered" err="runtime error: index out of range [%s] with length %s" stack="goroutine %s [running]:'
         r'\nruntime/debug.Stack()\n\t/usr/local/go/src/runtime/debug/stack.go:24 +0x65'
         r'\nshop/internal/server.(*Handler).ServeHTTP(0x%s, {0x%s, 0x%s})\n\t/src/internal/server/handler.go:%s +0x1f4'
         r'\nshop/internal/store.(*Repo).Load(0x%s, 0x%s)\n\t/src/internal/store/repo.go:%s +0x88'
         r'\nnet/http.HandlerFunc.ServeHTTP(...)\n\t/usr/local/go/src/net/http/server.go:2136'
         r'\ncreated by net/http.(*Server).Serve\n\t/usr/local/go/src/net/http/server.go:3086 +0x5cb"')
MESSAGES = {
    "info": (
        Message('msg="request completed" method=%s route=%s status=%s user=%s tenant=%s', "method route success user tenant", 50),
        Message('msg="cache lookup" key=user:%s:profile result=%s shard=%s', "user cache_result d2", 14),
        Message('msg="order placed" order_id=%s amount=%s.%s currency=%s user=%s', "d9 d3 d2 currency user", 6),
        Message('msg="job completed" job=%s items=%s attempt=%s', "job d3 d1", 8),
        Message('msg="published event" topic=%s partition=%s offset=%s', "topic d2 d9", 12),
        Message('msg="session refreshed" user=%s ip=%s', "user ip", 6)),
    "debug": (
        Message('msg="sql query" stmt="SELECT id, name, price FROM %s WHERE id = $1 LIMIT %s" rows=%s', "table d2 d2", 6),
        Message('msg="acquired connection" pool=%s idle=%s in_use=%s', "pool d1 d2", 4)),
    "warn": (
        Message('msg="slow query" table=%s rows=%s threshold=250ms', "table d5", 4),
        Message('msg="retrying request" attempt=%s err="upstream timeout after %sms" peer=%s', "d1 d4 peer", 5),
        Message('msg="rate limit near" tenant=%s used=%s limit=10000', "tenant d4", 2)),
    "error": (
        Message('msg="request failed" route=%s status=%s err="context deadline exceeded" user=%s', "route failure user", 40),
        Message('msg="dial failed" err="dial tcp %s: connect: connection refused" attempt=%s', "peer d1", 30),
        Message('msg="payment declined" order_id=%s code=%s provider=%s', "d9 d3 provider", 20),
        Message('msg="worker killed" err="Out Of Memory: limit 512Mi used %sMi" pod_uid=%s', "d3 hex32", 4),
        Message(PANIC, "d1 d1 d5 hex10 hex10 hex10 d3 hex10 hex10 d3", 3)),
}
SOURCE_FILES = ("handler", "store", "client", "worker", "cache", "router", "repo", "queue")


def _variables(context: Context) -> dict[str, list[str]]:
    tables = {
        "method": by_weight({"GET": 70, "POST": 22, "PUT": 6, "DELETE": 2}),
        "route": zipf([f"/v1/{noun}/{verb}" for noun in ("checkout", "cart", "items", "users", "ship", "pay", "search")
                       for verb in ("get", "list", "create", "update", "validate", "quote")], 0.8),
        "success": by_weight({"200": 80, "201": 10, "204": 6, "202": 4}),
        "failure": by_weight({"504": 6, "500": 3, "503": 2}),
        "user": zipf([f"u{context.random.randrange(10**7):07d}" for _ in range(40000)], 0.6),
        "tenant": zipf(["acme", "globex", "initech", "umbrella", "hooli", "stark", "wayne", "soylent"], 0.8),
        "cache_result": by_weight({"hit": 75, "miss": 25}),
        "currency": by_weight({"EUR": 50, "USD": 35, "GBP": 10, "JPY": 5}),
        "job": zipf(["reindex", "sync-stock", "send-digest", "expire-carts", "rollup"], 0.5),
        "topic": zipf(["orders", "payments", "stock", "clicks", "emails"], 0.7),
        "table": zipf(["orders", "items", "users", "stock", "prices", "sessions"], 0.7),
        "pool": zipf(["primary", "replica-1", "replica-2", "redis"], 0.5),
        "provider": zipf(["stripe", "adyen", "paypal"], 0.5),
        "ip": zipf([context.private_address(16) for _ in range(4000)], 0.7),
    }
    tables["peer"] = [f"{ip}:{port}" for ip, port in zip(tables["ip"], by_weight({5432: 5, 6379: 4, 8080: 6, 9092: 3, 443: 4}))]
    context.random.shuffle(tables["peer"])
    return tables


def _duration(microseconds: float) -> tuple[str, bool]:
    """Returns the text, and whether it exceeds one second."""
    if microseconds < 999000:
        return f"{microseconds / 1000:.3f}ms", False
    milliseconds = round(microseconds / 1000)
    return f"{milliseconds / 1000:.3f}s", milliseconds > 1000


class ServiceLogs:
    def __init__(self, context: Context) -> None:
        self._context = context
        context.slots |= {name: context.sampler.values(table) for name, table in _variables(context).items()}
        self._messages: dict[str, Iterator[tuple[str, list[Iterator[str]]]]] = {}
        for level, messages in MESSAGES.items():
            templates = [(message.format, [context.slot(name) for name in message.slots.split()]) for message in messages]
            self._messages[level] = context.sampler.values(weighted(templates, [message.weight for message in messages]))
        self._levels, self._incident_levels = (weighted(range(len(LEVELS)), weights) for weights in ((10, 78, 8, 4), (8, 60, 14, 18)))
        self._durations = [_duration(microseconds) for microseconds in lognormal(9000, 1.75)]
        self._callers = zipf([f"{file}.go:{context.random.randrange(20, 900)}" for file in SOURCE_FILES for _ in range(6)], 0.6)

    def batch(self, part: Slice) -> Batch:
        count, pick = len(part.times), self._context.sampler.pick
        pods = pick(count, self._context.streams.pods[APP])
        streams = [pod + level for pod, level in zip(pods, pick(count, self._incident_levels if part.is_incident else self._levels))]
        trace_ids, span_ids = self._context.trace_and_span_ids(part)
        durations, is_slow = zip(*pick(count, self._durations))
        rows = zip(part.times, streams, pick(count, self._callers), trace_ids, span_ids, durations)
        lines = []
        for time, stream, caller, trace_id, span_id, duration in rows:
            labels = self._context.streams.labels[stream]
            message, slots = next(self._messages[labels["level"]])
            lines.append(f"ts={formatted_time(time // SECOND)}.{time % SECOND:09d}Z level={labels['level']} caller={caller} "
                         f"service={labels['app']} trace_id={trace_id} span_id={span_id} {message % tuple(map(next, slots))} "
                         f"duration={duration}")
        return Batch(streams, lines, is_slow=is_slow)
