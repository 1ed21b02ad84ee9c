"""The fixture `web`, which every function with `@test` in this directory takes."""

import contextlib
import os
from pathlib import Path

import pytest

from harness import installed
from node import BINARIES, work_directory

# A program, which runs in an environment of its own.
collect_ignore = ["provider.py"]

CORE_MODULES = {"access", "accounts", "errors", "plain", "reading", "routes", "strangers"}
# They need WebKit or nginx.
MODULES_WITH_PACKAGES = {"proxies", "sending", "sending_aws", "signing_on", "webkit"}
WEB = pytest.StashKey()


def pytest_itemcollected(item):
    item.add_marker("web")
    is_core = item.path.stem in CORE_MODULES
    # One worker would need longer for all modules than the others for the remaining tests.
    is_first_half = is_core or item.path.stem < "f"
    item.add_marker(pytest.mark.xdist_group("web" if is_first_half else "web-rest"))
    if is_core:
        item.add_marker("core")


@contextlib.contextmanager
def started_web(pytestconfig):
    # Imported late, so that the other tests run without Playwright.
    from browser import Web
    from playwright.sync_api import sync_playwright

    installed("setup/system-packages", "web")
    page = pytestconfig.getoption("--page")
    with sync_playwright() as playwright:
        web = Web(
            playwright,
            BINARIES,
            work_directory("web-test" + os.environ.get("PYTEST_XDIST_WORKER", "")),
            page and Path(page).resolve(),
            pytestconfig.getoption("--pictures"),
            pytestconfig.getoption("--latency"),
        )
        yield web
        web.stop()


@pytest.fixture
def shared_web(request):
    """Ends with this directory: Playwright's event loop would break `asyncio.run` in later tests."""
    directory = request.node.getparent(pytest.Dir)
    if WEB not in directory.stash:
        cleanup = contextlib.ExitStack()
        directory.addfinalizer(cleanup.close)
        directory.stash[WEB] = cleanup.enter_context(started_web(request.config))
        cleanup.callback(directory.stash.__delitem__, WEB)
    return directory.stash[WEB]


@pytest.fixture
def web(shared_web, request):
    """Fails the test if a window had a console error, a dialog or an external request."""
    if request.path.stem in MODULES_WITH_PACKAGES:
        installed("setup/system-packages", "web-rest")
    failures = request.session.testsfailed
    yield shared_web
    if request.session.testsfailed > failures:
        shared_web.save_failure(request.node.originalname)
    problems = shared_web.close_views()
    shared_web.servers.end_test()
    assert problems == []
