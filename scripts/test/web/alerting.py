"""The Alerts page, its badge, the alert dialog and the marks on the histogram."""

import json
import time
import urllib.parse

from browser import push, test, until
from oncall import opened

from client import MINUTE
from server_process import free_port
from upgrades.rules import dialog_expression


def load(server, *rules):
    server.send("POST", "/loki/api/v1/rules/n", {"name": "g", "interval": "1s", "rules": rules}).checked("the rule group")


def stored(server):
    return {rule["name"]: rule for rule in server.get("/sigyn/api/v1/alerts")["rules"]}


def await_text(server, path, text):
    until(lambda: text in server.send("GET", path).text, f"{path} has {text}")


def row(page, section, text):
    return page.get_by_role("region", name=section).get_by_role("listitem").filter(has_text=text)


def click(place, name):
    place.get_by_role("button", name=name, exact=True).click()


def unfold(place):
    place.get_by_text("More options").click()


@test
def alerts_are_silenced(web):
    """alerts: a badge counts what fires; a link opens a silence, after which the row says silenced; failures are shown"""
    server = web.server("alerting", ruler={"chat_url": f"http://127.0.0.1:{free_port()}/hook"})
    push(server, ["a line"])
    load(server, {"alert": "Down", "expr": "vector(1)", "labels": {"note": '<b>"x"</b>'}}, {"alert": "Blind", "expr": '{a="b"}'})
    view = web.view(server.url + "/#/search", allow=(400, 502))
    await_text(server, "/sigyn/api/v1/receivers", '"err"')
    page = view.page
    page.reload()
    view.wait("/^Alerts: \\d firing, 1 failing$/.test(document.getElementById('alerts').ariaLabel)")
    page.click("#alerts")
    row(page, "Rules", "Blind").get_by_text("rule result is not a vector or scalar").wait_for()
    click(page, "Send a test")
    page.get_by_role("alert").get_by_text("cannot send to chat").wait_for()
    click(row(page, "Now", "Down"), "Silence")
    selector = page.get_by_label("Matchers").input_value()

    view.visit(server.url + "/#" + urllib.parse.urlencode({"page": "alerts", "silence": selector}), allow=(400,))
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Duration").fill("soon")
    click(dialog, "Add silence")
    dialog.get_by_role("alert").get_by_text("Invalid duration").wait_for()
    dialog.get_by_label("Duration").fill("8 hours")
    click(dialog, "Add silence")
    silence = row(page, "Silences", 'Down · note=<b>"x"</b>')
    silence.get_by_text("matches 1 alert").wait_for()
    for section in ("Now", "Rules"):
        assert row(page, section, "Down").locator(".pill").inner_text() == "silenced"
    assert not row(page, "Now", "Down").get_by_role("button", name="Silence").count() and "silence=" not in page.url
    view.wait("document.getElementById('alerts').ariaLabel.endsWith('1 silenced')")
    click(silence, "Edit")
    dialog.get_by_label("Comment").fill("<i>known</i>")
    click(dialog, "Save silence")
    click(row(page, "Silences", "<i>known</i>"), "Expire")
    row(page, "Now", "Down").get_by_text("firing", exact=True).wait_for()


