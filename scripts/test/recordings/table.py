"""The scores as text."""

from collections.abc import Iterator

from recordings.recording import Event
from recordings.score import Score

ROW = "{:<34}{:>9}{:>9}{:>7}{:>10}{:>8}{:>8}{:>12}{:>10}{:>10}"
HEADINGS = (
    "",
    "expected",
    "failing",
    "pages",
    "warnings",
    "delay",
    "cause",
    "new errors",
    "messages",
    "rate off",
)


def rows(scores: dict[str, list[Score]]) -> Iterator[str]:
    yield ROW.format(*HEADINGS)
    for name, (before, *events) in scores.items():
        if not events:
            yield _row(name, before)
        elif before.pages or before.warnings or before.errors:
            yield _row(f"{name}, before", before)
        for number, score in enumerate(events, 1):
            yield _row(f"{name}, {number}" if len(events) > 1 else name, score)


def _row(name: str, score: Score) -> str:
    delays = score.pages or score.warnings
    judged = score.pages_with_cause + score.pages_with_symptom
    return ROW.format(
        name,
        score.event.expected if score.event else "nothing",
        _failing(score.event) if score.event else "",
        len(score.pages),
        len(score.warnings),
        f"{delays[0]:.0f} s" if delays else "",
        f"{score.pages_with_cause} of {judged}" if judged else "",
        score.errors,
        score.messages,
        "" if score.rate_error is None else f"{score.rate_error:.1f}",
    )


def _failing(event: Event) -> str:
    bad = event.requests.get("failed", 0) + event.requests.get("abandoned", 0)
    return f"{100 * bad / event.requests['all']:.0f} %"


def summary(scores: dict[str, list[Score]]) -> Iterator[str]:
    """An incident with two outages pages once if each does, and can be in two other rows."""
    outages = [[score for score in each if score.is_outage] for each in scores.values()]
    incidents = [each for each in outages if each]
    failures = [score for incident in incidents for score in incident]
    harmless = [score for each in scores.values() for score in each if not score.is_outage]
    # Ordinary life has no history, so its usual errors are rightly new.
    after_history = [s for each in scores.values() if each[1:] for s in each if not s.is_outage]
    pages = sum(len(score.pages) for score in failures)
    figures = {
        "page exactly once": sum(all(len(s.pages) == 1 for s in each) for each in incidents),
        "page more often": sum(any(len(s.pages) > 1 for s in each) for each in incidents),
        "warn instead, which they may": sum(
            all(score.is_warned_instead for score in each) for each in incidents
        ),
        "never page": sum(any(score.is_missed for score in each) for each in incidents),
        "pages that give only a symptom": (
            f"{sum(score.pages_with_symptom for score in failures)} of {pages}"
        ),
        "most new errors for one failure": max((score.errors for score in failures), default=0),
        "pages without an incident": sum(len(score.pages) for score in harmless),
        "warnings without an incident": sum(len(score.warnings) for score in harmless),
        "new errors without an incident": sum(score.errors for score in after_history),
    }
    yield f"Of {len(incidents)} incidents:"
    for name, figure in figures.items():
        yield f"  {name:<34}{figure:>8}"
