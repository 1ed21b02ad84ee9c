"""From the setup link to a team, in the browser alone; and how people and tokens lose access."""

import contextlib
import re
import subprocess

import pytest
from browser import test, until

from listener import Receiver
from server_process import LOOPBACK, ROOT, ServerProcess, free_port, isolated_environment

PASSWORD = "naïve öcelot juggles quinces"
OTHER_PASSWORD = "seven herons mend a kettle"
STATUSES = {400, 401, 403, 409}


def press(scope, name):
    scope.get_by_role("button", name=name, exact=True).click()


def confirm(page, title, name):
    press(page, f"{title}: {name}")
    dialog = page.get_by_role("dialog", name=f"{title}: {name}")
    press(dialog, title)
    dialog.wait_for(state="detached")


def setup_link(server):
    command = [server.binary, "setup-link", "--config", server.config_file]
    return subprocess.check_output(command, env=server.environment, text=True).strip()


def choose_password(page, password=PASSWORD):
    page.fill("form:has([name=repeated]) [name=password]", password)
    page.get_by_label("Repeat it").fill(password)
    page.keyboard.press("Enter")
    page.get_by_label("Repeat it").wait_for(state="detached")


def administrator(web, link, **options):
    """Returns the window of ann, who has used the setup link."""
    view = web.view(link, allow=STATUSES, **options)
    view.page.get_by_label("User name").fill("ann")
    assert "setup" not in view.page.url
    choose_password(view.page)
    view.page.get_by_role("heading", name="Server status").wait_for()
    return view


def shown_secret(page):
    secret = page.inner_text("dialog pre")
    press(page, "Done")
    page.locator("dialog").wait_for(state="detached")
    assert secret not in page.content()
    return secret


def add(page, title, name):
    press(page, title)
    page.get_by_label("Name", exact=True).fill(name)
    page.keyboard.press("Enter")


def join(web, link):
    view = web.view(link, allow=STATUSES)
    choose_password(view.page)
    return view


def sign_in(page, user, password=PASSWORD):
    page.fill("#user", user)
    page.fill("#password", password)
    page.keyboard.press("Enter")


def expect_signed_out(page):
    page.reload()
    page.get_by_role("heading", name="Sign in").wait_for()


@pytest.fixture
def link(web, tmp_path):
    """The setup link that `make run DEMO=0` prints."""
    settings = {"DEMO": "0", "LISTEN": f"{LOOPBACK}:{free_port()}", "DATA_DIR": f"{tmp_path}/data"}
    command = [f"{ROOT}/scripts/demo/run", web.binaries]
    run = ServerProcess(command, "", tmp_path / "log", isolated_environment(tmp_path) | settings)
    try:
        until(lambda: "#setup=" in run.log.read_text(), "the link is printed")
        yield re.findall(r"\S+#setup=\S+", run.log.read_text())[0]
    finally:
        for view in web.views:
            view.allowed |= {0, 503}
        run.stop()


@test
def first_day(web, link):
    """the checklist leads to a first line, a tested receiver, rules and a second user"""
    view = administrator(web, link)
    page = view.page

    def take_step(done):
        page.get_by_text(f"{done} of 4 done").wait_for()
        assert view.violations() == []
        page.click(".checklist [aria-current]")

    take_step(0)
    press(page, "Create token")
    page.get_by_text("Waiting for a line").wait_for()
    press(page, "Send from here")
    page.locator(".arrival pre", has_text="hello, Sigyn").wait_for()
    take_step(1)
    with contextlib.closing(Receiver()) as chat:
        press(page, "Add receiver")
        page.fill("dialog [name=url]", chat.url + "hook")
        page.keyboard.press("Enter")
        page.get_by_role("button", name="Send a test").click()
        take_step(2)
    assert "SigynTest" in str(chat.bodies("hook"))
    press(page, "Add rules")
    page.locator("dialog").wait_for(state="detached")
    take_step(3)
    add(page, "Add person", "bob")
    bob = join(web, shown_secret(page))
    page.get_by_text("Setup is complete").wait_for()
    assert view.violations() == []

    bob.page.locator(".health-table").wait_for()
    bob.page.click("#search")
    bob.page.locator("#lines .line", has_text="hello, Sigyn").wait_for()
    bob.page.click("#alerts")
    bob.page.get_by_role("button", name="ServiceOutage").first.wait_for()
    bob.page.click("#send")
    bob.page.get_by_text("Ask an administrator for a token with the role Sender").wait_for()
    assert bob.page.get_by_role("button", name="Copy").is_disabled()
    bob.page.click("#admin")
    bob.page.get_by_role("link", name="Usage").wait_for()
    assert bob.page.get_by_role("link", name="People").count() == 0
    bob.page.evaluate("location.hash = '#/admin/people'")
    bob.page.get_by_text("Only an administrator").wait_for()
    bob.visit(link, STATUSES)
    bob.page.get_by_text("This link no longer works").wait_for()


