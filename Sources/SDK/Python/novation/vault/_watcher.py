"""VAULT-12: freezes the vault if a request or a group key is forged, or if the reserves fall short.

A node that is down, behind, alone or waiting for its disk is never a reason to freeze. It only raises an alert.
"""

import threading

from ._contract import Contract, Succession
from ._ethereum import Block, Ethereum
from ._freezer import Freezer
from ._health import Health
from ._log import log
from ._requests import RequestCheck
from ._reserves import read_discrepancy
from ._sending import GWEI, POLL_SECONDS, ether
from ._service import Duty
from ._successions import SuccessionCheck
from ._wallet import Wallet

# A freeze may be needed just when gas is dear, so the key should be able to pay at least this price.
_GAS_PRICE_RESERVED: int = 100 * GWEI


class Watcher:
    def __init__(self, contract: Contract, node: str, wallet: Wallet, health: Health) -> None:
        self._contract: Contract = contract
        self._ethereum: Ethereum = contract.ethereum
        self._node: str = node
        self._wallet: Wallet = wallet
        self._health: Health = health
        self._requests: RequestCheck = RequestCheck(contract, node, health, self._demand_freeze)
        self._successions: SuccessionCheck = SuccessionCheck(contract, node, health, self._demand_freeze)
        self._freezer: Freezer = Freezer(contract, wallet)
        # It stays set until the vault is frozen, even if the evidence disappears or the node stops answering.
        self._must_freeze: threading.Event = threading.Event()
        # The last false succession. No freeze has done its work while the vault follows it.
        self._to_roll_back: Succession | None = None
        # A block in which the vault was frozen after that, until it is final.
        self._frozen_in: Block | None = None

    def duties(self, pause: float) -> list[Duty]:
        return [
            Duty("requests", self._requests.make_pass, pause),
            Duty("successions", self._successions.make_pass, pause),
            Duty("reserves", self._check_reserves, pause),
            Duty("key", self.check_key, pause),
            Duty("freezing", self._freeze_if_demanded, POLL_SECONDS),
        ]

    def _check_reserves(self) -> None:
        self._contract.check()
        block = self._ethereum.block()
        first = self._contract.report(block)
        self._health.note("vault", "external", "it is frozen" if first.is_frozen else None)
        problem, last = read_discrepancy(self._contract, self._node, block, first)
        if problem and not last.is_frozen:
            self._demand_freeze(problem)
        self._health.note("shortfall", "funds", problem)

    def check_key(self) -> None:
        """Raises `Refused` unless the key may freeze the vault. Too little ether for that is a problem of its own."""
        self._contract.check()
        price = max(_GAS_PRICE_RESERVED, self._freezer.urgent_fees(self._ethereum.block()).most)
        needed = self._freezer.gas_limit() * price
        problem = f"{self._wallet.address} has less than the {ether(needed)} that a freeze can cost"
        self._health.note("gas", "funds", problem if self._ethereum.balance(self._wallet.address) < needed else None)

    def _demand_freeze(self, reason: str, to_roll_back: Succession | None = None) -> None:
        self._to_roll_back = to_roll_back or self._to_roll_back
        is_new = not self._must_freeze.is_set()
        self._must_freeze.set()
        if is_new:
            log(f"freezing the vault: {reason}")

    def _freeze_if_demanded(self) -> None:
        if self._must_freeze.is_set():
            if block := self._freezer.attempt(self._to_roll_back):
                self._must_freeze.clear()
                self._frozen_in = block
                log(f"the vault is frozen in block {block.number}")
            self._health.note("freeze", "duty", None if block else "the vault must be frozen, and is not yet")
        elif block := self._frozen_in:
            # This follows the block and not the vault's state, so that the guardian's thaw is respected.
            final = self._ethereum.finalized()
            if not self._ethereum.is_canonical(block):
                self._demand_freeze("a reorganisation has removed the block in which it was frozen")
            elif final and final.number >= block.number:
                self._frozen_in = None
