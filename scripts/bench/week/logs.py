"""The services of the week, and their lines."""

from __future__ import annotations

from array import array
from binascii import hexlify
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from random import Random
from typing import Any, NamedTuple, TypeVar

T = TypeVar("T")
Json = dict[str, Any]
Points = dict[tuple[str, int], float]  # by the value of the one label, and the end of the step

SECOND, HOUR, HOURS = 10**9, 3600, 166
POOL = 1 << 16
PUSH_BYTES = 1_000_000
ALL, SHOP, PLATFORM, EDGE = '{cluster="prod"}', '{namespace="shop"}', '{namespace="platform"}', '{namespace="edge"}'
RARE_ADDRESS = "198.51.100.77"
RARE_TEXTS = ("OutOfMemoryError", "out of memory")
LIMIT = 1000
TRIFLE_MS = 5
SORT_LIMIT = 100
SLOW_MILLISECONDS = 500

NOUNS = [
    "account",
    "address",
    "basket",
    "campaign",
    "card",
    "catalog",
    "coupon",
    "customer",
    "delivery",
    "discount",
    "image",
    "inventory",
    "invoice",
    "ledger",
    "loyalty",
    "message",
    "offer",
    "order",
    "parcel",
    "payment",
    "price",
    "product",
    "profile",
    "rating",
    "receipt",
    "refund",
    "review",
    "search",
    "session",
    "shipment",
    "stock",
    "tax",
    "ticket",
    "voucher",
    "wallet",
    "warehouse",
]
VERBS = [
    "loaded",
    "saved",
    "validated",
    "reserved",
    "published",
    "cached",
    "rejected",
    "scheduled",
    "confirmed",
    "updated",
    "expired",
    "merged",
]
FAILURES = [
    "upstream timeout after 3000ms",
    "connection reset by peer",
    "context deadline exceeded",
    "duplicate key value violates unique constraint",
    "too many open connections",
    "read timeout on replica",
]


