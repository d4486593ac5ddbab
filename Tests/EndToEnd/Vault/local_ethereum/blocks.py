"""Executes transactions and calls on py-evm, by the Prague rules and either list of prices.

Unlike on Ethereum, a block may have its parent's timestamp, and its base fee is whatever the caller says. So a test can
make many blocks in a second without running ahead of the clock.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import cast

from eth.abc import BlockHeaderAPI, ComputationAPI, ReceiptAPI, SignedTransactionAPI, StateAPI
from eth.constants import BLANK_ROOT_HASH, CREATE_CONTRACT_ADDRESS
from eth.db.atomic import AtomicDB
from eth.db.trie import make_trie_root_and_nodes
from eth.vm.chain_context import ChainContext
from eth.vm.forks.prague import PragueVM
from eth.vm.spoof import SpoofTransaction
from eth_typing import Address, Hash32

from .prices import BLOCK_GAS_LIMIT, DEFAULT, Prices

# The most that Reth gives to a call, unless it is configured otherwise. geth and Nethermind give more.
CALL_GAS_LIMIT: int = 50_000_000


@dataclass(frozen=True)
class Included:
    """A transaction in a block, and what came of it."""

    transaction: SignedTransactionAPI
    receipt: ReceiptAPI
    gas_used: int
    has_succeeded: bool


@dataclass(frozen=True, eq=False, repr=False)
class Block:
    header: BlockHeaderAPI
    parent: "Block | None"
    included: tuple[Included, ...] = ()

    @cached_property
    def number(self) -> int:
        return self.header.block_number

    @cached_property
    def timestamp(self) -> int:
        return self.header.timestamp

    @cached_property
    def base_fee(self) -> int:
        return self.header.base_fee_per_gas or 0


@dataclass(frozen=True)
class Call:
    """A message that is executed and then forgotten. Without `to` it creates a contract."""

    sender: Address
    to: Address | None
    data: bytes
    value: int
    gas: int


class Machine:
    """Keeps the state after every block that it has made. It is not safe for threads."""

    def __init__(self, chain_id: int) -> None:
        self.chain_id: int = chain_id
        # For all further blocks and calls, so setting it is a fork.
        self.prices: Prices = DEFAULT
        self._database: AtomicDB = AtomicDB()
        self._made_count: int = 0

    def genesis(self, timestamp: int, base_fee: int, balances: Mapping[Address, int]) -> Block:
        header = PragueVM.create_genesis_header(
            difficulty=0,
            nonce=bytes(8),
            gas_limit=BLOCK_GAS_LIMIT,
            timestamp=timestamp,
            base_fee_per_gas=base_fee,
            state_root=BLANK_ROOT_HASH,
        )
        state = self._state(header, None)
        for address, balance in balances.items():
            state.set_balance(address, balance)
        state.persist()
        return Block(header.copy(state_root=state.state_root), None)

    def extend(self, parent: Block, timestamp: int, base_fee: int, offered: list[SignedTransactionAPI]) -> Block:
        """The block after `parent`, with those of the transactions that are valid when their turn comes."""
        self._made_count += 1
        header = parent.header.copy(
            parent_hash=parent.header.hash,
            block_number=parent.number + 1,
            timestamp=timestamp,
            base_fee_per_gas=base_fee,
            # This gives an empty block another hash than the one that it replaces.
            mix_hash=self._made_count.to_bytes(32),
            gas_used=0,
            bloom=0,
            transaction_root=BLANK_ROOT_HASH,
            receipt_root=BLANK_ROOT_HASH,
        )
        if not offered:
            return Block(header, parent)

        state = self._state(header, parent)
        included: list[Included] = []
        for transaction in offered:
            if not self._fits(transaction, header, state):
                continue
            state.lock_changes()
            computation = state.apply_transaction(transaction)
            receipt = PragueVM.make_receipt(header, transaction, computation, state)
            included.append(Included(transaction, receipt, receipt.gas_used - header.gas_used, computation.is_success))
            header = header.copy(gas_used=receipt.gas_used, bloom=header.bloom | receipt.bloom)
        state.persist()
        header = header.copy(
            state_root=state.state_root,
            transaction_root=make_trie_root_and_nodes([entry.transaction for entry in included])[0],
            receipt_root=make_trie_root_and_nodes([entry.receipt for entry in included])[0],
        )
        return Block(header, parent, tuple(included))

    def state_after(self, block: Block) -> StateAPI:
        return self._state(block.header, block.parent)

    def call(self, block: Block, call: Call) -> ComputationAPI:
        """Runs after the block's transactions, at the block's own time and number, and costs nothing."""
        state = self._state(block.header.copy(base_fee_per_gas=0), block.parent)
        transaction = PragueVM.create_unsigned_transaction(
            nonce=state.get_nonce(call.sender),
            gas_price=0,
            gas=call.gas,
            to=call.to or CREATE_CONTRACT_ADDRESS,
            value=call.value,
            data=call.data,
        )
        unsigned = SpoofTransaction(transaction, from_=call.sender, max_fee_per_gas=0, max_priority_fee_per_gas=0)
        return state.apply_transaction(cast(SignedTransactionAPI, unsigned))

    def _state(self, header: BlockHeaderAPI, parent: Block | None) -> StateAPI:
        return self.prices.vm.build_state(self._database, header, ChainContext(self.chain_id), _hashes_from(parent))

    @staticmethod
    def _fits(transaction: SignedTransactionAPI, header: BlockHeaderAPI, state: StateAPI) -> bool:
        return (
            transaction.nonce == state.get_nonce(transaction.sender)
            and transaction.max_fee_per_gas >= (header.base_fee_per_gas or 0)
            and transaction.gas <= header.gas_limit - header.gas_used
            and highest_cost(transaction) <= state.get_balance(transaction.sender)
        )


def highest_cost(transaction: SignedTransactionAPI) -> int:
    return transaction.gas * transaction.max_fee_per_gas + transaction.value


def _hashes_from(block: Block | None) -> Iterator[Hash32]:
    while block is not None:
        yield block.header.hash
        block = block.parent
