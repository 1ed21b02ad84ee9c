"""Routing, PagerDuty, e-mail, templated webhooks and reloading, with a real SMTP server."""
import email
import email.policy
import hmac
import logging
import ssl
import time

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

from client import LOKI, SIGYN
from harness import make_certificate
from listener import Receiver
from manual.pages import block
from manual.test_tasks import ManualTest
from server_process import LOOPBACK, PATIENCE, free_port
from sharing.users import SharingTest, User

HOSTILE = 'x", "admin": true, "y": "\\ {{ .Tenant }} <!channel> é\r\nBcc: thief@localhost\r\n.\r\nQUIT'
logging.getLogger("mail.log").disabled = True


class Endpoint(Receiver):
    def changes(self, name):
        return [(body["groupLabels"]["alertname"], body["status"]) for body in self.bodies(name)]


class Mailbox:
    """An SMTP server with the login sigyn:secret, which also offers mechanisms that fail. `mode` is starttls, implicit or plain."""

    def __init__(self, test, mode, **more):
        self.envelopes, self.objection = [], None
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        context.load_cert_chain(test.certificate, test.key)
        options = {
            "starttls": {"tls_context": context, "require_starttls": True, "auth_required": True},
            "implicit": {"ssl_context": context, "auth_require_tls": False},
            "plain": {},
        }[mode]
        controller = Controller(self, hostname=LOOPBACK, port=free_port(), server_hostname="localhost", ready_timeout=PATIENCE,
                                authenticator=self.authenticate, **options, **more)
        controller.start()
        test.addCleanup(controller.stop)
        self.url = f"{'smtps' if mode == 'implicit' else 'smtp'}://{LOOPBACK}:{controller.port}"

    def authenticate(self, _server, _session, _envelope, _mechanism, login):
        return AuthResult(success=(login.login, login.password) == (b"sigyn", b"secret"), handled=False)

    async def auth_GSSAPI(self, _server, _arguments):
        return AuthResult(success=False, handled=False)

    auth_NTLM = auth_DIGEST__MD5 = auth_GSSAPI

    async def auth_CRAM__MD5(self, server, _arguments):
        response = await server.challenge_auth("challenge")
        return AuthResult(success=response == b"sigyn " + hmac.new(b"secret", b"challenge", "md5").hexdigest().encode(), handled=False)

    async def handle_RCPT(self, _server, _session, envelope, address, _options):
        if address.startswith("unknown@"):
            return "550 5.1.1 no such user"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, _server, session, envelope):
        envelope.is_authenticated = bool(session.authenticated)
        envelope.message = email.message_from_bytes(envelope.content, policy=email.policy.strict)
        if objection := self.objection and self.objection(envelope.message):
            return objection
        self.envelopes.append(envelope)
        return "250 OK"


class ReceiverTest(SharingTest):
    def setUp(self):
        super().setUp()
        self.endpoint = self.closing(Endpoint())

    def start(self, **receivers):
        self.write("receivers.yaml", receivers)
        self.server = self.node(ruler__receivers_file=self.directory / "receivers.yaml", ruler__external_url="http://logs.example")
        self.client = User(self.server, tenant="a")

    def reload(self, **receivers):
        before = self.server.log.read_text().count("reloaded the receivers file")
        self.write("receivers.yaml", receivers)
        self.until(lambda: self.server.log.read_text().count("reloaded the receivers file") > before)

    def hook(self, name, **keys):
        return {"name": name, "url": self.endpoint.url + name} | keys

    def fire(self, name, expression="vector(1)", **keys):
        group = {"name": name, "interval": "200ms", "rules": [{"alert": name, "expr": expression} | keys]}
        self.client.send("POST", LOKI + "rules/test", group).checked("the group")

    def fire_on_line(self, name, **keys):
        self.client.push_line(HOSTILE, app="shop").checked("the push")
        self.fire(name, 'sum by (app) (count_over_time({app="shop"}[1h]))', **keys)

    def remove(self, name):
        self.client.send("DELETE", LOKI + "rules/test/" + name).checked("the deletion")

    def receivers(self):
        return self.client.get(SIGYN + "receivers")

    def logq(self, *arguments):
        return self.run_program("logq", "receivers", *arguments, "--addr", self.server.url, "--org-id", "a",
                                LOKI_BEARER_TOKEN="secret-token-of-admin")


