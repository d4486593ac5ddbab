"""Catches a mistyped price before it is signed. Tests/EndToEnd/guards.json says what every client must do.

A mistyped price is far from the mark, so a mark that is a minute old is enough to suspect it. The client therefore
remembers marks, and ordinary orders cost no request. Only a fresh mark can refuse a price. If no node answers, the old
marks still warn, and everything is sent: the guard must never keep a trader from a market that works.

Only a strict guard refuses. Any other turns the same findings into warnings, because programs that are older than the
guard must keep working. It also leaves out the reads that only a refusal needs.
"""

import math
import time
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial

from ._actions import Action, Amend, MassQuote, Place, Volatility
from ._errors import InvalidInput, advise, warn
from ._limits import Limit, limit_of_maker, limits_in, orders_in, use_of
from ._marks import MEMORY_SECONDS, Glance, MarkedPrices, MarketMemory, is_combo, rows, units
from ._names import Names, canonical, expiry_of
from ._rfq import FirmQuote
from ._wire import CONTRACTS, DOLLARS, from_units, to_units

_FRESH_SECONDS: int = 1
_DOLLAR: int = 10**DOLLARS
_PRICE_MAX: int = 10**6 * _DOLLAR
_VOLATILITY_SLIP_FACTOR: int = 3


@dataclass(frozen=True)
class _Finding:
    remark: str
    is_refused: bool
    advice: str = "give the price in USD per contract"
    # The monotonic time of the oldest mark behind it.
    read_at: float = math.inf
    # With a limit, a refusal becomes a warning if the book supports that price.
    unless_supported: tuple[Limit, MarkedPrices] | None = None


