"""Tables and charts of `stats`, a team's own dashboards, and what charts and saved searches keep."""

import functools
import json
import re
import shlex
import subprocess
import sys
import time

from browser import address, push, shared, test
from oncall import MS, copied, counted, opened

from server_process import ROOT

ROUTES = 12
SLOWEST = [f"/route/{number}" for number in range(ROUTES, 2, -1)]


@shared
def server(web):
    """Route N of checkout has 10 lines that take N tenths of a second; its first line fails."""
    made = web.server("aggregating")
    now = time.time_ns()
    lines = []
    for index in range(10 * ROUTES):
        route = index % ROUTES + 1
        fields = {
            "msg": "served",
            "route": f"/route/{route}",
            "status": 502 if index < ROUTES else 200,
            "took": f"{route}00ms",
            "user": f"u{index % 5}",
        }
        lines.append((now - (10 * ROUTES - index) * 20_000 * MS, json.dumps(fields)))
    push(made, lines, {"service_name": "checkout"})
    push(made, ['msg=served route="/<b>\\"cart" status=200 took=9s', "msg=idle"], {"service_name": "cart"})
    return made


def table(view, within="#chart"):
    view.page.locator(f"{within} .stats-table").first.wait_for()
    view.settled()
    cells = "rows => rows.map((row) => [...row.cells].map((cell) => cell.textContent))"
    return view.page.eval_on_selector_all(f"{within} .stats-table tbody tr", cells)


def shows(view, text):
    view.wait("text => new URLSearchParams(location.hash.split('?')[1]).get('q') === text", text)
    view.settled()


def look(web, view, name):
    """Takes a picture, and checks accessibility and width."""
    web.picture(view, f"{name}-{view.page.viewport_size['width']}-light")
    assert not (violations := view.violations()), violations


def store(source, panels):
    dashboard = {"name": "Shop", "panels": [{"title": title, **panel} for title, panel in panels.items()]}
    return json.loads(source.send("POST", "/sigyn/api/v1/dashboards", dashboard).checked("the dashboard"))["id"]


def logq(web, command):
    done = subprocess.run([web.binaries / "logq", *shlex.split(command)[1:]], capture_output=True, text=True, check=True)
    return [line.split() for line in done.stdout.splitlines()]


@test
def ten_slowest(web):
    """stats: the ten slowest routes of checkout are on our dashboard after at most six actions, also on a phone"""
    source = server(web)
    for width, height, target in [(1280, 800, "Create"), (390, 844, "Our dashboard")]:
        view = web.view(source.url + "/#/search", width, height)
        page = view.page
        view.rows()
        view.settled()
        actions = [
            functools.partial(view.ask, "service=checkout"),
            *([page.locator("#fields-open").click] if width < 640 else []),
            page.locator("#fields summary", has_text=re.compile("^took")).click,
            page.get_by_role("button", name="Top 10 by route").click,
            page.get_by_role("button", name="Add to dashboard").click,
            page.locator("[popover]").get_by_role("button", name=target).click,
        ]
        assert len(actions) <= 6
        for action in actions[:-3]:
            action()
        web.picture(view, f"stats-field-{width}")
        actions[-3]()
        assert table(view)[0] == ["/route/12", "1.2 s", "10"]
        look(web, view, "stats-table")
        actions[-2]()
        page.wait_for_selector("[popover] :focus")
        look(web, view, "stats-add")
        actions[-1]()
        assert [row[0] for row in table(view, "#dashboard .panel:last-child")] == SLOWEST
        look(web, view, "own-dashboard")


