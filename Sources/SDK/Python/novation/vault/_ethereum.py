"""JSON-RPC with one Ethereum node. It follows no redirects, and repeats nothing.

The URL's path, query and user info may hold an API key, so no message has them.
"""

import json
import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, TypeVar

from .._documents import Document, parse
from .._errors import InvalidInput, ReadError, malformed_as
from .._proxy import server_url
from ._errors import EthereumError, Refused
from ._library import decode
from ._transport import Transport

T = TypeVar("T")

# Well below the 13 minutes that finality takes. So a node within it has all that the attesters have seen.
_LAG_SECONDS_MAX: int = 300
# Revert data that begins with this selector holds a reason, as Error(string).
_ERROR_SELECTOR: str = "0x08c379a0"
# A shorter part of a URL, such as "v3", is no secret.
_SECRET_LENGTH_MIN: int = 4


@dataclass(frozen=True)
class Block:
    number: int
    hash: str
    # In seconds of Unix time.
    time: int
    base_fee: int


@dataclass(frozen=True)
class Call:
    """A call of a contract's function. `what` names it in messages. Without `to`, it creates a contract."""

    what: str
    to: str | None
    data: bytes


class Ethereum:
    """Threads can share it. A failure raises `EthereumError`."""

    def __init__(self, url: str, chain_id: int) -> None:
        parsed = server_url(url) if isinstance(url, str) else None
        if parsed is None or parsed.scheme not in ("http", "https"):
            raise InvalidInput("the Ethereum node's URL must have the form https://host[:port][/path], or http://")
        if isinstance(chain_id, bool) or not isinstance(chain_id, int) or not 0 < chain_id < 2**64:
            raise InvalidInput("Ethereum's chain ID must be a positive integer")
        self.chain_id: int = chain_id
        self.name: str = f"the Ethereum node {parsed.scheme}://{parsed.netloc.decode()}"
        parts = [parsed.username, parsed.password, *re.split("[/?&=]", f"{parsed.path}?{parsed.query.decode()}")]
        self._secrets: list[str] = [part for part in parts if len(part) >= _SECRET_LENGTH_MIN]
        self._transport: Transport = Transport(parsed, self.name)

    def check_chain(self) -> None:
        served = self.ask("eth_chainId", [], quantity)
        if served != self.chain_id:
            raise EthereumError(f"{self.name} serves the chain {served}, not {self.chain_id}", "wrongChain")

    def block(self, tag: str | int = "latest") -> Block:
        def read(header: Document | None) -> Block:
            if header is None:
                raise EthereumError(f"{self.name} has no block {tag}", "notFound")
            number, time, base_fee = (quantity(header[key]) for key in ("number", "timestamp", "baseFeePerGas"))
            return Block(number, "0x" + data(header["hash"]).hex(), time, base_fee)

        return self.ask("eth_getBlockByNumber", [hex(tag) if isinstance(tag, int) else tag, False], read)

    def finalized(self) -> Block | None:
        """None on a chain that has not finalized a block yet."""
        try:
            return self.block("finalized")
        except EthereumError as error:
            if error.code != "notFound" and "not found" not in str(error):
                raise
            return None

    def is_canonical(self, block: Block) -> bool:
        """Whether the chain still has this block."""
        try:
            return self.block(block.number).hash == block.hash
        except EthereumError as error:
            if error.code != "notFound":
                raise
            return False

    def require_recent(self, latest: Block, now: int) -> None:
        """`now` is the time of the Novation ledger that the block is to be compared with."""
        if now - latest.time > _LAG_SECONDS_MAX:
            raise EthereumError(f"{self.name} is {now - latest.time} s behind the ledger", "stale")

    def code(self, address: str) -> bytes:
        return self.ask("eth_getCode", [address, "latest"], data)

    def balance(self, address: str) -> int:
        """In wei."""
        return self.ask("eth_getBalance", [address, "latest"], quantity)

    def nonce(self, address: str, tag: str = "latest") -> int:
        return self.ask("eth_getTransactionCount", [address, tag], quantity)

    def call(
        self,
        call: Call,
        read: Callable[[bytes], T],
        at: Block | None = None,
        sender: str | None = None,
        gas: int | None = None,
    ) -> T:
        """Executes a call without a transaction, by default after the latest block. A revert raises `Refused`."""
        # A hash names one state even during a reorganisation (EIP-1898).
        block = {"blockHash": at.hash} if at else "latest"
        message = _message(call, sender) | ({} if gas is None else {"gas": hex(gas)})
        return self.ask("eth_call", [message, block], lambda result: read(data(result)), call)

    def estimate_gas(self, call: Call, sender: str) -> int:
        """A revert raises `Refused`."""
        return self.ask("eth_estimateGas", [_message(call, sender), "latest"], quantity, call)

    def ask(self, method: str, parameters: list[Any], read: Callable[[Any], T], call: Call | None = None) -> T:
        """`call` is the one that the request executes, if any."""
        reply = self._exchange(method, parameters)
        try:
            with malformed_as(ReadError, f"the answer of {self.name} to {method}"):
                if (error := reply.get("error")) is None:
                    return read(reply["result"])
                message, detail = str(error["message"]), str(error.get("data"))
        except ReadError as failure:
            raise EthereumError(self._without_secrets(str(failure)), failure.code) from None
        # Nodes agree on no error code for a revert.
        if call and "revert" in (message + detail).lower():
            reason = self._without_secrets(_revert_reason(detail) or message.removeprefix("execution reverted: "))
            raise Refused(f"{call.what} is refused: {reason}", reason)
        raise EthereumError(f"{self.name} refused {method}: {self._without_secrets(message)}", "rpcError")

    def _exchange(self, method: str, parameters: list[Any]) -> Document:
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}
        reply = self._transport.post(json.dumps(request).encode())
        with suppress(ValueError, ArithmeticError):
            return parse(reply)
        raise EthereumError(f"{self.name} does not answer in JSON-RPC", "badResponse")

    def _without_secrets(self, text: str) -> str:
        """A provider may quote the key that it refuses."""
        # A short part may be within a long one.
        for secret in sorted(self._secrets, key=len, reverse=True):
            text = text.replace(secret, "...")
        return text


def quantity(text: object) -> int:
    if not isinstance(text, str) or not re.fullmatch("0x[0-9a-fA-F]{1,64}", text):
        raise ValueError("a quantity is not a hexadecimal number")
    return int(text, 16)


def data(text: object) -> bytes:
    if not isinstance(text, str) or not text.startswith("0x"):
        raise ValueError("data is not hexadecimal")
    return bytes.fromhex(text[2:])


def _message(call: Call, sender: str | None) -> Document:
    fields = {"from": sender, "to": call.to, "data": "0x" + call.data.hex()}
    return {key: value for key, value in fields.items() if value is not None}


def _revert_reason(detail: str) -> str | None:
    if detail.startswith(_ERROR_SELECTOR):
        with suppress(ValueError, OverflowError):
            return str(decode(["string"], bytes.fromhex(detail.removeprefix(_ERROR_SELECTOR)))[0])
    return None
