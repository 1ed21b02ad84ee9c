"""Runs one scenario on a real system. This must be the first process of its namespaces."""

import time
from collections import Counter, defaultdict
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import UTC, datetime

from recordings.follower import Follower
from recordings.recording import Event, Line, Request, Truth
from recordings.scenario import DAY_RATE, MINUTE, NIGHT_RATE, Fault, Scenario

ORDINARY_SECONDS = 61 * MINUTE
WARM_UP_SECONDS = 10
RECOVERY_SECONDS = MINUTE


class Recorder:
    def __init__(self, scenario: Scenario) -> None:
        self._scenario = scenario
        self._system = scenario.system(scenario.name)
        self._began = 0.0

    def record(self) -> tuple[Truth, list[Line], list[Request]]:
        scenario, system = self._scenario, self._system
        system.start()
        for visit in system.customers:
            system.visitors.visit(visit)
        if scenario.is_night:
            system.visitors.arrive(system.customers, NIGHT_RATE)
        else:
            system.visitors.arrive(system.customers + system.extras, DAY_RATE)
        time.sleep(WARM_UP_SECONDS)
        follower = Follower(system.services)
        self._began = time.time()
        with ThreadPoolExecutor() as threads:
            periods = list(threads.map(self._inject, scenario.faults))
        time.sleep(RECOVERY_SECONDS if scenario.faults else ORDINARY_SECONDS)
        lines = [line._replace(written=line.written - self._began) for line in follower.finish()]
        requests = self._requests()
        truth = Truth(
            system=system.name,
            began=datetime.fromtimestamp(self._began, UTC).isoformat(timespec="milliseconds"),
            seconds=self._now(),
            history=scenario.history,
            services=system.services,
            requests=_outcomes(requests),
            events=[
                _event(fault, *period, requests) for fault, period in zip(scenario.faults, periods)
            ],
        )
        return truth, lines, requests

    def _inject(self, fault: Fault) -> tuple[float, float, dict[str, int]]:
        """Returns the start, the end, and how the counts of jobs changed between them."""
        time.sleep(fault.start)
        before = self._system.job_counts()
        start = self._now()
        with contextmanager(fault.action)(self._system):
            if fault.requests:
                while sum(each.sent >= start for each in self._requests()) < fault.requests:
                    time.sleep(0.2)
            else:
                time.sleep(fault.seconds)
            after = self._system.job_counts()
        return start, self._now(), {name: after[name] - before[name] for name in after}

    def _now(self) -> float:
        return round(time.time() - self._began, 3)

    def _requests(self) -> list[Request]:
        requests = sorted(self._system.visitors.requests)
        recorded = (each for each in requests if each.sent >= self._began)
        return [each._replace(sent=each.sent - self._began) for each in recorded]


def _event(
    fault: Fault, start: float, end: float, jobs: dict[str, int], requests: list[Request]
) -> Event:
    during = [request for request in requests if start <= request.sent <= end]
    routes = defaultdict(list)
    for request in during:
        routes[request.route].append(request)
    return Event(
        what=fault.action.__doc__,
        start=start,
        end=end,
        expected=fault.expected,
        services=list(fault.services),
        cause=fault.cause,
        requests=_outcomes(during),
        routes={route: _outcomes(routes[route]) for route in sorted(routes)},
        jobs=jobs,
    )


def _outcomes(requests: Iterable[Request]) -> dict[str, int]:
    counts = Counter(request.outcome for request in requests)
    return {"all": counts.total(), **dict(sorted(counts.items()))}
