"""The manual's tasks, run from its own code blocks. Only paths, addresses and secrets are replaced."""
import re
import shutil
import time

from client import Client
from harness import ProcessTest, make_certificate
from listener import Receiver
from manual.pages import ROOT, block, blocks
from server_process import LOOPBACK, free_port
from shipping.test_docker import Engine


class ManualTest(ProcessTest):
    def setUp(self):
        super().setUp()
        address = f"{LOOPBACK}:{free_port()}"
        self.url, self.data = f"http://{address}", self.directory / "var/lib/sigyn"
        self.client = Client(self.url)
        self.environment |= {"LOKI_ADDR": self.url, "SIGYN_SERVER_LISTEN": address}

    def local(self, text):
        text = re.sub(r"/(var|mnt)/", rf"{self.directory}/\1/", text)
        return text.replace("/etc/sigyn", str(self.directory)).replace("http://127.0.0.1:3100", self.url)

    def shell(self, script, status=0):
        return super().shell(self.local(script), status)

    def background(self, command):
        return self.spawn(command.split()[0], "bash", "-c", "exec " + self.local(command), url=self.url)

    def start(self, config="{}", is_plain_http=True):
        self.write("sigyn.yaml", self.local(config))
        check, serve = block("reference/operating.md", "sh").splitlines()
        self.shell(check)
        server = self.background(serve)
        if is_plain_http:
            server.await_ready()
        return server

    def create_administrator(self):
        """Closes the running server, and signs logq in."""
        serve = block("reference/operating.md", "sh").splitlines()[1]
        link = self.shell(serve.replace("sigyn serve", "sigyn setup-link")).strip()
        self.shell(f"echo walnut-harbor-violin | logq login --username operator --link '{link}'")

    def push_lines(self, count=10, line="level=warn method=GET error", **labels):
        now = time.time_ns() - 5 * 10**9
        return self.client.push([(now + index, labels or {"app": "shop"}, f"{line} n={index}", {}) for index in range(count)])

    def expect_output(self, command, text):
        self.until(lambda: text if text in (output := self.shell(command, status=None)) else output, equals=text)

    def ship(self, config):
        self.write("logship.yaml", self.local(config))
        self.background("logship run --config logship.yaml")


