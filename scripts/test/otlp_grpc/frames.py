"""An HTTP/2 client that sends the frames that it is told to, also invalid or incomplete ones."""
import socket
import struct
from typing import NamedTuple
from urllib.parse import unquote

import hpack

from otlp_grpc.grpc_client import METHOD
from server_process import LOOPBACK, PATIENCE

DATA, HEADERS, RST_STREAM, SETTINGS, PING, GOAWAY, CONTINUATION = 0, 1, 3, 4, 6, 7, 9
END_STREAM, END_HEADERS = 1, 4
REFUSED_STREAM, CANCEL = 7, 8
INITIAL_WINDOW_SIZE = 4
FRAME_BYTES_MAX = 16384
CALL = {":method": "POST", ":scheme": "http", ":path": METHOD, ":authority": LOOPBACK, "content-type": "application/grpc", "te": "trailers"}


class Frame(NamedTuple):
    kind: int
    flags: int
    stream: int
    content: bytes | dict  # decoded headers, or the payload


def framed(message, flag=0):
    return struct.pack(">BI", flag, len(message)) + message


class Client:
    def __init__(self, port, settings=b""):
        self.socket = socket.create_connection((LOOPBACK, port), PATIENCE)
        self._input, self._encoder, self._decoder = self.socket.makefile("rb"), hpack.Encoder(), hpack.Decoder()
        self._next_stream = 1
        self.socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self.send(SETTINGS, 0, 0, settings)

    def close(self):
        self._input.close()
        self.socket.close()

    def send(self, kind, flags, stream, payload=b""):
        self.socket.sendall(struct.pack(">I", len(payload))[1:] + struct.pack(">BBI", kind, flags, stream) + payload)

    def open(self, body=None, headers=None, ends=False, last_flags=END_HEADERS):
        """Begins a call, and returns its stream."""
        stream, self._next_stream = self._next_stream, self._next_stream + 2
        block = self._encoder.encode(CALL | (headers or {}), huffman=False)
        for start in range(0, len(block), FRAME_BYTES_MAX):
            end = start + FRAME_BYTES_MAX
            self.send(CONTINUATION if start else HEADERS, last_flags if end >= len(block) else 0, stream, block[start:end])
        if body is not None:
            self.send(DATA, END_STREAM if ends else 0, stream, body)
        return stream

    def frames(self):
        """Ends when the server closes the connection."""
        while header := self._input.read(9):
            kind, flags, stream = struct.unpack(">BBI", header[3:])
            payload = self._input.read(int.from_bytes(header[:3]))
            yield Frame(kind, flags, stream, dict(self._decoder.decode(payload)) if kind == HEADERS else payload)

    def expect(self, kind, stream=0):
        return next(frame for frame in self.frames() if (frame.kind, frame.stream) == (kind, stream))

    def trailers(self, stream):
        frame = self.expect(HEADERS, stream)
        return frame.content if frame.flags & END_STREAM else self.trailers(stream)

    def status(self, stream):
        trailers = self.trailers(stream)
        return int(trailers["grpc-status"]), unquote(trailers.get("grpc-message", ""))

    def synchronize(self):
        """Returns when the server has read all frames so far."""
        self.send(PING, 0, 0, bytes(8))
        self.expect(PING)
