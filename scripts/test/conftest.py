"""Options and rules for all tests: nothing is installed, and a skipped test says what it lacks."""

import os
import unittest

import pytest

from harness import installed
from node import BINARIES

# The packages that a folder's modules import, beyond those of requirements.txt.
REQUIREMENTS = {
    "agents": "requirements-mcp.txt",
    "aws_stack": "requirements-servers.txt",
    "otlp_grpc": "requirements-grpc.txt",
    "web": "requirements-web.txt",
}


def pytest_addoption(parser):
    parser.addoption("--no-skips", action="store_true", help="fail a test that would be skipped")
    parser.addoption("--page", help="serve the web UI from this directory, without a build")
    parser.addoption("--pictures", action="store_true", help="save screenshots of the web UI")


def pytest_configure():
    os.environ["SIGYN_INSTALL"] = "0"
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    # All servers are on loopback.
    os.environ["no_proxy"] = "*"
    # gRPC's fork handlers would write to the stderr of the programs under test.
    os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "0"


def pytest_sessionstart():
    if not (BINARIES / "sigyn").exists():
        raise pytest.UsageError(
            f"cannot find {BINARIES}/sigyn: run `make build`, or set SIGYN_BINARIES"
        )


class ModuleWithRequirements(pytest.Module):
    def collect(self):
        installed("setup/venv", ".venv", REQUIREMENTS[self.path.parent.name])
        return super().collect()


def pytest_pycollect_makemodule(module_path, parent):
    if module_path.parent.name in REQUIREMENTS:
        return ModuleWithRequirements.from_parent(parent, path=module_path)
    return None


def has_class_fixture(test_class):
    set_up = getattr(test_class, "setUpClass", unittest.TestCase.setUpClass)
    return set_up.__func__ is not unittest.TestCase.setUpClass.__func__


def pytest_itemcollected(item):
    if item.path.parent.name == "shipping" and not item.get_closest_marker("outside"):
        item.add_marker("core")
    if has_class_fixture(item.cls):
        item.add_marker(pytest.mark.xdist_group(item.cls.__name__))


def fail_if_skipped(report, config):
    is_skipped = report.skipped and not hasattr(report, "wasxfail")
    if is_skipped and config.getoption("--no-skips"):
        _, _, reason = report.longrepr
        report.outcome = "failed"
        report.longrepr = reason
    return report


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item):
    report = yield
    return fail_if_skipped(report, item.config)


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_make_collect_report(collector):
    report = yield
    return fail_if_skipped(report, collector.config)
