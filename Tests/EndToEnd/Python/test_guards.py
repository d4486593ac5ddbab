"""What the guards read, what they do if a read fails, and how inputs are completed. The verdicts are in guards.json."""

import asyncio
import json
import time
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from decimal import Decimal
from functools import partialmethod
from typing import Any
from unittest.mock import patch

import novation as n
from faulty_proxy import FaultyProxy, Handler
from local_network import PATIENCE, execute, shared, until

CALL = "ETH-24JUN26-3850-C"
LEGS = {"ETH-24JUN26-2100-C": 1, "ETH-24JUN26-5250-C": -1}


@contextmanager
def recorded_reads() -> Iterator[list[str]]:
    """The paths that are read through a proxy."""
    paths: list[str] = []
    forward = Handler.do_GET

    def record(handler: Handler) -> None:
        paths.append(handler.path.partition("?")[0])
        forward(handler)

    with patch.object(Handler, "do_GET", record):
        yield paths


class GuardTests(unittest.TestCase):
    client: n.Client
    sender: n.Trader
    other: n.Trader
    combo: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.client = shared().client()
        cls.sender, cls.other = (shared().new_account(name, cls.client, 30_000) for name in ("maker1", "maker2"))
        cls.combo = cls.sender.combo(LEGS)

    def tearDown(self) -> None:
        for trader in (self.sender, self.other):
            execute(trader, n.Cancel(all=True))

    def behind_proxy(self) -> tuple[FaultyProxy, n.Trader]:
        """With a new client, which remembers no marks."""
        proxy = FaultyProxy(shared().socket)
        self.addCleanup(proxy.stop)
        client = self.enterContext(n.Client(proxy.url, group_key=shared().group_key, timeout=PATIENCE))
        trader = n.Trader(client, n.Key.load(shared().key_file("maker1")), self.sender.account)
        # It has read what it needs to verify receipts.
        execute(trader, n.Cancel(all=True))
        return proxy, trader

    def test_a_trader_that_is_not_strict_reads_and_checks_nothing(self) -> None:
        _, sender = self.behind_proxy()
        sender.strict = False
        with recorded_reads() as reads:
            self.assertEqual(execute(sender, n.Place(CALL, "buy", "0.1", 3650)).orders[0].state, "open")
            sender.firm_quote(self.other.account, CALL, "buy", 1, 3650)
        self.assertEqual(reads, [])

    def test_without_marks_only_an_exit_is_sent(self) -> None:
        execute(self.other, n.Place(CALL, "sell", 1, 400))
        execute(self.sender, n.Place(CALL, "buy", 1, 400))
        for status, body in ((403, b""), (200, b"[]"), (200, b"<html>")):
            _, sender = self.behind_proxy()
            with (
                self.subTest(status=status, body=body),
                patch.object(Handler, "do_GET", partialmethod(Handler.answer, status, body)),
            ):
                with self.assertRaisesRegex(n.NotSent, "cannot be read.*allow_far_price"):
                    sender.submit(n.Place(CALL, "buy", 1, 300))
                receipt = execute(sender, n.Place(CALL, "sell", "0.1", 100, reduce_only=True))
                self.assertEqual(receipt.orders[0].state, "open")

    @patch("novation._guard._MEMORY_SECONDS", PATIENCE)
    def test_orders_and_amendments_cost_no_read_each(self) -> None:
        _, sender = self.behind_proxy()
        with recorded_reads() as reads:
            for price in (5, 6, 7):
                order = execute(sender, n.Place(CALL, "buy", 1, price)).orders[0].id
                execute(sender, n.Amend(order=order, price=price + 1))
        self.assertEqual(reads, [f"/v1/instruments/{CALL}"])

    def test_a_mark_from_just_before_a_jump_refuses_nothing(self) -> None:
        proxy, sender = self.behind_proxy()
        bid = n.Place(CALL, "buy", "0.1", 300)

        def before_the_jump(document: dict[str, Any]) -> None:
            next(row for row in document["instruments"] if row["name"] == CALL).update(markPrice="10")

        def remember_old_mark() -> None:
            proxy.edits["/v1/instruments"] = before_the_jump
            sender.read_marks()
            proxy.edits.clear()

        remember_old_mark()
        self.assertEqual(execute(sender, bid).orders[0].state, "open")
        remember_old_mark()
        self.assertEqual(self.client.send(sender.sign(bid, lifetime=120)).orders[0].state, "open")
        with recorded_reads() as reads:
            remember_old_mark()
            self.assertEqual(sender.firm_quote(self.other.account, CALL, "buy", 1, 300).price, 300)
            remember_old_mark()
            self.assertEqual(execute(sender, bid, sealed=True).orders[0].state, "open")
        self.assertEqual([path for path in reads if CALL in path], [])

    def test_a_sealed_amendment_needs_no_price(self) -> None:
        order = execute(self.sender, n.Place(CALL, "buy", 2, 100)).orders[0].id
        amended = execute(self.sender, n.Amend(order=order, quantity=1), sealed=True).orders[0]
        self.assertEqual((amended.price, amended.remaining), (100, 1))

    def test_a_stop_is_guarded_when_its_own_transaction_amends_it_and_after_each_amendment(self) -> None:
        stop = n.Stop(n.Place(CALL, "sell", 1, 190, client_id=906), 200)
        below_limit = n.Amend(client_id=906, level=180)
        self.assertRaisesRegex(n.InvalidInput, "hardly ever fill", self.sender.submit, stop, below_limit)
        execute(self.sender, stop)
        execute(self.sender, n.Amend(client_id=906, level=300, price=290))
        self.assertRaisesRegex(n.InvalidInput, "limit of 290", self.sender.submit, n.Amend(client_id=906, level=250))

    def test_a_mark_from_before_a_fall_passes_nothing_for_long(self) -> None:
        proxy, sender = self.behind_proxy()
        sender.read_marks()
        proxy.edits[f"/v1/instruments/{CALL}"] = lambda document: document["instrument"].update(markPrice="100")
        with patch("novation._guard.time") as clock:
            clock.monotonic.return_value = time.monotonic() + 6
            self.assertRaisesRegex(n.InvalidInput, "mark of 100", sender.submit, n.Place(CALL, "buy", 1, 365))

    def test_an_order_is_guarded_when_its_own_transaction_amends_it(self) -> None:
        actions = n.Place(CALL, "sell", 1, 400, client_id=904), n.Amend(client_id=904, price=40)
        self.assertRaisesRegex(n.InvalidInput, "at 40 is far", self.sender.submit, *actions)
        place = {"type": "place", "instrument": CALL, "side": "sell", "quantity": "1", "price": "400", "clientId": "9"}
        file = shared().folder / "amended.json"
        file.write_text(json.dumps({"actions": [place, {"type": "amend", "clientId": "9", "price": "40"}]}))
        with self.assertRaisesRegex(AssertionError, "at 40 is far"):
            shared().command("submit", file, f"--key={shared().key_file('maker1')}", f"--socket={shared().socket}")

    def test_an_amendment_is_not_judged_by_a_later_order_with_its_client_id(self) -> None:
        execute(self.sender, n.Place(CALL, "sell", 1, 900, client_id=905))
        actions = n.Amend(client_id=905, price=40), n.Cancel(client_id=905), n.Place(CALL, "buy", 1, 300, client_id=905)
        self.assertRaisesRegex(n.InvalidInput, "selling .* at 40 is far", self.sender.submit, *actions)

    def test_a_retry_gets_the_first_receipt_although_its_price_is_far_by_now(self) -> None:
        _, sender = self.behind_proxy()
        generous = n.Place(CALL, "buy", 1, 3650, time_in_force="ioc")
        execute(self.other, n.Place(CALL, "sell", 1, 400), n.Place(CALL, "sell", 1, 3000))
        first = execute(sender, generous, client_id=41, allow_far_price=True)
        self.assertEqual(sender.submit(generous, client_id=41).fills, first.fills)
        self.assertEqual(len(first.fills), 1)
        # A restarted program cannot know that it is a retry.
        with self.assertRaisesRegex(n.InvalidInput, "an earlier attempt with this client ID is not affected"):
            self.behind_proxy()[1].submit(generous, client_id=41)

    def test_signing_is_guarded_too(self) -> None:
        slip, fair = n.Place(CALL, "sell", 1, "0.1"), n.Place(CALL, "sell", 1, 400)
        self.assertRaisesRegex(n.InvalidInput, "not ETH", self.behind_proxy()[1].sign, slip)

        async def sign() -> None:
            async with n.AsyncClient(shared().socket, timeout=PATIENCE) as client:
                trader = n.AsyncTrader(client, n.Key.load(shared().key_file("maker1")), self.sender.account)
                quote = (self.other.account, CALL, "sell", 1)
                self.assertRaisesRegex(n.InvalidInput, "read_marks", trader.sign, fair)
                self.assertRaisesRegex(n.InvalidInput, "read_marks", trader.firm_quote, *quote, 400)
                await trader.read_marks()
                self.assertRaisesRegex(n.InvalidInput, "not ETH", trader.sign, slip)
                self.assertRaisesRegex(n.InvalidInput, "not ETH", trader.firm_quote, *quote, "0.1")
                self.assertEqual((await client.send(trader.sign(fair, lifetime=120))).orders[0].state, "open")

        asyncio.run(sign())

    def test_a_slipped_digit_in_a_cheap_option_is_refused(self) -> None:
        proxy, sender = self.behind_proxy()
        # Its whole value is less than the least tolerance, which is 0.2 % of the index.
        proxy.edits[f"/v1/instruments/{CALL}"] = lambda document: document["instrument"].update(markPrice="5")
        self.assertRaisesRegex(n.InvalidInput, "far from the mark of 5", sender.submit, n.Place(CALL, "sell", 1, "0.5"))
        self.assertEqual(execute(sender, n.Place(CALL, "sell", "0.1", 2)).orders[0].state, "open")

    def test_a_reversed_spread_is_refused_as_it_was_entered(self) -> None:
        _, sender = self.behind_proxy()
        order = n.Place.spread({name: -ratio for name, ratio in LEGS.items()}, "buy", 1, -138)
        with self.assertRaisesRegex(n.InvalidInput, "buying these legs at -138 is far from the mark of -1"):
            execute(sender, order)

    def test_cash_beside_positions_is_free_among_one_owners_accounts(self) -> None:
        _, sender = self.behind_proxy()
        sender.sign(n.TransferPositions(sender._key.sub_account(32), {CALL: 1}, 5000))
        with self.assertRaisesRegex(n.InvalidInput, "on top of these positions"):
            sender.sign(n.TransferPositions("ab" * 32, {CALL: 1}, 5000))

    def test_an_amendment_without_a_price_keeps_it(self) -> None:
        _, sender = self.behind_proxy()
        order = execute(self.sender, n.Place(CALL, "buy", 2, "100.3")).orders[0].id
        with recorded_reads() as reads:
            amended = execute(sender, n.Amend(order=order, quantity=1)).orders[0]
        self.assertEqual((amended.price, amended.remaining, reads), (Decimal("100.3"), 1, []))
        with self.assertRaisesRegex(n.Rejected, "unknownOrder"):
            self.sender.submit(n.Amend(client_id=999, quantity=1))
        with self.assertRaisesRegex(n.InvalidInput, "a price, a quantity or a level"):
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
        self.assertEqual(self.sender.combo({leg.lower(): ratio for leg, ratio in LEGS.items()}), self.combo)
        self.assertTrue(
            self.client.what_if(self.sender.account, positions={name: 1}, moves=[n.Move("eth", spot="-5%")]).covered
        )
        # A put falls as the index rises, however its name is written.
        execute(self.sender, n.Stop(n.Place("eth-24jun26-3850-p", "sell", 1, 500), 9000, source="index"))
        self.assertEqual(self.client.account(self.sender.account).details.triggers[0].when, "atOrAbove")
        self.assertEqual(len(execute(self.sender, n.Cancel(underlying="eth", all=True)).orders), 1)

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
        # A remote lookup lists only the payments that its proof shows.
        local = shared().client(shared().socket)
        self.assertEqual(until(lambda: local.receipt(paid.transaction), "the receipt").payments, expected)
        partly = execute(self.sender, n.Transfer(other, 10**8), n.Transfer(other, 1), best_effort=True)
        self.assertEqual(partly.payments, [n.Payment("transfer", Decimal(1), mine, other)])
