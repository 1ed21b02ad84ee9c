"""Managed credentials in a cluster, and after the loss of a catalog or a disk."""

import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import patch

from client import SIGYN, Client
from fake_aws import table_error
from node import Node
from server_process import LOOPBACK
from sharing.accounts import PASSWORD, AccountTest, add_token, basic, bearer, post, sign_in, status

BUCKET = {"storage.store": "s3://logs/store", "s3.region": "us-east-1"}
MARKER = "logs/store/authentication"


def through(node: Node, client: Client) -> Client:
    return Client(node.url, client.headers)


def lose_disk(node: Node) -> None:
    node.stop()
    shutil.rmtree(node.data)


class RecoveryTests(AccountTest):
    def test_a_lost_catalog_leaves_the_server_closed(self) -> None:
        node = self.serve()
        self.set_up(node)
        node.stop()
        for path in node.data.glob("catalog.sqlite*"):
            path.unlink()
        node.start()
        self.assertEqual(status(node), 401)
        self.until(lambda: "run `sigyn setup-link`" in node.log.read_text())
        self.assertEqual(status(self.set_up(node)), 200)

    def test_a_restore_names_what_it_brings_back(self) -> None:
        node = self.serve()
        self.on_host(node, "backup", "open")
        admin = self.set_up(node)
        revoked = add_token(admin, "revoked")
        self.on_host(node, "backup", "closed")
        admin.send("DELETE", SIGYN + "tokens/revoked").checked("the removal")
        newer = add_token(admin, "newer")
        node.stop()
        plan = self.on_host(node, "restore", "closed", "--mode", "undo")
        self.assertIn("kept: the current users", plan)
        node.start()
        self.assertEqual([status(each) for each in (admin, revoked, newer)], [200, 401, 200])
        lose_disk(node)
        self.assertIn('"root"', self.on_host(node, "restore", "open", "--dry-run"))
        (self.directory / "open/access.json").unlink()
        self.assertIn("WILL BE OPEN", self.on_host(node, "restore", "open", "--dry-run"))
        for flags in (["--dry-run"], []):
            plan = self.on_host(node, "restore", "closed", *flags)
            self.assertRegex(plan, '(?s)1 user: "root".*1 token: "newer".*dropped: all sessions')
        node.start()
        self.assertEqual([status(each) for each in (admin, revoked, newer)], [401, 401, 200])

    def test_an_open_server_audits_a_receiver_and_a_restore_names_it(self) -> None:
        node = self.serve()
        holder = bearer(node, self.on_host(node, "setup-link"))
        post(holder, "admin/receivers/chat", kind="slack", url=node.url + "/hook-secret")
        records = "".join(node.lines('{event="receiver"}', {"X-Scope-OrgID": "@audit"}))
        self.assertIn("receivers/chat", records)
        self.on_host(node, "backup", "backups")
        lose_disk(node)
        plan = self.on_host(node, "restore", "backups", "--dry-run")
        self.assertIn('1 receiver: "chat"', plan)
        self.assertNotIn("hook-secret", plan + records)

    def test_the_bucket_keeps_a_new_disk_closed(self) -> None:
        aws = self.fake_aws()
        node = self.serve(settings=BUCKET)
        self.on_host(node, "backup", "open")
        self.set_up(node)
        self.until(lambda: MARKER in aws.objects)
        node.stop()
        (self.directory / "open/access.json").unlink()
        for command in ("restore open", "catalog rebuild --take-over"):
            lose_disk(node)
            self.assertRegex(self.on_host(node, *command.split()), "still requires|stays on")
            node.start()
            self.assertEqual((status(node), status(self.set_up(node))), (401, 200))


class ClusterTests(AccountTest):
    def setUp(self) -> None:
        super().setUp()
        self.aws = self.fake_aws()
        cluster = {"catalog.store": "dynamodb://catalog/store", "cluster.listen": f"{LOOPBACK}:0"}
        self.first = self.serve(name="first", settings=BUCKET | cluster)
        self.second = self.serve(name="second", settings=BUCKET | cluster)
        holder = bearer(self.first, self.on_host(self.second, "setup-link"))
        self.admin = bearer(
            self.first, post(holder, "setup", user="root", password=PASSWORD)["token"]
        )

    def test_additions_apply_at_once_and_revocations_soon(self) -> None:
        self.until(lambda: status(self.second), equals=401)
        reader = through(self.second, add_token(self.admin, "reader", "viewer"))
        self.assertEqual(status(reader), 200)
        post(self.admin, "users/ann", role="viewer", password=PASSWORD)
        self.assertEqual(status(basic(self.second, "ann", PASSWORD)), 200)
        self.assertEqual(status(through(self.second, sign_in(self.first, "ann"))), 200)
        tail = self.closing(reader.tail(query='{job="test"}'))
        self.admin.send("DELETE", SIGYN + "tokens/reader").checked("the removal")
        self.until(tail.ended.is_set)
        self.assertEqual(status(reader), 401)

    def test_requests_do_not_each_read_the_catalog(self) -> None:
        unknown = bearer(self.first, "sigyn_token_unknown")
        start = time.monotonic()
        with ThreadPoolExecutor(50) as pool:
            self.assertEqual(list(pool.map(status, [self.admin, unknown] * 100)), [200, 401] * 100)
        reads = sum(request.is_table for request in self.aws.requests_since(start))
        self.assertLess(reads, 30 + 15 * (time.monotonic() - start))

    def test_two_nodes_do_not_remove_both_administrators(self) -> None:
        other = through(self.second, add_token(self.admin, "other", "admin"))
        self.assertEqual(other.get(SIGYN + "session")["name"], "other")
        self.aws.latency = 0.6
        with ThreadPoolExecutor() as pool:
            removals = [
                pool.submit(self.admin.send, "DELETE", SIGYN + "users/root"),
                pool.submit(other.send, "DELETE", SIGYN + "tokens/other"),
            ]
        self.assertEqual(sorted(removal.result().status for removal in removals), [204, 409])

    def test_an_outage_keeps_what_is_known(self) -> None:
        unknown = bearer(self.first, "sigyn_token_unknown")
        with patch.object(
            self.aws, "_table_call", return_value=table_error("AccessDeniedException")
        ):
            statuses = [status(each) for each in (self.admin, self.first, unknown)]
            self.assertEqual(statuses, [200, 401, 503])
            response = self.admin.send("POST", SIGYN + "tokens/agent", {"role": "sender"})
            self.assert_response(response, 503)

    def test_a_lost_catalog_leaves_new_nodes_closed(self) -> None:
        self.until(lambda: MARKER in self.aws.objects)
        lose_disk(self.first)
        lose_disk(self.second)
        self.aws.tables.clear()
        for name in [name for name in self.aws.objects if "/catalog/" in name]:
            del self.aws.objects[name]
        self.first.start()
        self.assertEqual((status(self.first), status(self.set_up(self.first))), (401, 200))
