"""An account's address: its ID in Bech32m (BIP-350), whose checksum catches typing errors."""

import re

from ._errors import InvalidInput

_PREFIX: str = "novation"
_ALPHABET: str = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
_GENERATOR: tuple[int, ...] = (0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3)
_RESIDUE: int = 0x2BC830A3
_ID_DIGITS: int = 52
_PADDING_BITS: int = 4
_LENGTH: int = 67


def address(account: str) -> str:
    """The address of the account with this ID, for people to copy."""
    number = int.from_bytes(account_bytes(account, "account")) << _PADDING_BITS
    return with_checksum(_PREFIX, _spell(number, _ID_DIGITS))


def starts_as_address(text: str) -> bool:
    return text.lower().startswith(_PREFIX + "1")


def resembles_address(text: str) -> bool:
    return len(text) == _LENGTH or starts_as_address(text)


def account_bytes(text: str, name: str) -> bytes:
    """From an address or a hexadecimal ID."""
    if isinstance(text, str) and re.fullmatch("[0-9a-fA-F]{64}", text):
        return bytes.fromhex(text)
    if not isinstance(text, str) or not resembles_address(text):
        raise InvalidInput(f"{name} must be 64 hexadecimal digits or an address ({_PREFIX}1...)")
    number = 0
    for character in text.lower()[len(_PREFIX) + 1 :][:_ID_DIGITS]:
        number = number * 32 + max(0, _ALPHABET.find(character))
    account = (number >> _PADDING_BITS).to_bytes(32)
    # An account has one address, so this checks the prefix, length, alphabet and padding too.
    expected = address(account.hex())
    if text not in (expected, expected.upper()):
        raise InvalidInput(f"{name} fails the address checksum: it is mistyped or incomplete")
    return account


def with_checksum(prefix: str, data: str) -> str:
    high, low = zip(*(divmod(byte, 32) for byte in prefix.encode()), strict=True)
    remainder = 1
    for digit in (*high, 0, *low, *map(_ALPHABET.index, data), *bytes(6)):
        carry, remainder = divmod(remainder * 32 + digit, 1 << 30)
        for bit, multiple in enumerate(_GENERATOR):
            remainder ^= multiple * (carry >> bit & 1)
    return f"{prefix}1{data}{_spell(remainder ^ _RESIDUE, 6)}"


def _spell(number: int, digits: int) -> str:
    return "".join(_ALPHABET[number >> 5 * index & 31] for index in reversed(range(digits)))
