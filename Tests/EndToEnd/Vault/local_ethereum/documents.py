"""Writes blocks, transactions, receipts and logs as JSON-RPC shows them."""

from typing import Any

import rlp  # type: ignore[import-untyped]
from eth.abc import SignedTransactionAPI
from eth_utils.crypto import keccak

from .blocks import Block

Document = dict[str, Any]


def data(content: bytes) -> str:
    return "0x" + content.hex()


def of_block(block: Block, has_full_transactions: bool) -> Document:
    # The base class of headers does not declare the fields that later forks added.
    header: Any = block.header
    transactions = [entry.transaction for entry in block.included]
    return {
        "baseFeePerGas": hex(block.base_fee),
        "blobGasUsed": hex(header.blob_gas_used),
        "difficulty": hex(header.difficulty),
        "excessBlobGas": hex(header.excess_blob_gas),
        "extraData": data(header.extra_data),
        "gasLimit": hex(header.gas_limit),
        "gasUsed": hex(header.gas_used),
        "hash": data(header.hash),
        "logsBloom": data(header.bloom.to_bytes(256)),
        "miner": data(header.coinbase),
        "mixHash": data(header.mix_hash),
        "nonce": data(header.nonce),
        "number": hex(block.number),
        "parentBeaconBlockRoot": data(header.parent_beacon_block_root),
        "parentHash": data(header.parent_hash),
        "receiptsRoot": data(header.receipt_root),
        "requestsHash": data(header.requests_hash),
        "sha3Uncles": data(header.uncles_hash),
        "size": hex(len(rlp.encode(header)) + sum(len(transaction.encode()) for transaction in transactions)),
        "stateRoot": data(header.state_root),
        "timestamp": hex(block.timestamp),
        "transactions": [
            of_transaction(transaction, (block, index)) if has_full_transactions else data(transaction.hash)
            for index, transaction in enumerate(transactions)
        ],
        "transactionsRoot": data(header.transaction_root),
        "uncles": [],
        "withdrawals": [],
        "withdrawalsRoot": data(header.withdrawals_root),
    }


def of_transaction(transaction: SignedTransactionAPI, place: tuple[Block, int] | None) -> Document:
    """`place` is its block and its index there, or None while it waits."""
    document: Document = {
        "blockHash": place and data(place[0].header.hash),
        "blockNumber": place and hex(place[0].number),
        "blockTimestamp": place and hex(place[0].timestamp),
        "transactionIndex": place and hex(place[1]),
        "from": data(transaction.sender),
        "gas": hex(transaction.gas),
        "gasPrice": hex(gas_price(transaction, place[0]) if place else transaction.max_fee_per_gas),
        "hash": data(transaction.hash),
        "input": data(transaction.data),
        "nonce": hex(transaction.nonce),
        "to": data(transaction.to) if transaction.to else None,
        "value": hex(transaction.value),
        "type": hex(transaction.type_id or 0),
        "chainId": hex(transaction.chain_id or 0),
        "r": hex(transaction.r),
        "s": hex(transaction.s),
    }
    if transaction.type_id is None:
        return document | {"v": hex(35 + 2 * (transaction.chain_id or 0) + transaction.y_parity)}
    return document | {
        "maxFeePerGas": hex(transaction.max_fee_per_gas),
        "maxPriorityFeePerGas": hex(transaction.max_priority_fee_per_gas),
        "accessList": [
            {"address": data(account), "storageKeys": [data(key.to_bytes(32)) for key in keys]}
            for account, keys in transaction.access_list
        ],
        "v": hex(transaction.y_parity),
        "yParity": hex(transaction.y_parity),
    }


def of_receipt(block: Block, index: int) -> Document:
    entry = block.included[index]
    transaction = entry.transaction
    created = None if transaction.to else data(keccak(rlp.encode([transaction.sender, transaction.nonce]))[12:])
    return {
        "blockHash": data(block.header.hash),
        "blockNumber": hex(block.number),
        "contractAddress": created,
        "cumulativeGasUsed": hex(entry.receipt.gas_used),
        "effectiveGasPrice": hex(gas_price(transaction, block)),
        "from": data(transaction.sender),
        "gasUsed": hex(entry.gas_used),
        "logs": [log for log in logs_of(block) if log["transactionIndex"] == hex(index)],
        "logsBloom": data(entry.receipt.bloom.to_bytes(256)),
        "status": hex(entry.has_succeeded),
        "to": data(transaction.to) if transaction.to else None,
        "transactionHash": data(transaction.hash),
        "transactionIndex": hex(index),
        "type": hex(transaction.type_id or 0),
    }


def logs_of(block: Block) -> list[Document]:
    logs: list[Document] = []
    for index, entry in enumerate(block.included):
        for log in entry.receipt.logs:
            document = {
                "address": data(log.address),
                "topics": [data(topic.to_bytes(32)) for topic in log.topics],
                "data": data(log.data),
                "blockNumber": hex(block.number),
                "transactionHash": data(entry.transaction.hash),
                "transactionIndex": hex(index),
                "blockHash": data(block.header.hash),
                "blockTimestamp": hex(block.timestamp),
                "logIndex": hex(len(logs)),
                "removed": False,
            }
            logs.append(document)
    return logs


def gas_price(transaction: SignedTransactionAPI, block: Block) -> int:
    return min(transaction.max_fee_per_gas, block.base_fee + transaction.max_priority_fee_per_gas)
