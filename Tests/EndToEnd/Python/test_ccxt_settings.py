"""Where the ccxt classes send their requests, and which arguments of other people's programs they take."""

import asyncio
import importlib
import tempfile
from functools import partial
from pathlib import Path
from typing import Any
from unittest.mock import patch

import ccxt  # type: ignore[import-untyped]
import numpy
from ccxt_support import TwoTraders, Validated, Watchers, ids, new_id, patiently, pick
from faulty_proxy import Fault, FaultyProxy
from local_network import PATIENCE
from novation.ccxt import Novation
from novation.ccxt.pro import AsyncNovation


class CcxtNodeTests(Watchers):
    """Two proxies stand for a live network and a test network. Each records the transactions that it is sent."""

    expiry = "260422"

    def setUp(self) -> None:
        self.live, self.test = FaultyProxy(self.net.socket), FaultyProxy(self.net.socket)
        for proxy in (self.live, self.test):
            proxy.stream_bytes = 10**9
            self.addCleanup(proxy.stop)

    def blocking(self, **settings: Any) -> Any:
        exchange = Novation(self.settings(**settings))
        self.addCleanup(exchange.close)
        return exchange

    def destination(self, exchange: Any) -> FaultyProxy:
        for proxy in (self.live, self.test):
            proxy.transactions.clear()
        exchange.cancel_all_orders_after(0)
        (proxy,) = (proxy for proxy in (self.live, self.test) if proxy.transactions)
        return proxy

    def test_sandbox_mode_trades_on_the_test_nodes_whenever_it_is_switched_on(self) -> None:
        urls = {"api": [self.live.url], "test": self.test.url}
        self.assertIs(self.destination(self.blocking(urls=urls, sandbox=True)), self.test)
        exchange = self.blocking(urls=urls)
        self.assertTrue(exchange.has["sandbox"])
        self.test.edits["/v1/instruments"] = lambda page: page.update(
            instruments=page["instruments"][:3], perpetuals=[]
        )
        self.assertGreater(len(exchange.load_markets()), 3)
        for _ in range(2):
            exchange.set_sandbox_mode(True)
        self.assertIs(self.destination(exchange), self.test)
        self.assertEqual(len(exchange.load_markets()), 3)
        exchange.set_sandbox_mode(False)
        self.assertIs(self.destination(exchange), self.live)
        self.assertGreater(len(exchange.load_markets()), 3)

    def test_sandbox_mode_without_test_nodes_is_refused_and_changes_nothing(self) -> None:
        exchange = self.blocking(node=self.live.url)
        self.assertFalse(exchange.has["sandbox"])
        self.assertRaisesRegex(ccxt.NotSupported, "urls.test", exchange.set_sandbox_mode, True)
        self.assertIs(self.destination(exchange), self.live)

    def test_changed_settings_apply_to_the_next_call(self) -> None:
        exchange = self.blocking(node=self.live.url)
        self.assertIs(self.destination(exchange), self.live)
        exchange.urls["api"] = self.test.url
        self.assertIs(self.destination(exchange), self.test)
        exchange.options["chainId"] = "ab" * 32
        self.assertRaisesRegex(ccxt.ExchangeNotAvailable, "chain", exchange.cancel_all_orders)

    def test_a_call_that_began_in_the_sandbox_never_trades_live(self) -> None:
        symbol, price = self.contract("-3500-C")
        order = {"symbol": symbol, "type": "limit", "side": "sell", "amount": 1, "price": price + 1}
        change = {**order, "id": self.offer(symbol, 1, price)["id"]}
        calls: dict[str, dict[str, Any]] = {
            "create_order": order,
            "create_orders": {"orders": [{**order, "params": {"clientOrderId": new_id()}}]},
            "edit_order": change,
            "edit_orders": {"orders": [change]},
        }
        for method, arguments in calls.items():
            exchange = self.blocking(urls={"api": self.live.url, "test": self.test.url}, sandbox=True)
            # The proxy's thread switches while the call waits for a read.
            for path in ("/v1/instruments", f"/v1/accounts/{self.accounts['maker1'].account}/orders"):
                self.test.edits[path] = partial(lambda exchange, _: exchange.set_sandbox_mode(False), exchange)
            with self.subTest(method), self.assertRaisesRegex(ccxt.OperationRejected, "nothing was sent"):
                getattr(exchange, method)(**arguments)
        self.assertEqual(self.live.transactions + self.test.transactions, [])

    async def test_a_waiting_watch_leaves_the_live_nodes_without_another_call(self) -> None:
        symbol, price = self.contract("-3700-C")
        exchange = self.exchange(urls={"api": self.live.url, "test": self.test.url})
        await exchange.watch_order_book(symbol)
        waiting = asyncio.create_task(exchange.watch_order_book(symbol))
        await asyncio.sleep(0)
        exchange.set_sandbox_mode(True)
        await asyncio.wait_for(waiting, PATIENCE)
        self.assertGreater(self.test.streams, 0)

        waiting = asyncio.create_task(exchange.watch_order_book(symbol))
        await asyncio.sleep(0)
        exchange.urls["api"], streams = self.live.url, self.live.streams
        self.offer(symbol, 1, price)
        await asyncio.wait_for(waiting, PATIENCE)
        self.assertGreater(self.live.streams, streams)

    async def test_a_waiting_watch_follows_the_nodes_and_the_account(self) -> None:
        symbol, price = self.contract("-2100-C")
        exchange = self.exchange(urls={"api": self.live.url, "test": self.test.url})
        await exchange.watch_order_book(symbol)
        waiting = asyncio.create_task(exchange.watch_order_book(symbol))
        await asyncio.sleep(0)
        exchange.set_sandbox_mode(True)
        await exchange.fetch_time()
        await asyncio.wait_for(waiting, PATIENCE)
        self.assertGreater(self.test.streams, 0)

        since = self.maker.fetch_order(self.offer(symbol, 1, price)["id"])["timestamp"]
        self.take(symbol, 1)
        for name, side in (("maker1", "sell"), ("maker2", "buy")):
            exchange.unchecked.walletAddress = self.accounts[name].account
            (fill,) = await self.collect(exchange.watch_my_trades, symbol, 1, since=since)
            self.assertEqual(fill["side"], side)

    async def test_a_framework_finds_the_registered_exchange_with_its_settings(self) -> None:
        modules = [importlib.import_module(name) for name in ("ccxt", "ccxt.async_support", "ccxt.pro")]
        for module in modules:
            self.enterContext(patch.dict(vars(module), exchanges=list(module.exchanges)))
        for kind in (Novation, AsyncNovation, Novation):
            kind.register(self.settings())
        self.assertEqual([module.exchanges.count("novation") for module in modules], [1, 1, 1])
        config = {"apiKey": "unused", "walletAddress": None, "options": {"defaultType": "future"}}
        blocking = modules[0].novation(config)
        self.addCleanup(blocking.close)
        async with modules[2].novation(config) as awaited:
            for balance in (blocking.fetch_balance(), await awaited.fetch_balance()):
                self.assertEqual(balance["info"]["account"], self.accounts["maker1"].account)


