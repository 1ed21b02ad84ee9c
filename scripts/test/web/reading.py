"""What people do: the first line, search, open, filter, around, zoom, links, live; by mouse and by keys."""
import re
import time
import urllib.parse

from browser import address, push, test, until

ALL = '{service_name=~".+"}'


@test
def first_line(web):
    """an empty store says how to push, and the first line opens the view"""
    server = web.server("empty")
    view = web.view(server.url + "/#/search")
    view.page.get_by_role("heading", name="No logs yet").wait_for()
    view.page.get_by_role("link", name="Send your first logs").click()
    # Only a line after the first check counts as new.
    view.page.get_by_text("Waiting for a line").wait_for()
    view.page.get_by_role("button", name="Send from here").click()
    view.page.get_by_role("link", name="Search its logs").click()
    view.rows()
    assert view.texts("#lines .line") == ["hello, Sigyn"]


@test
def rejected_push(web):
    """an empty store says that a push was rejected, and why"""
    server = web.server("rejecting", limits={"reject_old_samples": True})
    assert server.push([(1, {"service": "test"}, "too old")]).status == 400
    page = web.view(server.url + "/#/search").page
    page.get_by_text("1 push was rejected").wait_for()
    page.get_by_role("link", name="Show why").click()
    page.get_by_role("region", name="Rejected pushes").get_by_text("reject_old_samples_max_age").first.wait_for()


@test
def first_line_of_others(web):
    """a line that somebody else pushes opens the view too"""
    server = web.server("empty-too")
    view = web.view(server.url + "/#/search")
    view.page.get_by_role("heading", name="No logs yet").wait_for()
    push(server, ["from elsewhere"])
    view.rows()
    assert view.texts("#lines .line") == ["from elsewhere"]


@test
def walk_by_mouse(web):
    """by mouse: open a line, keep one value, undo it by its part, see what stood around, and be back at the same place"""
    shop = '{service="checkout"}'
    view = web.view(web.fresh_demo() + "&q=" + urllib.parse.quote(shop))
    page = view.page
    view.rows(10)
    view.settled()
    page.locator("#lines > .row", has_text="POST /api/cart").first.click()
    details = page.locator(".details")
    details.locator(".field", has=page.get_by_text("path", exact=True)).first.hover()
    details.get_by_role("button", name="Include this path").first.click()
    view.edited(shop + ' | json | path="/api/cart"')
    assert view.texts("#lines .line") and all("/api/cart" in text for text in view.texts("#lines .line"))
    page.get_by_role("button", name='Remove: path="/api/cart"').click()
    view.edited(shop + " | json")
    page.go_back()
    view.edited(shop + ' | json | path="/api/cart"')
    page.evaluate("document.getElementById('scroller').scrollTop = 500")
    line = page.locator("#lines > .row").nth(30)
    line.scroll_into_view_if_needed()
    line.locator(".line").click()
    page.locator(".details").wait_for()
    before = page.evaluate("document.getElementById('scroller').scrollTop")
    place = page.locator(".row.open > .line").bounding_box()["y"]
    page.get_by_role("button", name="Show context").click()
    view.wait("document.querySelectorAll('.around .row').length >= 15")
    assert any("/api/cart" not in text for text in view.texts(".around .line")), "only lines that the filter finds"
    # The line stays where the eye has it, and so does the list when all is closed again.
    assert abs(page.locator(".row.open > .line").bounding_box()["y"] - place) < 3
    page.evaluate("document.getElementById('lines').focus({preventScroll: true})")
    page.keyboard.press("Escape")
    view.wait("!document.querySelector('.around')")
    assert abs(page.evaluate("document.getElementById('scroller').scrollTop") - before) < 3


