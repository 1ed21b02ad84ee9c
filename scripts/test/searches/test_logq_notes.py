"""logq says which source it reads, and what it assumes or leaves out."""

import json
import os
import subprocess
import time

from client import MINUTE
from harness import ProcessTest
from server_process import PATIENCE

PIPED = "2026-08-20 10:00:00,000 ERROR piped failure\n"
SELECTOR = '{service="shop"}'
READERS = ["search failure", "fields", "tail", "tail failure", "errors", "errors failure"]
READERS += ["patterns", "patterns failure", "stats"]
SERVER_COMMANDS = [
    f"query {SELECTOR}",
    f"instant-query count_over_time({SELECTOR}[1h])",
    "errors failure",
    f"errors {SELECTOR}",
    "patterns",
    "stats",
    "labels",
    f"series {SELECTOR}",
    "services",
    "volume",
    "volume_range",
    f"detected-fields {SELECTOR}",
    f"compare {SELECTOR}",
    "search failure --org-id fake",
]
# Each is 2026-08-20T10:00:05Z.
TIME_FIELDS = [
    {"time_iso8601": "2026-08-20T12:00:05+02:00", "request_time": "0.004"},
    {"time_local": "20/Aug/2026:10:00:05 +0000"},
    {"msec": "1787220005.000"},
    {"requestTime": "20/Aug/2026:10:00:05 +0000"},
    {"requestTimeEpoch": 1787220005000},
    {"start_time": "2026-08-20T10:00:05.000Z"},
    {"__REALTIME_TIMESTAMP": "1787220005000000"},
    {"instant": {"epochSecond": 1787220005, "nanoOfSecond": 0}},
]


class SourceTest(ProcessTest):
    def setUp(self):
        super().setUp()
        node = self.serve()
        self.environment["LOKI_ADDR"] = node.url
        at = time.time_ns() - MINUTE
        entries = [
            (at, {"service": name, "service_name": name}, "ERROR stored failure in shop a=1")
            for name in ("shop", "mail")
        ]
        node.push(entries).checked("the push")

    def logq(self, command, stdin):
        return subprocess.run(
            ["logq", *command.split()],
            stdin=stdin,
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=PATIENCE,
            check=False,
        )

    def open_pipe(self):
        reader, writer = os.pipe()
        self.addCleanup(os.close, reader)
        self.addCleanup(os.close, writer)
        return reader, writer

    def test_a_command_that_reads_the_pipe_says_so(self):
        for command in READERS:
            with self.subTest(command):
                result = self.run_program("logq", *command.split(), stdin=PIPED, status=0)
                self.assertIn("reading stdin, not the server", result.stderr)
                self.assertNotIn("stored", result.stdout)
        for command in "patterns -", "errors failure -", "tail failure -":
            with self.subTest(command):
                result = self.run_program("logq", *command.split(), stdin=PIPED, status=0)
                self.assertIn("piped failure", result.stdout)
                self.assertEqual(result.stderr, "")

    def test_a_command_for_the_server_leaves_the_pipe_unread_and_says_so(self):
        reader, writer = self.open_pipe()
        for command in SERVER_COMMANDS:
            with self.subTest(command):
                silent = self.logq(command, reader)
                self.assertEqual(silent.stderr.count("querying the server, not stdin"), 1)
        os.write(writer, b"next\n")
        self.assertIn("stored", self.logq(SERVER_COMMANDS[0], reader).stdout)
        self.assertEqual(os.read(reader, 100), b"next\n")
        self.assertEqual(self.run_program("logq", "query", SELECTOR, status=0).stderr, "")

    def test_a_loop_keeps_its_input(self):
        for command in "errors service=$s", "errors -u $s", "patterns", "stats service=$s":
            loop = (
                f'printf "shop\\nmail\\n" | while read -r s; do logq {command}; echo "did $s"; done'
            )
            with self.subTest(command):
                self.assertRegex(self.shell(loop), "(?s)querying the server.*did shop.*did mail")

    def test_an_empty_pipeline_does_not_list_the_servers_lines(self):
        for command in "errors", "patterns", "stats", "search failure":
            with self.subTest(command):
                output = self.shell(f"true | logq {command}; true", None)
                self.assertIn("reading stdin", output)
                self.assertNotIn("stored", output)
        self.assertIn("--step", self.shell("echo a | logq patterns --step 1m -", 2))

    def test_a_minus_excludes_in_every_command_that_takes_words(self):
        self.write("a.log", "ERROR 10.0.0.7 kube-probe\nINFO 10.0.0.8 client\n")
        for words in "-10.0.0.7", "-kube-probe", "-is:error":
            self.assertEqual(self.shell(f"logq 10.0 {words} a.log -q"), "INFO 10.0.0.8 client\n")
        self.assertNotIn("kube", self.shell("logq errors -10.0.0.7 a.log", 1))
        self.assertIn("NOT ssl", self.shell("logq 10.0 -ssl a.log", 2))

    def test_errors_waits_for_a_slow_command(self):
        self.write("piped", PIPED)
        # The delay is the input: release 0.7 gave up after two seconds.
        self.assertIn("piped failure", self.shell("(sleep 2.5; cat piped) | logq errors"))

    def test_errors_queries_the_server_under_ssh_and_cron(self):
        for result in self.logq("errors", self.open_pipe()[0]), self.run_program("logq", "errors"):
            self.assertIn("stored failure", result.stdout)
            self.assertIn("querying the server", result.stderr)

    def test_a_word_that_names_a_service_is_mentioned(self):
        for command in "shop", "errors shop", "-c shop failure", "patterns shop", "query shop":
            with self.subTest(command):
                notes = self.logq(command, subprocess.DEVNULL).stderr
                self.assertEqual(notes.count("write service=shop"), 1, notes)
        for command in "failure", "-u mail shop", "-q shop":
            self.assertNotIn("service=", self.logq(command, subprocess.DEVNULL).stderr)

    def test_unused_flags_and_reached_limits_are_mentioned(self):
        for command, note in (
            (f"query {SELECTOR} --step 1m", "--step has no effect"),
            (f"query rate({SELECTOR}[5m]) --limit 1", "--limit has no effect"),
            ("volume --limit 1", "reached --limit 1"),
            (f"detected-fields {SELECTOR} --limit 1", "reached --limit 1"),
        ):
            self.assertIn(note, self.logq(command, subprocess.DEVNULL).stderr)
        self.write("app.log", PIPED)
        self.assertIn("not the file app.log", self.shell("logq query app.log", None))


