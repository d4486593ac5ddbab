"""How far the validators' predictions of latency are from the probes of the following minute (PREDICT-7)."""

import asyncio
from pathlib import Path

import systems
from devnet_node import DevnetNode
from distant_links import DistantLinks
from pacing import wait_for

VALIDATORS: int = 4
QUANTILES: tuple[str, ...] = ("p50", "p90")
# Each sample is one validator's predicted latency divided by what it observed.
FIGURES: tuple[str, ...] = tuple(f"predicted.{links}.{name}" for links in ("near", "distant") for name in QUANTILES)
# An idle validator would send only seven probes in the minute.
ORDERS_PER_SECOND: int = 20
# A validator's first prediction needs sixteen seconds of measurements.
LOAD_SECONDS: int = 100


def measure(executable: Path, near: Path, distant: Path) -> dict[str, list[float]]:
    """Of two running devnets, side by side. The second is moved to three continents."""

    async def measure_both() -> dict[str, list[float]]:
        links = DistantLinks(executable, distant)
        links.delay()
        async with links.linked():
            first, second = await asyncio.gather(
                compare(executable, near, "near"), compare(executable, distant, "distant")
            )
        return first | second

    return asyncio.run(measure_both())


async def compare(executable: Path, directory: Path, links: str) -> dict[str, list[float]]:
    nodes = [DevnetNode(directory / f"node{node}") for node in range(VALIDATORS)]

    async def missing() -> str:
        errors = [(await node.read("/v1/reliability"))["predictionError"] for node in nodes]
        return "" if all(error and error["minutes"] for error in errors) else f"{links}: the first minute is not over"

    load = ["--only=held", f"--rate={ORDERS_PER_SECOND}", f"--seconds={LOAD_SECONDS}"]
    with systems.process([executable, "bench", f"--dir={directory}", *load], directory / "load.log") as orders:
        await wait_for(missing, LOAD_SECONDS)
        if orders.poll() is not None:
            raise systems.BenchError(f"the load has stopped: {(directory / 'load.log').read_text()[-400:]}")
    minutes = [(await node.read("/v1/reliability"))["predictionError"]["latest"] for node in nodes]
    return {f"predicted.{links}.{name}": [1 + float(minute[name]["error"]) for minute in minutes] for name in QUANTILES}
