"""A swap's lock. It is read from a record of the state, and not from JSON."""

from datetime import datetime
from decimal import Decimal

from .._model import Model


class HashLock(Model):
    """The locked side of a swap. An outage postpones the refund beyond `refund_from`."""

    hash: str
    payer: str
    recipient: str
    amount: Decimal
    refund_from: datetime
