"""Rounding to a tick or a lot. Only a program's own call rounds: nothing that is signed is rounded silently."""

import math
from decimal import Decimal, InvalidOperation
from fractions import Fraction
from typing import Literal

from ._errors import InvalidInput
from ._wire import CONTRACTS, DOLLARS, Amount, from_units, to_units


class Tradable:
    """An instrument or a combo, whose prices and quantities move in steps."""

    tick: Decimal
    lot: Decimal

    def round_price(self, price: Amount | float, side: Literal["buy", "sell"]) -> Decimal:
        """The nearest multiple of the tick that is no worse for this side: down for a buy, and up for a sell."""
        return round_price(price, self.tick, side)

    def round_quantity(self, quantity: Amount | float) -> Decimal:
        """The nearest multiple of the lot that is no larger. It is 0 for less than one lot."""
        return round_quantity(quantity, self.lot)


def round_price(price: Amount | float, tick: Decimal, side: str) -> Decimal:
    if side not in ("buy", "sell"):
        raise InvalidInput(f"side must be one of buy, sell, not {side!r}")
    step = to_units(tick, DOLLARS, "tick")
    ticks = _exact(price, "price") * 10**DOLLARS / step
    return from_units((math.floor(ticks) if side == "buy" else math.ceil(ticks)) * step, DOLLARS)


def round_quantity(quantity: Amount | float, lot: Decimal) -> Decimal:
    step = to_units(lot, CONTRACTS, "lot")
    return from_units(math.trunc(_exact(quantity, "quantity") * 10**CONTRACTS / step) * step, CONTRACTS)


def _exact(amount: Amount | float, name: str) -> Fraction:
    """A float counts as the decimal that it prints as, so 0.3 is not rounded down to 0.29."""
    try:
        value = Decimal(str(amount))
    except InvalidOperation:
        value = Decimal("NaN")
    # The ratio of 1e999999999 would fill the memory.
    if not value.is_finite() or abs(value.adjusted()) > 400:
        raise InvalidInput(f"{name} {amount!r} is not a number that can be rounded")
    return Fraction(value)
