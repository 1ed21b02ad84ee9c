"""Lambda's requests and panics, and the names of Docker's containers."""

import json
import time

from client import LOKI, MINUTE, timestamp
from entries.layouts import Line, docker_json_file
from harness import ProcessTest


def go_panic(place):
    frames = [
        ("github.com/aws/aws-lambda-go@v1.47.0/lambda/errors.go", "lambdaPanicResponse"),
        ("runtime/panic.go", "gopanic"),
        (f"shop/{place}.go", f"{place}Total"),
        ("shop/main.go", "handle"),
    ]
    panic = {
        "errorMessage": "runtime error: invalid memory address or nil pointer dereference",
        "errorType": "errorString",
        "stackTrace": [{"path": path, "line": 12, "label": label} for path, label in frames],
    }
    return "2026/08/20 10:00:05 " + json.dumps(panic)


def invocation(request_id):
    stamp = timestamp(time.time_ns() - MINUTE)[:23] + "Z"
    return [
        f"START RequestId: {request_id} Version: $LATEST",
        f"{stamp}\t{request_id}\tINFO\torder received",
        f"{stamp}\t{request_id}\tERROR\tcard declined",
        f"END RequestId: {request_id}",
        f"REPORT RequestId: {request_id}\tDuration: 12.50 ms\tBilled Duration: 13 ms\t"
        "Memory Size: 128 MB\tMax Memory Used: 70 MB\t",
    ]


class PlatformTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.server = self.serve()

    def logq(self, *arguments):
        result = self.run_program("logq", *arguments, status=0, LOKI_ADDR=self.server.url)
        return [json.loads(row) for row in result.stdout.splitlines()]

    def test_go_panics_on_lambda_are_grouped_by_their_place(self):
        for place in "cart", "refund":
            self.server.push_line(go_panic(place), service="pay").checked("the push")
        groups = self.logq("errors", "--service", "pay", "--output", "jsonl")
        places = sorted(group["place"] for group in groups)
        self.assertEqual(places, ["shop/cart.go:12", "shop/refund.go:12"])

    def test_a_request_id_finds_the_lines_of_the_function(self):
        ids = [f"0000000{number}-5b2d-4c1e-8a6b-7d9e0f1a2b3c" for number in range(3)]
        requests = [invocation(request_id) for request_id in ids]
        path = self.write("pay.log", "".join(f"{line}\n" for lines in requests for line in lines))
        self.run_program("logship", "once", "--target", self.server.url, path, status=0)
        for search in ids[1], f'filter @requestId = "{ids[1]}"', f"request_id={ids[1]}":
            with self.subTest(search):
                found = self.logq("query", search, "--output", "jsonl")
                self.assertCountEqual([entry["line"] for entry in found], requests[1])

    def test_skipping_text_keeps_the_requests_of_printed_lines(self):
        ids = [f"0000000{number}-5b2d-4c1e-8a6b-7d9e0f1a2b3c" for number in range(3)]
        lines = []
        for request_id in ids:
            lines.append(f"START RequestId: {request_id} Version: $LATEST")
            lines += ["2026/08/20 10:00:05 order received"] * 10_000
            lines += ["2026/08/20 10:00:06 zebra", f"END RequestId: {request_id}"]
        path = self.write("pay.log", "\n".join(lines) + "\n")
        found = self.logq("zebra", path, "--output", "jsonl")
        self.assertEqual([entry["labels"]["request_id"] for entry in found], ids)
        self.assertEqual(self.logq(f"request_id={ids[1]}", path, "-c"), [10_003])

    def test_each_container_of_dockers_log_files_is_a_service(self):
        for name, identifier in ("web", "a1" * 32), ("worker", "b2" * 32):
            directory = self.directory / "containers" / identifier
            directory.mkdir(parents=True)
            labels = {"com.docker.compose.service": name}
            container = {"ID": identifier, "Name": f"/shop-{name}-1", "Config": {"Labels": labels}}
            (directory / "config.v2.json").write_text(json.dumps(container))
            line = Line(time.time_ns(), f"INFO {name} is ready")
            (directory / f"{identifier}-json.log").write_text(docker_json_file([line]))
        paths = [f"{self.directory}/containers/*/*-json.log"]
        config = {
            "state_dir": str(self.directory / "state"),
            "service_names": "auto",
            "targets": [{"url": self.server.url}],
            "sources": [{"type": "file", "paths": paths, "format": "docker", "detect": True}],
        }
        self.spawn("logship", "logship", "run", "--config", self.write("logship.yaml", config))
        self.until(lambda: len(self.server.lines('{service_name=~".+"}')), equals=2)
        services = self.server.get(LOKI + "label/service_name/values")["data"]
        self.assertEqual(services, ["web", "worker"])
