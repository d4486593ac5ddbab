"""The example market maker's encoder against the test vectors, and its quotes."""

import importlib.util
import json
import sys
import unittest
from decimal import Decimal
from pathlib import Path
from typing import Any

DOCS = Path(__file__).resolve().parents[3] / "docs"
SPEC = importlib.util.spec_from_file_location("bot", DOCS / "examples/market_maker.py")
assert SPEC and SPEC.loader
sys.dont_write_bytecode = True
bot: Any = importlib.util.module_from_spec(SPEC)
SPEC.loader.exec_module(bot)
FILE = json.loads((DOCS / "spec/market/transaction-vectors.json").read_text())
VECTORS = {vector["name"]: vector for vector in FILE["vectors"]}


class Encoding(unittest.TestCase):
    def check(self, name: str, action: bytes) -> None:
        vector = VECTORS[name]
        signer = bot.Signer(
            bot.SigningKey(bytes.fromhex(FILE["seed"])),
            bytes.fromhex(FILE["chainId"]),
            bytes.fromhex(vector["account"]),
        )
        signed = signer.sign([action], int(vector["nonce"]), int(vector["expiry"]))
        self.assertEqual(signed.hex(), vector["bytes"])
        self.assertEqual(bot.transaction_hash(signed), vector["hash"])

    def test_quote(self) -> None:
        names = ("bidPrice", "bidQuantity", "askPrice", "askQuantity")
        quotes = [
            bot.Quote(
                int(FILE["instruments"][quote["instrument"]]),
                *(Decimal(quote.get(name, 0)) for name in names),
            )
            for quote in VECTORS["quote"]["actions"][0]["quotes"]
        ]
        self.check("quote", bot.quote_action(quotes))

    def test_cancel(self) -> None:
        self.check("cancel quotes", bot.cancel_quotes_action())

    def test_lease(self) -> None:
        self.check("lease", bot.lease_action(int(VECTORS["lease"]["fields"][-1][2])))

    def test_instrument_id(self) -> None:
        put = {
            "underlying": "ETH",
            "kind": "put",
            "expiry": "2026-03-27T08:00:00Z",
            "strike": "3000.000",
        }
        self.assertEqual(
            bot.instrument_id(put, FILE["underlyings"]),
            int(FILE["instruments"]["ETH-27MAR26-3000-P"]),
        )


class Quoting(unittest.TestCase):
    def quote(self, mark: str, position: str) -> list[Decimal]:
        strategy = bot.Strategy("BTC", 1, Decimal("0.02"), Decimal(1), Decimal(5))
        option = {"markPrice": mark, "tick": "5", "lot": "0.1"}
        quote = strategy.quote(option, 0, Decimal(position))
        return [quote.bid, quote.bid_size, quote.ask, quote.ask_size]

    def test_prices_round_away_from_the_mark(self) -> None:
        self.assertEqual(self.quote("1001", "0"), [980, 1, 1025, 1])

    def test_sizes_respect_the_position_limit(self) -> None:
        self.assertEqual(self.quote("1001", "4.45"), [980, Decimal("0.5"), 1025, 1])
        self.assertEqual(self.quote("1001", "-6"), [980, 1, 1025, 0])

    def test_no_bid_below_one_tick(self) -> None:
        self.assertEqual(self.quote("3", "0"), [0, 0, 5, 1])


if __name__ == "__main__":
    unittest.main()
