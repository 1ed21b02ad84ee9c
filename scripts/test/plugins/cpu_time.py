"""Makes garbage collection rare, and with --durations lists the files that used the most CPU time.

On a busy machine, a test's duration says little about its cost.
"""

import gc
import os
from collections import Counter

import pytest

seconds_by_file = Counter()


def cpu_seconds():
    """Returns the time of this process and of its children that have ended."""
    return sum(os.times()[:4])


last_seconds = cpu_seconds()


def pytest_configure():
    # Imports and generated logs create millions of objects, but hardly any cycles.
    gc.set_threshold(100_000)


def pytest_collection_finish():
    global last_seconds
    gc.freeze()
    last_seconds = cpu_seconds()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    global last_seconds
    report = yield
    now = cpu_seconds()
    # xdist sends a report's attributes to the main process.
    report.cpu_seconds = now - last_seconds
    last_seconds = now
    return report


def pytest_runtest_logreport(report):
    seconds_by_file[report.location[0]] += getattr(report, "cpu_seconds", 0)


def pytest_terminal_summary(terminalreporter, config):
    if count := config.getoption("--durations"):
        terminalreporter.section("files with the most CPU time")
        for path, seconds in seconds_by_file.most_common(count):
            terminalreporter.line(f"{seconds:7.1f}s {path}")
