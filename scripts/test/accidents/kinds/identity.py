"""A prefix is used by a node that does not own it."""
from random import Random

from ..deployment import Layout
from ..ledger import State
from ..round import Round
from .catalog import drop_deleted_segments

# The values of `catalog.store` that do not belong to a layout's prefix. On a single node's, the data directory is the stranger.
WRONG_CATALOGS = {
    Layout.BUCKET: (None, None, "s3", "dynamodb://other/main"),
    Layout.S3: (None, "dynamodb://other/main"),
    Layout.DYNAMODB: (None, "s3", "dynamodb://other/main", "dynamodb://sigyn/other"),
}


def stray_node(round: Round, chance: Random) -> None:
    deployment = round.deployment
    stray = deployment.create_node(f"stray{len(round.steps)}")
    stray.settings["catalog.store"] = chance.choice(WRONG_CATALOGS[deployment.layout])
    is_alone = chance.random() < 0.3
    round.push(chance)
    if is_alone:
        round.stop(kill=chance.random() < 0.5)
    round.note(f"start a stray node with catalog.store: {stray.settings['catalog.store']}")
    if stray.try_start():
        round.expect(False, "the stray node has started")
        round.push(chance, stray, once=True)
        for tenant in round.ledger.tenants():
            round.workload.query(stray, tenant)
        stray.stop()
    round.expect(not (changes := deployment.aws.changes_by(stray.name)), f"the stray node has changed {changes}")
    round.expect(round.attempt("doctor", node=stray).status == 1, "doctor finds nothing wrong with the stray node")
    round.start()


def owner_lost(round: Round, chance: Random) -> None:
    """A single node's disk, or a cluster's catalog, is gone, and a new one takes the prefix over."""
    deployment = round.deployment
    round.flush()
    flushed = {batch.name for batch in round.ledger.batches(State.DUE)}
    round.push(chance)
    round.stop(kill=True)
    if deployment.layout.is_cluster:
        round.note("lose the catalog, and configure a new table")
        deployment.table.clear()
        if deployment.layout is Layout.S3:
            deployment.prefix.replace("catalog/", {})
        deployment.configure(Layout.DYNAMODB, table=f"table{len(round.steps)}")
    else:
        round.note("replace the disk")
        round.nodes[0].replace_disk()
        round.give_up({batch.name for batch in round.ledger.batches(State.DUE)} - flushed)
    round.expect(deployment.try_start() == round.nodes, "a node has started on the prefix of another owner")
    round.workload.observe()
    round.stop()
    round.run("catalog rebuild --take-over")
    round.start()
    drop_deleted_segments(round)
