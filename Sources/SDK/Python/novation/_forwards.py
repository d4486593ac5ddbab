"""The oracle's forwards, which turn the volatility of an order into the price that the network will give it."""

import math
from collections.abc import Mapping
from datetime import datetime, timedelta

from ._names import expiry_of, is_contract, is_put, strike_of

_YEAR: timedelta = timedelta(days=365)


class Forwards:
    """`forwards` are by underlying and expiry. All prices and volatilities are in millionths."""

    def __init__(self, forwards: Mapping[tuple[str, datetime], int], market_time: datetime) -> None:
        self._forwards: Mapping[tuple[str, datetime], int] = forwards
        self._market_time: datetime = market_time

    def price(self, underlying: str, option: int, volatility: int) -> int | None:
        """By Black-76. None unless the ID is an option's whose expiry has a forward. The network rejects any other."""
        expiry, strike = expiry_of(option), strike_of(option)
        forward = self._forwards.get((underlying, expiry), 0)
        if forward <= 0 or strike == 0 or not is_contract(option):
            return None
        sign = -1 if is_put(option) else 1
        deviation = volatility / 10**6 * math.sqrt(max(0.0, (expiry - self._market_time) / _YEAR))
        if deviation <= 0:
            return max(0, sign * (forward - strike))
        upper = math.log(forward / strike) / deviation + deviation / 2
        return round(sign * (forward * _normal(sign * upper) - strike * _normal(sign * (upper - deviation))))


def _normal(bound: float) -> float:
    return math.erfc(-bound / math.sqrt(2)) / 2
