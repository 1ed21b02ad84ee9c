"""The browser that the tests share. A window reports every console error, dialog and external request."""
import contextlib
import functools
import json
import re
import shutil
import subprocess
import time
import urllib.parse

from axe_playwright_python.base import AXE_SCRIPT
from playwright.sync_api import Error, expect
from servers import Servers

import server_process
from client import HOUR, SECOND

# No step of a page takes long, so a failed wait ends sooner than one for a process.
WAIT_SECONDS = min(server_process.PATIENCE, 120)
until = functools.partial(server_process.until, seconds=WAIT_SECONDS)
expect.set_options(timeout=WAIT_SECONDS * 1000)

# Without a GPU, Chromium would emulate one. A limited frame rate wakes three threads 60 times a second while a page waits for the CPU.
CHROMIUM_FLAGS = ["--host-resolver-rules=MAP logs.test 127.0.0.1", "--disable-gpu", "--disable-software-rasterizer",
                  "--disable-frame-rate-limit"]
# In seconds. The demo has an incident at the start of each period, and the hour of `fresh_demo` ends between two.
DEMO_PERIOD, DEMO_PHASE = 1800, 900
# A toast disappears after seconds, which a test on a busy machine can miss.
RECORD_TOASTS = """addEventListener("DOMContentLoaded", () => {
    const toast = document.getElementById("toast");
    if (toast) new MutationObserver(() => { if (!toast.hidden) window.lastToast = toast.textContent; }).observe(toast, {childList: true});
})"""


def test(function):
    """Marks a test for pytest. Its docstring is its title."""
    function.__test__ = True
    return function


def shared(setup):
    """Caches a function that fills a server, until a test changes that server. Setups do not nest."""
    @functools.wraps(setup)
    def cached(web):
        return web.servers.shared(setup, lambda: setup(web))

    return cached


def address(server, query, page="search", **more):
    return f"{server.url}/#/{page}?" + urllib.parse.urlencode({"q": query, "t": "1h", **more})


def push(server, lines, labels=None, headers=None, metadata=None):
    """Stores lines a millisecond apart, the last one now. A line may be a pair of time in nanoseconds and text."""
    now = time.time_ns()
    entries = []
    for index, line in enumerate(lines):
        at, text = line if isinstance(line, tuple) else (now - (len(lines) - 1 - index) * 1_000_000, line)
        entries.append([at, labels or {"service": "test"}, text] + ([metadata] if metadata else []))
    response = server.push(entries, headers)
    assert response.status == 204, response


def fill_demo(server, *options):
    subprocess.run([server.binary, "demo", "--once", "--seed", "7", "--addr", server.url, *options], check=True)
    return server


class Web:
    """The argument of every test."""

    def __init__(self, playwright, binaries, directory, page_folder, takes_pictures, latency):
        self.binaries = binaries
        self.directory = directory
        self.takes_pictures = takes_pictures
        self.latency = latency
        self.browser = playwright.chromium.launch(executable_path=shutil.which("chromium-headless-shell"), args=CHROMIUM_FLAGS)
        self.servers = Servers(directory, binaries, ["--page", page_folder] if page_folder else [])
        self.views = []

    def write(self, name, content):
        """Writes a JSON file, and returns its path."""
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(json.dumps(content))
        return str(path)

    def server(self, name, server=None, **sections):
        """Returns the test's server of this name. The first call starts it, with these sections in its configuration."""
        return self.servers.node(name, server or {}, sections)

    @shared
    def demo(self):
        """Returns a server with the last hour of the demo's logs. Its lines differ in each run, unlike those of `fresh_demo`."""
        return fill_demo(self.server("demo"), "--rate", "3")

    @shared
    def fresh_demo(self):
        """Returns the URL of a demo whose incidents are at the same places in each run. They depend on the minute of the clock."""
        end = (int(time.time()) - DEMO_PHASE) // DEMO_PERIOD * DEMO_PERIOD + DEMO_PHASE
        server = fill_demo(self.server("fixed-demo"), "--until", str(end))
        return f"{server.url}/#/search?from={end * SECOND - HOUR}&to={end * SECOND}"

    def view(self, url, width=1280, height=800, allow=(), context=None, zone="Europe/Berlin", others=(), **options):
        """Opens a window. `allow` has the statuses that the test provokes (0: a failed connection), and `others` origins it may visit."""
        if context is None:
            # An animation would draw frames for as long as a test waits.
            context = self.browser.new_context(
                viewport={"width": width, "height": height}, timezone_id=zone, locale="en-GB", reduced_motion="reduce", **options)
            context.set_default_timeout(WAIT_SECONDS * 1000)
            context.add_init_script(RECORD_TOASTS)
        view = View(context, url, set(allow), others, self.latency)
        self.views.append(view)
        return view

    def picture(self, view, name):
        if self.takes_pictures:
            view.page.screenshot(path=self.directory / "pictures" / f"{name}.png")

    def save_failure(self, name):
        for index, view in enumerate(self.views):
            path = self.directory / f"failed-{name}-{index}.png"
            with contextlib.suppress(Error):
                view.page.screenshot(path=path)
                print(f"screenshot: {path}")

    def close_views(self):
        """Returns the problems of all windows."""
        problems = [problem for view in self.views for problem in view.problems]
        for context in {view.page.context for view in self.views}:
            context.close()
        self.views = []
        return problems

    def stop(self):
        self.browser.close()
        self.servers.stop()


