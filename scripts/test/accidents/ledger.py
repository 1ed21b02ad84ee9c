"""The oracle: which lines a response must, may and must not contain."""
import hashlib
import threading
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from enum import Enum

from .failure import DataFailure

SECOND = 10**9
DAY = 86400 * SECOND
LINES_PER_BATCH = 3


class State(Enum):
    DUE = "acknowledged"
    OPTIONAL = "unacknowledged, destroyed by the accident, expired, or awaiting erasure"
    ERASED = "erased by a processed delete request"


@dataclass(eq=False)
class Batch:
    """The lines of one stream. Streams are never reused, so the labels in a segment's index tell which lines it holds."""
    number: int
    tenant: str
    time: int
    state: State = State.OPTIONAL
    changed: int = 0  # the ledger's version at the last change of the state

    @property
    def name(self) -> str:
        return f"batch{self.number:05}"

    @property
    def label(self) -> str:
        # The index compresses the common prefix of neighbouring values, which leaves the name whole.
        return f"{self.number:05}-{self.name}"

    @property
    def entries(self) -> list[tuple[str, str]]:
        digests = (hashlib.sha256(f"{self.name} {line}".encode()).hexdigest()[:24] for line in range(LINES_PER_BATCH))
        return [(str(self.time + line), f"{self.name} line={line} value={digest}") for line, digest in enumerate(digests)]

    @property
    def stream(self) -> dict[str, object]:
        return {"stream": {"app": "test", "id": self.label}, "values": self.entries}


class Ledger:
    """Thread-safe. A batch whose state changes during a query may be in the response or not."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._batches: dict[str, Batch] = {}
        self.version = 0

    def create(self, tenant: str, day_start: int) -> Batch:
        """Returns a new batch, in a second of its own."""
        with self._lock:
            number = len(self._batches) + 1
            batch = Batch(number, tenant, day_start + number * SECOND)
            self._batches[batch.label] = batch
            return batch

    def mark(self, batches: Iterable[Batch], state: State) -> None:
        with self._lock:
            self.version += 1
            for batch in batches:
                batch.state, batch.changed = state, self.version

    def batches(self, state: State | None = None) -> list[Batch]:
        with self._lock:
            return [batch for batch in self._batches.values() if state in (None, batch.state)]

    def tenants(self) -> list[str]:
        return sorted({batch.tenant for batch in self.batches()})

    def count_entries(self, tenant: str, entries: list[tuple[str, tuple[str, str]]]) -> Counter[str]:
        """Counts the entries of a log query by stream, and fails on any that was not pushed or is there twice."""
        for (label, entry), count in Counter(entries).items():
            batch = self._batches.get(label)
            if batch is None or batch.tenant != tenant or entry not in batch.entries:
                raise DataFailure(f"an entry that was never pushed: {label} {entry}")
            if count > 1:
                raise DataFailure(f"an entry {count} times: {entry}")
        return Counter(label for label, _ in entries)

    def judge(self, tenant: str, counts: Counter[str], times: range, version: int, has_warnings: bool) -> None:
        """Checks the line counts by stream of a query over `times` that began at `version`."""
        with self._lock:
            known = {label: batch for label, batch in self._batches.items() if batch.tenant == tenant and batch.time in times}
            stable = [batch for batch in known.values() if batch.changed <= version]
            erased = [batch.name for batch in stable if batch.state is State.ERASED and counts[batch.label]]
            missing = [batch.name for batch in stable if batch.state is State.DUE and counts[batch.label] < LINES_PER_BATCH]
        if excess := {label: count for label, count in counts.items() if count > (LINES_PER_BATCH if label in known else 0)}:
            raise DataFailure(f"more lines than were pushed: {excess}")
        if erased:
            raise DataFailure(f"erased lines are back: {' '.join(erased[:10])}")
        if missing and not has_warnings:
            raise DataFailure(f"200 without a warning, but {len(missing)} of {len(known)} batches are missing: {' '.join(missing[:10])}")
