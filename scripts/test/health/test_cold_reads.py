"""A node that has lost its disk cache reads the bucket with few requests."""

import random
import shutil
import string
import time

from client import HOUR
from harness import ProcessTest
from node import variables_of


class ColdReadsTest(ProcessTest):
    def test_filters_are_read_ahead(self) -> None:
        """the filters for a condition on a field are requested ahead, not one by one"""
        cloud = self.fake_aws()
        settings = {"storage.store": "s3://logs/cold", "s3.endpoint": cloud.endpoint}
        variables = variables_of(settings | {"s3.region": "us-east-1"})
        node = self.serve(AWS_ACCESS_KEY_ID="node", AWS_SECRET_ACCESS_KEY="secret", **variables)
        chance = random.Random(1)
        words = ("".join(chance.choices(string.ascii_lowercase, k=12)) for _ in range(60_000))
        lines = [f"job {chance.getrandbits(20)} has finished for user={word}" for word in words]
        start = time.time_ns() - HOUR // 2
        node.push((start + n, {"job": "a"}, line) for n, line in enumerate([*lines, "took=3s"]))
        node.flush()
        # Building the error index and the outcome summary reads the segment too.
        self.until(lambda: sum("error-index/" in name for name in list(cloud.objects)) >= 2)
        node.stop()
        (cache,) = self.directory.rglob("cache")
        shutil.rmtree(cache)
        node.start()
        began = time.monotonic()
        self.assertEqual(node.lines('{job="a"} | autoparse | search took>1s'), ["took=3s"])
        reads = [one for one in cloud.requests_since(began, "segments/") if one.operation == "GET"]
        # The largest has the blocks. An unplanned read would fetch a whole page of the cache.
        self.assertLess(sorted({read.bytes_out for read in reads})[-2], 16_384, reads)
