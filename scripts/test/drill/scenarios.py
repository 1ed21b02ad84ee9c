"""The scenarios run at the same time, each on its own host, so no outage disturbs another."""

import os
from functools import partial

from drill import load_balancer
from drill.ecs_task import EcsTask
from drill.incidents import BUGS, OUTAGES, Outage
from drill.log_files import LogFiles
from drill.run import Run, Scenario
from drill.stack import StackInstallation

SHAPES = {"debian": LogFiles, "ecs": EcsTask}
SHAPE_NAME = os.environ.get("SHAPE") or "debian"
if SHAPE_NAME not in SHAPES:
    raise ValueError(f'invalid SHAPE "{SHAPE_NAME}": expected {" or ".join(SHAPES)}')
SHAPE = SHAPES[SHAPE_NAME]

# Includes an evaluation of the recommended rule that pages.
PAGE_INTERVAL_SECONDS = 35


def short(run: Run) -> None:
    run.live_a_day()
    run.host.sleep(PAGE_INTERVAL_SECONDS)
    run.suffer(OUTAGES[0], seconds_to_repair=0)
    # For the audit, which then has each kind of stack trace.
    for bug in BUGS:
        bug.trigger(run.visitors)


def quiet(run: Run) -> None:
    """Lasts until the nightly job has been silent for over ten minutes."""
    for _ in range(3):
        run.live_a_day()
    run.visitors.per_second = 0.5
    run.host.sleep(11 * 60)
    run.settle()


def bugs(run: Run) -> None:
    """The bugs share a host, because a known error must not hide a new one."""
    run.live_a_day()
    run.settle()
    for bug in BUGS:
        run.meet(bug)


def one_outage(outage: Outage, run: Run) -> None:
    run.live_a_day()
    run.settle()
    phase = run.suffer(outage, seconds_to_repair=PAGE_INTERVAL_SECONDS)
    run.await_closing(phase)


def on_the_stack(run: Run) -> None:
    """The outage is long enough for the load balancer's rule, whose lines arrive late."""
    run.installation.account.log_requests(run.visitors)
    run.live_a_day()
    run.settle()
    phase = run.suffer(OUTAGES[0], seconds_to_repair=180)
    run.await_late_alert(phase, "LoadBalancerErrors", load_balancer.DELIVERY_SECONDS)
    run.await_closing(phase, load_balancer.DELIVERY_SECONDS)


# The short scenarios have both shapes, whichever the others have.
SHORT = [Scenario(f"short_{name}", short, shape=shape) for name, shape in SHAPES.items()]
QUIET = Scenario("quiet", quiet, host_zone="Europe/Berlin", django_zone="Asia/Kolkata", shape=SHAPE)
WITH_BUGS = Scenario("bugs", bugs, shape=SHAPE)
WITH_OUTAGE = {
    outage: Scenario(outage.name, partial(one_outage, outage), shape=SHAPE) for outage in OUTAGES
}
ON_STACK = Scenario("one_node_stack", on_the_stack, installation=StackInstallation, shape=SHAPE)
SCENARIOS = (*SHORT, QUIET, WITH_BUGS, ON_STACK, *WITH_OUTAGE.values())
