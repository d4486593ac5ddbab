"""The blocking ccxt class on a real node. `ccxt_support` hands every result to ccxt's own validators."""

import importlib
import inspect
import logging
import re
import subprocess
import sys
import unittest
from datetime import UTC, datetime, timedelta
from typing import Any
from unittest.mock import patch

import ccxt  # type: ignore[import-untyped]
from ccxt_support import TwoTraders, Validated, ids, new_id, patiently, pick
from local_network import execute, until
from novation import Delegate, Key, Place, TransferPositions, address
from novation.ccxt import Novation
from novation.ccxt._symbols import name_of, symbol_of
from novation.ccxt.pro import AsyncNovation


class CcxtPackageTests(unittest.TestCase):
    def test_the_base_package_works_without_ccxt_and_the_extra_says_what_is_missing(self) -> None:
        program = "import sys; sys.modules['ccxt'] = None; import novation; print('imported'); import novation.ccxt"
        result = subprocess.run([sys.executable, "-B", "-c", program], capture_output=True, text=True)
        self.assertEqual(result.stdout, "imported\n")
        self.assertIn("install the package with its extra, [ccxt]", result.stderr)

    def test_the_methods_are_those_that_it_claims_and_take_ccxt_s_arguments(self) -> None:
        for exchange in (Novation(), AsyncNovation()):
            base = importlib.import_module("ccxt" if exchange.synchronous else "ccxt.async_support").Exchange
            for name in dir(type(exchange)):
                method = getattr(type(exchange), name)
                is_own = str(getattr(method, "__module__", "")).startswith("novation")
                if (
                    is_own
                    and re.fullmatch("(fetch|create|edit|cancel|watch|un)_[a-z_]+", name)
                    and "expired" not in name
                ):
                    with self.subTest(name):
                        # Only the classes of ccxt's venues have the methods for settlements.
                        model = getattr(ccxt.bybit if "settlement" in name else base, name)
                        self.assertEqual(*(list(inspect.signature(f).parameters) for f in (method, model)))
                        claims = [key for key in exchange.has if key.lower() == name.replace("_", "")]
                        self.assertEqual([exchange.has[key] for key in claims], [True])
                        self.assertIs(getattr(type(exchange), claims[0]), method)
            self.assertEqual(exchange.has["watchOrders"], not exchange.synchronous)

    def test_symbols_and_names_convert_both_ways(self) -> None:
        for name, symbol in {
            "BTC-PERP": "BTC/USD:USD",
            "BTC-1APR26": "BTC/USD:USD-260401",
            "BTC-25DEC26-100000-C": "BTC/USD:USD-261225-100000-C",
            "XRP-1OCT26T00-0d525-P": "XRP/USD:USD-261001T00-0.525-P",
        }.items():
            self.assertEqual((symbol_of(name), name_of(symbol), name_of(name)), (symbol, name, name))


