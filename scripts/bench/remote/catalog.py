"""The parts catalog and idle: the cost of the shared catalog."""
import gzip
import json
import random
import statistics
import time

from server_process import ServerError

from .figures import Figures, Options, dollars_a_month, traffic
from .lab import CLUSTER, NO_MERGES, NO_WAIT, STORE, TABLE, Lab
from .lines import DAY, midnight


def long_checkpoint(records: int) -> bytes:
    """Lists segments of the 90 days before yesterday (docs/format/journal.md). They have no objects, so no query may read them."""
    chance, span, start = random.Random(1), 90 * DAY // max(1, records), midnight() - 91 * DAY
    text = [json.dumps({"v": 1, "number": 0, "next_node": 2, "log": 1, "segments": records, "sought": []})]
    for number in range(records):
        name, first, noise = 100_000_001 + number, start + number * span + chance.getrandbits(30), chance.getrandbits(20)
        text.append(
            f'{{"segment":{{"id":{name},"tenant":"fake","order":{name},"level":1,"first":{first},"last":{first + span},'
            f'"rows":{10**6 + noise},"streams":100,"raw":{2**31 + noise},"stored":{2**25 + noise},"tail":{2**25}}}}}'
        )
    return gzip.compress("\n".join(text).encode() + b"\n", 3)


def install_checkpoint(lab: Lab, checkpoint: bytes) -> None:
    # Without owner.json, a node rejects a catalog whose segments are all missing. A first start writes it; the rest is discarded.
    lab.start().stop()
    lab.aws.objects = {name: content for name, content in lab.aws.objects.items() if name == f"{STORE}/owner.json"}
    lab.aws.tables.clear()
    lab.aws.objects[f"{STORE}/catalog/checkpoints/{0:016}.json.gz"] = checkpoint
    pointer = {"cluster": "logs", "key": "pointer", "change": '{"checkpoint":0,"removed":0}'}
    lab.aws.table(TABLE)["logs", "pointer"] = {name: {"S": value} for name, value in pointer.items()}


def catalog(options: Options) -> Figures:
    figures: Figures = {}
    for records in options.records:
        with Lab(options.program, CLUSTER | NO_WAIT | {"retention.period": "100d"}) as lab:
            checkpoint = long_checkpoint(records)
            install_checkpoint(lab, checkpoint)
            lab.aws.latency = options.latency
            writer, reader = lab.start(), lab.start()
            start_cpu = reader.cpu_seconds()
            time.sleep(6)
            before = reader.cpu_seconds()
            time.sleep(15)
            idle_cores = (reader.cpu_seconds() - before) / 15
            waits, costs = [], []
            for number in range(5):
                writer.write_segment(f"line {number}")
                before = reader.cpu_seconds()
                waits.append(reader.query("query", number + 1, {"query": 'count_over_time({job="test"}[5m])'}))
                costs.append(reader.cpu_seconds() - before)
            if (segments := reader.metric("sigyn_segments")) < records:
                raise ServerError(f"the catalog has {segments:.0f} segments, expected at least {records}")
            figures[f"{records}_segments"] = {
                "checkpoint_mb": len(checkpoint) / 1e6,
                "start_cpu_seconds": start_cpu,
                "memory_mb": reader.memory_mb("VmRSS"),
                "peak_memory_mb": reader.memory_mb(),
                "idle_cores": idle_cores,
                "query_after_flush_seconds": statistics.median(waits),
                "query_after_flush_cpu_seconds": statistics.median(costs),
            }
    return figures


def idle(options: Options) -> Figures:
    figures: Figures = {}
    for name, store in (("table", f"dynamodb://{TABLE}/logs"), ("bucket", "s3")):
        with Lab(options.program, CLUSTER | NO_MERGES | NO_WAIT | {"catalog.store": store}) as lab:
            writer = lab.start()
            for number in range(250):  # half way between two checkpoints
                writer.write_segment(f"line {number}")
            lab.start()
            lab.aws.latency, start = options.latency, time.monotonic()
            node = lab.start()
            seconds = time.monotonic() - start
            requests = [r for r in lab.aws.requests_since(start) if r.client == node.name]
            figures[f"{name}_start"] = {**traffic(requests), "seconds": seconds}
            time.sleep(2)
            start = time.monotonic()
            time.sleep(options.seconds)
            requests = [r for r in lab.aws.requests_since(start) if r.client == node.name]
            figures[f"{name}_idle_one_of_3"] = {
                "requests_a_minute": len(requests) * 60 / options.seconds,
                "dollars_a_month": dollars_a_month(requests, options.seconds),
            }
    return figures
