"""Several orders in one transaction of the ccxt class: batches, and an entry with its exits."""

from functools import partial
from typing import Any

import ccxt  # type: ignore[import-untyped]
from ccxt_support import TwoTraders, Validated, ids, new_id, patiently, pick
from faulty_proxy import Fault, FaultyProxy
from local_network import DELAYS, execute, until
from novation import Cancel
from novation.ccxt import Novation


def limit(symbol: str, side: str, amount: float, price: float, **params: Any) -> dict[str, Any]:
    return {"symbol": symbol, "type": "limit", "side": side, "amount": amount, "price": price, "params": params}


def statuses(rows: list[dict[str, Any]]) -> list[str]:
    return [row["status"] for row in rows]


def placed(exchange: Any, orders: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """The orders have client IDs, so this can repeat the batch if a busy machine has had one of them refused."""

    def attempt() -> list[dict[str, Any]] | None:
        rows: list[dict[str, Any]] = patiently(exchange.create_orders, orders)
        return None if any(row["info"].get("code") in DELAYS for row in rows) else rows

    return until(attempt, "fresh prices")


class CcxtBatchTests(TwoTraders):
    expiry = "260624"

    def setUp(self) -> None:
        self.addCleanup(execute, self.accounts["maker2"], Cancel(all=True))

    def test_each_order_of_a_batch_has_its_own_outcome(self) -> None:
        symbol, price = self.contract("-3500-C")
        self.offer(symbol, 0.3, price)
        terms = [("buy", 0.1, price), ("sell", 5000, price + 9), ("buy", 0.5, price), ("sell", 1, price + 5)]
        rows = placed(self.taker, [limit(symbol, *each, clientOrderId=new_id()) for each in terms])
        self.assertEqual(statuses(rows), ["closed", "rejected", "open", "open"])
        self.assertEqual([[trade["amount"] for trade in row["trades"]] for row in rows], [[0.1], [], [0.2], []])
        self.assertEqual(rows[1]["info"]["code"], "insufficientMargin")
        self.assertEqual(len({row["info"]["transaction"] for row in rows if row["id"]}), 1)

        filled, _, bid, ask = ids(rows)
        changes = [{"id": bid, "symbol": symbol, "price": price - 1}, {"id": ask, "symbol": symbol, "amount": 5000}]
        edited = patiently(self.taker.edit_orders, changes)
        self.assertEqual([pick(row, "id status") for row in edited], [(bid, "open"), (ask, "rejected")])
        self.assertEqual(pick(edited[0], "price filled"), (price - 1, 0.2))

        cancelled = self.taker.cancel_orders([filled, bid], symbol)
        self.assertEqual([pick(row, "id status") for row in cancelled], [(filled, "rejected"), (bid, "canceled")])
        self.assertEqual(statuses(self.taker.cancel_orders_for_symbols([{"id": ask, "symbol": symbol}])), ["canceled"])
        self.assertRaises(ccxt.OrderNotFound, self.taker.cancel_orders, [bid, ask])
        self.assertEqual(self.taker.fetch_canceled_and_closed_orders(symbol), self.taker.fetch_orders(symbol))

    def test_an_order_that_has_just_traded_does_not_hold_back_the_amendments_of_the_others(self) -> None:
        symbol, price = self.contract("-2450-C")
        filled, half, resting = (self.offer(symbol, 1, price + step)["id"] for step in range(3))
        patiently(self.taker.create_order, symbol, "limit", "buy", 1.5, price + 1)
        changes = [
            {"id": each, "symbol": symbol, "amount": 0.5, "price": price + 5} for each in (filled, half, resting)
        ]
        rows = patiently(self.maker.edit_orders, changes)
        expected = [(filled, "rejected", None), (half, "rejected", None), (resting, "open", price + 5)]
        self.assertEqual([pick(row, "id status price") for row in rows], expected)
        self.assertRaises(ccxt.OrderNotFound, self.maker.edit_orders, changes[:2])
        self.assertRaises(ccxt.InvalidOrder, self.maker.edit_orders, [{**changes[1], "amount": -1}, changes[2]])

    def test_a_batch_of_cancels_ignores_neither_its_ids_nor_the_parameters_of_an_order(self) -> None:
        symbol, price = self.contract("-2800-C")
        first = self.offer(symbol, 1, price)
        stop = self.offer(symbol, 1, price / 3, triggerPrice=price / 2)
        self.assertEqual(ids(self.maker.cancel_orders([first["id"]], symbol, {"clientOrderIds": []})), [first["id"]])
        cancel = self.maker.cancel_orders_for_symbols
        self.assertRaises(ccxt.BadRequest, cancel, [{"id": stop["id"], "params": {"subAccount": "other"}}])
        self.assertEqual(ids(cancel([{"params": {"clientOrderId": stop["clientOrderId"]}}])), [stop["id"]])

    def test_an_order_that_a_later_one_of_its_batch_has_cancelled_is_not_open(self) -> None:
        symbol, price = self.contract("-2100-C")
        self.offer(symbol, 0.25, price)
        rows = placed(self.taker, [limit(symbol, side, 1, price, clientOrderId=new_id()) for side in ("buy", "sell")])
        self.assertEqual([pick(row, "status filled") for row in rows], [("canceled", 0.25), ("open", 0)])

    def test_a_batch_with_a_bad_argument_or_no_accepted_order_raises_and_places_nothing(self) -> None:
        symbol, price = self.contract("-3700-C")
        good = limit(symbol, "buy", 1, price, clientOrderId="twice")
        for error, orders in (
            (ccxt.InvalidOrder, [good, limit(symbol, "buy", -1, price)]),
            (ccxt.InvalidOrder, [good, good]),
            (ccxt.BadRequest, [good, {**limit(symbol, "buy", 1, price), "postOnly": True}]),
            (ccxt.BadSymbol, [good, limit("ETH/USD", "buy", 1, price)]),
            (ccxt.InsufficientFunds, [limit(symbol, "sell", 5000, price)] * 2),
        ):
            with self.subTest(orders):
                self.assertRaises(error, patiently, self.taker.create_orders, orders)
        self.assertEqual(self.taker.fetch_orders(symbol), [])
        self.assertEqual((self.taker.create_orders([]), self.taker.cancel_orders([])), ([], []))

    def test_a_repeated_batch_places_only_what_is_missing(self) -> None:
        symbol, price = self.contract("-4200-C")
        orders = [limit(symbol, "buy", 1, price - step, clientOrderId=f"batch {new_id()}") for step in range(3)]
        first = placed(self.taker, orders[1:])
        unchecked = Novation(self.settings("maker2"))
        self.addCleanup(unchecked.close)
        unchecked.options["checkClientOrderIds"] = False
        rows = placed(Validated(unchecked), orders)
        self.assertEqual(ids(rows)[1:], ids(first))
        too_large = limit(symbol, "sell", 5000, price + 9, clientOrderId=new_id())
        for exchange in (self.taker, Validated(unchecked)):
            self.assertEqual(ids(placed(exchange, orders)), ids(rows))
            # An exception would say that none of them has executed.
            for batch, refused in (([too_large, *orders], 0), ([*orders, too_large], 3)):
                answers = placed(exchange, batch)
                self.assertEqual(answers.pop(refused)["info"]["code"], "insufficientMargin")
                self.assertEqual(ids(answers), ids(rows))
        self.assertEqual(len(self.taker.fetch_orders(symbol)), 3)

    def test_no_order_of_a_lost_batch_is_refused_while_it_can_still_arrive(self) -> None:
        symbol, price = self.contract("-4050-C")
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        remote = Novation(self.settings("maker2", proxy.url))
        self.addCleanup(remote.close)
        proxy.faults = [Fault(False, 403)]
        orders = [limit(symbol, "buy", 1, price), limit(symbol, "sell", 5000, price + 9)]
        with self.assertRaises(ccxt.RequestTimeout) as timeout:
            remote.create_orders(orders)
        for order, name in zip(orders, timeout.exception.client_order_ids, strict=True):
            order["params"] = {"clientOrderId": name}
        self.assertRaises(ccxt.RequestTimeout, remote.create_orders, orders)
        with self.assertRaises(ccxt.RequestTimeout):
            remote.cancel_orders([], symbol, {"clientOrderIds": timeout.exception.client_order_ids})


class CcxtExitTests(TwoTraders):
    expiry = "260422"

    def setUp(self) -> None:
        self.addCleanup(execute, self.accounts["maker2"], Cancel(all=True))

    def exits(self, symbol: str) -> list[tuple[Any, ...]]:
        triggers = self.taker.fetch_open_orders(symbol, params={"trigger": True})
        return [pick(order, "type side amount triggerPrice reduceOnly") for order in triggers]

    def test_exits_close_what_their_entry_has_filled(self) -> None:
        symbol, price = self.contract("-3150-P")
        low, high = price / 2, price * 2
        self.offer(symbol, 0.4, price)
        params = {"stopLoss": {"triggerPrice": low}, "takeProfit": {"triggerPrice": high, "price": high - 1}}
        call = (symbol, "market", "buy", 1, None, {**params, "clientOrderId": new_id()})
        entry = patiently(self.taker.create_order, *call)
        self.assertEqual(pick(entry, "filled stopLossPrice takeProfitPrice"), (0.4, low, high))
        self.assertEqual(self.taker.create_order(*call)["id"], entry["id"])
        self.assertEqual(self.exits(symbol), [("market", "sell", 0.4, low, True), ("limit", "sell", 0.4, high, True)])
        stop, target = self.client.account(self.accounts["maker2"].account).details.triggers
        self.assertEqual((stop.when, target.when, stop.partner), ("atOrBelow", "atOrAbove", target.id))

    def test_an_exit_that_fires_closes_the_position_and_cancels_the_other(self) -> None:
        symbol, mark = self.contract("-5250-P")
        # The entry is so cheap that the mark is already beyond its target.
        cheap, target = mark * 8 // 10, mark * 83 // 100
        self.offer(symbol, 1, cheap + 1, allowFarPrice=True)
        patiently(self.maker.create_order, symbol, "limit", "buy", 1, cheap)
        params = {"stopLoss": mark / 2, "takeProfit": {"triggerPrice": target, "price": cheap}, "allowFarPrice": True}
        self.assertEqual(patiently(self.taker.create_order, symbol, "market", "buy", 1, None, params)["filled"], 1)
        until(lambda: not self.taker.fetch_position(symbol), "the exit")
        self.assertEqual(statuses(self.taker.fetch_orders(symbol)), ["closed", "canceled", "closed"])

    def test_the_exits_of_a_resting_entry_grow_with_it_and_end_with_it_if_it_has_no_fill(self) -> None:
        symbol, price = self.contract("-3350-P")
        sell = self.taker.create_order_with_take_profit_and_stop_loss
        entry = patiently(sell, symbol, "limit", "sell", 1, price, price / 2, price * 2, {})
        self.assertEqual([row[1:3] for row in self.exits(symbol)], [("buy", 0)] * 2)
        edit = (self.taker.edit_order, entry["id"], symbol, "limit", "sell")
        self.assertEqual(patiently(*edit, 0.5)["amount"], 0.5)
        self.assertRaisesRegex(ccxt.InvalidOrder, "linkedOrder", patiently, *edit, None, price + 1)
        self.taker.cancel_order(entry["id"])
        self.assertEqual(self.exits(symbol), [])
        params = {"stopLoss": price * 2, "takeProfit": {"triggerPrice": None}}
        patiently(self.taker.create_order, symbol, "limit", "sell", 1, price, params)
        patiently(self.maker.create_order, symbol, "market", "buy", 0.25)
        self.assertEqual(self.exits(symbol), [("market", "buy", 0.25, price * 2, True)])

    def test_an_entry_does_not_inherit_the_exits_of_an_earlier_one(self) -> None:
        symbol, price = self.contract("-4050-C")
        buy = partial(self.taker.create_order_with_take_profit_and_stop_loss, symbol, "limit", "buy", 1, price)
        shared: dict[str, Any] = {"postOnly": True}
        for params in ({}, {"params": shared}):
            patiently(buy, takeProfit=price * 2, **params)
            entry = patiently(buy, stopLoss=price / 2, **params)
            self.assertEqual(pick(entry, "stopLossPrice takeProfitPrice"), (price / 2, None))
        self.assertEqual(shared, {"postOnly": True})

    def test_exits_that_would_not_do_what_they_say_are_refused_with_their_entry(self) -> None:
        symbol, price = self.contract("-3500-P")
        low = {"triggerPrice": price / 2}
        for error, params in (
            (ccxt.InvalidOrder, {"stopLoss": {**low, "amount": 0.5}}),
            (ccxt.InvalidOrder, {"stopLoss": {**low, "priceType": "last"}}),
            (ccxt.InvalidOrder, {"stopLoss": low, "triggerPrice": price * 2}),
            (ccxt.InvalidOrder, {"stopLoss": low, "reduceOnly": True}),
            (ccxt.ArgumentsRequired, {"stopLoss": {"price": 1}}),
            (ccxt.ArgumentsRequired, {"stopLoss": {**low, "type": "limit"}}),
            (ccxt.BadRequest, {"stopLoss": {**low, "trailingPercent": 1}}),
        ):
            with self.subTest(params), self.assertRaisesRegex(error, "stopLoss|takeProfit"):
                self.taker.create_order(symbol, "limit", "buy", 1, price, params)
        self.assertEqual(self.taker.fetch_orders(symbol), [])


class CcxtWideSpreadTests(TwoTraders):
    expiry = "260624"

    def test_a_stop_that_has_been_reached_already_is_refused_with_its_entry(self) -> None:
        symbol, mark = self.contract("-4550-P")
        self.addCleanup(execute, self.accounts["maker2"], Cancel(all=True))
        index, ask = self.taker.fetch_ticker(symbol)["indexPrice"], mark * 103 // 100
        self.offer(symbol, 1, ask)
        buy = partial(patiently, self.taker.create_order, symbol, "limit", "buy", 1, ask)
        # A put falls as the index rises, so its stop belongs above the index.
        on_index = {"priceType": "index", "price": mark * 3 // 4}
        for stop in (mark * 1.015, {**on_index, "triggerPrice": index * 0.9}):
            with self.subTest(stop), self.assertRaisesRegex(ccxt.InvalidOrder, "the stop .* at once"):
                buy({"stopLoss": stop})
        self.assertEqual(self.taker.fetch_orders(symbol), [])
        buy({"stopLoss": {**on_index, "triggerPrice": index * 1.1}})
        self.assertEqual([pick(row, "side amount") for row in self.taker.fetch_open_orders(symbol)], [("sell", 1)])
