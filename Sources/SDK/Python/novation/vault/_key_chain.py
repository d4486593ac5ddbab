"""A network's group keys, and the successions by which a vault gets from one to the next (REKEY-5)."""

from dataclasses import dataclass
from typing import Self

from .._documents import Document
from .._errors import ReadError, malformed_as
from .._wire import Reader, hex32
from ._contract import Contract
from ._ethereum import Call


@dataclass(frozen=True)
class KeyChain:
    """As /v1/keys has them, on the node's word. Keys are in hexadecimal."""

    # None until the validators have generated the first.
    present: str | None
    # For each retired key that was asked for: the next one, and the bytes that certify it, unless the key was lost.
    successors: dict[str, tuple[str, bytes | None]]

    @classmethod
    def read(cls, document: Document) -> Self:
        successors = {}
        for row in document["successions"]:
            old_key, new_key = (hex32(row[name], name).hex() for name in ("oldKey", "newKey"))
            successors[old_key] = new_key, bytes.fromhex(row["certified"]) if row.get("certified") else None
        present = document["groupKey"]
        return cls(None if present is None else hex32(present, "groupKey").hex(), successors)

    def has(self, key: str) -> bool:
        """Whether it is the present key, or a retired one."""
        return key == self.present or key in self.successors

    def certified_after(self, key: str) -> bytes | None:
        return self.successors[key][1] if key in self.successors else None

    def leads_on_from(self, key: str) -> bool:
        """Whether certified successions lead from that key to the present one."""
        for _ in self.successors:
            if self.certified_after(key):
                key = self.successors[key][0]
        return key == self.present


def follow_call(contract: Contract, certified: bytes) -> Call:
    """Only the vault verifies the succession, so simulate the call before sending it."""
    with malformed_as(ReadError, "the node's succession"):
        reader = Reader(certified)
        *named, first_half, second_half = reader.fields("32s32sI24s32s32s32s32s")
        path = [reader.take(32) for _ in reader.count()]
    return contract.call("follow", (*named, (first_half, second_half), path))