@test
def walk_by_keys(web):
    """by keys alone: query, lines, next error, open, around, close, copy, find"""
    view = web.view(web.fresh_demo())
    page, keys = view.page, view.page.keyboard
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    view.rows(10)
    view.settled()
    keys.press("/")
    keys.press("End")
    keys.type("payment")
    keys.press("Enter")
    view.settled()
    for _ in range(40):
        if page.evaluate("document.activeElement.id") == "lines":
            break
        keys.press("Tab")
    assert page.evaluate("document.activeElement.id") == "lines", "the lines cannot be reached by Tab"
    keys.press("/")
    keys.press("Escape")
    assert page.evaluate("document.activeElement.id") == "lines", "Escape does not lead back"
    keys.press("e")
    view.wait("document.querySelector('.row.current')?.entry.isError")
    current = page.locator(".row.current")
    assert page.get_attribute("#lines", "aria-activedescendant") == current.get_attribute("id")
    keys.press("ArrowRight")
    page.locator(".row.open .details").wait_for()
    keys.press("x")
    page.locator(".around .row").first.wait_for()
    keys.press("Escape")
    view.wait("!document.querySelector('.row.open')")
    assert page.evaluate("document.activeElement.id") == "lines"
    keys.press("c")
    view.wait("async () => await navigator.clipboard.readText() === document.querySelector('.row.current')?.entry.text")
    keys.press("G")
    last = int(page.get_attribute("#lines", "aria-activedescendant").split("-")[1])
    keys.press("k")
    assert page.get_attribute("#lines", "aria-activedescendant") == "row-%d" % (last - 1)
    keys.press("f")
    keys.type("failed")
    view.wait("/^[0-9,]+ of/.test(document.querySelector('#find span').textContent)")
    keys.press("Escape")
    keys.press("?")
    page.get_by_role("dialog", name="Keyboard shortcuts").wait_for()
    keys.press("Escape")
    page.get_by_role("dialog", name="Keyboard shortcuts").wait_for(state="detached")


@test
def zoom(web):
    """dragging over the bars zooms, keys do too, and the browser's own back undoes it; bars and lines count the same"""
    view = web.view(web.demo().url + "/#/search")
    page = view.page
    view.rows(10)
    view.settled()
    box = page.locator("#plot").bounding_box()
    page.mouse.move(box["x"] + box["width"] * 0.3, box["y"] + 30)
    page.mouse.down()
    page.mouse.move(box["x"] + box["width"] * 0.32, box["y"] + 30, steps=4)
    page.mouse.up()
    view.wait("location.hash.includes('from=')")
    view.settled()
    view.wait("document.querySelectorAll('#legend button').length")
    # So few that all can be loaded: then their number is that of the bars.
    bars = sum(int(text.replace(",", "")) for text in view.texts("#legend b"))
    view.scroll_to_end()
    assert int(re.sub("[^0-9]", "", page.inner_text("#found b"))) == bars == int(page.get_attribute("#lines", "aria-rowcount"))
    page.go_back()
    view.wait("document.getElementById('range').textContent === 'Last hour'")
    view.settled()
    page.focus("#plot")
    for key in ("Home", "ArrowRight", "Shift+ArrowRight", "Shift+ArrowRight", "Enter"):
        page.keyboard.press(key)
    view.wait("location.hash.includes('from=')")
    view.settled()
    page.get_by_role("button", name="Zoom out").click()
    view.settled()
    # Closed, they ask nothing.
    page.click("#more")
    page.get_by_role("button", name="Hide histogram").click()
    view.settled()
    def bars():
        return [request for request in view.requests if "kind=bars" in (request.post_data or "")]

    asked = len(bars())
    page.click("#run")
    view.settled()
    assert page.locator("#over-time").is_hidden() and len(bars()) == asked > 0


@test
def link(web):
    """a link to a line shows the same in a fresh browser, with that line in sight and open"""
    view = web.view(web.fresh_demo())
    page = view.page
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    view.rows(10)
    view.settled()
    page.evaluate("document.getElementById('scroller').scrollTop = 6000")
    view.wait("document.querySelector('#lines > .row')?.index > 100")
    page.locator("#lines > .row").nth(25).locator(".line").click()
    # Scrolling draws other rows, so a position may not name the same row twice.
    text = page.locator(".row.open").evaluate("row => row.entry.text")
    page.get_by_role("button", name="Copy link").click()
    view.toast("Link copied")
    copied = page.evaluate("navigator.clipboard.readText()")
    other = web.view(copied)
    other.page.locator(".row.open").wait_for()
    found = other.page.locator(".row.open")
    assert found.evaluate("row => row.entry.text") == text
    box = found.bounding_box()
    assert 150 < box["y"] < 700, "not in sight: %s" % box
    # Newer lines and older ones are there, and go on.
    assert other.page.evaluate("document.querySelector('.row.open').index") >= 200


