"""The node's answers. `make docs` writes this file from their Swift types, so change those and not this."""

from dataclasses import field
from datetime import datetime
from decimal import Decimal
from typing import Literal

from .._actions import Side
from .._model import Model
from .._rounding import Tradable


class MarkedPosition(Model):
    instrument: str
    quantity: Decimal
    average_price: Decimal
    mark_price: Decimal | None


class OpenOrder(Model):
    id: int
    instrument: str
    side: Side
    price: Decimal
    quantity: Decimal
    filled: Decimal
    total_filled: Decimal | None = None
    remaining: Decimal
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
    market: bool | None = None
    fired_at: datetime | None = None
    partner: int | None
    parent: int | None
    client_id: int | None
    label: int | None


class AccountGap(Model):
    """What an account would owe after a fall or a rise of up to a third, and what all accounts have left of the
    allowance.
    """

    underlying: str
    allowance: Decimal
    fall_debt: Decimal
    rise_debt: Decimal
    fall_room: Decimal
    rise_room: Decimal


class Margin(Model):
    mode: str
    equity: Decimal
    initial: Decimal
    maintenance: Decimal
    excess: Decimal
    outage_add_on: Decimal
    announced_maintenance: Decimal | None = None
    notice_end: datetime | None = None
    stop_level: Decimal | None = None
    withdrawable: Decimal | None = None
    withdrawable_limited_by: str | None = None
    gaps: list[AccountGap] = field(default_factory=list)


class FeeTier(Model):
    """What trades cost the account today, and the turnover that decides it: of its owner, in USD at the index."""

    tier: int
    taker_ppm: int
    maker_ppm: int
    turnover: Decimal
    turnover_today: Decimal


class Delegation(Model):
    """A key that may sign for the account."""

    key: str
    scope: list[str]
    until: int
    expires_at: datetime | None = None
    underlyings: list[str]
    order_notional: Decimal | None


class SubAccount(Model):
    number: int
    account: str


class Holding(Model):
    instrument: str
    quantity: Decimal
    payoff_per_lot: Decimal | None = None


class Acceptance(Model):
    """What the account will receive from another owner's, once."""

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
    """What the account's quotes in one underlying may trade, and what they have traded. The limits are those of the
    action `protect`, and null means no limit.
    """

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
    """A dead man's switch. A key's orders are cancelled if it sends nothing for `span`. Before protocol version 7,
    all keys of an account share one.
    """

    key: str | None = None
    span: str
    until: datetime


class AccountDetails(Model):
    account: str
    balances: dict[str, Decimal]
    positions: list[MarkedPosition]
    orders: list[OpenOrder]
    triggers: list[WaitingTrigger]
    margin: Margin
    fees: FeeTier
    delegations: list[Delegation]
    owner: str | None
    sub_account: int | None
    sub_accounts: list[SubAccount]
    acceptances: list[Acceptance]
    protections: list[Protection]
    lease: ActiveLease | None
    leases: list[ActiveLease] = field(default_factory=list)
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class AccountFill(Model):
    """A change of one position."""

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


class FundingPayment(Model):
    """An account's funding in one perpetual and one hour of block time. The running hour has what it has so far."""

    time: datetime
    instrument: str
    amount: Decimal


class Coverage(Model):
    """The blocks that an answer is made from."""

    complete: bool
    from_height: int
    from_time: datetime


class AccountFunding(Model):
    """It includes every block up to height, and may include later ones."""

    account: str
    payments: list[FundingPayment]
    next: str | None
    coverage: Coverage
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class Greeks(Model):
    """Of one contract, bought; positions have their quantity beside it."""

    instrument: str
    quantity: Decimal | None = None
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


class GreeksTotal(Model):
    underlying: str
    expiry: datetime | None = None
    delta: Decimal
    delta_value: Decimal
    gamma: Decimal
    vega_per_point: Decimal
    theta_per_day: Decimal


class AccountGreeks(Model):
    account: str
    positions: list[Greeks]
    totals: list[GreeksTotal]
    expiries: list[GreeksTotal] = field(default_factory=list)
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class AccountOrder(Model):
    """An order over its whole life. docs/spec/market/history.md says when a field is null."""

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


class RiskLevel(Model):
    level: str
    amount: Decimal
    buffer: Decimal


