"""Runs the web UI's tests: the functions with `@test` in the modules of this directory."""
import argparse
import contextlib
import importlib
import subprocess
import sys
import textwrap
import time
import traceback
from pathlib import Path

import pictures
from browser import TESTS, Web
from playwright.sync_api import Error, sync_playwright

from node import work_directory
from server_process import ROOT

# The modules of `make test`. The others run in `make test-rest`.
CORE = {"access", "errors", "plain", "reading", "strangers"}
# They need WebKit, nginx or an identity provider.
NEED_PACKAGES = {"proxies", "signing_on", "webkit"}


def title(test):
    return " ".join(test.__doc__.split())


def discover(part, word):
    for path in sorted(Path(__file__).parent.glob("*.py")):
        if "\n@test\n" in path.read_text():
            importlib.import_module(path.stem)
    tests = [test for test in TESTS if part in (None, "core" if test.__module__ in CORE else "rest")]
    # The tests of `pictures` add rules to the demo's server, so they run last.
    tests.sort(key=lambda test: test.__module__ == pictures.__name__)
    return [test for test in tests if word in title(test) or word in test.__name__]


def run(web, test):
    """Prints the outcome, and returns whether the test has passed."""
    start = time.monotonic()
    if start > web.expiry:
        web.remove_servers()
    problems = []
    try:
        test(web)
    except Exception:  # noqa: BLE001 - the other tests still run
        problems.append(traceback.format_exc(limit=4))
        for index, view in enumerate(web.views):
            path = web.directory / f"failed-{test.__name__}-{index}.png"
            with contextlib.suppress(Error):
                view.page.screenshot(path=path)
                problems.append(f"screenshot: {path}")
    problems += web.close_views()
    print(f"{'FAILED' if problems else 'ok':6} {time.monotonic() - start:5.1f} s  {title(test)}", flush=True)
    for problem in problems:
        print(textwrap.indent(problem.rstrip(), "    "), flush=True)
    return not problems


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binaries", type=Path, help="the directory of sigyn and logq")
    parser.add_argument("--only", metavar="WORD", default="", help="run the tests whose title or name contains it")
    parser.add_argument("--part", choices=["core", "rest"], help="run a stage of CI, without screenshots; core needs only Chromium")
    parser.add_argument("--page", metavar="DIRECTORY", type=Path, help="serve the UI from these files instead of the embedded ones")
    parser.add_argument("--readme", action="store_true", help="only retake the README's pictures in docs/images")
    options = parser.parse_args()
    tests = [pictures.readme] if options.readme else discover(options.part, options.only)
    if not tests:
        sys.exit(f"web-test: no test matches {options.only!r}")
    if any(test.__module__ in NEED_PACKAGES for test in tests):
        subprocess.run([f"{ROOT}/scripts/setup/system-packages", "web-rest"], check=True)
    directory = work_directory(f"web-test-{options.part}" if options.part else "web-test")
    with sync_playwright() as playwright:
        web = Web(playwright, options.binaries.resolve(), directory, options.page and options.page.resolve(), not options.part)
        try:
            failed = [test for test in tests if not run(web, test)]
        finally:
            web.stop()
    if failed:
        sys.exit("\n".join(f"FAILED {test.__module__}.{test.__name__}" for test in failed))


if __name__ == "__main__":
    main()
