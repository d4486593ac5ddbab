"""Checks what a program passes to a unified method. Nothing is ignored: a mistyped `postOnly` must not trade."""

import re
from collections.abc import Mapping
from decimal import Decimal, InvalidOperation
from typing import Any

from ._library import Params, ccxt

# Far above any price or quantity that the network takes, and within what ccxt can round.
_AMOUNT_MAX: int = 10**12
# The last millisecond of the year 2200.
TIMESTAMP_MAX: int = 7_289_654_399_999


def known(params: Params, *names: str) -> dict[str, Any]:
    """A copy of the parameters that are not None. Raises `BadRequest` for any but `names`."""
    if params is not None and not isinstance(params, Mapping):
        raise ccxt.BadRequest(f"novation params must be a dict, not {type(params).__name__}")
    given = {name: value for name, value in (params or {}).items() if value is not None}
    for name in given:
        if name not in names:
            raise ccxt.BadRequest(
                f"novation this call has no parameter {name!r}; it takes {', '.join(names) or 'none'}"
            )
    return given


def flag(params: Mapping[str, Any], name: str) -> bool | None:
    """Only a bool will do, because the text "false" would count as true."""
    value = params.get(name)
    if value is not None and not isinstance(value, bool):
        raise ccxt.BadRequest(f"novation {name} must be True or False, not {value!r}")
    return value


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


def identifier(value: object, name: str) -> int:
    """An order's ID or client ID. With leading zeros it would not come back as it was given."""
    if not re.fullmatch("0|[1-9][0-9]{0,19}", str(value)) or int(str(value)) >= 2**64:
        raise ccxt.InvalidOrder(
            f"novation {name} must be a whole number from 0 to {2**64 - 1} without leading zeros, not {value!r}"
        )
    return int(str(value))


def order_reference(order: object, params: Mapping[str, Any]) -> tuple[int | None, int | None]:
    """The order's ID and its client ID, of which one is None. As on other venues, a client ID takes precedence."""
    if "clientOrderId" in params:
        return None, identifier(params["clientOrderId"], "clientOrderId")
    if order is None or order == "":
        raise ccxt.ArgumentsRequired("novation needs an order's id, or its clientOrderId in params")
    return identifier(order, "id"), None


def timestamp(value: object, name: str) -> int | None:
    if value is None:
        return None
    if isinstance(value, bool) or not isinstance(value, int | float) or not 0 <= value <= TIMESTAMP_MAX:
        raise ccxt.BadRequest(f"novation {name} must be in milliseconds since 1970, not {value!r}")
    return int(value)


def count(limit: object, default: int) -> int:
    if limit is None:
        return default
    if isinstance(limit, bool) or not isinstance(limit, int) or limit < 1:
        raise ccxt.BadRequest(f"novation limit must be a positive int, not {limit!r}")
    return limit
