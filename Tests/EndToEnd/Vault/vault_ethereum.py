"""The Ethereum side of a vault's test network: calls of a deployed vault, and control of the chain's clock."""

import secrets
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from artifacts import released_vault
from eth_account.signers.local import LocalAccount
from eth_utils.address import to_checksum_address
from eth_utils.crypto import keccak
from local_chain import USD, LocalChain
from signed_proofs import SECOND, Proof, little
from vault_processes import eventually
from web3.contract.contract import Contract, ContractFunction
from web3.exceptions import ContractLogicError

NOBODY: str = "0x" + "00" * 20
PAID: int = 2**256 - 1
# A block is never older than its parent, so a clock that is this far behind gives every block the same time.
_HELD_SECONDS: int = -(10**8)


def new_wallet() -> str:
    """An address that has no tokens."""
    return to_checksum_address(secrets.token_bytes(20))


def withdrawal_id(proof: Proof) -> bytes:
    return keccak(little(proof.number, 8) + proof.record[:-16])


def payable_until(proof: Proof) -> int:
    """In seconds of Unix time."""
    return int.from_bytes(proof.record[-8:], "little") // SECOND


@contextmanager
def held_clock(chain: LocalChain) -> Iterator[None]:
    """Blocks go on, but no period ends, however slow the machine is. Nothing becomes final by itself either."""
    with chain.node.lock:
        chain.node.seconds_ahead = _HELD_SECONDS
    try:
        yield
    finally:
        chain.node.seconds_ahead = 0


def advance_clock(chain: LocalChain, moment: int) -> None:
    """Makes a block at that time, even while the clock is held. It waits rather than run ahead of the network."""
    eventually("the wall clock", lambda: time.time() >= moment)
    with chain.node.lock:
        before, chain.node.seconds_ahead = chain.node.seconds_ahead, moment - int(time.time())
        chain.mine()
        chain.node.seconds_ahead = before


class DeployedVault:
    """Amounts are whole dollars."""

    def __init__(self, chain: LocalChain, address: str) -> None:
        self.chain: LocalChain = chain
        self.address: str = address
        self.contract: Contract = chain.contract(address, released_vault())
        self.functions: Any = self.contract.functions
        self.guardian: LocalAccount = chain.accounts[0]
        self.depositor: LocalAccount = chain.accounts[1]
        # It sends requests and payments, which need no right.
        self.stranger: LocalAccount = chain.accounts[2]

    def admit_deposits(self) -> None:
        """Gives the depositor tokens, and lets the vault take them."""
        self.chain.mint(self.depositor.address, 10**7 * USD)
        self.chain.transact(self.depositor, self.chain.token.functions.approve(self.address, 10**7 * USD))

    def deposit(self, account: str, amount: int) -> None:
        chain_id, _ = self.functions.network().call()
        self.chain.transact(self.depositor, self.functions.deposit(chain_id, bytes.fromhex(account), amount * USD))

    def request(self, proof: Proof) -> None:
        # An estimate would verify the signature many times over, which is slow on py-evm.
        data = self.contract.encode_abi("request", [proof])
        self.chain.transact(self.stranger, {"to": self.contract.address, "data": data, "gas": 2_000_000})

    def pay(self, proof: Proof) -> None:
        """Waits for the end of the dispute period."""
        advance_clock(self.chain, self.wait_until_requested(proof))
        self.chain.transact(self.stranger, self.functions.pay(withdrawal_id(proof)))

    def request_and_pay(self, proof: Proof) -> None:
        self.request(proof)
        self.pay(proof)

    def request_refusal(self, proof: Proof) -> str | None:
        return self._refusal(self.functions.request(proof))

    def pay_refusal(self, proof: Proof) -> str | None:
        return self._refusal(self.functions.pay(withdrawal_id(proof)))

    def _refusal(self, call: ContractFunction) -> str | None:
        try:
            call.call({"from": self.stranger.address})
        except ContractLogicError as error:
            return str(error.message).removeprefix("execution reverted: ")
        return None

    def progress(self, proof: Proof) -> int:
        """0, `PAID`, or the end of the dispute period."""
        return int(self.functions.report(1, [withdrawal_id(proof)]).call()[2][0])

    def wait_until_requested(self, proof: Proof) -> int:
        """Returns the end of the dispute period."""
        return eventually(f"the request for withdrawal {proof.number}", lambda: self.progress(proof))

    def is_frozen(self) -> bool:
        return bool(self.functions.frozen().call())

    def logs(self, event: str, through: int | None = None) -> list[Any]:
        """The arguments of that event on the canonical chain, up to a block's number."""
        found = self.contract.events[event].get_logs(from_block=0, to_block="latest" if through is None else through)
        return [entry["args"] for entry in found]

    # The guardian

    def announce(self, identity: tuple[bytes, bytes], successor: str = NOBODY) -> None:
        change = (identity, self.functions.daily_limit().call(), successor)
        self.chain.transact(self.guardian, self.functions.announce(change))

    def enact(self) -> None:
        """Waits for the end of the notice."""
        advance_clock(self.chain, self.functions.announced_for().call())
        self.chain.transact(self.guardian, self.functions.enact())

    def thaw(self) -> None:
        self.chain.transact(self.guardian, self.functions.thaw())
