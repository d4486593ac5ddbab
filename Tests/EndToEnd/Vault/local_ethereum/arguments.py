"""Reads the arguments of requests as strictly as geth does. Each reader raises ValueError for what it refuses."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import TypeVar

from eth_typing import Address

from .blocks import CALL_GAS_LIMIT, Call

T = TypeVar("T")
TAGS: tuple[str, ...] = ("earliest", "finalized", "safe", "latest", "pending")


@dataclass(frozen=True)
class BlockHash:
    value: bytes
    must_be_canonical: bool = False


# A tag, a number or a hash.
BlockName = str | int | BlockHash


@dataclass(frozen=True)
class PricedCall:
    call: Call
    # The most that the caller offers for a unit of gas. Zero if it names no price.
    fee_cap: int
    chain_id: int | None


@dataclass(frozen=True)
class Filter:
    first: str | int
    last: str | int
    block_hash: bytes | None
    addresses: list[Address]
    # The alternatives for each position. An empty list allows any topic.
    topics: list[list[bytes]]


def quantity(value: object) -> int:
    digits = _digits(value)
    if not digits:
        raise ValueError('hex string "0x"')
    if len(digits) > 1 and digits[0] == "0":
        raise ValueError("hex number with leading zero digits")
    return int(digits, 16)


def data(value: object) -> bytes:
    digits = _digits(value)
    if len(digits) % 2:
        raise ValueError("hex string of odd length")
    return bytes.fromhex(digits)


def address(value: object) -> Address:
    return Address(_fixed(value, 20))


def word(value: object) -> bytes:
    return _fixed(value, 32)


def flag(value: object) -> bool:
    if not isinstance(value, bool):
        raise ValueError("not a boolean")
    return value


def count(value: object) -> int:
    """eth_feeHistory also takes a plain number."""
    return value if type(value) is int and value >= 0 else quantity(value)


def percentiles(value: object) -> list[float]:
    if not isinstance(value, list) or not all(isinstance(entry, int | float) for entry in value):
        raise ValueError("not a list of numbers")
    return value


def block_number(value: object) -> str | int:
    return value if isinstance(value, str) and value in TAGS else quantity(value)


def block_name(value: object) -> BlockName:
    """A tag, a number, a bare hash, or an object of EIP-1898."""
    if not isinstance(value, dict):
        return BlockHash(word(value)) if isinstance(value, str) and len(value) == 66 else block_number(value)
    number = _member(value, "blockNumber", block_number, None)
    block_hash = _member(value, "blockHash", word, None)
    if number is not None and block_hash is not None:
        raise ValueError("cannot specify both BlockHash and BlockNumber, choose one or the other")
    if block_hash is not None:
        return BlockHash(block_hash, _member(value, "requireCanonical", flag, False))
    if number is None:
        raise ValueError("must specify either BlockHash or BlockNumber")
    return number


def priced_call(value: object) -> PricedCall:
    if not isinstance(value, dict):
        raise ValueError("not an object")
    call = Call(
        sender=_member(value, "from", address, Address(bytes(20))),
        to=_member(value, "to", address, None),
        # `input` is the specification's name, and wins over the older `data`.
        data=_member(value, "input", data, _member(value, "data", data, b"")),
        value=_member(value, "value", quantity, 0),
        gas=min(_member(value, "gas", quantity, CALL_GAS_LIMIT), CALL_GAS_LIMIT),
    )
    fee_cap = _member(value, "maxFeePerGas", quantity, _member(value, "gasPrice", quantity, 0))
    return PricedCall(call, fee_cap, _member(value, "chainId", quantity, None))


def log_filter(value: object) -> Filter:
    if not isinstance(value, dict):
        raise ValueError("not an object")
    block_hash = _member(value, "blockHash", word, None)
    if block_hash is not None and (value.get("fromBlock") or value.get("toBlock")):
        raise ValueError("cannot specify both BlockHash and FromBlock/ToBlock, choose one or the other")
    return Filter(
        first=block_number(value.get("fromBlock") or "latest"),
        last=block_number(value.get("toBlock") or "latest"),
        block_hash=block_hash,
        addresses=[address(entry) for entry in _listed(value.get("address"))],
        topics=[[word(entry) for entry in _listed(position)] for position in _listed(value.get("topics"))],
    )


def _member(members: dict[str, object], name: str, read: Callable[[object], T], default: T) -> T:
    return default if members.get(name) is None else read(members[name])


def _listed(value: object) -> list[object]:
    return [] if value is None else value if isinstance(value, list) else [value]


def _digits(value: object) -> str:
    if not isinstance(value, str) or value[:2] not in ("0x", "0X"):
        raise ValueError("hex string without 0x prefix")
    if not re.fullmatch("[0-9a-fA-F]*", value[2:]):
        raise ValueError("invalid hex string")
    return value[2:]


def _fixed(value: object, size: int) -> bytes:
    content = data(value)
    if len(content) != size:
        raise ValueError(f"hex string has length {2 * len(content)}, want {2 * size}")
    return content