class PriceGuard:
    """It serves one call. A strict check raises `InvalidInput` for a price that must not be signed."""

    def __init__(
        self,
        memory: MarketMemory,
        glance: Glance,
        names: Names,
        account: str,
        client_id: int | None,
        *,
        is_strict: bool,
    ) -> None:
        self._memory: MarketMemory = memory
        self._glance: Glance = memory.pausing(glance)
        self._names: Names = names
        self._account: str = account
        self._client_id: int | None = client_id
        self._is_strict: bool = is_strict
        self._remembered_from: float = time.monotonic() - MEMORY_SECONDS
        self._fresh_from: float = time.monotonic() - _FRESH_SECONDS

    async def check(self, actions: Sequence[Action]) -> None:
        amendments = [action for action in actions if isinstance(action, Amend)]
        knows_orders = all(self._memory.order(self._account, each.order, each.client_id) for each in amendments)
        if not knows_orders:
            await self._read_orders()
        if not await self._read_and_find(actions, self._remembered_from):
            return
        # Another program may have amended the order, or reused its client ID.
        if self._is_strict and amendments and knows_orders:
            await self._read_orders()
        findings = await self._read_and_find(actions, self._fresh_from)
        for finding in findings:
            if self._is_strict and await self._is_refused_by_book(finding):
                raise self._refusal(finding, actions)
        self._warn(findings)

    async def check_sealed(self, actions: Sequence[Action]) -> None:
        """SEAL-2: no request names an instrument or an account. It reads all marks again before it refuses."""
        await self._read_all_marks(self._remembered_from)
        findings = self._findings(self._limits(actions), actions)
        if self._is_strict and any(map(self._is_refused_by_best_prices, findings)):
            await self.read_fresh_marks()
        self.check_from_memory(actions)

    async def read_fresh_marks(self) -> None:
        await self._read_all_marks(self._fresh_from)

    def check_from_memory(self, actions: Sequence[Action]) -> None:
        self._decide(self._findings(self._limits(actions), actions), actions)

    def check_quote_from_memory(self, quote: FirmQuote) -> None:
        self._decide(self._findings([limit_of_maker(quote)], ()), ())

    async def _read_all_marks(self, oldest: float) -> None:
        await self._memory.read_all(self._glance, "instruments", oldest)
        await self._memory.read_all(self._glance, "combos", oldest)
        await self._memory.read_volatilities(self._glance, oldest)

    async def _read_orders(self) -> None:
        self._memory.note_orders(self._account, await self._glance(f"/v1/accounts/{self._account}", {}))

    async def _read_and_find(self, actions: Sequence[Action], oldest: float) -> list[_Finding]:
        limits = self._limits(actions)
        await self._memory.read_marks(self._glance, {name for limit in limits for name in limit.legs}, oldest)
        if any(isinstance(action, Place) and isinstance(action.price, Volatility) for action in actions):
            await self._memory.read_volatilities(self._glance, oldest)
        return self._findings(limits, actions)

    def _limits(self, actions: Sequence[Action]) -> list[Limit]:
        limits = [limit for action in actions for limit in limits_in(action)]
        for action in actions:
            if not isinstance(action, Amend) or action.price is None:
                continue
            order = self._memory.order(self._account, action.order, action.client_id)
            price = to_units(action.price, DOLLARS, "price")
            if order and order.price != price:
                # A total is an upper bound of what the order can still take.
                taking = to_units(action.quantity or action.total or 0, CONTRACTS, "quantity") or order.remaining
                limits.append(Limit({order.instrument: 1}, order.side, price, "resting", taking, order.is_reduce_only))
        return limits

    def _findings(self, limits: Sequence[Limit], actions: Sequence[Action]) -> list[_Finding]:
        found = [*map(_swapped_sides, actions), *map(self._volatility_finding, actions), *map(self._finding, limits)]
        return [finding for finding in found if finding]

    def _finding(self, limit: Limit) -> _Finding | None:
        prices = MarkedPrices.of_legs((ratio, self._memory.prices(name)) for name, ratio in limit.legs.items())
        if prices is None:
            return None
        name, is_market = limit.instrument, limit.use in ("market", "blind")
        # Somebody who is getting out of a position must not be held up.
        may_refuse = not limit.is_reduce_only
        finding = partial(
            _Finding,
            read_at=min(map(self._memory.read_at, limit.legs), default=-math.inf),
            unless_supported=None if limit.use == "blind" else (limit, prices),
        )
        if name and (listing := self._memory.listing(name)):
            # The node rejects such a price, and its receipt says why.
            is_off_tick = bool(listing.tick and limit.price % listing.tick)
            is_out_of_range = not is_combo(name) and not 0 < limit.price <= _PRICE_MAX
            if limit.use != "firm" and not is_market and (is_off_tick or is_out_of_range):
                return None
            if not is_market and (remark := _coin_remark(name, limit.price, prices.mark, listing.index)):
                # A bid near the mark does not excuse it, as it would a generous limit: it was not meant in USD.
                is_given_away = may_refuse and limit.side == "sell" and limit.use != "immediate"
                return finding(remark, is_given_away, unless_supported=(limit._replace(use="firm"), prices))
        if limit.is_triggered:
            if limit.level is None or not prices._replace(mark=limit.level).is_slip(limit.price, limit.side):
                return None
            return _Finding(f"{_order_text(limit)} is far from its trigger at {_text(limit.level)}", False)
        if not prices.is_far(limit.price, limit.side):
            return None
        remark = f"{_order_text(limit)} is far from the mark of {_text(prices.mark)}"
        if is_market:
            return finding(remark, may_refuse, advice='give a limit with time_in_force="ioc"')
        is_slip = limit.use in ("resting", "firm") and prices.is_slip(limit.price, limit.side)
        return finding(remark, may_refuse and is_slip)

    def _volatility_finding(self, order: Action) -> _Finding | None:
        if not isinstance(order, Place) or not isinstance(order.price, Volatility):
            return None
        name, volatility = canonical(order.instrument), order.price._millionths()
        marks = self._memory.volatilities(name.partition("-")[0], expiry_of(self._names.id(name)))
        if marks is None:
            return None
        lowest, highest = marks
        is_high, is_low = volatility > _VOLATILITY_SLIP_FACTOR * highest, volatility * _VOLATILITY_SLIP_FACTOR < lowest
        if not (is_high if order.side == "buy" else is_low):
            return None
        remark = (
            f"{order.side}ing {name} at a volatility of {_percent(volatility)} is far from the marks of its expiry, "
            f"{_percent(lowest)} to {_percent(highest)}"
        )
        is_refused = use_of(order) == "resting" and not order.reduce_only and volatility < Volatility._EXPLICIT_FROM
        return _Finding(remark, is_refused, "write 65% as 0.65 or 65%", self._memory.volatilities_read_at)

    def _decide(self, findings: Sequence[_Finding], actions: Sequence[Action]) -> None:
        for finding in findings:
            if self._is_strict and finding.read_at >= self._fresh_from and self._is_refused_by_best_prices(finding):
                raise self._refusal(finding, actions)
        self._warn(findings)

    def _warn(self, findings: Sequence[_Finding]) -> None:
        """Only a strict trader lets a filter turn these warnings into exceptions."""
        report = warn if self._is_strict else advise
        for finding in findings:
            report(finding.remark)

    def _is_refused_by_best_prices(self, finding: _Finding) -> bool:
        if not finding.is_refused or finding.unless_supported is None:
            return finding.is_refused
        limit, prices = finding.unless_supported
        if self._is_shown_by_best_prices(limit, prices):
            return False
        listing = self._memory.listing(limit.instrument or "")
        best = listing.best_for(limit.side) if listing else None
        # If the book fills it near the mark, its limit was only a way to trade at once.
        return limit.use != "resting" or best is None or prices.is_far(best, limit.side)

    def _is_shown_by_best_prices(self, limit: Limit, prices: MarkedPrices) -> bool:
        """Whether it takes the best offer at that price, or goes no further than an order on its own side."""
        if (listing := self._memory.listing(limit.instrument or "")) is None:
            return False
        best, rival = listing.best_for(limit.side), listing.best_for("sell" if limit.side == "buy" else "buy")
        if best == limit.price:
            return True
        # The best price may have moved since the caller of `Place.market` read it.
        if (
            limit.use == "market"
            and best is not None
            and not prices._replace(mark=best).is_far(limit.price, limit.side)
        ):
            return True
        return rival is not None and (limit.price <= rival if limit.side == "buy" else limit.price >= rival)

    async def _is_refused_by_book(self, finding: _Finding) -> bool:
        """A combo also trades with the books of its legs, so only its best prices count."""
        if not finding.is_refused or finding.read_at < self._fresh_from:
            return False
        if finding.unless_supported is None:
            return True
        limit, prices = finding.unless_supported
        is_refused = self._is_refused_by_best_prices(finding)
        if limit.instrument is None or is_combo(limit.instrument) or self._is_shown_by_best_prices(limit, prices):
            return is_refused
        if (book := await self._glance(f"/v1/books/{limit.instrument}", {"depth": "100"})) is None:
            return is_refused
        near = 0
        for level in rows(book, "asks" if limit.side == "buy" else "bids"):
            if (price := units(level.get("price"))) == limit.price:
                return False
            if price is not None and not prices.is_far(price, limit.side):
                near += units(level.get("quantity"), CONTRACTS) or 0
        return is_refused or near < limit.taking

    def _refusal(self, finding: _Finding, actions: Sequence[Action]) -> InvalidInput:
        text = f"nothing was signed: {finding.remark}"
        if self._client_id is not None or any(order.client_id is not None for order in orders_in(actions)):
            text += "; an earlier attempt with this client ID is not affected, and may have executed"
        return InvalidInput(f"{text}; {finding.advice}, or pass allow_far_price=True")


