"""The table of guards against this package, and what the guards cost. GuardTableTests.swift has the other clients."""

import asyncio
import itertools
import json
import unittest
import warnings
from decimal import Decimal
from functools import partialmethod
from typing import Any
from unittest.mock import patch

import novation as n
from faulty_proxy import FaultyProxy, Handler
from local_network import PATIENCE, ROOT, execute, shared, until

TABLE = json.loads((ROOT / "Tests/EndToEnd/guards.json").read_text())
CALL = "ETH-24JUN26-3850-C"


class GuardTests(unittest.TestCase):
    client: n.Client
    sender: n.Trader
    other: n.Trader
    combo: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.client = shared().client()
        cls.sender, cls.other = (shared().new_account(name, cls.client, 30_000) for name in ("maker1", "maker2"))
        cls.combo = cls.sender.combo(TABLE["legs"])

    def tearDown(self) -> None:
        self.clear()

    def clear(self) -> None:
        for trader in (self.sender, self.other):
            execute(trader, n.Cancel(all=True))

    def action(self, fields: dict[str, Any]) -> n.Action:
        client_id = int(fields["clientId"]) if "clientId" in fields else None
        reduce_only = fields.get("reduceOnly", False)
        match fields["type"]:
            case "amend":
                return n.Amend(client_id=client_id, price=fields.get("price"), quantity=fields.get("quantity"))
            case "withdraw":
                return n.Withdraw(fields["amount"], fields["destination"])
            case "quote":
                (row,) = fields["quotes"]
                bid, ask = (
                    (row[f"{side}Price"], row[f"{side}Quantity"]) if f"{side}Price" in row else None
                    for side in ("bid", "ask")
                )
                return n.MassQuote([n.Quote(row["instrument"], bid, ask)])
            case "market":
                contract = self.client.instrument(fields["instrument"])
                around = fields.get("around") or contract.best_ask or 0
                return n.Place.market(contract, fields["side"], fields["quantity"], around, reduce_only=reduce_only)
        order = n.Place(
            fields["instrument"].replace("$COMBO", self.combo),
            fields["side"],
            fields["quantity"],
            fields["price"] if "price" in fields else n.Volatility(fields["volatility"]),
            time_in_force=fields.get("timeInForce", "gtc"),
            reduce_only=reduce_only,
            client_id=client_id,
        )
        return n.Stop(order, fields["trigger"]["level"]) if fields["type"] == "trigger" else order

    def outcome(self, row: dict[str, Any], *, strict: bool) -> tuple[str, str]:
        # A new client has no memory of the book that the last row left.
        client = self.enterContext(n.Client(shared().socket, group_key=shared().group_key, timeout=PATIENCE))
        sender = n.Trader(client, n.Key.load(shared().key_file("maker1")), self.sender.account)
        sender.strict = strict
        fields, override = row["action"], row.get("override", False)
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always", UserWarning)
            try:
                if fields["type"] == "firmQuote":
                    terms = (fields[key] for key in ("instrument", "side", "quantity", "price"))
                    sender.read_marks()
                    with patch("novation._guard._FRESH_SECONDS", PATIENCE):
                        sender.firm_quote(self.other.account, *terms, allow_far_price=override)
                else:
                    execute(sender, self.action(fields), sealed=row.get("sealed", False), allow_far_price=override)
            except n.InvalidInput as error:
                return "refused", str(error)
            except n.Rejected as error:
                return "rejected", error.code
        texts = [str(warning.message) for warning in caught if warning.category is UserWarning]
        return "warned" if texts else "sent", " ".join(texts)

    def test_the_package_follows_the_table(self) -> None:
        for number, (row, strict) in enumerate(itertools.product(TABLE["rows"], (False, True))):
            if "python" not in row.get("clients", ["python"]):
                continue
            # A client ID stays in use after its order has ended.
            row = json.loads(json.dumps(row).replace('"clientId": "7"', f'"clientId": "{number}"'))
            with self.subTest(f"{row['guard']}: {row['case']}", strict=strict):
                for trader, key in ((self.other, "book"), (self.sender, "own")):
                    for fields in row.get(key, []):
                        execute(trader, self.action(fields), allow_far_price=True)
                outcome, text = self.outcome(row, strict=strict)
                if outcome != "refused" or "book" in row or "own" in row:
                    self.clear()
                self.assertEqual(outcome, row.get("strict", row["outcome"]) if strict else row["outcome"], text)
                self.assertIn(row.get("says", ""), text)
                if outcome == "refused":
                    self.assertIn(row.get("refusalSays", ""), text)

    def test_a_filter_that_raises_warnings_stops_only_a_strict_trader(self) -> None:
        _, sender = self.behind_proxy(strict=False)
        with warnings.catch_warnings(), self.assertLogs("novation", "WARNING") as log:
            warnings.simplefilter("error", UserWarning)
            self.assertEqual(execute(sender, n.Place(CALL, "buy", 1, 2190)).orders[0].state, "open")
            self.client.what_if(sender.account, moves=[n.Move("ETH", spot=5)])
            with self.client.stream("account", account=n.Key(bytes(range(32))).public):
                pass
            sender.strict = True
            self.assertRaisesRegex(UserWarning, "far from the mark", sender.submit, n.Place(CALL, "buy", 1, 730))
        self.assertEqual(len(log.output), 3, log.output)
        self.assertIn("far from the mark", log.output[0])

    def test_an_order_is_sent_whatever_happens_to_the_reads_of_its_guard(self) -> None:
        order = execute(self.sender, n.Place(CALL, "buy", 1, 100)).orders[0].id
        actions = (n.Place(CALL, "buy", "0.1", 2190), n.Place(CALL, "buy", "0.1", n.Volatility("4.5")))
        for status, body in ((429, b""), (503, b""), (200, b"[]"), (200, b"<html>"), (200, b'{"instrument": 1}')):
            _, sender = self.behind_proxy(strict=False)
            with (
                self.subTest(status=status, body=body),
                patch.object(Handler, "do_GET", partialmethod(Handler.answer, status, body)),
            ):
                receipt = execute(sender, *actions, n.Amend(order=order, price=2190))
                self.assertEqual([result.state for result in receipt.orders], ["open"] * 3)

    @patch("novation._guard._FRESH_SECONDS", PATIENCE)
    def test_an_async_trader_refuses_only_if_it_is_strict(self) -> None:
        slip = n.Place(CALL, "buy", 1, 2190)

        async def trade() -> None:
            async with n.AsyncClient(shared().socket, timeout=PATIENCE) as client:
                trader = n.AsyncTrader(client, n.Key.load(shared().key_file("maker1")), self.sender.account)
                trader.strict = True
                with self.assertRaisesRegex(n.InvalidInput, "far from the mark"):
                    await trader.submit(slip)
                trader.strict = False
                with self.assertWarnsRegex(UserWarning, "far from the mark"):
                    trader.sign(slip)
                with self.assertWarnsRegex(UserWarning, "far from the mark"):
                    receipt = await trader.submit(slip, best_effort=True, lifetime=120)
                self.assertIsNone(receipt.rejection)

        asyncio.run(trade())

    def behind_proxy(self, *, strict: bool = True) -> tuple[FaultyProxy, n.Trader]:
        proxy = FaultyProxy(shared().socket)
        self.addCleanup(proxy.stop)
        client = self.enterContext(n.Client(proxy.url, group_key=shared().group_key, timeout=PATIENCE))
        trader = n.Trader(client, n.Key.load(shared().key_file("maker1")), self.sender.account)
        trader.strict = strict
        return proxy, trader

    def test_orders_and_amendments_cost_no_read_each_and_a_stale_mark_refuses_nothing(self) -> None:
        proxy, sender = self.behind_proxy()
        path = f"/v1/instruments/{CALL}"
        proxy.edits[path] = lambda document: document["instrument"].update(markPrice="10")
        with (
            patch.object(Handler, "do_GET", autospec=True, side_effect=Handler.do_GET) as reads,
            patch("novation._guard.MEMORY_SECONDS", PATIENCE),
        ):
            for price in (5, 6, 7):
                order = execute(sender, n.Place(CALL, "buy", 1, price)).orders[0].id
                execute(sender, n.Amend(order=order, price=price + 1))
            self.assertEqual(reads.call_count, 1)
        del proxy.edits[path]
        with patch("novation._guard._FRESH_SECONDS", 0):
            self.assertEqual(execute(sender, n.Place(CALL, "buy", 1, 300)).orders[0].state, "open")

    @patch("novation._guard._FRESH_SECONDS", 0)
    def test_an_old_mark_refuses_no_sealed_order_signature_or_firm_quote(self) -> None:
        proxy, sender = self.behind_proxy()

        def before_the_jump(document: dict[str, Any]) -> None:
            next(row for row in document["instruments"] if row["name"] == CALL).update(markPrice="10")

        proxy.edits["/v1/instruments"] = before_the_jump
        sender.read_marks()
        proxy.edits.clear()
        bid = n.Place(CALL, "buy", 1, 300)
        with patch.object(Handler, "do_GET", autospec=True, side_effect=Handler.do_GET) as reads:
            with self.assertWarnsRegex(UserWarning, "mark of 10"):
                sender.sign(bid)
            with self.assertWarnsRegex(UserWarning, "mark of 10"):
                sender.firm_quote(self.other.account, CALL, "buy", 1, 300)
            with self.assertRaisesRegex(n.InvalidInput, "a sealed Amend needs a price"):
                sender.submit(n.Amend(order=1, quantity=1), sealed=True)
            self.assertEqual(reads.call_count, 0)
            self.assertEqual(execute(sender, bid, sealed=True).orders[0].state, "open")
        self.assertEqual([call for call in reads.call_args_list if CALL in call.args[0].path], [])

    def test_signing_reads_nothing_and_still_refuses_what_needs_no_mark(self) -> None:
        _, sender = self.behind_proxy()
        with patch.object(Handler, "do_GET", autospec=True, side_effect=Handler.do_GET) as reads:
            sender.sign(n.Place(CALL, "buy", 1, 300), n.Amend(order=1, price=300))
            sender.firm_quote(self.other.account, CALL, "buy", 1, 300)
            with self.assertRaisesRegex(n.InvalidInput, "above its ask"):
                sender.sign(n.MassQuote([n.Quote(CALL, (400, 1), (330, 1))]))
        self.assertEqual(reads.call_count, 0)

    @patch("novation._guard._FRESH_SECONDS", 0)
    @patch("novation._marks._PAUSE_SECONDS", PATIENCE)
    def test_after_a_failed_read_the_old_mark_warns_and_the_read_is_not_repeated(self) -> None:
        _, sender = self.behind_proxy()
        order = execute(self.sender, n.Place(CALL, "buy", 1, 100)).orders[0].id
        sender.read_marks()
        with patch.object(Handler, "do_GET", autospec=True, side_effect=lambda self: self.answer(503, b"")) as reads:
            for _ in range(2):
                with self.assertWarnsRegex(UserWarning, "far from the mark"):
                    execute(sender, n.Place(CALL, "buy", 1, 3650))
                self.assertRaises(n.Rejected, execute, sender, n.Amend(order=order + 10**6, price=101))
        paths = [call.args[0].path.partition("?")[0] for call in reads.call_args_list]
        self.assertEqual(paths, [f"/v1/instruments/{CALL}", f"/v1/accounts/{sender.account}"])

    @patch("novation._guard._FRESH_SECONDS", 0)
    def test_a_retry_gets_the_first_receipt_although_it_has_emptied_the_book(self) -> None:
        _, sender = self.behind_proxy()
        generous = n.Place(CALL, "buy", 1, 3650)
        execute(self.other, n.Place(CALL, "sell", 1, 400))
        with self.assertWarnsRegex(UserWarning, "far from the mark"):
            first = execute(sender, generous, client_id=41)
        self.assertEqual(sender.submit(generous, client_id=41).fills, first.fills)
        self.assertEqual(len(first.fills), 1)
        # A restarted program cannot know that it is a retry.
        with self.assertRaisesRegex(n.InvalidInput, "an earlier attempt with this client ID is not affected"):
            self.behind_proxy()[1].submit(generous, client_id=41)

    @patch("novation._guard._FRESH_SECONDS", PATIENCE)
    def test_signing_is_guarded_by_fresh_marks(self) -> None:
        slip = n.Place(CALL, "sell", 1, "0.1")
        _, sender = self.behind_proxy()
        sender.read_marks()
        with self.assertRaisesRegex(n.InvalidInput, "not ETH"):
            sender.sign(slip)

        async def sign() -> None:
            async with n.AsyncClient(shared().socket, timeout=PATIENCE) as client:
                trader = n.AsyncTrader(client, n.Key.load(shared().key_file("maker1")))
                trader.strict = True
                await trader.read_marks()
                with self.assertRaisesRegex(n.InvalidInput, "not ETH"):
                    trader.sign(slip)
                with self.assertRaisesRegex(n.InvalidInput, "not ETH"):
                    trader.firm_quote(self.other.account, CALL, "sell", 1, "0.1")

        asyncio.run(sign())

    def test_an_amendment_without_a_price_keeps_it(self) -> None:
        order = execute(self.sender, n.Place(CALL, "buy", 2, "100.3")).orders[0].id
        amended = execute(self.sender, n.Amend(order=order, quantity=1)).orders[0]
        self.assertEqual((amended.price, amended.remaining), (Decimal("100.3"), 1))
        with self.assertRaisesRegex(n.InvalidInput, "no open order with client ID 999"):
            self.sender.submit(n.Amend(client_id=999, quantity=1))
        with self.assertRaisesRegex(n.InvalidInput, "a price, a quantity or both"):
            self.sender.submit(n.Amend(order=order))

    def test_rounding_never_makes_an_order_worse_or_larger(self) -> None:
        call = self.client.instrument(CALL)
        self.assertEqual([call.document["name"], self.client.book(CALL).document["instrument"]], [CALL, CALL])
        self.assertEqual(
            [call.round_price(300.27, side) for side in ("buy", "sell")], [Decimal("300.2"), Decimal("300.3")]
        )
        self.assertEqual(
            [call.round_price(0.3, "buy"), call.round_price("-0.25", "buy")], [Decimal("0.3"), Decimal("-0.3")]
        )
        self.assertEqual([call.round_quantity(size) for size in (Decimal(1) / 3, "0.009")], [Decimal("0.33"), 0])
        with self.assertRaises(n.InvalidInput):
            call.round_price(float("nan"), "buy")

    def test_names_are_read_in_any_case(self) -> None:
        name = CALL.lower()
        self.assertEqual({self.client.instrument(name).name, self.client.book(name).instrument}, {CALL})
        self.assertEqual(self.client.greeks(name).instrument, CALL)
        self.assertEqual(self.sender.combo({leg.lower(): ratio for leg, ratio in TABLE["legs"].items()}), self.combo)
        self.assertTrue(
            self.client.what_if(self.sender.account, positions={name: 1}, moves=[n.Move("eth", spot="-5%")]).covered
        )
        # A put falls as the index rises, however its name is written.
        execute(self.sender, n.Stop(n.Place("eth-24jun26-3850-p", "sell", 1, 500), 9000, source="index"))
        self.assertEqual(self.client.account(self.sender.account).details.triggers[0].when, "atOrAbove")
        self.assertEqual(len(execute(self.sender, n.Cancel(underlying="eth")).orders), 1)

    def test_a_move_that_may_be_a_percentage_is_named(self) -> None:
        with self.assertWarnsRegex(UserWarning, "spot 5 is read as 500%"):
            self.client.what_if(self.sender.account, moves=[n.Move("ETH", spot=5)])

    def test_a_receipt_repeats_the_amount_and_the_account(self) -> None:
        mine, other = self.sender.account, self.other.account
        paid = execute(self.sender, n.Transfer(other, "12.5"), n.Withdraw(3, "bank"), proof=True)
        expected = [
            n.Payment("transfer", Decimal("12.5"), mine, other),
            n.Payment("withdrawal", Decimal(3), mine, None),
        ]
        self.assertEqual(paid.payments, expected)
        self.assertEqual(until(lambda: self.client.receipt(paid.transaction), "the receipt").payments, expected)
        partly = execute(self.sender, n.Transfer(other, 10**8), n.Transfer(other, 1), best_effort=True)
        self.assertEqual(partly.payments, [n.Payment("transfer", Decimal(1), mine, other)])
