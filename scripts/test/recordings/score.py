"""Compares what the pager and the chat got with the truth of a recording."""

import re
from dataclasses import dataclass, field

from drill.recipient import Message, Page
from recordings.recording import Event, Line, Request
from recordings.replay import Result
from weeks.play import STEP

# The title of a digest, such as "New error" or "2 new, 1 surging errors".
DIGEST = re.compile(r"\*((?:\d+ \w+, )*\d+ \w+ errors|(?:New|Returned|Surging) error)\*")

RATE = re.compile(r"(\S+): failure rate is ([\d.]+) %")
# These services get every request of the visitors.
FRONT_SERVICES = ("nginx", "haproxy")
# A page gives the rate of the minute before its evaluation.
RATE_SECONDS = 60


@dataclass
class Score:
    """The notifications about one event. Without an event, those of ordinary life."""

    event: Event | None
    # The seconds from the start of the event to each notification.
    pages: list[float] = field(default_factory=list)
    warnings: list[float] = field(default_factory=list)
    pages_with_cause: int = 0
    # Pages without the cause, although a line had it by then.
    pages_with_symptom: int = 0
    # New, surging and returned errors.
    errors: int = 0
    # The chat's messages, other than resolutions.
    messages: int = 0
    # The points by which a page's rate differs from what the visitors met.
    rate_error: float | None = None

    @property
    def is_outage(self) -> bool:
        return self.event is not None and self.event.expected != "nothing"

    @property
    def is_warned_instead(self) -> bool:
        may_warn = self.event is not None and self.event.expected == "warning"
        return may_warn and not self.pages and bool(self.warnings)

    @property
    def is_missed(self) -> bool:
        return self.is_outage and not self.pages and not self.is_warned_instead

    def delay(self, time: float) -> float:
        return time - self.event.start if self.event else time

    def has_begun(self, time: float) -> bool:
        return self.delay(time) >= 0

    def is_named_in(self, text: str) -> bool:
        return bool(self.event and self.event.cause and re.search(self.event.cause, text))


def scores_of(result: Result) -> list[Score]:
    """The first score is for the time before any event."""
    scores = [Score(None), *map(Score, result.recording.truth().events)]
    lines = result.recording.lines()
    for page in result.pages:
        score = _subject(scores, page.time, page.summary)
        score.pages.append(score.delay(page.time))
        score.rate_error = _rate_error(page, result.recording.requests())
        if score.is_named_in(page.summary):
            score.pages_with_cause += 1
        elif _is_cause_logged(score, lines, page.time):
            score.pages_with_symptom += 1
    for message in result.messages:
        score = _subject(scores, message.time, message.visible_text)
        score.messages += not message.is_resolution
        if errors := _announced_errors(message):
            score.errors += errors
        elif not message.is_resolution and "severity=page" not in message.text:
            score.warnings.append(score.delay(message.time))
    return scores


def _rate_error(page: Page, requests: list[Request]) -> float | None:
    """The evaluation was at some moment of the step before the page."""
    rate = RATE.search(page.summary)
    if not rate or rate[1] not in FRONT_SERVICES:
        return None
    errors = []
    for end in range(int(page.time) - STEP, int(page.time) + 1):
        ended = [each for each in requests if 0 <= end - each.sent - each.seconds < RATE_SECONDS]
        bad = sum(each.outcome in ("failed", "abandoned") for each in ended)
        if ended:
            errors.append(abs(100 * bad / len(ended) - float(rate[2])))
    return min(errors, default=None)


def _subject(scores: list[Score], time: float, text: str) -> Score:
    """Returns the latest event whose cause the text names, or else the latest event."""
    begun = [score for score in scores if score.has_begun(time)]
    return ([score for score in begun if score.is_named_in(text)] or begun)[-1]


def _is_cause_logged(score: Score, lines: list[Line], time: float) -> bool:
    texts = (line.text for line in lines if score.has_begun(line.written) and line.written < time)
    return any(map(score.is_named_in, texts))


def _announced_errors(message: Message) -> int:
    title = DIGEST.search(message.text.partition("\n")[0])
    if not title:
        return 0
    return sum(map(int, re.findall(r"\d+", title[1]))) or 1
