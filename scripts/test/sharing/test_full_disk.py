"""With credentials, whatever frees space or silences an alert works on a full disk, and is audited."""

import time

from accidents import shim
from client import LOKI, SIGYN
from sharing.users import EVERYTHING, SharingTest, User


class FullDiskTest(SharingTest):
    def expect_remedies(self, admin, before_each=lambda: None):
        self.assert_response(admin.push_line("rejected", app="noisy"), 503, "disk_reserve")
        before_each()
        self.assert_response(admin.send("POST", SIGYN + "silences", {"matchers": '{app="x"}', "duration": "1h", "comment": "c"}), 200)
        self.assert_response(admin.send("DELETE", LOKI + "rules/space"), 202)
        before_each()
        self.assert_response(admin.send("POST", SIGYN + "delete", query='{app="noisy"}', start=0, end=time.time_ns()), 204)
        self.assertEqual(admin.lines(), [])
        before_each()
        self.assert_response(admin.send("POST", SIGYN + "retention", period="30d"), 200)

    def expect_audited(self, server):
        for event in ("silence", "rule", "delete"):
            self.assertTrue(User(server).audit(f'| event="{event}" | json | stage="finished"'), event)

    def prepare(self, server):
        admin = User(server, tenant="a")
        admin.push_line("noise", app="noisy").checked("the push")
        admin.set_group("space", f"count_over_time({EVERYTHING}[1m])").checked("the rule")
        admin.flush()
        return admin

    def test_below_the_reserve(self):
        server = self.node()
        self.prepare(server)
        server.stop()
        server = self.node(storage__disk_reserve="1000000GB", deletes__cancel_period="0s", storage__maintenance_interval="100ms")
        admin = User(server, tenant="a")
        self.expect_remedies(admin)
        self.until(lambda: [request["status"] for request in admin.get(LOKI + "delete")], equals=["processed"])
        self.expect_audited(server)

    def test_without_a_free_block(self):
        disk = shim.Shim(shim.build(self.directory), self.directory / "control", self.directory / "node")
        self.environment |= disk.environment
        server = self.node()
        admin = self.prepare(server)
        disk.fill_disk()
        self.expect_remedies(admin, before_each=disk.fill_disk)
        server.stop(kill=True)
        disk.enlarge_disk()
        self.expect_audited(self.node())
