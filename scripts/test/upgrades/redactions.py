"""The requests in a store of 0.6.0: pending and processed redactions, and ended delete requests."""

import json
from typing import NamedTuple

from accidents.failure import DataFailure
from accidents.workload import DELETE, RULES
from client import SIGYN
from upgrades.streams import Caller, Changes, Stream, expect

PROCESSED_TENANT = "masked"
PENDING_TENANT = "pending"
MASK = "[REDACTED]"
KEPT = "nothing secret"


class Redaction(NamedTuple):
    stream: Stream
    parameters: dict[str, str]
    stages: str = ""


def _by_text(tenant: str, app: str, text: str) -> Redaction:
    masked = f"login {MASK}"
    changes: Changes = {f"login {text}": masked, masked: masked, KEPT: KEPT}
    unflushed: Changes = {f"unflushed {text}": f"unflushed {MASK}"}
    late: Changes = {f"late {text}": f"late {MASK}"}
    return Redaction(Stream(tenant, app, changes, unflushed, late), {"text": text})


def _by_expression(tenant: str, app: str) -> Redaction:
    masked = "paid pin=***"
    changes: Changes = {"paid pin=1": masked, "paid pin=2": masked, "sent pin=3": "sent pin=3"}
    late: Changes = {
        "paid pin=5": masked,
        "sent pin=6": "sent pin=6",
        "paid test pin=7": "paid test pin=7",
    }
    stream = Stream(tenant, app, changes, {"paid pin=4": masked}, late)
    parameters = {"expression": r"pin=(\d+)", "replacement": "***"}
    return Redaction(stream, parameters, ' |= "paid" != "test"')


MAIL = Stream(
    PROCESSED_TENANT,
    "preset",
    {"to ann@example.com": f"to {MASK}"},
    late={"to bob@example.com": f"to {MASK}"},
)
# A request with a parser masks no late lines, so only stored state can recognize these retries.
PARSED = Stream(PROCESSED_TENANT, "parsed", {"pin=1": f"pin={MASK}", "doomed pin=2": None})
DELETED = Stream(PROCESSED_TENANT, "deleted", {"doomed": None, KEPT: KEPT})
SPARED = Stream(PROCESSED_TENANT, "spared", {"doomed": "doomed"})
PROCESSED = [
    _by_text(PROCESSED_TENANT, "text", "Plum-Tree-42"),
    _by_expression(PROCESSED_TENANT, "expression"),
    Redaction(MAIL, {"presets": "email"}),
    Redaction(PARSED, {"expression": r"pin=(\d+)"}, " | logfmt | pin > 0"),
]
CANCELLED_TEXT = "Pear-Tree-43"
CARRIED_OUT_TEXT = "Lime-Tree-44"
TO_CANCEL = [
    _by_text(PENDING_TENANT, "cancelled-text", CANCELLED_TEXT),
    _by_expression(PENDING_TENANT, "cancelled-expression"),
]
TO_CARRY_OUT = [
    _by_text(PENDING_TENANT, "text", CARRIED_OUT_TEXT),
    _by_expression(PENDING_TENANT, "expression"),
]
PENDING = TO_CANCEL + TO_CARRY_OUT


def _redact(caller: Caller, redactions: list[Redaction]) -> None:
    for stream, _, _ in redactions:
        caller.push(stream, stream.changes)
    caller.flush()
    for stream, parameters, stages in redactions:
        query = {"selector": stream.selector + stages, **parameters, **caller.days}
        caller.send("POST", SIGYN + "redact", stream.tenant, **query)


def _delete(caller: Caller, stream: Stream) -> None:
    query = stream.selector + ' |= "doomed"'
    times = {"start": caller.time, "end": caller.time + 1}
    caller.send("POST", SIGYN + "delete", stream.tenant, query=query, **times)


def _cancel(caller: Caller, stream: Stream) -> None:
    for request in caller.send("GET", DELETE, stream.tenant):
        if stream.selector in request["query"]:
            caller.send("DELETE", DELETE, stream.tenant, request_id=request["request_id"])


def _statuses(caller: Caller, tenant: str) -> list[str]:
    return [request["status"] for request in caller.send("GET", DELETE, tenant)]