@test
def alerts_are_edited(web):
    """alerts: a rule shows the search as it was typed, and is edited, paused, resumed and deleted"""
    server = web.server("edited-alert")
    push(server, ["status=502 failed"] * 5 + ["status=200"])
    view = opened(web, "status>=500 failed", server)
    page = view.page
    page.click("#alert")
    dialog = page.get_by_role("dialog")
    dialog.get_by_text("Nobody will be notified").wait_for()
    dialog.get_by_label("Name").fill("Errors")
    unfold(dialog)
    dialog.get_by_label("Labels").fill('team=pay, note="a, b"')
    dialog.get_by_label("Threshold").fill("3")
    click(dialog, "Create alert")
    view.toast("Alert created")
    page.click("#alerts")
    rule = row(page, "Rules", "Errors")
    assert rule.locator("code").inner_text() == "status>=500 failed" and "above 3 within 5m" in rule.inner_text()
    rule.get_by_text("Maximum 5").wait_for()

    click(rule, "Pause")
    click(dialog, "Pause rule")
    rule.get_by_text("paused", exact=True).wait_for()
    click(rule, "Edit")
    dialog.get_by_label("Search").fill("status=200")
    dialog.get_by_label("Threshold").fill("7")
    click(dialog, "Save rule")
    rule.get_by_text("above 7 within 5m").wait_for()
    assert rule.locator("code").inner_text() == "status=200" and rule.locator(".pill").inner_text() == "paused"
    click(rule, "Resume")
    rule.get_by_role("button", name="Pause").wait_for()
    assert stored(server)["Errors"]["labels"] == {"severity": "warning", "team": "pay", "note": "a, b"}
    click(rule, "Delete")
    click(dialog, "Delete rule")
    rule.wait_for(state="detached")
    assert stored(server) == {}


@test
def alerts_from_elsewhere(web):
    """alerts: an edit keeps what the dialog does not show, and never overwrites another edit; a rule from a file is read-only"""
    web.write("alert-files/fake/fixed.yaml", {"groups": [{"name": "g", "rules": [{"alert": "Fixed", "expr": "vector(0) > 1"}]}]})
    server = web.server("foreign-alert", ruler={"directory": str(web.directory / "alert-files")})
    push(server, ["a line"])
    many = {
        "alert": "Many",
        "expr": 'sum(rate({service="test"}[90s]))>0',
        "for": "2s",
        "keep_firing_for": "7m",
        "annotations": {"summary": "two\nlines", "runbook": "see the wiki"},
    }
    load(server, many, {"record": "lines", "expr": "vector(1)"})
    view = web.view(server.url + "/#/alerts", allow=(409,))
    page, before = view.page, stored(server)["Many"]
    dialog = page.get_by_role("dialog")
    row(page, "Rules", "Fixed").get_by_text("Read-only: it comes from the file fixed.yaml").wait_for()
    assert row(page, "Rules", "Fixed").get_by_role("button", name="Edit").is_disabled()

    click(row(page, "Rules", "Many"), "Edit")
    unfold(dialog)
    dialog.get_by_label("Severity").select_option("page")
    load(server, many, {"record": "lines", "expr": "vector(2)"})
    click(dialog, "Save rule")
    row(page, "Rules", "Many").get_by_text("severity=page").wait_for()
    after = stored(server)
    definition = [key for key in before if key not in ("state", "undecided")]
    assert [key for key in definition if before[key] != after["Many"][key]] == ["revision", "labels"]
    assert after["lines"]["expr"] == "vector(2)"

    await_text(server, "/sigyn/api/v1/alerts/count", '"firing":1')
    # The page may be refreshing by itself, which a click on Refresh would stop.
    page.reload()
    row(page, "Now", "Many").get_by_role("link", name="Many").click()
    page.get_by_role("region", name="Lines").get_by_text("a line").wait_for()
    page.go_back()
    click(row(page, "Rules", "Many"), "Pause")
    dialog.get_by_text("1 firing alert will end").wait_for()
    click(dialog, "Cancel")
    click(row(page, "Rules", "Many"), "Edit")
    dialog.get_by_label("Threshold").fill("9")
    load(server, many | {"for": "1h"})
    click(dialog, "Save rule")
    dialog.get_by_role("alert").get_by_text("edited or deleted meanwhile").wait_for()
    assert stored(server)["Many"]["for"] == "1h"


