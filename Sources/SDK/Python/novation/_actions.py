"""The actions of a transaction. Prices and amounts are in dollars, and quantities in contracts."""

import struct
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass
from datetime import datetime
from typing import Any, Literal, get_args

from ._address import account_bytes
from ._errors import InvalidInput, malformed_as
from ._names import Names, expiry_of
from ._wire import (
    SECONDS,
    Amount,
    choice,
    counted,
    lots,
    money,
    optional_id,
    sized,
    timestamp,
    to_units,
    unsigned,
)

# In the order of their numbers.
Side = Literal["buy", "sell"]
TimeInForce = Literal["gtc", "ioc", "fok", "gtt", "auctionOnly", "gth"]
SelfTrade = Literal["cancelMaker", "cancelTaker", "cancelBoth", "decrement"]


class Action(ABC):
    """One step of a transaction. Its fields are checked when it is signed."""

    @abstractmethod
    def _encode(self, names: Names) -> bytes: ...


def encode_actions(actions: Sequence[Action], names: Names) -> list[bytes]:
    if not 1 <= len(actions) <= 1024:
        raise InvalidInput(f"a transaction holds 1 to 1,024 actions, not {len(actions)}")
    encoded: list[bytes] = []
    for index, action in enumerate(actions):
        if not isinstance(action, Action):
            raise InvalidInput(
                f"each argument must be an action, such as Place or MassQuote, not {type(action).__name__}"
            )
        with malformed_as(InvalidInput, f"action {index}"):
            encoded.append(action._encode(names))
    return encoded


def _instrument(name: str, names: Names) -> bytes:
    return struct.pack("<Q", names.id(name))


@dataclass(frozen=True)
class Place(Action):
    """A limit order in a contract or a combo.

    `good_till` is a time for `gtt` and a height for `gth`. `display` is the visible size of an iceberg.
    """

    instrument: str
    side: Side
    quantity: Amount
    price: Amount
    _: KW_ONLY
    time_in_force: TimeInForce = "gtc"
    good_till: datetime | int | None = None
    post_only: bool = False
    slide: bool = False
    reduce_only: bool = False
    self_trade: SelfTrade = "cancelMaker"
    client_id: int | None = None
    label: int | None = None
    display: Amount | None = None

    def _encode(self, names: Names) -> bytes:
        if self.slide and not self.post_only:
            raise InvalidInput("slide needs post_only")
        flags = (self.post_only, self.reduce_only, self.display is not None, self.slide, self.label is not None)
        return (
            b"\0"
            + _instrument(self.instrument, names)
            + choice(self.side, get_args(Side), "side")
            + lots(self.quantity, "quantity")
            + money(self.price, "price")
            + choice(self.time_in_force, get_args(TimeInForce), "time_in_force")
            + self._end()
            + bytes([sum(1 << bit for bit, is_set in enumerate(flags) if is_set)])
            + choice(self.self_trade, get_args(SelfTrade), "self_trade")
            + optional_id(self.client_id)
            + (b"" if self.label is None else unsigned(self.label, 4, "label"))
            + (b"" if self.display is None else lots(self.display, "display"))
        )

    def _end(self) -> bytes:
        if self.time_in_force == "gtt" and isinstance(self.good_till, datetime):
            return timestamp(self.good_till, "good_till")
        if self.time_in_force == "gth" and isinstance(self.good_till, int):
            return unsigned(self.good_till, 8, "good_till")
        if self.time_in_force in ("gtt", "gth") or self.good_till is not None:
            raise InvalidInput("good_till must be a datetime for gtt, a height for gth, and None otherwise")
        return b""


@dataclass(frozen=True, kw_only=True)
class Cancel(Action):
    """Cancels what exactly one field selects. `expiry` is written like a future, such as BTC-27MAR26."""

    order: int | None = None
    client_id: int | None = None
    instrument: str | None = None
    underlying: str | None = None
    expiry: str | None = None
    side: Side | None = None
    label: int | None = None
    quotes: bool = False
    triggers: bool = False
    all: bool = False

    def _encode(self, names: Names) -> bytes:
        selectors: dict[str, tuple[int, Callable[[Any], bytes]]] = {
            "order": (0, lambda number: unsigned(number, 8, "order")),
            "client_id": (1, lambda number: unsigned(number, 8, "client_id")),
            "instrument": (2, lambda name: _instrument(name, names)),
            "underlying": (3, lambda symbol: bytes([names.underlying(symbol)])),
            "all": (4, lambda _: b""),
            "expiry": (5, lambda name: _expiry(name, names)),
            "side": (6, lambda side: choice(side, get_args(Side), "side")),
            "quotes": (7, lambda _: b""),
            "label": (8, lambda number: unsigned(number, 4, "label")),
            "triggers": (30, lambda _: b""),
        }
        given = [(name, value) for name, value in vars(self).items() if value is not None and value is not False]
        if len(given) != 1:
            raise InvalidInput(f"Cancel takes exactly one of {', '.join(selectors)}")
        name, value = given[0]
        if name in ("quotes", "triggers", "all") and value is not True:
            raise InvalidInput(f"{name} must be True or False, not {value!r}")
        tag, encode = selectors[name]
        return bytes([1, tag]) + encode(value)


