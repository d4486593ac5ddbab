"""Executes signed transactions on ethereum-execution, which is the specification of Ethereum's Osaka rules."""

from ethereum.crypto.hash import Hash32
from ethereum.forks.osaka import blocks, fork, state, transactions, trie, vm
from ethereum.forks.osaka.fork_types import Address
from ethereum_types.bytes import Bytes32
from ethereum_types.numeric import U64, U256, Uint
from local_ethereum.prices import BLOCK_GAS_LIMIT


class OsakaChain:
    def __init__(self, chain_id: int, balances: dict[bytes, int]) -> None:
        self._chain_id: int = chain_id
        self._state: state.State = state.State()
        self._block_count: int = 0
        for address, balance in balances.items():
            state.set_account_balance(self._state, Address(address), U256(balance))

    def execute(self, encoded: bytes, timestamp: int, base_fee: int) -> blocks.Receipt:
        """Runs a typed transaction in a block of its own."""
        self._block_count += 1
        environment = vm.BlockEnvironment(
            chain_id=U64(self._chain_id),
            state=self._state,
            block_gas_limit=Uint(BLOCK_GAS_LIMIT),
            block_hashes=[],
            coinbase=Address(bytes(20)),
            number=Uint(self._block_count),
            base_fee_per_gas=Uint(base_fee),
            time=U256(timestamp),
            prev_randao=Bytes32(bytes(32)),
            excess_blob_gas=U64(0),
            parent_beacon_block_root=Hash32(bytes(32)),
        )
        output = vm.BlockOutput()
        fork.process_transaction(environment, output, transactions.decode_transaction(encoded), Uint(0))
        receipt = trie.trie_get(output.receipts_trie, output.receipt_keys[0])
        assert receipt is not None
        return blocks.decode_receipt(receipt)
