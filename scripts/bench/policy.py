"""Measures what a stream policy and the audit log add to the CPU of the standard benchmark's queries.

Two servers have the same store. One has no credentials; the other has the audit log and a policy that must test every stream and allows
them all, so that both do the same work otherwise. Exits 1 if their results differ.
"""

import argparse
import hashlib
import json
import shutil
import sys
import tempfile
from pathlib import Path

from corpus import Parameters
from log_stores import Sigyn, sigyn_in
from server_process import Connection
from suite import ingest, queries
from suite.dataset import Dataset
from suite.protocol import loki_path

TOKEN = "token-of-the-benchmark"
SELECTORS = ['{env="prod"}', '{env=~"stag.*", secret!="true"}']


def run(server: Sigyn, paths: list[str]) -> list[object]:
    """Returns the results without their statistics."""
    with Connection(server.url) as connection:
        bodies = [connection.request("GET", path, None, {"Authorization": f"Bearer {TOKEN}"}).checked(path) for path in paths]
    results = [json.loads(body).get("data") for body in bodies]
    return [data["result"] if isinstance(data, dict) else data for data in results]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binaries", type=sigyn_in, required=True, dest="sigyn")
    parser.add_argument("--megabytes", type=int, default=300)
    parser.add_argument("--runs", type=int, default=20, help="warm runs of all queries")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        work = Path(directory)
        dataset = Dataset.prepare(work / "corpus", Parameters(size=arguments.megabytes * 10**6))
        plain, policy = [Sigyn(arguments.sigyn, work, name=name) for name in ("plain", "policy")]
        with plain.running():
            if (pushed := ingest.push(plain, dataset, ingest.PROTOBUF, connections=2))["errors"]:
                sys.exit(f"a push failed: {pushed['first_error']}")
            plain.flush()
        shutil.copytree(plain.data, policy.data)
        credential = {
            "token": "reader",
            "token_sha256": hashlib.sha256(TOKEN.encode()).hexdigest(),
            "rights": ["read"],
            "selectors": SELECTORS,
        }
        (work / "credentials.yaml").write_text(json.dumps({"credentials": [credential]}))
        policy.environment["SIGYN_AUTH_CREDENTIALS_FILE"] = str(work / "credentials.yaml")
        paths = [loki_path(query) for query in queries.all_queries(dataset) + queries.dashboard(dataset)]
        with plain.running(), policy.running():
            for title, runs in (("first run", 1), ("warm runs", arguments.runs)):
                before = [server.cpu() for server in (plain, policy)]
                for _ in range(runs):
                    if run(plain, paths) != run(policy, paths):
                        print("the results differ", file=sys.stderr)
                        return 1
                without, with_policy = ((server.cpu() - start) / runs for server, start in zip((plain, policy), before))
                print(f"{title}: {without * 1000:.0f} ms, with the policy {with_policy * 1000:.0f} ms ({with_policy / without - 1:+.1%})")
    return 0


if __name__ == "__main__":
    sys.exit(main())
