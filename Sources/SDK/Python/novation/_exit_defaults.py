"""Decides whether a trigger that does not state `reduce_only` is an exit or an entry.

Alice buys a future, guards it with a stop, and later sells the future by hand. Unless that stop is reduce-only, the
next fall leaves her short. So a trigger is reduce-only if it has something to close when it is signed: a position, or
else an order that would open one. With nothing to close it can only be meant as an entry, and stays one.
"""

from collections.abc import Sequence

from ._actions import Action, Place
from ._calls import finished
from ._documents import Holdings
from ._errors import InvalidInput, NotSent, ReadError
from ._names import canonical
from ._queries import Queries
from ._triggers import MARKET_STOP_VERSION, OneTriggersOther, Trigger, as_exit, with_changed_triggers


def require_stated_exits(actions: Sequence[Action], why: str) -> None:
    """For a caller that cannot read the account, for the reason `why`."""
    if any(map(_has_unstated_trigger, actions)):
        raise InvalidInput(
            f"{why}, so say what the trigger is for: reduce_only=True closes a position, and False may open one"
        )


async def with_exit_defaults(actions: Sequence[Action], client: Queries, account: str) -> list[Action]:
    """Reads the account only if a trigger leaves the question open."""
    if not any(map(_has_unstated_trigger, actions)):
        return list(actions)
    try:
        if client._protocol_version < MARKET_STOP_VERSION:
            await finished(client.status())
        # Before that version, a resting order on its side would keep a reduce-only stop from trading (REDUCE-1).
        if client._protocol_version < MARKET_STOP_VERSION:
            return list(actions)
        holdings = (await finished(client.account(account))).holdings
    except ReadError as error:
        # The network's rejection explains a missing account better.
        if error.code == "notFound":
            return list(actions)
        raise NotSent(str(error), error.code) from None

    def decided(trigger: Trigger) -> Trigger:
        return as_exit(trigger) if _has_something_to_close(trigger.order, holdings, actions) else trigger

    return [with_changed_triggers(action, decided) if _has_unstated_trigger(action) else action for action in actions]


def _has_unstated_trigger(action: Action) -> bool:
    """The exits of a bracket need no decision, because they always close what its entry fills."""
    return not isinstance(action, OneTriggersOther) and with_changed_triggers(action, as_exit) != action


def _has_something_to_close(order: Place, holdings: Holdings, actions: Sequence[Action]) -> bool:
    name = canonical(order.instrument)
    if (position := holdings.positions.get(name)) and position.quantity:
        return (position.quantity > 0) == (order.side == "sell")
    new_orders = (action.order if isinstance(action, OneTriggersOther) else action for action in actions)
    sides = {new.side for new in new_orders if isinstance(new, Place) and canonical(new.instrument) == name}
    sides |= {resting.side for resting in holdings.orders.values() if resting.instrument == name}
    return bool(sides - {order.side})
