"""From a question to its answer and its alert, without LogQL."""

import json
import re
import subprocess
import sys
import time

from aggregating import logq, look, shows, store, table
from alerting import click, load, row, stored, unfold
from browser import address, push, shared, test
from oncall import counted, field, opened
from playwright.sync_api import expect
from searching import typed

from client import HOUR, MINUTE
from server_process import ROOT

SIZES = [(1280, 800), (390, 844)]
DURATIONS = [3, 7, 8, 12, 15, 18, 30, 40, 600, 1500]
SELECT = """(line, value) => {
    const text = line.firstChild, at = text.data.lastIndexOf(value);
    getSelection().setBaseAndExtent(text, at, text, at + value.length);
}"""


def requests(start, count, failures, factor=1):
    for index in range(count):
        line = {
            "level": "error" if index < failures else "info",
            "msg": "request done",
            "path": ["/cart", "/pay"][index % 2],
            "duration_ms": DURATIONS[index % 10] * factor,
        }
        yield start + index, json.dumps(line)


@shared
def shop(web):
    """Errors are 5 % in checkout, 1 % in search, and one of two in cron. A week ago, checkout was slower."""
    server = web.server("questions", limits={"reject_old_samples": False})
    start = time.time_ns() - 15 * MINUTE
    for app, count, failures in [("checkout", 100, 5), ("search", 100, 1), ("cron", 2, 1)]:
        push(server, list(requests(start, count, failures)), {"app": app})
    push(server, list(requests(start - 168 * HOUR, 50, 0, factor=2)), {"app": "checkout"})
    push(server, [(start - 50 * HOUR, 'took="2 s"'), (start, "idle")], {"app": "batch"})
    return server


def fired(dialog, times, text):
    dialog.locator(".backtest", has_text=f"Would have fired {times} time").locator(
        "table", has_text=text
    ).wait_for(state="attached")


@test
def question_error_rate(web):
    """an alert on each service's error rate takes five actions on a phone, and spares one failure of two"""
    view = web.view(shop(web).url + "/#/search", 390, 720)
    page, dialog = view.page, view.page.get_by_role("dialog")
    view.rows()
    click(page, "Tools")
    click(page, "Create alert")
    dialog.get_by_label("Measure").select_option(label="the error rate")
    expect(dialog.get_by_label("Threshold")).to_have_value(re.compile(r"[1-9].*%"))
    dialog.get_by_label("Threshold").fill("2")
    fired(dialog, 1, "checkout")
    dialog.locator(".save").get_by_text("Nobody will be notified").wait_for()
    expect(dialog.locator(".save")).to_be_in_viewport(ratio=0.9)
    look(web, view, "error-rate")
    click(dialog, "Create alert")
    view.toast("Alert created")

    page.set_viewport_size({"width": 1280, "height": 800})
    page.click("#alerts")
    rule = row(page, "Rules", "at least 20 lines")
    click(rule, "Edit")
    expect(dialog.get_by_label("Threshold")).to_have_value("2%")
    unfold(dialog)
    dialog.get_by_label("Minimum lines").fill("2")
    fired(dialog, 2, "max 50%")
    web.picture(view, "error-rate-edit")
    click(dialog, "Save rule")
    view.toast("Rule saved")
    saved = stored(shop(web))["Error rate"]
    condition = saved["meaning"]["condition"]
    assert (condition["above"], condition["min_count"], saved["keepFiringFor"]) == ("2%", 2, "10m")


