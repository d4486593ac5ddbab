"""Decides which prices are refused, from what a client remembers of the market. It reads nothing.

A price that is far from the mark is refused, whatever the book shows. The book may change before the order arrives, and
what looks like depth may be the sender's own order. Times are monotonic ones.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from ._actions import Action, Amend, MassQuote, Place, Volatility
from ._key import Key
from ._limits import (
    Limit,
    cash_limits_in,
    limit_of_order,
    limits_in,
    orders_in,
    priced_amendments_in,
    triggers_in,
    volatility_orders_in,
)
from ._marks import Listing, MarkedPrices, MarketMemory, is_combo
from ._names import Names, canonical
from ._payoff import PayoffRange
from ._triggers import Trigger
from ._wire import CONTRACTS, DOLLARS, from_units, to_units

_DOLLAR: int = 10**DOLLARS


class Objection(NamedTuple):
    remark: str
    advice: str = "check the side and the price, which is in USD per contract"


class PriceRule:
    def __init__(self, memory: MarketMemory, names: Names, account: str, signer: Key) -> None:
        self._memory: MarketMemory = memory
        self._names: Names = names
        self._account: str = account
        self._signer: Key = signer

    def limits(self, actions: Sequence[Action]) -> list[Limit]:
        """Those of the actions, with the amendments whose orders are known, and the volatility orders."""
        limits = [limit for action in actions for limit in limits_in(action)]
        limits += [limit for action in actions for limit in cash_limits_in(action, self._signer)]
        limits += [limit for trigger, _ in self.amended_triggers(actions) for limit in limits_in(trigger)]
        amended = (self._limit_of_amendment(*each) for each in _amendments_in(actions))
        in_volatility = (self._limit_in_volatility(*each) for each in volatility_orders_in(actions))
        return limits + [limit for limit in (*amended, *in_volatility) if limit]

    def amended_triggers(self, actions: Sequence[Action]) -> Iterator[tuple[Trigger, Place | None]]:
        """The known triggers as the amendments would leave them, each with its bracket's entry."""
        for amendment, placed in _amendments_in(actions):
            if isinstance(placed, Trigger):
                yield _amended(placed, amendment), next(entry for each, entry in triggers_in(actions) if each is placed)
            elif placed is None and (known := self._memory.order(self._account, amendment)) and known.trigger:
                yield _amended(known.trigger, amendment), known.entry

    def only_reduces(self, actions: Sequence[Action]) -> bool:
        if volatility_orders_in(actions) or self._amends_unknown_order(actions):
            return False
        return all(limit.is_reduce_only for limit in self.limits(actions))

    def has_marks(self, actions: Sequence[Action], oldest: float) -> bool:
        """Whether everything that the actions are compared with has been read since then."""
        if self._amends_unknown_order(actions) and not self._memory.is_recent(self._account, oldest):
            return False
        if volatility_orders_in(actions) and not self._memory.is_recent("oracle", oldest):
            return False
        return self._are_read(self.limits(actions), oldest)

    def doubts(self, actions: Sequence[Action]) -> bool:
        """Whether the remembered marks are not enough to pass the actions."""
        if self._amends_unknown_order(actions) or any(map(_swapped_sides, actions)):
            return True
        return any(map(self._is_doubtful, self.limits(actions)))

    def passes_at_once(self, actions: Sequence[Action], oldest: float) -> bool:
        """Whether they are only orders at prices in dollars, which the marks that were read since then let pass.

        Most transactions are. This needs none of what amendments, triggers and volatilities make the other checks do.
        """
        if not all(isinstance(action, Place) for action in actions) or volatility_orders_in(actions):
            return False
        limits = [limit for action in actions for limit in limits_in(action)]
        return self._are_read(limits, oldest) and not any(map(self._is_doubtful, limits))

    def objection(self, actions: Sequence[Action]) -> Objection | None:
        to_limits = (self.objection_to(limit) for limit in self.limits(actions))
        return next(filter(None, (*map(_swapped_sides, actions), *to_limits)), None)

    def objection_to(self, limit: Limit) -> Objection | None:
        subject = limit.instrument or "these legs"
        if limit.use == "beside_positions":
            return self._objection_to_cash(limit)
        if objection := self._objection_to_combo(limit, subject):
            return objection
        if (prices := self._prices(limit)) is None:
            # The network takes no order without a mark. What is signed outside the books can wait for one.
            unmarked = Objection(f"there is no mark for {subject}", "check that it is listed and has a price")
            return unmarked if limit.use == "binding" else None
        trade, listing = f"{limit.side}ing {subject} at", self._memory.listing(subject)
        coin_price = _coin_price(limit, prices.mark, listing)
        if limit.level is not None:
            if not prices._replace(mark=limit.level).is_far(limit.price, limit):
                return None
            remark = f"{trade} {decimal_text(limit.price)} is far from its trigger at {decimal_text(limit.level)}"
            return coin_price or Objection(remark)
        if limit.index_level is not None:
            if not _is_far_at_index_level(limit, limit.index_level, prices):
                return coin_price
        elif not prices.is_far(limit.price, limit):
            return None
        far = f"is far from the mark of {decimal_text(prices.mark)}"
        if limit.volatility is not None:
            remark = f"{trade} a volatility of {_percent(limit.volatility)}, or {decimal_text(limit.price)} USD, {far}"
            return Objection(remark, "check the side and the volatility")
        objection = Objection(f"{trade} {decimal_text(limit.price)} {far}")
        if limit.use == "immediate":
            advice = "check the side and the limit or slippage, make it reduce-only if it closes a position"
            objection = objection._replace(advice=advice)
        elif limit.is_reduce_only and not limit.is_urgent:
            objection = objection._replace(advice="check the price, close with a reduce-only market order")
        return coin_price or objection

    def _are_read(self, limits: Sequence[Limit], oldest: float) -> bool:
        return all(self._memory.read_at(name) >= oldest for limit in limits for name in limit.legs)

    def _is_doubtful(self, limit: Limit) -> bool:
        return self._prices(limit) is None or self.objection_to(limit) is not None

    def _limit_of_amendment(self, amendment: Amend, placed: Place | Trigger | None) -> Limit | None:
        if amendment.price is None or isinstance(placed, Trigger):
            return None
        price = to_units(amendment.price, DOLLARS, "price")
        if placed:
            return limit_of_order(placed, price)
        order = self._memory.order(self._account, amendment)
        if order is None or order.trigger or order.price == price:
            return None
        return Limit(
            {order.instrument: 1}, order.side, price, "resting", order.is_reduce_only, former_price=order.price
        )

    def _limit_in_volatility(self, order: Place, wanted: Volatility) -> Limit | None:
        name, volatility = canonical(order.instrument), wanted._millionths()
        price = self._memory.price_at(name.partition("-")[0], self._names.id(name), volatility)
        return None if price is None else limit_of_order(order, price)._replace(volatility=volatility)

    def _objection_to_cash(self, limit: Limit) -> Objection | None:
        """The positions count as one combo, of which the largest has the ratio 1. The cash makes its price worse."""
        combo, whole = MarkedPrices.of_legs((1, self._memory.prices(name)) for name in limit.legs), self._prices(limit)
        if combo is None or whole is None:
            return Objection("a position has no mark", "check that each is listed and has a price")
        largest = max(1, *map(abs, limit.legs.values()))
        mark, extra = whole.mark // largest, limit.price * 10**CONTRACTS // largest
        if not combo._replace(mark=mark).is_far(mark + extra, limit):
            return None
        remark = f"paying {decimal_text(limit.price)} USD on top of these positions is far from the mark"
        return Objection(remark, "they are paid for at their marks anyway, so give only the difference as cash")

    def _objection_to_combo(self, limit: Limit, subject: str) -> Objection | None:
        """These can lie within the tolerance, or on the side of the mark that is never far."""
        listing = self._memory.listing(subject) if is_combo(subject) else None
        legs = listing.legs if listing else limit.legs
        if len(legs) < 2:
            return None
        prices = self._prices(limit)
        # Honest prices cross the ends of the range a little: a box has one value, and a mark near zero changes sign.
        if prices and prices.is_close(limit.price):
            return None
        trade = f"{limit.side}ing {subject} at {decimal_text(limit.price)}"
        payoff = PayoffRange.of_legs({self._names.id(name): ratio for name, ratio in legs.items()})
        if payoff.excludes(limit.price, limit.side):
            remark = f"{trade} is outside the possible value of the legs, which is {payoff}"
            return Objection(remark, "check the signs of the legs and of the price")
        former = limit.former_price
        if former is None or prices is None or not _is_unturned_amendment(former, limit.price, limit.side, prices):
            return None
        remark = f"{trade} would reverse or multiply the order's price of {decimal_text(former)}"
        return Objection(remark, "give the price for the combo's listed legs, as the order shows it")

    def _amends_unknown_order(self, actions: Sequence[Action]) -> bool:
        earlier = (amendment for amendment, placed in _amendments_in(actions) if placed is None)
        return any(self._memory.order(self._account, amendment) is None for amendment in earlier)

    def _prices(self, limit: Limit) -> MarkedPrices | None:
        if (name := limit.instrument) and limit.legs[name] == 1:
            return self._memory.prices(name)
        return MarkedPrices.of_legs((ratio, self._memory.prices(name)) for name, ratio in limit.legs.items())


