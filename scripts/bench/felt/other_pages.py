"""The requests of the pages that the current one is compared with."""

import json
import re
import time
from collections.abc import Mapping
from functools import partial
from typing import Any
from urllib.parse import urlencode

from log_stores import Store

from .page import FIRST_PAGE_LINES, SECOND, Page, together

STRING = r'"(?:[^"\\]|\\.)*"|`[^`]*`'


class ReleasedPage(Page):
    """The page of 0.7.0. It counts no services, and its Errors tab is part of a search."""

    def search(self, text: str) -> int:
        return self._count(*self._first_page(text))

    def errors(self, text: str) -> int:
        query, times, searched = self._first_page(text)
        if not times:
            return 0
        form = {"query": query, "start": self.first, "end": self.end, "state": "open"}
        form |= {"sort": "priority", "offset": 0, "limit": 50}
        groups = partial(self._json, "sigyn/api/v1/errors", **form)
        listing, _ = together([groups, partial(self._count, query, times, searched)])
        return int(listing["total"])

    def stats(self, text: str) -> dict[str, int]:
        return self._stats(text)

    def _counts(self, query: str, count: Mapping[str, object], **times: object) -> Any:
        has_parser = "| " in re.sub(STRING, "", query)
        drop = " | drop __error__, __error_details__" if has_parser else ""
        window_ms = int(str(times.pop("window"))) // 10**6
        lines = f"{query}{drop} [{window_ms}ms] offset {times.pop('offset', 0)}ns"
        bars = f"sum by ({count['field']}) (count_over_time({lines}))"
        route = "query_range" if "step" in times else "query"
        return self._json(f"loki/api/v1/{route}", query=bars, **times)["data"]["result"]

    def _translate(self, text: str, **more: object) -> str:
        form = {"query": text, "start": self.start, "end": self.end} | more
        return str(self._json("sigyn/api/v1/translate", **form)["query"])


class VictoriaLogsPage:
    """Queries VictoriaLogs with the time range, the bars and the line limit of a Sigyn page."""

    def __init__(self, store: Store, page: Page) -> None:
        self.store = store
        self.page = page

    def search(self, query: str) -> int:
        """Loads the newest lines and the histogram, and returns the histogram's total."""
        self._rows(query, self.page.first, limit=FIRST_PAGE_LINES)
        # This is what /select/logsql/hits runs, but that route drops the query's pipes in v1.26.
        bars = f"{query} | stats by (_time:{self.page.step // SECOND}s) count() lines"
        return sum(int(row["lines"]) for row in self._rows(bars, self.page.first))

    def stats(self, query: str) -> dict[str, int]:
        """The query must count `lines` by `code`."""
        return {row["code"]: int(row["lines"]) for row in self._rows(query, self.page.start)}

    def _rows(self, query: str, start: int, **more: object) -> list[dict[str, str]]:
        form = {"query": query, "start": rfc3339(start), "end": rfc3339(self.page.end)} | more
        body = self.store.call(f"/select/logsql/query?{urlencode(form)}")
        return [json.loads(line) for line in body.splitlines()]


def rfc3339(time_ns: int) -> str:
    """VictoriaLogs may round a numeric time."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time_ns // SECOND))