class RiskDelta(Model):
    """The sum over the positions in one underlying."""

    underlying: str
    delta: Decimal


class RiskAfterExpiry(Model):
    """The account once an expiry has settled, if prices and volatilities stay as they are. It is computed with the
    outlooks, so it can be some seconds old.
    """

    equity: Decimal
    levels: list[RiskLevel]
    deltas: list[RiskDelta]
    breach: RiskLevel | None
    height: int
    is_outdated: bool


class RiskNextExpiry(Model):
    """The first expiry of the account's positions, in any underlying."""

    expiry: str
    expires_at: datetime
    seconds_to_expiry: int
    fades_at: datetime
    seconds_to_fade: int
    after: RiskAfterExpiry | None


class RiskProfit(Model):
    """The totals of `/v1/accounts/{id}/pnl`, which come from the node's history index."""

    realised: Decimal
    fees: Decimal
    liquidation: Decimal
    net: Decimal
    since: datetime | None


class RiskScenario(Model):
    """The outcome that sets the initial margin, with the worst of the open orders filled."""

    kind: str
    description: str
    loss: Decimal


class RiskMove(Model):
    """A price of the index, and its distance from the present one as a fraction: '-0.06' is a fall of 6 %."""

    price: Decimal
    change: Decimal


class RiskLimit(Model):
    """The nearest moves that take equity below a level. A side is null if no move from -99 % to +900 % does so. Both
    are null if equity is below the level already.
    """

    level: str
    fall: RiskMove | None
    rise: RiskMove | None


class RiskPoint(Model):
    """The account's cash and marked positions at one price of the index."""

    price: Decimal
    value: Decimal


class RiskOutlook(Model):
    """What a move of this underlying alone would do. It takes long to compute, so it can be some seconds old."""

    scenario: RiskScenario | None
    limits: list[RiskLimit]
    today: list[RiskPoint]
    expiry: str | None
    at_expiry: list[RiskPoint]
    height: int
    is_outdated: bool


class RiskUnderlying(Model):
    """An underlying in which the account has positions or orders."""

    symbol: str
    index: Decimal | None
    is_price_stale: bool
    greeks: GreeksTotal | None
    outlook: RiskOutlook | None


class PositionGreeks(Model):
    """The Greeks of a whole position: those of one long contract, times the signed quantity."""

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
    funding_rate: Decimal | None = None


class AccountRisk(Model):
    account: str
    cash: Decimal
    value: Decimal
    margin: Margin
    levels: list[RiskLevel]
    next_expiry: RiskNextExpiry | None = None
    unrealised: Decimal
    profit: RiskProfit | None
    underlyings: list[RiskUnderlying]
    positions: list[RiskPosition]
    orders: list[OpenOrder]
    order_count: int
    triggers: list[WaitingTrigger]
    trigger_count: int
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class Block(Model):
    height: int = field(compare=False)
    hash: str
    parent: str
    state_root: str = field(compare=False)
    timestamp: datetime
    view: int
    leader: int
    leader_by: str
    transactions: list[str]
    consistency: str = field(compare=False)


class BlockEvent(Model):
    height: int
    hash: str
    state_root: str
    view: int
    leader_by: str
    transactions: int
    timestamp: datetime


class LevelChange(Model):
    """A quantity of 0 removes the level."""

    price: Decimal
    quantity: Decimal


class BookEvent(Model):
    """The levels of a book that have changed, or all of them in a snapshot."""

    instrument: str
    height: int
    sequence: int | None = None
    bids: list[LevelChange]
    asks: list[LevelChange]


class BookOrder(Model):
    """The public view of an order."""

    order: int
    price: Decimal
    quantity: Decimal
    priority: int


class BookOrders(Model):
    instrument: str
    bids: list[BookOrder]
    asks: list[BookOrder]
    height: int | None = field(default=None, compare=False)
    state_root: str | None = field(default=None, compare=False)
    consistency: str | None = field(default=None, compare=False)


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
    """It includes every block up to height, and may include later ones."""

    name: str
    interval: str
    candles: list[Candle]
    next: str | None
    coverage: Coverage
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class Certificate(Model):
    """The group's signature on a header and the state after it. docs/spec/cryptography/proofs.md explains how to
    verify it.
    """

    height: int = field(compare=False)
    header: str | None = None
    header_hash: str
    state_root: str = field(compare=False)
    message: str | None = None
    signature: str
    group_key: str | None = None
    chain_id: str | None = None
    epoch: int
    view: int
    certificate: str | None = None
    successions: list[str] = field(default_factory=list)
    consistency: str | None = field(default=None, compare=False)


