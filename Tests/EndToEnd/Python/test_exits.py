"""What stops, cancels, market orders and protections do when no option is given, in the command, Python and ccxt."""

import asyncio
import json
import os
import subprocess
from decimal import Decimal
from typing import Any

import ccxt  # type: ignore[import-untyped]
import novation as n
from ccxt_support import TwoTraders, ids, patiently, pick
from local_network import DELAYS, PATIENCE, Devnet, execute, until
from novation.ccxt._symbols import name_of
from novation.models import Protection, WaitingTrigger


class ExitTests(TwoTraders):
    """The taker, `maker2`, is the trader under test."""

    expiry = "260624"

    @classmethod
    def network(cls) -> Devnet:
        net = Devnet("--validators", "1")
        cls.addClassCleanup(net.stop)
        return net

    def setUp(self) -> None:
        self.trader = self.accounts["maker2"]
        self.addCleanup(execute, self.trader, n.Cancel(all=True))

    def command(self, line: str, *actions: dict[str, Any]) -> subprocess.CompletedProcess[str]:
        """Runs it again if only a delay had it rejected. `actions` are the input of `submit -`."""
        signer = ["--key", "maker2", "--subaccount", "1", "--socket", self.net.socket, "--json"]
        words = [os.environ["NOVATION_EXECUTABLE"], *line.split(), *signer]
        text, home = json.dumps({"actions": actions}), {"HOME": str(self.net.folder)}

        def attempt() -> subprocess.CompletedProcess[str] | None:
            result = subprocess.run(words, input=text, env=home, capture_output=True, text=True, timeout=PATIENCE)
            return None if any(f'"{code}"' in result.stdout for code in DELAYS) else result

        return until(attempt, "fresh prices")

    def succeeds(self, line: str, *actions: dict[str, Any]) -> Any:
        result = self.command(line, *actions)
        self.assertEqual(result.returncode, 0, result.stderr)
        return json.loads(result.stdout)

    def triggers(self) -> list[WaitingTrigger]:
        return self.client.account(self.trader.account).details.triggers

    def protections(self) -> list[Protection]:
        return self.client.account(self.trader.account).details.protections

    def long(self, suffix: str) -> tuple[str, int]:
        symbol, price = self.contract(suffix)
        self.offer(symbol, 1, price)
        self.take(symbol, 1)
        return symbol, price

    def stops_of_every_client(self, symbol: str, level: int, reduce_only: bool | None) -> list[bool]:
        """Whether a stop to sell is reduce-only if the command, JSON, Python and ccxt place it."""
        name = name_of(symbol)
        flag = {None: "", True: "--reduce-only", False: "--no-reduce-only"}[reduce_only]
        stated = {} if reduce_only is None else {"reduceOnly": reduce_only}
        order = {"instrument": name, "side": "sell", "quantity": 1, "price": level - 10, **stated}
        self.succeeds(f"order place --instrument {name} --side sell --quantity 1 --market --stop {level} {flag}")
        self.succeeds("submit -", {"type": "trigger", **order, "trigger": {"when": "atOrBelow", "level": level}})
        execute(self.trader, n.Stop.market(self.client.instrument(name), "sell", 1, level, reduce_only=reduce_only))
        answer = patiently(self.taker.create_order, symbol, "market", "sell", 1, None, {"stopPrice": level, **stated})
        found = [stop.reduce_only for stop in self.triggers()]
        self.assertEqual(answer["reduceOnly"], found[-1])
        execute(self.trader, n.Cancel(triggers=True))
        return found

    def test_a_stop_is_reduce_only_if_it_has_something_to_close(self) -> None:
        symbol, price = self.contract("-3500-C")
        self.assertEqual(self.stops_of_every_client(symbol, price // 2, None), [False] * 4)
        bid = patiently(self.taker.create_order, symbol, "limit", "buy", 1, price)
        self.assertEqual(self.stops_of_every_client(symbol, price // 2, None), [True] * 4)
        self.offer(symbol, 1, price)
        self.assertEqual(self.taker.fetch_order(bid["id"])["status"], "closed")
        self.assertEqual(self.stops_of_every_client(symbol, price // 2, None), [True] * 4)
        self.assertEqual(self.stops_of_every_client(symbol, price // 2, False), [False] * 4)

    def test_the_exits_of_an_entry_in_the_same_transaction_are_reduce_only(self) -> None:
        symbol, price = self.contract("-3500-P")
        name, level = name_of(symbol), price // 2
        entry = {"instrument": name, "side": "buy", "quantity": 1, "price": price}
        stop = {**entry, "side": "sell", "price": level - 10, "trigger": {"when": "atOrBelow", "level": level}}
        bid, guard = n.Place(name, "buy", 1, price), n.Stop(n.Place(name, "sell", 1, level - 10), level)
        for send in (
            lambda: execute(self.trader, n.OneTriggersOther(bid, [guard])),
            lambda: execute(self.trader, bid, guard),
            lambda: self.succeeds(
                "submit -", {"type": "link", "kind": "oneTriggersOther", "order": entry, "triggers": [stop]}
            ),
            lambda: self.succeeds("submit -", {"type": "place", **entry}, {"type": "trigger", **stop}),
        ):
            send()
            self.assertEqual([row.reduce_only for row in self.triggers()], [True])
            execute(self.trader, n.Cancel(all=True))

    def test_a_sealed_stop_must_say_whether_it_may_open_a_position(self) -> None:
        symbol, price = self.contract("-3850-C")
        name = name_of(symbol)
        stop = n.Stop.market(self.client.instrument(name), "sell", 1, price // 2)
        self.assertRaisesRegex(n.InvalidInput, "reduce_only=True", self.trader.submit, stop, sealed=True)
        line = f"order place --instrument {name} --side sell --quantity 1 --market --stop {price // 2} --sealed"
        self.assertIn("--no-reduce-only", self.command(line).stderr)
        self.assertEqual(self.triggers(), [])

    def test_ccxt_s_market_stop_stays_one_if_it_has_a_price(self) -> None:
        symbol, price = self.long("-3150-C")
        patiently(self.taker.create_order, symbol, "market", "sell", 1, price, {"stopLossPrice": price // 2})
        (stop,) = self.triggers()
        self.assertTrue(stop.market and stop.reduce_only)
        self.assertLess(stop.price, stop.level)

    def test_ccxt_cancels_stops_only_if_asked(self) -> None:
        symbol, price = self.long("-3150-P")
        stop = patiently(self.taker.create_order, symbol, "market", "sell", 1, None, {"stopLossPrice": price // 2})
        sell = (self.taker.create_order, symbol, "limit", "sell", 1, price * 2)
        for selection in (symbol, None):
            offer = patiently(*sell)
            self.assertEqual(ids(self.taker.cancel_all_orders(selection)), [offer["id"]])
        self.assertEqual(self.taker.cancel_all_orders(symbol), [])
        offer = patiently(*sell)
        self.assertEqual(ids(self.taker.cancel_all_orders(symbol, {"trigger": True})), [stop["id"]])
        self.assertEqual(ids(self.taker.fetch_open_orders(symbol)), [offer["id"]])

    def test_ccxt_refuses_an_id_and_a_client_id_that_name_different_orders(self) -> None:
        symbol, price = self.contract("-2800-C")
        first, second = (self.offer(symbol, 1, price) for _ in range(2))
        other = {"clientOrderId": second["clientOrderId"]}
        self.assertRaises(ccxt.BadRequest, self.maker.cancel_order, first["id"], symbol, other)
        self.assertRaises(ccxt.BadRequest, self.maker.edit_order, first["id"], symbol, None, None, 0.5, None, other)
        self.assertRaises(ccxt.BadRequest, self.maker.cancel_orders, [first["id"]], symbol, {"clientOrderIds": ["1"]})
        self.assertEqual(self.maker.cancel_order(second["id"], symbol, other)["id"], second["id"])

    def test_the_command_cancels_the_stops_of_a_selection_only_if_asked(self) -> None:
        symbol, price = self.long("-3850-P")
        name = name_of(symbol)
        stop = n.Stop.market(self.client.instrument(name), "sell", 1, price // 2)
        execute(self.trader, stop)
        for selection in (f"--instrument {name}", "--underlying ETH", "--expiry ETH-24JUN26", "--side sell"):
            offers = execute(self.trader, *(n.Place(name, "sell", "0.1", price * 2) for _ in range(2))).orders
            self.assertEqual(ids(self.succeeds(f"cancel {selection}")["orders"]), [str(row.id) for row in offers])
        self.assertIn("add --all", self.succeeds(f"cancel --instrument {name} --sealed --seal-expiry 2m")["note"])
        self.succeeds("submit -", {"type": "cancel", "side": "sell"})
        self.assertEqual(len(self.triggers()), 1)
        self.succeeds(f"cancel --instrument {name} --all")
        self.assertEqual(self.triggers(), [])
        execute(self.trader, stop)
        self.succeeds("submit -", {"type": "cancel", "side": "sell", "all": True})
        self.assertEqual(self.triggers(), [])

    def test_the_command_gives_each_exit_its_own_limit(self) -> None:
        name = name_of(self.long("-2800-P")[0])
        pair, bracket = "--side sell --price 20", "--side buy --price 10 --oto --trigger-price 20"
        levels = f"--instrument {name} --quantity 1 --stop 25 --take-profit 1000 --allow-far-price"
        for terms in (pair, bracket):
            for option, limits in (
                ("", [(20, None), (990, True)]),
                ("--take-profit-limit 995", [(20, None), (995, None)]),
            ):
                self.succeeds(f"order place {terms} {levels} {option}")
                self.assertEqual([(row.price, row.market) for row in self.triggers()], limits)
                execute(self.trader, n.Cancel(all=True))
        on_index = f"order place {pair} --instrument {name} --quantity 1 --trigger index --stop 4500 --take-profit 2500"
        self.assertIn("--take-profit-limit", self.command(on_index).stderr)
        self.succeeds(f"{on_index} --take-profit-limit 400 --allow-far-price")

    def test_a_market_order_that_fills_in_part_says_so(self) -> None:
        symbol, price = self.contract("-4550-C")
        name = name_of(symbol)
        line = f"order place --instrument {name} --side buy --market --quantity"
        self.offer(symbol, 1, price)
        result = self.command(f"{line} 5")
        self.assertEqual(result.returncode, 5)
        self.assertIn("has filled 1, and the other 4 are cancelled", result.stderr)
        self.assertEqual(json.loads(result.stdout)["status"], "final")

        self.offer(symbol, 1, price)
        with self.assertWarnsRegex(UserWarning, "has filled 1, and the other 4 are cancelled"):
            order = execute(self.trader, n.Place.market(self.client.instrument(name), "buy", 5, price)).orders[0]
        self.assertEqual((order.state, order.remaining), ("cancelled", 4))

        self.offer(symbol, 1, price)
        with self.assertWarnsRegex(UserWarning, "has filled 1, and the other 4 are cancelled"):
            self.assertEqual(pick(self.take(symbol, 5), "status filled remaining"), ("canceled", 1, 4))

        self.offer(symbol, 1, price)
        self.succeeds(f"{line} 1")

    def test_a_protection_keeps_its_limits_until_it_is_turned_off(self) -> None:
        protect, action = "quote protect --underlying ETH", {"type": "protect", "underlying": "ETH", "window": "5s"}
        self.assertIn("no limits", self.command(f"{protect} --freeze 10s").stderr)
        self.succeeds(f"{protect} --quantity 2 --vega 50 --trades 7 --window 9s")
        self.succeeds(f"{protect} --freeze 10s")
        self.succeeds(f"{protect} --delta 1")
        self.assertEqual(self.command(f"{protect} --quantity 0").returncode, 2)
        self.assertEqual(self.command("submit -", {**action, "freeze": "1s"}).returncode, 1)
        self.assertRaises(n.InvalidInput, self.trader.submit, n.Protect("ETH", window=5, freeze=1))
        (kept,) = self.protections()
        found = (kept.quantity, kept.delta, kept.vega, kept.trades, kept.window, kept.freeze)
        self.assertEqual(found, (2, 1, 50, 7, "9s", "10s"))
        self.succeeds(f"{protect} --off")
        self.assertEqual(self.protections(), [])

    def test_a_protection_in_json_and_python_keeps_what_it_omits(self) -> None:
        self.addCleanup(execute, self.trader, n.Unprotect("ETH"))
        action = {"type": "protect", "underlying": "ETH", "window": "5s"}
        whole = n.Protect("ETH", window=9, quantity=2, vega=50, trades=7, freeze="90.5")
        delta, off = n.Protect("eth", window=5, delta=1), n.Unprotect("ETH")
        json_delta, json_off = {**action, "delta": "1"}, {"type": "protect", "underlying": "ETH", "off": True}

        def found() -> tuple[object, ...]:
            (row,) = self.protections()
            return row.quantity, row.delta, row.vega, row.trades, row.freeze

        execute(self.trader, whole)
        kept, replaced = (2, 1, 50, 7, found()[-1]), (None, 1, None, None, None)
        for send, expected in (
            (lambda: execute(self.trader, delta), kept),
            (lambda: self.client.send(self.trader.sign(delta)), kept),
            (lambda: execute(self.trader, off, whole, delta), kept),
            (lambda: execute(self.trader, off, delta), replaced),
            (lambda: self.succeeds("submit -", json_delta), kept),
            (lambda: self.succeeds("submit -", {**json_delta, "freeze": "0"}), (2, 1, 50, 7, None)),
            (lambda: self.succeeds("submit -", json_off, json_delta), replaced),
        ):
            execute(self.trader, off, whole)
            send()
            self.assertEqual(found(), expected)

    def test_a_protection_that_is_signed_without_a_read_must_omit_nothing_or_start_afresh(self) -> None:
        self.addCleanup(execute, self.trader, n.Unprotect("ETH"))
        delta = n.Protect("ETH", window=5, delta=1)

        async def sign() -> n.Transaction:
            async with n.AsyncClient(self.net.socket) as client:
                trader = n.AsyncTrader(client, n.Key.load(self.net.key_file("maker2")), self.trader.account)
                self.assertRaisesRegex(n.InvalidInput, "put an Unprotect before", trader.sign, delta)
                trader.sign(n.Protect("ETH", window=5, quantity=1, delta=1, vega=1, trades=1, freeze=1))
                return trader.sign(n.Unprotect("ETH"), delta)

        self.client.send(asyncio.run(sign()))
        self.assertEqual([row.delta for row in self.protections()], [1])

    def test_a_lease_of_zero_does_not_turn_the_switch_off(self) -> None:
        self.succeeds("lease --span 1h")
        self.assertEqual(self.command("lease --span 0").returncode, 2)
        self.assertRaises(n.InvalidInput, self.trader.submit, n.Lease(0))
        self.assertIsNotNone(self.client.account(self.trader.account).details.lease)
        self.succeeds("lease --off")
        self.assertIsNone(self.client.account(self.trader.account).details.lease)

    def test_an_amendment_shows_the_same_fills_whether_or_not_its_price_changes(self) -> None:
        symbol, price = self.contract("-4550-P")
        number = execute(self.trader, n.Place(name_of(symbol), "buy", 2, price)).orders[0].id
        self.offer(symbol, 0.5, price)
        for options, remaining in (("--total 1.9", "1.400"), (f"--total 1.8 --price {price - 1}", "1.300")):
            (order,) = self.succeeds(f"order amend {number} {options}")["orders"]
            self.assertEqual(pick(order, "filled remaining"), ("0.000", remaining))
        for total, limit in (("1.7", price - 1), ("1.6", price - 2)):
            (result,) = execute(self.trader, n.Amend(order=number, total=total, price=limit), proof=True).orders
            self.assertEqual((result.filled, result.remaining), (0, Decimal(total) - Decimal("0.5")))

    def test_an_untraded_order_s_receipt_verifies_with_no_fills_or_the_stored_ones_and_no_others(self) -> None:
        symbol, price = self.contract("-5250-P")
        number = execute(self.trader, n.Place(name_of(symbol), "buy", 2, price)).orders[0].id
        self.offer(symbol, 0.5, price)
        receipt = execute(self.trader, n.Amend(order=number, total="1.9", price=price), proof=True)
        verifier, (order,) = n.Verifier(self.net.chain, self.net.group_key), receipt.document["orders"]
        verify = ["verify", "-", "--chain", self.net.chain, "--group-key", self.net.group_key]
        # Release 0.6.0 printed the stored 0.500.
        for filled, holds in (("0.000", True), ("0.500", True), ("0.499", False), ("1.900", False), ("-0.500", False)):
            with self.subTest(filled):
                document = {**receipt.document, "orders": [{**order, "filled": filled}]}
                words, text = [os.environ["NOVATION_EXECUTABLE"], *verify], json.dumps(document)
                result = subprocess.run(words, input=text, capture_output=True, text=True, timeout=PATIENCE)
                self.assertEqual(result.returncode, 0 if holds else 1, result.stderr)
                if holds:
                    (proven,) = verifier.receipt(document, receipt.transaction).value.orders
                    self.assertEqual(proven.filled, Decimal(filled))
                else:
                    self.assertIn("filled", result.stdout + result.stderr)
                    self.assertRaisesRegex(n.ProofError, "differs", verifier.receipt, document, receipt.transaction)

    def test_ccxt_rounds_sums_of_money_to_millionths_and_not_to_the_tick(self) -> None:
        symbol, _ = self.contract("-5250-C")
        exchange = self.taker
        self.assertEqual(exchange.fee_to_precision(symbol, 0.0123456), "0.012346")
        self.assertEqual(exchange.cost_to_precision(symbol, 0.0123456), "0.012345")
        self.assertEqual(exchange.currency_to_precision("USD", 0.0123456), "0.012346")
