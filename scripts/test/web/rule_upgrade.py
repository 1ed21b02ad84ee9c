"""The offer of the new recommended rules, and the terms for outcomes in the search box."""

from alerting import click, stored
from browser import address, test
from playwright.sync_api import expect

from upgrades import rules


@test
def new_rules_are_compared_and_applied(web):
    """the Alerts page offers the new rules with a backtest of both, and keeps an edit"""
    server = web.server("rule-upgrade")
    rules.install(server, {"window: 10m": "window: 20m"})
    rules.push_hang(server)
    view = web.view(f"{server.url}/#/alerts")
    click(view.page, "Compare with the new rules")
    dialog = view.page.get_by_role("dialog", name="New recommended rules")
    expect(dialog.get_by_role("status")).to_contain_text("would have raised", timeout=120_000)
    expect(dialog.get_by_role("status")).to_contain_text("0 pages, and the new ones about 1.")
    outage = dialog.get_by_role("row").filter(has_text="replaced").filter(has_text="ServiceOutage")
    expect(outage.get_by_role("cell")).to_have_text(["0", "1"])
    expect(dialog.get_by_label("Edited here: LogsStopped")).to_have_value("keep")
    dialog.get_by_text("Latest alerts of the new rules").click()
    expect(dialog).to_contain_text("ServiceOutage service=shop")
    web.picture(view, "rule-upgrade")
    assert view.violations() == []

    click(dialog, "Switch to the new rules")
    view.toast("Rules upgraded")
    expect(view.page.get_by_text("an earlier release")).to_have_count(0)
    assert "outcomes" in stored(server)["OperationFailing"]["expr"]
    assert stored(server)["LogsStopped"]["meaning"]["window"] == "20m"


@test
def outcome_terms_are_completed(web):
    """the search box completes the terms for outcomes and their fields"""
    server = web.server("outcome-terms")
    rules.push_hang(server)
    view = web.view(address(server, ""))
    view.rows()
    view.page.keyboard.press("/")
    for typed, choice in [
        ("is:aba", "abandoned"),
        (" operation_k", "operation_kind"),
        ("", "request"),
    ]:
        view.page.keyboard.type(typed)
        view.page.get_by_role("option").filter(has_text=choice).first.click()
    view.page.keyboard.press("Enter")
    expect(view.page.locator("#found b")).to_have_text("149 lines")
    expect(view.page.get_by_text("operation_kind=request", exact=True).last).to_be_visible()
    web.picture(view, "outcome-terms")
