"""Spreads the lines of all kinds over time and writes the files of a corpus."""
import itertools
import json
import math
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path
from random import Random
from typing import TypedDict

from push_encoding import SECOND

from .access_logs import AccessLogs
from .bodies import BodyWriter
from .context import Batch, Context, Marker, Slice
from .loghub import load_samples
from .parameters import (
    ABSENT_SUBSTRING,
    ALB,
    ALB_PATTERN,
    APP,
    COMMON_SUBSTRING,
    HOSTS,
    NGINX,
    RARE_SUBSTRING,
    REGEX,
    TEXT,
    VERSION,
    Parameters,
)
from .samples import BUILTIN, Sample
from .sampling import Sampler
from .service_logs import ServiceLogs
from .streams import Streams
from .text_logs import TextLogs
from .truth import Tally

Samples = Mapping[str, Sequence[Sample]]

# Planted in each kind.
MARKERS: Sequence[Marker] = ("needle",) * 3 + ("rare",) * 10
CALIBRATION_LINES = 4000


class Manifest(TypedDict):
    version: int
    seed: int
    bytes_asked: int
    raw_bytes: int
    raw_bytes_by_kind: dict[str, int]
    lines: int
    lines_by_kind: dict[str, int]
    streams: int
    start: int
    end: int
    span: int
    mix: dict[str, float]
    mixed_source: str
    needle: str
    rare: str
    absent: str
    regex: str
    common: str
    alb_pattern: str
    one_stream: dict[str, str] | None
    labels: list[str]
    proto: dict[str, int]
    json: dict[str, int]
    agents: int
    seconds: float


def _generators(context: Context, samples: Samples) -> dict[str, Callable[[Slice], Batch]]:
    access, service, text = AccessLogs(context), ServiceLogs(context), TextLogs(context, samples)
    return {NGINX: access.nginx, APP: service.batch, TEXT: text.batch, ALB: access.alb}


def _line_counts(parameters: Parameters, streams: Streams, samples: Samples) -> dict[str, int]:
    """Estimates how many lines of each kind make up its share, from lines of another seed."""
    generators = _generators(Context(parameters.seed + 991, streams), samples)
    part = Slice([parameters.start_ns + index * 1000003 for index in range(CALIBRATION_LINES)])
    counts = {}
    for kind in parameters.kinds:
        line_bytes = sum(map(len, generators[kind](part).lines)) / CALIBRATION_LINES + 1
        counts[kind] = max(1, int(parameters.size * parameters.mix[kind] / sum(parameters.mix.values()) / line_bytes))
    return counts


def _slices(parameters: Parameters, counts: Mapping[str, int], sampler: Sampler) -> Iterator[tuple[str, Slice, bool]]:
    """Yields each slice with its kind, and whether it is one of the last two. The rate is two waves with noise; there are two incidents."""
    total, random = max(12, sum(counts.values()) // 8192), Random(parameters.seed ^ 0xC0FFEE)
    weights = [1 + 0.4 * math.sin(6.283 * number / total * 2) + 0.2 * random.random() for number in range(total)]
    total_weight = sum(weights)
    markers = {}
    for kind, count in counts.items():
        candidates = range(count // 50, max(count * 49 // 50, count // 50 + len(MARKERS) + 1))
        markers[kind] = sorted(zip(random.sample(candidates, len(MARKERS)), MARKERS))
    done = dict.fromkeys(counts, 0)
    for number, reached in enumerate(itertools.accumulate(weights)):
        start, end = (parameters.start_ns + parameters.span * SECOND * edge // total for edge in (number, number + 1))
        is_incident = 0.30 < number / total < 0.33 or 0.71 < number / total < 0.72
        for kind, count in counts.items():
            first, last = done[kind], int(count * (reached / total_weight) + 0.5)
            if last > first:
                done[kind] = last
                # Times are odd, so that no line is on the boundary of a query step.
                times = sorted((start + draw % (end - start - 2)) | 1 for draw in sampler.uint64(last - first))
                planted = [(index - first, marker) for index, marker in markers[kind] if first <= index < last]
                yield kind, Slice(times, is_incident, planted), number >= total - 2


def generate(directory: Path, parameters: Parameters, log: Callable[[str], None] = print) -> Manifest:
    """Writes the manifest last: it marks a complete corpus."""
    began = reported = time.monotonic()
    (directory / "raw").mkdir(parents=True, exist_ok=True)
    (directory / "manifest.json").unlink(missing_ok=True)
    samples = load_samples(parameters.loghub) if parameters.loghub else BUILTIN
    if parameters.loghub:
        log(f"corpus: loghub samples of {', '.join(samples)}")
    streams = Streams(parameters, sorted(samples))
    counts = _line_counts(parameters, streams, samples)
    context, tally = Context(parameters.seed, streams), Tally(streams, parameters.start_ns)
    generators = _generators(context, samples)
    raw_bytes, lines = dict.fromkeys(counts, 0), dict.fromkeys(counts, 0)
    json_bytes = min(parameters.size // 5, 50_000_000) if parameters.json_bytes is None else parameters.json_bytes
    with ExitStack() as files:
        bodies = BodyWriter(directory, streams, json_bytes, files)
        raw_files = {kind: files.enter_context((directory / "raw" / f"{kind}.log").open("wb")) for kind in counts}
        for kind, part, is_near_end in _slices(parameters, counts, context.sampler):
            batch = generators[kind](part)
            tally.add(kind, part, batch, is_near_end)
            bodies.add(part.times, batch)
            raw_bytes[kind] += raw_files[kind].write(("\n".join(batch.lines) + "\n").encode())
            lines[kind] += len(batch.lines)
            if time.monotonic() - reported > 10:
                reported = time.monotonic()
                log(f"corpus: {sum(raw_bytes.values()) / 1e6:.0f} of {parameters.size / 1e6:.0f} MB")
        bodies.finish()

    truth, start = tally.truth(), parameters.start_ns // SECOND
    manifest = Manifest(
        version=VERSION, seed=parameters.seed, bytes_asked=parameters.size, raw_bytes=sum(raw_bytes.values()), raw_bytes_by_kind=raw_bytes,
        lines=sum(lines.values()), lines_by_kind=lines, streams=truth["streams"], start=start, end=start + parameters.span,
        span=parameters.span, mix=dict(parameters.mix), mixed_source="loghub" if parameters.loghub else "builtin", needle=context.needle,
        rare=RARE_SUBSTRING, absent=ABSENT_SUBSTRING, regex=REGEX, common=COMMON_SUBSTRING, alb_pattern=ALB_PATTERN,
        one_stream=None if tally.tailed_stream is None else streams.labels[tally.tailed_stream],
        labels=sorted({name for labels in tally.used_labels for name in labels}), proto=bodies.protobuf.totals,
        json=bodies.json.totals, agents=HOSTS, seconds=round(time.monotonic() - began, 1))
    (directory / "truth.json").write_text(json.dumps(truth))
    (directory / "manifest.json").write_text(json.dumps(manifest, indent=1))
    log(f"corpus: {manifest['raw_bytes'] / 1e6:.1f} MB, {manifest['lines']} lines, {manifest['streams']} streams, "
        f"{manifest['proto']['bodies']} bodies in {manifest['seconds']:.0f} s")
    return manifest
