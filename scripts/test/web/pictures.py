"""Every state, wide and narrow, light and dark: no violation of axe, nothing cut off, and a picture for whoever changes the page."""
import json
import re

import access
import oncall
import usage
import pytest
from browser import address, fill_demo, push, test, until
from server_process import ROOT

ALL = '{service_name=~".+"}'
SIZES = [(1280, 800), (390, 844)]
# Of what repeats, axe looks at the first few: its time grows with every row.
ALIKE = {"exclude": [["#lines > .row:nth-child(n+7)"], [".around .row:nth-child(n+4)"], [".fields > details:nth-child(n+5)"], [".pair:nth-child(n+4)"], ["#choices > :nth-child(n+5)"],
                     [".panel .row:nth-child(n+4)"], ["tbody > tr:nth-child(n+5)"]]}
POPUPS = "dialog, [popover]"


def lines(view):
    view.rows(5)
    view.settled()


def tools(view):
    """A narrow window shows the tools on request."""
    lines(view)
    if view.page.locator("#tools-open[aria-expanded=false]").is_visible():
        view.page.click("#tools-open")


def with_logql(view):
    lines(view)
    view.page.click("#logql-open")


def opened(view):
    lines(view)
    view.page.locator("#lines > .row", has_text="method=").first.locator(".line").click()
    view.page.locator(".details").wait_for()


def around(view):
    view.page.get_by_role("button", name="Show context").click()
    view.page.locator(".around .row").nth(9).wait_for()


def panel(selector):
    def act(view):
        tools(view)
        if view.page.locator(selector).is_hidden():
            return
        view.page.click(selector)
        view.page.locator("[popover]").first.wait_for()
    return act


def menu_item(name, text=""):
    def act(view):
        lines(view)
        view.page.click("#more")
        view.page.get_by_role("button", name=name).click()
        view.page.get_by_role("dialog").filter(has_text=text).wait_for()
    return act


def fields(view):
    lines(view)
    if view.page.locator("#fields").is_hidden():
        view.page.click("#fields-open")
    view.page.locator("#fields summary", has_text="status").first.click()
    view.page.locator("#fields p", has_text="whole range").first.wait_for()


def patterns(view):
    lines(view)
    view.page.click("#tab-patterns")
    view.page.locator("#patterns tbody tr").first.wait_for()


def dashboard(view):
    view.page.locator(".panel").first.wait_for()
    view.settled()


def shown(selector):
    def act(view):
        view.page.locator(selector).first.wait_for()
        view.settled()
    return act


def new_alert(view):
    tools(view)
    view.page.click("#alert")
    view.page.locator(".backtest .summary").wait_for()


def alerts(view):
    view.settled()
    view.page.locator(".curve .chart-plot").first.wait_for()


def stack_trace(view):
    view.settled()
    view.page.locator("#lines .line").first.click()
    view.page.locator(".stack").wait_for()


def live(view):
    view.rows(5)
    view.wait("document.querySelector('#found b')?.textContent === 'Live'")
    view.page.focus("#lines")
    view.page.keyboard.press("p")
    view.page.locator("#fresh").wait_for()


def finding(view):
    tools(view)
    view.page.click("#find-open")
    view.page.keyboard.type("api")
    view.wait("/^[0-9,]+ of/.test(document.querySelector('#find span').textContent)")


def wrapped(view):
    tools(view)
    view.page.click("#wrap")
    view.wait("document.getElementById('lines').classList.contains('wrap')")


def completing(view):
    lines(view)
    view.page.focus("#query")
    view.page.keyboard.press("End")
    view.page.keyboard.type(ALL + " | ")
    view.page.locator("#choices").wait_for()
    view.page.keyboard.press("ArrowDown")


def mistaken(view):
    view.page.locator("#paint .wrong").wait_for()


def chart(view):
    view.page.locator("#chart path.series").first.wait_for()


def card(view):
    view.page.locator(".card").wait_for()


def nothing(view):
    card(view)
    view.page.get_by_role("button", name="Show matches per filter").click()
    view.page.locator("#state td").first.wait_for()


def changes(view):
    lines(view)
    view.page.click("#changed")
    view.page.locator(".changes p:not(:text('Loading'))").last.wait_for()


def rules(server):
    """Two rules, one of which fires at once."""
    group = """name: checkout
interval: 1s
rules:
  - alert: PaymentsFail
    expr: sum by (service) (count_over_time({service="checkout"} |= "failed" [1h])) > 0
    annotations: {summary: "Payments fail"}
  - record: checkout:lines:rate5m
    expr: sum(rate({service="checkout"}[5m]))
"""
    server.send("POST", "/loki/api/v1/rules/shop", group.encode(), {"Content-Type": "application/yaml"}).checked("the rule group")
    until(lambda: '"firing"' in server.send("GET", "/prometheus/api/v1/rules").text, "a rule fires")


