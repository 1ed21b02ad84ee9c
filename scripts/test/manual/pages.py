"""The manual's pages and their code blocks."""
import re
import textwrap
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PAGES = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("Sources/**/*.md"), ROOT / "dashboards/README.md"])
FENCE = re.compile(r"^ *```(\w*)\n(.*?)^ *```", re.MULTILINE | re.DOTALL)


def blocks(page, language):
    return [textwrap.dedent(text) for kind, text in FENCE.findall((ROOT / "docs" / page).read_text()) if kind == language]


def block(page, language, word=""):
    """The first block that contains the word."""
    return next(text for text in blocks(page, language) if word in text)


def anchors(path):
    headings = re.findall(r"(?m)^#+ (.*)", FENCE.sub("", path.read_text()))
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}
