"""One window of cancels, for the measurements that compare them under different conditions."""

import asyncio
import json
import math
import time
from typing import Self

from devnet_node import Listener
from house_phases import CANCELS_PER_SECOND
from novation import Cancel, Place
from pacing import paced
from population import Population, encode

# Which windows have readers. This order cancels the machine's drift.
WINDOWS: tuple[bool, ...] = (False, True, True, False) * 2
# Prices come once a second, and their block delays about one cancel. At a whole rate, that cancel would meet each such
# block at the same moment, and the p99 would depend on when the window began.
RATE: float = CANCELS_PER_SECOND + 0.38
ORDERS_IN_TRANSACTION: int = 10


class TimedCancels:
    def __init__(self, house: Population, cancels: list[list[bytes]], rate: float) -> None:
        self._house: Population = house
        self._cancels: list[list[bytes]] = cancels
        self._rate: float = rate

    @classmethod
    async def prepare(cls, house: Population, seconds: int, rate: float = RATE) -> Self:
        """Places the orders that the window will cancel, all at once because the links may be long."""
        bids = encode(Place("ETH-22APR26", "buy", "0.001", 3000)) * ORDERS_IN_TRANSACTION
        count = math.ceil(seconds * rate / ORDERS_IN_TRANSACTION)
        receipts = await asyncio.gather(*(house.send(house.keys["bob"], bids) for _ in range(count)))
        orders = sorted(int(order["id"]) for receipt in receipts for order in json.loads(receipt)["orders"])
        return cls(house, [encode(Cancel(order=order)) for order in orders], rate)

    async def send(self, *listeners: Listener) -> list[float]:
        """The milliseconds until each cancel was final. The listeners take turns."""
        latencies: list[float] = []

        async def cancel(number: int) -> None:
            # From the due time, the timer's millisecond would count too, and flatter the ratio.
            began, listener = time.monotonic(), listeners[number % len(listeners)]
            await self._house.send_through(listener, self._house.keys["bob"], self._cancels[number])
            latencies.append((time.monotonic() - began) * 1000)

        await paced(self._rate, cancel, lambda number: number < len(self._cancels))
        return latencies
