"""One view of Ethereum: which blocks are canonical and which are final, and what waits for the next one."""

import copy
import threading
import time
from collections.abc import Mapping

from eth_typing import Address

from .blocks import Block, Included, Machine
from .pool import Pool

GWEI: int = 10**9


class Node:
    """Its methods take `lock`. Whoever reads several attributes together takes it too."""

    def __init__(
        self, chain_id: int, finality_seconds: int, balances: Mapping[Address, int], seconds_ahead: int
    ) -> None:
        self.lock: threading.RLock = threading.RLock()
        self.machine: Machine = Machine(chain_id)
        self.pool: Pool = Pool()

        # A block becomes final when one that is this much younger is made.
        self.finality_seconds: int = finality_seconds
        self.is_finality_stalled: bool = False
        # While this is set, blocks are empty and transactions stay in the pool.
        self.holds_transactions: bool = False
        # In wei, for all further blocks.
        self.base_fee: int = GWEI
        # For how many of the newest blocks the state can be read. geth keeps 128. None keeps all.
        self.kept_states: int | None = None
        # The same for receipts and logs. `reth node --full` keeps 10,064.
        self.kept_receipts: int | None = None
        self.seconds_ahead: int = seconds_ahead

        genesis = self.machine.genesis(self.now(), self.base_fee, balances)
        self.canonical: list[Block] = [genesis]
        self.finalized: Block | None = None
        # Blocks that a reorganisation has removed stay known by their hash.
        self.by_hash: dict[bytes, Block] = {genesis.header.hash: genesis}
        self.places: dict[bytes, tuple[Block, int]] = {}

    @property
    def head(self) -> Block:
        return self.canonical[-1]

    @property
    def safe(self) -> Block | None:
        """Halfway between the finalized block and the head."""
        with self.lock:
            return self.finalized and self.canonical[(self.finalized.number + self.head.number) // 2]

    def has_receipts(self, block: Block) -> bool:
        return self.kept_receipts is None or self.head.number - block.number < self.kept_receipts

    def now(self) -> int:
        return int(time.time()) + self.seconds_ahead

    def mine(self) -> Block:
        with self.lock:
            return self.mine_at(self.now())

    def mine_at(self, moment: int) -> Block:
        with self.lock:
            block = self._append(moment, is_empty=self.holds_transactions)
            if not self.is_finality_stalled:
                self._advance_finality()
            return block

    def finalize(self) -> None:
        with self.lock:
            self.finalized = self.head

    def reorganise(self, depth: int | None, keep_transactions: bool) -> list[Included]:
        with self.lock:
            open_count = self.head.number - (self.finalized.number if self.finalized else 0)
            depth = open_count if depth is None else depth
            if not 0 <= depth <= open_count:
                raise ValueError(f"cannot replace {depth} blocks, because {open_count} are not final")
            kept_count = len(self.canonical) - depth
            removed = [entry for block in self.canonical[kept_count:] for entry in block.included]
            del self.canonical[kept_count:]
            for entry in removed:
                del self.places[entry.transaction.hash]
                if keep_transactions:
                    self.pool.put_back(entry.transaction)
            for _ in range(depth):
                self._append(self.now(), is_empty=True)
            return removed

    def fork(self) -> "Node":
        """A node with the same past and an empty pool. It shares the machine, and therefore the lock."""
        with self.lock:
            other = copy.copy(self)
            other.pool = Pool()
            other.canonical = list(self.canonical)
            other.by_hash = dict(self.by_hash)
            other.places = dict(self.places)
            return other

    def _append(self, moment: int, is_empty: bool) -> Block:
        timestamp = max(moment, self.head.timestamp)
        block = self.machine.extend(self.head, timestamp, self.base_fee, [] if is_empty else self.pool.in_order())
        self.canonical.append(block)
        self.by_hash[block.header.hash] = block
        for index, entry in enumerate(block.included):
            self.pool.remove(entry.transaction)
            self.places[entry.transaction.hash] = (block, index)
        return block

    def _advance_finality(self) -> None:
        for block in self.canonical[self.finalized.number if self.finalized else 0 :]:
            if block.timestamp + self.finality_seconds > self.head.timestamp:
                break
            self.finalized = block
