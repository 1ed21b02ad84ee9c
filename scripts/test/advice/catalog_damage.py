"""Each kind of damage to a catalog whose error recommends a rebuild."""
import sqlite3
from collections.abc import Callable
from contextlib import closing

from accidents.deployment import Layout

from .case import Case, scenario
from .catalogs import REBUILD, SQLITE

POINTER = "catalog/pointer.json"
ENTRIES = "catalog/journal/"
CHECKPOINTS = "catalog/checkpoints/"


def rebuild_after(case: Case, reason: str, damage: Callable[[], None]) -> None:
    """Damages the catalog of a killed node with flushed and unflushed lines, follows the advice, and reads all lines."""
    case.node.start()
    case.push(1, flush=True)
    case.push(2, flush=True)
    case.push(3)
    case.node.stop(kill=True)
    damage()
    case.follow(case.refusal(reason), REBUILD)
    case.node.start()
    case.workload.verify()
    case.node.stop()


@scenario(Layout.S3)
def damaged_catalog_in_the_bucket(case: Case) -> None:
    prefix = case.deployment.prefix

    def entry(index: int) -> str:
        return sorted(prefix.read(ENTRIES))[index]

    def empty_pointer_without_checkpoints() -> None:
        prefix.write(POINTER, b"")
        prefix.replace(CHECKPOINTS, {})

    def lose_large_entry() -> None:
        prefix.write(entry(-1), b'{"v":2,"in":"catalog/large/lost.json"}')

    def repeat_entry() -> None:
        previous = entry(-2)
        prefix.write(entry(-1), prefix.read(previous)[previous])

    rebuild_after(case, "pointer.json is corrupt", lambda: prefix.write(POINTER, b"{"))
    rebuild_after(case, "there is no checkpoint", empty_pointer_without_checkpoints)
    rebuild_after(case, "old or incomplete", lambda: prefix.replace(CHECKPOINTS, {}))
    rebuild_after(case, "of the shared catalog is corrupt", lambda: prefix.flip(entry(-1), 20, 0))
    rebuild_after(case, "the shared catalog ends at entry", lambda: prefix.remove(entry(-2)))
    rebuild_after(case, "which the shared catalog needs", lose_large_entry)
    rebuild_after(case, "inconsistent with earlier ones", repeat_entry)


@scenario(Layout.DYNAMODB)
def corrupt_pointer_in_the_table(case: Case) -> None:
    def corrupt() -> None:
        pointer = next(item for (_, key), item in case.deployment.table.items() if key == "pointer")
        pointer["change"] = {"S": "{"}

    rebuild_after(case, "is corrupt", corrupt)


@scenario(Layout.DYNAMODB)
def table_restored_under_a_running_node(case: Case) -> None:
    table = case.deployment.table
    case.node.start()
    case.push(1, flush=True)
    with case.aws.lock:
        old = dict(table)
    case.push(2, flush=True)
    case.push(3)
    with case.aws.lock:
        table.clear()
        table.update(old)
    message = case.logged(REBUILD)
    case.node.stop(kill=True)
    case.follow(message, REBUILD)


@scenario(Layout.LOCAL)
def changed_row_of_a_local_catalog(case: Case) -> None:
    def change_row() -> None:
        with closing(sqlite3.connect(case.node.data / SQLITE)) as connection, connection:
            connection.execute("UPDATE segments SET last_time = last_time + 1")

    case.fill(kill=True)
    change_row()
    case.follow(case.command("check", "--deep", status=1), REBUILD)