@test
def alerts_keep_their_condition(web):
    """alerts: the dialog saves a search rule, a recording rule and one of release 0.6.0 with the condition that it had"""
    server = web.server("kept-alert")
    push(server, ["a line"])
    share = {"search": "", "measure": "count(is:error) / count()", "by": "service", "above": "5%", "filter": "count() > 3", "unusual": True}
    load(server, {"alert": "Outage", "window": "2m"} | share, {"record": "recorded", "expr": "vector(1)"})
    source = {"search": "a=b", "query": '{a="b"}', "window": "15m", "groups": [], "op": ">", "threshold": 3}
    old = {"alert": "Saved", "expr": dialog_expression('sum(count_over_time({a="b"} [15m])) > 3', source)}
    server.send("POST", "/loki/api/v1/rules/web-ui", {"name": "Saved", "max_lateness": "6h", "rules": [old]}).checked("the rule")

    def conditions():
        return {name: (rule["meaning"]["condition"], rule["maxLateness"], rule["keepFiringFor"]) for name, rule in stored(server).items()}

    before, page = conditions(), web.view(server.url + "/#/alerts").page
    for name in before:
        click(row(page, "Rules", name), "Edit")
        click(page, "Save rule")
        page.get_by_role("dialog").wait_for(state="detached")
    assert conditions() == before


@test
def alerts_are_marked(web):
    """alerts: past firings are marked on the histogram, also one that began before the range, and lead to the history"""
    server, now = web.server("marked-alert"), time.time_ns()
    push(server, ["a line"])
    load(server, {"alert": "Past", "expr": "vector(0) > 1"})

    def change(minutes, state):
        return now - minutes * MINUTE, json.dumps({"state": state, "namespace": "n", "group": "g"})

    changes = [
        change(200, "firing"),
        change(190, "resolved"),
        change(90, "firing"),
        change(45, "resolved"),
        change(30, "firing"),
        change(20, "resolved"),
    ]
    push(server, [*changes, (now - MINUTE, "no JSON")], {"__alert__": "Past", "shop": "<b>north</b>"})
    push(server, [change(6, "firing")], {"__alert__": "Gone"})
    view = web.view(server.url + "/#/search")
    page = view.page
    page.locator("#firings button").first.wait_for()
    spans = page.eval_on_selector_all("#firings i", "all => all.map(({style}) => [parseFloat(style.left), 100 - parseFloat(style.right)])")
    assert all(abs(got - wanted) < 4 for got, wanted in zip(sum(spans, []), [0, 25, 50, 67, 90, 90], strict=True)), spans
    page.get_by_role("button", name="Past fired at").last.click()
    row(page, "Rules", "Past").get_by_text("Fired 2 times in this range.").wait_for()
    history = page.get_by_role("region", name="History").inner_text()
    assert "shop=<b>north</b>" in history and "for 45 min" in history and "end unknown" in history, history


@test
def alerts_are_checked(web):
    """alerts: the dialog says who will be notified, and warns of a field that the lines lack"""
    url = f"http://127.0.0.1:{free_port()}/hook"
    chats = [{"name": "pager", "url": url, "matchers": '{severity="page"}'}, {"name": "north", "url": url, "matchers": '{zone="north"}'}]
    server = web.server("checked-alert", ruler={"receivers_file": web.write("alert-receivers.yaml", {"chats": chats})})
    push(server, [f"zone={zone} status=200 n={index}" for index in range(100) for zone in ("north", "south")])
    view = opened(web, '{service="test"} | logfmt', server)
    page = view.page
    page.click("#alert")
    dialog = page.get_by_role("dialog")
    dialog.get_by_text("Nobody will be notified").wait_for()
    dialog.get_by_label("For each").fill("zone")
    dialog.get_by_text("Notifies north (slack) for some groups. No receiver takes the other groups.").wait_for()
    unfold(dialog)
    dialog.get_by_label("Severity").select_option("page")
    dialog.get_by_text("Notifies pager (slack), north (slack) for some groups.").wait_for()
    dialog.get_by_label("Search").fill('{service="test"} | logfmt | code >= 500')
    dialog.get_by_text("would be blind: no line of the last 24 hours has the field code").wait_for()
    click(dialog, "Close")

    load(server, {"alert": "Forgotten", "expr": "vector(1)"})
    await_text(server, "/sigyn/api/v1/receivers", '"unrouted"')
    page.click("#alerts")
    row(page, "Now", "Forgotten").get_by_text("No receiver takes this alert").wait_for()
    row(page, "Receivers", "pager").get_by_text('{severity="page"}').wait_for()
