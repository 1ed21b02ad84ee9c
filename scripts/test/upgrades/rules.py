"""The recommended rules of 0.7.0, and logs on which they differ from this release's."""

import re
import textwrap
import time
from pathlib import Path

from client import LOKI, MINUTE, SECOND, Client
from server_process import ROOT

RELEASED = Path(ROOT, "Tests/Programs/EndToEndTests/Fixtures/released-rules")
NAMESPACES = ("services", "errors")


def install(client: Client, edits: dict[str, str] | None = None, only: str = "") -> None:
    """Stores the released groups, or only one of them.

    `edits` has replacements by regular expression, for each group's text without its indentation.
    """
    for namespace in NAMESPACES:
        for body in (RELEASED / f"{namespace}.yaml").read_text().split("\n  - ")[1:]:
            text = textwrap.dedent("    " + body)
            if not text.startswith(f"name: {only}"):
                continue
            for pattern, replacement in (edits or {}).items():
                text = re.sub(pattern, replacement, text)
            response = client.send("POST", LOKI + "rules/" + namespace, text.encode())
            response.checked("the group")


def push_hang(client: Client) -> None:
    """An hour of requests. For five minutes every caller gives up, which logs no error."""
    now = time.time_ns()
    entries = []
    for age in range(60 * MINUTE, 0, -2 * SECOND):
        status = 499 if 15 * MINUTE < age < 20 * MINUTE else 200
        line = f'10.0.0.7 - - [01/Mar/2026:10:00:01 +0000] "GET /cart HTTP/1.1" {status} 12 "-" "-"'
        entries.append((now - age, {"service_name": "shop"}, line))
    client.push(entries).checked("the push")
