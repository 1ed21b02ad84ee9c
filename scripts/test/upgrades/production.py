"""What a production server of 0.7.0 stores besides lines: accounts, receivers, search rules, known
errors and an open incident."""

from typing import Any

from accidents.member import Member
from client import LOKI, SIGYN, Client
from listener import Receiver
from server_process import until
from sharing.accounts import PASSWORD, bearer, post, sign_in, status
from upgrades.streams import expect

# The values that the release has generated, such as secrets and the key of the incident.
Facts = dict[str, Any]

TENANT = {"X-Scope-OrgID": "shop"}
SHOP = {"service_name": "shop"}
# A stored receiver cannot know the port of a later test, so `Receiver` is the server's proxy.
PAGER, HOOK = "http://receivers.invalid/pager", "http://receivers.invalid/hook/secret-path"
ROUTING_KEY = "routing-key-of-the-release"
RECEIVERS = {
    "pager": {
        "kind": "pagerduty",
        "url": PAGER,
        "routing_key": ROUTING_KEY,
        "matchers": '{severity="page"}',
    },
    "hook": {
        "kind": "webhook",
        "url": HOOK,
        "matchers": '{alertname="NewError"}',
        "bearer_token": "token-of-the-release",
        "tenants": ["shop"],
    },
}
CONDITIONS = {
    "Declined": {
        "search": "service=shop declined",
        "measure": "count()",
        "by": ["service"],
        "above": "1",
        "window": "1w",
    },
    "Failing": {
        "search": "service=shop",
        "measure": "count(is:5xx) / count()",
        "by": ["service"],
        "above": "5%",
        "window": "2m",
        "min_count": 5,
        "filter": "count() >= 10",
        "unusual": True,
    },
}
GROUPS = [
    {
        "name": "payments",
        "interval": "1s",
        "labels": {"severity": "page"},
        "rules": [{"alert": "Declined"} | CONDITIONS["Declined"]],
    },
    {
        "name": "requests",
        "query_offset": "10s",
        "max_lateness": "auto",
        "remote_write_only": True,
        "rules": [{"alert": "Failing", "keep_firing_for": "5m"} | CONDITIONS["Failing"]],
    },
    {
        "name": "errors",
        "interval": "1s",
        "rules": [{"alert": "NewError", "expr": 'new_errors({service_name="shop"} [1h])'}],
    },
]
KNOWN_ERROR, NEW_ERROR = "the cache is cold", "the vault is sealed"


def administrator(node: Member, facts: Facts) -> Client:
    client = bearer(node, facts["secrets"]["administrator"])
    client.headers |= TENANT
    return client


def write_accounts(node: Member) -> Facts:
    link = node.command("setup-link", status=0).text.split("#setup=")[1].split()[0]
    root = bearer(node, post(bearer(node, link), "setup", user="root", password=PASSWORD)["token"])
    post(root, "users/ann", role="editor", tenants=["shop"], password=PASSWORD)
    viewer = {"role": "viewer", "tenants": ["shop"], "selectors": ['{service_name="shop"}']}
    secrets = {
        "administrator": post(root, "tokens/automation", role="admin", tenants=["*"])["token"],
        "viewer": post(root, "tokens/grafana", **viewer)["token"],
        "revoked": post(root, "tokens/agent", role="sender", tenants=["shop"])["token"],
        "sender": post(root, "tokens/agent/rotate")["token"],
        "session": sign_in(node, "ann").headers["Authorization"].split()[1],
        "invitation": post(root, "users/bob", role="viewer", tenants=["shop"])["link"],
    }
    return {"secrets": secrets, "password": PASSWORD}


