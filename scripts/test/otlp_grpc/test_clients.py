"""OpenTelemetry's Python exporter, the gRPC library below it, and grpcurl, against a real server."""
import base64
import hashlib
import json
import logging
import socket
import ssl
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc
from google.protobuf.descriptor_pb2 import FileDescriptorSet
from google.protobuf.wrappers_pb2 import BytesValue
from google.rpc.error_details_pb2 import RetryInfo
from grpc_status import rpc_status
from opentelemetry.exporter.otlp.proto.grpc.log_exporter import OTLPLogExporter
from opentelemetry.logs import LogRecord, SeverityNumber
from opentelemetry.proto.collector.logs.v1 import logs_service_pb2
from opentelemetry.proto.common.v1 import common_pb2
from opentelemetry.proto.logs.v1 import logs_pb2
from opentelemetry.proto.resource.v1 import resource_pb2
from opentelemetry.sdk.logs import LoggerProvider
from opentelemetry.sdk.logs.export import InMemoryLogRecordExporter, SimpleLogRecordProcessor
from opentelemetry.sdk.resources import Resource

from harness import conda_tools, make_certificate
from otlp_grpc.grpc_client import DIRECT, METHOD, GRPCTest, logs
from server_process import LOOPBACK, PATIENCE, request

Code = grpc.StatusCode
EXPORTER_LOG = "opentelemetry.exporter.otlp.proto.grpc.exporter"
WEEK = 7 * 86400 * 10**9
BCRYPT_OF_SECRET = "$2b$10$DzJkS3l3/5IUL/fO9EJpY.txYEsDby691IejFOSarABtI.FHhNHQq"
logging.getLogger(EXPORTER_LOG).addHandler(logging.NullHandler())


def padded(message, size):
    """Adds an unknown field, which the server skips."""
    return BytesValue(value=bytes(size)).SerializeToString().replace(b"\x0a", b"\x7a", 1) + message


def records(*lines):
    collected = InMemoryLogRecordExporter()
    provider = LoggerProvider(resource=Resource.create({"service.name": "shop"}), shutdown_on_exit=False)
    provider.add_log_record_processor(SimpleLogRecordProcessor(collected))
    for line in lines:
        record = LogRecord(timestamp=time.time_ns(), body=line, severity_number=SeverityNumber.ERROR, attributes={"user.id": "u1"})
        provider.get_logger("tests").emit(record)
    return collected.get_finished_logs()


class ClientTest(GRPCTest):
    def export(self, *lines, **options):
        """Returns whether the SDK's exporter reports success."""
        exporter = OTLPLogExporter(self.address, insecure="credentials" not in options, timeout=PATIENCE, channel_options=tuple(DIRECT),
                                   **options)
        self.addCleanup(exporter.shutdown)
        return exporter.export(records(*lines)).name == "SUCCESS"

    def grpcurl(self, *flags, times=(0,)):
        """Sends a record for each age in nanoseconds."""
        descriptors = FileDescriptorSet()
        for module in [common_pb2, resource_pb2, logs_pb2, logs_service_pb2]:
            module.DESCRIPTOR.CopyToProto(descriptors.file.add())
        (self.directory / "otlp.protoset").write_bytes(descriptors.SerializeToString())
        entries = [{"timeUnixNano": str(time.time_ns() - age), "body": {"stringValue": "from grpcurl"}} for age in times]
        resource = {"attributes": [{"key": "service.name", "value": {"stringValue": "shop"}}]}
        body = json.dumps({"resourceLogs": [{"resource": resource, "scopeLogs": [{"logRecords": entries}]}]})
        program = conda_tools("grpc-tools") / "grpcurl"
        return self.run_program(program, *flags, "-protoset", "otlp.protoset", "-d", body, self.address, METHOD[1:])


