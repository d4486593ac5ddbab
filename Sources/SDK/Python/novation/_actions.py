"""The actions on orders and quotes. Prices and amounts are in dollars, and quantities in contracts."""

import struct
from abc import abstractmethod
from collections.abc import Callable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace
from datetime import datetime
from typing import Any, ClassVar, Literal, Self, get_args

from ._errors import InvalidInput, malformed_as
from ._instrument import Instrument
from ._names import Names, expiry_of, is_perpetual
from ._spread import Spread
from ._wire import (
    CONTRACTS,
    DOLLARS,
    SECONDS,
    Amount,
    choice,
    counted,
    fraction,
    from_units,
    is_percentage,
    lots,
    money,
    optional_id,
    timestamp,
    to_units,
    unsigned,
)

# In the order of their numbers.
Side = Literal["buy", "sell"]
TimeInForce = Literal["gtc", "ioc", "fok", "gtt", "auctionOnly", "gth"]
SelfTrade = Literal["cancelMaker", "cancelTaker", "cancelBoth", "decrement"]
_SIDES, _TIMES_IN_FORCE, _SELF_TRADES = map(get_args, (Side, TimeInForce, SelfTrade))

# It stands before another selector, and limits that to resting orders.
_RESTING_SELECTOR: int = 9


# It is not an `ABC`, because that makes `isinstance` several times slower, and each order passes dozens of those tests.
class Action:
    """One step of a transaction. Its fields are checked when it is signed."""

    @abstractmethod
    def _encode(self, names: Names) -> bytes:
        raise InvalidInput("give a kind of action, such as Place or MassQuote")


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
    return struct.pack("<Q", names.resolve(name))


def positive(amount: Amount, places: int, name: str) -> bytes:
    if (units := to_units(amount, places, name)) <= 0:
        raise InvalidInput(f"{name} must be positive, not {amount}")
    return struct.pack("<q", units)


def positive_or_none(amount: Amount | None, places: int, name: str, meaning: str) -> bytes:
    """For a field in which the network gives 0 another `meaning`. Only None asks for that, never a computed 0."""
    if amount is None:
        return bytes(8)
    if to_units(amount, places, name) == 0:
        raise InvalidInput(f"{name} must be positive, not 0; None {meaning}")
    return positive(amount, places, name)


def by_instrument(amounts: Mapping[str, Amount], places: int, what: str, names: Names) -> bytes:
    rows = sorted((names.resolve(name), to_units(amount, places, what)) for name, amount in amounts.items())
    return counted([struct.pack("<Qq", *row) for row in rows])


def _label(number: int) -> bytes:
    if number == 0:
        raise InvalidInput("label must not be 0")
    return unsigned(number, 4, "label")


@dataclass(frozen=True)
class Volatility:
    """An option's price as an annual implied volatility: "0.65" or "65%". The network reprices the resting order.

    From 500 % up it needs the percent sign, because 12 may be meant as 12 %.
    """

    value: Amount
    _EXPLICIT_FROM: ClassVar[int] = 5 * 10**6

    def _millionths(self) -> int:
        millionths = fraction(self.value, "volatility")
        if millionths >= self._EXPLICIT_FROM and not is_percentage(self.value):
            percent, hundredfold = (f"{from_units(millionths, places):f}".rstrip("0").rstrip(".") for places in (6, 4))
            raise InvalidInput(f'volatility {self.value} has no unit; write "{percent}%" or "{hundredfold}%"')
        if millionths <= 0:
            raise InvalidInput(f"volatility must be positive, not {self.value}")
        return millionths


