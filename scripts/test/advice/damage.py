"""A segment or the WAL is damaged, or retention holds lines back."""
from accidents.deployment import Layout
from accidents.objects import RECORD_HEADER_BYTES

from .case import Case, expect, scenario

DROP = "sigyn catalog drop"


@scenario(Layout.LOCAL)
def corrupt_segment(case: Case) -> None:
    repaired, lost, _ = case.fill()
    case.follow(case.command("doctor"), "sigyn check --deep")
    case.follow(case.command("catalog", "drop", "42", status=1), "sigyn check --deep")
    case.command("backup", case.backups)
    case.corrupt(repaired)
    case.node.start()
    case.follow(case.query_problem("--repair"), "sigyn restore")
    case.workload.verify()
    case.node.stop()
    case.corrupt(lost)
    case.node.start()
    case.give_up(lost)
    case.follow(case.query_problem("--repair"), DROP)


@scenario(Layout.BUCKET, Layout.S3)
def missing_and_unknown_objects(case: Case) -> None:
    first, second, _ = case.fill()
    store = case.deployment.prefix
    case.give_up(first, second)
    store.remove(case.object_of(first))
    case.follow(case.command("doctor", status=1), DROP)
    store.remove(case.object_of(second))
    case.node.start()
    case.follow(case.logged("segments are missing"), DROP)
    case.node.stop()
    store.write("segments/0000000000000900.seg", b"not a segment" * 100)
    case.node.start()
    case.follow(case.logged("unknown objects are corrupt"), DROP)


@scenario(Layout.LOCAL)
def reused_name(case: Case) -> None:
    """An earlier release has given a segment's name to another, and the catalog from before is put back."""
    replaced, _, _ = case.fill()
    case.command("backup", case.backups)
    disk = case.deployment.disk
    catalog = disk.read("catalog.sqlite")
    case.node.start()
    newer = case.push(4, flush=True)
    case.node.stop()
    name, newer_name = case.object_of(replaced), case.object_of(newer)
    content = disk.read(newer_name)[newer_name]
    disk.remove(name)
    disk.remove(newer_name)
    disk.write(name, content)
    disk.replace("catalog.sqlite", catalog)
    case.give_up(replaced)
    case.follow(case.command("restore", case.backups, "--repair", status=1), DROP)


@scenario(Layout.LOCAL, Layout.S3)
def corrupt_wal(case: Case) -> None:
    case.node.start()
    lost, _ = case.push(), case.push()
    case.node.stop(kill=True)
    record = next(part for part in case.deployment.wal_store.wal_records() if lost.name in part.batches)
    case.deployment.wal_store.flip(record.name, record.span.start + RECORD_HEADER_BYTES + 8, 0)
    case.give_up(lost)
    case.node.start()
    case.follow(case.query_problem(DROP), DROP)


@scenario(Layout.LOCAL)
def shortened_retention(case: Case) -> None:
    case.deployment.settings["retention.period"] = "30d"
    case.node.start()
    expiring = [case.push(20, flush=True), case.push(10, flush=True)]
    case.push(1)
    for batch, period in zip(expiring, ("15d", "5d")):
        case.node.stop()
        case.deployment.settings["retention.period"] = period
        case.node.start()
        case.follow(case.query_problem("hidden by"), "sigyn retention status")
        message = case.logged("sigyn retention confirm") if batch is expiring[0] else case.command("doctor")
        expect(case.object_of(batch), "the segment is deleted before the confirmation")
        case.give_up(batch)
        case.follow(message, "sigyn retention confirm")
        case.workload.verify()