class Leg(Model):
    instrument: str
    ratio: int


class Combo(Model, Tradable):
    id: int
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


class Trade(Model):
    sequence: int
    instrument: str
    price: Decimal
    quantity: Decimal
    taker_side: Side
    height: int
    time: datetime
    combo: str | None = None


class ComboTradeEvent(Model):
    """All legs of one trade of a combo."""

    combo: str
    price: Decimal
    quantity: Decimal
    taker_side: Side
    legs: list[Trade]


class Mark(Model):
    """The mark and Greeks of one long contract. They are null without a price, and once it has expired."""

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
    """Every instrument of one expiry. It replaces the last such event."""

    underlying: str
    expiry: datetime
    forward: Decimal | None
    days: Decimal | None = None
    instruments: list[Mark]
    height: int


class GenesisFeeTier(Model):
    """What trades cost from a turnover in USD on; a negative maker's fee is a rebate."""

    turnover: Decimal
    taker_ppm: int
    maker_ppm: int


class Fees(Model):
    taker_ppm: int
    maker_ppm: int
    premium_cap_ppm: int
    turnover_days: int | None = None
    tiers: list[GenesisFeeTier] = field(default_factory=list)


class FundingEvent(Model):
    """A perpetual's funding total has changed. No cash moves until a position closes."""

    instrument: str
    amount: Decimal
    total: Decimal
    rate: Decimal
    mark_price: Decimal
    height: int


class FundingHour(Model):
    """A perpetual's funding in one hour of block time. The running hour has what it has so far."""

    time: datetime
    total: Decimal
    amount: Decimal
    mark_price: Decimal
    rate: Decimal


class FundingHistory(Model):
    """It includes every block up to height, and may include later ones."""

    instrument: str
    hours: list[FundingHour]
    next: str | None
    coverage: Coverage
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class FundingRate(Model):
    """The rates are those of the last period that has ended. Each is a fraction of the index for eight hours, and
    longs pay a positive one.
    """

    instrument: str
    rate: Decimal
    carry: Decimal
    premium: Decimal
    total: Decimal
    index: Decimal | None
    period_end: datetime | None
    ends_at: datetime | None


class FundingRates(Model):
    perpetuals: list[FundingRate]
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class GenesisMatching(Model):
    """Who trades first at a price (rules M1 to M3)."""

    first_share_ppm: int
    least_allocation: Decimal


class Genesis(Model):
    """The market's terms, which a program needs in order to trade."""

    chain_id: str
    name: str
    network: str
    time: datetime
    clock_start: datetime
    clock_rate: int
    underlyings: list[str]
    custodian: str
    listing_authority: str
    validators: list[str]
    fees: Fees
    matching: GenesisMatching
    bytes: str | None = None
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class GreeksEvent(Model):
    greeks: Greeks
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class GroupKeys(Model):
    chain_id: str
    group_key: str | None
    generation: int
    state: str
    committee: list[str]
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class HeightSearch(Model):
    """Where a time lies in the ledger."""

    time: datetime
    found: int | None
    first: int
    first_time: datetime | None
    may_be_pruned: bool
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class InstrumentEvent(Model):
    """A listing, or a change of an option's or future's own state."""

    instrument: str
    underlying: str
    expiry: datetime
    kind: str
    strike: Decimal | None
    state: str
    height: int


class InterchainEvent(Model):
    """An event of a swap, link or shard (docs/spec/operations/http.md). The cash and positions that it moves have
    events of their own.
    """

    height: int
    subject: str
    number: int
    account: str | None
    amount: Decimal
    detail: str | None
    reason: str | None


class OutageAddOnEvent(Model):
    """DSR-8: the rate in force or the announced one has changed."""

    underlying: str
    add_on_ppm: int
    next_add_on_ppm: int
    next_at: datetime
    height: int


