"""The main walk in WebKitGTK, the engine of Safari, by the W3C WebDriver protocol."""

import contextlib
import glob
import json
import os
import signal

from browser import push, test, until

from client import Client
from server_process import ServerProcess, free_port

ENTER = "\ue007"


class WebKit(Client):
    def call(self, path, body):
        return json.loads(self.send("POST", path, body).checked(path))["value"]

    def run(self, expression):
        return self.call("/execute/sync", {"script": "return " + expression, "args": []})

    def wait(self, expression):
        until(lambda: self.run(expression), expression)

    def act(self, selector, action="click", text=None):
        """Waits for an element and acts on it; `text` selects among those of the selector."""
        find = f"[...document.querySelectorAll({selector!r})].find((one) => one.textContent.includes({text!r}))"
        if action != "click" or not text:
            find = f"document.querySelector({selector!r})"

        def has_acted():
            if not (element := self.run(find)):
                return False
            path = f"/element/{next(iter(element.values()))}/{action}"
            response = self.send("POST", path, {"text": text} if action == "value" else {})
            # The page may have drawn the element again since it was found.
            if "stale element reference" in response.text:
                return False
            response.checked(path)
            return True

        until(has_acted, find)

    def settled(self):
        self.wait("document.getElementById('progress').hidden && !document.querySelector('#result.stale, #plot.loading')")
        assert self.run("document.getElementById('notice').textContent") == ""


@contextlib.contextmanager
def webkit(web):
    port = free_port()
    # Its sandbox needs user namespaces, which containers do not have.
    environment = {
        **os.environ,
        "WEBKIT_DISABLE_SANDBOX_THIS_IS_DANGEROUS": "1",
        "WEBKIT_DISABLE_COMPOSITING_MODE": "1",
        "NO_AT_BRIDGE": "1",
    }
    command = ["xvfb-run", "-a", "-s", "-screen 0 1400x900x24", "WebKitWebDriver", f"--port={port}"]
    browser = WebKit(f"http://127.0.0.1:{port}")
    driver = ServerProcess(command, browser.url, web.directory / "webkit.log", environment)
    try:
        driver.await_ready(path="/status")
        options = {"binary": glob.glob("/usr/lib/*/webkit2gtk-4.*/MiniBrowser")[0], "args": ["--automation"]}
        browser.url += (
            "/session/" + browser.call("/session", {"capabilities": {"alwaysMatch": {"webkitgtk:browserOptions": options}}})["sessionId"]
        )
        yield browser
    finally:
        os.killpg(driver.pid, signal.SIGTERM)
        driver.process.wait()


@test
def walk_in_webkit(web):
    """B3: in WebKit: search, open a line, context, trace, patterns, compare, live tail and a dashboard"""
    server = web.demo()
    with webkit(web) as browser:
        browser.call("/url", {"url": server.url + "/#/search"})
        browser.wait("document.querySelector('#legend button')")
        if browser.run("document.getElementById('fields').hidden"):
            browser.act("#fields-open")
        browser.wait("document.querySelector('#fields .pair')")
        browser.settled()
        # Rows that are measured inside a ResizeObserver cause a harmless notice.
        browser.run(
            "addEventListener('error', ({message}) => { if (!/^ResizeObserver loop/.test(message)) window.problem = message; }), "
            "addEventListener('unhandledrejection', ({reason}) => { window.problem = String(reason); })"
        )
        browser.act("#query", "clear")
        browser.act("#query", "value", "service=checkout status>=500" + ENTER)
        browser.wait("location.hash.includes('checkout')")
        browser.settled()
        browser.act("#lines .line")
        browser.act(".acts button", text="Show context")
        browser.wait("document.querySelectorAll('.around .row').length >= 10")
        browser.act(".by button", text="Close context")
        browser.act(".acts button", text="Follow trace")
        browser.wait("[...document.querySelectorAll('#lines .column')].some((cell) => cell.textContent === 'aws_alb')")
        browser.call("/back", {})
        browser.wait("location.hash.includes('checkout')")
        browser.settled()
        browser.act("#tab-patterns")
        browser.act("#patterns th button", text="request failed")
        browser.settled()
        browser.act("#changed")
        browser.wait("document.querySelector('.changes .summary')")
        browser.act("dialog .title button")
        browser.act("#live")
        browser.wait("document.querySelector('#found b')?.textContent === 'Live'")
        headline = browser.run("document.getElementById('query').value").split('"')[1]
        push(server, [f'{{"level":"error","msg":"{headline}","status":599}}'], {"env": "demo", "service": "checkout"})
        browser.wait("document.querySelector('#lines > .row:last-child')?.textContent.includes('status=599')")
        browser.act("#services")
        browser.wait("document.querySelector('.health-table a')")
        browser.act(".health-table th a", text="checkout")
        browser.wait("document.querySelectorAll('.charts .chart-plot').length === 4")
        browser.act("#dashboards")
        browser.wait("document.getElementById('board-alb')")
        browser.act("#board-alb")
        browser.wait("document.querySelectorAll('.panel svg').length >= 4")
        browser.settled()
        assert (problem := browser.run("window.problem")) is None, problem
