"""The package's bytes against the transaction vectors, and its refusal of bad input."""

import decimal
import json
import pickle
import re
import tomllib
import unittest
from dataclasses import replace
from datetime import UTC, datetime
from decimal import Decimal
from typing import Any

from local_network import ROOT
from novation import (
    Action,
    Amend,
    Cancel,
    CreateCombo,
    InvalidInput,
    Key,
    Lease,
    MassQuote,
    NotSent,
    Place,
    Quote,
    RawAction,
    Transfer,
    Unknown,
    Withdraw,
)
from novation._actions import encode_actions
from novation._documents import decimal as read_decimal
from novation._documents import parse
from novation._names import Names
from novation._rejections import REJECTION_CODES
from novation._sealing import padded_body, sealed_action
from novation._transaction import Header
from novation._wire import to_units

FILE = json.loads((ROOT / "docs/spec/market/transaction-vectors.json").read_text())
VECTORS = {vector["name"]: vector for vector in FILE["vectors"]}
NAMES = Names(FILE["underlyings"])
KEY = Key(bytes.fromhex(FILE["seed"]))
CALL, HIGH, PUT, FUTURE = "BTC-27MAR26-100000-C", "BTC-27MAR26-110000-C", "ETH-27MAR26-3000-P", "BTC-27MAR26"
QUOTES = MassQuote([Quote(CALL, (1200, 2), (1300, Decimal("1.5"))), Quote(PUT, ask=(47, 10))])
ACTIONS: dict[str, list[Action]] = {
    "place": [Place(CALL, "buy", Decimal("0.5"), 1250)],
    "place with every option": [
        Place(
            PUT,
            "sell",
            "12.3",
            "45.5",
            time_in_force="gtt",
            good_till=datetime(2026, 3, 26, tzinfo=UTC),
            post_only=True,
            slide=True,
            reduce_only=True,
            self_trade="decrement",
            client_id=42,
            label=7,
            display="1.5",
        )
    ],
    "place ioc for a sub-account": [
        Place(FUTURE, "sell", "0.001", "99999.5", time_in_force="ioc", self_trade="cancelTaker")
    ],
    "place fok with a delegated key": [
        Place(FUTURE, "buy", 1, Decimal("1e5"), time_in_force="fok", self_trade="cancelBoth")
    ],
    "place auctionOnly": [Place(CALL, "buy", 1, 1250, time_in_force="auctionOnly")],
    "place gth on a combo at a negative price": [
        Place("BTC-COMBO-7", "buy", "0.2", -15, time_in_force="gth", good_till=5000)
    ],
    "cancel order": [Cancel(order=17)],
    "cancel client id": [Cancel(client_id=42)],
    "cancel instrument": [Cancel(instrument=CALL, all=True)],
    "cancel resting": [Cancel(instrument=CALL)],
    "cancel underlying": [Cancel(underlying="ETH", all=True)],
    "cancel all": [Cancel(all=True)],
    "cancel expiry": [Cancel(expiry=FUTURE, all=True)],
    "cancel side": [Cancel(side="sell", all=True)],
    "cancel quotes": [Cancel(quotes=True)],
    "cancel label": [Cancel(label=7)],
    "cancel triggers": [Cancel(triggers=True)],
    "amend by order id": [Amend(order=17, quantity="0.3", price=1255)],
    "amendToTotal": [Amend(order=17, total="0.3", price=1255)],
    "amendNamed": [Amend(order=17, total="0.3", level=95_000)],
    "amend by client id": [Amend(client_id=42, price=46)],
    "withdraw": [Withdraw("2500.25", "account-1")],
    "withdrawFromSource": [Withdraw("2500.25", "account-1", source=1)],
    "transfer": [Transfer(KEY.sub_account(1), 20000)],
    "quote": [QUOTES],
    "lease": [Lease(10)],
    "createCombo": [CreateCombo({HIGH: -1, CALL: 1})],
    "batch": [Cancel(all=True), Lease(10), QUOTES],
    "openSubAccount": [RawAction(bytes([34, 1]))],
}


