#!/usr/bin/env python3
"""Quote options around their marks on a Novation network.

Needs Python 3.11 and PyNaCl. docs/spec/market/transactions.md specifies everything that this program sends and reads.
Give it a key of its own: if it dies, its lease cancels all of that key's orders.
It does not hedge, and it believes the node's marks and instruments, so use a node that you trust.
"""

import argparse
import hashlib
import http.client
import json
import secrets
import signal
import ssl
import struct
import sys
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal, InvalidOperation
from pathlib import Path
from typing import Any

from nacl.signing import SigningKey

Document = dict[str, Any]

SECOND: int = 10**9
# A quote that is not final within this time is stale.
LIFETIME: int = 5 * SECOND
LEASE: int = 15 * SECOND
KINDS: dict[str, int] = {"future": 0, "call": 1, "put": 2}


class Refused(Exception):
    """A failure that trying again does not cure."""


class Unavailable(Exception):
    """The node cannot be reached or is busy."""

    def __init__(self, message: str, retry_after: float = 0.5) -> None:
        super().__init__(message)
        self.retry_after: float = retry_after


# Encoding


@dataclass(frozen=True)
class Quote:
    """Prices are in dollars and sizes in contracts. A side of size 0 is withdrawn."""

    instrument: int
    bid: Decimal
    bid_size: Decimal
    ask: Decimal
    ask_size: Decimal


def instrument_id(instrument: Document, underlyings: list[str]) -> int:
    hours: int = int(datetime.fromisoformat(instrument["expiry"]).timestamp()) // 3600
    strike: int = int(Decimal(instrument["strike"] or 0) * 1000)
    underlying: int = underlyings.index(instrument["underlying"])
    return underlying << 56 | KINDS[instrument["kind"]] << 54 | hours << 32 | strike


def encode_list(elements: list[bytes]) -> bytes:
    return struct.pack("<I", len(elements)) + b"".join(elements)


def encode_side(price: Decimal, size: Decimal) -> bytes:
    return struct.pack("<qq", int(price * 10**6) if size else 0, int(size * 1000))


def quote_action(quotes: list[Quote]) -> bytes:
    return bytes([13]) + encode_list(
        [
            struct.pack("<Q", quote.instrument)
            + encode_side(quote.bid, quote.bid_size)
            + encode_side(quote.ask, quote.ask_size)
            for quote in quotes
        ]
    )


def cancel_quotes_action() -> bytes:
    return bytes([1, 7])


def lease_action(nanoseconds: int) -> bytes:
    return struct.pack("<Bq", 15, nanoseconds)


@dataclass(frozen=True)
class Signer:
    key: SigningKey
    chain: bytes
    account: bytes

    def sign(self, actions: list[bytes], nonce: int, expiry: int) -> bytes:
        """Return an all-or-nothing transaction without a client id."""
        body: bytes = (
            bytes([1])
            + self.chain
            + bytes(self.key.verify_key)
            + self.account
            + struct.pack("<QqBB", nonce, expiry, 0, 0)
            + encode_list(actions)
        )
        return body + self.key.sign(b"novation/transaction/v1" + body).signature


def transaction_hash(transaction: bytes) -> str:
    return hashlib.blake2b(transaction, digest_size=32).hexdigest()


def read_key(path: Path) -> SigningKey:
    for line in path.read_text(encoding="utf-8-sig").splitlines():
        name, _, value = line.partition("=")
        if name.strip() == "secret":
            return SigningKey(bytes.fromhex(value.strip()))
    raise Refused(f"{path} is not an unencrypted key: see `novation key export`")


# The node


