"""A local order book."""

from decimal import Decimal
from typing import NamedTuple, Self

from ._documents import Document, Event, decimal
from ._errors import ReadError, malformed_as
from ._names import canonical


class Level(NamedTuple):
    price: Decimal
    quantity: Decimal


class OrderBook:
    """The price levels of one instrument, kept current from the topic `books`.

    Give it every event of a stream that was opened without `after`: only such a stream starts with snapshots.
    """

    def __init__(self, instrument: str) -> None:
        self.instrument: str = canonical(instrument)
        # Of the snapshot or the last change.
        self.height: int = 0
        # The last snapshot, as the node sent it.
        self.document: Document = {}
        self._sides: dict[str, dict[Decimal, Decimal]] = {"bids": {}, "asks": {}}

    @classmethod
    def read(cls, document: Document) -> Self:
        book = cls(document["instrument"])
        book.apply(Event("bookSnapshot", document, None))
        return book

    @property
    def bids(self) -> list[Level]:
        """Best first."""
        return sorted(map(Level._make, self._sides["bids"].items()), reverse=True)

    @property
    def asks(self) -> list[Level]:
        """Best first."""
        return sorted(map(Level._make, self._sides["asks"].items()))

    def apply(self, event: Event) -> bool:
        """Returns whether the event concerns this book. Any other is ignored."""
        if event.name not in ("bookSnapshot", "book") or event.document.get("instrument") != self.instrument:
            return False
        with malformed_as(ReadError, "a book"):
            self.height = int(event.document["height"])
            if event.name == "bookSnapshot":
                self.document = event.document
            for side, levels in self._sides.items():
                if event.name == "bookSnapshot":
                    levels.clear()
                for row in event.document[side]:
                    price, quantity = decimal(row["price"]), decimal(row["quantity"])
                    if quantity:
                        levels[price] = quantity
                    else:
                        levels.pop(price, None)
        return True
