"""Retention was set too short, or the clock jumped."""
from random import Random

from ..ledger import DAY, SECOND, State
from ..member import Member
from ..round import AGES, Round

HELD_BYTES = "sigyn_retention_held_bytes"


def _store_oldest_lines(round: Round, chance: Random) -> None:
    for tenant, ages in AGES.items():
        round.push_to(chance.choice(round.nodes), tenant, [max(ages)])
    round.flush()


def _await_held(round: Round) -> None:
    def problem() -> str | None:
        round.workload.observe()
        return None if round.total(HELD_BYTES) > 0 else f"{HELD_BYTES} is 0"
    round.note("wait until retention holds segments back")
    round.workload.wait(problem)


def _endure(round: Round, chance: Random, is_held: bool, can_erase: bool = True) -> None:
    """Works on while the mistake lasts."""
    with round.ongoing(is_degraded=True, can_erase=can_erase):
        if is_held:
            _await_held(round)
            report = round.attempt("doctor")
            round.expect("sigyn retention" in report.text, f"doctor does not report the held segments: {report}")
        round.await_maintenance(4)
        round.work(chance, chance.randint(0, 3))
        round.meanwhile()
        round.run("retention status")


def _some_nodes(round: Round, chance: Random) -> list[Member]:
    """Returns all nodes, or the first few, as in an unfinished rollout."""
    return round.nodes[:chance.randint(1, len(round.nodes))] if chance.random() < 0.4 else round.nodes


def _misconfigure(round: Round, chance: Random, key: str, value: object) -> None:
    _store_oldest_lines(round, chance)
    nodes = _some_nodes(round, chance)
    for node in nodes:
        round.note(f"set {key}: {value}")
        node.settings[key] = value
        round.restart(node, kill=chance.random() < 0.3)
    _endure(round, chance, is_held=nodes == round.nodes)
    for node in nodes:
        round.note(f"correct {key}")
        del node.settings[key]
        round.restart(node, kill=chance.random() < 0.3)


def too_short(round: Round, chance: Random) -> None:
    _misconfigure(round, chance, "retention.period", chance.choice(("3d", "24h")))


def size_without_unit(round: Round, chance: Random) -> None:
    _misconfigure(round, chance, "retention.size_max", 100)


def empty_overrides(round: Round, chance: Random) -> None:
    _store_oldest_lines(round, chance)
    content = chance.choice(("", "overrides:\n", "overrides: {}\n"))
    round.note(f"replace the overrides file with {content!r}")
    round.overrides_file.write_text(content)
    if chance.random() < 0.5:
        round.stop()
        round.start()
    else:
        round.await_maintenance(6)
    # A running node may keep its overrides if the file looks truncated.
    _endure(round, chance, is_held="{}" in content)
    round.note("correct the overrides file")
    round.set_overrides()


def confirmed(round: Round, chance: Random) -> None:
    """Confirmation deletes what the new period has expired, and nothing else."""
    tenant = f"shortened{len(round.steps)}"
    # Flushed alone, so that it shares no object with lines that stay.
    round.flush()
    expiring = round.push_to(chance.choice(round.nodes), tenant, [20])
    round.flush()
    round.push_to(chance.choice(round.nodes), tenant, [1])
    round.note(f"shorten the retention period of {tenant} to 10 days")
    round.set_overrides(**{tenant: "10d"})
    round.stop()
    round.start()
    _await_held(round)
    round.run("retention status")
    round.ledger.mark(expiring, State.OPTIONAL)
    round.run("retention confirm")
    round.workload.wait(lambda: [f"{part.name} does not expire" for part in round.deployment.parts() if expiring[0].name in part.batches])
    round.set_overrides()


def clock_jump(round: Round, chance: Random) -> None:
    _store_oldest_lines(round, chance)
    round.finish_erasures()
    nodes, days = _some_nodes(round, chance), chance.choice((400, 400, 28, -1))
    is_at_boot = chance.random() < 0.4
    round.clocks_agree = nodes == round.nodes
    for node in nodes:
        round.note(f"move the clock of {node.name} by {days} days")
        node.shim.shift_clock(days * DAY // SECOND)
        if is_at_boot:
            round.restart(node, kill=True)
    # The cancel period of a delete request would be measured by two clocks.
    _endure(round, chance, is_held=days > 0 and nodes == round.nodes, can_erase=False)
    round.note("correct the clocks")
    for node in nodes:
        node.shim.shift_clock(0)
    round.clocks_agree = True
