"""One scan for lines, histogram and sidebar, and what is left of it after a failure."""

import json
import random
import re
import time
from urllib.parse import parse_qsl, urlencode, urlsplit

from browser import address, push, shared, test
from playwright.sync_api import expect

from client import HOUR, SECOND
from felt.page import Page

COUNTS = re.compile(r"/v1/counts$")
LINES = 3000


@shared
def day(web):
    """Returns a server with a day of lines, half of them on the bounds of bars, and its end."""
    server = web.server("scanning", limits={"max_query_length": "721h"})
    end = time.time_ns() // HOUR * HOUR - 43 * SECOND - SECOND // 4
    generator = random.Random(7)
    lines = []
    for index in range(LINES):
        at = end - generator.randrange(1, 23 * HOUR)
        at -= at % (900 * SECOND) * generator.randrange(2)
        level = generator.choice(["INFO", "INFO", "WARN", "ERROR"])
        lines.append((at, f"{level} {'common' if index % 10 else 'rare'} order n={index}"))
    push(server, lines)
    push(server, lines[:100])
    return server, end


def opened(web, query, **options):
    """The page's clocks stand still, so its requests do not depend on the machine."""
    server, end = day(web)
    view = web.view(server.url + "/ready", **{"zone": "UTC", "allow": (0, 404, 504)} | options)
    view.page.add_init_script(f"Date.now = () => {end // 10**6}; performance.now = () => 1")
    view.page.goto(address(server, query, t="24h"))
    view.rows()
    view.settled()
    return view


def counts(view):
    bars = view.page.eval_on_selector_all("#plot path", "all => all.map(one => one.outerHTML)")
    return bars, view.texts("#legend .key"), view.texts("#found b")


@test
def benchmark_requests(web):
    """the benchmark sends what the page sends"""
    server, end = day(web)
    view = opened(web, "rare")
    stats = "* | stats count() by service"
    texts = "", "rare", "absent", "n>=500"
    actions = [("search", text, address(server, text, t="24h")) for text in texts] + [
        ("errors", "", server.url + "/#/errors"),
        ("stats", stats, address(server, stats, t="24h")),
        ("home", "", server.url + "/#/services"),
        ("service", "test", server.url + "/#/services/test"),
    ]
    unrelated = re.compile(
        r"(\.(js|css|svg)|/(session|count|silences|rejections|alerts|agents|notifications))$"
    )

    def sent():
        return [
            (request.url[len(server.url) + 1 :], sorted(parse_qsl(request.post_data or "", True)))
            for request in view.requests
            if not unrelated.search(request.url)
        ]

    for method, text, url in actions:
        model = Page(urlsplit(server.url).port, end, 24 * HOUR)
        model.clock = lambda: 0
        result = getattr(model, method)(text)
        view.requests.clear()
        view.page.goto(url)
        # The sidebar's counts follow after the page has settled.
        view.until(lambda model=model: len(sent()) >= len(model.sent), "all requests")
        view.settled()
        assert sorted(sent()) == sorted((path, sorted(form.items())) for path, form in model.sent)
        if method == "search":
            assert view.texts("#found b") == [f"{result:,} lines"]


@test
def counted_from_lines(web):
    """bars from lines equal the server's, and complete lines need no further query"""
    server, _ = day(web)
    view = opened(web, "rare", zone="Asia/Kathmandu", allow=(400, 404))
    page = view.page
    expect(page.locator("#fields")).to_contain_text("1 distinct value in the whole range")
    assert view.texts("#found b") == ["300 lines"]
    assert not [request for request in view.requests if COUNTS.search(request.url)]
    page.locator("#fields summary", has_text="service").click()
    for span in "24h", "30d":
        results = []
        # The loaded lines are the newest, the oldest, or of no use for counting.
        for order in "newest", "oldest", "by:n":
            with page.expect_request(COUNTS):
                page.goto(address(server, "order", t=span, order=order))
            view.settled()
            results.append(counts(view))
        assert results[0] == results[1] == results[2]
        assert results[0][2] == [f"{LINES:,} lines"]
    assert not [request for request in view.requests if "kind=top" in (request.post_data or "")]


