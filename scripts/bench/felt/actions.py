"""What a user does on the page."""

import json
from typing import Literal, NamedTuple

from .logs import RECENT_ID, TRACE_ID, UUID


class Action(NamedTuple):
    name: str
    text: str
    # The LogsQL query with an equal result, if there is one. All stores must then agree.
    logsql: str = ""
    method: Literal["search", "errors", "stats", "home", "service"] = "search"
    expected: int | None = None


def word(name: str, text: str, expected: int | None = None) -> Action:
    """Sigyn finds a word also within others, and in any case.

    LogsQL's `i(word*)` misses the former, and `~"(?i)word"` costs several times as much as this.
    """
    logsql = f'* | format "<lc:_msg>" as lower | filter lower:~"{text}" | delete lower'
    return Action(name, text, logsql, expected=expected)


# The end of the quoted request line in an access log. Its status follows.
REQUEST_END = ' HTTP/1.1" '
SERVER_ERROR = json.dumps(f"{REQUEST_END}5")
STATUS_PATTERN = json.dumps(f"{REQUEST_END}<code> ")

OPEN = Action("open the page", "", "*")
ERRORS_TAB = Action("Errors page", "", method="errors")
HOME = Action("home page", "", method="home")
UNFLUSHED_ID = Action("unflushed ID", RECENT_ID, RECENT_ID, expected=1)
FLUSHED_ID = UNFLUSHED_ID._replace(name="ID on the node that flushed")
ACTIONS = [
    OPEN,
    Action("trace ID", TRACE_ID, TRACE_ID, expected=1),
    Action("UUID", UUID, f'"{UUID}"', expected=1),
    word("common word: request", "request"),
    word("common word: timeout", "timeout"),
    word("rare word", "embargoed", expected=1),
    Action("rare field=value", "order_id=73920418", '"order_id=73920418"', expected=1),
    Action("5xx in access logs", f'{{service_name=~".+"}} |= {SERVER_ERROR}', f"{SERVER_ERROR}*"),
    Action(
        "stats of access logs",
        f"extract:{STATUS_PATTERN} | stats count() by code",
        f"{json.dumps(REQUEST_END)} | extract {STATUS_PATTERN.replace('<', '<plain:')}"
        " | filter code:* | stats by (code) count() lines",
        "stats",
    ),
    ERRORS_TAB,
    Action("level=error", "level=error"),
    Action("is:error", "is:error"),
    # The field comes from access logs, pairs and JSON alike, which no LogsQL query equals.
    Action("status>=500", "status>=500"),
    Action("stats by status", "* | stats count() by status", method="stats"),
]
