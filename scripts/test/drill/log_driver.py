"""Cuts a container's output into records, as the log drivers of Docker and Fargate do."""

import json
import secrets
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import BinaryIO

PART_BYTES = 16 * 1024


@dataclass(frozen=True)
class LogRecord:
    nanoseconds: int
    source: str
    # A part can begin or end inside a character.
    text: bytes
    partial_keys: dict[str, str] = field(default_factory=dict)


def log_records(output: BinaryIO, source: str) -> Iterator[LogRecord]:
    """Yields each line when it is complete, and a long line in parts that share one timestamp."""
    while text := output.readline(PART_BYTES):
        now = time.time_ns()
        if text.endswith(b"\n"):
            yield LogRecord(now, source, text[:-1])
            continue
        for part, keys in _parts(text, output):
            yield LogRecord(now, source, part, keys)


def _parts(text: bytes, output: BinaryIO) -> Iterator[tuple[bytes, dict[str, str]]]:
    identifier = secrets.token_hex(32)
    ordinal = 1
    while text:
        is_last = text.endswith(b"\n")
        keys = {
            "partial_message": "true",
            "partial_id": identifier,
            "partial_ordinal": str(ordinal),
            "partial_last": json.dumps(is_last),
        }
        yield text.removesuffix(b"\n"), keys
        if is_last:
            return
        text = output.readline(PART_BYTES)
        ordinal += 1
