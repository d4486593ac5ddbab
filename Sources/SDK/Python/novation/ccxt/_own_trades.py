"""An account's trades, from the ledger or from its stream. A trade has the same ID in both, on every node."""

from collections import Counter
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal

from .._model import Document
from ..models.accounts import AccountFill, LedgerEvent

# A liquidation or a transfer can move a position without a trade. A program that adds up its fills needs those too.
LEDGER_TYPES: tuple[str, ...] = ("trade", "positionMoved")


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

    def of_fill(self, fill: AccountFill) -> OwnTrade | None:
        """None for a settlement, which ccxt does not count as a trade."""
        if fill.kind == "settlement":
            return None
        return self._trade(fill, fill.instrument, fill.side, fill.price, fill.quantity)

    def of_event(self, event: LedgerEvent) -> OwnTrade:
        if event.instrument is None or event.price is None or event.quantity is None:
            raise ValueError("a trade lacks its instrument, price or quantity")
        side = "buy" if event.quantity > 0 else "sell"
        return self._trade(event, event.instrument, side, event.price, abs(event.quantity))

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