def header(vector: dict[str, Any]) -> Header:
    client_id = vector["clientId"] and int(vector["clientId"])
    chain, account = bytes.fromhex(FILE["chainId"]), bytes.fromhex(vector["account"])
    return Header(
        chain, KEY, account, int(vector["nonce"]), int(vector["expiry"]), client_id, vector["mode"] == "bestEffort"
    )


class VectorTests(unittest.TestCase):
    def test_each_action_gives_the_bytes_of_its_vector(self) -> None:
        for name, actions in ACTIONS.items():
            with self.subTest(name):
                signed = header(VECTORS[name]).sign(encode_actions(actions, NAMES))
                self.assertEqual((signed.data.hex(), signed.hash), (VECTORS[name]["bytes"], VECTORS[name]["hash"]))
                self.assertFalse(signed.is_sealed)

    def test_an_envelope_gives_the_bytes_of_its_vector(self) -> None:
        vector = VECTORS["sealed"]
        key = bytes.fromhex(vector["sealing"]["key"])
        r, k = (int(vector["sealing"][name]).to_bytes(32, "little") for name in "rk")
        body = padded_body(encode_actions(ACTIONS["place"], NAMES))
        signed = header(vector).sign([sealed_action(body, key, header(vector).label(key), r, k)])
        self.assertEqual(signed.data.hex(), vector["bytes"])
        self.assertTrue(signed.is_sealed)

    def test_names_and_ids_convert_both_ways(self) -> None:
        for name, number in FILE["instruments"].items():
            self.assertEqual((NAMES.id(name), NAMES.name(int(number))), (int(number), name))
        self.assertEqual(NAMES.id("BTC-27MAR26T10-0d625-P"), NAMES.id(FUTURE) + (2 << 54) + (2 << 32) + 625)
        self.assertEqual(NAMES.name(NAMES.id("ETH-1OCT26T00-10d5-C")), "ETH-1OCT26T00-10d5-C")

    def test_a_perpetual_is_the_future_of_an_hour_that_no_date_has(self) -> None:
        number = 1 << 56 | 2_097_152 << 32
        self.assertEqual((NAMES.resolve("eth-perp"), NAMES.name(number)), (number, "ETH-PERP"))
        for name in ("BTC-PERP-100000-C", "BTC-PERPT08", "SOL-PERP"):
            self.assertRaises(InvalidInput, NAMES.id, name)
        self.assertRaisesRegex(InvalidInput, "has no expiry", encode_actions, [Cancel(expiry="BTC-PERP")], NAMES)

    def test_the_rejection_codes_are_those_of_the_rulebook(self) -> None:
        page = (ROOT / "docs/spec/market/clearing/rejection-codes.md").read_text()
        rows = re.findall(r"^\| (\d+) \| `(\w+)` \|", page, re.MULTILINE)
        self.assertEqual(REJECTION_CODES, {int(number): name for number, name in rows})

    def test_the_version_is_the_node_s(self) -> None:
        version = tomllib.loads((ROOT / "Sources/SDK/Python/pyproject.toml").read_text())["project"]["version"]
        self.assertIn(f'version = "{version}"', (ROOT / "Sources/Node/Server/Process/NodeProcess.swift").read_text())


