"""Changes to a running one-node stack. `make check SUITE=stack` runs them in a network namespace."""

import contextlib
import hashlib
import json
import re
import ssl
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import boto3

from aws_stack.account import guide_command
from aws_stack.names import ADMINISTRATOR
from aws_stack.node_case import URL, NodeCase
from fake_oidc import FakeProvider
from harness import make_certificate
from listener import Receiver
from server_process import LOOPBACK, ROOT, request
from sign_on.with_provider import ROLES, bearer, key

APPLY = "--config-dir files"
SECRET = "hook-5f1c9a"


class ChoresTest(NodeCase):
    def setUp(self):
        super().setUp()
        (self.directory / "files/rules").mkdir(parents=True)

    def change(self, arguments=APPLY):
        return self.deploy(arguments, self.keep_instance)

    def status(self, token):
        return request(URL, "GET", "/loki/api/v1/labels", None, bearer(token)).status

    def assert_retention(self, period):
        self.assertIn(f"retention_period: {period}", self.call("GET", "/config/tenant/v1/limits"))

    def assert_rejected(self, name, content, cause):
        path, before = self.directory / "files" / name, dict(self.stack.parameters)
        previous = path.read_text() if path.exists() else None
        path.write_text(content)
        output = self.deploy(APPLY, status=1)
        self.assertIn(cause, output)
        self.assertNotIn(SECRET, output)
        self.assertEqual(self.stack.parameters, before)
        path.unlink()
        if previous:
            path.write_text(previous)

    @contextlib.contextmanager
    def steady_pushes(self):
        """The client never retries, so every push must succeed."""
        lines, is_over = [], threading.Event()
        self.push_token = self.token("Push")

        def push():
            while not is_over.wait(0.2):
                lines.append(f"line {len(lines)}")
                stream = {"stream": {"app": "steady"}, "values": [[str(time.time_ns()), lines[-1]]]}
                headers = bearer(self.push_token) | {"Content-Type": "application/json"}
                body = json.dumps({"streams": [stream]}).encode()
                request(URL, "POST", "/loki/api/v1/push", body, headers).checked("a push")

        with ThreadPoolExecutor(1) as pool:
            pushing = pool.submit(push)
            try:
                yield lines
            finally:
                is_over.set()
            pushing.result()

    def test_no_chore_fails_a_push_and_a_new_instance_has_them_all(self):
        receiver = self.closing(Receiver())
        self.deploy("", self.replace_instance)
        with self.steady_pushes() as lines:
            sha256 = hashlib.sha256(b"colleague").hexdigest()
            entry = f"- token: admin\n  token_sha256: {sha256}\n  rights: [read]"
            self.write("files/credentials.yaml", f"credentials:\n{entry}")
            self.change()
            self.assertEqual(self.status("colleague"), 200)

            chat = f"chats:\n  - {{name: team, url: '{receiver.url}{SECRET}', default: true}}"
            self.write("files/receivers.yaml", chat)
            self.change("--receivers files/receivers.yaml")

            old_token = self.push_token
            self.change("rotate push")
            self.push_token = self.token("Push")
            self.assertEqual(self.status(old_token), 403)
            self.change("revoke push")
            self.assertEqual(self.status(old_token), 401)

            self.change("RetentionPeriod=90d")
            self.assert_retention("90d")

            self.assert_rejected("receivers.yaml", chat.replace("url", "uri"), "receivers.yaml:2")
            self.call("POST", "/sigyn/api/v1/receivers/team/test")
            self.assertIn(SECRET, receiver.attempts)

        self.assertTrue(self.replace_instance(), self.instance.log)
        self.assertCountEqual(self.search('{app="steady"}').splitlines(), lines)
        self.assertEqual([self.status("colleague"), self.status(old_token)], [200, 401])
        self.call("POST", "/sigyn/api/v1/receivers/team/test")
        self.assert_retention("90d")
        self.deploy("pull --config-dir pulled")
        self.shell("diff -r -x rules files pulled")
        self.assertEqual(self.cloud.denied, set())

    def test_a_failure_at_any_step_leaves_the_previous_configuration(self):
        self.write("files/overrides.yaml", "defaults: {retention_period: 60d}")
        self.deploy(f"{APPLY} 'LogGroups=/aws/lambda/*'", self.replace_instance)
        for name, content, cause in [
            ("recievers.yaml", "{}", "recievers.yaml is not used"),
            ("sigyn.yaml", "retention: {period: 1d}", "pass RetentionPeriod"),
            ("sigyn.yaml", f"ruler: [{SECRET}: }}", "sigyn.yaml:1"),
            ("rules/a.yaml", "groups: [{name: a, rules: [{alert: A, expr: '('}]}]", "a.yaml"),
            ("logship.yaml", "sources: [{type: s3, bucket: acme-logs, pol: 1m}]", "pol"),
            # These pass the check.
            ("overrides.yaml", "# Nothing.", "cannot reload"),
            ("sigyn.yaml", "s3: {endpoint: 'http://127.0.0.1:9'}", "cannot write to its bucket"),
            ("logship.yaml", "sources: [{type: syslog, tcp: '127.0.0.1:3100'}]", "does not start"),
        ]:
            with self.subTest(content):
                self.assert_rejected(name, content, cause)
                self.assert_retention("60d")
                self.instance.run("systemctl is-active --quiet logship")
        self.assertIn("lacks the stack's", self.deploy("--config-dir files/rules", status=1))

        self.write("tls.pem", "a damaged PRIVATE KEY")
        self.assertIn("tls.pem", self.deploy(guide_command("--certificate"), status=1))
        self.write("overrides", "defaults: {retention_periot: 80d}")
        self.assertIn("retention_periot", self.deploy("upgrade --overrides overrides", status=1))
        self.write("overrides", "defaults: {retention_period: 80d}")
        self.assertIn("is valid", self.deploy("check --overrides overrides"))
        self.assert_retention("60d")
        before = dict(self.stack.parameters)

        def roll_back():
            self.assert_retention("80d")
            self.stack.update(self.stack.template, parameters=before)
            return False

        self.deploy("--overrides overrides", roll_back, status=1)
        self.assert_retention("60d")
        self.deploy("upgrade", self.replace_instance)
        self.assert_retention("60d")

    def log_at_the_edge(self):
        logs = boto3.Session(ADMINISTRATOR, "secret").client(
            "logs", "us-east-1", endpoint_url=self.cloud.url
        )
        stream = {"logGroupName": "/aws/lambda/us-east-1.edge", "logStreamName": "one"}
        logs.create_log_group(logGroupName=stream["logGroupName"])
        logs.create_log_stream(**stream)
        event = {"timestamp": time.time_ns() // 10**6, "message": "at the edge"}
        logs.put_log_events(**stream, logEvents=[event])

    def test_tuned_rules_single_sign_on_earlier_files_and_another_region(self):
        earlier = self.deliver_alb_file()
        self.log_at_the_edge()
        self.deploy("", self.replace_instance)

        guide = Path(ROOT, "docs/how-to/aws-stack.md").read_text()
        self.write("files/logship.yaml", re.search("```yaml\n(sources:[^`]*)", guide)[1])
        rules = Path(ROOT, "config/rules/aws.yaml").read_text()
        self.write("files/rules/aws.yaml", rules.replace("LoadBalancerErrors", "Tuned"))
        provider = self.closing(FakeProvider(key("main", 2048)))
        oidc = {"issuer": provider.url, "client_id": "sigyn", "client_secret_file": "/etc/sigyn/id"}
        self.write("files/sigyn.yaml", {"oidc": oidc})
        self.write("files/id", SECRET)
        self.write("files/roles.yaml", {"roles": ROLES})
        self.assertIn("Restarting the server", self.change(f"{APPLY} AlbLogBucket=acme-logs"))

        self.until(lambda: self.status(provider.token(groups=["sre"])), equals=200)
        loaded = self.call("GET", "/prometheus/api/v1/rules")
        self.assertEqual(["Tuned" in loaded, "LoadBalancerErrors" in loaded], [True, False])
        self.until(lambda: self.search('{log_group=~".*edge"}'), equals="at the edge\n")
        self.until(lambda: len(self.search('{job="aws_alb"}').splitlines()), equals=len(earlier))
        self.write("files/id", "another-secret")
        self.assertIn("Restarting the server", self.change())

    def test_a_stack_without_an_archive_is_upgraded_with_its_files(self):
        settings = "retention: {period: 1d}\nlimits: {max_query_series: 4321}"
        self.cloud.client("secretsmanager").create_secret(Name="own", SecretString=settings)
        self.deploy("ConfigSecretArn=own", lambda: self.write_start_log("Test push: passed"))
        self.stack.parameters |= {"Configuration": "", "DomainName": "logs.example.com"}
        self.assertIn("deploy upgrade", self.deploy("--package '' RetentionPeriod=9d", status=1))
        self.write("receivers", "chats: [{uri: 'http://127.0.0.1:9'}]")
        self.assertIn("uri", self.deploy("upgrade --receivers receivers", status=1))

        output = self.deploy("upgrade", self.replace_instance)
        self.assertIn("warning: sigyn.yaml: the stack sets retention.period", output)
        self.assertIn("The stack is closed", output)
        self.assertIn("4321", self.call("GET", "/config"))
        self.assert_retention("30d")

    def start_authority(self):
        """Starts Pebble, whose certificates are due at once. No name has an address yet."""
        certificate, private_key = make_certificate(self.directory, "pebble")
        settings = {
            "listenAddress": f"{LOOPBACK}:14000",
            "managementListenAddress": f"{LOOPBACK}:15000",
            "certificate": certificate,
            "privateKey": private_key,
            "httpPort": 80,
            "certificateValidityPeriod": 20 * 86400,
        }
        unused = [f"-{name}=" for name in ("http01", "https01", "tlsalpn01")]
        unused += ["-defaultIPv4=", "-defaultIPv6="]
        addresses = [f"-dns01={LOOPBACK}:8053", f"-management={LOOPBACK}:8055"]
        self.spawn("dns", "pebble-challtestsrv", *addresses, *unused)
        config = self.write("pebble.json", {"pebble": settings})
        command = ["pebble", "-config", config, "-dnsserver", f"{LOOPBACK}:8053"]
        authority = self.spawn(
            "pebble", *command, PEBBLE_VA_NOSLEEP="1", PEBBLE_WFE_NONCEREJECT="0"
        )
        self.shell(
            "curl --retry 9 --retry-connrefused --cacert pebble.pem -o root.pem"
            f" https://{LOOPBACK}:15000/roots/0"
        )
        self.environment["CURL_CA_BUNDLE"] = "root.pem"
        self.write("files/certbot.ini", f"server = https://{LOOPBACK}:14000/dir\nno-verify-ssl")
        return authority

    def test_the_node_obtains_and_renews_its_certificate(self):
        def served():
            return ssl.get_server_certificate((LOOPBACK, 3100))

        authority = self.start_authority()
        output = self.deploy(f"{guide_command('DomainName')} {APPLY}", self.replace_instance)
        self.assertIn("The URL has FAILED", output)
        rules = self.properties("HttpsGroup")["SecurityGroupIngress"]
        self.assertEqual([rule["FromPort"] for rule in rules], [3100, 80])

        record = json.dumps({"host": "logs.example.com", "addresses": [LOOPBACK]})
        request(f"http://{LOOPBACK}:8055", "POST", "/add-a", record.encode()).checked("the record")
        self.assertIn("The URL is tested", self.change(""))
        first = served()
        self.instance.run("systemctl start sigyn-certificate")
        self.until(lambda: served() != first)

        renewed, received = served(), self.subscribe()
        authority.stop(kill=True)
        self.assertTrue(self.replace_instance(), self.instance.log)
        self.assertEqual(served(), renewed)
        self.until(lambda: "cannot obtain its certificate" in received())
        url = "https://logs.example.com:3100"
        settings = self.shell(f"curl --oauth2-bearer {self.token('Admin')} {url}/config")
        self.assertRegex(settings, f"external_url: .?{url}")