class ExportTests(ClientTest):
    def test_the_sdk_exports_with_and_without_gzip(self):
        self.start()
        large = [f"{index} {'é' * 20_000}" for index in range(50)]
        self.assertTrue(self.export("plain", "two\nlines"))
        self.assertTrue(self.export(*large, compression=grpc.Compression.Gzip))
        self.assertEqual(self.lines('{service_name="shop"} | user_id="u1" | detected_level="error"'), ["plain", "two\nlines", *large])
        self.assertLess(self.server.metric("sigyn_push_body_bytes_total"), 100_000)

    def test_an_empty_request_succeeds(self):
        self.start()
        self.assertFalse(self.method()(b"", timeout=PATIENCE).HasField("partial_success"))

    def test_concurrent_calls_beyond_the_stream_limit_and_the_windows_are_all_stored(self):
        self.start()
        export = self.method()
        sizes = [20_000_000, *range(500, 75_000, 500)]
        calls = [export.future(padded(logs(str(index)), size), timeout=PATIENCE) for index, size in enumerate(sizes)]
        for call in calls:
            self.assertFalse(call.result().HasField("partial_success"))
        self.assertCountEqual(self.lines(), map(str, range(150)))

    def test_partial_success(self):
        self.start({"retention.period": "7d"})
        partial = self.method()(logs(("old", time.time_ns() - 2 * WEEK), "new"), timeout=PATIENCE).partial_success
        self.assertEqual(partial.rejected_log_records, 1)
        self.assertIn("too old", partial.error_message)
        result = self.grpcurl("-plaintext", times=(0, 2 * WEEK))
        self.assertEqual(json.loads(result.stdout)["partial_success"]["rejected_log_records"], "1")
        self.assertEqual(self.lines(), ["new", "from grpcurl"])

    def test_the_port_is_closed_unless_enabled(self):
        self.start({"server.otlp_grpc": "false"})
        self.assertRaises(ConnectionRefusedError, socket.create_connection, (LOOPBACK, self.port))

    def test_a_port_in_use_is_reported(self):
        result = self.run_program("sigyn", "check", **self.variables({"server.otlp_grpc_port": self.server.port}))
        self.assertIn("is also that of server.listen", result.stderr)
        with socket.create_server((LOOPBACK, self.port)):
            node = self.launch(**self.variables({}))
            self.assertNotEqual(node.process.wait(PATIENCE), 0)
        self.assertIn("server.otlp_grpc_port", node.last_message())

    def test_an_http_exporter_is_told_where_to_go(self):
        self.start()
        response = request(f"http://{self.address}", "POST", "/v1/logs", logs("line"))
        self.assertEqual(response.status, 400, response)
        self.assertIn("/otlp/v1/logs", response.text)


class RetryTests(ClientTest):
    def test_permanent_errors_are_not_retried(self):
        self.start({"server.push_body_max": "100KiB", "server.push_decoded_max": "200KiB", "retention.period": "7d"})
        with self.assertLogs(EXPORTER_LOG) as logged:
            self.assertFalse(self.export("x" * 150_000))
        self.assertEqual([record.levelname for record in logged.records], ["ERROR"])
        self.assertEqual(self.responses(413), 1)
        gzip, deflate = {"compression": grpc.Compression.Gzip}, {"compression": grpc.Compression.Deflate}
        for message, options, code, text in [
            (logs("x" * 5_000_000), {}, Code.INVALID_ARGUMENT, "server.push_body_max"),
            (logs("x" * 5_000_000), gzip, Code.INVALID_ARGUMENT, "204800"),
            (b"\x0a\xff", {}, Code.INVALID_ARGUMENT, ""),
            (logs(*[("old", time.time_ns() - 2 * WEEK - age) for age in range(500)]), {}, Code.INVALID_ARGUMENT, "too old"),
            (logs("x" * 1000), deflate, Code.UNIMPLEMENTED, "expected gzip or zstd"),
            (b"", {"name": "/opentelemetry.proto.collector.trace.v1.TraceService/Export"}, Code.UNIMPLEMENTED, METHOD),
        ]:
            with self.subTest(text):
                error = self.failure(message, **options)
                self.assertEqual(error.code(), code, error)
                self.assertIn(text, error.details())
                self.assertIsNone(rpc_status.from_call(error))
        self.assertEqual(self.lines(), [])

    def test_a_quota_says_when_to_retry(self):
        self.start({"limits.daily_ingestion_quota": "1KiB"})
        self.failure(logs("x" * 2000))
        error = self.failure(logs("x" * 2000))
        self.assertEqual(error.code(), Code.RESOURCE_EXHAUSTED)
        self.assertIn("limits.daily_ingestion_quota", error.details())
        delay = RetryInfo()
        self.assertTrue(rpc_status.from_call(error).details[0].Unpack(delay))
        self.assertIn(delay.retry_delay.seconds, range(1, 86402))
        self.assertEqual(RetryInfo.FromString(dict(error.trailing_metadata())["google.rpc.retryinfo-bin"]), delay)
        self.assertIn("google.rpc.RetryInfo", self.grpcurl("-plaintext", times=range(200)).stderr)

    def test_the_sdk_retries_a_limited_export_until_it_is_stored(self):
        blocked = {"block_ingestion_until": "2100-01-01T00:00:00Z", "block_ingestion_status_code": 429}
        overrides = self.write("overrides.yaml", {"overrides": {"fake": blocked}})
        self.start({"limits.per_tenant_override_config": overrides, "limits.per_tenant_override_period": "100ms"})
        exporter_log = logging.getLogger(EXPORTER_LOG)

        def unblock(record):
            """Runs in the exporter, before it waits for its retry."""
            self.assertIn("retrying in 1.00s", record.getMessage())
            self.write("overrides.yaml", "overrides: {}")
            probe = {"Content-Type": "application/x-protobuf"}
            self.until(lambda: self.server.send("POST", "/otlp/v1/logs", logs("probe", service="probe"), probe).is_success, "unblocked")
            retries.append(record)

        retries = []
        exporter_log.addFilter(unblock)
        self.addCleanup(exporter_log.removeFilter, unblock)
        self.assertTrue(self.export("late"))
        self.assertEqual((len(retries), self.lines()), (1, ["late"]))

    def test_a_server_error_is_retried_and_a_block_is_not(self):
        codes = {260: Code.UNKNOWN, 500: Code.UNAVAILABLE, 503: Code.UNAVAILABLE}
        overrides = self.write("overrides.yaml", {"overrides": {
            f"t{status}": {"block_ingestion_until": "2100-01-01T00:00:00Z", "block_ingestion_status_code": status} for status in codes}})
        self.start({"auth_enabled": "true", "limits.per_tenant_override_config": overrides})
        self.assertEqual({status: self.failure(logs("line"), metadata=[("x-scope-orgid", f"t{status}")]).code() for status in codes}, codes)

    def test_no_acknowledged_line_is_lost_at_a_shutdown(self):
        self.start()
        export, acknowledged = self.method(), []

        def send(worker):
            for index in range(10**6):
                try:
                    export(logs(f"{worker} {index}"), timeout=PATIENCE)
                except grpc.RpcError as error:
                    return error.code()
                acknowledged.append(f"{worker} {index}")
            return None

        with ThreadPoolExecutor() as pool:
            codes = pool.map(send, range(4))
            self.until(lambda: len(acknowledged) > 20, "calls are under way")
            self.server.stop()
            self.assertEqual(set(codes), {Code.UNAVAILABLE})
        self.start({"limits.max_entries_limit_per_query": 10**6})
        self.assertLessEqual(set(acknowledged), set(self.lines(limit=10**6)))


