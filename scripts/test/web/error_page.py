"""An error's page, and the view of a stack trace."""

import json
import time
from urllib.parse import quote

from browser import address, push, shared, test
from inbox import DAY, HOSTILE, LINKS, check_looks, fail, guarded, press, signed_in, traceback
from playwright.sync_api import expect

from client import LOKI, MINUTE, SECOND, SIGYN

REQUEST, TRACE = "9f1c2d3e-4b5a-4c6d-8e7f-0a1b2c3d4e5f", "4bf92f3577b34da6a3ce929d0e0e4736"
JAVA = """java.lang.IllegalStateException: cannot pay
\tat com.shop.Till.pay(Till.java:31)
\tat org.apache.catalina.core.StandardWrapperValve.invoke(StandardWrapperValve.java:197)
Caused by: java.net.ConnectException: Connection refused
\tat java.base/sun.nio.ch.Net.connect(Net.java:579)
\tat com.shop.Bank.call(Bank.java:12)
\t... 2 more"""


@shared
def shop(web):
    """A server with three occurrences of one error, the last in a request of three services."""
    server, now = web.server("error-page"), time.time_ns()
    for order, user in enumerate(["ann", "ann", HOSTILE], 1):
        at = now - (10 - order) * MINUTE
        text = traceback(f"ValueError: order {order} is empty")
        metadata = {"user_id": user, "path": f"/orders/{order}"}
        if order == 3:
            metadata |= {"request_id": REQUEST, "trace_id": TRACE}
        labels = {"service_name": "shop", "version": f"2.{order}", "host": "web1"}
        push(server, [(at, text)], labels, metadata=metadata)
        push(server, [(at - 1000, f"INFO checkpoint {order}")], {"service_name": "database"})
    push(server, [(at - SECOND, f"INFO [{REQUEST}] accepted")], {"service_name": "proxy"})
    push(server, [(at + SECOND, f"msg=refunded trace_id={TRACE}")], {"service_name": "bank"})
    return server


def groups(server, service, headers=None):
    return server.get(SIGYN + "errors", headers, query=f"service={service}", since="7d")["groups"]


def page_of(web, service, **options):
    server = shop(web)
    (group,) = groups(server, service)
    return web.view(f"{server.url}/#/errors/{quote(group['term'])}", **options)


def shows_order(view, order):
    expect(view.page.locator(".subject h2")).to_have_text(f"ValueError: order {order} is empty")


@test
def error_page(web):
    """the page has the trace, versions, who is affected, and the request in all services"""
    view = page_of(web, "shop", permissions=["clipboard-read", "clipboard-write"])
    page = view.page
    shows_order(view, 3)
    assert view.texts(".stack .culprit :is(b, mark)") == ["cart/views.py:12", "prices[color]"]
    expect(page.get_by_text("get_response")).to_be_hidden()
    page.get_by_text("2 library frames: django").click()
    expect(page.get_by_text("get_response")).to_be_visible()
    expect(page.locator(".facts dd")).to_contain_text(["3", "version 2.1", "version 2.3"])
    assert view.texts(".affected h3") == [
        "1 route",
        "1 host",
        "2 users",
        "3 versions",
        "3 messages",
    ]
    assert view.texts(".users :is(a, b)") == ["ann", "67%", HOSTILE, "33%"]
    expect(page.locator(".related .column")).to_have_text(["proxy", "shop", "bank"])
    page.get_by_text("refunded").click()
    expect(page.locator(".related .raw")).to_have_text(f"msg=refunded trace_id={TRACE}")
    check_looks(web, view, "error")

    press(view, "Raw")
    press(view, "Copy")
    view.toast("Line copied")
    raw = traceback("ValueError: order 3 is empty")
    assert view.texts(".raw")[0] == page.evaluate("navigator.clipboard.readText()") == raw
    for link, count in (".users a", 2), (".hosts a", 3), (".related a", 3):
        page.locator(link).first.click()
        expect(page.locator("#lines > .row")).to_have_count(count)
        page.go_back()


@test
def error_occurrences(web):
    """each occurrence has an address; one without an ID shows its neighbors"""
    view = page_of(web, "shop")
    page = view.page
    shows_order(view, 3)
    expect(page.get_by_role("button", name="Newer")).to_be_disabled()
    press(view, "‹ Older")
    shows_order(view, 2)
    page.reload()
    shows_order(view, 2)
    page.get_by_text("This line has no request or trace ID").wait_for()
    assert view.texts(".related .column") == ["database", "shop"]
    for key, order in ("j", 1), ("k", 2), ("g", 3), ("G", 1):
        page.keyboard.press(key)
        shows_order(view, order)
    page.press(".over-time svg", "Enter")
    shows_order(view, 3)
    page.keyboard.press("i")
    page.locator(".inbox").wait_for()
    view.ask('"order 2"')
    page.click(LINKS)
    shows_order(view, 2)


