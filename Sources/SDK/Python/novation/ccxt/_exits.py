"""The `stopLoss` and `takeProfit` of an entry. Each becomes a trigger that closes what the entry fills (TRIG-7)."""

from collections.abc import Mapping
from dataclasses import dataclass
from decimal import Decimal
from typing import Any, Self, cast

from .._actions import Place, Side
from .._instrument import Instrument
from .._triggers import Source, Stop, TakeProfit, Trigger
from ._arguments import in_millionths, one_of, positive, rounded_amount, rounded_price
from ._library import ccxt

EXIT_NAMES: tuple[str, ...] = ("stopLoss", "takeProfit")
_KEYS: tuple[str, ...] = ("triggerPrice", "price", "type", "priceType", "amount")
_OTHER_SPELLINGS: dict[str, str] = {"stopPrice": "triggerPrice", "triggerPriceType": "priceType"}


@dataclass(frozen=True)
class Exit:
    name: str
    level: Decimal
    source: Source
    # None for a market stop.
    price: Decimal | None
    amount: Decimal | None

    @classmethod
    def read(cls, name: str, value: object) -> Self | None:
        """From ccxt's dict, or from a bare level. None if it is empty, as some frameworks write an absent exit."""
        terms = _terms(name, value if isinstance(value, Mapping) else {"triggerPrice": value})
        if not terms:
            return None
        kind = one_of(terms.get("type", "limit" if "price" in terms else "market"), f"{name}.type", "limit", "market")
        return cls(
            name=name,
            level=in_millionths(terms.get("triggerPrice"), f"{name}.triggerPrice"),
            source=cast(Source, one_of(terms.get("priceType", "mark"), f"{name}.priceType", "mark", "index")),
            price=positive(terms.get("price"), f"{name}.price") if kind == "limit" else None,
            amount=positive(terms["amount"], f"{name}.amount") if "amount" in terms else None,
        )

    def trigger(self, exchange: Any, symbol: str, contract: Instrument, entry: Place) -> Trigger:
        """`contract` has the present prices."""
        if self.amount is not None and rounded_amount(exchange, symbol, self.amount) != entry.quantity:
            raise ccxt.InvalidOrder(f"novation {self.name} closes all that its entry fills, and no other amount")
        side: Side = "sell" if entry.side == "buy" else "buy"
        kind: type[Stop] | type[TakeProfit] = Stop if self.name == "stopLoss" else TakeProfit
        if self.price is None:
            return kind.market(contract, side, entry.quantity, self.level, source=self.source, reduce_only=True)
        price = rounded_price(exchange, symbol, self.price)
        return kind(Place(contract.name, side, entry.quantity, price, reduce_only=True), self.level, source=self.source)


def _terms(name: str, given: Mapping[str, Any]) -> dict[str, Any]:
    terms: dict[str, Any] = {}
    for spelling, value in given.items():
        if value is None:
            continue
        key = _OTHER_SPELLINGS.get(spelling, spelling)
        if key not in _KEYS:
            raise ccxt.BadRequest(f"novation {name} has no key {spelling!r}; it takes {', '.join(_KEYS)}")
        if terms.setdefault(key, value) != value:
            raise ccxt.InvalidOrder(f"novation {name} has two different values for its {key}")
    return terms
