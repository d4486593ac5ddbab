"""Offline verification of docs/spec/cryptography/proofs.md. Nothing here uses the network."""

import struct
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Generic, TypeVar

from nacl.bindings import crypto_core_ed25519_is_valid_point

from . import _records
from ._address import account_bytes, address
from ._documents import Document, Holdings, Receipt
from ._errors import ProofError, malformed_as
from ._names import Names, is_perpetual
from ._succession import is_certified
from ._trees import check_history, check_liability, check_outcome, check_record, require
from ._trusted_key import OtherKey, TrustedKey
from ._wire import DOLLARS, EPOCH, Reader, counted, from_units, hex32, sized, tagged

T = TypeVar("T")
Records = dict[tuple[int, bytes], bytes | None]

_ACCOUNTS, _POSITIONS, _ORDERS, _COMBOS, _FUNDING = 2, 3, 5, 20, 167
_SOLVENCY: tuple[int, bytes] = (41, b"\0")
_SEALING_PARAMETER: tuple[int, bytes] = (56, struct.pack("<H", 20))
_BLOCK: tuple[int, bytes] = (64, b"\0")
_SEALING_KEY: tuple[int, bytes] = (71, b"\1")
_RECENT_ROOTS: tuple[int, bytes] = (73, b"\0")
_HEADERS_MAX: int = 4096
_SEALING_PROOF_AGE_MAX: timedelta = timedelta(minutes=1)


def record_request(table: int, key: bytes) -> bytes:
    return counted([bytes([table]) + sized(key)])


# The body of the `POST /v1/records` whose answer `Verifier.underlyings` reads.
UNDERLYINGS_REQUEST: bytes = record_request(*_BLOCK)


def combo_request(combo: int) -> bytes:
    """Likewise for `Verifier.combo_legs`."""
    return record_request(_COMBOS, struct.pack("<Q", combo))


@dataclass(frozen=True)
class Proven(Generic[T]):
    """A value that was decoded from signed bytes, with the height and time of the certified block."""

    value: T
    height: int
    time: datetime


