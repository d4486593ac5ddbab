"""Legs as a trader says them, and their translation into the one form that the network lists."""

import math
import struct
from collections.abc import Mapping
from decimal import Decimal
from typing import Literal

from ._errors import InvalidInput, malformed_as
from ._names import Names, is_contract
from ._wire import CONTRACTS, DOLLARS, Amount, choice, counted, from_units, to_units

_LEGS_MAX: int = 8
_RATIO_MAX: int = 10
# The network's prices are multiples of a thousandth of a dollar.
_PRICE_STEP: int = 10 ** (DOLLARS - CONTRACTS)


class Spread:
    """The legs of an order or a firm quote, in any order, with any sign and any common factor.

    The network knows each strategy in one form: its legs are sorted, the first is bought, and the ratios have no
    common divisor (SPREAD-1). The entered legs are a multiple of that form, and side, quantity and price must be
    turned with them.

    For example, a trader buys 5 of "+2 June, -2 April" at 1,000. That is -2 times the listed "+1 April, -1 June", so
    she sells 10 of the listed form at -500. Either way she gets 10 June, gives 10 April, and pays 5,000.
    """

    def __init__(self, legs: Mapping[str, int], names: Names, *, fewest: int = 2) -> None:
        """Raises `InvalidInput` unless the legs are a multiple of a valid combo, or with `fewest=1` of a contract."""
        with malformed_as(InvalidInput, "legs"):
            entered = sorted((names.resolve(name), to_units(ratio, 0, "ratio")) for name, ratio in legs.items())
        if fault := _fault(entered, names, fewest):
            raise InvalidInput(f"invalid legs: {fault}")
        divisor = math.gcd(*(ratio for _, ratio in entered))
        self._factor: int = divisor if entered[0][1] > 0 else -divisor
        self.listed_ratios: dict[int, int] = {number: ratio // self._factor for number, ratio in entered}
        self.listed_legs: dict[str, int] = {names.name(number): ratio for number, ratio in self.listed_ratios.items()}

    def listed_side(self, side: str) -> Literal["buy", "sell"]:
        choice(side, ("buy", "sell"), "side")
        return "buy" if (side == "buy") == (self._factor > 0) else "sell"

    def listed_quantity(self, quantity: Amount) -> Decimal:
        return from_units(to_units(quantity, CONTRACTS, "quantity") * abs(self._factor), CONTRACTS)

    def listed_price(self, price: Amount) -> Decimal:
        """It is never rounded."""
        units, divisor = to_units(price, DOLLARS, "price"), abs(self._factor)
        if divisor > 1 and units % (divisor * _PRICE_STEP):
            raise InvalidInput(
                f"nothing was signed: the price {price} cannot be divided by {divisor}, the ratios' common factor; "
                "change the price, or divide the ratios"
            )
        return from_units(units // self._factor, DOLLARS)

    def require_as_listed(self) -> None:
        """A combo's name cannot remember that its legs were turned, so its buyer would get something else."""
        if self._factor != 1:
            effect = "sell" if self._factor < 0 else f"buy only 1/{self._factor} of"
            raise InvalidInput(
                f"nothing was signed: the network lists these legs as {self.listed_legs}, so buying the combo would "
                f"{effect} what you entered; Place.spread(legs, side, quantity, price) trades them as you entered them"
            )

    def encode(self) -> bytes:
        return counted([struct.pack("<Qq", *leg) for leg in self.listed_ratios.items()])


def _fault(legs: list[tuple[int, int]], names: Names, fewest: int) -> str | None:
    instruments = [names.name(number) for number, _ in legs]
    sizes = [abs(ratio) for _, ratio in legs]
    if not fewest <= len(legs) <= _LEGS_MAX:
        return f"there must be {fewest} to {_LEGS_MAX} legs, not {len(legs)}"
    if len(set(instruments)) < len(legs):
        return "each instrument must appear once"
    if not all(is_contract(number) for number, _ in legs):
        return "a combo cannot be a leg: name its contracts"
    if len({name.partition("-")[0] for name in instruments}) > 1:
        return "all legs must have the same underlying"
    if min(sizes) == 0 or max(sizes) > _RATIO_MAX * math.gcd(*sizes):
        return f"ratios must be from 1 to {_RATIO_MAX}, positive or negative"
    return None
