"""What the shipped rule for new errors costs on a company's week of logs.

  python -m week.new_errors BINARIES [--gigabytes 3] [--keep DIR]

Evaluates the rule's query for each of the week's last 30 minutes, and reads the server's CPU time. --keep leaves the store in a
directory for the next run. Exit status 1: a request failed.
"""

from __future__ import annotations

import argparse
import json
import statistics
import tempfile
import time
from pathlib import Path
from urllib.parse import urlencode

from log_stores import PROTOBUF_BODY, Sigyn, sigyn_in
from week.loading import SIGYN_CONFIG
from week.logs import HOUR, SECOND
from week.truth import Truth, Week

RULES = Path(__file__).resolve().parents[3] / "config/rules/errors.yaml"
INTERVAL, EVALUATIONS = 60, 30
# The result cache keeps some results only from their second request on.
WARM_UP = 2


def fill(store: Sigyn, gigabytes: float) -> int:
    """Returns the end of the week, in seconds."""
    record = store.data.with_suffix(".end")
    if not record.exists():
        end = int(time.time()) // HOUR * HOUR
        for body in Week([Truth("1h", end - HOUR, end, 60)]).generate(gigabytes, 1):
            store.push(body, PROTOBUF_BODY)
        store.settle()
        record.write_text(str(end))
    return int(record.read_text())


def evaluate(store: Sigyn, query: str, at: int) -> tuple[float, int]:
    """Returns CPU seconds and the number of lines that were evaluated."""
    cost, response = store.metered("/loki/api/v1/query?" + urlencode({"query": query, "time": at * SECOND}))
    data = json.loads(response.checked("the rule's query"))["data"]
    return cost / 1000, data["stats"]["summary"]["totalPostFilterLines"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("sigyn", type=sigyn_in, metavar="BINARIES")
    parser.add_argument("--gigabytes", type=float, default=3)
    parser.add_argument("--keep", type=Path)
    options = parser.parse_args()
    query = RULES.read_text().split("expr: |\n")[1].split("keep_firing_for")[0]
    with tempfile.TemporaryDirectory() as temporary:
        work = options.keep or Path(temporary)
        work.mkdir(parents=True, exist_ok=True)
        store = Sigyn(options.sigyn, work, SIGYN_CONFIG)
        with store.running():
            end = fill(store, options.gigabytes)
            costs = [evaluate(store, query, end - left * INTERVAL) for left in reversed(range(EVALUATIONS))]
    for number, (seconds, lines) in enumerate(costs[:WARM_UP], 1):
        print(f"evaluation {number}: {seconds:.3f} CPU s, {lines} lines")
    seconds, lines = (statistics.mean(column) for column in zip(*costs[WARM_UP:], strict=True))
    print(f"later ones, mean: {seconds:.3f} CPU s, {lines:.0f} lines: {seconds / INTERVAL:.2%} of a core")


if __name__ == "__main__":
    main()
