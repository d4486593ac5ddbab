"""Stops, take-profits and a lease that a release has stored, which must protect their positions after the upgrade."""

import threading
from datetime import datetime
from enum import IntEnum
from typing import Any

from governance import FUTURE, Check
from leverage import LeveragedAccounts
from network import require, say, wait

# The first protocol version whose stops keep trying at the market.
MARKET_STOP_VERSION = 6
# In USD. The future starts at START, rises to PEAK, and then falls to TROUGH.
START, PEAK, TROUGH = 100_000, 103_100, 95_500
STOP, STOP_LIMIT, NEAR_TARGET, FAR_TARGET = 96_000, 94_000, 103_000, 110_000
# Above the limit that a pair's stop and take-profit share, but far below the take-profit's level.
LOW_BID = 95_000
LEASE_SECONDS = 20


class Holder(IntEnum):
    """Sub-accounts of Alice. Each is long one future, and is named for its exits and for the one that will end it."""

    MARKET_STOP = 1
    LIMIT_STOP = 2
    PAIR_STOP = 3
    PAIR_TARGET = 4
    BRACKET_STOP = 5
    BRACKET_TARGET = 6
    BRACKET_CLOSED_BY_HAND = 7
    QUOTER = 8


# What each holder adds to its purchase, and the order to sell that it places afterwards.
BRACKETS: dict[Holder, list[object]] = {
    Holder.BRACKET_STOP: ["--oto", "--stop", STOP, "--take-profit", FAR_TARGET],
    Holder.BRACKET_TARGET: ["--oto", "--stop", STOP, "--take-profit", NEAR_TARGET],
    Holder.BRACKET_CLOSED_BY_HAND: ["--oto", "--stop", STOP, "--take-profit", NEAR_TARGET],
}
EXITS: dict[Holder, list[object]] = {
    Holder.MARKET_STOP: ["--market", "--stop", STOP],
    Holder.LIMIT_STOP: ["--price", STOP_LIMIT, "--stop", STOP],
    Holder.PAIR_STOP: ["--price", STOP_LIMIT, "--stop", STOP, "--take-profit", FAR_TARGET, "--reduce-only"],
    Holder.PAIR_TARGET: ["--price", STOP_LIMIT, "--stop", STOP, "--take-profit", NEAR_TARGET, "--reduce-only"],
    Holder.QUOTER: ["--market", "--stop", STOP],
}
TAKING_PROFIT = (Holder.PAIR_TARGET, Holder.BRACKET_TARGET)
STOPPED = (Holder.MARKET_STOP, Holder.LIMIT_STOP, Holder.PAIR_STOP, Holder.BRACKET_STOP, Holder.QUOTER)


