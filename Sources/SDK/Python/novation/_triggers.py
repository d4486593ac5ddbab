"""Orders that wait for a price (TRIG-1), alone or linked."""

from abc import abstractmethod
from collections.abc import Callable, Sequence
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

    With `keeps_trying` it has no limit: a stop follows the mark until its position is closed, and a take-profit trades
    near its level. The order's price then counts only if there is no position to close, or if the network's protocol
    version has no market stops. An option's take-profit on the index always keeps to that price.

    Unless the order states `reduce_only`, it is reduce-only if the account has a position for it to close, or an order
    that would open one. Otherwise it is an entry.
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
        reduce_only: bool | None = None,
        client_id: int | None = None,
    ) -> Self:
        """A trigger without a limit of its own.

        `slippage` sets a limit, that far from the level. If the price jumps beyond it, an exit waits for it to return.
        An entry is then gone, as is every trigger before protocol version 7. Before version 6 every trigger has such a
        limit, of 0.01 by default.
        """
        around = level
        if source == "index" and isinstance(contract, Instrument):
            if contract.is_option or contract.mark_price is None or contract.index is None:
                raise InvalidInput("an index level gives a limit only for a future with a mark; give a limit order")
            basis = to_units(contract.mark_price, DOLLARS, "mark") - to_units(contract.index, DOLLARS, "index")
            around = from_units(to_units(level, DOLLARS, "level") + basis, DOLLARS)
        distance = "0.01" if slippage is None else slippage
        order = Place.market(
            contract, side, quantity, around, slippage=distance, reduce_only=reduce_only, client_id=client_id
        )
        return cls(order, level, source=source, keeps_trying=slippage is None)

    @abstractmethod
    def _fires_on_falling_mark(self) -> bool:
        raise InvalidInput("give a kind of trigger: Stop or TakeProfit")

    def _fires_on_fall(self) -> bool:
        """Of the price that it watches."""
        is_inverse = self.source == "index" and canonical(self.order.instrument).endswith("-P")
        return self._fires_on_falling_mark() != is_inverse

    def _encode(self, names: Names) -> bytes:
        return bytes([30]) + self._trigger(names)

    def _trigger(self, names: Names) -> bytes:
        source = choice(self.source, get_args(Source), "source")[0]
        watched = _order(self.order, names) + bytes([source + _MARKET_STOP_FLAG if self.keeps_trying else source])
        return watched + bytes([self._fires_on_fall()]) + money(self.level, "level")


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
    """TRIG-7: an order, and one or two triggers of its size on the other side, which close what it has filled.

    They are reduce-only. Only a network before protocol version 7 heeds `reduce_only=False` in their orders.
    """

    order: Place
    triggers: Sequence[Trigger]

    def _encode(self, names: Names) -> bytes:
        exits = [_changed(trigger, as_exit) for trigger in self.triggers]
        return bytes([31, 1, 1]) + _order(self.order, names) + _triggers(exits, names)


def as_exit(trigger: Trigger) -> Trigger:
    """The trigger with a reduce-only order, unless that order says otherwise."""
    if not isinstance(trigger.order, Place) or trigger.order.reduce_only is not None:
        return trigger
    return replace(trigger, order=replace(trigger.order, reduce_only=True))


def with_fixed_limits(action: Action) -> Action:
    """The action for a network without market stops: each of those becomes a trigger with its order's limit."""
    return with_changed_triggers(action, lambda trigger: replace(trigger, keeps_trying=False))


def with_changed_triggers(action: Action, change: Callable[[Trigger], Trigger]) -> Action:
    """It is equal to `action` if no trigger changes. A malformed part is left for the encoder to refuse."""
    match action:
        case OneCancelsOther():
            return replace(action, first=_changed(action.first, change), second=_changed(action.second, change))
        case OneTriggersOther(triggers=[*triggers]):
            changed = [_changed(trigger, change) for trigger in triggers]
            return action if changed == triggers else replace(action, triggers=changed)
    return _changed(action, change)


def _changed(part: _Part, change: Callable[[Trigger], Trigger]) -> _Part | Trigger:
    return change(part) if isinstance(part, Trigger) else part


def _order(order: Place, names: Names) -> bytes:
    if not isinstance(order, Place):
        raise InvalidInput(f"order must be a Place, not {type(order).__name__}")
    return order._order(names)


def _triggers(triggers: Sequence[Trigger], names: Names) -> bytes:
    if not 1 <= len(triggers) <= 2 or not all(isinstance(trigger, Trigger) for trigger in triggers):
        raise InvalidInput("linked orders take one or two triggers, each a Stop or a TakeProfit")
    return counted([trigger._trigger(names) for trigger in triggers])