class CcxtArgumentTests(TwoTraders):
    expiry = "260422"

    def restarted(self, node: str | None = None, **options: Any) -> Any:
        exchange = Novation(self.settings(node=node))
        exchange.options.update(options)
        self.addCleanup(exchange.close)
        return Validated(exchange)

    def test_numpy_s_scalars_and_arrays_count_as_python_s(self) -> None:
        symbol, price = self.contract("-2450-C")
        client_id = numpy.int64(new_id())
        order = patiently(
            self.maker.create_order,
            *(numpy.str_(symbol), "limit", "sell", numpy.float32(0.1), numpy.int64(price)),
            {"postOnly": numpy.True_, "hedged": numpy.False_, "clientOrderId": client_id},
        )
        self.assertEqual(pick(order, "amount price postOnly clientOrderId"), (0.1, price, True, str(client_id)))
        since, until = numpy.int64(0), numpy.float64(self.maker.milliseconds() + 60_000)
        self.assertEqual(ids(self.maker.fetch_orders(symbol, since, numpy.int32(5), {"until": until})), [order["id"]])
        self.assertEqual(len(self.maker.fetch_tickers(numpy.array([symbol, "ETH/USD:USD-260422"]))), 2)
        self.assertEqual(ids(self.maker.cancel_orders(numpy.array([int(order["id"])]))), [order["id"]])

    def test_an_order_ignores_only_what_cannot_change_it(self) -> None:
        symbol, price = self.contract("-2800-C")
        order = self.offer(symbol, 1, price, type="option", marginMode="cross", hedged=False, created=1)
        for name, value in {"marginMode": "isolated", "hedged": True, "type": "stopLimit", "leverage": 5}.items():
            with self.subTest(name), self.assertRaisesRegex(ccxt.BadRequest, name):
                self.offer(symbol, 1, price, **{name: value})
        self.assertRaises(ccxt.BadRequest, self.maker.cancel_all_orders, None, {"type": "future"})
        self.assertEqual(self.maker.fetch_open_orders(params={"type": "future"}), [])
        self.assertEqual(self.maker.fetch_orders(symbol, params={"type": "future"}), [])
        self.assertEqual(ids(self.maker.fetch_orders(symbol, params={"type": "option"})), [order["id"]])
        self.assertEqual(ids(self.maker.fetch_open_orders(symbol)), [order["id"]])
        tagging = self.restarted(ignoredParams=["tag", "reduceOnly"])
        tagging.load_markets()
        self.assertEqual(tagging.cancel_order(order["id"], symbol, {"tag": "x"})["status"], "canceled")
        with self.assertRaisesRegex(ccxt.InvalidOrder, "notReducing"):
            patiently(tagging.create_order, symbol, "limit", "sell", 1, price, {"tag": "x", "reduceOnly": True})

    def test_a_read_warns_of_a_parameter_that_it_ignores(self) -> None:
        with self.assertWarnsRegex(UserWarning, "recvWindow"):
            self.assertIn("USD", self.maker.fetch_balance({"type": "swap", "recvWindow": 5000}))

    def test_text_ids_come_back_and_a_retry_places_nothing_even_after_a_restart(self) -> None:
        symbol, price = self.contract("-3150-C")
        file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "ids"
        # The last is a number that looks like a packed name.
        texts = ["grid-12", "007", "a7c1e0f2-5b1d-4c58-9a53-0d5f0c6b2e11", "zürich\n1", "16691747803285239570"]
        first = self.restarted(clientOrderIdFile=file)
        calls = [(symbol, "limit", "sell", 1, price, {"clientOrderId": text}) for text in texts]
        orders = [patiently(first.create_order, *call) for call in calls]
        self.assertEqual([order["clientOrderId"] for order in orders], texts)
        # A program that retries across an upgrade relies on these very numbers.
        numbers = [order["info"]["orders"][0]["clientId"] for order in orders]
        self.assertEqual(numbers[:3], ["16691747803285239569", "16691747593918644289", "11989769015027482268"])

        def listed(exchange: Any) -> list[str]:
            return [order["clientOrderId"] for order in exchange.fetch_open_orders(symbol)]

        self.assertEqual(listed(self.restarted(clientOrderIdFile=file)), texts)
        forgetful = self.restarted()
        shown = listed(forgetful)
        self.assertEqual(shown[:4], texts[:2] + numbers[2:4])
        self.assertNotEqual(shown[4], texts[4])
        for names in (shown, texts):
            self.assertEqual(ids([forgetful.fetch_order_with_client_order_id(name) for name in names]), ids(orders))
        self.assertEqual(listed(forgetful), texts)
        self.assertEqual(ids([self.restarted().create_order(*call) for call in calls]), ids(orders))
        self.assertEqual(ids(forgetful.cancel_orders_with_client_order_ids(texts)), ids(orders))

    def test_a_file_of_ids_that_cannot_be_written_only_warns(self) -> None:
        exchange = self.restarted(clientOrderIdFile=self.net.folder)
        with self.assertWarnsRegex(UserWarning, "clientOrderIdFile"), self.assertRaises(ccxt.OrderNotFound):
            exchange.cancel_order_with_client_order_id("a long text")

    def test_a_timeout_names_the_text_id(self) -> None:
        symbol, price = self.contract("-3350-C")
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        proxy.faults = [Fault(False, 403)]
        with self.assertRaises(ccxt.RequestTimeout) as timeout:
            self.restarted(proxy.url).create_order(symbol, "limit", "sell", 1, price, {"clientOrderId": "a long text"})
        self.assertEqual(timeout.exception.client_order_id, "a long text")
