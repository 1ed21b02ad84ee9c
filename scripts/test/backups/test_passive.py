"""A passive copy acts on nothing outside itself, until it is activated."""

import re
import time

from client import DAY, LOKI, SECOND, SIGYN
from harness import ProcessTest
from listener import Receiver
from manual.pages import block
from manual.test_tasks import ManualTest
from server_process import LOOPBACK, free_port
from sharing.accounts import basic

QUERY = '{app="shop"}'
PASSES = 'sigyn_maintenance_passes_total{task="compaction"}'


class PassiveTests(ProcessTest):
    def add_receivers(self, node, receiver) -> None:
        for name, settings in {
            "pager": {"kind": "pagerduty", "routing_key": "a" * 32},
            "alive": {"kind": "heartbeat"},
            "series": {"kind": "remote_write"},
        }.items():
            body = settings | {"url": receiver.url + name}
            node.send("POST", f"{SIGYN}admin/receivers/{name}", body).checked(name)

    def test_a_copy_is_silent_and_keeps_its_lines_until_it_takes_over(self):
        receiver = self.closing(Receiver())
        old = {"limits.reject_old_samples": "false", "ruler.batch_send_deadline": "100ms"}
        original = self.serve(name="original", settings=old)
        link = self.shell("sigyn setup-link --config original.yaml").strip()
        self.environment["LOKI_ADDR"] = original.url
        self.shell(f"echo walnut-harbor-violin | logq login --username ann --link '{link}'")
        original.headers |= basic(original, "ann", "walnut-harbor-violin").headers
        self.add_receivers(original, receiver)
        original.push_line("old", age=3 * DAY, app="shop").checked("the push")
        original.push_line("requested", age=DAY // 2, app="shop").checked("the push")
        original.flush()
        period = {"start": time.time_ns() - DAY, "end": time.time_ns() - 3600 * SECOND}
        original.send("POST", SIGYN + "delete", query=QUERY, **period).checked("the delete")
        original.push_line("ERROR", app="db").checked("the push")
        rules = [
            {
                "alert": "Outage",
                "expr": 'count_over_time({app="db"}[4s]) > 0',
                "labels": {"severity": "page"},
            },
            {"record": "one", "expr": "vector(1)"},
        ]
        group = {"name": "outages", "interval": "1s", "rules": rules}
        original.send("POST", LOKI + "rules/shop", group).checked("the rule")

        def actions() -> list[str]:
            return [event["event_action"] for event in receiver.bodies("pager")]

        def is_paged() -> bool:
            original.push_line("ERROR", app="db").checked("the push")
            return "trigger" in actions()

        self.until(is_paged)
        original.stop()
        self.shell("sigyn backup backups --data original")
        plan = self.shell("sigyn restore backups --dry-run --data copy")
        for kind, name in (
            ("pagerduty", "pager"),
            ("heartbeat", "alive"),
            ("remote_write", "series"),
        ):
            self.assertIn(
                f'will contact: the {kind} receiver "{name}" at {receiver.address}\n', plan
            )
        self.assertNotIn("will contact", self.shell("sigyn restore backups --passive --data copy"))

        receiver.attempts.clear()
        eager = {
            "backup.location": "elsewhere",
            "deletes.cancel_period": "0s",
            "retention.period": "1d",
            "retention.grace_period": "0s",
            "storage.maintenance_interval": "100ms",
        }
        copy = self.serve(name="copy", settings=old | eager)
        copy.headers = original.headers
        self.until(lambda: copy.metric(PASSES) > 30, "the copy has had time to do harm")
        self.assertEqual(copy.lines(QUERY, since="7d"), ["old"])
        self.assertEqual(copy.get(LOKI + "delete")[0]["status"], "received")
        for path in (
            f"{SIGYN}admin/receivers/pager/test",
            f"{LOKI}delete?query=%7Ba=%22b%22%7D&start=1700000000",
        ):
            self.assert_response(copy.send("POST", path), 409, "passive copy")
        self.assertIn("passive copy", self.shell("sigyn backup backups --data copy", status=1))
        self.assertIn("passive copy", self.shell("sigyn doctor --config copy.yaml"))
        self.assertTrue(copy.get(SIGYN + "session")["passive"])
        self.shell("sigyn activate --dry-run --config copy.yaml")
        self.assertEqual(receiver.attempts, [])
        self.assertFalse((self.directory / "elsewhere").exists())

        self.assertRegex(self.shell("sigyn activate --config copy.yaml"), "(?s)pager.*pending")
        self.until(lambda: {"alive", "series", "pager"} <= set(receiver.attempts))
        self.until(lambda: actions()[-1], equals="resolve")
        self.until(lambda: copy.get(LOKI + "delete")[0]["status"], equals="processed")
        self.until(lambda: list(self.directory.glob("elsewhere/states/*/catalog.sqlite")))
        self.assertEqual(copy.lines(QUERY, since="7d"), [])
        self.assertIn("already active", self.shell("sigyn activate --config copy.yaml"))

    def test_a_copy_stays_off_the_prefix_of_its_original(self):
        self.fake_aws()
        prefix = {"SIGYN_STORAGE_STORE": "s3://logs/store"}
        original = self.serve(name="original", **prefix)
        original.push_line("kept", app="shop").checked("the push")
        original.flush()
        self.shell("sigyn backup bare --data original", **prefix)
        self.shell("sigyn backup backups --segments --data original", **prefix)
        restore = "sigyn restore %s --passive --data copy"
        self.assertIn("with segments", self.shell(restore % "bare", 1, **prefix))
        self.assertIn("must not share", self.shell(restore % "backups", 1, **prefix))
        self.shell(restore % "backups")
        for command in "serve --listen 127.0.0.1:0", "move", "catalog rebuild --take-over":
            self.assertIn("passive copy", self.shell(f"sigyn {command} --data copy", 1, **prefix))
        self.assertEqual(self.serve(name="copy").lines(QUERY), ["kept"])
        original.push_line("more", app="shop").checked("the push")
        self.assertEqual(original.lines(QUERY), ["kept", "more"])

    def test_a_copy_of_a_cluster_is_activated_on_every_node(self):
        self.fake_aws()
        receiver = self.closing(Receiver())
        self.environment |= {"SIGYN_CATALOG_STORE": "s3", "SIGYN_CLUSTER_LISTEN": f"{LOOPBACK}:0"}
        self.environment["SIGYN_STORAGE_STORE"] = "s3://logs/original"
        original = self.serve(name="original")
        original.push_line("kept", app="shop").checked("the push")
        self.shell("sigyn backup backups")
        self.environment["SIGYN_STORAGE_STORE"] = "s3://logs/copy"
        self.shell("sigyn restore backups --passive")
        heartbeats = self.write("receivers.yaml", {"heartbeats": [{"url": receiver.url}]})
        nodes = [self.serve(name=name, SIGYN_RULER_RECEIVERS_FILE=heartbeats) for name in "ab"]
        for node in nodes:
            self.assertEqual((node.lines(QUERY), node.metric("sigyn_passive")), (["kept"], 1))
        self.assertEqual(receiver.attempts, [])
        self.shell("sigyn activate")
        for node in nodes:
            self.until(lambda: "activated" in node.log.read_text() and node.is_ready())  # noqa: B023
            self.assertEqual((node.lines(QUERY), node.metric("sigyn_passive")), (["kept"], 0))
        self.until(lambda: receiver.attempts)


class ScratchServerTests(ManualTest):
    def test_the_manuals_scratch_server_brings_lines_back_after_init(self):
        address = self.environment.pop("SIGYN_SERVER_LISTEN")
        output = self.shell(
            f"sigyn init --yes --backup none --config sigyn.yaml --listen {address}"
        )
        password = self.environment["PASSWORD"] = re.search(r"password: (\w+)", output)[1]
        self.shell("sigyn backup before --config sigyn.yaml")
        server = self.background("sigyn serve --config sigyn.yaml")
        server.await_ready()
        self.client.headers |= basic(self.client, "admin", password).headers
        self.push_lines().checked("the push")
        backup = self.shell("sigyn backup /mnt/backup/sigyn --config sigyn.yaml")
        name = re.search(r"backup (\w+):", backup)[1]
        server.stop()
        self.shell("sigyn restore before --config sigyn.yaml --data emptied")
        self.background("sigyn serve --config sigyn.yaml --data emptied").await_ready()
        self.assertEqual(self.client.lines(QUERY), [])

        page = "how-to/backup.md"
        self.shell(block(page, "sh", "--passive").replace("20261218T052000Z", name))
        scratch = f"{LOOPBACK}:{free_port()}"
        commands = block(page, "sh", "sigyn import").replace("127.0.0.1:3199", scratch)
        serve, rest = commands.split(" &\n")
        self.spawn("scratch", *serve.split(), url=f"http://{scratch}").await_ready()
        self.shell(rest)
        self.assertEqual(len(self.client.lines(QUERY)), 10)
