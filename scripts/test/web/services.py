"""The home page and a service's page answer their questions in at most two clicks."""

import time

from browser import push, shared, test, until
from oncall import counted

from client import SIGYN
from monitoring.service_logs import ORDERS, SEARCH, company

HOSTILE = '<img src=x onerror=alert(1)>"\\ /?#%'


@shared
def server(web):
    made = web.server("services", limits={"reject_old_samples": False})
    made.push(company(time.time_ns())).checked("the push")
    return made


def opened(web, fragment="", **options):
    view = web.view(server(web).url + fragment, **options)
    view.page.locator(".services h2").wait_for()
    view.settled()
    return view


def row(view, name):
    link = view.page.get_by_role("link", name=name, exact=True)
    return view.page.locator(".health-table tbody tr", has=link).first


@test
def is_everything_ok(web):
    """the worst service is first, staging stands apart, and a deployment has what followed it"""
    view = opened(web)
    assert view.texts(".verdict h2") == ["api is failing, and mailer has stopped"]
    assert view.texts(".health-table caption") == ["production", "staging"]
    assert view.texts(".health-table .health") == ["Failing", "Stopped", "OK", "OK", "OK"]
    assert "load balancer" in row(view, "edge").inner_text()
    assert row(view, "api").locator(".version").inner_text() == "2.0.0"
    assert "No alert rule exists" in view.page.inner_text(".caution")
    events = view.page.locator(".events li")
    harmful = events.filter(has_text="api deployed 2.0.0").inner_text()
    assert "failure rate rose from 0% to 2" in harmful and "1 new error appeared" in harmful
    assert "No harm seen" in events.filter(has_text="catalog deployed").inner_text()
    for width, scheme in (1280, "dark"), (390, "light"):
        view.page.set_viewport_size({"width": width, "height": 844})
        view.page.emulate_media(color_scheme=scheme)
        assert view.violations() == []


@test
def which_route_is_slowest(web):
    """a slow route says since when, and shows its slowest requests"""
    view = opened(web)
    row(view, "catalog").get_by_role("link", name="catalog").click()
    assert "Slower since" in row(view, SEARCH).inner_text()
    assert view.texts(".operations tbody th a")[0] == SEARCH
    view.page.get_by_role("link", name=SEARCH).click()
    view.page.get_by_role("heading", name="Slowest requests").wait_for()
    assert view.texts(".examples b") == ["2 s"] * 10
    assert view.violations() == []
    view.page.get_by_role("link", name="Open in Search").click()
    view.rows()
    assert view.page.input_value("#query").startswith(f'service=catalog operation=="{SEARCH}"')


@test
def numbers_lead_to_lines(web):
    """each count opens exactly its lines, as a short plain search"""
    view = opened(web, "/#/services/api?l.env=production")
    page = view.page
    figures = page.locator(".charts figcaption a")
    for link in (
        figures.nth(0),
        figures.nth(2),
        figures.last,
        row(view, ORDERS).locator("td a").first,
    ):
        count = int(link.inner_text().split()[0].replace(",", ""))
        link.click()
        counted(view, count)
        search = page.input_value("#query")
        assert search.startswith("service=api env=production") and len(search) < 100, search
        page.go_back()
        page.locator(".chart-plot").first.wait_for()
        view.settled()
    assert page.locator(".chart-plot .marked").count() == page.locator(".chart-plot").count()
    page.get_by_role("link", name="staging", exact=True).click()
    page.locator(".subject .health.ok").wait_for()


@test
def failed_rows(web):
    """a failed request is red, whatever its level"""
    view = web.view(server(web).url + "/#/search?q=service=api+status>=200")
    view.rows(10)
    rows = (
        "rows => rows.map((row) => [row.matches('.failed'), row.entry.text.includes('status=500')])"
    )
    assert {tuple(pair) for pair in view.page.eval_on_selector_all("#lines > .row", rows)} == {
        (True, True),
        (False, False),
    }


@test
def incident_on_top(web):
    """an open incident is in the banner, and a click shows it"""
    source = web.server("incident-on-top")
    push(source, ["method=GET path=/pay status=500"] * 20, {"service": "pay"})
    rule = {"alert": "Down", "search": "is:outcome", "measure": "failure_rate", "by": "service"}
    rule |= {"above": "5%", "window": "5m"}
    group = {"name": "g", "interval": "1s", "rules": [rule]}
    source.send("POST", "/loki/api/v1/rules/shop", group).checked("the rule")
    until(lambda: source.get(SIGYN + "incidents")["incidents"], "an incident")
    view = web.view(source.url)
    view.page.locator(".verdict .ongoing a", has_text="pay: failure rate is 100").click()
    view.page.locator(".incident").wait_for()


@test
def many_and_strange_names(web):
    """the first line opens the page; 500 services are filtered; a name stays text"""
    source = web.server("many-services")
    view = web.view(source.url)
    page = view.page
    page.get_by_text("No logs yet").wait_for()
    names = [HOSTILE, *(f"service-{number}" for number in range(499))]
    line = "method=GET path=/ status=200"
    source.push([(time.time_ns(), {"service": name}, line) for name in names]).checked("the push")
    page.get_by_role("button", name="Show all 500").click()
    assert page.locator(".health-table tbody tr").count() == 500
    page.get_by_label("Filter services").fill("onerror")
    page.get_by_role("link", name=HOSTILE).click()
    page.get_by_role("heading", name=HOSTILE).wait_for()
    page.get_by_role("link", name="Search its lines").click()
    counted(view, 1)
