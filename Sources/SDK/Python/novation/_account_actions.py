"""The actions on an account's cash, keys and positions, and its part in defaults."""

from collections.abc import Mapping, Sequence
from dataclasses import KW_ONLY, dataclass
from datetime import datetime
from typing import Literal, get_args

from ._actions import Action, by_instrument, positive, positive_or_none
from ._address import account_bytes, starts_as_address
from ._errors import InvalidInput
from ._names import Names
from ._wire import CONTRACTS, DOLLARS, Amount, choice, money, sized, timestamp, unsigned

# In the order of their bits and numbers.
Scope = Literal["cancel", "trade", "transfer", "withdraw"]
MarginMode = Literal["standard", "fullyCollateralised"]

# KEY-1: the last height of a key that ends by time.
_ANY_HEIGHT: int = 2**53 - 1


@dataclass(frozen=True)
class Transfer(Action):
    """Moves cash to the account with the ID or address `to`."""

    to: str
    amount: Amount

    def _encode(self, names: Names) -> bytes:
        return b"\6" + account_bytes(self.to, "to") + money(self.amount, "amount")


@dataclass(frozen=True)
class Withdraw(Action):
    """Requests a payout. `source` is an index in `custody.sources` of the genesis, and is needed if that has several.

    `destination` has at most 79 bytes, and is encrypted to the custodian. With `public` everybody can read it for
    ever, which is meant for a reference that the custodian has issued. If the source is a vault, the destination is
    always public, and must be an Ethereum address with its checksum.
    """

    amount: Amount
    destination: str
    source: int | None = None
    _: KW_ONLY
    public: bool = False

    def _encode(self, names: Names) -> bytes:
        """A trader checks the fields with this, and then replaces the bytes unless the destination is to be public."""
        if not isinstance(self.destination, str) or not 1 <= len(self.destination.encode()) <= 128:
            raise InvalidInput("destination must be a str of 1 to 128 bytes")
        if self.destination.isspace():
            raise InvalidInput("destination is blank, but must say where to pay")
        if starts_as_address(self.destination):
            raise InvalidInput("destination is an address on this network: to pay that account, use Transfer")
        return self._encode_to(self.destination.encode())

    def _encode_to(self, destination: bytes) -> bytes:
        fields = money(self.amount, "amount") + sized(destination)
        if self.source is None or self.source == 0:
            return b"\4" + fields
        return bytes([210]) + fields + unsigned(self.source, 1, "source")


@dataclass(frozen=True)
class CancelWithdrawal(Action):
    """Takes back a withdrawal, by its number in the receipt's `withdrawals`."""

    number: int

    def _encode(self, names: Names) -> bytes:
        return bytes([211]) + unsigned(self.number, 8, "number")


@dataclass(frozen=True)
class Delegate(Action):
    """Lets the public key `key` sign for the account `until` a time, or through a height.

    `order_notional` limits what one order is worth at the index. The scope "trade" needs it, or the word "unlimited".
    """

    key: str
    _: KW_ONLY
    until: datetime | int
    scope: Sequence[Scope] = ("trade",)
    underlyings: Sequence[str] | None = None
    order_notional: Amount | None = None

    def _encode(self, names: Names) -> bytes:
        if not self.scope or isinstance(self.scope, str):
            raise InvalidInput(f"scope must be a list of at least one of {', '.join(get_args(Scope))}")
        underlyings = (
            [] if isinstance(self.underlyings, str) else sorted(set(map(names.underlying, self.underlyings or ())))
        )
        if not underlyings and self.underlyings is not None:
            raise InvalidInput("underlyings must be a list of at least one symbol; None allows all")
        scope = sum({1 << choice(name, get_args(Scope), "scope")[0] for name in self.scope})
        if underlyings and not {"trade", "cancel"} & set(self.scope):
            raise InvalidInput("underlyings limits only orders, and not payments: omit it for this scope")
        terms = (
            account_bytes(self.key, "key")
            + bytes([scope])
            + unsigned(_ANY_HEIGHT if isinstance(self.until, datetime) else self.until, 8, "until")
            + bytes([len(underlyings), *underlyings])
            + self._limit()
        )
        if isinstance(self.until, datetime):
            return bytes([220]) + terms + timestamp(self.until, "until")
        return bytes([18]) + terms

    def _limit(self) -> bytes:
        """The network reads 0 as no limit. Only the word asks for that, and never a computed 0 or a missing value."""
        if self.order_notional is None and "trade" in self.scope:
            raise InvalidInput('a key that trades needs a limit: give order_notional in dollars, or as "unlimited"')
        if self.order_notional is None or self.order_notional == "unlimited":
            return bytes(8)
        if "trade" not in self.scope:
            raise InvalidInput("order_notional limits only orders, and not payments: omit it for this scope")
        return positive(self.order_notional, DOLLARS, "order_notional")


