"""What replaced validators can do with copies of their disks: sign under the group key of their time.

As a program, it is a lying proxy for the tests of the Swift library. It writes its URL to FOLDER/url. While FOLDER/lie
holds `retired` or `succession`, it forges the proof of every receipt in that way.

    past_validators.py SOCKET CHAIN FOLDER HOME...
"""

import math
import secrets
import struct
import sys
import threading
from collections.abc import Callable, Sequence
from hashlib import sha512
from pathlib import Path
from typing import Any

from faulty_proxy import FaultyProxy
from nacl import bindings
from novation import Key
from novation._wire import digest, sized, tagged

Document = dict[str, Any]

# The order of Ed25519's base point.
_ORDER: int = 2**252 + 27742317777372353535851937790883648493
_WITHDRAWALS, _NEXT_KEYS = 8, 165


class Signer:
    """Signs as a network, with a bare scalar. An ordinary key derives its scalar from a seed."""

    def __init__(self, chain: str, secret: int | None = None) -> None:
        self._chain: bytes = bytes.fromhex(chain)
        self._secret: int = _random_scalar() if secret is None else secret
        self.public: bytes = _times_base(self._secret)

    def succession(self, successor: "Signer", generation: int = 1) -> str:
        """In a state that has no other record."""
        named = successor.public + struct.pack("<I", generation)
        path = bytes(5)
        statement = bytes(56) + _root(_NEXT_KEYS, self.public, named, path)
        return (self.public + named + self.signed(statement) + path).hex()

    def signed(self, statement: bytes) -> bytes:
        """An encoded certificate."""
        return statement + self._sign(self._message(statement))

    def certify(self, certificate: Document, successions: Sequence[str] = ()) -> None:
        """Puts its own signature on the header and state root of a printed certificate."""
        header = bytes.fromhex(certificate["header"])
        name = tagged("novation/header/v1", self._chain, header)
        message = self._message(header[:24] + name + bytes.fromhex(certificate["stateRoot"]))
        signed = {"message": message.hex(), "signature": self._sign(message).hex(), "groupKey": self.public.hex()}
        certificate.update(signed, successions=list(successions))

    def _message(self, statement: bytes) -> bytes:
        return tagged("novation/final64/v1", self._chain + statement)

    def _sign(self, message: bytes) -> bytes:
        nonce = _random_scalar()
        commitment = _times_base(nonce)
        challenge = int.from_bytes(sha512(commitment + self.public + message).digest(), "little")
        return commitment + ((nonce + challenge * self._secret) % _ORDER).to_bytes(32, "little")


class PastValidators:
    def __init__(self, chain: str, homes: Sequence[Path]) -> None:
        """`homes` has the directories of a whole committee, in its order."""
        kept = [_shares(home, bytes.fromhex(chain)) for home in homes]
        sharing = min(set.intersection(*map(set, kept)))
        # The member with index i holds the polynomial's value at i + 1, and the secret is its value at 0.
        points = {index + 1: shares[sharing] for index, shares in enumerate(kept)}
        terms = (
            share * math.prod(other * pow(other - x, -1, _ORDER) for other in points if other != x)
            for x, share in points.items()
        )
        self.group: Signer = Signer(chain, sum(terms) % _ORDER)
        self._puppet: Signer = Signer(chain)

    def under_retired_key(self, certificate: Document) -> None:
        self.group.certify(certificate)

    def under_false_successor(self, certificate: Document) -> None:
        self._puppet.certify(certificate, [self.group.succession(self._puppet)])


def raise_amount(withdrawal: Document, dollars: int) -> Document:
    """Changes a proven withdrawal and its state root. Returns its certificate, which then needs a new signature."""
    proof = withdrawal["proof"]
    (record,) = proof["records"]
    key, value, path = (bytes.fromhex(record[part]) for part in ("key", "value", "path"))
    value = value[:32] + struct.pack("<q", dollars * 10**6) + value[40:]
    record["value"], withdrawal["amount"] = value.hex(), f"{dollars}.000000"
    proof.pop("totals", None)
    for holder in (withdrawal, proof, proof["certificate"]):
        holder["stateRoot"] = _root(_WITHDRAWALS, key, value, path).hex()
    certificate: Document = proof["certificate"]
    return certificate


class ReceiptEdits(dict[str, Callable[[Document], object]]):
    """For `FaultyProxy.edits`: gives the certificate of every receipt, whether submitted or looked up, to `forge`."""

    def __init__(self, forge: Callable[[Document], object]) -> None:
        super().__init__()
        self._forge: Callable[[Document], object] = forge

    def get(self, path: str, default: Any = None) -> Any:
        return (lambda receipt: self._forge(receipt["proof"])) if path.startswith("/v1/transactions") else default


def _shares(home: Path, chain: bytes) -> dict[int, int]:
    """By the number of their sharing. The file's format is that of `SecretsFile` and `ShareKeeper`."""
    seed = bytes(Key.load(home / "identity.key")._key)
    key = digest(sized(b"novation/shares-file/v1") + bytes(8) + seed)
    sealed = (home / "shares").read_bytes().removeprefix(b"novation-shares/1\n")
    contents = bindings.crypto_aead_xchacha20poly1305_ietf_decrypt(sealed[24:], chain, sealed[:24], key)
    # A version, a count of seeds with 64 bytes each, and a count of shares with 40 bytes each.
    listed = contents[2 + 64 * contents[1] :]
    entries = struct.iter_unpack("<Q32s", listed[1 : 1 + 40 * listed[0]])
    return {sharing: int.from_bytes(share, "little") for sharing, share in entries}


def _root(table: int, key: bytes, value: bytes, path: bytes) -> bytes:
    position = digest(bytes([table]), key)
    node = digest(b"\x10", position, digest(value))
    for depth in reversed(range(int.from_bytes(path[:4], "little"))):
        sibling = path[4 + 32 * depth :][:32]
        is_right = position[depth // 8] >> 7 - depth % 8 & 1
        node = digest(b"\x11", sibling, node) if is_right else digest(b"\x11", node, sibling)
    return node


def _random_scalar() -> int:
    return 1 + secrets.randbelow(_ORDER - 1)


def _times_base(scalar: int) -> bytes:
    return bindings.crypto_scalarmult_ed25519_base_noclamp(scalar.to_bytes(32, "little"))


def _serve(socket: str, chain: str, folder: Path, homes: list[Path]) -> None:
    forgers = PastValidators(chain, homes)
    lies = {"retired": forgers.under_retired_key, "succession": forgers.under_false_successor}

    def forge(certificate: Document) -> None:
        if lie := lies.get((folder / "lie").read_text()):
            lie(certificate)

    (folder / "lie").write_text("")
    proxy = FaultyProxy(socket)
    proxy.edits = ReceiptEdits(forge)
    (folder / "url").write_text(proxy.url + "\n")
    threading.Event().wait()


if __name__ == "__main__":
    _serve(sys.argv[1], sys.argv[2], Path(sys.argv[3]), [Path(home) for home in sys.argv[4:]])
