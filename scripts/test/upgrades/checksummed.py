"""Checksummed JSON (docs/format/README.md)."""

import json
from typing import Any


def crc32c(content: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in content:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def replaced(members: dict[str, Any], changes: dict[str, Any]) -> dict[str, Any]:
    return {
        name: replaced(value, changes)
        if isinstance(value, dict)
        else value and changes.get(name, value)
        for name, value in members.items()
    }


def edited(document: bytes, changes: dict[str, Any]) -> bytes:
    """Replaces those members that the document has, at any depth, unless they are empty."""
    members = replaced(json.loads(document), changes)
    del members["crc"]
    content = json.dumps(members, separators=(",", ":")).encode().removesuffix(b"}")
    return content + b',"crc":"%08x"}' % crc32c(content)
