"""Trade on a Novation network, and verify its proofs. The manual is docs/python.md."""

from ._actions import Action, Amend, Cancel, CreateCombo, Lease, MassQuote, Place, Quote, RawAction, Transfer, Withdraw
from ._address import address
from ._book import Level, OrderBook
from ._client import Client
from ._documents import Account, Event, Fill, Holdings, Instrument, Order, OrderResult, Position, Receipt
from ._errors import InvalidInput, NotSent, NovationError, ProofError, ReadError, Rejected, Unknown
from ._key import Key
from ._stream import Stream
from ._trader import Trader
from ._transaction import Transaction
from ._verifier import Proven, Verifier

__all__ = [
    "Account",
    "Action",
    "Amend",
    "Cancel",
    "Client",
    "CreateCombo",
    "Event",
    "Fill",
    "Holdings",
    "Instrument",
    "InvalidInput",
    "Key",
    "Lease",
    "Level",
    "MassQuote",
    "NotSent",
    "NovationError",
    "Order",
    "OrderBook",
    "OrderResult",
    "Place",
    "Position",
    "ProofError",
    "Proven",
    "Quote",
    "RawAction",
    "ReadError",
    "Receipt",
    "Rejected",
    "Stream",
    "Trader",
    "Transaction",
    "Transfer",
    "Unknown",
    "Verifier",
    "Withdraw",
    "address",
]
