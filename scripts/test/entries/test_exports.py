"""What other tools export gives the same entries, times and errors as the bare lines."""

import json

import pytest

from entries import own_logs
from entries.comparison import compare, report
from entries.doors import EXPORTS
from entries.layouts import LOG_STREAM, PART_SIZE

pytestmark = pytest.mark.xdist_group("entries-exports")
APPLICATIONS = ["gunicorn", "logback", "slog-default", "pino", "php-crash", "winston-color"]
REQUEST = "RequestId: 00000001-5b2d-4c1e-8a6b-7d9e0f1a2b3c"
TIMEOUT = (
    f"REPORT {REQUEST}\tDuration: 3000.00 ms\tBilled Duration: 3000 ms\tMemory Size: 128 MB\t"
    "Max Memory Used: 70 MB\tStatus: timeout"
)


@pytest.fixture(scope="module")
def log(doors, tmp_path_factory):
    """One log of many runtimes, with a line that containers split, and text that needs quoting."""
    errors = [entries[0] for entries in own_logs.tracebacks().values()]
    directory = own_logs.FIXTURES / "applications"
    errors += [(directory / f"{name}.log").read_text().rstrip("\n") for name in APPLICATIONS]
    errors += [
        own_logs.ORDINARY_LINE.format('"tea", <café> & a \\ | b'),
        own_logs.ORDINARY_LINE.format("error " * PART_SIZE),
        f"END {REQUEST}\n{TIMEOUT}",
    ]
    return doors.open(own_logs.write_log(tmp_path_factory.mktemp("bare") / "app.log", errors))


@pytest.mark.parametrize("door", EXPORTS)
def test_an_export_is_read_as_its_bare_lines(doors, log, door):
    result = compare([log], doors.read(door, [log]))
    assert result.traces >= 8
    assert result.has_passed, report(door, result)


def test_the_output_of_aws_logs_tail_keeps_its_errors(doors, tmp_path):
    lines = [
        "2026-08-20 10:00:05,120 ERROR shop.views checkout failed",
        "Traceback (most recent call last):",
        '  File "/var/task/shop/cart.py", line 9, in price',
        "    return cart['coupon']",
        "KeyError: 'coupon'",
        f"END {REQUEST}",
        TIMEOUT,
    ]
    path = tmp_path / "tail.log"
    prefix = f"2026-08-20T10:00:05.120000+00:00 {LOG_STREAM} "
    path.write_text("".join(f"{prefix}{line}\n" for line in lines))
    groups = doors.run("logq", "errors", "--output", "jsonl", path)
    assert sorted(group["place"] for group in groups) == ["", "shop/cart.py:9"]
    assert "Status: timeout" in json.dumps(groups)
