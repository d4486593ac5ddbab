"""Prices, books and their history."""

from datetime import datetime
from decimal import Decimal

from .._actions import Side
from .._model import Model
from .._rounding import round_price, round_quantity
from .._wire import Amount


class Leg(Model):
    instrument: str
    ratio: int


class Combo(Model):
    name: str
    legs: list[Leg]
    tick: Decimal
    lot: Decimal
    volume: Decimal
    mark_price: Decimal | None
    best_bid: Decimal | None
    best_ask: Decimal | None
    implied_bid: Decimal | None
    implied_ask: Decimal | None

    def round_price(self, price: Amount | float, side: Side) -> Decimal:
        """As `Instrument.round_price`."""
        return round_price(price, self.tick, side)

    def round_quantity(self, quantity: Amount | float) -> Decimal:
        """As `Instrument.round_quantity`."""
        return round_quantity(quantity, self.lot)


class BookOrder(Model):
    order: int
    price: Decimal
    quantity: Decimal
    priority: int


class BookOrders(Model):
    instrument: str
    bids: list[BookOrder]
    asks: list[BookOrder]


class Greeks(Model):
    """Of one long contract, or of a position of `quantity`. `volatility` is an annual fraction."""

    instrument: str
    quantity: Decimal | None
    price: Decimal
    forward: Decimal
    volatility: Decimal
    days: Decimal
    delta: Decimal
    gamma: Decimal
    vega: Decimal
    theta: Decimal
    vega_per_point: Decimal
    theta_per_day: Decimal


class Trade(Model):
    sequence: int
    instrument: str
    price: Decimal
    quantity: Decimal
    taker_side: Side
    height: int
    time: datetime
    combo: str | None


class Coverage(Model):
    """Where the node's history begins."""

    complete: bool
    from_height: int
    from_time: datetime


class Trades(Model):
    trades: list[Trade]
    next: str | None
    coverage: Coverage | None
    height: int


class Candle(Model):
    time: datetime
    open: Decimal
    high: Decimal
    low: Decimal
    close: Decimal
    volume: Decimal
    turnover: Decimal
    trades: int


class Candles(Model):
    name: str
    interval: str
    candles: list[Candle]
    next: str | None
    coverage: Coverage
    height: int


class Ticker(Model):
    name: str
    from_: datetime
    time: datetime
    open: Decimal | None
    high: Decimal | None
    low: Decimal | None
    last: Decimal | None
    change: Decimal | None
    volume: Decimal
    turnover: Decimal
    trades: int
    best_bid: Decimal | None
    best_ask: Decimal | None
    mark_price: Decimal | None
    coverage: Coverage
    height: int


class Settlement(Model):
    expiry: datetime
    price: Decimal
    positions: int
    height: int
    time: datetime


class Settlements(Model):
    underlying: str
    settlements: list[Settlement]
    next: str | None
    coverage: Coverage
    height: int


class OracleExpiry(Model):
    expiry: datetime
    forward: Decimal
    volatilities: list[Decimal]
    confidence: Decimal
    # "observed", "carried" or "overdue".
    origin: str
    observed_at: datetime


class OracleUnderlying(Model):
    name: str
    index: Decimal
    round: int
    time: datetime
    confidence: Decimal
    price_range: Decimal
    next_price_range: Decimal
    expiries: list[OracleExpiry]


class Oracle(Model):
    round: int
    market_time: datetime
    underlyings: list[OracleUnderlying]
    height: int


class ListingRule(Model):
    underlying: str
    days: int
    weeks: int
    months: int
    quarters: int
    hour: int
    strikes: int
    step_ppm: int
    tick: Decimal
    lot: Decimal
    future_tick: Decimal
    future_lot: Decimal
    limit: int


class Liquidation(Model):
    account: str
    stage: str
    equity: Decimal
    maintenance: Decimal
    reward: Decimal
    found: int


class FundShare(Model):
    account: str
    amount: Decimal


class Funds(Model):
    insurance: Decimal
    house_capital: Decimal
    default_fund: Decimal
    members: list[FundShare]
    backstops: list[FundShare]


class Liquidations(Model):
    liquidations: list[Liquidation]
    funds: Funds
    height: int
