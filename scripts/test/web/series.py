"""The charts of stored series."""
import math
import time

from browser import push, test

HOSTILE = '<img src=x onerror=alert(1)>"\\'
DAY = 86_400


def store(server, name, seconds, **labels):
    lines = [(second * 10**9, f"value={50 + 30 * math.sin(second / 900 + len(str(labels))):.2f}") for second in seconds]
    push(server, lines, {"__metric__": name} | labels)


@test
def series(web):
    """series: listed, filtered and charted over a year, and AWS's metrics by service"""
    server, now = web.server("series"), int(time.time())
    view = web.view(server.url + "/#/dashboards/aws")
    page = view.page
    page.get_by_text("logship can poll these metrics").wait_for()
    for name in ("orders", "customers"):
        store(server, "aws_rds_cpu_utilization_average", range(now - 3600, now, 60), db_instance_identifier=name, region="eu-central-1")
    store(server, HOSTILE, range(now - 3600, now, 60), team=HOSTILE)
    store(server, "orders:daily", range(now // DAY * DAY - 360 * DAY + 1800, now - DAY, 12 * DAY))
    page.click("#run")
    page.locator(".panel svg").wait_for()
    assert view.texts(".panel h3") == ["RDS: CPU"]
    assert sorted(view.texts(".panel .legend button span")) == ["customers", "orders"]
    assert all(text.endswith("%") for text in view.texts(".panel .legend b"))

    page.click("#dashboards")
    page.click("#board-metrics")
    view.wait("document.querySelectorAll('.panel svg').length === 2")
    assert view.texts(".panel h3") == [HOSTILE, "aws_rds_cpu_utilization_average"]
    page.get_by_role("button", name="aws_rds_cpu_utilization_average").click()
    page.locator("#chart svg").wait_for()
    search = '__metric__=="aws_rds_cpu_utilization_average" | stats avg(value) by db_instance_identifier, region, time()'
    assert page.input_value("#query") == search

    view = web.view(server.url + "/#/dashboards/aws?t=7d")
    view.page.locator(".panel svg").wait_for()
    assert len(view.texts(".panel .legend button")) == 2

    view = web.view(server.url + "/#/dashboards/metrics?t=365d&var-name=DAILY")
    view.page.locator(".panel svg").wait_for()
    assert view.texts(".panel h3") == ["orders:daily"]
