"""What erasure, redaction and ingest rules with `after` cost on a company's week of logs.

  python -m week.rewrites BINARIES [--gigabytes 3] [--only disk|bucket]

Each case starts a server on a copy of the week. Its CPU time and bucket requests include the start and the new error indexes.
A rule is applied to all seven days, and compared with their ingestion. Exit status 1: a case has left lines unchanged.
"""

import argparse
import json
import shutil
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path
from typing import NamedTuple

from client import DAY, LOKI, SECOND, SIGYN, Client
from fake_aws import FakeAWS
from log_stores import PROTOBUF_BODY, WAIT_SECONDS, Sigyn, positive_size, sigyn_in
from node import variables_of
from server_process import LOOPBACK, wait_for
from week.loading import COMPACT_NOW, SIGYN_CONFIG
from week.logs import HOUR
from week.truth import Truth, Week

ALL = '{service_name=~".+"}'
DEBUG = ALL + ' | detected_level="debug"'
ADDRESS = r"\b\d+\.\d+\.\d+\.\d+\b"
ABSENT_ID, CLOSE_ID, SPREAD_ID = "9f3c2b7a51d04e66", "5be1d09c7a3f4e21", "c47a90e3b15d4f82"
SETTINGS = {
    "deletes.cancel_period": "0s",
    "retention.grace_period": "0s",
    "storage.maintenance_interval": "1s",
    "limits.reject_old_samples": "false",
}
BUCKET = {
    "storage.store": "s3://logs/week",
    "s3.region": "us-east-1",
    "s3.orphan_grace": "3s",
    "limits.query_timeout": "2s",
}


class Case(NamedTuple):
    title: str
    query: str  # finds nothing afterwards; it is deleted unless there is a text or a rule
    text: str = ""
    rule: dict[str, object] | None = None


class Cost(NamedTuple):
    cpu: float
    requests: int


CASES = [
    Case("full rewrite: erase lines of every block", ALL + ' |= "77"'),
    Case("erase an absent ID", f'{ALL} |= "{ABSENT_ID}"'),
    Case("erase 10 lines of one minute", f'{ALL} |= "{CLOSE_ID}"'),
    Case("mask 10 lines of one minute", f'{ALL} |= "{CLOSE_ID}"', CLOSE_ID),
    Case("erase 10 lines of 5 days", f'{ALL} |= "{SPREAD_ID}"'),
    Case("rule: drop debug lines", DEBUG, rule={"action": "drop", "selector": DEBUG}),
    Case(
        "rule: mask IP addresses",
        f"{ALL} |~ `{ADDRESS}`",
        rule={"action": "redact", "expression": ADDRESS},
    ),
]


def ingest(store: Sigyn, cloud: FakeAWS, gigabytes: float) -> Cost:
    end = int(time.time()) // HOUR * HOUR
    times = {
        CLOSE_ID: [end * SECOND - 3 * DAY + n * SECOND for n in range(10)],
        SPREAD_ID: [end * SECOND - DAY - n * DAY // 2 for n in range(10)],
    }
    with store.running():
        lines = [
            (at, {"service_name": "shop"}, f"order paid customer={name}")
            for name in times
            for at in times[name]
        ]
        Client(store.url).push(lines).checked("the push")
        for body in Week([Truth("1h", end - HOUR, end, 60)]).generate(gigabytes, 1):
            store.push(body, PROTOBUF_BODY)
        store.settle(seconds=2)
    cpu = store.cpu_at_exit
    store.config = COMPACT_NOW
    with store.running():
        store.settle()
    return Cost(cpu + store.cpu_at_exit, len(cloud.requests))


def measure(case: Case, store: Sigyn, cloud: FakeAWS) -> Cost:
    overrides = store.data.with_suffix(".overrides")
    rules = [case.rule | {"name": "rule", "after": "1s"}] if case.rule else []
    overrides.write_text(json.dumps({"defaults": {"ingest_rules": rules}}))
    store.environment |= variables_of({"limits.per_tenant_override_config": overrides})
    cloud.requests.clear()
    with store.running():
        client = Client(store.url)
        client.timeout = WAIT_SECONDS
        if case.text:
            client.send(
                "POST", SIGYN + "redact", selector=ALL, text=case.text, start=0, end=time.time_ns()
            ).checked(case.title)
        elif not case.rule:
            client.send(
                "POST", SIGYN + "delete", query=case.query, start=0, end=time.time_ns()
            ).checked(case.title)
        is_done = wait_for(
            lambda: all(
                request["status"] == "processed" for request in client.get(LOKI + "delete")
            ),
            WAIT_SECONDS,
            1,
        )
        store.settle(seconds=5 if case.rule else 2)
        cost = Cost(store.cpu(), len(cloud.requests))
        if (
            not is_done
            or client.get(SIGYN + "delete/count", query=case.query, start=0, end=time.time_ns())[
                "lines"
            ]
        ):
            sys.exit(f"{case.title}: lines are left")
    return cost


def report(title: str, cost: Cost, base: Cost, base_name: str) -> None:
    requests = (
        f", {cost.requests} requests ({cost.requests / base.requests:.0%})" if base.requests else ""
    )
    print(
        f"{title:42} {cost.cpu:7.2f} CPU s ({cost.cpu / base.cpu:.0%} of {base_name}){requests}",
        flush=True,
    )


def run(program: Path, place: str, gigabytes: float) -> None:
    with tempfile.TemporaryDirectory() as temporary, closing(FakeAWS(LOOPBACK)) as cloud:
        store = Sigyn(program, Path(temporary), SIGYN_CONFIG)
        store.environment = variables_of(SETTINGS)
        if place == "bucket":
            store.environment |= variables_of(BUCKET | {"s3.endpoint": cloud.endpoint})
            store.environment |= {"AWS_ACCESS_KEY_ID": "bench", "AWS_SECRET_ACCESS_KEY": "secret"}
        ingestion = ingest(store, cloud, gigabytes)
        report(f"{place}: ingestion", ingestion, ingestion, "ingestion")
        original = shutil.copytree(
            store.data, Path(temporary, "original"), ignore=shutil.ignore_patterns("cache")
        )
        objects = dict(cloud.objects)
        costs = []
        for case in CASES:
            store.clear()
            shutil.copytree(original, store.data)
            cloud.objects = dict(objects)
            costs.append(measure(case, store, cloud))
            if case.rule:
                report(case.title, costs[-1], ingestion, "ingestion")
            else:
                report(case.title, costs[-1], costs[0], "a full rewrite")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("sigyn", type=sigyn_in, metavar="BINARIES")
    parser.add_argument("--gigabytes", type=positive_size, default=3)
    parser.add_argument("--only", choices=("disk", "bucket"))
    options = parser.parse_args()
    for place in [options.only] if options.only else ["disk", "bucket"]:
        run(options.sigyn, place, options.gigabytes)


if __name__ == "__main__":
    main()
