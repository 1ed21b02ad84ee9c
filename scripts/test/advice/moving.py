"""A changed `storage.store` or `catalog.store`, and `sigyn move`."""
from accidents.deployment import Layout
from accidents.objects import Prefix, flipped
from accidents.workload import RULES
from fake_aws import Reply

from .case import Case, expect, scenario

OTHER = "s3://logs/other"
TAKE_OVER = ("catalog", "rebuild", "--take-over")


def expect_rejection(case: Case, reason: str, *commands: tuple[str, ...]) -> str:
    """The server and the commands must refuse without a change, and without recommending a take-over."""
    before = dict(case.aws.objects), case.deployment.disk.read("segments/"), case.deployment.disk.read("owner.json")
    message = case.refusal(reason)
    expect("--take-over" not in message, message)
    for command in commands:
        case.command(*command, status=1)
    expect(before == (case.aws.objects, case.deployment.disk.read("segments/"), case.deployment.disk.read("owner.json")), "a change")
    return message


def fill_other_store(case: Case) -> None:
    other = case.deployment.create_node("other")
    other.settings |= {"storage.store": OTHER, "catalog.store": None}
    other.start()
    case.give_up(*case.workload.push(other, "other", [1]))
    other.stop()


def move_despite_kills(case: Case, target: Layout) -> None:
    """Kills the move before and after each kind of write. After every other kill the previous configuration goes on, where it can."""
    deployment, source, steps = case.deployment, case.deployment.layout, []
    case.fill(kill=True)

    def is_new(step: str) -> bool:
        return step not in steps and not steps.append(step)

    deployment.configure(target)
    while case.interrupt(["move"], is_new):
        deployment.configure(source)
        if steps[-1].startswith("after") and case.node.try_start():
            case.workload.verify()
            case.workload.set_rule_group(case.node, "alpha", threshold := len(steps))
            case.push()
            case.node.stop(kill=True)
        deployment.configure(target)
    expect(len(steps) >= 6 and not deployment.disk.read("segments/"), steps)
    case.command("move")
    case.node.start()
    expect(f"> {threshold}" in case.node.request("GET", RULES + "/volume", "alpha").text, "the last rule change is lost")


@scenario(Layout.LOCAL)
def killed_move_to_a_table(case: Case) -> None:
    move_despite_kills(case, Layout.DYNAMODB)


@scenario(Layout.BUCKET)
def killed_move_to_a_catalog_in_the_bucket(case: Case) -> None:
    move_despite_kills(case, Layout.S3)


@scenario(Layout.LOCAL)
def disk_to_bucket_to_cluster(case: Case) -> None:
    case.fill(kill=True)
    case.deployment.configure(Layout.BUCKET)
    message = expect_rejection(case, "unset storage.store", TAKE_OVER, ("catalog", "rebuild"), ("catalog", "drop", "--damaged"))
    expect("`sigyn move`" in case.command("doctor", status=1), "doctor has other advice")
    estimate = case.command("move", "--estimate")
    expect("2 objects" in estimate and "for about" in estimate and not case.deployment.prefix.read(""), estimate)
    report = case.follow(message, "sigyn move")
    expect("verified 2 of 2 objects" in report and not case.deployment.disk.read("segments/"), report)
    case.finish()
    expect("in use" in case.command("move", status=1), "a running server is ignored")
    case.node.stop(kill=True)
    case.deployment.configure(Layout.DYNAMODB)
    case.follow(expect_rejection(case, "has a local catalog", TAKE_OVER), "sigyn move")


@scenario(Layout.LOCAL)
def erasure_between_two_attempts(case: Case) -> None:
    erased = case.fill()[0]
    case.deployment.configure(Layout.BUCKET)
    case.interrupt(["move"], lambda _: len(case.deployment.prefix.read("segments/")) == 3)
    message = expect_rejection(case, "unfinished", TAKE_OVER)
    case.deployment.configure(Layout.LOCAL)
    case.node.start()
    case.workload.request_erasure(case.node, erased, all_days=False)
    case.workload.finish_erasures()
    case.node.stop()
    case.deployment.configure(Layout.BUCKET)
    case.follow(message, "sigyn move")
    case.workload.check_erased()


