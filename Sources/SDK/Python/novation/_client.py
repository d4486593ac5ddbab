"""The connection to a network: reads, streams and signed transactions."""

import os
import re
import ssl
import time
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from decimal import Decimal
from typing import Self, TypeVar

from ._address import account_bytes, resembles_address
from ._book import OrderBook
from ._documents import Account, Document, Instrument, Receipt, parse
from ._errors import InvalidInput, ReadError
from ._failover import Attempts, Pool
from ._key import FilePath
from ._names import Names
from ._node import Node, Request
from ._sending import Sender
from ._stream import Stream
from ._transaction import Transaction
from ._trees import require
from ._verifier import UNDERLYINGS_REQUEST, Verifier, combo_request
from ._wire import hex32

T = TypeVar("T")
Parameter = str | int | Decimal | datetime | Sequence[str] | None


class Client:
    """Talks to one or more nodes of a network, each given as a URL or the path of a Unix socket. Threads can share it.

    Give `chain_id` and `group_key` for nodes that you do not run. `ca_file` replaces the system's certificates.
    A call tries the nodes in turn for `timeout` seconds. The constructor fails at once if all are down.
    """

    def __init__(
        self,
        *nodes: FilePath,
        chain_id: str | None = None,
        group_key: str | None = None,
        ca_file: FilePath | None = None,
        timeout: float = 30,
    ) -> None:
        if not nodes or not all(isinstance(node, str | os.PathLike) for node in nodes):
            raise InvalidInput("give each node as an argument: a URL or the path of a Unix socket")
        if not 1 <= timeout <= 86_400:
            raise InvalidInput("timeout must be from 1 to 86,400 seconds")
        pinned_chain = None if chain_id is None else hex32(chain_id, "chain_id").hex()
        addresses = [os.fspath(node) for node in nodes]
        tls = _tls(addresses, ca_file)
        self._pool: Pool = Pool([Node(address, tls) for address in addresses], pinned_chain, timeout)
        try:
            attempts = Attempts(self._pool, waits_for_nodes=False)
            self.chain_id: str = attempts.read(lambda *_: self._pool.chain_id or "")
            self._verifier: Verifier | None = None if group_key is None else Verifier(self.chain_id, group_key)
            self.underlyings: list[str] = self._read_underlyings()
        except BaseException:
            self.close()
            raise
        self._names: Names = Names(self.underlyings)
        self._sender: Sender = Sender(self._pool, self._verifier)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        for node in self._pool.nodes:
            node.close()

    def get(self, path: str, /, **parameters: Parameter) -> Document:
        """Any JSON route of docs/openapi.yaml, such as `/v1/status`. Write the parameter `from` as `from_`."""
        if not re.fullmatch(r"(/[\w.:-]+)+", path):
            raise InvalidInput(f"{path!r} is not a path such as /v1/status; give parameters as keyword arguments")
        return self._read(path, parameters, lambda document: document)

    def instruments(self, **filters: Parameter) -> list[Instrument]:
        """The listed contracts. The filters are those of `/v1/instruments`, such as `underlying` and `kind`."""
        return self._read("/v1/instruments", filters, lambda page: list(map(Instrument.read, page["instruments"])))

    def instrument(self, name: str) -> Instrument:
        self._names.id(name)
        return self._read(f"/v1/instruments/{name}", {}, lambda document: Instrument.read(document["instrument"]))

    def book(self, name: str, depth: int = 10) -> OrderBook:
        """The best levels of a contract or a combo."""
        self._names.id(name)
        return self._read(f"/v1/books/{name}", {"depth": depth}, OrderBook.read)

    def account(self, account: str, *, proof: bool = False) -> Account:
        """With `proof` and a pinned group key, the holdings are verified."""

        def read(document: Document) -> Account:
            if proof and self._verifier:
                self._verifier.account(document, account)
            return Account.read(document)

        return self._read(f"/v1/accounts/{account_bytes(account, 'account').hex()}", {"proof": proof or None}, read)

    def receipt(self, transaction: str, *, proof: bool = False) -> Receipt | None:
        """The receipt of the transaction with this hash, also of a rejected one. With `proof` as for `account`.

        None does not show that it failed: it may not be final yet, or the node may have pruned its block.
        """

        def read(document: Document) -> Receipt | None:
            if document["transaction"] != transaction.lower():
                raise ValueError("this is the receipt of another transaction")
            if document["status"] == "queued":
                return None
            if proof and self._verifier:
                self._verifier.receipt(document, transaction)
            return Receipt.read(document)

        path = f"/v1/transactions/{hex32(transaction, 'transaction').hex()}"
        try:
            return self._read(path, {"proof": proof or None}, read)
        except ReadError as error:
            if error.code != "notFound":
                raise
            return None

    def stream(self, *topics: str, after: str | int | None = None, **filters: Parameter) -> Stream:
        """Subscribes to topics of `/v1/stream`, with filters such as `account` and `instruments`.

        It starts now, or `after` a height or the cursor of an event from a stream with the same topics and filters.
        """
        if not topics:
            raise InvalidInput("give at least one topic, such as trades, books or account")
        if after is not None and not re.fullmatch(r"(0|[1-9]\d*)(\.[\w.]+)?", str(after), re.ASCII):
            raise InvalidInput(f"after must be a height or an event's cursor, not {after!r}")
        # Nodes up to 0.3.0 know no addresses.
        if isinstance(account := filters.get("account"), str) and resembles_address(account):
            filters["account"] = account_bytes(account, "account").hex()
        return Stream(self._pool, _query({**filters, "topics": topics}), None if after is None else str(after))

    def send(self, transaction: Transaction, *, proof: bool = False) -> Receipt:
        """Sends a transaction that was signed earlier, as `Trader.submit` does.

        It may have been sent before, so `NotSent` comes only when a node knows that it has expired unexecuted.
        """
        return self._sender.send(transaction, proof=proof, is_new=False)

    def _sealing_key(self, used: Sequence[bytes], deadline: float) -> bytes | None:
        """SEAL-2: the proven key. Waits while there is none but the `used` ones, and gives None at the deadline."""
        verifier = self._verifier
        if verifier is None:
            raise InvalidInput("sealing needs the client's group_key: without it, a node could read the orders")

        def read(document: Document) -> bytes | None:
            return verifier.sealing_key(document) if document["key"] else None

        # An election can outlast a linearizable read, and the proof limits the key's age without one.
        local: dict[str, Parameter] = {"consistency": "local"}
        while True:
            # A proof needs a certificate, which a network without sealing may never make.
            reason = self._read("/v1/sealing", local, lambda document: document["reason"])
            if reason not in (None, "generating"):
                raise ReadError(f"the network does not take sealed orders: {reason}", "sealingUnavailable")
            key = None if reason else self._read("/v1/sealing", {**local, "proof": True}, read)
            if key and key not in used:
                return key
            if time.monotonic() >= deadline:
                return None
            time.sleep(0.1)

    def _check_combo(self, name: str, legs: Mapping[int, int]) -> None:
        """With the name of another combo, a node could have an order signed for other legs."""
        if verifier := self._verifier:
            combo = self._names.id(name)
            request = Request("/v1/records", {"proof": "true"}, combo_request(combo))
            proven = Attempts(self._pool).read(
                lambda node, seconds: verifier.combo_legs(node.fetch(request, seconds), combo)
            )
            require(proven == legs, f"the node named the combo {name}, which has other legs")

    def _read(self, path: str, parameters: Mapping[str, Parameter], read: Callable[[Document], T]) -> T:
        request = Request(path, _query(parameters))
        return Attempts(self._pool).read(lambda node, seconds: read(parse(node.fetch(request, seconds))))

    def _read_underlyings(self) -> list[str]:
        """With the list in another order, a node could have an order signed for another underlying."""
        verifier = self._verifier
        if verifier is None:
            return self._read("/v1/genesis", {}, lambda genesis: [str(symbol) for symbol in genesis["underlyings"]])
        request = Request("/v1/records", {"proof": "true", "consistency": "local"}, UNDERLYINGS_REQUEST)
        return Attempts(self._pool).read(lambda node, seconds: verifier.underlyings(node.fetch(request, seconds)))


def _tls(addresses: Sequence[str], ca_file: FilePath | None) -> ssl.SSLContext:
    # Loading the system's certificates is slow.
    if not any(address.lower().startswith("https:") for address in addresses):
        return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        return ssl.create_default_context(cafile=None if ca_file is None else os.fspath(ca_file))
    except OSError as error:
        raise InvalidInput(f"cannot load certificates from {ca_file}: {error.strerror}") from None


def _query(parameters: Mapping[str, Parameter]) -> dict[str, str]:
    return {name.removesuffix("_"): _text(name, value) for name, value in parameters.items() if value is not None}


def _text(name: str, value: Parameter) -> str:
    match value:
        case bool():
            return str(value).lower()
        case str() | int():
            return str(value)
        case Decimal():
            return f"{value:f}"
        case datetime() if value.utcoffset() is not None:
            return value.isoformat()
        case [*_] if value and all(isinstance(text, str) for text in value):
            return ",".join(value)
    raise InvalidInput(f"{name} must be a str, int, Decimal, datetime with a time zone, or list of str, not {value!r}")
