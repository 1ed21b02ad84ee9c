"""Logs unlike the demo's: equal lines, equal timestamps, nested JSON, stack traces. B1 to B24 are the faults of an on-call trial."""

import json
import re
import shlex
import subprocess
import time

from browser import address, push, shared, test

from node import Node

PINO = '{service_name="pino"}'
TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"
FRAMES = [f"\tat com.example.layer{index}.Handler.call(Handler.java:{index})" for index in range(46)]
STACK = "\n".join(
    ["java.lang.IllegalStateException: payment failed", *FRAMES, "Caused by: java.net.SocketTimeoutException: Read timed out"]
)
MS = 1_000_000


def pino_line(index):
    status = 500 if index % 20 == 0 else 200
    ip = "10.0.0.1" if index % 5 < 2 else f"10.1.{index // 250}.{index % 250}"
    line = {
        "level": 50 if status == 500 else 30,
        "time": index,
        "pid": 7,
        "req": {"ip": ip, "url": f"/items/{index}"},
        "res": {"status": status},
    }
    line |= {
        "user": None if index % 2 else "u1",
        "responseTime": index * 7 % 6000,
        "msg": "request errored" if status == 500 else "request completed",
    }
    return json.dumps(line, separators=(",", ":"))


@shared
def filled(web):
    """Returns the server, and the end of its lines. Fixed ranges are relative to that, since the tests may run much later."""
    made, now = web.server("oncall"), time.time_ns()

    def service(name, lines, **more):
        push(made, lines, {"service_name": name}, **more)

    service("probe", ["connection refused"] * 9000)
    service("burst", [(now, f"line {index * 7 % 6000}") for index in range(6000)])
    service("pino", [(now - (6000 - index) * 200 * MS, pino_line(index)) for index in range(6000)])
    service("java-split", [(now - 300_000 * MS, line) for line in STACK.split("\n")], headers={"X-Sigyn-Join-Lines": "false"})
    service("java-json", [json.dumps({"level": "ERROR", "traceId": TRACE, "stack_trace": STACK, "message": "Unhandled exception"})])
    service("otel-pay", ["charge failed"], metadata={"trace_id": TRACE, "exception_stacktrace": STACK})
    service(
        "gateway", [f'level=warn msg="upstream Timeout" status=504 took=1.5s trace={TRACE}', 'level=info msg="done" status=ok took=3ms']
    )
    pods = [*range(600), 77, 77, 77, 77]
    made.push((now - index * MS, {"job": "k8s", "pod": f"pod-{pod}"}, "ready") for index, pod in enumerate(pods)).checked("the pods")
    return made, now


def server(web):
    return filled(web)[0]


def end_of_lines(web):
    return filled(web)[1]


def opened(web, query, source=None, **more):
    view = web.view(address(source or server(web), query, **more), permissions=["clipboard-read", "clipboard-write"])
    view.rows()
    view.settled()
    return view


def all_texts(view):
    """Scrolls to the end, and returns the loaded lines."""
    view.scroll_to_end()
    return exported(view, which=1)


def exported(view, name="Raw lines", which=0):
    view.page.click("#export")
    with view.page.expect_download() as download:
        view.page.get_by_role("button", name=name, exact=True).nth(which).click()
    with open(download.value.path()) as file:
        return file.read().splitlines()


def copied(view, name):
    view.page.evaluate("navigator.clipboard.writeText('')")
    view.page.get_by_role("button", name=name).first.click()
    view.wait("navigator.clipboard.readText()")
    return view.page.evaluate("navigator.clipboard.readText()")


def counted(view, count):
    view.wait("text => document.querySelector('#found b')?.textContent === text", f"{count:,} line{'' if count == 1 else 's'}")


def legend(view, texts):
    view.wait("texts => [...document.querySelectorAll('#legend button')].map((one) => one.textContent).join() === texts.join()", texts)


def field(view, name):
    """Opens a field of the sidebar, and returns it when it has the counts of the whole range."""
    box = view.page.locator("#fields details", has=view.page.locator(".name", has_text=re.compile(f"^{name}$")))
    if box.get_attribute("open") is not None:
        box.locator("summary").click()
    box.locator("summary").click()
    box.locator("p", has_text="whole range").wait_for()
    return box