def _expiry(name: str, names: Names) -> bytes:
    number = names.id(name)
    if name.count("-") != 1:
        raise InvalidInput(f"expiry must be written like BTC-27MAR26, not {name!r}")
    return bytes([number >> 56]) + timestamp(expiry_of(number), "expiry")


@dataclass(frozen=True, kw_only=True)
class Amend(Action):
    """Changes the order with the ID `order` or `client_id`. `quantity` is the new remainder; 0 keeps it."""

    order: int | None = None
    client_id: int | None = None
    price: Amount
    quantity: Amount = 0

    def _encode(self, names: Names) -> bytes:
        if self.order is not None and self.client_id is None:
            target = b"\0" + unsigned(self.order, 8, "order")
        elif self.client_id is not None and self.order is None:
            target = b"\1" + unsigned(self.client_id, 8, "client_id")
        else:
            raise InvalidInput("Amend takes exactly one of order and client_id")
        return b"\2" + target + lots(self.quantity, "quantity") + money(self.price, "price")


@dataclass(frozen=True)
class Quote:
    """Both sides of one instrument in a `MassQuote`, each as (price, quantity). None withdraws a side."""

    instrument: str
    bid: tuple[Amount, Amount] | None = None
    ask: tuple[Amount, Amount] | None = None


@dataclass(frozen=True)
class MassQuote(Action):
    """Replaces the account's quotes in up to 512 instruments. Each side stands alone: check the receipt's `orders`."""

    quotes: Sequence[Quote]

    def _encode(self, names: Names) -> bytes:
        if not 1 <= len(self.quotes) <= 512:
            raise InvalidInput(f"MassQuote takes 1 to 512 quotes, not {len(self.quotes)}")
        rows = [_instrument(quote.instrument, names) + _side(quote.bid) + _side(quote.ask) for quote in self.quotes]
        return bytes([13]) + counted(rows)


def _side(side: tuple[Amount, Amount] | None) -> bytes:
    if side is None:
        return bytes(16)
    if not isinstance(side, tuple | list) or len(side) != 2:
        raise InvalidInput(f"a side of a quote must be (price, quantity) or None, not {side!r}")
    price, quantity = money(side[0], "price"), lots(side[1], "quantity")
    return price + quantity if any(quantity) else bytes(16)


@dataclass(frozen=True)
class Lease(Action):
    """A dead man's switch: cancels all the account's orders if it sends nothing for `seconds`. 0 ends the lease."""

    seconds: Amount

    def _encode(self, names: Names) -> bytes:
        return struct.pack("<Bq", 15, to_units(self.seconds, SECONDS, "seconds"))


@dataclass(frozen=True)
class CreateCombo(Action):
    """Lists a combo. `legs` maps instruments to ratios, which are negative for those that its buyer sells."""

    legs: Mapping[str, int]

    def _encode(self, names: Names) -> bytes:
        legs = sorted((names.id(name), to_units(ratio, 0, "ratio")) for name, ratio in self.legs.items())
        if not 2 <= len(legs) <= 8:
            raise InvalidInput(f"a combo has 2 to 8 legs, not {len(legs)}")
        if legs[0][1] <= 0:
            first = names.name(legs[0][0])
            raise InvalidInput(f"the ratio of {first} must be positive: negate all ratios, and trade the other side")
        return bytes([16]) + counted([struct.pack("<Qq", *leg) for leg in legs])


@dataclass(frozen=True)
class Transfer(Action):
    """Moves cash to the account with the ID or address `to`."""

    to: str
    amount: Amount

    def _encode(self, names: Names) -> bytes:
        return b"\6" + account_bytes(self.to, "to") + money(self.amount, "amount")


@dataclass(frozen=True)
class Withdraw(Action):
    """Requests a payout. `source` is an index in `custody.sources` of the genesis."""

    amount: Amount
    destination: str
    source: int = 0

    def _encode(self, names: Names) -> bytes:
        if not isinstance(self.destination, str) or not 1 <= len(self.destination.encode()) <= 128:
            raise InvalidInput("destination must be a str of 1 to 128 bytes")
        fields = money(self.amount, "amount") + sized(self.destination.encode())
        return b"\4" + fields if self.source == 0 else bytes([210]) + fields + unsigned(self.source, 1, "source")


@dataclass(frozen=True)
class RawAction(Action):
    """Any other action: its tag and fields as docs/spec/market/transactions.md gives them."""

    data: bytes

    def _encode(self, names: Names) -> bytes:
        if not isinstance(self.data, bytes) or not self.data:
            raise InvalidInput("RawAction takes bytes, starting with the action's tag")
        return self.data
