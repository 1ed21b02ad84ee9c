"""A tail on one node, checked against the model."""
import functools
import random
import time
from collections.abc import Sequence

from client import SECOND
from node import Node
from server_process import wait_for
from tail_client import Tail

from .clients import SELECTOR
from .load import Step
from .model import NEVER, Model

LINES_MAY_BE_MISSING = 1013
# Each tail is replaced after this time, which also exercises opening and closing.
LIFETIME_SECONDS = 40
# A node that was declared dead during a pause restarts within this time after it.
FENCING_SECONDS = 15


def steps(nodes: Sequence[Node], model: Model) -> list[Step]:
    return [(functools.partial(follow, node, model), 0.2) for node in nodes]


def check_delivery(node: Node, model: Model, tail: Tail, opened: int) -> None:
    """Waits until the tail has what is due by now, or ends."""
    lines = model.between(opened, NEVER)
    due = {line.text for line in lines if line.acknowledged != NEVER and line.delete_sent == NEVER}
    if not wait_for(lambda: tail.ended.is_set() or len(due - tail.lines().keys()) <= tail.dropped):
        model.fault(f"the tail on {node.name} stays open, and lacks {len(due - tail.lines().keys())} lines")
    received = tail.lines()
    # An attempt that got no response may have been stored, and a tail shows each stored copy.
    if doubled := [line.text for line in lines if received[line.text] > line.attempts]:
        model.fault(f"the tail on {node.name} doubled {len(doubled)} lines, such as {doubled[0]}")
    model.count("tail checks")


def times_declared_dead(node: Node) -> int:
    """On an overloaded machine, this also happens to a node that the test has not disturbed."""
    return node.log.read_text(errors="replace").count("error this node was declared dead")


def follow(node: Node, model: Model, _: random.Random) -> None:
    """Opens a tail. It must deliver or count every line that is pushed meanwhile, or end with a reason or with its node."""
    deaths = times_declared_dead(node)
    try:
        tail = Tail(node.port, {"query": SELECTOR, "start": str(time.time_ns() + 3600 * SECOND)})
    except OSError:
        return
    opened = time.time_ns()
    while not tail.ended.is_set() and not model.faults and time.time_ns() < opened + LIFETIME_SECONDS * SECOND:
        tail.ended.wait(1)
        check_delivery(node, model, tail, opened)
    if tail.close_frame:
        model.count("tails closed with a reason")
        if tail.close_frame[0] != LINES_MAY_BE_MISSING or not tail.close_frame[1]:
            model.fault(f"the tail on {node.name} was closed with {tail.close_frame}")
    elif tail.ended.is_set():
        model.count("tails broken by a restart")
        was_disturbed = model.had_outage(node.name, since=opened - FENCING_SECONDS * SECOND)
        if not was_disturbed and times_declared_dead(node) == deaths:
            model.fault(f"the tail on {node.name} ended without a reason, although that node did not restart")
    else:
        model.count("tails complete")
    model.count("tail lines dropped", tail.dropped)
    tail.close()