class InputTests(unittest.TestCase):
    def test_amounts_are_exact_in_any_context(self) -> None:
        with decimal.localcontext(prec=3):
            self.assertEqual(to_units(Decimal("9223372036854.775807"), 6, "price"), 2**63 - 1)
            self.assertEqual(to_units("-1.2500000000", 3, "quantity"), -1250)
            self.assertEqual(to_units("0e-999999999", 3, "quantity"), 0)

    def test_inexact_amounts_are_refused(self) -> None:
        amounts: list[Any] = [0.5, True, None, "", "NaN", "sNaN", "inf", "1,5", "1e999999999", "1e-999999999"]
        for amount in [*amounts, "0.0000001", "9223372036854.775808", Decimal(0.1), "1." + "0" * 40 + "1"]:
            with self.subTest(amount), self.assertRaisesRegex(InvalidInput, "^price "):
                to_units(amount, 6, "price")

    def test_other_spellings_of_names_are_refused(self) -> None:
        names = "btc-27mar26 SOL-27MAR26 BTC-30FEB26 BTC-01APR26 BTC-27MAR26T08 BTC-27MAR26-0-C BTC-27MAR26-1.5-C"
        for name in [*names.split(), "BTC-27MAR26-9999999-C", "BTC-COMBO-4294967297", "BTC-COMBO-٧", FUTURE + "\n", ""]:
            with self.subTest(name), self.assertRaises(InvalidInput):
                NAMES.id(name)

    def test_wrong_fields_are_named(self) -> None:
        wrong: Any = "Buy"
        zero: Any = 0
        cases: list[tuple[Any, str]] = [
            (Place(CALL, wrong, 1, 1), "side must be one of buy, sell"),
            (Place(CALL, "buy", "0.0005", 1), "quantity 0.0005 has more than 3"),
            (Place(CALL, "buy", 1, 1, good_till=5), "good_till"),
            (Place(CALL, "buy", 1, 1, time_in_force="gtt", good_till=datetime(2026, 1, 1)), "time zone"),
            (Place(CALL, "buy", 1, 1, client_id=-1), "client_id"),
            (Cancel(), "exactly one"),
            (Cancel(order=0, all=True), "exactly one"),
            (Cancel(expiry=CALL), "expiry"),
            (Cancel(all=zero), "all must be True"),
            (MassQuote([wrong]), "action 0 is malformed"),
            (Withdraw(1, "\ud800"), "action 0 is malformed"),
            (Amend(price=1), "exactly one"),
            (Amend(order=1, price=1, quantity=1, total=1), "at most one"),
            (Amend(order=1, price=1, total=0), "total must be positive"),
            (MassQuote([Quote(CALL, wrong)]), "price, quantity"),
            (CreateCombo({CALL: -1, HIGH: 1}), "would sell what you entered"),
            (Transfer("alice", 1), "64 hexadecimal"),
            (Withdraw(1, ""), "destination"),
            (Withdraw(1, " \t"), "destination is blank"),
            (Withdraw(1, "novation1ses"), "an address on this network"),
            ([Lease(1)], "not list"),
        ]
        for action, message in cases:
            with self.subTest(action), self.assertRaisesRegex(InvalidInput, message):
                encode_actions([action], NAMES)

    def test_a_key_in_place_of_its_path_is_not_quoted(self) -> None:
        paths: list[Any] = [f"format = novation-key-1\nsecret = {FILE['seed']}\n", FILE["seed"], "a\0b", None]
        for path in paths:
            with self.subTest(path), self.assertRaises(InvalidInput) as caught:
                Key.load(path)
            self.assertNotIn(FILE["seed"], str(caught.exception))

    def test_a_node_s_number_cannot_fill_the_memory(self) -> None:
        self.assertEqual(parse(b'{"chance": 5e-324}'), {"chance": Decimal("5e-324")})
        self.assertRaises(ValueError, parse, b'{"height": 1e999999999}')
        self.assertRaises(ValueError, read_decimal, "1e999999999")

    def test_an_exception_can_cross_to_another_process(self) -> None:
        sent = header(VECTORS["place"]).sign([b"\1\4"])
        for error in (NotSent("no", "slowDown"), Unknown("lost", sent)):
            copy = pickle.loads(pickle.dumps(error))
            self.assertEqual((type(copy), str(copy), vars(copy)), (type(error), str(error), vars(error)))

    def test_a_client_id_repeats_only_a_recent_transaction(self) -> None:
        first = replace(header(VECTORS["place"]), client_id=7)
        for seconds, repeats in ((180, True), (3600, False)):
            later = replace(first, nonce=first.nonce + (seconds * 1000 << 20))
            self.assertEqual(later.sign([b"\1\4"]).repeats(first.sign([b"\1\4"])), repeats)

    def test_an_envelope_takes_only_what_can_be_sealed(self) -> None:
        for actions in ([QUOTES], ACTIONS["cancel all"] * 65):
            with self.assertRaises(InvalidInput):
                padded_body(encode_actions(actions, NAMES))
        self.assertEqual(len(padded_body(encode_actions(ACTIONS["place"] * 64, NAMES))), 4096)