def filter_by(view, name):
    row = view.page.locator(".details .field", has=view.page.get_by_text(name, exact=True)).first
    row.hover()
    row.get_by_role("button", name=f"Include this {name}").click()
    view.settled()


@test
def equal_lines(web):
    """B1, B2: equal lines and equal timestamps are all shown and exported, in order"""
    view = opened(web, '{service_name="probe"}')
    assert all_texts(view) == exported(view) == ["connection refused"] * 9000
    view.ask(PINO + ' | json | line_format "{{.msg}}"')
    assert len(all_texts(view)) == len(exported(view)) == 6000
    view.ask('{service_name="burst"}')
    written = [f"line {index * 7 % 6000}" for index in range(6000)]
    assert all_texts(view)[::-1] == exported(view) == written
    view.page.click("#order")
    view.settled()
    assert all_texts(view) == written
    assert re.fullmatch(r"\d{4}-\S+Z line 0", exported(view, "Text")[0])


@test
def logq_command(web):
    """B22: the copied logq command prints all lines"""
    view = opened(web, '{service_name="probe"}')
    view.page.click("#export")
    command = shlex.split(copied(view, "Copy as a logq command"))
    done = subprocess.run([web.binaries / "logq", *command[1:]], capture_output=True, text=True, check=True)
    assert (len(done.stdout.splitlines()), done.stderr) == (9000, "")


@test
def live_across_restart(web):
    """B4, B5, B6: live tail has every line once across a restart, and links and exports include its lines"""
    source = web.server("restart")
    push(source, [f"old {index}" for index in range(300)])
    view = opened(web, '{service="test"}', source)
    page = view.page
    page.click("#live")
    view.wait("document.querySelector('#lines > .row:last-child')?.entry.text === 'old 299'")
    push(source, [(time.time_ns() - 60_000 * MS, "late")])
    view.wait("document.querySelector('#lines > .row:last-child')?.entry.text === 'late'")
    # The page asks why a WebSocket has failed, and the server may be back by then: starting (503), or expecting an upgrade (400).
    view.allowed |= {0, 400, 503}
    source.stop()
    on_another_port = Node(web.directory, source.name, web.binaries)
    on_another_port.start()
    push(on_another_port, enumerate(["equal"] * 1000 + ["last"], start=time.time_ns()))
    on_another_port.stop()
    source.start()
    view.wait("document.querySelector('#lines > .row:last-child')?.entry.text === 'last'")
    assert exported(view, which=1) == [f"old {index}" for index in range(100, 300)] + ["late"] + ["equal"] * 1000 + ["last"]
    assert exported(view)[-1] == "last"
    page.locator("#lines .line").last.click()
    other = web.view(copied(view, "Copy link"))
    assert other.page.locator(".row.open").evaluate("row => row.entry.text") == "last"


