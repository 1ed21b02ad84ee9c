"""Compares a response with the expected result."""
import re
from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple

from corpus.truth import lines_digest
from log_stores import Store
from server_process import Response

from .protocol import Matrix, parse_lines, parse_matrix, parse_values
from .queries import CountQuery, LogQuery, MetadataQuery, QuantileQuery, Query, TopQuery


class Check(NamedTuple):
    is_correct: bool
    note: str


def check(query: Query, store: Store, response: Response) -> Check:
    if response.status != 200:
        return Check(False, f"HTTP {response}")
    try:
        match query:
            case MetadataQuery():
                return _check_values(query, parse_values(store, response.body))
            case LogQuery():
                # A store that splits lines into columns cannot return them.
                return _check_lines(query, parse_lines(store, response.body), compares_text=store.keeps_lines)
            case TopQuery():
                return _check_top(query, parse_matrix(store, response.body, query))
            case QuantileQuery():
                return _check_quantiles(query, parse_matrix(store, response.body, query))
            case CountQuery():
                return _check_counts(query, parse_matrix(store, response.body, query))
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        return Check(False, f"invalid response: {error!r} {response}")
    raise TypeError(f"query {query.id} has no expected result")


def _covers(query: Query, step_end: str) -> bool:
    return query.start < int(step_end) <= query.end


def _check_values(query: MetadataQuery, values: Sequence[object]) -> Check:
    if isinstance(query.expected, int):
        return Check(len(values) == query.expected, f"{len(values)} of {query.expected}")
    missing = [value for value in query.expected if value not in values]
    return Check(not missing, f"missing {missing}" if missing else str(len(values)))


def _check_lines(query: LogQuery, lines: Sequence[str], compares_text: bool) -> Check:
    note = f"{len(lines)} lines"
    if compares_text and not all(re.search(query.line_pattern, line) for line in lines):
        return Check(False, f"{note}, not all of which match the filter")
    if query.count is None:
        return Check(bool(lines), note)
    if len(lines) != query.count:
        return Check(False, f"{note}, expected {query.count}")
    if query.digest and compares_text and lines_digest(lines) != query.digest:
        return Check(False, f"{note}, but not the expected ones")
    return Check(True, note)


def _check_top(query: TopQuery, matrix: Matrix) -> Check:
    """Compares only the values, since ties make the labels ambiguous."""
    found = defaultdict(list)
    for series in matrix.values():
        for end, value in series.items():
            found[end].append(value)
    expected = {end: counts for end, counts in query.expected.items() if _covers(query, end)}
    wrong = sum(sorted(found[end], reverse=True) != expected.get(end, []) for end in {*expected, *found})
    return Check(not wrong, f"{wrong} of {len(expected)} steps differ" if wrong else f"{len(expected)} steps")


def _check_quantiles(query: QuantileQuery, matrix: Matrix) -> Check:
    """Stores interpolate differently: 95% of the points must be within one rank."""
    matches = [end in matrix.get(label, {}) and low - 1e-9 <= matrix[label][end] <= high + 1e-9
               for label, series in query.expected.items() for end, (_, low, high) in series.items() if _covers(query, end)]
    share = sum(matches) / max(len(matches), 1)
    return Check(share >= 0.95, f"{share:.1%} of {len(matches)} points within a rank")


def _check_counts(query: CountQuery, matrix: Matrix) -> Check:
    expected = {(label, end): count for label, series in query.expected.items() for end, count in series.items() if _covers(query, end)}
    found = {(label, end): value for label, series in matrix.items() for end, value in series.items()}
    points = {*expected, *found}
    wrong = sum(not abs(expected.get(point, 0) - found.get(point, 0)) <= 1e-6 * max(1, expected.get(point, 0)) for point in points)
    if wrong:
        return Check(False, f"{wrong} of {len(points)} points differ (sum {sum(found.values()):g}, expected {sum(expected.values()):g})")
    return Check(bool(points), f"{len(points)} points" if points else "no points are expected: the corpus is too small, raise BYTES")
