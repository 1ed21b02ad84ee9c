"""What the server guarantees when it joins pushed lines."""

import contextlib
import json

import pytest

from client import SECOND
from entries.clock import LINE_INTERVAL, recent_time
from entries.doors import Doors
from entries.layouts import PART_SIZE, parts_of
from entries.protocols import PROTOCOLS, Record

each_protocol = pytest.mark.parametrize("protocol", PROTOCOLS)


def python_error(file):
    return [
        "ERROR django.request Internal Server Error: /cart",
        "Traceback (most recent call last):",
        f'  File "/app/cart/{file}", line 12, in total',
        '    return item["price"]',
        "KeyError: 'price'",
    ]


def java_error(message="price is null"):
    return [
        "ERROR 1 --- [exec-1] shop.Web : request failed",
        f"java.lang.IllegalStateException: {message}",
        "\tat shop.Cart.total(Cart.java:12)",
        "\tat shop.Web.checkout(Web.java:40)",
        "Caused by: java.io.IOException: closed",
        "\tat shop.Bank.call(Bank.java:7)",
        "\t... 2 more",
    ]


class Service:
    def __init__(self, doors):
        self.doors = doors
        self.name = doors.new_service()
        self.start = recent_time()

    def records(self, lines, task="task-1", delay=0):
        return [
            Record(self.start + delay + number * LINE_INTERVAL, self.name, line, task)
            for number, line in enumerate(lines)
        ]

    def stored(self):
        return self.doors.stored(self.name, self.start, self.start)

    def texts(self):
        return [entry.text for entry in self.stored().entries]


@pytest.fixture
def service(doors):
    return Service(doors)


@each_protocol
def test_a_retried_push_doubles_nothing(doors, service, protocol):
    errors = [python_error("views.py"), python_error("views.py"), java_error()]
    batch = service.records([line for error in errors for line in error])
    doors.push(protocol, [batch, batch])
    doors.server.flush()
    doors.push(protocol, [batch])
    assert service.texts() == ["\n".join(error) for error in errors]


@each_protocol
def test_the_lines_of_interleaved_tasks_never_mix(doors, service, protocol):
    tasks = {
        "task-1": python_error("views.py"),
        "task-2": python_error("coupons.py"),
        "task-3": java_error(),
    }
    batch = [
        record
        for number, (task, lines) in enumerate(tasks.items())
        for record in service.records(lines, task, delay=number * 1000)
    ]
    doors.push(protocol, [sorted(batch)])
    assert sorted(service.texts()) == sorted("\n".join(lines) for lines in tasks.values())


# logship reads the lines of Firehose as those of a file.
@pytest.mark.parametrize("protocol", sorted(PROTOCOLS.keys() - {"firehose"}))
def test_ordinary_lines_are_never_joined(doors, service, protocol):
    lines = [
        "ERROR cannot reach the bank",
        "retrying at once",
        " GET /cart 200 in 12ms",
        "  indented by a print statement",
        '10.0.0.1 - - [20/Aug/2026:10:00:00 +0000] "GET /cart HTTP/1.1" 500 5 "-" "curl"',
        '{"level":"info","msg":"order placed"}',
    ]
    doors.push(protocol, [service.records(lines)])
    assert service.texts() == lines


@each_protocol
@pytest.mark.parametrize("error", [java_error(), python_error("views.py")], ids=["java", "python"])
def test_a_trace_that_two_pushes_divide_is_one_error_wherever_they_end(
    doors, service, protocol, error
):
    for cut in range(1, len(error)):
        records = service.records(error, delay=cut * 3 * SECOND)
        doors.push(protocol, [records[:cut], records[cut:]])
    stored = service.stored()
    assert [entry.lines for entry in stored.entries] == [error] * (len(error) - 1)
    assert list(stored.groups.values()) == [len(error) - 1], stored.groups


@each_protocol
def test_masks_apply_to_the_joined_entry(tmp_path, protocol):
    rule = {"name": "pins", "action": "redact", "expression": r"pin is\n(\d+)"}
    overrides = tmp_path / "overrides.yaml"
    overrides.write_text(json.dumps({"defaults": {"ingest_rules": [rule]}}))
    settings = {"limits.per_tenant_override_config": overrides}
    error = "\n".join(java_error("the pin is\n4711"))
    with contextlib.closing(Doors(tmp_path, settings)) as doors:
        service = Service(doors)
        doors.push(protocol, [service.records(error.split("\n"))])
        assert service.texts() == [error.replace("4711", "[REDACTED]")]


@pytest.mark.parametrize("has_docker_names", [True, False])
def test_the_parts_of_a_long_line_are_one_entry(doors, service, has_docker_names):
    line = "INFO response " + "error=none " * (PART_SIZE // 4)
    parts = parts_of(line)
    labels = {"service_name": service.name}
    entries = []
    for ordinal, part in enumerate(parts, start=1):
        metadata = {"part": str(ordinal)}
        if has_docker_names:
            is_last = json.dumps(ordinal == len(parts))
            metadata = {"partial_id": "5e" * 32, "partial_ordinal": str(ordinal)}
            metadata["partial_last"] = is_last
        # Docker gives all parts the time of the first.
        entries.append((service.start, labels, part, metadata))
    entries.append((service.start + SECOND // 2, labels, "INFO done", {}))
    doors.server.push(entries).checked("the push")
    stored = service.stored()
    assert [entry.text for entry in stored.entries] == [line, "INFO done"]
    assert not stored.groups


def test_a_trace_sent_line_by_line_is_one_error_with_its_place(doors, service):
    lines = python_error("views.py")
    doors.push("loki-json", [service.records(lines, delay=n * SECOND) for n in range(3)])
    groups = service.stored().groups
    assert {group.place: count for group, count in groups.items()} == {"cart/views.py:12": 3}


def test_a_second_bug_with_the_same_message_is_a_second_group(doors, service):
    first = service.records(python_error("views.py"))
    second = service.records(python_error("coupons.py"), delay=30 * SECOND)
    doors.push("loki-json", [first, second])
    places = sorted(group.place for group in service.stored().groups)
    assert places == ["cart/coupons.py:12", "cart/views.py:12"]
