"""The Errors page."""
import time

from browser import push, test

from client import MINUTE

HOSTILE = '<img src=x onerror=alert(1)>"\\'


def trace(line, user):
    frame = f'  File "/app/shop.py", line {line}, in price\n    prices[user]'
    return f"ERROR order failed\nTraceback (most recent call last):\n{frame}\nKeyError: {user!r}"


@test
def errors(web):
    """errors: each service's groups with count, trend, first and last time and an example; one click mutes; a group leads to its lines"""
    server, now = web.server("errors"), time.time_ns()
    known = [(now - minutes * MINUTE, f"ERROR order {minutes} timed out") for minutes in (3 * 1440, *range(50, 0, -2))]
    fresh = [(now - 9 * MINUTE, trace(12, "ann")), (now - 2 * MINUTE, trace(97, HOSTILE))]
    push(server, [*known, *fresh, "INFO all is well"], {"service_name": "shop"})
    push(server, ["ERROR order 7 timed out"], {"service_name": HOSTILE})
    view = web.view(server.url + "/#t=1h", zone="UTC")
    page = view.page
    view.rows()
    page.get_by_role("button", name="Errors").click()
    rows = page.get_by_role("region", name="shop").locator("tbody tr")
    view.wait("[...document.querySelectorAll('.errors :is(td.first, td.last, td.trend)')].filter(cell => cell.firstChild).length === 9")
    assert sorted(view.texts(".errors h3")) == [HOSTILE, "shop"]
    assert rows.locator("a").all_inner_texts() == ["KeyError in price (shop.py)", "order <_> timed out"]
    assert rows.locator(".count").all_inner_texts() == ["2", "25"]
    assert rows.locator(".new").count() == 1
    for name, ages in ("first", (9, 3 * 1440)), ("last", (2, 2)):
        for text, age in zip(rows.locator("." + name).all_inner_texts(), ages, strict=True):
            assert text.endswith(time.strftime("%-d %b %H:%M", time.gmtime((now - age * MINUTE) // 10**9))), (name, text)
    assert "onerror" in rows.first.locator("summary").text_content()

    def silences():
        found = server.get("/sigyn/api/v1/silences")["silences"]
        return [silence["selector"] for silence in found if silence["status"]["state"] == "active"]

    rows.first.get_by_role("button", name="Mute").click()
    page.get_by_role("button", name="Unmute").wait_for()
    (selector,) = silences()
    assert 'service_name="shop"' in selector and "error_fingerprint=" in selector, selector
    page.reload()
    page.get_by_role("button", name="Unmute").click()
    page.get_by_role("button", name="Unmute").wait_for(state="detached")
    assert silences() == []

    rows.first.get_by_role("link").click()
    view.rows(2)
    assert len(view.texts("#lines .line")) == 2
