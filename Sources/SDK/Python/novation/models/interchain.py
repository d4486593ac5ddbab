"""Swaps, links, shards and private books."""

from datetime import datetime
from decimal import Decimal

from .._model import Model
from .accounts import Holding


class HashLock(Model):
    """The locked side of a swap. An outage postpones the refund beyond `refund_from`."""

    hash: str
    payer: str
    recipient: str
    amount: Decimal
    refund_from: datetime


class LinkPeer(Model):
    chain_id: str
    group_key: str
    account: str


class LinkAllowance(Model):
    per_day: Decimal
    available: Decimal


class LinkSummary(Model):
    id: str
    state: str
    stalled: bool
    peer: LinkPeer
    outbound: LinkAllowance
    inbound: LinkAllowance
    fee_ppm: int
    packet_fee: Decimal


class Packet(Model):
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
    account: str
    packet: int
    owner: str


class Link(Model):
    link: LinkSummary
    packets: list[Packet]
    parcels: list[Parcel]
    height: int


class ShardSummary(Model):
    id: str
    name: str
    state: str
    vault: Decimal
    accepted: int
    near_halt: bool


class HomeLink(Model):
    anchor: str
    messages_executed: int
    anchor_time: datetime | None
    received: Decimal
    sent_home: Decimal
    owner_sent_home: Decimal | None


class Shards(Model):
    shards: list[ShardSummary]
    home: HomeLink | None


class Shard(Model):
    shard: ShardSummary
    allowance_left: Decimal
    message_fee: Decimal
    paid: Decimal | None


class PrivateBookSummary(Model):
    number: int
    state: str
    member: str
    series: list[Holding]
    cash: Decimal


class Seat(Model):
    number: int
    state: str
    client: str
    sequence: int
    deposited: Decimal
    withdrawn: Decimal
    notice_given: bool
    owed: Decimal | None


class PrivateBook(Model):
    private_book: PrivateBookSummary
    seats: list[Seat]


class Sheet(Model):
    number: int
    time: datetime
    forward: Decimal
    price_range: Decimal
    deposits: list[Decimal]
