"""The exchange class for asyncio, with the `watch` methods. It stands for both `ccxt.async_support` and `ccxt.pro`."""

import asyncio
from contextlib import AbstractAsyncContextManager
from typing import Any, cast

from ccxt.async_support import Exchange  # type: ignore[import-untyped]
from ccxt.async_support.base.ws.cache import ArrayCacheBySymbolById  # type: ignore[import-untyped]

from .._calls import Asynchronous
from .._client import AsyncClient
from .._trader import AsyncTrader
from ._account_feed import AccountFeed, Updates
from ._arguments import count, known, timestamp
from ._book_feeds import BookFeeds
from ._connection import Connection
from ._description import PAGE_ROWS, description
from ._errors import as_ccxt_errors
from ._library import Params, Structure, ccxt
from ._market_data import MarketData
from ._orders import Orders
from ._symbols import name_of, symbol_of

__all__ = ["AsyncNovation"]

# A trading listener refuses a client's third read of history at once, and then has it wait for a second.
_HISTORY_READS_MAX: int = 2


class AsyncNovation(MarketData, Orders, Asynchronous, Exchange):  # type: ignore[misc]
    """ccxt's unified methods on an `AsyncClient`. It takes the settings of `Novation`, and needs `await close()`."""

    def __init__(self, config: Params = None) -> None:
        self._prepare(Connection(self, AsyncClient, AsyncTrader))
        self._history_turns: asyncio.Semaphore = asyncio.Semaphore(_HISTORY_READS_MAX)
        self._book_feeds: BookFeeds | None = None
        self._account_feed: AccountFeed | None = None
        super().__init__(config or {})

    def describe(self) -> Structure:
        described: Structure = self.deep_extend(super().describe(), description(can_watch=True))
        return described

    async def close(self, clean_instance_data: bool = False) -> None:
        """Orders stay open. Waiting and later calls raise `ExchangeClosedByUser`, until `open` is called."""
        self.closed_by_user: bool = True
        books, account = self._book_feeds, self._account_feed
        self._book_feeds = self._account_feed = None
        if books:
            await books.close()
        if account:
            await account.close()
        await self._connection.close()
        await super().close(clean_instance_data)

    async def watch_order_book(self, symbol: str, limit: int | None = None, params: Params = None) -> Structure:
        """A copy of the book: at first as it is, and then whenever it has changed since the last call."""
        known(params)
        depth = None if limit is None else count(limit, 0)
        with as_ccxt_errors(missing=ccxt.BadSymbol):
            market = await self._market(symbol)
            if market["symbol"] not in self.orderbooks:
                # A stream would wait for ever for a contract that was removed after the markets were loaded.
                await self._contract(symbol)
            self._book_feeds = self._book_feeds or BookFeeds(self._client)
            book = self._structures.book(await self._book_feeds.next_book(market["id"]), depth)
        self.orderbooks[market["symbol"]] = book
        return book

    async def un_watch_order_book(self, symbol: str, params: Params = None) -> bool:
        known(params)
        name = name_of(symbol)
        if self._book_feeds:
            self._book_feeds.remove(name)
        self.orderbooks.pop(symbol_of(name), None)
        return True

    async def watch_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """The orders that have changed since the last call with this symbol, each in its latest state."""
        known(params)
        feed = self._started_account_feed(since)
        return await self._watch(feed, feed.orders, self.orders, symbol, since, limit)

    async def watch_my_trades(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """The fills since the last call with this symbol. Each comes once, also when nodes fail."""
        known(params)
        feed = self._started_account_feed(since)
        return await self._watch(feed, feed.trades, self.myTrades, symbol, since, limit)

    @property
    def _client(self) -> AsyncClient:
        return cast(AsyncClient, self._connection.client)

    def _history_turn(self) -> AbstractAsyncContextManager[object]:
        return self._history_turns

    async def _before_placing(self) -> None:
        """A program that starts to watch and then places an order must see that order."""
        if self._account_feed:
            await self._account_feed.started()

    def _started_account_feed(self, since: int | None) -> AccountFeed:
        if self._account_feed is None:
            orders = self.orders = ArrayCacheBySymbolById(self.options.get("ordersLimit", PAGE_ROWS))
            trades = self.myTrades = ArrayCacheBySymbolById(self.options.get("tradesLimit", PAGE_ROWS))
            with as_ccxt_errors():
                self._account_feed = AccountFeed(
                    self._client,
                    self._connection.account,
                    timestamp(since, "since"),
                    self._structures,
                    on_order=lambda order: orders.append(dict(order)),
                    on_trade=lambda trade: trades.append(dict(trade)),
                )
        return self._account_feed

    async def _watch(
        self, feed: AccountFeed, updates: Updates, cache: Any, symbol: str | None, since: int | None, limit: int | None
    ) -> list[Structure]:
        since, limit = timestamp(since, "since"), None if limit is None else count(limit, 0)
        symbol = None if symbol is None else symbol_of(name_of(symbol))
        # The stream is already running, and does not wait while the markets load.
        updates.subscribe(symbol, since)
        with as_ccxt_errors(missing=ccxt.AccountNotEnabled):
            await self._optional_name(symbol)
            if since is not None:
                await feed.require(since)
            batch = await updates.next_batch(symbol, since, limit if self.newUpdates else None)
        if self.newUpdates:
            return batch
        cached: list[Structure] = self.filter_by_symbol_since_limit(list(cache), symbol, since, limit, True)
        return cached
