"""Invalid, oversized, slow and cancelled calls."""
import signal
import socket
import struct

from otlp_grpc import frames
from otlp_grpc.frames import DATA, END_STREAM, GOAWAY, RST_STREAM, Client, framed
from otlp_grpc.grpc_client import GRPCTest, logs
from server_process import LOOPBACK, PATIENCE

OK, INVALID_ARGUMENT, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, UNIMPLEMENTED = 0, 3, 4, 8, 12
NO_RATE_LIMIT = {"server.body_rate_min": 0}


class LimitTests(GRPCTest):
    def connect(self, settings=b""):
        return self.closing(Client(self.port, settings))

    def assert_usable(self, client):
        self.assertEqual(client.status(client.open(framed(logs("valid")), ends=True)), (OK, ""))

    def test_invalid_calls_store_nothing_and_leave_the_connection_usable(self):
        self.start()
        client, message = self.connect(), logs("invalid")
        for body, headers, code, text in [
            (b"", {}, INVALID_ARGUMENT, "has no message"),
            (framed(message)[:-1], {}, INVALID_ARGUMENT, "ends after"),
            (framed(message) * 2, {}, INVALID_ARGUMENT, "exactly one message"),
            (framed(message, 2), {}, INVALID_ARGUMENT, "compression flag"),
            (framed(message, 1), {}, UNIMPLEMENTED, "grpc-encoding `identity`"),
            (framed(message, 1), {"grpc-encoding": "gzip"}, INVALID_ARGUMENT, "gzip"),
            (framed(message), {":path": "/loki/api/v1/push"}, UNIMPLEMENTED, "unknown method"),
            (framed(message), {f"x-{index}": "x" * 10_000 for index in range(7)}, INVALID_ARGUMENT, "metadata is larger"),
        ]:
            with self.subTest(text):
                status = client.status(client.open(body, headers, ends=True))
                self.assertEqual(status[0], code, status)
                self.assertIn(text, status[1])
        for headers, status in [({"content-type": "text/plain"}, "415"), ({":method": "PUT"}, "405")]:
            self.assertEqual(client.trailers(client.open(framed(message), headers, ends=True))[":status"], status)
        self.assert_usable(client)
        self.assertEqual(self.lines(), ["valid"])

    def test_a_message_may_arrive_byte_by_byte(self):
        self.start(NO_RATE_LIMIT)
        client = self.connect()
        stream = client.open(headers={"grpc-encoding": "gzip"})
        for byte in framed(logs("in pieces")):
            client.send(DATA, 0, stream, bytes([byte]))
        client.send(DATA, END_STREAM, stream)
        self.assertEqual((client.status(stream), self.lines()), ((OK, ""), ["in pieces"]))

    def test_zstd_which_the_python_client_lacks(self):
        self.start()
        client, message = self.connect(), logs("zstd")
        # A frame with one raw block (RFC 8878).
        compressed = b"\x28\xb5\x2f\xfd\x20" + bytes([len(message)]) + (len(message) << 3 | 1).to_bytes(3, "little") + message
        stream = client.open(framed(compressed, 1), {"grpc-encoding": "zstd"}, ends=True)
        self.assertEqual((client.status(stream), self.lines()), ((OK, ""), ["zstd"]))

    def test_an_oversized_message_is_rejected_before_it_is_sent(self):
        self.start(NO_RATE_LIMIT)
        client = self.connect()
        stream = client.open(b"\0\xff\xff\xff\xff")
        self.assertEqual(client.status(stream)[0], INVALID_ARGUMENT)
        self.assertEqual(client.expect(RST_STREAM, stream).content, bytes(4))
        self.assertEqual(self.refusals("server.push_body_max"), 1)

    def test_cancelled_calls_store_nothing_and_free_their_streams(self):
        self.start(NO_RATE_LIMIT)
        client, body = self.connect(), framed(logs("cancelled"))
        streams = [client.open(body) for _ in range(100)]
        self.assertEqual(client.expect(RST_STREAM, client.open()).content, struct.pack(">I", frames.REFUSED_STREAM))
        for stream in streams:
            client.send(RST_STREAM, 0, stream, struct.pack(">I", frames.CANCEL))
        self.until(lambda: self.responses(499) == 100, "the routes have returned")
        self.assert_usable(client)
        client.open(body)
        client.synchronize()
        client.close()
        self.until(lambda: self.responses(499) == 101, "the route of a closed connection has returned")
        self.assertEqual(self.lines(), ["valid"])

    def test_the_calls_of_all_connections_share_a_memory_limit(self):
        self.start(NO_RATE_LIMIT | {"server.connections_max": 20, "server.header_bytes_max": "16KiB"})
        client = self.connect()
        last = [client.open() for _ in range(20)][-1]
        trailers = client.trailers(last)
        self.assertEqual(int(trailers["grpc-status"]), RESOURCE_EXHAUSTED)
        self.assertIn("grpc-status-details-bin", trailers)
        self.assert_usable(self.connect())

    def test_a_stalled_message_ends_with_a_status_that_is_retried(self):
        self.start({"server.body_rate_window": "1s"})
        client = self.connect()
        code, text = client.status(client.open(framed(logs("stalled"))[:-1]))
        self.assertEqual((code, self.lines()), (DEADLINE_EXCEEDED, []))
        self.assertIn("server.body_rate_min", text)

    def test_a_silent_client_and_incomplete_headers_are_disconnected(self):
        self.start({"server.header_timeout": "1s"})
        with socket.create_connection((LOOPBACK, self.port), PATIENCE) as silent:
            client = self.connect()
            client.open(last_flags=0)
            list(client.frames())
            self.assertEqual(silent.recv(1), b"")
        self.assertEqual(self.refusals("server.header_timeout"), 2)

    def test_a_client_that_does_not_take_its_response_is_disconnected(self):
        self.start({"server.write_timeout": "1s"})
        client = self.connect(struct.pack(">HI", frames.INITIAL_WINDOW_SIZE, 0))
        client.open(framed(logs("line")), ends=True)
        self.assertNotIn(DATA, [frame.kind for frame in client.frames()])
        self.assertEqual(self.refusals("server.write_timeout"), 1)

    def test_an_idle_connection_gets_goaway(self):
        self.start({"server.idle_timeout": "1s"})
        self.assertEqual(list(self.connect().frames())[-1], (GOAWAY, 0, 0, bytes(8)))

    def test_a_shutdown_completes_open_calls(self):
        self.start(NO_RATE_LIMIT | {"server.stop_timeout": "8s"})
        client, body = self.connect(), framed(logs("last"))
        stream = client.open(body[:-1])
        client.synchronize()
        self.server.process.send_signal(signal.SIGTERM)
        self.assertEqual(client.expect(GOAWAY).content, struct.pack(">II", stream, 0))
        client.send(DATA, END_STREAM, stream, body[-1:])
        self.assertEqual(client.status(stream), (OK, ""))
        client.close()
        self.assertEqual(self.server.process.wait(PATIENCE), 0)
        self.assertNotIn("aborted", self.server.log.read_text())
        self.start()
        self.assertEqual(self.lines(), ["last"])
