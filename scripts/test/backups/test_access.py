"""A recovery from an older backup has the latest users, tokens and receivers."""

import shutil

from client import SIGYN, Client
from node import Node
from server_process import LOOPBACK
from sharing.accounts import (
    OTHER_PASSWORD,
    PASSWORD,
    AccountTest,
    add_token,
    basic,
    bearer,
    post,
    sign_in,
    status,
)


def lose_disk(node: Node) -> None:
    node.stop(kill=True)
    shutil.rmtree(node.data)


def remove(admin: Client, path: str) -> None:
    admin.send("DELETE", SIGYN + path).checked(path)


class AccessTests(AccountTest):
    def test_no_change_of_access_is_undone(self) -> None:
        node = self.serve(settings={"backup.location": str(self.directory / "backups")})
        self.until(lambda: list(self.directory.glob("backups/states/*/catalog.sqlite")))
        admin = self.set_up(node)
        for name in "removed", "disabled", "reset", "lowered":
            post(admin, f"users/{name}", role="admin", password=PASSWORD)
        revoked, rotated = add_token(admin, "revoked"), add_token(admin, "rotated")
        session = sign_in(node, "lowered")
        post(admin, "admin/receivers/chat", kind="slack", url=node.url + "/hook")
        self.on_host(node, "backup", "backups")
        older = max(self.directory.glob("backups/states/*")).name

        for path in "users/removed", "tokens/revoked", "admin/receivers/chat":
            remove(admin, path)
        post(admin, "users/disabled/disable")
        admin.send("PUT", SIGYN + "users/lowered", {"role": "viewer"}).checked("the change")
        post(sign_in(node, "reset"), "password", current_password=PASSWORD, password=OTHER_PASSWORD)
        renewed = bearer(node, post(admin, "tokens/rotated/rotate")["token"])
        lose_disk(node)
        plan = self.on_host(node, "restore", "backups", "--at", older)
        self.assertNotIn('"revoked"', plan)
        node.start()

        ended = [basic(node, name, PASSWORD) for name in ("removed", "disabled", "reset")]
        self.assertEqual({status(each) for each in [*ended, revoked, rotated, session]}, {401})
        admin = basic(node, "reset", OTHER_PASSWORD)
        self.assertEqual([status(admin), status(renewed)], [200, 200])
        self.assertEqual(basic(node, "lowered", PASSWORD).send("GET", SIGYN + "users").status, 403)
        self.assertEqual(admin.get(SIGYN + "admin/receivers")["receivers"], [])

        # The replacement records its own changes before its first backup is due.
        remove(admin, "tokens/rotated")
        lose_disk(node)
        self.on_host(node, "restore", "backups")
        node.start()
        self.assertEqual([status(admin), status(renewed)], [200, 401])

    def test_a_corrupt_record_of_revocations_is_not_skipped_silently(self) -> None:
        node = self.serve()
        admin = self.set_up(node)
        self.on_host(node, "backup", "backups")
        add_token(admin, "newer")
        lose_disk(node)
        record = self.directory / "backups/access.json"
        record.write_text(record.read_text().replace("newer", "other"))
        self.assertIn("access.json is corrupt", self.shell("sigyn restore backups", 1))
        self.assertIn("to repeat: removals", self.shell("sigyn restore backups --skip-damaged"))

    def test_a_lost_catalog_does_not_cost_the_backups_their_users(self) -> None:
        node = self.serve(settings={"backup.location": str(self.directory / "backups")})
        self.until(lambda: list(self.directory.glob("backups/states/*/catalog.sqlite")))
        kept = add_token(self.set_up(node), "kept")
        node.stop()
        for path in node.data.glob("catalog.sqlite*"):
            path.unlink()
        node.start()
        self.set_up(node)
        lose_disk(node)
        self.on_host(node, "restore", "backups")
        node.start()
        self.assertEqual(status(kept), 200)

    def test_a_copy_follows_the_revocations_of_its_original(self) -> None:
        original = self.serve(name="original")
        admin = self.set_up(original)
        revoked = add_token(admin, "revoked")
        self.on_host(original, "backup", "backups")
        self.shell("sigyn restore backups --data copy")
        on_copy = Client(self.serve(name="copy").url, revoked.headers)
        self.assertEqual(status(on_copy), 200)
        remove(admin, "tokens/revoked")
        self.until(lambda: status(on_copy), equals=401)

    def test_any_node_of_a_cluster_records_a_revocation(self) -> None:
        self.fake_aws()
        self.environment |= {
            "SIGYN_CATALOG_STORE": "s3",
            "SIGYN_CLUSTER_LISTEN": f"{LOOPBACK}:0",
            "SIGYN_STORAGE_STORE": "s3://logs/original",
        }
        nodes = [self.serve(name=name) for name in "ab"]
        admin = self.set_up(nodes[0])
        tokens = [add_token(admin, name) for name in ("a", "b", "kept")]
        self.shell("sigyn backup s3://logs/backups")
        for node, name in zip(nodes, "ab"):
            remove(Client(node.url, admin.headers), f"tokens/{name}")
        for node in nodes:
            node.stop(kill=True)
        self.environment["SIGYN_STORAGE_STORE"] = "s3://logs/recovered"
        self.shell("sigyn restore s3://logs/backups")
        url = self.serve(name="recovered").url
        self.assertEqual([status(Client(url, each.headers)) for each in tokens], [401, 401, 200])
