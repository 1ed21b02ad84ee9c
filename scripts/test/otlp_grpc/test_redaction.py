"""Secrets that are pushed through every protocol are in no file, object, response or log of a server with redaction rules.

The test is here because it needs the gRPC client. The same run without rules shows that the search would find them. SEED=1
"""

import contextlib
import json
import os
import random
import string
import time
from typing import NamedTuple
from urllib.parse import quote, urlencode

import grpc
from google.protobuf.json_format import MessageToJson
from opentelemetry.proto.collector.logs.v1.logs_service_pb2 import ExportLogsServiceRequest

from client import timestamp
from otlp_grpc.grpc_client import GRPCTest
from push_encoding import field, snappy, varint
from server_process import PATIENCE

SEED = int(os.environ.get("SEED", "1"))
RULES = [{"name": "all", "action": "redact", "presets": "all", "expression": r"pin=(\w+)"}]
JSON = {"Content-Type": "application/json"}
ALL = '{service_name=~".+"}'
KINDS, FORMS = 8, 5
ANCIENT = 10**18


class Entry(NamedTuple):
    time: int
    label: str
    line: str
    metadata: str


class Secrets:
    """Makes sensitive texts, and remembers the part of each that gives it away."""

    def __init__(self):
        self.random, self.markers = random.Random(SEED), []

    def _random(self, alphabet, length):
        return "".join(self.random.choices(alphabet, k=length))

    def text(self, kind=None):
        digits = "4" + self._random(string.digits, 14)
        total = sum(sum(divmod(int(digit) * (2 - index % 2), 10)) for index, digit in enumerate(digits))
        word, key = self._random(string.ascii_letters, 40), self._random(string.ascii_uppercase, 16)
        choices = [
            (digits, f"{digits}{-total % 10}"),
            (word, f"{word}@example.com"),
            (word, f"Bearer {word}"),
            (word, f"eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.{word}"),
            (key, f"AKIA{key}"),
            (word, f"aws_secret_access_key={word}"),
            (word, f"postgres://shop:{word}@db/shop"),
            (word, f"pin={word}"),
        ]
        marker, text = choices[self.random.randrange(KINDS) if kind is None else kind]
        self.markers.append(marker.encode())
        return text

    def line(self, kind, form):
        text = self.text(kind)
        value = int(text) if text.isdigit() else f"first\n{text}"
        forms = [
            f"sent {text} now",
            json.dumps({"value": value}),
            json.dumps({"body": json.dumps({"value": value})}),
            json.dumps({"value": text}).replace("@", "\\u0040").replace("/", "\\/"),
            f"GET /?value={quote(text, safe='')} 200",
        ]
        return forms[form]

    def entries(self, start):
        label = self.text()
        return [Entry(start + index, label, self.line(index % KINDS, index // KINDS), self.text()) for index in range(KINDS * FORMS)]


def label_text(label):
    return f"{{service={json.dumps(label)}}}"


def loki_json(entries):
    values = [[str(entry.time), entry.line, {"note": entry.metadata}] for entry in entries]
    return json.dumps({"streams": [{"stream": {"service": entries[0].label}, "values": values}]}).encode()


def old_json(entries):
    values = [{"ts": timestamp(entry.time), "line": f"{entry.line} {entry.metadata}"} for entry in entries]
    return json.dumps({"streams": [{"labels": label_text(entries[0].label), "entries": values}]}).encode()


def loki_stream(entries):
    def encoded(entry):
        at = b"\x08" + varint(entry.time // 10**9) + b"\x10" + varint(entry.time % 10**9)
        return field(2, field(1, at) + field(2, entry.line) + field(3, field(1, "note") + field(2, entry.metadata)))

    return field(1, field(1, label_text(entries[0].label)) + b"".join(map(encoded, entries)))


def otlp(entries):
    message = ExportLogsServiceRequest()
    resource = message.resource_logs.add()
    resource.resource.attributes.add(key="service.name").value.string_value = entries[0].label
    records = resource.scope_logs.add().log_records
    for entry in entries:
        record = records.add(time_unix_nano=entry.time)
        record.body.string_value = entry.line
        record.attributes.add(key="note").value.string_value = entry.metadata
    return message


def bulk(entries):
    documents = [
        {"@timestamp": timestamp(entry.time), "message": entry.line, "service": {"name": entry.label}, "note": entry.metadata}
        for entry in entries
    ]
    return "".join(f'{{"create":{{"_index":"logs"}}}}\n{json.dumps(document)}\n' for document in documents).encode()


class RedactionTests(GRPCTest):
    def send(self, method, path, body=None, headers=None):
        response = self.server.send(method, path, body, headers)
        self.responses_seen.append(response.body)
        return response

    def export(self, body):
        try:
            self.responses_seen.append(self.method()(body, timeout=PATIENCE).SerializeToString())
        except grpc.RpcError as error:
            self.responses_seen.append(str(error).encode())

    def push_everywhere(self, start, damage=lambda body, entries: body):
        """Returns the number of entries."""
        protobuf = {"Content-Type": "application/x-protobuf"}
        protocols = [
            (loki_json, lambda body, _: self.send("POST", "/loki/api/v1/push", body, JSON)),
            (old_json, lambda body, _: self.send("POST", "/api/prom/push", body, JSON)),
            (old_json, lambda body, _: self.send("POST", "/loki/api/v1/push", body, JSON)),
            (loki_stream, lambda body, _: self.send("POST", "/loki/api/v1/push", snappy(body), protobuf)),
            (lambda entries: MessageToJson(otlp(entries)).encode(), lambda body, _: self.send("POST", "/otlp/v1/logs", body, JSON)),
            (lambda entries: otlp(entries).SerializeToString(), lambda body, _: self.send("POST", "/otlp/v1/logs", body, protobuf)),
            (lambda entries: otlp(entries).SerializeToString(), lambda body, _: self.export(body)),
            (bulk, lambda body, _: self.send("POST", "/elasticsearch/_bulk", body, {"Content-Type": "application/x-ndjson"})),
            (
                lambda entries: "".join(f"{entry.line} {entry.metadata}\n" for entry in entries).encode(),
                lambda body, label: self.send("POST", "/sigyn/api/v1/push?" + urlencode({"service": label}), body),
            ),
        ]
        for index, (encode, post) in enumerate(protocols):
            entries = self.secrets.entries(start + 1000 * index)
            post(damage(encode(entries), entries), entries[0].label)
        return len(protocols) * KINDS * FORMS

    def push_invalid(self, now):
        """Errors quote labels, and the text around a syntax error."""
        self.push_everywhere(ANCIENT)
        self.push_everywhere(now, lambda body, _: body[: body.index(self.secrets.markers[-1]) + len(self.secrets.markers[-1])])
        for labels, status in [('{{a="{}", a="b"}}', 204), ('{{a="{}"', 400), ('{{a="{}' + "x" * 3000 + '"}}', 204)]:
            stream = {"labels": labels.format(self.secrets.text() + " "), "entries": [{"ts": timestamp(now), "line": "x"}]}
            self.assertEqual(self.send("POST", "/api/prom/push", json.dumps({"streams": [stream]}).encode(), JSON).status, status)

    def push_unused_text(self, now):
        """A stream without entries is in the body, but in none of its entries. Repeated lines make the body worth keeping."""
        clean = loki_stream([Entry(now + index, "clean", "clean " * 50, "") for index in range(20)])
        body = snappy(clean + field(1, field(1, label_text(self.secrets.text()))))
        self.send("POST", "/loki/api/v1/push", body, {"Content-Type": "application/x-protobuf"}).checked("the push")
        return 20

    def leaks(self, rules):
        """Returns the secrets in each place."""
        self.secrets, self.responses_seen, stored = Secrets(), [], []
        aws = self.fake_aws()
        self.environment["AWS_REGION"] = "us-east-1"
        overrides = self.write("overrides.yaml", {"defaults": {"ingest_rules": rules}})
        self.start(
            {
                "limits.per_tenant_override_config": overrides,
                "limits.reject_old_samples": "true",
                "server.log_level": "debug",
                "audit.enabled": "true",
                "storage.store": "s3://logs/sigyn",
            }
        )

        def read_storage():
            with aws.lock:
                stored.extend(aws.objects.values())
            for path in (self.directory / "data").rglob("*"):
                # The server deletes files meanwhile.
                with contextlib.suppress(FileNotFoundError, IsADirectoryError):
                    stored.append(path.read_bytes())

        tail = self.closing(self.server.tail(query=ALL, limit=5000))
        now = time.time_ns() - 10**10
        count = self.push_everywhere(now) + self.push_unused_text(now)
        self.until(lambda: tail.lines().total() >= count, "the tail has all lines")
        self.assertEqual(len(self.lines(ALL, limit=5000)), count)
        accepted = set(self.secrets.markers)
        self.push_invalid(now + 10**6)
        read_storage()
        for _ in ("from the head", "from segments"):
            self.send("GET", "/loki/api/v1/query_range?" + urlencode({"query": ALL, "limit": 5000})).checked("the query")
            self.send("POST", "/flush").checked("the flush")
        series, usage = "/loki/api/v1/series?match[]=" + quote(ALL), "/sigyn/api/v1/usage?by=service_name"
        for path in [series, usage, "/sigyn/api/v1/rejections", "/metrics"]:
            self.send("GET", path).checked(path)
        audit = "/loki/api/v1/query_range?" + urlencode({"query": '{event=~".+"}'})
        self.until(lambda: b"query_range" in self.send("GET", audit, None, {"X-Scope-OrgID": "@audit"}).body, "the audit log is written")
        self.server.stop()
        read_storage()
        self.assertTrue(aws.objects)
        places = {
            "storage": stored,
            "responses": self.responses_seen,
            "tail": [line.encode() for line in tail.lines()],
            "log": [self.server.log.read_bytes()],
        }
        texts = {name: b"\n".join(parts) for name, parts in places.items()}
        return {name: {marker for marker in self.secrets.markers if marker in text} for name, text in texts.items()}, accepted

    def test_no_secret_is_anywhere(self):
        found, _ = self.leaks(RULES)
        self.assertEqual({name: markers for name, markers in found.items() if markers}, {}, f"SEED={SEED}")

    def test_without_rules_the_secrets_are_found(self):
        found, accepted = self.leaks([])
        # The one in the stream without entries is only in the WAL.
        self.assertEqual(len(accepted - found["responses"]), 1)
        self.assertLessEqual(accepted - found["responses"], found["storage"])
        self.assertGreater(len(accepted & found["storage"]), len(accepted) * 0.7)
        self.assertTrue(found["tail"] and found["log"])
