"""The usage page, running queries and the audit log."""
import hashlib
import time

from browser import WAIT_SECONDS, push, shared, test

from client import DAY, avoid_midnight

HOSTILE = '<img src=x onerror=alert(1)>"\\'


@shared
def company(web):
    """A server with two tenants, one of them near its daily quota."""
    avoid_midnight()
    overrides = web.write("company-overrides.yaml", {"overrides": {"north": {"daily_ingestion_quota": "100KiB"}}})
    server = web.server("company", auth_enabled=True, limits={"per_tenant_override_config": overrides})
    north, south, now = {"X-Scope-OrgID": "north"}, {"X-Scope-OrgID": "south"}, time.time_ns()
    push(server, [f"GET /health probe={index * 7919} has returned 200" for index in range(1200)], {"service": "shop", "team": "web"}, north)
    push(server, [f"order {index} was paid by card" for index in range(300)], {"service": "shop", "team": "web"}, north)
    for days in range(5):
        lines = [(now - days * DAY - index, f"job {index} finished after {index % 13} s") for index in range(100 + 40 * days)]
        push(server, lines, {"service": "batch", "team": HOSTILE}, south)
    server.flush()
    server.lines('{service="shop"}', north, limit=100)
    return server


def loaded(view):
    view.page.get_by_role("heading", name="Largest patterns").wait_for()
    view.wait("!document.getElementById('usage').textContent.includes('Loading')")


def cells(view, section):
    return view.page.get_by_role("region", name=section).locator("tbody tr").evaluate_all(
        "rows => rows.map(row => [...row.children].map(cell => cell.textContent))")


@test
def usage(web):
    """usage: by tenant and by any label, per day, quotas, the largest patterns and unqueried services; a pattern leads to its lines"""
    view = web.view(company(web).url + "/#/search?org=south", allow={401})
    page = view.page
    view.rows()
    page.click("#admin")
    page.get_by_role("link", name="Usage").click()
    loaded(view)
    assert {row[0]: row[2] for row in cells(view, "By tenant")} == {"north": "1,500", "south": "900"}
    (tenant, today, share, *_), = cells(view, "Quotas")
    assert tenant == "north" and today.endswith("of 100 KiB") and 80 <= int(share[:-1]) < 100, (today, share)
    page.get_by_role("button", name="Daily figures of south").click()
    page.locator("dialog tbody td").first.wait_for()
    assert view.texts("dialog tbody td:nth-child(2)")[:6] == ["100", "140", "180", "220", "260", "0"]
    page.keyboard.press("Escape")

    page.get_by_label("Group by another label").fill("team")
    page.keyboard.press("Enter")
    page.get_by_role("heading", name="By team").wait_for()
    page.reload()
    loaded(view)
    assert {row[0] for row in cells(view, "By team")} == {"webnorth", HOSTILE + "south"}
    page.get_by_role("region", name="By team").get_by_role("link", name="onerror").click()
    page.locator("#lines .line", has_text="finished").first.wait_for()

    page.go_back()
    page.get_by_role("button", name="Service", exact=True).click()
    page.get_by_role("heading", name="By service").wait_for()
    loaded(view)
    health, = (row for row in cells(view, "Largest patterns") if "/health" in row[0])
    assert health[1] == "1,200" and int(health[3][:-1]) > 50, health
    page.get_by_role("link", name="/health").click()
    page.locator("#lines .line", has_text="/health").first.wait_for()
    assert "org=north" in page.url and not any("order" in line for line in view.texts("#lines .line"))


@test
def reduce(web):
    """usage: a pattern offers a rule that drops or samples its lines, with what it would save"""
    view = web.view(company(web).url + "/#/usage", allow={401})
    page = view.page
    loaded(view)
    page.get_by_role("row", name="/health").get_by_role("button", name="Reduce").click()
    page.get_by_label("Action").select_option(label="Drop all")
    page.get_by_text("would have dropped 1,200 of 1,200 lines").wait_for()
    rule, = view.texts("dialog pre")
    assert '"north":' in rule and "action: drop" in rule and "/health" in rule, rule
    page.get_by_label("Action").select_option(label="Keep 10%")
    page.get_by_label("Keep together by field").fill("probe")
    page.locator("dialog pre", has_text="by: probe").wait_for(state="attached")
    page.get_by_text("would have dropped 1,080 of 1,200 lines").wait_for()


@test
def apply_and_retain(web):
    """usage: a rule is applied and switched off, and retention is set beside it"""
    server = web.server("applying")
    probes = [f"GET /health probe={index * 7919} has returned 200" for index in range(200)]
    push(server, probes)
    view = web.view(server.url + "/#/usage", allow={400})
    page = view.page
    loaded(view)
    page.get_by_role("row", name="/health").get_by_role("button", name="Reduce").click()
    page.get_by_label("Action").select_option(label="Drop all")
    page.get_by_text("would have dropped 200 of 200 lines").wait_for()
    page.get_by_role("button", name="Apply").click()
    page.get_by_role("button", name="Switch off").wait_for()
    push(server, probes[:5])
    assert len(server.lines('{service="test"}', limit=500)) == 200
    page.get_by_role("button", name="Switch off").click()
    page.get_by_role("button", name="Switch on").wait_for()
    push(server, probes[:5])
    assert len(server.lines('{service="test"}', limit=500)) == 205

    loaded(view)
    page.get_by_role("button", name="Change retention").click()
    for period, outcome in ("3m", "minutes"), ("40d", "Lines are kept for 40d"):
        page.get_by_label("Keep lines for").fill(period)
        page.get_by_role("button", name=f"Delete lines older than {period}").click()
        page.get_by_text(outcome).wait_for()
    loaded(view)
    assert view.violations() == []
    web.picture(view, "usage-applied")