class TaskTests(ManualTest):
    def test_quick_start_and_inspection(self):
        self.start()
        self.assertIn("hello, error 42", self.shell(block("../README.md", "sh", "curl")))
        self.push_lines().checked("the push")
        for page, expected in [("how-to/labels.md", "LABEL"), ("reference/monitoring.md", "sigyn_ready 1"),
                               ("how-to/troubleshooting.md", "the data directory")]:
            self.assertIn(expected, self.shell(block(page, "sh")))
        plain_search, logql = block("reference/logq.md", "sh").splitlines()[:2]
        self.assertIn("error n=9", self.shell(logql))
        self.push_lines(line='status=504 msg="timed out"', service="shop").checked("the push")
        self.assertIn("n=9", self.shell(plain_search + " </dev/null"))

    def test_ship_files(self):
        self.start()
        self.shell("mkdir -p /var/log/apps; echo paid > /var/log/apps/shop.log")
        self.ship(block("how-to/shipping.md", "yaml"))
        self.expect_output("logq query '{job=\"apps\"}'", "paid")

    def test_source_examples_are_valid(self):
        examples = [text for page in ["reference/sources.md", "how-to/containers.md", "how-to/aws.md"] for text in blocks(page, "yaml")
                    if text.startswith("sources")]
        self.assertGreater(len(examples), 6)
        for text in examples:
            self.write("logship.yaml", f"targets: [url: '{self.url}']\n" + text.replace("/etc/logship/firehose", self.write("key", "k")))
            self.shell("NODE_NAME=n logship check --config logship.yaml")

    def test_ship_docker_logs(self):
        self.start()
        self.shell("mkdir -p /var/run")
        engine = self.closing(Engine(self.local("/var/run/docker.sock")))
        engine.run("web", labels={"team": "shop"}).log("paid")
        self.ship(block("how-to/containers.md", "yaml", "unix:///var/run/docker.sock"))
        self.expect_output("logq query '{job=\"containers\", container=\"web\", team=\"shop\"}'", "paid")

    def test_set_one_tenants_retention(self):
        self.write("overrides.yaml", block("reference/multi-tenancy.md", "yaml", "overrides:"))
        self.start(block("reference/multi-tenancy.md", "yaml") + block("reference/retention.md", "yaml"))
        self.write("overrides.yaml", block("reference/retention.md", "yaml", "overrides:").replace("fake:", "team-a:"))
        command = block("reference/retention.md", "sh", "curl").replace("fake", "team-a")
        self.expect_output(command, "retention_period: 90d")
        self.assertIn("retention_period: 30d", self.shell(command.replace("team-a", "team-b")))

    def test_enable_authentication_and_tls(self):
        password, token = self.shell("echo secret | sigyn hash-password 2>/dev/null"), self.shell("sigyn hash-password --new-token")
        example = block("reference/security.md", "yaml", "rights")
        self.write("credentials.yaml", example.replace("password_bcrypt: $2y$10$…", password.strip())
                   .replace("token_sha256: 9f86d081…", re.search("token_sha256: .*", token)[0]))
        certificate, key = make_certificate(self.directory, "cert", is_rsa=True)
        shutil.copy(key, self.directory / "key.pem")
        self.start(block("reference/security.md", "yaml", "tls:") + "auth: {credentials_file: credentials.yaml}", is_plain_http=False)
        query = f"logq instant-query 'vector(42)' --addr {self.url.replace('http', 'https')} --ca-cert {certificate}"
        self.expect_output(query, "returned 401")
        self.assertIn("42", self.shell(f"LOKI_BEARER_TOKEN={re.search('client: (.*)', token)[1]} {query} --retries 5"))
        self.assertIn("`read` permission", self.shell(f"{query} --username shipper --password secret", 2))

    def test_send_an_alert_to_a_chat(self):
        chat = self.closing(Receiver())
        self.environment["SIGYN_RULER_EVALUATION_INTERVAL"] = "1s"
        self.start()
        secret = re.search(r"#setup=(\S+)", self.shell("sigyn setup-link --config sigyn.yaml --data /var/lib/sigyn"))[1]
        self.shell(f"logq receivers add slack --bearer-token {secret} <<< {chat.url}")
        rules = block("how-to/alerting.md", "yaml", "groups:")
        self.write("orders.yaml", rules)
        self.write("orders.test.yaml", block("how-to/alerting.md", "yaml", "tests:"))
        self.shell("logq rules test orders.test.yaml; logq receivers test")
        self.write("orders.yaml", rules.replace("for: 2m", "for: 1s"))
        self.push_lines(line="level=error", app="orders", shop="north").checked("the push")
        self.shell("logq rules load orders.yaml")
        self.until(lambda: chat.count("north: 10 errors"))

    def test_explain_a_429(self):
        self.start("limits: {ingestion_rate_mb: 0.001, ingestion_burst_size_mb: 0.001}")
        response = self.push_lines(1000)
        self.assertEqual(response.status, 429)
        self.assertIn(b"limits.ingestion_rate_mb", response.body)
        self.assertIn('{reason="rate_limited"} 1000', self.shell(block("reference/limits.md", "sh")))

    def test_explain_a_query(self):
        self.start()
        self.push_lines(1500).checked("the push")
        self.client.flush()
        plan = self.shell(block("how-to/query-tuning.md", "sh"))
        for line in block("how-to/query-tuning.md", "text").splitlines():
            self.assertIn(line.split(":")[0].strip(), plan)

    def test_repair_a_segment_and_restore_a_backup(self):
        server, query = self.start(), "logq query '{app=\"shop\"}'"
        self.push_lines().checked("the push")
        self.client.flush()
        lines = self.shell(query)
        backup, _, restore = block("how-to/backup.md", "sh").splitlines()
        self.assertIn("hard links", self.shell(backup))
        # A new file, because the backup is a hard link to the old one.
        segment, = self.data.glob("segments/*.seg")
        content = bytearray(segment.read_bytes())
        content[20] ^= 1
        segment.unlink()
        segment.write_bytes(content)
        server.stop()
        server = self.start()
        self.assertIn("--repair", self.shell(query, 2))
        self.until(lambda: "request failed" in server.log.read_text())
        check = block("how-to/recovery.md", "sh", "--deep")
        self.assertIn(segment.name, self.shell(check, 1))
        self.shell(block("how-to/backup.md", "sh", "--repair") + check)
        self.expect_output(query, lines)
        server.stop()
        shutil.rmtree(self.data)
        self.shell(restore)
        self.start()
        self.assertEqual(self.shell(query), lines)

    def test_use_a_bucket_and_convert_to_a_cluster(self):
        self.fake_aws()
        self.environment["SIGYN_CLUSTER_LISTEN"] = f"{LOOPBACK}:{free_port()}"
        server = self.background(block("reference/object-storage.md", "sh"))
        server.await_ready()
        self.push_lines().checked("the push")
        server.stop()
        shutil.copy(ROOT / "config/sigyn.cluster.yaml", self.directory)
        self.shell("sigyn move --config sigyn.cluster.yaml --data /var/lib/sigyn")
        self.background("sigyn serve --config sigyn.cluster.yaml").await_ready()
        self.assertEqual(len(self.shell("logq query '{app=\"shop\"}'").splitlines()), 10)

    def test_move_to_s3_to_a_cluster_and_back(self):
        page = "how-to/move-to-s3.md"
        self.fake_aws()
        self.environment["SIGYN_CLUSTER_LISTEN"] = f"{LOOPBACK}:{free_port()}"
        server, pushed = self.start(), 0
        bucket, cluster = blocks(page, "yaml")
        # The configuration during the commands, and after them.
        for word, during, after in [("doctor", bucket, bucket), ("catalog show", cluster, cluster), ("export", cluster, bucket),
                                    ("restore", bucket, "{}")]:
            self.push_lines(line=word).checked("the push")
            pushed += 10
            server.stop()
            self.write("sigyn.yaml", during)
            self.shell(block(page, "sh", word))
            server = self.start(after)
            self.assertEqual(len(self.shell("logq query '{app=\"shop\"}' --limit 100").splitlines()), pushed)
