"""Perpetuals through the package's own client and as ccxt's swaps, on a real node."""

import copy
from decimal import Decimal
from functools import partial
from typing import Any
from unittest.mock import patch

import ccxt  # type: ignore[import-untyped]
from ccxt_support import Watchers, patiently, pick
from local_network import Devnet, execute, until
from novation import Cancel, InvalidInput, Place, ProofError, Stop, Verifier, models

NAME, SYMBOL = "BTC-PERP", "BTC/USD:USD"
HOUR = 3_600_000


class SwapTests(Watchers):
    """The taker is long half a contract, and has paid or received funding."""

    @classmethod
    def network(cls) -> Devnet:
        net = Devnet("--validators", "1")
        cls.addClassCleanup(net.stop)
        return net

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        patiently(cls.maker.create_order, SYMBOL, "limit", "sell", 0.5, cls.mark() + 100)
        patiently(cls.taker.create_order, SYMBOL, "market", "buy", 0.5)
        until(lambda: cls.taker.fetch_funding_history(SYMBOL), "funding")

    @classmethod
    def mark(cls) -> int:
        return int(until(lambda: cls.client.instrument(NAME).mark_price, "a mark"))

    def total(self) -> Decimal:
        return next(rate.total for rate in self.client.funding() if rate.instrument == NAME)

    def test_a_perpetual_is_a_linear_swap_without_an_expiry(self) -> None:
        self.assertEqual([row.name for row in self.client.instruments(kind="perpetual")], [NAME, "ETH-PERP"])
        self.assertIsNone(self.client.instrument("btc-perp").expiry)
        market = self.maker.load_markets()[SYMBOL]
        self.assertEqual(pick(market, "id type swap future linear expiry"), (NAME, "swap", True, False, True, None))
        self.assertNotIn(SYMBOL, self.maker.fetch_mark_prices(None, {"type": "future"}))
        self.assertEqual(pick(self.taker.fetch_position(SYMBOL), "side contracts"), ("long", 0.5))
        self.assertEqual(self.maker.fetch_all_greeks([SYMBOL])[SYMBOL]["delta"], 1)
        self.assertRaises(ccxt.BadSymbol, self.maker.fetch_option, SYMBOL)
        self.assertRaises(ccxt.BadSymbol, self.maker.fetch_trades, "DOGE/USD:USD")

    def test_the_present_rate_is_for_one_hour(self) -> None:
        rates = self.maker.fetch_funding_rates()
        self.assertEqual(list(rates), [SYMBOL, "ETH/USD:USD"])
        for rate in (rates[SYMBOL], self.maker.fetch_funding_rate(SYMBOL)):
            self.assertEqual(pick(rate, "fundingRate interval"), (float(Decimal(rate["info"]["rate"]) / 8), "1h"))
            self.assertAlmostEqual(rate["markPrice"] / self.mark(), 1, delta=0.05)

    def test_an_hour_s_rate_appears_at_its_end(self) -> None:
        hour = self.client.funding_history(NAME).hours[0]
        end = int(hour.time.timestamp()) * 1000 + HOUR
        with patch.object(self.maker.unchecked, "milliseconds", return_value=end - 1):
            self.assertEqual(self.maker.unchecked.fetch_funding_rate_history(SYMBOL, end), [])
        with patch.object(self.maker.unchecked, "milliseconds", return_value=end):
            (row,) = self.maker.fetch_funding_rate_history(SYMBOL, end)
            self.assertEqual(self.maker.fetch_funding_rate_history(SYMBOL, None, 1)[0]["timestamp"], end)
        self.assertEqual(row["timestamp"], end)
        self.assertAlmostEqual(row["fundingRate"] * float(row["info"]["markPrice"]), float(row["info"]["amount"]), 5)

    def test_one_side_pays_the_funding_that_the_other_receives(self) -> None:
        (fill,) = self.taker.fetch_my_trades(SYMBOL)

        def between_two_payments() -> tuple[Any, ...] | None:
            before = self.total()
            histories = self.taker.fetch_funding_history(SYMBOL, fill["timestamp"]), self.maker.fetch_funding_history()
            entry = self.taker.fetch_position(SYMBOL)["entryPrice"]
            return (*histories, entry) if before == self.total() and all(histories) else None

        taker, maker, break_even = until(between_two_payments, "reads between two payments")
        received = sum(row["amount"] for row in taker)
        self.assertAlmostEqual(received, -sum(row["amount"] for row in maker), 6)
        self.assertAlmostEqual(received, 0.5 * (fill["price"] - break_even), 5)
        self.assertEqual(pick(taker[-1], "symbol code"), (SYMBOL, "USD"))
        self.assertLessEqual(taker[-1]["timestamp"], self.taker.milliseconds())
        self.assertEqual(self.taker.fetch_funding_history("ETH/USD:USD"), [])

    def test_the_mark_s_candles_are_those_of_the_index(self) -> None:
        marks, indices = (
            fetch(SYMBOL, "1h", 0) for fetch in (self.maker.fetch_mark_ohlcv, self.maker.fetch_index_ohlcv)
        )
        self.assertEqual(marks[0][:2], indices[0][:2])

    def test_the_leverage_tier_has_the_margins_that_the_network_asks_at_its_end(self) -> None:
        (tier,) = self.maker.fetch_market_leverage_tiers(SYMBOL)
        self.assertEqual(list(self.maker.fetch_leverage_tiers()), [SYMBOL, "ETH/USD:USD"])
        quantity = tier["maxNotional"] // (self.mark() // 100) / 100
        for sign in (1, -1):
            positions = {NAME: f"{sign * quantity:.2f}"}
            answer = self.client.what_if(self.net.trader("bob", self.client).account, positions=positions)
            notional = quantity * float(answer.positions[0].mark_price or 0)
            self.assertAlmostEqual(float(answer.after.maintenance) / notional, tier["maintenanceMarginRate"], 3)
            self.assertAlmostEqual(notional / float(answer.after.initial), tier["maxLeverage"], delta=0.03)

    def test_what_only_a_swap_has_is_refused_for_a_dated_future(self) -> None:
        future = "BTC/USD:USD-260624"
        for method in ("funding_rate", "funding_rate_history", "funding_history", "market_leverage_tiers"):
            self.assertRaisesRegex(ccxt.BadSymbol, "is not a swap", getattr(self.maker, f"fetch_{method}"), future)
        self.assertRaises(ccxt.NotSupported, self.maker.fetch_mark_ohlcv, future)
        self.assertRaises(ccxt.ArgumentsRequired, self.maker.fetch_funding_rate_history)

    def test_a_proof_gives_the_break_even_price_and_needs_the_funding_record(self) -> None:
        verifier = Verifier(self.net.chain, self.net.group_key)
        for trader in self.accounts.values():
            account = self.client.account(trader.account, proof=True)
            self.assertEqual(verifier.account(account.document, trader.account).value, account.holdings)
            stripped = copy.deepcopy(account.document)
            stripped["proof"]["records"] = [row for row in stripped["proof"]["records"] if row["table"] != 167]
            self.assertRaisesRegex(ProofError, "funding record", verifier.account, stripped, trader.account)

    def test_the_guard_and_stops_know_a_perpetual(self) -> None:
        trader, mark = self.accounts["maker2"], self.mark()
        slip = Place(NAME, "sell", "0.01", mark // 10)
        for orders in ([slip], [Place("BTC-24JUN26", "buy", "0.01", mark // 2), slip]):
            self.assertRaisesRegex(InvalidInput, "far from the mark", trader.submit, *orders)
        self.addCleanup(execute, trader, Cancel(triggers=True))
        stop = Stop.market(self.client.instrument(NAME), "sell", "0.5", mark // 2, source="index")
        self.assertEqual(execute(trader, stop).orders[0].state, "waiting")

    def test_a_stream_has_the_perpetuals_and_their_funding(self) -> None:
        with self.client.stream("instruments", "funding", underlying="BTC") as events:
            values = (event.value for event in events)
            snapshot = next(value for value in values if isinstance(value, models.InstrumentSnapshot))
            funding = next(value for value in values if isinstance(value, models.FundingEvent))
        self.assertEqual(([row.name for row in snapshot.perpetuals], funding.instrument), ([NAME], NAME))

    async def test_a_watched_ticker_follows_the_size_of_the_best_bid(self) -> None:
        exchange, price = self.exchange(), self.mark() * 9 // 10
        self.addCleanup(self.maker.cancel_all_orders, SYMBOL)
        watch = partial(exchange.watch_ticker, SYMBOL)
        patiently(self.maker.create_order, SYMBOL, "limit", "buy", 0.1, price)
        await self.first(watch, lambda ticker: ticker["bidVolume"] == 0.1)
        patiently(self.maker.create_order, SYMBOL, "limit", "buy", 0.2, price)
        ticker = await self.first(watch, lambda ticker: ticker["bidVolume"] == 0.3)
        self.assertEqual(pick(ticker, "bid ask askVolume"), (price, None, None))
        self.assertEqual((await exchange.fetch_funding_rate(SYMBOL))["symbol"], SYMBOL)
