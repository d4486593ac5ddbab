"""Swaps, links, shards and private books. Each action must be alone in its transaction, and signed by the owner."""

import struct
from collections.abc import Iterable, Mapping
from dataclasses import KW_ONLY, dataclass
from datetime import datetime

from ._actions import Action, by_instrument, positive
from ._address import account_bytes
from ._errors import InvalidInput
from ._names import Names
from ._trusted_key import TrustedKey
from ._wire import (
    CONTRACTS,
    SECONDS,
    Amount,
    hex32,
    lots,
    money,
    sized,
    timestamp,
    to_units,
    unsigned,
)

_SWAP, _LINK, _SHARD, _BOOK = 215, 216, 217, 219
# `novation swap claim` wants an hour to be left on a lock. One of over a week outlasts the other side's.
_LOCK_SECONDS_MIN: int = 3600
_LOCK_SECONDS_MAX: int = 7 * 86_400


def _action(system: int, tag: int, *fields: bytes) -> bytes:
    return bytes([system]) + sized(bytes([tag]) + b"".join(fields))


def _terms(outbound: Amount, inbound: Amount, fee_ppm: int) -> bytes:
    return money(outbound, "outbound") + money(inbound, "inbound") + unsigned(fee_ppm, 4, "fee_ppm")


def _forced(shard: str, sub_account: int, action: bytes) -> bytes:
    return _action(_SHARD, 5, hex32(shard, "shard"), unsigned(sub_account, 1, "sub_account"), action)


@dataclass(frozen=True)
class SwapLock(Action):
    """Locks cash for `seconds`. It goes to `to` if the 32 bytes with this SHA-256 `hash` are shown by then."""

    to: str
    hash: str
    amount: Amount
    seconds: Amount

    def _encode(self, names: Names) -> bytes:
        terms = money(self.amount, "amount") + positive(self.seconds, SECONDS, "seconds")
        return _action(_SWAP, 0, account_bytes(self.to, "to"), hex32(self.hash, "hash"), terms)


def require_claimable_locks(actions: Iterable[Action]) -> None:
    for lock in (action for action in actions if isinstance(action, SwapLock)):
        nanoseconds = to_units(lock.seconds, SECONDS, "seconds")
        if not _LOCK_SECONDS_MIN * 10**SECONDS <= nanoseconds <= _LOCK_SECONDS_MAX * 10**SECONDS:
            raise InvalidInput(
                f"nothing was signed: a lock of {lock.seconds} seconds may end before the coins are confirmed, or "
                f"after their refund; give {_LOCK_SECONDS_MIN} to {_LOCK_SECONDS_MAX}, or set trader.strict = False"
            )


@dataclass(frozen=True)
class SwapClaim(Action):
    """Pays a lock to its recipient. `payer` is a main account.

    Even a rejected claim publishes the preimage, so `revealed` must confirm that it is public already.
    """

    payer: str
    hash: str
    preimage: str
    _: KW_ONLY
    revealed: bool = False

    def _encode(self, names: Names) -> bytes:
        if not self.revealed:
            raise InvalidInput(
                "a claim publishes the preimage, whatever the lock holds: use `novation swap claim --amount`, "
                "which proves the lock first, or give revealed=True if the preimage is public already"
            )
        secret = hex32(self.hash, "hash") + hex32(self.preimage, "preimage")
        return _action(_SWAP, 1, account_bytes(self.payer, "payer"), secret)


@dataclass(frozen=True)
class SwapRefund(Action):
    """Returns an expired lock."""

    payer: str
    hash: str

    def _encode(self, names: Names) -> bytes:
        return _action(_SWAP, 2, account_bytes(self.payer, "payer"), hex32(self.hash, "hash"))


@dataclass(frozen=True)
class LinkOpen(Action):
    """Opens a sponsor's side of a link, and pays the opening fee. The sub-account `account` pays what arrives.

    `own_key` is the group key by which the other side names this network. Give it from protocol version 7 on, so that a
    key which changes between the two openings makes no difference.
    """

    account: str
    _: KW_ONLY
    peer_chain: str
    peer_key: str
    peer_account: str
    outbound: Amount
    inbound: Amount
    fee_ppm: int = 0
    own_key: str | None = None

    def _encode(self, names: Names) -> bytes:
        peer = hex32(self.peer_chain, "peer_chain") + hex32(self.peer_key, "peer_key")
        ends = account_bytes(self.account, "account") + peer + account_bytes(self.peer_account, "peer_account")
        terms = _terms(self.outbound, self.inbound, self.fee_ppm)
        if self.own_key is None:
            return _action(_LINK, 0, ends, terms)
        return _action(_LINK, 11, hex32(self.own_key, "own_key"), ends, terms)


@dataclass(frozen=True)
class LinkLimit(Action):
    """Replaces a link's daily allowances and fee, as its sponsor."""

    link: str
    _: KW_ONLY
    peer_key: str
    outbound: Amount
    inbound: Amount
    fee_ppm: int

    def _encode(self, names: Names) -> bytes:
        terms = _terms(self.outbound, self.inbound, self.fee_ppm)
        return _action(_LINK, 1, hex32(self.link, "link"), terms, hex32(self.peer_key, "peer_key"))


