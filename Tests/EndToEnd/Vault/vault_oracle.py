"""Judges a run from Ethereum's canonical logs and the network's events and balances.

It uses neither the vault's `report` nor `vault status`. A deposit's event on the network has no number, so every
deposit of a run must have an amount of its own. Amounts are in millionths of a dollar.
"""

from collections import Counter
from dataclasses import dataclass
from decimal import Decimal
from typing import Any

from local_chain import USD
from network import require
from vault_house import GENESIS_FUNDS, TRADERS
from vault_network import VaultNetwork
from vault_processes import eventually

EVENT_TYPES: str = "deposit,withdrawal,withdrawalPaid,withdrawalRefused"


@dataclass(frozen=True)
class Order:
    """A withdrawal as the test asked for it. Each has a wallet of its own."""

    account: str
    amount: int
    wallet: str


def units(amount: str) -> int:
    return int(Decimal(amount) * USD)


class Oracle:
    def __init__(self, net: VaultNetwork) -> None:
        self._net: VaultNetwork = net
        self.orders: dict[int, Order] = {}
        # The network's events up to `_height`, across a resumption.
        self._events: list[Any] = []
        self._height: int = 0

    def forget_after(self, height: int) -> None:
        """The chain has resumed from that block, which this oracle must have read."""
        require(height <= self._height, f"the oracle has not read block {height}")
        self._events = [event for event in self._events if event["height"] <= height]
        # The next block is the new chain's genesis, which has no events.
        self._height = height + 1

    def numbers(self, kind: str) -> list[int]:
        return [int(event["detail"]) for event in self._events if event["type"] == kind]

    def check(self) -> None:
        """Reads the network first, so all that it knows must be on Ethereum already."""
        self._check_balances()
        chain, vault = self._net.chain, self._net.vault
        with chain.node.lock:
            assert chain.node.finalized is not None
            final = chain.node.finalized.number
            final_deposits, final_payments = vault.logs("Deposited", final), vault.logs("Paid", final)
            deposits, payments, freezes = vault.logs("Deposited"), vault.logs("Paid"), vault.logs("Frozen")
            balance = chain.token_balance(vault.address)

        credits = self._credits()
        excess = credits - Counter((row["account"].hex(), row["amount"]) for row in final_deposits)
        require(not excess, f"credited twice, or before finality: {excess}")

        paid = [row["number"] for row in payments]
        require(len(paid) == len(set(paid)), f"a withdrawal was paid twice: {paid}")
        for row in payments:
            order = self.orders.get(row["number"])
            require(order and (order.wallet, order.amount) == (row["payee"], row["amount"]), f"nobody asked for {row}")
        both = set(paid).intersection(self.numbers("withdrawalRefused"))
        require(not both, f"paid and refunded: {both}")
        booked = self.numbers("withdrawalPaid")
        early = Counter(booked) - Counter(row["number"] for row in final_payments)
        require(not early, f"booked as paid twice, or before finality: {early}")

        # The books are all cash and all open withdrawals. Of those, the vault need not cover what it has paid.
        books = GENESIS_FUNDS * USD + sum(amount for _, amount in credits) - self._sum(booked)
        owed = books - self._sum([number for number in paid if number not in booked])
        uncredited = sum(row["amount"] for row in deposits) - sum(amount for _, amount in credits)
        require(balance == owed + uncredited, f"the vault has {balance}, owes {owed}, and {uncredited} is uncredited")
        require(all(row["by"] != self._net.watcher_key.address for row in freezes), "the watcher froze the vault")

    def is_settled(self) -> bool:
        """Whether every deposit is credited, and every withdrawal closed."""
        self.check()
        is_credited = self._credits().total() == len(self._net.vault.logs("Deposited"))
        return is_credited and not self._net.house.open_withdrawals()

    def check_end(self) -> None:
        """Once all is settled, Ethereum alone tells what every account and every wallet must have."""
        chain, house, vault = self._net.chain, self._net.house, self._net.vault
        paid = {row["number"] for row in vault.logs("Paid")}
        for name in TRADERS:
            account = house.account(name)
            deposited = sum(row["amount"] for row in vault.logs("Deposited") if row["account"].hex() == account)
            expected = deposited - self._sum([number for number in paid if self.orders[number].account == account])
            require(house.cash(name) * USD == expected, f"{name} has {house.cash(name)} USD, not {expected / USD}")
        for number, order in self.orders.items():
            expected = order.amount if number in paid else 0
            require(chain.token_balance(order.wallet) == expected, f"the wallet of {number} does not have {expected}")
        cash = GENESIS_FUNDS + sum(house.cash(name) for name in TRADERS)
        require(chain.token_balance(vault.address) == cash * USD, f"the vault does not have the books' {cash} USD")

    def _check_balances(self) -> None:
        """The events must explain each trader's cash, or else they would not stand for the books."""
        house = self._net.house
        accounts = [account for name in TRADERS if (account := house.read(f"/v1/accounts/{house.account(name)}"))]
        self.read_through(house.read("/v1/withdrawals")["height"])
        for account in accounts:
            own = [event for event in self._events if event["account"] == account["account"]]
            explained = sum(units(event["amount"]) for event in own if event["height"] <= account["height"])
            require(
                units(account["balances"]["USD"]) == explained, f"events {own} do not explain {account['balances']}"
            )

    def read_through(self, height: int) -> None:
        house = self._net.house
        eventually(f"block {height} to be stored", lambda: house.node.has_stored(height))
        while self._height < height:
            page = house.read(f"/v1/events?from={self._height + 1}&to={height}&types={EVENT_TYPES}")
            self._events += page["events"]
            self._height = page["next"] - 1 if page["next"] else height

    def _credits(self) -> Counter[tuple[str, int]]:
        return Counter((row["account"], units(row["amount"])) for row in self._events if row["type"] == "deposit")

    def _sum(self, numbers: list[int]) -> int:
        return sum(self.orders[number].amount for number in numbers)
