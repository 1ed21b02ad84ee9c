"""An in-memory S3 and DynamoDB on loopback, with the calls that Sigyn makes, latency, a request log and switches for misbehaviour.

Signatures are not verified: `scripts/lib/with-s3` covers that.
"""
import json
import os
import re
import threading
import time
import zlib
from dataclasses import dataclass
from socketserver import StreamRequestHandler
from typing import Any, Literal, NamedTuple
from urllib.parse import parse_qsl, quote, unquote, urlsplit
from wsgiref.handlers import format_date_time

from listener import Listener

# The transfer rate of one request, if there is latency.
BYTES_PER_SECOND = 90e6

Item = dict[str, dict[str, str]]
ItemKey = tuple[str, str]


class Reply(NamedTuple):
    status: int
    body: bytes = b""
    headers: tuple[tuple[str, str], ...] = ()


@dataclass
class Request:
    operation: str  # S3: GET, HEAD, PUT, POST, DELETE, LIST; DynamoDB: GetItem, PutItem, Query, BatchWriteItem
    name: str  # BUCKET/KEY, or BUCKET/PREFIX of a listing; empty for DynamoDB
    client: str  # the access key
    bytes_in: int
    start: float  # of time.monotonic()
    end: float = 0.0  # 0 while it is running
    bytes_out: int = 0

    @property
    def is_table(self) -> bool:
        return not self.operation.isupper()


def entity_tag(content: bytes) -> str:
    return f'"{len(content):x}-{zlib.crc32(content):08x}"'


def xml_reply(element: str, content: str) -> Reply:
    return Reply(200, f"<{element}>{content}</{element}>".encode())


def s3_error(status: int, code: str) -> Reply:
    return Reply(status, f"<Error><Code>{code}</Code><Message>{code}</Message></Error>".encode())


def table_error(code: str) -> Reply:
    return Reply(400, json.dumps({"__type": f"com.amazonaws.dynamodb.v20120810#{code}", "message": code}).encode())


def item_key(item: Item) -> ItemKey:
    return item["cluster"]["S"], item["key"]["S"]