@dataclass(frozen=True)
class _CertifiedBlock:
    header: bytes
    root: bytes

    def proves(self, value: T) -> Proven[T]:
        height, nanoseconds = Reader(self.header).fields("16xQ112xq")
        return Proven(value, height, EPOCH + timedelta(microseconds=nanoseconds // 1000))


class Verifier:
    """Checks a node's proofs. Get the chain ID and the group key from a source other than that node.

    Each method raises `ProofError` if the proof fails, or if the document differs from it in a returned field.
    It follows the successions of the group key that a proof brings, and remembers them together with this user's other
    clients. It then refuses every proof under a retired key. It cannot know of a succession that none of them has seen.
    """

    def __init__(self, chain_id: str, group_key: str) -> None:
        self._chain: bytes = hex32(chain_id, "chain_id")
        self._key: TrustedKey = TrustedKey(hex32(group_key, "group_key"))

    @property
    def group_key(self) -> str:
        """The newest known group key."""
        return self._key.current.hex()

    def follow(self, successions: Sequence[str]) -> None:
        """Follows the `successions` of a certificate, such as the latest one of a node that you trust."""
        self._key.follow(successions, self._chain)

    def receipt(self, document: Document, transaction: str) -> Proven[Receipt]:
        """The outcome of the transaction with this hash. It can be a rejection."""
        transaction = hex32(transaction, "transaction").hex()
        with malformed_as(ProofError, "the receipt"):
            certified = self._certificate(_proof(document))
            inclusion = inclusion_of(document)
            value = bytes.fromhex(inclusion["record"])
            block = _records.BlockRecord(value)
            roots = self._roots(certified, inclusion)
            require(block.height in roots, f"the proof does not name the state root at height {block.height}")
            check_record(roots[block.height], *_BLOCK, value, bytes.fromhex(inclusion["recordPath"]))
            outcome, path = bytes.fromhex(inclusion["outcome"]), [bytes.fromhex(text) for text in inclusion["path"]]
            check_outcome(block.receipt_root, outcome, document["index"], block.receipts, path)
            receipt = _records.receipt(outcome, block, document)
            require(receipt.transaction == transaction, "this is the receipt of another transaction")
            require(receipt == Receipt.read(document), "the receipt differs from its proof")
            return certified.proves(receipt)

    def account(self, document: Document, account: str) -> Proven[Holdings]:
        """The cash of the account with this ID, its place in the total liabilities, and each position and order.

        A proof does not show that the account has no other positions or orders.
        """
        owner = account_bytes(account, "account")
        with malformed_as(ProofError, "the account"):
            certified, records = self._records(document)
            present = {name: value for name, value in records.items() if value is not None}
            require((_ACCOUNTS, owner) in present, "this is the proof of another account")
            cash = Reader(present[_ACCOUNTS, owner]).integer("4xq")
            check_liability(present[_SOLVENCY], owner, cash, bytes.fromhex(document["proof"]["solvency"]["path"]))
            names = Names(_records.BlockRecord(present[_BLOCK]).underlyings)
            holdings = Holdings(from_units(cash, DOLLARS), {}, {})
            for (table, key), value in present.items():
                if table == _POSITIONS and key.startswith(owner):
                    instrument = Reader(key).integer("32xQ")
                    total = _funding_total(instrument, records)
                    holdings.positions[names.name(instrument)] = _records.position(value, total)
                elif table == _ORDERS and value.startswith(owner):
                    order = _records.order(key, value, names)
                    holdings.orders[order.id] = order
            proven = certified.proves(holdings)
            printed = (Holdings.read(document), document["height"], document["account"])
            require(printed == (holdings, proven.height, owner.hex()), "the account differs from its proof")
            require(document.get("address") in (None, address(account)), "the address is that of another account")
            return proven

    def sealing_key(self, document: Document) -> bytes:
        """SEAL-2: the key in an answer of `/v1/sealing?proof=true`, if that is at most a minute old.

        The members of a former committee may have pooled the shares of an older key.
        """
        with malformed_as(ProofError, "the sealing document"):
            certified, records = self._records(document)
            enabled, published = records[_SEALING_PARAMETER], records[_SEALING_KEY]
            if enabled is None or Reader(enabled).integer("q") != 1 or published is None:
                raise ProofError("the proof shows that there is no sealing key")
            key = certified.proves(published[:32])
            require(key.value.hex() == document["key"], "the sealing key differs from its proof")
            require(crypto_core_ed25519_is_valid_point(key.value), "the sealing key is not a valid public key")
            require(
                abs(datetime.now(UTC) - key.time) <= _SEALING_PROOF_AGE_MAX,
                f"the proof of the sealing key is from {key.time}: use a node that is in sync, and check the clock",
            )
            return key.value

    def underlyings(self, answer: bytes) -> list[str]:
        """The network's underlyings, from the certified record of table 64 that `POST /v1/records` gives."""
        with malformed_as(ProofError, "the proof of the underlyings"):
            return _records.BlockRecord(self._record(answer, *_BLOCK)).underlyings

    def combo_legs(self, answer: bytes, combo: int) -> dict[int, int]:
        """Likewise a combo's ratios by instrument ID. They never change, so the proof can be of any age."""
        with malformed_as(ProofError, "the proof of the combo"):
            reader = Reader(self._record(answer, _COMBOS, struct.pack("<Q", combo)))
            return dict(reader.fields("Qq") for _ in reader.count())

    def _record(self, answer: bytes, table: int, key: bytes) -> bytes:
        _, value = self._record_or_absence(answer, table, key)
        if value is None:
            raise ProofError(f"the node has no such record of table {table}")
        return value

    def _record_or_absence(self, answer: bytes, table: int, key: bytes) -> tuple[int, bytes | None]:
        """The certified height, and the record if that state has it."""
        reader = Reader(answer)
        statement = reader.take(88)
        self._check_signature(statement, reader.take(64))
        reader.take(len(record_request(table, key)))
        value = reader.sized() if reader.integer("B") else None
        check_record(statement[-32:], table, key, value, reader.rest())
        return Reader(statement).integer("16xQ"), value

    def _check_signature(self, statement: bytes, signature: bytes) -> None:
        if not is_certified(self._chain, self._key.current, statement, signature):
            message = "the certificate is not signed by this group key for this chain"
            raise OtherKey(message, Reader(statement).integer("16xQ"))

    def _certificate(self, certificate: Document) -> _CertifiedBlock:
        header, root = bytes.fromhex(certificate["header"]), hex32(certificate["stateRoot"], "stateRoot")
        signer = hex32(certificate["groupKey"], "groupKey")
        self._key.require(signer, certificate.get("successions") or [], self._chain)
        self._check_signature(header[:24] + self._hash(header) + root, bytes.fromhex(certificate["signature"]))
        return _CertifiedBlock(header, root)

    def _hash(self, header: bytes) -> bytes:
        return tagged("novation/header/v1", self._chain, header)

    def _records(self, document: Document) -> tuple[_CertifiedBlock, Records]:
        certified = self._certificate(_proof(document)["certificate"])
        records: Records = {}
        for row in document["proof"]["records"]:
            key, value = bytes.fromhex(row["key"]), None if row["value"] is None else bytes.fromhex(row["value"])
            check_record(certified.root, row["table"], key, value, bytes.fromhex(row["path"]))
            records[row["table"], key] = value
        return certified, records

    def _roots(self, certified: _CertifiedBlock, inclusion: Document) -> dict[int, bytes]:
        """PROOF-1: the state roots that a certificate proves, by height."""
        require(len(inclusion.get("headers", [])) <= _HEADERS_MAX, "the proof has too many headers")
        headers = [certified.header]
        earlier = [bytes.fromhex(text) for text in inclusion.get("headers", [])]
        if history := inclusion.get("history"):
            headers.append(earlier.pop())
            top, own = (Reader(header).integer("16xQ") for header in headers)
            # A header ends with its history root (32) and its leader (2).
            root, path = certified.header[-34:-2], [bytes.fromhex(text) for text in history["path"]]
            check_history(root, self._hash(headers[-1]), top - own, history["blocks"], path)
        for header in reversed(earlier):
            require(self._hash(header) == headers[-1][24:56], "a header is not the parent of the next")
            headers.append(header)
        roots: dict[int, bytes] = dict(Reader(header).fields("96xQ32s") for header in headers)
        roots[Reader(certified.header).integer("16xQ")] = certified.root
        if recent := inclusion.get("roots"):
            value = bytes.fromhex(recent["value"])
            check_record(roots[recent["height"]], *_RECENT_ROOTS, value, bytes.fromhex(recent["path"]))
            roots.update(struct.iter_unpack("<Q32s", value[4:]))
        return roots


def _funding_total(instrument: int, records: Records) -> int:
    """A perpetual's entry value says nothing without its funding total, so the proof must have that too (PERP-3)."""
    if not is_perpetual(instrument):
        return 0
    if (value := records.get((_FUNDING, struct.pack("<Q", instrument)))) is None:
        raise ProofError("the funding record of a perpetual is not in the proof")
    return _records.funding_total(value)


def _proof(document: Document) -> Document:
    proof: Document = document.get("proof") or {}
    require(bool(proof), "the document has no proof: ask for it with proof=True")
    return proof


def inclusion_of(receipt: Document) -> Document:
    inclusion: Document = _proof(receipt).get("receipt") or receipt["proof"].get("earlierReceipt") or {}
    require(bool(inclusion), "the certificate proves that the block is final, but not the transaction's outcome")
    return inclusion
