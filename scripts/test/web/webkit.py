"""The main walk in WebKitGTK, the engine of Safari, by the W3C WebDriver protocol."""

import contextlib
import glob
import json
import os
import signal
import subprocess
import time
import urllib.error
import urllib.request

from harness import PATIENCE, WORK, push, test

from server_process import free_port

ENTER = "\ue007"


class WebKit:
    def __init__(self, port):
        self.url = f"http://127.0.0.1:{port}"

    def call(self, path, body=None, method=None):
        data = None if body is None else json.dumps(body).encode()
        with urllib.request.urlopen(urllib.request.Request(self.url + path, data, method=method), timeout=PATIENCE) as response:
            return json.load(response)["value"]

    def run(self, expression):
        return self.call("/execute/sync", {"script": "return " + expression, "args": []})

    def wait(self, expression):
        end = time.monotonic() + PATIENCE
        while not (value := self.run(expression)):
            assert time.monotonic() < end, f"never came true: {expression}\n{self.run('document.body.innerText')[:600]}"
            time.sleep(0.05)
        return value

    def act(self, selector, action="click", text=None):
        """Waits for an element and acts on it; `text` selects among those of the selector."""
        if action == "click" and text:
            element = self.wait(f"[...document.querySelectorAll({selector!r})].find((one) => one.textContent.includes({text!r}))")
        else:
            element = self.wait(f"document.querySelector({selector!r})")
        self.call(f"/element/{next(iter(element.values()))}/{action}", {"text": text} if action == "value" else {})

    def settled(self):
        self.wait("document.getElementById('progress').hidden && !document.querySelector('#result.stale, #plot.loading')")
        assert self.run("document.getElementById('notice').textContent") == ""


@contextlib.contextmanager
def webkit():
    port = free_port()
    # Its sandbox needs user namespaces, which containers do not have.
    environment = {
        **os.environ,
        "WEBKIT_DISABLE_SANDBOX_THIS_IS_DANGEROUS": "1",
        "WEBKIT_DISABLE_COMPOSITING_MODE": "1",
        "NO_AT_BRIDGE": "1",
    }
    command = ["xvfb-run", "-a", "-s", "-screen 0 1400x900x24", "WebKitWebDriver", f"--port={port}"]
    with open(os.path.join(WORK, "webkit.log"), "w") as log:
        driver = subprocess.Popen(command, env=environment, stdout=log, stderr=log, start_new_session=True)
    try:
        browser, end = WebKit(port), time.monotonic() + PATIENCE
        while True:
            with contextlib.suppress(urllib.error.URLError):
                browser.call("/status")
                break
            assert driver.poll() is None and time.monotonic() < end, "WebKitWebDriver did not start: see " + log.name
            time.sleep(0.1)
        options = {"binary": glob.glob("/usr/lib/*/webkit2gtk-4.*/MiniBrowser")[0], "args": ["--automation"]}
        browser.url += (
            "/session/" + browser.call("/session", {"capabilities": {"alwaysMatch": {"webkitgtk:browserOptions": options}}})["sessionId"]
        )
        yield browser
    finally:
        os.killpg(driver.pid, signal.SIGTERM)
        driver.wait()


@test
def walk_in_webkit(web):
    """B3: in WebKit: search, open a line, context, trace, patterns, compare, live tail and a dashboard"""
    server = web.demo()
    with webkit() as browser:
        browser.call("/url", {"url": server.url})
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
        browser.wait("document.querySelector('#found b').textContent === 'Live'")
        push(server, ['{"level":"error","msg":"request failed","status":599}'], {"service": "checkout"})
        browser.wait("document.querySelector('#lines > .row:last-child')?.textContent.includes('status=599')")
        browser.act("#mode")
        browser.wait("document.querySelectorAll('.panel svg').length >= 5")
        browser.settled()
        assert (problem := browser.run("window.problem")) is None, problem
