"""ccxt's `since` and `limit` on a node's pages.

With `since`, ccxt promises the oldest rows from then on. A node pages from the newest row backwards, so reaching the
oldest by its cursor could take thousands of pages. Halving the period takes a few dozen at worst, and mostly one.
"""

import sys
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, Generic, Self, TypeVar

from .._wire import EPOCH
from ._arguments import count, flag, timestamp
from ._description import PAGE_ROWS

T = TypeVar("T")


def milliseconds(moment: datetime) -> int:
    return (moment - EPOCH) // timedelta(milliseconds=1)


def moment_of(milliseconds: int) -> datetime:
    return EPOCH + timedelta(milliseconds=milliseconds)


@dataclass(frozen=True)
class Period:
    """What a call asks for. Both ends are in milliseconds, and inclusive."""

    since: int | None
    until: int | None
    limit: int
    # Whether the call asks for all of history, and not only for recent rows.
    is_paginated: bool = False

    @classmethod
    def of(cls, since: object, limit: object, params: dict[str, Any]) -> Self:
        """With `paginate`, only `limit` or `paginationCalls` ends the list before the period does."""
        is_paginated = bool(flag(params, "paginate"))
        rows_max = PAGE_ROWS
        if is_paginated:
            rows_max = count(params.get("paginationCalls"), sys.maxsize // PAGE_ROWS, "paginationCalls") * PAGE_ROWS
        ends = timestamp(since, "since"), timestamp(params.get("until"), "until")
        return cls(*ends, count(limit, rows_max), is_paginated)

    @property
    def is_empty(self) -> bool:
        return self.since is not None and self.until is not None and self.until < self.since

    def holds(self, moment: datetime) -> bool:
        at = milliseconds(moment)
        return (self.since is None or self.since <= at) and (self.until is None or at <= self.until)

    def cut(self, rows: list[T]) -> list[T]:
        """`rows` are in the period, oldest first."""
        return rows[-self.limit :] if self.since is None else rows[: self.limit]


class Pages(Generic[T]):
    """`read` takes a query's paging options, and gives its rows, newest first, and the next page's cursor."""

    def __init__(
        self, read: Callable[..., Awaitable[tuple[Sequence[T], str | None]]], time_of: Callable[[T], datetime]
    ) -> None:
        self._read: Callable[..., Awaitable[tuple[Sequence[T], str | None]]] = read
        self._time_of: Callable[[T], datetime] = time_of

    async def rows(self, period: Period) -> list[T]:
        """Oldest first."""
        if period.is_empty:
            return []
        rows, cursor = await self._page(period, None)
        if cursor and period.since is not None:
            end = time.time_ns() // 10**6 if period.until is None else period.until
            if period.since < end:
                middle = (period.since + end) // 2
                early = await self.rows(Period(period.since, middle, period.limit))
                if len(early) == period.limit:
                    return early
                return early + await self.rows(Period(middle + 1, period.until, period.limit - len(early)))
        while cursor and (period.since is not None or len(rows) < period.limit):
            more, cursor = await self._page(period, cursor)
            rows += more
        return period.cut(rows[::-1])

    async def _page(self, period: Period, cursor: str | None) -> tuple[list[T], str | None]:
        # The node counts nanoseconds, so it is asked for the whole of the last millisecond.
        rows, cursor = await self._read(
            since=None if period.since is None else moment_of(period.since),
            until=None if period.until is None else moment_of(period.until + 1),
            limit=min(period.limit, PAGE_ROWS) if period.since is None else PAGE_ROWS,
            cursor=cursor,
        )
        return [row for row in rows if period.holds(self._time_of(row))], cursor
