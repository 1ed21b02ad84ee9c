"""Chooses searches, runs them, and checks their numbers of results."""

import json
import random
import re
import string
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import islice
from typing import NamedTuple
from urllib.parse import urlencode

from log_stores import Sigyn, Store
from server_process import ServerError
from suite.protocol import parse_lines

from .logs import Logs

SELECTOR = '{job="files"}'
LIMIT = 1000
PAGE_ENTRIES = 5000
NEEDLES = 12  # of each kind
PROCESSES = 3
PATTERNS = {
    "rare word": r"\b[A-Za-z]{6,15}\b",
    "hex ID, 16 digits": r"\b(?!\d+\b)[0-9a-fA-F]{16}\b",
    "hex ID, 32 digits": r"\b(?!\d+\b)[0-9a-fA-F]{32}\b",
    "UUID": r"\b[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}\b",
    "number, 12+ digits": r"\b(?<!\.)[0-9]{12,}\b",
}


class Search(NamedTuple):
    logql: str
    logsql: str
    matches: int


class Sample(NamedTuple):
    matches: int
    ms: float
    cpu_ms: float
    blocks_read: int = 0
    blocks: int = 0
    bytes_rendered: int = 0


def query_range(logs: Logs, stages: str, indexes: range, limit: int) -> str:
    times = {"start": logs.time(indexes.start), "end": logs.time(indexes.stop)}
    parameters = {"query": f"{SELECTOR} {stages}", "limit": limit, **times}
    return f"/loki/api/v1/query_range?{urlencode(parameters)}"


def read_levels(sigyn: Sigyn, logs: Logs) -> list[str]:
    """Returns the level that the server gave to each original entry, from unfiltered queries."""
    levels = [""] * len(logs.originals)
    with sigyn.running():
        for first in range(0, len(levels), PAGE_ENTRIES):
            page = range(len(levels))[first : first + PAGE_ENTRIES]
            body = sigyn.call(query_range(logs, "", page, PAGE_ENTRIES))
            for stream in json.loads(body)["data"]["result"]:
                for timestamp, _ in stream["values"]:
                    index = (int(timestamp) - logs.start) // logs.step
                    levels[index] = stream["stream"]["detected_level"]
    return levels


def text_searches(logs: Logs, needles: Sequence[str]) -> Iterator[Search]:
    """Skips needles that are also part of a longer word, which VictoriaLogs would not find."""
    for needle in needles:
        lines = [entry.line for entry in logs.entries if needle in entry.line]
        if all(map(re.compile(rf"\b{needle}\b").search, lines)):
            yield Search(f'|= "{needle}"', f'"{needle}"', len(lines))


def level_search(level: str, matches: int) -> Search:
    quoted = json.dumps(level, ensure_ascii=False)
    return Search(f"| detected_level={quoted}", f"detected_level:={quoted}", matches)


def choose(logs: Logs, levels: Sequence[str]) -> tuple[list[Search], dict[str, list[Search]]]:
    """Returns the searches that warm a process, and the measured ones by kind."""
    rng = random.Random(1)
    absent = ["".join(rng.choices(string.ascii_lowercase, k=9)) for _ in range(2 * NEEDLES)]
    candidates = {"absent word": absent}
    text = "\n".join(entry.line for entry in logs.originals)
    for kind, pattern in PATTERNS.items():
        counts = Counter(re.findall(pattern, text))
        shuffled = rng.sample(list(counts), len(counts))
        candidates[kind] = sorted(shuffled, key=counts.__getitem__)[: 20 * NEEDLES]
    warm_up = [level_search("no-such-level", 0)]
    kinds = {}
    for kind, needles in candidates.items():
        searches = list(islice(text_searches(logs, needles), NEEDLES + 2))
        kinds[kind] = searches[:NEEDLES]
        warm_up += searches[NEEDLES:]
    ranking = Counter(levels).most_common()
    ends = {"rarest": ranking[-1], "commonest": ranking[0]} if ranking[1:] else {"only": ranking[0]}
    for name, (level, count) in ends.items():
        kinds[f"{name} level, {level}"] = [level_search(level, count * logs.copies)]
    return warm_up, kinds


def run(store: Store, logs: Logs, search: Search) -> Sample:
    if isinstance(store, Sigyn):
        path = query_range(logs, search.logql, range(len(logs.entries)), LIMIT)
    else:
        query = f"{SELECTOR} {search.logsql} | sort by (_time desc) limit {LIMIT}"
        path = f"/select/logsql/query?{urlencode({'query': query})}"
    before = store.cpu()
    began = time.monotonic()
    body = store.call(path)
    ms = (time.monotonic() - began) * 1000
    cpu_ms = (store.cpu() - before) * 1000
    found = len(parse_lines(store, body))
    if found != (expected := min(search.matches, LIMIT)):
        raise ServerError(f"{store.name}: {search.logql} has {found} results, not {expected}")
    if not isinstance(store, Sigyn):
        return Sample(search.matches, ms, cpu_ms)
    stats = json.loads(body)["data"]["stats"]["sigyn"]
    blocks = stats["blocksRead"] + sum(stats["blocksSkipped"].values())
    return Sample(search.matches, ms, cpu_ms, stats["blocksRead"], blocks, stats["bytesRendered"])


def measure(
    store: Store, logs: Logs, warm_up: Sequence[Search], kinds: dict[str, list[Search]]
) -> dict[str, list[Sample]]:
    """No process gets a search twice, since it would respond from a cache."""
    samples: dict[str, list[Sample]] = {kind: [] for kind in kinds}
    for _ in range(PROCESSES):
        with store.running():
            for search in warm_up:
                run(store, logs, search)
            for kind, searches in kinds.items():
                samples[kind] += [run(store, logs, search) for search in searches]
    return samples
