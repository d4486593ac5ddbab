"""A contract's terms and prices."""

from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Self

from ._model import Document, read_fields
from ._rounding import Tradable

EXPIRED_STATES: tuple[str, ...] = ("settling", "settled")


@dataclass(frozen=True)
class Instrument(Tradable):
    """A listed future, perpetual or option, which has an `expiry` unless it is a perpetual.

    A price is None while there is none. `document` holds all that the node sent.
    """

    name: str
    underlying: str
    kind: str
    expiry: datetime | None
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

    @property
    def is_option(self) -> bool:
        return self.kind in ("call", "put")

    @classmethod
    def read(cls, row: Document) -> Self:
        return cls(**read_fields(cls, row), document=row)


def contracts_in(listing: Document) -> list[Instrument]:
    """Of an answer of `/v1/instruments`, which has the perpetuals in a list of their own."""
    return list(map(Instrument.read, (*listing["instruments"], *(listing.get("perpetuals") or ()))))
