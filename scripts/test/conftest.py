"""The environment of all tests, and the fixtures that several folders use."""

import json
import os

import pytest

from accidents import shim
from accidents.member import Program
from harness import installed
from node import BINARIES
from outside_stores import outside_stores
from parameters import is_set


def pytest_addoption(parser):
    parser.addoption("--page", help="serve the web UI from this directory, without a build")
    parser.addoption("--pictures", action="store_true", help="save screenshots of the web UI")
    parser.addoption(
        "--latency", type=int, help="delay each response to the browser, in milliseconds"
    )


def pytest_configure():
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    # All servers are on loopback.
    os.environ["no_proxy"] = "*"
    # gRPC's fork handlers would write to the stderr of the programs under test.
    os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "0"


@pytest.fixture(scope="session")
def program(tmp_path_factory):
    """The server, with the library that controls its clock and disk."""
    installed("setup/system-packages", "accidents")
    return Program(BINARIES / "sigyn", shim.build(tmp_path_factory.mktemp("shim")))


@pytest.fixture
def bucket(monkeypatch):
    """A SeaweedFS for `configured_node` and `cluster_node`, and with TABLE=1 a table in moto."""
    with outside_stores(has_table=is_set("TABLE")) as variables:
        for name, value in variables.items():
            monkeypatch.setenv(name, value)
        yield


@pytest.fixture
def gather(request, tmp_path_factory):
    """Lets the last case of a parametrized test check what all cases have covered together.

    `gather(values, cases)` returns the values of all cases, or None while one is missing.
    """
    base = tmp_path_factory.getbasetemp()
    is_worker = hasattr(request.config, "workerinput")
    directory = (base.parent if is_worker else base) / f"gathered-{request.node.originalname}"
    directory.mkdir(exist_ok=True)

    def add(values, cases):
        temporary = directory / f"{request.node.callspec.id}.new"
        temporary.write_text(json.dumps(list(values)))
        temporary.rename(temporary.with_suffix(".json"))
        paths = list(directory.glob("*.json"))
        if len(paths) < cases:
            return None
        return [value for path in paths for value in json.loads(path.read_text())]

    return add
