"""All that is used of web3 and the packages that it brings.

There is no `Web3` object, and so no provider or middleware. Nothing here can resolve an ENS name, or fetch the URL
that a contract names in an offchain lookup (CCIP-read).
"""

from collections.abc import Sequence
from typing import Any

import eth_abi.abi
import eth_abi.exceptions
import eth_account
import eth_utils.abi
import eth_utils.crypto
import rlp  # type: ignore[import-untyped]

# A function or the constructor, as a contract's ABI describes it.
Signature = Any


def keccak(data: bytes) -> bytes:
    return bytes(eth_utils.crypto.keccak(data))


def created_address(sender: bytes, nonce: int) -> str:
    """Of the contract that a transaction creates, in lower case."""
    return "0x" + keccak(rlp.encode([sender, nonce]))[-20:].hex()


def selector(function: Signature) -> bytes:
    return bytes(eth_utils.abi.function_abi_to_4byte_selector(function))


def encode_arguments(function: Signature, arguments: Sequence[object]) -> bytes:
    return bytes(eth_abi.abi.encode(eth_utils.abi.get_abi_input_types(function), arguments))


def decode_arguments(function: Signature, data: bytes) -> tuple[Any, ...]:
    return decode(eth_utils.abi.get_abi_input_types(function), data)


def decode_results(function: Signature, data: bytes) -> tuple[Any, ...]:
    return decode(eth_utils.abi.get_abi_output_types(function), data)


def decode(types: Sequence[str], data: bytes) -> tuple[Any, ...]:
    """Raises `ValueError`. Addresses come in lower case."""
    try:
        return tuple(eth_abi.abi.decode(types, data))
    except eth_abi.exceptions.DecodingError:
        raise ValueError("its data does not have the expected types") from None


def accounts() -> Any:
    return eth_account.Account
