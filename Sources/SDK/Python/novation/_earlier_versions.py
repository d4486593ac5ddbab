"""Rewrites actions for a network that runs an earlier protocol version, or refuses what it cannot do.

A client learns the version when it connects. While that is an earlier one, it asks again before each action that
depends on it, because the network may have been upgraded since.
"""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ._actions import Action, Amend, Cancel, encode_actions
from ._calls import finished
from ._documents import Account
from ._errors import InvalidInput, NotSent, ReadError
from ._queries import Queries
from ._triggers import MARKET_STOP_VERSION, with_fixed_limits

# The first version in which an amendment changes only what it names (AMEND-2), and a mass cancel can leave stops.
NAMED_TERMS_VERSION: int = 7


def lacks_named_terms(client: Queries) -> bool:
    """A network whose version is unknown gets the newest actions. If it is older, it rejects them and says why."""
    return 0 < client._protocol_version < NAMED_TERMS_VERSION


async def read_version(client: Queries) -> None:
    """A failure leaves the version as it is known, because it must not hold back a cancel."""
    if client._protocol_version < NAMED_TERMS_VERSION:
        with suppress(ReadError):
            await finished(client.status())


async def completed_for_network(
    actions: Sequence[Action], client: Queries, account: str, *, sealed: bool
) -> list[Action]:
    """`suited_to_network`, after reading what that needs. The reads do not show what a sealed transaction holds."""
    if client._protocol_version < MARKET_STOP_VERSION and _has_market_stop(actions):
        try:
            await finished(client.status())
        except ReadError as error:
            raise NotSent(str(error), error.code) from None
    elif sealed or any(map(_needs_named_terms, actions)):
        await read_version(client)
    if lacks_named_terms(client):
        actions = await _with_present_prices(actions, client, account, sealed)
    return suited_to_network(actions, client)


def suited_to_network(actions: Sequence[Action], client: Queries) -> list[Action]:
    """For the version that the client knows. It reads nothing."""
    if not client._protocol_version and _has_market_stop(actions):
        raise InvalidInput("a market stop needs the network's protocol version: call client.status() first")
    if client._protocol_version < MARKET_STOP_VERSION:
        actions = [with_fixed_limits(action) for action in actions]
    return [_without_named_terms(action) if lacks_named_terms(client) else action for action in actions]


def _has_market_stop(actions: Sequence[Action]) -> bool:
    return any(with_fixed_limits(action) != action for action in actions)


def _needs_named_terms(action: Action) -> bool:
    if isinstance(action, Cancel):
        return action._has_scope and action.all is False
    return isinstance(action, Amend) and (action.level is not None or _lacks_price(action))


def _lacks_price(amendment: Amend) -> bool:
    """One that names nothing is left for the encoder to refuse."""
    return amendment.price is None and (amendment.quantity is not None or amendment.total is not None)


def _without_named_terms(action: Action) -> Action:
    if not _needs_named_terms(action):
        return action
    if isinstance(action, Cancel):
        return replace(action, all=True)
    if isinstance(action, Amend) and action.level is not None:
        raise InvalidInput("before protocol version 7 a trigger cannot be amended: cancel it, and place another")
    raise InvalidInput("this Amend needs the order's price, which AsyncTrader.sign cannot read: give it, or use submit")


async def _with_present_prices(actions: Sequence[Action], client: Queries, owner: str, sealed: bool) -> list[Action]:
    """Completes amendments that change only a quantity. With a group key, the price is a proven one."""
    completed = list(actions)
    account: Account | None = None
    for index, action in enumerate(actions):
        if not isinstance(action, Amend) or action.level is not None or not _lacks_price(action):
            continue
        if sealed:
            raise InvalidInput("a sealed Amend needs a price: reading the present one would give the order away")
        # Its other fields are checked before a node is asked.
        encode_actions([action], client._names)
        if account is None:
            account = await finished(client.account(owner, proof=client._verifier is not None))
        for order in account.holdings.orders.values():
            if order.id == action.order or (action.order is None and order.client_id == action.client_id):
                completed[index] = replace(action, price=order.price)
                break
        else:
            wanted = f"client ID {action.client_id}" if action.order is None else f"ID {action.order}"
            raise InvalidInput(f"the account has no open order with {wanted}")
    return completed
