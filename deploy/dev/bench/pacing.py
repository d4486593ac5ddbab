"""Requests at a fixed rate, each timed from when it was due, so that a stall counts for all that it delays."""

import asyncio
import math
import time
from collections.abc import Awaitable, Callable, Sequence

from systems import BenchError, say

SAMPLES_MIN: int = 1000


async def paced(rate: float, request: Callable[[int], Awaitable[object]], is_due: Callable[[int], bool]) -> list[float]:
    """Sends requests 0, 1, 2 and so on while `is_due`, without waiting for replies. Gives their milliseconds."""
    latencies: list[float] = []
    began, number = time.monotonic(), 0

    async def timed(number: int) -> None:
        await request(number)
        latencies.append((time.monotonic() - began - number / rate) * 1000)

    async with asyncio.TaskGroup() as requests:
        while is_due(number):
            await asyncio.sleep(began + number / rate - time.monotonic())
            requests.create_task(timed(number))
            number += 1
    return latencies


def percentiles(name: str, samples: Sequence[float], samples_min: int = SAMPLES_MIN) -> dict[str, float]:
    """By nearest rank."""
    if len(samples) < samples_min:
        raise BenchError(f"{name}: {len(samples)} samples are too few for a p99")
    ordered = sorted(samples)
    ranks = {"P50": 50, "P99": 99, "Max": 100}
    figures = {name + rank: ordered[math.ceil(len(ordered) * percent / 100) - 1] for rank, percent in ranks.items()}
    return figures | {f"{name}Samples": len(ordered)}


async def wait_for(missing: Callable[[], Awaitable[str]], seconds: float) -> None:
    """Asks until `missing` gives an empty text, and shows its text every ten seconds."""
    began = shown = time.monotonic()
    while text := await missing():
        now = time.monotonic()
        if now - began > seconds:
            raise BenchError(f"after {seconds:.0f} s, {text}")
        if now - shown > 10:
            say(f"    {text}")
            shown = now
        await asyncio.sleep(0.25)
