"""Saved searches and dashboards with credentials, in the audit log, in a cluster, and through a backup and a move."""

import json

from client import SIGYN
from fake_aws import FakeAWS
from server_process import LOOPBACK
from sharing.users import SharingTest, User

SEARCHES = SIGYN + "searches"
DASHBOARDS = SIGYN + "dashboards"
PANELS = [{"title": "Errors", "query": "level=error"}, {"title": "Slow", "query": "| stats p95(took) by path"}]


def save(client, name, query="level=error"):
    return client.send("POST", SEARCHES, {"name": name, "query": query})


def names(client):
    return [search["name"] for search in client.get(SEARCHES)["searches"]]


def save_dashboard(client, panels=PANELS, **more):
    return client.send("POST", DASHBOARDS, {"name": "Shop", "panels": panels} | more)


def panels(client):
    return [dashboard["panels"] for dashboard in client.get(DASHBOARDS)["dashboards"]]


class SavedSearchTest(SharingTest):
    def test_changes_need_a_permission_and_are_recorded(self):
        self.set_credentials(reader={}, ann={"rights": ["read", "rules"]}, shop={"selectors": ['{app="shop"}']})
        server = self.node()
        ann, reader = User(server, "ann"), User(server, "reader")
        self.assert_response(save(reader, "mine"), 403)
        saved = json.loads(save(ann, "errors").checked("the search"))
        self.assertEqual(reader.get(SEARCHES)["searches"], [saved | {"author": "ann", "editable": False}])
        self.assertEqual(names(User(server, "shop")), [])
        self.assert_response(reader.send("DELETE", f"{SEARCHES}/{saved['id']}"), 403)
        self.assert_response(ann.send("DELETE", f"{SEARCHES}/{saved['id']}"), 204)
        added, removed = User(server).audit('| event="saved_search" | json | status!=""')
        self.assertEqual([added[key] for key in ("identity", "object", "query")], ["ann", saved["id"], "level=error"])
        self.assertEqual([removed[key] for key in ("identity", "path")], ["ann", f"{SEARCHES}/{saved['id']}"])

    def test_changes_of_dashboards_need_a_permission_and_are_recorded(self):
        self.set_credentials(reader={}, ann={"rights": ["read", "rules"]}, shop={"selectors": ['{app="shop"}']})
        server = self.node()
        ann, reader = User(server, "ann"), User(server, "reader")
        self.assert_response(save_dashboard(reader), 403)
        saved = json.loads(save_dashboard(ann).checked("the dashboard"))
        self.assertEqual([panels(reader), panels(User(server, "shop"))], [[PANELS], []])
        self.assert_response(ann.send("DELETE", f"{DASHBOARDS}/{saved['id']}"), 204)
        added, removed = User(server).audit('| event="saved_search" | json | status!=""')
        self.assertEqual([added[key] for key in ("identity", "object", "route")], ["ann", saved["id"], DASHBOARDS])
        for panel in PANELS:
            self.assertIn(panel["query"], json.dumps(added))
        self.assertEqual([removed[key] for key in ("identity", "path")], ["ann", f"{DASHBOARDS}/{saved['id']}"])

    def test_the_nodes_of_a_cluster_share_them(self):
        first, second = (User(node, tenant="a") for node in self.cluster(2))
        saved = json.loads(save(first, "gone").checked("the search"))
        save(first, "kept").checked("the search")
        self.assertEqual(names(second), ["gone", "kept"])
        self.assert_response(second.send("DELETE", f"{SEARCHES}/{saved['id']}"), 204)
        self.assertEqual(names(first), ["kept"])

        read = json.loads(save_dashboard(first).checked("the dashboard"))
        self.assertEqual(panels(second), [PANELS])
        save_dashboard(second, PANELS[:1], replaces=read["updated"]).checked("the change")
        self.assert_response(save_dashboard(first, PANELS[1:], replaces=read["updated"]), 409)
        self.assertEqual(panels(first), [PANELS[:1]])

    def test_a_backup_and_a_move_to_a_cluster_keep_them(self):
        server = self.node()
        save(User(server, tenant="a"), "kept").checked("the search")
        save_dashboard(User(server, tenant="a")).checked("the dashboard")
        server.stop(kill=True)
        self.environment["SIGYN_STORAGE_DISK_RESERVE"] = "1MiB"
        self.run_program("sigyn", "backup", "backups", "--data", "node", status=0)
        self.run_program("sigyn", "restore", "backups", "--data", "restored", status=0)
        self.cloud = self.closing(FakeAWS(LOOPBACK))
        cluster = {
            "SIGYN_STORAGE_STORE": "s3://logs/store",
            "SIGYN_S3_ENDPOINT": self.cloud.endpoint,
            "SIGYN_S3_REGION": "us-east-1",
            "SIGYN_CATALOG_STORE": "dynamodb://catalog/store",
            "SIGYN_CATALOG_ENDPOINT": self.cloud.endpoint,
            "AWS_ACCESS_KEY_ID": "mover",
            "AWS_SECRET_ACCESS_KEY": "secret",
        }
        self.run_program("sigyn", "move", "--data", "restored", status=0, **cluster)
        moved = User(self.node("other"), tenant="a")
        self.assertEqual([names(moved), panels(moved)], [["kept"], [PANELS]])