class ChangedValue(Model):
    """One value that a change sets."""

    name: str
    old: str | None
    new: str


class MarketChange(Model):
    """A decided change of the market."""

    id: int
    state: str
    from_: datetime
    kind: str
    summary: str
    values: list[ChangedValue]
    height: int


class Measure(Model):
    """A restriction of one underlying, from protocol version 4 (docs/spec/market/controls.md)."""

    underlying: str
    kind: str
    raise_percent: int
    source: str
    reason: str
    until: datetime | None
    summary: str
    state: str | None = None
    height: int | None = None


class ValidatorChangeEvent(Model):
    """The latest news of one change of the committee (CHANGE-6), or the lapse of a change of any kind (VOTE-1). A
    validator whose name is not known is called by the beginning of its key, as in 'validator 1a2b3c4d'. An event
    knows only the name of a newcomer, because it is made from its block alone.
    """

    id: int
    kind: str
    summary: str
    cause: str
    was_approved: bool
    state: str
    reason: str | None = None
    explanation: str | None = None
    absent: list[str]
    height: int


class SealEvent(Model):
    """sealQueued and sealResolved have transaction, account and fee, and sealResolved also refund and state.
    sealClosed, sealOpened and sealAbandoned have envelopes and `closedHeight`, and sealClosed also key.
    """

    height: int
    transaction: str | None = None
    account: str | None = None
    fee: Decimal | None = None
    refund: Decimal | None = None
    state: str | None = None
    envelopes: int | None = None
    closed_height: int | None = None
    key: str | None = None


class PrivateBookEvent(Model):
    """An event of a private book (docs/spec/operations/http.md). The cash and positions that it moves have events of
    their own.
    """

    height: int
    kind: str
    book: int
    seat: int
    number: int
    account: str | None
    amount: Decimal
    reason: str | None


class LedgerEvent(Model):
    """One account's side of an event. Fields that do not apply to its type are omitted."""

    height: int
    time: datetime
    sequence: int
    type: str
    account: str
    counterparty: str | None = None
    instrument: str | None = None
    quantity: Decimal | None = None
    price: Decimal | None = None
    amount: Decimal | None = None
    fee: Decimal | None = None
    trade: int | None = None
    order: int | None = None
    role: str | None = None
    maker_order: int | None = None
    maker_fee: Decimal | None = None
    detail: str | None = None
    outage_add_on: OutageAddOnEvent | None = None
    market_change: MarketChange | None = None
    measure: Measure | None = None
    validator_change: ValidatorChangeEvent | None = None
    seal: SealEvent | None = None
    interchain: InterchainEvent | None = None
    private_book: PrivateBookEvent | None = None


class LedgerEvents(Model):
    events: list[LedgerEvent]
    from_: int
    to: int
    next: int | None
    first: int
    head: int
    state_root: str
    consistency: str


class LinkPeer(Model):
    chain_id: str
    group_key: str
    account: str
    pinned_height: int | None
    pinned_at: datetime | None
    pin_fresh: bool


class LinkAllowance(Model):
    """It refills evenly over a day."""

    per_day: Decimal
    available: Decimal


class LinkSummaryRaise(Model):
    outbound: Decimal
    inbound: Decimal
    due_at: datetime


class LinkSummary(Model):
    """What the list of links says about one link."""

    id: str
    state: str
    stalled: bool
    account: str
    peer: LinkPeer
    outbound: LinkAllowance
    inbound: LinkAllowance
    raise_: LinkSummaryRaise | None
    fee_ppm: int
    packet_fee: Decimal
    sent: int
    settled: int
    returned: int
    received: int
    refused: int
    escrow: Decimal


class Packet(Model):
    """An unsettled packet from this network."""

    number: int
    sender: str
    recipient: str
    deadline: datetime
    amount: Decimal
    positions: list[Holding]
    charge: Decimal
    escrow: Decimal
    parcel: str | None
    conceded: bool


class Parcel(Model):
    """A settled packet's parcel that waits to be collected."""

    account: str
    packet: int
    owner: str


class Link(Model):
    link: LinkSummary
    packets: list[Packet]
    parcels: list[Parcel]
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)
    next: str | None


class LiquidationEndedEvent(Model):
    account: str
    height: int


