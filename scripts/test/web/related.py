"""The lines of a request are found in all services, by all of its IDs."""

import hashlib
import json
import uuid

from browser import push, shared, test
from oncall import counted, opened

TRACEBACK = """Traceback (most recent call last):
  File "/usr/lib/python3/site-packages/django/core/handlers/base.py", line 197, in _get_response
    response = wrapped_callback(request)
  File "/app/cart/views.py", line 12, in post
    price = prices[color]
KeyError: 'blue'"""
SERVICES = ["proxy", "api", "django", "queue", "worker"]


def hexadecimal(name):
    return hashlib.sha256(name.encode()).hexdigest()[:32]


def store(node, lines):
    for service, line in lines:
        push(node, [line if isinstance(line, str) else json.dumps(line)], {"service": service})


@shared
def server(web):
    """Two requests that have a user, a session and placeholders in common."""
    node = web.server("related")
    common = {"user_id": hexadecimal("ann"), "session_id": hexadecimal("session")}
    for name in ("first", "second"):
        request, job = (str(uuid.UUID(hexadecimal(name + kind))) for kind in ("request", "job"))
        trace = hexadecimal(name)
        header = f"2027-01-01 23:01:23,043 ERROR [django.request] [{request}]"
        lines = [
            {"msg": name, "request_id": request, "trace_id": "0" * 32, **common},
            {"msg": name, "request_id": request, "trace_id": trace, "req_id": "NO-REQUEST-ID"},
            f"{header} Internal Server Error: /{name}/\n{TRACEBACK}",
            {
                "msg": name,
                "traceparent": f"00-{trace}-00f067aa0ba902b7-01",
                "correlation_id": job,
                **common,
            },
            f"msg={name} correlation_id={job} request_id=-",
        ]
        store(node, zip(SERVICES, lines, strict=True))
    return node


def follow(view, search):
    view.ask(search)
    counted(view, 1)
    view.page.locator("#lines .line").click()
    view.page.get_by_role("button", name="Follow trace").click()
    view.wait("text => document.getElementById('query').value !== text", search)
    view.settled()


@test
def all_ids(web):
    """from any of its lines, both buttons find the whole request and no other"""
    view = opened(web, "", server(web))
    for service in SERVICES:
        follow(view, f"service={service} first")
        assert view.texts("#lines .column") == SERVICES, service
        view.page.go_back()
        counted(view, 1)
        view.page.click("#requests")
        counted(view, 5)
        assert all("first" in text for text in view.texts("#lines .line"))


@test
def ids_of_any_form(web):
    """an ID finds no longer one and no other number, and may be a stream label"""
    node = web.server("related-forms")
    numbers = ["checkout-request-1", "checkout-request-12", "req-17", "req-170", "500123"]
    for index, value in enumerate(numbers):
        store(
            node, [(name, {"msg": f"{name}{index}", "request_id": value}) for name in ("in", "out")]
        )
    store(node, [("in", "bytes=500123"), ("in", f"msg=labelled trace_id={hexadecimal('label')}")])
    push(node, ["done"], {"service": "out", "trace_id": hexadecimal("label")})
    view = opened(web, "", node)
    for search in ("in0", "in2", "in4", "labelled"):
        follow(view, search)
        assert view.texts("#lines .column") == ["in", "out"], search


@test
def bounded_ids(web):
    """a chain of IDs ends with a note, and an ID that all requests share is not followed"""
    node = web.server("related-bounds")
    ids = [hexadecimal(str(number)) for number in range(200)]
    push(node, [f"step={n} request_id={ids[n]} trace_id={ids[n + 1]}" for n in range(20)])
    push(node, [f"step={n} request_id={ids[n]} correlation_id={ids[99]}" for n in range(100, 200)])
    push(node, [f"step=200 request_id={ids[100]}"])
    view = opened(web, "", node)
    for search, count in (("step=0", 6), ("step=200", 2)):
        follow(view, search)
        view.page.locator("#notice", has_text="too many lines or IDs").wait_for()
        counted(view, count)


@test
def open_trace(web):
    """an open line shows its trace or its raw text, and links to its error with its request"""
    view = opened(web, "service=django first", server(web))
    page = view.page
    page.locator("#lines .line").click()
    page.locator(".row.open .stack", has_text="cart/views.py:12").wait_for()
    assert "wrapped_callback" not in page.inner_text(".row.open")
    web.picture(view, "open-trace")
    assert view.violations() == []
    page.get_by_role("button", name="Raw").click()
    assert page.text_content(".row.open .line").endswith(TRACEBACK)
    page.get_by_role("link", name="Open error").click()
    view.wait("document.title.includes('KeyError')")
    page.locator("#page .row", has_text="worker").wait_for()
    assert "/#/errors/error:" in page.url and "q=" not in page.url
    assert not any("second" in text for text in view.texts("#page .row"))
