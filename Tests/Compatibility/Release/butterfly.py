"""A butterfly at the margin limit of a release. Version 6 raises its margin, and must give it notice first."""

import json
from decimal import Decimal
from typing import Any

from governance import Check
from leverage import LeveragedAccounts

# The first protocol version whose margin bends each smile (MARGIN-8).
SMILE_SHAPES_VERSION = 6
NUMBER = 7
FUTURE, MIDDLE = "BTC-25DEC26", "BTC-25DEC26-100000-C"
# Its losses cancel when all volatilities move together, but not when the middle one rises alone.
CONTRACTS = {FUTURE: 11.4, "BTC-25DEC26-60000-P": 18, MIDDLE: -20.25, "BTC-25DEC26-170000-C": 11.55}


class Butterfly:
    """A position in the last expiry, which none of the other leveraged accounts holds."""

    def __init__(self, accounts: LeveragedAccounts, check: Check) -> None:
        self.accounts, self.check = accounts, check

    def account(self) -> Any:
        return self.accounts.query("account", f"alice/{NUMBER}")

    def open(self) -> None:
        listings = [{"instrument": name, "tick": "1", "lot": "0.001"} for name in CONTRACTS]
        listing = {"type": "list", "instruments": listings}
        self.accounts.send("authority", "submit", "-", text=json.dumps({"actions": [listing]}))
        self.accounts.build(NUMBER, CONTRACTS)

    def check_notice(self) -> None:
        """Call it some rounds after the upgrade. It ends by paying in the margin that has been announced."""
        held = {position["instrument"]: float(position["quantity"]) for position in self.account()["positions"]}
        self.check(held == CONTRACTS, "the butterfly is not liquidated")
        end = self.accounts.node.status().get("marginNoticeEnd")
        self.check(end, f"its margin notice ends at {end}")

        margin = self.accounts.query("margin", f"alice/{NUMBER}")["before"]
        equity, maintenance = Decimal(margin["equity"]), Decimal(margin["maintenance"])
        announced = Decimal(margin.get("announcedMaintenance", 0))
        self.check(
            maintenance < equity < announced,
            f"it has {equity} USD and needs {maintenance}, and is told that it will need {announced}",
        )
        # A full gap allowance refuses with the same code, so the refusal alone would not show the higher margin.
        self.check(equity < Decimal(margin["initial"]), f"its initial margin is already {margin['initial']} USD")
        outcome = self.accounts.attempt("alice", *self.accounts.order(MIDDLE, -0.001), "--subaccount", NUMBER)
        self.check("insufficientMargin" in outcome, "it cannot sell another lot of its middle strike")

        self.accounts.send("maker2", "transfer", "--to", f"alice/{NUMBER}", "--amount", 2 * round(announced))
        excess = Decimal(self.account()["margin"]["excess"])
        self.check(excess > 0, f"after a payment it has {excess} USD more than its initial margin")
