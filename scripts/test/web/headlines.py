"""Headlines in rows, patterns and "What changed?"."""

import json
import time

from browser import address, push, test

from client import SECOND


def traceback(exception):
    return (
        "2026-03-01 10:00:00,043 ERROR [django.request] Internal Server Error: /orders\n"
        "Traceback (most recent call last):\n"
        f'  File "/srv/shop/orders/views.py", line 9, in post\n    charge(cart)\n{exception}'
    )


@test
def rows_begin_with_the_headline(web):
    """headlines: a row begins with the message or exception, and shows a match that it omits"""
    server = web.server("headlines")
    rows = {
        "2026-03-01 10:00:00,043 INFO [shop.orders] order 7 stored": "order 7 stored",
        "INFO " + "long " * 150 + "end": "long " * 150 + "end",
        traceback(
            "KeyError: 'blue'"
        ): "KeyError: 'blue'  orders/views.py:9  Internal Server Error: /orders",
        json.dumps(
            {"msg": "cannot pay", "err": "refused", "user": "ann"}
        ): "cannot pay: refused  user=ann",
        "level=info user=ann items=3": "user=ann items=3",
    }
    push(server, list(rows), {"service_name": "shop"})
    view = web.view(address(server, "service=shop"))
    view.rows(len(rows))
    assert sorted(view.texts("#lines .line")) == sorted(rows.values())
    view.ask("charge")
    view.wait("[...CSS.highlights.get('found')].map(String).join() === 'charge'")
    assert view.texts("#lines .line")[0].startswith("KeyError: 'blue'")


@test
def a_new_exception_is_named(web):
    """headlines: an exception is a pattern of its own, and a change that links to its page"""
    server, now = web.server("exceptions"), time.time_ns()
    lines = [(age, f"INFO order {age} stored") for age in range(2, 5400, 4)]
    lines += [(age, traceback("KeyError: 'address'")) for age in range(5, 5400, 60)]
    lines += [(age, traceback("OSError: disk full")) for age in range(5, 205, 10)]
    push(server, [(now - age * SECOND, line) for age, line in lines], {"service_name": "shop"})
    view = web.view(address(server, "service=shop", t="10m", view="patterns"))
    page = view.page
    only_new = "[...document.querySelectorAll('#lines .line')].map(line => line.textContent[0]).join('') === 'O'.repeat(20)"
    page.locator("#patterns").get_by_role("button", name="OSError: disk full").click()
    view.wait(only_new)

    def open_finding():
        view.visit(address(server, "service=shop", t="10m"))
        view.rows(21)
        page.get_by_role("button", name="What changed?").click()
        return page.locator(".changes tr", has_text="orders/views.py:9")

    open_finding().get_by_role("button", name="OSError: disk full").click()
    view.wait(only_new)
    open_finding().get_by_role("link", name="Open error").click()
    page.get_by_role("heading", name="OSError").first.wait_for()
    assert "#/errors/" in page.url and not page.locator("dialog[open]").count()
