"""Checks the values that a program passes to a unified method. `_parameters` says which of its `params` count."""

import re
from collections.abc import Iterable, Mapping
from decimal import Decimal, InvalidOperation
from typing import Any

from ._library import ccxt

# Far above any price or quantity that the network takes, and within what ccxt can round.
_AMOUNT_MAX: int = 10**12
# The last millisecond of the year 2200.
TIMESTAMP_MAX: int = 7_289_654_399_999


def plain(value: object) -> object:
    """A scalar of numpy as Python's own. Programs that work with data frames pass those without knowing it."""
    scalar: Any = value
    return scalar.item() if type(value).__module__ == "numpy" and getattr(value, "ndim", None) == 0 else value


def listed(values: object, name: str) -> list[Any]:
    """A list, or anything else that holds several values, such as a column of a data frame."""
    if isinstance(values, str | bytes) or not isinstance(values, Iterable):
        raise ccxt.BadRequest(f"novation {name} must be a list")
    return list(values)


def flag(params: Mapping[str, Any], name: str) -> bool | None:
    """Only a bool will do, because the text "false" would count as true."""
    value = plain(params.get(name))
    if value is None or isinstance(value, bool):
        return value
    raise ccxt.BadRequest(f"novation {name} must be True or False, not {value!r}")


def one_of(value: object, name: str, *choices: str) -> str:
    """The choice that `value` spells, in any case."""
    for choice in choices:
        if isinstance(value, str) and value.lower() == choice.lower():
            return choice
    raise ccxt.InvalidOrder(f"novation {name} must be {' or '.join(choices)}, not {value!r}")


def positive(value: object, name: str) -> Decimal:
    """A float counts as the shortest decimal that gives it, so 0.1 is exactly a tenth."""
    if value is None:
        raise ccxt.ArgumentsRequired(f"novation needs the {name} for this call")
    try:
        number = Decimal(str(value))
    except InvalidOperation:
        number = Decimal("NaN")
    if not number.is_finite() or not Decimal(1) / _AMOUNT_MAX <= number < _AMOUNT_MAX:
        raise ccxt.InvalidOrder(f"novation {name} must be a positive number below {_AMOUNT_MAX:,}, not {value!r}")
    return number


def in_millionths(price: object, name: str) -> Decimal:
    """A trigger's level or a reference price need not be on a tick."""
    return round(positive(price, name), 6)


def rounded_amount(exchange: Any, symbol: str, amount: object) -> Decimal:
    """Cut to whole lots, as by every ccxt exchange."""
    return Decimal(exchange.amount_to_precision(symbol, f"{positive(amount, 'amount'):f}"))


def rounded_price(exchange: Any, symbol: str, price: object) -> Decimal:
    """On the nearest tick, as by every ccxt exchange."""
    return Decimal(exchange.price_to_precision(symbol, f"{positive(price, 'price'):f}"))


def is_identifier(text: str) -> bool:
    """Whether it is a 64-bit number. With leading zeros it would not come back as it was given."""
    return bool(re.fullmatch("0|[1-9][0-9]{0,19}", text)) and int(text) < 2**64


def identifier(value: object, name: str) -> int:
    if not is_identifier(str(value)):
        raise ccxt.InvalidOrder(
            f"novation {name} must be a whole number from 0 to {2**64 - 1} without leading zeros, not {value!r}"
        )
    return int(str(value))


def order_reference(order: object, client_id: int | None) -> tuple[int | None, int | None]:
    """The order's ID and its client ID, of which one is None. As on other venues, a client ID takes precedence."""
    if client_id is not None:
        return None, client_id
    if order is None or order == "":
        raise ccxt.ArgumentsRequired("novation needs an order's id, or its clientOrderId in params")
    return identifier(order, "id"), None


def timestamp(value: object, name: str) -> int | None:
    if value is None:
        return None
    value = plain(value)
    if isinstance(value, bool) or not isinstance(value, int | float) or not 0 <= value <= TIMESTAMP_MAX:
        raise ccxt.BadRequest(f"novation {name} must be in milliseconds since 1970, not {value!r}")
    return int(value)


def count(value: object, default: int, name: str = "limit") -> int:
    """A float will do if it is whole, as the result of dividing a period by a timeframe is."""
    if value is None:
        return default
    value = plain(value)
    if isinstance(value, bool) or not isinstance(value, int | float) or value < 1 or value % 1 != 0:
        raise ccxt.BadRequest(f"novation {name} must be a positive whole number, not {value!r}")
    return int(value)
