"""Request for quote (RFQ-1 to RFQ-5): firm quotes, and the action that trades on them."""

import json
import struct
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import get_args

from nacl.exceptions import BadSignatureError
from nacl.signing import VerifyKey

from ._actions import Action, Side, positive
from ._address import account_bytes
from ._errors import InvalidInput, malformed_as
from ._names import Names
from ._spread import Spread
from ._transaction import Header
from ._wire import CONTRACTS, DOLLARS, Amount, Reader, choice, counted, from_units, money, time_of, to_units

_DOMAIN: bytes = b"novation/firm-quote/v1"


@dataclass(frozen=True)
class FirmQuote:
    """A maker's signed offer to one taker. `side` is the maker's, and `price` the net price of the legs.

    Its fields are in the network's form of the legs, which may be the entered one reversed or divided.
    Hand over `text`, which is also the file of `novation rfq`, and read it with `Trader.read_quote`.
    """

    maker: str
    taker: str
    legs: dict[str, int]
    side: Side
    price: Decimal
    quantity: Decimal
    expires: datetime
    text: str = field(repr=False)


@dataclass(frozen=True)
class Negotiate(Action):
    """Trades on up to 8 firm quotes with the same legs and side, in one step.

    Several quotes need a `quantity`, which is taken from the best prices first. Or give each as (quote, quantity).
    """

    quotes: Sequence[FirmQuote | tuple[FirmQuote, Amount]]
    quantity: Amount | None = None

    def _encode(self, names: Names) -> bytes:
        rows = [_signed(quote.text) + positive(quantity, CONTRACTS, "quantity") for quote, quantity in self._uses()]
        return bytes([17]) + counted(rows)

    def _uses(self) -> list[tuple[FirmQuote, Amount]]:
        """The quotes that it trades on, each with its quantity."""
        if isinstance(self.quotes, FirmQuote) or not 1 <= len(self.quotes) <= 8:
            raise InvalidInput("Negotiate takes a list of 1 to 8 quotes")
        whole = [part for part in self.quotes if isinstance(part, FirmQuote)]
        parts = [part for part in self.quotes if not isinstance(part, FirmQuote)]
        first, *others = whole + [quote for quote, _ in parts]
        if any((quote.legs, quote.side) != (first.legs, first.side) for quote in others):
            raise InvalidInput("nothing was signed: the quotes must all have the same legs and side")
        if self.quantity is not None:
            if parts:
                raise InvalidInput("give Negotiate a quantity in all, or one for each quote, but not both")
            return _best_first(whole, self.quantity)
        # Each maker answers for the whole request, so the sum of several answers is more than the taker has asked for.
        if whole and others:
            raise InvalidInput(
                f"nothing was signed: {len(self.quotes)} quotes need a quantity; "
                "give Negotiate(quotes, quantity), or each as (quote, quantity)"
            )
        return parts or [(first, first.quantity)]


def _best_first(quotes: Sequence[FirmQuote], quantity: Amount) -> list[tuple[FirmQuote, Amount]]:
    positive(quantity, CONTRACTS, "quantity")
    missing = to_units(quantity, CONTRACTS, "quantity")
    uses: list[tuple[FirmQuote, Amount]] = []
    for quote in sorted(quotes, key=lambda quote: quote.price, reverse=quotes[0].side == "buy"):
        if (taken := min(missing, to_units(quote.quantity, CONTRACTS, "quantity"))) > 0:
            uses.append((quote, from_units(taken, CONTRACTS)))
            missing -= taken
    if missing:
        raise InvalidInput(f"quantity exceeds the total quoted by {from_units(missing, CONTRACTS)} contracts")
    return uses


def sign_quote(
    header: Header, names: Names, taker: str, legs: Mapping[str, int], side: Side, quantity: Amount, price: Amount
) -> FirmQuote:
    spread = Spread(legs, names, fewest=1)
    with malformed_as(InvalidInput, "the firm quote"):
        listed_price = spread.listed_price(price)
        if listed_price <= 0 and len(legs) == 1:
            raise InvalidInput("nothing was signed: the price of a single contract must be above zero")
        parties = header.account + bytes.fromhex(header.key.public) + account_bytes(taker, "taker")
        terms = (
            choice(spread.listed_side(side), get_args(Side), "side")
            + money(listed_price, "price")
            + positive(spread.listed_quantity(quantity), CONTRACTS, "quantity")
        )
        body = header.chain + parties + spread.encode() + terms + struct.pack("<Qq", header.nonce, header.expiry)
    return _decode(body + header.key.sign(_DOMAIN + body), names)


def read_quote(text: str | bytes, chain_id: str, names: Names) -> FirmQuote:
    with malformed_as(InvalidInput, "the firm quote"):
        data = _signed(text)
        quote = _decode(data, names)
        if data[:32].hex() != chain_id:
            raise InvalidInput("the firm quote was signed for another network")
        try:
            VerifyKey(data[64:96]).verify(_DOMAIN + data[:-64], data[-64:])
        except BadSignatureError:
            raise InvalidInput("the firm quote has an invalid signature") from None
        # An underlying that is new to the client fails here, so that the client learns it.
        for leg in json.loads(text)["legs"]:
            names.id(leg["instrument"])
        if json.loads(quote.text) != json.loads(text):
            raise InvalidInput("the firm quote differs from what its maker signed")
        return quote


def _signed(text: str | bytes) -> bytes:
    return bytes.fromhex(json.loads(text)["bytes"])


def _decode(data: bytes, names: Names) -> FirmQuote:
    reader = Reader(data)
    maker, signer, taker = (key.hex() for key in reader.fields("32x32s32s32s"))
    legs = [(names.name(reader.integer("Q")), reader.integer("q")) for _ in reader.count()]
    side = get_args(Side)[reader.integer("B")]
    price, quantity = from_units(reader.integer("q"), DOLLARS), from_units(reader.integer("q"), CONTRACTS)
    expiry = reader.integer("8xq64x")
    # The taker would sign them as its own.
    if not reader.is_at_end:
        raise ValueError("there are bytes after the signature")
    document = {
        "maker": maker,
        "signer": signer,
        "taker": taker,
        "legs": [{"instrument": name, "ratio": ratio} for name, ratio in legs],
        "side": side,
        "price": f"{price:f}",
        "quantity": f"{quantity:f}",
        "expires": f"{time_of(expiry):%Y-%m-%dT%H:%M:%S}.{expiry % 10**9:09}".rstrip("0").rstrip(".") + "Z",
        "bytes": data.hex(),
    }
    return FirmQuote(maker, taker, dict(legs), side, price, quantity, time_of(expiry), json.dumps(document))
