#!/usr/bin/env python3
"""Runs a private book on four local validators, from 1,000 off-chain trades to its closure.

It keeps its own ledger of every client in the clear, checks the network and the wallets against it, and stops
everything it started. `make demo-private` builds first. KEEP=1 leaves the directory, with its logs and wallets.
The first term lasts EXPIRY_SECONDS (default 60). If it ends before its trades are committed, the demonstration starts
again with a longer one.
"""

import os
import shutil
import subprocess
import sys
import time
from collections import defaultdict
from dataclasses import dataclass, field
from decimal import Decimal
from pathlib import Path
from typing import Any

from demos import (
    HANG_SECONDS,
    LAB,
    NOVATION,
    DemoFailure,
    Network,
    ask,
    await_condition,
    check,
    demonstrate,
    say,
    show,
    stop,
)

MEMBER: str = "maker1"
CLIENTS: int = 8
TRADES: int = 1_000
DEPOSIT: int = 100_000
SHARE: int = 1_000_000
UNIT: Decimal = Decimal("0.000001")
FUTURE: str = "BTC-26MAR26"
CALL: str = "BTC-26MAR26-100000-C"
PUT: str = "BTC-26MAR26-100000-P"
STRIKE: int = 100_000
NEXT_CALL: str = "BTC-22APR26-100000-C"
CLOCK_START: str = "2026-03-25T23:59Z"
EXPIRY: str = "2026-03-26T08:00"
MARKET_SECONDS_TO_EXPIRY: int = 8 * 3600 + 60
EXPIRY_SECONDS: str = os.environ.get("EXPIRY_SECONDS", "60")
EXPIRY_SECONDS_MAX: int = 1_200


@dataclass
class Client:
    """A seat, as this script computes it from the trades."""

    name: str
    seat: int
    cash: Decimal = Decimal(0)
    net_deposits: Decimal = Decimal(0)
    held: defaultdict[str, Decimal] = field(default_factory=lambda: defaultdict(Decimal))

    def trade(self, instrument: str, quantity: Decimal, price: Decimal) -> None:
        self.held[instrument] += quantity
        self.cash -= quantity * price

    def settle(self, payoffs: dict[str, Decimal]) -> None:
        self.cash += sum(quantity * payoffs[instrument] for instrument, quantity in self.held.items())
        self.held.clear()


def positions(entries: list[Any]) -> dict[str, Decimal]:
    return without_zeros({entry["instrument"]: Decimal(entry["quantity"]) for entry in entries})


def without_zeros(held: dict[str, Decimal]) -> dict[str, Decimal]:
    return {instrument: quantity for instrument, quantity in held.items() if quantity != 0}


class Book:
    """Book 0 of a running network. Every party has a wallet of its own."""

    def __init__(self, network: Network) -> None:
        self.network: Network = network
        self.files: Path = network.directory.parent
        self.clients: list[Client] = [Client(f"client{seat}", seat) for seat in range(CLIENTS)]
        status: Any = network.ask("status")
        self.group_key: tuple[str, ...] = ("--group-key", status["groupKey"])
        self.pin: tuple[str, ...] = ("--chain", status["chainId"], *self.group_key)

    def wallet(self, name: str) -> tuple[object, ...]:
        return ("--wallet", self.files / "wallets" / name)

    def party(self, name: str) -> tuple[object, ...]:
        return ("--key", name, *self.wallet(name))

    def devnet(self, command: str, *arguments: object) -> Any:
        places: tuple[object, ...] = ("--dir", self.network.directory, "--wallets", self.files / "wallets")
        return ask("devnet", command, 0, *places, *arguments, progress=True, program=LAB)

    def status(self) -> Any:
        return self.network.ask("private", "status", 0)["privateBook"]

    def prove(self, *arguments: object) -> None:
        self.network.show("private", "prove", 0, *self.party(MEMBER), *arguments)

    def deposit(self, client: Client, amount: Decimal) -> None:
        self.network.ask("private", "deposit", 0, "--amount", amount, "--key", client.name)
        client.net_deposits += amount

    def trade(self, client: Client, instrument: str, quantity: Decimal, price: Decimal) -> None:
        offer, signed = self.files / "offer.json", self.files / "signed.json"
        terms: tuple[object, ...] = ("--client", client.name, "--leg", f"{instrument}:{quantity}", "--price", price)
        self.network.ask("private", "offer", 0, *terms, "--out", offer, *self.party(MEMBER))
        self.network.ask("private", "sign", offer, "--yes", "--out", signed, *self.party(client.name))
        self.network.ask("private", "record", signed, *self.wallet(MEMBER))
        client.trade(instrument, quantity, price)
        print(f"{client.name} {'buys' if quantity > 0 else 'sells'} {abs(quantity)} {instrument} at {price}")

    def check_seats(self, claim: str) -> None:
        """Each client opens its proven record with its own wallet."""
        for client in self.clients:
            seat: Any = self.network.ask("private", "check", 0, *self.party(client.name), *self.group_key)
            found = (Decimal(seat["cash"]), positions(seat["positions"]), seat["uncommitted"], seat["proven"])
            net_deposits: Decimal = Decimal(seat["deposited"]) - Decimal(seat["withdrawn"])
            if found != (client.cash, without_zeros(client.held), [], True) or net_deposits != client.net_deposits:
                raise DemoFailure(f"expected: {claim}\nthe ledger has {client}\nthe book has {seat}")
        check(True, claim)


