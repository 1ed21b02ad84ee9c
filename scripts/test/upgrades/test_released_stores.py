"""Opens stores that a released program has written, and checks that nothing in them is lost.

To write those of a release:  SIGYN_BINARIES=ITS_PROGRAMS RELEASE=0.9.0 pytest -m write_fixtures

A directory is named after its release. An archive holds `node1/` (a data directory), `bucket/`, `tables.json` or `backup/`.
Each data directory is also checked after `sigyn move` has made it a cluster.
"""
import contextlib
import gzip
import io
import json
import os
import subprocess
import tarfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

import pytest

from accidents.deployment import Deployment, Layout
from accidents.failure import DataFailure, Failure
from accidents.ledger import SECOND, Batch, State
from accidents.member import Program
from accidents.objects import Directory
from accidents.workload import DELETE, RULES, Erasure, Workload
from fake_aws import item_key
from node import work_directory
from server_process import ROOT
from upgrades import checksummed, errors, logship, redactions, retention, sharing, state
from upgrades.streams import Caller

ARCHIVES = Path(ROOT, "Tests/Programs/EndToEndTests/Fixtures")
RELEASES = ("0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0")
FIXTURES = {
    "data-directory": Layout.LOCAL, "single-node-bucket": Layout.BUCKET, "catalog-in-bucket": Layout.S3,
    "catalog-in-table": Layout.DYNAMODB, "backup": Layout.LOCAL,
}
TODAY = 1_767_225_600 * SECOND  # 2026-01-01
# The tenant and the age in days of each batch. Each group but the last is flushed: the first three merge, the fourth shares an object.
GROUPS = [[("alpha", 1)], [("alpha", 1)], [("alpha", 1)], [("alpha", 5), ("beta", 2)], [("beta", 9)], [("alpha", 1), ("beta", 1)]]
HIDDEN = 1  # the index of the batch that the pending delete request names
RULE_THRESHOLD = 4711
SETTINGS = {"deletes.cancel_period": "36500d", "s3.cache_size": 0}

# This release has none of what state.py and logship.py write.
EARLY_RELEASE = "0.2.0"
LOGSHIP = "logship"
# A backup names the machine that has written it, and an archive must not.
BACKUP_WRITER = {"machine": "fixture/0", "directory": "/fixture/node1"}


class Job(NamedTuple):
    archive: Path
    layout: Layout
    moves: bool = False

    @property
    def name(self) -> str:
        return f"{self.archive.parent.name}/{self.archive.name.removesuffix('.tar.gz')}{'-moved' if self.moves else ''}"

    @property
    def is_early(self) -> bool:
        return self.archive.parent.name == EARLY_RELEASE

    @property
    def has_sharing(self) -> bool:
        return self.archive.parent.name not in (EARLY_RELEASE, "0.3.0")

    @property
    def has_rewrites(self) -> bool:
        return self.has_sharing and self.archive.parent.name not in ("0.4.0", "0.5.0")

    @property
    def is_core(self) -> bool:
        """Rewrites take long in a cluster, so `make test` has only one such store."""
        is_slow = self.has_rewrites and (self.moves or self.layout.is_cluster)
        return not is_slow or self.name == f"{RELEASES[-1]}/catalog-in-table"


