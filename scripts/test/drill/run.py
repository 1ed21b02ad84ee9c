"""One host's life: set-up, the steps that a scenario chooses, and the audit."""

import shutil
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from dataclasses import dataclass
from threading import Event, Semaphore

from client import LOKI, Client
from drill.host import Host
from drill.incidents import Bug, Incident, Outage
from drill.installation import Installation
from drill.log_files import LogFiles
from drill.recipient import Recipient
from drill.record import ORDINARY, SETUP, Phase, Record
from drill.shape import Shape
from drill.shop import Shop
from drill.visitors import Visitors
from node import work_directory
from server_process import PATIENCE, ServerError

# Longer than the interval of the recommended rules.
SETTLE_SECONDS = 70
BUG_SECONDS = 120
PAGE_SECONDS_MAX = 240
# The recommended page has a window of two minutes, and keeps firing for five more.
CLOSE_SECONDS_MAX = 480
DELIVERY_SECONDS_MAX = 90

# If all hosts started programs at once, a healthy deploy would take long enough to be an outage.
_starting = Semaphore(3)


@dataclass(frozen=True)
class Scenario:
    name: str
    script: Callable[["Run"], None]
    host_zone: str = "UTC"
    django_zone: str = "America/Chicago"
    installation: type[Installation] = Installation
    shape: type[Shape] = LogFiles

    def play(self, record: Record, interrupted: Event) -> Record:
        with ExitStack() as cleanup:
            with _starting:
                run = Run(self, record, interrupted, cleanup)
            self.script(run)
            run.finish()
        return record


class Run:
    """Raises an error if the shop does not behave as scripted. It does not judge Sigyn."""

    def __init__(
        self, scenario: Scenario, record: Record, interrupted: Event, cleanup: ExitStack
    ) -> None:
        self._scenario = scenario
        self._record = record
        self._recipient = cleanup.enter_context(closing(Recipient()))
        self.host = cleanup.enter_context(closing(Host(scenario.host_zone, interrupted)))
        cleanup.callback(self._keep_logs)
        self.installation = cleanup.enter_context(closing(scenario.installation(self.host)))

        self._begin(SETUP)
        self._second_user = self.installation.set_up(self._recipient)
        self._shape = cleanup.enter_context(closing(scenario.shape(self.host, self.installation)))
        record.sender = self._shape.sender

        self._begin(ORDINARY)
        self._shop = Shop(self.host, self._shape, scenario.django_zone)
        cleanup.callback(self._shop.stop_postgresql)
        self._shop.start()
        self.visitors = cleanup.enter_context(closing(Visitors(self._shop.url)))

    def live_a_day(self) -> None:
        start = time.time()
        steps = {
            "a scanner": self.visitors.scan,
            "seven missing images": self.visitors.miss_images,
            "a deploy": self._shop.deploy,
            **self._shape.chores(),
            "the nightly job": self._shop.run_nightly_job,
            "a restart of Sigyn": lambda: self.host.run("systemctl", "restart", "sigyn"),
            "a restart of logship": lambda: self.host.run("systemctl", "restart", "logship"),
        }
        for name, step in steps.items():
            self.host.sleep(2)
            with _starting:
                self._record.note(name)
                step()
        failures = [status for status in self.visitors.statuses(start) if status >= 500]
        if failures:
            self._record.note(f"requests failed in ordinary life: {failures}")

    def settle(self) -> None:
        """Lets the messages about earlier steps arrive, so that no incident is credited with them."""
        self.host.sleep(SETTLE_SECONDS)

    def meet(self, bug: Bug) -> None:
        # A message about the job's silence would count for the bug.
        self._shop.run_nightly_job()
        self._begin(bug.name, bug)
        for _ in range(2):
            bug.trigger(self.visitors)
            self.host.sleep(BUG_SECONDS / 2)

    def suffer(self, outage: Outage, seconds_to_repair: float) -> Phase:
        """Breaks the shop, and repairs it some time after the first page."""
        phase = self._begin(outage.name, outage)
        outage.begin(self._shop)
        if not self._wait(lambda: self.visitors.statuses(phase.start).count(outage.status) >= 5):
            raise ServerError(f"{outage.name} fails no requests with status {outage.status}")
        self._wait(lambda: phase.pages, PAGE_SECONDS_MAX)
        self.host.sleep(seconds_to_repair)
        self._record.note("the repair")
        phase.repaired = time.time()
        outage.repair(self._shop)
        if not self._wait(lambda: self.visitors.statuses(phase.repaired)[-12:] == [200] * 12):
            raise ServerError(f"the shop does not recover from {outage.name}")
        return phase

    def await_late_alert(self, phase: Phase, name: str, delay_seconds: float) -> None:
        def is_firing() -> bool:
            alerts = self._second_user.get("/prometheus/api/v1/alerts")["data"]["alerts"]
            firing = (alert for alert in alerts if alert["state"] == "firing")
            return any(alert["labels"]["alertname"] == name for alert in firing)

        if self._wait(is_firing, delay_seconds + PAGE_SECONDS_MAX):
            phase.late_alert_fired = time.time()

    def await_closing(self, phase: Phase, delay_seconds: float = 0) -> None:
        # Most of the drill is this wait, and fewer visitors save its CPU time.
        self.visitors.per_second = 0.5
        self.settle()
        seconds = delay_seconds + CLOSE_SECONDS_MAX
        self._wait(lambda: all(page.closed for page in phase.pages), seconds)

    def finish(self) -> None:
        self._end_phase()
        self.visitors.close()
        self._shop.stop()
        self._audit()
        services = LOKI + "label/service_name/values"
        self._record.second_users_services = self._second_user.get(services)["data"]
        self._record.strangers_status = Client(self.installation.url).send("GET", services).status

    def _audit(self) -> None:
        zones = (self._scenario.host_zone, self._scenario.django_zone)
        written = self._shape.written_entries(*zones)
        for phase in self._record.phases.values():
            incident = phase.incident
            if incident and not any(incident.is_named_in(entry.text) for entry in written):
                raise ServerError(f"no entry of the shop has the cause of {incident.name}")

        def is_delivered() -> bool:
            self.host.sleep(5)
            self._record.audit = self._shape.compare_with_stored(written)
            return not self._record.audit.missing

        self._wait(is_delivered, DELIVERY_SECONDS_MAX)

    def _begin(self, name: str, incident: Incident | None = None) -> Phase:
        self._end_phase()
        self._record.note(name)
        self._record.phases[name] = Phase(self._recipient, incident)
        return self._record.phases[name]

    def _end_phase(self) -> None:
        for phase in self._record.phases.values():
            phase.end = min(phase.end, time.time())

    def _wait(self, condition: Callable[[], object], seconds: float = PATIENCE) -> bool:
        deadline = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > deadline:
                return False
            self.host.sleep(1)
        return True

    def _keep_logs(self) -> None:
        directory = work_directory(f"drill/{self._scenario.name}")
        shutil.copytree(self.host.logs, directory / "log")
        shutil.copytree(self.host.output, directory / "output")
        if (store := self.host.root / "var/lib/sigyn").exists():
            self.host.stop("sigyn")
            shutil.copytree(store, directory / "data")