@scenario(Layout.LOCAL)
def bucket_stores_wrong_bytes(case: Case) -> None:
    case.fill()
    files, handle = case.deployment.disk.read("segments/"), case.aws.handle

    def garble(method: str, target: str, headers: dict[str, str], body: bytes, start: float) -> Reply:
        return handle(method, target, headers, flipped(body, 20, 0) if method == "PUT" and "/segments/" in target else body, start)

    case.deployment.configure(Layout.BUCKET)
    vars(case.aws)["handle"] = garble
    expect("differs" in case.command("move", status=1) and case.deployment.disk.read("segments/") == files, "a wrong copy is accepted")
    del vars(case.aws)["handle"]
    case.node.shim.fill_disk()
    case.command("move")
    case.node.shim.enlarge_disk()


@scenario(Layout.LOCAL)
def damaged_segment_stops_the_move(case: Case) -> None:
    lost = case.fill()[0]
    case.corrupt(lost)
    with case.configured({"storage.store": case.deployment.prefix.url}):
        message = case.command("move", status=1)
    case.follow(case.follow(message, "sigyn check --deep", status=1), "sigyn catalog drop")
    case.give_up(lost)
    case.deployment.configure(Layout.BUCKET)
    case.follow(case.command("catalog", "move", status=1), "sigyn move")


@scenario(Layout.LOCAL, Layout.BUCKET)
def foreign_destination(case: Case) -> None:
    case.fill(kill=True)
    fill_other_store(case)
    with case.configured({"storage.store": OTHER}):
        expect("sigyn move" not in expect_rejection(case, "belongs to a different store", TAKE_OVER, ("move",)), "a move is advised")
        # As an earlier release has left it.
        Prefix(case.aws, "logs/other").remove("owner.json")
        expect_rejection(case, "holds data of a different store", TAKE_OVER, ("move",))
        with case.configured({"catalog.store": "s3"}):
            expect_rejection(case, "has a local catalog", TAKE_OVER, ("move",))


@scenario(Layout.LOCAL)
def kept_files_do_not_hide_newer_segments(case: Case) -> None:
    case.fill()
    case.deployment.configure(Layout.BUCKET)
    case.command("move", "--keep-local")
    case.node.start()
    case.push(4)
    case.node.stop()
    with case.configured({"storage.store": None}):
        expect_rejection(case, f"set storage.store to {case.deployment.prefix.url}", TAKE_OVER, ("move",))
    # As after a take-over by an earlier release, the only copy is on the disk.
    case.deployment.prefix.remove(min(case.deployment.disk.read("segments/")))
    expect("deleted 3 verified files" in case.command("move"), "the kept files stay")


@scenario(Layout.LOCAL)
def new_bucket_without_a_catalog(case: Case) -> None:
    case.fill()
    case.deployment.disk.replace("catalog.sqlite", {})
    with case.configured({"storage.store": OTHER}):
        expect_rejection(case, "unset storage.store", TAKE_OVER, ("catalog", "rebuild"), ("move",))


@scenario(Layout.BUCKET)
def bucket_to_another_prefix(case: Case) -> None:
    case.fill(kill=True)
    with case.configured({"storage.store": None}):
        expect_rejection(case, f"set storage.store to {case.deployment.prefix.url}", TAKE_OVER)
    with case.configured({"storage.store": case.deployment.prefix.url + "/"}):
        expect("the segments are in" in case.command("move"), "another spelling is taken for another prefix")
    before = case.deployment.prefix.read()
    case.node.settings["storage.store"] = OTHER
    case.follow(expect_rejection(case, f"set storage.store to {case.deployment.prefix.url}", TAKE_OVER), "sigyn move")
    expect(case.deployment.prefix.read() == before, "the previous prefix has changed")
    case.finish()
    case.node.stop()
    with case.configured({"storage.store": case.deployment.prefix.url}):
        expect_rejection(case, f"set storage.store to {OTHER}", TAKE_OVER)


