"""The asyncio ccxt class and its streams on a real node. `ccxt_support` hands every result to ccxt's validators."""

import asyncio

import ccxt  # type: ignore[import-untyped]
from ccxt_support import Watchers, new_id, patiently
from faulty_proxy import FaultyProxy
from local_network import PATIENCE, execute
from novation import TransferPositions


class CcxtWatchTests(Watchers):
    async def test_every_read_gives_what_the_blocking_class_gives(self) -> None:
        symbol, price = self.contract("-3150-P")
        order = self.offer(symbol, 2, price)
        self.take(symbol, 1)
        exchange = self.exchange()
        for name in ("trades", "my_trades", "orders", "open_orders", "closed_orders", "canceled_orders", "ohlcv"):
            self.assertEqual(
                await getattr(exchange, f"fetch_{name}")(symbol), getattr(self.maker, f"fetch_{name}")(symbol)
            )
        for name in ("ticker", "order_book", "option", "greeks", "position"):
            self.assertEqual((await getattr(exchange, f"fetch_{name}")(symbol))["symbol"], symbol)
        self.assertIn(symbol, await exchange.fetch_option_chain("ETH"))
        self.assertEqual(await exchange.fetch_order(order["id"]), self.maker.fetch_order(order["id"]))
        self.assertGreater((await exchange.fetch_balance())["USD"]["free"], 0)

    async def test_more_books_than_a_client_has_streams_stay_current(self) -> None:
        symbol, price = self.contract("-3000-P")
        exchange = self.exchange()
        others = [name for name in await exchange.load_markets() if name.startswith("BTC")][:70]
        books = await asyncio.gather(*map(exchange.watch_order_book, [symbol, *others]))
        self.assertEqual([book["symbol"] for book in books], [symbol, *others])
        self.offer(symbol, 1, price)
        self.offer(symbol, 2, price + 1)
        async with asyncio.timeout(PATIENCE):
            while (await exchange.watch_order_book(symbol))["asks"] != [[price, 1], [price + 1, 2]]:
                pass
            self.take(symbol, 1)
            self.assertEqual((await exchange.watch_order_book(symbol, 1))["asks"], [[price + 1, 2]])
        self.assertEqual(books[0]["asks"], [])
        waiting = asyncio.create_task(exchange.watch_order_book(symbol))
        await asyncio.sleep(0)
        await exchange.un_watch_order_book(symbol)
        with self.assertRaises(ccxt.UnsubscribeError):
            await waiting

    async def test_an_order_placed_just_after_the_first_watch_is_seen(self) -> None:
        symbol, price = self.contract("-2800-P")
        exchange = self.exchange()
        params = {"clientOrderId": new_id(), "triggerPrice": price * 2}
        place = [exchange.create_order(symbol, "market", "buy", 1, None, params) for _ in range(3)]
        async with asyncio.timeout(PATIENCE):
            first, second, *orders = await asyncio.gather(exchange.watch_orders(), exchange.watch_orders(), *place)
            self.assertEqual(first, second)
            self.assertEqual({order["id"] for order in orders}, {first[0]["id"]})
            await exchange.cancel_order(first[0]["id"])
            self.assertEqual([order["status"] for order in await exchange.watch_orders()], ["canceled"])

    async def test_each_fill_comes_once_whatever_interrupts_the_watch(self) -> None:
        symbol, price = self.contract("")
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        # Every connection breaks within a few events.
        proxy.stream_bytes = 2000
        exchange = self.exchange("maker2", proxy.url)
        start = exchange.milliseconds()
        self.offer(symbol, 1, price)
        self.take(symbol, 0.01)
        fills = await self.collect(exchange.watch_my_trades, symbol, 1, since=start)
        with self.assertRaises(TimeoutError):
            await asyncio.wait_for(exchange.watch_my_trades(symbol), 0.05)
        for size in range(2, 7):
            self.take(symbol, size / 100)
        parent = self.net.trader("maker2", self.client)
        execute(self.accounts["maker2"], TransferPositions(parent.account, {"ETH-1APR26": "0.05"}))
        execute(parent, TransferPositions(self.accounts["maker2"].account, {"ETH-1APR26": "0.05"}))
        fills += await self.collect(exchange.watch_my_trades, symbol, 7, limit=2)
        recorded = self.taker.fetch_my_trades(symbol)
        self.assertEqual([{**fill, "info": None} for fill in fills], [{**fill, "info": None} for fill in recorded])
        self.assertGreater(proxy.streams, 1)

    async def test_a_since_before_the_running_stream_is_refused_instead_of_ignored(self) -> None:
        symbol, price = self.contract("-2450-C")
        self.offer(symbol, 2, price)
        self.take(symbol, 1)
        last_seen = self.taker.fetch_my_trades(symbol)[0]["timestamp"]
        exchange = self.exchange("maker2")
        await exchange.load_markets()
        with self.assertRaises(TimeoutError):
            await asyncio.wait_for(exchange.watch_orders(), 0.05)
        async with asyncio.timeout(PATIENCE):
            with self.assertRaisesRegex(ccxt.BadRequest, "started the account's stream after"):
                await exchange.watch_my_trades(symbol, last_seen)
        taken = self.take(symbol, 1)
        (fill,) = await self.collect(exchange.watch_my_trades, symbol, 1, since=taken["timestamp"])
        self.assertEqual(fill["order"], taken["id"])

    async def test_a_restarted_program_sees_what_became_of_orders_from_before_its_since(self) -> None:
        symbol, price = self.contract("-2100-P")
        order = self.offer(symbol, 1, price + 1)
        stopped = self.maker.fetch_order(order["id"])["timestamp"] + 1
        patiently(self.taker.create_order, symbol, "market", "buy", 1, None, {"allowFarPrice": True})
        for has_new_updates in (True, False):
            exchange = self.exchange(newUpdates=has_new_updates)
            # Watching the balance first must not fix the start of the orders.
            await exchange.watch_balance()
            (seen,) = await self.collect(exchange.watch_orders, symbol, 1, since=stopped)
            self.assertEqual((seen["id"], seen["status"]), (order["id"], "closed"))

    async def test_a_since_before_the_node_s_history_warns_of_the_gap(self) -> None:
        symbol, price = self.contract("-5250-P")
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        proxy.stream_bytes = 10**9
        path = f"/v1/accounts/{self.accounts['maker1'].account}/orders"
        proxy.edits[path] = lambda page: page["coverage"].update(complete=False)
        self.offer(symbol, 1, price + 1)
        with self.assertWarnsRegex(UserWarning, "history begins at"):
            await self.collect(self.exchange(node=proxy.url).watch_orders, symbol, 1, since=0)

    async def test_a_watch_resumes_after_no_node_has_served_it(self) -> None:
        symbol, price = self.contract("-2450-P")
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        exchange = self.exchange("maker2", proxy.url)
        await exchange.load_markets()
        proxy.stream_bytes = 1000
        # The first outage comes before the stream has started, and the second one breaks it.
        for _ in range(2):
            proxy.headers["Content-Encoding"] = "unreadable"
            with self.assertRaises(ccxt.OperationFailed):
                watch = asyncio.create_task(exchange.watch_my_trades(symbol))
                # These events use up the bytes that the proxy allows an open stream.
                for _ in range(3):
                    patiently(self.taker.create_order, symbol, "limit", "buy", 1, 0.1, {"timeInForce": "IOC"})
                await watch
            self.offer(symbol, 1, price + 1)
            taken = self.take(symbol, 1)
            proxy.headers.clear()
            (fill,) = await self.collect(exchange.watch_my_trades, symbol, 1)
            self.assertEqual(fill["order"], taken["id"])

    async def test_without_new_updates_a_watch_returns_all_recent_rows(self) -> None:
        symbol, price = self.contract("-4050-C")
        exchange = self.exchange(newUpdates=False)
        start = exchange.milliseconds()
        orders = []
        for _ in range(2):
            orders.append(self.offer(symbol, 1, price)["id"])
            async with asyncio.timeout(PATIENCE):
                self.assertEqual([order["id"] for order in await exchange.watch_orders(symbol, start)], orders)

    async def test_closing_ends_the_watches_and_leaves_no_task(self) -> None:
        symbol, _ = self.contract("-4200-C")
        before = asyncio.all_tasks()
        exchange = self.exchange()
        await exchange.watch_order_book(symbol)
        await exchange.watch_positions([symbol])
        calls = exchange.watch_order_book(symbol), exchange.watch_trades(symbol), exchange.watch_positions([symbol])
        watches = asyncio.gather(*calls, exchange.watch_orders(), return_exceptions=True)
        await exchange.fetch_balance()
        await exchange.close()
        self.assertEqual([type(result) for result in await watches], [ccxt.ExchangeClosedByUser] * 4)
        self.assertEqual(asyncio.all_tasks(), before)
        with self.assertRaises(ccxt.ExchangeClosedByUser):
            await exchange.fetch_ticker(symbol)
