"""Measures how many orders a second one asyncio process gets from a devnet, and its processor time for each.

The client and the trader have their default settings. Each order is a transaction of its own, and its receipt is
checked. The figures are printed as JSON.
"""

import argparse
import asyncio
import json
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

import systems
from novation import AsyncClient, AsyncTrader, Key, NovationError, Place
from population import CLOCK_START
from systems import BenchError

# It never trades, since nobody else has an order.
INSTRUMENT, QUANTITY, PRICE = "BTC-22APR26", "0.01", "95000"


async def send(trader: AsyncTrader, turns: Iterator[int]) -> None:
    """Sends one order after another, until the tasks that share `turns` have used them up."""
    for _ in turns:
        receipt = await trader.submit(Place(INSTRUMENT, "buy", QUANTITY, PRICE, time_in_force="ioc"))
        if len(receipt.orders) != 1:
            raise BenchError(f"the receipt {receipt.transaction} lacks its order")


async def load(trader: AsyncTrader, orders: int, in_flight: int) -> None:
    turns = iter(range(orders))
    async with asyncio.TaskGroup() as tasks:
        for _ in range(in_flight):
            tasks.create_task(send(trader, turns))


async def measure(socket: str, key: Key, orders: int, in_flight: int) -> dict[str, float]:
    async with AsyncClient(socket) as client:
        trader = AsyncTrader(client, key)
        # The first orders open the connections and read the mark.
        await load(trader, in_flight, in_flight)
        began, used = time.monotonic(), time.process_time()
        await load(trader, orders, in_flight)
        return {
            "ordersPerSecond": round(orders / (time.monotonic() - began)),
            "processorMillisecondsPerOrder": round((time.process_time() - used) * 1000 / orders, 3),
        }


def main() -> None:
    parser = argparse.ArgumentParser(prog="python-orders.sh", description=__doc__)
    parser.add_argument("executable", type=Path, help="an optimised novation")
    parser.add_argument("--orders", type=int, default=20_000, help="in all (default: %(default)s)")
    parser.add_argument("--in-flight", type=int, default=128, help="concurrent calls (default: %(default)s)")
    parser.add_argument("--validators", type=int, default=4, help="of the devnet (default: %(default)s)")
    parser.add_argument("--dir", type=Path, default=Path(tempfile.gettempdir()), help="where to put the devnet")
    options = parser.parse_args()
    if min(options.orders, options.in_flight) < 1:
        parser.error("--orders and --in-flight must be at least 1")
    systems.exit_on_stop_signals()
    words = (f"--validators={options.validators}", "--trading", f"--clock-start={CLOCK_START}")
    try:
        with systems.devnet(options.executable.resolve(), options.dir.resolve(), *words) as directory:
            socket = json.loads((directory / "devnet.json").read_text())["nodes"][0]["socket"]
            key = Key.load(directory / "keys/maker1.key")
            print(json.dumps(asyncio.run(measure(socket, key, options.orders, options.in_flight))))
    except* (BenchError, NovationError, OSError) as errors:
        sys.exit(f"bench: {systems.first_cause(errors)}")


if __name__ == "__main__":
    main()
