"""What a production server stores since 0.8.0: tokens with owners, a dashboard, outcome summaries,
and an open incident that two alerts share."""

from typing import Any

from accidents.member import Member
from client import LOKI, SECOND, SIGYN, Client
from listener import Receiver
from server_process import until
from sharing.accounts import PASSWORD, bearer, post, status
from upgrades.production import Facts, administrator
from upgrades.streams import expect

TENANT = "depot"
PAGER = "http://receivers.invalid/depot-pager"
SERVICES = ("api", "proxy")
# A segment needs 256 rows to get a summary. Every fourth request fails.
REQUESTS = 200
GROUP = {
    "name": "outages",
    "interval": "1s",
    "incidents": True,
    "rules": [
        {
            "alert": "Outage",
            "search": "is:outcome",
            "measure": "failure_rate",
            "by": ["service"],
            "above": "5%",
            "window": "1w",
            "labels": {"severity": "critical"},
        }
    ],
}
DASHBOARD = {
    "name": "depot",
    "panels": [
        {"title": "Failures", "query": "is:failed | stats count()", "width": "small"},
        {"title": "Sizes", "query": "| stats sum(bytes)", "width": "full", "unit": "bytes"},
    ],
}
OUTCOMES = 'sum by (service_name, outcome) (count_over_time({service_name=~".+"} | outcomes [1w]))'


def _admin(node: Member, facts: Facts) -> Client:
    client = administrator(node, facts)
    client.headers["X-Scope-OrgID"] = TENANT
    return client


def _write_tokens(admin: Client) -> dict[str, str]:
    grant: dict[str, Any] = {"role": "viewer", "tenants": [TENANT]}
    secrets = {}
    for user in "cleo", "dan":
        post(admin, f"users/{user}", password=PASSWORD, **grant)
        token = post(admin, f"tokens/{user}-laptop", owner=user, expires="90d", **grant)
        secrets[user] = token["token"]
    post(admin, "users/dan/disable")
    secrets["cleo, rotated"] = post(admin, "tokens/cleo-laptop/rotate", overlap="30d")["token"]
    secrets["expired"] = post(admin, "tokens/trial", expires="1h", **grant)["token"]
    return secrets


def _request(number: int) -> str:
    code = 200 if number % 4 else 500
    return f"method=POST path=/uploads status={code} duration={number + 1}ms"


def _incidents(admin: Client) -> dict[str, list[str]]:
    """Returns the members of each incident."""
    found = {}
    for incident in admin.get(SIGYN + "incidents")["incidents"]:
        members = admin.get(f"{SIGYN}incidents/{incident['id']}", cause="false")["members"]
        found[incident["id"]] = sorted(
            f"{member['state']} {member['labels']['service_name']}" for member in members
        )
    return found


def _owners(admin: Client) -> dict[str, list[object]]:
    tokens = admin.get(SIGYN + "tokens")["tokens"]
    return {token["name"]: [token.get("owner"), token.get("expires")] for token in tokens}


def write(node: Member, facts: Facts, receiver: Receiver, now: int) -> Facts:
    admin = _admin(node, facts)
    secrets = _write_tokens(admin)
    post(admin, "dashboards", **DASHBOARD)
    pager = {"url": PAGER, "routing_key": "depot", "matchers": '{severity="critical"}'}
    post(admin, "admin/receivers/depot-pager", kind="pagerduty", tenants=[TENANT], **pager)
    entries = [
        (now - 30 * SECOND + number * SECOND // 10, {"service_name": service}, _request(number))
        for number in range(REQUESTS)
        for service in SERVICES
    ]
    # A segment that shares its object with the audit log would get no summary.
    admin.flush()
    admin.push(entries).checked("the push")
    admin.flush()
    admin.send("POST", LOKI + "rules/depot", GROUP).checked("the group")
    until(lambda: [event["event_action"] for event in receiver.bodies(PAGER)], equals=["trigger"])
    until(lambda: list(_incidents(admin).values()), equals=[["firing api", "firing proxy"]])
    return {
        "services": {
            "secrets": secrets,
            "owners": _owners(admin),
            "incidents": _incidents(admin),
            "dedup_key": receiver.bodies(PAGER)[0]["dedup_key"],
        }
    }


def _check_tokens(node: Member, admin: Client, written: Facts) -> None:
    def statuses() -> dict[str, int]:
        return {name: status(bearer(node, secret)) for name, secret in written["secrets"].items()}

    expect("the owners and expiries", _owners(admin), written["owners"])
    expected = {"cleo": 200, "cleo, rotated": 200, "dan": 401, "expired": 401}
    expect("the personal tokens", statuses(), expected)
    post(admin, "users/cleo/disable")
    expect("the tokens of disabled users", set(statuses().values()), {401})


def _check_outcomes(admin: Client, now: int) -> None:
    result = admin.get(LOKI + "query", query=OUTCOMES, time=now)["data"]["result"]
    counts = {
        (series["metric"]["service_name"], series["metric"]["outcome"]): int(series["value"][1])
        for series in result
    }
    shares = {"failed": REQUESTS // 4, "ok": REQUESTS * 3 // 4}
    expected = {(name, outcome): count for name in SERVICES for outcome, count in shares.items()}
    expect("the outcomes", counts, expected)


def check(node: Member, facts: Facts, receiver: Receiver, now: int) -> None:
    """Disables a user, and ends the incident."""
    admin, written = _admin(node, facts), facts["services"]
    _check_tokens(node, admin, written)
    _check_outcomes(admin, now)
    dashboards = admin.get(SIGYN + "dashboards")["dashboards"]
    found = [{key: dashboard[key] for key in DASHBOARD} for dashboard in dashboards]
    expect("the dashboards", found, [DASHBOARD])
    until(lambda: _incidents(admin), "the incident is open", equals=written["incidents"])
    admin.send("DELETE", LOKI + "rules/depot/outages").checked("the deletion")
    until(
        lambda: [[event["event_action"], event["dedup_key"]] for event in receiver.bodies(PAGER)],
        equals=[["resolve", written["dedup_key"]]],
    )
