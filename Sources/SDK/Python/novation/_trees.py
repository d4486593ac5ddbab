"""The four Merkle trees of docs/spec/cryptography/proofs.md. Each function raises unless its path ends in the root."""

import struct
from collections.abc import Sequence

from ._errors import ProofError
from ._wire import Reader, digest, tagged


def require(condition: bool, otherwise: str) -> None:
    if not condition:
        raise ProofError(otherwise)


def check_record(root: bytes, table: int, key: bytes, value: bytes | None, path: bytes) -> None:
    """A `value` of None claims that there is no such record."""
    position = digest(bytes([table]), key)
    reader = Reader(path)
    siblings = [reader.take(32) for _ in reader.count()]
    end = reader.rest()
    require(len(siblings) <= 256, "a record's path is too long")
    if value is not None:
        require(end == b"\0", "a record has the path of an absent one")
        node = digest(b"\x10", position, digest(value))
    elif end == b"\1":
        node = bytes(32)
    else:
        difference = int.from_bytes(position) ^ int.from_bytes(end[1:33])
        is_neighbour = len(end) == 65 and end[0] == 2 and 0 < difference < 1 << 256 - len(siblings)
        require(is_neighbour, "a record's absence is not proven")
        node = digest(b"\x10", end[1:])
    for depth, sibling in reversed(list(enumerate(siblings))):
        is_right = position[depth // 8] >> 7 - depth % 8 & 1
        node = digest(b"\x11", sibling, node) if is_right else digest(b"\x11", node, sibling)
    require(node == root, f"a record of table {table} is not under the certified state root")


def check_outcome(root: bytes, outcome: bytes, index: int, count: int, path: Sequence[bytes]) -> None:
    """`outcome` is receipt `index` of a block's `count`."""
    top = _climb(tagged("novation/receipt/v1", outcome), index, count, path, "the receipt's index or path is wrong")
    require(top == root, "the outcome is not among its block's receipts")


def check_history(root: bytes, block: bytes, depth: int, count: int, path: Sequence[bytes]) -> None:
    """PROOF-5: `block` is the hash of the block `depth` below a header, whose history root covers `count` blocks."""
    top = _climb(digest(b"\0", block, bytes(32)), count - depth, count, path, "the history path is wrong")
    is_under_root = count < 1 << 64 and digest(b"\2", top, count.to_bytes(8), bytes(24)) == root
    require(is_under_root, "a header is not in the history of the certified block")


def _climb(node: bytes, index: int, count: int, path: Sequence[bytes], otherwise: str) -> bytes:
    """The top of a tree of RFC 9162 in which `node` is leaf `index` of `count`."""
    require(0 <= index < count and all(len(sibling) == 32 for sibling in path), otherwise)
    siblings = list(path)
    while count > 1:
        if index ^ 1 < count:
            require(bool(siblings), otherwise)
            sibling = siblings.pop(0)
            node = digest(b"\1", sibling, node) if index & 1 else digest(b"\1", node, sibling)
        index, count = index // 2, (count + 1) // 2
    require(not siblings, otherwise)
    return node


def check_liability(solvency: bytes, account: bytes, cash: int, path: bytes) -> None:
    """The account's balance is part of the total in the record `solvency`."""
    root, accounts, owed, _ = Reader(solvency).fields("32sIqq")
    reader = Reader(path)
    index, count = reader.fields("II")
    require(index < accounts and 0 < count <= 64 and count % 2 == 0, "the path to the total liabilities is wrong")
    node = (account, max(0, cash))
    for level in range(count // 2):
        entries = [reader.fields("32sq"), reader.fields("32sq")]
        entries.insert(index % 3, node)
        require(all(amount >= 0 for _, amount in entries), "the total liabilities include a negative amount")
        parts = (struct.pack("<32sq", *entry) for entry in entries)
        node = (digest(b"\x21" if level else b"\x20", *parts), sum(amount for _, amount in entries))
        index //= 3
    require(reader.is_at_end and index == 0 and node == (root, owed), "the balance is not in the total liabilities")
