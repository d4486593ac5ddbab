"""Finds the stops and take-profits that the network accepts, but that cannot do their job. It reads nothing.

Such a trigger fails in silence, and just when it is needed. Its level may lack a digit, so that it never fires. Its
limit may be its level, so that it fires and trades nothing. Or it is an exit of a bracket whose level is reached
already, so that it closes the position as soon as that opens. The Swift client has a twin of this file.

Prices are millionths of a dollar.
"""

from collections.abc import Iterable

from ._actions import Place, Volatility
from ._marks import Listing, MarkedPrices, MarketMemory
from ._names import canonical
from ._price_rule import Objection, decimal_text
from ._triggers import Stop, Trigger
from ._wire import DOLLARS, to_units

# An order that cannot rest must get across the spread, so its limit lies at least this far beyond its level.
_LIMIT_ROOM_MIN_PPM: int = 1_000


def objection_to_exits(triggers: Iterable[tuple[Trigger, Place | None]], memory: MarketMemory) -> Objection | None:
    """Each comes with its bracket's entry. A contract without a mark passes, as the network then takes no trigger."""
    for trigger, entry in triggers:
        listing = memory.listing(canonical(trigger.order.instrument))
        if listing is None or listing.prices is None or listing.index is None:
            continue
        if objection := _ExitRule(trigger, listing, listing.prices, listing.index).objection(entry):
            return objection
    return None


class _ExitRule:
    def __init__(self, trigger: Trigger, listing: Listing, prices: MarkedPrices, index: int) -> None:
        self._trigger: Trigger = trigger
        self._listing: Listing = listing
        self._prices: MarkedPrices = prices
        self._level: int = to_units(trigger.level, DOLLARS, "level")
        self._is_stop: bool = isinstance(trigger, Stop)
        self._is_option: bool = canonical(trigger.order.instrument).endswith(("-C", "-P"))
        self._title: str = f"the {'stop' if self._is_stop else 'take-profit'} at {decimal_text(self._level)}"
        self._watched: int = prices.mark if trigger.source == "mark" else index
        # The mark minus the watched price. None for an option on the index, which says nothing about its price.
        self._basis: int | None = None if self._is_option and trigger.source == "index" else prices.mark - self._watched

    def objection(self, entry: Place | None) -> Objection | None:
        at_once = None if entry is None else self._fires_at_once(entry)
        return at_once or self._slipped_level(entry) or self._unfillable_limit()

    def _fires_at_once(self, entry: Place) -> Objection | None:
        advice = "check that the stop and the take-profit are not swapped"
        where = "below" if self._trigger._fires_on_fall() else "above"
        demand = f"{self._title} would close the position at once: it must lie {where}"
        if (price := self._watched_at_fill(entry)) is not None and self._is_reached(price):
            return Objection(f"{demand} {decimal_text(price)}, where the entry fills", advice)
        # An entry that rests fills only after the price has come towards its stop, and so away from its take-profit.
        if (self._is_stop or self._price_now(entry) is not None) and self._is_reached(self._watched):
            return Objection(f"{demand} the {self._trigger.source}, which is {decimal_text(self._watched)}", advice)
        return None

    def _slipped_level(self, entry: Place | None) -> Objection | None:
        # An option's premium often does grow or shrink fivefold, and traders wait for that to take their profit.
        if not self._is_stop and self._is_option and self._trigger.source == "mark":
            return None
        at_fill = None if entry is None else self._watched_at_fill(entry)
        start = self._watched if at_fill is None else at_fill
        side = "sell" if self._trigger._fires_on_fall() else "buy"
        if not self._prices._replace(mark=start).is_slip(self._level, side):
            return None
        remark = f"{self._title} is so far from {decimal_text(start)} that it would hardly ever fire"
        return Objection(remark, "check its digits")

    def _unfillable_limit(self) -> Objection | None:
        order = self._trigger.order
        can_rest = order.time_in_force not in ("ioc", "fok")
        # A take-profit that is not immediate waits for its price, which is what its owner wants.
        if self._trigger.keeps_trying or (can_rest and not self._is_stop) or self._basis is None:
            return None
        if order.post_only:
            return Objection(f"{self._title} is post-only, so it could hardly ever fill", "let it take liquidity")
        mark, limit = self._level + self._basis, _limit(order)
        room = limit - mark if order.side == "buy" else mark - limit
        if room > 0 and (can_rest or room * 10**6 >= mark * _LIMIT_ROOM_MIN_PPM):
            return None
        beyond = f"{'above' if order.side == 'buy' else 'below'} {decimal_text(mark)}"
        remark = f"{self._title} could hardly ever fill at its limit of {decimal_text(limit)}"
        return Objection(remark, f"let it trade at the market, give it a limit well {beyond}")

    def _is_reached(self, price: int) -> bool:
        return price <= self._level if self._trigger._fires_on_fall() else price >= self._level

    def _watched_at_fill(self, entry: Place) -> int | None:
        """What the trigger's source shows if the contract is worth the price at which the entry fills."""
        return None if self._basis is None else (self._price_now(entry) or _limit(entry)) - self._basis

    def _price_now(self, order: Place) -> int | None:
        """The best price of the other side, if the order reaches it."""
        if (best := self._listing.best_for(order.side)) is None:
            return None
        return best if (best <= _limit(order) if order.side == "buy" else best >= _limit(order)) else None


def _limit(order: Place) -> int:
    assert not isinstance(order.price, Volatility), "the encoder refuses a volatility in a triggered or linked order"
    return to_units(order.price, DOLLARS, "price")
