"""What each kind of receiver gets about an exception, also after it has been down."""

import itertools
import json
import re
import time
from pathlib import Path
from urllib.parse import unquote

from client import LOKI, SECOND, SIGYN
from erasure.test_rewrites import redact
from harness import ProcessTest, make_certificate
from listener import Receiver
from monitoring.test_receivers import Mailbox
from server_process import ROOT

RULES = Path(ROOT, "config/rules/errors.yaml").read_text()
LIBRARY = '  File "/usr/lib/python3/site-packages/web/base.py", line 7, in run\n    step()\n'
HEADLINE = "ProgrammingError: column discount does not exist"
UNRELATED = {
    f"job{number}": f"ERROR the disk sd{letters[0]}{letters[1]} is full"
    for number, letters in enumerate(itertools.product("abcdef", "abcdefghij"))
}


def traceback(exception: str = HEADLINE) -> str:
    return (
        "ERROR Internal Server Error: /cart\nTraceback (most recent call last):\n"
        + LIBRARY * 80
        + f'  File "/srv/shop/orders/views.py", line 12, in cart\n    load()\n{exception}'
    )


class ErrorMessageTests(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        self.endpoint = self.closing(Receiver())

    def hook(self, name: str, **keys: str) -> dict[str, str]:
        matchers = '{alertname=~"NewError|Trouble"}'
        return {"name": name, "url": self.endpoint.url + name, "matchers": matchers} | keys

    def start(self, **others: object) -> None:
        chats = [self.hook("chat"), self.hook("json", form="json")]
        file = self.write("receivers.yaml", {"chats": chats} | others)
        self.node = self.serve({"ruler": {"receivers_file": file}})

    def watch_errors(self) -> None:
        rules = self.write("errors.yaml", re.sub(r"interval: \w+", "interval: 1s", RULES))
        self.run_program("logq", "rules", "load", rules, "--addr", self.node.url, status=0)
        self.until(lambda: not self.node.get(SIGYN + "errors/notifications")["learning"])

    def watch_lines(self) -> None:
        rule = {"alert": "Trouble", "expr": 'sum(count_over_time({service_name="shop"} [1h]))'}
        group = {"name": "lines", "interval": "1s", "rules": [rule]}
        self.node.send("POST", LOKI + "rules/test", group).checked("the rule")

    def push(self, **lines: str) -> None:
        now = time.time_ns() - SECOND
        entries = [(now, {"service_name": service}, line) for service, line in lines.items()]
        self.node.push(entries).checked("the push")

    def only(self, name: str) -> dict | bytes:
        self.until(lambda: self.endpoint.bodies(name), f"{name} is notified")
        body, *others = self.endpoint.bodies(name)
        self.assertEqual(others, [])
        return body

    def test_an_alert_quotes_the_exception_of_a_long_trace(self) -> None:
        self.start()
        self.push(shop=traceback())
        self.watch_lines()
        quote = f"{HEADLINE} (orders/views.py:12 in cart)"
        self.assertIn(quote, self.only("chat")["text"])
        [alert] = self.only("json")["alerts"]
        self.assertEqual(alert["headline"], quote)
        self.assertLessEqual(len(alert["line"]), 4096)
        self.assertIn(HEADLINE, alert["line"])

    def test_only_receivers_that_quote_lines_get_the_message(self) -> None:
        self.certificate, self.key = make_certificate(self.directory, "mail")
        mailbox = Mailbox(self, "plain")
        addresses = {"from": "sigyn@example.com", "to": "ann@example.com"}
        body = '{"a": ["{{ .Title }}", "{{ .CommonLabels }}", "{{ .CommonAnnotations }}"]}'
        self.start(
            pagerduty=[self.hook("pager", routing_key="key")],
            email=[{"url": mailbox.url, "require_tls": False} | addresses],
            webhooks=[self.hook("bare", body=body)],
            alertmanagers=[self.hook("manager")],
        )
        self.watch_errors()
        self.push(shop=traceback())
        self.until(lambda: mailbox.envelopes)
        subject = mailbox.envelopes[0].message["Subject"]
        for text in self.only("chat")["text"], self.only("pager")["payload"]["summary"], subject:
            self.assertIn(HEADLINE, text)
            self.assertIn("orders/views.py:12", text)
        for name in "bare", "manager/api/v2/alerts":
            self.assertIn("ProgrammingError", str(self.only(name)))
            self.assertNotIn("discount", str(self.only(name)))
        [alert] = self.only("json")["alerts"]
        group = "error:{error_fingerprint}.{error_variant}@shop".format(**alert["labels"])
        self.assertEqual(unquote(alert["generatorURL"]).partition("#")[2], "/errors/" + group)

    def test_a_burst_is_one_message_and_one_incident(self) -> None:
        self.start(pagerduty=[self.hook("pager", routing_key="key")])
        self.watch_errors()
        self.push(shop=traceback(), **UNRELATED)
        text = self.only("chat")["text"]
        self.assertIn(HEADLINE, text.splitlines()[1])
        self.assertEqual(text.count("•"), 61)
        self.assertEqual(len(self.only("json")["alerts"]), 61)
        self.assertEqual(self.only("pager")["payload"]["custom_details"]["errors"].count("•"), 61)

    def test_a_chat_that_rejects_a_long_digest_gets_a_shorter_one(self) -> None:
        self.endpoint.bytes_max = {"chat": 2500}
        self.start()
        self.watch_errors()
        self.push(**UNRELATED)
        text = self.only("chat")["text"]
        self.assertRegex(text, rf"and {60 - text.count('•')} more · <http\S+/#/errors\?")

    def test_a_waiting_digest_survives_a_restart_and_obeys_silences_and_erasure(self) -> None:
        self.endpoint.down = {"json"}
        self.start()
        self.watch_errors()
        self.push(shop=traceback(), mail="ERROR the queue is full", bank="ERROR annabel is broke")
        self.only("chat")
        self.node.stop()
        self.node.start()
        silence = {"matchers": '{service_name="mail"}', "duration": "1h", "comment": "known"}
        self.node.send("POST", SIGYN + "silences", silence).checked("the silence")
        bank = '{service_name="bank"}'
        self.node.send("POST", LOKI + "delete", query=bank, start=1000000000).checked("the erasure")
        self.recover()
        alerts = self.only("json")["alerts"]
        services = {alert["labels"]["service_name"] for alert in alerts}
        self.assertEqual(services, {"[REDACTED]", "shop"})
        self.assertNotIn("annabel", json.dumps(alerts))
        [shop] = [alert for alert in alerts if "line" in alert]
        self.assertEqual(shop["labels"]["error_title"], "ProgrammingError in cart (views.py)")
        self.assertIn(HEADLINE, shop["headline"])
        self.assertEqual(len(self.endpoint.bodies("chat")), 1)

    def test_a_waiting_alert_obeys_redaction(self) -> None:
        self.endpoint.down = {"json"}
        self.start()
        self.push(shop=traceback("KeyError: 'annabel'"))
        self.watch_lines()
        self.only("chat")
        redact(self.node, selector='{service_name="shop"}', text="annabel").checked("the redaction")
        self.recover()
        [alert] = self.only("json")["alerts"]
        self.assertIn("KeyError: '[REDACTED]'", alert["headline"])
        self.assertNotIn("annabel", json.dumps(alert))

    def recover(self) -> None:
        """Lets the attempt fail that may be under way, and accepts the next."""
        attempts = self.endpoint.attempts.count("json")
        self.until(lambda: self.endpoint.attempts.count("json") > attempts)
        self.endpoint.down = set()
