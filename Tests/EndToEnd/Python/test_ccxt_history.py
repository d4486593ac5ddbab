"""What the ccxt classes say about the past: paging, an order's trades, fees, the ledger and expiries."""

from collections import Counter
from datetime import timedelta
from decimal import Decimal
from typing import Any
from unittest.mock import AsyncMock, patch

import ccxt  # type: ignore[import-untyped]
from ccxt_support import TwoTraders, Validated, Watchers, ids, pick
from faulty_proxy import FaultyProxy
from local_network import Devnet, execute, until
from novation import Instrument, InvalidInput, Negotiate, NotSent, Rejected, Withdraw
from novation.ccxt import Novation
from novation.ccxt._symbols import symbol_of

DAY = 86_400_000


class CcxtHistoryTests(TwoTraders):
    expiry = "260422"

    def test_candles_follow_a_quiet_period(self) -> None:
        symbol, price = self.contract("-3700-P")
        self.offer(symbol, 1, price)
        self.take(symbol, 1)
        since = self.taker.milliseconds() - DAY
        self.assertEqual([candle[4:] for candle in self.taker.fetch_ohlcv(symbol, "1m", since, 100)], [[price, 1]])
        self.assertEqual(len(self.taker.fetch_index_ohlcv(symbol, "1m", since, 1)), 1)
        self.assertEqual(self.taker.fetch_ohlcv(symbol, "1m", since, 100, {"until": since + 60_000}), [])

    def test_paginate_gives_more_than_a_page(self) -> None:
        symbol, price = self.contract("-3850-P")
        self.offer(symbol, 1, price)
        for _ in range(5):
            self.take(symbol, 0.1)
        pagings: list[Any] = [{}, {"paginate": True}, {"paginate": True, "paginationCalls": 2, "maxRetries": 1}]
        with patch("novation.ccxt._paging.PAGE_ROWS", 2):
            for fetch in (self.taker.fetch_trades, self.taker.fetch_my_trades, self.taker.fetch_orders):
                for since in (None, self.taker.milliseconds() - DAY):
                    self.assertEqual([len(fetch(symbol, since, None, paging)) for paging in pagings], [2, 5, 4])

    def test_own_trades_and_the_ledger_reach_back_across_a_quiet_day(self) -> None:
        symbol, price = self.contract("-4050-P")
        self.offer(symbol, 1, price)
        taken = self.take(symbol, 1)
        for _ in range(6):
            self.maker.cancel_all_orders_after(0)
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        pages: list[dict[str, Any]] = []
        proxy.edits["/v1/events"] = pages.append
        exchange = Validated(Novation(self.settings("maker2", proxy.url)))
        self.addCleanup(exchange.close)
        self.enterContext(patch("novation.ccxt._ledger_search._RECENT_DAYS", 0))
        self.enterContext(patch("novation.ccxt._event_pages._FIRST_WINDOW_BLOCKS", 2))
        traded = taken["info"]["height"]
        self.assertEqual(ids(exchange.fetch_my_trades(symbol)), ids(taken["trades"]))
        self.assertEqual(sum(page["from"] <= traded <= page["to"] for page in pages), 1)
        self.assertEqual(exchange.fetch_ledger()[-1]["referenceId"], taken["trades"][0]["id"])

        # A quiet account's search does not start the node's account history.
        never_held = "ETH/USD:USD-260422-5250-P"
        profits: list[dict[str, Any]] = []
        profit_path = f"/v1/accounts/{self.accounts['maker2'].account}/pnl"
        proxy.edits[profit_path] = profits.append
        self.assertEqual((exchange.fetch_my_trades(never_held), exchange.fetch_my_settlement_history()), ([], []))
        self.assertEqual(profits, [])

        def end_after_one_block(page: dict[str, Any]) -> None:
            if page["from"] < page["to"]:
                first = page["from"]
                page.update(events=[row for row in page["events"] if row["height"] == first], to=first, next=first + 1)
            pages.append(page)

        # The history knows that a busy account has never held this contract, so its old blocks are not read.
        pages.clear()
        proxy.edits["/v1/events"] = end_after_one_block
        self.assertEqual((exchange.fetch_my_trades(never_held), len(profits)), ([], 1))
        self.assertFalse(any(page["from"] <= traded <= page["to"] for page in pages))

        # A history that began after a position had closed does not list it, but the ledger may have its trades.
        proxy.edits[profit_path] = lambda page: page.update(
            positions=[], coverage={**page["coverage"], "complete": False}
        )
        self.assertEqual(ids(exchange.fetch_my_trades(symbol)), ids(taken["trades"]))

    def test_a_fetched_order_has_its_trades(self) -> None:
        symbol, price = self.contract("-4200-P")
        order = self.offer(symbol, 1, price)
        self.assertEqual(self.maker.fetch_order(order["id"])["trades"], [])
        trades = []
        for amount in (0.2, 0.3):
            taken = self.take(symbol, amount)
            trades += ids(taken["trades"])
            self.assertEqual(ids(self.taker.fetch_order(taken["id"])["trades"]), trades[-1:])
            self.assertEqual(ids(self.maker.fetch_order(order["id"])["trades"]), trades)
        self.maker.cancel_order(order["id"])
        restarted = Validated(Novation(self.settings()))
        self.addCleanup(restarted.close)
        with patch("novation.ccxt._account_data._ORDER_PAGES_MAX", 1):
            self.assertEqual(pick(restarted.fetch_order(order["id"]), "filled trades"), (0.5, []))
        self.assertEqual(restarted.fetch_order_trades(order["id"]), self.maker.fetch_my_trades(symbol))
        self.assertEqual(ids(restarted.fetch_order_trades(order["id"], symbol, None, 1)), trades[1:])

    def test_the_calculated_fee_is_the_charged_one(self) -> None:
        call, call_price = self.contract("-3000-C")
        # The premium of this put is so low that it caps the fee.
        put, _ = self.contract("-2100-P")
        for symbol, price in ((call, call_price), (put, 0.5)):
            self.offer(symbol, 2, price, allowFarPrice=True)
            charged = self.take(symbol, 2)["fee"]["cost"]
            for exchange, role, fee in (
                (self.taker, "taker", charged),
                (self.maker, "maker", self.maker.fetch_my_trades(symbol)[0]["fee"]["cost"]),
            ):
                exchange.fetch_ticker(symbol)
                calculated = exchange.calculate_fee(symbol, "limit", "buy", 2, price, role)
                # The index moves a little between the trade and its reading.
                self.assertAlmostEqual(calculated["cost"] / fee, 1, delta=0.05)
                self.assertAlmostEqual(calculated["rate"] * 2 * price, calculated["cost"])
        future = self.taker.calculate_fee("ETH/USD:USD-260422", "market", "buy", 2, 1000)
        self.assertAlmostEqual(future["cost"], 0.6, delta=0.02)
        self.assertEqual(pick(self.taker.fetch_trading_fee(call), "taker maker"), (0.0003, 0.0001))

    def test_the_time_the_status_and_the_lighter_tickers(self) -> None:
        symbol, price = self.contract("-4550-P")
        self.offer(symbol, 3, price)
        before = self.taker.fetch_order(self.take(symbol, 2)["id"])["timestamp"]
        self.assertTrue(before <= self.taker.fetch_time() < before + DAY)
        until(lambda: self.taker.fetch_status()["status"] == "ok", "fresh prices")
        self.assertEqual(pick(self.taker.fetch_bids_asks([symbol])[symbol], "ask baseVolume"), (price, None))
        self.assertAlmostEqual(self.taker.fetch_mark_price(symbol)["markPrice"] / price, 1, delta=0.3)
        self.assertEqual(self.taker.fetch_open_interest(symbol)["openInterestAmount"], 2)
        futures = {symbol_of(row.name) for row in self.client.instruments(kind="future")}
        self.assertEqual(set(self.taker.fetch_mark_prices(None, {"type": "future"})), futures)


