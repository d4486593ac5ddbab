"""Signing keys, and the files that `novation key` writes."""

import codecs
import os
import re
from typing import Self

from nacl.bindings import crypto_aead_xchacha20poly1305_ietf_decrypt
from nacl.exceptions import CryptoError
from nacl.pwhash import argon2id
from nacl.signing import SigningKey

from ._errors import InvalidInput
from ._wire import digest

FilePath = str | os.PathLike[str]

_FORMAT: str = "novation-key-1"
_FILE_BYTES_MAX: int = 16 << 10
_OPERATIONS_MAX: int = 16
_MEMORY_BYTES_MAX: int = 1 << 30


class Key:
    """An Ed25519 key pair. `public` is in hexadecimal, and is also the ID of the key's main account."""

    def __init__(self, seed: bytes) -> None:
        if not isinstance(seed, bytes) or len(seed) != 32:
            raise InvalidInput("a seed must be 32 bytes")
        self._key: SigningKey = SigningKey(seed)
        self.public: str = bytes(self._key.verify_key).hex()

    def __repr__(self) -> str:
        return f"<Key {self.public}>"

    @classmethod
    def load(cls, path: FilePath, *, password: str | None = None, password_file: FilePath | None = None) -> Self:
        """Reads a key file. An encrypted one needs `password`, or `password_file` with it on the first line."""
        text = read_secret_file(path)
        lines = (line.partition("=") for line in text.splitlines() if not line.lstrip().startswith("#"))
        fields = {name.strip(): value.strip() for name, _, value in lines}
        if fields.get("format") != _FORMAT:
            raise InvalidInput(f"{path} is not a Novation key file")
        if "secret" not in fields and password is None:
            if password_file is None:
                raise InvalidInput(f"{path} is encrypted: give password or password_file")
            password = re.split("[\r\n]", read_secret_file(password_file))[0]
        try:
            key = cls(bytes.fromhex(fields["secret"]) if "secret" in fields else _decrypt(fields, password or ""))
        except (KeyError, ValueError):
            # The cause could quote the secret.
            raise InvalidInput(f"{path} is damaged: a field is missing or out of range") from None
        except CryptoError:
            raise InvalidInput(f"cannot decrypt {path}: wrong password, or the file was changed") from None
        if key.public != fields.get("public", "").lower():
            raise InvalidInput(f"{path} is damaged: its secret does not match its public key")
        return key

    def sub_account(self, number: int) -> str:
        """The ID of the key's sub-account 1 to 32."""
        if not isinstance(number, int) or not 1 <= number <= 32:
            raise InvalidInput(f"sub-accounts are numbered from 1 to 32, not {number!r}")
        return digest(bytes([34]), b"novation/sub-account/v1", bytes.fromhex(self.public), bytes([number])).hex()

    def sign(self, message: bytes) -> bytes:
        """The 64-byte signature."""
        return self._key.sign(message).signature


def read_secret_file(path: FilePath) -> str:
    # Messages quote the path, so a key's text or seed must not pass for one.
    name = os.fspath(path) if isinstance(path, str | os.PathLike) else "\0"
    if "\0" in name or "\n" in name or (re.fullmatch("(0x)?[0-9a-fA-F]{64}", name) and not os.path.exists(name)):
        raise InvalidInput("give the path of a key file or password file, not its contents")
    try:
        with open(path, "rb") as file:
            data = file.read(_FILE_BYTES_MAX + 1)
    except OSError as error:
        raise InvalidInput(f"cannot read {path}: {error.strerror}") from None
    if len(data) > _FILE_BYTES_MAX:
        raise InvalidInput(f"{path} is too large for a key or a password")
    if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return data.decode("utf-16", "replace")
    return data.decode("utf-8-sig", "surrogateescape")


def _decrypt(fields: dict[str, str], password: str) -> bytes:
    operations, memory = int(fields["operations"]), int(fields["memory"])
    if operations > _OPERATIONS_MAX or memory > _MEMORY_BYTES_MAX:
        raise ValueError
    wrapping = argon2id.kdf(
        32, password.encode(errors="surrogateescape"), bytes.fromhex(fields["salt"]), operations, memory
    )
    context = f"{_FORMAT}/{fields['name']}/{fields['public'].lower()}/{operations}/{memory}"
    return crypto_aead_xchacha20poly1305_ietf_decrypt(
        bytes.fromhex(fields["ciphertext"]), context.encode(), bytes.fromhex(fields["nonce"]), wrapping
    )
