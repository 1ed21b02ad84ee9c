"""Searches, each with its answer: a test of a line, the rows of a table, or a part of the advice."""

import statistics
from collections import defaultdict
from collections.abc import Callable
from typing import Any

from searches.lines import LINES, Line

Test = Callable[[Line], Any]
Rows = dict[str, float]
Answer = Test | Rows | list[Line] | str


def rows(test: Test, key: Test = lambda x: "", value: Test = lambda x: 1, fold: Any = sum) -> Rows:
    groups = defaultdict(list)
    for line in filter(test, LINES):
        groups[key(line)].append(value(line))
    return {name: fold(values) for name, values in groups.items()}


def took(line: Line) -> int:
    return line.duration_ms or 0


def p90(values: list[int]) -> float:
    return statistics.quantiles(values, n=10, method="inclusive")[-1]


def has(*words: str) -> Test:
    return lambda x: all(word in x.text for word in words)


def is_get(line: Line) -> bool:
    return bool(line.http and line.http["method"] == "GET")


# The forms of 30 queries from the manuals of CloudWatch, Datadog and Kibana, and from their users.
PUBLISHED: dict[str, Answer] = {
    "fields @timestamp, @message | sort @timestamp desc | limit 25": LINES[::-1][:25],
    "filter @message like /Exception/\n| stats count(*) as total by bin(1h)\n| sort total desc": "time order",
    "fields @message | filter @message not like /Exception/": lambda x: "Exception" not in x.text,
    'filter @type = "REPORT" | stats max(@memorySize / 1024 / 1024) as mb': "memory_size_mb",
    'filter @type = "REPORT" |\nstats avg(@duration), max(@duration) by bin(5m)': {"": 20},
    "stats sum(n) as total by env, url | sort total  desc | limit 15": rows(
        lambda x: x.env, lambda x: f"{x.env},{x.url}", lambda x: x.n
    ),
    'filter env="dev" | stats count(*) by bin(1h) as t | sort t': rows(lambda x: x.env == "dev"),
    'filter (env="dev" or env="test") and url="/"': lambda x: x.env != "prod" and x.url == "/",
    'filter env="dev" | fields url, http.code, http.method': lambda x: x.env == "dev",
    'filter env="dev" and ispresent(cause) | stats count(*) by cause': rows(
        lambda x: x.env == "dev" and x.cause, lambda x: x.cause
    ),
    "filter ispresent(cause) | stats pct(n, 90) as P90 by bin(1m) as t | sort t asc": rows(
        lambda x: x.cause, value=lambda x: x.n, fold=p90
    ),
    "fields @message | filter @message like /Retry count/ | parse 'count: *' as @tries": has(
        "Retry"
    ),
    "?refused ?accepted": has("login"),
    '{ ($.http.code = 200) && ($.items[0].sku = "a") }': "write `items.sku`",
    "{ $.client != 10.* }": has("192.0.2.7"),
    "[ip, user, name, time, request, code = 4*, bytes]": "extract:",
    "login AND -password": has("accepted"),
    r"@http.code:[200 TO 299] @url:/api\-v1/*": lambda x: x.code < 300 and "v1" in x.text,
    "-@cause:*": lambda x: not x.cause,
    "@duration_ms:>100": lambda x: took(x) > 100,
    "env:(prod OR test)": lambda x: x.env in ("prod", "test"),
    "CIDR(@client,10.0.0.0/9)": has("10.1.2.3"),
    "status:info service:web-app": lambda x: x.level == "info" and x.service == "web-app",
    "http.code:200 and not (env:dev or env:test)": lambda x: x.code == 200 and x.env == "prod",
    "http.code:(200 or 404)": lambda x: x.code in (200, 404),
    "tags:(vip and new and eu)": has("vip", "new", '"eu"'),
    "n >= 100 and duration_ms <= 200": lambda x: took(x) == 85 and x.n >= 100,
    "http.method:GE*": is_get,
    "items:{ sku:a and qty > 10 }": "PARENT.NAME",
    "http.method: GET": is_get,
}