@test
def reduce_requests(web):
    """usage: a rule that would falsify the failure rate needs consent"""
    server = web.server("skewing")
    push(server, [f"method=GET path=/orders/{index} status=200 msg=served" for index in range(200)])
    view = web.view(server.url + "/#/usage")
    loaded(view)
    view.page.get_by_role("button", name="Reduce").click()
    consent = view.page.get_by_label("200 of these lines are requests")
    consent.wait_for()
    view.page.get_by_role("button", name="Apply").click()
    assert server.get("/sigyn/api/v1/volume_settings")["rules"] == []
    consent.check()
    view.page.get_by_role("button", name="Apply").click()
    view.page.get_by_role("button", name="Switch off").wait_for()


@test
def reduce_spares_errors(web):
    """usage: the active rules are listed; a pattern's rule has only its lines, and spares errors unless told otherwise"""
    rule = {"name": "noise", "action": "sample", "rate": 0.1, "selector": '{app="noisy"}'}
    overrides = web.write("rules-overrides.yaml", {"defaults": {"ingest_rules": [rule]}})
    server = web.server("ruled", limits={"per_tenant_override_config": overrides})
    lines = [f'level={"error" if index < 5 else "info"} msg="job {index} ran" id={index}' for index in range(200)]
    push(server, lines + [f'level=info msg="job {index} was stopped before it ran" id={index}' for index in range(20)])
    view = web.view(server.url + "/#/usage")
    page = view.page
    loaded(view)
    assert cells(view, "Ingest rules") == [["noise", "keep 10%", '{app="noisy"}']], cells(view, "Ingest rules")
    page.get_by_role("row", name="job <_> ran").get_by_role("button", name="Reduce").click()
    page.get_by_label("Action").select_option(label="Drop all")
    page.get_by_text("By level: 195 info.").wait_for()
    page.get_by_label("Warnings and errors").select_option(label="Reduce them too")
    page.get_by_text("By level: 195 info, 5 error.").wait_for()
    web.picture(view, "reduce")


@test
def unqueried(web):
    """usage: a service is listed as unqueried until somebody queries it"""
    server = web.server("unqueried")
    for service in ("read", "unread"):
        push(server, ["a line"], {"service": service})
    server.lines('{service="read"}')
    # The first page shows all services, which must not count.
    view = web.view(server.url + "/#/search")
    view.rows(2)
    view.settled()
    view.visit(server.url + "/#/usage")
    loaded(view)
    assert [row[0] for row in cells(view, "Not queried")] == ["unread"]
    view.page.get_by_text("Earlier ones are unknown").wait_for()


@test
def running_queries(web):
    """running queries are listed, and can be cancelled"""
    server = web.server("running")
    push(server, ["a line"])
    tail = server.tail(query='{service="test"} |= "<b>"')
    view = web.view(server.url + "/#/search")
    page = view.page
    view.rows()
    view.settled()
    page.click("#admin")
    row = page.locator(".running tr", has_text='|= "<b>"')
    row.wait_for()
    web.picture(view, "running-queries")
    row.get_by_role("button", name="Cancel").click()
    page.get_by_text("No queries are running").wait_for()
    assert tail.ended.wait(WAIT_SECONDS) and "cancelled" in tail.close_frame[1], tail.close_frame


@test
def pending_destruction(web):
    """Admin lists a mistaken age rule and a delete request, which can be cancelled"""
    rule = {"name": "quarter", "action": "drop", "after": "3m", "selector": '{service="test"}'}
    overrides = web.write("pending-overrides.yaml", {"defaults": {"ingest_rules": [rule]}})
    server = web.server("pending", limits={"per_tenant_override_config": overrides})
    push(server, ["a line", "a <b> line"])
    end = int(time.time()) + 60
    server.send("POST", "/sigyn/api/v1/delete", query='{service="test"} |= "<b>"', start=1000000000, end=end).checked("delete")
    view = web.view(server.url + "/#/admin")
    section = view.page.get_by_role("region", name="Pending destruction")
    section.get_by_text("3m means minutes").wait_for()
    row = section.locator("tr", has_text='|= "<b>"')
    row.wait_for()
    web.picture(view, "pending-destruction")
    row.get_by_role("button", name="Cancel request").click()
    row.wait_for(state="detached")
    assert len(server.lines('{service="test"}')) == 2


@test
def audit_log(web):
    """an administrator opens the audit log from the Admin page, and leaves it"""
    credential = {"token": "auditor", "token_sha256": hashlib.sha256(b"secret").hexdigest(), "rights": ["admin"]}
    server = web.server("audited", auth={"credentials_file": web.write("auditor.yaml", {"credentials": [credential]})})
    headers = {"Authorization": "Bearer secret"}
    push(server, ["an ordinary line"], headers=headers)
    view = web.view(server.url + "/#/search", extra_http_headers=headers)
    page = view.page
    view.rows()
    page.click("#admin")
    page.get_by_role("button", name="Audit log").click()
    page.locator("#lines > .row", has_text="auditor").first.wait_for()
    page.click("#tenant-open")
    page.get_by_role("button", name="Leave the audit log").click()
    page.locator("#lines .line", has_text="an ordinary line").wait_for()
