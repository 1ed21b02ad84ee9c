"""The entries that logship makes of entries.txt, and what the server reads of such entries."""

import json
import signal
import time
from pathlib import Path

from client import LOKI, MINUTE
from shipping.agent import ShippingTest

NGINX = (
    "2026/08/20 10:00:00 [error] 7#7: *{0} upstream timed out, client: 10.0.0.{0}, server: , "
    'request: "GET /?a={0} HTTP/1.1", upstream: "http://web:80/{0}", host: "shop{0}"'
)
SLOW_QUERY = (
    "# User@Host: shop{0}[shop] @ localhost []\n# Thread_id: {0}  Schema:   QC_hit: No\n"
    "# Query_time: {0}.5  Rows_sent: {0}\nselect 1;"
)


def read_logs(written: str = "2026-08-20 10:00:00") -> dict[str, list[list[str]]]:
    """Returns the level and the text of each log's entries."""
    table = (Path(__file__).parent / "entries.txt").read_text()
    logs = {}
    for part in table.replace("TIME", written).replace("⇥", "\t").split("\n== ")[1:]:
        name, *rows = part.splitlines()
        entries = logs[name] = []
        for row in rows:
            margin, line = row.split("|", 1)
            if margin.strip():
                entries.append([margin.strip(), line])
            else:
                entries[-1][1] += "\n" + line
    return logs


class EntriesTest(ShippingTest):
    def detect(self, entries: list[list[str]]) -> list[dict]:
        file = self.write("app.log", "".join(text + "\n" for _, text in entries))
        output = self.run_program("logship", "once", "--dry-run", file, status=0).stdout
        return [json.loads(line) for line in output.splitlines()]

    def test_a_log_is_cut_alike_from_the_start_of_any_entry(self):
        for name, entries in read_logs().items():
            for start in range(len(entries)):
                with self.subTest(name, start=start):
                    found = [
                        [entry["metadata"].get("detected_level", "-"), entry["line"]]
                        for entry in self.detect(entries[start:])
                    ]
                    self.assertEqual(found, entries[start:])

    def test_a_slow_query_has_its_own_time(self):
        found = self.detect(read_logs()["slow queries"][1:])
        self.assertEqual(
            [int(entry["time"]) // 10**9 for entry in found],
            [1787220000 + second for second in (0, 5, 6)],
        )

    def test_entries_are_stored_once_across_kills_and_a_rotation(self):
        logs = read_logs(time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime()))
        names = ["Django without a formatter", "Prisma under pm2", "PostgreSQL"]
        texts = [text for name in names for _, text in logs[name]] * 20
        path = self.directory / "app.log"
        path.touch()
        detect = {"max_wait_time": "200ms", "location": "UTC"}
        self.configure([{"type": "file", "paths": [str(path)], "detect": detect}])
        for step in range(1, 4):
            with path.open("a") as file:
                file.write("".join(text + "\n" for text in texts))
            self.outage = "lossy"
            self.start_agent()
            before = (step - 1) * len(texts)
            self.until(lambda count=before: len(self.entries()) > count, "a push is stored")
            self.stop_agent(signal.SIGKILL)
            if step == 3:
                path.rename(f"{path}.1")
                path.touch()
            self.outage = None
            self.start_agent()
            self.expect_lines(texts * step)
            self.stop_agent()

    def test_long_lines_are_accepted_and_get_a_level(self):
        text = "x" * 250_000
        lines = [text, f"  {text}", f"INFO body\n{text}", f"KeyError: {text}"]
        start = time.time_ns() - MINUTE
        entries = [(start + row, {"form": "long"}, line) for row, line in enumerate(lines)]
        self.server.push(entries).checked("the push")
        stored = self.server.entries('{form="long"}', direction="forward")
        levels = [entry.labels["detected_level"] for entry in stored]
        self.assertEqual(levels, ["unknown", "unknown", "info", "error"])

    def test_fields_of_nginx_and_mysql_are_the_same_with_pushdowns(self):
        layouts = [NGINX, SLOW_QUERY, "10:00:00 [error] no stock host=other{0}"]
        lines = [layout.format(number % 5) for number in range(200) for layout in layouts]
        forms = {
            "text": lines,
            "docker": [json.dumps({"log": line + "\n", "stream": "stderr"}) for line in lines],
        }
        start = time.time_ns() - MINUTE
        for form, texts in forms.items():
            entries = [(start + row, {"form": form}, text) for row, text in enumerate(texts)]
            self.server.push(entries).checked("the push")
            self.server.send("POST", "/flush").checked("the flush")
        conditions = [
            'client="10.0.0.3"',
            'host="shop3"',
            'host="other3"',
            'upstream=~".*/3"',
            'request="GET /?a=3 HTTP/1.1"',
            "Query_time > 4",
            'User="shop3" | Schema="" | QC_hit="No"',
        ]
        for form in forms:
            for condition in conditions:
                with self.subTest(condition, form=form):
                    query = f'{{form="{form}"}} | autoparse | {condition}'
                    plain = self.server.entries(query, {"X-Sigyn-Plain": "1"})
                    self.assertEqual(len(plain), 40)
                    self.assertEqual(self.server.entries(query), plain)
                    count = f"sum(count_over_time({query} [1h]))"
                    result = self.server.get(LOKI + "query", query=count)["data"]["result"]
                    self.assertEqual(result[0]["value"][1], "40")
