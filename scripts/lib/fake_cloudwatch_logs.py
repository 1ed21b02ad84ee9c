"""CloudWatch Logs in memory. Unlike with moto, the caller decides when each event arrives."""

import json
import time
from collections import Counter, defaultdict
from typing import Any, NamedTuple

from listener import Handler, Listener
from server_process import LOOPBACK


class Event(NamedTuple):
    id: str
    message: str
    milliseconds: int
    # Hides the event until this time of the machine's clock. Without it, the event has arrived.
    arrival_milliseconds: int = 0
    stream: str = "stream"


class FakeCloudWatchLogs(Listener):
    """`downloads` counts by group and event ID.

    Responses have no date, which logship would prefer to a clock that a test has shifted.
    """

    def __init__(self) -> None:
        self.groups: defaultdict[str, list[Event]] = defaultdict(list)
        # By group, further members of its description.
        self.details: defaultdict[str, dict[str, object]] = defaultdict(dict)
        self.downloads: Counter[tuple[str, str]] = Counter()
        # AWS updates the times of a stream only eventually.
        self.lists_streams = True
        super().__init__(LOOPBACK, _Handler)
        self.url = f"http://{self.address}"

    def respond(self, query: dict[str, Any]) -> dict[str, object]:
        group = query.get("logGroupName") or query.get("logGroupIdentifier")
        if not group:
            described = [{"logGroupName": name} | self.details[name] for name in self.groups]
            return {"logGroups": described}
        now = time.time() * 1000
        arrived = [event for event in self.groups[group] if event.arrival_milliseconds <= now]
        if "orderBy" in query:
            return {"logStreams": _streams(arrived) if self.lists_streams else []}
        times = range(query["startTime"], query.get("endTime", 2**62) + 1)
        found = [event for event in arrived if event.milliseconds in times]
        if "logStreamNames" in query:
            found = [event for event in found if event.stream in query["logStreamNames"]]
        self.downloads.update((group, event.id) for event in found)
        return {"events": [_fields(event) for event in found]}


def _streams(events: list[Event]) -> list[dict[str, object]]:
    streams = defaultdict(list)
    for event in events:
        streams[event.stream].append(event)
    return [
        {
            "logStreamName": name,
            "firstEventTimestamp": min(event.milliseconds for event in own),
            "lastEventTimestamp": max(event.milliseconds for event in own),
            "lastIngestionTime": max(e.arrival_milliseconds or e.milliseconds for e in own),
        }
        for name, own in streams.items()
    ]


def _fields(event: Event) -> dict[str, object]:
    return {
        "eventId": event.id,
        "logStreamName": event.stream,
        "timestamp": event.milliseconds,
        "ingestionTime": event.arrival_milliseconds or event.milliseconds,
        "message": event.message,
    }


class _Handler(Handler):
    server: FakeCloudWatchLogs
    disable_nagle_algorithm = True

    def send_response(self, code: int, message: str | None = None) -> None:
        self.send_response_only(code, message)

    def do_POST(self) -> None:
        response = self.server.respond(json.loads(self.body()))
        self.reply(200, json.dumps(response).encode())
