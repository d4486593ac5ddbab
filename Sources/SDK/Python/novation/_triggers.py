"""Orders that wait for a price (TRIG-1), alone or linked."""

from abc import abstractmethod
from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass
from typing import Literal, Self, get_args

from ._actions import Action, Place, Side
from ._errors import InvalidInput
from ._instrument import Instrument
from ._names import Names, canonical
from ._wire import (
    DOLLARS,
    Amount,
    choice,
    counted,
    from_units,
    money,
    to_units,
)

# In the order of their numbers.
Source = Literal["mark", "index"]


@dataclass(frozen=True)
class Trigger(Action):
    """Places `order` when its mark, or its underlying's index, reaches `level`. Use `Stop` or `TakeProfit`."""

    order: Place
    level: Amount
    _: KW_ONLY
    source: Source = "mark"

    @classmethod
    def market(
        cls,
        contract: Instrument,
        side: Side,
        quantity: Amount,
        level: Amount,
        *,
        source: Source = "mark",
        slippage: Amount = "0.01",
        reduce_only: bool = False,
        client_id: int | None = None,
    ) -> Self:
        """Triggers `Place.market` around the level. If the price jumps beyond the slippage, nothing trades."""
        around = level
        if source == "index" and isinstance(contract, Instrument):
            if contract.kind != "future" or contract.mark_price is None or contract.index is None:
                raise InvalidInput("an index level gives a limit only for a future with a mark; give a limit order")
            basis = to_units(contract.mark_price, DOLLARS, "mark") - to_units(contract.index, DOLLARS, "index")
            around = from_units(to_units(level, DOLLARS, "level") + basis, DOLLARS)
        order = Place.market(
            contract, side, quantity, around, slippage=slippage, reduce_only=reduce_only, client_id=client_id
        )
        return cls(order, level, source=source)

    @abstractmethod
    def _fires_on_falling_mark(self) -> bool: ...

    def _encode(self, names: Names) -> bytes:
        return bytes([30]) + self._trigger(names)

    def _trigger(self, names: Names) -> bytes:
        watched = _order(self.order, names) + choice(self.source, get_args(Source), "source")
        is_inverse = self.source == "index" and canonical(self.order.instrument).endswith("-P")
        return watched + bytes([self._fires_on_falling_mark() != is_inverse]) + money(self.level, "level")


class Stop(Trigger):
    """Sells when the contract falls to the level, or buys when it rises to it. A put falls as the index rises."""

    def _fires_on_falling_mark(self) -> bool:
        return self.order.side == "sell"


class TakeProfit(Trigger):
    """Sells when the contract rises to the level, or buys when it falls to it."""

    def _fires_on_falling_mark(self) -> bool:
        return self.order.side == "buy"


@dataclass(frozen=True)
class OneCancelsOther(Action):
    """TRIG-6: two triggers, or a resting order and a trigger on its side, of one instrument and size."""

    first: Place | Trigger
    second: Trigger

    def _encode(self, names: Names) -> bytes:
        if isinstance(self.first, Place):
            return bytes([31, 0, 1]) + _order(self.first, names) + _triggers([self.second], names)
        return bytes([31, 0, 0]) + _triggers([self.first, self.second], names)


@dataclass(frozen=True)
class OneTriggersOther(Action):
    """TRIG-7: an order, and one or two triggers of its size on the other side, which close what it has filled."""

    order: Place
    triggers: Sequence[Trigger]

    def _encode(self, names: Names) -> bytes:
        return bytes([31, 1, 1]) + _order(self.order, names) + _triggers(self.triggers, names)


def _order(order: Place, names: Names) -> bytes:
    if not isinstance(order, Place):
        raise InvalidInput(f"order must be a Place, not {type(order).__name__}")
    return order._order(names)


def _triggers(triggers: Sequence[Trigger], names: Names) -> bytes:
    if not 1 <= len(triggers) <= 2 or not all(isinstance(trigger, Trigger) for trigger in triggers):
        raise InvalidInput("linked orders take one or two triggers, each a Stop or a TakeProfit")
    return counted([trigger._trigger(names) for trigger in triggers])