def rfc3339(second: int) -> str:
    return datetime.fromtimestamp(second, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def nanoseconds(text: str) -> int:
    return int(datetime.fromisoformat(text[:19] + "+00:00").timestamp()) * SECOND + int(text[20:-1].ljust(9, "0"))


class Source(Random):
    def pool(self, values: Sequence[T], weights: Iterable[float] | None = None) -> list[T]:
        """By default the n-th value is n times rarer than the first."""
        return self.choices(values, list(weights or (1 / n for n in range(1, len(values) + 1))), k=POOL)

    def draw(self, pool: Sequence[T], count: int) -> list[T]:
        return [pool[index] for index in array("H", self.randbytes(2 * count))]

    def ids(self, size: int, count: int) -> list[bytes]:
        return hexlify(self.randbytes(size * count), b" ", size).split()

    def address(self) -> bytes:
        return b"%d.%d.%d.%d" % (self.randrange(11, 190), *self.randbytes(3))


class Form(NamedTuple):
    """A kind of line. All forms of a service take the same values, and `%.0b` passes one over."""

    text: bytes
    level: str = ""
    route: str = ""
    status: int = 0


class World:
    """What the services share. A tenth of the visitors change every hour."""

    def __init__(self, r: Source) -> None:
        self.r = r
        self.milliseconds = [int(r.lognormvariate(3.4, 1.3)) for _ in range(POOL)]
        self.sizes = [int(r.lognormvariate(7.5, 1.5)) for _ in range(POOL)]
        self.seconds = [b"%.3f" % (ms / 1000) for ms in self.milliseconds]
        browsers = [
            text % (major, r.randrange(5000, 7000))
            for major in range(140, 110, -1)
            for text in (
                b"Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/%d.0.%d.0 Safari/537.36",
                b"Mozilla/5.0 (iPhone; CPU iPhone OS 18_2 like Mac OS X) AppleWebKit/605.1.15 "
                b"(KHTML, like Gecko) CriOS/%d.0.%d Mobile/15E148",
                b"Mozilla/5.0 (Linux; Android 14; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/%d.0.%d.0 Mobile Safari/537.36",
                b"ShopApp/%d.%d okhttp/4.12.0",
            )
        ]
        self.browsers = r.pool(browsers)
        pages = [f"/{noun}s" for noun in NOUNS] + [f"/p/{r.choice(NOUNS)}-{r.choice(NOUNS)}-{r.randrange(10**6)}" for _ in range(30_000)]
        self.paths = r.pool([page.encode() for page in pages])
        self.targets = r.pool([b"10.0.%d.%d:8080" % tuple(r.randbytes(2)) for _ in range(24)], [1] * 24)
        self.slots = r.pool(range(5000), (n**-0.6 for n in range(1, 5001)))
        self.visitors = [self.visitor() for _ in range(5000)]
        self.clock: list[bytes] = []

    def visitor(self) -> tuple[bytes, bytes, bytes]:
        return b"u%d" % self.r.randrange(10**7), self.r.address(), self.r.choice(self.browsers)

    def begin(self, hour: int) -> None:
        for slot in self.r.sample(range(5000), 500):
            self.visitors[slot] = self.visitor()
        prefix = rfc3339(hour)[:14].encode()
        self.clock = [b"%b%02d:%02d" % (prefix, *divmod(second, 60)) for second in range(HOUR)]

    def people(self, count: int) -> list[tuple[bytes, bytes, bytes]]:
        return [self.visitors[slot] for slot in self.r.draw(self.slots, count)]

    def stamps(self, offsets: list[int], digits: int) -> list[bytes]:
        clock, unit, text = self.clock, 10 ** (9 - digits), b"%%b.%%0%ddZ" % digits
        return [text % (clock[at // SECOND], at % SECOND // unit) for at in offsets]


@dataclass
class Hour:
    """One service's hour, by column."""

    offsets: list[int]
    lines: list[bytes]
    forms: list[Form]
    milliseconds: list[int] = field(default_factory=list)
    users: list[bytes] = field(default_factory=list)
    paths: list[bytes] = field(default_factory=list)
    traces: list[bytes] = field(default_factory=list)


class Service:
    namespace, share, count = "", 0.0, 0  # of the bytes; of such services

    def __init__(self, world: World, name: str) -> None:
        self.world, self.r, self.name = world, world.r, name
        self.forms = self.r.pool(*zip(*self.weighted_forms()))
        self.pods: list[dict[str, str]] = []
        self.debt = 0.0  # bytes still to be written
        self.line_size = 300.0

    def weighted_forms(self) -> Iterator[tuple[Form, float]]:
        raise NotImplementedError

    def write(self, offsets: list[int]) -> Hour:
        raise NotImplementedError

    def deploy(self) -> None:
        if self.pods and self.r.random() > 1 / 8:
            return
        common = {"cluster": "prod", "namespace": self.namespace, "service_name": self.name, "container": self.name, "stream": "stdout"}
        release = self.r.randbytes(5).hex()
        self.pods = [
            common | {"pod": f"{self.name}-{release}-{self.r.randbytes(3).hex()[:5]}", "node": f"ip-10-0-{self.r.randrange(30)}-17"}
            for _ in range(self.r.randint(2, 7))
        ]

    def hour(self, size: float) -> Hour:
        self.deploy()
        self.debt += size
        count = max(len(self.pods), round(self.debt / self.line_size))
        hour = self.write(sorted({at % (HOUR * SECOND) for at in array("Q", self.r.randbytes(8 * count))}))
        written = sum(map(len, hour.lines))
        self.debt -= written
        self.line_size = 0.7 * self.line_size + 0.3 * written / count
        return hour


class Balancer(Service):
    namespace, share, count = "edge", 0.30, 2

    def weighted_forms(self) -> Iterator[tuple[Form, float]]:
        group = f"arn:aws:elasticloadbalancing:eu-west-1:111122223333:targetgroup/{self.name}/{self.r.randbytes(8).hex()}"
        balancer = f"app/{self.name}/{self.r.randbytes(8).hex()}"
        for status, often in (200, 850), (304, 60), (302, 40), (404, 35), (401, 10), (502, 3), (500, 2):
            for method, usual in ("GET", 8), ("POST", 2):
                for kind, version, cipher in (
                    ("h2", "2.0", "TLS_AES_128_GCM_SHA256 TLSv1.3"),
                    ("https", "1.1", "ECDHE-RSA-AES128-GCM-SHA256 TLSv1.2"),
                ):
                    text = (
                        f'{kind} %b {balancer} %b:%d %b 0.000 %b 0.000 {status} {status} %d %d '
                        f'"{method} https://shop.example:443%b HTTP/{version}" '
                        f'"%b" {cipher} {group} "Root=1-%x-%b" "shop.example" "session-reused" 1 %b '
                        f'"forward" "-" "-" "%b" "{status}" "-" "-" TID_%b'
                    )
                    yield Form(text.encode()), often * usual

    def deploy(self) -> None:
        self.pods = [{"cluster": "prod", "namespace": self.namespace, "service_name": self.name, "zone": zone} for zone in "abc"]

    def write(self, offsets: list[int]) -> Hour:
        r, w, n = self.r, self.world, len(offsets)
        offsets = sorted({at // 1000 * 1000 or 1000 for at in offsets})
        forms, paths, spent, n = r.draw(self.forms, len(offsets)), r.draw(w.paths, len(offsets)), r.draw(range(POOL), n), len(offsets)
        paths[::20] = [b"/orders/" + order for order in r.ids(6, len(paths[::20]))]
        _, addresses, browsers = zip(*w.people(n))
        targets, epoch = r.draw(w.targets, n), nanoseconds(w.clock[0].decode() + "Z") // SECOND
        values = zip(
            w.stamps(offsets, 6),
            addresses,
            r.draw(range(POOL), n),
            targets,
            [w.seconds[index] for index in spent],
            [200 + size % 900 for size in r.draw(w.sizes, n)],
            r.draw(w.sizes, n),
            paths,
            browsers,
            [epoch + at // SECOND for at in offsets],
            r.ids(12, n),
            w.stamps([max(0, at - w.milliseconds[index] * 10**6) // 10**6 * 10**6 for at, index in zip(offsets, spent)], 6),
            targets,
            r.ids(16, n),
        )
        return Hour(offsets, [form.text % row for form, row in zip(forms, values)], forms, paths=paths)


class Application(Service):
    """Its forms take the time, trace, span, user, address, a number, milliseconds and a size."""

    def write(self, offsets: list[int]) -> Hour:
        r, w, n = self.r, self.world, len(offsets)
        forms, spent, traces = r.draw(self.forms, n), r.draw(w.milliseconds, n), r.ids(16, n)
        traces[2::3] = traces[1::3][: n // 3]  # some traces pass through two pods
        users, addresses, _ = zip(*w.people(n))
        values = zip(w.stamps(offsets, 3), traces, r.ids(8, n), users, addresses, array("I", r.randbytes(4 * n)), spent, r.draw(w.sizes, n))
        return Hour(offsets, [form.text % row for form, row in zip(forms, values)], forms, spent, list(users), traces=traces)

    def events(self, count: int) -> Iterator[tuple[str, str, str, float]]:
        """Level, noun, verb and weight."""
        for rank in range(1, count + 1):
            yield self.r.choices(("info", "debug", "warn"), (6, 3, 1))[0], self.r.choice(NOUNS), self.r.choice(VERBS), 1 / rank


class JSONService(Application):
    namespace, share, count = "shop", 0.45, 24

    def weighted_forms(self) -> Iterator[tuple[Form, float]]:
        r = self.r
        clock, extra = (
            r.choice(("time", "ts", "timestamp")),
            r.choice(("", f',"version":"2.{r.randrange(40)}.1"', ',"env":"prod","region":"eu-west-1"')),
        )

        def form(level: str, message: str, rest: str, route: str = "", status: int = 0) -> Form:
            caller = f"{message.split()[0]}/handler.go:{len(message) * 7}"
            start = f'{{"{clock}":"%b","level":"{level}","caller":"{caller}","msg":"{message}","service":"{self.name}"{extra}'
            return Form(f'{start},"trace_id":"%b","span_id":"%b"{rest}}}'.encode(), level, route, status)

        for rank, noun in enumerate(r.sample(NOUNS, 5), 1):
            for status, often in (200, 90), (201, 4), (404, 3), (400, 2), (500, 0.6), (503, 0.4):
                route, method = f"/api/{noun}s/:id", "POST" if status in (201, 400) else "GET"
                rest = f',"user_id":"%b","client_ip":"%b","method":"{method}","route":"{route}","path":"/api/{noun}s/%d","status":{status}'
                rest += ',"duration_ms":%d,"bytes":%d' + (f',"error":"{r.choice(FAILURES)}"' if status >= 500 else "")
                yield form("error" if status >= 500 else "info", "request completed", rest, route, status), often / rank
        for level, noun, verb, weight in self.events(30):
            rest = f',"user_id":"%b"%.0b,"{noun}":{{"id":%d,"age_s":%d,"items":%d}}'
            yield form(level, f"{noun} {verb}", rest), 30 * weight


class LogfmtService(Application):
    namespace, share, count = "platform", 0.17, 10

    def weighted_forms(self) -> Iterator[tuple[Form, float]]:
        for level, noun, verb, weight in self.events(40):
            start = f'ts=%b level={level} caller={noun}.go:{self.r.randrange(900)} component={self.name} msg="{noun} {verb}"'
            ids = self.r.choice((" traceID=%b%.0b%.0b%.0b", "%.0b job=%b%.0b%.0b", "%.0b%.0b user=%b peer=%b", "%.0b%.0b%.0b%.0b"))
            failure = f' err="{self.r.choice(FAILURES)}"' if level == "warn" else ""
            yield Form(f"{start}{ids} {noun}_id=%d duration=%dms bytes=%d{failure}".encode(), level), weight


class JavaService(Application):
    namespace, share, count = "billing", 0.08, 4

    def weighted_forms(self) -> Iterator[tuple[Form, float]]:
        r = self.r
        frames = [
            f"\n\tat com.example.{r.choice(NOUNS)}.{kind}.{r.choice(('find', 'apply', 'invoke', 'handle'))}"
            f"({kind}.java:{r.randrange(20, 600)})"
            for kind in (r.choice(NOUNS).title() + r.choice(("Service", "Repository", "Filter", "Client")) for _ in range(400))
        ]
        for level, noun, verb, weight in self.events(40):
            for thread in range(1, 9):
                start = f"%b {level.upper():5} [http-exec-{thread}] [%b,%b] c.e.{noun}.{noun.title()}Service : "
                yield Form(f"{start}User %b from %b has {verb} {noun} %d in %d ms (%d rows)".encode(), level), weight
        for rank in range(1, 301):
            noun, stack = r.choice(NOUNS), "".join(r.sample(frames[20:], r.randint(4, 25)) + frames[: r.randint(10, 20)])
            start = f"%b ERROR [http-exec-{rank % 8 + 1}] [%b,%b] c.e.{noun}.{noun.title()}Service : User %b from %b failed on {noun} %d"
            yield (
                Form(f"{start} after %d ms (%d rows)\njava.lang.IllegalStateException: {r.choice(FAILURES)}{stack}".encode(), "error"),
                0.3 / rank,
            )


class Company:
    """All services, each with its share of the bytes."""

    def __init__(self, seed: int) -> None:
        self.world = World(Source(seed))
        names = iter(Source(seed).sample(NOUNS, len(NOUNS)) * 2)
        self.services: list[tuple[Service, float]] = []
        for kind in Balancer, JSONService, LogfmtService, JavaService:
            weights = [1 / rank for rank in range(1, kind.count + 1)]
            for weight in weights:
                self.services.append((kind(self.world, f"{kind.namespace}-{next(names)}"), kind.share * weight / sum(weights)))

    def hour(self, start: int, size: float) -> list[tuple[Service, Hour]]:
        self.world.begin(start)
        return [(service, service.hour(size * share)) for service, share in self.services]