def open_book(book: Book) -> None:
    say(f"{MEMBER} opens a private book for {CLIENTS} clients")
    network: Network = book.network
    series: tuple[str, ...] = ("--series", FUTURE, "--series", CALL, "--series", PUT)
    periods: tuple[str, ...] = ("--spacing", "1s", "--notice", "5s", "--claim-period", "1s")
    network.ask("private", "create", 0, "--member", MEMBER, *series, *periods, "--key", "authority")
    network.ask("private", "fund", 0, "--amount", SHARE, "--key", MEMBER)
    for client in book.clients:
        ask("key", "new", client.name, "--unencrypted", "--keystore", network.directory / "keys")
        credit: tuple[object, ...] = ("--number", client.seat + 1, "--account", client.name, "--amount", DEPOSIT)
        network.ask("attest", "deposit", *credit, "--key", "custodian")
        network.ask("private", "admit", 0, "--client", client.name, "--key", MEMBER)
        book.deposit(client, Decimal(DEPOSIT))
    print(f"{MEMBER} puts up {SHARE:,} USD, and each client deposits {DEPOSIT:,} USD")


def net_trades(book: Book) -> None:
    say(f"they make {TRADES:,} trades off-chain")
    before: Any = book.status()
    trades: list[Any] = book.devnet("trade", "--count", TRADES)["trades"]
    for trade in trades:
        book.clients[trade["seat"]].trade(trade["instrument"], Decimal(trade["quantity"]), Decimal(trade["price"]))
    check(len(trades) == TRADES and book.status() == before, f"{TRADES:,} trades are signed, and the chain saw none")

    say("one batch commits them, with a proof that every client covers its margin")
    batch: Path = book.files / "batch.json"
    book.prove("--out", batch)
    status: Any = book.status()
    pool: dict[str, Decimal] = book.network.positions(status["pool"])
    net: dict[str, Decimal] = without_zeros(
        {name: sum((client.held[name] for client in book.clients), Decimal(0)) for name in (FUTURE, CALL, PUT)}
    )
    check(status["batches"] == 1 and positions(status["series"]) == net == pool, "the pool holds the clients' net")
    book.check_seats("each client's record opens to exactly its own trades")

    say("anybody can verify the batch offline")
    show("verify", batch, *book.pin)
    digest: str = ask("verify", batch, *book.pin)["batch"]["digest"]
    check(digest == status["lastBatch"]["digest"], "it is the batch that the network committed")


def settle_expiry(book: Book) -> None:
    say("the term expires")
    await_condition(
        "the expiry", lambda: book.status()["series"][0]["payoffPerLot"] is not None, EXPIRY_SECONDS_MAX + HANG_SECONDS
    )
    price: Decimal = Decimal(book.network.ask("query", "instrument", FUTURE)["instrument"]["settlementPrice"])
    print(f"BTC settles at {price:,.3f}")
    book.prove("--series", NEXT_CALL)
    payoffs: dict[str, Decimal] = {FUTURE: price, CALL: max(price, Decimal(STRIKE)) - STRIKE}
    payoffs[PUT] = payoffs[CALL] - (price - STRIKE)
    for client in book.clients:
        client.settle(payoffs)
    check(book.status()["term"] == 1, "a batch has begun the next term")
    book.check_seats("each seat has its exact payoffs")


def refuse_overdraft(book: Book) -> None:
    seller, buyer = book.clients[-1], book.clients[-2]
    say(f"{seller.name} sells calls, and then withdraws {UNIT} USD more than its margin allows")
    price: Decimal = Decimal(book.network.ask("query", "instrument", NEXT_CALL)["instrument"]["markPrice"])
    book.trade(seller, NEXT_CALL, Decimal(-2), price)
    book.trade(buyer, NEXT_CALL, Decimal(2), price)
    forged: Path = book.files / "forged.json"
    attempts: list[Any] = book.devnet("overdraw", "--seat", seller.seat, "--out", forged)["attempts"]
    for attempt in attempts:
        verdict: str = f"refused ({attempt['refusal']})" if attempt["refusal"] else "committed"
        print(f"withdrawing {attempt['withdrawal']} leaves {attempt['surplus']:>9} in the worst scenario: {verdict}")
    short: Any = attempts[0]
    is_refused: bool = Decimal(short["surplus"]) == -UNIT and short["refusal"] == "badRangeProof"
    check(is_refused, "the network refuses the batch in which one client is one unit short")
    exact: Any = attempts[1]
    paid: Decimal = Decimal(short["withdrawal"]) - UNIT
    is_committed: bool = exact["refusal"] is None and exact["sheet"] == short["sheet"]
    check(is_committed and book.network.cash(seller.name) == paid, "at the same prices, it pays one unit less")
    seller.net_deposits -= paid
    offline = subprocess.run([NOVATION, "verify", forged, *book.pin], capture_output=True, text=True, check=False)
    check(offline.returncode == 1 and "badRangeProof" in offline.stderr, "`novation verify` refuses it too")
    book.deposit(seller, paid)
    book.check_seats("the refused batch changed no seat")


