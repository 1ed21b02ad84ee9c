"""Measures the CPU of ingest without ingest rules, and with a rule that redacts all presets.

The corpus is the standard benchmark's, and a line with a secret for every 200 of its lines. With --baseline, an earlier build is measured
too. Exits 1 if the presets cost too much.
"""

import argparse
import json
import random
import re
import string
import sys
import tempfile
from pathlib import Path

from corpus import Parameters
from log_stores import JSON_BODY, Sigyn, sigyn_in
from suite import ingest
from suite.dataset import Dataset

OVERRIDES = {"defaults": {"ingest_rules": [{"name": "all", "action": "redact", "presets": "all"}]}}
PRESETS_RATIO_MAX = 1.5
LINES_PER_SECRET = 200
LINES_PER_PUSH = 2000
# At least one line for each preset. A random text replaces the @@.
SECRET_LINES = (
    'level=info msg="paid with 4111 1111 1111 1111" order=@@',
    'level=info msg="receipt sent" to=@@.lee@example.com',
    "> GET /orders HTTP/1.1 Authorization: Bearer @@",
    'level=debug msg="verified eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.@@"',
    "aws configure set aws_secret_access_key @@",
    'level=error msg="cannot connect to postgres://shop:@@@db/shop"',
    '{"level":"debug","msg":"request","body":{"user":"ann","password":"@@"},"headers":{"cookie":"sid=@@"}}',
    "starting with PORT=8080 DB_PASSWORD=@@ LANG=C",
    '{"level":"warn","msg":"cannot parse -----BEGIN PRIVATE KEY-----\\n@@\\n@@\\n-----END PRIVATE KEY-----"}',
    "remote: invalid credentials for ghp_@@",
)


def secret_pushes(dataset: Dataset) -> tuple[list[bytes], int]:
    """Returns JSON push bodies with a secret in every line, and the number of lines."""
    generator = random.Random(1)
    values = []
    for index in range(dataset.manifest["lines"] // LINES_PER_SECRET):
        secret = "".join(generator.choices(string.ascii_letters + string.digits, k=40))
        values.append([str(dataset.manifest["start"] + index), SECRET_LINES[index % len(SECRET_LINES)].replace("@@", secret)])
    batches = [values[start : start + LINES_PER_PUSH] for start in range(0, len(values), LINES_PER_PUSH)]
    return [json.dumps({"streams": [{"stream": {"job": "secrets"}, "values": batch}]}).encode() for batch in batches], len(values)


def redacted_lines(server: Sigyn) -> float:
    counter = re.search(r"(?m)^sigyn_ingest_rule_lines_total\S* (\S+)", server.call("/metrics").decode())
    return float(counter[1]) if counter else 0.0


def measure(program: Path, settings: dict[str, str], dataset: Dataset, work: Path) -> tuple[float, float, float]:
    """Returns the CPU seconds per GB until the last acknowledgement and until the flush, and the fraction of redacted lines."""
    bodies, secret_count = secret_pushes(dataset)
    server = Sigyn(program, work)
    server.environment = settings
    server.clear()
    with server.running():
        before = server.cpu()
        for body in bodies:
            server.push(body, JSON_BODY)
        if (found := redacted_lines(server)) != (secret_count if settings else 0):
            sys.exit(f"{found:.0f} of {secret_count} lines with a secret were redacted")
        pushed = ingest.push(server, dataset, ingest.PROTOBUF, connections=2)
        if pushed["errors"]:
            sys.exit(f"a push failed: {pushed['first_error']}")
        acknowledged = server.cpu() - before
        server.flush()
        flushed = server.cpu() - before
        redacted = redacted_lines(server)
    gigabytes = pushed["raw"] / 1e9
    return acknowledged / gigabytes, flushed / gigabytes, redacted / (pushed["entries"] + secret_count)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binaries", type=sigyn_in, required=True, dest="sigyn")
    parser.add_argument("--baseline", type=sigyn_in, help="the programs of an earlier build")
    parser.add_argument("--megabytes", type=int, default=300)
    parser.add_argument("--runs", type=int, default=3, help="the fastest counts")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        work = Path(directory)
        dataset = Dataset.prepare(work / "corpus", Parameters(size=arguments.megabytes * 10**6))
        (work / "overrides.yaml").write_text(json.dumps(OVERRIDES))
        setups: dict[str, tuple[Path, dict[str, str]]] = {
            "no rules": (arguments.sigyn, {}),
            "all presets": (arguments.sigyn, {"SIGYN_LIMITS_PER_TENANT_OVERRIDE_CONFIG": str(work / "overrides.yaml")}),
        }
        if arguments.baseline:
            setups["baseline"] = (arguments.baseline, {})
        # Alternating, so that other load affects all alike.
        runs = [{name: measure(*setup, dataset, work) for name, setup in setups.items()} for _ in range(arguments.runs)]
    best = {name: min((run[name] for run in runs), key=lambda figures: figures[1]) for name in setups}
    for name, (acknowledged, flushed, redacted) in best.items():
        print(
            f"{name}: {flushed:.2f} CPU s/GB ({flushed / best['no rules'][1]:.2f}x), "
            f"{acknowledged:.2f} until acknowledged, {redacted:.1%} of lines redacted"
        )
    return int(best["all presets"][1] > PRESETS_RATIO_MAX * best["no rules"][1])


if __name__ == "__main__":
    sys.exit(main())
