"""An account's positions, P&L and levels of margin, and what a move of each price would do."""

from datetime import datetime
from decimal import Decimal

from .._model import Model
from .accounts import GreeksTotal, Margin, OpenOrder, WaitingTrigger


class PositionGreeks(Model):
    """Those of one long contract, times the signed quantity."""

    delta: Decimal
    gamma: Decimal
    vega_per_point: Decimal
    theta_per_day: Decimal


class RiskPosition(Model):
    instrument: str
    quantity: Decimal
    average_price: Decimal
    mark_price: Decimal | None
    unrealised: Decimal | None
    greeks: PositionGreeks | None


class RiskProfit(Model):
    realised: Decimal
    fees: Decimal
    liquidation: Decimal
    net: Decimal
    since: datetime | None


class RiskLevel(Model):
    """`level` is initial, maintenance or stop, and `buffer` the equity above it."""

    level: str
    amount: Decimal
    buffer: Decimal


class RiskMove(Model):
    price: Decimal
    change: Decimal


class RiskLimit(Model):
    """A side is None if no move reaches the level, and both are if equity is below it already."""

    level: str
    fall: RiskMove | None
    rise: RiskMove | None


class RiskScenario(Model):
    kind: str
    description: str
    loss: Decimal


class RiskPoint(Model):
    price: Decimal
    value: Decimal


class RiskOutlook(Model):
    scenario: RiskScenario | None
    limits: list[RiskLimit]
    today: list[RiskPoint]
    expiry: str | None
    at_expiry: list[RiskPoint]
    height: int
    is_outdated: bool


class RiskUnderlying(Model):
    symbol: str
    index: Decimal | None
    is_price_stale: bool
    greeks: GreeksTotal | None
    outlook: RiskOutlook | None


class AccountRisk(Model):
    account: str
    cash: Decimal
    value: Decimal
    margin: Margin
    levels: list[RiskLevel]
    unrealised: Decimal
    profit: RiskProfit | None
    underlyings: list[RiskUnderlying]
    positions: list[RiskPosition]
    orders: list[OpenOrder]
    order_count: int
    triggers: list[WaitingTrigger]
    trigger_count: int
    height: int
