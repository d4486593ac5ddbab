"""The marks and open orders that a client has seen, so that its guard need not ask a node about each order.

Prices are millionths of a dollar. A node's malformed value counts as missing, and so lets an order pass.
"""

import math
import time
from collections.abc import Awaitable, Callable, Collection, Iterable
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple, Self

from ._actions import Amend, Place
from ._errors import InvalidInput, ReadError
from ._forwards import Forwards
from ._instrument import EXPIRED_STATES
from ._limits import Limit
from ._model import Document
from ._process import cached_property
from ._triggers import Stop, TakeProfit, Trigger
from ._wire import CONTRACTS, DOLLARS, from_units, to_units

# Reads a path with parameters, or raises `ReadError`.
Read = Callable[[str, dict[str, str]], Awaitable[Document]]

# A price this many times the mark, or this small a part of it, has probably gained or lost a digit.
_SLIP_FACTOR: int = 5
# Such a price counts as far at this part of the urgent tolerance, so that cheap options and spreads are guarded too.
_SLIP_TOLERANCE_DIVISOR: int = 10
# Nothing reports the end of an order to the memory, so it starts again when it is full.
_ORDERS_MAX: int = 50_000


def units(text: Any, places: int = DOLLARS) -> int | None:
    try:
        return None if text is None else to_units(text, places, "a node's value")
    except InvalidInput:
        return None


def rows(document: Any, key: str) -> list[Document]:
    found = document.get(key) if isinstance(document, dict) else None
    return [row for row in found if isinstance(row, dict)] if isinstance(found, list) else []


