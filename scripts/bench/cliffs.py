"""What a query costs when it is spelled another way.

  scripts/setup/python -m cliffs BINARIES [--megabytes 100] [--only WORD,...] [--explain]

The same events are stored three times: as JSON, as logfmt, and as JSON inside Docker's JSON. Each pair is a plain spelling and one that
gives the same answer on these lines. The second spellings are idioms of public dashboards and the slow ones of the tuning guide.
A figure is the least CPU time of the server in three runs, after one that fills the block cache. The result cache is off, and each run of
a search for an id asks for another id, because segments remember where a text was absent. A plain spelling counts as 2 ms or more.

Exit status 1: a pair costs more than 3 times as much, or its answers differ, are empty or fail. Needs Linux.
"""

from __future__ import annotations

import argparse
import json
import math
import sys
import tempfile
import time
from datetime import UTC, datetime
from pathlib import Path
from random import Random
from typing import Any, NamedTuple
from urllib.parse import urlencode

from log_stores import JSON_BODY, Sigyn, positive_size, sigyn_in
from server_process import ServerError

Answer = dict[tuple[str, int], float]  # samples by labels and time; lines by text and time, each as 1

SECOND, HOUR, STEP = 10**9, 3600, 60
RATIO_MAX, TRIFLE_MS, RUNS = 3, 2, 4
EVENT_BYTES = 975  # in all three formats together
PODS, EVENTS_PER_PUSH = 4, 1000
JSON, LOGFMT, DOCKER = '{format="json"}', '{format="logfmt"}', '{format="docker"}'
NOUNS = ["account", "basket", "coupon", "invoice", "order", "parcel", "payment", "product", "refund", "review", "session", "wallet"]
RARE_ADDRESS = "198.51.100.77"


class Pair(NamedTuple):
    name: str
    plain: str
    other: str


def count(logs: str, by: str = "") -> str:
    return f"sum by ({by}) (count_over_time({logs} [1m]))" if by else f"sum(count_over_time({logs} [1m]))"


def pairs() -> list[Pair]:
    """`$id` stands for a trace id."""
    statuses, failures = count(f"{JSON} | json", "status"), count(f"{JSON} | json | status >= 500")
    errors, timeouts = count(f'{JSON} | json | level="error"'), count(f'{JSON} |= "timeout"')
    logfmt_statuses = count(f"{LOGFMT} | logfmt", "status")
    to_class = '"class", "${1}xx", "status", "(.).."'
    durations = f"{JSON} | json | unwrap duration_ms [1m]"
    unwrapped = '| json | line_format "{{.log}}" | json'
    return [
        Pair(
            "label_replace inside sum",
            f"sum by (class) (label_replace({statuses}, {to_class}))",
            f"sum by (class) (label_replace(count_over_time({JSON} | json [1m]), {to_class}))",
        ),
        Pair(
            "arithmetic inside sum", f"sum by (status) (rate({JSON} | json [1m])) * 60", f"sum by (status) (rate({JSON} | json [1m]) * 60)"
        ),
        Pair(
            "label_format for a group",
            f"sum by (class) (label_replace({statuses}, {to_class}))",
            count(JSON + " | json | label_format class=`{{ div .status 100 }}xx`", "class"),
        ),
        Pair("filter on a renamed label", failures, count(f"{JSON} | json | label_format code=status | code >= 500")),
        Pair(
            "filter on a formatted label", errors, count(JSON + ' | json | label_format severity=`{{ .level | upper }}` | severity="ERROR"')
        ),
        Pair(
            "filter on a formatted line",
            count(f'{JSON} | json | msg=~".*timeout.*"'),
            count(JSON + ' | json | line_format "{{.msg}}" |= "timeout"'),
        ),
        Pair(
            "unwrap of a formatted label",
            f"sum by (route) (sum_over_time({durations})) / 1000",
            f"sum by (route) (sum_over_time({JSON} | json | label_format s=`{{{{ divf .duration_ms 1000 }}}}` | unwrap s [1m]))",
        ),
        Pair("decolorize before a parser", logfmt_statuses, count(f"{LOGFMT} | decolorize | logfmt", "status")),
        Pair("decolorize before a filter", timeouts, count(f'{JSON} | decolorize |= "timeout"')),
        Pair("unpack before a parser", statuses, count(f"{JSON} | unpack | json", "status")),
        Pair('|~ ".+" before a parser', statuses, count(f'{JSON} |~ ".+" | json', "status")),
        Pair("empty search box", statuses, count(f'{JSON} |= "" |~ "(?i)" | json | route=~".*"', "status")),
        Pair(
            "search box before a parser", count(f'{JSON} |= "/api/" | json', "status"), count(f'{JSON} |~ "(?i)/api/.*s" | json', "status")
        ),
        Pair("array path", count(f"{JSON} | json zone", "zone"), count(f'{JSON} | json zone="tags[0]"', "zone")),
        Pair("id by json field", f'{JSON} |= "$id"', f'{JSON} | json | trace_id="$id"'),
        Pair("id by logfmt field", f'{LOGFMT} |= "$id"', f'{LOGFMT} | logfmt | trace_id="$id"'),
        Pair("ip() for an address", f'{JSON} |= "{RARE_ADDRESS}"', f'{JSON} |= ip("{RARE_ADDRESS}")'),
        Pair("Docker: group by inner field", statuses, count(f"{DOCKER} {unwrapped}", "status")),
        Pair("Docker: id by inner field", count(f'{DOCKER} |= "$id"'), count(f'{DOCKER} {unwrapped} | trace_id="$id"')),
        Pair("regexp for logfmt", logfmt_statuses, count(LOGFMT + r" | regexp `status=(?P<status>\d+)`", "status")),
        Pair("line regex for a field", failures, count(JSON + r' |~ `"status":5\d\d`')),
        Pair("or over two fields", failures, count(f'{JSON} | json | level="error" or status >= 500')),
        Pair("both parsers, as in Drilldown", statuses, count(f"{JSON} | json | logfmt | drop __error__, __error_details__", "status")),
        Pair("max around max_over_time", f"max_over_time({durations}) by (route)", f"max by (route) (max_over_time({durations}))"),
    ]


