"""What happened on one host. The tests judge it, and the report prints it."""

import math
import time
from dataclasses import dataclass, field

from drill.audit import Audit
from drill.incidents import Incident, wrong_causes
from drill.recipient import Message, Page, Recipient

SETUP = "set-up"
ORDINARY = "ordinary life"


@dataclass
class Phase:
    """A period, with all notifications that arrived in it."""

    recipient: Recipient
    incident: Incident | None
    start: float = field(default_factory=time.time)
    repaired: float = math.inf
    end: float = math.inf
    # When the alert on the load balancer's logs was first listed.
    late_alert_fired: float = -math.inf

    @property
    def messages(self) -> list[Message]:
        return [each for each in self.recipient.messages if self.start <= each.time < self.end]

    @property
    def pages(self) -> list[Page]:
        return [each for each in self.recipient.pages if self.start <= each.time < self.end]

    @property
    def first_message(self) -> Message:
        alarms = (message for message in self.messages if not message.is_resolution)
        return next(alarms, Message(math.inf, ""))

    @property
    def seconds_until_told(self) -> float:
        return self.first_message.time - self.start

    @property
    def seconds_until_paged(self) -> float:
        return self.pages[0].time - self.start if self.pages else math.inf

    @property
    def seconds_until_closed(self) -> float:
        closed = max((page.closed or math.inf for page in self.pages), default=math.inf)
        return closed - self.repaired

    @property
    def names_cause(self) -> bool:
        return self.incident.is_named_in(self.first_message.visible_text)

    @property
    def page_names_cause(self) -> bool:
        return any(self.incident.is_named_in(page.summary) for page in self.pages[:1])

    @property
    def wrong_causes(self) -> list[str]:
        texts = [self.first_message.visible_text, *(page.summary for page in self.pages)]
        return [cause for text in texts for cause in wrong_causes(self.incident, text)]


@dataclass
class Record:
    phases: dict[str, Phase] = field(default_factory=dict)
    events: list[tuple[float, str]] = field(default_factory=list)
    sender: str = ""
    audit: Audit | None = None
    second_users_services: list[str] = field(default_factory=list)
    strangers_status: int = 0

    def note(self, event: str) -> None:
        self.events.append((time.time(), event))
