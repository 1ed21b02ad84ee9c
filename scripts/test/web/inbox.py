"""The inbox of errors, and its switch for notifications."""

import contextlib
import hashlib
import itertools
import json
import re
import time

from browser import push, shared, test, until
from playwright.sync_api import expect

from client import MINUTE, SIGYN
from listener import Receiver

HOSTILE = '<img src=x onerror=alert(1)>"\\ +%?#/'
LINKS = ".inbox tbody a"
LIST = re.compile(r"/v1/errors$")
DAY = 1440 * MINUTE
PARTS = ["cache", "queue", "mailer", "printer", "scanner"]


def traceback(exception, header="ERROR order failed"):
    return f"""{header}
Traceback (most recent call last):
  File "/venv/lib/python3.11/site-packages/django/core/handlers/exception.py", line 55, in inner
    response = get_response(request)
  File "/venv/lib/python3.11/site-packages/django/views/generic/base.py", line 144, in dispatch
    return handler(request, *args, **kwargs)
  File "/srv/shop/cart/views.py", line 12, in price
    return prices[color] * 2
           ~~~~~~^^^^^^^
{exception}"""


def press(view, name):
    view.page.get_by_role("button", name=name, exact=True).first.click()


def choose(view, state):
    view.page.click(f"#filter-{state}")
    view.page.locator(f"#filter-{state}[aria-pressed=true]").wait_for()


def shows(view, *parts):
    expect(view.page.locator(LINKS)).to_have_text([f"the {part} is down" for part in parts])
    expect(view.page.locator(".inbox .pending")).to_have_count(0)


def fail(view, pattern):
    view.page.route(pattern, lambda route: route.fulfill(status=500, body="disk on fire"))


def check_looks(web, view, name):
    for width, height, scheme in (390, 720, "dark"), (1440, 860, "light"):
        view.page.set_viewport_size({"width": width, "height": height})
        view.page.emulate_media(color_scheme=scheme)
        view.wait("(({scrollWidth, clientWidth}) => scrollWidth <= clientWidth)(window.page)")
        assert view.violations() == []
        web.picture(view, f"{name}-{width}")


def five_errors(web, service, **options):
    """Returns the inbox of a new service, whose errors are in the order of PARTS."""
    server = web.server("inbox")
    push(server, [f"ERROR the {part} is down" for part in PARTS[::-1]], {"service_name": service})
    view = web.view(f"{server.url}/#/errors?q=service={service}&sort=last", **options)
    shows(view, *PARTS)
    return view


@shared
def guarded(web):
    """A server with errors of two services. Each token is its name."""
    grants = {
        "administrator": {"rights": ["admin", "read", "push"]},
        "reader": {"rights": ["read"]},
        "clerk": {"rights": ["read"], "selectors": ['{service_name="shop"}']},
        "shopkeeper": {
            "rights": ["read", "rules"],
            "selectors": ['{service_name="shop"}', '{service_name="bank", env="test"}'],
        },
    }
    credentials = [
        {"token": name, "token_sha256": hashlib.sha256(name.encode()).hexdigest(), **grant}
        for name, grant in grants.items()
    ]
    file = web.write("inbox-credentials.yaml", {"credentials": credentials})
    server = web.server("inbox-guarded", auth={"credentials_file": file})
    for service, part in ("bank", "vault"), ("shop", "till"):
        labels = {"service_name": service, "env": "test"}
        push(
            server, [f"ERROR the {part} is down"], labels, {"Authorization": "Bearer administrator"}
        )
    return server


def signed_in(web, token, path):
    view = web.view(f"{guarded(web).url}/#/{path}", allow={401, 403, 404})
    view.page.fill("#password", token)
    view.page.keyboard.press("Enter")
    return view


