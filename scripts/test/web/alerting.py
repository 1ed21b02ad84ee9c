"""The dialog of rules, receivers and silences."""

import json
import os
import urllib.request

from harness import WORK, test

from server_process import free_port


@test
def failures_and_silences(web):
    """a failing rule and receiver are shown; an alert is silenced, and the silence expired"""
    server = web.server("alerting", f'server: {{log_level: error}}\nruler: {{chat_url: "http://127.0.0.1:{free_port()}/hook"}}\n')
    rules = [{"alert": "Down", "expr": "vector(1)", "labels": {"note": '<b>"x"</b>'}}, {"alert": "Blind", "expr": '{a="b"}'}]
    group = json.dumps({"name": "g", "interval": "1s", "rules": rules}).encode()
    urllib.request.urlopen(urllib.request.Request(server.url + "/loki/api/v1/rules/n", group, {"Content-Type": "application/yaml"})).close()
    view = web.view(server.url, allow=(400, 502))
    view.wait("fetch('sigyn/api/v1/receivers').then((response) => response.text()).then((text) => text.includes('\"err\"'))")
    page = view.page
    page.click("#more")
    page.get_by_role("button", name="Rules 2 failing").click()
    dialog = page.get_by_role("dialog")
    dialog.get_by_text("rule result is not a vector or scalar").wait_for()
    dialog.get_by_role("button", name="Send a test").click()
    dialog.get_by_role("alert").get_by_text("cannot send to chat").wait_for()

    dialog.get_by_role("button", name="Silence", exact=True).click()
    dialog.get_by_label("Comment").fill("<i>known</i>")
    dialog.get_by_label("Duration").fill("soon")
    dialog.get_by_role("button", name="Add silence").click()
    dialog.get_by_role("alert").get_by_text("needs an expiry").wait_for()
    dialog.get_by_label("Duration").fill("3h")
    dialog.get_by_role("button", name="Add silence").click()
    dialog.get_by_text("matches 1 alert").wait_for()
    assert "<i>known</i>" in dialog.inner_text()
    page.screenshot(path=os.path.join(WORK, "alerting.png"))
    dialog.get_by_role("button", name="Expire").click()
    dialog.get_by_role("button", name="Expire").wait_for(state="detached")
