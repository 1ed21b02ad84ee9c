"""A catalog is missing, old or corrupt, or a node is lost."""
import sqlite3

from accidents.deployment import Layout
from accidents.ledger import Batch

from .case import Case, expect, scenario

REBUILD = "sigyn catalog rebuild"
SQLITE = "catalog.sqlite"


def erase_a_segment(case: Case) -> tuple[Batch, str, bytes]:
    """Returns the erased batch, and the name and content of its former object."""
    case.node.start()
    case.push(2, flush=True)
    batch = case.push(1, flush=True)
    name = case.object_of(batch)
    content = case.deployment.segment_store.read(name)[name]
    case.workload.request_erasure(case.node, batch, all_days=False)
    case.workload.finish_erasures()
    case.node.stop()
    return batch, name, content


@scenario(Layout.LOCAL, Layout.BUCKET)
def single_catalog_missing_old_or_corrupt(case: Case) -> None:
    disk = case.deployment.disk
    case.fill()
    old = disk.read(SQLITE)
    case.node.start()
    case.push(4)
    case.node.stop()
    for files in (old, {}, {SQLITE: b"not a database" * 1000}):
        disk.replace(SQLITE, files)
        case.follow(case.command("check", "--deep", status=1), REBUILD)
        case.command("check", "--deep")
    case.follow(case.command("catalog", "show", status=1), "sigyn inspect catalog")


@scenario(Layout.LOCAL)
def catalog_of_another_version(case: Case) -> None:
    def set_version(version: int) -> None:
        connection = sqlite3.connect(case.node.data / SQLITE)
        connection.execute(f"PRAGMA user_version={version}")
        connection.close()

    case.fill(kill=True)
    set_version(1000)
    case.refusal("use a newer sigyn")
    case.command("catalog", "rebuild", status=1)
    set_version(1)
    case.follow(case.refusal(), REBUILD)


@scenario(Layout.LOCAL)
def catalog_of_another_store(case: Case) -> None:
    case.fill()
    other = case.deployment.create_node("other")
    other.start()
    case.give_up(*case.workload.push(other, "other", [1]))
    other.stop()
    case.deployment.disk.replace(SQLITE, {SQLITE: (other.data / SQLITE).read_bytes()})
    case.follow(case.refusal("than its directory"), REBUILD)


@scenario(Layout.DYNAMODB)
def shared_catalog_old_emptied_or_lost(case: Case) -> None:
    table = case.deployment.table
    case.fill()
    old = dict(table)
    case.node.start()
    case.push(4, flush=True)
    case.push(5)
    case.node.stop(kill=True)
    for items in (old, {}):
        table.clear()
        table.update(items)
        case.follow(case.refusal(), REBUILD)
    name = max(case.deployment.prefix.read("catalog/checkpoints/"))
    case.deployment.prefix.flip(name, 20, 0)
    case.follow(case.refusal("is corrupt"), REBUILD)
    table.clear()
    case.deployment.configure(Layout.DYNAMODB, table="new")
    case.follow(case.refusal("belongs to a cluster"), REBUILD + " --take-over")


@scenario(Layout.S3)
def single_node_takes_a_killed_cluster(case: Case) -> None:
    case.fill(kill=True)
    with case.configured({"catalog.store": None}):
        message = case.command("catalog", "rebuild", "--take-over", status=1)
    case.command("catalog", "rebuild")
    case.node.start()
    case.await_failover()
    case.node.stop()
    case.follow(message, "sigyn catalog export")
    case.deployment.configure(Layout.BUCKET)


@scenario(Layout.S3)
def wal_that_the_catalog_does_not_know(case: Case) -> None:
    prefix = case.deployment.prefix
    erase_a_segment(case)
    case.node.start()
    case.push(3)
    case.push(4)
    case.node.stop(kill=True)
    wal = prefix.read("wal/")
    prefix.replace("wal/", {})
    # The rebuild skips node numbers. Under one of them, the WAL looks like that of an earlier release's node.
    case.command("catalog", "rebuild")
    prefix.replace("wal/", {"wal/00000050/" + name.rpartition("/")[2]: content for name, content in wal.items()})
    report = case.follow(case.command("doctor"), REBUILD)
    case.follow_flag(report, "--include-erased", "catalog", "rebuild", "--include-erased")


@scenario(Layout.LOCAL)
def segment_that_may_hold_erased_lines(case: Case) -> None:
    batch, name, content = erase_a_segment(case)
    case.deployment.disk.write(name, content)
    case.node.start()
    message = case.follow(case.query_problem("erased lines"), "sigyn doctor")
    case.follow(message, "sigyn catalog drop")
    case.workload.verify()
    case.workload.wait(case.workload.erased_copies)
    case.node.stop()
    case.deployment.disk.write(name, content)
    case.give_up(batch)
    report = case.follow_flag(case.command("catalog", "rebuild"), "--include-erased", "catalog", "rebuild", "--include-erased")
    expect("of which 1" in report, report)


@scenario(Layout.S3)
def node_with_its_wal_on_a_lost_disk(case: Case) -> None:
    case.deployment.settings["wal.ack"] = "disk"
    for asks_a_peer in (True, False):
        lost = case.deployment.create_node(f"lost-{asks_a_peer}")
        lost.start()
        case.workload.push(lost, "alpha", [1])
        case.workload.flush(lost)
        case.give_up(*case.workload.push(lost, "alpha", [2]))
        lost.stop(kill=True)
        if asks_a_peer:
            case.node.start()
            case.follow(case.query_problem("does not respond"), "sigyn catalog forget")
            case.workload.verify()
            for path in ("/ring", "/memberlist"):
                expect("node 2" in case.follow(case.node.request("GET", path).text, "sigyn catalog show"), "the node is not listed")
            case.node.stop()
        else:
            case.follow(case.command("catalog", "rebuild"), "sigyn catalog forget")
    case.follow(case.command("catalog", "forget", "9999", status=1), "sigyn catalog show")
