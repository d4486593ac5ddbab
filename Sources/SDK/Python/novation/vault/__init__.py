"""Deposits and withdrawals through a network's USDC vault on Ethereum. The manual is docs/python.md.

The base package never imports this one, so it works without web3.
"""

from importlib.util import find_spec as _find_spec

if _find_spec("web3") is None:
    raise ModuleNotFoundError("novation.vault needs web3: install the package with its extra, [vault]", name="web3")

from ._errors import OutcomeUnknown, Refused
from ._vault import Deposit, Vault
from ._wallet import Wallet

__all__ = ["Deposit", "OutcomeUnknown", "Refused", "Vault", "Wallet"]
