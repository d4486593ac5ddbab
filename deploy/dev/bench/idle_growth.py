"""How fast the ledger of a network without orders grows.

A ledger replaces every 64 blocks by one compressed run (STORE-6), so its size is a sawtooth whose teeth are as large
as a minute's growth. Two single readings could therefore give any rate. The means over two whole teeth do not.
"""

import asyncio
import time
from collections.abc import Sequence
from pathlib import Path
from statistics import fmean
from typing import NamedTuple

from devnet_node import DevnetNode
from systems import BenchError, say

RUN_BLOCKS: int = 64
# Between the two teeth. An idle network renews its keys once in so many blocks.
EPOCH_BLOCKS: int = 200
# Within which a new network has made its first keys.
SETTLING_BLOCKS: int = 10
READ_SECONDS: float = 0.5
PATIENCE_SECONDS: int = 600


class Reading(NamedTuple):
    seconds: float
    height: int
    live_bytes: int


def megabytes_a_day(readings: Sequence[Reading]) -> float:
    """From the first whole tooth of these readings to the last."""
    first = [reading for reading in readings if reading.height < readings[0].height + RUN_BLOCKS]
    last = [reading for reading in readings if reading.height > readings[-1].height - RUN_BLOCKS]
    grown = fmean(reading.live_bytes for reading in last) - fmean(reading.live_bytes for reading in first)
    seconds = fmean(reading.seconds for reading in last) - fmean(reading.seconds for reading in first)
    return grown / seconds * 86_400 / 1e6


async def watch(directory: Path) -> list[Reading]:
    node, began = DevnetNode(directory / "node0"), time.monotonic()
    readings: list[Reading] = []
    while not readings or readings[-1].height < readings[0].height + EPOCH_BLOCKS + RUN_BLOCKS:
        status, seconds = await node.read("/v1/status"), time.monotonic() - began
        if seconds > PATIENCE_SECONDS:
            raise BenchError(f"after {seconds:.0f} s, an idle network is only at height {status['height']}")
        if status["height"] > SETTLING_BLOCKS:
            readings.append(Reading(seconds, status["height"], status["ledger"]["liveBytes"]))
            if len(readings) % 60 == 0:
                say(f"    {readings[-1].height - readings[0].height} of {EPOCH_BLOCKS + RUN_BLOCKS} blocks")
        await asyncio.sleep(READ_SECONDS)
    return readings


def measure(directories: Sequence[Path]) -> list[float]:
    """The megabytes a day of each running devnet. They are watched side by side."""

    async def watch_all() -> list[list[Reading]]:
        return await asyncio.gather(*map(watch, directories))

    return [megabytes_a_day(readings) for readings in asyncio.run(watch_all())]
