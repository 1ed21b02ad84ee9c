"""`sigyn init`, below a root directory of its own. The test plays the part of systemd."""

import base64
import hashlib
import json
import os
import pty
import pwd
import re
import shutil
import signal
import ssl
import subprocess
import time
import unittest
from pathlib import Path

from client import SIGYN, Client
from erasure.test_records import insert
from harness import ProcessTest, make_certificate
from node import Node
from server_process import LOOPBACK, PATIENCE, ROOT, ServerProcess, free_port, request
from sharing.accounts import PASSWORD, bearer, post

DAY = 86_400 * 10**9
SYSTEMCTL = """#!/bin/sh
echo "$*" >order.new && mv order.new order
while [ -e order ]; do sleep 0.05; done
[ ! -e broken ]
"""


class InitTest(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        self.environment["SIGYN_ROOT"] = str(self.directory)
        self.environment["PATH"] = f"{self.directory}/bin:{self.environment['PATH']}"
        self.create("bin/systemctl", SYSTEMCTL).chmod(0o755)
        self.node = Node(self.directory)
        packaged = Path(ROOT, "packaging/sigyn.yaml").read_text()
        self.base = packaged.replace("/var/lib/sigyn", str(self.node.data))
        self.base += f"server.listen: {self.node.address}\n"
        self.config = self.create("etc/sigyn/sigyn.yaml", self.base)
        self.node.config = {}
        self.node.arguments = ["--config", self.config]
        self.addCleanup(self.node.stop, kill=True)
        self.agent: ServerProcess | None = None

    def create(self, name: str, text: str) -> Path:
        (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
        return Path(self.write(name, text))

    def start_agent(self, target: str) -> None:
        source = f"{{type: file, paths: [{self.create('app.txt', '')}], labels: {{app: shop}}}}"
        text = f"state_dir: {self.directory}/state\nsources: [{source}]\ntargets:\n  - {target}\n"
        config = self.create("etc/logship/logship.yaml", text)
        agent = self.agent = self.spawn("logship", "logship", "run", "--config", config)
        self.until(lambda: "started" in agent.log.read_text())

    def obey(self) -> None:
        """Also writes a line for the agent at every step."""
        with (self.directory / "app.txt").open("a") as file:
            file.write(f"line {file.tell()}\n")
        order = self.directory / "order"
        if not order.exists():
            return
        if order.read_text() == "restart sigyn\n":
            self.node.stop()
            self.node.launch()
        elif "logship" in order.read_text() and self.agent:
            self.agent.process.send_signal(signal.SIGHUP)
        order.unlink()

    def init(self, *flags: str, status: int = 0, stdin: int = subprocess.DEVNULL) -> str:
        log = self.directory / "init.log"
        with log.open("w") as output:
            process = subprocess.Popen(
                ["sigyn", "init", *flags],
                env=self.environment,
                cwd=self.directory,
                stdin=stdin,
                stdout=output,
                stderr=output,
            )
        self.addCleanup(process.kill)

        def has_ended() -> bool:
            self.obey()
            return process.poll() is not None

        self.until(has_ended)
        self.assertEqual(process.wait(PATIENCE), status, log.read_text())
        return log.read_text()

    def signed_in(self, user: str, password: str) -> Client:
        secret = base64.b64encode(f"{user}:{password}".encode()).decode()
        return Client(self.node.url, {"Authorization": f"Basic {secret}"})

    def missing(self) -> set[str]:
        return set(re.findall(r"(?m)^missing +([^:]+)", self.shell("sigyn doctor")))

    def assert_all_lines_arrive(self) -> None:
        written = sorted((self.directory / "app.txt").read_text().splitlines())
        query = "logq", "query", '{app="shop"}', "--limit", "0"
        self.until(lambda: sorted(self.run_program(*query).stdout.splitlines()), equals=written)


class SetupTests(InitTest):
    def test_a_new_installation(self):
        self.node.start()
        self.start_agent(f"url: {self.node.url}\n    override_file: target.yaml")
        self.assert_response(self.node.send("GET", "/loki/api/v1/labels"), 401, "sigyn init")
        lasting = {"TLS", "backups", "receivers"}
        self.assertEqual(self.missing(), lasting | {"authentication", "retention", "alert rules"})

        output = self.init()
        self.assertRegex(output, r"retention: 30d, at most \d+")
        self.assert_response(self.node.send("GET", "/loki/api/v1/labels"), 401)
        admin = self.signed_in("admin", re.findall(r"password: (\w+)", output)[0])
        self.assert_response(admin.send("GET", "/loki/api/v1/rules"), 200, "ServiceOutage")
        self.assert_all_lines_arrive()
        self.assertEqual(self.missing(), lasting)
        self.assertNotIn("retention confirm", self.shell("sigyn doctor"))
        self.shell("logq receivers add slack http://127.0.0.1:1/")
        self.shell("logq receivers add heartbeat http://127.0.0.1:1/")
        self.assertNotIn("receivers", self.missing())
        self.until(lambda: list(self.directory.glob("var/backups/sigyn/states/*/catalog.sqlite")))
        self.assertIn("logship@", self.shell("sigyn restore var/backups/sigyn --data restored"))
        (login,) = self.directory.glob("**/logq/*.login")
        for name in login, "etc/logship/local-token", "var/backups/sigyn":
            self.assertEqual((self.directory / name).stat().st_mode & 0o027, 0, name)

    def test_a_second_run_changes_nothing(self):
        self.start_agent(f"{{url: '{self.node.url}'}}")
        self.init()
        self.shell("logq rules delete errors")
        files = [*self.directory.glob("etc/*/*"), *self.directory.glob(".config/logq/*")]
        before = [file.read_text() for file in files], self.shell("logq rules list")
        self.assertNotIn("password:", self.init())
        self.assertEqual(
            ([file.read_text() for file in files], self.shell("logq rules list")), before
        )

    def test_a_second_run_completes_an_interrupted_one(self):
        self.node.start()
        self.start_agent(f"url: {self.node.url}  # a comment")
        broken = self.create("broken", "")
        self.assertIn("systemctl", self.init(status=1))
        broken.unlink()
        (self.directory / "etc/logship/local-token").unlink()
        self.init("--password-file", self.write("p", PASSWORD))
        self.signed_in("admin", PASSWORD).get("/loki/api/v1/labels")
        self.assert_all_lines_arrive()

    def test_the_administrator_is_signed_in_until_removed(self):
        self.assertIn("signed in as leaver", self.init("--admin", "leaver"))
        self.assertEqual(self.shell("logq tokens list", 1), "")
        link = self.shell("logq users add successor --role admin").split()[-1]
        session = post(bearer(self.node, link), "setup", password=PASSWORD)["token"]
        bearer(self.node, session).send("DELETE", SIGYN + "users/leaver").checked("the removal")
        self.assertIn("logq login", self.shell("logq users list", 2))
        self.assertIn("after `logq login`", self.init())
        self.shell("logq users list", 2)
        self.shell("logq login --username successor --password '" + PASSWORD + "'")
        self.shell("logq users add viewer --role viewer")
        flags = "--admin", "viewer", "--password-file", self.write("p", PASSWORD)
        self.assertIn("not an active administrator", self.init(*flags, status=1))

    def test_the_token_of_an_earlier_init_ends_with_its_creator(self):
        self.init()
        self.node.stop()
        record = {
            "hash": hashlib.sha256(b"secret").hexdigest(),
            "grant": {"rights": ["admin"], "tenants": ["*"]},
            "invited": False,
            "created": 1,
            "created_by": "admin",
        }
        insert(self.node.data, ("credential", "", "token/logq-root@host", 1, 1, json.dumps(record)))
        self.node.start()
        client = bearer(self.node, "secret")
        owners = {row["name"]: row.get("owner") for row in client.get(SIGYN + "tokens")["tokens"]}
        self.assertEqual(owners, {"logq-root@host": "admin"})
        post(client, "users/successor", role="admin", password=PASSWORD)
        self.shell(f"logq login --username successor --password '{PASSWORD}'")
        self.assertIn("logq-root@host", self.shell("logq users remove admin"))
        self.assert_response(client.send("GET", SIGYN + "tokens"), 401)

    def test_a_backup_location_that_is_being_created_is_accepted(self):
        self.create("var/backups/sigyn/sigyn-backups.part", "")
        self.init()
        self.until(lambda: list(self.directory.glob("var/backups/sigyn/states/*/catalog.sqlite")))

    def test_a_lost_data_directory_does_not_open_the_server(self):
        self.init()
        self.node.stop()
        shutil.rmtree(self.node.data)
        self.node.start()
        self.assert_response(self.node.send("GET", "/loki/api/v1/labels"), 401)
        self.assertIn("password:", self.init("--backup", "other"))
        self.shell("logq rules list")

    def test_a_cluster(self):
        self.fake_aws()
        self.environment["AWS_REGION"] = "us-east-1"
        self.node.environment = self.environment
        shared = f"storage.store: s3://logs/a\ncatalog.store: s3\ncluster.listen: {LOOPBACK}:0\n"
        self.config.write_text(self.base + shared)
        self.node.start()
        self.assertIn("no size limit, unchanged", self.init("--backup", "s3://logs/backups"))
        self.until(self.missing, equals={"TLS", "retention", "receivers"})

    def test_a_cluster_that_has_never_run(self):
        self.fake_aws()
        self.environment["AWS_REGION"] = "us-east-1"
        self.node.environment = self.environment
        shared = f"storage.store: s3://logs/a\ncatalog.store: s3\ncluster.listen: {LOOPBACK}:0\n"
        self.config.write_text(self.base + shared)
        self.init("--password-file", self.write("p", PASSWORD))
        self.shell("logq users list")

    def test_tenants(self):
        self.config.write_text(self.base + "auth_enabled: true\n")
        self.node.start()
        self.start_agent(f"{{url: '{self.node.url}', tenant: a}}")
        self.assertIn("rules: not installed", self.init())
        self.environment["LOKI_ORG_ID"] = "a"
        self.assert_all_lines_arrive()

    def test_questions(self):
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, f"\n90d\n\n\nann\nshort\nshort\n{PASSWORD}\n{PASSWORD}\n".encode())
        output = self.init(stdin=terminal)
        self.assertIn("retention: 90d", output)
        self.assertNotIn(PASSWORD, output)
        self.signed_in("ann", PASSWORD).get("/sigyn/api/v1/users")

    def test_the_tarball(self):
        config = self.directory / "own/sigyn.yaml"
        output = self.init("--config", str(config), "--listen", self.node.address)
        self.assertIn(f"start the server with `sigyn serve --config {config}`", output)
        self.node.arguments = ["--config", config]
        self.node.start()
        self.assertNotIn("service_name", self.shell("logq tokens add grafana"))
        warning = self.shell("""logq users add bob --selector '{service="shop"}'""")
        self.assertIn("use `service_name`", warning)
        if not Path("/etc/sigyn").exists():
            self.assertIn(self.node.url, self.shell("cd own; sigyn setup-link", SIGYN_ROOT=""))
        self.until(lambda: list(self.directory.glob("own/backups/states/*/catalog.sqlite")))
        self.assertIn("restart the server", self.init("--config", str(config)))

    def test_other_servers_keep_their_agent_and_profile(self):
        other = f"http://{LOOPBACK}:{free_port()}"
        self.start_agent(f"url: {other}")
        text = f"default = local\n[local]\naddr = {other}\n"
        profiles = self.create(".config/logq/config", text)
        self.assertIn("agent: unchanged", self.init())
        self.assertTrue(profiles.read_text().startswith(text))
        self.shell("logq rules list --profile local2")

    def test_tls_with_a_private_ca(self):
        authority, _ = make_certificate(self.directory, "ca")
        certificate, key = make_certificate(self.directory, "server", signer="ca")
        self.node.start()
        self.start_agent(f"url: {self.node.url}")
        url = f"https://{self.node.address}"
        self.assertIn(f"web UI: {url}", self.init("--certificate", certificate, "--key", key))
        trust = ssl.create_default_context(cafile=authority)
        self.assert_response(request(url, "GET", "/ready", tls=trust), 200)
        self.assert_all_lines_arrive()
        self.assertIn(url, self.shell("logq users add ann"))

    def test_invalid_flags_change_nothing(self):
        certificate, _ = make_certificate(self.directory, "one")
        _, key = make_certificate(self.directory, "two")
        self.node.start()
        for flags, status, text in [
            (["--retention", "soon"], 64, "invalid retention.period"),
            (["--retention", "6m"], 64, "at least 1d"),
            (["--size-max", "50"], 64, "1MiB"),
            (["--url", "logs.example"], 64, "invalid URL"),
            (["--backup", "etc"], 1, "an empty directory"),
            (["--backup", "sigyn/backups"], 1, "outside the data directory"),
            (["--backup", "home/backups"], 1, "that the service sees"),
            (["--certificate", certificate, "--key", key], 1, "does not match"),
            (["--password-file", self.write("p", "short")], 1, "invalid password"),
        ]:
            self.assertIn(text, self.init(*flags, status=status))
            self.assertEqual(self.config.read_text(), self.base)
        self.assert_response(self.node.send("GET", "/loki/api/v1/labels"), 401, "sigyn init")


class ExistingTests(InitTest):
    def setUp(self) -> None:
        super().setUp()
        self.base = self.base.replace("auth.required: true", "auth.required: false")
        self.config.write_text(self.base)

    def assert_stays_unlimited(self) -> None:
        for flags in ["--retention", "10y"], ["--size-max", "900GiB"]:
            self.assertIn("cannot shorten", self.init(*flags, status=1))
        self.assertIn("retention: no age limit, no size limit, unchanged", self.init())

    def test_an_upgrade_closes_the_server_and_the_agent_loses_nothing(self):
        self.node.start()
        self.start_agent(f"url: {self.node.url}")
        self.obey()
        self.until(lambda: self.node.lines('{app="shop"}'))
        self.node.stop()
        self.config.write_text(self.base.replace("auth.required: false", ""))
        self.assertIn("without credentials is closed", self.shell("sigyn check"))
        self.node.start()
        self.assertIn("it was open before", self.node.log.read_text())
        self.obey()
        self.assert_response(self.node.send("GET", "/loki/api/v1/labels"), 401)
        self.init()
        self.assert_all_lines_arrive()
        self.assert_response(self.node.push_line("of another agent"), 503, "authentication")

    def test_a_store_of_last_week(self):
        self.node.start()
        created = time.time() - 7 * 86_400
        os.utime(self.node.data / "first-start", (created, created))
        self.assert_stays_unlimited()

    def test_a_new_store_keeps_its_unflushed_history(self):
        self.node.environment["SIGYN_LIMITS_REJECT_OLD_SAMPLES"] = "false"
        self.node.start()
        self.node.push_line("imported", age=60 * DAY, app="old").checked("the push")
        self.assertIn("retention: no age limit, at most", self.init())

    def test_a_crashed_store_with_unflushed_history(self):
        self.node.environment["SIGYN_LIMITS_REJECT_OLD_SAMPLES"] = "false"
        self.node.start()
        self.node.push_line("imported", age=60 * DAY, app="old").checked("the push")
        self.node.stop(kill=True)
        self.assert_stays_unlimited()

    def test_a_store_that_is_unlimited_on_purpose(self):
        self.config.write_text(self.base + "retention: {period: 0s}\n")
        self.node.start()
        self.assert_stays_unlimited()

    def test_a_store_that_only_a_flag_names(self):
        self.node.start()
        flags = "--config", self.write("own.yaml", f"server.listen: {self.node.address}")
        self.assertIn("pass --data", self.init(*flags, status=1))
        self.assertIn("does not use", self.init(*flags, "--data", "other", status=1))
        self.assertIn("no size limit, unchanged", self.init(*flags, "--data", "sigyn"))

    def test_an_edited_configuration(self):
        self.base = self.base.replace("auth.required: false", "auth.required: true")
        self.node.start()
        for before, after in [
            (
                "retention:\n    period: '45d' # é\nbackup: # b\n  # keep: 7\nruler: {queue_max: 9MiB}",
                "retention:\n    period: 90d # é\nbackup: # b\n  location: DIR\n  # keep: 7\n"
                "ruler: {external_url: https://a.example, queue_max: 9MiB}",
            ),
            (
                "retention: {period: 45d}\nbackup:\n   # few\n   keep: 2\nruler:\n  external_url:\n",
                "retention: {period: 90d}\nbackup:\n   location: DIR\n   # few\n   keep: 2\n"
                "ruler:\n  external_url: https://a.example\n",
            ),
        ]:
            self.config.write_text(self.base + before)
            self.init("--retention", "90d", "--backup", "mnt", "--url", "https://a.example")
            expected = self.base + after.replace("DIR", f"{self.directory}/mnt")
            self.assertEqual(self.config.read_text(), expected)
        unit = self.directory / "etc/systemd/system/sigyn.service.d/init.conf"
        self.assertIn(f'ReadWritePaths="-{self.directory}/mnt"', unit.read_text())


@unittest.skipUnless(os.geteuid() == 0, "needs root")
class RootTests(InitTest):
    """Without systemctl, so that the only server is init's own, which runs as the service's user."""

    def setUp(self) -> None:
        super().setUp()
        (self.directory / "bin/systemctl").unlink()
        self.directory.chmod(0o755)
        self.node.data.mkdir()
        shutil.chown(self.node.data, "nobody")

    def test_ownership_and_renewal(self):
        home = self.directory / pwd.getpwnam("daemon").pw_dir.lstrip("/")
        home.mkdir(parents=True)
        shutil.chown(home, "daemon")
        self.environment["SUDO_USER"] = "daemon"
        live = self.directory / "etc/letsencrypt/live"
        live.mkdir(mode=0o700, parents=True)
        certificate, key = make_certificate(live, "server")
        self.init("--certificate", certificate, "--key", key)
        self.assertEqual({path.owner() for path in home.rglob("*")}, {"daemon"})
        owned = [*self.node.data.rglob("*"), self.directory / "var/backups/sigyn"]
        self.assertEqual({path.owner() for path in owned}, {"nobody"})

        make_certificate(live, "server")
        self.shell("etc/letsencrypt/renewal-hooks/deploy/sigyn && sigyn check")
        copy = self.config.with_name("tls-key.pem")
        self.assertEqual(copy.read_text(), Path(key).read_text())
        self.assertEqual(copy.stat().st_mode & 0o777, 0o640)

    def test_checks_use_the_servers_user(self):
        overrides = self.create("overrides.yaml", "overrides: {}")
        self.config.write_text(f"{self.base}limits: {{per_tenant_override_config: {overrides}}}")
        for command in "sigyn check", "sigyn doctor":
            self.shell(command)
            for file in overrides, self.config:
                file.chmod(0o600)
                self.assertRegex(self.shell(command, status=1), f"{file}:? cannot be read")
                file.chmod(0o644)
