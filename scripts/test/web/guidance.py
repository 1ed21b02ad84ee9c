"""The built-in manual, and the next steps that empty pages offer."""

import re
from pathlib import Path

from browser import test

from server_process import ROOT

DOCS = Path(ROOT, "docs")
UI = Path(ROOT, "Sources/Server/WebPage")
PAGES = {
    str(path.relative_to(DOCS).with_suffix(""))
    for folder in ("", "start", "how-to", "reference")
    for path in (DOCS / folder).glob("*.md")
}
READ_PAGE = """async (name) => {
    const box = document.getElementById("page");
    await new Promise((done) => {
        new MutationObserver(done).observe(box, {childList: true});
        location.hash = `/manual/${name}`;
    });
    const copy = box.cloneNode(true);
    const all = (selector) => [...copy.querySelectorAll(selector)];
    for (const code of all("code, pre")) code.remove();
    return {
        prose: copy.textContent,
        anchors: all("[data-anchor]").map(({dataset}) => `${name}:${dataset.anchor}`),
        links: all("a[href^='#/manual/']").map(({hash}) => hash.slice("#/manual/".length)),
    };
}"""


@test
def manual(web):
    """every page of the manual is built in and rendered, and every link into it has its target"""
    assert set(re.findall(r'docs/(\S+)\.md"', (UI / "files.h").read_text())) == PAGES
    view = web.view(web.server("unused").url + "/#/send")
    view.page.locator(".senders").wait_for()
    links, targets = set(), set(PAGES)
    for script in UI.glob("page/*/*.js"):
        links.update(re.findall(r'"((?:start|how-to|reference)/[\w:-]+)"', script.read_text()))
    for name in ("languages", "agents"):
        snippets = f"Object.values((await import('./ui/send/{name}.js')).{name})"
        links.update(view.page.evaluate(f"async () => {snippets}.map(({{manual}}) => manual)"))
    view.page.click("#more")
    view.page.get_by_role("link", name="Manual", exact=True).click()
    view.page.get_by_role("heading", name="Sigyn manual").wait_for()
    assert view.violations() == []
    for name in sorted(PAGES):
        found = view.page.evaluate(READ_PAGE, name)
        assert not re.findall(r".{0,40}(?:```|\]\(|\|---|Page not found)", found["prose"]), name
        links.update(found["links"])
        targets.update(found["anchors"])
    assert links <= targets, " ".join(sorted(links - targets))


@test
def empty_pages(web):
    """on an empty server, each page leads to the next step"""
    url = web.server("unused").url
    view = web.view(url)
    steps = [
        ("/services", "Send your first logs", "Waiting for a line"),
        ("/dashboards/alb", "send logs", "Waiting for a line"),
        ("/dashboards/metrics", "Record a series", None),
        ('/search?q=rate({a="b"}[1m])', "send logs", "Waiting for a line"),
        ("/usage", "Send logs", "Waiting for a line"),
        ("/alerts", "Add a receiver", "sigyn setup-link"),
    ]
    for fragment, name, text in steps:
        view.go(f"{url}/#{fragment}")
        view.settled()
        link = view.page.get_by_role("link", name=name).first
        link.wait_for()
        if text:
            link.click()
            view.page.get_by_text(text).wait_for()