def write_alerts(admin: Client, receiver: Receiver, now: int) -> Facts:
    for name, settings in RECEIVERS.items():
        post(admin, f"admin/receivers/{name}", **settings)
    for group in GROUPS:
        admin.send("POST", LOKI + "rules/shop", group).checked("the group")
    until(lambda: not admin.get(SIGYN + "errors/notifications")["learning"], "errors are learned")
    lines = ["INFO card 1 declined", "INFO card 2 declined", "ERROR " + KNOWN_ERROR]
    admin.push([(now, SHOP, line) for line in lines]).checked("the push")
    until(lambda: _announced(receiver), equals=[KNOWN_ERROR])
    until(lambda: [event["event_action"] for event in receiver.bodies(PAGER)], equals=["trigger"])
    until(lambda: {row["waiting"] for row in admin.get(SIGYN + "receivers")["receivers"]} == {0})
    return {"incident": receiver.bodies(PAGER)[0]["dedup_key"], "listings": _listings(admin)}


def _announced(receiver: Receiver) -> list[str]:
    messages = receiver.bodies(HOOK)
    return [alert["labels"]["error_title"] for message in messages for alert in message["alerts"]]


def _listings(admin: Client) -> dict[str, Any]:
    def rows(path: str, *keys: str) -> list[dict[str, Any]]:
        listed = admin.get(SIGYN + path)[path.rpartition("/")[2]]
        return [{key: row[key] for key in keys if key in row} for row in listed]

    grant = ("name", "role", "rights", "tenants", "selectors")
    return {
        "users": rows("users", *grant),
        "tokens": rows("tokens", *grant),
        "receivers": rows("admin/receivers", "name", "kind", "address", "settings", "secrets"),
        "rules": admin.send("GET", LOKI + "rules").checked("the rules").decode(),
    }


def check_accounts(node: Member, facts: Facts, has_sessions: bool) -> None:
    clients = {name: bearer(node, secret) for name, secret in facts["secrets"].items()}
    invitation = clients.pop("invitation")
    # The fixtures of 0.7.0 have a password that is too short to be chosen today.
    password = facts.get("password", "correct horse")
    clients |= {"anonymous": Client(node.url), "root": sign_in(node, "root", password)}
    rejected = {"anonymous", "revoked"} | (set() if has_sessions else {"session"})
    found = {name: status(client) for name, client in clients.items()}
    expect("the credentials", found, {name: 401 if name in rejected else 200 for name in clients})
    for name, tenant, expected in (
        ("viewer", "shop", 200),
        ("viewer", "other", 403),
        ("sender", "shop", 403),
    ):
        response = clients[name].send("GET", LOKI + "labels", None, {"X-Scope-OrgID": tenant})
        expect(f"a query of {tenant} by the {name}", response.status, expected)
    if has_sessions:
        expect("the invitation", invitation.send("GET", SIGYN + "setup").status, 200)


def check_settings(admin: Client, facts: Facts) -> None:
    for name, listing in _listings(admin).items():
        expect(f"the {name}", listing, facts["listings"][name])
    rules = admin.get(SIGYN + "alerts")["rules"]
    meanings = {rule["name"]: rule["meaning"] for rule in rules}
    found = {
        name: meaning["condition"] for name, meaning in meanings.items() if meaning["isSearch"]
    }
    expect("the search rules", found, CONDITIONS)


def check_notifications(admin: Client, receiver: Receiver, facts: Facts, now: int) -> None:
    """Ends the incident. Each receiver gets its notifications in order, so a repetition shows."""
    until(lambda: admin.metric("sigyn_rule_evaluations_total") > 4, "the rules are evaluated")
    names = [labels["alertname"] for labels in admin.alerts()]
    expect("the firing alert", (names.count("Declined"), receiver.received), (1, []))
    lines = ["ERROR " + KNOWN_ERROR, "ERROR " + NEW_ERROR]
    admin.push([(now, SHOP, line) for line in lines]).checked("the push")
    # After a long downtime, the alert itself would not resolve for five minutes.
    admin.send("DELETE", LOKI + "rules/shop/payments").checked("the deletion")
    until(lambda: {url for url, _ in receiver.received}, equals={HOOK, PAGER})
    expect("the announced errors", _announced(receiver), [NEW_ERROR])
    keys = ("event_action", "dedup_key", "routing_key")
    events = [[event[key] for key in keys] for event in receiver.bodies(PAGER)]
    expect("the pager's events", events, [["resolve", facts["incident"], ROUTING_KEY]])
