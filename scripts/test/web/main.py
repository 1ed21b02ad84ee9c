"""Tests of the page: what people do with it, what strangers write into logs, what it costs, how it looks."""
import argparse
import os
import subprocess
import sys

from playwright.sync_api import sync_playwright

import harness
import plain  # noqa: F401 - each of these adds its tests
import reading  # noqa: F401
import oncall  # noqa: F401
import drilling  # noqa: F401
import searching  # noqa: F401
import aggregating  # noqa: F401
import traffic  # noqa: F401
import changes  # noqa: F401
import proxies
import webkit
import signing_on
import strangers  # noqa: F401
import access  # noqa: F401
import alerting  # noqa: F401
import usage  # noqa: F401
import series  # noqa: F401
import errors  # noqa: F401
import costs  # noqa: F401
import pictures


def main():
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("binaries", help="the folder with the program sigyn")
    options.add_argument("--only", metavar="WORD", help="tests whose sentence has it")
    options.add_argument("--part", choices=["core", "rest"], help="core: tests that need only Chromium; rest: those that need WebKit, nginx or an identity provider")
    options.add_argument("--page", metavar="FOLDER", help="files of the page, instead of those in the program")
    options.add_argument("--pictures", metavar="FOLDER", default=os.path.join(harness.WORK, "pictures"), help="where screenshots of every state go")
    options.add_argument("--readme", action="store_true", help="only takes the picture of the README anew, docs/reference/page.png")
    chosen = options.parse_args()
    rest = [test for test in harness.TESTS if test.__module__ in (proxies.__name__, webkit.__name__, signing_on.__name__)]
    tests = {"core": [test for test in harness.TESTS if test not in rest], "rest": rest, None: harness.TESTS}[chosen.part]
    if chosen.part != "core":
        subprocess.run([os.path.join(harness.ROOT, "scripts", "setup", "system-packages"), "web-rest"], check=True)
    with sync_playwright() as playwright:
        web = harness.Web(playwright, os.path.abspath(chosen.binaries), chosen.page and os.path.abspath(chosen.page), os.path.abspath(chosen.pictures))
        try:
            if chosen.readme:
                return pictures.readme(web)
            failed = harness.run(web, tests, chosen.only)
        finally:
            web.stop()
    if failed:
        print("%d failed" % failed)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