@scenario(Layout.BUCKET)
def rejected_move_to_an_overlapping_prefix(case: Case) -> None:
    case.fill(kill=True)
    source = case.deployment.prefix
    for store, catalog in ((source.url + "/prod", None), ("s3://logs", None), (source.url + "/prod", "s3")):
        with case.configured({"storage.store": store, "catalog.store": catalog}):
            for message in (expect_rejection(case, "overlaps", ("move",)), *(case.command(name, status=1) for name in ("doctor", "move"))):
                expect(f"an empty prefix beside {source.url}" in message and "sigyn move" not in message, message)
    # A common beginning of the names is no overlap.
    case.node.settings["storage.store"] = source.url + "2"
    expect(f"you can delete {source.url} " in case.follow(case.refusal(), "sigyn move"), "the previous prefix is not named")
    for name in source.read():
        source.remove(name)


@scenario(Layout.LOCAL)
def rejected_move_from_the_root_of_a_bucket(case: Case) -> None:
    case.fill()
    case.node.settings["storage.store"] = "s3://logs"
    case.command("move")
    with case.configured({"storage.store": "s3://logs/prod"}):
        expect("sigyn move" not in expect_rejection(case, "in another bucket", ("move",)), "a move is advised")


@scenario(Layout.LOCAL)
def rejected_move_after_an_empty_node_has_started(case: Case) -> None:
    case.fill(kill=True)
    case.deployment.configure(Layout.DYNAMODB)
    early = case.deployment.create_node("early")
    early.start()
    early.stop()
    refusal = expect_rejection(case, "has a local catalog", ("move",))
    for message in (refusal, case.command("doctor", status=1), case.command("move", status=1)):
        expect("both an empty prefix in storage.store and an unused catalog" in message and "sigyn move" not in message, message)
    case.node.settings |= {"storage.store": OTHER, "catalog.store": f"{case.deployment.settings['catalog.store']}2"}
    case.follow(case.command("doctor", status=1), "sigyn move")


@scenario(Layout.BUCKET)
def wrong_data_directory(case: Case) -> None:
    case.fill()
    case.node.data = case.node.data.with_name("new")
    case.command("move", status=1)
    case.follow_flag(case.command("catalog", "rebuild", status=1), "--take-over", *TAKE_OVER)
    case.node.replace_disk()
    case.follow(case.refusal("belongs to a different store"), "sigyn catalog rebuild --take-over")


@scenario(Layout.BUCKET)
def cluster_node_before_the_move(case: Case) -> None:
    case.fill(kill=True)
    case.deployment.configure(Layout.S3)
    second = case.deployment.create_node("second")
    case.follow(case.command("doctor", status=1, node=second), "sigyn move")
    case.deployment.nodes.append(second)


@scenario(Layout.DYNAMODB)
def cluster_to_single_node_and_back(case: Case) -> None:
    case.fill()
    with case.configured({"storage.store": OTHER}):
        expect("`sigyn" not in expect_rejection(case, "check storage.store", TAKE_OVER, ("move",)), "a command is advised")
    with case.configured({"storage.store": None, "catalog.store": None}):
        message = expect_rejection(case, "belongs to a cluster", TAKE_OVER)
    case.follow(message, "sigyn catalog export")
    with case.configured({"catalog.store": None}):
        case.finish()
        case.push(4)
        case.node.stop(kill=True)
    owner = case.deployment.prefix.read("owner.json")
    # A cluster of an earlier release has no owner, so only its catalog shows the export.
    case.deployment.prefix.remove("owner.json")
    message = case.command("doctor", status=1, node=case.deployment.create_node("second"))
    case.deployment.prefix.replace("owner.json", owner)
    case.follow(message, "sigyn catalog move")
