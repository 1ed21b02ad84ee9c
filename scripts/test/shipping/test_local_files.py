"""logq on files and pipes gives the results of a server to which logship has sent them."""

import gzip
import json
import re
import socket
import time
from pathlib import Path
from random import Random

from harness import ProcessTest
from manual.pages import ROOT
from shipping.test_entries import read_logs

FIXTURES = ROOT / "Tests/Agent/LogShippingTests/Fixtures"
TRACE = (
    "2026-08-20 10:00:01 ERROR cannot pay\nTraceback (most recent call last):\n"
    '  File "/app/shop.py", line 3, in price\nKeyError: 7\n'
)
SHOP = f"2026-08-20 10:00:00 INFO started\n{TRACE}2026-08-20 11:00:00 INFO paid\n"
FILLERS = [
    "{} INFO order paid",
    '{{"time":"{}","level":"info","msg":"paid"}}',
    "{}: order paid",
    "{}: order paid in full",
    "\x1b[32m{} INFO\x1b[0m paid",
]
WORDS = ["zebra", "ZEBRA", "zebra crossing", r"zebra\u0020crossing", "\u212aoala", "koala"]


def random_log(random: Random, seconds: int, filler: str = FILLERS[0]) -> str:
    """Entries of many formats, some of them twice, with a rare word on any of their lines."""
    samples = [text for log in read_logs("TIME").values() for _, text in log]
    # Next to slow queries, fewer lines are boundaries.
    if "in full" in filler:
        samples = [text for text in samples if not text.startswith("# ")]
    lines = []
    for second in range(seconds):
        at = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(1_787_220_000 + second))
        start = random.randrange(len(samples))
        entries = samples[start : start + 3] if random.random() < 0.2 else []
        entries = [filler.format(at)] * random.choice([1, 2]) + entries
        for line in "\n".join(entries).replace("TIME", at).split("\n"):
            lines.append(f"{line} {random.choice(WORDS)}" if random.random() < 0.005 else line)
    return random.choice(["\n", "\r\n"]).join(lines)


