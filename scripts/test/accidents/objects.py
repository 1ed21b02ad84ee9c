"""Stored objects in a directory or a bucket, and the batches in them, read without Sigyn (docs/format)."""
import ctypes
import re
import struct
from abc import ABC, abstractmethod
from pathlib import Path
from typing import NamedTuple

from fake_aws import FakeAWS

BATCH_NAME = re.compile(rb"batch\d{5}")
SEGMENT_MAGIC, SEGMENT_HEADER_BYTES, SEGMENT_FOOTER_BYTES = b"SIGYNSEG", 16, 32
WAL_HEADER_BYTES, RECORD_HEADER_BYTES, RECORD_MAGIC = 40, 12, 0x5EC04D1B

_zstd, _lz4 = ctypes.CDLL("libzstd.so.1"), ctypes.CDLL("liblz4.so.1")


class Part(NamedTuple):
    """A segment or a WAL record, and the batches in it."""
    name: str
    span: range
    batches: frozenset[str]


def _batches(content: bytes) -> frozenset[str]:
    return frozenset(name.decode() for name in BATCH_NAME.findall(content))


def _segments(name: str, content: bytes) -> list[Part]:
    """Finds each segment's footer, and the label values in its index."""
    parts, start = [], 0
    for end in (magic.end() for magic in re.finditer(SEGMENT_MAGIC, content)):
        if end - start < SEGMENT_HEADER_BYTES + SEGMENT_FOOTER_BYTES:
            continue
        footer = end - SEGMENT_FOOTER_BYTES
        stored, size = struct.unpack_from("<II", content, footer + 8)
        index = ctypes.create_string_buffer(min(size, 1 << 20))
        frame = content[max(start, footer - stored):footer]
        _zstd.ZSTD_decompress(index, ctypes.c_size_t(len(index)), frame, ctypes.c_size_t(len(frame)))
        parts.append(Part(name, range(start, end), _batches(index.raw)))
        start = end
    return parts


def _records(name: str, content: bytes) -> list[Part]:
    parts, start = [], WAL_HEADER_BYTES
    while start + RECORD_HEADER_BYTES <= len(content):
        magic, length = struct.unpack_from("<II", content, start)
        if magic != RECORD_MAGIC:
            break
        end = start + RECORD_HEADER_BYTES + length
        payload = content[start + RECORD_HEADER_BYTES:end]
        if header := re.match(rb"\x01[\x80-\xff]*[\x00-\x7f]", payload):  # the lz4 codec and a varint
            block, body = payload[header.end():], ctypes.create_string_buffer(1 << 22)
            size = _lz4.LZ4_decompress_safe(block, body, len(block), len(body))
            payload = ctypes.string_at(body, max(0, size))
        parts.append(Part(name, range(start, end), _batches(payload)))
        start = end
    return parts


def flipped(content: bytes, offset: int, bit: int) -> bytes:
    return content[:offset] + bytes([content[offset] ^ 1 << bit]) + content[offset + 1:]


class Objects(ABC):
    @abstractmethod
    def read(self, prefix: str = "") -> dict[str, bytes]:
        """Returns the objects whose names start with the prefix, sorted by name."""

    @abstractmethod
    def write(self, name: str, content: bytes) -> None: ...

    @abstractmethod
    def remove(self, name: str) -> None: ...

    def replace(self, prefix: str, objects: dict[str, bytes]) -> None:
        for name in self.read(prefix):
            self.remove(name)
        for name, content in objects.items():
            self.write(name, content)

    def flip(self, name: str, offset: int, bit: int) -> None:
        self.write(name, flipped(self.read(name)[name], offset, bit))

    def segments(self) -> list[Part]:
        return [part for name, content in self.read("segments/").items() if name.endswith(".seg") for part in _segments(name, content)]

    def wal_records(self) -> list[Part]:
        return [part for name, content in self.read("wal/").items() for part in _records(name, content)]


class Directory(Objects):
    def __init__(self, path: Path) -> None:
        self.path = path

    def read(self, prefix: str = "") -> dict[str, bytes]:
        objects = {}
        for path in sorted((self.path / prefix.rpartition("/")[0]).rglob("*")):
            name = str(path.relative_to(self.path))
            try:
                if name.startswith(prefix) and path.is_file():
                    objects[name] = path.read_bytes()
            except FileNotFoundError:
                continue
        return objects

    def write(self, name: str, content: bytes) -> None:
        # A new file, because a backup may be a hard link to the old one.
        path, temporary = self.path / name, self.path.with_name(self.path.name + ".tmp")
        path.parent.mkdir(parents=True, exist_ok=True)
        temporary.write_bytes(content)
        temporary.replace(path)

    def remove(self, name: str) -> None:
        (self.path / name).unlink(missing_ok=True)


class Prefix(Objects):
    def __init__(self, aws: FakeAWS, location: str) -> None:
        self.url = f"s3://{location}"
        self._aws, self._root = aws, location + "/"

    def read(self, prefix: str = "") -> dict[str, bytes]:
        with self._aws.lock:
            objects = sorted(self._aws.objects.items())
        return {name.removeprefix(self._root): content for name, content in objects if name.startswith(self._root + prefix)}

    def write(self, name: str, content: bytes) -> None:
        with self._aws.lock:
            self._aws.objects[self._root + name] = content

    def remove(self, name: str) -> None:
        with self._aws.lock:
            self._aws.objects.pop(self._root + name, None)
