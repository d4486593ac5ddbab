"""The node's JSON documents as typed values. A `document` field holds all that the node sent."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, Self, TypeVar

from ._actions import Side
from ._errors import ReadError, malformed_as
from ._explanations import figures_of, stop_warnings_of, words_of
from ._model import Document as Document
from ._model import Model
from ._model import decimal as decimal
from ._nesting import require_shallow
from ._process import cached_property
from .models import EVENT_TYPES, AccountDetails, RejectionFigures, StopWarning

T = TypeVar("T")

_DECODER: json.JSONDecoder = json.JSONDecoder(parse_float=decimal)


def parse(text: bytes) -> Document:
    require_shallow(text)
    document = _DECODER.decode(text.decode())
    if not isinstance(document, dict):
        raise ValueError("not a JSON object")
    return document


def _optional(read: Callable[[Any], T], value: object) -> T | None:
    return None if value is None else read(value)


@dataclass(frozen=True)
class Fill:
    """A trade of the account. On the stream also a liquidation, transfer or settlement, which has no `order`."""

    instrument: str
    side: Side
    price: Decimal
    quantity: Decimal
    fee: Decimal
    order: int | None
    trade: int | None

    @classmethod
    def read(cls, row: Document) -> Self:
        price, quantity, fee = (decimal(row[key]) for key in ("price", "quantity", "fee"))
        order, trade = (_optional(int, row.get(key)) for key in ("order", "trade"))
        return cls(row["instrument"], row["side"], price, quantity, fee, order, trade)


@dataclass(frozen=True)
class OrderResult:
    """What a transaction did to an order or one side of a quote. `price` is where the remainder rests."""

    id: int
    instrument: str
    state: str
    price: Decimal | None
    filled: Decimal
    remaining: Decimal
    error: str | None
    # The rule behind `error`, as in `Receipt.rule`.
    rule: str | None = field(default=None, compare=False)
    # A deposit with which the remaining contracts have room, as in `Receipt.deposit`.
    deposit: Decimal | None = field(default=None, compare=False)

    @classmethod
    def read(cls, row: Document) -> Self:
        price, filled, remaining = _optional(decimal, row["price"]), decimal(row["filled"]), decimal(row["remaining"])
        error, rule, deposit = row["error"], _optional(str, row.get("rule")), _optional(decimal, row.get("deposit"))
        return cls(int(row["id"]), row["instrument"], row["state"], price, filled, remaining, error, rule, deposit)


@dataclass(frozen=True)
class Payment:
    """The amount and the account of an action that moves money. `kind` is such as `deposit` or `transfer`.

    `account` is credited or debited. If there is a `recipient`, it is the one that pays.
    """

    kind: str
    amount: Decimal
    account: str
    recipient: str | None

    @classmethod
    def read(cls, row: Document) -> Self:
        return cls(str(row["kind"]), decimal(row["amount"]), str(row["account"]), _optional(str, row.get("recipient")))


@dataclass(frozen=True)
class Receipt:
    """The final outcome of a transaction.

    `rejection` is a rejection code, or None if it executed. `refused` has the codes of actions that were rejected
    while others executed, by index. `envelope` is a sealed transaction's state, such as `opened`.
    """

    transaction: str
    height: int
    rejection: str | None
    duplicate_of: str | None
    orders: list[OrderResult]
    fills: list[Fill]
    withdrawals: list[int]
    combos: list[str]
    refused: dict[int, str]
    envelope: str | None
    document: Document = field(repr=False, compare=False)
    # What its actions paid, in their order. They are the node's word, so a `Verifier` gives none.
    payments: list[Payment] = field(default_factory=list, compare=False)

    @classmethod
    def read(cls, document: Document) -> Self:
        if document["status"] not in ("final", "rejected"):
            raise ValueError("the transaction is not final")
        return cls(
            transaction=document["transaction"],
            height=int(document["height"]),
            rejection=str(document["error"]["code"]) if document["status"] == "rejected" else None,
            duplicate_of=document.get("duplicateOf"),
            orders=[OrderResult.read(row) for row in document["orders"]],
            fills=[Fill.read(row) for row in document["fills"]],
            withdrawals=[int(number) for number in document.get("withdrawals") or []],
            combos=list(document.get("combos") or []),
            refused={row["action"]: row["error"]["code"] for row in document.get("refused") or []},
            envelope=_optional(lambda sealed: str(sealed["state"]), document.get("sealed")),
            document=document,
            payments=[Payment.read(row) for row in document.get("payments") or []],
        )

    @property
    def rule(self) -> str | None:
        """The rule behind `rejection`, such as `gapAllowance`, where several rules have that code.

        No proof covers it, and only the answer to a submission has it.
        """
        error = self.document.get("error")
        return _optional(str, error.get("rule")) if isinstance(error, dict) else None

    @property
    def deposit(self) -> Decimal | None:
        """Beside the rule `gapAllowance`: a deposit in USD with which the same request has room."""
        error = self.document.get("error")
        return _optional(decimal, error.get("deposit")) if isinstance(error, dict) else None

    @property
    def figures(self) -> RejectionFigures | None:
        """The limit that the first rejected action or order broke. Only the answer to a submission can have it."""
        return figures_of(self.document)

    @property
    def reasons(self) -> dict[int, str]:
        """For each action in `refused`, the node's sentences on why, and on what to do."""
        rows = self.document.get("refused") or []
        return {row["action"]: " ".join(filter(None, words_of(row["error"]))) for row in rows}

    @property
    def stop_warnings(self) -> list[StopWarning]:
        """Stop and take-profit orders that outlast a position which the transaction closed or opened.

        No proof covers them, and only the answer to a submission has them.
        """
        return stop_warnings_of(self.document)


