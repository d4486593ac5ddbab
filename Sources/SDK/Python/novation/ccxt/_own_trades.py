"""An account's trades, from the ledger or from its stream. A trade has the same ID in both, on every node."""

from collections import Counter
from dataclasses import dataclass
from datetime import datetime
from decimal import ROUND_DOWN, Decimal

from .._model import Document
from ..models import AccountFill, LedgerEvent

# A liquidation, a transfer or an expiry changes a position without a trade. A program that adds up its fills needs
# those too, so they count as trades without an order.
LEDGER_TYPES: tuple[str, ...] = ("trade", "positionMoved", "settlement")


@dataclass(frozen=True)
class OwnTrade:
    id: str
    instrument: str
    side: str
    price: Decimal
    quantity: Decimal
    fee: Decimal
    order: int | None
    role: str | None
    time: datetime
    document: Document


class OwnTrades:
    """Takes whole blocks' events in their order, because a move has no number but its place in the block."""

    def __init__(self) -> None:
        self._height: int = 0
        self._moves: Counter[str] = Counter()

    def of_fill(self, fill: AccountFill) -> OwnTrade:
        return self._trade(fill, fill.instrument, fill.side, fill.price, fill.quantity)

    def of_event(self, event: LedgerEvent) -> OwnTrade:
        if event.instrument is None or event.price is None or event.quantity is None:
            raise ValueError("a trade lacks its instrument, price or quantity")
        change, price = event.quantity, event.price
        if event.type == "settlement":
            # The event has the position that ends, and the underlying's price. An option closes at its payoff.
            change = -event.quantity
            if event.instrument.endswith(("-C", "-P")):
                price = abs((event.amount or Decimal(0)) / change).quantize(Decimal("0.000001"), ROUND_DOWN)
        return self._trade(event, event.instrument, "buy" if change > 0 else "sell", price, abs(change))

    def _trade(
        self, source: AccountFill | LedgerEvent, instrument: str, side: str, price: Decimal, quantity: Decimal
    ) -> OwnTrade:
        return OwnTrade(
            id=self._move_id(source.height, instrument) if source.trade is None else str(source.trade),
            instrument=instrument,
            side=side,
            price=price,
            quantity=quantity,
            fee=source.fee or Decimal(0),
            # A negotiated trade has no order, which the ledger writes as 0.
            order=source.order or None,
            role=source.role,
            time=source.time,
            document=source.document,
        )

    def _move_id(self, height: int, instrument: str) -> str:
        if height != self._height:
            self._height = height
            self._moves.clear()
        self._moves[instrument] += 1
        return f"{height}-{instrument}-{self._moves[instrument]}"
