"""An account's stream for `watch_orders` and `watch_my_trades`.

The client's stream misses and repeats nothing when it changes nodes. To keep that promise up to the caller, updates
wait in a queue until a call returns them, so none is lost between two calls or by a cancelled one.
"""

import asyncio
import time
from collections.abc import Callable

from .._client import AsyncClient
from .._errors import NovationError, advise
from .._stream import AsyncStream
from ..models import AccountFill, AccountOrder
from ._feed import Feed
from ._library import Structure, ccxt
from ._own_trades import OwnTrades
from ._paging import milliseconds, moment_of
from ._structures import Structures
from ._updates import Updates


class AccountFeed:
    """It starts at once, with the next block or with the first at or after `since`."""

    def __init__(
        self,
        client: AsyncClient,
        account: str,
        since: int | None,
        structures: Structures,
        on_order: Callable[[Structure], None],
        on_trade: Callable[[Structure], None],
    ) -> None:
        self._feed: Feed = Feed(self._follow)
        self.orders: Updates = Updates(self._feed, on_order)
        self.trades: Updates = Updates(self._feed, on_trade)
        self._client: AsyncClient = client
        self._account: str = account
        self._since: int | None = since
        # The height before the stream's first block, and a time from which the stream is known to have everything.
        self._start_height: int | None = None
        self._complete_from: int | None = since
        self._structures: Structures = structures
        self._own_trades: OwnTrades = OwnTrades()
        # It outlives a failure, and then resumes where it was.
        self._stream: AsyncStream | None = None
        self._has_tried: asyncio.Event = asyncio.Event()
        self._feed.start()

    async def started(self) -> None:
        """Waits for the first attempt to fix the starting block. Whatever executes afterwards is in the stream."""
        await self._has_tried.wait()

    async def require(self, since: int) -> None:
        """Raises if the stream has started too late for a call that wants everything from `since` on."""
        if self._complete_from is not None and since >= self._complete_from:
            return
        await self._feed.until(lambda: self._start_height is not None)
        first = (await self._client.height_at(moment_of(since))).found
        if first is not None and first <= (self._start_height or 0):
            raise ccxt.BadRequest(
                f"novation an earlier watch call has started the account's stream after {since}: give that call this "
                "`since` too, or fetch what came before and watch without it"
            )
        self._complete_from = since

    async def close(self) -> None:
        self._has_tried.set()
        await self._feed.close()
        if self._stream:
            await self._stream.close()

    async def _follow(self) -> None:
        if self._stream is None:
            now = time.time_ns() // 10**6
            try:
                height = await self._start()
                self._stream = self._client.stream("account", account=self._account, after=height)
            except NovationError:
                # Resting orders can be filled while this program reaches no node.
                self._since = now if self._since is None else self._since
                raise
            finally:
                self._has_tried.set()
            self._start_height = height
            self._feed.notify()
        async for event in self._stream:
            if isinstance(value := event.value, AccountOrder):
                self.orders.add(self._structures.order(value))
            elif isinstance(value, AccountFill):
                self.trades.add(self._structures.own_trade(self._own_trades.of_fill(value)))
            self._feed.notify()

    async def _start(self) -> int:
        """The height before the first block. Reading the history also makes the node build the stream's index."""
        history = await self._client.orders(self._account, limit=1)
        if self._since is None:
            return history.height
        if not history.coverage.complete and self._since < milliseconds(history.coverage.from_time):
            advise(f"novation the node's history begins at {history.coverage.from_time}, and so does the stream")
        first = (await self._client.height_at(moment_of(self._since))).found
        return history.height if first is None else max(first, history.coverage.from_height, 1) - 1