@dataclass(frozen=True)
class Order:
    """An open order."""

    id: int
    client_id: int | None
    instrument: str
    side: Side
    price: Decimal
    quantity: Decimal
    remaining: Decimal

    @classmethod
    def read(cls, row: Document) -> Self:
        amounts = (decimal(row[key]) for key in ("price", "quantity", "remaining"))
        return cls(int(row["id"]), _optional(int, row["clientId"]), row["instrument"], row["side"], *amounts)


@dataclass(frozen=True)
class Position:
    """`quantity` is negative for a short position. A perpetual's `average_price` includes its funding so far."""

    quantity: Decimal
    average_price: Decimal


@dataclass(frozen=True)
class Holdings:
    """The part of an account that can be proven. Positions are by instrument, and orders by ID."""

    cash: Decimal
    positions: dict[str, Position]
    orders: dict[int, Order]

    @classmethod
    def read(cls, document: Document) -> Self:
        positions = {
            row["instrument"]: Position(decimal(row["quantity"]), decimal(row["averagePrice"]))
            for row in document["positions"]
        }
        orders = {order.id: order for order in map(Order.read, document["orders"])}
        return cls(decimal(document["balances"]["USD"]), positions, orders)


@dataclass(frozen=True)
class Account:
    """An account after the block at `height`."""

    height: int
    holdings: Holdings
    equity: Decimal
    initial_margin: Decimal
    maintenance_margin: Decimal
    document: Document = field(repr=False, compare=False)
    # The equity below which the house closes positions at once. None before protocol version 4.
    stop_level: Decimal | None = None
    # The most that can be withdrawn or transferred now, and the rule that would refuse more, such as `gapAllowance`.
    # None from a node that does not give them. `details.margin.gaps` has the gap debts and the room left.
    withdrawable: Decimal | None = None
    withdrawable_limited_by: str | None = None

    @classmethod
    def read(cls, document: Document) -> Self:
        equity, initial, maintenance = (
            decimal(document["margin"][key]) for key in ("equity", "initial", "maintenance")
        )
        stop = decimal(document["margin"]["stopLevel"]) if "stopLevel" in document["margin"] else None
        withdrawable = _optional(decimal, document["margin"].get("withdrawable"))
        limit = _optional(str, document["margin"].get("withdrawableLimitedBy"))
        height, holdings = int(document["height"]), Holdings.read(document)
        return cls(height, holdings, equity, initial, maintenance, document, stop, withdrawable, limit)

    @cached_property
    def details(self) -> AccountDetails:
        """Triggers, protections, delegated keys and the rest. No proof covers them."""
        with malformed_as(ReadError, "the account"):
            return AccountDetails.read(self.document)


@dataclass(frozen=True)
class Event:
    """An event of a stream. `cursor` resumes the stream after it; snapshots, Greeks and certificates have none."""

    name: str
    document: Document
    cursor: str | None

    @cached_property
    def value(self) -> Model | None:
        """The document as its class in `novation.models`. None for an event that is newer than this package."""
        with malformed_as(ReadError, f"the event {self.name}"):
            return EVENT_TYPES[self.name].read(self.document) if self.name in EVENT_TYPES else None

    @property
    def fill(self) -> Fill | None:
        """The fill, if this is one of the topic `account`."""
        with malformed_as(ReadError, "a fill"):
            return Fill.read(self.document) if self.name == "fill" else None
