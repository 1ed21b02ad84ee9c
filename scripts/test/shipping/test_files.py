"""Every line that is on disk arrives exactly once, whatever happens to the files, the server and the agent."""
import gzip
import os
import resource
import shutil
import signal
import time
from random import Random

from shipping.agent import ShippingTest

MARKER = "marker"
STYLES = ["rename", "compress", "dated", "copytruncate", "copytruncate-compress", "kubelet", "olddir", "infix", "lumberjack",
          "logback", "renamecopy"]


class Writer:
    """A log file and its rotation."""

    def __init__(self, directory, style, chance):
        self.path, self.style, self.chance = directory / style / "app.log", style, chance
        (directory / style / "old").mkdir(parents=True)
        self.lines, self.rotations = [], 0
        self.path.touch()

    def write(self):
        count = self.chance.choice([1, 3, 20, 300])
        new = [f"{self.style} {self.chance.randbytes(self.chance.randrange(60)).hex()} {len(self.lines) + index}" for index in range(count)]
        self.lines += new
        with self.path.open("a") as file:
            file.write("".join(line + "\n" for line in new))

    @staticmethod
    def compress(path, keeps_time=True):
        packed = path.with_name(path.name + ".gz")
        packed.write_bytes(gzip.compress(path.read_bytes()))
        if keeps_time:
            shutil.copystat(path, packed)
        path.unlink()

    def rotate(self):
        self.rotations += 1
        names = {"dated": "app.log-202601{:02}", "kubelet": "app.log.20260101-1000{:02}", "infix": "app-2026-01-{:02}.log",
                 "lumberjack": "app-2026-01-01T10-00-{:02}.123.log", "logback": "app.2026-01-01.{}.log"}
        if self.style in names:
            previous = self.path.with_name(names[self.style].format(self.rotations - 1))
            if self.style == "kubelet" and previous.exists():
                self.compress(previous, keeps_time=False)
            rotated = self.path.rename(self.path.with_name(names[self.style].format(self.rotations)))
            if self.style in ("lumberjack", "logback"):
                self.path.touch()
                self.compress(rotated, keeps_time=False)
        else:
            directory = self.path.parent / "old" if self.style in ("olddir", "renamecopy") else self.path.parent
            suffix = ".gz" if self.style.endswith("compress") else ""
            for number in range(self.rotations - 1, 0, -1):
                (directory / f"app.log.{number}{suffix}").rename(directory / f"app.log.{number + 1}{suffix}")
            if self.style.startswith("copytruncate"):
                shutil.copyfile(self.path, directory / "app.log.1")
                os.truncate(self.path, 0)
            elif self.style == "renamecopy":
                temporary = self.path.rename(self.path.with_name("renamed.tmp"))
                shutil.copyfile(temporary, directory / "app.log.1")
                temporary.unlink()
            else:
                self.path.rename(directory / "app.log.1")
            if suffix:
                self.compress(directory / "app.log.1")
        self.path.touch()