class RoutingTests(ReceiverTest):
    def route(self, labels, client=None):
        response = (client or self.client).get(SIGYN + "receivers/route", labels=labels)
        return [(receiver["name"], receiver["type"]) for receiver in response["receivers"]]

    def test_pagerduty_and_a_templated_webhook(self):
        body = ('{"status": "{{ .Status }}", "lines": '
                '[{{ range $i, $a := .Alerts }}{{ if $i }}, {{ end }}"{{ $a.Line }}", "{{ $a.SilenceURL }}"{{ end }}]}')
        self.start(pagerduty=[self.hook("pager", routing_key="key", matchers='{severity="page"}', tenants=["a"])],
                   webhooks=[self.hook("hook", body=body, matchers='{app="shop"}'), self.hook("rest", default=True)])
        self.assertEqual(self.route('{severity="page", app="shop"}'), [("pager", "pagerduty"), ("hook", "webhook")])
        self.assertEqual(self.route("{}"), [("rest", "json")])
        self.assertEqual(self.route('{severity="page"}', User(self.server, tenant="b")), [("rest", "json")])
        for labels in ["", "{", '{a=~"b"}', '{a="b", a="c"}']:
            self.assert_response(self.client.send("GET", SIGYN + "receivers/route", labels=labels), 400, "invalid labels")

        self.fire_on_line("Shop", labels={"severity": "page"})
        self.fire("Two", 'label_replace(vector(1), "n", "1", "", "") or label_replace(vector(1), "n", "2", "", "")',
                  labels={"severity": "page"})
        self.until(lambda: (len(self.endpoint.bodies("pager")), len(self.endpoint.bodies("hook"))), equals=(2, 1))
        [event] = [event for event in self.endpoint.bodies("pager") if event["payload"]["class"] == "Shop"]
        self.assertEqual((event["routing_key"], event["event_action"], event["payload"]["severity"]), ("key", "trigger", "critical"))
        self.assertEqual(event["payload"]["custom_details"]["line"], HOSTILE)
        self.assertEqual([link["text"] for link in event["links"]], ["open", "silence"])
        self.assertEqual(self.endpoint.bodies("hook"), [{"status": "firing", "lines": [HOSTILE, event["links"][1]["href"]]}])

        self.remove("Shop")
        self.remove("Two")
        self.until(lambda: len(self.endpoint.bodies("pager")), equals=4)
        keys = {action: {event["dedup_key"] for event in self.endpoint.bodies("pager") if event["event_action"] == action}
                for action in ["trigger", "resolve"]}
        self.assertEqual((len(keys["trigger"]), keys["trigger"]), (2, keys["resolve"]))
        self.assertEqual(self.endpoint.bodies("rest"), [])

    def test_an_unrouted_alert_is_visible_until_a_default_is_added(self):
        pager = self.hook("pager", matchers='{severity="page"}')
        self.start(webhooks=[pager])
        self.fire("Forgotten")
        self.until(lambda: self.client.metric("sigyn_alerts_unrouted"), equals=1)
        self.assertIn("Forgotten", self.logq("unrouted").stdout)
        self.assertNotIn("unrouted", User(self.server, tenant="b").get(SIGYN + "receivers"))
        self.reload(webhooks=[pager, self.hook("rest", default=True)])
        self.until(lambda: self.endpoint.changes("rest"), equals=[("Forgotten", "firing")])
        self.assertEqual((self.client.metric("sigyn_alerts_unrouted"), self.endpoint.attempts), (0, ["rest"]))


