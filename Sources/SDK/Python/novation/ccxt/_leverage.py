"""The margin of a lone position in a swap, as ccxt's leverage tier (rules 22 and 23 of the rulebook).

Such a position's worst scenario is a move by the price range. The *delta charge* comes on top, and its rate grows with
the position. So the tier states the rates at its upper end, and a smaller position needs slightly less.

For example, the price range is 18 % and the delta charge 1 %, which grows to 1.5 % at a million USD. The initial margin
is then 19.5 %, a leverage of 5.12. The maintenance margin is 80 % of the range and half of the charge, or 15.15 %.
"""

from dataclasses import dataclass
from decimal import ROUND_DOWN, Decimal

NOTIONAL_MAX: int = 1_000_000
# What the charge's rate has grown by there. It grows in proportion, by a tenth at 20 million USD.
_CONCENTRATION_RATE: Decimal = Decimal(NOTIONAL_MAX) / 20_000_000 / 10


@dataclass(frozen=True)
class LeverageTier:
    """All are fractions."""

    price_range: Decimal
    delta_charge: Decimal
    # The part of the worst loss that the maintenance margin covers.
    maintenance_share: Decimal

    @property
    def initial_rate(self) -> Decimal:
        return self.price_range + self._charge

    @property
    def maintenance_rate(self) -> Decimal:
        return self.price_range * self.maintenance_share + self._charge / 2

    @property
    def leverage_max(self) -> Decimal:
        return (1 / self.initial_rate).quantize(Decimal("0.01"), ROUND_DOWN)

    @property
    def _charge(self) -> Decimal:
        return self.delta_charge + _CONCENTRATION_RATE