@test
def inbox_rows(web):
    """a row says what broke, where, how often and since when; rows are sorted and searched"""
    server, now = web.server("inbox-rows", limits={"reject_old_samples": False}), time.time_ns()
    view = web.view(server.url + "/#/errors")
    page = view.page
    page.get_by_role("heading", name="No errors in this range").wait_for()
    known = [(now - age, "ERROR order 7 timed out") for age in (400 * DAY, 9 * MINUTE, MINUTE)]
    fresh = (now - 130 * MINUTE, traceback("KeyError: 'blue'"))
    push(server, [*known, fresh, "INFO all is well"], {"service_name": "shop", "env": "prod"})
    push(server, [(now - 200 * MINUTE, f"ERROR {HOSTILE}\u202e!")], {"service_name": HOSTILE})
    press(view, "Show the last week")
    links = page.locator(LINKS)
    expect(links.first).to_have_text("order 7 timed out")
    page.get_by_label("Sort by").select_option("First seen")
    page.locator(".first[aria-sort]").wait_for()
    expect(links).to_have_text(["KeyError: 'blue'", HOSTILE + "\\u202e!", "order 7 timed out"])
    origin = ["new", "shop", "prod", "cart/views.py:12", "in price"]
    assert view.texts("tr:first-child .origin > *") == origin
    assert view.texts("td.count") == ["1", "1", "2"]
    assert view.texts("td.first") == ["2 h ago", "3 h ago", "400 d ago"]
    assert view.texts(".filters b") == ["3", "3", "0", "0", "0", "3"]
    page.keyboard.press("Tab")
    page.keyboard.press("x")
    check_looks(web, view, "inbox")
    page.keyboard.press("Escape")

    page.get_by_label("Service").select_option(label=HOSTILE)
    expect(links).to_have_count(1)
    page.go_back()
    expect(links).to_have_count(3)
    for service, count in ("shop", 2), ("All", 3):
        page.get_by_label("Service").select_option(label=service)
        expect(links).to_have_count(count)
    links.nth(1).click()
    expect(page.locator(".subject .service")).to_have_text(HOSTILE)
    page.go_back()
    press(view, "Count")
    expect(links.first).to_have_text("order 7 timed out")
    choose(view, "new")
    page.reload()
    expect(links).to_have_count(2)
    view.ask("blue")
    expect(links).to_have_text(["KeyError: 'blue'"])
    page.keyboard.press("Escape")
    page.keyboard.press("j")
    expect(links).to_be_focused()
    view.ask("purple")
    press(view, "Clear the search")
    expect(links).to_have_count(2)


@test
def inbox_keys(web):
    """the keyboard empties the inbox; muted and resolved errors leave it, and one returns"""
    view = five_errors(web, "keys")
    page, keys = view.page, view.page.keyboard
    keys.type("jjrm")
    shows(view, "cache", "printer", "scanner")
    keys.type("u")
    shows(view, "cache", "mailer", "printer", "scanner")
    keys.type("gxjjXm")
    shows(view, "scanner")
    keys.type("ar")
    page.get_by_role("heading", name="No open errors").wait_for()
    page.reload()
    page.get_by_text("2 resolved, 3 muted").wait_for()
    choose(view, "muted")
    assert view.texts(".inbox .state") == ["muted"] * 3
    keys.type("jm")
    shows(view, "mailer", "printer")

    push(web.server("inbox"), ["ERROR the queue is down"], {"service_name": "keys"})
    choose(view, "returned")
    shows(view, "queue")
    keys.type("j?")
    expect(page.get_by_role("dialog")).to_contain_text("resolve, reopen")
    keys.press("r")
    keys.press("Escape")
    expect(page.locator(LINKS)).to_be_focused()
    keys.press("Enter")
    expect(page.locator(".subject .state")).to_have_text("returned")


@test
def inbox_selection(web):
    """Shift selects a range, and Undo reverts only what was changed"""
    view = five_errors(web, "mouse")
    boxes, bulk = view.page.locator(".inbox tbody input"), view.page.locator(".bulk")
    boxes.nth(3).click()
    boxes.nth(1).click(modifiers=["Shift"])
    expect(bulk).to_contain_text("3 selected")
    press(view, "Resolve")
    shows(view, "cache", "scanner")
    choose(view, "all")
    view.page.get_by_label("Select all").click()
    press(view, "Resolve")
    view.page.get_by_text("Resolved 2 errors.").wait_for()
    expect(view.page.locator("#filter-open b")).to_have_text("0")
    press(view, "Undo")
    view.page.get_by_text("Reopened 2 errors.").wait_for()
    expect(view.page.locator("#filter-open b")).to_have_text("2")
    choose(view, "open")
    shows(view, "cache", "scanner")


@test
def inbox_of_many(web):
    """every error can be reached and selected, and Back keeps the place"""
    server = web.server("inbox-many")
    names = ["".join(letters) for letters in itertools.product("bcd", "aeiou", "lmnr")]
    push(server, [f'level=error msg="{name} failed" error_group={name}' for name in names])
    view = web.view(server.url + "/#/errors")
    page, links = view.page, view.page.locator(LINKS)
    press(view, "Show more")
    expect(links).to_have_count(len(names))
    assert len(set(view.texts(LINKS))) == len(names)
    links.nth(52).hover()
    place = links.nth(52).bounding_box()
    links.nth(52).click()
    page.locator(".occurrence").wait_for()
    page.go_back()
    expect(links.nth(52)).to_be_focused()
    view.settled()
    assert abs(links.nth(52).bounding_box()["y"] - place["y"]) < 5
    page.reload()
    page.get_by_label("Select all").click()
    press(view, "Select all 60")
    page.get_by_text("60 selected").wait_for()
    press(view, "Resolve")
    page.get_by_text("60 resolved.").wait_for()