class CcxtMarketTests(TwoTraders):
    def test_ccxt_s_own_method_tests_pass(self) -> None:
        symbol, price = self.contract("-3150-C")
        self.offer(symbol, 2, price)
        patiently(self.maker.create_order, symbol, "limit", "buy", 1, price - 1)
        self.take(symbol, 1)
        self.take(symbol, 1)
        self.offer(symbol, 1, price)
        of_symbol = "ticker tickers order_book l2_order_book trades my_trades orders open_orders closed_orders"
        tests: dict[str, list[str]] = {name: [] for name in ("after_construct", "features", "load_markets")}
        tests |= {"fetch_balance": [], "fetch_status": [], "fetch_trading_fees": [], "fetch_positions": [symbol]}
        tests |= {f"fetch_{name}": [symbol] for name in of_symbol.split()}
        for name, arguments in tests.items():
            with self.subTest(name):
                test = getattr(importlib.import_module(f"ccxt.test.exchange.sync.test_{name}"), f"test_{name}")
                test(self.maker.unchecked, {}, *arguments)
        # This one expects no candle later than `limit` intervals after `since`, even if none lies before.
        candles = importlib.import_module("ccxt.test.exchange.sync.test_fetch_ohlcv")
        candles.test_fetch_ohlcv(self.maker.unchecked, {"compareTimestampToLimit": True}, symbol)

    def test_markets_have_the_contracts_terms(self) -> None:
        markets = self.maker.load_markets()
        self.assertEqual(len(self.maker.fetch_markets()), len(self.client.instruments()))
        put = markets["ETH/USD:USD-260401-3500-P"]
        self.assertEqual(pick(put, "id type optionType strike"), ("ETH-1APR26-3500-P", "option", "put", 3500))
        self.assertEqual(pick(put, "expiryDatetime settle taker"), ("2026-04-01T08:00:00.000Z", "USD", 0.0003))
        self.assertEqual(pick(put["precision"], "amount price"), (0.01, 0.1))
        self.assertEqual(self.maker.price_to_precision("BTC/USD:USD-260401", 100_000.3), "100000.5")

    def test_a_listing_that_is_newer_than_the_markets_is_found(self) -> None:
        exchange = Novation(self.settings())
        self.addCleanup(exchange.close)
        symbol = "ETH/USD:USD-260401-4550-C"
        exchange.set_markets([market for market in exchange.fetch_markets() if market["symbol"] != symbol])
        self.assertEqual(exchange.fetch_order_book(symbol)["symbol"], symbol)
        self.assertIn(symbol, exchange.markets)

    def test_the_chain_and_the_greeks_agree_with_the_client(self) -> None:
        symbol, price = self.contract("-3500-P")
        self.offer(symbol, 1, price + 5)
        expected = self.client.greeks("ETH-1APR26-3500-P")
        for greeks in (self.maker.fetch_greeks(symbol), self.maker.fetch_all_greeks([symbol])[symbol]):
            figures = (expected.delta, expected.vega_per_point, expected.theta_per_day, expected.volatility)
            for found, figure in zip(pick(greeks, "delta vega theta markImpliedVolatility"), figures, strict=True):
                self.assertAlmostEqual(found / float(figure), 1, delta=0.3)
            self.assertEqual(pick(greeks, "askPrice askSize bidSize bidImpliedVolatility"), (price + 5, 1, None, None))
            self.assertAlmostEqual(greeks["askImpliedVolatility"], float(expected.volatility), delta=0.2)
        self.assertEqual(pick(self.maker.fetch_ticker(symbol), "ask askVolume bidVolume"), (price + 5, 1, None))
        chain = self.maker.fetch_option_chain("ETH")
        listed = {symbol_of(row.name) for row in self.client.instruments(underlying="ETH", kind="option")}
        self.assertEqual(set(chain), listed)
        self.assertLess(listed, set(self.maker.fetch_all_greeks()))
        for option in (chain[symbol], self.maker.fetch_option(symbol)):
            self.assertEqual(pick(option, "currency askPrice bidPrice"), ("ETH", price + 5, None))
            self.assertAlmostEqual(option["impliedVolatility"], float(expected.volatility), delta=0.1)

    def test_since_gives_the_oldest_rows_and_a_limit_alone_the_newest(self) -> None:
        symbol, price = self.contract("-3000-C")
        self.offer(symbol, 5, price)
        orders = [self.take(symbol, size / 100) for size in range(1, 7)]
        trades = [order["trades"][0]["id"] for order in orders]
        times = [trade["timestamp"] for trade in self.taker.fetch_trades(symbol)]
        # Small pages make these few rows a history that is longer than a page.
        with patch("novation.ccxt._paging.PAGE_ROWS", 2), patch("novation.ccxt._event_pages._FIRST_WINDOW_BLOCKS", 2):
            for fetch, rows in (
                (self.taker.fetch_trades, trades),
                (self.taker.fetch_my_trades, trades),
                (self.taker.fetch_closed_orders, ids(orders)),
            ):
                self.assertEqual(ids(fetch(symbol, None, 100)), rows)
                self.assertEqual(ids(fetch(symbol, None, 3)), rows[3:])
                self.assertEqual(ids(fetch(symbol, 0, 3)), rows[:3])
                self.assertEqual(ids(fetch(symbol, times[1], 100, {"until": times[4]})), rows[1:5])
                self.assertEqual(fetch(symbol, times[-1] + 1), [])
        candles = self.taker.fetch_ohlcv(symbol, "1d")
        self.assertAlmostEqual(sum(candle[5] for candle in candles), 0.21)
        self.assertEqual(candles[0][1:5], [price] * 4)
        self.assertGreater(self.taker.fetch_index_ohlcv(symbol, "1m", 0)[0][4], 2000)
        ticker = self.taker.fetch_tickers([symbol])[symbol]
        self.assertEqual(pick(ticker, "last ask baseVolume vwap"), (price, price, 0.21, price))


