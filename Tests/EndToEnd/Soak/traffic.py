"""The users of the services' soak. Each keeps its own books from its receipts, and compares them at the end."""

import json
import random
from decimal import Decimal
from typing import Any

from deployment import CLIENT, SHARD, Deployment, Network
from network import Failure, require, say, wait

PATIENCE = ("--timeout", "90s")


def differences(what: str, expected: object, found: object) -> int:
    if expected != found:
        say(f"{what}: expected {expected}, found {found}")
    return int(expected != found)


def new_account(deployment: Deployment, name: str, number: int) -> str:
    keys = deployment.anchor.folder / "keys"
    deployment.program.ask("key", "new", name, "--unencrypted", "--keystore", keys)
    credit = ("--number", number, "--account", name, "--amount", 100_000)
    deployment.anchor.ask("attest", "deposit", *credit, "--key", "custodian")
    return str(keys / f"{name}.key")


class Traders:
    """A taker that buys a future from a maker and sells it back."""

    QUANTITY = Decimal("0.01")

    def __init__(self, network: Network, instrument: str, taker: str, maker: str, is_sealed: bool) -> None:
        self._network, self._instrument, self._is_sealed = network, instrument, is_sealed
        self.taker, self.maker = taker, maker
        self._opening = network.cash(taker)
        self._is_long = False
        self._proceeds = self._fees = Decimal(0)
        self.trades = 0

    def step(self) -> float:
        mark = self._network.ask("query", "instrument", self._instrument, *PATIENCE)["instrument"]["markPrice"]
        order = ["order", "place", "--instrument", self._instrument, "--quantity", self.QUANTITY]
        order += ["--price", int(Decimal(mark or 100_000))]
        taking, making = ("sell", "buy") if self._is_long else ("buy", "sell")
        if self._send(*order, "--side", making, "--key", self.maker).get("status") != "final":
            return 2
        sealed = ["--sealed"] if self._is_sealed else []
        receipt = self._send(*order, "--side", taking, "--time-in-force", "ioc", *sealed, "--key", self.taker)
        self._fees += Decimal((receipt.get("sealed") or {}).get("fee") or 0)
        for fill in receipt.get("fills", []):
            self._proceeds += Decimal(fill["price"]) * Decimal(fill["quantity"]) * (1 if self._is_long else -1)
            self._fees += Decimal(fill["fee"])
            self._is_long, self.trades = not self._is_long, self.trades + 1
        while (
            not receipt.get("fills")
            and self._send("order", "cancel", "--all", "--key", self.maker)["status"] != "final"
        ):
            pass
        return 2

    def _send(self, *arguments: object) -> Any:
        """The receipt, or a stand-in if the transaction has certainly not executed."""
        node = self._network.first
        done = node.program.attempt(*arguments, *PATIENCE, "--socket", node.socket, "--json")
        receipt = json.loads(done.stdout or "{}")
        if done.returncode != 4:
            return {"status": "rejected", **receipt}
        try:
            path = f"/v1/transactions/{receipt['transaction']}"
            return wait(path, lambda: found if (found := node.get(path)).get("height") else None, 95, 1)
        except Failure:
            return {"status": "rejected"}

    def finish(self) -> int:
        """Closes the position, and counts the figures that differ on any validator."""
        wait("the last trade", lambda: not self._is_long or not self.step(), pause=1)
        wrong = 0
        for node in self._network.validators:
            on = ("--socket", node.socket)
            account = node.program.ask("query", "account", self.taker, *on)
            taker, maker = (node.program.ask("pnl", key, *on)["totals"] for key in (self.taker, self.maker))
            found = [account["balances"]["USD"], taker["realised"], taker["fees"], maker["realised"]]
            expected = [self._opening + self._proceeds - self._fees, self._proceeds, self._fees, -self._proceeds]
            wrong += differences(
                f"{node.name}: cash, P&L, fees and the maker's P&L", expected, list(map(Decimal, found))
            )
        return wrong


def shard_traders(deployment: Deployment) -> Traders:
    keys = [new_account(deployment, name, number) for number, name in enumerate(["carol", "dave"], 3)]
    for key in keys:
        deployment.anchor.ask("shard", "deposit", *SHARD, "--amount", 50_000, "--key", key)
    wait(
        "the deposits", lambda: Decimal(deployment.shard.ask("shard", "status")["home"]["received"]) == 100_000, pause=1
    )
    return Traders(deployment.shard, deployment.instruments["future"], keys[0], keys[1], is_sealed=False)


def anchor_traders(deployment: Deployment) -> Traders:
    taker, maker = (new_account(deployment, name, number) for number, name in enumerate(["taker", "maker"], 1))
    return Traders(deployment.anchor, deployment.instruments["future"], taker, maker, is_sealed=True)


class Sender:
    """Sends cash over the link, a dollar at a time. It always names the key that the target had at the start."""

    def __init__(self, source: Network, target: Network, link: str, key: str = "bob") -> None:
        self._source, self._target, self._link, self._key = source, target, link, key
        self._peer = target.identity()
        self._expected = self._balances()
        self.packets = self.failures = 0

    def _balances(self) -> list[Decimal]:
        return [network.cash(self._key) for network in (self._source, self._target)]

    def step(self) -> float:
        node = self._source.first
        terms = (self._link, "--peer", self._peer, "--amount", 1, "--key", self._key)
        done = node.program.attempt("link", "send", *terms, *PATIENCE, "--socket", node.socket, "--json")
        require(done.returncode != 4, f"a packet has no outcome: {done.stderr}")
        if packet := json.loads(done.stdout or "{}").get("packet"):
            moved = int(packet["outcome"] == "accepted")
            self._expected = [self._expected[0] - moved - Decimal(packet["fee"]), self._expected[1] + moved]
            self.packets += moved
        if done.returncode != 0:
            self.failures += 1
            say(f"a packet from {node.name} failed: {done.stderr.strip()}")
        return 5

    def finish(self) -> int:
        return differences("the sender's cash on both networks", self._expected, self._balances())


class BookClient:
    """Trades off-chain with the book's member, whose prover commits the trades."""

    def __init__(self, deployment: Deployment, generator: random.Random) -> None:
        self._deployment, self._generator = deployment, generator
        self._cash = Decimal(0)
        self._held: dict[str, Decimal] = {}
        self.trades = 0

    def step(self) -> float:
        places = ("--dir", self._deployment.anchor.folder, "--wallets", self._deployment.wallets)
        seed = ("--seed", self._generator.randrange(1, 10**6))
        done = self._deployment.program.lab.attempt("devnet", "trade", 0, *places, "--count", 1, *seed, "--json")
        for trade in json.loads(done.stdout or "{}").get("trades", []):
            quantity = Decimal(trade["quantity"])
            self._held[trade["instrument"]] = self._held.get(trade["instrument"], Decimal(0)) + quantity
            self._cash -= quantity * Decimal(trade["price"])
            self.trades += 1
        return 15

    def finish(self) -> int:
        anchor = self._deployment.anchor
        party = ("--key", CLIENT, "--wallet", self._deployment.wallets / CLIENT)

        def committed() -> Any:
            seat = anchor.ask("private", "check", 0, *party, "--group-key", anchor.first.status()["groupKey"])
            return None if seat["uncommitted"] else seat

        seat = wait("the last batch", committed, 90, 2)
        held = {entry["instrument"]: Decimal(entry["quantity"]) for entry in seat["positions"]}
        expected = (self._cash, {name: quantity for name, quantity in self._held.items() if quantity})
        return differences("the client's seat", expected, (Decimal(seat["cash"]), held))
