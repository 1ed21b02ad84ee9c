"""The offer of a recommended rule's text, and the terms for outcomes in the search box."""

import time

from alerting import click, stored
from browser import address, test
from playwright.sync_api import expect

from client import LOKI, MINUTE, SECOND
from upgrades.rules import LOGS_STOPPED, SERVICES


def push_hang(server):
    """An hour of requests. For five minutes every caller gives up, which logs no error."""
    now = time.time_ns()
    entries = []
    for age in range(60 * MINUTE, 0, -2 * SECOND):
        status = 499 if 15 * MINUTE < age < 20 * MINUTE else 200
        line = f'10.0.0.7 - - [01/Mar/2026:10:00:01 +0000] "GET /cart HTTP/1.1" {status} 12 "-" "-"'
        entries.append((now - age, {"service_name": "shop"}, line))
    server.push(entries).checked("the push")


@test
def an_edited_rule_is_replaced(web):
    """the Alerts page offers the recommended text of an edited rule"""
    server = web.server("edited-rule")
    group = SERVICES | {"rules": [LOGS_STOPPED | {"window": "20m"}]}
    server.send("POST", LOKI + "rules/services", group).checked("the group")
    view = web.view(f"{server.url}/#/alerts")
    click(view.page, "Recommended text")
    dialog = view.page.get_by_role("dialog", name="Recommended LogsStopped")
    expect(dialog).to_contain_text("window: 3m")
    web.picture(view, "recommended-text")
    assert view.violations() == []

    click(dialog, "Replace rule")
    view.toast("Rule replaced")
    expect(view.page.get_by_role("button", name="Recommended text")).to_have_count(0)
    assert stored(server)["LogsStopped"]["meaning"]["window"] == "3m"


@test
def outcome_terms_are_completed(web):
    """the search box completes the terms for outcomes and their fields"""
    server = web.server("outcome-terms")
    push_hang(server)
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