class AccessTests(ClientTest):
    def test_credentials_tenants_and_the_audit_log(self):
        def credential(name, rights, tenants):
            return {"token": name, "token_sha256": hashlib.sha256(f"secret-{name}".encode()).hexdigest(), "rights": rights,
                    "tenants": tenants}

        def headers(name, tenant):
            return {"authorization": f"Bearer secret-{name}", "x-scope-orgid": tenant}

        credentials = [credential("shipper", ["push"], ["a", "b"]), credential("reader", ["read"], ["a"]),
                       credential("admin", ["admin"], ["*"])]
        path = self.write("credentials.yaml", {"credentials": credentials})
        self.start({"auth_enabled": "true", "auth.credentials_file": path})
        for tenant in "ab":
            self.assertTrue(self.export(f"of {tenant}", headers=headers("shipper", tenant)))
        for metadata, code in [({}, Code.UNAUTHENTICATED), (headers("unknown", "a"), Code.UNAUTHENTICATED),
                               (headers("reader", "a"), Code.PERMISSION_DENIED), (headers("shipper", "c"), Code.PERMISSION_DENIED)]:
            self.assertEqual(self.failure(logs(*["x" * 100_000] * 30), metadata=list(metadata.items())).code(), code, metadata)
        self.assertIn("needs the `push` permission", self.grpcurl("-plaintext", "-H", "authorization: Bearer secret-reader").stderr)
        self.assertEqual([self.lines(headers=headers("admin", tenant)) for tenant in "abc"], [["of a"], ["of b"], []])
        self.assertTrue(self.lines('{event="refusal"} |= "/otlp/v1/logs" |= "reader"', headers("admin", "@audit")))

    def test_a_large_message_waits_while_its_password_is_checked(self):
        credential = {"user": "app", "password_bcrypt": BCRYPT_OF_SECRET, "rights": ["push", "read"]}
        path = self.write("credentials.yaml", {"credentials": [credential]})
        self.start({"auth.credentials_file": path})
        export, message = self.method(), padded(logs("line"), 8_000_000)
        wrong, right = ({"authorization": "Basic " + base64.b64encode(pair).decode()} for pair in [b"app:wrong", b"app:secret"])
        self.assertEqual(export.future(message, PATIENCE, list(wrong.items())).code(), Code.UNAUTHENTICATED)
        export(message, PATIENCE, list(right.items()))
        self.assertEqual(self.lines(headers=right), ["line"])

    def test_tls_with_a_client_certificate(self):
        certificate, key = map(Path, make_certificate(self.directory, "test"))
        self.start({"tls.certificate_file": certificate, "tls.key_file": key, "tls.client_ca_file": certificate})
        credentials = grpc.ssl_channel_credentials(certificate.read_bytes(), key.read_bytes(), certificate.read_bytes())
        self.assertTrue(self.export(*[f"{index} {'x' * 100_000}" for index in range(30)], credentials=credentials))
        result = self.grpcurl("-cacert", certificate, "-cert", certificate, "-key", key)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertNotEqual(self.grpcurl("-cacert", certificate, "-connect-timeout", "1").returncode, 0)

        context = ssl.create_default_context(cafile=certificate)
        context.load_cert_chain(certificate, key)
        context.set_alpn_protocols(["h2", "http/1.1"])
        for port, protocol in [(self.port, "h2"), (self.server.port, "http/1.1")]:
            with context.wrap_socket(socket.create_connection((LOOPBACK, port), PATIENCE), server_hostname=LOOPBACK) as connection:
                self.assertEqual(connection.selected_alpn_protocol(), protocol)
        self.assertIn("\nsigyn_push_entries_total 31\n", request(self.server.url, "GET", "/metrics", tls=context).text)
