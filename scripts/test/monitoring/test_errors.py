"""`| fingerprint`, and the shipped rule for new errors.

errors/tracebacks.jsonl has the output of small programs with real runtimes and libraries. Each failed in two releases, between which the
directory, all line numbers and the data changed. errors/messages.txt is composed. errors/fingerprints.txt pins what both result in.
"""

import json
import re
import time
from pathlib import Path
from urllib.parse import unquote_plus

from client import DAY, LOKI, MINUTE, SECOND, SIGYN
from listener import Receiver
from server_process import ROOT
from sharing.users import TOKEN_PREFIX, SharingTest, User

SAMPLES = Path(__file__).parent / "errors"
RULES = (Path(ROOT) / "config/rules/errors.yaml").read_text()
EXPRESSION = RULES.split("expr: ")[1].split("        labels")[0]
RELEASED_EXPRESSION = (SAMPLES / "released-rule.yaml").read_text().split("expr: |\n")[1].split("        keep_firing_for")[0]
TRACEBACKS = [json.loads(line) for line in (SAMPLES / "tracebacks.jsonl").read_text().splitlines()]
# One paragraph for each error.
PARAGRAPHS = (SAMPLES / "messages.txt").read_text().split("\n\n")
MESSAGES = [[line.replace("␊", "\n") for line in paragraph.splitlines()] for paragraph in PARAGRAPHS]
SHOP = {"service_name": "shop"}


def release(number):
    return [sample["line"] for sample in TRACEBACKS if sample["release"] == number]


def entries(lines, age, labels=SHOP):
    start = time.time_ns() - age
    return [(start + index, labels, line) for index, line in enumerate(lines)]


