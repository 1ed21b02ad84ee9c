"""A new result begins at its first row."""

import itertools
import re

from aggregating import store
from browser import address, push, shared, test


@shared
def varied(web):
    server = web.server("scrolling")
    for letters in itertools.product("bcdfg", "aeiou", "lmn"):
        word = "".join(letters)
        push(server, [f"ERROR {word} {word}er {word}ing"] * 4, {"service_name": word})
    return server


def position(view, selector):
    return view.page.eval_on_selector(selector, "box => box.scrollTop")


def scroll(view, selector):
    view.settled()
    view.page.eval_on_selector(selector, "box => { box.scrollTop = 150; }")
    assert position(view, selector) > 0, selector


@test
def first_row_of_lines(web):
    """a widened search begins at its first line"""
    view = web.view(address(varied(web), "gumer"))
    view.rows(4)
    view.ask("")
    assert position(view, "#scroller") == 0


@test
def first_row_of_tables(web):
    """new patterns, errors, stats and completions begin at their first row"""
    view = web.view(varied(web).url + "/#/search", height=500)
    for box, search in ("patterns", ""), ("page", ""), ("chart", "| stats count() by service"):
        page = "errors" if box == "page" else "search"
        view.visit(address(varied(web), search, page=page, view=box))
        view.page.locator(f"#{box} tbody tr").first.wait_for()
        scroll(view, f"#{box}")
        view.ask(f"-gumer {search}")
        assert position(view, f"#{box}") == 0, box
    view.page.fill("#query", "service=")
    view.page.get_by_role("option", name="bal").wait_for()
    scroll(view, "#choices")
    view.page.keyboard.type("d")
    view.page.get_by_role("option", name="bal").wait_for(state="detached")
    assert position(view, "#choices") == 0


@test
def first_row_of_pages(web):
    """a panel's new result, another dashboard and the usage page begin at their first row"""
    server = varied(web)
    board = store(server, {"Services": {"query": "| stats count() by service"}})
    view = web.view(f"{server.url}/#/dashboards/{board}", height=400)
    page = view.page
    page.locator(".panel table").wait_for()
    scroll(view, ".panel > :last-child")
    page.click("#board-menu")
    page.get_by_role("button", name="Zoom out").click()
    view.settled()
    assert position(view, ".panel > :last-child") == 0
    scroll(view, "#dashboard")
    page.evaluate("location.hash = '#/dashboards/alb'")
    page.get_by_role("heading", name="Load balancers").wait_for()
    view.settled()
    assert position(view, "#dashboard") == 0
    view.visit(f"{server.url}/#/usage")
    page.locator("#usage table").first.wait_for()
    scroll(view, "#usage")
    with page.expect_request(re.compile("/v1/usage")):
        page.evaluate("location.hash += '?days=7'")
    view.settled()
    assert position(view, "#usage") == 0
