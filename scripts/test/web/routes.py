"""Each page has an address of its own, and released addresses keep working."""

import re

from browser import address, push, shared, test

DAY = "from=2026-08-20T10:00:00Z&to=2026-08-20T11:00:00.25Z"
LONG_DAY = "from=2026-08-20T10:00:00.000000000Z&to=2026-08-20T11:00:00.250000000Z"
BOARD = "0123456789abcdef01234567"
SELECTOR = "%7Bapp%3D%22shop%22%7D"
SHOP = "q={app=%22shop%22}"
# What any released address could carry along from the last search.
LEFTOVER = "q=ann%40example.com&c=user&order=oldest&view=patterns&at=1.a&live=1"
RELEASED = {
    # The search, with a line's hash or ID.
    "t=15m": "search?t=15m",
    "org=a|b": "search?t=1h&org=a|b",
    f"{SHOP}&t=today&z=UTC&c=a,b&org=a": f"search?{SHOP}&c=a,b&t=today&z=UTC&org=a",
    f"{SHOP}&{DAY}&c=&at=17.1x2y3z": f"search?{SHOP}&c=&at=17.1x2y3z&{DAY}",
    "at=17.0123456789abcdef": "search?at=17.0123456789abcdef&t=1h",
    "q=/a?b%26c%23%2B%252F+%C3%A4`": "search?q=/a%3Fb%26c%23%2B%252F+%C3%A4%60&t=1h",
    "order=by:took&split=pod&view=patterns": "search?order=by:took&split=pod&view=patterns&t=1h",
    "q=vector(1)&step=5m&refresh=30s": "search?q=vector(1)&step=5m&refresh=30s&t=1h",
    f"{SHOP}&trace=r-17+request_id": "search?q=r-17&trace=r-17&t=1h",
    "trace=r-17": "search?q=r-17&trace=r-17&t=1h",
    f"{DAY}&changes=1-17": f"search?changes=1-17&{DAY}",
    "q=service=api&view=errors": "errors?q=service=api&t=1h",
    "q=error:0123456789abcdef%40api": "search?q=error:0123456789abcdef@api&t=1h",
    # Written by logq, by /explore and in notifications.
    f"q={SELECTOR}%20%7C%20json&{LONG_DAY}&org=a%20b": f"search?{SHOP}+|+json&{DAY}&org=a+b",
    f"q={SELECTOR}&live=1": f"search?{SHOP}&live=1&t=1h",
    "from=1787220000000000000&to=1787223600250000000": f"search?{DAY}",
    "page=alerts&org=a": "alerts?t=1h&org=a",
    f"page=alerts&silence={SELECTOR}": "alerts?silence={app=%22shop%22}&t=1h",
    # Other pages.
    f"{LEFTOVER}&t=3h&dashboard=alb&var-lb=a": "dashboards/alb?var-filter=lb==%22a%22&t=3h",
    "dashboard=logs": "services?t=1h",
    "dashboard=requests&var-service=api&t=3h": "services/api?t=3h",
    "/dashboards/errors?var-filters=pay": "errors?q=pay&t=1h",
    f"dashboard={BOARD}&refresh=30s&var-wall=1": f"dashboards/{BOARD}?refresh=30s&var-wall=1&t=1h",
    "dashboard=first": "dashboards?t=1h",
    f"{LEFTOVER}&t=7d&page=errors": "errors?t=7d",
    f"{LEFTOVER}&t=7d&page=alerts&dashboard=alb": "alerts?t=7d",
    f"{LEFTOVER}&t=1h&page=usage&by=-&days=7": "usage?by=-&days=7",
    f"{LEFTOVER}&page=admin": "admin",
    "page=admin&section=people": "admin/people",
    "page=send&section=files&org=a": "send/files?org=a",
    "page=manual&section=reference/logql%3Aerrors": "manual/reference/logql:errors",
    # Invalid values were ignored.
    "q=a&page=nowhere&dashboard=a/b&order=up&t=never&days=7": "search?q=a&t=1h",
    "page=manual&section=../../ready": "manual",
}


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
def released_addresses(web):
    """every form of a released address becomes the address of one page"""
    view = web.view(server(web).url + "/#q=pay&org=a")
    shows(view, "#/search?q=pay&t=1h&org=a", "pay")
    convert = """async (fragments) => {
        const {converted} = await import("./ui/shell/released.js");
        const {formatAddress, parseAddress} = await import("./ui/common/routes.js");
        return Object.fromEntries(fragments.map((fragment) => {
            const {page, state, ...scope} = parseAddress(converted(`#${fragment}`));
            return [fragment, formatAddress(page, {...state, ...scope}).slice(2)];
        }));
    }"""
    assert view.page.evaluate(convert, list(RELEASED)) == RELEASED
    # Pasted into an open tab, it makes one history entry.
    view.page.evaluate("location.hash = 'q=pay&org=a&page=alerts'")
    shows(view, "#/alerts?t=1h&org=a", "Alerts")
    view.page.go_back()
    shows(view, "#/search?q=pay&t=1h&org=a", "pay")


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
