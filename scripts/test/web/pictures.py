"""Every state, wide and narrow, light and dark: no violation of axe, nothing cut off, and a picture for whoever changes the page."""
import re

import access
import oncall
import usage
import pytest
from browser import address, fill_demo, test, until
from server_process import ROOT

ALL = '{service_name=~".+"}'
SIZES = [(1280, 800), (390, 844)]
# Of what repeats, axe looks at the first few: its time grows with every row.
ALIKE = {"exclude": [["#lines > .row:nth-child(n+7)"], [".around .row:nth-child(n+4)"], [".fields > details:nth-child(n+5)"], [".pair:nth-child(n+4)"], ["#choices > :nth-child(n+5)"],
                     [".panel .row:nth-child(n+4)"], ["tbody > tr:nth-child(n+5)"]]}


def lines(view):
    view.rows(5)
    view.settled()


def tools(view):
    """A narrow window shows the tools on request."""
    lines(view)
    if view.page.locator("#tools-open").is_visible():
        view.page.click("#tools-open")


def with_logql(view):
    lines(view)
    view.page.click("#logql-open")


def opened(view):
    lines(view)
    view.page.locator("#lines > .row", has_text="method=").first.locator(".line").click()
    view.page.locator(".details").wait_for()


def around(view):
    opened(view)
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
    view.page.locator(".curve .chart-plot").first.wait_for()


def stack_trace(view):
    view.rows()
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
    view.page.evaluate("localStorage.clear()")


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
    """Name, address, what is done there, statuses that it provokes."""
    demo, empty = web.demo(), web.server("never-filled")
    guarded, _ = access.guarded(web)
    tenants = web.server("tenants", auth_enabled=True)
    rules(demo)
    checkout = '{service="checkout"} |= "failed" | json | status >= 500'
    return [
        ("lines", demo.url + "/#/search", lines, ()),
        ("filtered", address(demo, checkout, c="status,error"), lines, ()),
        ("plain", address(demo, "status>=500 -healthcheck", c="path,status", order="by:status"), with_logql, ()),
        ("open", address(demo, checkout), opened, ()),
        ("around", address(demo, checkout), around, ()),
        ("wrapped", demo.url + "/#/search", wrapped, ()),
        ("fields", demo.url + "/#/search", fields, ()),
        ("patterns", demo.url + "/#/search", patterns, ()),
        ("split", address(demo, '{job="aws_alb"}', split="path"), lines, ()),
        ("access-logs", address(demo, '{job="aws_alb"}'), lines, ()),
        ("pino", address(oncall.server(web), oncall.PINO), lines, ()),
        ("stack-trace", address(oncall.server(web), '{service_name="java-json"}'), stack_trace, ()),
        ("dashboard", demo.url + "/#/dashboards/alb", dashboard, ()),
        ("dashboards", demo.url + "/#/dashboards", shown(".board-list"), ()),
        ("home", demo.url, shown(".health-table"), ()),
        ("service", demo.url + "/#/services/checkout?t=1h", shown(".chart-plot"), ()),
        ("route", demo.url + "/#/services/checkout?t=1h&operation=POST+/api/cart", shown(".examples"), ()),
        ("new-alert", address(demo, checkout), new_alert, ()),
        ("saved", demo.url + "/#/search", panel("#history"), ()),
        ("help", demo.url + "/#/search", menu_item("Query help"), ()),
        ("find", demo.url + "/#/search", finding, ()),
        ("times", demo.url + "/#/search", panel("#time"), ()),
        ("columns", demo.url + "/#/search", panel("#columns"), ()),
        ("export", demo.url + "/#/search", panel("#export"), ()),
        ("more", demo.url + "/#/search", panel("#more"), ()),
        ("keys", demo.url + "/#/search", menu_item("Keyboard shortcuts"), ()),
        ("admin", demo.url + "/#/admin", lambda view: view.page.get_by_text("Free disk").wait_for(), ()),
        ("send", demo.url + "/#/send/files", lambda view: view.page.locator(".arrival b").wait_for(), ()),
        ("manual", demo.url + "/#/manual/start/production", lambda view: view.page.locator(".manual").wait_for(), ()),
        ("usage", demo.url + "/#/usage", usage.loaded, ()),
        ("usage-tenants", usage.company(web).url + "/#/usage", usage.loaded, ()),
        ("alerts", demo.url + "/#/alerts", alerts, ()),
        ("silence", demo.url + "/#/alerts?silence=%7Balertname%3D%22PaymentsFail%22%7D", alerts, ()),
        ("changes", address(demo, checkout), changes, ()),
        ("delete", demo.url + "/#/search", menu_item("Delete matching logs", re.compile(r"Delete [\d,]+ lines")), ()),
        ("completion", demo.url + "/#/search", completing, (400,)),
        ("mistake", address(demo, '{service="checkout"} |= |= "x"'), mistaken, (400,)),
        ("live", address(demo, ALL, live=1), live, ()),
        ("chart", address(demo, 'sum by (service) (rate({service=~".+"}[5m]))'), chart, ()),
        ("nothing", address(demo, '{service="checkout"} |= "no such thing" | json'), nothing, ()),
        ("empty", empty.url, card, ()),
        ("sign-in", guarded.url, card, (401,)),
        ("tenant", tenants.url, card, (401,)),
    ]


@test
def looks(web):
    """every state, at 1280 and 390 pixels, light and dark: axe finds nothing, and nothing is wider than the window"""
    wrong, all_states = [], states(web)
    for width, height in SIZES:
        view = web.view("about:blank", width, height, reduced_motion="reduce")
        for name, url, act, allow in all_states:
            view.page.emulate_media(color_scheme="light")
            view.visit(url, allow)
            try:
                act(view)
            except Exception as error:  # noqa: BLE001 - the other states are worth a look too
                view.problems.append(str(error).split("\n")[0])
            view.problems += view.violations(ALIKE)
            web.picture(view, "%s-%d-light" % (name, width))
            # Between light and dark only colours differ, and those do not depend on the width.
            if width == SIZES[0][0] or web.takes_pictures:
                view.page.emulate_media(color_scheme="dark")
                view.problems += ["dark: " + violation for violation in view.violations(ALIKE, runOnly=["color-contrast"])]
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
