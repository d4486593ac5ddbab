"""The ccxt class behind a proxy that loses replies: no order executes twice, or is refused if it may have executed."""

from functools import partialmethod
from typing import Any
from unittest.mock import patch

import ccxt  # type: ignore[import-untyped]
from ccxt_support import TwoTraders, Validated, new_id, patiently
from faulty_proxy import Fault, FaultyProxy, Handler
from local_network import until
from novation import Transaction
from novation.ccxt import Novation


class CcxtRetryTests(TwoTraders):
    def setUp(self) -> None:
        self.proxy = FaultyProxy(self.net.socket)
        self.addCleanup(self.proxy.stop)
        self.remote: Any = Validated(Novation(self.settings("maker2", self.proxy.url)))
        self.addCleanup(self.remote.close)
        self.addCleanup(self.taker.cancel_all_orders)

    def lose(self, *order: Any, forwards: bool) -> str:
        """The client ID of an order whose reply is a 403, which proxies also give in place of a lost one."""
        self.proxy.faults = [Fault(forwards, 403)]
        with self.assertRaises(ccxt.RequestTimeout) as timeout:
            self.remote.create_order(*order)
        return str(timeout.exception.client_order_id)

    def test_a_retry_returns_the_order_that_executed(self) -> None:
        symbol, price = self.contract("-2100-C")
        self.offer(symbol, 1, price)

        def executed_unseen() -> dict[str, str] | None:
            client_id = self.lose(symbol, "market", "buy", 1, forwards=True)
            return {"clientOrderId": client_id} if self.taker.fetch_position(symbol) else None

        params = until(executed_unseen, "fresh prices")
        self.offer(symbol, 1, price + 1)
        # The last two stand for a restarted program, of which one relies on the network's memory alone.
        unchecked = Novation(self.settings("maker2"))
        self.addCleanup(unchecked.close)
        unchecked.options["checkClientOrderIds"] = False
        for exchange in (self.remote, self.taker, Validated(unchecked)):
            order = exchange.create_order(symbol, "market", "buy", 1, None, params)
            self.assertEqual((order["status"], order["average"]), ("closed", price))
            self.assertRaises(ccxt.DuplicateOrderId, exchange.create_order, symbol, "market", "buy", 2, None, params)
        self.assertEqual(self.taker.fetch_position(symbol)["contracts"], 1)

    def test_a_retry_that_the_history_knows_is_not_sent(self) -> None:
        """So it does not matter whether the network still remembers the client ID."""
        symbol, price = self.contract("-3500-C")
        order = (symbol, "limit", "buy", 1, price, {"clientOrderId": new_id(), "timeInForce": "IOC"})
        first = patiently(self.taker.create_order, *order)
        self.assertEqual(self.remote.create_order(*order)["id"], first["id"])
        self.assertEqual(self.proxy.transactions, [])

    def test_nothing_is_refused_or_missing_while_the_first_attempt_can_still_arrive(self) -> None:
        symbol, price = self.contract("-3700-C")
        ask = self.offer(symbol, 1, price)
        order = (symbol, "limit", "buy", 1, price, {"clientOrderId": new_id(), "postOnly": True})
        params = {"clientOrderId": self.lose(*order, forwards=False)}
        self.assertRaises(ccxt.RequestTimeout, self.remote.create_order, *order)
        self.assertRaises(ccxt.RequestTimeout, self.remote.fetch_order, None, symbol, params)
        self.assertRaises(ccxt.RequestTimeout, self.remote.cancel_order, None, symbol, params)
        self.maker.cancel_order(ask["id"])
        receipt = self.client.send(Transaction(self.proxy.transactions[0]))
        self.assertEqual(self.remote.create_order(*order)["id"], str(receipt.orders[0].id))
        self.assertEqual(self.remote.cancel_order(None, symbol, params)["status"], "canceled")
        self.assertRaises(ccxt.OrderNotFound, self.remote.cancel_order, None, symbol, params)

    def test_a_retry_is_unknown_if_no_node_can_look_it_up(self) -> None:
        symbol, price = self.contract("-3700-P")
        order = (symbol, "limit", "buy", 1, price, {"clientOrderId": new_id()})
        # The first attempt is then too old to arrive.
        with patch("novation.ccxt._unsettled.LIFETIME_SECONDS", -10):
            self.lose(*order, forwards=True)
        restarted = Novation(self.settings("maker2", self.proxy.url))
        self.addCleanup(restarted.close)
        restarted.load_markets()
        for code, status in (("historyOff", 404), ("pruned", 410)):
            body = f'{{"error": {{"code": "{code}", "message": "no", "hint": ""}}}}'.encode()
            with patch.object(Handler, "do_GET", partialmethod(Handler.answer, status, body)):
                for exchange in (self.remote, restarted):
                    with self.assertRaisesRegex(ccxt.OperationFailed, "cannot tell whether") as unknown:
                        exchange.create_order(*order)
                    self.assertEqual(unknown.exception.client_order_id, order[-1]["clientOrderId"])
        self.assertEqual(len(self.proxy.transactions), 1)

    def test_a_market_order_takes_an_absurd_offer_only_with_the_override(self) -> None:
        symbol, price = self.contract("-2450-C")
        self.offer(symbol, 1, price)
        self.take(symbol, 1)
        patiently(self.taker.create_order, symbol, "limit", "sell", 1, 2 * price)
        for params in ({}, {"reduceOnly": True}):
            with self.assertRaisesRegex(ccxt.InvalidOrder, "far from the mark"):
                self.maker.create_order(symbol, "market", "buy", 1, None, params)
        meant = {"reduceOnly": True, "allowFarPrice": True}
        closed = patiently(self.maker.create_order, symbol, "market", "buy", 1, None, meant)
        self.assertEqual(closed["filled"], 1)

    def test_a_refused_order_leaves_its_client_id_free(self) -> None:
        symbol, price = self.contract("-3850-C")
        self.offer(symbol, 1, price)
        params = {"clientOrderId": new_id(), "postOnly": True}
        with self.assertRaises(ccxt.OrderImmediatelyFillable):
            patiently(self.remote.create_order, symbol, "limit", "buy", 1, price, params)
        self.assertRaises(ccxt.OrderNotFound, self.remote.fetch_order, None, symbol, {"clientOrderId": new_id()})
        order = patiently(self.remote.create_order, symbol, "limit", "buy", 1, price - 1, params)
        self.assertEqual(order["status"], "open")

    def test_lost_replies_to_amendments_and_cancels_are_timeouts_and_a_failed_read_is_none(self) -> None:
        symbol, price = self.contract("-3350-P")
        first, second = (patiently(self.remote.create_order, symbol, "limit", "buy", 1, price) for _ in range(2))
        self.proxy.faults = [Fault(True, 403)] * 2
        self.assertRaises(ccxt.RequestTimeout, self.remote.edit_order, first["id"], symbol, "limit", "buy", 0.5)
        self.assertRaises(ccxt.RequestTimeout, self.remote.cancel_order, first["id"])
        self.assertEqual(self.remote.fetch_order(first["id"])["status"], "canceled")
        self.proxy.edits[f"/v1/orders/{second['id']}/history"] = dict.clear
        cancelled = self.remote.cancel_order(second["id"])
        self.assertEqual((cancelled["status"], cancelled["remaining"], cancelled["filled"]), ("canceled", 1, None))
