"""Proofs of withdrawals, signed with a test's key in place of a network's. docs/spec/cryptography/proofs.md has the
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


@dataclass(frozen=True)
class Network:
    chain_id: bytes
    key: SigningKey

    @staticmethod
    def named(name: str) -> "Network":
        return Network(blake2b(f"chain {name}".encode()), SigningKey(blake2b(f"key {name}".encode())))

    @property
    def identity(self) -> tuple[bytes, bytes]:
        """The contract's struct `Network`."""
        return self.chain_id, bytes(self.key.verify_key)

    def prove(self, withdrawal: Withdrawal, block_header: bytes | None = None, path_length: int = 3) -> Proof:
        """By default the header's time is the start of the payment period."""
        block_header = header(withdrawal.payable_from) if block_header is None else block_header
        return self.prove_record(withdrawal.number, withdrawal.record, block_header, path_length)

    def prove_record(
        self, number: int, record: bytes, block_header: bytes, path_length: int = 3, table: int = WITHDRAWALS_TABLE
    ) -> Proof:
        generator = random.Random(number)
        path = tuple(generator.randbytes(32) for _ in range(path_length))
        position = blake2b(little(table, 1) + little(number, 8))
        node = blake2b(b"\x10" + position + blake2b(record))
        for depth in reversed(range(path_length)):
            goes_right = position[depth // 8] & (0x80 >> depth % 8)
            node = blake2b(b"\x11" + (path[depth] + node if goes_right else node + path[depth]))

        header_hash = tagged("novation/header/v1", self.chain_id, block_header)
        message = tagged("novation/final64/v1", self.chain_id + block_header[:24] + header_hash + node)
        signature = self.key.sign(message).signature
        return Proof(block_header, node, (signature[:32], signature[32:]), number, record, path)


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