class LiquidationPrice(Model):
    underlying: str
    expiry: datetime | None
    round: int
    time: datetime
    price: Decimal


class LiquidationEvent(Model):
    account: str
    stage: str
    equity: Decimal
    maintenance: Decimal
    reward: Decimal
    price_height: int
    prices: list[LiquidationPrice]
    height: int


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
    earned_fees: Decimal
    claims: Decimal
    required: Decimal
    house_required: Decimal
    coverage: Decimal | None
    members: list[FundShare]
    backstops: list[FundShare]


class Liquidations(Model):
    liquidations: list[Liquidation]
    total: int | None = None
    funds: Funds
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)
    next: str | None


class ListingRule(Model):
    """The engine lists by it what is missing (rules LIST-1 to LIST-4)."""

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


class MarginCallEvent(Model):
    account: str
    equity: Decimal
    maintenance: Decimal
    height: int


class MeasureSnapshot(Model):
    """The measures in force. It follows the last `instrumentSnapshot`."""

    measures: list[Measure]
    height: int


class NegotiatedPart(Model):
    maker: str
    price: Decimal
    quantity: Decimal
    trades: list[Trade]


class NegotiatedTradeEvent(Model):
    """Trades on firm quotes: every leg with every maker."""

    taker_side: Side
    legs: list[Leg]
    parts: list[NegotiatedPart]


class OracleSlice(Model):
    """SVI total variance w(k) = a + b (rho (k - m) + sqrt((k - m)^2 + sigma^2)) at k = ln(strike / forward)."""

    a: Decimal
    b: Decimal
    rho: Decimal
    m: Decimal
    sigma: Decimal
    seconds: int
    round: int


class OracleSurface(Model):
    """The fitted volatility surface of one expiry."""

    slice: OracleSlice | None
    fault: str
    volatilities: list[Decimal] = field(default_factory=list)
    repaired: str | None = None


class OracleExpiry(Model):
    expiry: datetime
    forward: Decimal
    round: int
    confidence: Decimal
    volatilities: list[Decimal]
    surface: OracleSurface | None
    origin: str
    observed_at: datetime
    reported_forward: Decimal | None = None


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
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class OrderHistory(Model):
    """One page of orders, newest first. It includes every block up to height, and may include later ones."""

    account: str
    orders: list[AccountOrder]
    next: str | None
    coverage: Coverage
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class OrdersEvent(Model):
    """Every order of a book, in a snapshot."""

    height: int
    books: list[BookOrders]


class ChainDeadline(Model):
    seconds: int
    late_seconds: int
    reliability_ppm: int | None


class Outages(Model):
    """How reliably the chain has priced an underlying over 30 days, and the outage add-on that follows (DSR-5 to
    DSR-8).
    """

    underlying: str
    status: str
    observed_seconds: int
    open_gap_seconds: int | None
    deadlines: list[ChainDeadline]
    horizon_seconds: int | None
    add_on_ppm: int
    next_add_on_ppm: int
    next_at: datetime | None
    target_ppm: int | None
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class NetworkParameter(Model):
    name: str
    value: int
    minimum: int
    maximum: int
    since: int
    summary: str


class Activation(Model):
    version: int
    height: int
    committee: int


class MarketParameter(Model):
    name: str
    value: str
    range: str


class MarketTerms(Model):
    """What a quorum can change about the market, from protocol version 3."""

    parameters: list[MarketParameter]
    underlyings: list[str]
    custodian: str
    listing_authority: str
    risk_manager: str | None = None
    notices: list[MarketChange]


class Parameters(Model):
    protocol_version: int
    parameters: list[NetworkParameter]
    activations: list[Activation]
    market: MarketTerms
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class PerpetualEvent(Model):
    """A perpetual's listing, or a change of its own state."""

    instrument: str
    underlying: str
    state: str
    height: int


class PerpetualGreeks(Model):
    """The state and mark of an underlying's perpetual. It replaces the last such event. `MarketDataWriter` writes
    its bytes.
    """

    underlying: str
    forward: Decimal | None
    instruments: list[Mark]
    height: int


class PerpetualSettlementEvent(Model):
    """A perpetual that a quorum has ended is settled at this price of its underlying."""

    instrument: str
    underlying: str
    price: Decimal
    positions: int
    paid: Decimal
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
    """The end of a transfer of positions; those that moved stand before it."""

    from_: str
    to: str
    positions: int
    cash: Decimal
    from_fee: Decimal
    to_fee: Decimal
    height: int


