"""Plain search, sorting, distinct counts, whole requests, saved searches and the alert dialog."""

import json
import re
import time

from aggregating import store
from browser import address, push, test
from oncall import MS, PINO, counted, field, filter_by, legend, opened, server
from playwright.sync_api import expect


def chips(view):
    return view.texts("#parts li span")


def typed(view):
    view.settled()
    return view.page.input_value("#query")


@test
def missing_fields(web):
    """`sort` and `fields` warn of a field that no line has"""
    view = opened(web, "errored | sort tok desc")
    view.page.locator("#notice", has_text="no matching line has the field `tok`").wait_for()
    view.ask("errored -404 | fields pid, level, tak")
    view.page.locator("#notice", has_text="no listed line has the field `tak`").wait_for()
    assert "pid" not in view.page.inner_text("#notice")


@test
def plain_stays_plain(web):
    """B3: typed text stays editable with one chip per term, also after clicks and a reload; its LogQL is shown on request"""
    view = opened(web, "res.status>=500 errored")
    page = view.page
    counted(view, 300)
    assert typed(view) == "res.status>=500 errored" and chips(view) == ["res.status>=500", "errored"]
    assert page.locator("#logql").is_hidden()
    page.get_by_role("button", name="Remove: res.status>=500").click()
    assert typed(view) == "errored"
    page.locator("#lines .line").first.click()
    filter_by(view, "pid")
    legend(view, ["error 300"])
    page.click("#legend button")
    assert typed(view) == "errored pid=7 level==error"
    page.reload()
    counted(view, 300)
    assert chips(view) == ["errored", "pid=7", "level==error"]
    page.click("#logql-open")
    logql = page.inner_text("#logql-text")
    page.click("#logql-edit")
    assert typed(view) == logql and logql.startswith("{")
    counted(view, 300)
    view.ask("service=pino")
    page.click("#tab-patterns")
    page.locator("#patterns tr", has_text="/items/").get_by_role("button", name="Exclude").click()
    assert typed(view).startswith('service=pino | headline not "')
    counted(view, 300)


@test
def slow_edit(web):
    """The result is dimmed from a click until the server has written the next query, or has failed"""
    view = opened(web, "errored")
    view.allowed = {500}
    page = view.page
    legend(view, ["error 300"])
    view.settled()
    held = []
    page.route("**/v1/translate", lambda route: held.append(route) if "edits=" in route.request.post_data else route.continue_())

    def click():
        page.click("#legend button")
        view.until(lambda: held, "the edit is requested")
        expect(page.locator("#result")).to_have_attribute("aria-busy", "true")
        expect(page.locator("#scroller")).to_have_css("opacity", "0.5")
        return held.pop()

    click().fulfill(status=500, body="disk on fire")
    expect(page.locator("#notice")).to_contain_text("disk on fire")
    expect(page.locator("#result")).to_have_attribute("aria-busy", "false")
    click().continue_()
    assert typed(view) == "errored level==error"
    expect(page.locator("#scroller")).to_have_css("opacity", "1")


@test
def quick_clicks(web):
    """clicks before the first response all apply, with one translation each"""
    source = web.server("quick-clicks")
    lines = [f"zone={zone} tier={tier}" for zone in "abc" for tier in "xy"]
    push(source, lines, {"service": "shop"})
    view = opened(web, "zone", source)
    page, held, is_holding = view.page, [], False

    def intercept(route):
        # Completion translates at any time after typing.
        is_completion = "fields=all" in route.request.post_data
        return held.append(route) if is_holding and not is_completion else route.continue_()

    page.route("**/v1/translate", intercept)

    def hold():
        nonlocal is_holding
        is_holding = True

    def release():
        nonlocal is_holding
        is_holding = False
        while held:
            held.pop().continue_()

    def value(name, text):
        return field(view, name).locator(".pair", has=page.get_by_text(text, exact=True))

    def click_all(clicks, text):
        hold()
        for control in clicks:
            control.click()
        for _ in clicks:
            view.until(lambda: held, "the next edit is requested")
            held.pop(0).continue_()
        view.edited(text)
        release()

    def apply(clicks, text, count):
        click_all(clicks, text)
        counted(view, count)
        # The sidebar translates a search without its chosen values, to count the others.
        field(view, "zone")

    def chip(label):
        return page.get_by_role("button", name=f"Remove: {label}", exact=True)

    filters = [value("zone", "a").locator(".only"), value("tier", "x").locator(".not")]
    apply(filters, "zone zone=a -tier=x", 1)
    apply([chip("zone=a"), chip("-tier=x")], "zone", 6)
    apply([value("zone", text).locator("input") for text in "ab"], "zone (zone=a OR zone=b)", 4)
    expect(value("zone", "c").locator("input")).not_to_be_checked()

    # A search that is typed meanwhile replaces the click.
    hold()
    chip("zone").click()
    view.until(lambda: held, "the edit is requested")
    late = held.pop()
    release()
    page.fill("#query", "tier=y")
    page.press("#query", "Enter")
    counted(view, 3)
    late.continue_()
    assert typed(view) == "tier=y"

    # The controls of `stats` change the clause that the earlier clicks have left.
    def heading(name):
        return page.locator("th").get_by_role("button", name=name, exact=True)

    three = "| stats count(), count_distinct(zone), count_distinct(tier)"
    start = f"{three} by zone, tier"
    for clicks, text in [
        ([chip("count()"), chip("tier")], "| stats count_distinct(zone), count_distinct(tier) by zone"),
        ([heading("zone"), page.get_by_role("button", name="Chart", exact=True)], f"{start}, time() | sort zone asc"),
        ([heading("zone"), heading("zone")], f"{start} | sort zone desc"),
        ([heading("tier"), chip("tier")], f"{three} by zone"),
        ([chip("tier"), heading("tier")], f"{three} by zone"),
        ([chip("count()"), chip("count_distinct(zone)"), chip("count_distinct(tier)")], "| stats count_distinct(tier) by zone, tier"),
    ]:
        view.ask(start)
        click_all(clicks, text)


