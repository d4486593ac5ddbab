"""What a quorum's files `shares` allow: to sign under their committee's group key.

docs/spec/cryptography/threshold.md explains the shares. The file's format is that of `SecretsFile` and `ShareKeeper`.
"""

import math
import secrets
from collections.abc import Mapping
from hashlib import sha512
from pathlib import Path

from nacl import bindings, encoding
from nacl.signing import SignedMessage, SigningKey, VerifyKey
from network import Failure, Key
from signed_proofs import Network, blake2b, little, sized
from vault_house import House

# The order of Ed25519's base point.
ORDER: int = 2**252 + 27742317777372353535851937790883648493
_MAGIC: bytes = b"novation-shares/1\n"


def read_shares(home: Path, chain_id: bytes) -> dict[int, int]:
    """The validator's shares of the group key, by the number of their sharing."""
    seed = bytes(Key(home / "keys/identity.key").secret)
    key = blake2b(sized(b"novation/shares-file/v1") + little(0, 8) + seed)
    sealed = (home / "shares").read_bytes().removeprefix(_MAGIC)
    contents = bindings.crypto_aead_xchacha20poly1305_ietf_decrypt(sealed[24:], chain_id, sealed[:24], key)
    # A version, a count of seeds with 64 bytes each, and a count of shares with 40 bytes each.
    count, *_ = shares = contents[2 + 64 * contents[1] :]
    entries = [shares[1 + 40 * index :][:40] for index in range(count)]
    return {int.from_bytes(entry[:8], "little"): int.from_bytes(entry[8:], "little") for entry in entries}


def group_secret(kept: Mapping[int, Mapping[int, int]]) -> int:
    """`kept` has the result of `read_shares` for a quorum, by each one's index in the committee."""
    sharings = set.intersection(*(set(shares) for shares in kept.values()))
    if not sharings:
        raise Failure("the files have no sharing in common")
    # The member with index i holds the polynomial's value at i + 1, and the secret is its value at 0.
    points = {index + 1: shares[max(sharings)] for index, shares in kept.items()}
    terms = (
        share * math.prod(other * pow(other - x, -1, ORDER) for other in points if other != x)
        for x, share in points.items()
    )
    return sum(terms) % ORDER


class GroupKey(SigningKey):
    """Signs with a bare scalar. An ordinary key derives its scalar from a seed, which a group key never had."""

    def __init__(self, secret: int) -> None:
        super().__init__(bytes(32))
        self._scalar: int = secret
        self.public: bytes = _times_base(secret)
        self.verify_key: VerifyKey = VerifyKey(self.public)

    def sign(self, message: bytes, encoder: encoding.Encoder = encoding.RawEncoder) -> SignedMessage:
        nonce = 1 + secrets.randbelow(ORDER - 1)
        commitment = _times_base(nonce)
        challenge = int.from_bytes(sha512(commitment + self.public + message).digest(), "little")
        signature = commitment + little((nonce + challenge * self._scalar) % ORDER, 32)
        return SignedMessage._from_parts(signature, message, signature + message)


def stolen_key(house: House) -> Network:
    """Copies the shares of a quorum of the present validators."""
    chain_id, _ = house.identity()
    indices = {row["publicKey"]: row["index"] for row in house.read("/v1/validators")["validators"]}
    kept = {indices[member.public_key]: read_shares(member.home, chain_id) for member in house.quorum()}
    return Network(chain_id, GroupKey(group_secret(kept)))


def _times_base(scalar: int) -> bytes:
    return bindings.crypto_scalarmult_ed25519_base_noclamp(little(scalar, 32))