class View:
    """One window."""

    def __init__(self, context, url, allowed, others, latency):
        self.problems = []
        self.requests = []
        self.allowed = allowed
        self.others = others
        self.origin = "/".join(url.split("/")[:3])
        page = self.page = context.new_page()
        page.on("console", self._console)
        page.on("pageerror", lambda error: self.problems.append(f"error in the page: {error.stack or error}"))
        page.on("dialog", lambda dialog: (self.problems.append("a dialog: " + dialog.message), dialog.dismiss()))
        page.on("request", self._request)
        if latency:
            network = context.new_cdp_session(page)
            network.send("Network.enable")
            conditions = {"offline": False, "latency": latency, "downloadThroughput": -1, "uploadThroughput": -1}
            network.send("Network.emulateNetworkConditions", conditions)
        page.goto(url)

    def visit(self, url, allow=()):
        """Loads a page from the start, even if only its fragment differs."""
        self.page.goto("about:blank")
        self.origin = "/".join(url.split("/")[:3])
        self.allowed = set(allow)
        self.page.goto(url)

    def go(self, url):
        """Opens an address as a link in the page does, which costs far less than `visit`. The old result stays until `settled`."""
        self.page.evaluate("url => { history.pushState(null, '', url); dispatchEvent(new PopStateEvent('popstate')); }", url)

    def _console(self, message):
        if message.type not in ("error", "warning"):
            return
        status = re.search(r"status of (\d+)", message.text)
        if status and int(status.group(1)) in self.allowed:
            return
        if 0 in self.allowed and ("ERR_" in message.text or "WebSocket" in message.text):
            return
        self.problems.append("console: " + message.text)

    def _request(self, request):
        self.requests.append(request)
        if not request.url.startswith((self.origin, self.origin.replace("http", "ws"), "blob:", "data:", *self.others)):
            self.problems.append("an external request: " + request.url)

    def wait(self, expression, arg=None):
        """Waits until a JavaScript expression, or function of `arg`, is true. Playwright's way needs `eval`, which the page forbids."""
        until(lambda: self.page.evaluate(expression, arg), expression)

    def until(self, condition, what):
        """Waits for a condition that an event handler makes true. Playwright delivers events only during its own calls."""
        until(lambda: self.page.evaluate("true") and condition(), what)

    def rows(self, count=1):
        self.wait("count => document.querySelectorAll('#lines > .row').length >= count", count)

    def toast(self, text):
        self.wait("text => window.lastToast?.includes(text)", text)

    def ask(self, query):
        """Types a query, runs it, and waits for its end. Completion also sends requests, which a `route` may catch."""
        self.page.fill("#query", query)
        self.page.press("#query", "Enter")
        self.settled()

    def settled(self):
        """Waits until no query is being written by the server, or running."""
        self.wait("""document.getElementById('progress').hidden
            && !document.querySelector('#result:is(.stale, [aria-busy=true]), #over-time:not([hidden]) #plot.loading')""")

    def edited(self, query):
        """Waits for the query that a click produces, which the server may write, and for its end."""
        self.wait("query => document.getElementById('query').value === query", query)
        self.settled()

    def scroll_to_end(self):
        """Loads all lines. Only a scroll that makes no progress can time out."""
        scroll = """() => {
            document.getElementById("scroller").scrollTop = 1e9;
            const last = [...document.querySelectorAll("#lines > .row")].at(-1);
            return document.getElementById("foot").textContent.includes("End of results") ? "end" : `${last?.index} ${last?.entry.time}`;
        }"""
        while (position := self.page.evaluate(scroll)) != "end":
            self.wait(f"position => ({scroll})() !== position", position)

    def texts(self, selector):
        return self.page.eval_on_selector_all(selector, "all => all.map(one => one.textContent)")

    def violations(self, context=None, **options):
        """Returns axe's findings about accessibility, and whether the page is wider than the window."""
        if not self.page.evaluate("'axe' in window"):
            self.page.evaluate(AXE_SCRIPT)
        return self.page.evaluate("""async ([context, options]) => {
            const {violations} = await axe.run(context ?? document, {resultTypes: ["violations"], ...options});
            const found = violations.flatMap(({id, nodes}) => nodes.slice(0, 2).map(({html}) => `${id}: ${html.slice(0, 160)}`));
            const width = document.documentElement.scrollWidth;
            return width > innerWidth ? [...found, `the page is ${width} px wide in a window of ${innerWidth}`] : found;
        }""", [context, options])