@test
def whole_range_stages(web):
    """`in` and `distinct` are counted over exactly the range, also where it cuts a bar"""
    server = web.server(
        "scanning-whole", limits={"reject_old_samples": False, "max_query_length": 0}
    )
    bound = time.time_ns() // HOUR * HOUR - HOUR
    end = bound + 10 * SECOND
    levels = ["info", "warn", "error"]
    # Requests start in one bar and end in the last, which the range cuts. Others lie after it.
    for service, at, numbers in [
        ("front", bound - SECOND, range(600)),
        ("front", end, range(600, 900)),
        ("back", bound, range(1200)),
        ("back", end, range(600)),
    ]:
        lines = [(at + n, f"level={levels[n % 3]} id={n} part=p{n % 20}") for n in numbers]
        push(server, lines, {"service": service})
    view = web.view(server.url + "/#/dashboards", zone="Asia/Kathmandu")
    everything = '{service=~".+"} | logfmt'
    queries = [
        f'{everything} | id in ({{service="front"}} | logfmt)',
        f"{everything} | json | sort id desc | distinct id # with errors of a parser",
    ]
    for query in queries:
        for length, split, parts in [
            (12 * SECOND, "", ["400"] * 3),
            (HOUR, "", ["400"] * 3),
            (HOUR, "part", ["60"] * 8 + ["720"]),
            (48 * HOUR, "level", ["400"] * 3),
            (12_000 * HOUR, "", ["400"] * 3),
        ]:
            limits = {"from": end - length, "to": end, "split": split}
            view.go(f"{server.url}/#/search?{urlencode({'q': query, **limits})}")
            view.settled()
            assert view.texts("#found b") == ["1,200 lines"], (query, limits)
            assert sorted(view.texts("#legend b")) == parts, (query, limits)


@test
def partial_lines(web):
    """after a timeout or a lost connection the lines stay, marked as partial, and can continue"""
    view = opened(web, "rare")
    page = view.page
    whole = counts(view)
    for last in '{"error":"the query timed out","status":504}\n', "":

        def cut(route, _, last=last):
            form = route.request.post_data.replace("limit=500", "limit=120")
            *rows, status = route.fetch(post_data=form).text().splitlines()
            status = json.dumps(json.loads(status) | {"end": False})
            route.fulfill(body="\n".join([*rows, status, last]))

        page.route("**/v1/export", cut, times=1)
        # Typing would start a completion, whose own export could use up the route.
        page.click("#run")
        expect(page.locator("#notice")).to_contain_text("Partial result: searched back to")
        expect(page.locator("#uncounted")).to_be_visible()
        web.picture(view, "partial-lines")
        assert view.texts("#found b") == ["At least 120 lines"]
        page.get_by_role("button", name="Continue").click()
        view.settled()
        assert counts(view) == whole
        assert page.locator("#uncounted").is_hidden() and page.locator("#notice").is_hidden()


@test
def partial_counts(web):
    """after a timeout or Stop the bars stay, marked as partial, and can continue"""
    view = opened(web, "common")
    page = view.page
    whole = counts(view)
    held = []

    def hold_pieces(route):
        return held.append(route) if "step=" in route.request.post_data else route.continue_()

    page.route(COUNTS, hold_pieces)
    page.click("#run")
    view.until(lambda: held, "the first piece")
    held.pop().continue_()
    view.until(lambda: held, "the second piece")
    held.pop().fulfill(status=504, body="the query timed out")
    expect(page.locator("#notice")).to_contain_text("Partial result: counted back to")
    expect(page.locator("#fields")).to_contain_text("At least")
    expect(page.locator("#found")).to_contain_text("At least")
    web.picture(view, "partial-counts")
    partial = counts(view)
    page.get_by_role("button", name="Continue").click()
    page.get_by_role("button", name="Stop").click()
    expect(page.locator("#notice")).to_contain_text("The search was stopped.")
    assert counts(view) == partial != whole
    page.unroute(COUNTS)
    page.get_by_role("button", name="Continue").click()
    view.settled()
    assert counts(view) == whole


@test
def failed_stats(web):
    """a `stats` that times out does not keep the chips of the previous search"""
    view = opened(web, "rare")
    page = view.page
    expect(page.locator("#chips")).to_be_visible()
    page.route("**/v1/stats", lambda route: route.fulfill(status=504, body="the query timed out"))
    page.fill("#query", "common | stats count()")
    page.click("#run")
    expect(page.locator("#notice")).to_contain_text("the query timed out")
    expect(page.locator("#chips")).to_be_hidden()
    view.ask("common")
    expect(page.locator("#chips")).to_be_visible()
