#!/usr/bin/env python3
"""Moves a call spread between two local networks, then lets a shard's whole committee forge a checkpoint.

It checks that the anchor reverts the forgery, slashes the signers and pays every trader exactly, and stops
everything it started. `make demo-interchain` builds first. KEEP=1 leaves the directories, with their logs.
"""

import subprocess
import sys
from decimal import Decimal
from typing import Any

from demos import HANG_SECONDS, LAB, NOVATION, Network, ask, await_condition, check, demonstrate, say, stop

FUTURE: str = "BTC-22APR26"
LOW_CALL: str = "BTC-22APR26-100000-C"
HIGH_CALL: str = "BTC-22APR26-110000-C"
DEPOSITS: dict[str, int] = {"alice": 50_000, "bob": 80_000, "maker1": 400_000}
MINTED: int = 1_000_000
SHARD: tuple[str, str] = ("--shard", "shard0")
WAIT: tuple[str, ...] = ("shard", "wait", *SHARD, "--timeout", f"{HANG_SECONDS}s")
# Neither period is meant to run out here.
PERIODS: tuple[str, ...] = ("--halt-period", "1h", "--verdict-period", "1h")


# Links


def open_link(first: Network, second: Network) -> str:
    link: str = ""
    for here, there in ((first, second), (second, first)):
        here.ask("account", "sub", "open", 1, "--key", "maker2")
        here.ask("transfer", "--to", "maker2/1", "--amount", 5_000_000, "--key", "maker2")
        terms: tuple[object, ...] = ("--peer", identity(there), "--allowance", 1_000_000, "--subaccount", 1)
        link = here.ask("link", "open", *terms, "--key", "maker2")["link"]
    print(f"maker2 sponsors link {link}")
    return link


def identity(network: Network) -> str:
    status: Any = network.ask("status")
    return f"{status['chainId']}:{status['groupKey']}"


def move_spread(first: Network, second: Network) -> None:
    say("alice buys a call spread on network A")
    first.trade("alice", "maker1", "1", LOW_CALL, "6300")
    first.trade("maker1", "alice", "1", HIGH_CALL, "2600")

    say("she moves it to network B, with 10,000 USD")
    link: str = open_link(first, second)
    relay: list[str] = ["link", "relay", "--from", str(first.socket), "--to", str(second.socket), "--key", "maker2"]
    spread: tuple[str, ...] = ("--position", f"{LOW_CALL}:1", "--position", f"{HIGH_CALL}:-1", "--amount", "10000")
    cash_before: Decimal = second.cash("alice")
    ask(*relay, "--once")
    with (second.directory / "relayer.log").open("w") as log:
        relayer: subprocess.Popen[bytes] = subprocess.Popen([NOVATION, *relay], stdout=log, stderr=log)
        try:
            second.ask("link", "accept", link, "--from", "alice", *spread, "--key", "alice")
            first.ask("link", "send", link, "--peer", identity(second), *spread, "--timeout", "3m", "--key", "alice")
        finally:
            relayer.terminate()
            relayer.wait()
    second.show("query", "positions", "alice")
    expected: dict[str, Decimal] = {LOW_CALL: Decimal(1), HIGH_CALL: Decimal(-1)}
    arrived: bool = second.positions("alice") == expected and second.cash("alice") == cash_before + 10_000
    check(arrived and not first.positions("alice"), "the spread and the cash are on B, and alice is flat on A")


# Shards


def trade_on_shard(anchor: Network, shard: Network) -> dict[str, Decimal]:
    """Returns each trader's cash on the anchor after the deposit."""
    say("three traders deposit into A's shard and trade there")
    for trader, amount in DEPOSITS.items():
        anchor.ask("shard", "deposit", *SHARD, "--amount", amount, "--key", trader)
        print(f"{trader} deposits {amount:,} USD")
    left: dict[str, Decimal] = {trader: anchor.cash(trader) for trader in DEPOSITS}
    total: int = sum(DEPOSITS.values())
    await_condition("the deposits", lambda: Decimal(shard.ask("shard", "status")["home"]["received"]) == total)
    shard.trade("alice", "maker1", "2", LOW_CALL, "6250")
    shard.trade("bob", "alice", "0.37", HIGH_CALL, "2645")
    shard.trade("bob", "maker1", "0.753", FUTURE, "100200.5")
    shard.ask("shard", "withdraw", "--amount", "1234.567891", "--key", "bob")
    print("bob withdraws 1,234.567891 USD")
    anchor.show(*WAIT, "--until", "signed", progress=True)
    return left


