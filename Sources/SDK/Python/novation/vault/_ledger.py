"""What the vault's programs read from a Novation node. docs/spec/cryptography/proofs.md has the records' layouts.

Unless it says otherwise, a read is linearizable: it reflects all that the network had made final when it began.
"""

import struct
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Self

from .._blocking_node import BlockingNode
from .._calls import run_blocking
from .._client import Client
from .._connections import Reply
from .._documents import Document
from .._errors import ReadError
from .._request import Request
from .._wire import DOLLARS, Reader, counted, hex32, sized, to_units
from ._key_chain import KeyChain
from ._library import keccak

NANOSECONDS: int = 10**9

_ACCOUNTS_MAX: int = 4_000_000
_TOTALS_TABLE: int = 1
_ACCOUNTS_TABLE: int = 2
_WITHDRAWALS_TABLE: int = 8
_SOURCES_TABLE: int = 51
_NEXT_KEYS_TABLE: int = 165
_RECORDS_PER_READ: int = 4096
_LAST_GENERATION: int = 2**32 - 1
# A node waits this long for a quorum. A client waits longer for the node, and so learns why there is no answer.
_QUORUM_SECONDS: int = 3
_SERVICE_TIMEOUT_SECONDS: int = 2 * _QUORUM_SECONDS
# How a node's warning about a disk that hangs begins.
_DISK_WARNING: str = "the disk does not answer"

# The contract's `Proof`: header, state root, signature, number, record and path.
Proof = tuple[bytes, bytes, tuple[bytes, bytes], int, bytes, list[bytes]]


@dataclass(frozen=True)
class Withdrawal:
    """An open withdrawal at one moment of the ledger. `amount` is in millionths of a dollar."""

    number: int
    id: bytes
    amount: int
    destination: str
    source: int
    is_authorised: bool
    # The last second of Unix time in which it may be paid.
    payable_until: int

    @classmethod
    def read(cls, number: int, record: bytes, time: int) -> Self:
        """`time` is the ledger's, in nanoseconds."""
        reader = Reader(record)
        amount, destination = reader.integer("32xq"), reader.sized()
        source, payable_from, payable_until = reader.fields("8xB8xqq")
        return cls(
            number=number,
            # The ID leaves out the payment period, which a resumed chain gives anew.
            id=keccak(_key(number) + record[:-16]),
            amount=amount,
            destination=destination.decode(errors="replace"),
            source=source,
            is_authorised=time >= payable_from,
            payable_until=payable_until // NANOSECONDS,
        )


@dataclass(frozen=True)
class Books:
    """What the house should hold, and which of a source's deposits that includes (CUSTODY-3)."""

    # In seconds of Unix time.
    time: int
    held: int
    # All deposits below this number are credited. Bit i of `executed` says whether number `next_deposit + i` is.
    next_deposit: int
    executed: int
    paid_by_source: int
    # Whether the house can open no more accounts.
    is_full: bool = False

    @property
    def last_deposit(self) -> int:
        """The highest deposit number that is used, or 0."""
        return self.next_deposit - 1 + self.executed.bit_length()


@dataclass(frozen=True)
class Position:
    """How far a node has got, by its own status."""

    height: int
    # The percentage that it has of a state that it is fetching.
    fetched: object
    has_peers: bool
    is_disk_stuck: bool = False


@dataclass(frozen=True)
class Custody:
    """The network's terms for withdrawals. A network without any has no sources, and zeros here."""

    sources: list[str]
    network_daily: int
    # In seconds.
    payment_period: int


