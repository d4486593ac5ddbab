"""The marks and open orders that a client has seen, so that its guard need not ask a node about each order.

Prices are millionths of a dollar. A node's malformed value counts as missing, and so lets an order pass.
"""

import math
import time
from collections.abc import Awaitable, Callable, Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple, Self

from ._errors import InvalidInput
from ._model import Document
from ._process import cached_property
from ._wire import CONTRACTS, DOLLARS, to_units

# Reads a path with parameters, and gives None if no node answers at once.
Glance = Callable[[str, dict[str, str]], Awaitable[Document | None]]

MEMORY_SECONDS: int = 60
# A price this many times the mark, or this small a part of it, has probably gained or lost a digit.
_SLIP_FACTOR: int = 5
# Nothing reports the end of an order to the memory, so it starts again when it is full.
_ORDERS_MAX: int = 50_000
# For this long, a read that has failed is not made again.
_PAUSE_SECONDS: int = 10
_SLOW_SECONDS: int = 1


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
    tolerance: int

    @classmethod
    def of_legs(cls, legs: Iterable[tuple[int, "MarkedPrices | None"]]) -> Self | None:
        mark = tolerance = 0
        for ratio, prices in legs:
            if prices is None:
                return None
            mark += ratio * prices.mark
            tolerance += abs(ratio) * prices.tolerance
        return cls(mark, tolerance)

    def is_far(self, price: int, side: str) -> bool:
        """Only a price that is worse for this side is far: a low bid or a high ask costs its sender nothing."""
        return (price - self.mark if side == "buy" else self.mark - price) > self.tolerance

    def is_slip(self, price: int, side: str) -> bool:
        """Whether a far price is also off by a factor of five or has the wrong sign."""
        if not self.is_far(price, side):
            return False
        # To buy a combo with a negative mark is to sell its opposite.
        size = -price if self.mark < 0 else price
        if (side == "buy") == (self.mark >= 0):
            return size >= _SLIP_FACTOR * abs(self.mark)
        return size * _SLIP_FACTOR <= abs(self.mark)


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
    def prices(self) -> MarkedPrices | None:
        """Of a contract. The tolerance is half the mark, but from 0.2 % to 5 % of the index, and at least two ticks."""
        if (mark := units(self._document.get("markPrice"))) is None:
            return None
        index = self.index or 0
        return MarkedPrices(mark, max(min(max(mark // 2, index // 500), index // 20), 2 * (self.tick or 0)))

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
    remaining: int
    is_reduce_only: bool


def is_combo(name: str) -> bool:
    return "-COMBO-" in name


class MarketMemory:
    """A read that fails changes no mark. The time `oldest` of a read is a monotonic one.

    Threads share it without a lock: each change is one assignment, and a lost one only costs another read.
    """

    def __init__(self) -> None:
        self._listings: dict[str, dict[str, tuple[Listing | None, float]]] = {"instruments": {}, "combos": {}}
        self._volatilities: dict[tuple[str, datetime], tuple[int, int]] = {}
        self._read_at: dict[str, float] = {}
        self._orders: dict[tuple[str, str, str], OpenOrder] = {}
        self._paused_until: dict[str, float] = {}
        self._silent_until: float = -math.inf

    def pausing(self, glance: Glance) -> Glance:
        """`glance`, but it leaves out a path that has just failed, and every path if the failure kept it waiting."""

        async def read(path: str, query: dict[str, str]) -> Document | None:
            start = time.monotonic()
            if start < max(self._silent_until, self._paused_until.get(path, -math.inf)):
                return None
            if (document := await glance(path, query)) is None:
                now = time.monotonic()
                paused = {other: end for other, end in self._paused_until.items() if end > now}
                self._paused_until = {**paused, path: now + _PAUSE_SECONDS}
                if now - start > _SLOW_SECONDS:
                    self._silent_until = now + _PAUSE_SECONDS
            return document

        return read

    def listing(self, name: str) -> Listing | None:
        return self._row(name)[0]

    def read_at(self, name: str) -> float:
        """When its mark was read. That of a combo is as old as the oldest of its legs."""
        listing, read_at = self._row(name)
        return min([read_at, *(self._row(leg)[1] for leg in (listing.legs if listing else ()))])

    @property
    def volatilities_read_at(self) -> float:
        return self._read_at.get("oracle", -math.inf)

    def prices(self, name: str) -> MarkedPrices | None:
        if (listing := self.listing(name)) is None:
            return None
        if not is_combo(name):
            return listing.prices
        return MarkedPrices.of_legs(
            (ratio, None if is_combo(leg) else self.prices(leg)) for leg, ratio in listing.legs.items()
        )

    def volatilities(self, underlying: str, expiry: datetime) -> tuple[int, int] | None:
        """The lowest and the highest that the oracle has for an expiry."""
        return self._volatilities.get((underlying, expiry))

    def order(self, account: str, order: int | None, client_id: int | None) -> OpenOrder | None:
        return self._orders.get((account, "clientId", str(client_id)) if order is None else (account, "id", str(order)))

    def note_orders(self, account: str, document: Document | None, *, may_be_reduce_only: bool = False) -> None:
        """Takes the `orders` of a receipt or of an account. A receipt has no flags, so the caller supplies one."""
        if len(self._orders) > _ORDERS_MAX:
            self._orders = {}
        for row in rows(document, "orders"):
            # The receipt of an amendment does not give the side.
            earlier = self._orders.get((account, "id", str(row.get("id"))))
            side = row.get("side") or (earlier.side if earlier else None)
            if side and (price := units(row.get("price"))) is not None:
                is_reduce_only = row.get("reduceOnly", earlier.is_reduce_only if earlier else may_be_reduce_only)
                remaining = units(row.get("remaining"), CONTRACTS) or 0
                order = OpenOrder(str(row.get("instrument")), side, price, remaining, bool(is_reduce_only))
                for key in ("id", "clientId"):
                    if row.get(key) is not None:
                        self._orders[account, key, str(row[key])] = order

    async def read_marks(self, glance: Glance, names: Collection[str], oldest: float) -> None:
        """Reads those that are older than `oldest`, with one request for the contracts and one for the combos."""
        combos = [name for name in names if is_combo(name)]
        if self._unknown("combos", combos, oldest):
            await self._read_list(glance, "combos", combos)
        legs = (leg for name in combos if (listing := self.listing(name)) for leg in listing.legs)
        contracts = [name for name in {*names, *legs} if not is_combo(name)]
        match self._unknown("instruments", contracts, oldest):
            case [name]:
                found = (await glance(f"/v1/instruments/{name}", {}) or {}).get("instrument")
                if isinstance(found, dict):
                    self._listings["instruments"][name] = (Listing(found), time.monotonic())
            case [_, *_]:
                await self._read_list(glance, "instruments", contracts)

    async def read_all(self, glance: Glance, kind: str, oldest: float) -> None:
        """Reads all `instruments` or `combos`, which does not tell the node which of them are meant."""
        if not self._is_recent(kind, oldest):
            await self._read_list(glance, kind, ())

    async def read_volatilities(self, glance: Glance, oldest: float) -> None:
        if self._is_recent("oracle", oldest) or (oracle := await glance("/v1/oracle", {})) is None:
            return
        found: dict[tuple[str, datetime], tuple[int, int]] = {}
        for underlying in rows(oracle, "underlyings"):
            for expiry in rows(underlying, "expiries"):
                try:
                    values = [to_units(text, 6, "volatility") for text in expiry["volatilities"]]
                    found[underlying["name"], datetime.fromisoformat(expiry["expiry"])] = (min(values), max(values))
                except (LookupError, TypeError, ValueError):
                    continue
        self._volatilities = found
        self._read_at["oracle"] = time.monotonic()

    def _row(self, name: str) -> tuple[Listing | None, float]:
        return self._listings["combos" if is_combo(name) else "instruments"].get(name, (None, -math.inf))

    def _is_recent(self, kind: str, oldest: float) -> bool:
        return self._read_at.get(kind, -math.inf) >= oldest

    def _unknown(self, kind: str, names: Sequence[str], oldest: float) -> list[str]:
        known = self._listings[kind]
        return [name for name in names if name not in known or known[name][1] < oldest]

    async def _read_list(self, glance: Glance, kind: str, wanted: Sequence[str]) -> None:
        """Replaces the list, which also forgets expired contracts. Those of `wanted` that it lacks are not listed."""
        if (document := await glance(f"/v1/{kind}", {})) is None:
            return
        now = time.monotonic()
        listings: dict[str, tuple[Listing | None, float]] = dict.fromkeys(wanted, (None, now))
        listings.update((str(row.get("name")), (Listing(row), now)) for row in rows(document, kind))
        self._listings[kind] = listings
        self._read_at[kind] = now
