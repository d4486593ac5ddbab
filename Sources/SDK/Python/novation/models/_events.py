"""The class of each event of a stream, and the two classes that no Swift type gives."""

from dataclasses import field

from .._instrument import Instrument
from .._model import Model
from . import _answers


class InstrumentSnapshot(Model):
    instruments: list[Instrument]
    perpetuals: list[Instrument] = field(default_factory=list)
    height: int


class SpeculativeEvent(Model):
    """A block that is not final yet, or was undone. Its effects are in `document`."""

    hash: str
    height: int


_NAMES: dict[type[Model], str] = {
    _answers.InstrumentEvent: "instrument",
    InstrumentSnapshot: "instrumentSnapshot",
    _answers.PerpetualEvent: "perpetual",
    _answers.PerpetualGreeks: "perpetualGreeks",
    _answers.PerpetualSettlementEvent: "perpetualSettlement",
    _answers.FundingEvent: "funding",
    _answers.Measure: "measure",
    _answers.MeasureSnapshot: "measureSnapshot",
    _answers.ExpiryGreeks: "expiryGreeks",
    _answers.GreeksEvent: "greeks",
    SpeculativeEvent: "speculative undone",
    _answers.AccountFill: "fill",
    _answers.AccountOrder: "order",
    _answers.Trade: "trade",
    _answers.BookEvent: "book bookSnapshot",
    _answers.OrdersEvent: "orders orderSnapshot",
    _answers.Certificate: "certificate",
    _answers.MarketChange: "marketChange",
    _answers.ValidatorChangeEvent: "validatorChange",
    _answers.BlockEvent: "block",
    _answers.ComboTradeEvent: "comboTrade",
    _answers.NegotiatedTradeEvent: "negotiatedTrade",
    _answers.PriceEvent: "price",
    _answers.SettlementEvent: "settlement",
    _answers.MarginCallEvent: "marginCall",
    _answers.OutageAddOnEvent: "outageAddOn",
    _answers.LiquidationEvent: "liquidation",
    _answers.LiquidationEndedEvent: "liquidationEnded",
    _answers.PositionMovedEvent: "positionMoved",
    _answers.PositionsTransferredEvent: "positionsTransferred",
    _answers.WaterfallEvent: "waterfall",
    _answers.PrivateBookEvent: "privateBook",
    _answers.SealEvent: "sealQueued sealResolved sealClosed sealOpened sealAbandoned",
    _answers.InterchainEvent: "swapLocked swapClaimed swapRefunded linkOpened linkConnected linkStopped linkLimited "
    "linkRekeyed packetSent packetAccepted packetRefused packetSettled packetConceded "
    "parcelCollected shardAdmitted shardBondPosted shardBondReleased shardBondSlashed "
    "shardMessageSent shardMessageExecuted sentHome checkpointSigned checkpointPosted "
    "checkpointChallenged checkpointAccepted checkpointReverted shardClosed shardValued shardPaid",
}

EVENT_TYPES: dict[str, type[Model]] = {name: kind for kind, names in _NAMES.items() for name in names.split()}
