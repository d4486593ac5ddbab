"""The `watch` methods of an account."""

from ccxt.async_support.base.ws.cache import ArrayCacheBySymbolById  # type: ignore[import-untyped]

from .._calls import finished
from ._account_data import AccountData
from ._account_feed import AccountFeed
from ._account_signals import AccountSignals
from ._arguments import count, timestamp
from ._description import CURRENCY, PAGE_ROWS
from ._library import Params, Structure, ccxt
from ._parameters import market_type, read_params
from ._snapshots import POLL_SECONDS, Snapshots, Subject
from ._symbols import name_of, names_of, symbol_of
from ._updates import changed_at
from ._watching import Streams, Watching

# Open positions by symbol and side.
_Positions = dict[tuple[str, str], Structure]
_POSITION_FIGURES: tuple[str, ...] = ("contracts", "entryPrice", "markPrice")


class AccountWatches(Watching, AccountData):
    async def watch_orders(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """The orders that have changed since the last call with this symbol, each in its latest state."""
        read_params(params)
        return await self._next_updates(symbol, since, limit, wants_orders=True)

    async def watch_my_trades(
        self, symbol: str | None = None, since: int | None = None, limit: int | None = None, params: Params = None
    ) -> list[Structure]:
        """The fills since the last call with this symbol. Each comes once, also when nodes fail."""
        read_params(params)
        return await self._next_updates(symbol, since, limit, wants_orders=False)

    async def watch_balance(self, params: Params = None) -> Structure:
        """At first as it is, and then whenever it has changed. With a position, that is whenever a mark moves."""
        read_params(params)

        async def read(before: Structure | None) -> tuple[Structure, Structure | None]:
            balance = self.balance = await finished(self.fetch_balance())
            return dict(balance[CURRENCY]), None if balance[CURRENCY] == before else balance

        async def call(streams: Streams) -> Structure:
            return await self._snapshots(streams).next_change(Subject("balances", None), read, POLL_SECONDS)

        return await self._watch(call, ccxt.AccountNotEnabled)

    async def watch_positions(
        self,
        symbols: list[str] | None = None,
        since: int | None = None,
        limit: int | None = None,
        params: Params = None,
    ) -> list[Structure]:
        """At first all positions, and then those whose size or mark has changed. One that has ended has 0 `contracts`.

        A position has no time of its own, so `since` selects nothing. Nor does `limit`, which could hide such an end.
        """
        wanted, names = market_type(read_params(params)), names_of(symbols)

        async def read(before: _Positions | None) -> tuple[_Positions, list[Structure] | None]:
            rows = self.positions = await finished(self.fetch_positions(list(names or ()), {"type": wanted}))
            held = {(row["symbol"], row["side"]): dict(row) for row in rows}
            if before is None:
                return held, rows
            ended = [self._structures.closed_position(row) for key, row in before.items() if key not in held]
            changed = [row for row in rows if _figures(row) != _figures(before.get((row["symbol"], row["side"])))]
            if not ended and not changed:
                return held, None
            return held, ended + (changed if self.newUpdates else rows)

        async def call(streams: Streams) -> list[Structure]:
            return await self._snapshots(streams).next_change(Subject("positions", names, wanted), read, POLL_SECONDS)

        return await self._watch(call, ccxt.AccountNotEnabled)

    async def un_watch_positions(self, symbols: list[str] | None = None, params: Params = None) -> bool:
        """Ends every watch that includes one of the symbols."""
        read_params(params)
        if (streams := self._streams) and (signals := streams.signals):
            signals.snapshots.remove("positions", names_of(symbols))
            if signals.is_idle:
                streams.signals = None
                await signals.close()
        return True

    def _snapshots(self, streams: Streams) -> Snapshots:
        if streams.signals is None:
            streams.account = self._connection.account
            streams.signals = AccountSignals(self._client, streams.account)
        return streams.signals.snapshots

    def _account_feed(self, streams: Streams, since: int | None) -> AccountFeed:
        if streams.updates is None:
            streams.account = self._connection.account
            orders = self.orders = ArrayCacheBySymbolById(self.options.get("ordersLimit", PAGE_ROWS))
            trades = self.myTrades = ArrayCacheBySymbolById(self.options.get("tradesLimit", PAGE_ROWS))
            streams.updates = AccountFeed(
                self._client,
                streams.account,
                since,
                self._structures,
                on_order=lambda order: orders.append(dict(order)),
                on_trade=lambda trade: trades.append(dict(trade)),
            )
        return streams.updates

    async def _next_updates(
        self, symbol: str | None, since: int | None, limit: int | None, *, wants_orders: bool
    ) -> list[Structure]:
        since, limit = timestamp(since, "since"), None if limit is None else count(limit, 0)
        symbol = None if symbol is None else symbol_of(name_of(symbol))

        async def call(streams: Streams) -> list[Structure]:
            feed = self._account_feed(streams, since)
            updates = feed.orders if wants_orders else feed.trades
            # The stream is already running, and does not wait while the markets load.
            updates.subscribe(symbol, since)
            await self._optional_name(symbol)
            if since is not None:
                await feed.require(since)
            return await updates.next_batch(symbol, since, limit if self.newUpdates else None)

        batch = await self._watch(call, ccxt.AccountNotEnabled)
        if self.newUpdates:
            return batch
        cache = self.orders if wants_orders else self.myTrades
        rows = [row for row in cache if symbol in (None, row["symbol"]) and changed_at(row) >= (since or 0)]
        return rows[-limit:] if limit else rows


def _figures(position: Structure | None) -> list[object] | None:
    return None if position is None else [position[key] for key in _POSITION_FIGURES]
