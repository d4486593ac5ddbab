"""Transactions that wait for a block. It refuses what geth refuses, with the same first words."""

from eth.abc import SignedTransactionAPI, StateAPI
from eth_typing import Address

from .blocks import highest_cost
from .errors import RpcError
from .prices import Prices

# A replacement must raise both of its fees by this much.
FEE_BUMP_PERCENT: int = 10
# geth, Reth and Nethermind take no transaction over RPC whose fee could be higher, in wei.
FEE_MAX: int = 10**18


class Pool:
    def __init__(self) -> None:
        self._waiting: dict[tuple[Address, int], SignedTransactionAPI] = {}

    def add(self, transaction: SignedTransactionAPI, state: StateAPI, prices: Prices) -> None:
        if self.find(transaction.hash) is not None:
            raise RpcError("already known")
        _require_sound(transaction, prices)
        _require_executable(transaction, state)
        replaced = self._waiting.get((transaction.sender, transaction.nonce))
        if replaced is not None and not _outbids(transaction, replaced):
            raise RpcError("replacement transaction underpriced")
        self._waiting[transaction.sender, transaction.nonce] = transaction

    def put_back(self, transaction: SignedTransactionAPI) -> None:
        self._waiting.setdefault((transaction.sender, transaction.nonce), transaction)

    def remove(self, transaction: SignedTransactionAPI) -> None:
        del self._waiting[transaction.sender, transaction.nonce]

    def find(self, transaction_hash: bytes) -> SignedTransactionAPI | None:
        return next((waiting for waiting in self._waiting.values() if waiting.hash == transaction_hash), None)

    def next_nonce(self, sender: Address, state: StateAPI) -> int:
        """Transactions behind a gap in the nonces do not count."""
        nonce = state.get_nonce(sender)
        while (sender, nonce) in self._waiting:
            nonce += 1
        return nonce

    def in_order(self) -> list[SignedTransactionAPI]:
        """In the order of arrival, except that each sender's transactions fill its places by nonce."""
        nonces: dict[Address, list[int]] = {}
        for sender, nonce in sorted(self._waiting, reverse=True):
            nonces.setdefault(sender, []).append(nonce)
        return [self._waiting[sender, nonces[sender].pop()] for sender, _ in self._waiting]


def _require_sound(transaction: SignedTransactionAPI, prices: Prices) -> None:
    gas = transaction.gas
    if (fee := gas * transaction.max_fee_per_gas) > FEE_MAX:
        raise RpcError(f"tx fee ({fee / FEE_MAX:.2f} ether) exceeds the configured cap (1.00 ether)")
    if gas > prices.transaction_gas_max:
        raise RpcError(f"transaction gas limit too high (cap: {prices.transaction_gas_max}, tx: {gas})")
    if transaction.max_priority_fee_per_gas > transaction.max_fee_per_gas:
        raise RpcError("max priority fee per gas higher than max fee per gas")
    if gas < transaction.intrinsic_gas:
        raise RpcError(f"intrinsic gas too low: gas {gas}, minimum needed {transaction.intrinsic_gas}")
    floor = prices.floor_gas(transaction.data)
    if gas < floor:
        raise RpcError(f"insufficient gas for floor data gas cost: gas {gas}, minimum needed {floor}")


def _require_executable(transaction: SignedTransactionAPI, state: StateAPI) -> None:
    next_nonce = state.get_nonce(transaction.sender)
    if transaction.nonce < next_nonce:
        raise RpcError(f"nonce too low: next nonce {next_nonce}, tx nonce {transaction.nonce}")
    balance = state.get_balance(transaction.sender)
    cost = highest_cost(transaction)
    if cost > balance:
        figures = f"balance {balance}, tx cost {cost}, overshot {cost - balance}"
        raise RpcError(f"insufficient funds for gas * price + value: {figures}")


def _outbids(new: SignedTransactionAPI, old: SignedTransactionAPI) -> bool:
    pairs = ((new.max_fee_per_gas, old.max_fee_per_gas), (new.max_priority_fee_per_gas, old.max_priority_fee_per_gas))
    return all(fee > before and fee >= before * (100 + FEE_BUMP_PERCENT) // 100 for fee, before in pairs)