def _amendments_in(actions: Sequence[Action]) -> Iterator[tuple[Amend, Place | Trigger | None]]:
    """Each with its order, if this transaction has placed that before. No node knows such an order yet."""
    if not priced_amendments_in(actions):
        return
    placed: dict[int | None, Place | Trigger] = {}
    for action in actions:
        for amendment in priced_amendments_in([action]):
            yield amendment, None if amendment.client_id is None else placed.get(amendment.client_id)
        placed.update((order.client_id, order) for order in orders_in([action]))
        placed.update((trigger.order.client_id, trigger) for trigger, _ in triggers_in([action]))


def _amended(trigger: Trigger, amendment: Amend) -> Trigger:
    """What the guards have to judge. A trigger without a limit still carries a price, which moves with its level."""
    level = trigger.level if amendment.level is None else amendment.level
    # An exit keeps trying whatever its time in force.
    order = replace(trigger.order, time_in_force="gtc") if trigger.order.reduce_only else trigger.order
    keeps_trying = trigger.keeps_trying and amendment.price is None
    is_level_of_contract = trigger.source == "mark" or not canonical(order.instrument).endswith(("-C", "-P"))
    if amendment.price is not None:
        order = replace(order, price=amendment.price)
    elif keeps_trying and is_level_of_contract:
        order = replace(order, price=level)
    return replace(trigger, order=order, level=level, keeps_trying=keeps_trying)