def value(account: Any, marks: dict[str, Decimal]) -> Decimal:
    """Options are worth their mark, and futures what they have gained since they were traded."""
    total: Decimal = Decimal(0)
    for held in account["positions"]:
        entry: Decimal = Decimal(held["averagePrice"]) if held["instrument"] == FUTURE else Decimal(0)
        total += Decimal(held["quantity"]) * (marks[held["instrument"]] - entry)
    return total


def survive_forgery(anchor: Network, shard: Network, archive: str) -> None:
    cash_left: dict[str, Decimal] = trade_on_shard(anchor, shard)
    accounts: dict[str, Any] = {trader: shard.account(trader) for trader in DEPOSITS}
    withdrawn: dict[str, Decimal] = {
        trader: Decimal(shard.ask("shard", "status", "--owner", trader)["home"]["ownerSentHome"]) for trader in DEPOSITS
    }
    bonds: Decimal = sum((Decimal(b["amount"]) for b in anchor.ask("shard", "status", *SHARD)["bonds"]), Decimal(0))
    watcher_before: Decimal = anchor.cash("watcher")

    say(f"the shard's whole committee signs a checkpoint that mints {MINTED:,} USD")
    forgery: Any = ask(
        "devnet", "forge", "--dir", anchor.directory, "--to", "bob", "--amount", MINTED, progress=True, program=LAB
    )
    print(f"{forgery['signers']} validators sign checkpoint {forgery['checkpoint']}, and the anchor posts it")

    say("the watcher challenges it, and the anchor replays it")
    anchor.show(*WAIT, "--until", "finished", progress=True)
    print()
    anchor.show("shard", "status", *SHARD)
    print()
    status: Any = anchor.ask("shard", "status", *SHARD)
    forged: Any = next(entry for entry in status["checkpoints"] if entry["number"] == forgery["checkpoint"])
    is_reverted: bool = forged["state"] == "void" and status["shard"]["closure"] == "invalid"
    check(is_reverted, f"checkpoint {forged['number']} is reverted as invalid")
    check(status["shard"]["accepted"] == forgery["lastValid"], f"checkpoint {forgery['lastValid']} stands")
    is_slashed: bool = bonds > 0 and not status["bonds"] and Decimal(status["flows"]["slashed"]) == bonds * 9 / 10
    check(is_slashed, f"its signers have lost all their bonds, {bonds:,.0f} USD")
    check(anchor.cash("watcher") == watcher_before + bonds / 10, "the watcher has its stake back, and a tenth of them")

    say("every trader is paid from the last valid state")
    marks: dict[str, Decimal] = {mark["instrument"]: Decimal(mark["price"]) for mark in status["closingMarks"]}
    for instrument in (FUTURE, LOW_CALL, HIGH_CALL):
        print(f"{instrument:<21} closes at {marks[instrument]:>11,.3f}")
    print(f"\n{'TRADER':<7}" + "".join(f"{title:>15}" for title in ("CASH", "POSITIONS", "DUE", "PAID")))
    is_exact: bool = True
    for trader, account in accounts.items():
        anchor.ask("shard", "exit", *SHARD, "--from", archive, "--key", trader)
        cash: Decimal = Decimal(account["balances"]["USD"]) + withdrawn[trader]
        due: Decimal = cash + value(account, marks)
        paid: Decimal = anchor.cash(trader) - cash_left[trader]
        print(f"{trader:<7}" + "".join(f"{figure:>15.6f}" for figure in (cash, due - cash, due, paid)))
        is_exact = is_exact and paid == due
    print("(bob's cash includes his withdrawal)\n")
    check(is_exact, "every payment is exact to the micro-dollar")
    check(Decimal(anchor.ask("shard", "status", *SHARD)["shard"]["vault"]) == 0, "the vault is empty")


def run(first: Network, second: Network) -> None:
    say(f"network A with one shard, and network B, under {first.directory.parent}")
    start: tuple[str, ...] = ("devnet", "up", "--detach", "--dir")
    options = ("--shards", 1, *PERIODS, "--clock-start", "2026-03-25T09:00Z")
    anchor: Any = ask(*start, first.directory, *options, progress=True)
    peer: Any = ask(*start, second.directory, "--like", first.directory, progress=True)
    for name, document in (("A", anchor), ("shard0", anchor["shards"][0]), ("B", peer)):
        print(f"{name:<7} chain {document['chainId']}")
    move_spread(first, second)
    stop(second)
    survive_forgery(first, Network(first.directory / "shard0"), anchor["shards"][0]["archive"])


if __name__ == "__main__":
    sys.exit(demonstrate(run, "a", "b"))