class PriceEvent(Model):
    underlying: str
    expiry: datetime | None
    round: int
    price: Decimal
    height: int


class PrivateBookTerms(Model):
    """Fixed when the book is created."""

    sheet_age_milliseconds: int
    silence_milliseconds: int
    notice_milliseconds: int
    claim_period_milliseconds: int
    spacing_milliseconds: int
    reserve: Decimal


class BatchOutcome(Model):
    sheet: int
    height: int
    digest: str | None
    refusal: str | None


class PrivateBookSummary(Model):
    number: int
    state: str
    closure: str | None
    member: str
    pool: str
    terms: PrivateBookTerms
    term: int
    series: list[Holding]
    seats: int
    cash: Decimal
    net_deposits: Decimal
    unpaid: Decimal
    sheets: int
    batches: int
    last_batch: BatchOutcome | None


class Seat(Model):
    """What is public about a seat, without its commitments."""

    number: int
    state: str
    client: str
    sequence: int
    deposited: Decimal
    withdrawn: Decimal
    notice_given: bool
    owed: Decimal | None


class PendingBatch(Model):
    book: int
    sheet: int
    admitted_at: datetime
    due_at: datetime
    voided: bool


class PrivateBookDeadline(Model):
    """When the book closes unless its member acts."""

    reason: str
    milliseconds_left: int


class PrivateBook(Model):
    private_book: PrivateBookSummary
    seats: list[Seat]
    sheet: int | None
    pending_batch: PendingBatch | None
    deadline: PrivateBookDeadline | None
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class ProfitHolding(Model):
    """A position at one end of a period."""

    quantity: Decimal
    mark_price: Decimal | None
    value: Decimal


class PositionProfit(Model):
    """P&L in one instrument."""

    instrument: str
    quantity: Decimal
    average_price: Decimal | None
    mark_price: Decimal | None
    realised: Decimal
    unrealised: Decimal
    funding: Decimal | None = None
    fees: Decimal
    net: Decimal
    opening: ProfitHolding | None = None
    closing: ProfitHolding | None = None


class ProfitTotals(Model):
    """Over all positions, on every page. The fees include those of position transfers and sealed orders."""

    realised: Decimal
    unrealised: Decimal
    funding: Decimal | None = None
    fees: Decimal
    liquidation: Decimal
    net: Decimal


class Reconciliation(Model):
    """Opening, deposits, transfers, collateral and the net P&L add up to `equity`."""

    opening: Decimal
    deposits: Decimal
    transfers: Decimal
    collateral: Decimal
    equity: Decimal
    cash: Decimal


class ProfitBalance(Model):
    """The account at one end of a period."""

    time: datetime
    height: int
    cash: Decimal
    equity: Decimal


class ProfitPeriod(Model):
    opening: ProfitBalance
    closing: ProfitBalance


class Profit(Model):
    """P&L at exactly this height. With `period`, every figure is that of the period, and `unrealised` is its change."""

    account: str
    positions: list[PositionProfit]
    next: str | None
    totals: ProfitTotals
    reconciliation: Reconciliation
    period: ProfitPeriod | None = None
    coverage: Coverage
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class RefusalAdvice(Model):
    message: str
    hint: str


class RefusalReason(Model):
    code: str
    message: str
    hint: str
    never_executes: str | None = None
    rule: str | None = None
    deposit: Decimal | None = None
    advice: RefusalAdvice | None = None


class RejectionFigures(Model):
    """The limit that the first rejected order, withdrawal or transfer broke. The node looks it up after the block,
    so it is not proven, and only the answer to the submission has it. See docs/spec/operations/http.md.
    """

    action: int
    height: int
    instrument: str | None = None
    tick: Decimal | None = None
    lot: Decimal | None = None
    mark_price: Decimal | None = None
    required_margin: Decimal | None = None
    equity: Decimal | None = None
    shortfall: Decimal | None = None
    balance: Decimal | None = None
    withdrawable: Decimal | None = None
    summary: str | None = None


