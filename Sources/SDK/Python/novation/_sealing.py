"""SEAL-3 and SEAL-4 of docs/spec/protocol/sealing.md: encrypts actions to the validators.

Secret scalars are bytes, and only libsodium's constant-time functions compute with them.
"""

import secrets
import struct
from collections.abc import Sequence
from hashlib import sha512

from nacl.bindings import crypto_aead_chacha20poly1305_ietf_encrypt as encrypt
from nacl.bindings import crypto_core_ed25519_scalar_add as add
from nacl.bindings import crypto_core_ed25519_scalar_invert as invert
from nacl.bindings import crypto_core_ed25519_scalar_mul as multiply
from nacl.bindings import crypto_core_ed25519_scalar_reduce as reduce
from nacl.bindings import crypto_scalarmult_ed25519_base_noclamp as times_base
from nacl.bindings import crypto_scalarmult_ed25519_noclamp as times

from ._errors import InvalidInput
from ._wire import counted, digest, sized, tagged

SEALED_TAG: int = 214
SEALED_ACTIONS_MAX: int = 64

_H: bytes = bytes.fromhex("530391e7037067c57df76f5c56784039495fbecc279363e17c5c318328f66d68")
_EIGHTH: bytes = invert((8).to_bytes(32, "little"))
_PADDED_SIZES: tuple[int, ...] = (256, 1024, 4096)
# place, cancel, amend, trigger, linked, placeInVolatility, amendToTotal and amendNamed
_SEALABLE_TAGS: frozenset[int] = frozenset({0, 1, 2, 30, 31, 41, 231, 232})


def padded_body(actions: Sequence[bytes]) -> bytes:
    for index, action in enumerate(actions):
        if action[0] not in _SEALABLE_TAGS:
            raise InvalidInput(
                f"action {index} cannot be sealed: an envelope holds only orders, amendments and cancels"
            )
    body = counted(actions)
    size = next((size for size in _PADDED_SIZES if len(body) + 2 <= size), None)
    if size is None or len(actions) > SEALED_ACTIONS_MAX:
        raise InvalidInput(f"an envelope holds at most {SEALED_ACTIONS_MAX} actions and 4,094 bytes")
    return (struct.pack("<H", len(body)) + body).ljust(size, b"\0")


def random_scalar() -> bytes:
    return reduce(secrets.token_bytes(64))


def sealed_action(padded: bytes, key: bytes, label: bytes, r: bytes, k: bytes) -> bytes:
    """`r` and `k` are secret scalars that are never used again."""
    r_eighth = multiply(r, _EIGHTH)
    u, v = times_base(r_eighth), times(r_eighth, _H)
    binding = tagged("novation/seal-label/v1", key, label)
    cipher_key = digest(sized(b"novation/seal-key/v1"), bytes(8), binding, u, times(r, key))
    ciphertext = encrypt(padded, None, bytes(12), cipher_key)
    statement = tagged("novation/seal-statement/v1", binding, u, v, ciphertext)
    c = reduce(sha512(b"novation/seal-proof/v1" + statement + times_base(k) + times(k, _H)).digest())
    return bytes([SEALED_TAG]) + key + sized(u + v + c + add(k, multiply(c, r)) + ciphertext)
