"""Finds an account's trades and payments in a node's ledger.

The ledger has no index by account, so the node reads every block that is asked for. A search therefore ends as soon
as it has its answer, and what it has found out about final blocks is not asked again.
"""

import time
from collections import OrderedDict
from collections.abc import Awaitable, Callable, Hashable, Iterable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Generic, Protocol, TypeVar

from .._calls import finished
from .._errors import ReadError, malformed_as
from .._marks import is_combo
from ..models import AccountOrder, LedgerEvent
from ._connection import AnyClient
from ._own_trades import OwnTrade, OwnTrades
from ._paging import Period, moment_of

# A call without `since` covers this many days. It goes further back only while it has found nothing.
_RECENT_DAYS: int = 1
_REMEMBERED_ORDERS_MAX: int = 1000


class Timed(Protocol):
    @property
    def time(self) -> datetime: ...


T = TypeVar("T", bound=Timed)


@dataclass(frozen=True)
class Search(Generic[T]):
    """`read` makes rows of the events of whole blocks. Searches with the same `subject` find the same rows."""

    types: Sequence[str] | None
    read: Callable[[list[LedgerEvent]], list[T]]
    subject: Hashable | None


@dataclass
class Findings:
    """What earlier searches of an exchange have learnt. Each key starts with the chain's ID."""

    empty_pages: set[Hashable] = field(default_factory=set)
    order_trades: OrderedDict[tuple[str, int], list[OwnTrade]] = field(default_factory=OrderedDict)


@dataclass(frozen=True)
class LedgerSearch:
    """`history` makes a read of the node's history when it is that read's turn."""

    client: AnyClient
    history: Callable[..., Awaitable[Any]]
    account: str
    page_blocks: int
    findings: Findings

    async def rows(
        self, search: Search[T], period: Period, may_exist: Callable[[], Awaitable[bool]] | None = None
    ) -> list[T]:
        """Oldest first. `may_exist` is asked before a search goes beyond the recent days, and can spare it that."""
        if period.is_empty:
            return []
        last = await self._last_height(period)
        if period.since is not None:
            first = await self._height_at(period.since)
            return await self.rows_in(search, period, [] if first is None else self.pages(range(first, last + 1)))
        now = time.time_ns() // 10**6
        end = now if period.until is None else min(now, period.until)
        recent = await self._height_at(max(0, end - _RECENT_DAYS * 86_400_000)) or last
        pages = self.pages(range(await self.first_height(), last + 1))
        rows = await self.rows_in(search, period, [page for page in pages if page.stop > recent])
        older = [page for page in pages if page.stop <= recent]
        enough = period.limit if period.is_paginated else 1
        if len(rows) >= enough or not older or (may_exist and not await may_exist()):
            return rows
        for page in reversed(older):
            try:
                rows = await self.rows_in(search, period, [page]) + rows
            except ReadError as error:
                if error.code not in ("pruned", "noEvents"):
                    raise
                break
            if len(rows) >= enough:
                break
        return period.cut(rows)

    async def rows_in(self, search: Search[T], period: Period, pages: Sequence[range]) -> list[T]:
        """The period's rows in these pages, which ascend."""
        rows: list[T] = []
        for page in reversed(pages) if period.since is None else pages:
            found = [row for row in await self._read(search, page) if period.holds(row.time)]
            rows = found + rows if period.since is None else rows + found
            if len(rows) >= period.limit:
                break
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
        key, search = (self.client.chain_id, order.id), Search(["trade"], read, None)
        trades = {trade.id: trade for trade in self.findings.order_trades.get(key, ()) if trade.time <= order.time}
        if is_complete():
            return list(trades.values())
        first = (await self.history(self.client.height_at, order.placed)).found or order.height
        # Most orders trade in the block of their last change, so that block is read alone at first.
        pages = [*self.pages(range(first, order.height)), range(order.height, order.height + 1)]
        for count, page in enumerate(reversed(pages if first <= order.height else [])):
            if count == pages_max:
                return None
            trades |= {trade.id: trade for trade in await self._read(search, page)}
            if is_complete():
                break
        found = self.findings.order_trades[key] = sorted(trades.values(), key=lambda trade: int(trade.id))
        if len(self.findings.order_trades) > _REMEMBERED_ORDERS_MAX:
            self.findings.order_trades.popitem(last=False)
        return list(found)

    def pages(self, heights: range) -> list[range]:
        """They begin at multiples of their size, so that different calls meet the same ones."""
        size = self.page_blocks
        starts: Iterable[int] = range(heights.start // size * size, heights.stop, size) if heights else ()
        return [range(max(start, heights.start), min(start + size, heights.stop)) for start in starts]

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

    async def _read(self, search: Search[T], heights: range) -> list[T]:
        key = (self.client.chain_id, self.account, search.subject, heights)
        if key in self.findings.empty_pages:
            return []
        events: list[LedgerEvent] = []
        start: int | None = heights.start
        head = 0
        while start is not None:
            page = await self.history(
                self.client.events, from_=start, to=heights[-1], account=self.account, types=search.types
            )
            events += page.events
            start, head = page.next, page.head
        with malformed_as(ReadError, "the page of events"):
            rows = search.read(events)
        if not rows and search.subject is not None and len(heights) == self.page_blocks and head >= heights[-1]:
            self.findings.empty_pages.add(key)
        return rows
