# pragma version 0.4.3
"""
@title Exposes the vault's cryptography, which the vault itself keeps internal
"""

import blake2b
import ed25519
import sha512


@external
@view
def verify(key: bytes32, message: Bytes[ed25519.MESSAGE_BYTES_MAX], signature: bytes32[2]) -> bool:
    return ed25519.verify(key, message, signature)


@external
@view
def is_key(key: bytes32) -> bool:
    return ed25519.is_key(key)


@external
@pure
def hash_sha512(message: Bytes[sha512.MESSAGE_BYTES_MAX]) -> uint256[2]:
    return sha512.digest(message)


@external
@view
def hash_blake2b(message: Bytes[blake2b.MESSAGE_BYTES_MAX]) -> bytes32:
    return blake2b.digest(message)


@external
@view
def hash_pair(tag: bytes1, left: bytes32, right: bytes32) -> bytes32:
    return blake2b.digest_of_pair(tag, left, right)
