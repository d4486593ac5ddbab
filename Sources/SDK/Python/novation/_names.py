"""Instrument names, and the 64-bit IDs that are signed in their place."""

import re
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta

from ._errors import InvalidInput, UnknownUnderlying
from ._wire import EPOCH

_MONTHS: tuple[str, ...] = ("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC")
_FUTURE, _CALL, _PUT, _COMBO = range(4)
# Names leave out this hour of expiry.
_USUAL_HOUR: int = 8
_HOUR: timedelta = timedelta(hours=1)
# A perpetual is the future whose expiry is this hour since 1970, which no dated contract can have (PERP-1).
_PERPETUAL_TERMS: int = _FUTURE << 54 | 2_097_152 << 32
# Twice what a market can list at once.
_REMEMBERED_MAX: int = 40_000
_NAME: re.Pattern[str] = re.compile(
    r"(?P<symbol>\w+)-(?:COMBO-(?P<combo>\d{1,10})|(?P<perpetual>PERP)"
    r"|(?P<day>\d\d?)(?P<month>[A-Z]{3})(?P<year>\d\d)(?:T(?P<hour>\d\d))?"
    r"(?:-(?P<dollars>\d{1,7})(?:d(?P<fraction>\d{1,3}))?-(?P<kind>[CP]))?)"
)


def canonical(name: str) -> str:
    """A name in any case, as nodes print it. Only the `d` that is a strike's decimal point stays small."""
    if not isinstance(name, str):
        return name
    name = name.upper()
    return re.sub(r"(?<=\d)D(?=\d+-[CP]$)", "d", name) if "D" in name else name


class Names:
    """An ID packs a contract's terms, so the conversion needs only the order of the network's underlyings."""

    def __init__(self, underlyings: Sequence[str]) -> None:
        self._symbols: tuple[str, ...] = tuple(underlyings[:256])
        self._ids: dict[str, int] = {}

    def underlying(self, symbol: str) -> int:
        """The symbol can be in any case."""
        if isinstance(symbol, str) and symbol not in self._symbols:
            symbol = symbol.upper()
        if symbol not in self._symbols:
            known = ", ".join(self._symbols)
            raise UnknownUnderlying(f"{symbol!r} is not an underlying of this network, which has {known}")
        return self._symbols.index(symbol)

    def resolve(self, name: str) -> int:
        """The ID of a name in any case."""
        return self.id(canonical(name))

    def id(self, name: str) -> int:
        """Accepts only the spelling that nodes print. The instrument need not be listed."""
        if isinstance(name, str) and (known := self._ids.get(name)) is not None:
            return known
        match = _NAME.fullmatch(name) if isinstance(name, str) else None
        if match and (terms := _terms(match)) is not None:
            number = self.underlying(match["symbol"]) << 56 | terms
            if self.name(number) == name:
                if len(self._ids) >= _REMEMBERED_MAX:
                    self._ids.clear()
                self._ids[name] = number
                return number
        raise InvalidInput(
            f"{name!r} is not an instrument name such as BTC-27MAR26, BTC-27MAR26-90000-C, BTC-PERP or BTC-COMBO-7"
        )

    def name(self, number: int) -> str:
        index, kind, strike = number >> 56, number >> 54 & 3, number & 0xFFFF_FFFF
        symbol = self._symbols[index] if index < len(self._symbols) else f"?{index}"
        if kind == _COMBO:
            return f"{symbol}-COMBO-{strike}"
        if is_perpetual(number):
            return f"{symbol}-PERP"
        expiry = expiry_of(number)
        hour = "" if expiry.hour == _USUAL_HOUR else f"T{expiry.hour:02}"
        future = f"{symbol}-{expiry.day}{_MONTHS[expiry.month - 1]}{expiry.year % 100:02}{hour}"
        if kind == _FUTURE:
            return future
        dollars = f"{strike // 1000}d{strike % 1000:03}".rstrip("0").rstrip("d")
        return f"{future}-{dollars}-{'C' if kind == _CALL else 'P'}"


def expiry_of(number: int) -> datetime:
    """A perpetual's lies after every other, so it counts as an expiry of its own."""
    return EPOCH + (number >> 32 & 0x3F_FFFF) * _HOUR


def strike_of(number: int) -> int:
    """In millionths of a dollar, and 0 for a future."""
    return (number & 0xFFFF_FFFF) * 1000


def is_contract(number: int) -> bool:
    return number >> 54 & 3 != _COMBO


def is_perpetual(number: int) -> bool:
    return number % 2**56 == _PERPETUAL_TERMS


def is_put(number: int) -> bool:
    return number >> 54 & 3 == _PUT


def _terms(name: re.Match[str]) -> int | None:
    """The ID without its underlying. None for a date or a strike that cannot exist."""
    if name["combo"]:
        return _COMBO << 54 | int(name["combo"])
    if name["perpetual"]:
        return _PERPETUAL_TERMS
    try:
        month = _MONTHS.index(name["month"]) + 1
        expiry = datetime(
            2000 + int(name["year"]), month, int(name["day"]), int(name["hour"] or _USUAL_HOUR), tzinfo=UTC
        )
    except ValueError:
        return None
    strike = int(name["dollars"] or 0) * 1000 + int((name["fraction"] or "").ljust(3, "0"))
    if name["kind"] and not strike:
        return None
    return {None: _FUTURE, "C": _CALL, "P": _PUT}[name["kind"]] << 54 | (expiry - EPOCH) // _HOUR << 32 | strike
