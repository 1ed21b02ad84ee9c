"""What the page costs. Sizes and counts have tight limits. CPU times have loose ones, as machines differ, and elapsed times are only printed."""
import glob
import gzip
import os
import re

from browser import address, push, test
from server_process import ROOT

PACKED_MAX, REQUESTS_MAX, MEMORY_MAX = 150_000, 32, 150 << 20
FOLDER = os.path.join(ROOT, "Sources", "Server", "WebPage")


def tell(text):
    print("         " + text, flush=True)


def cpu_clock(page):
    """Returns a function that reads the CPU seconds of the page's main thread."""
    session = page.context.new_cdp_session(page)
    session.send("Performance.enable")
    return lambda: next(metric["value"] for metric in session.send("Performance.getMetrics")["metrics"] if metric["name"] == "ThreadTime")


@test
def weight(web):
    """at most 150 KB compressed in 32 requests; first paint and first lines"""
    server = web.demo()
    view = web.view(server.url + "/#/search")
    page = view.page
    view.rows()
    sent = [entry for entry in page.evaluate("""[...performance.getEntriesByType("navigation"), ...performance.getEntriesByType("resource")]
        .map(({name, encodedBodySize}) => [name, encodedBodySize])""") if "/api/" not in entry[0]]
    packed = sum(size for _, size in sent)
    view.wait("['first-contentful-paint', 'first lines'].every((name) => performance.getEntriesByName(name).length)")
    paint = page.evaluate("performance.getEntriesByName('first-contentful-paint')[0].startTime")
    lines = page.evaluate("performance.getEntriesByName('first lines')[0].startTime")
    tell("%.1f KB compressed (150), %d requests (32), first paint after %.0f ms (300), lines %.0f ms later (500)" % (packed / 1000, len(sent), paint, lines - paint))
    assert packed <= PACKED_MAX, "%d bytes: %s" % (packed, sorted(sent, key=lambda entry: -entry[1])[:5])
    assert len(sent) <= REQUESTS_MAX, sent
    assert 0 < cpu_clock(page)() < 10


@test
def hundred_thousand(web):
    """100,000 loaded lines scroll, are searched, and fit into 150 MB"""
    server = web.server("many")
    for part in range(10):
        push(server, ["%06d request completed method=GET path=/api/orders/%d status=200 duration=%dms trace_id=%032x" % (index, index % 97, index % 300, index * 7919)
                      for index in range(part * 10_000, (part + 1) * 10_000)])
    view = web.view(address(server, '{service="test"}'))
    page = view.page
    view.rows()
    view.settled()
    view.scroll_to_end()
    assert page.get_attribute("#lines", "aria-rowcount") == "100000"
    clock, frames = cpu_clock(page), []
    for step in range(120):
        before = clock()
        page.evaluate("""(share) => new Promise((done) => {
            const box = document.getElementById("scroller");
            box.scrollTop = box.scrollHeight * share;
            requestAnimationFrame(() => setTimeout(done));
        })""", (step + 1) / 120)
        frames.append(clock() - before)
    drawn = page.locator("#lines > .row").count()
    page.click("#find-open")
    page.keyboard.type("099999")
    view.wait("document.querySelector('#find span').textContent.startsWith('1 of 1')")
    session = page.context.new_cdp_session(page)
    session.send("HeapProfiler.collectGarbage")
    heap = session.send("Runtime.getHeapUsage")["usedSize"]
    tell("100,000 lines: the slowest frame takes %.0f ms of CPU (50), %d rows drawn, %.0f MB (150)" % (max(frames) * 1000, drawn, heap / 1048576))
    assert drawn <= 200 and heap <= MEMORY_MAX and 0 < max(frames) < 3


@test
def much_text(web):
    """beyond 64 MiB of text the farthest lines are let go, and are there again when one scrolls back"""
    server = web.server("much")
    for part in range(12):
        push(server, ["%04d %s" % (index, "x" * 125_000) for index in range(part * 60, part * 60 + 60)])
    view = web.view(address(server, '{service="test"}'))
    page = view.page
    view.rows()
    view.settled()
    first = "document.querySelector('#lines > .row')?.entry.text.slice(0, 4)"
    assert page.evaluate(first) == "0719"
    view.scroll_to_end()
    page.evaluate("document.getElementById('scroller').scrollTop = 1e9")
    view.wait("[...document.querySelectorAll('#lines > .row')].at(-1).entry.text.startsWith('0000')")
    held = page.evaluate("[...document.querySelectorAll('#lines > .row')].at(-1).index") + 1
    assert held < 600, "%d lines are still there" % held
    view.wait("() => { document.getElementById('scroller').scrollTop = 0; return %s === '0719'; }" % first)


@test
def whole(web):
    """every file of the page is in the program and announced to the browser, and none is left out"""
    names = set(glob.glob("**/*.*", root_dir=os.path.join(FOLDER, "page"), recursive=True))
    with open(os.path.join(FOLDER, "files.h")) as file:
        source = file.read()
    assert names == set(re.findall(r'#embed "page/([^"]+)"', source)) == {name for name in re.findall(r'\{"([^"]+)", ', source) if not name.endswith((".json", ".yaml", ".md"))}
    sources = {}
    for name in names:
        with open(os.path.join(FOLDER, "page", name)) as file:
            sources[name] = file.read()

    def named(name, pattern):
        return {os.path.normpath(os.path.join(os.path.dirname(name), path)) for path in re.findall(pattern, sources[name], re.M)}

    def imported(modules):
        more = modules | {other for name in modules for other in named(name, r'^import [^;]* from "([^"]+)";')}
        return modules if more == modules else imported(more)

    # What the first view imports is preloaded, and the others are requested when they are needed.
    assert imported({"app.js"}) == set(re.findall(r'"ui/([^"]+\.js)"', sources["index.html"]))
    later = {other for name in names for other in named(name, r'(?:await|=>)\s+import\("([^"]+)"\)')}
    assert imported(later | {"app.js"}) == {name for name in names if name.endswith(".js")}
    for name in names:
        with open(os.path.join(FOLDER, "page", name), "rb") as file:
            packed = len(gzip.compress(file.read()))
        assert packed < 12_000, "%s has %d bytes packed: is it one thing?" % (name, packed)