def _is_far_at_index_level(limit: Limit, level: int, prices: MarkedPrices) -> bool:
    """Nobody knows what an option will be worth at a level of the index, but it moves no further than the index."""
    distance = abs(level - prices.index_price)
    worst = max(0, prices.mark + (distance if limit.side == "buy" else -distance))
    return prices.is_slip(limit.price, limit.side) or prices._replace(mark=worst).is_far(limit.price, limit)


def _is_unturned_amendment(former: int, price: int, side: str, prices: MarkedPrices) -> bool:
    """Whether a combo order's new price looks as if it were meant for the entered legs, and not for the listed ones.

    An amendment names no legs, so nothing can turn it. Such a price has the other sign than both the former price and
    the mark, or is worse than the mark and nearer to the double of each.
    """
    references = (former, prices.mark)
    is_reversed = all(price * each < 0 for each in references)
    is_multiplied = all(price * each > 0 and 2 * abs(price) > 3 * abs(each) for each in references)
    return is_reversed or (is_multiplied and (price > prices.mark) == (side == "buy"))


def _swapped_sides(action: Action) -> Objection | None:
    """The network would place the high bid, and reject only the ask."""
    for quote in action.quotes if isinstance(action, MassQuote) else ():
        if quote.bid is None or quote.ask is None:
            continue
        bid, ask = (to_units(side[0], DOLLARS, "price") for side in (quote.bid, quote.ask))
        if bid > ask and all(to_units(side[1], CONTRACTS, "quantity") > 0 for side in (quote.bid, quote.ask)):
            remark = (
                f"the bid for {canonical(quote.instrument)}, {decimal_text(bid)}, is above its ask, {decimal_text(ask)}"
            )
            return Objection(remark, "swap them")
    return None


def _coin_price(limit: Limit, mark: int, listing: Listing | None) -> Objection | None:
    """Other venues quote options in the underlying coin. Typed here, such a price offers an option for a few cents."""
    name, price, index = limit.instrument or "", limit.price, listing.index if listing else None
    if limit.side != "sell" or limit.volatility is not None or not name.endswith(("-C", "-P")) or index is None:
        return None
    converted = price * index // _DOLLAR
    if not 0 < price < min(_DOLLAR, mark // 20) or converted < mark // 5 or converted // 5 > mark:
        return None
    coin = name.partition("-")[0]
    remark = (
        f"prices are in USD, not {coin}: {decimal_text(price)} {coin} is about "
        f"{decimal_text(converted // 10_000 * 10_000)} USD, and {name} is marked at {decimal_text(mark)}"
    )
    return Objection(remark, "give the price in USD per contract")


def decimal_text(number: int, places: int = DOLLARS) -> str:
    return f"{from_units(number, places):f}".rstrip("0").rstrip(".")


def _percent(volatility: int) -> str:
    return decimal_text(volatility // 1000, 1) + "%"
