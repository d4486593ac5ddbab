"""The market's trades, for `watch_trades`, and as the signal to read tickers and candles again.

One stream carries all contracts. It never has to open again for another symbol, so no watched symbol has a gap.
"""

import asyncio
from collections import deque
from collections.abc import Callable

from .._client import AsyncClient
from .._stream import AsyncStream
from ..models import ComboTradeEvent, NegotiatedTradeEvent, Trade
from ._feed import Feed
from ._library import Structure
from ._snapshots import Snapshots
from ._structures import Structures
from ._symbols import symbol_of
from ._updates import Updates

# These bridge the time for which a first call reads the trades since its `since`.
_LATEST_MAX: int = 10_000


class TradeFeed:
    """It starts at once, with the next block. `on_trade` sees each trade of a watched contract."""

    def __init__(self, client: AsyncClient, structures: Structures, on_trade: Callable[[Structure], None]) -> None:
        self._feed: Feed = Feed(self._follow)
        self.trades: Updates = Updates(self._feed, on_trade)
        self.snapshots: Snapshots = Snapshots(self._feed)
        self._client: AsyncClient = client
        self._structures: Structures = structures
        # For each watched contract, the number of its last trade that was passed on. None until it has caught up.
        self._watched: dict[str, int | None] = {}
        self._latest: deque[Trade] = deque(maxlen=_LATEST_MAX)
        # It outlives a failure, and then resumes where it was.
        self._stream: AsyncStream | None = None
        self._has_tried: asyncio.Event = asyncio.Event()
        self._feed.start()

    @property
    def is_idle(self) -> bool:
        return not self._watched and self.snapshots.is_idle

    async def started(self) -> None:
        """Waits for the first attempt to fix the starting block."""
        await self._has_tried.wait()

    async def positioned(self) -> None:
        """Waits until the starting block is fixed. Whatever a later read lacks is then in the stream."""
        await self._feed.until(lambda: self._stream is not None)

    def subscribe(self, name: str, *, catches_up: bool) -> None:
        """From now on, or else from the trades on that `catch_up` is given. It does nothing for a watched contract."""
        if name not in self._watched or self.is_behind(name):
            self._watched[name] = None if catches_up else -1
            self.trades.subscribe(symbol_of(name), None)

    def is_behind(self, name: str) -> bool:
        return name in self._watched and self._watched[name] is None

    def catch_up(self, name: str, earlier: list[Structure]) -> None:
        """The `earlier` trades must have been read after the feed was `positioned`."""
        if self.is_behind(name):
            self._watched[name] = int(earlier[-1]["id"]) if earlier else -1
            for row in earlier:
                self.trades.add(row)
            for trade in self._latest:
                if trade.instrument == name:
                    self._pass_on(trade)

    def unsubscribe(self, name: str) -> None:
        self._watched.pop(name, None)
        self.trades.unsubscribe(symbol_of(name))

    async def close(self) -> None:
        self._has_tried.set()
        await self._feed.close()
        if self._stream:
            await self._stream.close()

    async def _follow(self) -> None:
        if self._stream is None:
            try:
                self._stream = self._client.stream("trades", after=(await self._client.status()).height)
            finally:
                self._has_tried.set()
            self._feed.notify()
        async for event in self._stream:
            for trade in _trades_in(event.value):
                self._latest.append(trade)
                self.snapshots.note(trade.instrument)
                self._pass_on(trade)
            self._feed.notify()

    def _pass_on(self, trade: Trade) -> None:
        last = self._watched.get(trade.instrument)
        if last is not None and trade.sequence > last:
            self._watched[trade.instrument] = trade.sequence
            self.trades.add(self._structures.public_trade(trade))


def _trades_in(event: object) -> list[Trade]:
    """As in a contract's history, the legs of combo trades and negotiated trades count too."""
    match event:
        case Trade():
            return [event]
        case ComboTradeEvent():
            return event.legs
        case NegotiatedTradeEvent():
            return [trade for part in event.parts for trade in part.trades]
    return []
