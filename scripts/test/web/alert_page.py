"""An alert's own page."""

import json
import re
import time

from aggregating import look
from alerting import await_text, click, load, row
from browser import push, test, until
from inbox import guarded, signed_in
from playwright.sync_api import expect
from searching import typed

from client import MINUTE, SECOND
from listener import Receiver

HEADLINE = "OperationalError: too many clients <b>already</b>"
RULE = {
    "alert": "Requests fail / 50%",
    "search": "request",
    "measure": "count(status>=500) / count() as error_rate",
    "by": "service",
    "above": "2%",
    "labels": {"severity": "page"},
    "annotations": {"runbook_url": "https://wiki.test/{{ $labels.service_name }}"},
}


def traffic(failing_seconds):
    """Fifty minutes of requests. With a new version, every third one fails."""
    now = time.time_ns()
    for age in range(3000, 0, -2):
        time_ns = now - age * SECOND
        version = "41" if age < failing_seconds * 1.2 else "40"
        has_failed = age < failing_seconds and age % 3 == 0
        line = {"level": "info", "msg": "request done", "version": version}
        yield time_ns, json.dumps(line | {"status": 500 if has_failed else 200, "path": "/cart"})
        if has_failed:
            yield time_ns + 1, json.dumps(line | {"level": "error", "msg": HEADLINE})


def region(page, name):
    return page.get_by_role("region", name=name, exact=True)


@test
def alert_page_explains(web):
    """on a phone, a notification's link shows state, curve and cause, and silences in one tap"""
    receiver = Receiver()
    chats = {"chats": [{"name": "hook", "url": receiver.url, "form": "json"}]}
    server = web.server("alert-page", ruler={"receivers_file": web.write("hook.yaml", chats)})
    push(server, list(traffic(240)), {"app": "shop"})
    push(server, list(traffic(0)), {"app": "blog"})
    load(server, RULE)
    until(receiver.alerts, "the notification arrives")
    receiver.close()
    link = receiver.alerts()[0]["generatorURL"]
    view = web.view(f"{server.url}/#{link.split('#')[1]}", 390, 720)
    page, state = view.page, view.page.locator(".now .pill")
    expect(state).to_have_text("firing")
    expect(region(page, "Curve")).to_contain_text("limit 2%")
    expect(page.locator(".curve :is(path.series, .threshold)")).to_have_count(2)
    expect(region(page, "Top errors").get_by_role("link", name=HEADLINE)).to_be_in_viewport()
    expect(region(page, "What changed")).to_contain_text("Version 41 of shop began")
    expect(region(page, "What changed").locator("table")).to_contain_text("status = 500")
    expect(region(page, "What changed")).not_to_contain_text("too many clients")
    expect(region(page, "Lines").locator(".row", has_text="status=500")).to_have_count(10)
    assert page.get_by_text("Runbook").get_attribute("href") == "https://wiki.test/shop"
    look(web, view, "alert")

    click(page, "Silence for 2 hours")
    expect(state).to_have_text("silenced")
    (silence,) = server.get("/sigyn/api/v1/silences")["silences"]
    assert 'service_name="shop"' in silence["selector"]
    click(page, "Undo")
    expect(state).to_have_text("firing")

    def reject_new_silence(route):
        # The page's periodic refresh reads the same path.
        if route.request.method == "POST":
            route.fulfill(status=503, body="no catalog")
        else:
            route.continue_()

    view.allowed.add(503)
    page.route("**/silences", reject_new_silence)
    click(page, "Silence for 2 hours")
    page.get_by_text("Cannot silence it: no catalog").wait_for()
    page.get_by_role("link", name="Open in Search").click()
    view.rows()
    assert set(typed(view).split()) == {"request", "status>=500", "service=shop"}


@test
def alert_page_states(web):
    """an alert's page tells resolved from paused, undecided and gone, and spares a wider silence"""
    server, now = web.server("alert-states"), time.time_ns()
    push(server, ["zone=north", "zone=south"])
    for name in ("Past", "Gone", "Paused"):
        changes = [
            (now - minutes * MINUTE, json.dumps({"state": state, "namespace": "n", "group": "g"}))
            for minutes, state in [(30, "firing"), (20, "resolved")]
        ]
        push(server, changes, {"__alert__": name})
    quiet = {"search": "zone", "above": 9}
    script = {"runbook_url": "javascript:print()"}
    load(
        server,
        quiet | {"alert": "Past"},
        quiet | {"alert": "Paused", "labels": {"sigyn_paused": "true"}},
        quiet | {"alert": "Zones", "above": 0, "by": "zone", "annotations": script},
    )
    await_text(server, "/sigyn/api/v1/alerts/count", '"firing":1')
    view = web.view(server.url + "/#/alerts")
    page, top = view.page, view.page.locator(".alert-page .top")
    for name, state, text in [
        ("Past", "resolved", "(10 min)"),
        ("Gone", "ended", "Its rule was deleted"),
        ("Paused", "paused", "may still be there"),
    ]:
        region(page, "History").get_by_role("link", name=name).click()
        expect(top.locator(".pill")).to_have_text(state)
        expect(top).to_contain_text(text)
        page.go_back()

    page.goto(server.url + "/#/alerts/Zones")
    expect(top).to_contain_text("Runbook: javascript:")
    assert not top.get_by_role("link", name="Runbook").count()
    click(page, "Silence all 2 for 2 hours")
    await_text(server, "/sigyn/api/v1/alerts/count", '"silenced":1')
    page.click("#alerts")
    row(page, "Now", "zone=south").get_by_role("link", name="Zones").click()
    top.get_by_role("link", name="Show the silences").wait_for()
    assert not top.get_by_role("button").count()
    expect(region(page, "Other alerts of this rule")).to_contain_text("zone=north")

    page.goto(server.url + "/#/alerts/Never?at=x&l.a=%")
    page.get_by_text("This alert was not found").wait_for()
    overview = server.get("/sigyn/api/v1/alerts")
    since = overview["alerts"][0]["activeAt"]
    overview["rules"][0]["undecided"] = {"reason": "a source is late", "since": since}
    page.route("**/v1/alerts", lambda route: route.fulfill(json=overview))
    page.goto(server.url + "/#/alerts/Past?l.zone=east")
    expect(top.locator(".pill")).to_have_text("undecided")
    expect(top).to_contain_text("a source is late")
    expect(page.locator(".value")).to_contain_text(" at ")