class ProbeDeadline(Model):
    """DSR(T) from probes, with its 95 % interval (DSR-2). Decimal strings from 0 to 1; null before the first probe."""

    milliseconds: int
    share: Decimal | None
    low: Decimal | None
    high: Decimal | None
    effective_samples: float


class Reliability(Model):
    """DSR(T), the share of orders that are final and executed within T. `probes`, `probeWindow` and `timeline` come
    from a validator's probes. `deadlines`, `final`, `proven` and `window` come from the transactions that the
    node accepted.
    """

    summary: str
    probes: list[ProbeDeadline]
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class Sealing(Model):
    """The key that orders are sealed to, and the terms and state of sealing."""

    enabled: bool
    key: str | None
    reason: str | None
    generation: int | None
    committee: int
    threshold: int | None
    holders: int | None
    fee: Decimal
    window_milliseconds: int
    queued: int
    locked: bool
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class SettlementEvent(Model):
    underlying: str
    expiry: datetime
    price: Decimal
    positions: int
    paid: Decimal
    height: int


class Settlement(Model):
    expiry: datetime
    price: Decimal
    positions: int
    height: int
    time: datetime


class Settlements(Model):
    """It includes every block up to height, and may include later ones."""

    underlying: str
    settlements: list[Settlement]
    next: str | None
    coverage: Coverage
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class ShardSummary(Model):
    """What the status and the list of shards say about one shard."""

    id: str
    name: str
    state: str
    closure: str | None
    vault: Decimal
    signed: int
    posted: int
    accepted: int
    disputes: list[int]
    messages_sent: int
    messages_executed: int
    halts_in_milliseconds: int | None
    near_halt: bool


class ShardTerms(Model):
    hash: str
    genesis_root: str
    committee: list[str]
    bond: Decimal
    stake: Decimal
    daily_allowance: Decimal
    segment_milliseconds: int
    challenge_milliseconds: int
    tick_milliseconds: int
    halt_milliseconds: int
    verdict_milliseconds: int


class ShardMark(Model):
    instrument: str
    price: Decimal


class Shard(Model):
    shard: ShardSummary
    terms: ShardTerms
    allowance_left: Decimal
    message_fee: Decimal
    challenges: int
    closing_marks: list[ShardMark] | None
    payout_votes: int
    paid: Decimal | None = None
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class HomeLink(Model):
    """A shard's link to its anchor."""

    anchor: str
    messages_executed: int
    anchor_time: datetime | None
    received: Decimal
    sent_home: Decimal
    owner_sent_home: Decimal | None = None


class Shards(Model):
    shards: list[ShardSummary]
    home: HomeLink | None
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class SheetSeries(Model):
    """All amounts are for one lot of 0.001 contracts."""

    instrument: str
    values: list[Decimal]
    long_charge: Decimal
    short_charge: Decimal


class Sheet(Model):
    """ZK-5: the prices and deposits against which a batch is proven."""

    number: int
    time: datetime
    term: int
    forward: Decimal
    price_range: Decimal
    series: list[SheetSeries]
    deposits: list[Decimal]


class Upgrade(Model):
    """Another version of the protocol that the validators have decided on."""

    version: int
    from_: int


class TimedUpgrade(Model):
    """An upgrade that the validators have scheduled for a time (UPGRADE-1)."""

    version: int
    time: datetime
    unready: list[str]
    waits_for: str


class SurfaceStatus(Model):
    """The network's forwards and volatilities of one underlying. Every node knows them, because they are part of the
    state.
    """

    age_seconds: int
    expiries: int
    carried_expiries: int
    overdue_expiries: int
    carry_left_seconds: int | None


class UnderlyingStatus(Model):
    """Whether an underlying can be traded now. Its prices age here even while no block comes."""

    name: str
    condition: str
    price_age_seconds: int | None
    fed_validators: int | None
    warning: str | None
    measures: list[Measure]
    surface: SurfaceStatus | None = None