@test
def nothing_here(web):
    """where nothing is found it says what was searched, which part leaves nothing, and where the newest line is"""
    server = web.server("old")
    push(server, [(time.time_ns() - 3 * 86_400_000_000_000, "three days old")])
    view = web.view(address(server, '{service="test"} |= "days"'))
    page = view.page
    page.get_by_role("heading", name="No logs found").wait_for()
    page.get_by_role("button", name="Show matches per filter").click()
    page.locator("#state td", has_text="0 lines").first.wait_for()
    page.get_by_role("button", name="Look further back").click()
    page.get_by_role("button", name="Show the last 7 days").click()
    view.rows()
    assert view.texts("#lines .line") == ["three days old"]


@test
def typing(web):
    """what could follow is offered and taken by keys; a mistake is underlined where it is"""
    view = web.view(web.fresh_demo(), allow={400})
    page, keys = view.page, view.page.keyboard
    view.rows()
    view.settled()
    page.fill("#query", "")
    page.focus("#query")
    keys.type("{serv")
    page.locator("#choices [role=option]", has_text="service").first.wait_for()
    for key in ("ArrowDown", "Enter"):
        keys.press(key)
    view.wait("/^{service(_name)?=$/.test(document.getElementById('query').value)")
    page.locator("#choices [role=option]", has_text="checkout").wait_for()
    keys.type('"che')
    view.wait("document.querySelectorAll('#choices [role=option]').length === 1")
    keys.press("Tab")
    keys.type("} | js")
    page.locator("#choices [role=option]", has_text="json").first.wait_for()
    keys.press("Tab")
    assert re.fullmatch(r'\{service(_name)?="checkout"\} \| json', page.input_value("#query")), page.input_value("#query")
    keys.press("Enter")
    view.settled()
    assert view.texts("#lines .line")
    keys.type(" | | x")
    page.locator("#paint .wrong").wait_for()
    assert page.inner_text("#paint .wrong") == "|" and "unexpected" in page.inner_text("#mistake")
    keys.press("Enter")
    view.wait("!document.getElementById('mistake').hidden")
    assert view.texts("#lines .line"), "the old lines are gone"


@test
def live(web):
    """live: a thousand lines a second while text is selected; nothing moves, and afterwards each line is there once"""
    server = web.server("live")
    push(server, ["before"])
    view = web.view(address(server, '{service="test"}'))
    page = view.page
    view.rows()
    page.click("#live")
    view.wait("document.querySelector('#found b')?.textContent === 'Live'")
    # The tail's history has 200 lines at most, so it must arrive before the next push.
    view.rows()
    push(server, ["line %d" % index for index in range(200)])
    view.wait("document.querySelector('#lines > .row:last-child')?.entry.text === 'line 199'")
    # Somebody selects a word.
    page.locator("#lines > .row").nth(-5).locator(".line").dblclick(position={"x": 10, "y": 10})
    view.wait("!document.getElementById('fresh').hidden")
    place = page.evaluate("[document.getElementById('scroller').scrollTop, getSelection().toString()]")
    for part in range(10):
        push(server, ["line %d" % index for index in range(200 + part * 300, 500 + part * 300)])
    view.wait("document.getElementById('fresh').textContent.startsWith('3,000 ')")
    assert page.evaluate("[document.getElementById('scroller').scrollTop, getSelection().toString()]") == place
    page.click("#fresh")
    view.wait("document.querySelector('#lines > .row:last-child')?.entry.text === 'line 3199'")
    # The server is away for a moment: it goes on from the last line.
    # After a failed attempt, the page asks for the reason: a starting server responds with 503, and a ready one with 400.
    view.allowed |= {0, 400, 503}
    server.stop()
    view.wait("document.querySelector('#found b')?.textContent === 'Connection lost'")
    server.start()
    push(server, ["after"])
    view.wait("document.querySelector('#lines > .row:last-child')?.entry.text === 'after'")
    page.focus("#lines")
    page.keyboard.press("Home")
    seen = page.evaluate("""() => new Promise((done) => {
        const texts = new Set(), box = document.getElementById("scroller");
        let doubled = 0, last = -1;
        const step = () => {
            for (const row of document.querySelectorAll("#lines > .row")) if (row.index > last) { if (texts.has(row.entry.text)) doubled++; texts.add(row.entry.text); last = row.index; }
            if (box.scrollTop + box.clientHeight >= box.scrollHeight - 2) return done([texts.size, doubled]);
            box.scrollTop += box.clientHeight / 2;
            requestAnimationFrame(() => requestAnimationFrame(step));
        };
        step();
    })""")
    assert seen == [3202, 0], seen


