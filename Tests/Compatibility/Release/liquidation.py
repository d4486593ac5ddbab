"""A liquidation that a release begins, and that has to finish after the upgrade."""

import json
from typing import Any

from governance import Check, Quorum
from leverage import LeveragedAccounts
from network import say, wait

# The first protocol version in which a quorum can postpone the tear-up.
GOVERNANCE_VERSION = 3
FUTURE, CONTRACTS, NUMBER = "ETH-24APR26", 10, 5


class OpenLiquidation:
    """A long position in ETH, which none of the other leveraged accounts holds, beside an empty book."""

    def __init__(self, accounts: LeveragedAccounts, check: Check) -> None:
        self.accounts, self.check = accounts, check

    def account(self) -> Any:
        return self.accounts.query("account", f"alice/{NUMBER}")

    def held(self) -> float:
        return sum(float(position["quantity"]) for position in self.account()["positions"])

    def liquidated(self) -> list[str]:
        return [entry["account"] for entry in self.accounts.query("liquidations")["liquidations"]]

    def begin(self) -> None:
        """A fall of 6 % leaves it a little below its maintenance margin, and far above its stop level."""
        quorum = Quorum(self.accounts.client, self.accounts, self.check)
        quorum.decide("parameter", "governance.noticeSeconds", 1)
        quorum.decide("parameter", "liquidation.auctionTurns", 10_000)
        listing = {"type": "list", "instruments": [{"instrument": FUTURE, "tick": "1", "lot": "0.001"}]}
        self.accounts.send("authority", "submit", "-", text=json.dumps({"actions": [listing]}))
        self.accounts.build(NUMBER, {FUTURE: CONTRACTS})
        self.accounts.prices["ETH"] = "3290"
        wait("a liquidation", self.liquidated, 120, 0.5)
        say(f"alice/{NUMBER} is in liquidation: {self.account()['margin']}")

    def finish(self) -> None:
        account = self.account()
        is_open = self.liquidated() == [account["account"]] and self.held() == CONTRACTS
        self.check(is_open, f"the release's liquidation is still open, and the only one: {account['margin']}")
        self.accounts.send("maker2", *self.accounts.order(FUTURE, CONTRACTS, slip=0))
        wait("the end of the liquidation", lambda: not self.liquidated(), 120, 0.5)
        positions = self.accounts.query("account", "maker2")["positions"]
        bought = sum(float(one["quantity"]) for one in positions if one["instrument"] == FUTURE)
        equity = float(self.account()["margin"]["equity"])
        self.check(
            bought > 0 and round(bought + self.held(), 3) == CONTRACTS and equity > 0,
            f"it sells {bought} contracts to a new bid, and ends with {equity} USD and no tear-up",
        )
        self.accounts.send("alice", "transfer", "--to", f"alice/{NUMBER}", "--amount", 10_000)
