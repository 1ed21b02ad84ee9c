"""Compares what the receivers got with what happened."""

from collections.abc import Iterator

from drill.recipient import Message, Page, Recipient
from weeks.company import LOAD_BALANCER, MINUTE, PROXY, SHOP
from weeks.week import Outage, Week

WARNINGS_MAX = 2
CLOSE_SECONDS_MAX = 9 * MINUTE
SILENCE_SECONDS_MAX = 15 * MINUTE
# For the load balancer, whose files are late.
LATE_SECONDS_MAX = 60 * MINUTE
PAGING_RULES = ("ServiceOutage", "OperationFailing", "ErrorsInARow", "LoadBalancer")


class Verdict:
    """`report` has a line for each outage and each false alarm; `faults` are those that fail."""

    def __init__(self, week: Week, recipient: Recipient) -> None:
        self._week = week
        self._recipient = recipient
        findings = list(self._findings())
        self.report = [text for text, _ in findings]
        self.faults = [text for text, is_right in findings if not is_right]

    def _findings(self) -> Iterator[tuple[str, bool]]:
        pages = list(self._recipient.pages)
        for outage in self._week.outages:
            if outage.fault.dies_after == 0:
                yield self._judge_silence(outage)
                continue
            yield _judge_page(outage, pages)
        warnings = list(filter(self._is_false_warning, self._recipient.messages))
        for page in pages:
            yield f"false page at {page.time:.0f} s: {page.summary}", False
        for warning in warnings:
            yield f"false warning at {warning.time:.0f} s: {warning.visible_text!r}", True
        yield (
            f"{len(warnings)} false warnings, {len(pages)} false pages",
            len(warnings) <= WARNINGS_MAX,
        )

    def _is_false_warning(self, message: Message) -> bool:
        title = message.text.partition("\n")[0]
        if message.is_resolution or any(name in title for name in PAGING_RULES):
            return False
        return not any(_concerns(message, outage) for outage in self._week.outages)

    def _judge_silence(self, outage: Outage) -> tuple[str, bool]:
        about = [each for each in self._recipient.messages if _concerns(each, outage)]
        messages = [each for each in about if "LogsStopped" in each.text]
        ends = [each.time - outage.end for each in messages if each.is_resolution]
        if len(ends) != 1:
            return f"{outage.fault.name}: {len(messages)} messages, {len(ends)} resolutions", False
        told = messages[0].time - outage.start
        text = f"{outage.fault.name}: warns after {told:.0f} s, closes after {ends[0]:.0f} s"
        return text, told <= SILENCE_SECONDS_MAX and 0 < ends[0] <= SILENCE_SECONDS_MAX


def _affected(outage: Outage) -> list[str]:
    return [outage.service.name, *([PROXY, LOAD_BALANCER] if outage.service is SHOP else [])]


def _concerns(message: Message, outage: Outage) -> bool:
    is_during = outage.start < message.time < outage.end + SILENCE_SECONDS_MAX
    text = message.visible_text.replace("aws_alb", LOAD_BALANCER)
    return is_during and any(name in text for name in _affected(outage))


def _judge_page(outage: Outage, pages: list[Page]) -> tuple[str, bool]:
    """Takes the outage's first page out of `pages`. Any other then counts as false."""
    name = f"{outage.fault.name} ({outage.service.name}, at {outage.start:.0f} s)"
    own = (page for page in pages if page.service in _affected(outage))
    page = next((page for page in own if outage.start < page.time < outage.end), None)
    if not page:
        return f"{name}: no page", False
    pages.remove(page)
    if page.closed is None:
        return f"{name}: never closes", False
    paged, closed = page.time - outage.start, page.closed - outage.end
    slack = LATE_SECONDS_MAX if LOAD_BALANCER in _affected(outage) else 0
    is_prompt = paged <= outage.fault.page_minutes * MINUTE
    is_timely = is_prompt and 0 < closed <= CLOSE_SECONDS_MAX + slack
    text = f"{name}: pages after {paged:.0f} s, closes after {closed:.0f} s: {page.summary}"
    return text, is_timely and "(limit " in page.summary