@test
def live_losses(web):
    """live: dropped lines are counted, and the reason of a close stays visible after the reconnect"""
    server = web.server("live-losses", query={"tail_buffer": "64KiB", "tail_max_duration": "2s"})
    push(server, ["before"])
    view = web.view(address(server, '{service="test"}'))
    view.rows()
    view.page.click("#live")
    view.wait("document.getElementById('found').textContent.includes('reconnected (reached tail max duration limit)')")

    def flood():
        push(server, ["line %d" % index for index in range(1000)])
        return "dropped" in view.page.inner_text("#found")

    # Lines that are pushed between two connections come with the history, which drops nothing.
    until(flood, "dropped lines are shown")


@test
def fields(web):
    """fields have the counts of the whole range, patterns too, and a click on either filters"""
    now = time.time()
    # In numbers: a range that moves loses lines while one looks.
    stamp = lambda seconds: time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now + seconds))  # noqa: E731
    view = web.view(web.demo().url + "/#/search?" + urllib.parse.urlencode({"q": ALL, "from": stamp(-3000), "to": stamp(0)}))
    page = view.page
    view.rows()
    view.settled()
    checkout = page.locator(".pair", has_text="checkout").first
    page.locator("#fields p", has_text="In the whole range").nth(1).wait_for()
    count = checkout.locator("b").inner_text()
    checkout.locator("button").first.click()
    view.edited('{service_name="checkout"}')
    view.wait("count => document.querySelector('#found b')?.textContent === `${count} lines`", count)
    page.click("#tab-patterns")
    page.locator("#patterns").get_by_role("button", name="Exclude").first.click()
    until(lambda: ' | headline not "' in page.input_value("#query"), "the pattern is excluded")


@test
def columns_and_export(web):
    """a field becomes a column and stands in the link; all that matches can be saved"""
    view = web.view(address(web.demo(), '{service="checkout"} |= "failed"'))
    page = view.page
    view.rows()
    view.settled()
    page.click("#columns")
    page.get_by_role("button", name="status", exact=True).click()
    page.keyboard.press("Escape")
    view.wait("location.href.includes('c=status')")
    assert all(re.fullmatch("[45][0-9][0-9]", text) for text in view.texts("#lines .column")), view.texts("#lines .column")
    total = page.inner_text("#found b")
    for name, ending in (("Text", "txt"), ("JSON lines", "jsonl"), ("CSV", "csv")):
        page.click("#export")
        with page.expect_download() as download:
            page.get_by_role("button", name=name, exact=True).first.click()
        assert download.value.suggested_filename.endswith(ending)
        with open(download.value.path()) as file:
            lines = file.read().splitlines()
        assert "%s lines" % format(len(lines) - (ending == "csv"), ",") == total, "%s: %d of %s" % (ending, len(lines), total)
    assert lines[0] == "time,level,status,line"


@test
def numbers(web):
    """a metric query becomes a chart with a table; one series can be looked at alone"""
    view = web.view(address(web.demo(), 'sum by (service) (rate({service=~".+"}[5m]))'))
    page = view.page
    page.locator("#chart path.series").first.wait_for()
    assert page.locator("#chart path.series").count() == page.locator("#chart tbody tr").count() == 7
    page.get_by_role("button", name="checkout").click()
    assert page.locator("#chart path.series").count() == 1
    view.ask("1 + 1")
    assert view.texts("#chart td")[0] == "2"
    view.ask(ALL)
    view.rows()


@test
def deletes(web):
    """what a query finds can be deleted after its number was typed, and brought back"""
    server = web.server("deletes")
    push(server, ["keep 1", "drop 1", "drop 2", "keep 2"])
    view = web.view(address(server, '{service="test"} |= "drop"'))
    page = view.page
    view.rows(2)
    view.settled()

    def open_it():
        page.click("#more")
        page.get_by_role("button", name="Delete matching logs").click()

    open_it()
    run = page.get_by_role("button", name="Delete 2 lines")
    run.wait_for()
    assert run.is_disabled()
    page.keyboard.type("2")
    page.keyboard.press("Enter")
    page.get_by_role("heading", name="No logs found").wait_for()
    view.ask('{service="test"}')
    assert view.texts("#lines .line") == ["keep 2", "keep 1"]
    open_it()
    page.get_by_role("button", name="Restore").click()
    view.rows(4)


