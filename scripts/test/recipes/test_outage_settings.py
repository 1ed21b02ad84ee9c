"""The settings with which other agents outlast a stop of the server and keep long lines.

Most of these agents cannot run in the tests, so this keeps the settings in their snippets.
"""

import re

import pytest

from manual.pages import ROOT

SEND = "Sources/Server/WebPage/page/send/"
FLUENT_BIT = ["retry_limit: no_limits", "scheduler.cap: 30", "truncate_long_lines: on"]
VECTOR = ["max_line_bytes: 16777216"]
ALLOY = ["max_backoff_retries = 0"]
COLLECTOR = ["retry_on_failure: {max_elapsed_time: 0}"]
# Each has a file, the text with which the snippet begins, and its settings.
SNIPPETS = {
    "Fluent Bit": (SEND + "agents.js", "function fluentBit", FLUENT_BIT),
    "Vector": (SEND + "agents.js", "const vector", [*VECTOR, "acknowledgements: {enabled: true}"]),
    "Alloy": (SEND + "agents.js", "const alloy", ALLOY),
    "Collector": (SEND + "agents.js", "const collector", [*COLLECTOR, "block_on_overflow: true"]),
    "FireLens": (SEND + "fargate.js", "function logConfiguration", ['retry_limit: "no_limits"']),
    "curl": (SEND + "hosts.js", "const curl", ["--retry 120 --retry-delay 5 --retry-connrefused"]),
    "OpenTelemetry": (SEND + "languages.js", "const pythonSDK", ["Retry(360", "size=50_000"]),
    "Python": (SEND + "languages.js", "const python =", ["range(120, -1, -1)", "sleep(5)"]),
    "Node.js": (SEND + "languages.js", "const node", ["retries = 120", "resolve, 5000"]),
    "Go": (SEND + "languages.js", "const go", ["retries := 120", "Sleep(5 * time.Second)"]),
    "Java": (SEND + "languages.js", "const java", ["retries = 120", "sleep(5000)"]),
    "Ruby": (SEND + "languages.js", "const ruby", ["retries = 120", "sleep 5"]),
    "PHP": (SEND + "languages.js", "function php", ["retries = 120", "sleep(5)"]),
    "the guide's Fluent Bit": ("docs/how-to/agents.md", "## Fluent Bit", FLUENT_BIT),
    "the guide's others": (
        "docs/how-to/agents.md",
        "## Vector",
        [*VECTOR, *ALLOY, *COLLECTOR, "max_retries: 0"],
    ),
    "the guide's FireLens": ("docs/how-to/ecs.md", "```json", ['"retry_limit": "no_limits"']),
    "the guide's shippers": (
        "docs/how-to/elasticsearch.md",
        "## Configure",
        ["max_retries=60", 'action.resumeRetryCount="-1"'],
    ),
}
SHIPPED_CONFIGURATIONS = [
    "compose.yaml",
    "config/aws/sigyn-stack.yaml",
    "config/helm/sigyn/templates/_config.tpl",
    "config/helm/sigyn/values.yaml",
    "config/sigyn.cluster.yaml",
    "config/sigyn.s3.yaml",
    "packaging/aws/node/render.py",
    "packaging/sigyn.yaml",
]


@pytest.mark.parametrize("name", SNIPPETS)
def test_the_snippet_has_its_settings(name: str) -> None:
    path, beginning, settings = SNIPPETS[name]
    # In the web UI's files, the next comment begins the next snippet.
    snippet = (ROOT / path).read_text().partition(beginning)[2].partition("\n/**")[0]
    assert [setting for setting in settings if setting not in snippet] == []


@pytest.mark.parametrize("path", SHIPPED_CONFIGURATIONS)
def test_no_shipped_limit_turns_a_repair_into_a_rejection(path: str) -> None:
    limits = "reject_old_samples|max_line_size|creation_grace_period|max_label_names"
    assert re.findall(limits, (ROOT / path).read_text(), re.IGNORECASE) == []