def _swapped_sides(action: Action) -> _Finding | None:
    """The network would place the high bid, and reject only the ask."""
    for quote in action.quotes if isinstance(action, MassQuote) else ():
        if quote.bid is None or quote.ask is None:
            continue
        bid, ask = (to_units(side[0], DOLLARS, "price") for side in (quote.bid, quote.ask))
        if bid > ask and all(to_units(side[1], CONTRACTS, "quantity") > 0 for side in (quote.bid, quote.ask)):
            remark = f"the bid for {canonical(quote.instrument)}, {_text(bid)}, is above its ask, {_text(ask)}"
            return _Finding(remark, True, advice="swap them")
    return None


def _coin_remark(name: str, price: int, mark: int, index: int | None) -> str | None:
    """Other venues quote options in the underlying coin. Typed here, such a price offers an option for a few cents."""
    if not name.endswith(("-C", "-P")) or index is None or not 0 < price < min(_DOLLAR, mark // 20):
        return None
    converted = price * index // _DOLLAR
    if converted < mark // 5 or converted // 5 > mark:
        return None
    coin = name.partition("-")[0]
    return (
        f"prices are in USD, not {coin}: {_text(price)} {coin} is about {_text(converted // 10_000 * 10_000)} USD, "
        f"and {name} is marked at {_text(mark)}"
    )


def _order_text(limit: Limit) -> str:
    return f"{limit.side}ing {limit.instrument or 'these legs'} at {_text(limit.price)}"


def _text(number: int, places: int = DOLLARS) -> str:
    return f"{from_units(number, places):f}".rstrip("0").rstrip(".")


def _percent(volatility: int) -> str:
    return _text(volatility // 1000, 1) + "%"