def event(r: Random, at: int, is_rare: bool) -> dict[str, Any]:
    status = r.choices((200, 201, 404, 500, 503), (900, 50, 35, 10, 5))[0]
    noun, zone = r.choice(NOUNS), r.choice(("eu-1a", "eu-1b", "eu-1c"))
    return {
        "time": datetime.fromtimestamp(at / SECOND, UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z"),
        "level": "error" if status >= 500 else "info",
        "msg": {500: "query failed", 503: "upstream timeout"}.get(status, "request completed"),
        "trace_id": r.randbytes(16).hex(),
        "user_id": f"u{r.randrange(5000)}",
        "client_ip": RARE_ADDRESS if is_rare else f"10.{r.randrange(4)}.{r.randrange(30)}.{r.randrange(250)}",
        "method": "POST" if status == 201 else "GET",
        "route": f"/api/{noun}s/:id",
        "status": status,
        "duration_ms": int(r.lognormvariate(3.4, 1.3)),
        "bytes": int(r.lognormvariate(7.5, 1.5)),
        "zone": zone,
        "tags": [zone, "web"],
    }


def formats(fields: dict[str, Any]) -> dict[str, str]:
    line = json.dumps(fields, separators=(",", ":"))
    return {
        "json": line,
        "logfmt": " ".join(f'{key}="{value}"' if key == "msg" else f"{key}={value}" for key, value in fields.items() if key != "tags"),
        "docker": json.dumps({"log": line + "\n", "stream": "stdout", "time": fields["time"]}, separators=(",", ":")),
    }


class Server(Sigyn):
    def __init__(self, program: Path, work: Path) -> None:
        super().__init__(program, work, {"query": {"parts_cache": "0B"}})
        self.end = int(time.time()) // STEP * STEP

    def load(self, megabytes: float) -> tuple[int, list[str]]:
        """Pushes and flushes the last hour. Returns the bytes of its lines, and an id for each run."""
        r, total, size, ids = Random(1), int(megabytes * 1e6 / EVENT_BYTES), 0, []
        for first in range(0, total, EVENTS_PER_PUSH):
            streams: dict[tuple[str, int], list[tuple[str, str]]] = {}
            for number in range(first, min(total, first + EVENTS_PER_PUSH)):
                at = (self.end - HOUR) * SECOND + (2 * number + 1) * HOUR * SECOND // (2 * total)
                is_rare = number % (total // RUNS) == total // RUNS // 2
                fields = event(r, at, is_rare)
                ids += [fields["trace_id"]] * is_rare
                for name, line in formats(fields).items():
                    streams.setdefault((name, number % PODS), []).append((str(at), line))
                    size += len(line)
            body = [{"stream": {"format": name, "pod": f"web-{pod}"}, "values": values} for (name, pod), values in streams.items()]
            self.push(json.dumps({"streams": body}).encode(), JSON_BODY)
        self.settle(seconds=2, cpu_max=0.02)
        return size, ids

    def path(self, query: str) -> str:
        start = self.end - HOUR + (0 if query.startswith("{") else STEP)
        return "/loki/api/v1/query_range?" + urlencode({"query": query, "start": start * SECOND, "end": self.end * SECOND, "step": STEP})

    def ask(self, query: str) -> tuple[float, Answer]:
        cost, response = self.metered(self.path(query))
        result = json.loads(response.checked("the query"))["data"]["result"]
        if query.startswith("{"):
            return cost, {(row[1], int(row[0])): 1 for stream in result for row in stream["values"]}
        return cost, {(str(sorted(series["metric"].items())), int(at)): float(value) for series in result for at, value in series["values"]}

    def measure(self, query: str, ids: list[str]) -> tuple[float, list[Answer]]:
        costs, answers = zip(*(self.ask(query.replace("$id", one)) for one in ids[:RUNS]))
        return min(costs[1:]), list(answers)

    def plan(self, query: str) -> str:
        return "\n".join(json.loads(self.call(self.path(query), headers={"X-Sigyn-Explain": "1"}))["plan"])


def are_equal(one: Answer, other: Answer) -> bool:
    return one.keys() == other.keys() and all(math.isclose(value, other[key], rel_tol=1e-9) for key, value in one.items())


def compare(server: Server, pair: Pair, ids: list[str]) -> tuple[float, bool]:
    """Prints a row. Returns the ratio, and whether the answers agree."""
    try:
        (plain, expected), (other, answers) = server.measure(pair.plain, ids), server.measure(pair.other, ids)
    except ServerError as error:
        print(f"{pair.name:32}{error}", flush=True)
        return 0, False
    ratio = other / max(plain, TRIFLE_MS)
    fault = "EMPTY" if not all(expected) else "" if all(map(are_equal, expected, answers)) else "DIFFERS"
    print(f"{pair.name:32}{plain:9.1f}{other:9.1f}{ratio:8.1f}  {fault or ('cliff' if ratio > RATIO_MAX else '')}".rstrip(), flush=True)
    return ratio, not fault


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("sigyn", type=sigyn_in, metavar="BINARIES")
    parser.add_argument("--megabytes", type=positive_size, default=100)
    parser.add_argument("--only", type=lambda text: text.split(","), default=[""])
    parser.add_argument("--explain", action="store_true", help="print the query and the plan of each second spelling")
    options = parser.parse_args()
    chosen = [pair for pair in pairs() if any(word in pair.name for word in options.only)]
    if not chosen:
        parser.error("--only matches no pair")
    results = []
    with tempfile.TemporaryDirectory(prefix="cliffs-") as work, (server := Server(options.sigyn, Path(work))).running():
        size, ids = server.load(options.megabytes)
        print(f"{f'{size / 1e6:.0f} MB; CPU ms':32}{'plain':>9}{'other':>9}{'ratio':>8}")
        for pair in chosen:
            results.append(compare(server, pair, ids))
            if options.explain and results[-1][1]:
                print(pair.other, server.plan(pair.other.replace("$id", ids[0])), sep="\n")
    ratios, wrong = [ratio for ratio, _ in results], sum(not agrees for _, agrees in results)
    cliffs = sum(ratio > RATIO_MAX for ratio in ratios)
    print(f"worst ratio {max(ratios):.1f}; {cliffs} of {len(results)} exceed {RATIO_MAX}x; {wrong} differ or fail")
    return 1 if cliffs or wrong else 0


if __name__ == "__main__":
    sys.exit(main())
