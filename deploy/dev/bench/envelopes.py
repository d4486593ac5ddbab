"""Sealed orders that arrive at random, as the background of timed cancels."""

import asyncio
import json
import random
import time
from typing import Self

from novation import Place
from novation._sealing import padded_body, random_scalar, sealed_action
from pacing import wait_for
from population import SUBMIT, Population, encode
from systems import BenchError

ENVELOPES_PER_SECOND: int = 10


async def await_sealing_key(house: Population) -> None:
    async def missing() -> str:
        keys = [(await node.read("/v1/sealing"))["key"] for node in house.nodes]
        return "" if all(keys) else "the validators have no sealing key"

    await wait_for(missing, house.patience_seconds)


class Envelopes:
    """All are sealed and signed beforehand, so that they delay no cancel in the client."""

    def __init__(self, house: Population, schedule: list[tuple[float, int, bytes]]) -> None:
        self._house: Population = house
        # Seconds from the start, the validator and the transaction.
        self._schedule: list[tuple[float, int, bytes]] = schedule

    @classmethod
    async def prepare(cls, house: Population, seconds: int, seed: int) -> Self:
        """Independent, uniform times are a Poisson process with a given count, so all windows have the same load."""
        generator = random.Random(seed)
        key = bytes.fromhex((await house.nodes[0].read("/v1/sealing"))["key"])
        body = padded_body(encode(Place("ETH-22APR26", "buy", "0.001", 2900)))
        schedule: list[tuple[float, int, bytes]] = []
        for due in sorted(generator.uniform(0, seconds) for _ in range(seconds * ENVELOPES_PER_SECOND)):
            header = house.header(house.keys["alice"])
            action = sealed_action(body, key, header.label(key), random_scalar(), random_scalar())
            schedule.append((due, generator.randrange(len(house.nodes)), header.sign([action]).data))
            # The proxies of the links share this loop.
            await asyncio.sleep(0)
        return cls(house, schedule)

    async def send(self) -> None:
        """Fails unless every envelope is opened and executes."""
        began = time.monotonic()
        async with asyncio.TaskGroup() as requests:
            for due, node, transaction in self._schedule:
                await asyncio.sleep(began + due - time.monotonic())
                requests.create_task(self._submit(node, transaction))

    async def _submit(self, node: int, transaction: bytes) -> None:
        receipt = await self._house.nodes[node].fetch(SUBMIT, transaction)
        if json.loads(receipt)["sealed"]["state"] != "opened":
            raise BenchError(f"an envelope was not opened: {receipt[:400].decode()}")
