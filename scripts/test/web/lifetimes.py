"""The owner, expiry and last use of credentials; rotation, offboarding and password recovery."""

import datetime
import json

from accounts import (
    OTHER_PASSWORD,
    PASSWORD,
    STATUSES,
    administrator,
    choose_password,
    confirm,
    press,
    setup_link,
    shown_secret,
    sign_in,
)
from alerting import load, row
from browser import test, until
from playwright.sync_api import expect

from client import SIGYN, Client


def client_of(server, token):
    return Client(server.url, {"Authorization": f"Bearer {token}"})


def signed_in(server, page):
    """Returns a client with the session of a window."""
    session = page.evaluate("JSON.parse(localStorage['sigyn-session/'])")
    return Client(server.url, {"Authorization": session})


def team(web, name, **options):
    """Returns a server, and the window and client of its administrator ann."""
    server = web.server(name)
    view = administrator(web, setup_link(server), **options)
    return server, view, signed_in(server, view.page)


def create(client, path, **body):
    return json.loads(client.send("POST", SIGYN + path, body).checked(path))


def listed(client, kind, name):
    return next(entry for entry in client.get(SIGYN + kind)[kind] if entry["name"] == name)


def record(page, name):
    return page.get_by_role("row").filter(has=page.get_by_role("rowheader", name=name))


def cell(page, name, column):
    return record(page, name).locator(f'[data-label="{column}"]')


def submit(page, title):
    dialog = page.get_by_role("dialog").filter(has=page.locator("form"))
    press(dialog, title)
    dialog.wait_for(state="detached")


def in_days(count):
    return datetime.datetime.now(datetime.UTC).date() + datetime.timedelta(days=count)


def date_text(date):
    """Returns the start of a date as the page writes it. Browsers abbreviate September differently."""
    return f"{date.day} {date:%b}"


def check_layout(web, view, name):
    for width in (390, 700, 1280):
        view.page.set_viewport_size({"width": width, "height": 800})
        assert view.violations() == []
        overflow = view.page.locator("#page").evaluate("box => box.scrollWidth - box.clientWidth")
        assert overflow == 0, width
        web.picture(view, f"{name}-{width}")


@test
def rotation_overlaps(web):
    """a rotated token shows whether its old secret is used, and when that secret was rejected"""
    server, view, ann = team(web, "overlap")
    page = view.page
    old = client_of(server, create(ann, "tokens/agent", role="sender")["token"])
    create(ann, "tokens/grafana", role="viewer", expires="3d", selectors=['{app="shop"}'])
    create(ann, "tokens/laptop", role="editor", owner="ann", expires="90d")
    page.get_by_role("link", name="Tokens").click()
    usage = cell(page, "agent", "Last use")
    expect(usage).to_have_text("Not recorded")
    expect(cell(page, "agent", "Belongs to")).to_have_text("A service")
    expect(cell(page, "agent", "Added")).to_contain_text("by ann")
    expect(cell(page, "agent", "Expires")).to_have_text("Never")

    press(page, "Rotate: agent")
    expect(page.get_by_label("24 hours")).to_be_checked()
    web.picture(view, "token-rotation")
    submit(page, "Rotate")
    expect(page.get_by_role("dialog")).to_contain_text("The old secret works until")
    new = client_of(server, shown_secret(page))
    expect(usage).to_contain_text("The old secret is unused")
    assert old.push_line("old", app="shop").status == 204
    until(lambda: "overlap_last_used" in listed(ann, "tokens", "agent"), "the use is recorded")
    press(page, "Refresh")
    expect(usage).to_contain_text("The old secret was last used")
    check_layout(web, view, "tokens")

    confirm(page, "End overlap", "agent")
    expect(usage).not_to_contain_text("old secret")
    assert [each.push_line("line", app="shop").status for each in (old, new)] == [401, 204]
    until(lambda: "last_rejected" in listed(ann, "tokens", "agent"), "the rejection is recorded")
    press(page, "Refresh")
    expect(usage).to_contain_text("was rejected")