@test
def lines_of_a_series(web):
    """a point of a chart and a key of a panel lead to the lines of their series"""
    source = web.server("series-lines")
    push(source, [(time.time_ns() - 600_000 * MS + n, f"zone={'ab'[n % 2]} n={n}") for n in range(5)])
    counts = 'sum by (zone) (count_over_time({service="test"} | logfmt [2h]))'
    query = f'label_replace({counts}, "copy", "$1", "zone", "(.*)")'
    view = web.view(address(source, query))
    page = view.page
    page.locator("#chart .chart-plot svg").focus()
    for key in "End", "Enter":
        page.keyboard.press(key)
    view.edited('{service="test"} | logfmt | zone="a"')
    counted(view, 3)
    view.visit(f"{source.url}/#/dashboards/{store(source, {'Zones': {'query': query}})}")
    page.locator(".panel .key").last.click()
    view.edited('{service="test"} | logfmt | zone="b"')
    counted(view, 2)


@test
def grouping(web):
    """Chips show how operators group, and a word that looks like an operator gets a warning"""
    view = opened(web, "nowhere OR errored AND res.status>=500")
    counted(view, 300)
    assert chips(view) == ["nowhere OR (errored AND res.status>=500)"]
    assert view.page.locator("#literal").is_hidden()
    view.ask("errored res.status!=200,404")
    assert "write `res.status!=(200,404)`" in view.page.inner_text("#literal")


@test
def other_products(web):
    """A query of CloudWatch sets the columns, order and limit, and a dashboard shows the advice for other syntax"""
    view = opened(web, "fields @timestamp, pid | filter res.status >= 500 | sort @timestamp asc | limit 7")
    page = view.page
    page.locator("#foot", has_text="The first 7 lines").wait_for()
    assert page.text_content("#order") == "Oldest first" and "pid" in page.text_content("#heads")
    view.ask("{ $.res.status >= 500 } errored")
    counted(view, 300)
    view.ask("filter res.status >= 500 | STATS count(*) by bin(1d)")
    page.locator(".stats-chart svg").first.wait_for()
    source = web.server("pasted")
    push(source, [json.dumps({"res": {"status": 500}, "n": number}) for number in range(5)])
    board = store(source, {"A": {"query": "filter res.status >= 500 | limit 3"}, "B": {"query": "*:errored"}})
    view.visit(f"{source.url}/#/dashboards/{board}")
    page.get_by_text("is taken literally").wait_for()
    view.wait("document.querySelectorAll('[aria-label=Lines]:not(#lines) .row').length === 3")


@test
def first_view(web):
    """B4: the first view has an empty box with the hint, over all lines; on a phone, controls leave two thirds for the lines"""
    view = web.view(server(web).url + "/#/search", 390, 844)
    page = view.page
    view.rows()
    assert typed(view) == "" and "status>=500" in page.get_attribute("#query", "placeholder") and "q=" not in page.url
    counted(view, 21_656)
    assert page.locator("#scroller").bounding_box()["y"] < 844 / 3
    most, plot = (page.locator(name).bounding_box() for name in ("#most", "#plot"))
    assert most["x"] >= 0 and most["x"] + most["width"] <= plot["x"] + 0.5, "the maximum covers bars"
    background = "(button) => getComputedStyle(button).backgroundColor"
    assert page.locator("#changed").is_visible()
    assert page.eval_on_selector("#changed", background) != page.eval_on_selector("#earlier", background)
    page.click("#tools-open")
    assert page.locator("#export").is_visible() and page.locator("#earlier").is_visible()


