"""Tests of "What changed?" without a zoom, and of the patterns of access logs."""

import random
import re
import time
import urllib.parse

from browser import push, test
from oncall import counted
from searching import chips, typed

from client import SECOND


def opened(web, server, query, start, end):
    times = [time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(at)) for at in (start, end)]
    view = web.view(server.url + "/#/search?" + urllib.parse.urlencode({"q": query, "from": times[0], "to": times[1]}))
    view.rows()
    view.settled()
    return view


def compared(view):
    view.page.click("#changed")
    view.page.locator(".changes .summary").wait_for()
    return view.page


@test
def demo_incident(web):
    """B1: without a zoom, the demo's first "What changed?" offers its spikes, and begins with the cause, whose search takes more terms"""
    view = web.view(web.fresh_demo())
    view.rows()
    view.settled()
    page = compared(view)
    first = page.locator(".changes tr").first
    assert "database connection pool exhausted" in first.inner_text() and "payments" in first.inner_text(), page.inner_text("dialog")
    assert "Silent" not in view.texts(".changes .badge")
    assert page.get_by_role("group", name="Range").get_by_role("button", name="errors").count() >= 1
    first.get_by_role("button").click()
    view.wait("/q=error.*payments/.test(location.hash)")
    finding = typed(view)
    assert re.fullmatch(r"error:[0-9a-f.]+@payments", finding), finding
    view.ask(finding + " waiting>50")
    assert page.locator("#mistake").is_hidden() and chips(view)[-1] == "waiting>50"
    waiting = [int(re.search(r"waiting=(\d+)", row)[1]) for row in view.texts("#lines > .row")]
    assert waiting and min(waiting) > 50


@test
def steady_traffic_and_short_baseline(web):
    """B1, B2: steady traffic with random values has no findings, and the baseline has a round length and names its part with logs"""
    server = web.server("changes")
    generator = random.Random(1)
    end = int(time.time()) // 60 * 60 - 60
    start = end - 3615
    lines = [
        (at * SECOND, f"level=info msg=served bytes_in={generator.randrange(200, 260)} took={generator.expovariate(12):.2f}")
        for at in range(start - 23 * 60, end)
    ]
    push(server, lines, {"service": "steady"})
    page = compared(opened(web, server, '{service="steady"}', start, end))
    assert page.locator(".changes tr").count() == 0, page.inner_text(".changes")
    assert "drag over it in the histogram" in page.inner_text(".changes .summary")
    assert page.get_by_role("group", name="Baseline").get_by_role("button").first.inner_text() == "Previous 8 h (23 min with logs)"


@test
def choosing_a_spike(web):
    """B1: each spike of the range is a button that compares it"""
    server = web.server("changes")
    end = int(time.time()) // 60 * 60 - 60
    lines = [(at * SECOND, "level=info msg=served") for at in range(end - 3600, end, 2)]
    for first, message in ((end - 2400, "disk is full"), (end - 600, "certificate was revoked")):
        lines += [(at * SECOND + 1, f'level=error msg="{message}"') for at in range(first, first + 120)]
    push(server, sorted(lines), {"service": "spiky"})
    view = opened(web, server, '{service="spiky"}', end - 3600, end)
    page = compared(view)
    assert view.texts(".changes code")[0] == "certificate was revoked"
    buttons = page.get_by_role("group", name="Range").get_by_role("button")
    assert [text.split(" · ")[-1] for text in buttons.all_inner_texts()] == ["Whole range", "120 errors", "120 errors"]
    buttons.nth(1).click()
    page.locator(".changes code", has_text="disk is full").wait_for()
    buttons.first.click()
    page.get_by_text("The baseline has no lines. Choose a spike above.").wait_for()


@test
def lasting_step_and_link(web):
    """an outage over more than half of the range is found and dated, and its link opens the same comparison"""
    server = web.server("changes")
    end = int(time.time()) // 60 * 60 - 60
    lines = [(at * SECOND, "level=info msg=served") for at in range(end - 1200, end)]
    lines += [(at * SECOND + 1, 'level=error msg="no route to the queue"') for at in range(end - 667, end)]
    push(server, sorted(lines), {"service": "outage"})
    view = opened(web, server, '{service="outage"}', end - 1200, end)
    page = compared(view)
    assert view.texts(".changes code")[0] == "no route to the queue"
    assert "Lasting rise in errors" in page.inner_text("dialog") and f"changes=0-{(end - 667) * SECOND}&" in page.url, page.url
    linked = web.view(page.url)
    linked.page.locator(".changes code", has_text="no route to the queue").wait_for()
    web.picture(linked, "lasting-step")
    linked.page.keyboard.press("Escape")
    linked.wait("!location.hash.includes('changes=')")


@test
def earlier_incident(web):
    """B9: a finding that expects no lines, although the baseline has some, says that it happened before"""
    server = web.server("changes")
    end = int(time.time()) // 60 * 60 - 60
    lines = [(at * SECOND, "level=info msg=served") for at in range(end - 1080, end)]
    for first in (end - 690, end - 60):
        lines += [(at * SECOND + 1, 'level=error msg="disk is full"') for at in range(first, first + 40)]
    push(server, sorted(lines), {"service": "again"})
    text = compared(opened(web, server, '{service="again"}', end - 120, end)).locator(".changes tr").first.inner_text()
    assert "expected 0" in text and "happened before: 40 lines" in text and "since" in text, text


@test
def lines_of_a_pattern(web):
    """a pattern finding leads to the lines that were counted, and terms can follow"""
    server = web.server("changes")
    end = int(time.time()) // 60 * 60 - 60
    lines = [(at * SECOND, f"level=warn job {at % 9} of batch nightly failed") for at in range(end - 1080, end, 2)]
    lines += [(at * SECOND + 1, f"level=warn job {at % 10} failed") for at in range(end - 60, end - 20)]
    push(server, sorted(lines), {"service": "overlap"})
    view = opened(web, server, "service=overlap", end - 120, end)
    finding = compared(view).locator(".changes tr").first
    assert "40 lines" in finding.inner_text()
    finding.get_by_role("button").click()
    counted(view, 40)
    text = urllib.parse.parse_qs(view.page.url.partition("?")[2])["q"][0]
    assert " | headline not " in text, text
    view.ask(text + ' "job 3"')
    counted(view, 4)


@test
def access_log_patterns(web):
    """B6: the patterns of ALB and CloudFront lines begin with method, path and status"""
    for job, expected in (("aws_alb", "GET /api/products/<_> 200 shop.example.com"), ("aws_cloudfront", "GET /api/products/<_> 200")):
        view = web.view(web.demo().url + "/#/search?" + urllib.parse.urlencode({"q": f'{{job="{job}"}}'}))
        view.rows()
        view.page.click("#tab-patterns")
        view.page.locator("#patterns code").first.wait_for()
        patterns = view.texts("#patterns code")
        assert expected in patterns and all(pattern.startswith(("GET /", "POST /")) for pattern in patterns), patterns