@test
def expiry_and_owner(web):
    """an edit keeps what was not changed, and an expired token is renewed by a rotation"""
    server, view, ann = team(web, "expiry")
    page = view.page
    exact = create(ann, "tokens/exact", role="viewer", owner="ann", expires="90d")["expires"]
    create(ann, "tokens/brief", role="sender", expires="2s")
    page.get_by_role("link", name="Tokens").click()
    press(page, "Create token")
    page.get_by_label("Name", exact=True).fill("laptop")
    page.get_by_label("Belongs to").select_option("ann")
    last_day = in_days(30)
    page.get_by_label("Expires").fill(last_day.isoformat())
    web.picture(view, "token-form")
    submit(page, "Create token")
    shown_secret(page)
    expect(cell(page, "laptop", "Belongs to")).to_have_text("ann")
    expect(cell(page, "laptop", "Expires")).to_contain_text(date_text(last_day))

    press(page, "Edit: laptop")
    expect(page.get_by_label("Expires")).to_have_value(last_day.isoformat())
    page.get_by_label("Expires").fill("")
    page.get_by_label("Belongs to").select_option("")
    submit(page, "Save")
    assert not {"owner", "expires"} & listed(ann, "tokens", "laptop").keys()
    press(page, "Edit: exact")
    page.get_by_label("Role").select_option("editor")
    submit(page, "Save")
    confirm(page, "Rotate", "exact")
    shown_secret(page)
    kept = listed(ann, "tokens", "exact")
    assert (kept["role"], kept["owner"], kept["expires"]) == ("editor", "ann", exact)

    until(lambda: listed(ann, "tokens", "brief")["expired"], "the token expires")
    press(page, "Refresh")
    expect(record(page, "brief").get_by_role("rowheader")).to_have_text("brief expired")
    confirm(page, "Rotate", "brief")
    assert client_of(server, shown_secret(page)).push_line("line", app="shop").status == 204
    expect(cell(page, "brief", "Expires")).to_have_text("Never")


@test
def outdated_edit(web):
    """an edit from an outdated list is rejected, and the form then opens with the current role"""
    _, view, ann = team(web, "outdated-edit")
    page = view.page
    create(ann, "users/bob", role="admin")
    last_day = in_days(30)
    page.get_by_role("link", name="People").click()
    press(page, "Edit: bob")
    ann.send("PUT", SIGYN + "users/bob", {"role": "viewer"}).checked("the demotion")
    page.get_by_label("End date").fill(last_day.isoformat())
    press(page, "Save")
    expect(page.locator("dialog .wrong")).to_contain_text("changed")
    web.picture(view, "outdated-edit")
    press(page, "Cancel")
    press(page, "Edit: bob")
    expect(page.get_by_label("Role")).to_have_value("viewer")
    page.get_by_label("End date").fill(last_day.isoformat())
    submit(page, "Save")
    expect(cell(page, "bob", "End date")).to_contain_text(date_text(last_day))
    assert listed(ann, "users", "bob")["role"] == "viewer"


