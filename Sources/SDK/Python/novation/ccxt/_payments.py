"""The events of the ledger that moved an account's cash."""

from collections import Counter
from dataclasses import dataclass
from datetime import datetime

from ..models import LedgerEvent

# ccxt's type for each of the node's. Any other, such as a payment into the default fund, counts as a transfer.
_TYPES: dict[str, str] = {
    **dict.fromkeys(("trade", "gain", "positionMoved"), "trade"),
    **dict.fromkeys(("deposit", "withdrawal", "withdrawalRefused"), "transaction"),
    **dict.fromkeys(("sealQueued", "sealResolved"), "fee"),
    "settlement": "settlement",
}


@dataclass(frozen=True)
class Payment:
    id: str
    type: str
    event: LedgerEvent

    @property
    def time(self) -> datetime:
        return self.event.time


def payments_in(events: list[LedgerEvent]) -> list[Payment]:
    """Takes whole blocks, because the legs of a combo trade share a number and differ only by their place.

    An option that expires worthless pays nothing, but it still gets an entry, so that every expiry leaves a record.
    """
    places: Counter[int] = Counter()
    payments: list[Payment] = []
    for event in events:
        if event.amount or event.fee or event.type == "settlement":
            places[event.sequence] += 1
            payments.append(
                Payment(f"{event.sequence}-{places[event.sequence]}", _TYPES.get(event.type, "transfer"), event)
            )
    return payments
