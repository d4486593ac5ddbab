"""What freqtrade expects an exchange to say about a position. A short position or a sale is negative."""

from collections.abc import Iterable
from typing import NamedTuple


class FilledOrder(NamedTuple):
    quantity: float
    price: float
    # What freqtrade has booked as received between the order before and this one.
    funding: float


def funding_since(orders: Iterable[FilledOrder], break_even_price: float) -> float:
    """What the position that these orders have built has received since the last of them.

    The network's break-even price includes all of a position's funding. The orders give the cost with only the funding
    that is booked, so the difference is the rest. For example, two contracts that were bought at 100,000 and break
    even at 100,030 have paid 60.
    """
    held = cost = 0.0
    for order in orders:
        cost -= order.funding
        if order.quantity * held < 0:
            cost *= (held + order.quantity) / held
        else:
            cost += order.quantity * order.price
        held += order.quantity
    return round(cost - held * break_even_price, 6)


def liquidation_price(quantity: float, price: float, excess: float, maintenance_rate: float) -> float:
    """The price at which the account's equity meets its maintenance margin, if all other prices stay as they are.

    At `price`, the equity exceeds that margin by `excess`. The result is negative if no fall can use that up.
    """
    return price - excess / (quantity - abs(quantity) * maintenance_rate)
