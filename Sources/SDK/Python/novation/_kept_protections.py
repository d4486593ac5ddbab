"""Completes a `Protect` with what it omits.

The network replaces a protection as a whole. But a maker who adds a limit on delta does not mean to drop her limit on
quantity. So what is omitted keeps its present value.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from decimal import Decimal

from ._actions import Action, Protect, Unprotect, encode_actions
from ._calls import finished
from ._errors import InvalidInput, NotSent, ReadError
from ._names import Names
from ._queries import Queries
from .models import Protection

_OPTIONAL_FIELDS: tuple[str, ...] = ("quantity", "delta", "vega", "trades", "freeze")
_UNIT_NANOSECONDS: dict[str, int] = {"ns": 1, "us": 10**3, "ms": 10**6, "s": 10**9, "m": 60 * 10**9, "h": 3600 * 10**9}
_SPAN: re.Pattern[str] = re.compile(r"(\d{1,19})(ns|us|ms|s|m|h)")


async def with_kept_protections(actions: Sequence[Action], client: Queries, account: str) -> tuple[Action, ...]:
    """Reads the account only if a `Protect` depends on the present protection."""
    rows: list[Protection] = []
    if _has_partial_protection(actions, client._names):
        try:
            rows = (await finished(client.account(account))).details.protections
        except ReadError as error:
            # The network's rejection explains a missing account better.
            if error.code != "notFound":
                raise NotSent(str(error), error.code) from None
    present = {client._names.underlying(row.underlying): _as_action(row) for row in rows}
    return _completed(actions, present, client._names)


def with_stated_protections(actions: Sequence[Action], names: Names, why: str) -> tuple[Action, ...]:
    """For a caller that cannot read the account, for the reason `why`."""
    if _has_partial_protection(actions, names):
        raise InvalidInput(
            f"{why}, so it cannot keep what the Protect omits: "
            "to replace the protection as a whole, put an Unprotect before it"
        )
    return _completed(actions, {}, names)


def _has_partial_protection(actions: Sequence[Action], names: Names) -> bool:
    """Whether the transaction's first action on some underlying's protection omits something."""
    first: dict[int, Protect | Unprotect] = {}
    for action in actions:
        if isinstance(action, Protect | Unprotect):
            # Its fields are checked before a node is asked.
            encode_actions([action], names)
            first.setdefault(names.underlying(action.underlying), action)
    return any(isinstance(action, Protect) and _omitted(action) for action in first.values())


def _completed(actions: Sequence[Action], before: Mapping[int, Protect], names: Names) -> tuple[Action, ...]:
    """An action also keeps what an earlier one of its transaction has set."""
    present, completed = dict(before), list(actions)
    for index, action in enumerate(actions):
        if isinstance(action, Unprotect):
            present.pop(names.underlying(action.underlying), None)
        elif isinstance(action, Protect):
            underlying = names.underlying(action.underlying)
            kept = {name: getattr(present.get(underlying, action), name) for name in _omitted(action)}
            completed[index] = present[underlying] = replace(action, **kept)
    return tuple(completed)


def _omitted(action: Protect) -> list[str]:
    return [name for name in _OPTIONAL_FIELDS if getattr(action, name) is None]


def _as_action(row: Protection) -> Protect:
    return Protect(
        row.underlying,
        window=_seconds(row.window),
        quantity=row.quantity or None,
        delta=row.delta or None,
        vega=row.vega or None,
        trades=row.trades or None,
        freeze=_seconds(row.freeze or "") or None,
    )


def _seconds(span: str) -> Decimal:
    """Of a span such as 1500ms, and 0 for anything else."""
    match = _SPAN.fullmatch(span)
    return Decimal(int(match[1]) * _UNIT_NANOSECONDS[match[2]] if match else 0).scaleb(-9)
