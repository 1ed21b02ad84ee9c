"""An edit narrows any search to exactly the lines that were clicked."""

import json
import os
import random
import time

from client import SIGYN
from harness import ProcessTest

SEED = int(os.environ.get("SIGYN_TEST_SEED", "1"))
VALUES = ["a", "A", "a*", "ab", "a b", 'q"x', "b\\c", "OR", "-1", "500", "5e2", "(", "|", "é"]
SEARCHES = [
    "",
    "*",
    "paid",
    "paid OR lost",
    "-lost n>=10",
    "service=shop | sort n desc",
    "is:error",
    '{service="shop"}',
    '{service=~".+"} |= "paid" # a comment',
    '{service=~".+"} | json | n < 90',
]


class SearchEditTest(ProcessTest):
    def edited(self, node, text, edit):
        return node.get(SIGYN + "translate", query=text, edits=json.dumps([edit]))["text"]

    def found(self, node, text):
        query = node.get(SIGYN + "translate", query=text)["query"]
        return set(node.lines(query, limit=1000))

    def test_random_edits(self):
        chance, node = random.Random(SEED), self.serve()
        entries = []
        for number in range(200):
            fields = {"level": chance.choice(["info", "error"]), "n": number}
            fields |= {"msg": chance.choice(["paid", "lost", "sent"]), "v": chance.choice(VALUES)}
            labels = {"service": chance.choice(["shop", "till"])}
            entries.append((time.time_ns(), labels, json.dumps(fields, ensure_ascii=False)))
        node.push(entries).checked("the push")
        for _ in range(150):
            text, excludes = chance.choice(SEARCHES), chance.random() < 0.4
            values = chance.sample(VALUES, chance.choice([1, 1, 2]))
            edit = {"field": "v", "values": values, "exclude": excludes, "sources": ["json"]}
            narrowed = self.edited(node, text, edit)
            before = self.found(node, text)
            expected = {line for line in before if (json.loads(line)["v"] in values) != excludes}
            self.assertEqual(self.found(node, narrowed), expected, f"seed {SEED}: {narrowed}")
            self.assertEqual(narrowed.startswith("{"), text.startswith("{"), narrowed)

    def test_terms_reach_a_metric_query_with_a_variable(self):
        node = self.serve()
        text = self.edited(node, 'sum(rate({a="b"} != "x" [$__auto]))', {"terms": "is:error"})
        self.assertEqual(text, 'sum(rate({a="b"} | errors |= "" != "x" [$__auto]))')
        self.assertEqual(
            node.get(SIGYN + "translate", query=text, describe="true")["kind"], "metric"
        )

    def test_invalid_edits(self):
        node = self.serve()
        for edits in "{", "[1]", '[{"field": "a"}]', '[{"terms": "a | stats count()"}]':
            self.assert_response(node.send("GET", SIGYN + "translate", query="a", edits=edits), 400)
