"""No file or object holds an erased or expired string, and no cache serves the lines of another store."""
import shutil
import time

from client import HOUR, LOKI, SECOND
from erasure.search import files_below, holders
from fake_aws import FakeAWS, s3_error
from harness import ProcessTest
from node import variables_of
from server_process import LOOPBACK

# Letters alone, so that no column encodes them as numbers. Each is in another part of an entry.
IN_LINE, IN_METADATA, IN_LABEL = SECRETS = "zqxjkvwpyh", "wvkjxqzhyp", "kxzqwjhvyp"


class StoreTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.cloud = self.closing(FakeAWS(LOOPBACK))
        self.past = time.time_ns() - 2 * HOUR

    def node(self, name="node", prefix=None, cluster=False, **settings):
        return self.serve(name=name, **self.variables(prefix, cluster, **settings))

    def variables(self, prefix, cluster, **settings):
        variables = {"deletes.cancel_period": "0s", "storage.maintenance_interval": "100ms", "server.log_level": "debug",
                     "retention.grace_period": "0s"}
        if prefix:
            variables |= {"storage.store": f"s3://logs/{prefix}", "s3.endpoint": self.cloud.endpoint, "s3.region": "us-east-1",
                          "s3.orphan_grace": "3s", "limits.query_timeout": "0s"}
        if cluster:
            variables |= {"catalog.store": "dynamodb://catalog/" + prefix, "catalog.endpoint": self.cloud.endpoint,
                          "cluster.listen": f"{LOOPBACK}:0"}
        return variables_of(variables | settings) | {"AWS_ACCESS_KEY_ID": "node", "AWS_SECRET_ACCESS_KEY": "secret"}

    def places(self, text):
        with self.cloud.lock:
            stored = {"bucket:" + name: data for name, data in self.cloud.objects.items()}
            stored["table"] = repr(self.cloud.tables).encode()
        return holders(text, files_below(self.directory) | stored)