@test
def built_by_clicks(web):
    """stats: a table is built and sorted by clicks, becomes a chart, leads to its lines, and is the same in logq"""
    view = opened(web, "", server(web))
    page = view.page
    route = page.locator("#fields details", has=page.locator(".name", has_text=re.compile("^route$")))
    route.locator("summary").click()
    route.get_by_role("button", name="Count", exact=True).click()
    assert len(table(view)) == ROUTES + 2
    page.get_by_role("button", name="+ Measure").click()
    page.get_by_role("button", name="max(took)").wait_for()
    look(web, view, "stats-measures")
    page.get_by_role("button", name="max(took)").click()
    shows(view, "| stats count(), max(took) by route")
    page.get_by_role("button", name="+ Group").click()
    page.get_by_role("button", name="service", exact=True).click()
    shows(view, "| stats count(), max(took) by route, service")
    page.locator("th").get_by_role("button", name="max(took)").click()
    text = "| stats count(), max(took) by route, service | sort max(took) desc"
    shows(view, text)
    rows = table(view)
    assert (rows[0], rows[-1]) == (['/<b>"cart', "cart", "1", "9 s"], ["(none)", "cart", "1", "–"])
    command = copied(view, "Copy as a logq command")
    assert logq(web, command)[:3] == [
        ["route", "service", "count()", "max(took)"],
        ['/<b>"cart', "cart", "1", "9s"],
        ["/route/12", "checkout", "10", "1.2s"],
    ]
    assert logq(web, command.replace(" -- ", " -o csv -- "))[2] == ["/route/12,checkout,10,1.2"]
    assert json.loads(logq(web, command.replace(" -- ", " -o jsonl -- "))[-1][0]) == {
        "route": "",
        "service": "cart",
        "count()": 1,
        "max(took)": None,
    }
    for row, count in [(0, 1), (1, 10), (ROUTES + 1, 1)]:
        page.locator(".stats-table tbody tr").nth(row).click()
        counted(view, count)
        view.settled()
        page.go_back()
        table(view)
    page.get_by_role("button", name="Chart", exact=True).click()
    page.locator(".stats-chart").nth(1).wait_for()
    look(web, view, "stats-chart")
    assert ["max(took)", "in", "seconds"] in logq(web, copied(view, "Copy as a logq command").replace(" -- ", " -o chart -- "))
    page.get_by_role("button", name="Remove: max(took)").click()
    shows(view, "| stats count() by route, service, time()")


