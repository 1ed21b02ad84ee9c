"""Searches stored bytes for a text, inside compressed data and redaction requests too."""
import base64
import ctypes
import re
import zlib
from collections.abc import Iterator, Mapping
from pathlib import Path

import cramjam

ZSTD_MAGIC = re.compile(rb"\x28\xb5\x2f\xfd")
GZIP_MAGIC = re.compile(rb"\x1f\x8b\x08")
REDACTION = re.compile(rb"redact v1 ((?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2,3})?)")

frame_size = ctypes.CDLL("libzstd.so.1").ZSTD_findFrameCompressedSize
frame_size.argtypes, frame_size.restype = [ctypes.c_char_p, ctypes.c_size_t], ctypes.c_ssize_t


def forms(data: bytes) -> Iterator[bytes]:
    """Yields the bytes, and what every zstd frame and gzip member in them holds. A magic number may also occur by chance."""
    yield data
    for match in ZSTD_MAGIC.finditer(data):
        rest = data[match.start():]
        if (size := frame_size(rest, len(rest))) > 0:
            try:
                yield bytes(cramjam.zstd.decompress(rest[:size]))
            except cramjam.DecompressionError:
                continue
    for match in GZIP_MAGIC.finditer(data):
        try:
            yield zlib.decompressobj(wbits=31).decompress(data[match.start():])
        except zlib.error:
            continue


def holds(text: bytes, data: bytes) -> bool:
    requests = (base64.b64decode(encoded + b"==") for encoded in REDACTION.findall(data))
    return text in data or any(text in request for request in requests)


def files_below(directory: Path) -> dict[str, bytes]:
    found = {}
    for path in directory.rglob("*"):
        try:
            found[str(path.relative_to(directory))] = path.read_bytes()
        except (FileNotFoundError, IsADirectoryError):
            continue
    return found


def holders(text: str, contents: Mapping[str, bytes]) -> list[str]:
    """Returns the names of the contents that hold the text."""
    return sorted(name for name, data in contents.items() if any(holds(text.encode(), form) for form in forms(data)))