class CopiesTest(StoreTest):
    def assert_found_in(self, *parts):
        for secret in SECRETS:
            places = self.places(secret)
            for part in parts:
                self.assertTrue(any(part in place for place in places), f"the search misses {secret} in {part}: {places}")

    def assert_nowhere(self):
        self.assertEqual({secret: self.places(secret) for secret in SECRETS}, {secret: [] for secret in SECRETS})

    def push_secrets(self, node, offset=0):
        """The long, repetitive lines are stored compressed."""
        at, filler = self.past + offset, "padding " * 200
        entries = [(at, {"app": "shop"}, f"card {IN_LINE} {filler}", {"customer": IN_METADATA}),
                   (at, {"app": "shop", "user": IN_LABEL}, "card of a user", {}), (at + 1, {"app": "shop"}, f"kept {filler}", {})]
        node.push(entries).checked("push")

    def lines(self, node):
        return sorted(line.split()[0] for line in node.lines('{app="shop"}', since="3h"))

    def erase(self, node, text="card"):
        self.run_program("logq", "delete", "create", f'{{app="shop"}} |= "{text}"', "--all-time", "--addr", node.url, status=0)
        self.until(lambda: "processed" in node.send("GET", LOKI + "delete").text)

    def test_single_node_on_a_disk(self):
        node = self.node()
        self.push_secrets(node)
        node.flush()
        self.push_secrets(node, SECOND)
        self.assert_found_in("node/segments/", "node/wal/")
        self.assertEqual(self.lines(node), ["card"] * 4 + ["kept"] * 2)
        self.erase(node)
        self.assert_nowhere()
        self.assertEqual(self.lines(node), ["kept"] * 2)

    def test_cluster_with_a_node_that_is_down_during_the_erasure(self):
        nodes = [self.node(name, "a", cluster=True) for name in ("one", "two", "down")]
        self.push_secrets(nodes[0])
        # Shares an object with the first segment.
        nodes[0].push([(self.past - 24 * HOUR, {"app": "other"}, "another day", {})]).checked("push")
        nodes[0].flush()
        self.push_secrets(nodes[1], SECOND)
        for node in nodes:
            self.assertEqual(self.lines(node), ["card"] * 4 + ["kept"] * 2)
        self.assert_found_in("bucket:logs/a/segments/", "bucket:logs/a/wal/", "one/cache/", "two/cache/", "down/cache/")
        nodes[2].stop()
        self.erase(nodes[0])
        self.assertEqual({place.split("/")[0] for secret in SECRETS for place in self.places(secret)}, {"down"})
        returned = self.node("down", "a", cluster=True)
        self.assert_nowhere()
        self.assertEqual(self.lines(returned), ["kept"] * 2)

    def test_late_lines_and_rejected_pushes_on_every_node(self):
        # The list of rejections omits a peer that times out.
        settings = {"cluster.head_timeout": "30s", "limits.creation_grace_period": "10m"}
        nodes = [self.node(name, "a", cluster=True, **settings) for name in ("one", "two")]
        self.push_secrets(nodes[0])
        for node in nodes:
            entry = (self.past + 100 * HOUR, {"app": "shop", "user": IN_LABEL}, "from the future", {})
            self.assertEqual(node.push([entry]).status, 400)
            self.assertIn(IN_LABEL, node.send("GET", "/sigyn/api/v1/rejections").text)
        # The request cannot finish until each node has taken a late line.
        self.cloud.denies_deletes = True
        self.run_program("logq", "delete", "create", '{app="shop"} |= "card"', "--all-time", "--addr", nodes[0].url, status=0)
        late = []

        def push_until_processed():
            node = nodes[len(late) % 2]
            line = f"late{len(late)}"
            node.push([(self.past + len(late), {"app": "shop"}, f"{line} card", {})]).checked("push")
            is_processed = "processed" in node.send("GET", "/loki/api/v1/delete").text
            if not is_processed:
                late.append(line)
            self.cloud.denies_deletes = len(late) < len(nodes)
            return is_processed

        self.until(push_until_processed)
        self.assertGreaterEqual(len(late), len(nodes))
        for node in nodes:
            self.assertEqual(set(self.lines(node)) & {"card", "kept", *late}, {"kept"})
            rejections = node.send("GET", "/sigyn/api/v1/rejections").text
            self.assertIn('"requests":2', rejections)
            self.assertNotIn(IN_LABEL, rejections)

    def refuse(self, error):
        """`error` returns a reply for the bucket requests that fail."""
        serve = self.cloud._bucket_call
        self.cloud._bucket_call = lambda call, *rest: error(call) or serve(call, *rest)

    def test_an_archived_object_makes_the_request_overdue_until_it_is_restored(self):
        node = self.node("node", "a", **{"s3.cache_size": "0"})
        self.push_secrets(node)
        node.flush()
        archived = {name for name in self.cloud.objects if "/segments/" in name}
        self.refuse(lambda call: call.operation == "GET" and call.name in archived and s3_error(403, "InvalidObjectState"))
        node.send("POST", '/loki/api/v1/delete?start=1000000000&query={app="shop"}').checked("delete")
        for count in (1, 0):
            self.until(lambda: node.metric("sigyn_delete_requests_overdue"), equals=count)
            archived.clear()
        self.assertIn("aws s3api restore-object", node.log.read_text())

    def test_a_wal_upload_has_all_attempts_after_slow_down(self):
        node = self.node("node", "a", cluster=True)
        errors = [s3_error(503, "SlowDown")] * 3
        self.refuse(lambda call: errors and call.operation == "PUT" and "/wal/" in call.name and errors.pop())
        self.push_secrets(node)
        self.assertEqual(errors, [])

    def cache_secrets(self):
        node = self.node("node", "a")
        self.push_secrets(node)
        node.flush()
        self.assertEqual(len(self.lines(node)), 3)
        self.assert_found_in("node/cache/")
        node.stop()

    def cached(self):
        return [place for secret in SECRETS for place in self.places(secret) if "cache/" in place]

    def test_expired_segments_leave_the_cache(self):
        self.cache_secrets()
        self.node("node", "a", **{"retention.period": "1h"})
        self.until(self.cached, equals=[])

    def test_a_cache_that_is_disabled_or_moved_is_emptied(self):
        self.cache_secrets()
        cache, copy = self.directory / "node/cache", self.directory / "copy"
        shutil.copytree(cache, copy)
        for settings in ({"s3.cache_size": "0"}, {"s3.cache_directory": str(self.directory / "elsewhere")}):
            shutil.copytree(copy, cache, dirs_exist_ok=True)
            self.node("node", "a", **settings).stop()
            self.assertEqual(self.cached(), [], settings)

    def empty_cloud(self):
        with self.cloud.lock:
            self.cloud.objects.clear()
            self.cloud.tables.clear()

    def write_and_read(self, word, prefix, earlier=()):
        """The segment exists before the caching node joins. Returns the names and sizes of the store's segments."""
        writer = self.node("writer-" + word, prefix, cluster=True)
        writer.push([(self.past, {"app": "shop"}, word, {})]).checked("push")
        writer.stop()
        reader = self.node("reader", prefix, cluster=True)
        self.assertEqual(self.lines(reader), sorted([word, *earlier]))
        reader.stop()
        segments = {name.rsplit("/", 1)[1]: len(data) for name, data in self.cloud.objects.items() if "/segments/" in name}
        self.assertEqual(len(list((self.directory / "reader/cache").iterdir())), len(segments))
        return segments

    def test_another_prefix_or_an_emptied_one_gets_none_of_the_cached_lines(self):
        first = self.write_and_read("first", "a")
        for word in ("other", "reuse"):
            self.empty_cloud()
            self.assertEqual(self.write_and_read(word, "b").keys(), first.keys())

    def test_a_restored_cluster_gets_none_of_the_lines_that_were_written_after_its_backup(self):
        def run(command):
            self.run_program("sigyn", command, "backups", "--data", "admin", status=0, **self.variables("a", cluster=True))

        self.write_and_read("saved", "a")
        run("backup")
        names = []
        for word in ("first", "other"):
            self.empty_cloud()
            run("restore")
            names.append(self.write_and_read(word, "a", earlier=["saved"]).keys())
        self.assertEqual(names[0], names[1])

    def test_the_text_of_a_cancelled_request_leaves_the_catalog(self):
        node = self.node(**{"deletes.cancel_period": "1h"})
        created = self.run_program("logq", "delete", "create", f'{{app="shop"}} |= "{IN_LINE}"', "--addr", node.url)
        self.assertEqual(self.places(IN_LINE), ["node/catalog.sqlite-wal"])
        # The next start moves it into the main file.
        node.stop()
        node = self.node(**{"deletes.cancel_period": "1h"})
        self.assertEqual(self.places(IN_LINE), ["node/catalog.sqlite"])
        self.assertEqual(self.run_program("logq", "delete", "cancel", created.stdout.strip(), "--addr", node.url).returncode, 0)
        self.assertEqual(self.places(IN_LINE), [])
