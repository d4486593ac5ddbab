"""An Ethereum key, and its files. No message here quotes a file's contents, or a cause that could."""

import json
import os
import re
import secrets
from typing import Any, Self

from .._errors import InvalidInput
from .._key import FilePath, read_secret_file
from ._library import accounts

_HEX_KEY: re.Pattern[str] = re.compile("(?:0x)?([0-9a-fA-F]{64})")
_CURVE_ORDER: int = 0xFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFEBAAEDCE6AF48A03BBFD25E8CD0364141
# Four times what geth asks for. A damaged file must not take all memory, or hours.
_SCRYPT_COST_MAX: int = 4 * 8 * 2**18
_PBKDF2_ROUNDS_MAX: int = 10_000_000


class Wallet:
    """The key of an Ethereum account, which pays its own gas. `address` has its checksum."""

    def __init__(self, secret: bytes) -> None:
        if not isinstance(secret, bytes) or len(secret) != 32 or not 0 < int.from_bytes(secret) < _CURVE_ORDER:
            raise InvalidInput("an Ethereum key must be 32 bytes, above zero and below the order of secp256k1")
        self._account: Any = accounts().from_key(secret)
        self.address: str = self._account.address

    def __repr__(self) -> str:
        return f"<Wallet {self.address}>"

    @classmethod
    def load(cls, path: FilePath, *, password: str | None = None, password_file: FilePath | None = None) -> Self:
        """Reads an Ethereum keystore file, or a file with a key in hexadecimal that only its owner can read.

        A keystore file needs `password`, or `password_file` with it on the first line.
        """
        text = read_secret_file(path).strip()
        if match := _HEX_KEY.fullmatch(text):
            if os.stat(path).st_mode & 0o077:
                raise InvalidInput(f"{path} is not encrypted, and others have access to it: run chmod 600 on it")
            return cls(bytes.fromhex(match[1]))
        if not text.startswith("{"):
            raise InvalidInput(f"{path} is neither an Ethereum keystore file nor a key of 64 hexadecimal digits")
        if password is None:
            if password_file is None:
                raise InvalidInput(f"{path} is encrypted: give its password file")
            password = _read_password(password_file)
        try:
            keystore = json.loads(text)
            wallet = cls(_decrypt(keystore, password))
            # The password's check does not cover the cipher's IV, so a damaged file can give another key.
            is_intact = int(keystore.get("address", wallet.address), 16) == int(wallet.address, 16)
        except Exception:
            is_intact = False
        if not is_intact:
            raise InvalidInput(f"cannot decrypt {path}: wrong password, or the file is damaged")
        return wallet

    def _sign(self, fields: dict[str, Any]) -> bytes:
        return bytes(self._account.sign_transaction(fields).raw_transaction)


def create_key_file(path: FilePath, password_file: FilePath | None) -> Wallet:
    """Writes a new key that only its owner can read, encrypted if there is a password. It never replaces a file."""
    secret = secrets.token_bytes(32)
    wallet, text = Wallet(secret), secret.hex()
    if password_file is not None:
        if not (password := _read_password(password_file)):
            raise InvalidInput(f"the first line of {password_file} is empty")
        text = json.dumps(accounts().encrypt(secret, password, kdf="scrypt"))
    try:
        with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w") as file:
            file.write(text + "\n")
            file.flush()
            os.fsync(file.fileno())
    except OSError as error:
        raise InvalidInput(f"cannot create {path}: {error.strerror}") from None
    return wallet


def _read_password(path: FilePath) -> str:
    password = re.split("[\r\n]", read_secret_file(path))[0]
    if re.search("[\udc80-\udcff]", password):
        raise InvalidInput(f"{path} is not UTF-8 text")
    return password


def _decrypt(keystore: dict[str, Any], password: str) -> bytes:
    costs = (keystore.get("crypto") or keystore["Crypto"])["kdfparams"]
    scrypt_cost = int(costs.get("n", 0)) * int(costs.get("r", 0)) * int(costs.get("p", 0))
    if scrypt_cost > _SCRYPT_COST_MAX or costs.get("c", 0) > _PBKDF2_ROUNDS_MAX:
        raise ValueError
    return bytes(accounts().decrypt(keystore, password))