class ErrorsTest(SharingTest):
    def start(self, **settings):
        self.has_tenants = False
        self.set_credentials()
        self.client = User(self.node(**settings))

    def push(self, *batches):
        self.client.push([entry for batch in batches for entry in batch]).checked("the push")

    def identify(self, lines, stages=""):
        """Returns `fingerprint title` of each line that passes the stages."""
        name = str(time.time_ns())
        self.client.push(entries(lines, MINUTE, {"service_name": name}), {"X-Sigyn-Join-Lines": "false"}).checked("the push")
        query = f'{{service_name="{name}"}} {stages} | fingerprint'
        return [f"{labels['error_fingerprint']} {labels['error_title']}" for _, labels, _ in self.client.entries(query)]

    def new_errors(self, at):
        result = self.client.get(LOKI + "query", query=EXPRESSION, time=at)["data"]["result"]
        return {(sample["metric"]["service_name"], sample["metric"]["error_title"]) for sample in result}

    def test_groups_and_their_pinned_fingerprints(self):
        """Silences and links contain fingerprints: add lines to fingerprints.txt, but never change one."""
        self.start()
        errors = {}
        for sample in TRACEBACKS:
            errors.setdefault(sample["error"], []).append(sample["line"])
        groups = [*errors.values(), *MESSAGES]
        identities = iter(self.identify([line for lines in groups for line in lines]))
        found = [sorted({next(identities) for _ in lines}) for lines in groups]
        self.assertEqual([group for group in found if len(group) > 1], [], "split")
        self.assertEqual([group for group in found if found.count(group) > 1], [], "merged")
        self.assertEqual([group[0] for group in found], (SAMPLES / "fingerprints.txt").read_text().splitlines())

    def test_a_trace_has_one_fingerprint_in_any_envelope(self):
        self.start()
        # Without a type, the message counts too, and that is another in each envelope.
        lines = [sample["line"] for sample in TRACEBACKS if sample["error"].split()[0] in ("python", "java", "dotnet", "ruby", "php")]
        expected = self.identify(lines)
        envelopes = {
            "JSON": lambda line: json.dumps({"user": "ann", "message": "failed", "error": {"stack_trace": line}}),
            "JSON array": lambda line: json.dumps({"message": "failed", "stackTrace": line.splitlines()}),
            "Docker": lambda line: json.dumps({"log": json.dumps({"msg": "failed", "exc_info": line}) + "\n", "stream": "stderr"}),
            "logfmt": lambda line: f"level=error msg=failed trace={json.dumps(line)} user=ann",
            "colors": lambda line: "".join(f"\x1b[31m{part}\x1b[0m\r\n" for part in line.splitlines()),
        }
        for name, wrap in envelopes.items():
            with self.subTest(name):
                self.assertEqual(self.identify([wrap(line) for line in lines]), expected)

    def test_an_exception_in_metadata(self):
        self.start()
        line = release(1)[0]
        attributes = [{"exception_stacktrace": line}, {"exception_type": "KeyError", "exception_message": "no sku 7"},
                      {"exception_type": "OSError"}, {"error_group": "bank"}]
        self.push([(time.time_ns() - SECOND + index, SHOP, "failed", metadata) for index, metadata in enumerate(attributes)])
        expected = [self.identify([line])[0].split(" ", 1)[1], "failed: KeyError: no sku <_>", "failed: OSError", "bank"]
        for _ in range(2):
            query = 'sum by (error_title) (count_over_time({service_name="shop"} | fingerprint [1h]))'
            result = self.client.get(LOKI + "query", query=query)["data"]["result"]
            self.assertCountEqual([sample["metric"]["error_title"] for sample in result], expected)
            self.client.send("POST", "/flush").checked("the flush")

    def test_which_lines_are_errors(self):
        self.start()
        self.assertEqual(len(self.identify(release(1), "| errors")), len(release(1)))
        failures = ["WARN failed to send the mail", "dial tcp 10.0.0.1:3306: connect: connection refused", "socket.timeout: timed out",
                    "shop[7]: segfault at 0", "WARN the container was OOMKilled"]
        self.assertEqual(len(self.identify(failures, "| errors")), len(failures))
        others = ["9 passed, 0 failed", "WARN slow request", "INFO retrying after TimeoutException: x", "ann has signed in",
                  'method=Get err=null took="1ms"']
        self.assertEqual(self.identify(others, "| errors"), [])

    def test_a_deployment_notifies_only_of_its_new_error(self):
        receiver = self.closing(Receiver())
        receivers = {"chats": [{"url": receiver.url, "form": "json"}]}
        self.start(ruler__receivers_file=self.write("receivers.yaml", receivers))
        muted = "ERROR the cache is cold"
        matchers = f'{{error_fingerprint="{self.identify([muted])[0].split()[0]}"}}'
        self.client.send("POST", SIGYN + "silences", {"matchers": matchers, "duration": "365d", "comment": "muted"}).checked("the silence")
        new = next(sample for sample in TRACEBACKS if sample["error"] == "python query" and sample["release"] == 2)["line"]
        known = [sample["line"] for sample in TRACEBACKS if sample["release"] == 1 and sample["error"] != "python query"]
        # A bare name in a message can make another variant.
        self.push(entries([re.sub(r"\bann\b", "bob", line) for line in known], 6 * DAY))
        rules = self.write("errors.yaml", RULES.replace("interval: 1m", "interval: 1s"))
        self.run_program("logq", "rules", "load", rules, "--addr", self.client.url, "--bearer-token", TOKEN_PREFIX + "admin", status=0)
        self.push(entries([*release(2), muted], SECOND))
        self.until(receiver.alerts)
        self.assertEqual([(alert["annotations"]["summary"], alert["line"]) for alert in receiver.alerts()],
                         [("shop logs a new error: sqlite3.OperationalError in query (shop.py)", new)])

        self.push(entries([new, "ERROR the disk is full"], 0))
        self.until(lambda: len(receiver.alerts()) > 1)
        self.assertEqual([alert["labels"]["error_title"] for alert in receiver.alerts() if "line" in alert][1:], ["the disk is full"])

    def test_a_chat_links_to_each_of_several_errors(self):
        chat = self.closing(Receiver())
        self.start(ruler__chat_url=chat.url, ruler__external_url="https://logs.example")
        names = ["cache", "queue", "index", "mailer", "bank", "ledger", "printer", "archive"]
        lines = [f"ERROR the {name} is unavailable" for name in names]
        rules = self.write("errors.yaml", RULES.replace("interval: 1m", "interval: 1s"))
        self.run_program("logq", "rules", "load", rules, "--addr", self.client.url, "--bearer-token", TOKEN_PREFIX + "admin", status=0)
        self.push(entries(lines, SECOND))
        self.until(chat.bodies)
        terms = [unquote_plus(text) for text in re.findall(r"#/errors/([^?|]+)", chat.bodies()[0]["text"])]
        examples = [group["example"] for term in terms for group in self.client.get(SIGYN + "errors", query=term)["groups"]]
        self.assertCountEqual(examples, lines)

    def test_a_late_error_is_new(self):
        self.start()
        self.push(entries(["ERROR the cache is cold"], 2 * DAY))
        self.push(entries(["ERROR the cache is cold", "ERROR the disk is full"], 50 * MINUTE))
        self.assertEqual(self.new_errors(time.time_ns()), {("shop", "the disk is full")})

    def test_a_window_that_exceeds_retention_is_counted_exactly(self):
        """The pane in which retention ends is read again."""
        self.start(retention__period="72h")
        now = time.time_ns()
        edge = [now - 3 * DAY + 30 * MINUTE + index * SECOND // 100 for index in range(-100, 1500)]
        times = edge + [now - DAY - index * SECOND for index in range(5200)]
        self.push([(at, SHOP, "ERROR x") for at in times])
        for minutes in range(4):
            query = 'sum(count_over_time({service_name="shop"} | fingerprint | error_title="x" [7d] offset 1h))'
            data = self.client.get(LOKI + "query", query=query, time=now + minutes * MINUTE)["data"]
            self.assertEqual(int(data["result"][0]["value"][1]), len(times))
        self.assertLess(data["stats"]["summary"]["totalPostFilterLines"], 2 * len(edge))

    def test_a_repeated_evaluation_of_the_released_rule_does_not_read_the_week(self):
        self.start(retention__period="168h")
        now, count = time.time_ns(), 5200
        self.push([(now - 6 * DAY * index // count, SHOP, "ERROR x") for index in range(1, count)])
        self.client.flush()

        def lines_read(at):
            return self.client.get(LOKI + "query", query=RELEASED_EXPRESSION, time=at)["data"]["stats"]["summary"]["totalPostFilterLines"]

        self.assertGreater(lines_read(now), count)
        lines_read(now + MINUTE)
        self.push([(now + MINUTE, SHOP, "ERROR x")])
        self.assertLess(lines_read(now + 2 * MINUTE), count / 20)
