"""The ccxt class's watches of public trades, candles, tickers, the balance and positions."""

import asyncio
from contextlib import suppress
from functools import partial
from typing import Any

import ccxt  # type: ignore[import-untyped]
from ccxt_support import Watchers, ids, patiently, pick
from faulty_proxy import FaultyProxy
from local_network import PATIENCE, Devnet, execute, until
from novation import Negotiate, Place, Transfer
from novation.ccxt._symbols import name_of


class CcxtWatchStateTests(Watchers):
    expiry = "260422"

    async def test_each_public_trade_comes_once_from_since_on_whatever_its_kind(self) -> None:
        (symbol, price), (other, other_price) = self.contract("-4200-C"), self.contract("-4550-C")
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        proxy.stream_bytes = 2000
        exchange = self.exchange(node=proxy.url)
        self.offer(symbol, 0.1, price)
        self.take(symbol, 0.01)
        self.take(symbol, 0.02)
        since = self.taker.fetch_trades(symbol)[1]["timestamp"]
        trades = await self.collect(exchange.watch_trades, symbol, 1, since=since)
        self.take(symbol, 0.09)
        maker, taker = self.accounts.values()
        combo = maker.combo({name_of(symbol): 1, name_of(other): -1})
        execute(maker, Place(combo, "sell", 1, price - other_price))
        execute(taker, Place(combo, "buy", 1, price - other_price))
        execute(taker, Negotiate([maker.firm_quote(taker.account, name_of(symbol), "sell", 1, price, lifetime=120)]))
        trades += await self.collect(exchange.watch_trades, symbol, 3, since=since, limit=2)
        recorded = self.taker.fetch_trades(symbol, since)
        self.assertEqual([{**trade, "info": None} for trade in trades], [{**row, "info": None} for row in recorded])
        self.assertEqual(ids(exchange.trades[symbol]), ids(recorded))

    async def test_a_trade_just_after_the_first_watch_is_seen_and_changes_the_candle(self) -> None:
        symbol, price = self.contract("-2450-P")
        self.offer(symbol, 1, price + 1)
        exchange = self.exchange("maker2")
        trades, candles = (
            asyncio.create_task(watch(symbol)) for watch in (exchange.watch_trades, exchange.watch_ohlcv)
        )
        await asyncio.sleep(0)
        async with asyncio.timeout(PATIENCE):
            order = None
            while not order:
                # A busy machine can make the prices stale.
                with suppress(ccxt.OperationRejected):
                    order = await exchange.create_order(symbol, "market", "buy", 0.25)
            self.assertEqual(ids(await trades), ids(order["trades"]))
            self.assertEqual([candle[4:] for candle in await candles], [[price + 1, 0.25]])
            self.take(symbol, 0.5)
            self.assertEqual((await exchange.watch_ohlcv(symbol))[-1], self.taker.fetch_ohlcv(symbol)[-1])
        self.assertEqual(list(exchange.ohlcvs[symbol]["1m"]), self.taker.fetch_ohlcv(symbol))
        self.assertEqual(await exchange.watch_ohlcv(symbol, "1d", 0), self.taker.fetch_ohlcv(symbol, "1d"))

    async def test_a_ticker_follows_the_book_and_the_trades(self) -> None:
        symbol, price = self.contract("-2800-P")
        exchange = self.exchange()
        watch = partial(exchange.watch_ticker, symbol)
        self.assertEqual(pick(await watch(), "ask last"), (None, None))
        self.offer(symbol, 1, price)
        await self.first(watch, lambda ticker: ticker["ask"] == price)
        self.take(symbol, 1)
        await self.first(watch, lambda ticker: pick(ticker, "ask last baseVolume") == (None, price, 1))
        both = [symbol, "BTC/USD:USD-260422"]
        for _ in range(2):
            self.assertEqual(set(await exchange.watch_tickers(both)), set(both))
        for method in (exchange.watch_ticker, exchange.watch_trades, exchange.watch_ohlcv):
            with self.assertRaises(ccxt.BadSymbol):
                await method("ETH/USD:USD-260422-1-C")

    async def test_the_balance_and_the_positions_follow_the_account(self) -> None:
        symbol, price = self.contract("-3000-P")
        owner = self.net.trader("maker2", self.client)
        account = self.net.new_account("maker2", self.client, 1000).account
        exchange = self.exchange("maker2", walletAddress=account)
        self.assertEqual((await exchange.watch_balance())["USD"]["total"], 1000)
        self.assertEqual(await exchange.watch_positions(), [])
        execute(owner, Transfer(account, 9000))
        self.assertEqual((await asyncio.wait_for(exchange.watch_balance(), PATIENCE))["USD"]["total"], 10_000)

        async def after(side: str, amount: float) -> list[tuple[Any, ...]]:
            patiently(self.maker.create_order, symbol, "limit", "sell" if side == "buy" else "buy", amount, price)
            await asyncio.to_thread(patiently, trader.create_order, symbol, "limit", side, amount, price)
            positions = await asyncio.wait_for(exchange.watch_positions(), PATIENCE)
            return [pick(position, "side contracts") for position in positions]

        trader = type(self.taker.unchecked)(self.settings("maker2", walletAddress=account))
        self.addCleanup(trader.close)
        self.assertEqual(await after("buy", 1), [("long", 1)])
        self.assertEqual(await after("sell", 3), [("long", 0), ("short", 2)])
        self.assertEqual(await after("buy", 2), [("short", 0)])

    async def test_un_watch_ends_the_waiting_calls_and_their_streams(self) -> None:
        symbol, _ = self.contract("-5250-C")
        exchange = self.exchange()
        await exchange.load_markets()
        before = asyncio.all_tasks()

        async def for_ever(watch: Any, subject: Any) -> None:
            while True:
                await watch(subject)

        subjects = {"trades": symbol, "ohlcv": symbol, "ticker": symbol, "positions": [symbol]}
        tasks = {
            name: asyncio.create_task(for_ever(getattr(exchange, f"watch_{name}"), subject))
            for name, subject in subjects.items()
        }
        await asyncio.sleep(0)
        for name, subject in subjects.items():
            self.assertFalse(tasks[name].done())
            await getattr(exchange, f"un_watch_{name}")(subject)
            with self.assertRaises(ccxt.UnsubscribeError):
                await asyncio.wait_for(tasks[name], PATIENCE)
        self.assertEqual(asyncio.all_tasks(), before)


class CcxtNodeRestartTests(Watchers):
    @classmethod
    def network(cls) -> Devnet:
        net = Devnet("--validators", "1")
        cls.addClassCleanup(net.stop)
        return net

    async def test_no_watch_misses_what_happens_while_it_has_not_noticed_its_node_s_restart(self) -> None:
        symbol, price = self.contract("-3500-C")
        exchange = self.exchange()
        watches = exchange.watch_my_trades, exchange.watch_trades, exchange.watch_orders
        start = exchange.milliseconds()
        self.offer(symbol, 2, price)
        self.take(symbol, 1)
        for watch in watches[:2]:
            await self.collect(watch, symbol, 1, since=start)
        # These calls block the event loop, so the streams reconnect only after the trade.
        self.net.command("devnet", "restart", "--dir", self.net.folder / "d", "--node", "0")
        taken = until(lambda: self.take(symbol, 1)["trades"], "a trade")
        for watch in watches[:2]:
            self.assertEqual(ids(await self.collect(watch, symbol, 1)), ids(taken))
        await self.first(partial(watches[2], symbol), lambda orders: orders[0]["status"] == "closed")
