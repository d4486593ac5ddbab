"""Which entries of a unified method's `params` count, which are ignored, and which are refused.

Programs pass what other venues need. A read can ignore that, but a call that changes orders ignores only what cannot
change them: a mistyped `postOnly` must not trade.
"""

from collections.abc import Collection, Mapping
from typing import Any

from .._errors import advise
from ._arguments import flag, plain
from ._library import Params, ccxt
from ._symbols import is_swap

# The parameters that select a period of history. ccxt's advice on how to page is not needed, because the class knows.
PAGING: tuple[str, ...] = (
    "until",
    "paginate",
    "paginationCalls",
    "paginationDirection",
    "maxEntriesPerRequest",
    "maxRetries",
)
# Any method takes these with the values that describe this venue. Many programs say `swap` for all derivatives.
_DESCRIPTIONS: dict[str, tuple[object, ...]] = {
    "type": ("future", "option", "delivery", "swap"),
    "subType": ("linear",),
    "settle": ("usd",),
    "marginMode": ("cross",),
    "hedged": (False,),
    "positionSide": ("both",),
}
# bt-ccxt-store adds the time of its bar to each order, for simulated exchanges.
_FRAMEWORK_NOTES: tuple[str, ...] = ("created",)


def read_params(params: Params, *names: str) -> dict[str, Any]:
    """The parameters of a read that are not None. Any but `names` is left out, with a warning."""
    given, unknown = _split(params, names)
    for name in unknown:
        advise(f"novation ignores the parameter {name!r} in this call, which takes {', '.join(names) or 'none'}")
    return given


def order_params(params: Params, options: Mapping[str, Any], *names: str) -> dict[str, Any]:
    """The same for a call that changes orders. It refuses any other, unless the exchange's `options` exempt it."""
    exempt = options.get("ignoredParams") or ()
    given, unknown = _split(params, names)
    for name in unknown:
        if name not in (*_FRAMEWORK_NOTES, *([exempt] if isinstance(exempt, str) else exempt)):
            raise ccxt.BadRequest(
                f"novation this call has no parameter {name!r}; it takes {', '.join(names) or 'none'}. If that one "
                "means nothing for the order, list it in options.ignoredParams"
            )
    return given


def is_sealed(options: Mapping[str, Any], *orders: Mapping[str, Any]) -> bool:
    """Whether the transaction with these orders' parameters is sealed. `sealed` overrides the option of that name."""
    choices = {bool(flag({"sealed": options.get("sealed"), **given}, "sealed")) for given in orders}
    if len(choices) > 1:
        raise ccxt.BadRequest("novation a batch is one transaction, so either all its orders are sealed or none")
    return True in choices


def market_type(given: Mapping[str, Any]) -> str | None:
    """`future` or `option` if the parameter `type` selects one of them, and otherwise None."""
    return {"future": "future", "delivery": "future", "option": "option"}.get(str(given.get("type")).lower())


def is_selected(name: str, wanted_type: str | None) -> bool:
    """Whether the contract with this name belongs in the answer to a call with that `market_type`."""
    if is_swap(name):
        return wanted_type is None
    return wanted_type in (None, "option" if name.endswith(("-C", "-P")) else "future")


def _split(params: Params, names: Collection[str]) -> tuple[dict[str, Any], list[str]]:
    """The known parameters, and the names of the others."""
    if params is not None and not isinstance(params, Mapping):
        raise ccxt.BadRequest(f"novation params must be a dict, not {type(params).__name__}")
    given = {name: value for name, value in (params or {}).items() if value is not None}
    for name in given.keys() & _DESCRIPTIONS.keys():
        value = plain(given[name])
        if (value.lower() if isinstance(value, str) else value) not in _DESCRIPTIONS[name]:
            choices = " or ".join(map(repr, _DESCRIPTIONS[name]))
            raise ccxt.BadRequest(f"novation {name} must be {choices} on this venue, not {value!r}")
    unknown = [name for name in given if name not in names and name not in _DESCRIPTIONS]
    return {name: value for name, value in given.items() if name not in unknown}, unknown
