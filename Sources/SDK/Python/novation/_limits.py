"""The prices in an action, each with what decides how much a typing error in it can cost."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Literal, NamedTuple

from ._account_actions import AcceptPositions, TransferPositions
from ._actions import Action, Amend, MassQuote, Place, Volatility
from ._address import account_bytes
from ._key import Key
from ._names import canonical
from ._rfq import FirmQuote, Negotiate
from ._triggers import OneCancelsOther, OneTriggersOther, Trigger
from ._wire import CONTRACTS, DOLLARS, Amount, to_units

# immediate: it trades at once, and the rest is cancelled.
# resting: it may wait in the book for anybody to take it.
# triggered: it becomes an order later.
# binding: it binds its signer at exactly this price, as a firm quote does.
# beside_positions: the signer pays the price on top of the marks of positions. The ratios are the lots it gets.
Use = Literal["immediate", "resting", "triggered", "binding", "beside_positions"]


class Limit(NamedTuple):
    """`legs` has one name with the ratio 1, except in a firm quote or a transfer. That name can be a combo's."""

    legs: Mapping[str, int]
    side: str
    price: int
    use: Use
    is_reduce_only: bool = False
    # About the contract's mark when it is triggered, if that is known.
    level: int | None = None
    # For an amendment, the price that its order has so far.
    former_price: int | None = None
    # For a volatility order, the volatility in millionths that gives the price.
    volatility: int | None = None
    # For an option's trigger on the index, its level.
    index_level: int | None = None

    @property
    def instrument(self) -> str | None:
        return next(iter(self.legs)) if len(self.legs) == 1 else None

    @property
    def is_urgent(self) -> bool:
        """A trigger, and an exit that trades at once, are needed just when the book is far from the mark."""
        return self.use == "triggered" or (self.use == "immediate" and self.is_reduce_only)


def volatility_orders_in(actions: Iterable[Action]) -> list[tuple[Place, Volatility]]:
    return [(each, each.price) for each in actions if isinstance(each, Place) and isinstance(each.price, Volatility)]


def triggers_in(actions: Iterable[Action]) -> Iterator[tuple[Trigger, Place | None]]:
    """Each with the order whose fills it closes, if they form a bracket."""
    for action in actions:
        match action:
            case Trigger():
                yield action, None
            case OneCancelsOther():
                yield from triggers_in((action.first, action.second))
            case OneTriggersOther():
                yield from ((trigger, action.order) for trigger in action.triggers)


def priced_amendments_in(actions: Iterable[Action]) -> list[Amend]:
    """An amendment of only a size has nothing to check."""
    return [each for each in actions if isinstance(each, Amend) and (each.price, each.level) != (None, None)]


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
            yield limit_of_order(action, _price(price))
        case Trigger():
            is_option = canonical(action.order.instrument).endswith(("-C", "-P"))
            level = _price(action.level)
            for limit in limits_in(action.order):
                if action.source == "index" and is_option:
                    yield limit._replace(use="triggered", index_level=level)
                else:
                    yield limit._replace(use="triggered", level=level)
        case OneCancelsOther():
            yield from _linked_limits((action.first, action.second))
        case OneTriggersOther():
            yield from _linked_limits((action.order, *action.triggers))
        case MassQuote():
            for quote in action.quotes:
                legs = {canonical(quote.instrument): 1}
                for side, terms in (("buy", quote.bid), ("sell", quote.ask)):
                    if terms is not None and to_units(terms[1], CONTRACTS, "quantity") > 0:
                        yield Limit(legs, side, _price(terms[0]), "resting")
        case Negotiate():
            for firm, _ in action._uses():
                yield Limit(firm.legs, "buy" if firm.side == "sell" else "sell", _price(firm.price), "binding")


def cash_limits_in(action: Action, signer: Key) -> Iterator[Limit]:
    """Cash that the signer receives, or that stays with the same owner, is no loss."""
    if not isinstance(action, TransferPositions | AcceptPositions):
        return
    other, sign = (action.to, -1) if isinstance(action, TransferPositions) else (action.sender, 1)
    paid = -sign * _price(action.cash)
    if paid <= 0 or not action.positions:
        return
    if account_bytes(other, "account").hex() not in (signer.public, *map(signer.sub_account, range(1, 33))):
        legs = {
            canonical(name): sign * to_units(size, CONTRACTS, "quantity") for name, size in action.positions.items()
        }
        yield Limit(legs, "buy", paid, "beside_positions")


def _linked_limits(parts: Iterable[Action]) -> Iterator[Limit]:
    """A stop and a take-profit can share one limit, which then lies beyond the stop."""
    limits = [limit for part in parts for limit in limits_in(part)]
    for limit in limits:
        sharing = [each for each in limits if each.price == limit.price and each.legs == limit.legs]
        furthest = max if limit.side == "buy" else min
        levels = [each.level for each in sharing if each.level is not None]
        index_levels = [each.index_level for each in sharing if each.index_level is not None]
        if limit.level is not None:
            yield limit._replace(level=furthest(levels))
        elif limit.index_level is not None:
            yield limit._replace(index_level=furthest(index_levels))
        else:
            yield limit


def limit_of_order(order: Place, price: int) -> Limit:
    use: Use = "immediate" if order.time_in_force in ("ioc", "fok") else "resting"
    return Limit({canonical(order.instrument): 1}, order.side, price, use, bool(order.reduce_only))


def limit_of_maker(quote: FirmQuote) -> Limit:
    return Limit(quote.legs, quote.side, _price(quote.price), "binding")


def limit_of_spread(action: Action) -> Limit | None:
    """That of a `Place.spread`, for its legs as they were entered."""
    if not isinstance(action, Place) or action._legs is None or isinstance(action.price, Volatility):
        return None
    legs = {canonical(name): ratio for name, ratio in action._legs.items()}
    return Limit(legs, action.side, _price(action.price), "binding")


def _price(amount: Amount) -> int:
    return to_units(amount, DOLLARS, "price")
