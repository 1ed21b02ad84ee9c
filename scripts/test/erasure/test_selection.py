"""`logq delete create` selects what `logq query` shows, and says how much that is."""
import re
import time

from client import DAY, SECOND, timestamp
from harness import ProcessTest


class SelectionTest(ProcessTest):
    def start(self, entries, **limits):
        self.server = self.serve({"limits": {"reject_old_samples": False, **limits}})
        entries = [(at, {"app": "a"}, line, {}) for at, line in entries]
        self.server.push(entries[::2]).checked("push")
        self.server.flush()
        self.server.push(entries[1::2]).checked("push")

    def logq(self, *arguments):
        return self.run_program("logq", *arguments, "--addr", self.server.url)

    def shown(self, query, *flags):
        result = self.logq("query", query, *flags, "--output", "raw")
        self.assertLess(result.returncode, 2, result.stderr)
        return set(result.stdout.splitlines())

    def everything(self):
        return self.shown('{app="a"}', "--from", "0", "--to", "4000000000")

    def erased(self, query, *flags):
        """Returns the lines that a request hides and its stderr, and cancels it."""
        before = self.everything()
        result = self.logq("delete", "create", query, *flags)
        self.assertRegex(result.stdout, r"\A[0-9a-f]{8}\n\Z", result.stderr)
        hidden = before - self.everything()
        self.assertEqual(int(re.match(r"logq: (\d+) matching line", result.stderr)[1]), len(hidden), result.stderr)
        self.assertEqual(self.logq("delete", "cancel", result.stdout.strip()).returncode, 0)
        return hidden, result.stderr

    def test_both_ends_are_exact_to_the_nanosecond(self):
        now = time.time_ns()
        edge = (now - DAY) // SECOND * SECOND
        times = [SECOND, 2 * SECOND, edge - 1, edge, edge + 1, edge + 2, edge + SECOND - 1, edge + SECOND, now - SECOND, now + 300 * SECOND]
        self.start([(at, f"line {number}") for number, at in enumerate(times)], max_query_length="0s")
        for start, end, count in [(edge, edge + SECOND, 4), (edge + 1, edge + 2, 1), (edge - 1, edge, 1), (edge + 2, edge + SECOND + 1, 3),
                                  (SECOND, 2 * SECOND, 1), (edge + SECOND, now + DAY, 3), (edge + 3, edge + 4, 0)]:
            with self.subTest(f"{start - edge} to {end - edge}"):
                flags = "--from", timestamp(start), "--to", timestamp(end)
                shown = self.shown('{app="a"}', *flags)
                self.assertEqual((self.erased('{app="a"}', *flags)[0], len(shown)), (shown, count))
        hidden, said = self.erased('{app="a"}')
        self.assertEqual(hidden, {"line 8"})
        self.assertIn("the default range is one hour", said)
        self.assertEqual(len(self.erased('{app="a"}', "--all-time")[0]), len(times))
        self.assertEqual(self.erased('{app="a"}', "--all-time", "--to", timestamp(edge))[0], {"line 0", "line 1", "line 2"})

    def test_no_query_limit_applies(self):
        now = time.time_ns()
        self.start([(now - days * DAY, f"secret {days}") for days in (0, 1, 2, 40, 400, 10_000)], max_query_length="1h",
                   max_query_lookback="2h", max_query_bytes_read=1, max_entries_limit_per_query=1)
        query = '{app="a"} |= "secret"'
        dry = self.logq("delete", "create", query, "--all-time", "--dry-run", "--quiet")
        self.assertEqual((dry.returncode, dry.stdout), (0, ""))
        self.assertRegex(dry.stderr, r"(?s)^logq: 6 matching lines from the beginning to .*max_query_lookback.*nothing is deleted")
        self.assertEqual(self.logq("delete", "list").returncode, 1)
        self.assertIn("5 matching lines from 2000-01-01T00:00:00Z", self.logq("delete", "create", query, "--from", "2000-01-01").stderr)
        self.assertIn("1 matching line from", self.logq("delete", "create", query, "--all-time").stderr)
        self.assertIn("0 matching lines", self.logq("delete", "create", query, "--all-time", "--dry-run").stderr)
        self.assertEqual(len(self.logq("delete", "list", "--timezone", "America/New_York").stdout.splitlines()), 3)

    def test_lines_on_which_a_stage_fails_are_reported_and_can_be_included(self):
        now = time.time_ns() - SECOND
        self.start([(now, '{"n":1}'), (now + 1, '{"n":9}'), (now + 2, '{"n":"x"}'), (now + 3, '{"n":"y"}')], max_query_length="0s")
        query = '{app="a"} | json | n > 5'
        hidden, said = self.erased(query)
        self.assertEqual(hidden, {'{"n":9}'})
        self.assertIn("keeping 2 lines on which a stage fails", said)
        self.assertEqual(self.erased(f"{query} {re.search('`(.*)`', said)[1]}")[0], self.shown(query))

    def test_invalid_requests_create_nothing(self):
        self.start([(time.time_ns(), "one"), (time.time_ns(), "two")])
        for arguments, message in [(['{app="a"}', "--all-time", "--since", "1h"], "--all-time cannot be combined"),
                                   (['{app="a"}', "--all-time", "--from", "0"], "--all-time cannot be combined"),
                                   (['{app="a"}', "--from", "4000000000", "--to", "4000000001"], "cannot delete in the future"),
                                   (['{app="a"} |~ "("'], "parse error"), (['rate({app="a"}[1m])', "--dry-run"], "only log queries")]:
            result = self.logq("delete", "create", *arguments)
            self.assertEqual((result.returncode, result.stdout, result.stderr.count("\n")), (2, "", 1), result.stderr)
            self.assertIn(message, result.stderr)
        self.assertEqual(self.logq("delete", "list").returncode, 1)
