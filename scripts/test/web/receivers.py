"""Admin's Receivers section."""

import contextlib
import hashlib

from browser import test

from client import SIGYN, Client
from listener import Receiver

TOKEN = "token-of-the-administrator"
ADMIN = SIGYN + "admin/receivers"


def open_section(web, name, width=1280, **sections):
    """Returns a window and a client, both of an administrator."""
    digest = hashlib.sha256(TOKEN.encode()).hexdigest()
    credentials = [{"token": "admin", "token_sha256": digest, "rights": ["admin"]}]
    auth = {"credentials_file": web.write(f"{name}-credentials.yaml", {"credentials": credentials})}
    server = web.server(name, auth=auth, **sections)
    url = server.url + "/#/admin/receivers"
    view = web.view(url, width=width, allow={400, 401, 409, 502})
    view.page.fill("#password", TOKEN)
    view.page.keyboard.press("Enter")
    view.page.get_by_role("button", name="Add receiver").wait_for()
    return view, Client(server.url, {"Authorization": f"Bearer {TOKEN}"})


def press(scope, name):
    scope.get_by_role("button", name=name, exact=True).click()


def submit(dialog, name):
    press(dialog, name)
    dialog.wait_for(state="hidden")


@test
def life_of_a_receiver(web):
    """a receiver is added, tested, edited without its secret, and removed"""
    with contextlib.closing(Receiver()) as chat:
        view, client = open_section(web, "receivers")
        page, dialog = view.page, view.page.get_by_role("dialog")
        web.picture(view, "receivers-empty")
        press(page, "Add receiver")
        dialog.get_by_label("Webhook URL").fill("no address")
        press(dialog, "Add receiver")
        dialog.get_by_text("invalid url").wait_for()
        web.picture(view, "receivers-add")
        dialog.get_by_label("Webhook URL").fill(chat.url + "S3CRET ")
        submit(dialog, "Add receiver")
        chat.down = {"S3CRET"}
        press(page, "Send a test: slack")
        page.get_by_text("HTTP 503").wait_for()
        web.picture(view, "receivers-failed")
        chat.down = set()

        press(page, "Edit: slack")
        assert "S3CRET" not in page.content()
        client.send("PUT", ADMIN + "/slack", {"timeout": "50s"}).checked("a colleague's edit")
        press(dialog, "Save")
        dialog.get_by_text("has changed in the meantime").wait_for()
        submit(dialog, "Cancel")
        press(page, "Edit: slack")
        dialog.get_by_label("Gets").select_option("matching")
        dialog.get_by_label("Selector", exact=True).fill('{team="<b>"}')
        submit(dialog, "Save")
        page.get_by_text('{team="<b>"}').wait_for()
        page.get_by_text("Some alerts may reach nobody").wait_for()
        settings = client.get(ADMIN)["receivers"][0]["settings"]
        assert settings == {"matchers": '{team="<b>"}', "timeout": "50s"}
        press(page, "Send a test: slack")
        page.get_by_text("Test accepted").wait_for()
        assert "SigynTest" in chat.bodies("S3CRET")[0]["text"]
        assert view.violations() == []

        press(page, "Remove: slack")
        submit(dialog, "Remove receiver")
        page.get_by_text("There is no receiver yet").wait_for()


@test
def receivers_on_a_phone(web):
    """each form stores its settings, a pager gets only pages, and a setting's chat is read-only"""
    with contextlib.closing(Receiver()) as service:
        view, client = open_section(web, "receivers-phone", 375, ruler={"chat_url": service.url})
        page, dialog = view.page, view.page.get_by_role("dialog")
        page.get_by_text("Read-only").wait_for()
        assert view.texts(".records button") == ["Send a test"]
        mail = {"Mail server": f"smtp://{service.address}", "From": "a@x.test", "To": "b@x.test"}
        forms = {
            "email": mail | {"User name": "ann", "Password": "word"},
            "heartbeat": {"URL": service.url, "Interval": "5m"},
            "pagerduty": {"Integration key": "key", "Events URL": service.url},
            "webhook": {"URL": service.url, "Body": '"{{ .Text }}"', "Headers": "A: b\nC: d"},
        }
        for kind, fields in forms.items():
            press(page, "Add receiver")
            dialog.get_by_label("Kind").select_option(kind)
            dialog.get_by_text("More", exact=True).click()
            for label, text in fields.items():
                dialog.get_by_label(label, exact=True).fill(text)
            web.picture(view, f"receivers-phone-{kind}")
            submit(dialog, "Add receiver")
        web.picture(view, "receivers-phone")
        assert view.violations() == []
        press(page, "Edit: webhook")
        dialog.get_by_text("More", exact=True).click()
        dialog.get_by_label("Remove the saved body").check()
        dialog.get_by_label("Notify when an alert resolves").uncheck()
        assert view.violations() == []
        submit(dialog, "Save")
        stored = client.get(ADMIN)["receivers"][:-1]
        assert {each["name"]: (each["settings"], each["secrets"]) for each in stored} == {
            "email": ({"from": "a@x.test", "to": ["b@x.test"]}, ["basic_auth", "url"]),
            "heartbeat": ({"interval": "5m"}, ["url"]),
            "pagerduty": ({"matchers": '{severity=~"page|critical"}'}, ["routing_key", "url"]),
            "webhook": ({"send_resolved": False}, ["headers", "url"]),
        }
