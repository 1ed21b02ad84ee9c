"""No line is lost through operator mistakes and damage, if docs/how-to/recovery.md is followed.

ROUNDS rounds count up from SEED; by default there is one for each kind of accident.
These are short rounds, unless ROUNDS or SIGYN_TEST_ALL_SEEDS is set.
CATALOG limits them to sqlite, s3 or dynamodb.
"""

import os

import pytest

import parameters

from .plan import Plan, kinds_for
from .playing import play
from .runbook import Runbook

CATALOG = os.environ.get("CATALOG", "")
KIND_COUNT = len(kinds_for(CATALOG))
FIRST_SEED = parameters.seed(800)
ROUNDS = parameters.size("ROUNDS", KIND_COUNT)
IS_SHORT = not parameters.is_set("ROUNDS") and not parameters.HAS_ALL_SEEDS


@pytest.mark.programs("sigyn")
@pytest.mark.parametrize("seed", range(FIRST_SEED, FIRST_SEED + ROUNDS))
def test_the_runbook_recovers_every_line(program, gather, seed):
    if IS_SHORT:
        print(f"repeat: SEED={seed} CATALOG={CATALOG} pytest scripts/test/accidents -k {seed}")
    else:
        print(f"repeat: make accidents ROUNDS=1 SEED={seed} CATALOG={CATALOG}")
    round = play(program, Plan(seed, CATALOG, IS_SHORT), "accidents")
    used = gather(round.runbook.used, cases=ROUNDS)
    if used is not None and ROUNDS >= KIND_COUNT:
        unused = set(Runbook().commands) - set(used)
        assert not unused, f"no round has run these commands of the runbook: {unused}"
