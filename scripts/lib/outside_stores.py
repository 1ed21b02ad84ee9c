"""A bucket in SeaweedFS, which checks every signature, and a DynamoDB table in moto."""

import contextlib
import json
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from harness import installed
from server_process import (
    LOOPBACK,
    NO_INSTANCE_METADATA,
    ServerError,
    ServerProcess,
    free_port,
    isolated_environment,
    until,
)

ACCESS_KEY = "AKIDTEST"
SECRET_KEY = "SECRETTEST"
CREDENTIALS = {"AWS_ACCESS_KEY_ID": ACCESS_KEY, "AWS_SECRET_ACCESS_KEY": SECRET_KEY}
# These run in the virtual environment, since the caller may lack boto3.
CREATE_BUCKET = """
import boto3, sys
boto3.client("s3", "us-east-1", endpoint_url=sys.argv[1]).create_bucket(Bucket="sigyn")
"""
CREATE_TABLE = """
import boto3, sys
keys = {"cluster": "HASH", "key": "RANGE"}
boto3.client("dynamodb", "us-east-1", endpoint_url=sys.argv[1]).create_table(
    TableName="sigyn",
    BillingMode="PAY_PER_REQUEST",
    KeySchema=[{"AttributeName": name, "KeyType": kind} for name, kind in keys.items()],
    AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in keys],
)
"""


@contextlib.contextmanager
def outside_stores(has_table: bool = False) -> Iterator[dict[str, str]]:
    """Yields the variables that lead to the stores. Servers and data are gone afterwards.

    Each user takes a prefix of its own below SIGYN_TEST_STORE and SIGYN_TEST_TABLE.
    """
    programs = installed("setup/venv", "all")
    variables = CREDENTIALS | NO_INSTANCE_METADATA
    with contextlib.ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="sigyn-s3-")))
        seaweed = _launch_seaweed(programs, directory)
        stack.callback(seaweed.stop, kill=True)
        _create(programs, seaweed, CREATE_BUCKET)
        variables["SIGYN_S3_ENDPOINT"] = seaweed.url
        variables["SIGYN_TEST_STORE"] = "s3://sigyn"
        if has_table:
            moto = _launch_moto(programs, directory)
            stack.callback(moto.stop, kill=True)
            _create(programs, moto, CREATE_TABLE)
            variables["SIGYN_CATALOG_ENDPOINT"] = moto.url
            variables["SIGYN_TEST_TABLE"] = "dynamodb://sigyn"
        yield variables


def _launch_seaweed(programs: Path, directory: Path) -> ServerProcess:
    identity = {
        "name": "test",
        "credentials": [{"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}],
        "actions": ["Admin", "Read", "Write", "List", "Tagging"],
    }
    config = directory / "s3.json"
    config.write_text(json.dumps({"identities": [identity]}))
    command = [f"{programs}/weed", "server", f"-dir={directory}"]
    command += [f"-ip={LOOPBACK}", f"-ip.bind={LOOPBACK}", "-master.telemetry=false"]
    command += ["-master.volumeSizeLimitMB=256", "-volume.max=0"]
    command += ["-s3", f"-s3.config={config}", "-s3.port.iceberg=0", "-s3.port.lance=0"]
    ports = {part: free_port() for part in ("master", "volume", "filer", "s3")}
    for part, port in ports.items():
        command += [f"-{part}.port={port}", f"-{part}.port.grpc={free_port()}"]
    return ServerProcess(command, f"http://{LOOPBACK}:{ports['s3']}", directory / "seaweed.log")


def _launch_moto(programs: Path, directory: Path) -> ServerProcess:
    port = free_port()
    script = Path(__file__).with_name("moto_server.py")
    command = [f"{programs}/python3", str(script), str(port)]
    return ServerProcess(command, f"http://{LOOPBACK}:{port}", directory / "moto.log")


def _create(programs: Path, server: ServerProcess, script: str) -> None:
    """Repeats the script until the server is ready for it."""
    command = [f"{programs}/python3", "-c", script, server.url]
    environment = isolated_environment(server.log.parent) | CREDENTIALS

    def attempt() -> bool | str:
        if server.process.poll() is not None:
            raise ServerError(f"{server.log.stem} has exited: {server.log.read_text()[-2000:]}")
        result = subprocess.run(command, env=environment, capture_output=True, text=True)
        return result.returncode == 0 or result.stderr[-900:]

    until(attempt, f"{server.log.stem} has created the store", equals=True)