class LocalInputTest(ProcessTest):
    def notes(self, *arguments):
        return self.run_program("logq", *arguments).stderr

    def once(self, *arguments):
        return self.run_program("logship", "once", *arguments, status=0)

    def test_the_time_fields_of_access_logs_are_read(self):
        lines = [json.dumps(fields | {"status": 502}) for fields in TIME_FIELDS]
        lines += ["t=2026-08-20T10:00:05Z status=502", f"web-1  | {lines[0]}"]
        self.write("access.log", "\n".join(lines))
        second = ["--from", "2026-08-20T10:00:05Z", "--to", "2026-08-20T10:00:06Z"]
        result = self.run_program("logq", "-c", "502", "access.log", *second)
        self.assertEqual((result.stdout, result.stderr), (f"{len(lines)}\n", ""))
        shipped = self.once("--dry-run", "access.log")
        self.assertEqual(shipped.stdout.count('{"time":"1787220005'), len(lines))
        self.assertNotIn("no known time", shipped.stderr)

    def test_a_range_or_step_over_entries_without_a_time_says_so(self):
        self.write("app.log", '{"level":"error","msg":"failed"}\n' * 5)
        note = "5 entries have no known time, and got the file's modification time"
        for command in (
            ["failed", "--since", "1h"],
            ["-c", "failed", "--until", "2020-01-01"],
            ["errors", "--since", "1h"],
            ["fields", "--since", "1h"],
            ["patterns", "--since", "1h"],
            ["tail", "--since", "1h"],
            ["| stats count() by time(1m)"],
            ["count_over_time([1m])"],
        ):
            with self.subTest(command):
                self.assertIn(note, self.notes(*command, "app.log"))
        self.assertEqual(self.notes("failed", "app.log"), "")
        self.assertIn(note, self.once("--dry-run", "app.log").stderr)
        self.assertIn("the current time", self.shell("cat app.log | logq failed --since 1h"))
        self.assertIn("add --since", self.shell("logq query --stdin 'rate([1m])' < app.log"))

    def test_inherited_and_future_times_are_told_apart(self):
        self.write("app.log", PIPED + '{"level":"info"}\n\n2090-01-01 10:00:00 INFO later\n')
        self.assertIn(
            "2 entries have no known time, and got the time of an earlier line; "
            "the timestamp of 1 is in the future",
            self.notes("app.log", "--since", "1h"),
        )

    def test_a_file_that_an_earlier_release_has_loaded_is_not_doubled(self):
        node = self.serve({"limits": {"reject_old_samples": False}})
        self.environment["XDG_STATE_HOME"] = str(self.directory)
        at = time.strftime("%FT%TZ", time.gmtime(time.time() - 600))
        self.write("access.log", json.dumps({"time_iso8601": at}) + "\n")
        target = ["--target", node.url, "--label", "service=web", "access.log"]
        # Without detection, it gives the time and leaves the history that 0.7 did.
        self.once("--format", "raw", *target)
        (history,) = (self.directory / "logship/once").iterdir()
        state = json.loads(history.read_text())
        del state["secondary_times"]
        history.write_text(json.dumps(state))
        self.assertIn("1 entry has no known time", self.once(*target).stderr)
        self.assertEqual(self.shell(f"logq -q -c -u web --addr {node.url}"), "1\n")

    def test_what_is_not_read_as_records_is_mentioned(self):
        records = [{"level": "error", "status": 502}] * 2
        for text, note in (
            (json.dumps(records), "JSON array"),
            (json.dumps(records, indent=2), "JSON array"),
            (json.dumps(records[0], indent=2), "indented JSON"),
            ("time,message\n1787220005000,failed\n", "CSV"),
        ):
            self.write("export.log", text)
            self.assertIn(note, self.notes("status=502", "export.log"))
        self.write("long.log", "x" * (2 << 20) + " zebra\n")
        self.assertEqual(self.shell("logq -c zebra long.log"), "1\n")
        self.write("long.log", "x" * (16 << 20) + " zebra\n")
        self.assertIn("1 line was cut at 16 MiB", self.notes("zebra", "long.log"))
        self.shell("mkdir logs; echo a > logs/a.log; echo a > logs/.b.log")
        self.assertIn("skipped ./logs/.b.log", self.notes("a", "./logs"))
