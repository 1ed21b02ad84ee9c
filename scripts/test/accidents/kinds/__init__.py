"""The accidents. Each function takes a running store, causes the accident, follows the runbook and leaves the store running."""
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from random import Random

from ..deployment import Layout
from ..round import Round
from . import backup, catalog, damage, identity, retention, schedule, storage

ALL = tuple(Layout)
SINGLE, CLUSTER = (Layout.LOCAL, Layout.BUCKET), (Layout.S3, Layout.DYNAMODB)
IN_BUCKET = (Layout.BUCKET, *CLUSTER)


@dataclass(frozen=True)
class Kind:
    name: str
    run: Callable[[Round, Random], None]
    group: str
    layouts: tuple[Layout, ...] = ALL
    overlaps: tuple[str, ...] = ()  # the groups that may happen before this accident is repaired
    safeguards: tuple[str, ...] = ()  # those whose absence it is likely to reveal


_RETENTION_OVERLAPS = ("catalog", "stray", "segment", "wal", "backup", "deletes")

KINDS = (
    Kind("catalog restored", catalog.restored, "catalog", safeguards=("rollbackDetection",)),
    Kind("catalog restored under running nodes", partial(catalog.restored, while_running=True), "catalog", CLUSTER),
    Kind("catalog emptied", catalog.emptied, "catalog", safeguards=("walRecovery",)),
    Kind("catalog removed", catalog.removed, "catalog", safeguards=("adoption", "walRecovery")),
    Kind("flipped bit in a catalog record", catalog.corrupt_record, "catalog", safeguards=("checksums",)),
    Kind("flipped bit anywhere in the catalog", catalog.corrupt_anywhere, "catalog"),
    Kind("flipped bit in a checkpoint", catalog.corrupt_checkpoint, "catalog", CLUSTER),
    Kind("stray node", identity.stray_node, "stray", IN_BUCKET, safeguards=("storeIdentity",)),
    Kind("owner lost", identity.owner_lost, "owner", IN_BUCKET),
    Kind("retention too short", retention.too_short, "retention", overlaps=_RETENTION_OVERLAPS, safeguards=("retentionGrace",)),
    Kind("size limit without a unit", retention.size_without_unit, "retention", overlaps=_RETENTION_OVERLAPS),
    Kind("empty overrides file", retention.empty_overrides, "retention", overlaps=_RETENTION_OVERLAPS),
    Kind("retention shortened on purpose", retention.confirmed, "confirmation"),
    Kind("clock jump", retention.clock_jump, "clock", overlaps=("catalog", "stray", "wal"), safeguards=("clockJump",)),
    Kind("flipped bit in a segment", partial(damage.segment, is_lost=False, remedy="catalog drop OBJECT"), "segment",
         overlaps=("stray",), safeguards=("damageIsolation",)),
    Kind("segment lost", partial(damage.segment, is_lost=True, remedy="catalog drop --damaged"), "segment", overlaps=("stray",)),
    Kind("segment damaged after a backup", damage.segment_with_backup, "segment", overlaps=("stray",)),
    Kind("flipped bit in the WAL", partial(damage.wal, is_lost=False), "wal", safeguards=("gapReporting",)),
    Kind("WAL object lost", partial(damage.wal, is_lost=True), "wal", safeguards=("gapReporting",)),
    Kind("no conditional writes", storage.no_conditional_writes, "conditions", IN_BUCKET, safeguards=("conditionProbe",)),
    Kind("full disk", storage.full_disk, "disk", SINGLE, safeguards=("spaceReserve",)),
    Kind("failing deletions", storage.failing_deletions, "deletes", overlaps=("catalog", "stray"), safeguards=("erasureBeforeProcessed",)),
    Kind("store lost, backup in a directory", partial(backup.store_lost, in_bucket=False), "backup", safeguards=("backupLineage",)),
    Kind("store lost, backup in a bucket", partial(backup.store_lost, in_bucket=True), "backup", safeguards=("backupLineage",)),
    Kind("flipped bit in a backup", backup.corrupt, "backup", safeguards=("backupVerification",)),
    Kind("flipped bit in a flush after an erasure", catalog.corrupt_flush_after_erasure, "catalog", CLUSTER),
    Kind("backup by hand after a mistake", schedule.backup_by_hand, "schedule"),
    Kind("full backup disk", schedule.full_disk, "schedule"),
    Kind("scratch copy beside the original", schedule.scratch_copy, "schedule"),
)