class WaitingExits:
    """Uses only the released client. Call `place` before the upgrade, and the other steps after it, in their order."""

    def __init__(self, accounts: LeveragedAccounts, check: Check) -> None:
        self.accounts, self.check = accounts, check
        self.placed: dict[Holder, list[tuple[str, str, str]]] = {}
        self.is_silent = threading.Event()
        self.renewer = threading.Thread(target=self.renew_lease, daemon=True)

    def account(self, holder: Holder) -> Any:
        return self.accounts.query("account", f"alice/{holder.value}")

    def held(self, holder: Holder) -> float:
        return sum(float(position["quantity"]) for position in self.account(holder)["positions"])

    def triggers(self, holder: Holder) -> list[tuple[str, str, str]]:
        return sorted((one["id"], one["level"], one["quantity"]) for one in self.account(holder)["triggers"])

    def send(self, holder: Holder, *arguments: object) -> None:
        self.accounts.send("alice", *arguments, "--subaccount", holder.value)

    def trade(self, holder: Holder, contracts: int, *options: object) -> None:
        self.accounts.send("maker1", *self.accounts.order(FUTURE, -contracts))
        self.send(holder, *self.accounts.order(FUTURE, contracts), *options)

    def bid(self, price: int) -> None:
        """Replaces the only bid by one for more than all holders have, so that an exit could also sell too much."""
        self.accounts.send("maker2", "cancel", "--instrument", FUTURE)
        terms = ["--side", "buy", "--quantity", len(Holder) + 1, "--price", price]
        self.accounts.send("maker2", "order", "place", "--instrument", FUTURE, *terms)

    def move(self, price: int) -> None:
        def mark() -> float:
            return float(self.accounts.node.get(f"/v1/instruments/{FUTURE}")["instrument"]["markPrice"])

        say(f"moving the index to {price} USD")
        self.accounts.prices["BTC"] = str(price)
        wait(f"a mark of {price} USD", lambda: mark() == price, 60, 0.2)
        self.accounts.wait_for_rounds(3)

    def check_closed(self, holder: Holder, how: str) -> None:
        account = self.account(holder)
        left = {name: account[name] for name in ("positions", "orders", "triggers") if account[name]}
        self.check(not left, f"{holder.name} {how}, and keeps no position, order or trigger {left or ''}".strip())

    # Under the release

    def place(self) -> None:
        self.accounts.open_market([FUTURE])
        for holder in Holder:
            self.accounts.send("alice", "account", "sub", "open", holder.value)
            self.accounts.send("alice", "transfer", "--to", f"alice/{holder.value}", "--amount", START)
            self.trade(holder, 1, *BRACKETS.get(holder, []))
            if holder in EXITS:
                sale = ["--instrument", FUTURE, "--side", "sell", "--quantity", 1]
                self.send(holder, "order", "place", *sale, *EXITS[holder])
            self.placed[holder] = self.triggers(holder)
            require(self.held(holder) == 1 and self.placed[holder], f"{holder.name} lacks its position or its exits")
        quote = ["--bid", 90_000, "--bid-quantity", "0.1", "--ask", FAR_TARGET, "--ask-quantity", "0.1"]
        self.send(Holder.QUOTER, "quote", "set", "--instrument", FUTURE, *quote)
        self.send(Holder.QUOTER, "lease", "--span", f"{LEASE_SECONDS}s")
        self.renewer.start()
        say(f"{len(Holder)} positions have their exits, and one of them a quote and a lease")

    def renew_lease(self) -> None:
        """Any transaction renews it. Setting it again would hide a lease that the upgrade has lost."""
        payment = ["transfer", "--to", "alice", "--amount", "0.01", "--subaccount", Holder.QUOTER.value]
        while not self.is_silent.wait(2):
            # It fails while the client's node is being replaced.
            self.accounts.attempt("alice", *payment)

    def stop_renewing(self) -> None:
        self.is_silent.set()
        if self.renewer.is_alive():
            self.renewer.join()

    # After the upgrade

    def check_kept(self) -> None:
        for holder in Holder:
            is_kept = self.held(holder) == 1 and self.triggers(holder) == self.placed[holder]
            self.check(is_kept, f"{holder.name} has its position and its exits {self.placed[holder]}")

    def close_by_hand(self) -> None:
        """The new position passes both of the old levels later, and `fall` checks that it is still there."""
        holder = Holder.BRACKET_CLOSED_BY_HAND
        self.trade(holder, -1)
        self.check_closed(holder, "sells by hand")
        self.trade(holder, 1)

    def let_lease_run_out(self) -> None:
        def end() -> datetime:
            lease = self.account(Holder.QUOTER)["lease"]
            require(lease, "the quoter has lost its lease")
            return datetime.fromisoformat(lease["until"])

        first = end()
        wait("a renewal of the lease", lambda: end() > first, LEASE_SECONDS, 0.5)
        self.check(len(self.account(Holder.QUOTER)["orders"]) == 2, "the quoter renews its lease, and keeps its quote")
        self.stop_renewing()
        wait("the lease to cancel the quote", lambda: not self.account(Holder.QUOTER)["orders"], 2 * LEASE_SECONDS, 0.5)
        is_kept = self.triggers(Holder.QUOTER) == self.placed[Holder.QUOTER]
        self.check(is_kept, "the lease of the silent quoter cancels its quote, and leaves its stop")

    def rise(self) -> None:
        self.bid(LOW_BID)
        self.move(PEAK)
        for holder in TAKING_PROFIT:
            is_waiting = self.held(holder) == 1 and self.triggers(holder) == self.placed[holder]
            self.check(is_waiting, f"{holder.name} does not sell to a bid of {LOW_BID} USD, and keeps both exits")
        self.bid(NEAR_TARGET)
        self.accounts.wait_for_rounds(3)
        for holder in TAKING_PROFIT:
            self.check_closed(holder, f"sells to a bid of {NEAR_TARGET} USD")

    def fall(self) -> None:
        self.bid(TROUGH - 100)
        self.move(START)
        self.check(all(self.held(holder) == 1 for holder in STOPPED), "no stop has sold before its level")
        self.move(TROUGH)
        for holder in STOPPED:
            self.check_closed(holder, "sells in the fall")
        holder = Holder.BRACKET_CLOSED_BY_HAND
        self.check(self.held(holder) == 1, f"{holder.name} keeps the position that it opened afterwards")
