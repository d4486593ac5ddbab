"""VAULT-3: a vault pays only to an Ethereum address, and nobody can take back a payment to a mistyped one."""

import re
from functools import lru_cache

from ._errors import InvalidInput
from ._keccak import keccak256

VAULT_SOURCE: str = "usdc-vault"


def is_vault(source: str) -> bool:
    """Whether the custody source with this name is a vault. A successor's name is such as `usdc-vault-2`."""
    return source == VAULT_SOURCE or source.startswith(VAULT_SOURCE + "-")


# The hash takes a millisecond, and a payer checks every open withdrawal in each pass.
@lru_cache(maxsize=4096)
def checksummed(address: str) -> str:
    """EIP-55: a letter is a capital where the hash of the lower-case digits has a digit of 8 or more."""
    digits = address[2:].lower()
    hashed = keccak256(digits.encode()).hex()
    return "0x" + "".join(digit.upper() if hashed[i] in "89abcdef" else digit for i, digit in enumerate(digits))


def address_fault(text: object) -> str | None:
    """What is wrong with an Ethereum address, to follow its name in a sentence. It never quotes the text."""
    if not isinstance(text, str) or not re.fullmatch("0x[0-9a-fA-F]{40}", text):
        return "must be an Ethereum address: 0x and 40 hexadecimal digits"
    digits = text[2:]
    if int(digits, 16) == 0:
        return "must not be the zero address"
    if digits not in (digits.lower(), digits.upper()) and text != checksummed(text):
        return "fails the checksum of an Ethereum address: it is mistyped"
    return None


def ethereum_address(text: str, name: str) -> str:
    """The address with its checksum. Raises `InvalidInput` if it is not sound."""
    if fault := address_fault(text):
        raise InvalidInput(f"{name} {fault}")
    return checksummed(text)


def require_checksum(text: str, name: str) -> str:
    """`ethereum_address` for one that nothing else can check, so that one in a single case is refused too."""
    address = ethereum_address(text, name)
    if text != address:
        raise InvalidInput(
            f"{name} is all in one case, so it has no checksum to show a typing error: "
            f"copy it with its capitals, or give it as {address} if you have compared every digit"
        )
    return address