@test
def inbox_failures(web):
    """a failed change, undo or listing is reported as such, and can be repeated"""
    view = five_errors(web, "failures", allow={500})
    page = view.page
    fail(view, "**/errors/mute")
    press(view, "Mute")
    expect(page.locator(".outcome span")).to_have_text("Cannot mute 1 error: disk on fire")
    shows(view, *PARTS)
    fail(view, LIST)
    press(view, "Resolve")
    page.get_by_text("This list is out of date: disk on fire").wait_for()
    page.unroute_all()
    press(view, "Try again")
    shows(view, *PARTS[1:])
    fail(view, "**/errors/resolution")
    press(view, "Undo")
    page.get_by_text("Cannot reopen 1 error").wait_for()
    page.unroute_all()
    press(view, "Undo")
    shows(view, *PARTS)
    fail(view, LIST)
    page.click("#filter-muted")
    expect(page.locator("#notice")).to_contain_text("disk on fire")
    assert page.locator(".inbox").count() == 0


@test
def inbox_permissions(web):
    """a reader changes nothing; what a limited credential cannot change stays selected"""
    view = signed_in(web, "reader", "errors?q=till")
    shows(view, "till")
    expect(view.page.locator("#audience")).to_contain_text("Ask an administrator")
    expect(view.page.get_by_role("switch")).to_be_disabled()
    expect(view.page.locator("tbody .resolution")).to_be_disabled()
    view.page.keyboard.type("jr")
    expect(view.page.locator(".outcome")).to_contain_text("need the permission")

    view = signed_in(web, "shopkeeper", "errors?sort=last")
    shows(view, "till", "vault")
    expect(view.page.get_by_role("switch")).to_be_hidden()
    view.page.keyboard.type("ar")
    view.page.get_by_text("Resolved 1 error. Cannot resolve 1 error: ").wait_for()
    shows(view, "vault")
    expect(view.page.locator("tbody input")).to_be_checked()
    press(view, "Undo")
    shows(view, "till", "vault")


@test
def inbox_switch(web):
    """one switch turns notifications on and off, and says who is told, or that nobody is"""
    view = web.view(web.server("inbox-unheard").url + "/#/errors")
    switch, audience = view.page.get_by_role("switch"), view.page.locator("#audience")
    switch.click()
    expect(audience).to_contain_text("Nobody is told")
    expect(audience.get_by_role("link")).to_have_attribute("href", "#/admin/receivers")
    with contextlib.closing(Receiver()) as chat:
        file = web.write("inbox-receivers.yaml", {"chats": [{"name": "team", "url": chat.url}]})
        server = web.server("inbox-heard", ruler={"receivers_file": file})
        view.visit(server.url + "/#/errors", allow={500})
        expect(audience).to_have_text("Off. Would tell team (slack).")
        fail(view, "**/errors/notifications")
        switch.click()
        expect(audience).to_contain_text("Cannot change this setting: disk on fire")
        expect(switch).not_to_be_checked()
        view.page.unroute_all()
        for is_on, text in (True, "Tells team (slack)"), (False, "Off."):
            switch.click()
            expect(audience).to_contain_text(text)
            expect(switch).to_be_checked(checked=is_on)
            assert server.get(SIGYN + "errors/notifications")["enabled"] == is_on


@test
def errors_among_alerts(web):
    """new errors count on Errors until they are seen, and not on Alerts"""
    server = web.server("inbox-alerts")
    rule = {"alert": "NewError", "expr": 'new_errors({service_name=~".+"} [1h])'}
    group = json.dumps({"name": "errors", "interval": "1s", "rules": [rule]}).encode()
    server.send("POST", "/loki/api/v1/rules/shop", group).checked("the rule")
    lines = [f"ERROR the {part} is down" for part in PARTS]
    server.push([(time.time_ns(), {"service": "shop"}, line) for line in lines]).checked("the push")
    until(lambda: len(server.alerts()) == len(PARTS), "the errors are listed")
    view = web.view(server.url + "/#/alerts")
    view.page.get_by_text("No alert is firing").wait_for()
    expect(view.page.locator("#alerts b")).to_have_text("")
    view.page.click("#errors")
    expect(view.page.locator("#errors b")).to_have_text("5")
    with view.page.expect_request_finished(lambda request: request.url.endswith("/seen")):
        view.page.locator(LINKS).first.click()
    view.page.go_back()
    expect(view.page.locator("#errors b")).to_have_text("4")


@test
def open_until_resolved(web):
    """an error of two days ago is still open and new, and its service is in the menu"""
    server = web.server("inbox-earlier")
    push(server, [(time.time_ns() - 2 * DAY - 120 * MINUTE, "ERROR the till is down")])
    push(server, ["ERROR the cache is down"], {"service": "shop"})
    view = web.view(server.url + "/#/errors")
    shows(view, "cache", "till")
    assert view.texts(".inbox .state") == ["new", "new"]
    view.page.get_by_label("Service").select_option("test")
    shows(view, "till")