OTHERS: dict[str, Answer] = {
    "filter http.code = 500": lambda x: x.code == 500,
    "filter n = 12.0 or n in [7.00, 8.5]": lambda x: x.n in (7, 12),
    'filter n = "12.0" or n = 3': lambda x: x.n == 3,
    "filter seconds = 2 or seconds = 0.50": lambda x: x.n in (5, 20),
    "{ $.seconds != 2 }": lambda x: x.seconds not in (None, 2),
    "# failures\nFILTER http.code>=404 # both\n| STATS COUNT(*)": rows(lambda x: x.code >= 404),
    "filter http.code in [404, 500] and env not in ['dev']": lambda x: (
        x.code > 300 and x.env != "dev"
    ),
    "filter @message like /(?i)REFUSED|stats x|accepted/": has("login"),
    "filter @message like 'ERROR'": has("ERROR"),
    r"filter url =~ /^\/api-v\d/": has("/api-v"),
    'filter message like "timed"': has("timed"),
    'filter strcontains(@message, "login") = 0': lambda x: "login" not in x.text,
    "filter !ispresent(cause) and cached = 1": lambda x: x.cached and not x.cause,
    'filter level = "ERROR" | filter `http.code` != 500': lambda x: (
        x.level == "error" and x.code != 500
    ),
    "filter @logStream like /s1/ | stats count() by @logStream as name": {"s1": 2},
    'service=shop filter env = "dev"': lambda x: x.service == "shop" and x.env == "dev",
    "fields env, url | stats max(n / 2)": {"": 99.5},
    'parse @message "Duration: * ms" as d | filter d > 20': has("r30"),
    r"parse @message /Id: (?<id>\w+)/ | stats count(id)": {"": 2},
    "sort @timestamp asc | limit 3": LINES[:3],
    "fields @message | sort n desc | limit 2 | filter n < 9": [LINES[8], LINES[7]],
    "| json | filter n < 9 | limit 1": [LINES[8]],
    "filter env = url": "in quotes",
    "filter @timestamp > 5": "time range",
    "fields @message | dedup env": "distinct",
    "fields @message | diff": "invalid command",
    "fields @message | limit 5 | stats count()": "remove `limit`",
    "fields strlen(@message) as size": "only names",
    "fields env, url": "| fields",
    "{ $.cached IS TRUE || $.cause = %^Bu% }": lambda x: x.cached or x.cause == "Busy",
    "{$.cause NOT EXISTS} | stats count()": rows(lambda x: not x.cause),
    "%time[ds]%": "like /",
    '"login" - "refused"': '-"B"',
    "status:(error OR warn)": lambda x: x.level in ("error", "warn"),
    "service:shop -status:info": lambda x: x.service == "shop" and x.level != "info",
    "env:* NOT(CIDR(@client, 10.0.0.0/8))": has("192.0.2.7"),
    "*:login": "WORD",
    "@env:pr?d": "A*B",
    'NOT message:"/health"': lambda x: "/health" not in x.text,
    'message: "Timed out"': has("timed out"),
    "not env:dev": lambda x: x.env != "dev",
    'env : "dev" and not http.code : 200': lambda x: x.env == "dev" and x.code != 200,
    "env: (dev or test) and cause: *": lambda x: x.env != "prod" and x.cause,
    "(env: dev or env: test) and cause: Busy": lambda x: x.env != "prod" and x.cause == "Busy",
    "http.code: [400 TO 599]": lambda x: x.code >= 400,
    "http.code: >= 400": lambda x: x.code >= 400,
    "n : 5": lambda x: x.n == 5,
    "env.keyword:dev": lambda x: x.env == "dev",
    'client:"192.0.0.0/16"': has("192.0.2.7"),
    "@timestamp < now-1d": "time range",
    "http.*:GET": "OR OTHER",
    "env:/d[ae]v/": "=~",
    "logn~1": "WO*D",
    "GET -10.1.2.3": lambda x: "GET" in x.text and "10.1.2.3" not in x.text,
    "n>=0 -404": "negative number",
    "n=>50": "`n>=50`",
    "login | grep refused": "no stage follows",
    "client:(10.1.2.3 -10.200.0.1)": "AND NOT",
    "n>50%": "taken literally",
    "level>=loud": "a level",
    "@logStream=s1": has("REPORT"),
    "service=lambda | stats max(@duration)": {"": 30},
    "| stats count(@tags) by @env": rows(lambda x: x.tags, lambda x: x.env) | {"": 0},
    "tags=vip": has("vip"),
    "-tags=vip": lambda x: "vip" not in x.text,
    "-tags:vip": lambda x: "vip" not in x.text,
    "duration_ms>1s": lambda x: took(x) > 1000,
    "-duration_ms:[50ms TO 1s]": lambda x: not 50 <= took(x) <= 1000,
    "| stats max(duration_ms) as slow by service | filter slow < 1s": {"lambda": 30},
    "service=lambda | stats count() by bucket(duration_ms, 20ms)": {"0": 1, "20": 1},
}

WORDS: dict[str, Answer] = {
    words: has(*words.split())
    for words in [
        "filter",
        "filter failed",
        "limit exceeded",
        "fields missing",
        "sort order",
        "parse error",
        "error: timeout",
        "KeyError: id",
        "login refused: wrong",
        "failed: limit",
    ]
} | {
    'failed: "limit exceeded"': has("limit exceeded"),
    'KeyError: "id"': has("KeyError"),
    "failed: (exceeded OR absent)": has("limit exceeded"),
    "failed: exceeded OR absent": has("limit exceeded"),
}
