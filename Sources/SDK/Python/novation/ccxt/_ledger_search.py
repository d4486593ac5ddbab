"""Finds an account's trades and payments in a node's ledger.

The node reads only the blocks that have events of the account. A busy account has many, so a search ends as soon as
it has its answer.
"""

import sys
import time
from collections import OrderedDict
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import Any, Generic, Protocol, TypeVar

from .._calls import finished
from .._errors import ReadError, malformed_as
from .._marks import is_combo
from ..models import AccountOrder, LedgerEvent, LedgerEvents
from ._connection import AnyClient
from ._event_pages import NewestFirst, windows
from ._own_trades import OwnTrade, OwnTrades
from ._paging import Period, moment_of

# A call without `since` covers this many days. It goes further back only while it has found nothing.
_RECENT_DAYS: int = 1
_REMEMBERED_ORDERS_MAX: int = 1000
_ALL_TIME: Period = Period(None, None, sys.maxsize)

# The trades that earlier searches have found, by the chain's ID and the order's.
KnownTrades = OrderedDict[tuple[str, int], list[OwnTrade]]


class Timed(Protocol):
    @property
    def time(self) -> datetime: ...


T = TypeVar("T", bound=Timed)


@dataclass(frozen=True)
class Search(Generic[T]):
    """`read` makes rows of the events of whole blocks."""

    types: Sequence[str] | None
    read: Callable[[list[LedgerEvent]], list[T]]

    def rows(self, events: list[LedgerEvent], period: Period) -> list[T]:
        with malformed_as(ReadError, "the page of events"):
            return [row for row in self.read(events) if period.holds(row.time)]


@dataclass(frozen=True)
class LedgerSearch:
    """`history` makes a read of the node's history when it is that read's turn."""

    client: AnyClient
    history: Callable[..., Awaitable[Any]]
    account: str
    known_trades: KnownTrades

    async def rows(
        self, search: Search[T], period: Period, may_exist: Callable[[], Awaitable[bool]] | None = None
    ) -> list[T]:
        """Oldest first. `may_exist` can spare a busy account the search beyond the recent days."""
        if period.is_empty:
            return []
        last = await self._last_height(period)
        if period.since is not None:
            first = await self._height_at(period.since)
            return await self.rows_in(search, period, [] if first is None else [range(first, last + 1)])
        now = time.time_ns() // 10**6
        end = now if period.until is None else min(now, period.until)
        start = await self.history(self.client.height_at, moment_of(max(0, end - _RECENT_DAYS * 86_400_000)))
        recent = min(start.found or last + 1, last + 1)
        rows = await self.rows_in(search, period, windows(range(recent, last + 1)))
        older = range(start.first, recent)
        enough = period.limit if period.is_paginated else 1
        if len(rows) >= enough:
            return rows
        if (earlier := await self.quiet_rows(search, period, older)) is not None:
            return period.cut(earlier + rows)
        if may_exist and not await may_exist():
            return rows
        return period.cut(await self._newest(search, period, windows(older), enough - len(rows)) + rows)

    async def rows_in(self, search: Search[T], period: Period, ranges: list[range]) -> list[T]:
        """The period's rows in these ranges of blocks, which ascend."""
        if period.since is None:
            return period.cut(await self._newest(search, period, ranges, period.limit))
        rows: list[T] = []
        for heights in ranges:
            while heights and len(rows) < period.limit:
                page = await self._page(search.types, heights)
                rows += search.rows(page.events, period)
                heights = range(page.next or heights.stop, heights.stop)
        return period.cut(rows)

    async def trades_of(self, order: AccountOrder, pages_max: int | None = None) -> list[OwnTrade] | None:
        """An order's trades, as far as the node has kept them. None if they do not lie within `pages_max` pages."""

        def read(events: list[LedgerEvent]) -> list[OwnTrade]:
            return list(map(OwnTrades().of_event, (event for event in events if event.order == order.id)))

        def is_complete() -> bool:
            # A combo order is filled in combo contracts, so its legs do not add up to that.
            return not is_combo(order.instrument) and sum(trade.quantity for trade in trades.values()) >= order.filled

        if not order.filled:
            return []
        key, search = (self.client.chain_id, order.id), Search(["trade"], read)
        trades = {trade.id: trade for trade in self.known_trades.get(key, ()) if trade.time <= order.time}
        if is_complete():
            return list(trades.values())
        first = (await self.history(self.client.height_at, order.placed)).found or order.height
        # Most orders trade in the block of their last change, so that block is read alone at first.
        ranges = [*windows(range(first, order.height)), range(order.height, order.height + 1)]
        pages = 0
        async for events in NewestFirst(partial(self._page, search.types), ranges if first <= order.height else []):
            if pages == pages_max:
                return None
            pages += 1
            trades |= {trade.id: trade for trade in search.rows(events, _ALL_TIME)}
            if is_complete():
                break
        found = self.known_trades[key] = sorted(trades.values(), key=lambda trade: int(trade.id))
        if len(self.known_trades) > _REMEMBERED_ORDERS_MAX:
            self.known_trades.popitem(last=False)
        return list(found)

    async def quiet_rows(self, search: Search[T], period: Period, heights: range) -> list[T] | None:
        """All of the period's rows in these blocks, or None if they take more than a page. Only then is it worth asking
        the node's account history, which may first have to be built from everybody's blocks."""
        if not heights:
            return []
        page = await self._page(search.types, heights)
        return search.rows(page.events, period) if page.next is None else None

    async def first_height(self) -> int:
        """That of the oldest block whose events the node has. A page without blocks says so at no cost."""
        first: int = (await self.history(self.client.events, to=0)).first
        return first

    async def _last_height(self, period: Period) -> int:
        # This read waits for everything that any node has acknowledged, which a search of the ledger does not.
        last = (await finished(self.client.account(self.account))).height
        return last if period.until is None else await self._height_at(period.until + 1) or last

    async def _height_at(self, timestamp: int) -> int | None:
        found: int | None = (await self.history(self.client.height_at, moment_of(timestamp))).found
        return found

    async def _newest(self, search: Search[T], period: Period, ranges: list[range], enough: int) -> list[T]:
        """The period's rows in the newest pages, oldest first. It reads on until it has `enough` of them."""
        rows: list[T] = []
        async for events in NewestFirst(partial(self._page, search.types), ranges):
            rows = search.rows(events, period) + rows
            if len(rows) >= enough:
                break
        return rows

    async def _page(self, types: Sequence[str] | None, heights: range) -> LedgerEvents:
        """The first page of these blocks."""
        read = partial(self.history, self.client.events, to=heights[-1], account=self.account, types=types)
        try:
            page: LedgerEvents = await read(from_=heights.start)
        except ReadError as error:
            if error.code != "pruned":
                raise
            # The node has pruned since it was asked for its first block. Without a start, it gives what it has kept.
            page = await read()
        with malformed_as(ReadError, "the page of events"):
            if page.next is not None and page.next not in heights[1:]:
                raise ValueError("its next page is not among the blocks that were asked for")
        return page
