"""Checksummed JSON (docs/format/README.md)."""

import json


def crc32c(content: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in content:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def edited(document: bytes, changes: dict[str, str]) -> bytes:
    """Replaces those members that the document has, unless they are empty."""
    members = json.loads(document)
    del members["crc"]
    members |= {name: value for name, value in changes.items() if members.get(name)}
    content = json.dumps(members, separators=(",", ":")).encode().removesuffix(b"}")
    return content + b',"crc":"%08x"}' % crc32c(content)
