"""The generated references are current, and the other pages name only what exists."""
import re
import sys
from collections import Counter

from harness import ProcessTest
from manual.pages import FENCE, PAGES, ROOT, anchors
from node import BINARIES

sys.path.append(str(ROOT / "scripts/generate"))
import references


def reference(name):
    return (ROOT / "docs/reference" / name).read_text()


class ReferenceTests(ProcessTest):
    def test_generated_files_are_current(self):
        stale = [path for path, content in references.generate(BINARIES).items() if (ROOT / path).read_text() != content]
        self.assertEqual(stale, [], "run `make references`")

    def test_every_row_is_described_once(self):
        for name in ["configuration.md", "logship-configuration.md", "commands.md", "metrics.md"]:
            rows = Counter(re.findall(r"(?m)^(?:\| `|- `-).*", reference(name)))
            self.assertGreater(len(rows), 100)
            self.assertEqual([row for row, count in rows.items() if count > 1 or row.endswith(("|  |", ": "))], [], name)

    def test_a_scrape_has_only_documented_metrics_and_labels(self):
        text = self.serve().send("GET", "/metrics").checked("the scrape").decode()
        families = re.findall(r"# TYPE (\w+) (\w+)\n([^#]*)", text)
        self.assertGreater(len(families), 50)
        for name, kind, samples in families:
            labels = ", ".join(f"`{label}`" for label in dict.fromkeys(re.findall(r'[{,](\w+)="', samples)) if label != "le")
            self.assertTrue(f"| `{name}` | {kind} | {labels}" in reference("metrics.md"), name)

    def test_links_lead_to_headings(self):
        links = [(page, path, anchor) for page in PAGES for path, anchor in re.findall(r"\]\(([^):#]*)#([^)]+)\)", page.read_text())]
        self.assertGreater(len(links), 100)
        broken = [f"{page.name}: {path}#{anchor}" for page, path, anchor in links
                  if anchor not in anchors(page.parent / path if path else page)]
        self.assertEqual(broken, [])

    def test_the_indexes_list_every_document(self):
        docs = ROOT / "docs"
        indexes = [docs / "README.md", docs / "decisions/README.md", docs / "format/README.md"]
        listed = {(index.parent / path).resolve() for index in indexes for path in re.findall(r"\]\(([^):#]+)", index.read_text())}
        self.assertEqual(set(docs.glob("**/*.md")) - listed, {docs / "README.md"})

    def test_every_release_in_the_changelog_has_a_date(self):
        newest, *released = re.findall(r"(?m)^## (.*)", (ROOT / "CHANGELOG.md").read_text())
        self.assertRegex(newest, r"^\d+\.\d+\.\d+ \((unreleased|\d{4}-\d\d-\d\d)\)$")
        for heading in released:
            self.assertRegex(heading, r"^\d+\.\d+\.\d+ \(\d{4}-\d\d-\d\d\)$")

    def test_pages_name_only_existing_settings_and_metrics(self):
        known = set(re.findall(r"(?m)^\| `([\w.]+)`", reference("configuration.md") + reference("logship-configuration.md")
                               + reference("metrics.md"))) | {"catalog.sqlite", "tls.c", "memory.c"}
        # The chart's values and the keys of its Secret share their sections' names with settings.
        chart = "".join(path.read_text() for path in ROOT.glob("config/helm/sigyn/templates/*"))
        known |= set(re.findall(r"(?:\.Values\.|\$|/)((?:auth|server|tls)\.\w+)", chart))
        # The labels and annotations of rules, and the marks of entries, share the prefix of metrics.
        patterns = ["Sources/Queries/**/*.swift", "Sources/Shared/LogModel/Lines/*", "Sources/Shared/LokiAPI/Repair/*"]
        paths = [path for pattern in patterns for path in ROOT.glob(pattern)]
        rules = "".join(path.read_text() for path in paths)
        known |= set(re.findall(r'"(sigyn_\w+)"', rules)) | {"sigyn_redaction_id"}
        sections = "|".join(re.findall(r"(?m)^## ([a-z3]+)$", reference("configuration.md")))
        # The migration page names Loki's settings, and the changelog removed ones.
        named = {name for page in PAGES if page.name not in ("from-loki.md", "CHANGELOG.md")
                 for name in re.findall(rf"`((?:{sections})\.\w+|(?:sigyn|logship)_\w+)[`:{{]", FENCE.sub("", page.read_text()))}
        self.assertGreater(len(named), 100)
        self.assertEqual(named - known, set())

    def test_troubleshooting_quotes_real_log_messages(self):
        code = "".join(path.read_text() for path in ROOT.glob("Sources/**/*.swift"))
        cells = re.findall(r"(?m)^\| (.*?) \|", reference("../how-to/troubleshooting.md").partition("| message | meaning |")[2])
        self.assertGreater(len(cells), 10)
        self.assertEqual([text for cell in cells for text in cell.split("; ") if text.strip("… ") not in code], [])