def states(web):
    """Name, address (None: the same), what is done there, statuses that it provokes.

    One page goes through the states of a server, so those that change a lasting choice come last.
    """
    demo, empty = web.demo(), web.server("never-filled")
    guarded, _ = access.guarded(web)
    tenants = web.server("tenants", auth_enabled=True)
    rules(demo)
    push(demo, [json.dumps({"level": "ERROR", "stack_trace": oncall.STACK, "message": "Unhandled exception"})], {"service": "java"})
    checkout = '{service="checkout"} |= "failed" | json | status >= 500'
    return [
        ("lines", demo.url + "/#/search", lines, ()),
        ("help", None, menu_item("Query help"), ()),
        ("keys", None, menu_item("Keyboard shortcuts"), ()),
        ("delete", None, menu_item("Delete matching logs", re.compile(r"Delete [\d,]+ lines")), ()),
        ("patterns", None, patterns, ()),
        ("split", address(demo, '{job="aws_alb"}', split="path"), lines, ()),
        ("stack-trace", address(demo, '{service="java"}'), stack_trace, ()),
        ("open", address(demo, checkout, c="status,error"), opened, ()),
        ("around", None, around, ()),
        ("chart", address(demo, 'sum by (service) (rate({service=~".+"}[5m]))'), chart, ()),
        ("nothing", address(demo, '{service="checkout"} |= "no such thing" | json'), nothing, ()),
        ("live", address(demo, ALL, live=1), live, ()),
        ("dashboard", demo.url + "/#/dashboards/alb", dashboard, ()),
        ("dashboards", demo.url + "/#/dashboards", shown(".board-list"), ()),
        ("home", demo.url + "/", shown(".health-table"), ()),
        ("service", demo.url + "/#/services/checkout?t=1h", shown("#page .chart-plot"), ()),
        ("route", demo.url + "/#/services/checkout?t=1h&operation=POST+/api/cart", shown(".examples"), ()),
        ("send", demo.url + "/#/send/files", shown(".arrival b"), ()),
        ("alerts", demo.url + "/#/alerts", alerts, ()),
        ("silence", demo.url + "/#/alerts?silence=%7Balertname%3D%22PaymentsFail%22%7D", shown("dialog"), ()),
        ("changes", address(demo, checkout), changes, ()),
        ("new-alert", address(demo, checkout), new_alert, ()),
        ("saved", None, panel("#history"), ()),
        ("times", None, panel("#time"), ()),
        ("columns", None, panel("#columns"), ()),
        ("export", None, panel("#export"), ()),
        ("more", None, panel("#more"), ()),
        ("completion", demo.url + "/#/search", completing, (400,)),
        ("admin", demo.url + "/#/admin", lambda view: view.page.get_by_text("Free disk").wait_for(), ()),
        ("mistake", address(demo, '{service="checkout"} |= |= "x"'), mistaken, (400,)),
        ("find", demo.url + "/#/search", finding, ()),
        ("manual", demo.url + "/#/manual/start/production", shown(".manual"), ()),
        ("plain", address(demo, "status>=500 -healthcheck", c="path,status", order="by:status"), with_logql, ()),
        ("wrapped", demo.url + "/#/search", wrapped, ()),
        ("fields", None, fields, ()),
        ("usage", usage.company(web).url + "/#/usage", usage.loaded, ()),
        ("empty", empty.url, card, ()),
        ("sign-in", guarded.url, card, (401,)),
        ("tenant", tenants.url, card, (401,)),
    ]


def enter(view, url, allow):
    view.page.eval_on_selector_all(POPUPS, "all => all.forEach((one) => (one.popover ? one.hidePopover() : one.close()))")
    view.wait("popups => !document.querySelector(popups)", POPUPS)
    if url and not url.startswith(view.origin + "/"):
        return view.visit(url, allow)
    view.allowed |= set(allow)
    if url:
        view.go(url)


@test
def looks(web):
    """every state, at 1280 and 390 pixels, light and dark: axe finds nothing, and nothing is wider than the window"""
    wrong, all_states = [], states(web)
    for width, height in SIZES:
        view = web.view("about:blank", width, height)
        for name, url, act, allow in all_states:
            view.page.emulate_media(color_scheme="light")
            enter(view, url, allow)
            try:
                act(view)
            except Exception as error:  # noqa: BLE001 - the other states are worth a look too
                view.problems.append(str(error).split("\n")[0])
            # The page behind a popup is another state.
            part = ALIKE | {"include": [[POPUPS]]} if view.page.locator(POPUPS).count() else ALIKE
            view.problems += view.violations(part)
            web.picture(view, "%s-%d-light" % (name, width))
            # Between light and dark only colours differ, and those do not depend on the width.
            if width == SIZES[0][0] or web.takes_pictures:
                view.page.emulate_media(color_scheme="dark")
                view.problems += ["dark: " + violation for violation in view.violations(part, runOnly=["color-contrast"])]
                web.picture(view, "%s-%d-dark" % (name, width))
            wrong += ["%s at %d: %s" % (name, width, problem) for problem in view.problems]
            view.problems = []
    assert not wrong, "\n" + "\n".join(wrong)


@pytest.mark.readme
@test
def readme(web):
    """the README's pictures of the demo: the home page, a service, a search and the errors"""
    demo = fill_demo(web.server("demo", ruler={"directory": ROOT + "/scripts/demo/rules"}), "--monitoring")
    until(lambda: {"ServiceOutage", "NewError"} <= {alert["alertname"] for alert in demo.alerts()}, "the demo's alerts fire")

    def save(view, name):
        view.page.mouse.move(0, 0)
        view.page.screenshot(path="%s/docs/images/%s.png" % (ROOT, name))

    for name, path, selector in ("home", "", ".ongoing"), ("service", "/checkout", ".chart-plot"):
        view = web.view(f"{demo.url}/#/services{path}?t=1h", 1360, 860)
        shown(selector)(view)
        save(view, name)
    view = web.view(address(demo, "status>=500"), 1360, 730)
    lines(view)
    view.page.locator("#lines > .row:nth-child(n+4)", has_text="request failed").first.locator(".line").click()
    view.page.locator(".details").wait_for()
    view.page.locator("#fields p", has_text="whole range").first.wait_for()
    save(view, "search")
    view = web.view(demo.url + "/#/errors?t=1h", 1360, 730)
    view.page.locator("#audience:not(:empty)").wait_for()
    view.settled()
    save(view, "errors")