class FileTests(ShippingTest):
    def follow(self, glob, **settings):
        (self.directory / "markers").mkdir(exist_ok=True)
        paths = [str(self.directory / glob), str(self.directory / "markers/*")]
        source = {"type": "file", "paths": paths, "poll": "20ms", "rescan": "50ms", "rotate_wait": "300ms"}
        self.configure([source | settings], {"memory": "4KiB", "buffer": {"bytes": "4KiB"}}, batch={"age": "30ms", "bytes": "4KiB"},
                       shutdown_timeout="300ms")

    def await_decisions(self):
        """Returns when the agent has decided about every file that exists now, and read those that it ships.

        It defers a possible copy for a second after it first sees it, and a compressed file for a second after its last change.
        The first marker shows that it has seen the files, the second that both delays are over, and the third that it has read on.
        """
        for suffix, encode in [("", bytes), (".gz", gzip.compress), ("", bytes)]:
            name = f"{MARKER}{time.time_ns()}"
            (self.directory / ".marker").write_bytes(encode(f"{name}\n".encode()))
            (self.directory / ".marker").rename(self.directory / "markers" / (name + suffix))
            self.until(lambda name=name: self.server.lines(f'{{service_name=~".+"}} |= "{name}"'), f"{name}{suffix} is shipped")

    def await_age(self, path, seconds):
        self.until(lambda: time.time() - path.stat().st_mtime > seconds)

    def entries(self):
        return [entry for entry in super().entries() if not entry[0].startswith(MARKER)]

    def run_seed(self, seed):
        chance = Random(seed)
        writers = [Writer(self.directory / "logs", style, chance) for style in STYLES]
        # The wide globs match some of the rotated files.
        self.follow(chance.choice(["logs/*/app.log", "logs/*/*.log", "logs/*/app.log*"]))
        self.start_agent()
        for writer in writers:
            writer.write()
        self.expect_lines([line for writer in writers for line in writer.lines])
        for _ in range(250):
            action = chance.choices(["write", "rotate", "pause", "outage", "reload", "stop"], [50, 20, 20, 5, 2, 4])[0]
            if action == "write":
                chance.choice(writers).write()
            elif action == "rotate":
                chance.choice(writers).rotate()
            elif action == "pause":
                time.sleep(chance.choice([0.01, 0.05, 0.2]))
            elif action == "outage":
                self.outage = chance.choice([None, None, "down", "lossy"])
            elif not self.agent:
                self.start_agent()
            elif action == "reload":
                self.reload()
            else:
                self.stop_agent(chance.choice([signal.SIGKILL, signal.SIGKILL, signal.SIGTERM]))
            if self.agent:
                self.records()
        self.outage = None
        if not self.agent:
            self.start_agent()
        lines = [line for writer in writers for line in writer.lines]
        self.expect_lines(lines)
        self.await_decisions()
        # A restart examines all files again.
        self.stop_agent()
        self.start_agent()
        writers[0].write()
        self.await_decisions()
        self.expect_lines([line for writer in writers for line in writer.lines])

    def test_files_rotated_before_the_first_start_are_not_shipped_when_compressed_later(self):
        writer = Writer(self.directory, "kubelet", Random(1))
        writer.write()
        writer.rotate()
        writer.lines = []
        self.await_age(writer.path, 0.05)
        self.follow("kubelet/*.log")
        self.start_agent()
        writer.write()
        self.expect_lines(writer.lines)
        writer.rotate()
        self.await_decisions()
        writer.write()
        self.expect_lines(writer.lines)

    def test_a_copy_that_is_shorter_than_what_was_read_is_not_sent_again(self):
        for glob in ["a.log", "b.log*"]:
            path = self.directory / glob.rstrip("*")
            path.write_text(f"{glob} copied\n")
        self.follow("{a.log,b.log*}")
        self.start_agent()
        lines = ["a.log copied", "b.log* copied"]
        self.expect_lines(lines)
        for name in ["a.log", "b.log"]:
            shutil.copyfile(self.directory / name, self.directory / f"{name}.1")
            with (self.directory / name).open("a") as file:
                file.write(f"{name} after the copy\n")
            lines.append(f"{name} after the copy")
        self.await_decisions()
        for name in ["a.log", "b.log"]:
            (self.directory / name).write_text(f"{name} new\n")
            lines.append(f"{name} new")
        self.await_decisions()
        self.expect_lines(lines)

    def test_excluded_files_and_copies_made_by_hand_are_not_shipped(self):
        for name in ["app.log", "audit.log"]:
            (self.directory / name).write_text(f"{name}\n")
        self.follow("a*.log", exclude=["audit.log"])
        self.start_agent()
        self.expect_lines(["app.log"])
        self.await_decisions()
        (self.directory / "audit.1.log.gz").write_bytes(gzip.compress(b"rotated, but excluded\n"))
        (self.directory / "app.log.gz").write_bytes(gzip.compress(b"app.log\n"))
        for name in ["app.log.bak", "absent.log.1"]:
            (self.directory / name).write_text("written by hand\n")
        self.await_decisions()
        self.expect_lines(["app.log"])

    def test_files_rotated_while_no_descriptor_is_free_are_reported_and_shipped_later(self):
        writer = Writer(self.directory / "logs", "rename", Random(1))
        self.follow("logs/rename/app.log")
        self.start_agent()
        writer.write()
        self.expect_lines(writer.lines)
        self.agent.send_signal(signal.SIGSTOP)
        for _ in range(3):
            writer.rotate()
            writer.write()
        # A directory that has not changed for two seconds is examined only once.
        self.await_age(writer.path.parent, 2.5)
        limits = resource.prlimit(self.agent.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(self.agent.pid, resource.RLIMIT_NOFILE, (3, limits[1]))
        self.agent.send_signal(signal.SIGCONT)
        self.until(lambda: "rename: cannot be read" in self.said(), "the directory is reported")
        resource.prlimit(self.agent.pid, resource.RLIMIT_NOFILE, limits)
        self.expect_lines(writer.lines)

    def test_files_rotated_while_the_buffer_is_full_are_shipped_after_the_outage(self):
        writer = Writer(self.directory / "logs", "kubelet", Random(1))
        while writer.path.stat().st_size < 500_000:
            writer.write()
        self.follow("logs/kubelet/app.log")
        self.outage = "down"
        self.start_agent()
        self.until(lambda: self.records()["pending"], "the agent has begun to read")
        for _ in range(3):
            writer.rotate()
            writer.write()
        self.await_age(writer.path.parent, 2.5)
        self.assertLess(self.records()["read"], len(writer.lines) / 2)
        self.outage = None
        self.expect_lines(writer.lines)

    def test_binary_files_are_named_and_carriage_returns_end_lines(self):
        (self.directory / "flows.txt").write_bytes(b"PAR1" + Random(1).randbytes(5000))
        (self.directory / "old.txt").write_bytes(b"one\rtwo\rthree\r")
        self.follow("*.txt", partial_line_wait="100ms")
        self.start_agent()
        self.expect_lines(["one", "two", "three"])
        self.until(lambda: "flows.txt: cannot read Parquet" in self.said())
        self.assertEqual(+self.records(), {"read": 4, "delivered": 3, "rejected": 1})

    def test_carriage_returns_end_lines_while_the_file_is_written(self):
        self.follow("*.txt", partial_line_wait="1s")
        self.start_agent()
        lines = []

        def write():
            lines.append(f"line {len(lines)}")
            with (self.directory / "old.txt").open("a") as file:
                file.write(lines[-1] + "\r")
            return self.entries()
        self.until(write, "lines arrive without a pause")
        self.expect_lines(lines)


for _seed in range(int(os.environ.get("SEED", "1")), int(os.environ.get("SEED", "1")) + int(os.environ.get("ROUNDS", "3"))):
    setattr(FileTests, f"test_seed_{_seed}", lambda self, seed=_seed: self.run_seed(seed))
