"""Admin's lists of failures, services and agents."""

import time

from browser import test, until

from client import SECOND, SIGYN

HOSTILE = "<img src=x onerror=alert(1)>"


@test
def services_and_agents(web):
    """the home page shows a late and a rejected service, and leads to a failing source"""
    server = web.server("senders", limits={"reject_old_samples": True})
    now = time.time_ns()
    times = {"shop": now, "cloudfront": now - 480 * SECOND, HOSTILE: 1}
    server.push([(at, {"service": name}, "line") for name, at in times.items()])
    path = "/var/log/shop/" + "checkout_worker_" * 4 + ".log"
    failure = {"subject": path, "error": "Permission denied", "remedy": "Add it to `exclude`"}
    files = {"name": "files", "notes": ["Skipped /var/log/private: Permission denied"]}
    for number, state, failures in ((1, "running", [failure]), (2, "stopped", [])):
        report = {"v": 1, "id": str(number), "host": f"web-{number}", "version": "1.0"}
        report |= {"state": state, "intervalSeconds": 3600}
        report["sources"] = [files | {"failures": failures}]
        server.send("PUT", SIGYN + "agent_report", report).checked("the report")
    until(lambda: len(server.get(SIGYN + "agents")["agents"]), equals=2)

    for width in (1280, 390):
        view = web.view(server.url, width=width, height=1200)
        page = view.page
        page.locator(".health-table").wait_for()
        rows = view.texts(".health-table tbody tr")
        assert rows[0].startswith("Degraded" + HOSTILE), rows
        assert "reject_old_samples_max_age" in rows[0], rows
        assert sum("arrive 8 min late" in row for row in rows) == 1, rows
        assert not view.violations()
        page.locator(".caution", has_text="1 agent cannot").get_by_role("link").click()
        page.get_by_role("region", name="Failures").get_by_text(path).wait_for()
        assert not view.violations()
        web.picture(view, f"services-{width}")
    page.get_by_role("button", name="Forget web-2").click()
    view.wait("document.querySelectorAll('[aria-label=Agents] tbody tr').length === 1")
