"""The shapes. Each function draws its entries from a `Source`."""
import base64
import re
from collections.abc import Callable, Sequence
from dataclasses import replace
from random import Random
from typing import TypeVar

from push_encoding import SECOND

from .model import DAY, HOUR, Entry, Pairs, Shape, as_json, rfc3339

T = TypeVar("T")
Fields = dict[str, object]

START = 1_767_225_600  # 2026-01-01T00:00:00Z


class Source(Random):
    """Random parts of log lines. Popular values are much more frequent than others."""

    def __init__(self, seed: int, size: int) -> None:
        super().__init__(seed)
        self.size = size
        syllables = [c + v for c in "bcdfghklmnprstvw" for v in ("a", "e", "i", "o", "u", "an", "er")]
        self.words = list(dict.fromkeys("".join(self.choices(syllables, k=self.randint(2, 4))) for _ in range(5000)))
        self.messages = [self.sentence(3, 9) + (" Timeout" if n % 17 == 9 else "") for n in range(400)]

    def popular(self, values: Sequence[T]) -> T:
        return values[int((len(values) + 1) ** self.random()) - 1]

    def sentence(self, minimum: int, maximum: int) -> str:
        return " ".join(self.popular(self.words) for _ in range(self.randint(minimum, maximum)))

    def hex(self, digits: int) -> str:
        return f"{self.getrandbits(4 * digits):0{digits}x}"

    def stream(self) -> Pairs:
        service = self.popular(self.words[:8])
        return labels(service, f"{service}-{self.randrange(3)}")

    def fields(self, at: int) -> Fields:
        return {
            "ts": rfc3339(at)[:23] + "Z",
            "level": self.popular(("info", "info", "info", "debug", "debug", "warn", "error")),
            "msg": self.popular(self.messages),
            "method": self.popular(("get", "get", "post", "put", "delete")),
            "user": f"u{self.popular(range(20000))}",
            "took": int(self.lognormvariate(3.5, 1.2)),
            "request": self.hex(16),
        }

    def json_entry(self, at: int) -> Entry:
        return Entry(at, self.stream(), as_json(self.fields(at)))

    def logfmt_entry(self, at: int) -> Entry:
        return Entry(at, self.stream(), as_logfmt(self.fields(at)))

    def fill(self, make: Callable[[int], Entry], seconds: int = 3 * HOUR, parser: str = "") -> Shape:
        """Spreads entries over the time until the size is reached. Times are unique, so a limit selects the same lines in every store."""
        entries: list[Entry] = []
        done = 0
        while done < self.size:
            entry = make(START * SECOND + done * seconds * SECOND // self.size + self.randrange(10**5) | 1)
            entries.append(entry)
            done += len(entry.line.encode()) + sum(len(k) + len(v) + 2 for k, v in entry.metadata)
        early = entries[len(entries) // 5]
        needle = re.findall(r"\b[0-9a-f]{16}\b", early.line)[0]
        return Shape(entries, needle, parser=parser)


def labels(service: str, pod: str, **more: str) -> Pairs:
    return (("service_namespace", "prod"), ("service_name", service), ("k8s_pod_name", pod), *more.items())


def as_logfmt(fields: Fields) -> str:
    return " ".join(f'{key}="{value}"' if " " in str(value) else f"{key}={value}" for key, value in fields.items())


def regular(r: Source) -> Shape:
    """The control: flat JSON with fixed keys, pushed as JSON with gzip."""
    return replace(r.fill(r.json_entry, parser="json"), wire="json-gzip")


def optional_keys(r: Source) -> Shape:
    """JSON with some of 300 optional keys, in the order of a hash map."""

    def make(at: int) -> Entry:
        fields = r.fields(at)
        for _ in range(r.randint(5, 25)):
            n = r.popular(range(300))
            fields[f"{r.words[n]}_{r.words[n + 300]}"] = r.randrange(1000) if n % 3 == 0 else r.popular(r.words[n : n + 12])
        return Entry(at, r.stream(), as_json(dict(r.sample(list(fields.items()), len(fields)))))

    return r.fill(make, parser="json")


def wide(r: Source) -> Shape:
    """One event for each request, with 120 fixed keys."""
    keys = [f"{r.words[n % 9]}_{r.words[n + 9]}" for n in range(113)]

    def make(at: int) -> Entry:
        more = {key: r.popular(range(500)) if n % 3 == 0 else r.popular(r.words[n : n + 1 + n % 4]) for n, key in enumerate(keys)}
        return Entry(at, r.stream(), as_json(r.fields(at) | more))

    return r.fill(make, parser="json")


def nested(r: Source) -> Shape:
    """Audit events: nested objects, and arrays of varying length."""

    def item() -> Fields:
        return {"kind": r.popular(r.words[:20]), "id": r.randrange(10**5), "tags": r.sentence(0, 3).split()}

    def make(at: int) -> Entry:
        actor = {"groups": r.sentence(1, 4).split(), "source": {"ip": f"10.2.{r.randrange(8)}.{r.randrange(250)}"}}
        return Entry(at, r.stream(), as_json(r.fields(at) | {"actor": actor, "items": [item() for _ in range(r.randrange(8))]}))

    return r.fill(make, parser="json")


def long_lines(r: Source) -> Shape:
    """JSON of 10 to 100 KB: a response body, escaped in one field."""

    def make(at: int) -> Entry:
        rows = [{"id": r.randrange(10**6), "title": r.popular(r.messages), "stock": r.randrange(50)} for _ in range(r.randint(110, 1000))]
        return Entry(at, r.stream(), as_json(r.fields(at) | {"body": as_json(rows)}))

    return r.fill(make, parser="json")


def stack_traces(r: Source) -> Shape:
    """Text of a Java service; one entry in twelve has one of 200 stack traces."""
    frames = [
        f"\n\tat org.{r.sentence(2, 4).replace(' ', '.')}.{w.title()}.run({w.title()}.java:{r.randrange(900)})" for w in r.words[:1500]
    ]
    runs = ["".join(r.choices(frames, k=12)) for _ in range(150)]
    traces = ["\njava.lang.IllegalStateException" + "".join(r.popular(runs) for _ in range(r.randint(3, 14))) for _ in range(200)]

    def make(at: int) -> Entry:
        f = r.fields(at)
        line = f"{f['ts']} {str(f['level']).upper()} [exec-{r.randrange(40)}] [{f['request']}] "
        line += f"{f['msg']} for {r.popular(r.words)} in {f['took']} ms"
        return Entry(at, r.stream(), line + (r.popular(traces) if r.randrange(12) == 0 else ""))

    return r.fill(make)


def entropy(r: Source) -> Shape:
    """logfmt with a payload in base64."""

    def make(at: int) -> Entry:
        payload = base64.b64encode(r.randbytes(3 * r.randint(30, 300))).decode()
        return Entry(at, r.stream(), as_logfmt(r.fields(at) | {"payload": payload}))

    return r.fill(make, parser="logfmt")


def cjk(r: Source) -> Shape:
    """Chinese text: numbers and names are embedded in sentences without spaces."""
    words = ["".join(chr(0x4E00 + r.popular(range(3000))) for _ in range(2)) for _ in range(3000)]
    phrases = ["".join(r.choices(words, k=r.randint(2, 6))) + ("超时" if n % 17 == 9 else "") for n in range(301)]

    def make(at: int) -> Entry:
        f, n = r.fields(at), r.popular(range(300))
        text = f"{phrases[n]}，用户{f['user']}{phrases[n + 1]}「{r.popular(words)}{r.popular(words)}」，耗时{f['took']}毫秒"
        return Entry(at, r.stream(), f"{f['ts']} {str(f['level']).upper()} [{f['request']}] {text}")

    return replace(r.fill(make), word="超时")


def churn(r: Source) -> Shape:
    """About 4,000 short-lived pods with 15 labels each."""

    def pod() -> Pairs:
        n = r.popular(range(60))
        more = {f"label_{r.words[k]}": r.words[n % (3 + 5 * k)] for k in range(9)}
        name, uid = f"{r.words[n]}-{r.hex(9)}-{r.hex(5)}", r.hex(32)
        return labels(r.words[n], name, node=f"node-{r.randrange(50)}", uid=uid, filename=f"/var/log/pods/{name}_{uid}/0.log", **more)

    pods = [pod() for _ in range(200)]

    def make(at: int) -> Entry:
        if r.randrange(50) == 0:
            pods[r.randrange(200)] = pod()
        return Entry(at, r.choice(pods), as_logfmt(r.fields(at)))

    return r.fill(make, parser="logfmt")


def otlp(r: Source) -> Shape:
    """OTLP with about 30 attributes, a third of them optional."""

    def make(at: int) -> Entry:
        f = r.fields(at)
        pairs = [(key, str(f[key])) for key in ("level", "method", "user", "took")] + [("session", r.hex(32))]
        pairs += [(f"app_{r.words[n]}", r.popular(r.words[n : n + 1 + n % 7])) for n in range(30) if n < 20 or r.random() < 0.5]
        return Entry(at, r.stream(), f"{f['msg']} {f['request']}", tuple(pairs))

    return replace(r.fill(make, parser="metadata"), wire="otlp")


def tiny_pushes(r: Source) -> Shape:
    """Pushes of about five lines, as JSON over 64 connections; a fifth of the size."""
    r.size //= 5
    return replace(r.fill(r.logfmt_entry, HOUR // 2), wire="json", push_bytes=700, connections=64)


def late(r: Source) -> Shape:
    """A fifth of the lines arrive up to three hours late, so that flushes overlap."""
    shape = replace(r.fill(r.logfmt_entry, parser="logfmt"), flushes=7, is_ordered=False)
    shape.entries.sort(key=lambda entry: entry.time + (r.randrange(3 * HOUR * SECOND) if r.randrange(5) == 0 else 0))
    return shape


def sixty_days(r: Source) -> Shape:
    """A small installation, queried over two months."""
    return replace(r.fill(r.json_entry, 60 * DAY, parser="json"), push_bytes=1 << 16, flushes=240)


GENERATORS = (regular, optional_keys, wide, nested, long_lines, stack_traces, entropy, cjk, churn, otlp, tiny_pushes, late, sixty_days)
SHAPES = {generator.__name__.replace("_", "-"): generator for generator in GENERATORS}