class Ledger:
    def __init__(self, client: Client) -> None:
        self.client: Client = client

    def custody(self) -> Custody:
        """The terms in force, on the node's word."""

        def read(genesis: Document) -> Custody:
            if not (terms := genesis.get("custody")):
                return Custody([], 0, 0)
            network_daily = to_units(terms["networkDaily"], DOLLARS, "networkDaily")
            return Custody(list(map(str, terms["sources"])), network_daily, int(terms["lifetimeSeconds"]))

        return run_blocking(self.client._read("/v1/genesis", {}, read))

    def withdrawals(self, numbers: Sequence[int], *, is_local: bool = False) -> tuple[dict[int, Withdrawal], int]:
        """Those of up to 4,096 numbers that are open, and the ledger's time in seconds.

        A local read needs no quorum. Its state is final too, but may be old.
        """

        def read(answer: bytes) -> tuple[dict[int, Withdrawal], int]:
            time, records = _values(answer)
            pairs = zip(numbers, records, strict=True)
            found = {number: Withdrawal.read(number, record, time) for number, record in pairs if record is not None}
            return found, time // NANOSECONDS

        names = [(_WITHDRAWALS_TABLE, _key(number)) for number in numbers]
        return run_blocking(self.client._fetch(_request(names, is_local), read))

    def key_chain(self, since: str | None, *, is_local: bool = False) -> KeyChain:
        """The present key, and the successions from the key `since` on. All of them could exceed a reply's bound."""
        selection = {"after": str(_LAST_GENERATION)} if since is None else {"from": since}
        return run_blocking(self.client._read("/v1/keys", _consistency(is_local) | selection, KeyChain.read))

    def proves_key(self, key: str) -> bool:
        """Whether a client that has pinned a group key can prove that this one is, was or is about to be the network's.

        A succession that leads to the pinned key would prove nothing, because anybody can sign one with their own key.
        """
        pin = self.client._pin
        if (verifier := pin.verifier) is None or pin.knows(key):
            return True

        def record(old_key: bytes) -> bytes | None:
            query = {"proof": "true", "consistency": "local"}
            request = Request("/v1/records", query, counted([bytes([_NEXT_KEYS_TABLE]) + sized(old_key)]))
            fetch = self.client._fetch(
                request, lambda reply: verifier._record_or_absence(reply, _NEXT_KEYS_TABLE, old_key)
            )
            return run_blocking(fetch)[1]

        # A proof brings the successions that the client lacks.
        if record(bytes.fromhex(key)) is not None or pin.knows(key):
            return True
        return (record(bytes.fromhex(verifier.group_key)) or b"").startswith(bytes.fromhex(key))

    def next_keys(self, keys: Sequence[str], *, is_local: bool = False) -> tuple[dict[str, str], int]:
        """The successor that each of these group keys has named, if any, and the ledger's time in seconds (REKEY-5).

        This record exists a moment before its key takes over, and so before `key_chain` has it.
        """

        def read(answer: bytes) -> tuple[dict[str, str], int]:
            time, records = _values(answer)
            pairs = zip(keys, records, strict=True)
            return {key: Reader(record).take(32).hex() for key, record in pairs if record}, time // NANOSECONDS

        names = [(_NEXT_KEYS_TABLE, bytes.fromhex(key)) for key in keys]
        return run_blocking(self.client._fetch(_request(names, is_local), read))

    def position(self) -> Position:
        def read(status: Document) -> Position:
            fetched = (status.get("sync") or {}).get("statePercent")
            is_disk_stuck = any(warning.startswith(_DISK_WARNING) for warning in status["warnings"])
            return Position(status["height"], fetched, status["peers"] > 0, is_disk_stuck)

        return run_blocking(self.client._read("/v1/status", {}, read))

    def has_account(self, account: bytes) -> bool:
        request = _request([(_ACCOUNTS_TABLE, account)])
        return run_blocking(self.client._fetch(request, lambda answer: _values(answer)[1] != [None]))

    def open_withdrawals(self, source: int, *, is_local: bool = False) -> list[Withdrawal]:
        """Oldest first. One that closes meanwhile may be missing."""
        listed = self.client.withdrawals(consistency="local" if is_local else "linearizable", timeout=_QUORUM_SECONDS)
        numbers = [row.withdrawal for row in listed if row.source == source]
        # An ID needs the record's bytes, which the list lacks.
        found: list[Withdrawal] = []
        for start in range(0, len(numbers), _RECORDS_PER_READ):
            found += self.withdrawals(numbers[start : start + _RECORDS_PER_READ], is_local=is_local)[0].values()
        return found

    def books(self, source: int) -> Books:
        def read(answer: bytes) -> Books:
            time, (totals, record) = _values(answer)
            accounts, deposits, withdrawals = Reader(totals or b"").fields("48xIqq")
            # A source has no record before its first deposit or payment.
            next_deposit, executed, paid = (1, 0, 0) if record is None else Reader(record).fields("QQ8xq")
            is_full = accounts >= _ACCOUNTS_MAX
            return Books(time // NANOSECONDS, deposits - withdrawals, next_deposit, executed, paid, is_full)

        request = _request([(_TOTALS_TABLE, b"\0"), (_SOURCES_TABLE, bytes([source]))])
        return run_blocking(self.client._fetch(request, read))

    def proof(self, withdrawal: Withdrawal) -> Proof:
        """Only the vault verifies it, so simulate the request before sending it."""
        number = withdrawal.number

        def read(document: Document) -> Proof:
            certificate, (row,) = document["proof"]["certificate"], document["proof"]["records"]
            record, path = bytes.fromhex(row["value"]), Reader(bytes.fromhex(row["path"]))
            if Withdrawal.read(number, record, 0).id != withdrawal.id:
                raise ValueError("this is the proof of another withdrawal")
            header, root = bytes.fromhex(certificate["header"]), hex32(certificate["stateRoot"], "stateRoot")
            signature = struct.unpack("32s32s", bytes.fromhex(certificate["signature"]))
            return header, root, signature, number, record, [path.take(32) for _ in path.count()]

        parameters = {"proof": True, "timeout": _QUORUM_SECONDS}
        return run_blocking(self.client._read(f"/v1/withdrawals/{number}", parameters, read))


class _ServiceNode(BlockingNode):
    """A service reads no long documents, and decoding one must stay well within its unit's memory."""

    _reply_bytes_max = 16 << 20

    async def open(self, request: Request, seconds: float) -> Reply:
        return await super().open(replace(request, headers={**request.headers, "Accept-Encoding": "identity"}), seconds)


class _ServiceClient(Client):
    _node_type = _ServiceNode


@contextmanager
def ledger_of(node: str, chain_id: str) -> Iterator[Ledger]:
    """A connection for one step of a service. Believe what it has read only once the `with` block has ended.

    A node can restart under another genesis at any time, and records do not name their chain. So the chain is checked
    at both ends. Otherwise every request would look forged, and the vault would be frozen by mistake.
    """
    with _ServiceClient(node, chain_id=chain_id, timeout=_SERVICE_TIMEOUT_SECONDS, proof=False) as client:
        yield Ledger(client)
        if client.genesis().chain_id != chain_id:
            raise ReadError(f"the node no longer serves the chain {chain_id}", "wrongChain")


def _key(number: int) -> bytes:
    return struct.pack("<Q", number)


def _consistency(is_local: bool) -> dict[str, str]:
    return {"consistency": "local" if is_local else "linearizable", "timeout": str(_QUORUM_SECONDS)}


def _request(names: Sequence[tuple[int, bytes]], is_local: bool = False) -> Request:
    body = counted([bytes([table]) + sized(key) for table, key in names])
    return Request("/v1/records", _consistency(is_local), body)


def _values(answer: bytes) -> tuple[int, list[bytes | None]]:
    """The ledger's time in nanoseconds, and each record that was asked for."""
    reader = Reader(answer)
    time = reader.integer("8xq32x")
    return time, [reader.sized() if reader.integer("B") else None for _ in reader.count()]
