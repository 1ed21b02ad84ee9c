"""Which lines the UI takes for errors."""

from aggregating import store
from browser import address, push, test


@test
def errors_without_level(web):
    """errors: the keys e and E and the help's example find those without a level"""
    server = web.server("errors-unleveled")
    texts = ["started", "was OOMKilled", "level=info timed out", "level=crit down", "stopped"]
    push(server, [f"{text} duration={index + 2}s" for index, text in enumerate(texts)])
    view = web.view(server.url + "/#/search")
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
    view = web.view(f"{server.url}/#/dashboards/{board}?var-filter=is:error")
    view.page.locator(".panel .row").first.wait_for()
    assert view.texts(".panel .line") == ["in cart"]
    check = """async (dropped) => {
        const {readers} = await import("./ui/usage/readers.js");
        return (await readers("fake", dropped, new AbortController().signal)).text;
    }"""
    verdict = view.page.evaluate(check, '{service="test"} | search not errors')
    assert "matched none of these lines" in verdict, verdict
