"""Makes the exchange known to frameworks that look one up by its name, as in `getattr(ccxt, "novation")`."""

from collections.abc import Iterable
from importlib import import_module
from typing import Any

from ._library import Params, Structure


def register(exchange_class: Any, module_names: Iterable[str], settings: Params) -> None:
    """Most frameworks pass on only a key and a secret, so the registered class brings the `settings` with it."""
    defaults: Structure = dict(settings or {})

    class novation(exchange_class):  # type: ignore[misc]
        def __init__(self, config: Params = None) -> None:
            # A framework passes an empty value for a credential that its user has not given.
            given = {name: value for name, value in (config or {}).items() if value not in (None, "")}
            super().__init__(self.deep_extend(defaults, given))

    for module in map(import_module, module_names):
        vars(module)["novation"] = novation
        if "novation" not in module.exchanges:
            module.exchanges.append("novation")
