"""Random draws in bulk: a 16-bit number indexes a table of 65,536 values that has the wanted distribution."""
import math
import struct
from collections.abc import Iterator, Mapping, Sequence
from random import Random
from statistics import NormalDist
from typing import TypeVar

T = TypeVar("T")

TABLE_SIZE = 1 << 16


class Sampler:
    """The iterators are endless. They draw a chunk when its first value is needed."""

    def __init__(self, seed: int) -> None:
        self._random = Random(seed)

    def uint16(self, count: int) -> Sequence[int]:
        return struct.unpack(f"<{count}H", self._random.randbytes(2 * count))

    def uint64(self, count: int) -> Sequence[int]:
        return struct.unpack(f"<{count}Q", self._random.randbytes(8 * count))

    def pick(self, count: int, table: Sequence[T]) -> list[T]:
        return [table[index] for index in self.uint16(count)]

    def hex_ids(self, count: int, size: int) -> list[str]:
        """Returns ids of `size` bytes."""
        text, width = self._random.randbytes(size * count).hex(), 2 * size
        return [text[offset:offset + width] for offset in range(0, len(text), width)]

    def values(self, table: Sequence[T]) -> Iterator[T]:
        while True:
            yield from self.pick(2048, table)

    def decimals(self, width: int) -> Iterator[str]:
        low, high = 10 ** (width - 1), 10 ** width
        while True:
            yield from (str(low + number % (high - low)) for number in self.uint64(512))

    def hexadecimals(self, width: int) -> Iterator[str]:
        while True:
            yield from (text[:width] for text in self.hex_ids(512, (width + 1) // 2))


def weighted(values: Sequence[T], weights: Sequence[float]) -> list[T]:
    total, reached = float(sum(weights)), 0.0
    table: list[T] = []
    for value, weight in zip(values, weights):
        reached += weight
        table += [value] * (round(reached / total * TABLE_SIZE) - len(table))
    table += [values[-1]] * (TABLE_SIZE - len(table))
    return table[:TABLE_SIZE]


def by_weight(weights: Mapping[T, int]) -> list[T]:
    return weighted(list(weights), list(weights.values()))


def zipf(values: Sequence[T], exponent: float) -> list[T]:
    return weighted(values, [1.0 / (rank + 1) ** exponent for rank in range(len(values))])


def lognormal(median: float, sigma: float) -> list[float]:
    normal = NormalDist()
    return [median * math.exp(sigma * normal.inv_cdf((index + 0.5) / TABLE_SIZE)) for index in range(TABLE_SIZE)]
