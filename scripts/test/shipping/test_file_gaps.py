"""logship follows a file while it can be written, and reports real gaps, and only those."""

import bz2
import gzip
import json
import os
import signal
import time
from pathlib import Path

from client import SIGYN
from shipping import test_outages

OPEN_FILES = 'logship_open_files{source="shop"}'


def numbered(start: int, end: int) -> list[str]:
    return [f"order {number} of {number * 7919 % 1000}" for number in range(start, end)]


def text(lines: list[str]) -> str:
    return "".join(f"{line}\n" for line in lines)


class FileGapTests(test_outages.OutageTest):
    def setUp(self) -> None:
        super().setUp()
        self.configure(self.files(rotate_wait="50ms"), {"url": self.server.url})
        self.rotated = Path(f"{self.log}.1")

    def begin(self, lines: list[str]) -> None:
        self.append(text(lines))
        self.start_agent()
        self.expect_lines(lines)

    def wait_until_only_the_current_file_is_open(self) -> None:
        self.until(lambda: f"{OPEN_FILES} 1" in self.metrics())
        self.pause(0.4)

    def pause(self, seconds: float) -> None:
        end = time.time() + seconds
        self.until(lambda: time.time() > end)

    def has_deleted_file(self) -> bool:
        links = Path(f"/proc/{self.agent.pid}/fd").iterdir()
        return any(os.path.realpath(link).endswith(" (deleted)") for link in links)

    def test_a_deleted_file_is_followed_until_its_writer_closes_it(self) -> None:
        self.begin(["one"])
        with self.log.open("a", buffering=1) as writer:
            self.log.unlink()
            self.append("two\n")
            lines = ["one", "two"]
            for line in ["late", "later"]:
                self.expect_lines(lines)
                self.wait_until_only_the_current_file_is_open()
                writer.write(f"{line}\n")
                lines.append(line)
        self.expect_lines(lines)
        self.until(self.has_deleted_file, equals=False)
        self.assertNotIn("logship_gaps_total", self.metrics())

    def test_late_writes_before_and_after_compression_are_stored_once(self) -> None:
        self.begin(["one"])
        with self.log.open("a", buffering=1) as writer:
            self.log.rename(self.rotated)
            self.append("two\n")
            self.expect_lines(["one", "two"])
            self.wait_until_only_the_current_file_is_open()
            with self.suspended_agent():
                writer.write("before\n")
                Path(f"{self.rotated}.gz").write_bytes(gzip.compress(self.rotated.read_bytes()))
                self.rotated.unlink()
            positions = self.directory / "state/shop.positions.json"
            self.until(lambda: ".1.gz" in positions.read_text())
            writer.write("after\n")
        self.expect_lines(["one", "two", "before", "after"])

    def test_a_compressed_file_that_ends_early_is_a_gap(self) -> None:
        self.begin(["one"])
        self.stop_agent()
        self.log.rename(f"{self.log}.3")
        # Half of a bzip2 block yields no text at all.
        for suffix, compress in [(".2.bz2", bz2.compress), (".1.gz", gzip.compress)]:
            data = compress(text(numbered(0, 500)).encode())
            Path(f"{self.log}{suffix}").write_bytes(data[: len(data) // 2])
        self.append("two\n")
        self.start_agent()
        self.until(lambda: 'logship_gaps_total{cause="corrupt",source="shop"} 2' in self.metrics())
        self.expect_alert("ends in the middle of its compressed data")

    def test_a_gap_has_a_plausible_size_and_outlives_restarts(self) -> None:
        self.begin(["one"])
        self.stop_agent()
        self.log.unlink()
        self.pause(0.3)
        self.append(text(numbered(0, 100)), ".1")
        self.append("two\n")
        self.start_agent()
        self.expect_alert(rf"about {self.rotated.stat().st_size} bytes or more")
        path = self.directory / "state/gaps.json"
        self.until(lambda: "until" in path.read_text())
        self.stop_agent(signal.SIGKILL)
        self.configure(self.files(name="added") + self.files(), {"url": self.server.url})
        self.start_agent()

        def failures() -> dict[str, int]:
            [agent] = self.server.get(SIGYN + "agents")["agents"]
            return {source["name"]: len(source["failures"]) for source in agent["sources"]}

        self.until(failures, equals={"added": 0, "shop": 1})
        self.stop_agent()
        state = json.loads(path.read_text())
        state["sources"]["shop"][0]["until"] -= 3600
        path.write_text(json.dumps(state))
        self.start_agent()
        self.until(failures, equals={"added": 0, "shop": 0})
        self.assertFalse(path.exists())

    def test_deleting_a_file_that_was_read_is_no_gap(self) -> None:
        self.begin(["one"])
        self.log.rename(self.rotated)
        self.append("two\n")
        self.expect_lines(["one", "two"])
        self.wait_until_only_the_current_file_is_open()
        self.stop_agent()
        self.append("three\n")
        self.log.rename(self.rotated)
        self.append("four\n")
        self.start_agent()
        self.expect_lines(["one", "two", "three", "four"])
        self.assertNotIn("logship_gaps_total", self.metrics())

    def test_a_replacement_that_repeats_the_file_is_no_gap(self) -> None:
        stamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        lines = [f"{stamp} INFO {line}" for line in numbered(0, 20)]
        self.begin(lines[:10])
        self.stop_agent()
        (self.directory / "next").write_text(text(lines))
        (self.directory / "next").rename(self.log)
        self.start_agent()
        self.expect_lines(lines)
        self.assertNotIn("logship_gaps_total", self.metrics())
