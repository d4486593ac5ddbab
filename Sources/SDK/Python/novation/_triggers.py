"""Orders that wait for a price (TRIG-1), alone or linked."""

from abc import abstractmethod
from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass, replace
from typing import Literal, Self, TypeVar, get_args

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

# The first protocol version that has market stops, and what such a stop adds to the byte of its source (REDUCE-2).
MARKET_STOP_VERSION: int = 6
_MARKET_STOP_FLAG: int = 2

_Part = TypeVar("_Part", bound=Action)


@dataclass(frozen=True)
class Trigger(Action):
    """Places `order` when its mark, or its underlying's index, reaches `level`. Use `Stop` or `TakeProfit`.

    With `keeps_trying` it is a market stop, which follows the mark until its position is closed. The order's price then
    counts only if there is no position to close, or if the network's protocol version has no market stops.
    """

    order: Place
    level: Amount
    _: KW_ONLY
    source: Source = "mark"
    keeps_trying: bool = False

    @classmethod
    def market(
        cls,
        contract: Instrument,
        side: Side,
        quantity: Amount,
        level: Amount,
        *,
        source: Source = "mark",
        slippage: Amount | None = None,
        reduce_only: bool = False,
        client_id: int | None = None,
    ) -> Self:
        """A market stop, which keeps trying until its position is closed.

        `slippage` sets a limit instead, that far from the level. If the price jumps beyond it, nothing trades and the
        trigger is gone. Before protocol version 6 every trigger has such a limit, of 0.01 by default.
        """
        around = level
        if source == "index" and isinstance(contract, Instrument):
            if contract.kind != "future" or contract.mark_price is None or contract.index is None:
                raise InvalidInput("an index level gives a limit only for a future with a mark; give a limit order")
            basis = to_units(contract.mark_price, DOLLARS, "mark") - to_units(contract.index, DOLLARS, "index")
            around = from_units(to_units(level, DOLLARS, "level") + basis, DOLLARS)
        distance = "0.01" if slippage is None else slippage
        order = Place.market(
            contract, side, quantity, around, slippage=distance, reduce_only=reduce_only, client_id=client_id
        )
        return cls(order, level, source=source, keeps_trying=slippage is None)

    @abstractmethod
    def _fires_on_falling_mark(self) -> bool: ...

    def _encode(self, names: Names) -> bytes:
        return bytes([30]) + self._trigger(names)

    def _trigger(self, names: Names) -> bytes:
        source = choice(self.source, get_args(Source), "source")[0]
        watched = _order(self.order, names) + bytes([source + _MARKET_STOP_FLAG if self.keeps_trying else source])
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


def with_fixed_limits(action: Action) -> Action:
    """The action for a network without market stops: each of those becomes a trigger with its order's limit."""
    match action:
        case Trigger():
            return _with_fixed_limit(action)
        case OneCancelsOther():
            return replace(action, first=_with_fixed_limit(action.first), second=_with_fixed_limit(action.second))
        case OneTriggersOther(triggers=[*triggers]) if any(map(_keeps_trying, triggers)):
            return replace(action, triggers=[_with_fixed_limit(trigger) for trigger in triggers])
    return action


def _keeps_trying(part: object) -> bool:
    return isinstance(part, Trigger) and part.keeps_trying


def _with_fixed_limit(part: _Part) -> _Part:
    return replace(part, keeps_trying=False) if isinstance(part, Trigger) and part.keeps_trying else part


def _order(order: Place, names: Names) -> bytes:
    if not isinstance(order, Place):
        raise InvalidInput(f"order must be a Place, not {type(order).__name__}")
    return order._order(names)


def _triggers(triggers: Sequence[Trigger], names: Names) -> bytes:
    if not 1 <= len(triggers) <= 2 or not all(isinstance(trigger, Trigger) for trigger in triggers):
        raise InvalidInput("linked orders take one or two triggers, each a Stop or a TakeProfit")
    return counted([trigger._trigger(names) for trigger in triggers])
