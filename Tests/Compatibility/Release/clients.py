"""Clients that keep sending transfers, and remember what was acknowledged and when."""

import itertools
import threading
import time
from dataclasses import dataclass

from network import Key, Node, Receipt


@dataclass(frozen=True)
class Acknowledgement:
    receipt: Receipt
    # Monotonic seconds.
    sent: float
    heard: float


class Clients:
    """One client for each node. Where its node fails to answer, it sends the same bytes to the next one."""

    PAUSE = 0.2

    def __init__(self, nodes: list[Node], chain: bytes, payer: Key, payee: Key) -> None:
        self.nodes, self.chain, self.payer, self.payee = nodes, chain, payer, payee
        self.acknowledged: list[Acknowledgement] = []
        self.refused: list[str] = []
        self.over = threading.Event()
        self.began = self.ended = time.monotonic()
        self.threads = [threading.Thread(target=self.run, args=(first,), daemon=True) for first in range(len(nodes))]
        for thread in self.threads:
            thread.start()

    def run(self, first: int) -> None:
        while not self.over.wait(self.PAUSE):
            transaction, sent = self.payer.transfer(self.chain, self.payee), time.monotonic()
            for node in itertools.islice(itertools.cycle(self.nodes), first, None):
                status, answer = node.submit(transaction)
                if status == 200:
                    self.acknowledged.append(Acknowledgement(Receipt.of(answer), sent, time.monotonic()))
                elif status not in (0, 429, 503):
                    self.refused.append(f"{node.name} answered {status}: {answer}")
                elif not self.over.wait(0.02):
                    continue
                break

    def stop(self) -> None:
        self.ended = time.monotonic()
        self.over.set()
        for thread in self.threads:
            thread.join()

    def longest_gap(self) -> tuple[float, int]:
        """The longest time in which no client heard of a new final block, and the height at which it began."""
        news = [(self.began, 0)]
        for one in sorted(self.acknowledged, key=lambda one: one.heard):
            if one.receipt.height > news[-1][1]:
                news.append((one.heard, one.receipt.height))
        news.append((self.ended, 0))
        return max((later[0] - earlier[0], earlier[1]) for earlier, later in itertools.pairwise(news))

    def slowest(self) -> Acknowledgement:
        return max(self.acknowledged, key=lambda one: one.heard - one.sent)
