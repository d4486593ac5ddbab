"""Novation as an exchange of freqtrade. The manual is docs/ccxt.md.

freqtrade looks for exchanges only in its own package and in ccxt's, and has no plug-ins. So `python -m
novation.freqtrade` calls `register`, and then runs freqtrade's own command line. Nothing else here imports freqtrade.
"""

from importlib.util import find_spec as _find_spec

if _find_spec("freqtrade") is None:
    raise ModuleNotFoundError("novation.freqtrade needs freqtrade: run pip install freqtrade", name="freqtrade")

from ._exchange import Novation, register

__all__ = ["Novation", "register"]
