"""Signed transactions: the layout of docs/spec/market/transactions.md."""

import struct
from collections.abc import Sequence
from dataclasses import dataclass

from ._errors import InvalidInput
from ._key import Key
from ._sealing import SEALED_TAG
from ._wire import counted, digest, optional_id

_BYTES_MAX: int = 128 << 10
# Offsets, after the version, the chain ID and the signer.
_ACCOUNT: slice = slice(65, 97)
_NONCE: slice = slice(97, 105)
_EXPIRY: slice = slice(105, 113)
_CLIENT_ID: int = 113
_SIGNATURE_BYTES: int = 64
_TRANSFER: struct.Struct = struct.Struct("<B32sq")
_TRANSFER_TAG: int = 6
# Without a client ID, and with an action of two bytes.
_BYTES_MIN: int = _CLIENT_ID + 8 + _SIGNATURE_BYTES
# A client ID is remembered for 211 s, and the two nonces can each be at another end of their window of 210 s.
_REPETITION_MILLISECONDS_MAX: int = 421_000


@dataclass(frozen=True, repr=False)
class Transaction:
    """The bytes of a signed transaction. However often they are sent, they execute at most once."""

    data: bytes

    def __post_init__(self) -> None:
        if not isinstance(self.data, bytes) or not _BYTES_MIN <= len(self.data) <= _BYTES_MAX:
            raise InvalidInput(f"a transaction must be {_BYTES_MIN} to {_BYTES_MAX:,} bytes")

    def __repr__(self) -> str:
        return f"<Transaction {self.hash}>"

    @property
    def hash(self) -> str:
        """Its name in receipts."""
        return digest(self.data).hex()

    @property
    def expiry(self) -> int:
        """In nanoseconds since 1970."""
        return int.from_bytes(self.data[_EXPIRY], "little", signed=True)

    @property
    def has_client_id(self) -> bool:
        return self.data[_CLIENT_ID] == 1

    @property
    def is_sealed(self) -> bool:
        # The number of actions comes before the first tag.
        return self._actions[4:5] == bytes([SEALED_TAG])

    @property
    def account(self) -> str:
        """The ID of the account that it acts for."""
        return self.data[_ACCOUNT].hex()

    @property
    def _transfers(self) -> list[tuple[bytes, int]]:
        """Each action's recipient and amount, if all are transfers. This package decodes no other action."""
        body = self._actions[4:]
        if len(body) % _TRANSFER.size:
            return []
        rows = list(_TRANSFER.iter_unpack(body))
        return [row[1:] for row in rows] if all(row[0] == _TRANSFER_TAG for row in rows) else []

    @property
    def _actions(self) -> bytes:
        mode = _CLIENT_ID + (9 if self.has_client_id else 1)
        return self.data[mode + 1 : -_SIGNATURE_BYTES]

    def repeats(self, first: "Transaction") -> bool:
        """Whether this is `first` signed again soon after, with the same account, client ID, mode and actions."""
        own, other = (int.from_bytes(signed.data[_NONCE], "little") >> 20 for signed in (self, first))
        request = slice(_CLIENT_ID, -_SIGNATURE_BYTES)
        is_same = all(self.data[part] == first.data[part] for part in (_ACCOUNT, request))
        return self.has_client_id and is_same and own - other <= _REPETITION_MILLISECONDS_MAX


@dataclass(frozen=True)
class Header:
    """The fields before the actions. `expiry` is in nanoseconds since 1970."""

    chain: bytes
    key: Key
    account: bytes
    nonce: int
    expiry: int
    client_id: int | None
    best_effort: bool

    def sign(self, actions: Sequence[bytes]) -> Transaction:
        body = b"\1" + self.chain + self._sender() + counted(actions)
        return Transaction(body + self.key.sign(b"novation/transaction/v1" + body))

    def label(self, sealing_key: bytes) -> bytes:
        """SEAL-3: what binds an envelope to this transaction."""
        return self.chain + sealing_key + self._sender()

    def _sender(self) -> bytes:
        times = struct.pack("<Qq", self.nonce, self.expiry)
        mode = b"\1" if self.best_effort else b"\0"
        return bytes.fromhex(self.key.public) + self.account + times + optional_id(self.client_id) + mode
