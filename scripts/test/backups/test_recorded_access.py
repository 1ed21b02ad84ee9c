"""Neither a copy nor a rolled-back store replaces the recorded users, tokens and receivers."""

import shutil

from backups.test_access import lose_disk, remove
from client import Client
from node import Node
from sharing.accounts import PASSWORD, AccountTest, add_token, basic, status

# The interval shortens the heartbeat.
SHORT_HEARTBEAT = {"backup.interval": "1s"}


class RecordedAccessTests(AccountTest):
    def await_role(self, copy: Node, reason: str) -> None:
        self.until(lambda: reason in copy.log.read_text() and copy.is_ready())

    def test_a_rolled_back_store_revives_nothing(self) -> None:
        node = self.serve()
        self.set_up(node)
        admin = basic(node, "root", PASSWORD)
        self.on_host(node, "backup", "backups")
        revoked = add_token(admin, "revoked")
        node.stop()
        shutil.copytree(node.data, self.directory / "snapshot")
        node.start()
        remove(admin, "tokens/revoked")
        lose_disk(node)
        shutil.copytree(self.directory / "snapshot", node.data)
        node.start()
        # Its own changes and its backup are later than the revocation.
        for name in "first", "second":
            add_token(admin, name)
        self.assertIn("lacks changes to users", node.log.read_text())
        self.on_host(node, "backup", "backups")
        lose_disk(node)
        self.on_host(node, "restore", "backups")
        node.start()
        self.assertEqual([status(admin), status(revoked)], [200, 401])

    def test_a_copy_records_only_its_changes_as_a_stand_in_and_yields_to_a_recovery(self) -> None:
        original = self.serve(name="original", settings=SHORT_HEARTBEAT)
        self.set_up(original)
        admin = basic(original, "root", PASSWORD)
        self.on_host(original, "backup", "backups")
        revoked = add_token(admin, "revoked")
        leaked = add_token(admin, "leaked")
        self.shell("sigyn restore backups --data copy")
        copy = self.serve(name="copy")
        test_token = add_token(Client(copy.url, admin.headers), "test")
        lose_disk(original)
        self.await_role(copy, "takes over")
        remove(Client(copy.url, admin.headers), "tokens/leaked")
        self.assertIn("sigyn activate", self.shell("sigyn backup backups --data copy", 1))
        self.assertIn("while it stood in", self.on_host(original, "restore", "backups"))
        original.start()
        for token in test_token, leaked:
            self.assertEqual(status(Client(original.url, token.headers)), 401)
        remove(admin, "tokens/revoked")
        self.await_role(copy, "runs again")
        self.until(lambda: status(Client(copy.url, revoked.headers)), equals=401)
