"""Decodes proven bytes into the values that the node's documents print."""

import struct
from dataclasses import replace
from typing import get_args

from ._actions import Side
from ._documents import Document, Fill, Order, OrderResult, Position, Receipt
from ._errors import ProofError
from ._names import Names
from ._rejections import REJECTION_CODES
from ._wire import CONTRACTS, DOLLARS, Reader, from_units, time_of
from .models import HashLock

_ORDER_STATES: tuple[str, ...] = ("open", "filled", "cancelled", "rejected", "waiting")
_ENVELOPE_STATES: tuple[str, ...] = ("opened", "dropped", "abandoned", "refused")


class BlockRecord:
    """Table 64: the last block."""

    def __init__(self, value: bytes) -> None:
        reader = Reader(value)
        self.height: int = reader.integer("Q")
        self.receipts: int = reader.integer("I")
        self.receipt_root: bytes = reader.take(32)
        reader.take(32)
        self.underlyings: list[str] = [reader.sized().decode() for _ in reader.count()]


def funding_total(value: bytes) -> int:
    """From table 167, in millionths of a dollar. It is stored in 1e-12 USD, and used cut to 0.001 USD (PERP-4)."""
    stored = Reader(value).integer("q")
    total = abs(stored) // 10**9 * 1000
    return -total if stored < 0 else total


def position(value: bytes, funding_total: int) -> Position:
    """A perpetual is booked at its price less the funding total, so adding the total gives the break-even price."""
    lots, cost = Reader(value).fields("qq")
    average = abs(cost) * 1000 // max(1, abs(lots))
    booked = -average if cost * lots < 0 else average
    return Position(from_units(lots, CONTRACTS), from_units(booked + funding_total, DOLLARS))


def order(key: bytes, value: bytes, names: Names) -> Order:
    reader = Reader(value)
    instrument, side, price, quantity, remaining, flags = reader.fields("32xQBqqq17xB")
    return Order(
        id=Reader(key).integer("Q"),
        client_id=reader.integer("Q") if flags & 1 else None,
        instrument=names.name(instrument),
        side=get_args(Side)[side],
        price=from_units(price, DOLLARS),
        quantity=from_units(quantity, CONTRACTS),
        remaining=from_units(remaining, CONTRACTS),
    )


def hash_locks(answer: bytes) -> list[HashLock]:
    """From the answer of `POST /v1/records` for one record of table 81."""
    reader = Reader(answer)
    rows = struct.iter_unpack("<32s32s32sqq8x", reader.sized()[4:]) if reader.integer("52xB") else ()
    return [
        HashLock(
            hash=lock.hex(),
            payer=payer.hex(),
            recipient=to.hex(),
            amount=from_units(amount, DOLLARS),
            refund_from=time_of(time),
        )
        for lock, payer, to, amount, time in rows
    ]


def receipt(outcome: bytes, block: BlockRecord, document: Document) -> Receipt:
    reader, names = Reader(outcome), Names(block.underlyings)
    transaction, is_rejected = reader.fields("32s4x?")
    rejection = _optional_code(reader)
    duplicate_of = reader.take(32).hex() if reader.integer("B") else None
    orders = [_order_result(reader, names, document["orders"][place]) for place in reader.count()]
    fills = [_fill(reader, names) for _ in reader.count()]
    orders = _as_shown(orders, fills, document)
    withdrawals = [reader.integer("Q") for _ in range(reader.integer("H"))]
    combos = [names.name(reader.integer("Q")) for _ in reader.count()]
    errors = [(reader.integer("H"), _code(reader)) for _ in reader.count()]
    return Receipt(
        transaction=transaction.hex(),
        height=block.height,
        rejection=(rejection or errors[0][1]) if is_rejected else None,
        duplicate_of=duplicate_of,
        orders=orders,
        fills=fills,
        withdrawals=withdrawals,
        combos=combos,
        refused={} if is_rejected else dict(errors),
        envelope=None if reader.is_at_end else _ENVELOPE_STATES[reader.integer("B")],
        document=document,
    )


def is_admitted(outcome: bytes) -> bool:
    """Whether the transaction got as far as its actions. Otherwise all lists of its outcome are empty."""
    reader = Reader(outcome)
    (is_rejected,) = reader.fields("36x?")
    _optional_code(reader)
    if reader.integer("B"):
        reader.take(32)
    return not is_rejected or any(reader.rest())


def _as_shown(orders: list[OrderResult], fills: list[Fill], document: Document) -> list[OrderResult]:
    """An order that stays open shows only what this transaction has traded, although its earlier fills may be stored.

    Up to release 0.6.0, a receipt showed the stored figure, which is as well proven.
    """
    traded = {fill.order for fill in fills}
    shown_as_zero = {place for place, row in enumerate(document["orders"]) if not OrderResult.read(row).filled}
    return [
        replace(order, filled=from_units(0, CONTRACTS))
        if order.state == "open" and order.id not in traded and place in shown_as_zero
        else order
        for place, order in enumerate(orders)
    ]


def _order_result(reader: Reader, names: Names, printed: Document) -> OrderResult:
    number, client_id = reader.integer("2xQ"), reader.optional("Q")
    # A caller finds its order in the document by this ID.
    if printed.get("clientId") != (None if client_id is None else str(client_id)):
        raise ProofError("an order's client ID differs from its proof")
    instrument, price = reader.integer("Q"), reader.optional("q")
    filled, remaining, state = reader.fields("qqB")
    return OrderResult(
        id=number,
        instrument=names.name(instrument),
        state=_ORDER_STATES[state],
        price=None if price is None else from_units(price, DOLLARS),
        filled=from_units(filled, CONTRACTS),
        remaining=from_units(remaining, CONTRACTS),
        error=_optional_code(reader),
    )


def _fill(reader: Reader, names: Names) -> Fill:
    number, trade, instrument, side, price, quantity, fee = reader.fields("QQQBqqq40x")
    return Fill(
        instrument=names.name(instrument),
        side=get_args(Side)[side],
        price=from_units(price, DOLLARS),
        quantity=from_units(quantity, CONTRACTS),
        fee=from_units(fee, DOLLARS),
        order=number or None,
        trade=trade,
    )


def _code(reader: Reader) -> str:
    number = reader.integer("B")
    if number not in REJECTION_CODES:
        raise ProofError(f"the rejection code {number} is newer than this package")
    return REJECTION_CODES[number]


def _optional_code(reader: Reader) -> str | None:
    return _code(reader) if reader.integer("B") else None