@test
def own_dashboard(web):
    """stats: a dashboard's panels share a filter, can be changed, show on a wall, and export as valid JSON for Grafana"""
    source = server(web)
    panels = {
        "Routes": {"query": "service=checkout | stats count(), p95(took), count_distinct(user) by route | head 3"},
        "Trend": {"query": '{service_name="checkout"} | stats avg(took) by status, time(5m)'},
        "Slowest": {"query": "served", "order": "by:took", "columns": "route,took"},
        "Rate": {"query": 'sum by (service_name) (count_over_time({service_name=~".+"}[$__auto]))'},
    }
    view = web.view(f"{source.url}/#/dashboards/{store(source, panels)}", 1920, 1080, allow=(409,))
    page = view.page

    def titles(expected):
        view.wait("titles => [...document.querySelectorAll('.panel h3')].map((one) => one.textContent).join() === titles.join()", expected)
        view.settled()

    def choose(menu, *items):
        page.get_by_role("button", name=menu).click()
        for item in items:
            page.get_by_role("button", name=item, exact=True).click()

    titles(list(panels))
    assert table(view, "#dashboard")[0] == ["/route/1", "10", "100 ms", "5"]
    assert view.texts(".panel .row .column")[:4] == ['/<b>"cart', "9s", "/route/12", "1200ms"]
    assert view.texts(".panel:last-child .key b") == ["3", "2"]
    look(web, view, "own-dashboard")

    with page.expect_download() as download:
        choose("Dashboard options", "Export for Grafana")
    subprocess.run([sys.executable, f"{ROOT}/scripts/test/clients/dashboard-schema.py", download.value.path()], check=True)
    with open(download.value.path()) as file:
        exported = json.load(file)["panels"]
    assert [panel["type"] for panel in exported] == ["table", "timeseries", "logs", "timeseries"]
    for target in [target for panel in exported for target in panel["targets"]]:
        query = target["expr"].replace("$__range", "1h").replace("$__auto", "1h")
        command = "instant-query" if target["queryType"] == "instant" else "query"
        assert logq(web, shlex.join(["logq", command, query, "--addr", source.url]))

    page.fill("#variable-filter", "status>=500")
    page.press("#variable-filter", "Enter")
    view.wait("document.querySelector('.stats-table td.measure')?.textContent === '1'")
    view.settled()
    assert view.texts(".stats-chart .key span")[:1] == ["502"] and len(view.texts(".stats-chart .key")) == 1
    assert page.locator(".panel .row").count() == ROUTES and len(view.texts(".panel:last-child .key")) == 1

    choose("Options of Trend", "Move earlier")
    titles(["Trend", "Routes", "Slowest", "Rate"])
    choose("Options of Slowest", "Remove", "Remove for everyone")
    titles(["Trend", "Routes", "Rate"])
    choose("Options of Routes", "Edit")
    page.get_by_label("Title").fill("Users")
    page.locator("dialog textarea").fill("| stats count_distinct(user)")
    look(web, view, "own-edit")
    page.get_by_role("button", name="Save", exact=True).click()
    titles(["Trend", "Users", "Rate"])
    assert view.texts("#dashboard .stats-numbers b") == ["5"]

    choose("Dashboard options", "Wall view")
    page.locator("header").wait_for(state="hidden")
    view.wait("location.hash.includes('refresh=30s')")
    web.picture(view, "own-wall")
    page.get_by_role("button", name="Exit wall view").click()
    page.locator("#board-menu").wait_for()
    view.settled()

    store(source, {"Theirs": {"query": ""}})
    choose("Options of Rate", "Move earlier")
    page.locator("#notice", has_text="changed meanwhile").get_by_role("button").click()
    titles(["Theirs"])
    choose("Dashboard options", "Rename")
    page.get_by_label("Name", exact=True).fill("Store")
    page.get_by_role("button", name="Save", exact=True).click()
    page.locator(".board-head h2", has_text="Store").wait_for()
    view.settled()
    choose("Dashboard options", "Delete", "Delete for everyone")
    page.get_by_text("Your team has no dashboard yet").wait_for()


@test
def sorted_command(web):
    """stats: the copied logq command keeps the order and the columns, and a saved search its time range"""
    view = opened(web, "service=checkout", server(web), order="by:took", c="route,took", t="3h")
    page = view.page
    page.click("#export")
    rows = logq(web, copied(view, "Copy as a logq command"))
    assert rows[0] == ["TIME", "ROUTE", "TOOK", "LINE"] and [row[2] for row in rows[1::10]] == [
        f"{route}00ms" for route in range(ROUTES, 0, -1)
    ]
    page.click("#history")
    page.get_by_label("Name for this search").fill("slow")
    page.get_by_role("button", name="Save", exact=True).click()
    page.locator(".saved").wait_for()
    view.visit(server(web).url + "/#/search")
    view.rows()
    page.click("#history")
    page.click(".saved .query")
    view.wait("document.getElementById('range').textContent === 'Last 3 hours'")


@test
def charts(web):
    """stats: topk lists its number of rows; a dashboard's charts have names, and take keys"""
    view = web.view(
        address(server(web), 'topk(2, sum by (route) (count_over_time({service_name="checkout"} | json [$__auto])))'), 1920, 1080
    )
    page = view.page
    page.locator("#chart tbody tr").first.wait_for()
    assert page.locator("#chart tbody tr").count() == 2 and "10 more series" in page.inner_text("#chart")
    view.visit(web.demo().url + "/#/dashboards/cloudfront")
    page.locator(".panel").first.wait_for()
    view.settled()
    names = page.eval_on_selector_all(".chart-plot svg", "all => all.map((one) => one.getAttribute('aria-label'))")
    assert len(set(names)) == len(names) == 4
    page.locator(".chart-plot svg").first.focus()
    page.keyboard.press("ArrowLeft")
    page.locator(".chart-tip strong").first.wait_for()
    web.picture(view, "dashboard")
