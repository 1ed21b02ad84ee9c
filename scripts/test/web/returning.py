"""The page shows nothing old or partial as current, and Back returns to the reader's place."""

import signal

from browser import address, push, shared, test


@shared
def server(web):
    node = web.server("returning")
    lines = [f"msg=paid order={n} version=v{1 + n // 600} trace_id={n:032x}" for n in range(1200)]
    push(node, lines, {"app": "shop"})
    return node


@test
def back_restores_the_place(web):
    """Back shows the open line where it was, also behind newer lines, and closes a dialog"""
    node = server(web)
    view = web.view(address(node, "app=shop"))
    page = view.page
    view.rows()
    view.scroll_to_end()
    page.evaluate("document.getElementById('scroller').scrollTop = 900 * 22")
    page.click("#row-905 .time")
    line = page.locator(".row.open > .line")
    page.get_by_role("button", name="Follow trace").wait_for()
    text, top = line.inner_text(), line.bounding_box()["y"]
    page.get_by_role("button", name="Follow trace").click()
    view.wait("!location.hash.includes('app=shop')")
    view.settled()
    push(node, [f"msg=newer order={n}" for n in range(30)], {"app": "shop"})
    page.click("#alert")
    page.locator("dialog").wait_for()
    page.go_back()
    view.wait("location.hash.includes('app=shop') && !document.querySelector('dialog')")
    view.settled()
    assert (line.inner_text(), line.bounding_box()["y"]) == (text, top)
    view.ask("app=shop")
    assert "newer" in page.inner_text("#row-0")
    assert line.count() == 0


@test
def counts_of_fields(web):
    """a field has the count of the whole range, or none"""
    view = web.view(address(server(web), "app=shop"))
    # Each batch of lines replaces the fields.
    view.rows()
    view.settled()
    field = view.page.locator("#fields summary", has_text="version")
    assert field.locator("b").inner_text() == ""
    field.click()
    view.until(lambda: field.locator("b").inner_text() == "2", "both versions are counted")


@test
def frozen_server(web):
    """a search, a tail and a wall view say that the server does not respond, until it does"""
    node = server(web)
    urls = [address(node, "app=shop"), address(node, "app=shop", live=1)]
    views = [web.view(node.url) for _ in range(3)]
    for view, url in zip(
        views, [*urls, f"{node.url}/#/dashboards/metrics?var-wall=1"], strict=True
    ):
        view.page.clock.install()
        view.visit(url)
        view.settled()
    search, tail, _ = views
    search.rows()
    tail.rows()
    node.process.send_signal(signal.SIGSTOP)
    try:
        search.page.click("#run")
        for view in views:
            assert view.page.is_hidden("#silent")

            def is_told(page=view.page):
                page.clock.fast_forward(10_000)
                return page.is_visible("#silent")

            view.until(is_told, "the page reports the silence")
            assert "No response for" in view.page.inner_text("#silent")
        tail.page.get_by_text("Waiting for the server").wait_for()
        search.wait("getComputedStyle(document.getElementById('over-time')).opacity < 1")
        web.picture(search, "frozen")
    finally:
        node.process.send_signal(signal.SIGCONT)
    for view in views:
        view.page.locator("#silent").wait_for(state="hidden")
