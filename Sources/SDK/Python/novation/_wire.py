"""Units, hashes and the canonical encoding of docs/spec/market/transactions.md."""

import struct
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from decimal import Decimal, InvalidOperation
from hashlib import blake2b
from typing import Any

from ._errors import InvalidInput

# Dollars or contracts. There is no float, because it cannot hold most decimal fractions.
Amount = Decimal | int | str

# The decimal places of the encoded integers.
DOLLARS: int = 6
CONTRACTS: int = 3
SECONDS: int = 9

EPOCH: datetime = datetime(1970, 1, 1, tzinfo=UTC)


def to_units(amount: Amount, places: int, name: str) -> int:
    """Converts exactly, whatever the decimal context is. Nothing is rounded."""
    if isinstance(amount, bool) or not isinstance(amount, Amount):
        raise InvalidInput(f"{name} must be a Decimal, an int or a str, not {type(amount).__name__}")
    try:
        value = Decimal(amount)
    except InvalidOperation:
        value = Decimal("NaN")
    if not value.is_finite():
        raise InvalidInput(f"{name} {amount!r} is not a number")
    if not value:
        return 0
    if value.adjusted() + places >= 18 and value.copy_abs() > from_units(2**63 - 1, places):
        raise InvalidInput(f"{name} {value} is too large")
    # The exponent is checked first, because the ratio of 1e-999999999 would fill the memory.
    if value.adjusted() >= -places:
        numerator, denominator = value.as_integer_ratio()
        units, rest = divmod(numerator * 10**places, denominator)
        if rest == 0:
            return int(units)
    raise InvalidInput(f"{name} {value} has more than {places} decimal places")


def is_percentage(value: Amount) -> bool:
    return isinstance(value, str) and value.rstrip().endswith("%")


def fraction(value: Amount, name: str) -> int:
    """In millionths, from a part of one such as 0.65 or a percentage such as "65%"."""
    return to_units(str(value).rstrip()[:-1], 4, name) if is_percentage(value) else to_units(value, 6, name)


def duration(seconds: float | Amount, name: str) -> float:
    """For a time limit, which need not be exact."""
    try:
        return float(seconds)
    except (TypeError, ValueError, OverflowError):
        raise InvalidInput(f"{name} must be a number of seconds, not {seconds!r}") from None


def from_units(units: int, places: int) -> Decimal:
    return Decimal(f"{units}e-{places}")


def money(amount: Amount, name: str) -> bytes:
    return struct.pack("<q", to_units(amount, DOLLARS, name))


def lots(amount: Amount, name: str) -> bytes:
    return struct.pack("<q", to_units(amount, CONTRACTS, name))


def unsigned(number: int, size: int, name: str) -> bytes:
    if isinstance(number, bool) or not isinstance(number, int) or not 0 <= number < 256**size:
        raise InvalidInput(f"{name} must be an int from 0 to {256**size - 1}, not {number!r}")
    return number.to_bytes(size, "little")


def optional_id(number: int | None) -> bytes:
    return b"\0" if number is None else b"\1" + unsigned(number, 8, "client_id")


def choice(text: str, choices: Sequence[str], name: str) -> bytes:
    if text not in choices:
        raise InvalidInput(f"{name} must be one of {', '.join(choices)}, not {text!r}")
    return bytes([choices.index(text)])


def timestamp(time: datetime, name: str) -> bytes:
    if not isinstance(time, datetime) or time.utcoffset() is None or not 1970 < time.year < 2262:
        raise InvalidInput(f"{name} must be a datetime with a time zone, between 1971 and 2261")
    return struct.pack("<q", (time - EPOCH) // timedelta(microseconds=1) * 1000)


def time_of(nanoseconds: int) -> datetime:
    return EPOCH + timedelta(microseconds=nanoseconds // 1000)


def hex32(text: str, name: str) -> bytes:
    if not isinstance(text, str) or len(text) != 64 or text.strip("0123456789abcdefABCDEF"):
        raise InvalidInput(f"{name} must be 64 hexadecimal digits")
    return bytes.fromhex(text)


def sized(data: bytes) -> bytes:
    return struct.pack("<I", len(data)) + data


def counted(elements: Sequence[bytes]) -> bytes:
    return struct.pack("<I", len(elements)) + b"".join(elements)


def digest(*parts: bytes) -> bytes:
    return blake2b(b"".join(parts), digest_size=32).digest()


def tagged(domain: str, *parts: bytes) -> bytes:
    return digest(bytes([len(domain)]), domain.encode(), *map(sized, parts))


class Reader:
    """Reads fields in order. Raises `struct.error` at the end of the bytes."""

    def __init__(self, data: bytes) -> None:
        self._data: bytes = data
        self._offset: int = 0

    @property
    def is_at_end(self) -> bool:
        return self._offset == len(self._data)

    def fields(self, layout: str) -> tuple[Any, ...]:
        """`layout` is a format of `struct`."""
        values = struct.unpack_from("<" + layout, self._data, self._offset)
        self._offset += struct.calcsize("<" + layout)
        return values

    def integer(self, layout: str) -> int:
        return int(self.fields(layout)[0])

    def optional(self, layout: str) -> int | None:
        return self.integer(layout) if self.integer("B") else None

    def take(self, size: int) -> bytes:
        return bytes(self.fields(f"{size}s")[0])

    def sized(self) -> bytes:
        return self.take(self.integer("I"))

    def count(self) -> range:
        return range(self.integer("I"))

    def rest(self) -> bytes:
        return self.take(len(self._data) - self._offset)
