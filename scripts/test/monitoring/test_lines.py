"""One table of composed sample lines, with a column for each reader of lines: lines.txt. A new format gets a row there."""

import json
import time
from pathlib import Path

from client import LOKI, MINUTE, SIGYN
from sharing.users import SharingTest, User

SYMBOLS = str.maketrans({"␊": "\n", "⇥": "\t", "␍": "\r", "␣": "\u00a0"})
COPIES = 20


def read_table():
    text = (Path(__file__).parent / "lines.txt").read_text()
    paragraphs = [
        [line for line in part.splitlines() if not line.startswith("#")]
        for part in text.split("\n\n")
    ]
    rows = [
        {line[:9].strip(): line[9:].translate(SYMBOLS) for line in lines} for lines in paragraphs
    ]
    return [row for row in rows if row]


class LinesTest(SharingTest):
    def setUp(self):
        super().setUp()
        self.has_tenants = False
        self.set_credentials()
        self.client = User(self.node())
        self.rows = read_table()
        start = time.time_ns() - MINUTE
        entries = [
            (start + copy, {"row": str(number)}, row["line"])
            for number, row in enumerate(self.rows)
            for copy in range(COPIES)
        ]
        self.client.push(entries).checked("the push")

    def labels(self, number, stages=""):
        """The labels of the row's line after the stages; None if they drop it."""
        found = self.client.entries(f'{{row="{number}"}} {stages}')
        return found[0][1] if found else None

    def shipped_levels(self, line):
        file = self.write("sample.log", line + "\n")
        output = self.run_program("logship", "once", "--dry-run", file, status=0).stdout
        entries = map(json.loads, output.splitlines())
        return " ".join(entry["metadata"].get("detected_level", "-") for entry in entries)

    def read(self, number):
        """What each of the server's readers makes of a row, in the spelling of the table."""
        own = self.labels(number)
        fields = {
            name: value
            for name, value in self.labels(number, "| autoparse").items()
            if name not in own
        }
        error = self.labels(number, "| errors | fingerprint")
        patterns = self.client.get(SIGYN + "patterns", query=f'{{row="{number}"}}')["data"]
        return {
            "line": self.rows[number]["line"],
            "level": own["detected_level"],
            "fields": " ┆ ".join(f"{name}={value}" for name, value in sorted(fields.items()))
            or "-",
            "pattern": patterns[0]["pattern"] if patterns else "-",
            "error": error["error_title"] if error else "-",
        }

    def test_each_reader_reads_each_row_before_and_after_a_flush(self):
        self.maxDiff = None
        self.assertGreater(len(self.rows), 40)
        shipped = [{"logship": self.shipped_levels(row["line"])} for row in self.rows]
        for is_flushed in (False, True):
            if is_flushed:
                self.client.send("POST", "/flush").checked("the flush")
            for number, row in enumerate(self.rows):
                with self.subTest(row["line"][:60], is_flushed=is_flushed):
                    self.assertEqual(self.read(number) | shipped[number], row)

    def test_a_search_for_errors_and_its_negation_divide_the_lines(self):
        def rows(search):
            query = self.client.get(SIGYN + "translate", query=search)["query"]
            return {
                labels["row"] for _, labels, _ in self.client.entries(query + " | distinct row")
            }

        errors = {str(number) for number, row in enumerate(self.rows) if row["error"] != "-"}
        self.assertEqual(rows("is:error"), errors)
        self.assertEqual(
            rows("-is:error"), {str(number) for number in range(len(self.rows))} - errors
        )
        self.assertEqual(rows("is:error OR row=0"), errors | {"0"})

    def test_a_level_filter_reads_only_the_blocks_and_lines_of_that_level(self):
        # The table has fatal lines too.
        self.client.send("POST", "/flush").checked("the flush")
        start = time.time_ns() - MINUTE
        for part in range(3):
            lines = [
                f"level={'fatal' if (part, number) == (1, 7) else 'info'} order={number}"
                for number in range(500)
            ]
            self.client.push(
                [(start + number, {"part": str(part)}, line) for number, line in enumerate(lines)]
            ).checked("the push")
            self.client.send("POST", "/flush").checked("the flush")
        for stage in (
            'detected_level="fatal"',
            'detected_level!~"(?i)info|debug"',
            'logfmt | detected_level=~"fatal|error"',
            "errors",
        ):
            with self.subTest(stage):
                data = self.client.get(LOKI + "query_range", query='{part=~".+"} | ' + stage)[
                    "data"
                ]
                self.assertEqual(
                    [line for stream in data["result"] for _, line in stream["values"]],
                    ["level=fatal order=7"],
                )
                self.assertEqual(data["stats"]["sigyn"]["blocksRead"], 1)
                self.assertLess(data["stats"]["sigyn"]["bytesRendered"], 100)
