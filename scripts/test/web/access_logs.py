"""The dashboard Requests, with the same ten requests in each format."""

import itertools
import json
import time

import pytest
from browser import push, shared, test

from client import HOUR

STATUSES = [200] * 7 + [404, 502, 502]
COMMON = '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET PATH HTTP/1.1" CODE 12'
COMBINED = COMMON + ' "-" "curl/8.5"'
CADDY = (
    '{"logger":"http.log.access","msg":"handled request",'
    '"request":{"method":"GET","uri":"PATH"},"duration":0.25,"status":CODE}'
)
UNTIMED = {"apache": COMMON, "gunicorn": COMBINED}
TIMED = {
    "nginx": COMBINED + " rt=0.250 upstream_response_time=0.100",
    "nginx-positional": COMBINED + " 0.250 0.100",
    "apache-timed": COMBINED + " duration_us=250000",
    "caddy": CADDY,
    "traefik": '{"DownstreamStatus":CODE,"Duration":250000000,"OriginDuration":1,'
    '"RequestMethod":"GET","RequestPath":"PATH"}',
    "pino": '{"level":30,"req":{"method":"GET","url":"PATH"},"res":{"statusCode":CODE},'
    '"responseTime":250,"msg":"request completed"}',
    "logfmt": "method=GET path=PATH status=CODE db_duration=3ms took=250ms",
    "morgan": "GET PATH CODE 250.000 ms - 10",
    "gin": '[GIN] 2026/03/01 - 10:00:00 | CODE |     250ms |   10.0.0.7 | GET      "PATH"',
    "alb": "https 2026-03-01T10:00:03.186641Z app/shop/50dc 10.0.0.7:2817 10.0.0.1:80 0.001 0.250"
    ' 0.002 CODE CODE 0 57 "GET https://shop.example:443PATH HTTP/1.1" "curl/8.5" - -',
    "cloudfront": "2026-03-01 10:00:03 FRA56-P4 12 10.0.0.7 GET d1.cloudfront.net PATH CODE - curl"
    " - - Miss abc== shop.example https 57 0.250 - TLSv1.3 AES Miss HTTP/2.0".replace(" ", "\t"),
}
OTHER_LINES = [
    '2026/03/01 10:00:00 [error] 1#1: *5 upstream timed out, request: "GET /cart HTTP/1.1"',
    json.dumps({"msg": "job ended", "status": 500}),
    CADDY.replace("access", "error").replace("PATH", "/cart").replace("CODE", "502"),
]


def requests(template):
    return [
        template.replace("PATH", f"/orders/{number}").replace("CODE", str(status))
        for number, status in enumerate(STATUSES)
    ]


@shared
def filled(web):
    server = web.server("access-logs")
    for service, template in (UNTIMED | TIMED).items():
        push(server, requests(template) + OTHER_LINES, {"service": service})
    for name in ("nginx.log", "gunicorn.log"):
        push(server, requests(COMBINED), {"service": "shop", "filename": name})
    return server


def figures(view):
    view.page.locator("button.stat").first.wait_for()
    view.settled()
    assert view.texts("#dashboard .wrong") == []
    return view.texts("button.stat")


@test
@pytest.mark.parametrize("formats", [UNTIMED, TIMED], ids=["untimed", "timed"])
def every_format(web, formats):
    """each format has the same counts, routes and latency"""
    view = web.view(filled(web).url + "/#/dashboards/requests")
    for service in formats:
        view.page.select_option("#variable-service", service)
        last = "250 ms" if service in TIMED else "2"
        assert figures(view) == ["10", "20%", "10%", last], service
        assert "/orders/:id, 502" in view.texts(".panel th"), service
        assert ("No durations" in view.page.inner_text(".board-note")) == (service in UNTIMED)


@test
def proxy_and_application(web):
    """a sum of several logs says so, one can be selected, and a number leads to its lines"""
    view = web.view(filled(web).url + "/#/dashboards/requests")
    assert figures(view)[0] == "20"
    assert "adds up 2 logs" in view.page.inner_text(".board-note")
    view.page.select_option("#variable-log", label="nginx.log")
    assert figures(view)[0] == "10"
    assert view.violations() == []
    view.page.get_by_label("Filter").fill("status>=400")
    view.page.keyboard.press("Enter")
    assert figures(view)[0] == "3"
    view.page.locator("button.stat").nth(1).click()
    view.rows(2)
    assert len(view.texts("#lines .line")) == 2


@test
def scanned_for_a_day(web):
    """thousands of routes and malformed requests count, and a long range offers a quiet service"""
    server = web.server("scanned")
    template = COMBINED.replace("CODE", "404") + " rt=0.250"
    words = map("".join, itertools.product("abcdefghij", repeat=4))
    lines = [template.replace("PATH", f"/{word}") for word in itertools.islice(words, 3000)]
    push(server, [*lines, template.replace("GET PATH HTTP/1.1", r"\x16\x03")], {"service": "edge"})
    push(server, [(time.time_ns() - 5 * HOUR, lines[0])], {"service": "quiet"})
    view = web.view(server.url + "/#/dashboards/requests?t=24h")
    assert figures(view) == ["3,001", "0%", "100%", "250 ms"]
    view.page.select_option("#variable-service", "quiet")
    assert figures(view)[0] == "1"
