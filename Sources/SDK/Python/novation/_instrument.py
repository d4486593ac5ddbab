"""A contract's terms and prices."""

from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Literal, Self

from ._model import Document, read_fields
from ._rounding import round_price, round_quantity
from ._wire import Amount


@dataclass(frozen=True)
class Instrument:
    """A listed future or option. A price is None while there is none. `document` holds all that the node sent."""

    name: str
    underlying: str
    kind: str
    expiry: datetime
    state: str
    tick: Decimal
    lot: Decimal
    strike: Decimal | None
    mark_price: Decimal | None
    index: Decimal | None
    best_bid: Decimal | None
    best_ask: Decimal | None
    last_price: Decimal | None = None
    volume: Decimal | None = None
    open_interest: Decimal | None = None
    settlement_price: Decimal | None = None
    document: Document = field(default_factory=dict, repr=False, compare=False)

    @classmethod
    def read(cls, row: Document) -> Self:
        return cls(**read_fields(cls, row), document=row)

    def round_price(self, price: Amount | float, side: Literal["buy", "sell"]) -> Decimal:
        """The nearest multiple of the tick that is no worse for this side: down for a buy, and up for a sell."""
        return round_price(price, self.tick, side)

    def round_quantity(self, quantity: Amount | float) -> Decimal:
        """The nearest multiple of the lot that is no larger. It is 0 for less than one lot."""
        return round_quantity(quantity, self.lot)