@test
def masks(web):
    """a text is masked after a preview, and the request can be cancelled"""
    server = web.server("masks")
    push(server, ["keep 1", "login with plum"])
    view = web.view(address(server, '{service="test"}'))
    page = view.page

    def open_it(rows):
        view.rows(rows)
        view.settled()
        page.click("#more")
        page.get_by_role("button", name="Mask text in matching logs").click()

    open_it(2)
    page.get_by_label("What to mask").fill("plum")
    page.keyboard.press("Enter")
    page.get_by_text("login with [REDACTED]").wait_for()
    page.get_by_text("outside this time range").wait_for()
    page.get_by_role("button", name="Mask 1 line").click()
    page.get_by_text("login with plum").wait_for(state="hidden")
    open_it(2)
    page.get_by_role("button", name="Restore").click()
    page.get_by_text("login with plum").wait_for()


@test
def deletes_count_exactly(web):
    """a range that reaches into the future can be deleted, and lines on which a stage fails are not counted as deleted"""
    server = web.server("deletes-exact")
    push(server, ['{"n":1}', '{"n":9}', '{"n":"x"}'])
    view = web.view(address(server, '{service="test"} | json | n > 5', t="now-1h to now+1h"))
    page = view.page
    view.rows(2)
    view.settled()
    page.click("#more")
    page.get_by_role("button", name="Delete matching logs").click()
    page.get_by_text("Keeps 1 line on which a stage fails").wait_for()
    page.get_by_role("button", name="Delete 1 line").wait_for()
    page.keyboard.type("1")
    page.keyboard.press("Enter")
    view.rows(1)


@test
def figures(web):
    """the server's own figures say what arrives, and its disk, retention and version"""
    view = web.view(web.demo().url)
    page = view.page
    page.click("#admin")
    page.get_by_text("since startup").first.wait_for()
    status = page.get_by_role("region", name="Server status").inner_text()
    assert re.search(r"Free disk\n[1-9].*\nof [1-9].*\nDefault retention\nNo age limit\nno size limit\nVersion\n\d+\.\d+", status), status


@test
def without_server(web):
    """when the server goes away, what is there stays, and it goes on when it is back"""
    server = web.server("away")
    push(server, ["here"])
    view = web.view(server.url + "/#/search", allow={0, 503})
    page = view.page
    view.rows()
    view.settled()
    server.stop()
    page.click("#run")
    page.get_by_role("button", name="Try again").wait_for()
    assert view.texts("#lines .line") == ["here"]
    server.start()
    page.get_by_role("button", name="Try again").click()
    view.wait("document.getElementById('notice').hidden && !document.querySelector('#result.stale')")
    assert view.texts("#lines .line") == ["here"]


@test
def what_changed(web):
    """what changed: a host that has failed for a minute is listed, and a click keeps its lines"""
    server = web.server("incident")
    now = time.time_ns()
    for host in range(1, 6):
        lines = []
        for second in range(600):
            at = now - second * 10**9
            lines.append((at, "level=info msg=\"request done\" took=%dms" % (second % 89)))
            if host == 3 and second < 60:
                lines += [(at + again, "level=error msg=\"upstream gave no answer\" took=%dms" % (second % 7)) for again in range(1, 4)]
        push(server, lines[::-1], {"service": "shop", "host": "web-%d" % host})
    start, end = (time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime((now - back) / 1e9)) for back in (60 * 10**9, -10**9))
    view = web.view(server.url + "/#/search?" + urllib.parse.urlencode({"q": '{service="shop"}', "from": start, "to": end}))
    page = view.page
    view.rows(10)
    view.settled()
    page.click("#changed")
    rows = page.locator(".changes tr")
    rows.first.wait_for()
    host = rows.filter(has_text="host = web-3")
    assert host.count() == 1, page.inner_text(".changes")
    assert "upstream gave no answer" in page.inner_text(".changes")
    host.get_by_role("button").click()
    view.edited('{service="shop", host="web-3"}')
