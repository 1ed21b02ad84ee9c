"""The parameters of a corpus, and the texts that queries search for."""
import re
from argparse import ArgumentTypeError
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from push_encoding import SECOND

# Cached corpora of another version are generated again.
VERSION = 4
NGINX, APP, TEXT, ALB = KINDS = ("nginx-json", "app-logfmt", "mixed-text", "alb")
DEFAULT_MIX: Mapping[str, float] = {NGINX: 40, APP: 25, TEXT: 20, ALB: 15}
LEVELS = ("debug", "info", "warn", "error")
HOSTS = 12  # each has one agent that pushes its streams

RARE_SUBSTRING = "qzxvkj"
ABSENT_SUBSTRING = "zzqneverwrittenzzq"
COMMON_SUBSTRING = "completed"
REGEX_WORDS = ("connection refused", "out of memory", "deadline exceeded")
REGEX = f"(?i)({'|'.join(REGEX_WORDS)})"
ALB_PATTERN = ('<type> <time> <elb> <client> <target> <req_t> <tgt_t> <resp_t> '
               '<elb_status> <target_status> <received> <sent> "<method> <url> <proto>" <_>')


@dataclass(frozen=True)
class Parameters:
    size: int  # bytes of lines
    streams: int = 240
    span: int = 6 * 3600  # seconds
    seed: int = 1
    mix: Mapping[str, float] = field(default_factory=lambda: DEFAULT_MIX)  # each kind's share of the bytes
    loghub: Path | None = None
    json_bytes: int | None = None  # default: a fifth of the size, at most 50 MB
    start_ns: int = 1768435200 * SECOND  # 2026-01-15T00:00:00Z

    @property
    def kinds(self) -> list[str]:
        return [kind for kind in KINDS if self.mix.get(kind)]


def parse_size(text: str) -> int:
    if not (match := re.fullmatch(r"([\d.]+)\s*([kmg]?)b?", text.lower())):
        raise ArgumentTypeError(f'invalid size "{text}": expected a number with k, M or G')
    return int(float(match[1]) * {"": 1, "k": 1e3, "m": 1e6, "g": 1e9}[match[2]])


def parse_duration(text: str) -> int:
    if not (match := re.fullmatch(r"([\d.]+)([smhd])", text)):
        raise ArgumentTypeError(f'invalid duration "{text}": expected a number with s, m, h or d')
    return int(float(match[1]) * {"s": 1, "m": 60, "h": 3600, "d": 86400}[match[2]])


def parse_mix(text: str) -> dict[str, float]:
    mix = {kind: float(share) for kind, share in (item.split("=") for item in text.split(","))}
    if mix.keys() - KINDS:
        raise ArgumentTypeError(f'invalid mix "{text}": expected shares of {", ".join(KINDS)}')
    return mix