class CcxtOrderTests(TwoTraders):
    def test_an_order_is_placed_filled_amended_and_cancelled(self) -> None:
        symbol, price = self.contract("-3350-C")
        client_id = new_id()
        order = self.offer(symbol, 1.009, price + 0.04, postOnly=True, clientOrderId=client_id)
        terms = "status amount price timeInForce postOnly clientOrderId"
        for found in (order, self.maker.fetch_order(order["id"]), *self.maker.fetch_open_orders(symbol)):
            self.assertEqual(pick(found, terms), ("open", 1, price, "PO", True, client_id))
        self.assertEqual(self.taker.fetch_order_book(symbol, 5)["asks"], [[price, 1]])

        taken = self.take(symbol, 0.3)
        self.assertEqual(pick(taken, "status type filled average"), ("closed", "market", 0.3, price))
        self.assertEqual(self.taker.fetch_order(taken["id"])["fee"], taken["fee"])
        (trade,) = self.maker.fetch_my_trades(symbol)
        self.assertEqual(pick(trade, "order side takerOrMaker amount"), (order["id"], "sell", "maker", 0.3))
        position = self.maker.fetch_position(symbol)
        self.assertEqual(pick(position, "side contracts entryPrice"), ("short", 0.3, price))
        self.assertEqual([row["fee"] for row in self.taker.fetch_my_trades(symbol)], [taken["fee"]])
        balance = self.maker.fetch_balance()
        self.assertEqual(balance["total"]["USD"], float(balance["info"]["margin"]["equity"]))
        self.assertEqual(balance["USD"]["used"], float(balance["info"]["margin"]["initial"]))

        sizes = "id price amount filled remaining"
        edited = patiently(self.maker.edit_order, order["id"], symbol, "limit", "sell", 2, price + 1)
        self.assertEqual(pick(edited, sizes), (order["id"], price + 1, 2, 0.3, 1.7))
        edited = patiently(self.maker.edit_order_with_client_order_id, client_id, symbol, "limit", "sell", 0.5)
        self.assertEqual(pick(edited, sizes), (order["id"], price + 1, 0.5, 0.3, 0.2))
        for side, amount in (("sell", 0.3), ("buy", 1)):
            self.assertRaises(ccxt.InvalidOrder, self.maker.edit_order, order["id"], symbol, "limit", side, amount)
        self.assertRaises(ccxt.OrderNotFound, self.taker.fetch_order, order["id"])

        cancelled = self.maker.cancel_order_with_client_order_id(client_id)
        self.assertEqual(pick(cancelled, "status filled remaining"), ("canceled", 0.3, 0.2))
        self.assertEqual(ids(self.maker.fetch_canceled_orders(symbol)), ids(self.maker.fetch_orders(symbol)))
        self.assertRaises(ccxt.OrderNotFound, self.maker.cancel_order, order["id"])
        self.assertRaises(ccxt.OrderNotFound, self.maker.edit_order, order["id"], symbol, "limit", "sell", 1)

    def test_the_network_s_refusals_are_ccxt_s_errors(self) -> None:
        symbol, price = self.contract("-3700-P")
        self.offer(symbol, 1, price)
        for error, side, amount, params in (
            (ccxt.OrderImmediatelyFillable, "buy", 1, {"postOnly": True}),
            (ccxt.OrderNotFillable, "buy", 2, {"timeInForce": "FOK"}),
            (ccxt.InsufficientFunds, "sell", 5000, {}),
            (ccxt.InvalidOrder, "buy", 1, {"reduceOnly": True}),
        ):
            with self.subTest(params), self.assertRaisesRegex(error, "was rejected"):
                patiently(self.taker.create_order, symbol, "limit", side, amount, price, params)
        partial = patiently(self.taker.create_order, symbol, "limit", "buy", 3, price, {"timeInForce": "IOC"})
        self.assertEqual(pick(partial, "status filled remaining"), ("canceled", 1, 2))
        self.assertEqual(pick(self.take(symbol, 1), "status filled"), ("canceled", 0))

    def test_a_mistyped_price_is_refused_unless_it_is_meant(self) -> None:
        symbol, price = self.contract("-3850-P")
        self.assertRaisesRegex(ccxt.InvalidOrder, "allowFarPrice", self.offer, symbol, 1, price / 10)
        order = self.offer(symbol, 1, price)
        with self.assertRaisesRegex(ccxt.InvalidOrder, "allowFarPrice"):
            self.maker.edit_order(order["id"], symbol, "limit", "sell", None, price / 10)
        self.assertEqual(self.offer(symbol, 1, price / 10, allowFarPrice=True)["status"], "open")

    def test_bad_arguments_are_refused_and_place_nothing(self) -> None:
        symbol, price = self.contract("-4050-P")
        order = {"symbol": symbol, "type": "limit", "side": "sell", "amount": 1, "price": price}
        cases: list[tuple[type[Exception], dict[str, Any]]] = [
            *((ccxt.InvalidOrder, {"amount": bad}) for bad in (0, -1, 0.001, "x", True, float("nan"), 1e300, [1])),
            *((ccxt.InvalidOrder, {"price": bad}) for bad in (0, 0.03, float("inf"), "1e-999999999")),
            *((ccxt.InvalidOrder, {"params": {"clientOrderId": bad}}) for bad in ("x" * 257, -1, 2**64, 1.5, "")),
            *((ccxt.BadSymbol, {"symbol": bad}) for bad in ("ETH/USD", f"{symbol[:-6]}1-P", "X/USD:USD-260401", 7)),
            (ccxt.BadSymbol, {"symbol": "ETH/USD:USD-260231"}),
            (ccxt.ArgumentsRequired, {"price": None}),
            (ccxt.InvalidOrder, {"side": "short"}),
            (ccxt.InvalidOrder, {"type": "stop"}),
            (ccxt.BadRequest, {"params": {"post_only": True}}),
            (ccxt.BadRequest, {"params": {"postOnly": "false"}}),
            (ccxt.InvalidOrder, {"params": {"postOnly": True, "timeInForce": "IOC"}}),
            (ccxt.InvalidOrder, {"params": {"postOnly": True}, "type": "market"}),
            (ccxt.InvalidOrder, {"params": {"slippage": 5}, "type": "market"}),
            (ccxt.InvalidOrder, {"params": {"stopLossPrice": 1, "takeProfitPrice": 2}}),
            (ccxt.InvalidOrder, {"params": {"triggerPrice": 1, "triggerPriceType": "last"}}),
        ]
        for error, change in cases:
            with self.subTest(change), self.assertRaises(error):
                self.maker.create_order(**{**order, **change})
        self.assertEqual(self.maker.fetch_orders(symbol), [])
        self.assertRaises(ccxt.BadRequest, self.maker.fetch_ohlcv, symbol, "2m")
        self.assertRaises(ccxt.BadRequest, self.maker.fetch_trades, symbol, "yesterday")
        self.assertRaises(ccxt.BadRequest, self.maker.fetch_balance, {"type": "spot"})
        self.assertRaises(ccxt.BadSymbol, self.maker.fetch_option_chain, "DOGE")
        self.assertRaises(ccxt.BadSymbol, self.maker.fetch_my_trades, "ETH/USD:USD-260402")
        self.assertEqual(self.maker.fetch_my_trades("ETH/USD:USD-250402"), [])

    def test_triggers_wait_in_the_direction_that_was_asked_for(self) -> None:
        symbol, price = self.contract("-4200-P")
        low, high = price / 2, price * 2
        for params, when, is_reducing in (
            ({"triggerPrice": low}, "atOrBelow", False),
            ({"triggerPrice": high, "triggerDirection": "ascending"}, "atOrAbove", False),
            ({"triggerPrice": 9000, "triggerPriceType": "index"}, "atOrAbove", False),
            ({"triggerPrice": 900, "triggerPriceType": "index", "triggerDirection": "descending"}, "atOrBelow", False),
            ({"stopLossPrice": low}, "atOrBelow", True),
            ({"takeProfitPrice": high}, "atOrAbove", True),
        ):
            level: Any = price if "triggerPriceType" in params else next(iter(params.values()))
            order = self.offer(symbol, 1, level * 0.9, **params)
            expected = ("open", next(iter(params.values())), is_reducing)
            for found in (order, self.maker.fetch_order(order["id"])):
                self.assertEqual(pick(found, "status triggerPrice reduceOnly"), expected)
            triggers = self.client.account(self.accounts["maker1"].account).details.triggers
            self.assertEqual([row.when for row in triggers if str(row.id) == order["id"]], [when])
        stop = patiently(self.maker.create_stop_market_order, symbol, "buy", 1, 2000)
        self.assertEqual(pick(stop, "price timeInForce"), (2020, "IOC"))
        self.assertRaises(ccxt.OrderImmediatelyFillable, self.offer, symbol, 1, high * 0.9, triggerPrice=high)
        resting = self.offer(symbol, 1, price)
        self.assertEqual(ids(self.maker.fetch_open_orders(symbol, params={"trigger": False})), [resting["id"]])
        stops = self.maker.fetch_open_orders(symbol, params={"trigger": True})
        self.assertEqual(ids(self.maker.cancel_all_orders(symbol, {"trigger": True})), ids(stops))
        self.assertEqual(ids(self.maker.cancel_all_orders(symbol)), [resting["id"]])
        self.assertEqual(self.maker.fetch_open_orders(symbol), [])

    def test_another_client_s_combo_order_is_fetched_and_cancelled_by_its_symbol(self) -> None:
        owner = self.accounts["maker1"]
        legs = {name_of(self.contract(suffix)[0]): ratio for suffix, ratio in (("-3150-C", 1), ("-3500-C", -1))}
        combo = owner.combo(legs)
        with self.assertRaisesRegex(ccxt.BadSymbol, "does not trade combos"):
            self.maker.create_order(combo, "limit", "buy", 1, 1)
        self.addCleanup(self.maker.cancel_all_orders)
        first, second = (str(execute(owner, Place(combo, "buy", 1, 1)).orders[0].id) for _ in range(2))
        symbols = {order["id"]: order["symbol"] for order in self.maker.fetch_open_orders()}
        self.assertEqual(self.maker.fetch_order(first, symbols[first])["status"], "open")
        self.assertEqual(self.maker.cancel_order(first, symbols[first])["status"], "canceled")
        self.assertEqual(ids(self.maker.cancel_all_orders(symbols[second])), [second])

    def test_the_dead_man_s_switch_cancels(self) -> None:
        symbol, price = self.contract("-4550-P")
        order = self.offer(symbol, 1, price)
        self.maker.cancel_all_orders_after(1000)
        until(lambda: self.maker.fetch_order(order["id"])["status"] == "canceled", "the switch")
        self.maker.cancel_all_orders_after(0)
        self.assertIsNone(self.client.account(self.accounts["maker1"].account).details.lease)

    def test_a_moved_position_counts_among_the_trades(self) -> None:
        symbol, price = self.contract("-2800-C")
        self.offer(symbol, 1, price)
        self.take(symbol, 1)
        parent = self.net.trader("maker2", self.client)
        execute(self.accounts["maker2"], TransferPositions(parent.account, {name_of(symbol): "0.25"}))
        trades = self.taker.fetch_my_trades(symbol)
        self.assertEqual([pick(trade, "side amount") for trade in trades], [("buy", 1), ("sell", 0.25)])
        self.assertEqual(self.taker.fetch_position(symbol)["contracts"], 0.75)
        execute(parent, TransferPositions(self.accounts["maker2"].account, {name_of(symbol): "0.25"}))

    def test_a_delegated_key_trades_and_reaches_no_log_or_message(self) -> None:
        symbol, price = self.contract("-2450-C")
        secret, owner = "5a" * 32, self.accounts["maker1"]
        settings = self.settings(node=self.net.urls[0], options={}, walletAddress=address(owner.account), verbose=True)
        bot = Validated(Novation({**settings, "privateKey": f"0x{secret}"}))
        self.addCleanup(bot.close)
        with self.assertLogs(level=logging.DEBUG) as logs:
            logging.debug("assertLogs needs one record, and the package may write none")
            with self.assertRaises(ccxt.PermissionDenied) as refusal:
                bot.create_order(symbol, "limit", "sell", 1, price)
            until = datetime.now(UTC) + timedelta(hours=1)
            execute(owner, Delegate(Key(bytes.fromhex(secret)).public, until=until, order_notional="unlimited"))
            order = patiently(bot.create_order, symbol, "limit", "sell", 1, price)
        self.assertEqual(ids(self.maker.fetch_open_orders(symbol)), [order["id"]])
        self.assertNotIn(secret, f"{logs.output} {refusal.exception} {order} {bot.unchecked!r}")
        for wrong in ({}, {"privateKey": secret[1:]}, {"options": {"keyFile": secret}}):
            with self.subTest(wrong), self.assertRaises(ccxt.AuthenticationError) as refusal:
                Novation({**settings, **wrong}).create_order(symbol, "limit", "sell", 1, price)
            self.assertNotIn(secret[1:], str(refusal.exception))
        reader = Novation(settings)
        self.addCleanup(reader.close)
        self.assertEqual(ids(reader.fetch_open_orders(symbol)), [order["id"]])

    def test_settings_that_cannot_work_say_so(self) -> None:
        self.assertRaisesRegex(ccxt.ArgumentsRequired, "urls.api", Novation().load_markets)
        self.assertRaises(ccxt.InvalidProxySettings, Novation(self.settings(httpsProxy=self.net.urls[0])).load_markets)
        self.assertRaises(ccxt.ExchangeNotAvailable, Novation(self.settings(node=f"{self.net.folder}/no")).load_markets)
        stranger = Novation(self.settings(walletAddress="ab" * 32))
        self.addCleanup(stranger.close)
        self.assertRaises(ccxt.AccountNotEnabled, stranger.fetch_balance)
