"""The network's state and terms."""

from datetime import datetime
from decimal import Decimal

from .._model import Model


class Measure(Model):
    """A halt, a restriction or a rise in margin for a whole underlying."""

    underlying: str
    kind: str
    raise_percent: int
    source: str
    reason: str
    until: datetime | None
    summary: str
    state: str | None
    height: int | None


class UnderlyingStatus(Model):
    name: str
    condition: str
    price_age_seconds: int | None
    measures: list[Measure]


class Status(Model):
    chain_id: str
    height: int
    group_key: str | None
    syncing: bool
    market_time: datetime
    version: str
    protocol_version: int
    underlyings: list[UnderlyingStatus]


class Fees(Model):
    taker_ppm: int
    maker_ppm: int
    premium_cap_ppm: int


class Genesis(Model):
    chain_id: str
    name: str
    network: str
    clock_start: datetime
    clock_rate: int
    underlyings: list[str]
    fees: Fees


class MarketParameter(Model):
    name: str
    value: str


class ChangedValue(Model):
    name: str
    old: str | None
    new: str


class MarketChange(Model):
    id: int
    state: str
    from_: datetime
    kind: str
    summary: str
    values: list[ChangedValue]
    height: int


class MarketTerms(Model):
    parameters: list[MarketParameter]
    notices: list[MarketChange]


class Parameters(Model):
    market: MarketTerms
    protocol_version: int


class Validator(Model):
    name: str
    public_key: str
    state: str


class GroupKeys(Model):
    group_key: str | None
    generation: int
    state: str


class Sealing(Model):
    enabled: bool
    reason: str | None
    fee: Decimal
    window_milliseconds: int


class ProbeDeadline(Model):
    milliseconds: int
    share: Decimal | None


class Reliability(Model):
    summary: str
    probes: list[ProbeDeadline]


class Outages(Model):
    status: str
    add_on_ppm: int
    next_add_on_ppm: int
    next_at: datetime | None


class HeightSearch(Model):
    found: int | None
    first: int
    may_be_pruned: bool


class Block(Model):
    height: int
    hash: str
    timestamp: datetime
    transactions: list[str]


class Certificate(Model):
    height: int
    header_hash: str
    state_root: str
    signature: str
