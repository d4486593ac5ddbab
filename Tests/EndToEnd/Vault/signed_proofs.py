"""Proofs of withdrawals and successions, signed with a test's key. docs/spec/cryptography/proofs.md has the
formats. Nothing here checks what it signs, so it also proves records that no network would hold.
"""

import hashlib
import random
from dataclasses import dataclass
from typing import NamedTuple

from eth_utils.crypto import keccak
from nacl.signing import SigningKey

# Novation's times are in nanoseconds.
SECOND: int = 10**9
WITHDRAWALS_TABLE: int = 8
NEXT_KEYS_TABLE: int = 165


@dataclass(frozen=True)
class Withdrawal:
    number: int
    account: bytes
    amount: int
    destination: bytes
    height: int
    source: int
    requested_at: int
    payable_from: int
    payable_until: int

    @property
    def record(self) -> bytes:
        terms = self.account + little(self.amount, 8) + sized(self.destination) + little(self.height, 8)
        times = (self.requested_at, self.payable_from, self.payable_until)
        return terms + little(self.source, 1) + b"".join(little(time, 8) for time in times)

    @property
    def id(self) -> bytes:
        return keccak(little(self.number, 8) + self.record[:-16])


class Proof(NamedTuple):
    """In the order of the contract's struct."""

    header: bytes
    state_root: bytes
    signature: tuple[bytes, bytes]
    number: int
    record: bytes
    path: tuple[bytes, ...]


class Succession(NamedTuple):
    """In the order of the contract's struct."""

    old_key: bytes
    new_key: bytes
    generation: int
    block_position: bytes
    header_hash: bytes
    state_root: bytes
    signature: tuple[bytes, bytes]
    path: tuple[bytes, ...]


@dataclass(frozen=True)
class Network:
    chain_id: bytes
    key: SigningKey

    @staticmethod
    def named(name: str) -> "Network":
        return Network(blake2b(f"chain {name}".encode()), SigningKey(blake2b(f"key {name}".encode())))

    def with_key(self, name: str) -> "Network":
        """The same chain under another group key."""
        return Network(self.chain_id, Network.named(name).key)

    @property
    def group_key(self) -> bytes:
        return bytes(self.key.verify_key)

    @property
    def identity(self) -> tuple[bytes, bytes]:
        """The contract's struct `Network`."""
        return self.chain_id, self.group_key

    def prove(self, withdrawal: Withdrawal, block_header: bytes | None = None, path_length: int = 3) -> Proof:
        """By default the header's time is the start of the payment period."""
        block_header = header(withdrawal.payable_from) if block_header is None else block_header
        return self.prove_record(withdrawal.number, withdrawal.record, block_header, path_length)

    def prove_record(
        self, number: int, record: bytes, block_header: bytes, path_length: int = 3, table: int = WITHDRAWALS_TABLE
    ) -> Proof:
        path = random_path(number, path_length)
        state_root = root(table, little(number, 8), record, path)
        header_hash = tagged("novation/header/v1", self.chain_id, block_header)
        signature = self._sign(block_header[:24], header_hash, state_root)
        return Proof(block_header, state_root, signature, number, record, path)

    def succession(
        self, new_key: bytes, generation: int = 1, path_length: int = 3, table: int = NEXT_KEYS_TABLE
    ) -> Succession:
        """For the vault's `follow`."""
        path = random_path(generation, path_length)
        state_root = root(table, self.group_key, new_key + little(generation, 4), path)
        block_position, header_hash = header(generation)[:24], blake2b(new_key)
        signature = self._sign(block_position, header_hash, state_root)
        return Succession(self.group_key, new_key, generation, block_position, header_hash, state_root, signature, path)

    def _sign(self, block_position: bytes, header_hash: bytes, state_root: bytes) -> tuple[bytes, bytes]:
        message = tagged("novation/final64/v1", self.chain_id + block_position + header_hash + state_root)
        signature = self.key.sign(message).signature
        return signature[:32], signature[32:]


def random_path(seed: int, length: int) -> tuple[bytes, ...]:
    generator = random.Random(seed)
    return tuple(generator.randbytes(32) for _ in range(length))


def root(table: int, key: bytes, record: bytes, path: tuple[bytes, ...]) -> bytes:
    position = blake2b(little(table, 1) + key)
    node = blake2b(b"\x10" + position + blake2b(record))
    for depth in reversed(range(len(path))):
        goes_right = position[depth // 8] & (0x80 >> depth % 8)
        node = blake2b(b"\x11" + (path[depth] + node if goes_right else node + path[depth]))
    return node


def header(time: int, version: int = 3) -> bytes:
    """The fields that the vault does not read are random, and so is what follows a header's extension."""
    generator = random.Random(time)
    extension = b"\x00" if version == 1 else b"\x01" + little(version, 4) + bytes(28)
    return generator.randbytes(136) + little(time, 8) + generator.randbytes(64) + extension + generator.randbytes(34)


def little(number: int, size: int) -> bytes:
    return number.to_bytes(size, "little")


def sized(content: bytes) -> bytes:
    return little(len(content), 4) + content


def blake2b(content: bytes) -> bytes:
    return hashlib.blake2b(content, digest_size=32).digest()


def tagged(domain: str, *parts: bytes) -> bytes:
    return blake2b(little(len(domain), 1) + domain.encode() + b"".join(map(sized, parts)))
