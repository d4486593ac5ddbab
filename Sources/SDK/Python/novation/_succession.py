"""The bytes by which a group key names its successor (docs/spec/cryptography/proofs.md)."""

import struct
from dataclasses import dataclass
from typing import Self

from nacl.exceptions import BadSignatureError
from nacl.signing import VerifyKey

from ._errors import ProofError
from ._trees import check_record
from ._wire import Reader, tagged

_NEXT_KEYS: int = 165


def is_certified(chain: bytes, key: bytes, statement: bytes, signature: bytes) -> bool:
    """`statement` is a certificate's epoch, view, height, header hash and state root."""
    try:
        VerifyKey(key).verify(tagged("novation/final64/v1", chain + statement), signature)
    except BadSignatureError:
        return False
    return True


@dataclass(frozen=True)
class Succession:
    """A certificate under `old_key`, and the path of the record that names `new_key` in its state."""

    old_key: bytes
    new_key: bytes
    generation: int
    statement: bytes
    signature: bytes
    path: bytes

    @classmethod
    def read(cls, data: bytes) -> Self:
        reader = Reader(data)
        old_key, new_key, generation, statement, signature = reader.fields("32s32sI88s64s")
        return cls(old_key, new_key, generation, statement, signature, reader.rest())

    def is_signed(self, chain: bytes) -> bool:
        """Whether `old_key` has signed it. The caller must know that key from elsewhere."""
        record = self.new_key + struct.pack("<I", self.generation)
        try:
            check_record(self.statement[-32:], _NEXT_KEYS, self.old_key, record, self.path)
        except ProofError:
            return False
        return is_certified(chain, self.old_key, self.statement, self.signature)