class ReloadTests(ReceiverTest):
    def test_what_waits_survives_reloads_once(self):
        self.endpoint.down = {"typo", "removed"}
        self.start(webhooks=[self.hook("fixed", url=self.endpoint.url + "typo"), self.hook("removed"), self.hook("kept")])
        self.fire("A")
        self.until(lambda: set(self.endpoint.attempts), equals={"typo", "removed", "kept"})
        self.reload(webhooks=[self.hook("added"), self.hook("kept"), self.hook("fixed")])
        self.endpoint.down = set()
        self.until(lambda: all(self.endpoint.bodies(name) for name in ["fixed", "removed", "added"]))
        self.remove("A")
        for name in ["fixed", "kept", "added"]:
            self.until(lambda name=name: self.endpoint.changes(name), equals=[("A", "firing"), ("A", "resolved")])
        self.assertEqual(self.endpoint.changes("removed"), [("A", "firing")])
        self.assertNotIn("is lost", self.server.log.read_text())

    def test_an_empty_file_keeps_the_receivers(self):
        self.start(webhooks=[self.hook("hook")])
        (self.directory / "receivers.yaml").write_text("")
        self.until(lambda: self.endpoint.changes("hook"), equals=[("SigynReceiversInvalid", "firing")])
        self.assertIn("to remove all receivers, write {}", self.server.log.read_text())
        self.reload()
        self.assertEqual(self.receivers()["receivers"], [])

    def test_an_invalid_file_keeps_the_receivers_and_says_so(self):
        self.start()
        hooks = [self.hook("pager", matchers='{severity="page"}'), self.hook("rest", default=True)]
        self.reload(webhooks=hooks, remote_write=[self.hook("write")])
        self.write("receivers.yaml", {"webhooks": [{"url_file": str(self.directory / "secret"), "name": "rest"}]})
        self.until(lambda: self.endpoint.changes("rest"), equals=[("SigynReceiversInvalid", "firing")])
        self.assertEqual((self.client.metric("sigyn_receivers_file_current"), self.receivers()["reloadFailed"]), (0, True))
        self.assertEqual(self.server.log.read_text().count("cannot reload the receivers file"), 1)
        self.fire("A", labels={"severity": "page"})
        self.until(lambda: self.endpoint.changes("pager"), equals=[("A", "firing")])
        self.until(lambda: len(self.endpoint.bodies("write")) > 0)
        self.write("secret", self.endpoint.url + "rest")
        self.until(lambda: ("SigynReceiversInvalid", "resolved") in self.endpoint.changes("rest"))
        self.assertEqual([receiver["name"] for receiver in self.receivers()["receivers"]], ["rest"])


