"""Plays a week to a real server, and records what its receivers get."""

import bisect
import json
import shutil
import signal
import time
from collections import defaultdict
from collections.abc import Iterable
from contextlib import ExitStack, closing
from pathlib import Path

from client import LOKI, SECOND, SIGYN
from drill.recipient import Recipient
from node import Node
from server_process import Connection, ServerError, until
from weeks.clock import SteppedClock, wait_until_idle
from weeks.company import DAY, HOUR, LOAD_BALANCER, MINUTE, SHOP, WEEK
from weeks.week import Line, Week

# The shortest interval of the rules.
STEP = 20
# The server takes a step of over a minute for an outage, and then waits for the quiet streams.
MEDIUM_STEP = 53
# After such a step, the ruler evaluates the windows that it has missed.
LONG_STEP = 4 * HOUR
HISTORY_PUSH_LINES = 10_000


def steps(week: Week, *, is_thorough: bool) -> list[int]:
    """Unless it is thorough, takes short steps only where a notification is due."""
    if is_thorough:
        return list(range(STEP, WEEK, STEP))
    times: list[float] = [STEP, 2 * STEP, 3 * STEP, *range(LONG_STEP, WEEK + 1, LONG_STEP)]
    for period in (*week.outages, *week.busy_deploys):
        times += [period.start + offset for offset in range(-STEP, 2 * MINUTE + 1, STEP)]
    for outage in week.outages:
        due = outage.fault.page_minutes * MINUTE
        times += [outage.start + offset for offset in range(0, due + 1, STEP)]
        times += [outage.end + offset for offset in range(0, 9 * MINUTE, MEDIUM_STEP)]
        if outage.fault.dies_after is not None:
            times += [
                outage.start + offset for offset in range(7 * MINUTE, 15 * MINUTE, MEDIUM_STEP)
            ]
        if outage.service is SHOP:
            times += [outage.end + offset for offset in range(0, 35 * MINUTE, MEDIUM_STEP)]
    return sorted({int(at) - 1 for at in times if at > 0})


class Player:
    def __init__(self, directory: Path, cleanup: ExitStack) -> None:
        # 1970 began on a Thursday.
        self._monday = (int(time.time()) // WEEK + 2) * WEEK + 4 * DAY
        self._clock = cleanup.enter_context(closing(SteppedClock(directory)))
        self._clock.step_to(self._monday)
        # A notification has the time of its step, however long the machine takes for that.
        self._step = 0
        recipient = Recipient(lambda: self._step)
        self.recipient = cleanup.enter_context(closing(recipient))
        pager = {"name": "pager", "url": recipient.pager_url, "routing_key": "0" * 32}
        receivers = {
            "chats": [{"name": "chat", "url": recipient.chat_url}],
            "pagerduty": [pager | {"matchers": '{severity="page"}'}],
        }
        receivers_file = directory / "receivers.yaml"
        receivers_file.write_text(json.dumps(receivers))
        self._rules = directory / "rules"
        self._rules.mkdir()
        self.node = Node(directory)
        self.node.environment |= self._clock.environment
        two_steps = f"{2 * LONG_STEP}s"
        self.node.config["ruler"] = {
            "catch_up_max": two_steps,
            "directory": str(self._rules),
            "receivers_file": str(receivers_file),
        }
        self.node.config["limits"] = {
            "creation_grace_period": two_steps,
            "query_timeout": two_steps,
        }
        cleanup.callback(self.node.stop, kill=True)
        self.node.start()
        self._connection = cleanup.enter_context(Connection(self.node.url))

    def play(self, lines: list[Line], times: Iterable[int], rules: Path) -> None:
        sent = bisect.bisect(lines, (0,))
        for first in range(0, sent, HISTORY_PUSH_LINES):
            self._push(lines[first : min(first + HISTORY_PUSH_LINES, sent)], is_import=True)
        self.node.flush()
        self._clock.run_timers(self.node.process.pid)
        self._load(rules)
        flushed = 0
        for at in times:
            # These go ahead, or they would seem as late as the step is long.
            skipped = bisect.bisect(lines, (at - STEP,), lo=sent)
            self._push(lines[sent:skipped])
            wait_until_idle(self.node.process.pid)
            self._step = at
            self._clock.step_to(self._monday + at)
            sent = bisect.bisect(lines, (at,), lo=skipped)
            self._push(lines[skipped:sent])
            # The age of the head is measured by the clock that does not step.
            if at - flushed >= LONG_STEP:
                self.node.flush()
                flushed = at
            self._clock.run_timers(self.node.process.pid)
        if self.node.metric("sigyn_rule_failures_total"):
            log = self.node.log.read_text(errors="replace").splitlines()
            causes = [line for line in log if "cannot evaluate a rule" in line]
            raise ServerError("\n".join([f"a rule has failed (see {self.node.log})", *causes]))

    def _load(self, rules: Path) -> None:
        shutil.copytree(rules, self._rules, dirs_exist_ok=True)
        # The server polls the folder by the clock that does not step.
        self.node.process.send_signal(signal.SIGHUP)
        until(lambda: self.node.get(SIGYN + "alerts")["rules"], "the rules are loaded")

    def _push(self, lines: list[Line], *, is_import: bool = False) -> None:
        values = defaultdict(list)
        for _, at, service, text in lines:
            entry: list[object] = [str(self._monday * SECOND + int(at * SECOND)), text]
            if service == LOAD_BALANCER:
                entry.append({"status": text[-3:]})
            values[service].append(entry)
        if not values:
            return
        streams = [{"stream": _labels(service), "values": each} for service, each in values.items()]
        headers = {"Content-Type": "application/json"}
        if is_import:
            headers["X-Sigyn-Import"] = "1"
        body = json.dumps({"streams": streams}).encode()
        self._connection.request("POST", LOKI + "push", body, headers).checked("the push")


def _labels(service: str) -> dict[str, str]:
    return {"job": "aws_alb", "lb": service} if service == LOAD_BALANCER else {"service": service}
