"""Nothing is installed. A test that lacks something is skipped with the remedy, or fails in CI."""

import os
import sys
from pathlib import Path

import pytest

from harness import installed
from server_process import ROOT

# The folders whose modules import large packages, with the arguments of scripts/setup/venv.
REQUIREMENTS = {"agents": ["all"], "aws_stack": ["all"], "otlp_grpc": ["all"], "web": []}
IS_IN_VENV = Path(sys.prefix).resolve() == Path(ROOT, ".venv").resolve()
USE_VENV = "run `scripts/setup/all-tests`, and use `.venv/bin/pytest`"


def pytest_addoption(parser):
    parser.addoption(
        "--no-skips",
        action="store_true",
        default=bool(os.environ.get("CI")),
        help="fail a test that would be skipped (the default if CI is set)",
    )


def pytest_configure():
    os.environ["SIGYN_INSTALL"] = "0"


class ModuleWithRequirements(pytest.Module):
    def collect(self):
        folder = self.path.parent.name
        if folder in REQUIREMENTS:
            if not IS_IN_VENV:
                pytest.skip(f"needs the packages of .venv: {USE_VENV}")
            installed("setup/venv", *REQUIREMENTS[folder])
        try:
            return super().collect()
        except self.CollectError as error:
            if IS_IN_VENV or not isinstance(error.__cause__, ModuleNotFoundError):
                raise
            remedy = "run `pip install -r scripts/setup/requirements.txt`"
            pytest.skip(f"needs the module {error.__cause__.name}: {remedy}, or {USE_VENV}")


def pytest_pycollect_makemodule(module_path, parent):
    return ModuleWithRequirements.from_parent(parent, path=module_path)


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
