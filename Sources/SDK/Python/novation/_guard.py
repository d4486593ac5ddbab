"""Catches a mistyped price before it is signed. Tests/EndToEnd/guards.json says what every client must do.

A mistyped price is far from the mark, so a mark that is a minute old is enough to suspect it. The client therefore
remembers marks, and ordinary orders cost no request. Only a suspect price is compared with a fresh mark. If no node
answers, everything passes: the guard must never keep a trader from a market that works.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from ._actions import Action, Amend, MassQuote, Place, Volatility
from ._errors import InvalidInput, warn
from ._limits import Limit, limit_of_maker, limits_in, use_of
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
    # If the book fills this order near these prices, its limit was only a way to trade at once, and is not refused.
    unless_filled: tuple[Limit, MarkedPrices] | None = None


class PriceGuard:
    """Each check raises `InvalidInput` for a price that must not be signed, and warns of others."""

    def __init__(self, memory: MarketMemory, glance: Glance, names: Names, account: str) -> None:
        self._memory: MarketMemory = memory
        self._glance: Glance = glance
        self._names: Names = names
        self._account: str = account

    async def check(self, actions: Sequence[Action]) -> None:
        amendments = [action for action in actions if isinstance(action, Amend)]
        knows_orders = all(self._memory.order(self._account, each.order, each.client_id) for each in amendments)
        if not knows_orders:
            await self._read_orders()
        if not await self._read_and_find(actions, MEMORY_SECONDS):
            return
        # Another program may have amended the order, or reused its client ID.
        if amendments and knows_orders:
            await self._read_orders()
        findings = await self._read_and_find(actions, _FRESH_SECONDS)
        for finding in findings:
            if not await self._is_harmless(finding):
                raise _refusal(finding)
        self._decide(findings)

    async def read_all_marks(self) -> None:
        """SEAL-2: no request depends on what is to be checked."""
        await self._memory.read_all(self._glance, "instruments", MEMORY_SECONDS)
        await self._memory.read_all(self._glance, "combos", MEMORY_SECONDS)
        await self._memory.read_volatilities(self._glance, MEMORY_SECONDS)

    def check_from_memory(self, actions: Sequence[Action]) -> None:
        """A price passes if its mark has not been read within the last minute."""
        self._decide(self._findings(self._limits(actions), actions))

    async def check_quote(self, quote: FirmQuote) -> None:
        """It reads the list of all contracts, so that the node does not learn which are quoted."""
        await self._memory.read_all(self._glance, "instruments", MEMORY_SECONDS)
        if self._finding(limit_of_maker(quote)):
            await self._memory.read_all(self._glance, "instruments", _FRESH_SECONDS)
        self.check_quote_from_memory(quote)

    def check_quote_from_memory(self, quote: FirmQuote) -> None:
        self._decide(self._findings([limit_of_maker(quote)], ()))

    async def _read_orders(self) -> None:
        self._memory.note_orders(self._account, await self._glance(f"/v1/accounts/{self._account}", {}))

    async def _read_and_find(self, actions: Sequence[Action], seconds: float) -> list[_Finding]:
        limits = self._limits(actions)
        await self._memory.read_marks(self._glance, {name for limit in limits for name in limit.legs}, seconds)
        if any(isinstance(action, Place) and isinstance(action.price, Volatility) for action in actions):
            await self._memory.read_volatilities(self._glance, seconds)
        return self._findings(limits, actions)

    def _limits(self, actions: Sequence[Action]) -> list[Limit]:
        limits = [limit for action in actions for limit in limits_in(action)]
        for action in actions:
            if not isinstance(action, Amend) or action.price is None:
                continue
            order = self._memory.order(self._account, action.order, action.client_id)
            price = to_units(action.price, DOLLARS, "price")
            if order and order.price != price:
                taking = to_units(action.quantity or 0, CONTRACTS, "quantity") or order.remaining
                limits.append(Limit({order.instrument: 1}, order.side, price, "resting", taking))
        return limits

    def _findings(self, limits: Sequence[Limit], actions: Sequence[Action]) -> list[_Finding]:
        found = [*map(_swapped_sides, actions), *map(self._volatility_finding, actions), *map(self._finding, limits)]
        return [finding for finding in found if finding]

    def _finding(self, limit: Limit) -> _Finding | None:
        prices = MarkedPrices.of_legs((ratio, self._memory.prices(name)) for name, ratio in limit.legs.items())
        if prices is None:
            return None
        name = limit.instrument
        if name and (listing := self._memory.listing(name)):
            # The node rejects such a price, and its receipt says why.
            is_off_tick = bool(listing.tick and limit.price % listing.tick)
            is_out_of_range = not is_combo(name) and not 0 < limit.price <= _PRICE_MAX
            if limit.use not in ("firm", "market") and (is_off_tick or is_out_of_range):
                return None
            if limit.use != "market" and (remark := _coin_remark(name, limit.price, prices.mark, listing.index)):
                return _Finding(remark, limit.side == "sell" and limit.use != "immediate")
        if limit.is_triggered:
            if limit.level is None or not prices._replace(mark=limit.level).is_slip(limit.price, limit.side):
                return None
            return _Finding(f"{_order_text(limit)} is far from its trigger at {_text(limit.level)}", False)
        if not prices.is_far(limit.price, limit.side):
            return None
        remark = f"{_order_text(limit)} is far from the mark of {_text(prices.mark)}"
        if limit.use == "market":
            return _Finding(remark, True, advice='give a limit with time_in_force="ioc"')
        is_refused = limit.use in ("resting", "firm") and prices.is_slip(limit.price, limit.side)
        return _Finding(remark, is_refused, unless_filled=(limit, prices) if limit.use == "resting" else None)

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
        is_refused = use_of(order) == "resting" and volatility < Volatility._EXPLICIT_FROM
        return _Finding(remark, is_refused, advice="write 65% as 0.65 or 65%")

    def _decide(self, findings: Sequence[_Finding]) -> None:
        for finding in findings:
            if not self._is_harmless_by_best_price(finding):
                raise _refusal(finding)
        for finding in findings:
            warn(finding.remark)

    def _is_harmless_by_best_price(self, finding: _Finding) -> bool:
        if not finding.is_refused or finding.unless_filled is None:
            return not finding.is_refused
        limit, prices = finding.unless_filled
        listing = self._memory.listing(limit.instrument or "")
        best = listing.best_for(limit.side) if listing else None
        return best is not None and not prices.is_far(best, limit.side)

    async def _is_harmless(self, finding: _Finding) -> bool:
        """A combo also trades with the books of its legs, so only its best price counts."""
        if not self._is_harmless_by_best_price(finding):
            return False
        if not finding.is_refused or finding.unless_filled is None:
            return True
        limit, prices = finding.unless_filled
        if not limit.taking or limit.instrument is None or is_combo(limit.instrument):
            return True
        if (book := await self._glance(f"/v1/books/{limit.instrument}", {"depth": "100"})) is None:
            return True
        near = 0
        for level in rows(book, "asks" if limit.side == "buy" else "bids"):
            if (price := units(level.get("price"))) is not None and not prices.is_far(price, limit.side):
                near += units(level.get("quantity"), CONTRACTS) or 0
        return near >= limit.taking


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


def _refusal(finding: _Finding) -> InvalidInput:
    return InvalidInput(f"nothing was signed: {finding.remark}; {finding.advice}, or pass allow_far_price=True")


def _order_text(limit: Limit) -> str:
    return f"{limit.side}ing {limit.instrument or 'these legs'} at {_text(limit.price)}"


def _text(number: int, places: int = DOLLARS) -> str:
    return f"{from_units(number, places):f}".rstrip("0").rstrip(".")


def _percent(volatility: int) -> str:
    return _text(volatility // 1000, 1) + "%"
