"""Tells the sender of a market order that a part of it has not traded."""

from collections.abc import Sequence

from ._actions import Action, Place
from ._documents import Receipt
from ._errors import advise
from ._names import canonical
from ._triggers import OneTriggersOther


def report_unfilled(actions: Sequence[Action], receipt: Receipt) -> None:
    """It warns and never raises, because the transaction has executed and its caller must get the receipt."""
    orders = (action.order if isinstance(action, OneTriggersOther) else action for action in actions)
    names = {canonical(order.instrument) for order in orders if isinstance(order, Place) and order._around is not None}
    if not names:
        return
    # A cancel's row is `cancelled` too, but it has no fill in this receipt.
    takers = {fill.order for fill in receipt.fills}
    for result in receipt.orders:
        has_tried = result.id in takers or result.error == "cannotFill"
        if result.state == "cancelled" and result.instrument in names and has_tried:
            filled, remaining = (f"{amount.normalize():f}" for amount in (result.filled, result.remaining))
            advise(f"market order {result.id} has filled {filled}, and the other {remaining} are cancelled")
