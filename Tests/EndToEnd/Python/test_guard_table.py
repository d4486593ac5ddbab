"""The table of guards against the command, this package and ccxt. GuardTableTests.swift has the Swift library.

NOVATION_GUARD_ROWS selects rows by a regular expression over "guard: case".
"""

import itertools
import json
import os
import re
import unittest
from typing import ClassVar

import novation as n
from guard_clients import (
    OTHER,
    SENDER,
    CcxtSender,
    CommandSender,
    Fields,
    FileSender,
    Lacking,
    PythonSender,
    Sender,
    python_action,
)
from local_network import ROOT, execute, shared
from novation._actions import Side

TABLE = json.loads((ROOT / "Tests/EndToEnd/guards.json").read_text())
# A client ID stays in use after its order has ended.
CLIENT_IDS = itertools.count(1)


class GuardTableTests(unittest.TestCase):
    client: ClassVar[n.Client]
    sender: ClassVar[n.Trader]
    other: ClassVar[n.Trader]
    names: ClassVar[dict[str, str]]

    @classmethod
    def setUpClass(cls) -> None:
        cls.client = shared().client(shared().socket)
        cls.sender, cls.other = (shared().new_account(name, cls.client, 30_000) for name in (SENDER, OTHER))
        cls.names = {**TABLE["names"], "$COMBO": cls.sender.combo(TABLE["legs"])}
        cls.other.strict = cls.sender.strict = False

    def test_the_command(self) -> None:
        self.follow_table(CommandSender)

    def test_a_file_of_actions(self) -> None:
        self.follow_table(FileSender)

    def test_python(self) -> None:
        self.follow_table(PythonSender)

    def test_ccxt(self) -> None:
        self.follow_table(CcxtSender)

    def follow_table(self, kind: type[Sender]) -> None:
        sender = kind(self.sender.account, self.other)
        for template in TABLE["rows"]:
            title = f"{template['guard']}: {template['case']}"
            if kind.name in template.get("not", ()) or not re.search(os.environ.get("NOVATION_GUARD_ROWS", ""), title):
                continue
            row = self.filled_in(template, kind.override)
            try:
                sender.prepare(row)
            except Lacking:
                continue
            with self.subTest(title):
                self.check(row, sender)

    def filled_in(self, template: Fields, override: str) -> Fields:
        text = json.dumps(template)
        for name, value in {**self.names, "$ID": str(next(CLIENT_IDS)), "$OVERRIDE": override}.items():
            text = text.replace(name, value)
        return dict(json.loads(text))

    def check(self, row: Fields, sender: Sender) -> None:
        is_clean = False
        try:
            for trader, key in ((self.other, "book"), (self.sender, "own")):
                if key in row:
                    execute(trader, *(python_action(fields, self.client) for fields in row[key]))
            outcome, text = sender.send(row)
            is_clean = outcome == "refused" and "book" not in row and "own" not in row
        finally:
            if not is_clean:
                self.clear()
        self.assertEqual(outcome, row["outcome"], text)
        for phrase in row.get("says", ()):
            self.assertIn(phrase, text)

    def clear(self) -> None:
        """Cancels all orders, and trades the sender's positions back at their marks."""
        execute(self.other, n.Cancel(all=True))
        closing: list[n.Action] = []
        for name, held in self.client.account(self.sender.account).holdings.positions.items():
            if held.quantity:
                side: Side = "buy" if held.quantity > 0 else "sell"
                price = self.client.instrument(name).mark_price or 0
                offer = self.other.firm_quote(self.sender.account, name, side, abs(held.quantity), price, lifetime=120)
                closing.append(n.Negotiate([offer]))
        execute(self.sender, n.Cancel(all=True), *closing)
