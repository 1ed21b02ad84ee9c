"""What the notifications about a recording must satisfy."""

from collections.abc import Iterator

from recordings.replay import Result
from recordings.score import Score

RATE_POINTS_MAX = 2
# For an outage of a busy service.
PAGE_SECONDS_MAX = 240
BUSY_REQUESTS_MIN = 100
# Only 4.6 % of its requests fail, so it takes long to cross the limit of ServiceOutage.
LATE_PAGES = {"parcels-node-out-of-memory": 340}
# With one request a minute, the layers' errors are minutes apart, and two are announced.
ERRORS_MAX = {"parcels-outage-at-night": 2, "tickets-outage-at-night": 2}


def faults_of(result: Result, scores: list[Score]) -> Iterator[str]:
    name = result.recording.name
    if result.wrong_lines:
        yield f"{name}: {result.wrong_lines} of {result.lines} lines are missing or surplus"
    for score in scores:
        yield from (f"{name}: {fault}" for fault in _faults_of(score, name))


def _faults_of(score: Score, name: str) -> Iterator[str]:
    if not score.event or not score.is_outage:
        if score.pages:
            yield "pages without an outage"
        return
    if score.is_missed:
        yield "tells nobody of its outage"
    if len(score.pages) > 1:
        yield f"pages {len(score.pages)} times"
    if score.pages_with_symptom:
        yield "pages with only a symptom"
    if score.errors > ERRORS_MAX.get(name, 1):
        yield f"announces {score.errors} new errors"
    if (score.rate_error or 0) > RATE_POINTS_MAX:
        yield f"gives a rate that is {score.rate_error:.1f} points off"
    seconds_max = LATE_PAGES.get(name, PAGE_SECONDS_MAX)
    is_busy = score.event.requests["all"] >= BUSY_REQUESTS_MIN
    if is_busy and score.event.expected == "page" and min(score.pages, default=0) > seconds_max:
        yield f"pages after {score.pages[0]:.0f} s"
