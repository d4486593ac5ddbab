"""Decides which prices are refused, from what a client remembers of the market. It reads nothing.

A price that is far from the mark is refused. An order that cannot rest, or only reduces a position, counts at the worst
price that the book would give it. Times are monotonic ones.
"""

import math
from collections.abc import Sequence
from typing import NamedTuple

from ._actions import Action, Amend, MassQuote, Place, Volatility
from ._key import Key
from ._limits import Limit, cash_limits_in, limits_in, volatility_orders_in
from ._marks import LEVELS_MAX, Listing, MarkedPrices, MarketMemory, is_combo
from ._names import Names, canonical, expiry_of
from ._payoff import PayoffRange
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
        """Those of the actions, with the amendments whose orders are known."""
        limits = [limit for action in actions for limit in limits_in(action)]
        limits += [limit for action in actions for limit in cash_limits_in(action, self._signer)]
        for action in actions:
            if not isinstance(action, Amend) or action.price is None:
                continue
            order, price = self._memory.order(self._account, action), to_units(action.price, DOLLARS, "price")
            if order and order.price != price:
                # A total is an upper bound of what the order can still take.
                taking = to_units(action.quantity or action.total or 0, CONTRACTS, "quantity") or order.remaining
                limit = Limit({order.instrument: 1}, order.side, price, "resting", taking, order.is_reduce_only)
                limits.append(limit._replace(former_price=order.price))
        return limits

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
        return all(self._memory.read_at(name) >= oldest for limit in self.limits(actions) for name in limit.legs)

    def doubts(self, actions: Sequence[Action]) -> bool:
        """Whether the remembered marks are not enough to pass the actions."""
        if self._amends_unknown_order(actions) or self._objection_to_terms(actions):
            return True
        return any(self._prices(limit) is None or self.objection_to(limit, math.inf) for limit in self.limits(actions))

    def objection(self, actions: Sequence[Action], books_since: float) -> Objection | None:
        """Only books and best prices that have been read since `books_since` can excuse a price."""
        to_limits = (self.objection_to(limit, books_since) for limit in self.limits(actions))
        return self._objection_to_terms(actions) or next(filter(None, to_limits), None)

    def objection_to(self, limit: Limit, books_since: float) -> Objection | None:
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
        # Nobody knows what an option will be worth at a level of the index, so only a slipped digit shows.
        if limit.use == "triggered" and not prices.is_slip(limit.price, limit.side):
            return coin_price
        if not prices.is_far(limit.price, limit):
            return None
        worst = limit.price
        if listing and limit.is_excusable and self._memory.read_at(subject) >= books_since:
            price = _reach(limit, listing)
            if price is None or not prices.is_far(price, limit):
                return None
            worst = price
        remark = f"{trade} {decimal_text(worst)} is far from the mark of {decimal_text(prices.mark)}"
        return coin_price or Objection(remark)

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
        trade = f"{limit.side}ing {subject} at {decimal_text(limit.price)}"
        payoff = PayoffRange.of_legs({self._names.id(name): ratio for name, ratio in legs.items()})
        if payoff.excludes(limit.price, limit.side):
            remark = f"{trade} is outside the possible value of the listed legs, which is {payoff}"
            return Objection(remark, "check the signs of the legs and of the price")
        former, prices = limit.former_price, self._prices(limit)
        if former is None or prices is None or not _is_unturned_amendment(former, limit.price, limit.side, prices):
            return None
        remark = f"{trade} would reverse or multiply the order's price of {decimal_text(former)}"
        return Objection(remark, "give the price for the combo's listed legs, as the order shows it")

    def _amends_unknown_order(self, actions: Sequence[Action]) -> bool:
        return any(isinstance(each, Amend) and self._memory.order(self._account, each) is None for each in actions)

    def _prices(self, limit: Limit) -> MarkedPrices | None:
        return MarkedPrices.of_legs((ratio, self._memory.prices(name)) for name, ratio in limit.legs.items())

    def _objection_to_terms(self, actions: Sequence[Action]) -> Objection | None:
        found = [
            *map(_swapped_sides, actions),
            *(self._far_volatility(*each) for each in volatility_orders_in(actions)),
        ]
        return next(filter(None, found), None)

    def _far_volatility(self, order: Place, wanted: Volatility) -> Objection | None:
        name, volatility = canonical(order.instrument), wanted._millionths()
        marks = self._memory.volatilities(name.partition("-")[0], expiry_of(self._names.id(name)))
        if marks is None:
            return None
        lowest, highest = marks
        is_high, is_low = 2 * volatility > 3 * highest, 3 * volatility < 2 * lowest
        if not (is_high if order.side == "buy" else is_low):
            return None
        remark = (
            f"{order.side}ing {name} at a volatility of {_percent(volatility)} is far from the marks of its expiry, "
            f"{_percent(lowest)} to {_percent(highest)}"
        )
        return Objection(remark, "write 65% as 0.65 or 65%")


def _reach(limit: Limit, listing: Listing) -> int | None:
    """The worst price at which the order would trade or rest, if any."""
    if (levels := listing.levels_for(limit.side)) is None:
        # Where only the best price is known, the order may trade all the way to its limit.
        best = listing.best_for(limit.side)
        levels = [] if best is None else [(best, 0), (limit.price, limit.taking)]
    missing, reached = limit.taking, None
    for price, quantity in levels:
        if missing <= 0 or (price > limit.price if limit.side == "buy" else price < limit.price):
            break
        missing, reached = missing - max(0, quantity), price
    may_go_further = limit.use != "immediate" or len(levels) >= LEVELS_MAX
    return limit.price if missing > 0 and may_go_further else reached


def _is_unturned_amendment(former: int, price: int, side: str, prices: MarkedPrices) -> bool:
    """Whether a combo order's new price looks as if it were meant for the entered legs, and not for the listed ones.

    An amendment names no legs, so nothing can turn it. Such a price has the other sign than both the former price and
    the mark, or is worse than the mark and nearer to the double of each. Around a mark near zero honest prices do that
    too, so those within a tenth of the urgent tolerance pass.
    """
    if abs(price - prices.mark) * 10 <= prices.urgent_tolerance:
        return False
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
    if limit.side != "sell" or not name.endswith(("-C", "-P")) or index is None:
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
