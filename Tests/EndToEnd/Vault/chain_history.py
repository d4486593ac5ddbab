"""Keeps the transactions of a local Ethereum in a JSON document, and makes a chain with the same contracts from it."""

import time
from typing import Any

from local_chain import LocalChain
from local_ethereum.prices import DEFAULT, TODAY

# A new chain's first blocks must not be later than the first one that is replayed.
_LEAD_SECONDS: int = 3_600


def history_of(chain: LocalChain) -> list[dict[str, Any]]:
    """The blocks that have transactions, without the first, in which every local chain deploys its token."""
    with chain.node.lock:
        blocks = [block for block in chain.node.canonical if block.included][1:]
    return [
        {"time": block.timestamp, "transactions": [entry.transaction.encode().hex() for entry in block.included]}
        for block in blocks
    ]


def replayed(history: list[dict[str, Any]], seconds_ahead: int) -> LocalChain:
    """Executes each block at its recorded time and prices. Afterwards the clock is `seconds_ahead` of the wall's."""
    chain = LocalChain(seconds_ahead=history[0]["time"] - _LEAD_SECONDS - int(time.time()), prices=TODAY)
    with chain.node.lock:
        for block in history:
            for transaction in block["transactions"]:
                chain.web3.eth.send_raw_transaction(bytes.fromhex(transaction))
            chain.node.mine_at(block["time"])
        chain.node.machine.prices = DEFAULT
        chain.node.seconds_ahead = seconds_ahead
        chain.mine()
    chain.finalize()
    return chain
