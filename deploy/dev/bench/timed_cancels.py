"""One window of cancels, for the measurements that compare them with and without readers."""

import json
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


class TimedCancels:
    def __init__(self, house: Population, cancels: list[list[bytes]]) -> None:
        self._house: Population = house
        self._cancels: list[list[bytes]] = cancels

    @classmethod
    async def prepare(cls, house: Population, seconds: int) -> Self:
        """Places the orders that the window will cancel."""
        bids = encode(Place("ETH-22APR26", "buy", "0.001", 3000)) * 10
        cancels: list[list[bytes]] = []
        while len(cancels) < seconds * RATE:
            orders = json.loads(await house.send(house.keys["bob"], bids))["orders"]
            cancels += [encode(Cancel(order=int(order["id"]))) for order in orders]
        return cls(house, cancels)

    async def send(self, listener: Listener) -> list[float]:
        """The milliseconds until each cancel was final."""
        latencies: list[float] = []

        async def cancel(number: int) -> None:
            # From the due time, the timer's millisecond would count too, and flatter the ratio.
            began = time.monotonic()
            await self._house.send_through(listener, self._house.keys["bob"], self._cancels[number])
            latencies.append((time.monotonic() - began) * 1000)

        await paced(RATE, cancel, lambda number: number < len(self._cancels))
        return latencies
