"""Each page has an address of its own."""

import re

from browser import address, push, shared, test
from playwright.sync_api import expect


@shared
def server(web):
    node = web.server("routes", auth_enabled=True)
    for tenant in "ab":
        push(
            node,
            [f"ERROR ann@example.com cannot pay in {tenant}"],
            headers={"X-Scope-OrgID": tenant},
        )
    return node


def shows(view, fragment, title):
    view.wait("hash => location.hash === hash", fragment)
    view.wait("title => document.title === title", f"{title} · Sigyn")
    view.settled()


@test
def addresses_without_a_path(web):
    """the links in the notifications of 0.8.0 open their page, and older ones the home page"""
    url = server(web).url
    view = web.view(url + "/#page=alerts&org=a", allow={401})
    shows(view, "#/alerts?t=24h&org=a", "Alerts")
    view.visit(url + "/#page=alerts&silence=%7Bapp%3D%22shop%22%7D&org=a")
    expect(view.page.get_by_label("Matchers")).to_have_value('{app="shop"}')
    for fragment in "q=a/b?c&t=1h", "page=admin", "dashboard=alb":
        view.visit(f"{url}/#{fragment}", allow={401})
        expect(view.page.locator("body")).to_have_attribute("data-page", "services")


@test
def any_text_in_an_address(web):
    """any search and any service's name survive a link; an unknown page says so"""
    view = web.view(server(web).url + "/#/nowhere/%E0%A")
    view.page.get_by_role("heading", name="Page not found").wait_for()
    texts = ["".join(map(chr, range(1, 128))), "a/b/", "%2F%", "a+b c", "?t=1&org=x#", "ä😀"]
    round_trip = """async (text) => {
        const {parseAddress} = await import("./ui/common/routes.js");
        const {linkTo} = await import("./ui/common/state.js");
        const read = (hash) => parseAddress(new URL(hash, location.href).hash).state;
        return [read(linkTo("search", {text})).text, read(linkTo("error", {term: text})).term];
    }"""
    for text in texts:
        assert view.page.evaluate(round_trip, text) == [text, text]


@test
def own_state(web):
    """links, Back, Forward, reload and a new tab show each page with only its own state"""
    view = web.view(address(server(web), "ann@example.com", t="3h", org="a", c="user"))
    page = view.page
    search = ("Search", "#/search?q=ann@example.com&c=user&t=3h&org=a", "ann@example.com")
    steps = [
        search,
        ("Alerts", "#/alerts?t=24h&org=a", "Alerts"),
        ("Errors", "#/errors?t=24h&org=a", "Errors"),
        ("Send logs", "#/send?org=a", "Send logs"),
        ("Admin", "#/admin?org=a", "Admin"),
        ("Usage", "#/usage?org=a", "Usage"),
        search,
    ]
    shows(view, *search[1:])
    for name, fragment, title in steps[1:]:
        link = page.get_by_role("link", name=re.compile(f"^{name}($|:)")).first
        assert link.get_attribute("href") == fragment
        link.click()
        shows(view, fragment, title)
        assert view.texts("#pages [aria-current=true]")[0].startswith(
            name.replace("Usage", "Admin")
        )
    for _, fragment, title in reversed(steps[:-1]):
        page.go_back()
        shows(view, fragment, title)
    view.rows()
    for _, fragment, title in steps[1:3]:
        page.go_forward()
        page.reload()
        shows(view, fragment, title)
    view.ask("pay")
    shows(view, "#/errors?q=pay&t=24h&org=a", "Errors")
    page.click("#search")
    view.rows()
    assert page.input_value("#query") == ""


@test
def dashboard_link(web):
    """a dashboard's link has its filter and tenant, follows the present, and has no search"""
    url = address(server(web), "ann@example.com", org="a")
    view = web.view(url, permissions=["clipboard-read", "clipboard-write"], allow={401})
    page = view.page
    view.rows()
    page.click("#dashboards")
    page.click("#board-alb")
    view.wait("location.hash === '#/dashboards/alb?t=1h&org=a'")
    view.settled()
    page.fill("#variable-filter", "pay")
    page.keyboard.press("Enter")
    view.settled()
    page.get_by_role("button", name="Copy link").click()
    view.toast("Link copied")
    link = page.evaluate("navigator.clipboard.readText()")
    assert "/#/dashboards/alb?var-filter=pay&t=1h&" in link and "ann" not in link
    # The choice of a tenant keeps the address.
    view.visit(link.removesuffix("&org=a"), allow={401})
    page.fill("#tenant", "b")
    page.keyboard.press("Enter")
    view.until(lambda: page.input_value("#variable-filter") == "pay", "the filter is kept")
    view.until(lambda: page.url == link.replace("org=a", "org=b"), "the address is kept")
