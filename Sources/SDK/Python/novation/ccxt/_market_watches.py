"""The `watch` methods that need no account."""

import time
from collections.abc import Set
from dataclasses import replace
from decimal import Decimal
from typing import Any

from ccxt.async_support.base.ws.cache import ArrayCache, ArrayCacheByTimestamp  # type: ignore[import-untyped]

from .._calls import finished
from .._instrument import Instrument
from ..models import Ticker
from ._arguments import count, timestamp
from ._book_feeds import BookFeeds
from ._description import PAGE_ROWS
from ._library import Params, Structure, ccxt
from ._market_data import MarketData
from ._parameters import is_selected, market_type, read_params
from ._snapshots import POLL_SECONDS, Subject
from ._symbols import name_of, names_of, symbol_of
from ._trade_feed import TradeFeed
from ._watching import Streams, Watching

# By contract: its volume and the minute when the figures of its last day were read, and those figures.
_Days = dict[str, tuple[tuple[Decimal | None, float], Ticker | None]]
# The sizes of bid and ask take a request for each contract in each second, so a watch of more has none.
_SIZED_TICKERS_MAX: int = 8


class MarketWatches(Watching, MarketData):
    async def watch_order_book(self, symbol: str, limit: int | None = None, params: Params = None) -> Structure:
        """A copy of the book: at first as it is, and then whenever it has changed since the last call."""
        read_params(params)
        depth = None if limit is None else count(limit, 0)

        async def call(streams: Streams) -> Structure:
            streams.books = streams.books or BookFeeds(self._client)
            market = await self._market(symbol)
            if market["symbol"] not in self.orderbooks:
                # A stream would wait for ever for a contract that was removed after the markets were loaded.
                await self._contract(symbol)
            book = self._structures.book(await streams.books.next_book(market["id"]), depth)
            self.orderbooks[market["symbol"]] = book
            return book

        return await self._watch(call, ccxt.BadSymbol)

    async def un_watch_order_book(self, symbol: str, params: Params = None) -> bool:
        read_params(params)
        name = name_of(symbol)
        if self._streams and self._streams.books:
            self._streams.books.remove(name)
        self.orderbooks.pop(symbol_of(name), None)
        return True

    async def watch_ticker(self, symbol: str, params: Params = None) -> Structure:
        """At first as it is, and then whenever it has changed: at once after a trade, and otherwise within a second."""
        read_params(params)
        return (await self.watch_tickers([symbol]))[symbol_of(name_of(symbol))]

    async def un_watch_ticker(self, symbol: str, params: Params = None) -> bool:
        return await self.un_watch_tickers([symbol], params)

    async def watch_tickers(self, symbols: list[str] | None = None, params: Params = None) -> dict[str, Structure]:
        """All of these tickers, whenever one of them has changed."""
        wanted, names = market_type(read_params(params)), names_of(symbols)

        async def read(before: tuple[object, _Days] | None) -> tuple[object, dict[str, Structure] | None]:
            days = before[1] if before else {}
            contracts = [row for row in await self._watched_contracts(names) if is_selected(row.name, wanted)]
            tickers: dict[str, Structure] = {}
            for row in contracts:
                day = await (self._day(row) if len(contracts) <= _SIZED_TICKERS_MAX else self._kept_day(row, days))
                tickers[symbol_of(row.name)] = self._structures.ticker(row, day)
            self.tickers.update(tickers)
            figures = [{**ticker, "timestamp": None, "datetime": None, "info": None} for ticker in tickers.values()]
            return (figures, days), None if before and before[0] == figures else tickers

        async def call(streams: Streams) -> dict[str, Structure]:
            subject = Subject("tickers", names, wanted)
            return await self._trade_feed(streams).snapshots.next_change(subject, read, POLL_SECONDS)

        return await self._watch(call, ccxt.BadSymbol)

    async def un_watch_tickers(self, symbols: list[str] | None = None, params: Params = None) -> bool:
        """Ends every watch that includes one of the symbols."""
        read_params(params)
        names = names_of(symbols)
        if self._streams and self._streams.trades:
            self._streams.trades.snapshots.remove("tickers", names)
        for symbol in map(symbol_of, names) if names else list(self.tickers):
            self.tickers.pop(symbol, None)
        return await self._release_trade_feed()

    async def watch_trades(
        self, symbol: str, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """The trades since the last call with this symbol. The first call starts now, or at its `since`."""
        read_params(params)
        since, limit = timestamp(since, "since"), None if limit is None else count(limit, 0)
        name = name_of(symbol)
        unified = symbol_of(name)

        async def call(streams: Streams) -> list[Structure]:
            feed = self._trade_feed(streams)
            # The trades wait in the queue while the markets load.
            feed.subscribe(name, catches_up=since is not None)
            try:
                await self._market(symbol)
            except ccxt.BadSymbol:
                feed.unsubscribe(name)
                raise
            if feed.is_behind(name):
                await feed.positioned()
                feed.catch_up(name, await finished(self.fetch_trades(symbol, since, None, {"paginate": True})))
            return await feed.trades.next_batch(unified, since, limit if self.newUpdates else None)

        batch = await self._watch(call, ccxt.BadSymbol)
        if self.newUpdates:
            return batch
        rows = [trade for trade in self.trades.get(unified, ()) if trade["timestamp"] >= (since or 0)]
        return rows[-limit:] if limit else rows

    async def un_watch_trades(self, symbol: str, params: Params = None) -> bool:
        read_params(params)
        name = name_of(symbol)
        if self._streams and self._streams.trades:
            self._streams.trades.unsubscribe(name)
        self.trades.pop(symbol_of(name), None)
        return await self._release_trade_feed()

    async def watch_ohlcv(
        self,
        symbol: str,
        timeframe: str = "1m",
        since: int | None = None,
        limit: int | None = None,
        params: Params = None,
    ) -> list[list[Any]]:
        """The candles that have changed since the last call.

        The first call gives the latest one, or those that `since` and `limit` select. It waits if there is none.
        """
        if "price" in read_params(params, "price"):
            raise ccxt.NotSupported("novation watches only the candles of trades: poll fetchIndexOHLCV() instead")
        since, limit = timestamp(since, "since"), None if limit is None else count(limit, 0)
        name = name_of(symbol)

        async def call(streams: Streams) -> list[list[Any]]:
            feed = self._trade_feed(streams)

            async def read(last: list[Any] | None) -> tuple[object, list[list[Any]] | None]:
                await self._market(symbol)
                await feed.positioned()
                start = max(last[0], since or 0) if last else since
                newest = (limit or 1) if start is None else None
                candles = await finished(self.fetch_ohlcv(symbol, timeframe, start, newest, {"paginate": True}))
                changed = [candle for candle in candles if candle != last]
                return (list(changed[-1]), changed) if changed else (last, None)

            return await feed.snapshots.next_change(Subject("candles", frozenset([name]), timeframe), read, None)

        changed = await self._watch(call, ccxt.BadSymbol)
        caches = self.ohlcvs.setdefault(symbol_of(name), {})
        if timeframe not in caches:
            caches[timeframe] = ArrayCacheByTimestamp(self.options.get("OHLCVLimit", PAGE_ROWS))
        for candle in changed:
            caches[timeframe].append(list(candle))
        candles = changed if self.newUpdates else [list(row) for row in caches[timeframe] if row[0] >= (since or 0)]
        return candles[-limit:] if limit else candles

    async def un_watch_ohlcv(self, symbol: str, timeframe: str = "1m", params: Params = None) -> bool:
        read_params(params)
        name = name_of(symbol)
        if self._streams and self._streams.trades:
            self._streams.trades.snapshots.remove("candles", {name}, timeframe)
        self.ohlcvs.get(symbol_of(name), {}).pop(timeframe, None)
        return await self._release_trade_feed()

    def _trade_feed(self, streams: Streams) -> TradeFeed:
        streams.trades = streams.trades or TradeFeed(self._client, self._structures, self._cache_trade)
        return streams.trades

    async def _release_trade_feed(self) -> bool:
        """Closes the stream of trades if nothing needs it any more. True is what `un_watch` methods return."""
        if self._streams and (feed := self._streams.trades) and feed.is_idle:
            self._streams.trades = None
            await feed.close()
        return True

    def _cache_trade(self, trade: Structure) -> None:
        if trade["symbol"] not in self.trades:
            self.trades[trade["symbol"]] = ArrayCache(self.options.get("tradesLimit", PAGE_ROWS))
        self.trades[trade["symbol"]].append(dict(trade))

    async def _watched_contracts(self, names: Set[str] | None) -> list[Instrument]:
        for name in names or ():
            await self._market(name)
        return [await self._contract(*names)] if names and len(names) == 1 else await self._contracts(names)

    async def _kept_day(self, contract: Instrument, days: _Days) -> Ticker | None:
        """The figures of the last day change only with a trade, or when another minute leaves that day.

        The book changes in between, so the result has the contract's own bid and ask, without their sizes.
        """
        if not contract.volume:
            return None
        version = contract.volume, time.time() // 60
        if contract.name not in days or days[contract.name][0] != version:
            days[contract.name] = version, await self._day(contract)
        day = days[contract.name][1]
        return day and replace(
            day, best_bid=contract.best_bid, best_ask=contract.best_ask, best_bid_quantity=None, best_ask_quantity=None
        )
