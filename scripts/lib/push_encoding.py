"""Protobuf and Snappy encoding of push requests."""
import ctypes
from collections.abc import Iterable

SECOND = 10**9


def varint(number: int) -> bytes:
    encoded = bytearray()
    while number > 127:
        encoded.append(number & 127 | 128)
        number >>= 7
    encoded.append(number)
    return bytes(encoded)


_SHORT_VARINTS = [varint(number) for number in range(1 << 14)]


def field(number: int, content: bytes | str) -> bytes:
    """Encodes a length-delimited field."""
    data = content.encode() if isinstance(content, str) else content
    size = len(data)
    return _SHORT_VARINTS[number << 3 | 2] + (_SHORT_VARINTS[size] if size < 1 << 14 else varint(size)) + data


def loki_entry(time: int, line: bytes | str, metadata: Iterable[tuple[str, str]] = ()) -> bytes:
    """Encodes an entry as a field of its stream. The time is in nanoseconds."""
    pairs = b"".join(field(3, field(1, name) + field(2, value)) for name, value in metadata) if metadata else b""
    return field(2, field(1, b"\x08" + varint(time // SECOND) + b"\x10" + varint(time % SECOND)) + field(2, line) + pairs)


def loki_stream(labels: Iterable[tuple[str, str]], entries: Iterable[bytes]) -> bytes:
    """Encodes a stream as a field of a push request."""
    return field(1, field(1, "{" + ", ".join(f'{name}="{value}"' for name, value in labels) + "}") + b"".join(entries))


def snappy(data: bytes) -> bytes:
    size = ctypes.c_size_t(32 + len(data) * 7 // 6)
    output = ctypes.create_string_buffer(size.value)
    if status := ctypes.CDLL("libsnappy.so.1").snappy_compress(data, ctypes.c_size_t(len(data)), output, ctypes.byref(size)):
        raise RuntimeError(f"snappy_compress failed with status {status}")
    return output.raw[:size.value]
