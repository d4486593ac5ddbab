"""All that is used of web3 and the packages that it brings.

There is no `Web3` object, and so no middleware. Nothing here can resolve an ENS name, or fetch the URL that a
contract names in an offchain lookup (CCIP-read).
"""

import logging
from collections.abc import Sequence
from contextvars import ContextVar
from typing import Any

import eth_abi.abi
import eth_abi.exceptions
import eth_account
import eth_utils.abi
import eth_utils.crypto
import web3

# A function or the constructor, as a contract's ABI describes it.
Signature = Any

# If a program turns on debug logging, these would write the URL with its API key. They stay silent for our requests.
_LOGGERS_OF_URLS: tuple[str, ...] = (
    "web3.providers.HTTPProvider",
    "web3._utils.http_session_manager.HTTPSessionManager",
    "urllib3.connection",
    "urllib3.connectionpool",
)
_IS_REQUESTING: ContextVar[bool] = ContextVar("is_requesting", default=False)


def keccak(data: bytes) -> bytes:
    return bytes(eth_utils.crypto.keccak(data))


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


class Provider:
    """Sends each JSON-RPC request once. `options` are those of `requests.post`."""

    def __init__(self, url: str, options: dict[str, Any]) -> None:
        self._provider: Any = web3.HTTPProvider(url, request_kwargs=options, exception_retry_configuration=None)
        for name in _LOGGERS_OF_URLS:
            logging.getLogger(name).addFilter(_is_another_request)

    def request(self, method: str, parameters: list[Any]) -> Any:
        """What it raises may quote the URL."""
        token = _IS_REQUESTING.set(True)
        try:
            return self._provider.make_request(method, parameters)
        finally:
            _IS_REQUESTING.reset(token)


def _is_another_request(_record: logging.LogRecord) -> bool:
    return not _IS_REQUESTING.get()


def accounts() -> Any:
    return eth_account.Account
