"""Trading, keys, proofs and streams on a real node."""

import copy
import itertools
import json
import unittest
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any
from unittest.mock import patch

from faulty_proxy import FaultyProxy
from local_network import PATIENCE, execute, shared, until
from novation import (
    Amend,
    Cancel,
    Client,
    InvalidInput,
    Key,
    Level,
    MassQuote,
    OrderBook,
    Place,
    Position,
    ProofError,
    Quote,
    ReadError,
    Rejected,
    Trader,
    Transfer,
    Verifier,
    Withdraw,
)


def altered(document: Any, keys: set[str], key: str = "") -> Iterator[tuple[str, Any]]:
    """Copies of a document, each with one text or number under one of these keys changed."""
    if isinstance(document, dict | list):
        for name, member in document.items() if isinstance(document, dict) else enumerate(document):
            for where, value in altered(member, keys, name if isinstance(name, str) else key):
                changed = copy.copy(document)
                changed[name] = value
                yield f"{name}.{where}", changed
    elif key in keys and isinstance(document, int):
        yield "", document + 1
    elif key in keys and document:
        yield "", document[:-1] + ("0" if document[-1] == "1" else "1")


class RecordedTests(unittest.TestCase):
    def test_a_receipt_is_proven_through_a_later_certificate(self) -> None:
        """Nodes serve such a proof only by chance, so this one was recorded from a devnet with a paused validator."""
        document = json.loads(Path(__file__).with_name("earlier-receipt.json").read_text())
        verifier = Verifier(document["proof"]["chainId"], document["proof"]["groupKey"])
        proven = verifier.receipt(document, document["transaction"])
        self.assertEqual((proven.value.height, proven.height), (document["height"], document["proof"]["height"]))
        self.assertLess(proven.value.height, proven.height)
        for where, changed in altered(document, {"headers", "value", "path", "record"}):
            with self.subTest(where), self.assertRaises(ProofError):
                verifier.receipt(changed, document["transaction"])


