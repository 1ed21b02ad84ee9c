"""From a symptom to its cause by clicks: splits, percentiles, slowest lines, patterns, alerts, saved queries and refresh."""

import time

from browser import push, test
from oncall import PINO, counted, field, opened


@test
def numeric_field(web):
    """a field splits the histogram, is charted as percentiles, and orders the slowest lines"""
    view = opened(web, PINO)
    page = view.page
    field(view, "req_ip").get_by_role("button", name="Split").click()
    view.settled()
    assert {"10.0.0.1 2,400", "other 3,593"} <= set(view.texts("#legend button"))
    field(view, "responseTime").get_by_role("button", name="Slowest").click()
    view.settled()
    assert view.texts("#lines .column")[:3] == ["5999", "5998", "5997"]
    page.get_by_role("button", name="p50, p99").click()
    page.locator("#chart tbody tr").first.wait_for()
    assert view.texts("#chart tbody th") == ["p50(responseTime)", "p99(responseTime)"]


@test
def patterns(web):
    """patterns come from the message, respect the filters, and lead to their lines"""
    view = opened(web, PINO + ' | json | req_ip="10.0.0.1"', view="patterns")
    view.page.locator("#patterns tbody tr").first.wait_for()
    assert view.texts("#patterns td.count") == ["2,100", "300"]
    view.page.locator("#patterns").get_by_role("button", name="request errored").click()
    counted(view, 300)


@test
def new_alert(web):
    """an alert is created from the query, after a backtest; its name cannot be used twice"""
    source = web.server("new-alert")
    push(source, [(time.time_ns() - 1800 * 10**9 + index, "failed") for index in range(20)])
    view = opened(web, '{service="test"} |= "failed"', source)
    page = view.page
    view.allowed.add(409)
    for outcome in (lambda: view.toast("Alert created"), page.get_by_text("already exists").wait_for):
        page.click("#alert")
        page.get_by_label("Threshold").fill("0")
        page.get_by_text("Would have fired 1 time.").wait_for()
        page.get_by_label("Threshold").fill("20")
        page.get_by_text("Would not have fired.").wait_for()
        page.get_by_role("textbox", name="Name").fill('Fails: "a/b"')
        page.keyboard.press("Enter")
        outcome()
    (group,) = source.get("/prometheus/api/v1/rules")["data"]["groups"]
    assert [(rule["name"], rule["query"].endswith("> 20)") or rule["query"].endswith("> 20")) for rule in group["rules"]] == [
        ('Fails: "a/b"', True)
    ]


@test
def late_threshold(web):
    """a suggestion that arrives while the threshold has the focus is no prefix of what is typed"""
    view = opened(web, PINO)
    page, held = view.page, []
    page.route("**/backtest", lambda route: held.append(route), times=1)
    page.click("#alert")
    threshold = page.get_by_label("Threshold")
    threshold.focus()
    view.until(lambda: held, "the backtest is held")
    held[0].continue_()
    view.until(threshold.input_value, "a threshold is suggested")
    page.keyboard.type("7")
    assert threshold.input_value() == "7"


@test
def saved_and_refreshed(web):
    """a saved query survives a reload, and auto-refresh waits while a line is open"""
    source = web.server("refresh")
    push(source, ["one"])
    view = opened(web, '{service="test"} != "x"', source, refresh="1s")
    page = view.page
    push(source, ["two"])
    counted(view, 2)

    def await_skipped_refresh():
        page.evaluate("document.getElementById('zone').textContent = ''")
        page.locator("#zone", has_text="paused").wait_for()

    # An edited query pauses it too, so that no refresh is in flight when the line is opened.
    page.fill("#query", '{service="test"} != "y"')
    await_skipped_refresh()
    page.locator("#lines .line").first.click()
    page.locator(".details").wait_for()
    page.fill("#query", '{service="test"} != "x"')
    push(source, ["three"])
    await_skipped_refresh()
    assert page.locator(".details").count() == 1 and page.inner_text("#found b") == "2 lines"
    page.click("#history")
    page.get_by_label("Name for this search").fill("mine")
    page.keyboard.press("Enter")
    page.locator(".saved .query", has_text="mine").wait_for()
    view.visit(source.url + "/#/search")
    view.rows()
    page.click("#history")
    page.locator(".saved .query", has_text="mine").click()
    view.edited('{service="test"} != "x"')