class Node:
    def __init__(self, url: str, ca_file: Path | None) -> None:
        self.url: str = url.rstrip("/")
        self.tls: ssl.SSLContext = ssl.create_default_context(cafile=ca_file)

    def request(self, path: str, body: bytes | None = None) -> Document:
        """Return the reply's document, which may be the receipt of a rejection."""
        headers: dict[str, str] = {"Content-Type": "application/octet-stream"}
        request: urllib.request.Request = urllib.request.Request(self.url + path, body, headers if body else {})
        reply: http.client.HTTPResponse | urllib.error.HTTPError
        try:
            try:
                reply = urllib.request.urlopen(request, timeout=15, context=self.tls)
            except urllib.error.HTTPError as failure:
                if failure.code != 422:
                    raise self.classify(path, failure) from None
                reply = failure
            with reply:
                document: Document = json.load(reply)
                return document
        except (OSError, http.client.HTTPException, json.JSONDecodeError) as error:
            if isinstance(getattr(error, "reason", None), ssl.SSLCertVerificationError):
                raise Refused(f"{self.url}: {error}") from None
            raise Unavailable(f"{self.url}: {error}") from None

    @staticmethod
    def classify(path: str, failure: urllib.error.HTTPError) -> Exception:
        text: str = failure.read(300).decode(errors="replace")
        message: str = f"{path}: HTTP {failure.code} {text!r}"
        # A proxy may give these in place of a lost receipt.
        is_lost: bool = path.startswith("/v1/transactions") and failure.code in (403, 404, 405) and '"code"' not in text
        # 409 is a transaction that expired on its way; the next one may not.
        if failure.code not in (409, 429) and failure.code < 500 and not is_lost:
            return Refused(message)
        wait: str = failure.headers.get("Retry-After", "")
        return Unavailable(message, min(int(wait), 10) if wait.isdecimal() else 0.5)

    def submit(self, signer: Signer, actions: list[bytes]) -> Document:
        """Send the same bytes until there is a receipt or they have expired.

        Either way they cannot execute after the next transaction.
        """
        now: int = time.time_ns()
        nonce: int = (now // 10**6) << 20 | secrets.randbits(20)
        transaction: bytes = signer.sign(actions, nonce, now + LIFETIME)
        while True:
            try:
                return self.request("/v1/transactions?timeout=5", transaction)
            except Unavailable as error:
                if time.time_ns() > now + LIFETIME:
                    raise Unavailable(f"no receipt for {transaction_hash(transaction)}: {error}") from None
                time.sleep(error.retry_after)


# The strategy


@dataclass(frozen=True)
class Strategy:
    underlying: str
    count: int
    spread: Decimal
    size: Decimal
    position_limit: Decimal

    def choose(self, instruments: list[Document]) -> list[Document]:
        """Return the options nearest the money in the last expiry."""
        options: list[Document] = [
            option
            for option in instruments
            if option["underlying"] == self.underlying
            and option["kind"] in ("call", "put")
            and option["state"] == "open"
            and option["markPrice"] is not None
            and option["index"] is not None
        ]
        last: str = max((option["expiry"] for option in options), default="")
        return sorted(
            (option for option in options if option["expiry"] == last),
            key=lambda option: abs(Decimal(option["strike"]) - Decimal(option["index"])),
        )[: self.count]

    def quote(self, option: Document, identifier: int, position: Decimal) -> Quote:
        mark: Decimal = Decimal(option["markPrice"])
        tick: Decimal = Decimal(option["tick"])
        lot: Decimal = Decimal(option["lot"])
        bid: Decimal = mark * (1 - self.spread) // tick * tick
        ask: Decimal = (mark * (1 + self.spread) // tick + 1) * tick

        def size(room: Decimal) -> Decimal:
            return max(min(self.size, room), Decimal(0)) // lot * lot

        bid_size: Decimal = size(self.position_limit - position if bid else Decimal(0))
        ask_size: Decimal = size(self.position_limit + position)
        return Quote(identifier, bid, bid_size, ask, ask_size)


def requote(node: Node, signer: Signer, strategy: Strategy, underlyings: list[str]) -> None:
    options: list[Document] = strategy.choose(node.request("/v1/instruments")["instruments"])
    positions: dict[str, Decimal] = {
        position["instrument"]: Decimal(position["quantity"])
        for position in node.request(f"/v1/accounts/{signer.account.hex()}")["positions"]
    }
    quotes: list[Quote] = [
        strategy.quote(
            option,
            instrument_id(option, underlyings),
            positions.get(option["name"], Decimal(0)),
        )
        for option in options
    ]
    actions: list[bytes] = [cancel_quotes_action(), lease_action(LEASE)]
    receipt: Document = node.submit(signer, actions + ([quote_action(quotes)] if quotes else []))
    if receipt["status"] == "rejected":
        # The rejection also undid the cancel, and the old quotes are stale.
        node.submit(signer, [cancel_quotes_action()])
    resting: list[str] = [order["instrument"] for order in receipt["orders"] if order["state"] == "open"]
    errors: set[str] = {order["error"] for order in receipt["orders"] if order["error"]}
    if receipt["error"]:
        errors.add(receipt["error"]["code"])
    report: Document = {
        "height": receipt["height"],
        "quoted": sorted(set(resting)),
        "positions": {name: str(held) for name, held in positions.items()},
        "errors": sorted(errors),
    }
    print(json.dumps(report), flush=True)


def run(arguments: argparse.Namespace) -> None:
    key: SigningKey = read_key(arguments.key)
    node: Node = Node(arguments.node, arguments.ca_file)
    genesis: Document = node.request("/v1/genesis")
    if genesis["chainId"] != arguments.chain.hex():
        raise Refused(f"the node serves another chain, {genesis['chainId']!r}")
    if arguments.underlying not in genesis["underlyings"]:
        raise Refused(f"the network lists only {genesis['underlyings']!r}")
    signer: Signer = Signer(key, arguments.chain, arguments.account or bytes(key.verify_key))
    strategy: Strategy = Strategy(
        arguments.underlying,
        arguments.count,
        arguments.spread,
        arguments.size,
        arguments.position_limit,
    )
    stop: threading.Event = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: stop.set())
    while not stop.is_set():
        pause: float = 1
        try:
            requote(node, signer, strategy, genesis["underlyings"])
        except Unavailable as error:
            print(f"market_maker: {error}", file=sys.stderr)
            pause = max(pause, error.retry_after)
        stop.wait(pause)
    node.submit(signer, [cancel_quotes_action(), lease_action(0)])


def positive(text: str) -> Decimal:
    try:
        value: Decimal = Decimal(text)
    except InvalidOperation:
        raise ValueError(text) from None
    if not value.is_finite() or not 0 < value < 10**6:
        raise ValueError(text)
    return value


def hex32(text: str) -> bytes:
    if len(value := bytes.fromhex(text)) != 32:
        raise ValueError(text)
    return value


def main() -> None:
    parser: argparse.ArgumentParser = argparse.ArgumentParser(description=__doc__)
    add: Callable[..., object] = parser.add_argument
    add("--node", required=True, help="URL of a trading listener")
    add("--ca-file", type=Path, help="certificates to trust instead of the system's")
    add("--chain", type=hex32, required=True, help="chain id")
    add("--key", type=Path, required=True, help="unencrypted key file")
    add("--account", type=hex32, help="account that delegated to the key")
    add("--underlying", type=str.upper, default="BTC", help="default: %(default)s")
    add("--count", type=int, default=4, help="options to quote; default: %(default)s")
    for name, default, meaning in (
        ("--spread", "0.02", "distance from the mark, as a fraction of it"),
        ("--size", "1", "contracts on each side"),
        ("--position-limit", "5", "largest position in one option"),
    ):
        add(name, type=positive, default=default, help=f"{meaning}; default: {default}")
    arguments: argparse.Namespace = parser.parse_args()
    if arguments.spread >= 1:
        parser.error("--spread is a fraction: 0.02 is 2 %")
    if not 1 <= arguments.count <= 512:
        parser.error("--count is from 1 to 512")
    try:
        run(arguments)
    except (Refused, Unavailable, OSError, ValueError) as error:
        sys.exit(f"market_maker: {error}")


if __name__ == "__main__":
    main()
