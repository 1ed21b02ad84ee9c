"""Metric queries that need a line's length, or one of its fields, do not render each line."""

import time

from client import LOKI, MINUTE
from harness import ProcessTest

LINES = [
    f"level={'info' if number % 50 else 'error'} login from 192.0.2.{number % 5} port {number}"
    for number in range(3000)
]
BYTES = sum(map(len, LINES))
# Each with the sum of its samples.
QUERIES = {
    'bytes_over_time({job="ssh"}[1h])': BYTES,
    'count by (ip) (count_over_time({job="ssh"} | pattern `<_> from <ip> port` [1h]))': 6,
}


class RenderedBytesTests(ProcessTest):
    def test_few_lines_are_rendered(self):
        server = self.serve(settings={"query.parts_cache": "0B"})
        timed = enumerate(LINES, time.time_ns() - MINUTE)
        server.push((at, {"job": "ssh"}, line) for at, line in timed).checked("the push")
        server.flush()
        for query, total in QUERIES.items():
            with self.subTest(query):
                data = server.get(LOKI + "query", query=query)["data"]
                self.assertEqual(sum(int(sample["value"][1]) for sample in data["result"]), total)
                self.assertLess(data["stats"]["sigyn"]["bytesRendered"], BYTES / 10)
