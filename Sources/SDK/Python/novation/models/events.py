"""The events of streams."""

from datetime import datetime
from decimal import Decimal

from .._actions import Side
from .._instrument import Instrument
from .._model import Model
from .accounts import AccountFill, AccountOrder
from .market import BookOrders, Greeks, Leg, Trade
from .network import Certificate, MarketChange, Measure


class InstrumentEvent(Model):
    """`state` is `listed` for a new contract, and `settling` at its expiry. A `Measure` halts a whole underlying."""

    instrument: str
    underlying: str
    expiry: datetime
    kind: str
    strike: Decimal | None
    state: str
    height: int


class InstrumentSnapshot(Model):
    instruments: list[Instrument]
    height: int


class MeasureSnapshot(Model):
    measures: list[Measure]
    height: int


class Mark(Model):
    """`state` is `open` only if the underlying trades too, and its prices are fresh."""

    instrument: str
    state: str
    tick: Decimal
    lot: Decimal
    mark_price: Decimal | None
    volatility: Decimal | None
    delta: Decimal | None
    gamma: Decimal | None
    vega_per_point: Decimal | None
    theta_per_day: Decimal | None


class ExpiryGreeks(Model):
    """All the contracts of one expiry. It replaces the one before."""

    underlying: str
    expiry: datetime
    forward: Decimal | None
    instruments: list[Mark]
    height: int


class GreeksEvent(Model):
    greeks: Greeks
    height: int


class SpeculativeEvent(Model):
    """A block that is not final yet, or was undone. Its effects are in `document`."""

    hash: str
    height: int


class BlockEvent(Model):
    height: int
    hash: str
    transactions: int
    timestamp: datetime


class LevelChange(Model):
    """A quantity of 0 removes the level."""

    price: Decimal
    quantity: Decimal


class BookEvent(Model):
    instrument: str
    height: int
    sequence: int | None
    bids: list[LevelChange]
    asks: list[LevelChange]


class OrdersEvent(Model):
    height: int
    books: list[BookOrders]


class ComboTradeEvent(Model):
    combo: str
    price: Decimal
    quantity: Decimal
    taker_side: Side
    legs: list[Trade]


class NegotiatedPart(Model):
    maker: str
    price: Decimal
    quantity: Decimal
    trades: list[Trade]


class NegotiatedTradeEvent(Model):
    taker_side: Side
    legs: list[Leg]
    parts: list[NegotiatedPart]


class PriceEvent(Model):
    """An index price, or the forward of an `expiry`."""

    underlying: str
    expiry: datetime | None
    round: int
    price: Decimal
    height: int


class SettlementEvent(Model):
    underlying: str
    expiry: datetime
    price: Decimal
    positions: int
    paid: Decimal
    height: int


class MarginCallEvent(Model):
    account: str
    equity: Decimal
    maintenance: Decimal
    height: int


class OutageAddOnEvent(Model):
    underlying: str
    add_on_ppm: int
    next_add_on_ppm: int
    next_at: datetime
    height: int


class LiquidationEvent(Model):
    account: str
    stage: str
    equity: Decimal
    maintenance: Decimal
    reward: Decimal
    height: int


class LiquidationEndedEvent(Model):
    account: str
    height: int


class PositionMovedEvent(Model):
    from_: str
    to: str
    instrument: str
    quantity: Decimal
    price: Decimal
    entry: Decimal
    height: int


class PositionsTransferredEvent(Model):
    from_: str
    to: str
    positions: int
    cash: Decimal
    from_fee: Decimal
    to_fee: Decimal
    height: int


class WaterfallEvent(Model):
    debtor: str
    layer: int
    payer: str
    amount: Decimal
    height: int


class SealEvent(Model):
    height: int
    transaction: str | None
    account: str | None
    state: str | None


class InterchainEvent(Model):
    """Of a swap, link or shard. The `detail` of `swapClaimed` is the preimage."""

    height: int
    subject: str
    number: int
    account: str | None
    amount: Decimal
    detail: str | None
    reason: str | None


class PrivateBookEvent(Model):
    kind: str
    height: int
    book: int
    seat: int
    number: int
    account: str | None
    amount: Decimal
    reason: str | None


class ValidatorChangeEvent(Model):
    """A change of the validators is `inForce`, `retrying` or `dropped`. The last two states have a `reason`."""

    id: int
    kind: str
    summary: str
    cause: str
    was_approved: bool
    state: str
    reason: str | None
    explanation: str | None
    absent: list[str]
    height: int


_NAMES: dict[type[Model], str] = {
    InstrumentEvent: "instrument",
    InstrumentSnapshot: "instrumentSnapshot",
    Measure: "measure",
    MeasureSnapshot: "measureSnapshot",
    ExpiryGreeks: "expiryGreeks",
    GreeksEvent: "greeks",
    SpeculativeEvent: "speculative undone",
    AccountFill: "fill",
    AccountOrder: "order",
    Trade: "trade",
    BookEvent: "book bookSnapshot",
    OrdersEvent: "orders orderSnapshot",
    Certificate: "certificate",
    MarketChange: "marketChange",
    ValidatorChangeEvent: "validatorChange",
    BlockEvent: "block",
    ComboTradeEvent: "comboTrade",
    NegotiatedTradeEvent: "negotiatedTrade",
    PriceEvent: "price",
    SettlementEvent: "settlement",
    MarginCallEvent: "marginCall",
    OutageAddOnEvent: "outageAddOn",
    LiquidationEvent: "liquidation",
    LiquidationEndedEvent: "liquidationEnded",
    PositionMovedEvent: "positionMoved",
    PositionsTransferredEvent: "positionsTransferred",
    WaterfallEvent: "waterfall",
    PrivateBookEvent: "privateBook",
    SealEvent: "sealQueued sealResolved sealClosed sealOpened sealAbandoned",
    InterchainEvent: "swapLocked swapClaimed swapRefunded linkOpened linkConnected linkStopped linkLimited "
    "linkRekeyed packetSent packetAccepted packetRefused packetSettled packetConceded "
    "parcelCollected shardAdmitted shardBondPosted shardBondReleased shardBondSlashed "
    "shardMessageSent shardMessageExecuted sentHome checkpointSigned checkpointPosted "
    "checkpointChallenged checkpointAccepted checkpointReverted shardClosed shardValued shardPaid",
}

EVENT_TYPES: dict[str, type[Model]] = {name: kind for kind, names in _NAMES.items() for name in names.split()}