@test
def question_any_measure(web):
    """any measure of stats becomes an alert by its groups, and service is the same as in a search"""
    view = web.view(
        address(shop(web), "service=checkout | stats count(), p95(duration_ms) by path")
    )
    page, dialog = view.page, view.page.get_by_role("dialog")
    assert table(view) == [["/cart", "50", "600 ms"], ["/pay", "50", "1.5 s"]]
    page.click("#alert")
    dialog.get_by_label("Measure").select_option("p95(duration_ms)")
    dialog.get_by_label("Threshold").fill("1s")
    fired(dialog, 1, "path=/pay")
    click(dialog, "Close")
    view.ask("service=checkout | stats count() by path, bucket(duration_ms, 10) | compare 1w")
    page.click("#alert")
    expect(dialog.get_by_label("Measure")).to_have_value("p95(duration_ms)")
    dialog.get_by_label("Threshold").fill("1s")
    fired(dialog, 1, "path=/pay")
    click(dialog, "Close")
    view.ask("level=error")
    page.click("#alert")
    dialog.get_by_label("For each").fill("service")
    dialog.get_by_label("Threshold").fill("0")
    fired(dialog, 3, "service=cron")
    assert "service=cron" in dialog.locator(".legend").inner_text()
    dialog.get_by_label("For each").fill("service_name, detected_level")
    fired(dialog, 3, "level=error service=cron")
    dialog.get_by_label("For each").fill("service")
    assert dialog.locator(".save .strong").bounding_box()["y"] < page.viewport_size["height"] - 40
    search = dialog.locator("textarea")
    dialog.get_by_label("Measure").select_option(label="the error rate")
    dialog.get_by_text("Errors are level=error.").wait_for()
    expect(search).to_have_value("")
    dialog.get_by_label("Measure").select_option(label="the number of lines")
    expect(search).to_have_value("level=error")
    view.allowed.add(400)
    for text, expected in [
        ("level=info | stats count(level=info) / count()", "100% in every group"),
        ("| stats p95(", "expected a field"),
        ("| stats by (service) count() / count() offset 1w", "[5m] offset"),
    ]:
        search.fill(text)
        dialog.get_by_text(expected).wait_for(state="attached")
    click(dialog, "Close")
    page.fill("#query", "level=error | stats error_")
    page.locator("#choices").wait_for()
    page.keyboard.press("Tab")
    assert typed(view) == "| stats count(level=error) / count() as error_rate"

    for text, condition, expected in [
        ("status>=500 AND a=b | stats count()", "status>=500", "a=b | stats count() if (C), R"),
        (
            "status:[500 TO 599] OR is:error -level=debug | stats count()",
            "status:[500 TO 599] OR is:error",
            "-level=debug | stats count() if (C), R",
        ),
        (
            "is:error | stats (max(a) if (b=1) - min(a)) / 2",
            "is:error",
            "| stats (max(a) if (C b=1) - min(a) if (C)) / 2, R",
        ),
        (
            '"a level=error" | stats count(a || ")") as n n * .5',
            "is:error or is:5xx",
            '"a level=error" | stats count(a || ")") as n, n * .5, R',
        ),
        (
            "| stats by (bin(a, 5), b) count() offset 1w",
            "is:error or is:5xx",
            "| stats count() offset 1w, R by bin(a, 5), b",
        ),
        (
            "| stats count() | compare 1d | head | compare 1w | head 3",
            "is:error or is:5xx",
            "| stats count(), R | compare 1d | compare 1w | head 3",
        ),
    ]:
        result = shop(web).get("/sigyn/api/v1/stats", query=text, parse="true")["clause"][
            "withErrorRate"
        ]
        assert result == expected.replace("R", "count(C) / count() as error_rate").replace(
            "C", condition
        ), result


@test
def question_distribution(web):
    """a numeric field shows its distribution, which at most four actions compare with last week; bars filter"""
    for width, height in SIZES:
        view = web.view(address(shop(web), "service=checkout"), width, height)
        page = view.page
        view.rows()
        view.settled()
        if width < 640:
            click(page, "Fields")
        box = field(view, "duration_ms")
        assert box.locator("dd").all_inner_texts() == ["3 ms", "16.5 ms", "1.5 s", "1.5 s"]
        web.picture(view, f"field-distribution-{width}")
        click(box, "Distribution")
        page.get_by_label("Compare with").select_option(label="a week earlier")
        shows(view, "service=checkout | stats count() by bucket(duration_ms) | compare 1w")
        assert ["10 ms – 20 ms", "30", "10"] in table(view)
        look(web, view, "distribution")
        page.get_by_role("button", name="10 ms to 20 ms").click()
        counted(view, 30)
        assert typed(view) == "service=checkout duration_ms>=10 duration_ms<20"
    view.ask('{app="search"}')
    click(page, "Fields")
    page.locator("#fields").get_by_role("button", name="5 ms to 10 ms").click()
    counted(view, 20)


