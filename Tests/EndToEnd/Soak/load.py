"""Clients that transfer, trade and read at a steady rate, and keep their own books of what was acknowledged."""

import contextlib
import functools
import http.client
import json
import random
import struct
import threading
import time
from collections.abc import Callable
from datetime import datetime
from decimal import Decimal
from typing import Any, NamedTuple

from background import Background
from clients import Acknowledgement
from cluster import Cluster, Validator
from network import Failure, Key, Node, Receipt, digest, require

MICRO = 10**6
# One lot is 0.001 contracts.
LOTS = 1000
BUY, SELL = 0, 1


class Books(NamedTuple):
    """Cash in millionths of a dollar, and positions in lots."""

    payer: int = 0
    payee: int = 0
    maker: int = 0
    taker: int = 0

    def plus(self, other: "Books") -> "Books":
        return Books(*(mine + theirs for mine, theirs in zip(self, other, strict=True)))


class Future:
    """The BTC future that expires last, so that it outlives the run."""

    def __init__(self, node: Node) -> None:
        listed = node.get("/v1/instruments")["instruments"]
        futures = [entry for entry in listed if (entry["kind"], entry["underlying"]) == ("future", "BTC")]
        chosen = max(futures, key=lambda entry: str(entry["expiry"]))
        self.name: str = chosen["name"]
        # BTC is the first underlying and a future has no strike, so only the expiry is left of the identifier.
        self._identifier = int(datetime.fromisoformat(chosen["expiry"]).timestamp()) // 3600 << 32
        self._tick = int(Decimal(chosen["tick"]) * MICRO)
        self._mark = 0
        self.update_mark(node)

    def update_mark(self, node: Node) -> None:
        status, body = node.request(f"/v1/instruments/{self.name}", seconds=2)
        if status == 200 and (mark := json.loads(body)["instrument"]["markPrice"]):
            self._mark = int(Decimal(mark) * MICRO) // self._tick * self._tick

    def resting_order(self, side: int, lots: int) -> bytes:
        """One tick from the mark. It expires after five seconds, which keeps the book bounded."""
        return self._order(side, lots, -1, struct.pack("<Bq", 3, time.time_ns() + 5 * 10**9))

    def taking_order(self, side: int, lots: int) -> bytes:
        """Immediate or cancel, through the mark."""
        return self._order(side, lots, 100, b"\x01")

    def _order(self, side: int, lots: int, ticks: int, time_in_force: bytes) -> bytes:
        price = self._mark + (ticks if side == BUY else -ticks) * self._tick
        # The tag of `place`, and at the end no flags, the default self-trade prevention and no client id.
        return struct.pack("<BQBqq", 0, self._identifier, side, lots, price) + time_in_force + bytes(3)


class Load:
    """Each transaction is sent again, to any validator, until it has a receipt. So the books must add up exactly."""

    CLIENTS = 12
    TIMEOUT = 2.0
    # A transaction is valid for two minutes.
    PATIENCE = 100

    def __init__(self, cluster: Cluster, on_receipt: Callable[[Acknowledgement, Validator], None]) -> None:
        self._cluster, self._on_receipt = cluster, on_receipt
        self._payer, self._payee, self._maker, self._taker = map(cluster.key, ["alice", "bob", "maker1", "maker2"])
        self._future = Future(cluster.survivor)
        self._avoided_until: dict[Validator, float] = {}
        self._lock = threading.Lock()
        self.threads = Background()
        self.expected = self.read_books(cluster.survivor)
        self.executed = self.rejected = 0
        self.slowest = 0.0

    def start(self, rate: float, generator: random.Random) -> None:
        for _ in range(self.CLIENTS):
            self.threads.repeat(functools.partial(self._send_one, random.Random(generator.random()), rate))
        self.threads.repeat(functools.partial(self._read, random.Random(generator.random())))

    def read_books(self, node: Node) -> Books:
        def account(key: Key) -> Any:
            document = node.get(f"/v1/accounts/{key.public.hex()}")
            require(document, f"{node.name} does not serve the account of {key.path.stem}")
            return document

        def cash(key: Key) -> int:
            return int(sum(map(Decimal, account(key)["balances"].values())) * MICRO)

        def position(key: Key) -> int:
            return total_lots(account(key)["positions"])

        return Books(cash(self._payer), cash(self._payee), position(self._maker), position(self._taker))

    def _send_one(self, generator: random.Random, rate: float) -> float:
        """Half are transfers of random amounts, so that a loss and a duplicate cannot cancel out."""
        side, lots, amount = generator.choice([BUY, SELL]), generator.randint(1, 5), generator.randint(1, 10_000)
        key, action = generator.choice(
            [
                *[(self._payer, b"\x06" + self._payee.public + struct.pack("<q", amount))] * 2,
                (self._maker, self._future.resting_order(side, lots)),
                (self._taker, self._future.taking_order(side, lots)),
            ]
        )
        sent = time.monotonic()
        node, receipt = self._submit(key.transaction(self._cluster.chain, action), generator)
        heard = time.monotonic()
        # The two traders only trade with each other, and the maker's order may be the one that takes.
        bought = total_lots(receipt["fills"]) * (1 if side == BUY else -1) * (1 if key is self._taker else -1)
        with self._lock:
            self.slowest = max(self.slowest, heard - sent)
            if receipt["status"] == "final":
                paid = amount if key is self._payer else 0
                self.expected = self.expected.plus(Books(-paid, paid, -bought, bought))
                self.executed += 1
            else:
                self.rejected += 1
            self._on_receipt(Acknowledgement(Receipt.of(receipt), sent, heard), node)
        return generator.uniform(0.5, 1.5) * self.CLIENTS / rate - (heard - sent)

    def _submit(self, transaction: bytes, generator: random.Random) -> tuple[Validator, Any]:
        deadline = time.monotonic() + self.PATIENCE
        while time.monotonic() < deadline:
            node = self._choose(generator)
            status, body = node.request(
                "/v1/transactions?wait=final", transaction, "application/octet-stream", self.TIMEOUT
            )
            if status in (200, 422):
                return node, json.loads(body)
            require(status in (0, 429, 503), f"{node.name} answered a transaction with {status}: {body!r}")
            self._avoided_until[node] = time.monotonic() + self.TIMEOUT
            time.sleep(0.05)
        raise Failure(f"transaction {digest(transaction).hex()} got no receipt in {self.PATIENCE} s")

    def _choose(self, generator: random.Random) -> Validator:
        """Like a load balancer, it knows of a fault only from a failed request."""
        now = time.monotonic()
        answering = [node for node in self._cluster.validators if self._avoided_until.get(node, 0) <= now]
        return generator.choice(answering or self._cluster.validators)

    def _read(self, generator: random.Random) -> float:
        """A linearizable read, a scrape, and a stream that its client abandons."""
        node = self._choose(generator)
        self._future.update_mark(node)
        node.request("/metrics", seconds=self.TIMEOUT)
        with contextlib.suppress(OSError, http.client.HTTPException):
            node.open("/v1/stream?topics=blocks,trades,books", None, "text/plain", self.TIMEOUT).close()
        return 1


def total_lots(entries: list[Any]) -> int:
    return int(sum(Decimal(entry["quantity"]) for entry in entries) * LOTS)