@test
def error_with_variants(web):
    """a released term lists its variants, and resolves and mutes them all"""
    server = shop(web)
    lines = [traceback(f"ValueError: {text}") for text in ("cart is empty", "card has expired")]
    push(server, lines, {"service_name": "twins"})
    (fingerprint,) = {group["fingerprint"] for group in groups(server, "twins")}
    view = web.view(f"{server.url}/#/errors/error:{fingerprint}@twins")
    view.page.get_by_text("This link covers several errors").wait_for()
    press(view, "Resolve")
    expect(view.page.locator(".variants .state")).to_have_text(["resolved"] * 2)
    press(view, "Mute")
    expect(view.page.locator(".variants .state")).to_have_text(["resolved", "muted"] * 2)
    press(view, "Undo")
    expect(view.page.locator(".subject .state")).to_have_text(["resolved"])
    view.page.get_by_role("link", name="cart is empty").click()
    view.page.get_by_role("heading", name="Similar errors").wait_for()
    press(view, "Reopen")
    expect(view.page.locator(".subject .state")).to_have_text([])
    assert [group["state"] for group in groups(server, "twins")] == ["known", "resolved"]


@test
def error_that_is_gone(web):
    """an old, an erased, a forbidden and a mistyped error each get an explanation"""
    server, at = shop(web), time.time_ns() - 3 * DAY
    lines = [(at + order, traceback(f"ValueError: order {order} is empty")) for order in (1, 2)]
    push(server, lines, {"service_name": "old"})
    view = page_of(web, "old", allow={400, 404})
    shows_order(view, 2)
    press(view, "Show its last day")
    expect(view.page.locator(".facts a")).to_have_text("2")
    press(view, "Oldest")
    shows_order(view, 1)
    for words, text in ("order 1", "occurrence is gone"), ("order", "This error was not found"):
        query = f'{{service_name="old"}} |= "{words}"'
        server.send("POST", LOKI + "delete", query=query, start=at // SECOND).checked("the delete")
        view.page.reload()
        view.page.get_by_text(text).wait_for()
    view.visit(server.url + "/#/errors/error:12", allow={400})
    view.page.get_by_role("heading", name="Cannot show this error").wait_for()

    (secret,) = groups(guarded(web), "bank", {"Authorization": "Bearer administrator"})
    view = signed_in(web, "clerk", "errors/" + secret["term"])
    view.page.get_by_text("you may not read them").wait_for()
    view.page.get_by_role("link", name="All errors").click()
    view.page.click(LINKS)
    expect(view.page.locator(".subject")).to_contain_text("need the permission")
    expect(view.page.get_by_role("button", name="Resolve")).to_be_disabled()


@test
def error_page_failures(web):
    """each part of the page reports its failure, and can be loaded again"""
    view = page_of(web, "shop", allow={500})
    lines = view.page.locator(".related .row")
    for route in "**/errors/group?*", "**/errors/occurrence?*", "**/v1/export":
        expect(lines).to_have_count(3)
        fail(view, route)
        view.page.reload()
        view.page.get_by_text("disk on fire").wait_for()
        view.page.unroute_all()
        press(view, "Try again")
    expect(lines).to_have_count(3)


@test
def traces_in_rows(web):
    """an open row folds libraries and recursions, and shows each exception of a chain as text"""
    server = shop(web)
    link = "\n\nDuring handling of the above exception, another exception occurred:\n"
    chain = traceback("KeyError: 'blue'") + traceback(f"ValueError: {HOSTILE}", link)
    record = json.dumps({"level": "error", "message": "failed", "stack_trace": JAVA})
    recursion = (
        "RangeError: " + "much " * 200 + "too deep" + "\n    at walk (/app/tree.js:3:9)" * 40
    )
    view = web.view("about:blank")
    for service, text, exceptions, frames in (
        ("python", chain, ["KeyError: 'blue'", HOSTILE], 2),
        ("java", record, ["cannot pay", "Connection refused"], 2),
        ("node", recursion, ["too deep"], 8),
    ):
        push(server, [text], {"service_name": service})
        view.visit(address(server, f"service={service}"))
        view.page.click("#lines .line")
        if service == "node":
            press(view, "Show all")
        expect(view.page.locator(".stack .exception")).to_contain_text(exceptions)
        assert len(view.texts(".stack .frame")) == frames
        assert view.texts(".stack details") and not view.texts(".stack [open]")
    view.page.locator('.details a[href^="#/errors/"]').click()
    expect(view.page.locator(".occurrence .frame")).to_have_count(8)


@test
def secret_offer(web):
    """the page offers to mask a password that its line has"""
    server = web.server("error-secret")
    text = traceback("OSError: cannot reach postgresql://shop:Rw4nK8djTq@db.internal/shop")
    push(server, [(time.time_ns() - MINUTE, text)], {"service_name": "shop"})
    (group,) = groups(server, "shop")
    page = web.view(f"{server.url}/#/errors/{quote(group['term'])}").page
    expect(page.locator(".secret")).to_contain_text("This line has a password")
    page.get_by_role("button", name="Mask in stored logs").click()
    page.get_by_role("button", name="Mask 1 line").click()
    expect(page.locator(".subject h2")).to_contain_text("shop:[REDACTED]@db.internal")
    expect(page.locator(".secret")).to_have_count(0)