@test
def question_slowest_statements(web):
    """a value selected in a PostgreSQL log becomes a field, and gives the slowest statements in three actions"""
    server = web.server("postgres")
    lines = [
        f"[{n}] LOG:  duration: {n * 7 % 30}10.5 ms  statement: SELECT * FROM t{n}"
        for n in range(1, 30)
    ]
    push(server, ["[1] LOG:  checkpoint starting", *lines])
    term = 'extract:"duration: <duration_ms> ms"'
    for width, height in SIZES:
        view = web.view(server.url + "/#/search", width, height)
        page = view.page
        view.rows()
        view.settled()
        page.locator("#lines .line").first.evaluate(SELECT, "2310.5")
        click(page, "Extract field")
        page.get_by_text("Newest values: 2310.5, 1610.5").wait_for()
        web.picture(view, f"extract-{width}")
        click(page, "Slowest first")
        shows(view, term)
        assert page.locator("#lines.wrap").is_visible()
        assert view.texts("#lines .column")[:10] == [f"{n}10.5" for n in range(29, 19, -1)]
        web.picture(view, f"slowest-{width}")
    view.ask('{service="test"}')
    page.locator("#lines .line").first.evaluate(SELECT, "t29")
    click(page, "Extract field")
    page.get_by_label("Name").fill("table")
    click(page, "Add field")
    page.locator("#lines .column", has_text="t28").wait_for(state="attached")
    view.ask(term + " duration_ms<1000 | stats max(duration_ms)")
    assert view.texts(".stats-numbers b") == ["911 ms"]
    page.click("#alert")
    page.get_by_text("Maximum 911 ms").wait_for()
    web.picture(view, "extract-alert")

    suggest = (
        "async (selected) => (await import('/ui/fields/extract.js')).suggest(selected).pattern"
    )
    for before, value, after, pattern in [
        ("job 12 took ", "12", "ms in all", "took <took_ms>ms"),
        ('"GET /a HTTP/1.1" 200 ', "512", ' "-"', 'HTTP/<_>" <_> <value> '),
        ("read in 5 s, wrote in ", "7", " s", "wrote in <value_s> s"),
        ("user ", "Ann Lee", " left", "user <user> left"),
        ("", "10.0.0.1", " connected", "<value> "),
    ]:
        assert (
            page.evaluate(
                suggest, {"line": before + value + after, "value": value, "before": before}
            )
            == pattern
        )


@test
def question_one_chart(web):
    """percentiles are a stats chart with the tools of any chart, and clicks keep a typed clause"""
    view = opened(web, "service=checkout", shop(web))
    page = view.page
    click(field(view, "duration_ms"), "p50, p99")
    shows(view, "service=checkout | stats p50(duration_ms), p99(duration_ms) by time()")
    assert page.locator("#chart svg").count() == 1 and page.locator("#alert").is_visible()
    tools = view.texts(".chart-tools button")
    view.ask('max_over_time({app="checkout"} | json | unwrap duration_ms [5m]) by ()')
    assert (
        view.texts(".chart-tools button") == tools[:-1] and view.texts("#chart td")[-1] == "1.5 s"
    )
    text = '| stats count(path=~"/pay|a, by (b)") / count() as paid, avg(duration_ms) if (level=error) by service, time({})'
    text += " | filter paid > 2% | compare 1w"
    view.ask(text.format(""))
    page.get_by_label("Step").select_option("5m")
    shows(view, text.format("5m"))
    assert view.texts("#chart td")[0] == "50%"
    web.picture(view, "compared-chart")


@test
def question_export(web):
    """a panel is one large number or a histogram, and the export for Grafana says what it leaves out"""
    panels = {
        "Errors": {
            "query": "service=checkout | stats count(is:error) / count() as rate, dc(path) | compare 1w"
        },
        "Latency": {"query": "| stats count() by bucket(duration_ms)"},
    }
    view = web.view(f"{shop(web).url}/#/dashboards/{store(shop(web), panels)}")
    page = view.page
    page.locator(".buckets").wait_for()
    view.settled()
    assert view.texts(".stats-numbers b") == ["5%", "2"]
    web.picture(view, "large-numbers")
    click(page, "Dashboard options")
    with page.expect_download() as download:
        click(page, "Export for Grafana")
    page.get_by_text("Left out of the export: Latency").wait_for()
    subprocess.run(
        [sys.executable, f"{ROOT}/scripts/test/clients/dashboard-schema.py", download.value.path()],
        check=True,
    )
    numbers, latency = json.loads(download.value.path().read_text())["panels"]
    assert (numbers["type"], latency["type"]) == ("stat", "text")
    rate, distinct = (target["expr"].replace("$__range", "1h") for target in numbers["targets"][:2])
    assert distinct.startswith("(max") and distinct.endswith("or vector(0))")
    assert "0.05" in str(logq(web, f"logq instant-query '{rate}' --addr {shop(web).url}"))


