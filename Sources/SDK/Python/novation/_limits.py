"""The prices in an action, each with what decides how much a typing error in it can cost."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Literal, NamedTuple

from ._actions import Action, MassQuote, Place, Volatility
from ._names import canonical
from ._rfq import FirmQuote, Negotiate
from ._triggers import OneCancelsOther, OneTriggersOther, Trigger
from ._wire import CONTRACTS, DOLLARS, Amount, to_units

# immediate: it trades at the prices of others, or not at all.
# market: likewise, and the price is the one that `Place.market` was given.
# blind: a market order around the best price, which its sender has not seen.
# resting: it first takes up to `taking` from the book, and then waits there for anybody to take it.
# auction: it trades at an auction's price, so an extreme limit is a market order.
# firm: a firm quote, which binds its maker at exactly this price.
Use = Literal["immediate", "market", "blind", "resting", "auction", "firm"]


class Limit(NamedTuple):
    """`legs` has one name with the ratio 1, except in a firm quote. That name can be a combo's."""

    legs: Mapping[str, int]
    side: str
    price: int
    use: Use
    taking: int = 0
    is_reduce_only: bool = False
    is_triggered: bool = False
    # The mark at which it is triggered, if that is known.
    level: int | None = None

    @property
    def instrument(self) -> str | None:
        return next(iter(self.legs)) if len(self.legs) == 1 else None


def use_of(order: Place) -> Use:
    if order.time_in_force in ("ioc", "fok"):
        return "immediate"
    return "auction" if order.time_in_force == "auctionOnly" else "resting"


def orders_in(actions: Iterable[Action]) -> Iterator[Place]:
    for action in actions:
        match action:
            case Place():
                yield action
            case Trigger():
                yield action.order
            case OneCancelsOther():
                yield from orders_in((action.first, action.second))
            case OneTriggersOther():
                yield from orders_in((action.order, *action.triggers))


def limits_in(action: Action) -> Iterator[Limit]:
    """For an action that has been encoded. An amendment has none, because it does not name its instrument or side."""
    match action:
        case Place(price=price) if not isinstance(price, Volatility):
            taking = 0 if action.post_only else to_units(action.quantity, CONTRACTS, "quantity")
            legs = {canonical(action.instrument): 1}
            limit = Limit(legs, action.side, _price(price), use_of(action), taking, action.reduce_only)
            if action._around is not None and limit.use == "immediate":
                yield limit._replace(price=_price(action._around), use="blind" if action._is_blind else "market")
            yield limit
        case Trigger():
            level = _price(action.level) if action.source == "mark" else None
            for limit in limits_in(action.order):
                if limit.use not in ("market", "blind"):
                    yield limit._replace(is_triggered=True, level=level)
        case OneCancelsOther():
            yield from limits_in(action.first)
            yield from limits_in(action.second)
        case OneTriggersOther():
            for part in (action.order, *action.triggers):
                yield from limits_in(part)
        case MassQuote():
            for quote in action.quotes:
                legs = {canonical(quote.instrument): 1}
                for side, terms in (("buy", quote.bid), ("sell", quote.ask)):
                    if terms is not None and to_units(terms[1], CONTRACTS, "quantity") > 0:
                        yield Limit(legs, side, _price(terms[0]), "resting")
        case Negotiate():
            for use in action.quotes:
                firm = use if isinstance(use, FirmQuote) else use[0]
                yield Limit(firm.legs, "buy" if firm.side == "sell" else "sell", _price(firm.price), "immediate")


def limit_of_maker(quote: FirmQuote) -> Limit:
    return Limit(quote.legs, quote.side, _price(quote.price), "firm")


def _price(amount: Amount) -> int:
    return to_units(amount, DOLLARS, "price")