@test
def offboarding(web):
    """disabling and removing a person name the tokens that end and stay, and their work stays"""
    server, view, ann = team(web, "offboarding")
    page = view.page
    create(ann, "users/bob", role="admin", password=PASSWORD)
    create(ann, "users/carol", role="viewer", expires="5d")
    other = web.view(server.url + "/#/alerts", allow=STATUSES).page
    sign_in(other, "BOB")
    other.get_by_role("heading", name="Silences").wait_for()
    bob = signed_in(server, other)
    laptop = client_of(server, create(bob, "tokens/laptop", role="viewer", owner="bob")["token"])
    create(bob, "tokens/agent", role="sender")
    create(bob, "users/guest", role="viewer")
    load(bob, {"alert": "Down", "expr": "vector(1)"})
    load(ann, {"alert": "Down", "expr": "vector(2)"})
    create(bob, "silences", matchers='{app="shop"}', duration="1h", comment="x", createdBy="<b>")
    create(bob, "dashboards", name="Shop", panels=[])

    page.get_by_role("link", name="People").click()
    expect(cell(page, "bob", "Last use")).to_contain_text("1 session")
    check_layout(web, view, "people")
    press(page, "Disable: bob")
    expect(page.get_by_role("list", name="personal tokens are revoked")).to_have_text("laptop")
    expect(page.get_by_role("list", name="service tokens keep working")).to_have_text("agent")
    expect(page.get_by_role("list", name="need a new invitation")).to_have_text("guest")
    assert view.violations() == []
    web.picture(view, "disable-person")
    submit(page, "Disable")
    report = page.get_by_role("dialog", name="Disabled: bob")
    for name in ("laptop", "agent"):
        expect(report).to_contain_text(name)
    web.picture(view, "disabled-person")
    press(report, "Done")
    expect(record(page, "bob").get_by_role("rowheader")).to_have_text("bob disabled")
    expect(record(page, "guest").get_by_role("rowheader")).to_have_text("guest needs a new link")
    assert laptop.send("GET", "/loki/api/v1/labels").status == 401
    other.reload()
    sign_in(other, "bob")
    expect(other.locator("#state .wrong")).to_contain_text("disabled")

    confirm(page, "Enable", "bob")
    sign_in(other, "bob")
    other.get_by_role("heading", name="Silences").wait_for()
    confirm(page, "Remove", "bob")
    expect(page.get_by_role("dialog", name="Removed: bob")).to_contain_text("agent")
    press(page, "Done")
    expect(record(page, "bob")).to_have_count(0)

    page.click("#alerts")
    expect(row(page, "Rules", "Down")).to_contain_text("Created by bob, last changed by ann")
    expect(row(page, "Silences", "app=shop")).to_contain_text("<b> (signed in as bob)")
    web.picture(view, "authors")
    page.evaluate("location.hash = '#/dashboards'")
    expect(page.locator(".board-list li", has_text="Shop")).to_contain_text("created by bob")
    page.get_by_role("link", name="Shop", exact=True).click()
    expect(page.locator(".board-name")).to_contain_text("created by bob")
    web.picture(view, "dashboard-author")


@test
def recovery_promotes_nobody(web):
    """a setup link resets a viewer's password and says so; a predictable password is rejected"""
    server, _, ann = team(web, "recovery")
    create(ann, "users/bob", role="viewer", password=PASSWORD)
    view = web.view(setup_link(server), allow=STATUSES)
    page = view.page
    page.get_by_label("User name").fill("bob")
    for label in ("Password", "Repeat it"):
        page.get_by_label(label, exact=True).fill("passwordpassword")
    press(page, "Set password")
    expect(page.locator("form .wrong")).to_contain_text("password")
    web.picture(view, "recovery")
    choose_password(page, OTHER_PASSWORD)
    expect(page.locator("#state .caution")).to_contain_text("administrator")
    assert view.violations() == []
    web.picture(view, "recovered")
    press(page, "Continue to Sigyn")
    page.get_by_text("No logs yet").wait_for()
    assert "admin" not in page.url
    assert listed(ann, "users", "bob")["role"] == "viewer"


@test
def sign_in_is_delayed(web):
    """after a run of wrong passwords, the sign-in form says how long to wait"""
    server, _, _ = team(web, "delayed-sign-in")
    page = web.view(server.url, allow=STATUSES | {429}).page

    def attempt():
        with page.expect_response("**/sign-on/token") as pending:
            sign_in(page, "ann", OTHER_PASSWORD)
        expect(page.get_by_role("button", name="Sign in")).to_be_enabled()
        return pending.value

    responses = (attempt() for _ in range(50))
    delayed = next(response for response in responses if response.status == 429)
    expect(page.locator("#state .wrong")).to_have_text(delayed.text().strip())
    sign_in(page, "", "a password of several words")
    expect(page.locator("#state .wrong")).to_contain_text("Enter your user name")
