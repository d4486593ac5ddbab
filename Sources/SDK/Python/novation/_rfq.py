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

from ._actions import Action, Side, encode_legs, positive
from ._address import account_bytes
from ._errors import InvalidInput, malformed_as
from ._names import Names
from ._transaction import Header
from ._wire import CONTRACTS, DOLLARS, Amount, Reader, choice, counted, from_units, money, time_of

_DOMAIN: bytes = b"novation/firm-quote/v1"


@dataclass(frozen=True)
class FirmQuote:
    """A maker's signed offer to one taker. `side` is the maker's, and `price` the net price of the legs.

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
    """Trades on all of up to 8 firm quotes, or on none. Give (quote, quantity) to take a part of one."""

    quotes: Sequence[FirmQuote | tuple[FirmQuote, Amount]]

    def _encode(self, names: Names) -> bytes:
        if isinstance(self.quotes, FirmQuote) or not 1 <= len(self.quotes) <= 8:
            raise InvalidInput("Negotiate takes a list of 1 to 8 quotes")
        parts = [(part, part.quantity) if isinstance(part, FirmQuote) else part for part in self.quotes]
        rows = [_signed(quote.text) + positive(quantity, CONTRACTS, "quantity") for quote, quantity in parts]
        return bytes([17]) + counted(rows)


def sign_quote(
    header: Header, names: Names, taker: str, legs: Mapping[str, int], side: Side, quantity: Amount, price: Amount
) -> FirmQuote:
    with malformed_as(InvalidInput, "the firm quote"):
        if not 2 <= len(legs) <= 8 and list(legs.values()) != [1]:
            raise InvalidInput("a firm quote has one leg with ratio 1, or 2 to 8 legs")
        parties = header.account + bytes.fromhex(header.key.public) + account_bytes(taker, "taker")
        terms = choice(side, get_args(Side), "side") + money(price, "price") + positive(quantity, CONTRACTS, "quantity")
        body = (
            header.chain + parties + encode_legs(legs, names) + terms + struct.pack("<Qq", header.nonce, header.expiry)
        )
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
        if not json.loads(quote.text).items() <= json.loads(text).items():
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
