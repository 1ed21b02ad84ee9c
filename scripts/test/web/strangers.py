"""Log lines are written by strangers: whatever they hold stays text, wherever it appears."""
import json

from browser import address, push, test

TAGS = "<img src=x onerror=\"window.caught='img'\"><script>window.caught='script'</script><svg onload=window.caught='svg'>"


def nested(depth):
    return '{"a":' * depth + "1" + "}" * depth


LINES = [
    TAGS,
    '"><iframe srcdoc="<script>parent.caught=1</script>">',
    "GET javascript:window.caught='link' https://example.com/?q=<b>x</b>",
    "\x1b[31mred\x1b[0m \x1b]8;;javascript:window.caught='osc'\x07click\x1b]8;;\x07 \x1b[2J\x1b[1;1H",
    "\u202etxt.exe\u202c \u2066left\u2069 zero\u200bwidth \ufeff",
    "a\x00b\x01c\x7f\u009b31m",
    "half \ud83d of an emoji, whole \U0001f600, family \U0001f469\u200d\U0001f469\u200d\U0001f467",
    json.dumps({"__proto__": {"caught": 1}, "constructor": "x", "toString": TAGS, "<b>name</b>": 1, "n": 0, "": "empty"}).replace('"n": 0', '"n": 9007199254740993'),
    'level=info msg="' + TAGS.replace('"', '\\"') + '" hasOwnProperty=1 __proto__=2',
    nested(200),
    "first\nsecond\r\n\tthird",
    "x" * (256 * 1024 - 1),
    "=HYPERLINK(\"http://example.com\")",
]


@test
def hostile_lines(web):
    """lines with tags, links, escape sequences, odd names and 256 KiB in one word: no element, no dialog, and copied as they were"""
    server = web.server("strangers")
    push(server, LINES, labels={"service": TAGS, "env": "${7*7}{{7*7}}"}, metadata={"__proto__": "caught", "constructor": TAGS, "toString": "x"})
    view = web.view(address(server, '{env=~".+"}'))
    page = view.page
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    view.rows(len(LINES))
    view.settled()
    page.focus("#lines")
    page.keyboard.press("Home")
    for line in reversed(LINES):
        page.keyboard.press("ArrowRight")
        page.locator(".row.current .details").wait_for()
        page.evaluate("window.lastToast = ''")
        page.keyboard.press("c")
        view.toast("Line copied")
        # Half of a pair cannot be stored: the server has put U+FFFD there.
        wanted = line.encode("utf-16", "surrogatepass").decode("utf-16", "replace")
        copied = page.evaluate("navigator.clipboard.readText()")
        # The clipboard of Windows pages ends lines in its own way, and none holds NUL.
        assert copied.replace("\r\n", "\n").split("\0")[0] == wanted.replace("\r\n", "\n").split("\0")[0], ascii(copied[:80])
        for fold in page.locator(".row.current details").all()[:3]:
            fold.locator("summary").first.click()
        page.keyboard.press("Escape") if page.evaluate("document.activeElement.id") == "lines" else page.focus("#lines")
        page.keyboard.press("ArrowLeft")
        page.keyboard.press("ArrowDown")
    harmless(page)


@test
def hostile_names(web):
    """the same as value of a label, field, column, pattern, completion, series and tenant"""
    server = web.server("strangers")
    push(server, [TAGS + " %d" % index for index in range(30)], labels={"service": TAGS, "env": "x"}, metadata={"constructor": TAGS})
    view = web.view(address(server, '{env=~".+"}', org=TAGS, c="service,constructor,__proto__," + TAGS, z=TAGS, at="1." + TAGS))
    page = view.page
    view.rows()
    view.settled()
    page.locator("#fields summary", has_text="constructor").first.click()
    page.locator("#fields .pair", has_text="onerror").first.wait_for()
    page.click("#tab-patterns")
    page.locator("#patterns code", has_text="onerror").first.wait_for()
    page.select_option("#split", label="service")
    page.locator("#legend", has_text="onerror").wait_for()
    page.click("#tab-lines")
    view.settled()
    # A click on such a value asks for exactly it.
    page.locator("#fields .pair", has_text="onerror").last.locator("button").first.click()
    view.settled()
    view.rows()
    # The server checks an unfinished query at any pause in typing.
    view.allowed.add(400)
    page.fill("#query", "")
    page.focus("#query")
    page.keyboard.type('{service="')
    page.locator("#choices", has_text="onerror").wait_for()
    page.keyboard.press("Escape")
    view.ask('sum by (service) (count_over_time({env=~".+"}[1h]))')
    page.locator("#chart tbody", has_text="onerror").wait_for()
    harmless(page)


def harmless(page):
    made = page.evaluate("[...document.querySelectorAll('img, script, iframe, svg, a:not([href^=\"#/\"]), b *')].map((one) => one.outerHTML.slice(0, 100)).filter((text) => /caught|onerror|example\\.com/.test(text))")
    assert not made, made
    assert page.evaluate("window.caught === undefined && ({}).caught === undefined")