class NodeTests(unittest.TestCase):
    def setUp(self) -> None:
        self.net = shared()
        self.client = self.net.client(self.net.socket)
        self.alice, self.maker = (self.net.trader(name, self.client) for name in ("alice", "maker2"))
        self.verifier = Verifier(self.net.chain, self.net.group_key)

    def test_an_order_is_placed_amended_and_cancelled(self) -> None:
        name = "BTC-24JUN26"
        placed = execute(self.alice, Place(name, "buy", "0.5", 90_000, client_id=2**64 - 1), proof=True).orders[0]
        execute(self.alice, Amend(client_id=2**64 - 1, price="90000.5", quantity="0.25"), proof=True)
        order = self.client.account(self.alice.account, proof=True).holdings.orders[placed.id]
        self.assertEqual(
            (order.client_id, order.price, order.remaining), (2**64 - 1, Decimal("90000.5"), Decimal("0.25"))
        )
        self.assertEqual(self.client.book(name).bids, [Level(order.price, order.remaining)])
        receipt = execute(self.alice, Cancel(order=placed.id), Cancel(order=placed.id), best_effort=True, proof=True)
        self.assertEqual((receipt.orders[0].state, receipt.refused), ("cancelled", {1: "unknownOrder"}))
        self.assertEqual(self.client.receipt(receipt.transaction, proof=True), receipt)
        self.assertIsNone(self.client.receipt("0" * 64))

    def test_cash_is_transferred_and_withdrawn(self) -> None:
        before = self.client.account(self.alice.account).holdings.cash
        receipt = execute(self.alice, Transfer(self.maker.account, "0.000001"), Withdraw("25.5", "iban-1"), proof=True)
        self.assertEqual(before - self.client.account(self.alice.account).holdings.cash, Decimal("25.500001"))
        self.assertEqual(self.client.get(f"/v1/withdrawals/{receipt.withdrawals[0]}")["amount"], "25.500000")

    def test_reads_take_filters_and_fail_with_the_node_s_code(self) -> None:
        with Client(self.net.urls[0], timeout=PATIENCE) as unpinned:
            found = unpinned.instruments(
                underlying="ETH", kind=["call", "put"], expiry="22APR26", strike=Decimal("3e3")
            )
            self.assertEqual([option.name for option in found], ["ETH-22APR26-3000-C", "ETH-22APR26-3000-P"])
            self.assertEqual(unpinned.underlyings, self.client.underlyings)
            with self.assertRaises(ReadError) as caught:
                unpinned.instrument("BTC-1JAN30")
            self.assertEqual(caught.exception.code, "notFound")
        with self.assertRaisesRegex(ReadError, "unknown topic"):
            self.client.stream("gossip")
        with self.assertRaises(InvalidInput):
            self.client.get("/v1/status?x=1")

    def test_wrong_pins_and_addresses_fail_at_once(self) -> None:
        with self.assertRaisesRegex(ReadError, "serves the chain"):
            Client(self.net.socket, chain_id="1" * 64, timeout=PATIENCE)
        with self.assertRaisesRegex(ProofError, "not signed by this group key"):
            Client(self.net.socket, group_key=self.alice.account, timeout=PATIENCE)
        with self.assertRaises(ReadError) as caught:
            Client(self.net.folder / "absent.sock", timeout=86_400)
        self.assertEqual(caught.exception.code, "unreachable")
        with self.assertRaises(InvalidInput):
            Client("ftp://localhost")

    def test_seconds_take_any_form_of_amount_and_wrong_types_are_named(self) -> None:
        seconds: Any
        for seconds in ("120", Decimal(120), 120.0):
            with Client(self.net.socket, timeout=seconds) as client, patch("time.time_ns", lambda: 0):
                signed = self.net.trader("alice", client).sign(Cancel(label=1), lifetime=seconds)
            self.assertEqual(signed.expiry, 120 * 10**9)
        for wrong in ("30s", "nan", timedelta(seconds=30), 10**400):
            self.assertRaisesRegex(InvalidInput, "timeout", Client, self.net.socket, timeout=wrong)
            self.assertRaisesRegex(InvalidInput, "lifetime", self.alice.submit, Cancel(label=1), lifetime=wrong)
        self.assertRaisesRegex(InvalidInput, "Transaction", self.client.send, signed.data)
        self.assertRaisesRegex(InvalidInput, "legs", self.alice.combo, ["BTC-1APR26", "BTC-22APR26"])

    def test_an_encrypted_delegated_key_trades_but_cannot_withdraw(self) -> None:
        password, path = self.net.folder / "password", self.net.folder / "bot.key"
        password.write_text("correct hörse battery\r\nignored\n", encoding="utf-8-sig")
        self.net.command("key", "new", "bot", "--password-file", password)
        path.write_text(self.net.command("key", "export", "bot"))
        key = Key.load(path, password_file=password)
        with self.assertRaisesRegex(InvalidInput, "wrong password"):
            Key.load(path, password="correct horse battery")
        with self.assertRaisesRegex(InvalidInput, "is encrypted"):
            Key.load(path)
        terms = ("--for", "1d", "--key", self.net.key_file("alice"), "--socket", self.net.socket, "--timeout", "3m")
        self.net.command("key", "delegate", key.public, "--order-notional", "unlimited", *terms)
        bot = Trader(self.client, key, self.alice.account)
        order = execute(bot, Place("ETH-24JUN26", "buy", 1, 2000), sealed=True, proof=True).orders[0]
        self.assertIn(order.id, self.client.account(self.alice.account).holdings.orders)
        with self.assertRaises(Rejected) as caught:
            execute(bot, Withdraw(100, "iban-2"), proof=True)
        self.assertEqual(caught.exception.code, "notAuthorized")

    def test_damaged_key_files_are_refused(self) -> None:
        text, path = self.net.key_file("alice").read_text(), self.net.folder / "damaged.key"
        costly = text.replace("secret =", "operations = 3\nmemory = 999999999999\nsalt =")
        for damaged in (
            "",
            text.replace(self.alice.account, self.maker.account),
            text.rstrip()[:-3],
            costly,
            text * 999,
        ):
            path.write_text(damaged)
            with self.subTest(damaged[:40]), self.assertRaises(InvalidInput):
                Key.load(path, password="")

    def test_no_proven_field_can_be_changed(self) -> None:
        name = "BTC-24JUN26-100000-P"
        execute(self.maker, MassQuote([Quote(name, bid=(5000, "0.1"))]), Place(name, "buy", 1, 5005))
        receipt = execute(self.alice, Place(name, "sell", "1.05", 5000), sealed=True, proof=True, allow_far_price=True)
        proven = self.verifier.receipt(json.loads(json.dumps(receipt.document)), receipt.transaction).value
        self.assertEqual([(fill.price, fill.quantity) for fill in proven.fills], [(5005, 1), (5000, Decimal("0.05"))])
        self.assertEqual(proven.envelope, "opened")
        account = self.client.account(self.alice.account, proof=True)
        holdings = self.verifier.account(account.document, self.alice.account).value
        self.assertEqual(holdings.positions[name], Position(Decimal("-1.05"), Decimal("5004.761904")))

        signed = {"header", "signature", "outcome", "record", "recordPath", "path", "key", "value", "table"}
        printed = {
            "transaction",
            "index",
            "status",
            "instrument",
            "price",
            "quantity",
            "USD",
            "averagePrice",
            "account",
        }
        receipts = [*altered(receipt.document, signed | printed), ("fills", {**receipt.document, "fills": []})]
        accounts = [*altered(account.document, signed | printed), ("positions", {**account.document, "positions": []})]
        self.assertGreater(min(len(receipts), len(accounts)), 15)
        for where, document in [*receipts, ("empty", {})]:
            with self.subTest(where), self.assertRaises(ProofError):
                self.verifier.receipt(document, receipt.transaction)
        for where, document in accounts:
            # Delegations are printed, but not proven.
            if not where.startswith("delegations"):
                with self.subTest(where), self.assertRaises(ProofError):
                    self.verifier.account(document, self.alice.account)
        with self.assertRaisesRegex(ProofError, "another transaction"):
            self.verifier.receipt(receipt.document, "0" * 64)
        with self.assertRaisesRegex(ProofError, "another account"):
            self.verifier.account(account.document, self.maker.account)
        with self.assertRaisesRegex(ProofError, "not signed"):
            Verifier("0" * 64, self.net.group_key).receipt(receipt.document, receipt.transaction)

    def test_a_sealing_key_needs_a_recent_proof(self) -> None:
        until(lambda: self.client.get("/v1/sealing")["key"], "the sealing key")
        document = self.client.get("/v1/sealing", proof=True)
        for minutes in (-10, 10):
            with patch("novation._verifier.datetime") as clock, self.assertRaisesRegex(ProofError, "check the clock"):
                clock.now.return_value = datetime.now(UTC) + timedelta(minutes=minutes)
                self.verifier.sealing_key(document)

    def test_a_stream_that_keeps_breaking_misses_and_repeats_nothing(self) -> None:
        name = "BTC-24JUN26-120000-C"
        proxy = FaultyProxy(self.net.socket)
        self.addCleanup(proxy.stop)
        proxy.stream_bytes = 900
        execute(self.maker, Place(name, "sell", 1, 9000))
        book, topics = OrderBook(name), ("books", "account")
        filters: dict[str, Any] = {"instruments": [name], "account": self.maker.account}
        with (
            self.client.stream(*topics, **filters) as whole,
            self.net.client(proxy.url).stream(*topics, **filters) as broken,
        ):
            execute(self.maker, *(Place(name, "sell", 1, price) for price in (9005, 9010)), Place(name, "buy", 2, 50))
            execute(self.alice, Place(name, "buy", "1.5", 9005), allow_far_price=True)
            last = execute(self.maker, Place(name, "buy", 1, 55))
            expected = list(itertools.takewhile(lambda event: event.document["height"] < last.height, whole))
            events = list(itertools.islice(broken, len(expected) + 1))
        self.assertEqual(events[1:-1], expected[1:])
        self.assertGreater(proxy.streams, 3)
        self.assertEqual([event.fill.quantity for event in events if event.fill], [1, Decimal("0.5")])
        for event in events:
            book.apply(event)
        self.assertEqual((book.bids, book.asks), ([(55, 1), (50, 2)], [(9005, Decimal("0.5")), (9010, 1)]))
        with self.client.stream(*topics, after=events[2].cursor, **filters) as resumed:
            self.assertEqual(next(resumed), events[3])