class CcxtExpiryTests(Watchers):
    """On a network of its own, whose market clock passes a daily expiry every ten seconds."""

    @classmethod
    def network(cls) -> Devnet:
        net = Devnet("--validators", "1", "--clock-rate", "8640")
        cls.addClassCleanup(net.stop)
        return net

    def buy_before_the_next_expiry(self) -> list[Instrument] | None:
        """A future, the lowest call and the lowest put. None if they expire first, on a busy machine."""
        soon = self.client.status().market_time + timedelta(hours=5)
        dated = self.client.instruments(underlying="ETH", kind=["future", "option"])
        listed = [row for row in dated if row.expiry and row.expiry > soon and row.mark_price]
        listed.sort(key=lambda row: (row.expiry, row.strike or 0))
        contracts = [next((row for row in listed if row.kind == kind), None) for kind in ("future", "call", "put")]
        if len({row and row.expiry for row in contracts}) != 1 or not contracts[0]:
            return None
        bought = [row for row in contracts if row]
        maker, taker = self.accounts.values()
        prices = [max(row.tick, row.round_price(row.mark_price or 0, "buy")) for row in bought]
        try:
            quotes = [
                maker.firm_quote(taker.account, row.name, "sell", 2, price, lifetime=120, allow_far_price=True)
                for row, price in zip(bought, prices, strict=True)
            ]
            taker.submit(*(Negotiate([quote]) for quote in quotes), allow_far_price=True)
        except (InvalidInput, Rejected, NotSent):
            return None
        return bought

    async def test_an_expiry_leaves_a_record_that_adds_up_even_for_a_restarted_program(self) -> None:
        execute(self.accounts["maker2"], Withdraw(100, "00" * 20))
        future, call, put = until(self.buy_before_the_next_expiry, "a trade")
        symbols = [symbol_of(row.name) for row in (future, call, put)]
        stopped = self.taker.fetch_my_trades()[0]["timestamp"] + 1
        (settled,) = until(lambda: self.taker.fetch_settlement_history(symbols[1]), "the expiry")
        price = Decimal(str(settled["price"]))
        payoffs = [price, max(price - (call.strike or 0), Decimal(0)), max((put.strike or 0) - price, Decimal(0))]
        self.assertIn({**settled, "symbol": symbols[0]}, self.taker.fetch_settlement_history())

        for exchange, side, sign in ((self.taker, "long", 1), (self.maker, "short", -1)):
            own = {row["symbol"]: row for row in exchange.fetch_my_settlement_history()}
            self.assertEqual({pick(own[name], "side contracts price") for name in symbols}, {(side, 2, float(price))})
            self.assertEqual(own[symbols[1]]["amount"], float(sign * 2 * payoffs[1]))
            self.assertEqual(exchange.fetch_my_settlement_history(symbols[2]), [own[symbols[2]]])
            self.assertEqual(exchange.fetch_my_settlement_history(None, settled["timestamp"] + 1), [])
            with patch("novation.ccxt._ledger_search.LedgerSearch.quiet_rows", AsyncMock(return_value=None)):
                self.assertEqual(exchange.fetch_my_settlement_history(), list(own.values()))

            held: Counter[str] = Counter()
            for trade in exchange.fetch_my_trades():
                held[trade["symbol"]] += trade["amount"] * (1 if trade["side"] == "buy" else -1)
            self.assertEqual((dict(held), exchange.fetch_positions()), (dict.fromkeys(symbols, 0), []))

            ledger = exchange.fetch_ledger("USD")
            cash = sum(row["amount"] * (1 if row["direction"] == "in" else -1) - row["fee"]["cost"] for row in ledger)
            self.assertAlmostEqual(cash, exchange.fetch_balance()["USD"]["total"], places=6)
            self.assertEqual(len(set(ids(ledger))), len(ledger))
        kinds = Counter(row["type"] for row in self.taker.fetch_ledger())
        self.assertEqual(kinds, {"transfer": 1, "trade": 3, "transaction": 1, "settlement": 3})
        self.assertRaises(ccxt.BadRequest, self.taker.fetch_ledger, "BTC")

        recorded = self.taker.fetch_my_trades(None, stopped)
        closes = {trade["symbol"]: trade["price"] for trade in recorded}
        self.assertEqual([closes[name] for name in symbols], list(map(float, payoffs)))
        streamed = await self.collect(self.exchange("maker2").watch_my_trades, None, 3, since=stopped)
        self.assertEqual([{**fill, "info": None} for fill in streamed], [{**fill, "info": None} for fill in recorded])