@dataclass(frozen=True)
class Place(Action):
    """A limit order in a contract or a combo.

    `good_till` is a time for `gtt` and a height for `gth`. `display` is the visible size of an iceberg.
    `reduce_only=None` means no, except in a trigger that has something to close.
    """

    instrument: str
    side: Side
    quantity: Amount
    price: Amount | Volatility
    _: KW_ONLY
    time_in_force: TimeInForce = "gtc"
    good_till: datetime | int | None = None
    post_only: bool = False
    slide: bool = False
    reduce_only: bool | None = None
    self_trade: SelfTrade = "cancelMaker"
    client_id: int | None = None
    label: int | None = None
    display: Amount | None = None
    # The price that `market` was given.
    _around: Amount | None = field(default=None, repr=False, compare=False)

    # The legs that `spread` was given, until the trader has found their combo.
    _legs: Mapping[str, int] | None = field(default=None, repr=False, compare=False)

    @classmethod
    def spread(cls, legs: Mapping[str, int], side: Side, quantity: Amount, price: Amount, **options: Any) -> Self:
        """An order for 2 to 8 legs by ratio, in any order and with any signs. `options` are those of `Place`.

        Its buyer buys the legs with positive ratios, sells the others, and pays `price` for each contract. Only an
        unsealed `Trader.submit` takes it, and creates the combo if there is none. The receipt and amendments use that
        combo's own side, quantity and price.
        """
        with malformed_as(InvalidInput, "the spread"):
            return cls(str(legs), side, quantity, price, _legs={**legs}, **options)

    def _turned(self, spread: Spread) -> Self:
        """The same trade in the terms of the listed legs. It still lacks the combo's name."""
        if isinstance(self.price, Volatility):
            raise InvalidInput("a spread needs a price in dollars")
        return replace(
            self,
            side=spread.listed_side(self.side),
            quantity=spread.listed_quantity(self.quantity),
            price=spread.listed_price(self.price),
            display=None if self.display is None else spread.listed_quantity(self.display),
            _legs=None,
        )

    @classmethod
    def market(
        cls,
        contract: Instrument,
        side: Side,
        quantity: Amount,
        around: Amount,
        *,
        slippage: Amount = "0.01",
        reduce_only: bool | None = None,
        client_id: int | None = None,
    ) -> Self:
        """An `ioc` order. Its limit is the first tick that reaches `around`, and up to `slippage` more.

        `slippage` is a fraction or a percentage: "0.01" or "1%". It does not help if `around` is itself absurd, so
        the trader refuses the order if it would trade far from the mark.
        """
        if not isinstance(contract, Instrument):
            raise InvalidInput("a market order needs the tick: give client.instrument(name) in place of the name")
        ppm, price, tick = (
            fraction(slippage, "slippage"),
            to_units(around, DOLLARS, "price"),
            to_units(contract.tick, DOLLARS, "tick"),
        )
        if not 0 <= ppm < 10**6:
            raise InvalidInput(f"slippage must be a fraction from 0 to below 1, not {slippage}")
        if price <= 0:
            raise InvalidInput(f"a market order needs a positive price, not {around}")
        room = price * ppm // 10**6 // tick
        ticks = -(-price // tick) + room if side == "buy" else max(1, price // tick - room)
        limit = from_units(ticks * tick, DOLLARS)
        order = cls(
            contract.name, side, quantity, limit, time_in_force="ioc", reduce_only=reduce_only, client_id=client_id
        )
        return replace(order, _around=around)

    def _encode(self, names: Names) -> bytes:
        if isinstance(self.price, Volatility):
            return bytes([41]) + replace(self, price=0)._order(names) + struct.pack("<q", self.price._millionths())
        return b"\0" + self._order(names)

    def _order(self, names: Names) -> bytes:
        if isinstance(self.price, Volatility):
            raise InvalidInput("a triggered or linked order needs a price in dollars")
        if self._legs is not None:
            raise InvalidInput("Place.spread works only as an action of its own in submit; else name the combo")
        if self.slide and not self.post_only:
            raise InvalidInput("slide needs post_only")
        flags = (self.post_only, self.reduce_only, self.display is not None, self.slide, self.label is not None)
        return (
            _instrument(self.instrument, names)
            + choice(self.side, _SIDES, "side")
            + lots(self.quantity, "quantity")
            + money(self.price, "price")
            + choice(self.time_in_force, _TIMES_IN_FORCE, "time_in_force")
            + self._end()
            + bytes([sum(1 << bit for bit, is_set in enumerate(flags) if is_set)])
            + choice(self.self_trade, _SELF_TRADES, "self_trade")
            + optional_id(self.client_id)
            + (b"" if self.label is None else _label(self.label))
            + (b"" if self.display is None else positive(self.display, CONTRACTS, "display"))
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
    """Cancels what exactly one field selects. `expiry` is written like BTC-27MAR26.

    `instrument`, `underlying`, `expiry` and `side` select resting orders, so that a position keeps its stop. With
    `all=True` beside them they select stops and take-profits too, as they always do before protocol version 7.
    """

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

    @property
    def _has_scope(self) -> bool:
        return any(scope is not None for scope in (self.instrument, self.underlying, self.expiry, self.side))

    def _encode(self, names: Names) -> bytes:
        selectors: dict[str, tuple[int, Callable[[Any], bytes]]] = {
            "order": (0, lambda number: unsigned(number, 8, "order")),
            "client_id": (1, lambda number: unsigned(number, 8, "client_id")),
            "instrument": (2, lambda name: _instrument(name, names)),
            "underlying": (3, lambda symbol: bytes([names.underlying(symbol)])),
            "all": (4, lambda _: b""),
            "expiry": (5, lambda name: _expiry(name, names)),
            "side": (6, lambda side: choice(side, _SIDES, "side")),
            "quotes": (7, lambda _: b""),
            "label": (8, _label),
            "triggers": (30, lambda _: b""),
        }
        fields = {**vars(self), "all": False} if self._has_scope and self.all is True else vars(self)
        given = [(name, value) for name, value in fields.items() if value is not None and value is not False]
        if len(given) != 1:
            raise InvalidInput(f"Cancel takes exactly one of {', '.join(selectors)}")
        name, value = given[0]
        if name in ("quotes", "triggers", "all") and value is not True:
            raise InvalidInput(f"{name} must be True or False, not {value!r}")
        tag, encode = selectors[name]
        leaves_triggers = self._has_scope and not self.all
        return bytes([1, _RESTING_SELECTOR, tag] if leaves_triggers else [1, tag]) + encode(value)


def _expiry(name: str, names: Names) -> bytes:
    number = names.resolve(name)
    if is_perpetual(number):
        raise InvalidInput(f"{name} has no expiry: select it with instrument")
    if name.count("-") != 1:
        raise InvalidInput(f"expiry must be written like BTC-27MAR26, not {name!r}")
    return bytes([number >> 56]) + timestamp(expiry_of(number), "expiry")


@dataclass(frozen=True, kw_only=True)
class Amend(Action):
    """Changes the order with the ID `order` or `client_id`. `quantity` is the new remainder. None keeps a value.

    From protocol version 6, `total` can take the place of `quantity`. It includes what has filled, also while the
    amendment is on its way. A total that is filled already cancels the order.

    From version 7 it can also change a stop or a take-profit: its `level`, its size, and as `price` its limit. Before
    that version the network needs a price, so the trader reads the present one, and a sealed amendment must give it.
    """

    order: int | None = None
    client_id: int | None = None
    price: Amount | None = None
    quantity: Amount | None = None
    total: Amount | None = None
    level: Amount | None = None

    def _encode(self, names: Names) -> bytes:
        if self.order is not None and self.client_id is None:
            target = b"\0" + unsigned(self.order, 8, "order")
        elif self.client_id is not None and self.order is None:
            target = b"\1" + unsigned(self.client_id, 8, "client_id")
        else:
            raise InvalidInput("Amend takes exactly one of order and client_id")
        if self.quantity is not None and self.total is not None:
            raise InvalidInput("Amend takes at most one of quantity and total")
        tag, name, size = (2, "quantity", self.quantity) if self.total is None else (231, "total", self.total)
        quantity = positive_or_none(size, CONTRACTS, name, "keeps it, and Cancel removes the order")
        if self.price is not None and self.level is None:
            return bytes([tag]) + target + quantity + money(self.price, "price")
        if size is None and self.level is None:
            raise InvalidInput("Amend needs a price, a quantity or a level")
        price = b"\0" if self.price is None else b"\1" + money(self.price, "price")
        level = b"\0" if self.level is None else b"\1" + positive(self.level, DOLLARS, "level")
        return bytes([232]) + target + bytes([self.total is not None]) + quantity + price + level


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
    """A dead man's switch: cancels the signing key's orders if that key sends nothing for `seconds`. None ends it.

    A stop or take-profit that closes a position stays. Before protocol version 7, an account has one switch, which
    every key renews and which cancels the orders of all.
    """

    seconds: Amount | None

    def _encode(self, names: Names) -> bytes:
        return bytes([15]) + positive_or_none(self.seconds, SECONDS, "seconds", "turns the switch off")


@dataclass(frozen=True)
class Protect(Action):
    """Market maker protection: pulls the quotes in an underlying when their fills within `window` reach a limit.

    The limits are contracts, net delta, net vega in dollars per point, and fills. New quotes are then rejected for
    `freeze`, or without one until the next `Protect`, which also resets the counts. Both times are in seconds.

    None keeps the present value, which takes a read of the account. To replace the protection as a whole, put an
    `Unprotect` before it in the same transaction.
    """

    underlying: str
    _: KW_ONLY
    window: Amount
    quantity: Amount | None = None
    delta: Amount | None = None
    vega: Amount | None = None
    trades: int | None = None
    freeze: Amount | None = None

    def _encode(self, names: Names) -> bytes:
        if self.trades == 0:
            raise InvalidInput("trades must be positive, not 0; None keeps the present limit")
        limits = (
            positive_or_none(self.quantity, CONTRACTS, "quantity", "keeps the present limit")
            + positive_or_none(self.delta, CONTRACTS, "delta", "keeps the present limit")
            + positive_or_none(self.vega, DOLLARS, "vega", "keeps the present limit")
            + unsigned(0 if self.trades is None else self.trades, 4, "trades")
        )
        if not any(limits):
            raise InvalidInput("Protect needs one of quantity, delta, vega and trades; Unprotect removes the limits")
        freeze = positive_or_none(self.freeze, SECONDS, "freeze", "keeps the present freeze")
        return (
            bytes([14, names.underlying(self.underlying)]) + positive(self.window, SECONDS, "window") + limits + freeze
        )


@dataclass(frozen=True)
class Unprotect(Action):
    """Removes an underlying's protection."""

    underlying: str

    def _encode(self, names: Names) -> bytes:
        # Any valid window, with no limits.
        return struct.pack("<BBq36x", 14, names.underlying(self.underlying), 10**SECONDS)


@dataclass(frozen=True)
class CreateCombo(Action):
    """Lists a combo. `legs` maps instruments to ratios, which are negative for those that its buyer sells.

    Legs that the network would reverse or divide are refused. `Place.spread` trades those.
    """

    legs: Mapping[str, int]

    def _encode(self, names: Names) -> bytes:
        spread = Spread(self.legs, names)
        spread.require_as_listed()
        return bytes([16]) + spread.encode()


@dataclass(frozen=True)
class RawAction(Action):
    """An action as bytes: its tag and fields as docs/spec/market/transactions.md gives them."""

    data: bytes

    def _encode(self, names: Names) -> bytes:
        if not isinstance(self.data, bytes) or not self.data:
            raise InvalidInput("RawAction takes bytes, starting with the action's tag")
        return self.data
