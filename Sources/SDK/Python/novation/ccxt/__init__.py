"""Novation as a ccxt exchange: `Novation` blocks, and `pro.AsyncNovation` is for asyncio. The manual is docs/ccxt.md.

The base package never imports this one, so it works without ccxt.
"""

from importlib.util import find_spec as _find_spec

if _find_spec("ccxt") is None:
    raise ModuleNotFoundError("novation.ccxt needs ccxt: install the package with its extra, [ccxt]", name="ccxt")

from ._blocking import Novation

__all__ = ["Novation"]
