"""An in-memory S3 and DynamoDB on loopback, with the calls that Sigyn makes and switches for misbehaviour.

Signatures are not verified: `scripts/lib/with-s3` covers that. Multipart uploads are not implemented.
"""
import hashlib
import json
import re
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Literal, NamedTuple
from urllib.parse import parse_qsl, quote, unquote, urlsplit

Item = dict[str, dict[str, str]]
ItemKey = tuple[str, str]


class Reply(NamedTuple):
    status: int
    body: bytes = b""
    headers: tuple[tuple[str, str], ...] = ()


def entity_tag(content: bytes) -> str:
    return f'"{hashlib.md5(content).hexdigest()}"'


def s3_error(status: int, code: str) -> Reply:
    return Reply(status, f"<Error><Code>{code}</Code><Message>{code}</Message></Error>".encode())


def table_error(code: str) -> Reply:
    return Reply(400, json.dumps({"__type": f"com.amazonaws.dynamodb.v20120810#{code}", "message": code}).encode())


def item_key(item: Item) -> ItemKey:
    return item["cluster"]["S"], item["key"]["S"]


class FakeAWS:
    """Every bucket and table exists. Hold `lock` to change several objects or items atomically."""

    def __init__(self, host: str) -> None:
        self.lock = threading.RLock()
        self.objects: dict[str, bytes] = {}  # by BUCKET/KEY
        self.tables: dict[str, dict[ItemKey, Item]] = {}
        self.changes: list[tuple[str, str]] = []  # the access key and the target of each write or deletion
        self.conditions: Literal["enforced", "ignored", "rejected"] = "enforced"
        self.denies_deletes = False
        self._server = _Server((host, 0), _Handler)
        self._server.aws = self
        self.endpoint = f"http://{host}:{self._server.server_port}"
        threading.Thread(target=self._server.serve_forever, args=(0.1,), daemon=True).start()

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()

    def table(self, name: str) -> dict[ItemKey, Item]:
        return self.tables.setdefault(name, {})

    def changes_by(self, client: str) -> list[str]:
        """Returns what a client has written or deleted, except for its probes of conditional writes."""
        with self.lock:
            return [target for author, target in self.changes if author == client and "/probe/" not in target]

    def handle(self, method: str, target: str, headers: dict[str, str], body: bytes) -> Reply:
        credential = re.search(r"Credential=([^/]+)", headers.get("authorization", ""))
        client = credential[1] if credential else ""
        with self.lock:
            if operation := headers.get("x-amz-target"):
                return self._table_call(client, operation.split(".")[-1], json.loads(body))
            url = urlsplit(target)
            name, query = unquote(url.path[1:]), dict(parse_qsl(url.query, keep_blank_values=True))
            if "list-type" in query:
                return self._list(name.rstrip("/") + "/", query)
            if method in ("GET", "HEAD"):
                return self._get(name, headers)
            if method == "PUT" and not query:
                return self._put(client, name, headers, body)
            if method == "DELETE" and not query:
                return self._delete(client, name)
            return s3_error(501, "NotImplemented")

    def _list(self, bucket: str, query: dict[str, str]) -> Reply:
        prefix, after = bucket + query.get("prefix", ""), bucket + query.get("continuation-token", query.get("start-after", ""))
        names = sorted(name for name in self.objects if name.startswith(prefix) and name > after)
        page = names[:int(query.get("max-keys", 1000))]
        xml = "".join(f"<Contents><Key>{quote(name[len(bucket):])}</Key><Size>{len(self.objects[name])}</Size></Contents>" for name in page)
        if len(page) < len(names):
            xml += f"<IsTruncated>true</IsTruncated><NextContinuationToken>{page[-1][len(bucket):]}</NextContinuationToken>"
        return Reply(200, f"<ListBucketResult><EncodingType>url</EncodingType>{xml}</ListBucketResult>".encode())

    def _get(self, name: str, headers: dict[str, str]) -> Reply:
        content = self.objects.get(name)
        if content is None:
            return s3_error(404, "NoSuchKey")
        tag = entity_tag(content)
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
            is_changed = "if-match" in headers and headers["if-match"] != entity_tag(self.objects[name])
            if is_changed or ("if-none-match" in headers and name in self.objects):
                return s3_error(412, "PreconditionFailed")
        self.objects[name] = body
        self.changes.append((client, name))
        return Reply(200, headers=(("ETag", entity_tag(body)),))

    def _delete(self, client: str, name: str) -> Reply:
        if self.denies_deletes:
            return s3_error(403, "AccessDenied")
        self.objects.pop(name, None)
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


class _Server(ThreadingHTTPServer):
    aws: FakeAWS
    request_queue_size = 128

    def server_bind(self) -> None:
        # The inherited method looks the address up in the DNS.
        self.socket.bind(self.server_address)
        self.server_port = self.socket.getsockname()[1]

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)


class _Handler(BaseHTTPRequestHandler):
    server: _Server
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def respond(self) -> None:
        length = int(self.headers.get("Content-Length", 0))
        body = self.rfile.read(length)
        if len(body) < length or "Authorization" not in self.headers:
            # The client was killed while it was sending.
            self.close_connection = True
            return
        reply = self.server.aws.handle(self.command, self.path, {name.lower(): value for name, value in self.headers.items()}, body)
        headers = "".join(f"{name}: {value}\r\n" for name, value in (("Content-Length", len(reply.body)), *reply.headers))
        self.wfile.write(f"HTTP/1.1 {reply.status} -\r\n{headers}\r\n".encode() + (b"" if self.command == "HEAD" else reply.body))

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = respond
