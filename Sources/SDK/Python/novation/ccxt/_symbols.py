"""ccxt's unified symbols, and the network's names for the same contracts.

`BTC-22APR26-100000-C` is `BTC/USD:USD-260422-100000-C`. Both hold all of a contract's terms, so the conversion also
works for one that has expired. An expiry at another hour than 08:00 UTC keeps its suffix: `BTC/USD:USD-260422T12`.
The perpetual `BTC-PERP` is the swap `BTC/USD:USD`.
"""

import re
from datetime import datetime

from .._names import Names, expiry_of
from ._arguments import listed
from ._library import ccxt

_MONTHS: list[str] = "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split()  # noqa: SIM905
_NAME: re.Pattern[str] = re.compile(rf"(\w+)-(\d\d?)({'|'.join(_MONTHS)})(\d\d)((?:T\d\d)?(?:-[\dd]+-[CP])?)")
_SYMBOL: re.Pattern[str] = re.compile(r"(\w+)/USD:USD-(\d\d)(0[1-9]|1[0-2])(\d\d)((?:T\d\d)?(?:-[\d.]+-[CP])?)")
_PERPETUAL: re.Pattern[str] = re.compile(r"(\w+)-PERP")
_SWAP: re.Pattern[str] = re.compile(r"(\w+)/USD:USD")
_USUAL_HOUR: int = 8
_COMBO: re.Pattern[str] = re.compile(r"\w+-COMBO-\d+")


def symbol_of(name: str) -> str:
    """A combo has no unified symbol, and keeps its name."""
    if is_swap(name):
        return f"{underlying_of(name)}/USD:USD"
    if not (match := _NAME.fullmatch(name)):
        return name
    underlying, day, month, year, rest = match.groups()
    return f"{underlying}/USD:USD-{year}{_MONTHS.index(month) + 1:02}{day:0>2}{rest.replace('d', '.')}"


def name_of(symbol: str) -> str:
    """As everywhere in ccxt, a market's ID can stand for its symbol. The contract need not be listed."""
    if isinstance(symbol, str) and (_NAME.fullmatch(symbol) or is_swap(symbol)):
        return symbol
    if isinstance(symbol, str) and (swap := _SWAP.fullmatch(symbol)):
        return f"{swap[1]}-PERP"
    if symbol is None:
        raise ccxt.ArgumentsRequired("novation needs a symbol for this call")
    if isinstance(symbol, str) and _COMBO.fullmatch(symbol.upper()):
        raise ccxt.BadSymbol(f"novation's ccxt class does not trade combos such as {symbol}: use novation.Place.spread")
    if not isinstance(symbol, str) or not (match := _SYMBOL.fullmatch(symbol)):
        raise ccxt.BadSymbol(
            f"novation has no market {symbol!r}: symbols look like BTC/USD:USD, BTC/USD:USD-260422 and "
            "BTC/USD:USD-260422-100000-C"
        )
    underlying, year, month, day, rest = match.groups()
    return f"{underlying}-{int(day)}{_MONTHS[int(month) - 1]}{year}{rest.replace('.', 'd')}"


def names_of(symbols: list[str] | None) -> frozenset[str] | None:
    """None, like an empty list, selects all markets."""
    return None if symbols is None else frozenset(map(name_of, listed(symbols, "symbols"))) or None


def order_instrument_of(symbol: str) -> str:
    """Like `name_of`, for an existing order. That can be in a combo, if another client of the account placed it."""
    return symbol if isinstance(symbol, str) and _COMBO.fullmatch(symbol) else name_of(symbol)


def is_swap(name: str) -> bool:
    return bool(_PERPETUAL.fullmatch(name))


def underlying_of(name: str) -> str:
    return name.partition("-")[0]


def future_of(underlying: str, expiry: datetime) -> str:
    """The name of an expiry's future, whether that was listed or not."""
    hour = "" if expiry.hour == _USUAL_HOUR else f"T{expiry.hour:02}"
    return f"{underlying}-{expiry.day}{_MONTHS[expiry.month - 1]}{expiry:%y}{hour}"


def expiry_in(name: str) -> datetime:
    return expiry_of(Names([underlying_of(name)]).id(name))
