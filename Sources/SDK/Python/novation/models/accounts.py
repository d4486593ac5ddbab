"""An account's state, risk and history."""

from dataclasses import field
from datetime import datetime
from decimal import Decimal

from .._actions import Side
from .._model import Model
from .market import Coverage, Greeks


class MarkedPosition(Model):
    instrument: str
    quantity: Decimal
    average_price: Decimal
    mark_price: Decimal | None


class OpenOrder(Model):
    """Before protocol version 6, `filled` starts again at a new price. `total_filled` never does."""

    id: int
    instrument: str
    side: Side
    price: Decimal
    quantity: Decimal
    filled: Decimal
    remaining: Decimal
    total_filled: Decimal | None
    shown: Decimal | None
    volatility: Decimal | None
    state: str
    time_in_force: str
    good_till: datetime | None
    until_height: int | None
    reduce_only: bool
    post_only: bool
    client_id: int | None
    label: int | None


class WaitingTrigger(Model):
    id: int
    instrument: str
    side: Side
    price: Decimal
    quantity: Decimal
    time_in_force: str
    reduce_only: bool
    source: str
    when: str
    level: Decimal
    # True for a market stop, whose `price` is no limit while it has a position to close.
    market: bool | None
    # When a market stop has fired. It is then still trying to trade `quantity`.
    fired_at: datetime | None
    partner: int | None
    parent: int | None
    client_id: int | None
    label: int | None


class AccountGap(Model):
    """What the account would owe after a move of up to a third, and what all accounts have left of the allowance."""

    underlying: str
    allowance: Decimal
    fall_debt: Decimal
    rise_debt: Decimal
    fall_room: Decimal
    rise_room: Decimal


class Margin(Model):
    """`withdrawable` is what can leave the account under all rules, and may be less than `excess`."""

    mode: str
    equity: Decimal
    initial: Decimal
    maintenance: Decimal
    excess: Decimal
    outage_add_on: Decimal
    announced_maintenance: Decimal | None
    notice_end: datetime | None
    stop_level: Decimal | None
    withdrawable: Decimal | None = None
    withdrawable_limited_by: str | None = None
    gaps: list[AccountGap] = field(default_factory=list)


class FeeTier(Model):
    tier: int
    taker_ppm: int
    maker_ppm: int
    turnover: Decimal
    turnover_today: Decimal


class Delegation(Model):
    key: str
    scope: list[str]
    until: int
    expires_at: datetime | None
    underlyings: list[str]
    order_notional: Decimal | None


class SubAccount(Model):
    number: int
    account: str


class Holding(Model):
    instrument: str
    quantity: Decimal


class Acceptance(Model):
    from_: str
    positions: list[Holding]
    cash: Decimal
    until: datetime


class ProtectionUse(Model):
    quantity: Decimal
    delta: Decimal
    vega: Decimal
    trades: int


class Protection(Model):
    """`window` and `freeze` are written like 5s."""

    underlying: str
    window: str
    quantity: Decimal | None
    delta: Decimal | None
    vega: Decimal | None
    trades: int | None
    freeze: str | None
    used: ProtectionUse
    window_ends: datetime | None
    is_frozen: bool
    frozen_until: datetime | None


class ActiveLease(Model):
    span: str
    until: datetime


class AccountDetails(Model):
    positions: list[MarkedPosition]
    orders: list[OpenOrder]
    triggers: list[WaitingTrigger]
    margin: Margin
    fees: FeeTier
    delegations: list[Delegation]
    sub_accounts: list[SubAccount]
    acceptances: list[Acceptance]
    protections: list[Protection]
    lease: ActiveLease | None


class RefusalReason(Model):
    code: str
    rule: str | None
    message: str
    hint: str
    deposit: Decimal | None = None


class WhatIfRefusal(Model):
    """`part` is cash, positions or orders, and `index` the place among the positions or orders."""

    part: str
    index: int | None
    error: RefusalReason


class WhatIf(Model):
    """`accepted` says whether the payment, trades and orders would pass all rules now. `covered` is only one rule."""

    before: Margin
    after: Margin
    covered: bool
    covers_outage_add_on: bool
    positions: list[MarkedPosition]
    fees: Decimal
    accepted: bool | None = None
    refusal: WhatIfRefusal | None = None


class GreeksTotal(Model):
    underlying: str
    delta: Decimal
    delta_value: Decimal
    gamma: Decimal
    vega_per_point: Decimal
    theta_per_day: Decimal


class AccountGreeks(Model):
    account: str
    positions: list[Greeks]
    totals: list[GreeksTotal]
    height: int


class SurvivalFigure(Model):
    buffer: Decimal
    move_up: Decimal | None
    move_down: Decimal | None
    probability: Decimal
    stressed: Decimal


class Survival(Model):
    hedge: SurvivalFigure | None
    liquidation: SurvivalFigure | None
    reason: str | None


class AccountFill(Model):
    """`position` is that after the fill. `kind` tells a trade from a settlement, transfer or liquidation."""

    account: str
    kind: str
    instrument: str
    side: Side
    price: Decimal
    quantity: Decimal
    fee: Decimal
    role: str | None
    order: int | None
    client_id: int | None
    trade: int | None
    combo: str | None
    position: Decimal
    realised: Decimal
    height: int
    time: datetime


class AccountOrder(Model):
    """An order in any state. Only streams give its `changes`."""

    account: str
    id: int
    client_id: int | None
    instrument: str
    side: Side | None
    price: Decimal | None
    quantity: Decimal
    filled: Decimal
    remaining: Decimal
    average_price: Decimal | None
    fee: Decimal | None
    state: str
    reason: str | None
    time_in_force: str | None
    origin: str
    placed: datetime
    height: int
    time: datetime
    changes: list[str] = field(default_factory=list)


class OrderHistory(Model):
    account: str
    orders: list[AccountOrder]
    next: str | None
    coverage: Coverage
    height: int


class PositionProfit(Model):
    instrument: str
    quantity: Decimal
    average_price: Decimal | None
    mark_price: Decimal | None
    realised: Decimal
    unrealised: Decimal
    fees: Decimal
    net: Decimal


class ProfitTotals(Model):
    realised: Decimal
    unrealised: Decimal
    fees: Decimal
    liquidation: Decimal
    net: Decimal


class Profit(Model):
    positions: list[PositionProfit]
    next: str | None
    totals: ProfitTotals
    coverage: Coverage


class LedgerEvent(Model):
    height: int
    time: datetime
    sequence: int
    type: str
    account: str
    counterparty: str | None
    instrument: str | None
    quantity: Decimal | None
    price: Decimal | None
    amount: Decimal | None
    fee: Decimal | None
    trade: int | None
    order: int | None
    role: str | None
    detail: str | None


class LedgerEvents(Model):
    events: list[LedgerEvent]
    next: int | None
    first: int
    head: int


class Withdrawal(Model):
    """`destination` is hexadecimal."""

    withdrawal: int
    account: str
    amount: Decimal
    destination: str
    source: int
    requested: datetime
    payable_from: datetime
    payable_until: datetime | None
    authorised: bool