@test
def sorted_columns(web):
    """a click on a column sorts the whole range, both ways, and a field shows its distinct count"""
    view = opened(web, PINO, c="responseTime")
    page = view.page
    for first in (["5999", "5998"], ["0", "1"]):
        page.get_by_title("Sort the whole range by responseTime").click()
        assert typed(view) == PINO and view.texts("#lines .column")[:2] == first
    counted(view, 6000)
    assert "first 1,000 lines" in page.inner_text("#foot")
    assert "2 distinct values" in field(view, "msg").inner_text()
    addresses = field(view, "req_ip")
    estimate = re.search(r"about ([\d,]+) distinct", addresses.inner_text())[1]
    assert abs(int(estimate.replace(",", "")) - 3601) <= 72
    addresses.locator(".pair button").first.click()
    counted(view, 2400)
    view.ask("service=pino | sort responseTime desc")
    assert view.texts("#lines .column")[:2] == ["5999", "5998"]
    view.ask(PINO + " | json | distinct msg")
    assert len(view.texts("#lines .line")) == 2


@test
def completed_additions(web):
    """completion knows sort, distinct, subqueries and the new functions"""
    view = opened(web, PINO)
    for text, offered in [
        (PINO + " | json | so", "sort"),
        (PINO + " | json | dis", "distinct"),
        (PINO + " | json | sort resp", "responseTime"),
        (PINO + " | json | sort responseTime d", "desc"),
        (PINO + " | json | user i", "in"),
        (PINO + ' | user in ({service_name="gateway"} | too', "took"),
        ("approx_c", "approx_count_distinct"),
        ("clamp", "clamp_min"),
    ]:
        found = view.page.evaluate(
            """async (text) => {
                const {candidates} = await import(new URL("ui/editor/complete.js", location.href));
                const now = BigInt(Date.now()) * 1000000n;
                return (await candidates(text, text.length, {from: now - 3600000000000n, to: now}))?.list[0]?.text;
            }""",
            text,
        )
        assert found == offered, (text, found)


@test
def shared_searches(web):
    """a saved search reaches another browser; those in local storage move to the server and replace none"""
    source = web.server("searches")
    push(source, ["one", "two"])
    mine = opened(web, "one", source, order="oldest").page
    mine.click("#history")
    mine.get_by_label("Name for this search").fill("<b>first</b>")
    mine.keyboard.press("Enter")
    mine.locator(".saved").wait_for()
    other = opened(web, "", source)
    page = other.page
    old = {"name": "<b>first</b>", "query": "two", "columns": None, "split": "", "order": "newest"}
    page.evaluate("(saved) => localStorage.setItem('sigyn-saved', JSON.stringify([saved]))", old)
    page.click("#history")
    page.locator(".saved").nth(1).wait_for()
    stored = [(search["name"], search["query"]) for search in source.get("/sigyn/api/v1/searches")["searches"]]
    assert stored == [("<b>first</b>", "one"), ("<b>first</b> (2)", "two")]
    assert page.evaluate("localStorage.getItem('sigyn-saved')") == "[]"
    page.get_by_role("button", name="Remove <b>first</b> (2)").click()
    page.get_by_role("button", name="Remove for everyone").click()
    page.locator(".saved").nth(1).wait_for(state="detached")
    page.click(".saved .query")
    assert typed(other) == "one" and page.inner_text("#order") == "Oldest first"


