"""Actions take the result that is shown."""

import re
import shlex
from pathlib import Path

from browser import address, push, test
from playwright.sync_api import expect
from searching import typed

ID = "4bf92f3577b34da6a3ce929d0e0e4736"
ERRORS = ["level=error cart not found", "level=crit till is down", "cart was OOMKilled"]
OTHERS = ["level=info cart not found", "level=info till timed out", "cart was started"]


def errors_of(web, service, search):
    """Returns a server with a new service, and a search for its errors."""
    server = web.server("scope")
    push(server, ERRORS + OTHERS, {"service_name": service})
    view = web.view(address(server, search))
    view.rows()
    view.settled()
    return server, view


def choose(view, menu, name):
    view.page.click(menu)
    view.page.get_by_role("button", name=name).first.click()


def delete(view):
    choose(view, "#more", "Delete matching logs")
    button = view.page.locator("dialog .danger")
    view.page.keyboard.type(re.sub(r"\D", "", button.inner_text()))
    button.click()
    view.toast("deleted")


def erasing_actions(view):
    """Counts the items of the menu that delete or mask. They follow a request."""
    with view.page.expect_request_finished(lambda request: request.url.endswith("/delete")):
        view.page.click("#more")
    view.page.evaluate("async () => (await import('./ui/shell/manage.js')).offersDeletes()")
    count = view.page.get_by_role("button", name="matching logs").count()
    view.page.keyboard.press("Escape")
    return count


@test
def scope_of_deletes(web):
    """a delete erases only the lines that are shown, whatever has been typed since"""
    for service, search, erased in (
        ("a", "is:error service=a", ERRORS),
        ("b", "is:error service=b found OR till", ERRORS[:2]),
        ("c", '{service_name="c"} != "till" | errors # why', ERRORS[::2]),
    ):
        server, view = errors_of(web, service, search)
        assert len(view.texts("#lines .line")) == len(erased), search
        view.page.fill("#query", "")
        delete(view)
        left = server.lines(f'{{service_name="{service}"}}')
        assert set(left) == set(ERRORS + OTHERS) - set(erased), (search, left)


@test
def scope_of_inbox(web):
    """the inbox hides resolved errors, so nothing there offers to erase its search"""
    _, view = errors_of(web, "states", "is:error service=states")
    assert erasing_actions(view) == 2
    view.page.click("#tab-errors")
    view.page.locator(".inbox tbody tr").first.wait_for()
    view.page.click("#more")
    view.page.get_by_role("button", name="Query help").wait_for()
    assert view.page.get_by_role("button", name="matching logs").count() == 0


@test
def scope_of_errors(web):
    """masks, exports, alerts, saved searches, panels and tails take the shown search"""
    server, view = errors_of(web, "shop", "is:error service=shop")
    page = view.page
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    choose(view, "#more", "Mask text")
    page.get_by_label("What to mask").fill("cart")
    page.keyboard.press("Enter")
    expect(page.locator("dialog .danger")).to_have_text("Mask 2 lines")
    page.keyboard.press("Escape")

    page.click("#export")
    with page.expect_download() as download:
        web.picture(view, "export-errors")
        page.get_by_role("button", name="Raw lines").first.click()
    assert Path(download.value.path()).read_text().splitlines() == ERRORS
    choose(view, "#export", "Copy as a logq command")
    view.toast("Command copied")
    command = shlex.split(page.evaluate("navigator.clipboard.readText()"))
    assert set(server.lines(command[2])) == set(ERRORS)

    page.click("#alert")
    page.get_by_label("Name", exact=True).fill("ShopErrors")
    page.locator("dialog .strong").click()
    view.toast("Alert created")
    assert "| errors" in str(server.get("/sigyn/api/v1/alerts")["rules"])

    page.click("#history")
    page.get_by_label("Name for this search").fill("Mine")
    page.keyboard.press("Enter")
    assert "is:error service=shop" in page.inner_text(".saved .query")
    page.keyboard.press("Escape")

    page.click("#pin")
    page.get_by_label("New dashboard").fill("Shop")
    page.keyboard.press("Enter")
    page.locator(".panel .row").first.wait_for()
    assert page.locator(".panel .row").count() == len(ERRORS)

    page.go_back()
    view.rows()
    view.settled()
    page.click("#live")
    view.wait("document.getElementById('found').textContent.startsWith('Live')")
    view.rows(len(ERRORS))
    assert len(view.texts("#lines .line")) == len(ERRORS)


@test
def scope_keeps_meaning(web):
    """a search keeps its meaning when it is narrowed to its errors, or to one group"""
    server = web.server("scope-meaning")
    push(server, [ERRORS[0], OTHERS[0]], {"service_name": "shop", "trace_id": ID})
    view = web.view(server.url + "/#/search")
    formatted = '{service_name="shop"} | line_format "x"'
    for search in "", "*", "not found", ID, "cart OR a AND b", '|= "cart"', formatted:
        view.go(address(server, search, page="errors"))
        view.settled()
        view.page.locator(".inbox tbody a").first.click()
        view.page.get_by_title("Show these lines").click()
        view.rows()
        query = server.get("/sigyn/api/v1/translate", query=typed(view))["query"]
        assert len(server.lines(query)) == 1, (search, query)


@test
def scope_of_other_views(web):
    """no action takes lines that a failed search, a chart, a tail or an aged result omits"""
    server = web.server("scope-views")
    push(server, ERRORS + OTHERS)
    view = web.view(address(server, "till", t="now-1h to now+1h"), allow=[500])
    page = view.page
    view.rows(2)
    view.settled()
    assert erasing_actions(view) == 2

    page.route("**/v1/export", lambda route: route.fulfill(status=500, body="broken"), times=1)
    page.fill("#query", "")
    page.press("#query", "Enter")
    page.get_by_text("Showing previous results").wait_for()
    assert erasing_actions(view) == 0
    assert all(page.is_disabled(name) for name in ("#export", "#pin", "#alert"))

    view.ask("| stats count() by level | head 1")
    assert erasing_actions(view) == 0
    view.ask("| stats count() by level, time()")
    for is_visible in False, True:
        page.get_by_title("Show only this series").first.click()
        web.picture(view, f"all-series-{is_visible}")
        for name in "Export CSV", "Show lines", "logq command", "Create alert", "Add to dashboard":
            expect(page.get_by_role("button", name=name)).to_be_visible(visible=is_visible)

    view.ask("till")
    push(server, ["till came later"])
    delete(view)
    assert server.lines('{service="test"} |= "till"') == ["till came later"]
    page.click("#live")
    view.settled()
    assert erasing_actions(view) == 0
