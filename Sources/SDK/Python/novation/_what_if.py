"""The request for a what-if margin."""

from collections.abc import Mapping, Sequence
from dataclasses import KW_ONLY, dataclass

from ._actions import Place, Volatility
from ._address import account_bytes
from ._errors import InvalidInput, advise, malformed_as
from ._model import Document
from ._wire import CONTRACTS, DOLLARS, Amount, fraction, from_units, is_percentage, to_units

# By instrument: a signed quantity that is traded at the mark, or (quantity, price).
SupposedTrades = Mapping[str, Amount | tuple[Amount, Amount]]


@dataclass(frozen=True)
class Move:
    """A market move. A `spot` of -0.15 is a fall of 15 %, a `volatility` of 0.1 adds ten points, and `days` pass."""

    underlying: str
    _: KW_ONLY
    spot: Amount = 0
    volatility: Amount = 0
    days: Amount = 0


def what_if_request(
    account: str, positions: SupposedTrades, orders: Sequence[Place], moves: Sequence[Move], cash: Amount
) -> Document:
    with malformed_as(InvalidInput, "the what-if request"):
        return {
            "account": account_bytes(account, "account").hex(),
            "positions": [
                _trade(name, *(terms if isinstance(terms, tuple) else (terms,))) for name, terms in positions.items()
            ],
            "orders": list(map(_order, orders)),
            "moves": list(map(_move, moves)),
            "cash": _text(cash, DOLLARS, "cash"),
        }


def _trade(name: str, quantity: Amount, price: Amount | None = None) -> Document:
    priced = {} if price is None else {"price": _text(price, DOLLARS, "price")}
    return {"instrument": name, "quantity": _text(quantity, CONTRACTS, "quantity"), **priced}


def _order(order: Place) -> Document:
    if isinstance(order.price, Volatility) or order.reduce_only or order.time_in_force in ("ioc", "fok"):
        raise InvalidInput(
            "a what-if order rests at a price in dollars, and is not reduce-only; give a trade in positions"
        )
    return {**_trade(order.instrument, order.quantity, order.price), "side": order.side}


def _move(move: Move) -> Document:
    changes = {name: _change(getattr(move, name), name) for name in ("spot", "volatility")}
    return {"underlying": move.underlying, **changes, "days": _text(move.days, 6, "days")}


def _change(value: Amount, name: str) -> str:
    millionths = fraction(value, name)
    if abs(millionths) > 10**6 and not is_percentage(value):
        advise(f'{name} {value} is read as {millionths / 10**4:g}%; write "{value}%" if you meant a percentage')
    return f"{from_units(millionths, 6):f}"


def _text(amount: Amount, places: int, name: str) -> str:
    return f"{from_units(to_units(amount, places, name), places):f}"
