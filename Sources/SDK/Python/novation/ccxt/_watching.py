"""What all `watch` methods build on: an exchange's streams, and their end when its settings change."""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import TypeVar, cast

from .._client import AsyncClient
from ._account_feed import AccountFeed
from ._account_signals import AccountSignals
from ._book_feeds import BookFeeds
from ._errors import as_ccxt_errors
from ._library import ccxt
from ._shared import Shared
from ._trade_feed import TradeFeed

T = TypeVar("T")


@dataclass
class Streams:
    """Those of one network and one account. Each starts with the first call that needs it."""

    network: object
    # None until a stream of the account has started.
    account: str | None = None
    books: BookFeeds | None = None
    trades: TradeFeed | None = None
    updates: AccountFeed | None = None
    signals: AccountSignals | None = None

    async def close(self) -> None:
        for feed in (self.books, self.trades, self.updates, self.signals):
            if feed:
                await feed.close()


class Watching(Shared):
    def _prepare_streams(self) -> None:
        self._streams: Streams | None = None
        self._closing: set[asyncio.Task[None]] = set()

    @property
    def _client(self) -> AsyncClient:
        return cast(AsyncClient, self._connection.client)

    async def _watch(self, call: Callable[[Streams], Awaitable[T]], missing: type[Exception]) -> T:
        """Runs one `watch` call. If the settings change while it waits, it goes on with the new ones."""
        while True:
            self._end_foreign_streams()
            streams = self._streams = self._streams or Streams(self._connection.network)
            try:
                with as_ccxt_errors(missing=missing):
                    answer = await call(streams)
            except ccxt.ExchangeClosedByUser:
                if self.closed_by_user:
                    raise
            else:
                if not self._are_foreign(streams):
                    return answer

    def _are_foreign(self, streams: Streams) -> bool:
        """Whether the settings now name other nodes or another account."""
        is_foreign = streams.network != self._connection.network
        with suppress(ccxt.AuthenticationError):
            is_foreign = is_foreign or (streams.account is not None and streams.account != self._connection.account)
        return is_foreign

    def _end_foreign_streams(self) -> None:
        if self._streams and self._are_foreign(self._streams):
            self._end_streams()
            for cache in (self.orderbooks, self.tickers, self.trades, self.ohlcvs):
                cache.clear()

    def _end_streams(self) -> None:
        """It does not wait, so that a call can start the next streams before any other task runs."""
        if self._streams:
            task = asyncio.create_task(self._streams.close())
            self._closing.add(task)
            task.add_done_callback(self._closing.discard)
        self._streams = None

    async def _close_streams(self) -> None:
        self._end_streams()
        if self._closing:
            await asyncio.wait(self._closing)
