"""The log lines."""
import json
import random
import time

from push_encoding import SECOND

DAY = 86400 * SECOND
LINES_PER_MB = 4500
ALL = '{env="prod"}'


def midnight() -> int:
    return time.time_ns() // DAY * DAY


class Lines:
    """Request logs in JSON, 220 bytes each as stored, with a random trace id, in 100 streams of 20 apps."""

    STREAMS = 100
    PATHS = ("orders", "users", "carts", "search")

    def __init__(self, seed: int = 1) -> None:
        self.random = random.Random(seed)
        self.count = 0
        self.last_trace = ""

    def entry(self, at: int) -> str:
        bits = self.random.getrandbits(64)
        self.last_trace = f"{self.random.getrandbits(128):032x}"
        level, status = ("error", 500) if bits % 50 == 0 else ("info", 200)
        return (
            rf'["{at}","{{\"level\":\"{level}\",\"msg\":\"request completed\",\"method\":\"GET\",'
            rf"\"path\":\"/api/v1/{self.PATHS[bits >> 8 & 3]}/{bits >> 10 & 4095}\",\"status\":{status},"
            rf"\"duration_ms\":{bits >> 24 & 511},\"user\":\"user-{bits >> 34 & 1023}\",\"zone\":\"eu-west-1a\","
            rf'\"trace_id\":\"{self.last_trace}\"}}"]'
        )

    def body(self, count: int, start: int, span: int) -> bytes:
        streams = []
        for stream in range(self.STREAMS):
            labels = json.dumps({"env": "prod", "app": f"app-{stream % 20}", "pod": f"pod-{stream}"})
            values = ",".join(self.entry(start + span // count * number) for number in range(stream, count, self.STREAMS))
            streams.append(f'{{"stream":{labels},"values":[{values}]}}')
        self.count += count
        return f'{{"streams":[{",".join(streams)}]}}'.encode()
