"""Gap allowances that are full when a release is upgraded, which must not cost any account its positions."""

from decimal import Decimal
from typing import Any

from governance import FUTURE, Check, Quorum
from leverage import LeveragedAccounts
from network import require, say, wait

# The first protocol version with gap allowances.
ALLOWANCE_VERSION = 4
UNDERLYINGS = ("BTC", "ETH")
# Both in USD. A test network starts with the wide one.
NARROW, WIDE = 1_000, 10_000_000
# This sub-account has the initial margin of one future, but not the third of its value that a gap would take.
NUMBER, CASH = 6, 25_000


class FullAllowance:
    """Lowers the allowances below what the leveraged accounts and the open liquidation already use."""

    def __init__(self, accounts: LeveragedAccounts, check: Check) -> None:
        self.accounts, self.check = accounts, check

    def gaps(self) -> list[Any]:
        report = self.accounts.client.ask("risk", "stress", "--socket", self.accounts.node.socket)
        return [gap for gap in report["gaps"] if gap["underlying"] in UNDERLYINGS]

    def set_allowances(self, usd: int) -> None:
        values = [word for name in UNDERLYINGS for word in (f"risk.gapAllowance.{name}", usd)]
        Quorum(self.accounts.client, self.accounts, self.check).decide("parameter", *values)
        wait("the new allowances", lambda: all(Decimal(gap["allowance"]) == usd for gap in self.gaps()), 60, 0.5)

    def buy_with_leverage(self) -> str:
        """The order finds no seller, so it leaves no position even if it is accepted."""
        order = self.accounts.order(FUTURE, 1, slip=0)
        return self.accounts.attempt("alice", *order, "--time-in-force", "ioc", "--subaccount", NUMBER)

    def check_full(self, when: str) -> None:
        gaps = self.gaps()
        exposures = ", ".join(f"{gap['underlying']} {gap['exposure']} USD" for gap in gaps)
        is_full = len(gaps) == len(UNDERLYINGS) and all(gap["beyond"] for gap in gaps)
        self.check(is_full, f"{when}, the exposures exceed the allowances of {NARROW} USD: {exposures}")
        self.check("insufficientMargin" in self.buy_with_leverage(), f"{when}, a leveraged order is refused")

    def fill(self) -> None:
        self.accounts.send("alice", "account", "sub", "open", NUMBER)
        self.accounts.send("alice", "transfer", "--to", f"alice/{NUMBER}", "--amount", CASH)
        outcome = self.buy_with_leverage()
        require(outcome == "accepted", f"a leveraged order is refused although the allowance has room: {outcome}")
        say(f"lowering the gap allowances to {NARROW} USD")
        self.set_allowances(NARROW)
        self.check_full("before the upgrade")

    def widen(self) -> None:
        self.set_allowances(WIDE)
        outcome = self.buy_with_leverage()
        self.check(outcome == "accepted", f"under a wider allowance, that order is {outcome}")