def survive_member(book: Book) -> None:
    network: Network = book.network
    first, *others = book.clients
    say(f"the member disappears with its wallet, and {first.name} gives notice")
    (book.files / "wallets" / MEMBER).rename(book.files / "lost")
    network.ask("private", "notice", 0, "--key", first.name)
    await_condition("the closure", lambda: book.status()["state"] == "closed")
    check(book.status()["closure"] == "notice", "the book closes when the notice is overdue")
    pool: str = book.status()["pool"]
    shared: Decimal = network.cash(pool) + network.cash(MEMBER)

    def claim(client: Client) -> Decimal:
        network.ask("private", "claim", 0, *book.party(client.name))
        await_condition(f"{client.name}'s payment", lambda: network.cash(client.name) > 0)
        return network.cash(client.name)

    paid: dict[str, Decimal] = {first.name: claim(first)}
    is_exact: bool = paid[first.name] == first.net_deposits + first.cash
    check(is_exact, f"{first.name} is paid {paid[first.name]:,} USD, its exact equity, with only its own wallet")

    say("the others claim too")
    paid |= {client.name: claim(client) for client in others}
    print(f"{'CLIENT':<8}" + "".join(f"{title:>16}" for title in ("NET DEPOSITS", "TRADING CASH", "CALLS", "PAID")))
    marks: set[Decimal] = set()
    for client in book.clients:
        calls: Decimal = paid[client.name] - client.net_deposits - client.cash
        figures: tuple[Decimal, ...] = (client.net_deposits, client.cash, calls, paid[client.name])
        print(f"{client.name:<8}" + "".join(f"{figure:>16.6f}" for figure in figures))
        if client.held[NEXT_CALL]:
            marks.add(calls / client.held[NEXT_CALL])
        else:
            is_exact = is_exact and calls == 0
    check(is_exact and len(marks) == 1 and min(marks) > 0, "every payment is exact, with the calls at one closing mark")
    has_rest: bool = network.cash(MEMBER) == shared - sum(paid.values())
    check(has_rest and network.cash(pool) == 0, "the member has the rest, and the pool is empty")


def trade_first_term(network: Network, seconds: int) -> Book:
    """Starts a network whose first term lasts so long, and a slower one if that is too short for this machine.

    The expiry cannot be brought forward on demand: a market clock is fixed at genesis, and validators whose clocks are
    set minutes ahead refuse every transaction that the commands sign.
    """
    say(f"four validators under {network.directory}, with an expiry in {seconds} s")
    began = time.monotonic()
    clock = ("--clock-start", CLOCK_START, "--clock-rate", MARKET_SECONDS_TO_EXPIRY // seconds)
    print("chain", ask("devnet", "up", "--detach", "--dir", network.directory, *clock, progress=True)["chainId"])
    book = Book(network)
    try:
        open_book(book)
        net_trades(book)
        return book
    except DemoFailure as failure:
        if network.ask("status")["marketTime"] < EXPIRY or seconds == EXPIRY_SECONDS_MAX:
            raise
        say("the term has expired too soon for this machine, so the demonstration starts again")
        print(failure)
    stop(network)
    for directory in (network.directory, book.files / "wallets"):
        shutil.rmtree(directory, ignore_errors=True)
    (book.files / "batch.json").unlink(missing_ok=True)
    return trade_first_term(network, min(2 * round(time.monotonic() - began), EXPIRY_SECONDS_MAX))


def run(network: Network) -> None:
    if not EXPIRY_SECONDS.isdecimal() or not 10 <= int(EXPIRY_SECONDS) <= EXPIRY_SECONDS_MAX:
        raise DemoFailure(f"EXPIRY_SECONDS is {EXPIRY_SECONDS!r}, but must be from 10 to {EXPIRY_SECONDS_MAX}")
    book = trade_first_term(network, int(EXPIRY_SECONDS))
    settle_expiry(book)
    refuse_overdraft(book)
    survive_member(book)


if __name__ == "__main__":
    sys.exit(demonstrate(run, "net"))
