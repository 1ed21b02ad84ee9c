"""Wraps the lines of one container or function as other tools export them."""

import csv
import io
import json
from collections.abc import Callable, Iterable, Sequence
from datetime import UTC, datetime
from typing import NamedTuple

from client import SECOND, timestamp

MILLISECOND = 10**6
MICROSECOND = 10**3
# Docker and containerd split longer lines. Their limit counts bytes, and this one characters.
PART_SIZE = 16 * 1024
LOG_GROUP = "123456789012:/aws/lambda/shop"
LOG_STREAM = "2026/08/20/[$LATEST]0f3c9a7e5b2d4c1e8a6b7d9e0f1a2b3c"
POD = "[pod/shop-7d4b9c6f5-x2x8q/web]"
COMPOSE_GREETING = "Attaching to shop_web_1"


class Line(NamedTuple):
    time: int  # nanoseconds
    text: str


Lines = Sequence[Line]


class Layout(NamedTuple):
    file_name: str
    wrap: Callable[[Lines], str]
    # The resolution of its timestamps in nanoseconds, or None if it has none.
    resolution: int | None
    is_newest_first: bool = False


def date_of(line: Line, resolution: int = MILLISECOND) -> datetime:
    seconds, nanoseconds = divmod(line.time - line.time % resolution, SECOND)
    return datetime.fromtimestamp(seconds, UTC).replace(microsecond=nanoseconds // MICROSECOND)


def text_of(rows: Iterable[str]) -> str:
    return "".join(row + "\n" for row in rows)


def compact(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def indented(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, indent=4)


def parts_of(text: str) -> list[str]:
    return [text[start : start + PART_SIZE] for start in range(0, len(text), PART_SIZE)] or [""]


def prefixed(prefix: Callable[[Line], str]) -> Callable[[Lines], str]:
    return lambda lines: text_of(prefix(line) + line.text for line in lines)


def docker_json_file(lines: Lines) -> str:
    rows = []
    for line in lines:
        parts = parts_of(line.text)
        parts[-1] += "\n"
        for part in parts:
            row = compact({"log": part, "stream": "stderr", "time": timestamp(line.time)})
            for character in "<>&":
                row = row.replace(character, f"\\u{ord(character):04x}")
            rows.append(row)
    return text_of(rows)


def cri(lines: Lines) -> str:
    rows = []
    for line in lines:
        *first, last = parts_of(line.text)
        rows += [f"{timestamp(line.time)} stderr P {part}" for part in first]
        rows.append(f"{timestamp(line.time)} stderr F {last}")
    return text_of(rows)


def journal_json(lines: Lines) -> str:
    """The journal has no empty lines, and prints a message with control characters as bytes."""
    rows = []
    for number, line in enumerate(lines):
        is_printable = line.text.replace("\t", " ").isprintable()
        record = {
            "__CURSOR": f"s={'5e' * 16};i={number:x};b={'b0' * 16};t={line.time // MICROSECOND:x}",
            "__REALTIME_TIMESTAMP": str(line.time // MICROSECOND),
            "__MONOTONIC_TIMESTAMP": str(5_000_000 + number),
            "_BOOT_ID": "b0" * 16,
            "_TRANSPORT": "stdout",
            "PRIORITY": "6",
            "SYSLOG_IDENTIFIER": "shop",
            "_PID": "812",
            "_HOSTNAME": "web-1",
            "_SYSTEMD_UNIT": "shop.service",
            "MESSAGE": line.text if is_printable else list(line.text.encode()),
        }
        if line.text.strip():
            rows.append(compact(record))
    return text_of(rows)


def aws_tail(prefix: Callable[[Line], str]) -> Callable[[Lines], str]:
    return lambda lines: text_of(f"{prefix(line)} {line.text}".rstrip() for line in lines)


def reindented(text: str, indent: int) -> str | None:
    """Returns None if the text is not JSON."""
    try:
        return json.dumps(json.loads(text), indent=indent)
    except ValueError:
        return None


def aws_tail_json(lines: Lines) -> str:
    rows = []
    for line in lines:
        document = reindented(line.text, indent=4)
        message = line.text if document is None else "\n" + document
        rows.append(f"{date_of(line).isoformat()} {LOG_STREAM} {message}".rstrip())
    return text_of(rows)


def sam_logs(lines: Lines) -> str:
    rows = []
    for line in lines:
        document = reindented(line.text, indent=2) if line.text.startswith("{") else None
        time = date_of(line).replace(tzinfo=None).isoformat()
        rows.append(f"{LOG_STREAM} {time} {document or line.text}")
    return text_of(rows)


def log_event(line: Line) -> dict[str, object]:
    time = line.time // MILLISECOND
    return {"timestamp": time, "message": line.text + "\n", "ingestionTime": time + 900}


def filter_log_events(lines: Lines) -> str:
    events = [
        {"logStreamName": LOG_STREAM, **log_event(line), "eventId": f"39{number:054}"}
        for number, line in enumerate(lines)
    ]
    return indented({"events": events, "searchedLogStreams": []}) + "\n"


def get_log_events(lines: Lines) -> str:
    tokens = {"nextForwardToken": "f/39/s", "nextBackwardToken": "b/38/s"}
    return indented({"events": [log_event(line) for line in lines], **tokens}) + "\n"


def insights_rows(lines: Lines) -> list[dict[str, str]]:
    """Returns the rows of the console's default query, which sorts the newest first."""
    return [
        {
            "@timestamp": date_of(line).strftime("%Y-%m-%d %H:%M:%S.%f")[:-3],
            "@message": line.text + "\n",
            "@logStream": LOG_STREAM,
            "@log": LOG_GROUP,
        }
        for line in reversed(lines)
    ]


def get_query_results(lines: Lines) -> str:
    results = [
        [{"field": name, "value": value} for name, value in (row | {"@ptr": "CmAKJw=="}).items()]
        for row in insights_rows(lines)
    ]
    statistics = {"recordsMatched": float(len(lines)), "recordsScanned": float(len(lines))}
    return indented({"results": results, "statistics": statistics, "status": "Complete"}) + "\n"


def table_of(columns: Sequence[str], rows: Iterable[Iterable[object]]) -> str:
    """The console's downloads do not end with a newline."""
    output = io.StringIO()
    csv.writer(output, lineterminator="\n").writerows([columns, *rows])
    return output.getvalue().removesuffix("\n")


def console_csv(lines: Lines) -> str:
    rows = [(line.time // MILLISECOND, line.text + "\n") for line in lines]
    return table_of(["timestamp", "message"], rows)


def console_csv_of_group(lines: Lines) -> str:
    """Lambda's messages end with a newline. These do not, like those of ECS."""
    rows = [(line.time // MILLISECOND, line.text, "shop/web/" + "3f" * 16) for line in lines]
    return table_of(["timestamp", "message", "logStreamName"], rows)


def insights_csv(lines: Lines) -> str:
    columns = ["@timestamp", "@message", "@logStream", "@log"]
    return table_of(columns, [row.values() for row in insights_rows(lines)])


def insights_json(lines: Lines) -> str:
    """A message that is a JSON object is downloaded as that object."""
    rows = []
    for row in insights_rows(lines):
        is_object = row["@message"].startswith("{") and reindented(row["@message"], indent=0)
        rows.append(row | {"@message": json.loads(row["@message"])} if is_object else row)
    return indented(rows)


def compose_v1(lines: Lines) -> str:
    prefix = "\x1b[36mweb_1  |\x1b[0m "
    return text_of([COMPOSE_GREETING, *(prefix + line.text for line in lines)])


LAYOUTS = {
    "docker-json-file": Layout("docker.log", docker_json_file, 1),
    "cri": Layout("0.log", cri, 1),
    "journalctl-json": Layout("journal.json", journal_json, MICROSECOND),
    "kubectl-prefix": Layout("pods.log", prefixed(lambda _: f"{POD} "), None),
    "kubectl-prefix-timestamps": Layout(
        "pods.log", prefixed(lambda line: f"{POD} {timestamp(line.time)} "), 1
    ),
    "compose-v1": Layout("compose.log", compose_v1, None),
    "compose-v1-timestamps": Layout(
        "compose.log", prefixed(lambda line: f"web_1  | {timestamp(line.time)} "), 1
    ),
    "compose-v2": Layout("compose.log", prefixed(lambda _: "web-1  | "), None),
    "compose-v2-timestamps": Layout(
        "compose.log", prefixed(lambda line: f"web-1  | {timestamp(line.time)} "), 1
    ),
    "aws-tail-detailed": Layout(
        "tail.log",
        aws_tail(lambda line: f"{date_of(line).isoformat(timespec='microseconds')} {LOG_STREAM}"),
        MILLISECOND,
    ),
    "aws-tail-short": Layout(
        "tail.log", aws_tail(lambda line: date_of(line).strftime("%Y-%m-%dT%H:%M:%S")), SECOND
    ),
    "aws-tail-json": Layout("tail.log", aws_tail_json, MILLISECOND),
    "sam-logs": Layout("sam.log", sam_logs, MILLISECOND),
    "filter-log-events": Layout("events.json", filter_log_events, MILLISECOND),
    "get-log-events": Layout("events.json", get_log_events, MILLISECOND),
    "get-query-results": Layout(
        "results.json", get_query_results, MILLISECOND, is_newest_first=True
    ),
    "console-csv": Layout("log-events-viewer-result.csv", console_csv, MILLISECOND),
    "console-csv-of-group": Layout(
        "log-events-viewer-result.csv", console_csv_of_group, MILLISECOND
    ),
    "insights-csv": Layout(
        "logs-insights-results.csv", insights_csv, MILLISECOND, is_newest_first=True
    ),
    "insights-json": Layout(
        "logs-insights-results.json", insights_json, MILLISECOND, is_newest_first=True
    ),
}
