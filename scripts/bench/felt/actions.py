"""What a user does on the page."""

from typing import Literal, NamedTuple

from .logs import TRACE_ID, UUID


class Action(NamedTuple):
    name: str
    text: str
    # What a user of VictoriaLogs would type. It matches whole words, with their case.
    logsql: str
    method: Literal["search", "errors", "stats", "home", "service"] = "search"
    expected: int | None = None


ERROR_WORDS = "(ERROR OR error OR FATAL OR Exception)"
STATUS = "* | unpack_logfmt fields (status)"
TOP_ERRORS = f"{ERROR_WORDS} | collapse_nums | top 50 by (service_name, _msg)"

OPEN = Action("open the page", "", "*")
ERRORS_TAB = Action("Errors page", "", TOP_ERRORS, "errors")
HOME = Action("home page", "", "", "home")
ACTIONS = [
    OPEN,
    ERRORS_TAB,
    Action("trace ID", TRACE_ID, TRACE_ID, expected=1),
    Action("UUID", UUID, f'"{UUID}"', expected=1),
    Action("level=error", "level=error", ERROR_WORDS),
    Action("is:error", "is:error", ERROR_WORDS),
    Action("common word", "timeout", "timeout"),
    Action("rare word", "embargoed", "embargoed", expected=1),
    Action("rare field=value", "order_id=73920418", '"order_id=73920418"', expected=1),
    Action("status>=500", "status>=500", f"{STATUS} | filter status:>=500"),
    Action(
        "stats by a field",
        "* | stats count() by status",
        f"{STATUS} | stats by (status) count()",
        "stats",
    ),
]
