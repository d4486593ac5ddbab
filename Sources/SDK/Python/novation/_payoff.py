"""The least and the most that a combo can be worth, which follows from its legs alone. It needs no mark.

For one expiry the payoff is linear in the settlement price between the strikes. So its extremes lie at zero, at a
strike, or at infinity. For example, "+1 put at 100,000, -1 put at 98,000" pays 2,000 up to 98,000 and nothing from
100,000 on. Different expiries settle at different prices, so their ranges add up. A calendar spread of calls or futures
thus has no bounds.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import NamedTuple, Self

from ._names import expiry_of, is_put, strike_of
from ._wire import DOLLARS, from_units


class _Leg(NamedTuple):
    ratio: int
    strike: int
    is_put: bool


class PayoffRange(NamedTuple):
    """In millionths of a dollar for one contract of the combo. None where there is no bound."""

    lowest: int | None
    highest: int | None

    @classmethod
    def of_legs(cls, ratios: Mapping[int, int]) -> Self:
        """`ratios` is by instrument ID."""
        expiries: dict[datetime, list[_Leg]] = defaultdict(list)
        for number, ratio in ratios.items():
            expiries[expiry_of(number)].append(_Leg(ratio, strike_of(number), is_put(number)))
        lowest: int | None = 0
        highest: int | None = 0
        for legs in expiries.values():
            payoffs = [_payoff(legs, settlement) for settlement in (0, *(leg.strike for leg in legs))]
            slope_above_strikes = sum(leg.ratio for leg in legs if not leg.is_put)
            lowest = None if lowest is None or slope_above_strikes < 0 else lowest + min(payoffs)
            highest = None if highest is None or slope_above_strikes > 0 else highest + max(payoffs)
        return cls(lowest, highest)

    def excludes(self, price: int, side: str) -> bool:
        """Whether the price is a certain loss for this side, or has a sign that the combo's value never has.

        The latter means that its sender takes the legs for their opposite. Any other low bid or high ask costs
        nothing, and makers quote such prices around a combo whose value is near a bound.
        """
        if self.highest is not None and price > self.highest:
            return side == "buy" or self.highest <= 0 < price
        if self.lowest is not None and price < self.lowest:
            return side == "sell" or price < 0 <= self.lowest
        return False

    def __str__(self) -> str:
        """Such as "from 0 to 2000"."""
        if self.lowest is None:
            return "any amount" if self.highest is None else f"at most {_text(self.highest)}"
        if self.highest is None:
            return f"at least {_text(self.lowest)}"
        if self.lowest == self.highest:
            return f"exactly {_text(self.lowest)}"
        return f"from {_text(self.lowest)} to {_text(self.highest)}"


def _payoff(legs: Sequence[_Leg], settlement: int) -> int:
    """A future pays as a call with the strike 0 does."""
    return sum(leg.ratio * max(0, leg.strike - settlement if leg.is_put else settlement - leg.strike) for leg in legs)


def _text(price: int) -> str:
    return f"{from_units(price, DOLLARS):f}".rstrip("0").rstrip(".")
