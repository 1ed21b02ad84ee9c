"""After a rollback of the catalog, a running node returns every acknowledged line or fails, even if it never read the lost entries."""

import time

from client import LOKI
from health.faulty_aws import BUCKET, BUCKET_READS, TABLE_READS, HealthTest

SELECTOR = '{job="test"}'
JOURNAL = "logs/store/catalog/journal/"
LINES_MAY_BE_MISSING = 1013


class RollbackTests(HealthTest):
    def setUp(self):
        super().setUp()
        # The periodic check must not find the rollback before the query does.
        self.settings |= {"storage.maintenance_interval": "1h", "cluster.dead_after": "10m"}

    def snapshot(self):
        """Returns the function that rolls the catalog back to now."""
        with self.aws.lock:
            table, names = dict(self.aws.table("sigyn")), set(self.aws.objects)

        def roll_back():
            with self.aws.lock:
                self.aws.tables["sigyn"] = dict(table)
                for name in set(self.aws.objects) - names:
                    if name.startswith(JOURNAL):
                        del self.aws.objects[name]

        return roll_back

    def assert_query_fails(self, node):
        self.assert_response(
            node.send("GET", LOKI + "query_range", query=SELECTOR), 503, "sigyn catalog rebuild"
        )

    def lose_join(self):
        roll_back = self.snapshot()
        # On a slow machine, the reader's next poll would find the join.
        self.aws.denied = {"reader": TABLE_READS | BUCKET_READS}
        joiner = self.start("joiner")
        joiner.push_line("line").checked("the push")
        roll_back()
        self.aws.denied = {}
        return joiner

    def test_a_query_fails_after_a_lost_join(self):
        reader = self.start("reader")
        self.lose_join()
        self.assert_query_fails(reader)
        self.assertEqual(reader.push_line("rejected").status, 503)

    def test_a_query_fails_after_the_lost_join_of_a_dead_node_with_a_local_wal(self):
        self.settings |= {"catalog.store": "s3", "wal.ack": "disk"}
        reader = self.start("reader")
        self.lose_join().stop(kill=True)
        self.assert_query_fails(reader)

    def test_a_query_fails_after_a_join_that_was_lost_during_a_pause(self):
        self.settings["cluster.dead_after"] = "2s"
        reader = self.start("reader")
        with reader.suspended():
            self.lose_join().stop(kill=True)
        self.assert_query_fails(reader)

    def test_a_tail_ends_after_a_lost_join(self):
        reader = self.start("reader", {"storage.maintenance_interval": "100ms"})
        tail = self.closing(reader.tail(query=SELECTOR))
        self.lose_join()
        self.until(lambda: tail.close_frame, "the tail is closed")
        self.assertEqual(tail.close_frame[0], LINES_MAY_BE_MISSING)
        self.assertIn("restored or replaced", tail.close_frame[1])

    def test_a_query_fails_after_the_lost_flush_of_a_stopped_node(self):
        writer, reader = self.start("writer"), self.start("reader")
        roll_back = self.snapshot()
        self.aws.denied = {"reader": TABLE_READS}
        writer.push_line("line").checked("the push")
        writer.stop()
        self.assertEqual([name for name in list(self.aws.objects) if "/wal/" in name], [])
        roll_back()
        self.aws.denied = {}
        self.assert_query_fails(reader)

    def test_a_node_does_not_start_if_its_join_is_lost_before_a_peer_knows_of_it(self):
        self.settings["cluster.dead_after"] = "2s"
        reader = self.start("reader")
        with reader.suspended():
            roll_back, start = self.snapshot(), time.monotonic()
            joiner = self.launch(name="joiner", **self.variables("joiner"))
            self.until(
                lambda: any(
                    request.operation == "PUT"
                    for request in self.aws.requests_since(start, "/ids/")
                ),
                "it has joined",
            )
            roll_back()
            self.assertFalse(joiner.await_ready())
        self.assertIn("sigyn catalog rebuild", joiner.last_message())

    def test_a_query_after_a_join_needs_no_bucket(self):
        reader, joiner = self.start("reader"), self.start("joiner")
        joiner.push_line("line").checked("the push")
        self.aws.denied = {"reader": BUCKET | {"LIST"}}
        self.assertEqual(reader.lines(SELECTOR), ["line"])
        self.assertNotIn("start was delayed", joiner.log.read_text())

    def command(self, *arguments, status=0):
        result = self.run_program("sigyn", *arguments, status=status, **self.variables("admin"))
        return result.stdout + result.stderr

    def assert_node_is_missed(self, reader, node):
        response = reader.send("GET", LOKI + "query_range", query=SELECTOR)
        self.assert_response(response, 503, f"node {node} does not respond")
        self.assertIn(f"sigyn catalog forget {node}`", self.command("doctor", status=1))

    def test_a_rebuild_finds_a_lost_node_with_a_local_wal(self):
        self.settings |= {"wal.ack": "disk", "cluster.dead_after": "2s"}
        reader = self.start("reader")
        self.lose_join().stop(kill=True)
        reader.stop(kill=True)
        self.assertIn("sigyn catalog forget 2`", self.command("catalog", "rebuild"))
        reader = self.start("reader")
        self.assert_node_is_missed(reader, 2)
        joiner = self.start("joiner")
        self.assertEqual(reader.lines(SELECTOR), ["line"])
        joiner.stop()
        self.assertEqual(reader.lines(SELECTOR), ["line"])

    def lose_catalog(self):
        with self.aws.lock:
            self.aws.table("sigyn").clear()
            for name in [name for name in self.aws.objects if "/catalog/" in name]:
                del self.aws.objects[name]

    def test_a_start_without_a_catalog_misses_a_local_wal_until_it_is_forgotten(self):
        writer = self.start("writer", {"wal.ack": "disk"})
        writer.push_line("line").checked("the push")
        writer.stop(kill=True)
        self.lose_catalog()
        self.assertIn("lacks node 1", self.command("doctor", status=1))
        reader = self.start("reader")
        self.assert_node_is_missed(reader, 1)
        self.command("catalog", "forget", "1")
        self.assertEqual(reader.lines(SELECTOR), [])
        reader.stop()
        self.lose_catalog()
        self.assertEqual(self.start("reader").lines(SELECTOR), [])

    def test_a_rebuild_misses_no_node_that_was_continued_or_has_stopped(self):
        self.settings |= {"wal.ack": "disk", "cluster.dead_after": "2s"}
        writer = self.start("writer")
        roll_back = self.snapshot()
        writer.push_line("line").checked("the push")
        writer.stop(kill=True)
        self.start("writer").stop()
        roll_back()
        self.assertNotIn("disk", self.command("catalog", "rebuild"))
        self.assertEqual(self.start("reader").lines(SELECTOR), ["line"])