class MarkedPrices(NamedTuple):
    """A mark, and how much worse than it a price can be before it counts as far."""

    mark: int
    index_price: int
    tick: int
    # How many contracts one unit has: 1, or the sum of a combo's ratios without their signs.
    contracts: int = 1

    @classmethod
    def of_legs(cls, legs: Iterable[tuple[int, "MarkedPrices | None"]]) -> Self | None:
        mark = index_price = tick = contracts = 0
        for ratio, prices in legs:
            if prices is None:
                return None
            mark += ratio * prices.mark
            index_price = max(index_price, prices.index_price)
            tick = max(tick, prices.tick)
            contracts += abs(ratio) * prices.contracts
        return cls(mark, index_price, tick, contracts)

    @property
    def _urgent_tolerance(self) -> int:
        """For an order that has to trade in a fast market: half the mark, but at most 5 % of the index."""
        return max(min(abs(self.mark) // 2, self.index_price // 20), self._least_tolerance)

    @property
    def _tolerance(self) -> int:
        """A quarter of the mark, but at most 1.5 % of the index."""
        return max(min(abs(self.mark) // 4, self.index_price * 3 // 200), self._least_tolerance)

    @property
    def _least_tolerance(self) -> int:
        """0.2 % of the index for each contract, and two ticks."""
        return max(self.contracts * self.index_price // 500, 2 * self.tick)

    def is_close(self, price: int) -> bool:
        """Whether a price lies within a tenth of the urgent tolerance from the mark, on either side."""
        return abs(price - self.mark) * 10 <= self._urgent_tolerance

    def is_far(self, price: int, limit: Limit) -> bool:
        """Only a price that is worse for this side is far: a low bid or a high ask costs its sender nothing."""
        tolerance = self._urgent_tolerance if limit.is_urgent else self._tolerance
        # The limit of a market order lies 1 % beyond the best price.
        slippage = abs(self.mark) // 100 if limit.use == "immediate" else 0
        return self._loss(price, limit.side) > tolerance + slippage or self.is_slip(price, limit.side)

    def is_slip(self, price: int, side: str) -> bool:
        """Whether a price is so far that it is off by a factor of five or has the wrong sign."""
        if self._loss(price, side) <= max(self._urgent_tolerance // _SLIP_TOLERANCE_DIVISOR, 2 * self.tick):
            return False
        # To buy a combo with a negative mark is to sell its opposite.
        size = -price if self.mark < 0 else price
        if (side == "buy") == (self.mark >= 0):
            return size >= _SLIP_FACTOR * abs(self.mark)
        return size * _SLIP_FACTOR <= abs(self.mark)

    def _loss(self, price: int, side: str) -> int:
        return price - self.mark if side == "buy" else self.mark - price


class Listing:
    """A contract's or a combo's document. Most of a list is never used, so values are converted on demand."""

    def __init__(self, document: Document) -> None:
        self._document: Document = document

    @cached_property
    def index(self) -> int | None:
        return units(self._document.get("index"))

    @cached_property
    def tick(self) -> int | None:
        return units(self._document.get("tick"))

    @cached_property
    def lot(self) -> int | None:
        """In thousandths of a contract."""
        return units(self._document.get("lot"), CONTRACTS)

    @property
    def has_expired(self) -> bool:
        return self._document.get("state") in EXPIRED_STATES

    @cached_property
    def prices(self) -> MarkedPrices | None:
        """Of a contract."""
        if (mark := units(self._document.get("markPrice"))) is None:
            return None
        return MarkedPrices(mark, self.index or 0, self.tick or 0)

    @cached_property
    def legs(self) -> dict[str, int]:
        return {str(leg.get("instrument")): units(leg.get("ratio"), 0) or 0 for leg in rows(self._document, "legs")}

    def best_for(self, side: str) -> int | None:
        """The best price that an order of this side can have."""
        keys = ("bestAsk", "impliedAsk") if side == "buy" else ("bestBid", "impliedBid")
        offers = [price for key in keys if (price := units(self._document.get(key))) is not None]
        return (min if side == "buy" else max)(offers, default=None)


@dataclass(frozen=True)
class OpenOrder:
    instrument: str
    side: str
    price: int
    is_reduce_only: bool
    # For a stop or a take-profit: its terms, and the bracket's entry while that has not filled at all.
    trigger: Trigger | None = None
    entry: Place | None = None
    seen_at: float = field(default_factory=time.monotonic)


def _waiting_order(row: Document, resting: list[Document]) -> OpenOrder | None:
    """One of an account's `triggers`."""
    order, level = _terms(row), units(row.get("level"))
    if order is None or level is None:
        return None
    is_market = row.get("market") is True
    stop = Stop(order, from_units(level, DOLLARS), source=row.get("source", "mark"), keeps_trying=is_market)
    is_stop = stop._fires_on_fall() == (row.get("when") == "atOrBelow")
    trigger = stop if is_stop else TakeProfit(order, stop.level, source=stop.source, keeps_trying=is_market)
    parent = next((each for each in resting if each.get("id") == row.get("parent")), None)
    entry = _terms(parent) if parent and not order.quantity else None
    return OpenOrder(order.instrument, order.side, units(order.price) or 0, bool(order.reduce_only), trigger, entry)


def _terms(row: Document) -> Place | None:
    if (price := units(row.get("price"))) is None or row.get("side") not in ("buy", "sell"):
        return None
    return Place(
        str(row.get("instrument")),
        row["side"],
        from_units(units(row.get("quantity"), CONTRACTS) or 0, CONTRACTS),
        from_units(price, DOLLARS),
        time_in_force=row.get("timeInForce", "gtc"),
        reduce_only=bool(row.get("reduceOnly")),
    )


def is_combo(name: str) -> bool:
    return "-COMBO-" in name


class MarketMemory:
    """A read that fails changes no mark. The time `oldest` of a read is a monotonic one.

    Threads share it without a lock: each change is one assignment, and a lost one only costs another read.
    """

    def __init__(self) -> None:
        self._listings: dict[str, dict[str, tuple[Listing | None, float]]] = {"instruments": {}, "combos": {}}
        self._forwards: Forwards | None = None
        # By the name of a whole list, or by the account whose orders were read.
        self._read_at: dict[str, float] = {}
        self._orders: dict[tuple[str, str, str], OpenOrder | None] = {}

    def listing(self, name: str) -> Listing | None:
        return self._row(name)[0]

    def read_at(self, name: str) -> float:
        """When its mark was read. That of a combo is as old as the oldest of its legs."""
        listing, read_at = self._row(name)
        return min(read_at, *(self._row(leg)[1] for leg in listing.legs)) if listing and listing.legs else read_at

    def is_recent(self, whole: str, oldest: float) -> bool:
        return self._read_at.get(whole, -math.inf) >= oldest

    def prices(self, name: str) -> MarkedPrices | None:
        if (listing := self.listing(name)) is None:
            return None
        if not is_combo(name):
            return listing.prices
        return MarkedPrices.of_legs(
            (ratio, None if is_combo(leg) else self.prices(leg)) for leg, ratio in listing.legs.items()
        )

    def price_at(self, underlying: str, option: int, volatility: int) -> int | None:
        return self._forwards.price(underlying, option, volatility) if self._forwards else None

    def order(self, account: str, amendment: Amend) -> OpenOrder | None:
        key, number = ("clientId", amendment.client_id) if amendment.order is None else ("id", amendment.order)
        return self._orders.get((account, key, str(number)))

    def note_orders(self, account: str, document: Document | None, *, may_be_reduce_only: bool = False) -> None:
        """Takes the orders of a receipt or of an account. A receipt has no flags, so the caller supplies one."""
        if len(self._orders) > _ORDERS_MAX:
            self._orders, self._read_at = {}, {}
        for row in rows(document, "orders"):
            # The receipt of an amendment does not give the side.
            earlier = self._orders.get((account, "id", str(row.get("id"))))
            side = row.get("side") or (earlier.side if earlier else None)
            if side and (price := units(row.get("price"))) is not None:
                is_reduce_only = row.get("reduceOnly", earlier.is_reduce_only if earlier else may_be_reduce_only)
                self._note(account, row, OpenOrder(str(row.get("instrument")), side, price, bool(is_reduce_only)))
            if row.get("state") == "waiting":
                # A receipt does not give a trigger's new terms, so the next amendment reads them.
                self._note(account, row, None)
        for row in rows(document, "triggers"):
            self._note(account, row, _waiting_order(row, rows(document, "orders")))

    def _note(self, account: str, row: Document, order: OpenOrder | None) -> None:
        for key in ("id", "clientId"):
            if row.get(key) is not None:
                self._orders[account, key, str(row[key])] = order

    async def read_orders(self, read: Read, account: str, oldest: float) -> None:
        if not self.is_recent(account, oldest):
            self.note_orders(account, await read(f"/v1/accounts/{account}", {}))
            self._read_at[account] = time.monotonic()

    async def read_marks(self, read: Read, names: Collection[str], oldest: float) -> None:
        """Reads those that are older than `oldest`, with one request for the contracts and one for the combos."""
        if combos := [name for name in names if is_combo(name)]:
            await self.read_list(read, "combos", oldest)
        legs = (leg for name in combos if (listing := self.listing(name)) for leg in listing.legs)
        match [name for name in {*names, *legs} if not is_combo(name) and self._row(name)[1] < oldest]:
            case [name]:
                found = (await read(f"/v1/instruments/{name}", {})).get("instrument")
                listing = Listing(found) if isinstance(found, dict) else None
                self._listings["instruments"][name] = (listing, time.monotonic())
            case [_, *_]:
                await self.read_list(read, "instruments", oldest)

    async def read_list(self, read: Read, kind: str, oldest: float) -> None:
        """Reads all `instruments` or `combos`. The list is replaced, which also forgets expired contracts."""
        if self.is_recent(kind, oldest):
            return
        answer, now = await read(f"/v1/{kind}", {}), time.monotonic()
        documents = rows(answer, kind) + rows(answer, "perpetuals")
        self._listings[kind] = {str(row.get("name")): (Listing(row), now) for row in documents}
        self._read_at[kind] = now

    async def read_forwards(self, read: Read, oldest: float) -> None:
        if self.is_recent("oracle", oldest):
            return
        oracle = await read("/v1/oracle", {})
        try:
            forwards = {
                (underlying["name"], datetime.fromisoformat(expiry["expiry"])): units(expiry["forward"]) or 0
                for underlying in rows(oracle, "underlyings")
                for expiry in rows(underlying, "expiries")
            }
            self._forwards = Forwards(forwards, datetime.fromisoformat(oracle["marketTime"]).astimezone())
        except (LookupError, OverflowError, TypeError, ValueError) as error:
            raise ReadError(f"the oracle's prices are malformed: {error!r}", "badResponse") from None
        self._read_at["oracle"] = time.monotonic()

    def _row(self, name: str) -> tuple[Listing | None, float]:
        """A name that a whole list lacks was not listed at the time of that list."""
        kind = "combos" if is_combo(name) else "instruments"
        return self._listings[kind].get(name, (None, self._read_at.get(kind, -math.inf)))