class LocalFilesTest(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        # A command that asks a server by mistake fails.
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        self.environment["LOKI_ADDR"] = f"http://127.0.0.1:{closed.getsockname()[1]}"

    def logq(self, *arguments: str, status: int | None = 0, **variables: str) -> str:
        return self.run_program("logq", *arguments, status=status, **variables).stdout

    def append(self, name: str, text: str) -> None:
        with (self.directory / name).open("a") as file:
            file.write(text)

    def test_results_equal_those_of_a_server(self) -> None:
        folder = self.directory / "shop"
        folder.mkdir()
        texts = [file.read_bytes() for file in sorted(FIXTURES.glob("*/*.log"))]
        for number, text in enumerate([*texts, random_log(Random(1), 1500).encode()]):
            (folder / f"app.log.{number}").write_bytes(gzip.compress(text) if number % 2 else text)
        node = self.serve({"limits": {"reject_old_samples": False, "max_query_length": "0s"}})
        self.shell(f"logship once --target {node.url} --label service=shop shop/*")

        def rows(*arguments: str) -> list[str]:
            found = [json.loads(row) for row in self.logq(*arguments, "-o", "jsonl").splitlines()]
            for row in found:
                if "line" in row:
                    row["labels"] = row["labels"]["detected_level"]
                    row["timestamp"] = row["timestamp"][:19]
                # Locally, the programs of syslog lines are services.
                row["term"] = row.get("term", "").partition("@")[0]
                # Only a server knows whether somebody has seen an error.
                row.pop("state", None)
            return sorted(map(json.dumps, found))

        hour = ["--from", "2026-08-20T10:05:00Z", "--to", "2026-08-20T10:20:00Z"]
        commands = [
            *(
                ["search", words, "--limit", "0"]
                for words in ["", "zebra", "is:error", "status>=500"]
            ),
            ["search", "| stats count(), max(status) by level"],
            ["search", "paid | stats count() by time(1d)"],
            ["errors", "--limit", "1000"],
        ]
        for times in ["--from", "2020-01-01"], hour:
            for command in commands:
                with self.subTest(command=command, times=times):
                    remote = rows(*command, *times, "--addr", node.url)
                    self.assertEqual(rows(*command, "./shop", *times), remote)

    def test_skipping_text_changes_no_result(self) -> None:
        searches = [
            ["zebra", "--line-number"],
            ['"zebra crossing" OR koala', "-A1", "-B3", "--line-number"],
            ["zebra NOT paid", "-o", "jsonl"],
            ["koala", "--from", "2026-08-20T10:30:00Z"],
            ["zebra | stats count() by level, time(10m)"],
        ]
        for seed, filler in enumerate(FILLERS):
            text = random_log(Random(seed), 6000, filler).encode()
            (self.directory / "app.log").write_bytes(text if seed % 3 else gzip.compress(text, 1))
            for search in searches:
                with self.subTest(seed=seed, search=search):
                    # Nanoseconds that only keep equal lines apart depend on what was parsed.
                    fast, plain = (
                        re.sub(r"(\.\d+)?Z", "", self.logq(*search, "app.log", **variables))
                        for variables in ({}, {"LOGQ_PLAIN": "1"})
                    )
                    self.assertEqual(fast, plain)
            cost = self.shell("logq query --stdin --stats --from 2020-01-01 koala < app.log")
            self.assertGreater(int(re.findall(r"skipped (\d+) bytes", cost)[0]), len(text) / 10)

    def test_distant_text_is_skipped_without_timestamps_and_before_the_last_entries(self) -> None:
        random = Random(7)
        for header in "", "2026-08-20 10:00:00 INFO ":
            entries = [
                f"{header}order {n}\n{' x' * random.randrange(1, 900)}\n" for n in range(9000)
            ]
            for index in 10, random.randrange(3000, 6000), 8990:
                entries[index] = f"{header}failed with a koala\n  and a zebra\n"
            self.write("app.log", "".join(entries))
            for search in ["zebra", "koala"], ["-n", "5"], ["NOT order", "-n", "2"]:
                command = [*search, "app.log", "-C1", "--line-number"]
                self.assertEqual(self.logq(*command), self.logq(*command, LOGQ_PLAIN="1"))
            # The nanoseconds that keep entries apart count only the parsed text.
            for search in ["zebra"], ["-n", "1"]:
                command = [*search, "app.log", "-o", "jsonl"]
                self.assertNotEqual(self.logq(*command), self.logq(*command, LOGQ_PLAIN="1"))

    def test_input_beyond_memory_goes_through_a_temporary_file(self) -> None:
        self.write("app.log", SHOP.replace("price", "price" + " " * 20_000) * 2000)
        query = "logq '| stats count() by level' app.log -o csv"
        self.assertEqual(self.shell(query).split()[1:], ["info,4000", "error,2000"])
        self.assertRegex(self.logq("errors", "app.log"), r"2000 +KeyError")
        self.assertIn("set TMPDIR", self.shell(query, 2, TMPDIR="missing"))

    def test_an_error_is_shown_with_its_trace(self) -> None:
        self.write("app.log", SHOP)
        term = self.logq("errors", "app.log").split()[-1]
        self.assertIn("line 3, in price", self.logq("errors", term, "app.log"))
        self.assertEqual(self.logq(term, "app.log"), TRACE)

    def test_a_damaged_file_fails_after_the_others_are_read(self) -> None:
        self.write("error.log", SHOP)
        self.shell("mkdir logs; mv error.log logs; ln -s . logs/loop; tar cf logs/a.tar logs/*.log")
        self.assertEqual(self.logq("error", "./logs", "--no-filename"), TRACE)
        (self.directory / "logs/b.gz").write_bytes(gzip.compress(SHOP.encode())[:20])
        for command, found in (
            ("error", "KeyError"),
            ("errors", "KeyError"),
            ("| stats count()", "3"),
        ):
            self.assertIn(found, self.logq(command, "./logs", status=2))

    def test_stdin_reads_lines_unless_times_are_needed(self) -> None:
        self.write("app.log", SHOP)
        query = "logq query --stdin KeyError < app.log"
        self.assertEqual(self.shell(query), "KeyError: 7\n")
        self.assertEqual(self.shell(f"{query} --from 2026-08-20"), TRACE)
        self.assertEqual(self.shell(f"{query} --from 2026-08-21", 1), "")
        self.assertEqual(self.shell(f"{query} --from '2026-08-20 10:00' -z Asia/Tokyo"), TRACE)
        self.assertIn("--link has no effect", self.shell(f"{query} --link"))
        self.shell(
            r"printf 'a\n\0b\nc\rd\r' > odd; logq query --stdin '' < odd | cmp - <(cat odd; echo)"
        )

    def test_an_open_pipe_yields_whole_entries(self) -> None:
        self.shell("mkfifo pipe")
        self.spawn("found", "logq", "KeyError", "./pipe")
        with (self.directory / "pipe").open("w", buffering=1) as pipe:
            pipe.write(TRACE)
            self.until((self.directory / "found.log").read_text, equals=TRACE)

    def test_a_file_is_followed_through_rotation(self) -> None:
        file = Path(self.write("app.log", SHOP))
        self.spawn("found", "logq", "-f", "KeyError", "app.log")
        found = (self.directory / "found.log").read_text
        self.until(found, equals=TRACE)
        file.rename(self.directory / "app.log.1")
        self.append("app.log.1", TRACE)
        self.append("app.log", SHOP)
        self.until(found, equals=TRACE * 3)
        file.write_text(TRACE)
        self.until(found, equals=TRACE * 4)