@test
def alert_page_of_a_team(web):
    """a team sees and silences its alert of a shared rule, and no hidden alert has ended"""
    server, administrator = guarded(web), {"Authorization": "Bearer administrator"}
    rules = [
        {"alert": "Outage", "search": "is:error", "by": "service", "above": 0, "window": "1h"},
        {"alert": "Total", "search": "is:error", "above": 0, "window": "1h"},
    ]
    group = {"name": "g", "interval": "1s", "rules": rules}
    server.send("POST", "/loki/api/v1/rules/n", group, administrator).checked("the rule group")
    until(lambda: server.get("/sigyn/api/v1/alerts/count", administrator)["firing"] == 2, "alerts")
    page = signed_in(web, "shopkeeper", "alerts/Outage?l.service_name=shop").page
    top = page.locator(".alert-page .top")
    expect(top.locator(".pill")).to_have_text("firing")
    expect(region(page, "Top errors")).to_contain_text("the till is down")
    click(page, "Silence for 2 hours")
    expect(top.locator(".pill")).to_have_text("silenced")

    page.goto(server.url + "/#/alerts/Outage?l.service_name=bank")
    expect(top.locator(".pill")).to_have_text("unknown")
    expect(top).to_contain_text("it may be firing for others")
    page.goto(server.url + "/#/alerts/Total")
    page.get_by_text("This alert is not visible").wait_for()


@test
def silence_is_dated_from_its_last_line(web):
    """the page of an alert about missing logs counts from the last line"""
    server = web.server("alert-silence")
    push(server, [(time.time_ns() - 25 * MINUTE, "job done")], {"app": "shop"})
    load(server, {"alert": "Gone", "expr": 'absent_over_time({app="shop"}[10m])'})
    until(server.alerts, "the alert fires")
    page = web.view(f"{server.url}/#/alerts/Gone").page
    expect(page.locator(".now")).to_contain_text(re.compile(r"since .* \(2[5-9] ?m"))


@test
def incident_page(web):
    """an incident's link shows its first alert, all members and their cause"""
    receiver = Receiver()
    chats = {"chats": [{"name": "chat", "url": receiver.url}]}
    server = web.server("incident", ruler={"receivers_file": web.write("chat.yaml", chats)})
    for service in "shop", "blog":
        push(server, list(traffic(240)), {"app": service})
    group = {"name": "g", "interval": "1s", "rules": [RULE]}
    server.send("POST", "/loki/api/v1/rules/n", group).checked("the group")
    until(receiver.bodies, "the notification arrives")
    receiver.close()
    address, silence = re.findall(r"#/incidents/\w+", receiver.bodies()[0]["text"])
    assert silence == address
    view = web.view(f"{server.url}/{address}")
    members = region(view.page, "Incident").get_by_role("link")
    expect(members).to_have_count(2)
    expect(region(view.page, "Top errors")).to_contain_text(HEADLINE)
    expect(region(view.page, "Curve")).to_contain_text("limit 2%")
    look(web, view, "incident")

    view.page.get_by_role("button", name="Silence all 2 for 2 hours").click()
    undo = view.page.get_by_role("button", name="Undo")
    expect(undo).to_be_visible()
    assert server.get("/sigyn/api/v1/alerts/count")["silenced"] == 1
    assert server.get("/sigyn/api/v1/alerts/count")["firing"] == 0
    undo.click()
    expect(undo).to_have_count(0)
    assert server.get("/sigyn/api/v1/alerts/count")["firing"] == 1

    view.page.goto(f"{server.url}/#/alerts")
    expect(region(view.page, "Now").get_by_role("listitem")).to_have_count(1)
    web.picture(view, "incident-row")
    view.page.get_by_role("link", name="Open incident").click()
    members.last.click()
    expect(view.page).to_have_url(re.compile("#/alerts/"))


@test
def namesakes(web):
    """the page of a resolved alert shows its own rule among two of one name"""
    server = web.server("namesakes")
    quiet = {"alert": "Outage", "search": "absent", "by": "service", "above": 0}
    rules = [quiet, quiet | {"search": "refused", "window": "5s"}]
    group = {"name": "g", "interval": "1s", "rules": rules}
    server.send("POST", "/loki/api/v1/rules/n", group).checked("the group")

    def has_fired():
        push(server, ["connection refused"], {"app": "shop"})
        return server.alerts()

    until(has_fired, "the alert fires")
    history = {"query": '{__alert__="Outage"} |= "resolved"', "since": "1h"}
    until(lambda: server.get("/loki/api/v1/query_range", **history)["data"]["result"], "its end")
    view = web.view(f"{server.url}/#/alerts/Outage?l.service_name=shop")
    expect(region(view.page, "Rule")).to_contain_text("refused")