@dataclass(frozen=True)
class Revoke(Action):
    """Ends a delegation, and cancels the key's orders, quotes and triggers unless `cancel_orders` is False."""

    key: str
    _: KW_ONLY
    cancel_orders: bool = True

    def _encode(self, names: Names) -> bytes:
        return bytes([225 if self.cancel_orders else 19]) + account_bytes(self.key, "key")


@dataclass(frozen=True)
class OpenSubAccount(Action):
    """Opens `key.sub_account(number)`, from 1 to 32."""

    number: int

    def _encode(self, names: Names) -> bytes:
        return bytes([34]) + unsigned(self.number, 1, "number")


@dataclass(frozen=True)
class SetMarginMode(Action):
    """Chooses between portfolio margin and full collateral."""

    mode: MarginMode

    def _encode(self, names: Names) -> bytes:
        return bytes([40]) + choice(self.mode, get_args(MarginMode), "mode")


@dataclass(frozen=True)
class TransferPositions(Action):
    """Moves positions, negative if short, at their marks. Another owner must accept them first.

    `cash` is not their price: the sender pays it on top of the marks, or gets it if it is negative.
    """

    to: str
    positions: Mapping[str, Amount]
    cash: Amount = 0

    def _encode(self, names: Names) -> bytes:
        positions = by_instrument(self.positions, CONTRACTS, "quantity", names)
        return bytes([35]) + account_bytes(self.to, "to") + positions + money(self.cash, "cash")


@dataclass(frozen=True)
class AcceptPositions(Action):
    """Allows one `TransferPositions` with these terms."""

    sender: str
    positions: Mapping[str, Amount]
    cash: Amount = 0
    _: KW_ONLY
    until: datetime

    def _encode(self, names: Names) -> bytes:
        terms = by_instrument(self.positions, CONTRACTS, "quantity", names) + money(self.cash, "cash")
        return bytes([36]) + account_bytes(self.sender, "sender") + terms + timestamp(self.until, "until")


@dataclass(frozen=True)
class LiquidationBid(Action):
    """Takes over the fraction `share` of the positions of an account in liquidation."""

    account: str
    share: Amount
    least_reward: Amount

    def _encode(self, names: Names) -> bytes:
        terms = positive(self.share, 6, "share") + money(self.least_reward, "least_reward")
        return bytes([10]) + account_bytes(self.account, "account") + terms


@dataclass(frozen=True)
class Backstop(Action):
    """Offers to take over defaulters' positions, up to this maintenance margin in one turn. None resigns."""

    limit: Amount | None

    def _encode(self, names: Names) -> bytes:
        return bytes([11]) + positive_or_none(self.limit, DOLLARS, "limit", "resigns")


@dataclass(frozen=True)
class Fund(Action):
    """Pays into the default fund. A negative amount takes out."""

    amount: Amount

    def _encode(self, names: Names) -> bytes:
        return bytes([12]) + money(self.amount, "amount")