class Status(Model):
    chain_id: str
    name: str
    network: str
    height: int = field(compare=False)
    view: int
    epoch: int
    state_root: str = field(compare=False)
    group_key: str | None
    group_key_generation: int
    role: str
    index: int | None
    syncing: bool
    peers: int
    observers: int
    validators: int
    quorum: int
    certified_height: int
    stored_height: int
    market_time: datetime
    clock_rate: int
    uptime_seconds: int
    version: str
    build: str
    protocol_version: int
    newest_protocol_version: int
    upgrade: Upgrade | None
    timed_upgrade: TimedUpgrade | None = None
    margin_notice_end: datetime | None = None
    notices: list[MarketChange] = field(default_factory=list)
    underlyings: list[UnderlyingStatus]
    market_warnings: list[str]
    allowance_warnings: list[str] = field(default_factory=list)
    backstop_warning: str | None = None
    price_warnings: list[str] = field(default_factory=list)
    warnings: list[str]
    consistency: str = field(compare=False)


class StopWarning(Model):
    instrument: str
    kind: Literal["remains", "applies"]
    once_filled: bool
    orders: list[int]
    message: str


class SurvivalMoves(Model):
    underlying: str
    move_up: Decimal | None
    move_down: Decimal | None
    index_up: Decimal | None
    index_down: Decimal | None


class SurvivalFigure(Model):
    buffer: Decimal
    move_up: Decimal | None
    move_down: Decimal | None
    probability: Decimal
    stressed: Decimal
    underlyings: list[SurvivalMoves]


class SurvivalMarket(Model):
    underlying: str
    index: Decimal
    volatility: Decimal
    price_age_milliseconds: int


class SurvivalLatency(Model):
    source: str
    samples: int
    p50_milliseconds: float
    max_milliseconds: float


class Survival(Model):
    """The chance that an account survives until it can react. Moves are natural logarithms of the price ratio."""

    account: str
    reaction_milliseconds: int
    hedge: SurvivalFigure | None
    liquidation: SurvivalFigure | None
    reason: str | None
    markets: list[SurvivalMarket]
    latency: SurvivalLatency
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class Ticker(Model):
    """It includes every block up to height, and may include later ones."""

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
    best_bid_quantity: Decimal | None = None
    best_ask_quantity: Decimal | None = None
    bid_volatility: Decimal | None = None
    ask_volatility: Decimal | None = None
    funding_rate: Decimal | None = None
    coverage: Coverage
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class Trades(Model):
    trades: list[Trade]
    next: str | None
    coverage: Coverage | None = None
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class Validator(Model):
    index: int
    name: str
    public_key: str
    address: str
    operator_name: str
    network: str
    country: str
    version: str
    protocol_version: int | None
    state: str
    connected: bool
    health: str
    silent_milliseconds: float | None
    round_trip_milliseconds: float | None
    paths_milliseconds: list[float | None]
    leader: bool
    proposed: int
    votes: int
    share: bool | None
    share_state: str
    bond: Decimal
    jailed: bool
    jailed_through: int | None
    offences: int
    operator_key: str | None = None
    attestation_key: str | None = None
    passed_over: bool | None = None


class WaitingDeposit(Model):
    """A deposit that the custodian has booked, but that is in no balance yet."""

    reference: str
    number: int | None
    account: str
    amount: Decimal
    due: datetime


class WaitingDeposits(Model):
    """One page of the waiting deposits."""

    deposits: list[WaitingDeposit]
    next: str | None
    allowance_left: Decimal | None
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class WaterfallEvent(Model):
    debtor: str
    layer: int
    payer: str
    amount: Decimal
    height: int


class WhatIfRefusal(Model):
    """The first part of the question that the engine would refuse."""

    part: str
    index: int | None = None
    error: RefusalReason


class WhatIf(Model):
    account: str
    before: Margin
    after: Margin
    covered: bool
    covers_outage_add_on: bool
    accepted: bool | None = None
    refusal: WhatIfRefusal | None = None
    balances: dict[str, Decimal]
    positions: list[MarkedPosition]
    fees: Decimal
    height: int = field(compare=False)
    state_root: str = field(compare=False)
    consistency: str = field(compare=False)


class Withdrawal(Model):
    """An open withdrawal, with what the custodian needs in order to pay it."""

    withdrawal: int
    account: str
    amount: Decimal
    destination: str
    source: int
    source_name: str | None
    requested: datetime
    payable_from: datetime
    payable_until: datetime | None
    authorised: bool
    height: int | None = field(default=None, compare=False)
    state_root: str | None = field(default=None, compare=False)
    consistency: str | None = field(default=None, compare=False)
