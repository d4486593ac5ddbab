"""Sealed orders of the ccxt classes. A proxy shows what the node gets to see."""

import asyncio
from collections.abc import Callable
from typing import Any

import ccxt  # type: ignore[import-untyped]
from ccxt_support import TwoTraders, ids, new_id, patiently, pick
from faulty_proxy import FaultyProxy
from local_network import execute
from novation import Cancel, Transaction
from novation.ccxt import Novation
from novation.ccxt.pro import AsyncNovation


class CcxtSealedTests(TwoTraders):
    expiry = "260624"

    def setUp(self) -> None:
        self.addCleanup(execute, self.accounts["maker2"], Cancel(all=True))
        self.proxy = FaultyProxy(self.net.socket)
        self.addCleanup(self.proxy.stop)

    def pinned(self, **options: Any) -> dict[str, Any]:
        settings = self.settings("maker2", self.proxy.url)
        settings["options"] |= {"chainId": self.net.chain, "groupKey": self.net.group_key, **options}
        return settings

    def exchange(self, **options: Any) -> Any:
        exchange = Novation(self.pinned(**options))
        self.addCleanup(exchange.close)
        return exchange

    def sealed(self, call: Callable[..., Any], *arguments: Any) -> Any:
        """Requires that the call sends only envelopes, and that no read before them names a contract or an order."""
        self.proxy.transactions.clear()
        self.proxy.reads.clear()
        answer = patiently(call, *arguments)
        self.assertEqual({Transaction(data).is_sealed for data in self.proxy.transactions}, {True})
        for path in (path for sent, path in self.proxy.reads if not sent):
            self.assertNotRegex(path, r"ETH-|/orders/|[?&]id=")
        return answer

    def test_the_option_seals_orders_amendments_and_cancels(self) -> None:
        symbol, price = self.contract("-2800-P")
        exchange = self.exchange(sealed=True)
        self.offer(symbol, 0.3, price)
        self.assertEqual(self.sealed(exchange.create_order, symbol, "market", "buy", 0.1)["status"], "closed")

        bid = self.sealed(exchange.create_order, symbol, "limit", "buy", 0.5, price)
        edited = self.sealed(exchange.edit_order, bid["id"], symbol, "limit", "buy", 0.6, price - 1)
        self.assertEqual(pick(edited, "price filled remaining"), (price - 1, 0.2, 0.4))
        self.assertRaisesRegex(ccxt.InvalidOrder, "has filled", exchange.edit_order, bid["id"], symbol, None, None, 0.2)
        self.assertEqual(self.sealed(exchange.cancel_order, bid["id"], symbol)["status"], "canceled")
        self.assertRaises(ccxt.OrderNotFound, exchange.edit_order, bid["id"], symbol, None, None, 1)

        order = {"symbol": symbol, "type": "limit", "side": "buy", "amount": 0.1, "price": price - 1}
        first, second = ids(self.sealed(exchange.create_orders, [order, order]))
        rows = self.sealed(exchange.edit_orders, [{"id": each, "amount": 0.2} for each in (first, second)])
        self.assertEqual([row["remaining"] for row in rows], [0.2, 0.2])
        self.assertEqual(ids(self.sealed(exchange.cancel_orders, [first])), [first])
        self.assertEqual(ids(self.sealed(exchange.cancel_all_orders, symbol)), [second])

        patiently(exchange.create_order, symbol, "limit", "buy", 0.1, price - 1, {"sealed": False})
        self.assertFalse(Transaction(self.proxy.transactions[-1]).is_sealed)

    def test_the_parameter_seals_one_order_and_a_retry_finds_it(self) -> None:
        symbol, price = self.contract("-2450-P")
        self.offer(symbol, 0.2, price)
        terms = (symbol, "limit", "buy", 0.1, price, {"sealed": True, "clientOrderId": new_id()})

        async def create() -> Any:
            async with AsyncNovation(self.pinned()) as exchange:
                return await exchange.create_order(*terms)

        order = self.sealed(lambda: asyncio.run(create()))
        self.assertEqual(order["status"], "closed")
        self.assertEqual(self.exchange().create_order(*terms)["id"], order["id"])

    def test_what_cannot_be_sealed_is_not_sent(self) -> None:
        symbol, price = self.contract("-3700-P")
        terms = (symbol, "limit", "buy", 0.1, price)
        order = dict(zip(("symbol", "type", "side", "amount", "price"), terms, strict=True))
        exchange = self.exchange(sealed=True)
        with self.assertRaisesRegex(ccxt.InvalidOrder, "options.groupKey"):
            self.exchange(sealed=True, groupKey=None).create_order(*terms)
        with self.assertRaisesRegex(ccxt.BadRequest, "True or False"):
            self.exchange(sealed="yes").create_order(*terms)
        with self.assertRaisesRegex(ccxt.InvalidOrder, "needs reduceOnly"):
            exchange.create_order(*terms, {"triggerPrice": price + 1})
        with self.assertRaisesRegex(ccxt.BadRequest, "sealed or none"):
            exchange.create_orders([order, {**order, "params": {"sealed": False}}])
        with self.assertRaisesRegex(ccxt.InvalidOrder, "at most 64"):
            exchange.create_orders([order] * 65)
        with self.assertRaisesRegex(ccxt.NotSupported, "cannot be sealed"):
            exchange.cancel_all_orders_after(10_000, {"sealed": True})
        self.proxy.edits["/v1/sealing"] = lambda document: document.update(reason="disabled")
        with self.assertRaisesRegex(ccxt.OperationRejected, "does not take sealed orders"):
            exchange.create_order(*terms)
        self.assertEqual(self.proxy.transactions, [])