class MailTests(ReceiverTest):
    def setUp(self):
        super().setUp()
        self.certificate, self.key = make_certificate(self.directory, "mail")

    def mail(self, name, mailbox, **keys):
        entry = {"name": name, "url": mailbox.url, "from": "sigyn@example.com", "to": "a@example.com",
                 "tls": {"ca_file": str(self.certificate)}, "basic_auth": {"username": "sigyn", "password": "secret"}} | keys
        return {key: value for key, value in entry.items() if value is not None}

    def test_a_line_stays_text_over_each_kind_of_connection(self):
        boxes = {mode: Mailbox(self, mode) for mode in ["starttls", "implicit", "plain"]}
        self.start(email=[self.mail("starttls", boxes["starttls"]), self.mail("implicit", boxes["implicit"]),
                          self.mail("plain", boxes["plain"], basic_auth=None, require_tls=False)])
        self.fire_on_line("Shop", annotations={"summary": "é\r\nBcc: thief@example.com"})
        self.until(lambda: all(box.envelopes for box in boxes.values()))
        self.remove("Shop")
        for mode, box in boxes.items():
            self.until(lambda box=box: len(box.envelopes), equals=2)
            firing, resolved = box.envelopes
            self.assertEqual((firing.mail_from, firing.rcpt_tos), ("sigyn@example.com", ["a@example.com"]))
            self.assertEqual(firing.is_authenticated, mode != "plain")
            self.assertRegex(firing.message["Subject"], r"^\[FIRING:1\] Shop: shop: .*é  Bcc: thief@example.com")
            self.assertIsNone(firing.message["Bcc"])
            self.assertAlmostEqual(firing.message["Date"].datetime.timestamp(), time.time(), delta=300)
            for text in [HOSTILE.splitlines()[0], "open: http://logs.example/", "silence: http://logs.example/"]:
                self.assertIn(text, firing.message.get_content())
            self.assertIn("[RESOLVED] Shop", resolved.message["Subject"])
            self.assertNotEqual(firing.message["Message-ID"], resolved.message["Message-ID"])

    def test_servers_with_one_usable_mechanism(self):
        excluded = {"login": ["PLAIN", "CRAM-MD5"], "cram": ["PLAIN", "LOGIN", "DIGEST-MD5"]}
        boxes = {name: Mailbox(self, "starttls", auth_exclude_mechanism=others) for name, others in excluded.items()}
        self.start(email=[self.mail(name, box) for name, box in boxes.items()])
        for name in boxes:
            self.assert_response(self.client.send("POST", f"{SIGYN}receivers/{name}/test"), 204)

    def test_failures_name_their_cause(self):
        secure, plain = Mailbox(self, "starttls"), Mailbox(self, "plain")
        self.start(email=[self.mail("untrusted", secure, tls=None), self.mail("no-tls", plain),
                          self.mail("password", secure, basic_auth={"username": "sigyn", "password": "wrong"}),
                          self.mail("recipient", secure, to=["unknown@example.com", "a@example.com"])])
        for name, cause in [("untrusted", "certificate"), ("no-tls", "STARTTLS"), ("password", "535"),
                            ("recipient", "unknown@example.com: SMTP 550 5.1.1 no such user")]:
            self.assert_response(self.client.send("POST", f"{SIGYN}receivers/{name}/test"), 502, cause)
        self.assertEqual(secure.envelopes + plain.envelopes, [])

    def test_a_rejected_address_delays_no_other(self):
        box = Mailbox(self, "starttls")
        self.start(email=[self.mail("mail", box, to=["a@example.com", "unknown@example.com", "b@example.com"], matchers='{app="shop"}')])
        self.fire_on_line("Shop")
        self.until(lambda: len(box.envelopes), equals=2)
        self.remove("Shop")
        for address in ["a@example.com", "b@example.com"]:
            self.until(lambda to=address: [mail.message["Subject"].split()[0] for mail in box.envelopes if mail.rcpt_tos == [to]],
                            equals=["[FIRING:1]", "[RESOLVED]"])
        self.until(lambda: {each["name"]: each["waiting"] for each in self.receivers()["receivers"] if each["health"] == "err"},
                        equals={"mail:unknown@example.com": 2})
        self.assertEqual(self.logq("test", "mail:b@example.com").returncode, 0)

    def test_a_deferred_message_survives_a_crash_and_a_rejected_one_is_shortened(self):
        box = Mailbox(self, "starttls")
        box.objection = lambda _: "451 try again later"
        receivers = [self.mail("mail", box, matchers='{alertname="Shop"}')]
        self.start(email=receivers)
        self.fire_on_line("Shop")
        self.until(lambda: "451" in self.receivers()["receivers"][0]["lastError"])
        self.server.stop(kill=True)
        box.objection = lambda message: "554 spam" if "open: http" in message.get_content() else None
        self.start(email=receivers)
        self.until(lambda: [envelope.message["Subject"] for envelope in box.envelopes], equals=["[FIRING:1] Shop"])


class ManualTests(ManualTest):
    def test_the_reference_example_is_valid(self):
        secret = self.write("secret", f"http://{LOOPBACK}:1")
        example = block("reference/receivers.md", "yaml").replace("/run/secrets/pagerduty", secret)
        self.write("sigyn.yaml", {"ruler": {"receivers_file": self.write("receivers.yaml", example)}})
        self.shell("sigyn check --config sigyn.yaml --data data")