@test
def question_many_requests(web):
    """all lines of requests are found under each service's name for the ID, at any number of IDs"""
    server = web.server("many-requests")
    for name in ("request_id", "reqID", "requestId"):
        lines = [
            json.dumps({name: f"{(n + 1) * 0x9E3779B97F4A7C15 % 2**64:016x}", "n": n})
            for n in range(2200)
        ]
        push(server, lines, {"service": name})
    view = web.view(server.url + "/#/search")
    view.rows()
    for count in (85, 600, 2100):
        view.ask(f"service=request_id n<{count}")
        view.page.click("#requests")
        counted(view, 3 * count)


@test
def question_names(web):
    """a field has one name in rows, open lines, Fields and completion; help and completion know stats"""
    server = web.server("names")
    line = {
        "msg": "done",
        "http": {"route": "/a"},
        "flags": ["beta"],
        "dir": "a*b",
        "customer": "5xx",
    }
    push(server, ["dir=axb customer=500", json.dumps(line)])
    view = opened(web, "", server)
    page = view.page
    assert "http_route=/a" in view.texts("#lines .line")[0]
    assert set(view.texts("#fields .name")) == {
        "level",
        "service",
        "msg",
        "http_route",
        "dir",
        "customer",
    }
    page.locator("#lines .line").first.click()
    page.locator(".details").wait_for()
    assert view.texts(".details dt") == [
        "msg",
        "http_route",
        "flags",
        "dir",
        "customer",
        "level",
        "service",
    ]
    click(page, "Include this flags")
    shows(view, "flags=beta")
    counted(view, 1)
    for start, completed in [
        ("| st", "| stats "),
        ("| stats p9", "| stats p90("),
        ("| stats count() by cust", "| stats count() by customer"),
        ('{service="test"} | stats dc(http', '{service="test"} | stats dc(http_route'),
        ("| stats count() | co", "| stats count() | compare "),
        ("customer=5x", 'customer=="5xx"'),
        ("dir!=a*", r'dir!~"a\\*b"'),
        ("dir=a*", 'dir=="a*b"'),
    ]:
        page.locator("#query").blur()
        page.fill("#query", start)
        page.locator("#choices").wait_for()
        page.keyboard.press("Tab")
        assert typed(view) == completed
    page.click("#more")
    click(page, "Query help")
    page.get_by_role("button", name="| stats count(), p95").wait_for()


@test
def question_navigation(web):
    """every page has the same navigation, and a readable range on a phone"""
    server = web.server("navigation")
    push(server, ["a line"])
    load(server, {"alert": "Commented", "expr": "# why\nvector(0) > 1"})
    for width, height in SIZES:
        view = web.view(server.url + "/#/search", width, height)
        page = view.page
        view.rows()
        top = page.locator("#pages").bounding_box()["y"]
        for name in ("Services", "Dashboards", "Admin", "Alerts", "Search"):
            page.locator("#pages").get_by_role("link", name=name).click()
            page.locator("#pages [aria-current=true]", has_text=name).wait_for()
            view.settled()
            assert page.locator("#pages").bounding_box()["y"] == top
            assert page.locator("#range").evaluate("text => text.scrollWidth <= text.clientWidth")
            if name == "Alerts":
                assert (
                    row(page, "Rules", "Commented").locator("code").text_content()
                    == "# why\nvector(0) > 1"
                )
            web.picture(view, f"page-{name}-{width}")


@test
def question_reduce(web):
    """Reduce names the dashboards and rules that a drop would blind, and starts with a sample"""
    server = web.server("readers")
    push(server, list(requests(time.time_ns() - MINUTE, 200, 0)))
    store(
        server,
        {
            "p95": {"query": '"request done" | stats p95(duration_ms)'},
            "Other": {"query": "service=other"},
        },
    )
    load(
        server,
        {
            "alert": "Share",
            "expr": 'sum(rate({service="other"}[5m])) / sum(rate({service="test"}[5m])) > 9',
        },
        {
            "alert": "Slow",
            "expr": 'sum(rate({service="test"} | json | duration_ms > 9000 [5m])) > 0',
        },
    )
    view = web.view(server.url + "/#/usage")
    view.page.get_by_role("button", name="Reduce").first.click()
    text = view.page.get_by_text("A drop would blind").inner_text()
    assert re.findall(r": (.*)\.", text) == ["rule Share, dashboard Shop (p95)", "rule Slow"], text
    view.page.locator("dialog pre", has_text="action: sample").wait_for(state="attached")
    web.picture(view, "reduce-readers")