@dataclass(frozen=True)
class LinkSend(Action):
    """Sends cash and positions, which return unless the peer accepts them within `seconds`.

    Anybody can open a link, so take the peer's chain ID and group key from another source. Fees are paid on top.
    If a client of this user has seen that key retire, its newest successor is signed instead.
    """

    link: str
    to: str
    amount: Amount
    _: KW_ONLY
    peer_chain: str
    peer_key: str
    max_fee: Amount
    positions: Mapping[str, Amount] | None = None
    seconds: Amount = 60

    def _encode(self, names: Names) -> bytes:
        # The holders of a retired key can open a link that descends from it.
        peer_key = TrustedKey(hex32(self.peer_key, "peer_key")).current
        route = hex32(self.link, "link") + hex32(self.peer_chain, "peer_chain") + peer_key
        contents = money(self.amount, "amount") + by_instrument(self.positions or {}, CONTRACTS, "quantity", names)
        limits = positive(self.seconds, SECONDS, "seconds") + money(self.max_fee, "max_fee")
        return _action(_LINK, 2, route, account_bytes(self.to, "to"), contents, limits)


@dataclass(frozen=True)
class LinkAccept(Action):
    """Allows one arrival of positions; None withdraws that. `least_cash` is net of futures' entry values (LINK-7)."""

    link: str
    sender: str
    positions: Mapping[str, Amount] | None
    _: KW_ONLY
    least_cash: Amount
    until: datetime

    def _encode(self, names: Names) -> bytes:
        if self.positions is not None and not self.positions:
            raise InvalidInput("positions must not be empty; None withdraws the acceptance")
        positions = by_instrument(self.positions or {}, CONTRACTS, "quantity", names)
        terms = positions + money(self.least_cash, "least_cash") + timestamp(self.until, "until")
        return _action(_LINK, 3, hex32(self.link, "link"), account_bytes(self.sender, "sender"), terms)


@dataclass(frozen=True)
class LinkConcede(Action):
    """Gives up an unsettled packet's cash and positions for good."""

    link: str
    packet: int

    def _encode(self, names: Names) -> bytes:
        return _action(_LINK, 7, hex32(self.link, "link"), unsigned(self.packet, 8, "packet"))


@dataclass(frozen=True)
class LinkCollect(Action):
    """Empties a settled packet's parcel into the account."""

    parcel: str

    def _encode(self, names: Names) -> bytes:
        return _action(_LINK, 8, account_bytes(self.parcel, "parcel"))


@dataclass(frozen=True)
class ShardDeposit(Action):
    """On the anchor: moves cash to the key's main account on the shard with this chain ID."""

    shard: str
    amount: Amount

    def _encode(self, names: Names) -> bytes:
        return _action(_SHARD, 4, hex32(self.shard, "shard"), money(self.amount, "amount"))


@dataclass(frozen=True)
class ShardWithdraw(Action):
    """On a shard: sends free cash home, to be claimed after the next accepted checkpoint."""

    amount: Amount

    def _encode(self, names: Names) -> bytes:
        return _action(_SHARD, 6, money(self.amount, "amount"))


@dataclass(frozen=True)
class ShardClaim(Action):
    """On the anchor: claims cash that was sent home, or a closed shard's payout.

    `proof` is the answer of the shard's archive to `GET /v1/claims/OWNER`.
    """

    proof: bytes

    def _encode(self, names: Names) -> bytes:
        # The archive's answer is a whole action, so it must not be able to name any other.
        if not isinstance(self.proof, bytes) or not self.proof or self.proof[0] not in (7, 14):
            raise InvalidInput("proof must be the bytes of an archive's claim")
        return _action(_SHARD, self.proof[0], self.proof[1:])


@dataclass(frozen=True)
class ShardForceCancel(Action):
    """On the anchor: makes a shard cancel the orders of the key's main account, or of a sub-account."""

    shard: str
    _: KW_ONLY
    sub_account: int = 0

    def _encode(self, names: Names) -> bytes:
        return _forced(self.shard, self.sub_account, b"\0")


@dataclass(frozen=True)
class ShardForceReduce(Action):
    """On the anchor: makes a shard execute a reduce-only `ioc` order. A negative quantity sells."""

    shard: str
    instrument: str
    quantity: Amount
    price: Amount
    _: KW_ONLY
    sub_account: int = 0

    def _encode(self, names: Names) -> bytes:
        terms = lots(self.quantity, "quantity") + money(self.price, "price")
        return _forced(self.shard, self.sub_account, struct.pack("<BQ", 1, names.resolve(self.instrument)) + terms)


@dataclass(frozen=True)
class ShardForceWithdraw(Action):
    """On the anchor: makes a shard execute a `ShardWithdraw`."""

    shard: str
    amount: Amount
    _: KW_ONLY
    sub_account: int = 0

    def _encode(self, names: Names) -> bytes:
        return _forced(self.shard, self.sub_account, b"\2" + money(self.amount, "amount"))


@dataclass(frozen=True)
class SeatDeposit(Action):
    """Pays into the account's seat in a private book."""

    book: int
    seat: int
    amount: Amount

    def _encode(self, names: Names) -> bytes:
        seat = unsigned(self.book, 1, "book") + unsigned(self.seat, 4, "seat")
        return _action(_BOOK, 2, seat, money(self.amount, "amount"))


@dataclass(frozen=True)
class SeatNotice(Action):
    """Gives notice to leave a private book."""

    book: int
    seat: int

    def _encode(self, names: Names) -> bytes:
        return _action(_BOOK, 8, unsigned(self.book, 1, "book"), unsigned(self.seat, 4, "seat"))
