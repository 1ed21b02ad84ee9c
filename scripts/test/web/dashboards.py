"""The list of dashboards, editing in place, and copies of the shipped ones."""

from aggregating import server
from browser import test
from oncall import counted

from client import SIGYN


def choose(view, menu, item):
    view.page.get_by_role("button", name=menu).click()
    view.page.get_by_role("button", name=item, exact=True).click()


def layout(view, expected):
    read = """expected => JSON.stringify(expected) === JSON.stringify(
        [...document.querySelectorAll('.panels > *')].map((panel) =>
            [panel.querySelector('h3')?.textContent, panel.dataset.width]))"""
    view.wait(read, expected)
    view.settled()


def save(view, **fields):
    for label, text in fields.items():
        view.page.locator("dialog").get_by_label(label).first.fill(text)
    view.page.get_by_role("button", name="Save", exact=True).click()
    view.page.locator("dialog").wait_for(state="detached")


@test
def built_in_place(web):
    """a new dashboard gets panels with a preview, sizes and an order, and its link survives"""
    source = server(web)
    clipboard = ["clipboard-read", "clipboard-write"]
    view = web.view(source.url + "/#/dashboards", permissions=clipboard, allow={400})
    page = view.page
    page.get_by_role("button", name="New dashboard").click()
    save(view, Name="Shop")
    page.get_by_role("button", name="Add panel").click()
    page.get_by_label("Search", exact=True).fill("service=checkout | stats count(")
    page.locator(".preview .wrong").wait_for()
    page.get_by_label("Search", exact=True).fill("service=checkout | stats count()")
    page.locator(".preview b", has_text="120").wait_for()
    assert view.violations() == []
    web.picture(view, "add-panel")
    save(view, Title="Count")
    layout(view, [["Count", "small"]])
    assert page.locator(".panel").bounding_box()["height"] < 100
    page.get_by_role("button", name="Add panel").click()
    save(view, Search="| stats count() by time()", Title="Trend")
    layout(view, [["Count", "small"], ["Trend", "medium"]])
    choose(view, "Options of Trend", "Full width")
    layout(view, [["Count", "small"], ["Trend", "full"]])
    page.locator(".panel-head").last.drag_to(page.locator(".panel").first)
    layout(view, [["Trend", "full"], ["Count", "small"]])
    choose(view, "Options of Count", "Duplicate")
    layout(view, [["Trend", "full"], ["Count", "small"], ["Count", "small"]])

    page.get_by_role("button", name="Copy link").click()
    view.toast("Link copied")
    link = page.evaluate("navigator.clipboard.readText()")
    assert link.endswith("?t=1h")
    choose(view, "Dashboard options", "Rename")
    save(view, Name="Store")
    view.visit(link)
    page.get_by_role("heading", name="Store").wait_for()
    assert [board["name"] for board in source.get(SIGYN + "dashboards")["dashboards"]] == ["Store"]


@test
def shipped(web):
    """each shipped panel has data from a plain search, also in a copy, and leads to its lines"""
    view = web.view(web.fresh_demo().replace("#/search", "#/dashboards"), allow={400})
    page = view.page
    for name in "cloudfront", "alb":
        page.click("#dashboards")
        page.click(f"#board-{name}")
        page.locator(f"#dashboard[data-id={name}]").wait_for()
        view.settled()
        filled = page.locator(".panel:has(.stats-numbers, svg, table, .row)").count()
        assert page.locator(".panel").count() == filled > 10, page.inner_text("#dashboard")
    numbers = view.texts(".stats-numbers b")
    page.get_by_role("button", name="Make a copy").click()
    save(view)
    page.get_by_role("button", name="Add panel").wait_for()
    view.settled()
    assert view.texts(".stats-numbers b") == numbers

    page.fill("#variable-filter", "a=~(")
    page.keyboard.press("Enter")
    page.locator(".panel .wrong").first.wait_for()
    page.fill("#variable-filter", "status>=500")
    page.keyboard.press("Enter")
    page.locator(".stats-numbers b", has_text="100%").first.wait_for()
    view.settled()
    count = int(view.texts(".stats-numbers b")[0].replace(",", ""))
    page.locator(".stats-numbers button").first.click()
    counted(view, count)
    assert page.input_value("#query") == "job=aws_alb is:outcome -is:probe status>=500"