@test
def zones(web):
    """B7: a typed range means the same in every zone, and the zone is remembered"""
    # Without daylight saving time, no local time is ambiguous.
    view = web.view(address(server(web), PINO), zone="Asia/Tokyo", permissions=["clipboard-read", "clipboard-write"])
    view.rows()
    view.settled()
    page = view.page
    page.click("#time")
    local_range = "(end) => [600, 300].map((back) => new Date(end - back * 1000).toLocaleString('sv')).join(' to ')"
    page.fill("#when", page.evaluate(local_range, end_of_lines(web) // MS))
    page.keyboard.press("Enter")
    view.settled()
    counted(view, 1500)
    counted(web.view(page.url, zone="Asia/Kolkata"), 1500)
    page.click("#time")
    page.select_option("[aria-label='Time zone']", "UTC")
    page.get_by_role("button", name="Apply").click()
    view.settled()
    counted(view, 1500)
    view.visit(server(web).url + "/#/search")
    view.rows()
    assert page.inner_text("#zone") == "UTC"
    view.ask(f"sum(rate({PINO}[1m]))")
    assert "from=" in copied(view, "Copy link")


@test
def context_within_timestamp(web):
    """B8: the context of a line has its true neighbors, also within one timestamp"""
    view = opened(web, '{service_name="java-split"} |= "layer5."', order="oldest")
    view.page.locator("#lines .line").click()
    view.page.get_by_role("button", name="Show context").click()
    view.page.locator(".around.below .row").first.wait_for()
    assert view.texts(".around.above .line")[1:] == FRAMES[:5] and view.texts(".around.below .line") == FRAMES[6:16]


@test
def structured(web):
    """B9, B15, B16: the message comes first, levels are named, stack traces are complete and wide, and every field filters"""
    view = opened(web, '{service_name=~"java-json|otel-pay"}')
    page = view.page
    for index in (0, 1):
        page.locator("#lines > .row > .line").nth(index).click()
        assert page.locator(".details .stack").bounding_box()["width"] > 900
        page.get_by_role("button", name="Raw", exact=True).click()
        assert view.texts(".block pre") == [STACK]
        page.keyboard.press("Escape")
    view.ask(PINO)
    # A request stands in for a message that every request has.
    starts = {re.sub(r"/\d+ 200 in [\d.]+ m?s", "/N 200", text.split(" req_ip")[0]) for text in view.texts("#lines .line")}
    assert starts == {"/items/N 200  pid=7", "request errored  pid=7"} and set(view.texts("#lines .level")) == {"info", "error"}
    legend(view, ["error 300", "info 5,700"])
    page.locator("#lines .line").first.click()
    filter_by(view, "user")
    counted(view, 3000)
    view.ask(PINO + ' | json ip="req.ip"')
    page.locator("#lines .line").first.click()
    filter_by(view, "msg")
    counted(view, 5700)
    view.ask('{service_name="gateway"} | regexp "took=(?P<spent>\\\\S+)"')
    page.locator("#lines .line").first.click()
    view.until(lambda: "spent" in view.texts(".details dt"), "the extracted field is shown")
    view.ask(PINO)
    legend(view, ["error 300", "info 5,700"])
    page.locator("#legend button").first.click()
    counted(view, 300)


@test
def field_counts(web):
    """B10, B11, B12: field counts cover both parsers, any number of values, and exactly the range"""
    view = opened(web, '{service_name=~"pino|gateway"}')
    pairs = field(view, "msg").locator(".pair").all_inner_texts()
    assert [" ".join(pair.split()[:-1]) for pair in pairs[:2]] == ["request completed 5,700", "request errored 300"] and len(pairs) == 4
    assert field(view, "req_ip").locator(".pair").first.inner_text().split()[:2] == ["10.0.0.1", "2,400"]
    view.ask('{job="k8s"}')
    assert field(view, "pod").locator(".pair").first.inner_text().split()[:2] == ["pod-77", "5"]
    now = end_of_lines(web)
    view = opened(web, PINO, **{"from": now - 700_123 * MS, "to": now - 400_000 * MS})
    count = field(view, "service").locator(".pair b").inner_text()
    counted(view, int(count.replace(",", "")))
    assert len(exported(view)) == int(count.replace(",", ""))


@test
def without_logql(web):
    """B13, B14: words, conditions and trace IDs search all services and stay as typed; completion adds the parser"""
    view = opened(web, PINO)
    page = view.page
    for text, count in [
        ("timeout", 4),
        ('"read timed out" -unhandled', 2),
        ("status>=500", 301),
        ("res.status = 500 errored", 300),
        ("took>1s", 1),
        (TRACE, 3),
        ("level=error service=pino", 300),
        ("pod=pod-77 OR pod=pod-78", 6),
        ("(Handler.java:7)", 3),
        ("req.url=/items/59*", 111),
        ("(upstream OR charge) service=gateway", 1),
        ('"status":500', 300),
        ("“read timed out”", 3),
        (TRACE.upper(), 3),
        ("level!=error service=pino", 5700),
    ]:
        view.ask(text)
        assert page.input_value("#query") == text
        assert page.inner_text("#found b").split()[0] == f"{count:,}", (text, page.input_value("#query"), page.inner_text("#found"))
    view.allowed.add(400)
    page.fill("#query", PINO)
    page.keyboard.type(" | res_st")
    # A closed list keeps the options of an earlier text.
    page.locator("#choices [role=option]:only-child", has_text="res_status").wait_for()
    page.keyboard.press("Tab")
    page.keyboard.type("500")
    page.keyboard.press("Enter")
    counted(view, 300)


@test
def trace(web):
    """B17: a click follows a trace across services, and so does removing the last label"""
    view = opened(web, '{service_name="otel-pay"}')
    page = view.page
    page.locator("#lines .line").click()
    page.get_by_role("button", name="Follow trace").click()
    counted(view, 3)
    assert view.texts("#lines .column") == ["java-json", "otel-pay", "gateway"]
    view.ask(f'{{service_name="otel-pay"}} | trace_id="{TRACE}"')
    page.get_by_role("button", name="Remove: service_name").click()
    view.edited(f'{{service_name=~".+"}} | trace_id="{TRACE}"')
    counted(view, 1)


@test
def charts(web):
    """B18, B19: a series of zeros has a line and an axis, and a short range is not lost between steps"""
    view = web.view(address(server(web), 'sum(rate({service="nope"}[1m])) or vector(0)', t="24h"))
    page = view.page
    page.locator("#chart path.series").wait_for(state="attached")
    assert "NaN" not in page.get_attribute("#chart path.series", "d") and page.locator("#chart line.grid").count() > 1
    for window in ("1m", "$__auto"):
        view.ask(f'sum(count_over_time({{service_name="java-split"}}[{window}]))')
        assert view.texts("#chart td")[-1] == "48", window
    page.get_by_role("button", name="Show lines").click()
    counted(view, 48)


@test
def other_lines(web):
    """B23: compared with the other lines, each finding is listed once, and the baseline excludes the selection"""
    view = opened(web, PINO + ' |= "errored"')
    view.page.click("#changed")
    # Once the lines have ended for a while, they are a spike, which the dialog opens by itself.
    view.page.locator(".changes .summary").wait_for()
    for button in view.page.get_by_role("button", name="Whole range").all():
        button.click()
        view.page.locator(".changes .summary").wait_for()
    view.page.get_by_role("button", name="Other lines").click()
    view.page.get_by_text("Compared 300 lines with 5,700 baseline lines").wait_for()
    found = view.texts(".changes code")
    assert len(found) == len(set(found)) and "res_status = 500" in found, found


@test
def beyond_the_loaded_lines(web):
    """levels, field counts and the slowest lines do not depend on the formats of the loaded lines"""
    source, now = web.server("formats"), time.time_ns()
    older = [json.dumps({"PRIORITY": "3", "MESSAGE": "m", "took": 9000}), json.dumps({"log": '{"level":"warn","msg":"inner"}\n'})]
    older += [json.dumps({"level": 30, "msg": "m", "took": 5000, "n": index}) for index in range(200)]
    push(source, [(now - 60_000 * MS + index, line) for index, line in enumerate(older)])
    push(source, [f"step=x took={index}" for index in range(600)])
    push(source, ['10.0.0.1 - - [26/Dec/2026:20:00:00 +0000] "GET /a HTTP/1.1" 503 7'], {"service": "nginx"})
    view = opened(web, '{service="test"}', source)
    legend(view, ["error 1", "warn 1", "info 200", "unknown 600"])
    view.page.locator("#legend button").last.click()
    counted(view, 600)
    view.ask('{service="test"}')
    field(view, "took").get_by_role("button", name="Slowest").click()
    view.wait("document.querySelector('#lines .column')?.textContent === '9000'")
    assert view.texts("#lines .column")[:2] == ["9000", "5000"]
    view.ask("level=warn")
    assert view.texts("#lines .line") == ["inner"]
    view.ask("status>=500")
    assert view.texts("#lines .level") == ["error"]
    view.allowed.add(400)
    view.page.fill("#query", "status=503 | head 5")
    view.page.keyboard.press("Enter")
    view.page.locator("#mistake", has_text="| limit 10").wait_for()


@test
def trace_in_another_range(web):
    """a pasted trace ID is found further back, and in lines that arrive later in another form"""
    source = web.server("traces")
    push(source, [(time.time_ns() - 7_200_000 * MS, "old")], metadata={"traceparent": f"00-{TRACE}-00f067aa0ba902b7-01"})
    view = web.view(address(source, TRACE))
    view.page.get_by_role("button", name="Look further back").click()
    view.page.get_by_role("button", name="Show the last day").click()
    counted(view, 1)
    view.settled()
    push(source, [json.dumps({"@tr": TRACE})])
    view.page.click("#run")
    counted(view, 2)
