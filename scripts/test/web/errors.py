"""The Errors tab."""
import itertools
import re
import time

from aggregating import store
from browser import address, push, test
from searching import typed

from client import MINUTE

HOSTILE = '<img src=x onerror=alert(1)>"\\'


def trace(line, user):
    frame = f'  File "/app/shop.py", line {line}, in price\n    prices[user]'
    return f"ERROR order failed\nTraceback (most recent call last):\n{frame}\nKeyError: {user!r}"


@test
def errors(web):
    """errors: groups with count, trend, times, version and an example; one click resolves or mutes; a group opens as a term"""
    server, now = web.server("errors", limits={"reject_old_samples": False}), time.time_ns()
    known = [(now - minutes * MINUTE, f"ERROR order {minutes} timed out") for minutes in (400 * 1440, *range(50, 0, -2))]
    fresh = [(now - 9 * MINUTE, trace(12, "ann")), (now - 2 * MINUTE, trace(97, HOSTILE))]
    push(server, [*known, *fresh, "INFO all is well"], {"service_name": "shop", "version": "2.1"})
    push(server, ["ERROR order 7 timed out"], {"service_name": HOSTILE})
    view = web.view(server.url + "/#t=1h", zone="UTC")
    page = view.page
    view.rows()
    page.click("#tab-errors")
    rows = page.locator("#errors tbody tr")
    rows.nth(2).wait_for()
    assert view.texts("#errors .service") == ["shop", HOSTILE, "shop"]
    assert rows.locator("a").all_inner_texts() == ["KeyError in price (shop.py)", "order <_> timed out", "order <_> timed out"]
    assert rows.locator(".count").all_inner_texts() == ["2", "1", "25"]
    assert rows.locator(".new").count() == 2
    for name, row, age in ("first", 0, 9), ("first", 2, 400 * 1440), ("last", 2, 2):
        text = rows.nth(row).locator("." + name).inner_text()
        # A day of an earlier year is shown with its year.
        pattern = time.strftime("%-d %b( %Y)? %H:%M", time.gmtime((now - age * MINUTE) // 10**9))
        assert re.search(pattern, text), (name, text)
    assert rows.first.locator(".first small").inner_text() == "in 2.1"
    assert rows.nth(2).locator(".first").evaluate("cell => cell.scrollWidth <= cell.clientWidth")
    assert "onerror" in rows.first.locator("summary").text_content()

    def silences():
        found = server.get("/sigyn/api/v1/silences")["silences"]
        return [silence["selector"] for silence in found if silence["status"]["state"] == "active"]

    rows.first.get_by_role("button", name="Mute").click()
    page.get_by_role("button", name="Unmute").wait_for()
    (selector,) = silences()
    assert 'service_name="shop"' in selector and "error_fingerprint=" in selector, selector
    rows.nth(1).get_by_role("button", name="Resolve").click()
    page.get_by_role("button", name="Reopen").wait_for()
    page.reload()
    page.get_by_role("button", name="Unmute").click()
    page.get_by_role("button", name="Unmute").wait_for(state="detached")
    assert silences() == []
    assert rows.last.locator(".state").text_content() == "resolved"

    rows.first.get_by_role("link").click()
    view.rows(2)
    term = typed(view)
    assert re.fullmatch("error:[0-9a-f]{16}@shop", term), term
    view.ask(term + " ann")
    view.rows(1)


@test
def many_errors(web):
    """errors: a released link opens the tab, every group can be reached, and the search filters them"""
    server = web.server("many-errors")
    words = ["".join(letters) for letters in itertools.product("bcdfg", "aeiou", "lmn")]
    push(server, [f"ERROR the {word}er is down" for word in words], {"service_name": "shop"})
    view = web.view(server.url + "/#page=errors")
    rows = view.page.locator("#errors tbody tr")
    view.page.get_by_role("button", name="Show more").click()
    rows.nth(len(words) - 1).wait_for()
    assert len(set(rows.locator("a").all_inner_texts())) == len(words)
    view.ask("gumer")
    rows.nth(1).wait_for(state="detached")
    assert rows.locator("a").all_inner_texts() == ["the gumer is down"]


@test
def errors_without_level(web):
    """errors: the keys e and E and the help's example find those without a level"""
    server = web.server("errors-unleveled")
    texts = ["started", "was OOMKilled", "level=info timed out", "level=crit down", "stopped"]
    push(server, [f"{text} duration={index + 2}s" for index, text in enumerate(texts)])
    view = web.view(server.url)
    formatted = '{service="test"} | line_format "it failed"'
    for search, more in (formatted, {}), ("", {"live": 1}), ("", {"order": "up:duration"}):
        view.visit(address(server, search, **more))
        view.rows(len(texts))
        for key, index in ("e", 1), ("e", 3), ("E", 1):
            view.page.press("#lines", key)
            view.page.locator(f"#row-{index}.current").wait_for()
    view.page.click("#more")
    view.page.get_by_role("button", name="Query help").click()
    view.page.get_by_role("button", name="duration>1.5s").click()
    view.settled()
    assert len(view.texts("#lines .line")) == 2


@test
def errors_before_line_filter(web):
    """errors: a panel's negative line filter still applies after the stage `errors`"""
    server = web.server("errors-joined")
    push(server, ["ERROR in cart", "ERROR in till", "INFO in till"])
    board = store(server, {"Others": {"query": '{service="test"} != "till"'}})
    view = web.view(f"{server.url}/#dashboard={board}&var-filter=is:error")
    view.page.locator(".panel .row").first.wait_for()
    assert view.texts(".panel .line") == ["ERROR in cart"]
    check = """async (dropped) => {
        const {readers} = await import("./ui/usage/readers.js");
        return (await readers("fake", dropped, new AbortController().signal)).text;
    }"""
    verdict = view.page.evaluate(check, '{service="test"} | search not errors')
    assert "matched none of these lines" in verdict, verdict
