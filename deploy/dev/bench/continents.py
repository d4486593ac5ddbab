"""Four validators on three continents, each with a trader and a local reader."""

import asyncio
import json
import time

from distant_links import DELAYS_MS, DistantLinks
from pacing import paced, percentiles
from population import FUTURE, SIDES, Population, key_of
from systems import BenchError, say

# A quorum is a validator and the two nearest others.
ROUND_TRIPS_MS: tuple[int, ...] = tuple(2 * sorted(delays)[2] for delays in DELAYS_MS)
# At each validator.
ORDERS_PER_SECOND: float = 25.3
READS_PER_SECOND: float = 49.7
WARM_UP_SECONDS: int = 10
SECONDS: int = 20


class Continents:
    """The links have no delay until `measure`, so that the accounts open quickly."""

    def __init__(self, house: Population, links: DistantLinks) -> None:
        self._house: Population = house
        self._links: DistantLinks = links

    async def measure(self) -> dict[str, float]:
        nodes = self._house.nodes
        self._links.delay()
        say(f"    warming up for {WARM_UP_SECONDS} s")
        await asyncio.gather(*(self._load(node, WARM_UP_SECONDS) for node in range(len(nodes))))
        say(f"    measuring continents: pid {','.join(str(node.pid) for node in nodes)}")
        rollbacks = await self._rollbacks()
        began, processor = time.monotonic(), sum(node.processor_seconds() for node in nodes)
        orders, reads = zip(
            *await asyncio.gather(*(self._load(node, SECONDS) for node in range(len(nodes)))), strict=True
        )
        cores = (sum(node.processor_seconds() for node in nodes) - processor) / (time.monotonic() - began)
        trips = [latency / trip for own, trip in zip(orders, ROUND_TRIPS_MS, strict=True) for latency in own]
        if min(trips) < 1:
            raise BenchError("an order was final within one round trip, so a link has no delay")
        await self._compare_roots()
        return {
            **percentiles("finality", sum(orders, [])),
            **percentiles("roundTrips", trips),
            **percentiles("read", sum(reads, [])),
            "cores": cores,
            "rollbacks": await self._rollbacks() - rollbacks,
        }

    async def _load(self, node: int, seconds: int) -> tuple[list[float], list[float]]:
        """The latencies of one validator's orders and reads."""
        house, count = self._house, len(self._house.nodes)

        async def order(number: int) -> None:
            key = key_of((number * count + node) % house.accounts)
            receipt = await house.send(key, [house.take(FUTURE, SIDES[number % 2], "0.001")], node)
            if not json.loads(receipt)["fills"]:
                raise BenchError(f"an order did not trade: {receipt.decode()}")

        async def read(number: int) -> None:
            await house.nodes[node].fetch(f"/v1/accounts/{key_of(number % house.accounts).public}?consistency=local")

        # The validators' clients take turns.
        await asyncio.sleep(node / count / ORDERS_PER_SECOND)
        return await asyncio.gather(
            paced(ORDERS_PER_SECOND, order, lambda number: number < seconds * ORDERS_PER_SECOND),
            paced(READS_PER_SECOND, read, lambda number: number < seconds * READS_PER_SECOND),
        )

    async def _rollbacks(self) -> int:
        return sum([int((await node.read("/v1/status"))["totals"]["rollbacks"]) for node in self._house.nodes])

    async def _compare_roots(self) -> None:
        height = min([(await node.read("/v1/status"))["storedHeight"] for node in self._house.nodes])
        if len({(await node.read(f"/v1/blocks/{height}"))["stateRoot"] for node in self._house.nodes}) != 1:
            raise BenchError(f"the state roots differ at height {height}")
