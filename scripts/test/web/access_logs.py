"""A service's page, with the same ten requests in each format."""

import itertools
import json

from browser import push, test

STATUSES = [200] * 7 + [404, 502, 502]
COMMON = '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET PATH HTTP/1.1" CODE 12'
COMBINED = COMMON + ' "-" "curl/8.5"'
CADDY = (
    '{"logger":"http.log.access","msg":"handled request",'
    '"request":{"method":"GET","uri":"PATH"},"duration":0.25,"status":CODE,"resp_headers":{}}'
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


def filled(web):
    server = web.server("access-logs")
    for service, template in (UNTIMED | TIMED).items():
        push(server, requests(template) + OTHER_LINES, {"service": service})
    return server


def figures(view, server, service):
    view.go(f"{server.url}/#/services/{service}")
    view.settled()
    view.page.locator(".charts figcaption a").first.wait_for()
    assert view.texts(".services .problem") == []
    return view.texts(".services > .charts figcaption > a")


def is_near(text, milliseconds):
    """Percentiles come from a histogram."""
    return abs(float(text.removesuffix(" ms")) / milliseconds - 1) < 0.03


@test
def every_format(web):
    """each format has the same counts, routes and latency"""
    server = filled(web)
    view = web.view(server.url + "/#/dashboards")
    for service in UNTIMED | TIMED:
        count, rate, *latency = figures(view, server, service)
        assert (count, rate) == ("10", "20%"), service
        assert [is_near(text, 250) for text in latency] == [True] * (service in TIMED), service
        assert "GET /orders/:id" in view.texts(".operations th a"), service
        is_explained = "without a duration" in view.page.inner_text(".charts")
        assert is_explained == (service in UNTIMED)


@test
def scanned(web):
    """thousands of paths that do not exist are requests, but no routes"""
    server = web.server("scanned")
    template = COMBINED.replace("CODE", "404") + " rt=0.250"
    words = map("".join, itertools.product("abcdefghij", repeat=4))
    lines = [template.replace("PATH", f"/{word}") for word in itertools.islice(words, 3000)]
    push(server, lines, {"service": "edge"})
    view = web.view(server.url + "/#/dashboards")
    assert figures(view, server, "edge")[:2] == ["3,000", "0%"]
    assert len(view.texts(".operations tbody tr")) <= 1
