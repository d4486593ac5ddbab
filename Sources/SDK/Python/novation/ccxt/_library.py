"""ccxt has no type information. It is imported here, so that the other modules need not say so."""

from typing import Any

import ccxt as ccxt  # type: ignore[import-untyped]

# One of ccxt's unified structures, such as an order or a ticker.
Structure = dict[str, Any]
# The last argument of every unified method.
Params = dict[str, Any] | None