@test
def sessions(web):
    """a session lasts across tabs and restarts, and ends in each way that is offered"""
    server = web.server("sessions")
    ann = administrator(web, setup_link(server)).page
    ann.get_by_role("link", name="People").click()
    add(ann, "Add person", "bob")
    laptop = join(web, shown_secret(ann)).page
    phone = web.view(server.url + "/#/alerts", allow=STATUSES).page
    sign_in(phone, "bob")
    phone.get_by_role("heading", name="Silences").wait_for()
    assert PASSWORD not in phone.evaluate("JSON.stringify([localStorage, sessionStorage])")
    for view in web.views:
        view.allowed |= {0, 503}
    server.stop()
    server.start()
    tab = web.view(phone.url, allow=STATUSES, context=phone.context).page
    tab.get_by_role("heading", name="Silences").wait_for()

    stolen = {"Authorization": tab.evaluate("JSON.parse(localStorage['sigyn-session/'])")}
    tab.click("#more")
    press(tab, "Sign out")
    for page in (tab, phone):
        page.get_by_role("heading", name="Sign in").wait_for()
    assert server.send("GET", "/sigyn/api/v1/session", headers=stolen).status == 401
    sign_in(phone, "bob")
    tab.get_by_role("heading", name="Silences").wait_for()

    laptop.click("#more")
    press(laptop, "Change password")
    laptop.get_by_label("Current password").fill(PASSWORD)
    choose_password(laptop, OTHER_PASSWORD)
    expect_signed_out(phone)
    laptop.reload()
    laptop.get_by_text("No logs yet").wait_for()

    ann.reload()
    confirm(ann, "End sessions", "bob")
    expect_signed_out(laptop)
    laptop.get_by_label("Stay signed in").uncheck()
    sign_in(laptop, "bob", OTHER_PASSWORD)
    laptop.get_by_text("No logs yet").wait_for()
    assert "Bearer" not in laptop.evaluate("JSON.stringify(localStorage)")
    confirm(ann, "Reset password", "bob")
    expect_signed_out(laptop)
    again = join(web, shown_secret(ann)).page
    confirm(ann, "Remove", "bob")
    expect_signed_out(again)


@test
def tokens(web):
    """on a phone, a token is created, restricted, rotated and revoked; errors keep the input"""
    server = web.server("tokens")
    view = administrator(web, setup_link(server), width=390, color_scheme="dark")
    page = view.page

    def read_with(token):
        headers = {"Authorization": f"Bearer {token}"}
        return server.send("GET", "/loki/api/v1/labels", headers=headers).status

    page.get_by_role("link", name="Tokens").click()
    add(page, "Create token", "grafana")
    first = shown_secret(page)
    assert read_with(first) == 403
    press(page, "Edit: grafana")
    page.get_by_label("Role").select_option("viewer")
    page.get_by_text("Restrict to some logs").click()
    page.get_by_label("Streams").fill("{app=")
    press(page, "Save")
    page.locator("dialog .wrong").wait_for()
    assert view.violations() == []
    page.get_by_label("Streams").fill('{app="shop"}')
    press(page, "Save")
    page.locator(".records", has_text='{app="shop"}').wait_for()
    assert read_with(first) == 200
    press(page, "Rotate: grafana")
    page.get_by_label("if it has leaked").check()
    assert view.violations() == []
    press(page, "Rotate")
    page.get_by_role("dialog", name="Rotate: grafana").wait_for(state="detached")
    second = shown_secret(page)
    assert view.violations() == []
    assert (read_with(first), read_with(second)) == (401, 200)
    confirm(page, "Revoke", "grafana")
    assert read_with(second) == 401
