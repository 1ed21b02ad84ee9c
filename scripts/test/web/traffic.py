"""Access logs and Docker's wrapper in rows, counts and dashboards."""

import json

from browser import push, shared, test
from oncall import counted, field, filter_by, legend, opened

ALB = (
    "https 2026-07-01T10:00:00.186641Z app/shop/50dc6c495c0c9188 203.0.113.10:2817 10.0.1.10:80 0.001 0.494 0.000 {status} {status} 34 366 "
    '"GET https://shop.example.com:443{path} HTTP/2.0" "curl/8.5.0" - - - "-" "-" "-" 0'
)
CLOUDFRONT = "\t".join(
    ["2026-07-01", "10:00:00", "FRA56-P4", "392", "203.0.113.10", "GET", "d1.cloudfront.net", "/app.js", "404", "-", "curl/8.5.0", "-", "-"]
    + ["Error", "id==", "www.example.com", "https", "23", "1.250", "-", "TLSv1.3"]
)
ORDERS = ["/orders/7/items/12", "/orders/8f14e45f-ceea-467f-a0e6-2b1f0a7c9d11/items/3", "/orders/ord_48213/items/deadbeefcafe"]


@shared
def server(web):
    made = web.server("traffic")
    for status, path in [(502, "/api/v2/cart"), *((200, path) for path in ORDERS)]:
        metadata = {"method": "GET", "path": path, "status": f"{status}", "target_status": f"{status}", "target_s": "0.494"}
        metadata |= {"target": "10.0.1.10:80", "bytes_in": "34", "bytes_out": "366", "client_ip": "203.0.113.10"}
        push(made, [ALB.format(status=status, path=path)], {"job": "aws_alb", "lb": "shop"}, metadata=metadata)
    push(made, [ALB.format(status=503, path="/raw")], {"job": "forwarded-alb"})
    push(made, [CLOUDFRONT], {"job": "forwarded-cloudfront"})
    push(made, ["started"], {"job": "other"})
    return made


@test
def one_level(web):
    """B5: a 502 is an error in its row, the histogram, the fields and the search, and lines without a level have one name"""
    view = opened(web, "", server(web))
    legend(view, ["error 2", "warn 1", "info 3", "unknown 1"])
    assert sorted(view.texts("#lines .level")) == ["error", "error", "info", "info", "info", "warn", "–"]
    assert sorted(field(view, "level").locator(".only").all_text_contents()) == ["error2", "info3", "unknown1", "warn1"]
    for text, count in [("status>=500 job=aws_alb", 1), ("level=unknown", 1), ("level=error", 2)]:
        view.ask(text)
        counted(view, count)
    assert view.texts("#lines .level") == ["error", "error"]


@test
def requests_first(web):
    """B6: ALB and CloudFront rows begin with method, path, status and duration, with or without metadata"""
    view = opened(web, "level>=warn", server(web))
    starts = [text.split("  ")[0] for text in view.texts("#lines .line")]
    assert starts == ["GET /app.js 404 in 1.25 s", "GET /raw 503 in 494 ms", "GET /api/v2/cart 502 in 494 ms"], starts
    view.page.locator("#lines .line").last.click()
    view.page.get_by_role("button", name="Raw", exact=True).click()
    assert view.texts(".open > .line") == [ALB.format(status=502, path="/api/v2/cart")]


@test
def readable_dashboard(web):
    """B7: the dashboard names failures as the other pages do, and groups paths that differ only in IDs"""
    view = web.view(server(web).url + "/#/dashboards/alb")
    page = view.page
    page.locator(".panel").first.wait_for()
    view.settled()
    assert page.locator(".panel", has_text="Failure rate").locator("b").inner_text() == "25%"
    routes = page.locator(".panel", has_text="Busiest routes")
    assert routes.locator("td.group").all_inner_texts() == ["GET /orders/:id/items/:id", "GET /api/v2/cart"]
    routes.get_by_role("button", name="/orders/:id").click()
    counted(view, 3)


@test
def docker_fields(web):
    """fields inside Docker's JSON wrapper are counted, filtered and sorted, in LogQL and in plain search"""
    source = web.server("docker")
    inner = [json.dumps({"msg": "paid", "shop": shop, "took": took}) for shop, took in [("a", 9), ("a", 70), ("b", 8)]]
    inner.append("msg=paid shop=b took=1")
    lines = [json.dumps({"log": line + "\n", "stream": "stdout"}) for line in inner]
    push(source, lines)
    view = opened(web, '{service="test"}', source, c="took", order="by:took")
    assert view.texts("#lines .column") == ["70", "9", "8", "1"]
    assert field(view, "shop").locator(".pair b").all_inner_texts() == ["2", "2"]
    for text in ('{service="test"}', "paid"):
        view.ask(text)
        view.page.locator("#lines .line", has_text="took=8").click()
        filter_by(view, "shop")
        counted(view, 2)
        assert sorted(view.page.eval_on_selector_all("#lines > .row", "rows => rows.map((row) => row.entry.text)")) == sorted(lines[2:])
    assert view.page.input_value("#query") == 'paid shop=b'