class FakeAWS(Listener):
    """Every bucket and table exists. Hold `lock` to change several objects or items atomically."""

    def __init__(self, host: str) -> None:
        self.lock = threading.RLock()
        self.objects: dict[str, bytes] = {}  # by BUCKET/KEY
        self.tables: dict[str, dict[ItemKey, Item]] = {}
        self.changes: list[tuple[str, str]] = []  # the access key and the target of each write or deletion
        self.conditions: Literal["enforced", "ignored", "rejected"] = "enforced"
        self.denies_deletes = False
        self.requests: list[Request] = []
        self.latency = 0.0  # seconds for an S3 request; a DynamoDB request takes a sixth
        self._uploads: dict[str, dict[int, bytes]] = {}
        self._tags: dict[str, tuple[bytes, str]] = {}
        super().__init__(host, _Handler)
        self.endpoint = f"http://{self.address}"

    def table(self, name: str) -> dict[ItemKey, Item]:
        return self.tables.setdefault(name, {})

    def changes_by(self, client: str) -> list[str]:
        """Returns what a client has written or deleted, except for its probes of conditional writes."""
        with self.lock:
            return [target for author, target in self.changes if author == client and "/probe/" not in target]

    def requests_since(self, start: float, name_part: str = "") -> list[Request]:
        return [request for request in self.requests if request.start >= start and name_part in request.name]

    def handle(self, method: str, target: str, headers: dict[str, str], body: bytes, start: float) -> Reply:
        url = urlsplit(target)
        name, query = unquote(url.path[1:]), dict(parse_qsl(url.query, keep_blank_values=True))
        operation = headers.get("x-amz-target", method).split(".")[-1]
        if "list-type" in query:
            operation, name = "LIST", f"{name.rstrip('/')}/{query.get('prefix', '')}"
        credential = re.search(r"Credential=([^/]+)", headers.get("authorization", ""))
        request = Request(operation, name, credential[1] if credential else "", len(body), start)
        with self.lock:
            self.requests.append(request)
            if request.is_table:
                reply = self._table_call(request.client, operation, json.loads(body))
            else:
                reply = self._bucket_call(request, query, headers, body)
        request.bytes_out = 0 if method == "HEAD" else len(reply.body)
        if self.latency:
            time.sleep(self.latency / (6 if request.is_table else 1) + (request.bytes_in + request.bytes_out) / BYTES_PER_SECOND)
        request.end = time.monotonic()
        return reply

    def _bucket_call(self, request: Request, query: dict[str, str], headers: dict[str, str], body: bytes) -> Reply:
        if request.operation == "LIST":
            return self._list(request.name, query)
        if "uploads" in query or "uploadId" in query:
            return self._multipart(request, query, headers, body)
        if request.operation in ("GET", "HEAD"):
            return self._get(request.name, headers)
        if request.operation == "PUT" and not query:
            return self._put(request.client, request.name, headers, body)
        if request.operation == "DELETE" and not query:
            return self._delete(request.client, request.name)
        return s3_error(501, "NotImplemented")

    def _tag(self, name: str) -> str:
        """Caches the checksum, since large objects are read in many ranges. Tests replace the content in `objects` directly."""
        content = self.objects[name]
        if name not in self._tags or self._tags[name][0] is not content:
            self._tags[name] = content, entity_tag(content)
        return self._tags[name][1]

    def _list(self, prefix: str, query: dict[str, str]) -> Reply:
        bucket = prefix.partition("/")[0] + "/"
        after = bucket + query.get("continuation-token", query.get("start-after", ""))
        names = sorted(name for name in self.objects if name.startswith(prefix) and name > after)
        page = names[:int(query.get("max-keys", 1000))]
        xml = "".join(f"<Contents><Key>{quote(name[len(bucket):])}</Key><Size>{len(self.objects[name])}</Size></Contents>" for name in page)
        if len(page) < len(names):
            xml += f"<IsTruncated>true</IsTruncated><NextContinuationToken>{page[-1][len(bucket):]}</NextContinuationToken>"
        return xml_reply("ListBucketResult", f"<EncodingType>url</EncodingType>{xml}")

    def _get(self, name: str, headers: dict[str, str]) -> Reply:
        content = self.objects.get(name)
        if content is None:
            return s3_error(404, "NoSuchKey")
        tag = self._tag(name)
        if headers.get("if-match", tag) != tag:
            return s3_error(412, "PreconditionFailed")
        if "range" not in headers:
            return Reply(200, content, (("ETag", tag),))
        first, last = headers["range"].removeprefix("bytes=").split("-")
        start, end = int(first), min(len(content), int(last) + 1 if last else len(content))
        if start >= len(content):
            return s3_error(416, "InvalidRange")
        return Reply(206, content[start:end], (("ETag", tag), ("Content-Range", f"bytes {start}-{end - 1}/{len(content)}")))

    def _put(self, client: str, name: str, headers: dict[str, str], body: bytes) -> Reply:
        if self.conditions == "rejected" and ("if-none-match" in headers or "if-match" in headers):
            return s3_error(501, "NotImplemented")
        if self.conditions == "enforced":
            if "if-match" in headers and name not in self.objects:
                return s3_error(404, "NoSuchKey")
            is_changed = "if-match" in headers and headers["if-match"] != self._tag(name)
            if is_changed or ("if-none-match" in headers and name in self.objects):
                return s3_error(412, "PreconditionFailed")
        self.objects[name] = body
        self.changes.append((client, name))
        return Reply(200, headers=(("ETag", self._tag(name)),))

    def _multipart(self, request: Request, query: dict[str, str], headers: dict[str, str], body: bytes) -> Reply:
        if "uploads" in query:
            self._uploads[upload := os.urandom(8).hex()] = {}
            return xml_reply("InitiateMultipartUploadResult", f"<UploadId>{upload}</UploadId>")
        parts = self._uploads.get(query["uploadId"])
        if parts is None:
            return s3_error(404, "NoSuchUpload")
        if request.operation == "PUT":
            parts[int(query["partNumber"])] = body
            return Reply(200, headers=(("ETag", entity_tag(body)),))
        del self._uploads[query["uploadId"]]
        if request.operation == "DELETE":
            return Reply(204)
        reply = self._put(request.client, request.name, headers, b"".join(parts[number] for number in sorted(parts)))
        return xml_reply("CompleteMultipartUploadResult", f"<ETag>{self._tag(request.name)}</ETag>") if reply.status == 200 else reply

    def _delete(self, client: str, name: str) -> Reply:
        if self.denies_deletes:
            return s3_error(403, "AccessDenied")
        self.objects.pop(name, None)
        self._tags.pop(name, None)
        self.changes.append((client, name))
        return Reply(204)

    def _table_call(self, client: str, operation: str, request: dict[str, Any]) -> Reply:
        result: dict[str, Any] = {}
        if operation == "BatchWriteItem":
            for name, writes in request["RequestItems"].items():
                for key in (item_key(write["DeleteRequest"]["Key"]) for write in writes):
                    self.table(name).pop(key, None)
                    self.changes.append((client, f"{name}:{key}"))
            return Reply(200, b"{}")
        table, values = self.table(request["TableName"]), request.get("ExpressionAttributeValues", {})
        if operation == "GetItem":
            result = {"Item": item} if (item := table.get(item_key(request["Key"]))) else {}
        elif operation == "Query":
            first, last = ((values[":p"]["S"], values[bound]["S"]) for bound in (":f", ":l"))
            result = {"Items": [table[key] for key in sorted(key for key in table if first <= key <= last)]}
        elif operation == "PutItem":
            key = item_key(request["Item"])
            # Both of Sigyn's conditions compare one attribute: with a value, or with its absence.
            if "ConditionExpression" in request and table.get(key, {}).get(request["ExpressionAttributeNames"]["#a"]) != values.get(":v"):
                return table_error("ConditionalCheckFailedException")
            table[key] = request["Item"]
            self.changes.append((client, f"{request['TableName']}:{key}"))
        else:
            return table_error("UnknownOperationException")
        return Reply(200, json.dumps(result).encode())


class _Handler(StreamRequestHandler):
    """A cluster sends hundreds of requests a second, and `http.server` would spend most of the time on their headers."""

    server: FakeAWS
    disable_nagle_algorithm = True

    def handle(self) -> None:
        while self._respond():
            pass

    def _respond(self) -> bool:
        """Returns false when the client has closed the connection, or was killed while it was sending."""
        lines = []
        while (line := self.rfile.readline()) != b"\r\n":
            if not line:
                return False
            lines.append(line.decode("latin-1"))
        method, target, _ = lines[0].split()
        headers = {name.lower(): value.strip() for name, _, value in (field.partition(":") for field in lines[1:])}
        if "expect" in headers:
            self.wfile.write(b"HTTP/1.1 100 Continue\r\n\r\n")
        start, length = time.monotonic(), int(headers.get("content-length", 0))
        body = self.rfile.read(length)
        if len(body) < length or "authorization" not in headers:
            return False
        reply = self.server.handle(method, target, headers, body, start)
        standard = (("Content-Length", len(reply.body)), ("Date", format_date_time(time.time())))
        fields = "".join(f"{name}: {value}\r\n" for name, value in (*standard, *reply.headers))
        self.wfile.write(f"HTTP/1.1 {reply.status} -\r\n{fields}\r\n".encode() + (b"" if method == "HEAD" else reply.body))
        return True