@test
def grouped_alert(web):
    """the alert dialog groups by a field, sets the threshold by a click on the curve, and stores severity and summary"""
    source, start = web.server("grouped-alert"), time.time_ns() - 1_800_000 * MS
    push(source, [(start + index, f"msg=failed zone={'north' if index < 40 else 'south'}") for index in range(45)])
    view = opened(web, "failed", source)
    page = view.page
    page.click("#alert")
    page.get_by_label("For each").fill("zone")
    page.get_by_label("Threshold").fill("0")
    page.get_by_text("Would have fired 2 times.").wait_for()
    page.locator(".backtest .chart-plot").wait_for()
    assert page.locator(".backtest path.series").count() == 2 and "Maximum 40" in page.inner_text(".backtest")
    page.click(".backtest .chart-plot")
    page.get_by_text("Would have fired 1 time.").wait_for()
    threshold = page.get_by_label("Threshold").input_value()
    assert 5 < int(threshold) < 40
    page.locator(".backtest .threshold").wait_for(state="attached")
    page.get_by_text("More options").click()
    page.get_by_label("Severity").select_option("critical")
    page.get_by_label("Summary").fill('{{ $value }} "failures" in {{ $labels.zone }}')
    page.get_by_role("textbox", name="Name").fill("Failures")
    page.keyboard.press("Enter")
    view.toast("Alert created")
    (rule,) = source.get("/prometheus/api/v1/rules")["data"]["groups"][0]["rules"]
    assert rule["labels"] == {"severity": "critical"}
    assert rule["annotations"] == {"summary": '{{ $value }} "failures" in {{ $labels.zone }}'}
    assert re.search(rf"sum by \(zone\).*> {threshold}\)?$", rule["query"], re.S), rule["query"]


@test
def dashboard_filter_is_a_search(web):
    """the filter box of a dashboard finds what the same search finds: in fields, in metadata and by words"""
    source = web.server("dashboard-filter")
    push(source, [json.dumps({"level": "error", "status": status}) for status in (502, 502, 500)], {"service": "checkout"})
    push(source, ["level=error status=502 msg=declined"], {"service": "payments"})
    push(source, ["level=error"], {"service": "balancer"}, metadata={"status": "502"})
    board = {"name": "Counts", "panels": [{"title": "Errors", "query": "is:error | stats count()"}]}
    saved = json.loads(source.send("POST", "/sigyn/api/v1/dashboards", board).checked("the dashboard"))
    view = web.view(f"{source.url}/#/dashboards/{saved['id']}")
    for text, count in [("status=502", "4"), ("DECLINED", "1"), ("service=checkout status>=500", "3")]:
        view.page.fill("#variable-filter", text)
        view.page.keyboard.press("Enter")
        view.wait("count => document.querySelector('.stats-numbers b')?.textContent === count", count)


@test
def requests_under_other_names(web):
    """all lines of a request are found whatever the ID is called; a search by the field alone says so"""
    source, trace = web.server("request-names"), "4bf92f3577b34da6a3ce929d0e0e4736"
    lines = [{"msg": "failed", "trace_id": trace}, {"traceId": trace}, f"traceID={trace}", {"trace": {"id": trace}}, f"sent {trace}"]
    for number, line in enumerate([*lines, {"msg": "short", "trace_id": "t1"}]):
        push(source, [line if isinstance(line, str) else json.dumps(line)], {"service": f"s{number}"})
    view = opened(web, "failed", source)
    counted(view, 1)
    view.page.get_by_role("button", name="All lines of these requests").click()
    counted(view, 5)
    view.ask("short")
    view.page.get_by_role("button", name="All lines of these requests").click()
    view.page.locator("#notice", has_text="field trace_id only").wait_for()


@test
def empty_result_explained(web):
    """an empty result offers the range that has logs, however old, and the nearest name"""
    source = web.server("old-file", limits={"reject_old_samples": False})
    push(source, [(time.time_ns() - 400 * 86_400_000 * MS, "msg=paid status=200")])
    view = web.view(source.url + "/#/search")
    page = view.page
    page.get_by_role("button", name="Show the day of that line").click()
    counted(view, 1)
    view.ask("paid nowhere")
    page.locator("#diagnosis", has_text="none of them matches nowhere").wait_for()
    view.ask("paid stauts=200")
    page.get_by_role("button", name="Search paid status=200").click()
    view.rows()
    assert typed(view) == "paid status=200"


@test
def completed_terms(web):
    """names and values are completed in a plain search"""
    source = web.server("completion")
    push(source, ['{"path":"/pay now"}', "path=/cart", "path=/cart"], {"service": "shop"})
    view = opened(web, "", source)
    page = view.page

    def offered(*texts):
        shown = "[...document.querySelectorAll('#choices:not([hidden]) div')].map((one) => one.firstChild.textContent)"
        view.wait(f"texts => {shown}.join() === texts.join()", texts)

    page.focus("#query")
    page.keyboard.press("Control+Space")
    offered("service", "level", "path")
    page.keyboard.type("serv")
    offered("service")
    page.keyboard.press("Tab")
    offered("shop")
    page.keyboard.press("Tab")
    page.keyboard.type(" path=")
    offered("/cart", "/pay now")
    page.keyboard.type("/p")
    offered("/pay now")
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    counted(view, 1)
    assert typed(view) == 'service=shop path="/pay now"'
