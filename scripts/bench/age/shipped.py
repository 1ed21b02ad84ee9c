"""The shipped rules and dashboards, and logs for those that read AWS's."""

import functools
import json
import re
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from random import Random
from urllib.parse import urlencode

from log_stores import JSON_BODY, Sigyn, Store
from server_process import ROOT, until

RULES = Path(ROOT, "config/rules")
PANEL_SECONDS, STEP_SECONDS = 3600, 60
# What Grafana fills in for the last hour, with nothing chosen or typed.
VARIABLES = {
    "__auto": f"{STEP_SECONDS}s",
    "__range": f"{PANEL_SECONDS}s",
    "search": "",
    "path": ".*",
    "level": ".*",
}
VARIABLE = re.compile(r"\$\{([a-z_]+):raw\}|\$(__\w+|service|level|lb|distribution)\b")


def rule_directory(work: Path, source: Path = RULES) -> Path:
    return Path(
        shutil.copytree(source, work / "rules", ignore=shutil.ignore_patterns("*.test.yaml"))
    )


def loaded_rules(store: Store) -> dict[str, dict[str, str]]:
    """By group and rule."""
    groups = json.loads(store.call("/prometheus/api/v1/rules"))["data"]["groups"]
    return {f"{group['name']}/{rule['name']}": rule for group in groups for rule in group["rules"]}


@functools.cache
def rule_queries(program: Path) -> dict[str, str]:
    """As a server reads them from the files."""
    with tempfile.TemporaryDirectory() as temporary:
        store = Sigyn(
            program, Path(temporary), {"ruler": {"directory": str(rule_directory(Path(temporary)))}}
        )
        with store.running():
            until(lambda: loaded_rules(store), "the rules are loaded")
            return {name: rule["query"] for name, rule in loaded_rules(store).items()}


def panel_requests(now: int, pattern: str = "*") -> Iterator[str]:
    """Returns the paths of one refresh of the dashboards. Panels on Prometheus and CloudWatch do not query Sigyn."""
    end = now // STEP_SECONDS * STEP_SECONDS
    for path in sorted(Path(ROOT, "dashboards").glob(pattern + ".json")):
        panels = [
            panel
            for panel in json.loads(path.read_text())["panels"]
            if panel.get("datasource", {}).get("type") == "loki"
        ]
        for target in (target for panel in panels for target in panel.get("targets", [])):
            query = VARIABLE.sub(
                lambda found: VARIABLES.get(found[1] or found[2], ".+"), target["expr"]
            )
            if target["queryType"] == "instant":
                yield "/loki/api/v1/query?" + urlencode({"query": query, "time": now})
            else:
                steps = {"start": end - PANEL_SECONDS, "end": end, "step": STEP_SECONDS}
                yield "/loki/api/v1/query_range?" + urlencode({"query": query} | steps)


def push_aws_logs(store: Store, start: int, end: int, random: Random) -> None:
    """One request a second, with the metadata that logship gives it."""
    streams = []
    for labels in (
        {"job": "aws_alb", "lb": "shop"},
        {"job": "aws_cloudfront", "distribution": "shop"},
    ):
        values = []
        for second in range(start, end):
            status, path = (
                random.choices(["200", "404", "502"], [97, 2, 1])[0],
                f"/orders/{random.randrange(40)}",
            )
            seconds, size = f"{random.expovariate(9):.3f}", str(random.randrange(9000))
            metadata = {
                "status": status,
                "target_status": status,
                "path": path,
                "result_type": random.choice(["Hit", "Miss"]),
            }
            metadata |= {
                "target_s": seconds,
                "time_taken": seconds,
                "bytes": size,
                "bytes_in": size,
                "bytes_out": size,
            }
            values.append([f"{second}000000000", f"GET {path} {status} {size} {seconds}", metadata])
        streams.append({"stream": labels | {"service_name": labels["job"]}, "values": values})
    store.push(json.dumps({"streams": streams}).encode(), JSON_BODY)