def _await_processed(caller: Caller, tenant: str) -> None:
    def problem() -> str | None:
        statuses = _statuses(caller, tenant)
        return None if set(statuses) == {"processed"} else f"{tenant} has the requests {statuses}"

    caller.workload.wait(problem)


def _summaries(caller: Caller) -> list[str]:
    history = caller.search(PENDING_TENANT, '{__alert__="Quote"}')
    return [json.loads(line)["summary"] for line in history]


def _write_history(caller: Caller) -> None:
    """An alert that quotes both pending texts fires and ends."""
    annotations = {"summary": f"{CANCELLED_TEXT} {CARRIED_OUT_TEXT}"}
    rule = {"alert": "Quote", "expr": "vector(1)", "annotations": annotations}
    caller.send("POST", RULES, PENDING_TENANT, {"name": "quote", "interval": "1s", "rules": [rule]})
    caller.workload.wait(lambda: None if _summaries(caller) else "the alert does not fire")
    caller.send("DELETE", RULES + "/quote", PENDING_TENANT)
    caller.workload.wait(lambda: None if len(_summaries(caller)) > 1 else "the alert does not end")


def write_processed(caller: Caller) -> None:
    """Needs a cancel period of 0."""
    caller.push(DELETED, DELETED.changes)
    _redact(caller, PROCESSED)
    _await_processed(caller, PROCESSED_TENANT)
    _delete(caller, PARSED)
    _delete(caller, DELETED)
    _await_processed(caller, PROCESSED_TENANT)


def write_pending(caller: Caller) -> None:
    """Needs a long cancel period."""
    caller.push(SPARED, SPARED.changes)
    _delete(caller, SPARED)
    _cancel(caller, SPARED)
    _write_history(caller)
    _redact(caller, PENDING)


def write_unflushed(caller: Caller) -> None:
    for stream, _, _ in PROCESSED + PENDING:
        caller.push(stream, stream.unflushed)


def check_processed(caller: Caller, has_late: bool) -> None:
    expected = ["processed"] * len([*PROCESSED, PARSED, DELETED])
    expect("the ended requests", _statuses(caller, PROCESSED_TENANT), expected)
    for stream, _, _ in PROCESSED:
        caller.check_changed(stream, has_late)
    for stream in DELETED, SPARED:
        caller.expect_lines(stream, stream.changes.values())


def check_pending(caller: Caller) -> None:
    """Lines with a pending text may be hidden or masked, those of an expression also unchanged."""
    expect("the pending requests", _statuses(caller, PENDING_TENANT), ["received"] * len(PENDING))
    readable = [json.dumps(caller.send("GET", DELETE, PENDING_TENANT)), *_summaries(caller)]
    for stream, _, _ in PENDING:
        lines = caller.lines(stream)
        unaffected = {line for line, result in stream.changes.items() if line == result}
        if hidden := unaffected.difference(lines):
            raise DataFailure(f"a pending redaction of {stream.selector} hides {hidden}")
        readable += lines
    for text in CANCELLED_TEXT, CARRIED_OUT_TEXT:
        found = [line for line in readable if text in line]
        found += caller.search(PENDING_TENANT, f'{{app=~".+"}} |= "{text}"')
        expect(f"the readable copies of {text}", found, [])
    # Only one line of each is retried, so that a loss of the others shows.
    for stream, _, _ in PENDING:
        caller.push(stream, list(stream.changes)[:1])


def _check_cancelled(caller: Caller) -> None:
    for stream, _, _ in TO_CANCEL:
        caller.expect_lines(stream, [*stream.changes, *stream.unflushed])


def cancel_some(caller: Caller) -> None:
    for stream, _, _ in TO_CANCEL:
        _cancel(caller, stream)
    _check_cancelled(caller)


def check_carried_out(caller: Caller, has_late: bool) -> None:
    """Waits for the requests that `cancel_some` has left."""
    _await_processed(caller, PENDING_TENANT)
    for stream, _, _ in TO_CARRY_OUT:
        caller.check_changed(stream, has_late)
    _check_cancelled(caller)
    expected = [f"{CANCELLED_TEXT} {MASK}"] * 2
    expect("the alert history", _summaries(caller), expected)
