"""The methods of Ethereum's JSON-RPC API that the vault's programs and web3 use.

No pending block is built. The tag `pending` means `latest`, except that it counts the pool in a sender's nonce.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import rlp  # type: ignore[import-untyped]
from eth.abc import SignedTransactionAPI, StateAPI
from eth.exceptions import PyEVMError
from eth.vm.forks.prague import PragueVM
from eth_keys.exceptions import BadSignature
from eth_typing import Address
from eth_utils.exceptions import ValidationError

from . import arguments, calls, documents
from .arguments import BlockHash, BlockName, Filter, PricedCall
from .blocks import Block
from .documents import Document
from .errors import INVALID_PARAMETERS, PRUNED_HISTORY, RpcError
from .node import GWEI, Node

SUGGESTED_TIP: int = GWEI // 10
FEE_HISTORY_BLOCKS_MAX: int = 1024


@dataclass(frozen=True)
class Method:
    """`run` takes the node, and then one argument from each reader. Optional arguments may be missing or null."""

    run: Callable[..., object]
    required: tuple[Callable[[object], Any], ...] = ()
    optional: tuple[Callable[[object], Any], ...] = ()


# Finding blocks


def _numbered(node: Node, number: str | int) -> Block | None:
    if isinstance(number, int):
        return node.canonical[number] if number <= node.head.number else None
    if number in ("finalized", "safe"):
        block = node.finalized if number == "finalized" else node.safe
        if block is None:
            raise RpcError(f"{number} block not found")
        return block
    return node.canonical[0] if number == "earliest" else node.head


def _readable(node: Node, name: BlockName) -> Block:
    """The named block, if its state can be read."""
    if isinstance(name, BlockHash):
        block = node.by_hash.get(name.value)
        if block is None:
            raise RpcError("header for hash not found")
        if name.must_be_canonical and _numbered(node, block.number) is not block:
            raise RpcError("hash is not currently canonical")
    else:
        block = _numbered(node, name)
        if block is None:
            raise RpcError("header not found")
    if node.kept_states is not None and node.head.number - block.number >= node.kept_states:
        raise RpcError(f"historical state {block.header.state_root.hex()} is not available")
    return block


def _state(node: Node, name: BlockName) -> StateAPI:
    return node.machine.state_after(_readable(node, name))


def block_by_number(node: Node, number: str | int, has_full_transactions: bool) -> Document | None:
    block = _numbered(node, number)
    return documents.of_block(block, has_full_transactions) if block else None


def block_by_hash(node: Node, block_hash: bytes, has_full_transactions: bool) -> Document | None:
    block = node.by_hash.get(block_hash)
    return documents.of_block(block, has_full_transactions) if block else None


# State


def balance(node: Node, address: Address, block: BlockName = "latest") -> str:
    return hex(_state(node, block).get_balance(address))


def code(node: Node, address: Address, block: BlockName = "latest") -> str:
    return documents.data(_state(node, block).get_code(address))


def transaction_count(node: Node, address: Address, block: BlockName = "latest") -> str:
    state = _state(node, block)
    return hex(node.pool.next_nonce(address, state) if block == "pending" else state.get_nonce(address))


def call(node: Node, priced: PricedCall, block: BlockName = "latest") -> str:
    return documents.data(calls.output(node.machine, _readable(node, block), priced))


def estimate_gas(node: Node, priced: PricedCall, block: BlockName = "latest") -> str:
    return hex(calls.estimate(node.machine, _readable(node, block), priced))


# Transactions


def send_raw_transaction(node: Node, encoded: bytes) -> str:
    transaction = _decoded(encoded)
    if transaction.chain_id is None:
        raise RpcError("only replay-protected (EIP-155) transactions allowed over RPC")
    if transaction.chain_id != node.machine.chain_id:
        chains = f"have {transaction.chain_id} want {node.machine.chain_id}"
        raise RpcError(f"invalid sender: invalid chain id for signer: {chains}")
    node.pool.add(transaction, node.machine.state_after(node.head), node.machine.prices)
    return documents.data(transaction.hash)


def _decoded(encoded: bytes) -> SignedTransactionAPI:
    try:
        transaction = PragueVM.get_transaction_builder().decode(encoded)
        transaction.check_signature_validity()
    except (rlp.RLPException, ValidationError, PyEVMError, BadSignature) as error:
        raise RpcError(f"invalid transaction: {error}") from error
    if transaction.type_id not in (None, 2):
        raise RpcError("transaction type not supported")
    return transaction


def transaction_by_hash(node: Node, transaction_hash: bytes) -> Document | None:
    place = node.places.get(transaction_hash)
    transaction = place[0].included[place[1]].transaction if place else node.pool.find(transaction_hash)
    return None if transaction is None else documents.of_transaction(transaction, place)


def receipt(node: Node, transaction_hash: bytes) -> Document | None:
    """A pruned receipt looks like that of an unknown transaction."""
    place = node.places.get(transaction_hash)
    return documents.of_receipt(*place) if place and node.has_receipts(place[0]) else None


def fee_history(node: Node, count: int, newest: str | int, percentiles: list[float] | None = None) -> Document:
    last = _numbered(node, newest)
    if last is None:
        raise RpcError(f"request beyond head block: requested {newest}, head {node.head.number}")
    oldest = max(last.number + 1 - min(count, FEE_HISTORY_BLOCKS_MAX), 0)
    blocks = node.canonical[oldest : last.number + 1]
    next_fee = node.base_fee if last is node.head else node.canonical[last.number + 1].base_fee
    history: Document = {
        "oldestBlock": hex(oldest),
        "baseFeePerGas": [*(hex(block.base_fee) for block in blocks), hex(next_fee)],
        "gasUsedRatio": [block.header.gas_used / block.header.gas_limit for block in blocks],
    }
    if percentiles:
        history["reward"] = [[hex(_tip_at(block, percentile)) for percentile in percentiles] for block in blocks]
    return history


def _tip_at(block: Block, percentile: float) -> int:
    """The tip of the unit of gas at this percentile, or zero for an empty block."""
    gas = 0
    for price, gas_used in sorted((documents.gas_price(e.transaction, block), e.gas_used) for e in block.included):
        gas += gas_used
        if 100 * gas >= percentile * block.header.gas_used:
            return price - block.base_fee
    return 0


# Logs


def logs(node: Node, wanted: Filter) -> list[Document]:
    addresses = [documents.data(address) for address in wanted.addresses]
    topics = [[documents.data(topic) for topic in position] for position in wanted.topics]
    blocks = _blocks_of(node, wanted)
    if not node.has_receipts(blocks[0]):
        raise RpcError("pruned history unavailable", PRUNED_HISTORY)
    return [
        log
        for block in blocks
        for log in documents.logs_of(block)
        if (not addresses or log["address"] in addresses)
        and len(topics) <= len(log["topics"])
        and all(not allowed or topic in allowed for allowed, topic in zip(topics, log["topics"], strict=False))
    ]


def _blocks_of(node: Node, wanted: Filter) -> list[Block]:
    if wanted.block_hash is not None:
        if wanted.block_hash not in node.by_hash:
            raise RpcError("unknown block")
        return [node.by_hash[wanted.block_hash]]
    first = _numbered(node, wanted.first)
    last = _numbered(node, wanted.last)
    if last is None:
        raise RpcError("block range extends beyond current head block", INVALID_PARAMETERS)
    if first is None or first.number > last.number:
        raise RpcError("invalid block range params", INVALID_PARAMETERS)
    return node.canonical[first.number : last.number + 1]


METHODS: dict[str, Method] = {
    "web3_clientVersion": Method(lambda node: "LocalChain/py-evm"),
    "net_version": Method(lambda node: str(node.machine.chain_id)),
    "eth_chainId": Method(lambda node: hex(node.machine.chain_id)),
    "eth_syncing": Method(lambda node: False),
    "eth_blockNumber": Method(lambda node: hex(node.head.number)),
    "eth_getBlockByNumber": Method(block_by_number, (arguments.block_number, arguments.flag)),
    "eth_getBlockByHash": Method(block_by_hash, (arguments.word, arguments.flag)),
    "eth_getBalance": Method(balance, (arguments.address,), (arguments.block_name,)),
    "eth_getCode": Method(code, (arguments.address,), (arguments.block_name,)),
    "eth_getTransactionCount": Method(transaction_count, (arguments.address,), (arguments.block_name,)),
    "eth_call": Method(call, (arguments.priced_call,), (arguments.block_name,)),
    "eth_estimateGas": Method(estimate_gas, (arguments.priced_call,), (arguments.block_name,)),
    "eth_sendRawTransaction": Method(send_raw_transaction, (arguments.data,)),
    "eth_getTransactionByHash": Method(transaction_by_hash, (arguments.word,)),
    "eth_getTransactionReceipt": Method(receipt, (arguments.word,)),
    "eth_gasPrice": Method(lambda node: hex(node.head.base_fee + SUGGESTED_TIP)),
    "eth_maxPriorityFeePerGas": Method(lambda node: hex(SUGGESTED_TIP)),
    "eth_feeHistory": Method(fee_history, (arguments.count, arguments.block_number), (arguments.percentiles,)),
    "eth_getLogs": Method(logs, (arguments.log_filter,)),
}