def erasure_of(batch: Batch) -> Erasure:
    return Erasure(batch, batch.time // SECOND, batch.time // SECOND + 1, set())


def restart(caller: Caller, cancel_period: object) -> None:
    caller.node.stop()
    caller.node.settings["deletes.cancel_period"] = cancel_period
    caller.node.start()


def write_rewrites(caller: Caller) -> None:
    restart(caller, cancel_period="0s")
    redactions.write_processed(caller)
    errors.write(caller)
    restart(caller, SETTINGS["deletes.cancel_period"])
    redactions.write_pending(caller)
    retention.write(caller)
    if not caller.workload.deployment.segment_store.read("ids/cancelled_"):
        raise Failure("the store lacks the record of a cancelled delete request")


def check_rewrites(caller: Caller, is_restart: bool) -> None:
    if not is_restart:
        redactions.check_processed(caller, has_late=False)
    redactions.check_pending(caller)
    retention.check(caller, has_late=is_restart)
    errors.check(caller)


def finish_rewrites(caller: Caller) -> None:
    """Cancels or carries out what the release has left pending."""
    errors.check_return(caller)
    redactions.cancel_some(caller)
    restart(caller, cancel_period="0s")
    retention.check_enforcement(caller)
    redactions.check_carried_out(caller, has_late=False)
    redactions.check_processed(caller, has_late=True)
    caller.workload.verify()


def fill(workload: Workload, job: Job) -> None:
    deployment, node = workload.deployment, workload.deployment.nodes[0]
    # The catalog keeps the address of the killed node, and a later test must not contact whoever has it then.
    node.settings["cluster.address"] = "127.0.0.1:0"
    node.start()
    if not job.is_early:
        state.write(workload)
    if job.has_sharing:
        sharing.write(workload)
    if job.has_rewrites:
        write_rewrites(Caller(workload))
    for group in GROUPS:
        if group is GROUPS[-1]:
            workload.wait(lambda: None if node.metric("sigyn_merges_total") else "nothing is merged")
            workload.request_erasure(node, workload.ledger.batches()[HIDDEN], all_days=False)
            workload.set_rule_group(node, "alpha", RULE_THRESHOLD)
        for tenant, age in group:
            workload.push(node, tenant, [age])
        if group is not GROUPS[-1]:
            workload.flush(node)
    if job.has_rewrites:
        redactions.write_unflushed(Caller(workload))
        retention.write_unflushed(Caller(workload))
    workload.observe()
    node.stop(kill=True)
    segments = deployment.segment_store.segments()
    if len({part.name for part in segments}) == len(segments) or not deployment.wal_store.wal_records():
        raise Failure("the store lacks a shared object or an unflushed WAL")


def write(workload: Workload, job: Job) -> None:
    deployment, node, archive = workload.deployment, workload.deployment.nodes[0], job.archive
    if archive.name.startswith(LOGSHIP):
        logship.write(workload)
        pack(deployment.directory, ["state/"], archive)
        return
    fill(workload, job)
    deployment.save_remote_state(deployment.directory)
    members = ["bucket/", "tables.json"] if deployment.layout.is_cluster else ["bucket/", "node1/"]
    if archive.name.startswith("backup"):
        members = ["backup/"]
        node.command("backup", str(deployment.directory / "backup"), status=0)
    pack(deployment.directory, members, archive)


def pack(directory: Path, members: list[str], archive: Path) -> None:
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as tar:
        for path in sorted(directory.rglob("*")):
            info = tarfile.TarInfo(str(path.relative_to(directory)) + "/" * path.is_dir())
            if info.name.startswith(tuple(members)):
                data = b"" if path.is_dir() else path.read_bytes()
                if path.name in ("manifest.json", "writer.json"):
                    data = checksummed.edited(data, BACKUP_WRITER)
                info.type, info.mode, info.size = (tarfile.DIRTYPE, 0o755, 0) if path.is_dir() else (tarfile.REGTYPE, 0o644, len(data))
                tar.addfile(info, io.BytesIO(data))
    if bytes(directory) in content.getvalue():
        raise Failure(f"the archive would contain the path {directory}")
    archive.parent.mkdir(parents=True, exist_ok=True)
    archive.write_bytes(gzip.compress(content.getvalue(), mtime=0))


def unpack(deployment: Deployment, archive: Path) -> None:
    directory = deployment.directory
    subprocess.run(["tar", "-xzmf", archive, "-C", directory], check=True)
    deployment.aws.objects.update(Directory(directory / "bucket").read())
    if (directory / "tables.json").exists():
        for name, items in json.loads((directory / "tables.json").read_text()).items():
            deployment.aws.table(name).update({item_key(item): item for item in items})
    if (directory / "backup").exists():
        deployment.nodes[0].command("restore", str(directory / "backup"), "--trust-backup", status=0)


def check(workload: Workload, job: Job) -> None:
    deployment, node, ledger = workload.deployment, workload.deployment.nodes[0], workload.ledger
    if job.has_rewrites:
        retention.configure(deployment)
    unpack(deployment, job.archive)
    if job.archive.name.startswith(LOGSHIP):
        logship.check(workload)
        return
    if job.has_rewrites and job.archive.name.startswith("backup"):
        retention.confirm_applied(Caller(workload))
    for layout in (Layout.BUCKET, Layout.DYNAMODB) if job.moves else ():
        deployment.configure(layout)
        node.command("move", status=0)
    batches = [ledger.create(tenant, workload.day_start(age)) for group in GROUPS for tenant, age in group]
    hidden = batches[HIDDEN]
    ledger.mark(batches, State.DUE)
    ledger.mark([hidden], State.ERASED)
    for is_restart in (False, True):
        node.command("check", "--deep", status=0)
        node.start()
        workload.verify()
        if not job.is_early:
            # After a restart, the summary comes from the disk cache.
            state.check(workload, has_summary=job.layout is not Layout.LOCAL and not is_restart)
        if job.has_sharing:
            sharing.check(workload)
        if job.has_rewrites:
            check_rewrites(Caller(workload), is_restart)
        if f"> {RULE_THRESHOLD}" not in workload.retry(node, "GET", RULES + "/volume", "alpha").text:
            raise DataFailure("the rule group has changed")
        requests = workload.delete_requests(node, erasure_of(hidden))
        if [request["status"] for request in requests] != ["received"]:
            raise DataFailure(f"expected one pending delete request, found {requests}")
        workload.flush(node)
        node.stop()
    # Cancelling the request shows that its lines were hidden, not lost.
    node.start()
    ledger.mark([hidden], State.DUE)
    workload.retry(node, "DELETE", DELETE, hidden.tenant, request_id=requests[0]["request_id"])
    workload.verify()
    if job.has_rewrites:
        finish_rewrites(Caller(workload))


def process(program: Program, job: Job, writes: bool) -> None:
    deployment = Deployment(program, work_directory(f"upgrade-fixtures/{job.name}"), job.layout, 1)
    deployment.settings.update(SETTINGS if job.is_early else SETTINGS | state.SETTINGS)
    if job.has_sharing:
        deployment.settings.update(sharing.SETTINGS)
    if not job.is_early:
        # Alert state, silences and logship's progress expire, so the check runs a few minutes after the writing.
        deployment.nodes[0].shim.shift_clock(TODAY // SECOND + 12 * 3600 + (0 if writes else 240) - int(time.time()))
    print(f"logs and data: {deployment.directory}")
    with contextlib.closing(deployment):
        (write if writes else check)(Workload(deployment, TODAY), job)


def jobs_of(directory: Path, writes: bool) -> list[Job]:
    jobs = [Job(directory / f"{name}.tar.gz", layout) for name, layout in FIXTURES.items()]
    if not writes:
        jobs.append(jobs[0]._replace(moves=True))
    if directory.name != EARLY_RELEASE:
        jobs.append(Job(directory / f"{LOGSHIP}.tar.gz", Layout.LOCAL))
    return jobs


CHECKS = [
    pytest.param(job, id=job.name, marks=pytest.mark.core if job.is_core else pytest.mark.slow)
    for release in RELEASES
    for job in jobs_of(ARCHIVES / release, writes=False)
]


@pytest.mark.parametrize("job", CHECKS)
def test_nothing_is_lost(program: Program, job: Job) -> None:
    process(program, job, writes=False)


@pytest.mark.core
@pytest.mark.parametrize("release", ["0.2.0", "0.7.0"])
def test_a_running_node_of_an_earlier_release_is_named(program: Program, release: str) -> None:
    directory = work_directory(f"upgrade-fixtures/{release}/running")
    with contextlib.closing(Deployment(program, directory, Layout.S3, 1)) as deployment:
        unpack(deployment, ARCHIVES / release / "catalog-in-bucket.tar.gz")
        node, prefix, before = deployment.nodes[0], deployment.prefix, deployment.prefix.read()
        heartbeat = max(prefix.read("catalog/nodes/"))
        with ThreadPoolExecutor() as pool:
            started = pool.submit(node.try_start)
            while not started.done():
                prefix.write(heartbeat, str(time.time_ns()).encode())
                time.sleep(0.05)
        assert not started.result()
        assert "is running: stop all nodes" in node.last_message()
        assert prefix.read() | {heartbeat: before[heartbeat]} == before


@pytest.mark.write_fixtures
def test_a_release_writes_complete_stores(program: Program) -> None:
    for job in jobs_of(ARCHIVES / os.environ["RELEASE"], writes=True):
        process(program, job, writes=True)
